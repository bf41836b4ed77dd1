"""What orw.tune writes into OUT/inputs for the program: above all the function, as a file that it can import."""
from __future__ import annotations

import contextlib
import functools
import hashlib
import importlib
import inspect
import io
import keyword
import pickle
import sys
import sysconfig
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from types import ModuleType

from .frames import Schema
from .parts import Parts, digest
from .program import TuneError
from .worker.signature import image_type

HEADING = '"""Written by orw.tune: the function that it was given, pickled."""\n'
# The program compares the parts and the modules with those of earlier calls (src/reward/python.c).
PREAMBLE = HEADING + """{parts}import os
import pickle
import sys


def modules_needed():
    import {modules}


sys.path[:0] = os.environ.get("ORW_PYTHON_PATH", "").split(os.pathsep)
"""
TABLE_REWARD = """function = pickle.loads({pickled!r})
restore = pickle.loads({restore!r})


def reward(table: "pandas.DataFrame"):
    return function(restore(table))
"""
# The function may hold a network, which is too large for a literal.
IMAGE_REWARD = """with open(os.path.splitext(__file__)[0] + ".pickle", "rb") as file:
    reward = pickle.load(file)
"""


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


def pickle_of(function: object) -> bytes:
    import cloudpickle  # reading results does not need it

    class Pickler(cloudpickle.CloudPickler):  # type: ignore[misc]
        def reducer_override(self, value: object) -> object:
            """cloudpickle fails on modules of a class of their own, such as torch.classes, which any variable of that name pulls in."""
            if isinstance(value, ModuleType) and type(value) is not ModuleType and sys.modules.get(value.__name__) is value:
                return importlib.import_module, (value.__name__,)
            return super().reducer_override(value)

    stream = io.BytesIO()
    try:
        Pickler(stream, protocol=pickle.HIGHEST_PROTOCOL).dump(function)
    except Exception as error:
        raise TuneError(f"the function cannot be sent to another process ({error}); open files and connections inside it") from error
    return stream.getvalue()


def preamble(function: object, pickled: bytes, further: dict[str, str]) -> str:
    """The beginning of a reward's file, which lists the function's parts and the `further` ones."""
    import cloudpickle

    try:
        parts = Parts(function, cloudpickle.CloudPickler.dispatch_table)
        digests, modules = parts.digests, parts.modules
    except Exception:  # such as objects that are nested too deeply; a change is then at worst reported in vain
        digests, modules = {"the function's pickle": hashlib.sha256(pickled).hexdigest()}, set(sys.modules)
    names = {name for name in modules if all(word.isidentifier() and not keyword.iskeyword(word) for word in name.split("."))}
    return PREAMBLE.format(parts="".join(f"# part {value} {name}\n" for name, value in {**digests, **further}.items()),
                           modules=", ".join(sorted(names | {"pickle"})))


def table_reward(function: Callable[..., object], schema: Schema) -> str:
    """The source of a reward's file."""
    pickled = pickle_of(function)
    return preamble(function, pickled, {}) + TABLE_REWARD.format(pickled=pickled, restore=schema.pickled_restore())


def with_annotation(function: Callable[..., object], annotation: str) -> Callable[..., object]:
    """Another process could not resolve the names in the function's own annotation."""
    if not annotation:
        return function
    first, *others = (one.replace(annotation=one.empty) for one in inspect.signature(function).parameters.values())
    wrapper = functools.partial(function)
    vars(wrapper)["__signature__"] = inspect.Signature([first.replace(annotation=annotation), *others])
    return wrapper


def image_reward(function: Callable[..., object]) -> tuple[str, bytes]:
    """The source of a reward's file, and the pickle that it expects beside it."""
    annotation = image_type(function)
    pickled = pickle_of(with_annotation(function, annotation))
    return preamble(function, pickled, {"the function's annotation": digest(annotation)}) + IMAGE_REWARD, pickled


def is_stored_without_parts(path: Path, module: str) -> bool:
    """Whether release 0.4.0 has written the same function to `path`."""
    stored = path.read_text(encoding="utf-8") if path.exists() else ""
    pickled = next(line for line in module.splitlines() if line.startswith("function = "))
    return "may import have the digest" in stored and pickled in stored and digest_of_own_modules() in stored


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
def writing_inputs(out: Path, call: contextlib.ExitStack) -> Iterator[Path]:
    """The folder for the inputs. The program takes the lock of `out` next, so a second one guards them until `call` ends."""
    inputs = out / "inputs"
    reward = inputs / "pickled_reward.py"
    if not (reward.exists() and reward.read_bytes().startswith(HEADING.strip().encode())):
        for path in (reward, reward.with_suffix(".pickle"), inputs / "table.csv"):
            if path.exists():
                raise TuneError(f"{path}: was not written by orw.tune, which would replace it; expected it moved, or another `out`")
    with locked(out / ".tune.lock", out):
        call.enter_context(locked(inputs / ".lock", out))
        with locked(out / "tune/.lock", out) if (out / "tune").is_dir() else contextlib.nullcontext():
            yield inputs
