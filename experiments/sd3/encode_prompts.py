#!/usr/bin/env python3
"""Encodes prompts with diffusers, for `orw import-prompts`: on a GPU that is faster than the suite's own encoders."""

import argparse
import json
from pathlib import Path

import torch
from diffusers import SD3Transformer2DModel, StableDiffusion3Pipeline
from safetensors.torch import save_file


def load(folder: Path, t5: bool, device: str) -> StableDiffusion3Pipeline:
    left_out = ["transformer", "vae"] + ([] if t5 else ["text_encoder_3", "tokenizer_3"])
    pipe = StableDiffusion3Pipeline.from_pretrained(folder, **dict.fromkeys(left_out)).to(device, torch.float32)
    with torch.device("meta"):  # no weights: without T5, diffusers asks the transformer how wide a token is
        pipe.transformer = SD3Transformer2DModel.from_config(SD3Transformer2DModel.load_config(folder / "transformer"))
    return pipe


@torch.no_grad()
def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="a Stable Diffusion 3 of diffusers")
    parser.add_argument("prompts", type=Path, help="a prompt a line, in UTF-8")
    parser.add_argument("out", help="NAME.safetensors")
    parser.add_argument("--no-t5", action="store_true", help="zeros stand for T5's tokens, as where the folder has no T5")
    asked = parser.parse_args()
    try:
        texts = [line.strip() for line in asked.prompts.read_text("utf-8-sig").split("\n") if line.strip()]
    except (OSError, UnicodeError) as error:
        parser.exit(2, f"{asked.prompts}: {error}\n")
    if not texts:
        parser.exit(2, f"{asked.prompts}: empty, expected a prompt a line\n")
    device = "cuda" if torch.cuda.is_available() else "cpu"
    pipe = load(asked.folder, not asked.no_t5 and (asked.folder / "text_encoder_3").is_dir(), device)
    rows = [pipe.encode_prompt(text, None, None, device, do_classifier_free_guidance=False) for text in [*texts, ""]]
    tensors = {}
    for name, place in ("prompt_embeds", 0), ("pooled_prompt_embeds", 2):
        tensors[name] = torch.cat([row[place].cpu() for row in rows[:-1]])
        tensors["negative_" + name] = rows[-1][place].cpu().contiguous()
    save_file(tensors, asked.out, {"prompts": json.dumps(texts)})


if __name__ == "__main__":
    main()
