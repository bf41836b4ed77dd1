#!/usr/bin/env python3
"""Reward against diversity on digits: for plain selection, the paper's loss over alpha, and the target over N. It needs NumPy.

Prints a line for each setting and seed, which frontier.gp draws. The measures are those of digits.py, and OUT keeps the runs."""
from __future__ import annotations

import argparse
from pathlib import Path

import digits
import numpy as np
from numpy.typing import NDArray

SIZES = ["2", "4", "8", "16", "32", "64"]
ALPHAS = ["3", "1", "0.5", "0.3", "0.2", "0.1"]


def selected(out: Path, pool: NDArray[np.uint8], reward: str, size: int, seed: int) -> list[float]:
    base, file = digits.score(reward, pool), out / "selected.npy"
    chosen = digits.select(base, size / (size + 1), seed)[1]
    np.save(file, pool[chosen])
    wins = float(digits.win_rates(np.sort(base), base[chosen]).mean())
    return [wins, digits.variance_of(pool[chosen]) / digits.variance_of(pool), *digits.distances([file])]


def tuned(out: Path, pool: NDArray[np.uint8], reward: str, seed: int, options: list[str]) -> list[float]:
    out.mkdir(exist_ok=True)
    found = dict(zip(digits.COLUMNS, digits.measure(out, pool, reward, seed, options)))
    return [found["wins"], found["variance"], found["distance"]]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("out", type=Path, metavar="OUT")
    parser.add_argument("reward", metavar="REWARD", help="a function of digit_rewards.py")
    parser.add_argument("--seeds", nargs="+", type=int, default=[4004, 4005, 4006])
    args = parser.parse_args()
    args.out.mkdir(parents=True, exist_ok=True)
    pool = digits.draw(digits.BASE, args.out / "base.npy", digits.POOL, digits.NOISE)
    runs: dict[tuple[str, str], list[str]] = {("selection", n): [] for n in ["1", *SIZES]}
    runs |= {("target", n): ["--best-of", n] for n in SIZES}
    runs |= {("paper", alpha): ["--alpha", alpha, "--set", "weight.control_variate=0"] for alpha in ALPHAS}
    print("# method", "setting", "seed", "wins", "variance", "distance", sep="\t")
    for (method, setting), options in runs.items():
        for seed in args.seeds:
            found = (tuned(args.out / f"{method}-{setting}", pool, args.reward, seed, options) if options
                     else selected(args.out, pool, args.reward, int(setting), seed))
            print(method, setting, seed, *(f"{x:.4g}" for x in found), sep="\t", flush=True)


if __name__ == "__main__":
    main()
