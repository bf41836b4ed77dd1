#!/usr/bin/env python3
"""peer_commands.py - whole commands of orw beside the obvious scripts for diffusers and transformers, from start to end.

Both run on one core, and times are CPU seconds of all their processes. The U-Nets have random weights, and sizes that no kernel was tuned to.
The peer is eager PyTorch in float32. Its last column leaves out its imports, as in a notebook that has made them already.
Needs `data/fetch dinov2-small`, `data/fetch siglip-base`, torch, diffusers, transformers, Pillow and what the package orw needs."""
from __future__ import annotations

import argparse
import copy
import os
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
MODELS = Path(os.environ.get("ORW_DATA", ROOT / "data"), "models")
UNETS = {"odd": ((28, 36), (96, 160, 224)), "large": ((128, 128), (64, 128, 128, 256, 256))}  # pixels, channels
TEXT = "a photo of a dog"
BATCH, MINIBATCH, EVALUATED = 16, 8, 4


class Case(NamedTuple):
    command: str
    model: str
    pictures: int  # of orw.tune: in its one round
    steps: int = 0


CASES = {"sample-odd-1": Case("sample", "odd", 1, 14), "sample-odd-200": Case("sample", "odd", 200, 1),
         "sample-large-1": Case("sample", "large", 1, 4), "sample-large-16": Case("sample", "large", 16, 1),
         "score-1": Case("score", "siglip-base", 1), "score-48": Case("score", "siglip-base", 48),
         "judge-1": Case("judge", "dinov2-small", 1), "judge-128": Case("judge", "dinov2-small", 128),
         "tune-odd": Case("tune", "odd", 16, 4)}


def prepare(cases: list[Case]) -> None:
    import numpy as np
    import torch
    from diffusers import DDPMPipeline, DDPMScheduler, UNet2DModel
    from PIL import Image

    torch.manual_seed(0)
    for name in {case.model for case in cases} & set(UNETS):
        pixels, channels = UNETS[name]
        kinds = ["Attn" * (level == len(channels) - 1) for level in range(len(channels))]
        unet = UNet2DModel(sample_size=pixels, block_out_channels=channels, attention_head_dim=32,
                           down_block_types=[f"{kind}DownBlock2D" for kind in kinds], up_block_types=[f"{kind}UpBlock2D" for kind in kinds[::-1]])
        DDPMPipeline(unet, DDPMScheduler()).save_pretrained(name)
    for count in {case.pictures for case in cases if not case.steps}:
        os.mkdir(f"pictures{count}")
        for i, small in enumerate(np.random.default_rng(0).integers(0, 256, (count, 15, 20, 3), dtype=np.uint8)):
            Image.fromarray(small).resize((200, 150)).save(f"pictures{count}/{i:03}.png")


def draw(pipeline: Any, count: int, steps: int, output: str = "pil") -> list[Any]:
    return [image for first in range(0, count, BATCH)
            for image in pipeline(batch_size=min(BATCH, count - first), num_inference_steps=steps, output_type=output).images]


def tune_in_pytorch(pipeline: Any, case: Case) -> None:
    """An evaluation, a round of the paper's loss, another evaluation, and the saved pipeline."""
    import numpy as np
    import torch

    unet, reference = pipeline.unet, copy.deepcopy(pipeline.unet).requires_grad_(False)
    optimiser = torch.optim.AdamW(unet.parameters(), 1e-5)
    draw(pipeline, EVALUATED, case.steps)
    for x1 in (2 * torch.tensor(np.stack(draw(pipeline, case.pictures, case.steps, "np"))) - 1).permute(0, 3, 1, 2).split(MINIBATCH):
        noise, k = torch.randn_like(x1), torch.randint(1000, (len(x1),))
        x = pipeline.scheduler.add_noise(x1, noise, k)
        found, weights = unet(x, k).sample, x1.mean((1, 2, 3), keepdim=True).exp()
        (weights * (found - noise) ** 2 + 0.25 * (found - reference(x, k).sample) ** 2).mean().backward()
        optimiser.step()
        optimiser.zero_grad()
    draw(pipeline, EVALUATED, case.steps)
    pipeline.save_pretrained("tuned")


def peer(case: Case) -> None:
    """Prints the seconds of its imports."""
    import torch
    from PIL import Image

    if case.steps:
        from diffusers import DDIMPipeline, UNet2DModel  # noqa: F401
        print(time.process_time())
        pipeline = DDIMPipeline.from_pretrained(case.model)
        if case.command == "tune":
            return tune_in_pytorch(pipeline, case)
        for i, image in enumerate(draw(pipeline, case.pictures, case.steps)):
            image.save(f"drawn{i}.png")
        return None
    from transformers import AutoImageProcessor, Dinov2Model, SiglipModel
    print(time.process_time())
    folder, files = MODELS / case.model, sorted(Path(f"pictures{case.pictures}").iterdir())
    model, processor = (SiglipModel if case.command == "score" else Dinov2Model).from_pretrained(folder), AutoImageProcessor.from_pretrained(folder)
    torch.set_grad_enabled(False)
    if case.command == "score":
        model.text_model(torch.ones(1, 64, dtype=torch.long))  # a tokenizer would need further packages
    for first in range(0, len(files), BATCH):
        getattr(model, "vision_model", model)(**processor([Image.open(file) for file in files[first:first + BATCH]], return_tensors="pt"))
    return None


def ours(orw: str, name: str, case: Case) -> list[str]:
    pictures = f"folder:pictures{case.pictures}"
    if case.command == "sample":
        return [orw, "sample", f"./{case.model}", f"{name}/", "--count", str(case.pictures), "--solver", "euler", "--steps", str(case.steps)]
    if case.command == "score":
        return [orw, "score", "--reward", "clip", "--set", f"reward.text={TEXT}", "--dataset", pictures]
    if case.command == "judge":
        return [orw, "judge", pictures]
    settings = {"finetune.rounds": 1, "finetune.batch": case.pictures, "finetune.minibatch": MINIBATCH,
                "finetune.updates_per_round": case.pictures // MINIBATCH, "evaluate.count": EVALUATED, "solver.kind": "euler",
                "solver.steps": case.steps, "finetune.blend_until": 0, "weight.control_variate": 0}
    return [sys.executable, "-c", f"import orw; orw.tune('./{case.model}', lambda x: x.mean((1, 2, 3)), out={name!r}, settings={settings})"]


def timed(command: list[str]) -> tuple[float, str]:
    before = sum(os.times()[2:4])
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f"{' '.join(command)}:\n{done.stderr}")
    return sum(os.times()[2:4]) - before, done.stdout


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--cases", default="", help="a regular expression for some of: " + ", ".join(CASES))
    parser.add_argument("--orw", default=ROOT / "build/bin/orw", type=Path)
    parser.add_argument("--peer", help=argparse.SUPPRESS)
    asked = parser.parse_args()
    if asked.peer:
        return peer(CASES[asked.peer])
    orw, script = asked.orw.resolve(), str(Path(__file__).resolve())
    cases = {name: case for name, case in CASES.items() if re.search(asked.cases, name)}
    os.environ.update(OMP_NUM_THREADS="1", ORW_DATA=str(MODELS.parent.resolve()), PYTHONPATH=str(ROOT / "python"), PATH=f"{orw.parent}:{os.environ['PATH']}")
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    with tempfile.TemporaryDirectory() as scratch:
        os.chdir(scratch)
        prepare(list(cases.values()))
        print("# case", "orw", "peer", "ratio", "peer_after_imports", sep="\t")
        for name, case in cases.items():
            (own, _), (other, imports) = timed(ours(str(orw), name, case)), timed([sys.executable, script, "--peer", name])
            print(name, f"{own:.2f}", f"{other:.2f}", f"{other / own:.1f}", f"{other - float(imports.split()[0]):.2f}", sep="\t", flush=True)
    return None


if __name__ == "__main__":
    main()
