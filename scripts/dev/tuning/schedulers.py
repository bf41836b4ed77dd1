#!/usr/bin/env python3
"""The share of a policy's gain that its pipeline keeps under three schedulers of diffusers, with their settings from the folder.

RUN is the --out of `orw tune ddpm-cifar10` for the reward of CASE, as in measure.py. Base and tuned samples have the same noise.
The policy's gain is from twice as many pairs of `orw sample`. Intervals are the bootstrap's, at 95%. OUT keeps the samples."""
from __future__ import annotations

import argparse
import importlib
import os
from pathlib import Path

import numpy as np
from measure import BASE, NOISE, REWARDS, ROOT, SUBJECTS, orw, scores
from numpy.typing import NDArray

SCHEDULERS = {"DPMSolverMultistepScheduler": 20, "DDPMScheduler": 50, "DDIMScheduler": 50}


def draw(model: Path, scheduler: str | None, path: Path, count: int) -> Path:
    """By orw's own solver if there is no scheduler."""
    if path.exists():
        return path
    if scheduler is None:
        orw("sample", model, path, "--count", 2 * count, "--seed", NOISE)
        return path
    diffusers, torch = importlib.import_module("diffusers"), importlib.import_module("torch")
    pipeline = diffusers.DiffusionPipeline.from_pretrained(model)
    pipeline.scheduler = getattr(diffusers, scheduler).from_config(pipeline.scheduler.config)
    pipeline.set_progress_bar_config(disable=True)
    images = pipeline(batch_size=count, num_inference_steps=SCHEDULERS[scheduler], generator=torch.manual_seed(NOISE)).images
    np.save(path, np.stack(images))
    return path


def gains(args: argparse.Namespace, scheduler: str | None) -> NDArray[np.float64]:
    """Of each pair."""
    models = {"base": Path(os.environ.get("ORW_DATA", ROOT / "data"), "models", BASE), args.run.name: args.run / ("pipeline" if scheduler else "policy.h5")}
    files = [draw(model, scheduler, args.out / f"{name}-{scheduler or 'orw'}-{args.count}.npy", args.count) for name, model in models.items()]
    before, after = (scores(path, args.case) for path in files)
    return np.array(after) - np.array(before)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("run", type=Path, metavar="RUN")
    parser.add_argument("case", metavar="CASE", choices=list(REWARDS | SUBJECTS))
    parser.add_argument("out", type=Path, metavar="OUT")
    parser.add_argument("--count", type=int, default=24, help="pairs for each scheduler")
    args = parser.parse_args()
    args.out.mkdir(parents=True, exist_ok=True)
    random, policy = np.random.default_rng(0), gains(args, None)
    print(f"# sampler\tgain\tkept\tlow\thigh\npolicy\t{policy.mean():.3g}", flush=True)
    for scheduler in SCHEDULERS:
        found = gains(args, scheduler)
        tuned, whole = (random.choice(pairs, (10000, len(pairs))).mean(axis=1) for pairs in (found, policy))
        low, high = np.quantile(tuned / whole, [0.025, 0.975])
        print(f"{scheduler}\t{found.mean():.3g}\t{found.mean() / policy.mean():.2f}\t{low:.2f}\t{high:.2f}", flush=True)


if __name__ == "__main__":
    main()
