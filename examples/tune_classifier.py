"""Fine-tunes a diffusion model towards one class of a pretrained image classifier, and samples from it in diffusers.

    python examples/tune_classifier.py --label "sports car"

Needs orw, PyTorch, transformers and diffusers. The same command resumes an interrupted run."""
from __future__ import annotations

import argparse

import torch
from diffusers import DPMSolverMultistepScheduler
from diffusers.utils import make_image_grid
from transformers import AutoModelForImageClassification

import orw

parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
parser.add_argument("--model", default="google/ddpm-cifar10-32")
parser.add_argument("--classifier", default="microsoft/resnet-50", help="one that expects ImageNet's normalisation")
parser.add_argument("--label", default="sports car", help="one of its classes")
parser.add_argument("--out", default="results/classifier")
parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="override a key of orw")
arguments = parser.parse_args()

classifier = AutoModelForImageClassification.from_pretrained(arguments.classifier).eval()
classes = [number for number, names in classifier.config.id2label.items() if arguments.label in names.split(", ")]
if not classes:
    parser.error(f"--label: found '{arguments.label}', expected a class such as '{classifier.config.id2label[0].split(', ')[0]}'")
MEAN, SD = (torch.tensor(x).view(1, 3, 1, 1) for x in ([0.485, 0.456, 0.406], [0.229, 0.224, 0.225]))


def reward(images: torch.Tensor) -> torch.Tensor:
    """The log-probability of the class, for images [N, 3, height, width] from 0 to 1."""
    with torch.inference_mode():
        pixels = torch.nn.functional.interpolate(images, size=224, mode="bicubic")
        return classifier((pixels - MEAN) / SD).logits.log_softmax(1)[:, classes].logsumexp(1)


result = orw.tune(arguments.model, reward, out=arguments.out, settings=dict(text.split("=", 1) for text in arguments.set))

pipeline = result.pipeline()
pipeline.scheduler = DPMSolverMultistepScheduler.from_config(pipeline.scheduler.config)
images = pipeline(batch_size=4, num_inference_steps=20, generator=torch.Generator().manual_seed(0)).images
make_image_grid(images, rows=1, cols=4).save(result.folder / "diffusers.png")
print(f"diffusers has drawn {result.folder / 'diffusers.png'}")
