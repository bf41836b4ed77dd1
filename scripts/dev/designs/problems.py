"""The benchmark's problems. Each has a table, a reward, and a judge that no method sees, unless the reward is exact.
They live in the working directory."""
from __future__ import annotations

import importlib
import shutil
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

import rewards
from rewards import Array, shapes, with_log_age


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
        totals = self.rows.sum(axis=1)
        self.total = totals[0] if np.allclose(totals, totals[0]) else None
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
        return self.with_total(np.where(self.whole, rows.round(), rows).clip(self.low, self.high))

    def with_total(self, rows: Array) -> Array:
        """Where the table's rows have one total, the nearest rows that have it and no negative part."""
        if self.total is None:
            return rows
        excess = (np.cumsum(-np.sort(-rows), axis=1) - self.total) / np.arange(1, rows.shape[1] + 1)
        return np.asarray((rows - excess.max(axis=1, keepdims=True)).clip(0))


def write_boosted_trees(problem: str, x: Array, y: Array, **more: Any) -> None:
    from sklearn.ensemble import GradientBoostingRegressor

    model = GradientBoostingRegressor(n_estimators=300, max_depth=4, random_state=0).fit(x, y)
    trees = [stage[0].tree_ for stage in model.estimators_]
    sizes = [tree.node_count for tree in trees]
    roots = np.cumsum(sizes) - sizes

    def joined(field: str) -> Any:
        return np.concatenate([getattr(tree, field).ravel() for tree in trees])

    for side in ("left", "right"):
        child = joined(f"children_{side}")
        more[side] = np.where(child < 0, np.arange(len(child)), child + roots.repeat(sizes))
    more.update(feature=joined("feature").clip(0), threshold=joined("threshold"), value=model.learning_rate * joined("value"))
    np.savez(f"{problem}.npz", roots=roots, depth=model.max_depth, mean=y.mean(), **more)
    np.testing.assert_allclose(rewards.sum_of_trees(problem, x), model.predict(x), atol=1e-9)


# ---- airfoils: lift over drag by two of NeuralFoil's networks


def write_airfoils(path: str) -> None:
    import neuralfoil

    importlib.import_module("prepare").main(path)
    shutil.copyfile(Path(neuralfoil.__file__).parent / "nn_weights_and_biases/nn-medium.npz", "airfoils.npz")
    rows = pd.read_csv(path).to_numpy()
    np.testing.assert_allclose(rewards.airfoils(rows), lift_over_drag(rows, "medium"), atol=1e-6)


def lift_over_drag(rows: Array, size: str = "xxxlarge") -> Array:
    import neuralfoil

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
    mixes, strength = concrete_half(0)
    pd.DataFrame(mixes, columns=[*DENSITIES, "age"]).to_csv(path, index=False)
    totals = np.array([[1, 1 / density] for density in DENSITIES.values()])
    known = mixes[:, :7] @ totals
    write_boosted_trees("concrete", with_log_age(mixes), strength, totals=totals, least=known.min(axis=0), most=known.max(axis=0))


@cache
def concrete_process() -> Any:
    from sklearn.gaussian_process import GaussianProcessRegressor, kernels
    from sklearn.pipeline import make_pipeline
    from sklearn.preprocessing import StandardScaler

    mixes, strength = concrete_half(1)
    kernel = kernels.ConstantKernel() * kernels.Matern(np.full(8, 3.0), nu=2.5) + kernels.WhiteKernel(0.1)
    return make_pipeline(StandardScaler(), GaussianProcessRegressor(kernel, normalize_y=True)).fit(with_log_age(mixes), strength)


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
    rows = random_reactions(2000, 2)
    write_boosted_trees("reactions", rows, true_yield(rows) + np.random.default_rng(3).normal(0, 2, len(rows)))


def true_yield(rows: Array) -> Array:
    rng = np.random.default_rng(0)
    catalyst, solvent, base = rows[:, :3].astype(int).T
    temperature, hours, loading, concentration = rows[:, 3:].T
    selectivity = rng.uniform(0.4, 1, (6, 5))[catalyst, solvent] * rng.uniform(0.6, 1, (5, 4))[solvent, base]
    rate = 0.15 * loading * np.exp(-(((temperature - rng.uniform(50, 120, 6)[catalyst]) / 30) ** 2))
    loss = hours * temperature / 6000 + 2 * (concentration - rng.uniform(0.2, 0.8, 5)[solvent]) ** 2
    return np.asarray(100 * selectivity * (1 - np.exp(-rate * hours)) * np.exp(-loss))


# ---- proteins: made-up variants with one of 20 residues at each of four sites. The table has 2,000 of the 160,000.


def write_proteins(path: str) -> None:
    rng = np.random.default_rng(0)
    traits = rng.normal(size=(20, 3))  # similar residues act alike
    single = 0.3 * rng.normal(size=(4, 3)) @ traits.T + 0.4 * rng.normal(size=(4, 20))
    pair = 0.08 * traits @ rng.normal(size=(4, 4, 3, 3)) @ traits.T + 0.15 * rng.normal(size=(4, 4, 20, 20))
    np.savez("proteins.npz", single=single, pair=pair, noise=0.03 * rng.normal(size=(20, 20, 20, 20)))
    pd.DataFrame(rng.choice(list("ACDEFGHIKLMNPQRSTVWY"), (2000, 4)), columns=[f"site_{k}" for k in range(4)]).to_csv(path, index=False)


# ---- mixtures: made-up blends of three to six of 24 ingredients, in percent


def write_mixtures(path: str, width: int = 24) -> None:
    rng = np.random.default_rng(0)
    pair = np.triu(6 * rng.normal(size=(width, width)) * (rng.random((width, width)) < 0.2), 1)
    np.savez("mixtures.npz", single=rng.normal(size=width), pair=pair, properties=rng.normal(size=(width, 3)))
    rows = np.zeros((2000, width))
    for row in rows:
        parts = rng.integers(3, 7)
        row[rng.choice(width, parts, replace=False)] = (10 + rng.multinomial(1000 - 10 * parts, rng.dirichlet(np.full(parts, 2)))) / 10
    pd.DataFrame(rows, columns=[f"part_{k}" for k in range(width)]).to_csv(path, index=False)


@dataclass(frozen=True)
class Problem:
    write: Callable[[str], None]  # the table to this path, and the reward's model
    reward: Callable[[Array], Array]
    judge: Callable[[Array], Array]


PROBLEMS = {
    "airfoils": Problem(write_airfoils, rewards.airfoils, lift_over_drag),
    "concrete": Problem(write_concrete, rewards.concrete, judge_concrete),
    "reactions": Problem(write_reactions, rewards.reactions, true_yield),
    "proteins": Problem(write_proteins, rewards.proteins, rewards.proteins),
    "mixtures": Problem(write_mixtures, rewards.mixtures, rewards.mixtures),
}
