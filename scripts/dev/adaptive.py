#!/usr/bin/env python3
"""adaptive.py OUT [REWARD...] - examples/tune-latent.conf under rewards of awkward shapes, which this file also defines.

Prints for each: the chance that a tuned sample beats a base sample (ties count half, and noise is taken out); the mean reward
before and after; diversity, the mean distance to the nearest neighbour among the better half of the samples, over that of as many
base samples; the last velocity distance and alpha; CPU seconds. OUT/REWARD.png shows samples. Needs NumPy and h5py."""
from __future__ import annotations

import argparse
import os
import subprocess
import zlib
from pathlib import Path

import h5py
import numpy as np
from numpy.typing import NDArray


def smooth(images: NDArray[np.float64]) -> NDArray[np.float64]:
    """Symmetry of left and right."""
    return np.asarray(-np.abs(images - images[:, :, ::-1]).mean(axis=(1, 2, 3)), np.float64)


def ink(images: NDArray[np.float64]) -> NDArray[np.float64]:
    return np.asarray((images.mean(axis=(1, 2, 3)) + 1) / 2, np.float64)


def top_heavy(images: NDArray[np.float64]) -> NDArray[np.float64]:
    return ink(images[:, :14]) - ink(images[:, 14:])


def tiny(images: NDArray[np.float64]) -> NDArray[np.float64]:
    return 1 + 0.001 * top_heavy(images)


def size(images: NDArray[np.float64]) -> NDArray[np.float64]:
    """Fewer bytes."""
    return np.array([-len(zlib.compress((image > 0).tobytes())) for image in images], np.float64)


def ties(images: NDArray[np.float64]) -> NDArray[np.float64]:
    return np.round(20 * ink(images))


def passes(images: NDArray[np.float64]) -> NDArray[np.float64]:
    return (top_heavy(images) > 0.015).astype(np.float64)


def narrow(images: NDArray[np.float64]) -> NDArray[np.float64]:
    """Pass or fail, with failures on both sides."""
    return (np.abs(ink(images) - 0.17) < 0.012).astype(np.float64)


def penalty(images: NDArray[np.float64]) -> NDArray[np.float64]:
    """The most symmetric digits are thin ones, and those are forbidden."""
    return np.where(ink(images) < 0.12, -1e12, smooth(images))


def heavy_tail(images: NDArray[np.float64]) -> NDArray[np.float64]:
    return np.exp(100 * ink(images) - 20)


def noise(images: NDArray[np.float64]) -> NDArray[np.float64]:
    return np.array([np.random.default_rng(zlib.crc32(image.tobytes())).normal() for image in images])


def noisy(images: NDArray[np.float64]) -> NDArray[np.float64]:
    """The noise is about as large as the signal."""
    return smooth(images) + 0.08 * noise(images)


def crashes(images: NDArray[np.float64]) -> NDArray[np.float64]:
    """Half of the samples get a penalty at random."""
    return np.where(noise(images) > 0, -1e12, smooth(images))


def saturated(images: NDArray[np.float64]) -> NDArray[np.float64]:
    return np.minimum(ink(images), 0.14)


REWARDS = {f.__name__: f for f in (smooth, tiny, size, ties, passes, narrow, penalty, heavy_tail, noisy, crashes, saturated, noise)}


def orw(*words: str | Path) -> None:
    done = subprocess.run([os.environ.get("ORW", "build/bin/orw"), *words], capture_output=True, text=True, check=False)
    if done.returncode:
        raise SystemExit(done.stderr)


def samples(run: Path, name: str) -> tuple[NDArray[np.float64], NDArray[np.float64]]:
    with h5py.File(run / "samples/final.h5") as file:
        images = file["images"][()] / 127.5 - 1
        return images, smooth(images) if name in ("noisy", "crashes") else file["reward"][()]


def neighbour_distance(images: NDArray[np.float64]) -> float:
    rows = images.reshape(len(images), -1)
    return float(np.mean([np.partition(np.linalg.norm(rows - row, axis=1), 1)[1] for row in rows]))


def measure(out: Path, name: str, seed: int, settings: list[str]) -> list[float]:
    settings = [f"reward=python:{__file__}:{name}", f"run.main.seed={seed}", f"evaluate.seed={90000 + seed}", *settings]
    began = sum(os.times()[2:4])
    orw("run", "examples/tune-latent.conf", "--out", out / name, *(f"--set={setting}" for setting in settings))
    seconds = sum(os.times()[2:4]) - began
    run = next((out / name).glob(f"tune/runs/*-seed{seed}"))
    orw("grid", run / "samples/final.h5", out / f"{name}.png", "--count", "64", "--columns", "32")
    (base, before), (tuned, after) = samples(run.parent / "base", name), samples(run, name)
    half = len(tuned) // 2
    wins = (1 + np.sign(after[:, None] - before).mean()) / 2
    diversity = neighbour_distance(tuned[np.argsort(after)[-half:]]) / neighbour_distance(base[:half])
    with h5py.File(run / "run.h5") as file:
        return [wins, before.mean(), after.mean(), diversity, file["evaluation/distance"][-1], file["metrics/alpha"][-1], seconds]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="a new folder")
    parser.add_argument("rewards", nargs="*", default=list(REWARDS), help=", ".join(REWARDS))
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE")
    asked = parser.parse_args()
    print("# reward", "wins", "before", "after", "diversity", "distance", "alpha", "seconds", sep="\t")
    for name in asked.rewards:
        print(name, *(f"{value:.3g}" for value in measure(asked.out, name, asked.seed, asked.set)), sep="\t", flush=True)


if __name__ == "__main__":
    main()
