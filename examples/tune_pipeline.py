"""Trains LoRA for a text-to-image pipeline, so that its pictures have the colour that their prompts name.

    python examples/tune_pipeline.py stable-diffusion-v1-5/stable-diffusion-v1-5

Needs orw, PyTorch, transformers, diffusers and PEFT, and a GPU for real weights. The same command resumes an interrupted run."""
from __future__ import annotations

import argparse

import torch

import orw

parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
parser.add_argument("model", help="a folder, or a name of the Hugging Face Hub")
parser.add_argument("--out", default="results/pipeline")
parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="override a key of orw")
arguments = parser.parse_args()

CHANNELS = {"a red car": 0, "a green house": 1, "a blue bird": 2}


def reward(images: torch.Tensor, captions: list[str]) -> list[float]:
    """How far the prompt's colour lies above the picture's mean, for images [N, 3, height, width] from 0 to 1."""
    return [float(image[CHANNELS[caption]].mean() - image.mean()) for image, caption in zip(images, captions)]


result = orw.tune(arguments.model, reward, prompts=list(CHANNELS), out=arguments.out, settings=dict(text.split("=", 1) for text in arguments.set))
pipeline = result.pipeline()  # or load_lora_weights(arguments.out) of any copy of the base pipeline
pipeline("a red boat").images[0].save(result.folder / "boat.png")
