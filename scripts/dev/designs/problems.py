"""The benchmark's problems. Each has a table, a reward, and a judge that no method sees. They live in the working directory."""
from __future__ import annotations

import importlib
import sys
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any, TypeAlias

import numpy as np
import pandas as pd
from numpy.typing import NDArray

Array: TypeAlias = NDArray[np.float64]
sys.path.append(str(Path(__file__).resolve().parents[3] / "experiments/airfoils"))


class Table:
    """Rows hold a category as its position in alphabetical order. Encoded, categories are one-hot and all is standardised."""

    def __init__(self, name: str) -> None:
        frame = pd.read_csv(f"{name}.csv")
        self.names = list(frame)
        self.labels = {column: sorted(set(frame[column])) for column in frame.select_dtypes(exclude="number")}
        self.widths = [len(self.labels.get(column, [0])) for column in self.names]
        self.rows = self.rows_of(frame)
        self.low, self.high = self.rows.min(axis=0), self.rows.max(axis=0)
        self.whole = (self.rows == self.rows.round()).all(axis=0)
        wide = self.one_hot(self.rows)
        self.mean, self.scale = wide.mean(axis=0), wide.std(axis=0)

    def rows_of(self, frame: pd.DataFrame) -> Array:
        columns = [frame[name].map(self.labels[name].index) if name in self.labels else frame[name] for name in self.names]
        return np.column_stack(columns).astype(np.float64)

    def one_hot(self, rows: Array) -> Array:
        return np.column_stack([x if width == 1 else np.eye(width)[x.astype(int)] for x, width in zip(rows.T, self.widths)])

    def encode(self, rows: Array) -> Array:
        return np.asarray((self.one_hot(rows) - self.mean) / self.scale)

    def decode(self, z: Array) -> Array:
        parts = np.split(z * self.scale + self.mean, np.cumsum(self.widths)[:-1], axis=1)
        rows = np.column_stack([part[:, 0] if part.shape[1] == 1 else part.argmax(axis=1) for part in parts])
        return np.asarray(np.where(self.whole, rows.round(), rows).clip(self.low, self.high))


def boosted_trees(x: Array, y: Array) -> Any:
    from sklearn.ensemble import GradientBoostingRegressor

    return GradientBoostingRegressor(n_estimators=300, max_depth=4, random_state=0).fit(x, y)


# ---- airfoils: lift over drag by two of NeuralFoil's networks


def write_airfoils(path: str) -> None:
    importlib.import_module("prepare").main(path)


def airfoils(rows: Array) -> Array:
    return lift_over_drag(rows, "medium")


def lift_over_drag(rows: Array, size: str = "xxxlarge") -> Array:
    import neuralfoil

    shapes = importlib.import_module("shapes")
    found = neuralfoil.get_aero_from_kulfan_parameters(shapes.parameters(rows), alpha=shapes.ANGLE, Re=shapes.REYNOLDS, model_size=size)
    return np.where(shapes.is_valid(rows), found["CL"] / found["CD"], np.nan)


# ---- concrete: strength by two regressions on separate halves of the laboratory's tests

DENSITIES = {"cement": 3150, "slag": 2800, "ash": 2500, "water": 1000, "superplastic": 1200, "coarseagg": 2650, "fineagg": 2650}  # kg/m³
CONCRETE_TESTS = "concrete-tests.csv"


@cache
def concrete_half(which: int) -> tuple[Array, Array]:
    tests = pd.read_csv(CONCRETE_TESTS).drop_duplicates().to_numpy(float)
    half = np.random.default_rng(0).permutation(tests)[which::2]
    return half[:, :8], half[:, 8]


def write_concrete(path: str) -> None:
    pd.DataFrame(concrete_half(0)[0], columns=[*DENSITIES, "age"]).to_csv(path, index=False)


def with_log_age(rows: Array) -> Array:
    return np.column_stack([rows[:, :7], np.log(rows[:, 7])])


@cache
def concrete_trees() -> Any:
    mixes, strength = concrete_half(0)
    return boosted_trees(with_log_age(mixes), strength)


@cache
def concrete_process() -> Any:
    from sklearn.gaussian_process import GaussianProcessRegressor, kernels
    from sklearn.pipeline import make_pipeline
    from sklearn.preprocessing import StandardScaler

    mixes, strength = concrete_half(1)
    kernel = kernels.ConstantKernel() * kernels.Matern(np.full(8, 3.0), nu=2.5) + kernels.WhiteKernel(0.1)
    return make_pipeline(StandardScaler(), GaussianProcessRegressor(kernel, normalize_y=True)).fit(with_log_age(mixes), strength)


def concrete(rows: Array) -> Array:
    """Total mass and volume must be within the table's."""
    totals = np.array([[1, 1 / density] for density in DENSITIES.values()])
    known, found = concrete_half(0)[0][:, :7] @ totals, rows[:, :7] @ totals
    valid = ((found >= known.min(axis=0)) & (found <= known.max(axis=0))).all(axis=1)
    return np.where(valid, concrete_trees().predict(with_log_age(rows)), np.nan)


def judge_concrete(rows: Array) -> Array:
    return np.asarray(concrete_process().predict(with_log_age(rows)))


# ---- reactions: a made-up yield with three categories. The judge is the formula, the reward a regression on noisy values of it.

CHOICES = {"catalyst": 6, "solvent": 5, "base": 4}
RANGES = {"temperature": (20, 140), "hours": (1, 24), "loading": (0.5, 5), "concentration": (0.05, 1)}


def random_reactions(count: int, seed: int) -> Array:
    rng = np.random.default_rng(seed)
    columns = [rng.integers(0, levels, count) for levels in CHOICES.values()]
    return np.column_stack([*columns, *(rng.uniform(low, high, count).round(2) for low, high in RANGES.values())])


def write_reactions(path: str) -> None:
    frame = pd.DataFrame(random_reactions(500, 1), columns=[*CHOICES, *RANGES])
    for name in CHOICES:
        frame[name] = [f"{name} {'ABCDEF'[int(code)]}" for code in frame[name]]
    frame.to_csv(path, index=False)


def true_yield(rows: Array) -> Array:
    rng = np.random.default_rng(0)
    catalyst, solvent, base = rows[:, :3].astype(int).T
    temperature, hours, loading, concentration = rows[:, 3:].T
    selectivity = rng.uniform(0.4, 1, (6, 5))[catalyst, solvent] * rng.uniform(0.6, 1, (5, 4))[solvent, base]
    rate = 0.15 * loading * np.exp(-(((temperature - rng.uniform(50, 120, 6)[catalyst]) / 30) ** 2))
    loss = hours * temperature / 6000 + 2 * (concentration - rng.uniform(0.2, 0.8, 5)[solvent]) ** 2
    return np.asarray(100 * selectivity * (1 - np.exp(-rate * hours)) * np.exp(-loss))


@cache
def reaction_trees() -> Any:
    rows = random_reactions(2000, 2)
    return boosted_trees(rows, true_yield(rows) + np.random.default_rng(3).normal(0, 2, len(rows)))


def reactions(rows: Array) -> Array:
    return np.asarray(reaction_trees().predict(rows))


@dataclass(frozen=True)
class Problem:
    write: Callable[[str], None]
    reward: Callable[[Array], Array]
    judge: Callable[[Array], Array]


PROBLEMS = {
    "airfoils": Problem(write_airfoils, airfoils, lift_over_drag),
    "concrete": Problem(write_concrete, concrete, judge_concrete),
    "reactions": Problem(write_reactions, reactions, true_yield),
}
