"""Other optimisers. Each spends the calls of an Objective; its proposals are clipped to the table's range and rounded."""
from __future__ import annotations

from collections.abc import Callable
from functools import partial

import numpy as np
from scipy.spatial.distance import cdist, pdist
from scipy.stats import rankdata

from problems import Table
from rewards import Array


class Objective:
    """Keeps what was scored. A failure is -inf, and so is a design beyond the budget."""

    def __init__(self, table: Table, reward: Callable[[Array], Array], calls: int) -> None:
        self.reward, self.left = reward, calls
        self.rows: Array = table.rows[:0]
        self.scores: Array = np.empty(0)

    def __call__(self, rows: Array) -> Array:
        count = min(self.left, len(rows))
        scores = np.full(len(rows), -np.inf)
        scores[:count] = np.fmax(self.reward(rows[:count]), -np.inf)
        self.rows, self.scores = np.r_[self.rows, rows[:count]], np.r_[self.scores, scores[:count]]
        self.left -= count
        return scores


def covariance_root(z: Array) -> Array:
    """[rank, D]; one-hot columns make the covariance singular."""
    values, vectors = np.linalg.eigh(np.cov(z.T))
    kept = values > 1e-9
    return np.asarray((vectors[:, kept] * np.sqrt(values[kept])).T)


def cma_es(table: Table, objective: Objective, seed: int) -> None:
    """From the table's mean and covariance, and again from there when it has converged."""
    import cma

    root = covariance_root(table.encode(table.rows))
    while objective.left:
        strategy = cma.CMAEvolutionStrategy(np.zeros(len(root)), 1, {"seed": seed + 1000 * len(objective.rows), "verbose": -9})
        while objective.left and not strategy.stop():
            asked = strategy.ask()
            strategy.tell(asked, np.minimum(-objective(table.decode(np.array(asked) @ root)), 1e9).tolist())


def optuna_study(sampler: str, table: Table, objective: Objective, seed: int) -> None:
    """Within the table's bounds. A failure counts as the worst score so far, and at most as 0."""
    import optuna
    from optuna import distributions

    optuna.logging.set_verbosity(optuna.logging.ERROR)
    space: dict[str, distributions.BaseDistribution] = {}
    for name, low, high, whole in zip(table.names, table.low, table.high, table.whole):
        if name in table.labels:
            space[name] = distributions.CategoricalDistribution(range(int(high) + 1))
        else:
            space[name] = distributions.IntDistribution(int(low), int(high)) if whole else distributions.FloatDistribution(low, high)
    study = optuna.create_study(direction="maximize", sampler=getattr(optuna.samplers, sampler)(seed=seed))
    while objective.left:
        trial = study.ask(space)
        score = objective(np.array([[trial.params[name] for name in table.names]], float))[0]
        study.tell(trial, max(score, objective.scores[np.isfinite(objective.scores)].min(initial=0)))


def screen(known: Array, scores: Array, candidates: Array, count: int) -> list[int]:
    """As src/loop/screen.c."""
    used = np.union1d(np.argsort(-scores)[:200], np.arange(len(scores))[-200:])
    x, ranks = known[used], rankdata(scores[used])
    length = np.median(pdist(x))

    def kernel(points: Array) -> Array:
        r = np.sqrt(3) * cdist(points, x) / length
        return np.asarray((1 + r) * np.exp(-r))

    predicted = kernel(candidates) @ np.linalg.solve(kernel(x) + 0.02 * np.eye(len(x)), ranks - ranks.mean())
    nearest, spacing = cdist(candidates, known).min(axis=1), 0.1 * np.sqrt(x.shape[1])
    chosen: list[int] = []
    while len(chosen) < count and nearest.max() > 0:
        while nearest.max() < spacing:
            spacing *= 0.8
        chosen.append(int(np.where(nearest >= spacing, predicted, -np.inf).argmax()))
        nearest = np.minimum(nearest, np.linalg.norm(candidates - candidates[chosen[-1]], axis=1))
    return chosen or [0]


def gaussian(table: Table, objective: Objective, seed: int) -> None:
    """Replay and screening with a Gaussian in place of the flow. Its moments are those of the weighted designs, mixed with
    the table's in the ratio 1 : alpha."""
    alpha, batch, draws, replay = 0.3, 12, 768, 6
    rng = np.random.default_rng(seed)
    prior = np.cov(table.encode(table.rows).T)
    while objective.left and not np.isfinite(objective.scores).any():
        objective(table.decode(rng.multivariate_normal(np.zeros(len(prior)), prior, batch)))
    while objective.left:
        known = table.encode(objective.rows)
        weights = np.exp(-rankdata(-objective.scores) / replay) * np.isfinite(objective.scores)
        mean = np.average(known, axis=0, weights=weights) / (1 + alpha)
        covariance = (np.cov(known.T, aweights=weights, ddof=0) + alpha * prior) / (1 + alpha)
        rows = table.decode(rng.multivariate_normal(mean, covariance, draws))
        objective(rows[screen(known, objective.scores, table.encode(rows), batch)])


PEERS: dict[str, Callable[[Table, Objective, int], None]] = {
    "gaussian": gaussian,
    "cma-es": cma_es,
    "optuna-tpe": partial(optuna_study, "TPESampler"),
    "optuna-gp": partial(optuna_study, "GPSampler"),
}
