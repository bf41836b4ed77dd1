#!/usr/bin/env python3
"""Compares `orw tune digits-latent` with plain selection, the best of N base samples at the same win rate. It needs NumPy.

Prints a line for each reward and seed. OUT keeps the runs, and their samples as REWARD-SEED.npy and REWARD-SEED-selected.npy.

  calls               of the reward, as the summary counts them
  wins                the chance that a tuned sample has a higher reward than a base sample; ties count half
  best_of             the N at which selection wins as often
  variance            of the pixels, over the base model's
  distance            to real digits of the same classes (`orw alike`)
  ..._ratio           the same over selection's"""
from __future__ import annotations

import argparse
import re
import shlex
from pathlib import Path

import digit_rewards
import numpy as np
from measure import HERE, orw
from numpy.typing import NDArray

BASE, POOL, COUNT, NOISE = "digits-latent", 32768, 2048, 90006
COLUMNS = ["calls", "wins", "best_of", "variance", "variance_ratio", "distance", "distance_ratio"]


def draw(model: object, path: Path, count: int, seed: int) -> NDArray[np.uint8]:
    if not path.exists():
        orw("sample", model, path, "--count", count, "--seed", seed, "--solver", "midpoint", "--steps", 6)
    return np.asarray(np.load(path), np.uint8)


def score(reward: str, pixels: NDArray[np.uint8]) -> NDArray[np.float32]:
    return np.asarray(getattr(digit_rewards, reward)(pixels.astype(np.float32) / 127.5 - 1), np.float32)


def win_rates(ascending: NDArray[np.float32], rewards: NDArray[np.float32]) -> NDArray[np.float64]:
    return np.asarray((ascending.searchsorted(rewards, "left") + ascending.searchsorted(rewards, "right")) / (2 * len(ascending)))


def select(rewards: NDArray[np.float32], wins: float, seed: int) -> tuple[float, NDArray[np.intp]]:
    """The N at which selection has this win rate, and COUNT samples that it selects."""
    order = rewards.argsort(kind="stable")
    rates, edges = win_rates(rewards[order], rewards[order]), np.linspace(0, 1, len(order) + 1)
    sizes = np.geomspace(1, 1000, 200)
    size = float(np.interp(wins, [np.diff(edges**n) @ rates for n in sizes], sizes))
    quantiles = (np.arange(COUNT) + np.random.default_rng(seed).random(COUNT)) / COUNT
    return size, order[(quantiles ** (1 / size) * len(order)).astype(int)]


def variance_of(pixels: NDArray[np.uint8]) -> float:
    return float(pixels.var(axis=0, dtype=np.float32).mean())


def distances(files: list[Path]) -> list[float]:
    table = orw("alike", *(f"npy:{file}" for file in files), "--dataset", "mnist:test", "--judge", "mnist-classifier_b")
    return [float(line.split("\t")[2]) for line in table.splitlines()[1:]]


def measure(out: Path, pool: NDArray[np.uint8], reward: str, seed: int, options: list[str]) -> list[float]:
    run = out / f"{reward}-{seed}"
    summary = orw("tune", BASE, f"{HERE / 'digit_rewards.py'}:{reward}", "--seed", seed, "--jobs", 1, "--out", run, *options)
    files = [out / f"{run.name}{suffix}.npy" for suffix in ("", "-selected")]
    files[0].unlink(missing_ok=True)  # a larger --calls may have continued the run
    tuned, base = draw(run / "policy.h5", files[0], COUNT, NOISE + seed), score(reward, pool)
    wins = float(win_rates(np.sort(base), score(reward, tuned)).mean())
    size, chosen = select(base, wins, seed)
    np.save(files[1], pool[chosen])
    variance, selected, whole = map(variance_of, (tuned, pool[chosen], pool))
    distance, nearest = distances(files)
    calls = int(re.findall(r"reward calls +at most (\d+)", summary)[0])
    return [calls, wins, size, variance / whole, variance / selected, distance, distance / nearest]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("out", type=Path, metavar="OUT")
    parser.add_argument("rewards", nargs="+", metavar="REWARD", help="a function of digit_rewards.py")
    parser.add_argument("--seeds", nargs="+", type=int, default=[4007, 4008, 4009], help="the defaults were chosen on 101 and 102")
    parser.add_argument("--options", type=shlex.split, default=[], help="for `orw tune`, as in --options='--best-of 32'")
    args = parser.parse_args()
    args.out.mkdir(parents=True, exist_ok=True)
    pool = draw(BASE, args.out / "base.npy", POOL, NOISE)
    print("# reward", "seed", *COLUMNS, sep="\t")
    for reward, seed in ((reward, seed) for reward in args.rewards for seed in args.seeds):
        print(reward, seed, *(f"{x:.{6 if x >= 1000 else 3}g}" for x in measure(args.out, pool, reward, seed, args.options)), sep="\t", flush=True)


if __name__ == "__main__":
    main()
