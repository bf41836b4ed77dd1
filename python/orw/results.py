"""The runs of a results folder."""
from __future__ import annotations

import os
import re
import warnings
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Iterable, Sequence

import pandas as pd
from numpy.typing import NDArray

from .files import ResultsError, open_sealed, text

TABLES = ("evaluation", "metrics", "timing")


@dataclass(frozen=True)
class Run:
    folder: Path
    provenance: dict[str, str]
    tables: dict[str, dict[str, NDArray[Any]]]

    @property
    def experiment(self) -> str:
        return self.folder.parent.parent.name

    def configuration(self) -> dict[str, str]:
        section, values = "", {}
        for line in self.provenance.get("configuration", "").splitlines():
            if heading := re.match(r"\[([\w.]+)\]", line):
                section = heading[1] + "."
            elif assignment := re.match(r"([\w.]+) *= *(.*)", line):
                values[section + assignment[1]] = assignment[2]
        return values

    def varied(self) -> list[str]:
        """The keys that the run's group sets, beside method, alpha and seed."""
        return [key[1:] for key in self.provenance.get("run.decides", "").split() if key.startswith("!")]

    def parents(self) -> list[str]:
        """The digests of the data, models and rewards that it was made from."""
        own_reward = "reward" in self.varied() and "run.reference" not in self.provenance
        return [line for line in self.provenance.get("run.from", "").splitlines() if not own_reward and not line.startswith("evaluate.")]


def read_run(folder: Path) -> Run:
    with open_sealed(folder / "run.h5", "run") as file:
        provenance = {key: text(value) for key, value in file["provenance"].attrs.items()}
        tables = {name: {column: values[()] for column, values in file[name].items()} for name in TABLES if name in file}
    return Run(folder, provenance, tables)


def read_runs(results: str | os.PathLike[str]) -> list[Run]:
    """Every run in a folder of results, an experiment's folder or a run's. Those that cannot be read are left out with a warning."""
    top = Path(results).expanduser().resolve()
    if not top.is_dir():
        raise ResultsError(f"{results}: no such folder, expected results")
    files = sorted(file for pattern in ("run.h5", "*/run.h5", "runs/*/run.h5", "*/runs/*/run.h5") for file in top.glob(pattern))
    folders = dict.fromkeys(file.parent for file in files if file.parent.parent.name == "runs")
    found, errors = [], []
    for folder in folders:
        if folder == top or not re.search(r"\.replaced-\d+$", folder.name):
            try:
                found.append(read_run(folder))
            except ResultsError as error:
                errors.append(error)
    if not found:
        raise errors[0] if errors else ResultsError(f"{results}: found no run, expected EXPERIMENT/runs/RUN/run.h5 in it")
    for reason in errors:
        warnings.warn(f"{reason}; left out", stacklevel=3)
    return found


def is_stale(run: Run, others: dict[Path, Run]) -> bool:
    """Whether it comes from other data, models or rewards than the evaluation of the base model beside it."""
    if run.provenance.get("run.method", "none") == "none":  # such an evaluation itself
        return False
    folder = run.folder.parent / run.provenance.get("run.reference", "base")
    try:
        base = others.get(folder) or read_run(folder)
    except ResultsError:
        return False
    return bool(run.parents()) and run.parents() != base.parents()


def typed(value: str | None) -> object:
    """A key's value as a bool or number where it is one."""
    if value in ("true", "false"):
        return value == "true"
    if value and re.fullmatch(r"[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?", value):
        return int(value) if value.lstrip("+-").isdigit() else float(value)
    return value


def describe(run: Run, keys: Iterable[str], others: dict[Path, Run]) -> dict[str, object]:
    about, configuration = run.provenance, run.configuration()
    method = about.get("run.method", "none")
    return {
        "experiment": run.experiment,
        "run": run.folder.name,
        "group": "base" if method == "none" else about.get("run.group", method),
        "method": method,
        "alpha": float(about.get("run.alpha", "nan")),
        "seed": int(about.get("run.seed", "0")),
        "complete": (run.folder / "policy.h5").exists(),
        "stale": is_stale(run, others),
        **{key: typed(configuration.get(key)) for key in keys},
    }


def runs(results: str | os.PathLike[str], table: str = "evaluation", keys: Sequence[str] = ()) -> pd.DataFrame:
    """One table of all runs: a row for each row of their `table`, "evaluation", "metrics" or "timing".

    The first columns say which run it is; every key that a group sets has a column, and so have `keys`.
    """
    if table not in TABLES:
        raise ResultsError(f"table: found '{table}', expected {', '.join(TABLES)}")
    found = read_runs(results)
    asked = [keys] if isinstance(keys, str) else list(keys)
    for key in asked:
        if not any(key in run.configuration() for run in found):
            raise ResultsError(f"keys: no run has '{key}', expected a key such as weight.tau")
    columns = dict.fromkeys([*(key for run in found for key in run.varied()), *asked])
    by_folder = {run.folder: run for run in found}
    frames = []
    for run in found:
        values = run.tables.get(table, {})
        if len(values.get("round", ())):
            counts: dict[str, NDArray[Any]] = {name: values[name].astype("int64") for name in ("round", "update") if name in values}
            rest = {name: column for name, column in values.items() if name not in counts}
            data: dict[str, object] = {**describe(run, columns, by_folder), **counts, **rest}
            frames.append(pd.DataFrame(data))
    if not frames:
        raise ResultsError(f"{results}: no run has a row of the table {table} yet")
    return pd.concat(frames, ignore_index=True)
