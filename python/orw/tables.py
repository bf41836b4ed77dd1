"""orw.tune on a table: better designs from a pandas table and a function."""
from __future__ import annotations

import contextlib
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

import pandas as pd

from .caller import Caller
from .frames import Schema
from .function import Function
from .inputs import FUNCTION, TABLE, replacing, write_function, writing_inputs
from .migrate import is_function_of_0_4
from .program import Program, tune_options
from .tuned import detach_results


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
               drop: Sequence[str] = (), keep_scores: bool = False, allow_change: bool = False, fork: bool | None = None) -> pd.DataFrame:
    if not isinstance(frame, pd.DataFrame) or not callable(function):
        raise TypeError(f"found {type(frame).__name__} and {type(function).__name__}, expected a DataFrame and a function")
    schema = Schema(frame, types or {})
    folder = Path(out).expanduser()

    def adapted(table: pd.DataFrame) -> object:
        return function(schema.restore(table))

    program, reward = Program.find(), Function(function, adapted)
    for warning in schema.warnings():
        print(warning)
    keep_scores = keep_scores or not schema.has_numbers_among_texts() and is_function_of_0_4(folder / "inputs", function)
    options = tune_options({"data.header": 1, "data.decimal": "point", **(settings or {})}, out=folder, calls=calls, scores=scores,
                           alpha=alpha, seed=seed, jobs=jobs, minimise=minimise, keep_scores=keep_scores, allow_change=allow_change)
    options += [*column_options(schema, fix or {}), *(f"--drop={column}" for column in ([drop] if isinstance(drop, str) else drop))]
    with contextlib.ExitStack() as call:
        with writing_inputs(folder, call) as inputs:
            detach_results(folder)
            spelling = write_function(inputs, reward.source())
            with replacing(inputs / TABLE) as path:
                schema.write(frame, path)
        caller = call.enter_context(Caller({FUNCTION: reward}, fork, quiet))
        if not caller.may_fork:
            call.callback(reward.parts.excuse_changes)
        program.run(["tune", f"table:{inputs / TABLE}", spelling, *options], quiet, caller)
    return schema.read_best(folder / "best.csv")
