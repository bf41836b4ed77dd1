"""Other optimisers. Each spends the calls of an Objective; its proposals are clipped to the table's range, rounded,
and moved to the table's total, if it has one."""
from __future__ import annotations

from collections.abc import Callable
from functools import partial

import numpy as np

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
        score = objective(table.with_total(np.array([[trial.params[name] for name in table.names]], float)))[0]
        study.tell(trial, max(score, objective.scores[np.isfinite(objective.scores)].min(initial=0)))


def random_rows(table: Table, objective: Objective, seed: int) -> None:
    objective(np.random.default_rng(seed).permutation(np.unique(table.rows, axis=0))[: objective.left])


PEERS: dict[str, Callable[[Table, Objective, int], None]] = {
    "random-rows": random_rows,
    "cma-es": cma_es,
    "optuna-tpe": partial(optuna_study, "TPESampler"),
    "optuna-gp": partial(optuna_study, "GPSampler"),
}
