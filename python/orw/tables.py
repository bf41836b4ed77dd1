"""orw.tune on a table: better designs from a pandas table and a function."""
from __future__ import annotations

import contextlib
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

import pandas as pd

from .frames import Schema
from .inputs import is_stored_without_parts, table_reward, writing_inputs
from .program import Program, tune_options


def quoted(value: object) -> str:
    return '"' + value.replace('"', '""') + '"' if isinstance(value, str) else str(value)


def constraint(column: str, value: object) -> str:
    if isinstance(value, tuple):
        low, high = value
        bounds = f"<={high}" if low is None else f">={low}" if high is None else f"={low}..{high}"
        return quoted(column) + bounds
    return quoted(column) + "=" + "|".join(map(quoted, value if isinstance(value, list) else [value]))


def column_options(schema: Schema, fix: Mapping[str, object]) -> Iterator[str]:
    yield from (f"--type={quoted(column)}={kind}" for column, kind in schema.types.items())
    yield from (f"--fix={constraint(column, value)}" for column, value in schema.constraints(fix).items())


def tune_table(frame: pd.DataFrame, function: Callable[[pd.DataFrame], object], calls: int = 500, *,
               out: str | os.PathLike[str] = "results/tune", minimise: bool = False, fix: Mapping[str, object] | None = None,
               types: Mapping[str, str] | None = None, scores: str | None = None, alpha: float | None = None, seed: int = 1,
               jobs: int | None = None, settings: Mapping[str, object] | None = None, quiet: bool = False,
               drop: Sequence[str] = (), keep_scores: bool = False, allow_change: bool = False) -> pd.DataFrame:
    if not isinstance(frame, pd.DataFrame) or not callable(function):
        raise TypeError(f"found {type(frame).__name__} and {type(function).__name__}, expected a DataFrame and a function")
    schema = Schema(frame, types or {})
    program, module = Program.find(), table_reward(function, schema)
    for warning in schema.warnings():
        print(warning)
    options = tune_options({"data.header": 1, "data.decimal": "point", **(settings or {})}, out=os.fspath(out), calls=calls, scores=scores,
                           alpha=alpha, seed=seed, jobs=jobs, minimise=bool(minimise), keep_scores=bool(keep_scores), allow_change=bool(allow_change))
    with contextlib.ExitStack() as call:
        with writing_inputs(Path(out), call) as inputs:
            # The file of 0.4.0 stays, since its scores are known by it.
            if schema.has_numbers_among_texts() or not is_stored_without_parts(inputs / "pickled_reward.py", module):
                (inputs / "pickled_reward.py").write_text(module, encoding="utf-8")
            schema.write(frame, inputs / "table.csv")
        program.run(["tune", f"table:{inputs / 'table.csv'}", f'python:"{inputs / "pickled_reward.py"}"', *options,
                     *column_options(schema, fix or {}), *(f"--drop={column}" for column in ([drop] if isinstance(drop, str) else drop))], quiet)
        return schema.read_best(Path(out) / "best.csv")
