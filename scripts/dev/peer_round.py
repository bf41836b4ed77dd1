#!/usr/bin/env python3
"""peer_round.py - one round of the online loop on ddpm-cifar10, by orw and by PyTorch, each on one core.

A round draws 64 samples with 12 evaluations each, weighs them by the size of their JPEG files, and makes 4 updates of the paper's loss
with alpha > 0. Needs `data/fetch ddpm-cifar10`, torch, diffusers and pillow, and an idle core: these are wall times. scripts/dev/peer.py tells
which setting of PyTorch is the fastest. Prints seconds of orw, of PyTorch, and their ratio."""
import argparse
import copy
import io
import os
import subprocess
import tempfile
import time

import torch
from diffusers import UNet2DModel
from PIL import Image

SHARD, STEPS, UPDATES = 8, 12, 4


class Flow(torch.nn.Module):
    """The U-Net of google/ddpm-cifar10-32 with random weights, at the cost of its velocity."""

    def __init__(self) -> None:
        super().__init__()
        self.net = UNet2DModel(sample_size=32, block_out_channels=(128, 256, 256, 256), attention_head_dim=None, downsample_padding=0,
                               down_block_types=("DownBlock2D", "AttnDownBlock2D", "DownBlock2D", "DownBlock2D"),
                               up_block_types=("UpBlock2D", "UpBlock2D", "AttnUpBlock2D", "UpBlock2D"))

    def forward(self, t: torch.Tensor, x: torch.Tensor) -> torch.Tensor:
        s = t.clamp(min=0.0063)[:, None, None, None]
        return (x - self.net(x / torch.hypot(s, 1 - s), 999 * (1 - t), return_dict=False)[0]) / s


def kilobytes(x: torch.Tensor) -> float:
    file = io.BytesIO()
    Image.fromarray((127.5 * (x.clamp(-1, 1) + 1)).byte().permute(1, 2, 0).numpy()).save(file, "JPEG", quality=95)
    return file.tell() / 1000


def theirs(samples: int, compiled: bool, layout: torch.memory_format) -> float:
    torch.set_num_threads(1)
    policy = Flow().to(memory_format=layout)
    reference = copy.deepcopy(policy)
    optimiser = torch.optim.Adam(policy.parameters(), 5e-6, fused=True)
    if compiled:
        policy.compile()
        reference.compile()

    @torch.no_grad()
    def draw(steps: int) -> torch.Tensor:
        x = torch.randn(SHARD, 3, 32, 32).contiguous(memory_format=layout)
        last: torch.Tensor | None = None
        for k in range(steps):
            v = policy(torch.full((SHARD,), k / steps), x)
            x, last = x + (v if last is None else 1.5 * v - 0.5 * last) / steps, v
        return x.clamp(-1, 1)

    def one_round(count: int, steps: int, updates: int) -> float:
        began = time.perf_counter()
        shards = [draw(steps) for _ in range(count // SHARD)]
        weights = torch.softmax(-5 * torch.tensor([kilobytes(x) for x1 in shards for x in x1]), 0)
        for _ in range(updates):
            optimiser.zero_grad()
            for x1, w in zip(shards, weights.split(SHARD), strict=True):
                t, x0 = torch.rand(SHARD), torch.randn_like(x1)
                x = x0.lerp(x1, t[:, None, None, None])
                with torch.no_grad():
                    held = reference(t, x)
                v = policy(t, x)
                loss = w * (v - (x1 - x0)).square().mean((1, 2, 3)) + 0.5 / count * (v - held).square().mean((1, 2, 3))
                (loss * (4 * t).clamp(max=1).square()).sum().backward()
            optimiser.step()
        return time.perf_counter() - began

    one_round(SHARD, 2, 1)  # compiles
    return one_round(samples, STEPS, UPDATES)


def ours(samples: int) -> float:
    """From the run's own table of times; the evaluations before and after are no part of a round."""
    orw = os.path.join(os.environ.get("BUILD", "build"), "bin", "orw")
    with tempfile.TemporaryDirectory() as out:
        with open(f"{out}/round.conf", "w") as conf:
            conf.write(f"reward = jpeg_size\n[base]\ninit = ddpm-cifar10\n[solver]\nkind = ab2\nsteps = {STEPS}\n"
                       f"[finetune]\nrounds = 1\nupdates_per_round = {UPDATES}\nbatch = {samples}\nrate = 5e-6\n"
                       f"[weight]\ntau = 5\nnormalise = mean\ncontrol_variate = 0\n[evaluate]\ncount = {max(2, samples // SHARD)}\n"
                       f"[parallel]\nshards = {samples // SHARD}\n[run]\nseeds = 1\n[run.round]\nmethod = orw\nalpha = 0.5\n")
        subprocess.run([os.path.join(os.path.dirname(orw), "finetune"), conf.name, "--out", out, "--quiet"], check=True)
        run = next(f"{folder}/run.h5" for folder, _, files in os.walk(out) if "policy.h5" in files)
        lines = subprocess.run([orw, "export", run, "timing"], check=True, capture_output=True, text=True).stdout.splitlines()
    names = next(line for line in lines if "\tgradient" in line).lstrip("# ").split("\t")
    return sum(float(lines[-1].split("\t")[names.index(phase)]) for phase in ("sample", "score", "gradient", "reduce"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--samples", type=int, default=64, choices=(8, 16, 32, 64))
    parser.add_argument("--compile", action="store_true")
    parser.add_argument("--channels-last", action="store_true")
    asked = parser.parse_args()
    a = ours(asked.samples)
    b = theirs(asked.samples, asked.compile, torch.channels_last if asked.channels_last else torch.contiguous_format)
    print(f"{a:.4g}\t{b:.4g}\t{b / a:.3g}")


if __name__ == "__main__":
    main()
