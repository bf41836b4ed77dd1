#!/usr/bin/env python3
"""solvers.py MODEL KIND:STEPS... - what solvers change in a model's images, against a converged solve of the same noise.

Prints the change of the JPEG size with its standard error, the root-mean-square error of pixels that go from -1 to 1, and two
ratios to the converged images: detail, the standard deviation of the mixed difference of 2 x 2 pixels, and colour, that of an
image's mean colour. Needs NumPy."""
import argparse
import os
import subprocess
import tempfile
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray


class Samples(NamedTuple):
    pixels: NDArray[np.float64]
    kilobytes: NDArray[np.float64]

    def detail(self) -> float:
        return float(np.diff(np.diff(self.pixels, axis=1), axis=2).std())

    def colour(self) -> float:
        return float(np.sqrt(self.pixels.mean(axis=(1, 2)).var(axis=0).mean()))


def orw(*words: str) -> str:
    done = subprocess.run([os.environ.get("ORW", "build/bin/orw"), *words], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        raise SystemExit(done.returncode)
    return done.stdout


def draw(options: argparse.Namespace, solver: str) -> Samples:
    kind, _, steps = solver.partition(":")
    with tempfile.TemporaryDirectory() as folder:
        path = f"{folder}/samples.npy"
        orw("sample", options.model, path, "--solver", kind, "--steps", steps, "--count", options.count, "--seed", options.seed, "--clip", "0")
        scores = orw("score", "--reward", "jpeg_size", "--dataset", f"npy:{path}")
        return Samples(np.load(path) / 127.5 - 1, -np.loadtxt(scores.splitlines(), usecols=1))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("model")
    parser.add_argument("solvers", nargs="+", metavar="KIND:STEPS")
    parser.add_argument("--converged", default="abm:48", metavar="KIND:STEPS")
    parser.add_argument("--count", default="64")
    parser.add_argument("--seed", default="1")
    options = parser.parse_args()
    converged = draw(options, options.converged)
    print("solver\tchange of size, kB\trms error\tdetail\tcolour")
    for solver in options.solvers:
        found = draw(options, solver)
        change = found.kilobytes - converged.kilobytes
        error = np.sqrt(np.mean((found.pixels - converged.pixels) ** 2))
        print(f"{solver}\t{change.mean():.4f} ± {change.std(ddof=1) / np.sqrt(len(change)):.4f}\t{error:.3f}\t"
              f"{found.detail() / converged.detail():.3f}\t{found.colour() / converged.colour():.3f}", flush=True)


if __name__ == "__main__":
    main()
