"""orw.tune: better designs from a pandas table and a function, by the program `orw tune`."""
from __future__ import annotations

import hashlib
import os
import shutil
import subprocess
import sys
import sysconfig
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

import pandas as pd

REWARD_MODULE = '''"""Written by orw.tune: the function that it was given, pickled."""
import os
import pickle
import sys

# The modules that it may import have the digest {digest}.
sys.path[:0] = os.environ.get("ORW_PYTHON_PATH", "").split(os.pathsep)
function = pickle.loads({pickled!r})


def reward(table: "pandas.DataFrame"):
    return function(table)
'''


class TuneError(RuntimeError):
    """The program is missing, has refused its input, or was stopped."""


def find_program() -> str:
    beside_source = Path(__file__).resolve().parents[2] / "build/bin/orw"
    names = [os.environ["ORW"]] if os.environ.get("ORW") else ["orw", f"{sys.prefix}/bin/orw", str(beside_source)]
    for name in names:
        if found := shutil.which(name):
            return found
    raise TuneError(f"the program {names[0]} was not found. In orw's source folder, `./reproduce.sh setup && make install PREFIX=$HOME/.local` "
                    "installs it; then put it on PATH, or name it in the environment variable ORW")


def digest_of_own_modules() -> str:
    """A pickle has only the name of an imported function, so an edit of its file would leave stale scores in use."""
    library = Path(sysconfig.get_path("stdlib")).resolve()
    files = {getattr(module, "__dict__", {}).get("__file__") for name, module in list(sys.modules.items())
             if name.split(".")[0] not in ("__main__", "__mp_main__", "orw")}
    digest = hashlib.sha256()
    for path in sorted(Path(file).resolve() for file in files if isinstance(file, str) and "-packages/" not in file):
        if library not in path.parents and path.is_file():
            digest.update(path.read_bytes())
    return digest.hexdigest()


def reward_module(function: Callable[[pd.DataFrame], object]) -> str:
    import cloudpickle  # reading results does not need it

    try:
        pickled = cloudpickle.dumps(function)
    except Exception as error:
        raise TuneError(f"the function cannot be sent to another process ({error}); open files and connections inside it") from error
    return REWARD_MODULE.format(digest=digest_of_own_modules(), pickled=pickled)


def quoted(value: object) -> str:
    return '"' + value.replace('"', '""') + '"' if isinstance(value, str) else str(value)


def constraint(column: object, value: object) -> str:
    if isinstance(value, tuple):
        low, high = value
        bounds = f"<={high}" if low is None else f">={low}" if high is None else f"={low}..{high}"
        return quoted(str(column)) + bounds
    return quoted(str(column)) + "=" + "|".join(map(quoted, value if isinstance(value, list) else [value]))


def column_options(frame: pd.DataFrame, fix: Mapping[str, object], types: Mapping[str, str]) -> Iterator[str]:
    categorical = {column: "category" for column in frame.select_dtypes("category")}
    yield from (f"--type={quoted(str(column))}={kind}" for column, kind in {**categorical, **types}.items())
    yield from (f"--fix={constraint(column, value)}" for column, value in fix.items())


def run(command: list[str], quiet: bool) -> None:
    """Passes the output through sys.stdout, which is what a notebook shows."""
    error = ""
    environment = {**os.environ, "ORW_PYTHON_PATH": os.pathsep.join(map(os.path.abspath, sys.path))}
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace") as process:
        try:
            for line in process.stdout or ():
                if line.startswith("orw: error: "):
                    error = line.removeprefix("orw: error: ").strip()
                elif not quiet:
                    print(line, end="", flush=True)
        except KeyboardInterrupt:
            process.terminate()
            process.communicate()  # until the checkpoint is written
            raise
    if process.returncode:
        raise TuneError(error or f"orw tune ended with status {process.returncode}; the same call resumes it")


def read_best(path: Path, frame: pd.DataFrame) -> pd.DataFrame:
    texts = frame.select_dtypes(exclude=["number", "bool"])
    best = pd.read_csv(path, keep_default_na=False, dtype={str(column): str for column in texts})
    # A name or text that begins like a formula is written with an apostrophe in front.
    best = best.rename(columns={f"{prefix}{column}": column for prefix in ("'", "") for column in frame})
    for column in texts.columns.intersection(best.columns):
        values = {f"{prefix}{str(value).strip()}": value for prefix in ("'", "") for value in frame[column].dropna().unique()}
        best[column] = [values.get(text, text or None) for text in best[column]]
    return best


def tune(frame: pd.DataFrame, function: Callable[[pd.DataFrame], object], calls: int = 500, *,
         out: str | os.PathLike[str] = "results/tune", minimise: bool = False, fix: Mapping[str, object] | None = None,
         types: Mapping[str, str] | None = None, scores: str | None = None, alpha: float | None = None, seed: int = 1,
         jobs: int | None = None, settings: Mapping[str, object] | None = None, quiet: bool = False) -> pd.DataFrame:
    """Searches for designs like the rows of `frame`, and returns all that were scored, best first, with a column `reward`.

    `function` gets a table of designs and returns a number for each. It runs in other processes, on at most `calls` designs.
    `fix` maps a column to a value, a list of values, or a tuple of bounds of which one may be None. `settings` maps keys to values.
    The other arguments are the options of `orw tune`. The same call resumes from `out`, and a larger `calls` continues there."""
    if not isinstance(frame, pd.DataFrame) or not callable(function):
        raise TypeError(f"found {type(frame).__name__} and {type(function).__name__}, expected a DataFrame and a function")
    program, module, inputs = find_program(), reward_module(function), Path(out) / "inputs"
    inputs.mkdir(parents=True, exist_ok=True)
    frame.to_csv(inputs / "table.csv", index=False)
    (inputs / "pickled_reward.py").write_text(module, encoding="utf-8")
    options = {"out": os.fspath(out), "calls": calls, "scores": scores, "alpha": alpha, "seed": seed, "jobs": jobs}
    keys = {"python.interpreter": sys.executable, "data.header": 1, "data.decimal": "point", **(settings or {})}
    run([program, "tune", f"table:{inputs / 'table.csv'}", f'python:"{inputs / "pickled_reward.py"}"',
         *(f"--{name}={value}" for name, value in options.items() if value is not None),
         *(["--minimise"] if minimise else []), *column_options(frame, fix or {}, types or {}),
         *(f"--set={key}={str(value).lower() if isinstance(value, bool) else value}" for key, value in keys.items())], quiet)
    return read_best(Path(out) / "best.csv", frame)
