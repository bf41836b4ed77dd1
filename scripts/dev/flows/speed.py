#!/usr/bin/env python3
"""speed.py OUT [FOLDER] - the seconds of a round under orw.tune, on one rank and on two, beside a plain PyTorch loop of the same algorithm.

The model is the small MLP of flows.py, or the U-Net in FOLDER, such as that of ddpm-cifar10. Each figure is the median of the rounds after the first."""
from __future__ import annotations

import copy
import shutil
import statistics
import sys
import time
from pathlib import Path

import orw
import torch
from flows import Perceptron
from torch import Tensor

ALPHA, TAU, STEPS = 0.5, 1.0, 4


def reward(x: Tensor) -> Tensor:
    return x.flatten(1).mean(1).tanh()


def plain_round(flow: orw.Flow, reference: orw.Flow, optimiser: torch.optim.Optimizer, batch: int, updates: int) -> float:
    def velocity(of: orw.Flow, t: Tensor, x: Tensor) -> Tensor:
        return of.forward(of.network, t, x) if of.forward else of.network(t, x)

    began, x1 = time.perf_counter(), torch.randn(batch, *flow.shape)
    with torch.no_grad():
        for step in range(STEPS):
            x1 += velocity(flow, torch.full((batch,), step / STEPS), x1) / STEPS
    weight = (TAU * reward(x1)).exp()
    for _ in range(updates):
        x0, t = torch.randn_like(x1), torch.rand(batch)
        x = x0.lerp(x1, t.view(-1, *[1] * len(flow.shape)))
        v = velocity(flow, t, x)
        with torch.no_grad():
            v_ref = velocity(reference, t, x)
        optimiser.zero_grad()
        (weight * (v - (x1 - x0)).square().flatten(1).mean(1) + ALPHA * (v - v_ref).square().flatten(1).mean(1)).mean().backward()
        torch.nn.utils.clip_grad_norm_(flow.network.parameters(), 1)
        optimiser.step()
    return time.perf_counter() - began


def engine_round(flow: orw.Flow, out: Path, batch: int, updates: int, rounds: int, ranks: int) -> float:
    shutil.rmtree(out, ignore_errors=True)
    settings = {"finetune.batch": batch, "finetune.minibatch": batch, "finetune.updates_per_round": updates, "finetune.rounds": rounds, "finetune.rate": 1e-5,
                "solver.kind": "euler", "solver.steps": STEPS, "weight.tau": TAU, "weight.target_ess": 0, "weight.best_of": 0, "weight.control_variate": 0,
                "finetune.patience": 0, "behaviour.ema": 0, "evaluate.count": 2, "evaluate.every": 1000, "parallel.shards": ranks, "parallel.piece": batch,
                "reward.piece": batch, "checkpoint.rounds": 1000}
    orw.tune(flow, reward, out=out, alpha=ALPHA, jobs=ranks, quiet=True, settings=settings)
    timing = orw.runs(out, "timing")[["total", "evaluate", "write"]].diff()  # the table has sums since the start
    return float((timing["total"] - timing["evaluate"] - timing["write"]).median())


if __name__ == "__main__":
    torch.set_num_threads(1)
    if len(sys.argv) > 2:
        from diffusers import UNet2DModel

        # Called as a velocity, so that neither loop has a schedule's arithmetic.
        tuned = orw.Flow(UNet2DModel.from_pretrained(sys.argv[2]).eval(), (3, 32, 32), forward=lambda network, t, x: network(x, 999 * (1 - t)).sample)
        sizes = 16, 1, 3
    else:
        tuned, sizes = orw.Flow(Perceptron(), 2), (256, 32, 12)
    own = copy.deepcopy(tuned)
    adam = torch.optim.AdamW(own.network.parameters(), 1e-5)
    plain = statistics.median([plain_round(own, tuned, adam, *sizes[:2]) for _ in range(sizes[2])][1:])
    one, two = (engine_round(tuned, Path(sys.argv[1]), *sizes, ranks) for ranks in (1, 2))
    print(f"plain PyTorch {plain:.4g} s; one rank {one:.4g} s, {plain / one:.2f} of its speed; two ranks {two:.4g} s, {one / two:.2f} times as fast as one")
