#!/usr/bin/env python3
"""tune_flows.py OUT [CASE/REWARD/SEED | KEY=VALUE]... - tunes flows of flows.py with the defaults of orw.tune, and prints a line for each.

The samples are drawn by PyTorch alone, from result.state_dict(). Selection is the best of N base samples, with the N of the same win rate."""
from __future__ import annotations

import sys
import time
from pathlib import Path

import orw
import torch
from flows import CASES
from torch import Tensor

COUNT = 2048


@torch.no_grad()
def draw(flow: orw.Flow, seed: int, steps: int) -> Tensor:
    x = torch.randn(COUNT, *flow.shape, generator=torch.Generator().manual_seed(seed))
    for step in range(steps):
        t = torch.full((COUNT,), step / steps)
        x = x + flow.predict(t + 0.5 / steps, x + 0.5 / steps * flow.predict(t, x, t, flow.like()), t, flow.like()) / steps
    return x


def measure(out: Path, name: str, settings: dict[str, str]) -> list[object]:
    flow_name, reward_name, seed = name.split("/")
    case = CASES[flow_name]
    flow, score = case.flow(out / f"{flow_name}.pt"), case.rewards[reward_name]

    def reward(x: Tensor) -> Tensor:
        return score(x)

    base, began = draw(flow, 1, case.steps), time.monotonic()
    result = orw.tune(flow, reward, out=out / name.replace("/", "-"), seed=int(seed), jobs=1, quiet=True, settings=settings)
    seconds = time.monotonic() - began
    flow.network.load_state_dict(result.state_dict())
    tuned = draw(flow, 2, case.steps)
    win_rate = float((score(tuned)[:, None] > score(base)).float().mean())
    weights = ((score(base).argsort().argsort() + 0.5) / COUNT) ** (win_rate / max(1 - win_rate, 1 / COUNT) - 1)
    selected = base[torch.multinomial(weights, 8 * COUNT, replacement=True)]
    last = orw.runs(result.folder, keys=["finetune.rate"]).query(f"seed == {seed} and method == 'orw'").iloc[-1]
    violations = (f"{case.violation(x).mean() / case.violation(base).mean():.2f}" for x in (tuned, selected[:COUNT]))
    return [name, f"{win_rate:.3f}", f"{tuned.var(0).sum() / selected.var(0).sum():.2f}", *violations, last["finetune.rate"], int(last["samples_scored"]),
            f"{seconds:.0f}"]


if __name__ == "__main__":
    torch.set_num_threads(1)
    Path(sys.argv[1]).mkdir(parents=True, exist_ok=True)
    print("run\twin_rate\tvariance_over_selection\tviolation_over_base\tthat_of_selection\trate\tsamples\tseconds")
    for run in (word for word in sys.argv[2:] if "=" not in word):
        print(*measure(Path(sys.argv[1]), run, dict(word.split("=", 1) for word in sys.argv[2:] if "=" in word)), sep="\t", flush=True)
