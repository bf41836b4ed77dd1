#!/usr/bin/env python3
"""peer_latent.py - the online loop on a latent flow of digits, by orw and by PyTorch, in turn on one core.

Both have the networks of `orw bench --filter loop/latent`, with random weights. Every update takes 64 fresh samples: 12 evaluations of the
flow, the decoder, the reward network, the paper's loss with alpha > 0, clipping, Adam and a row of the log. PyTorch draws and scores the
samples of all 100 updates between two refreshes at once, in the pieces that suit it best. Needs torch, and a C++ compiler for --compile.
Wall times need an idle core. With --clock cpu, orw's time includes the start and end of its run, so give it more --seconds.
Prints updates per second of orw and of PyTorch's settings, and the ratio to the fastest."""
import argparse
import copy
import os
import statistics
import subprocess
import time
from typing import Callable

import torch
from torch import Tensor, nn
from torch.nn import functional

BATCH, REFRESH, STEPS, LATENT, WIDTH, FEATURES = 64, 100, 6, 16, 192, 16
SETTINGS = ((6400, False), (800, False), (320, False), (320, True), (128, False), (128, True))  # samples at a time, channels last


class Flow(nn.Module):
    """src/model/resmlp.c"""

    def __init__(self) -> None:
        super().__init__()
        self.first = nn.Linear(LATENT + FEATURES, WIDTH)
        self.blocks = nn.ModuleList(nn.Sequential(nn.LayerNorm(WIDTH, elementwise_affine=False), nn.Linear(WIDTH, WIDTH), nn.SiLU(),
                                                  nn.Linear(WIDTH, WIDTH)) for _ in range(3))
        self.last = nn.Linear(WIDTH, LATENT)
        self.gate = nn.Linear(FEATURES, LATENT)
        self.frequencies = 50 ** (torch.arange(FEATURES // 2) / (FEATURES // 2))

    def forward(self, t: Tensor, x: Tensor) -> Tensor:
        angles = t * self.frequencies
        features = torch.cat([angles.cos(), angles.sin()], 1)
        h = self.first(torch.cat([x, features.expand(len(x), -1)], 1))
        for block in self.blocks:
            h = h + block(h)
        return self.last(h) + self.gate(features) * x


def make_reward() -> nn.Module:
    """The decoder, and behind it the classifier."""
    layers: list[nn.Module] = [nn.Linear(LATENT, 256), nn.SiLU(), nn.Linear(256, 512), nn.SiLU(), nn.Linear(512, 784), nn.Tanh(),
                               nn.Unflatten(1, (1, 28, 28))]
    for inputs, outputs in ((1, 16), (16, 32), (32, 48)):
        layers += [nn.Conv2d(inputs, outputs, 3, 2, 1), nn.GroupNorm(8, outputs), nn.SiLU()]
    return nn.Sequential(*layers, nn.AdaptiveAvgPool2d(1), nn.Flatten(), nn.Linear(48, 10), nn.Softmax(1))


def make_epoch(compiled: bool, piece: int, channels_last: bool) -> Callable[[], None]:
    """The updates from one refresh to the next."""
    policy, reward = Flow(), make_reward().requires_grad_(False)
    if channels_last:
        reward = reward.to(memory_format=torch.channels_last)
    old, reference = copy.deepcopy(policy).requires_grad_(False), copy.deepcopy(policy).requires_grad_(False)
    optimiser = torch.optim.Adam(policy.parameters(), 2e-4, fused=True)
    times = torch.arange(2 * STEPS).reshape(-1, 1, 1) / (2 * STEPS)
    log = []

    def step(x: Tensor, t: Tensor, middle: Tensor) -> Tensor:
        return x + old(middle, x + old(t, x) / (2 * STEPS)) / STEPS

    def score(x: Tensor) -> Tensor:
        return reward(x)[:, ::2].sum(1)

    def loss_of(x1: Tensor, r: Tensor, x0: Tensor, t: Tensor) -> Tensor:
        xt = torch.lerp(x0, x1, t)
        v = policy(t, xt)
        return (torch.exp(10 * r) * (v - (x1 - x0)).square().mean(1)).mean() + 0.3 * functional.mse_loss(v, reference(t, xt))

    torch.compiler.reset()
    solve, judge, loss = (torch.compile(f, dynamic=False) if compiled else f for f in (step, score, loss_of))

    def epoch() -> None:
        samples, rewards = [], []
        with torch.no_grad():
            for x in torch.randn(BATCH * REFRESH, LATENT).split(piece):
                for k in range(STEPS):
                    x = solve(x, times[2 * k], times[2 * k + 1])
                samples.append(x)
                rewards.append(judge(x))
        for x1, r in zip(torch.cat(samples).split(BATCH), torch.cat(rewards).split(BATCH)):
            optimiser.zero_grad()
            value = loss(x1, r, torch.randn_like(x1), torch.rand(BATCH, 1))
            value.backward()
            norm = nn.utils.clip_grad_norm_(policy.parameters(), 1, foreach=True)
            optimiser.step()
            log.append((r.mean().item(), value.item(), norm.item()))
        old.load_state_dict(policy.state_dict())

    return epoch


def time_torch(epoch: Callable[[], None], seconds: float, clock: str) -> float:
    now = time.process_time if clock == "cpu" else time.perf_counter
    began, end, epochs = now(), time.perf_counter() + seconds, 0
    while time.perf_counter() < end:
        epoch()
        epochs += 1
    return epochs * REFRESH / (now() - began)


def time_orw(program: str, seconds: float, clock: str) -> dict[str, float]:
    command = [program, "bench", "--filter", "loop/latent", "--seconds", str(seconds), "--clock", clock]
    said = subprocess.run(command, check=True, capture_output=True, text=True)
    return {row[1]: float(row[2]) for row in (line.split("\t") for line in said.stdout.splitlines()) if row[0] == "loop/latent"}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--orw", default=os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../build/bin/orw"))
    parser.add_argument("--compile", action="store_true", help="also try torch.compile")
    parser.add_argument("--seconds", type=float, default=5, help="of each timing")
    parser.add_argument("--turns", type=int, default=5, help="timings of orw and of PyTorch's fastest setting; medians are printed")
    parser.add_argument("--clock", default="wall", choices=("wall", "cpu"))
    arguments = parser.parse_args()
    timing = arguments.seconds, arguments.clock
    torch.set_num_threads(1)
    fastest = 0.0
    for compiled in (False, True)[:1 + arguments.compile]:
        for piece, channels_last in SETTINGS:
            epoch = make_epoch(compiled, piece, channels_last)
            epoch()
            rate = time_torch(epoch, *timing)
            print(f"# PyTorch {torch.__version__}, compiled {compiled}, pieces of {piece}, channels last {channels_last}: {rate:.1f}", flush=True)
            if rate > fastest:
                fastest, setting = rate, (compiled, piece, channels_last)
    best = make_epoch(*setting)
    best()
    turns = [(time_orw(arguments.orw, *timing), time_torch(best, *timing)) for _ in range(arguments.turns)]
    metric = "rounds_run" if arguments.clock == "cpu" else "rounds_mean"
    ours = statistics.median(found[metric] for found, _ in turns)
    share = statistics.median(found["rounds_share"] * found[metric] / found["rounds_mean"] for found, _ in turns)
    theirs = statistics.median(rate for _, rate in turns)
    print("# orw, updates/s\tshare of the peak, %\tPyTorch, updates/s\tratio")
    print(f"{ours:.1f}\t{share:.1f}\t{theirs:.1f}\t{ours / theirs:.2f}")


if __name__ == "__main__":
    main()
