"""orw.tune: better designs from a pandas table and a function, by the program `orw tune`."""
from __future__ import annotations

import contextlib
import fcntl
import hashlib
import keyword
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

import pandas as pd

from .frames import Schema
from .parts import Parts, digest

HEADING = '"""Written by orw.tune: the function that it was given, pickled."""\n'
# The program compares the parts and the modules with those of earlier calls (src/reward/python.c).
REWARD_MODULE = HEADING + '''{parts}import os
import pickle
import sys

sys.path[:0] = os.environ.get("ORW_PYTHON_PATH", "").split(os.pathsep)
function = pickle.loads({pickled!r})
restore = pickle.loads({restore!r})


def modules_needed():
    import {modules}


def reward(table: "pandas.DataFrame"):
    return function(restore(table))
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
    """Of all that the user has imported. Release 0.4.0 knew a function by this and its pickle."""
    library = Path(sysconfig.get_path("stdlib")).resolve()
    files = {getattr(module, "__dict__", {}).get("__file__") for name, module in list(sys.modules.items())
             if name.split(".")[0] not in ("__main__", "__mp_main__", "orw")}
    total = hashlib.sha256()
    for path in sorted(Path(file).resolve() for file in files if isinstance(file, str) and "-packages/" not in file):
        if library not in path.parents and path.is_file():
            total.update(path.read_bytes())
    return total.hexdigest()


def reward_module(function: Callable[[pd.DataFrame], object], schema: Schema | None = None) -> str:
    import cloudpickle  # reading results does not need it

    try:
        pickled = cloudpickle.dumps(function)
    except Exception as error:
        raise TuneError(f"the function cannot be sent to another process ({error}); open files and connections inside it") from error
    try:
        parts = Parts(function, cloudpickle.CloudPickler.dispatch_table)
        digests, modules = parts.digests, parts.modules
    except Exception:  # such as objects that are nested too deeply; a change is then at worst reported in vain
        digests, modules = {"the function's pickle": digest(pickled)}, set(sys.modules)
    names = {name for name in modules if all(word.isidentifier() and not keyword.iskeyword(word) for word in name.split("."))}
    return REWARD_MODULE.format(parts="".join(f"# part {value} {name}\n" for name, value in digests.items()),
                                modules=", ".join(sorted(names | {"pickle"})), pickled=pickled,
                                restore=(schema or Schema(pd.DataFrame(), {})).pickled_restore())


def is_stored_without_parts(path: Path, module: str) -> bool:
    """Whether release 0.4.0 has written the same function to `path`."""
    stored = path.read_text(encoding="utf-8") if path.exists() else ""
    pickled = next(line for line in module.splitlines() if line.startswith("function = "))
    return "may import have the digest" in stored and pickled in stored and digest_of_own_modules() in stored


def search_path() -> list[str]:
    """sys.path, and then the folders of packages that are installed as editable, which may not be in it."""
    files = [str(getattr(module, "__dict__", {}).get("__file__")) for name, module in list(sys.modules.items()) if "." not in name]
    packages = [Path(file).parents[1] for file in files if file.endswith("/__init__.py") and "-packages/" not in file]
    return list(dict.fromkeys(os.path.abspath(str(folder)) for folder in (*sys.path, *packages)))


@contextlib.contextmanager
def locked(path: Path, out: Path) -> Iterator[None]:
    """As src/cli/tune/out.c does it. Without locks in the file system, the program warns."""
    deadline = time.monotonic() + 2
    path.parent.mkdir(parents=True, exist_ok=True)
    with open(path, "a") as file:
        while True:
            try:
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                if time.monotonic() > deadline:
                    raise TuneError(f"{out}: another program is at work there; expected it to end, or another `out`") from None
                time.sleep(0.05)
                continue
            except OSError:
                pass
            break
        yield


@contextlib.contextmanager
def writing_inputs(out: Path, call: contextlib.ExitStack) -> Iterator[Path]:
    """The folder for the inputs. The program takes the lock of `out` next, so a second one guards them until `call` ends."""
    inputs = out / "inputs"
    reward = inputs / "pickled_reward.py"
    if not (reward.exists() and reward.read_bytes().startswith(HEADING.strip().encode())):
        for path in (reward, inputs / "table.csv"):
            if path.exists():
                raise TuneError(f"{path}: was not written by orw.tune, which would replace it; expected it moved, or another `out`")
    with locked(out / ".tune.lock", out):
        call.enter_context(locked(inputs / ".lock", out))
        with locked(out / "tune/.lock", out) if (out / "tune").is_dir() else contextlib.nullcontext():
            yield inputs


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


def with_arguments(message: str) -> str:
    """Names the arguments of `tune` in place of the program's options."""
    message = re.sub(r"--(keep-scores|allow-change|minimise)\b", lambda option: f"`{option[1].replace('-', '_')}=True`", message)
    message = re.sub(r"--(out|calls|fix|drop|scores|alpha|seed|jobs)\b", r"`\1`", message)
    return re.sub(r"--(type|set)\b", lambda option: "`types`" if option[1] == "type" else "`settings`", message)


def run(command: list[str], quiet: bool) -> None:
    """Passes the output through sys.stdout, which is what a notebook shows. If `quiet`, only warnings pass."""
    error = ""
    environment = {**os.environ, "ORW_PYTHON_PATH": os.pathsep.join(search_path())}
    with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace") as process:
        try:
            for line in process.stdout or ():
                if line.startswith("orw: error: "):
                    error = with_arguments(line.removeprefix("orw: error: ").strip())
                elif line.startswith("warning: "):
                    print(with_arguments(line), end="", flush=True)
                elif not quiet:
                    print(line, end="", flush=True)
        except KeyboardInterrupt:
            process.terminate()
            process.communicate()  # until the checkpoint is written
            raise
    if process.returncode:
        raise TuneError(error or f"orw tune ended with status {process.returncode}; the same call resumes it")


def tune(frame: pd.DataFrame, function: Callable[[pd.DataFrame], object], calls: int = 500, *,
         out: str | os.PathLike[str] = "results/tune", minimise: bool = False, fix: Mapping[str, object] | None = None,
         types: Mapping[str, str] | None = None, scores: str | None = None, alpha: float | None = None, seed: int = 1,
         jobs: int | None = None, settings: Mapping[str, object] | None = None, quiet: bool = False,
         drop: Sequence[str] = (), keep_scores: bool = False, allow_change: bool = False) -> pd.DataFrame:
    """Searches for designs like the rows of `frame`, and returns all that were scored, best first, with a column `reward`.

    `function` gets a table of designs and returns a number for each. It runs in other processes, on at most `calls` designs.
    `fix` maps a column to a value, a list of values, or a tuple of bounds of which one may be None. `settings` maps keys to values.
    The other arguments are the options of `orw tune`. The same call resumes from `out`, and a larger `calls` continues there.
    If the function, a variable or a module that it uses has changed, a warning names it, and `keep_scores` keeps the scores in use."""
    if not isinstance(frame, pd.DataFrame) or not callable(function):
        raise TypeError(f"found {type(frame).__name__} and {type(function).__name__}, expected a DataFrame and a function")
    schema = Schema(frame, types or {})
    program, module = find_program(), reward_module(function, schema)
    for warning in schema.warnings():
        print(warning)
    options = {"out": os.fspath(out), "calls": calls, "scores": scores, "alpha": alpha, "seed": seed, "jobs": jobs}
    keys = {"python.interpreter": sys.executable, "data.header": 1, "data.decimal": "point", **(settings or {})}
    with contextlib.ExitStack() as call:
        with writing_inputs(Path(out), call) as inputs:
            # The file of 0.4.0 stays, since its scores are known by it.
            if schema.has_numbers_among_texts() or not is_stored_without_parts(inputs / "pickled_reward.py", module):
                (inputs / "pickled_reward.py").write_text(module, encoding="utf-8")
            schema.write(frame, inputs / "table.csv")
        switches = {"--minimise": minimise, "--keep-scores": keep_scores, "--allow-change": allow_change}
        run([program, "tune", f"table:{inputs / 'table.csv'}", f'python:"{inputs / "pickled_reward.py"}"',
             *(f"--{name}={value}" for name, value in options.items() if value is not None),
             *(switch for switch, given in switches.items() if given), *column_options(schema, fix or {}),
             *(f"--drop={column}" for column in ([drop] if isinstance(drop, str) else drop)),
             *(f"--set={key}={str(value).lower() if isinstance(value, bool) else value}" for key, value in keys.items())], quiet)
        return schema.read_best(Path(out) / "best.csv")
