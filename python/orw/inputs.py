"""OUT/inputs, where orw.tune writes what the program needs of its arguments."""
from __future__ import annotations

import contextlib
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

from .function import HEADING
from .migrate import remove_pickles, stored_source
from .program import TuneError

FUNCTION, FLOW, TABLE = "function.py", "orw_flow.py", "table.csv"
FLOW_SOURCE = '''"""Written by orw.tune, in place of its flow."""
raise SystemExit("only the process that calls orw.tune has this flow; expected that call again, or a file of yours that returns it")
'''


@contextlib.contextmanager
def locked(path: Path, out: Path) -> Iterator[None]:
    """As src/cli/tune/out.c does it. Without locks in the file system, the program warns."""
    import fcntl  # results are also read on Windows, which lacks it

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
def replacing(path: Path) -> Iterator[Path]:
    """A name under which to write the file, so that a full disk or a kill leaves the earlier one whole."""
    partial = path.with_name(f".{path.name}.partial")
    try:
        yield partial
        partial.replace(path)
    except OSError as error:
        raise TuneError(f"{path}: cannot be written: {error.strerror}") from error
    finally:
        partial.unlink(missing_ok=True)


def write_function(inputs: Path, source: str) -> str:
    """Returns the reward that stands for it."""
    with replacing(inputs / FUNCTION) as path:
        path.write_text(source, encoding="utf-8", errors="backslashreplace")
    return f'python:"{inputs / FUNCTION}"'


def write_flow(inputs: Path) -> str:
    """Returns the model that stands for the caller's."""
    with replacing(inputs / FLOW) as path:
        path.write_text(FLOW_SOURCE, encoding="utf-8")
    return str(inputs / FLOW)


def discard_unused(out: Path, is_new: bool) -> None:
    """Removes the inputs of a first call that has failed before the program wrote anything."""
    with contextlib.suppress(TuneError, OSError), locked(out / ".tune.lock", out):
        if not (out / "tune.conf").exists() and not (out / "tune").exists():
            shutil.rmtree(out / "inputs")
            (out / ".tune.lock").unlink()
            if is_new:
                out.rmdir()


@contextlib.contextmanager
def writing_inputs(out: Path, call: contextlib.ExitStack) -> Iterator[Path]:
    """The folder for the inputs. The program takes the lock of `out` next, so a second one guards them until `call` ends."""
    inputs = out / "inputs"
    is_ours = (inputs / FUNCTION).read_bytes().startswith(HEADING.encode()) if (inputs / FUNCTION).exists() else stored_source(inputs)
    for path in () if is_ours else (inputs / FUNCTION, inputs / TABLE):
        if path.exists():
            raise TuneError(f"{path}: was not written by orw.tune, which would replace it; expected it moved, or another `out`")
    is_new, is_first = not out.exists(), not inputs.exists()
    with locked(out / ".tune.lock", out):
        call.enter_context(locked(inputs / ".lock", out))
        call.push(lambda failure, *_: discard_unused(out, is_new) if failure and is_first else None)
        call.push(lambda failure, *_: None if failure else remove_pickles(inputs))
        with locked(out / "tune/.lock", out) if (out / "tune").is_dir() else contextlib.nullcontext():
            yield inputs
