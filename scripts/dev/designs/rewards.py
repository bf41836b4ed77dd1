"""The benchmark's rewards. They evaluate models that problems.py has stored in the working directory, with NumPy alone:
importing NeuralFoil or scikit-learn and calling them on single designs would take longer than the searches."""
from __future__ import annotations

import importlib
import sys
from functools import cache
from pathlib import Path
from typing import TypeAlias

import numpy as np
from numpy.typing import NDArray

Array: TypeAlias = NDArray[np.float64]
sys.path.append(str(Path(__file__).resolve().parents[3] / "experiments/airfoils"))
shapes = importlib.import_module("shapes")


@cache
def model_of(problem: str) -> dict[str, NDArray]:
    return dict(np.load(f"{problem}.npz"))


def airfoils(rows: Array) -> Array:
    """Lift over drag. NeuralFoil averages its network over an airfoil and its mirror image."""
    model, angle = model_of("airfoils"), np.radians(shapes.ANGLE)
    flow = [np.sin(2 * angle), np.cos(angle), np.sin(angle) ** 2, (np.log(shapes.REYNOLDS) - 12.5) / 3.5, 0, 1, 1]
    x = np.column_stack([rows[:, :17], 50 * rows[:, 17].clip(0), np.tile(flow, (len(rows), 1))])
    h = np.stack([x, np.column_stack([-x[:, 8:16], -x[:, :8], x[:, 16:19] * [-1, 1, -1], x[:, 19:]])])
    for layer in range(0, len(model), 2):
        h = (h / (1 + np.exp(-h)) if layer else h) @ model[f"net.{layer}.weight"].T + model[f"net.{layer}.bias"]
    lift, drag = (h[0, :, 1] - h[1, :, 1]) / 4, np.exp(h[0, :, 2] + h[1, :, 2] - 4)
    return np.where(shapes.is_valid(rows), lift / drag, np.nan)


def sum_of_trees(problem: str, x: Array) -> Array:
    """The nodes of all trees are in one list, and a leaf is its own child."""
    model = model_of(problem)
    node = np.tile(model["roots"], (len(x), 1))
    for _ in range(model["depth"]):
        left = np.take_along_axis(x.astype(np.float32), model["feature"][node], axis=1) <= model["threshold"][node]
        node = np.where(left, model["left"][node], model["right"][node])
    return np.asarray(model["mean"] + model["value"][node].sum(axis=1))


def with_log_age(rows: Array) -> Array:
    return np.column_stack([rows[:, :7], np.log(rows[:, 7])])


def concrete(rows: Array) -> Array:
    """Total mass and volume must be within the table's."""
    model = model_of("concrete")
    totals = rows[:, :7] @ model["totals"]
    valid = ((totals >= model["least"]) & (totals <= model["most"])).all(axis=1)
    return np.where(valid, sum_of_trees("concrete", with_log_age(rows)), np.nan)


def reactions(rows: Array) -> Array:
    return sum_of_trees("reactions", rows)


def proteins(rows: Array) -> Array:
    """Each site and each pair of sites adds to an energy. Most variants do not work at all."""
    model, residues = model_of("proteins"), rows.astype(int).T
    energy = sum(model["single"][i, residues[i]] for i in range(4))
    energy += sum(model["pair"][i, j, residues[i], residues[j]] for i in range(4) for j in range(i))
    return np.asarray(np.logaddexp(0, 2 * energy - 3) + model["noise"][tuple(residues)])


def mixtures(rows: Array) -> Array:
    """Some pairs of ingredients help or harm each other, and three properties should be near 0."""
    model, shares = model_of("mixtures"), rows / 100
    synergy = ((shares @ model["pair"]) * shares).sum(axis=1)
    return np.asarray(shares @ model["single"] + synergy - ((shares @ model["properties"]) ** 2).sum(axis=1))
