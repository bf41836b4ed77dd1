"""Imports a reward's file so that its process pools and pickles work."""
from __future__ import annotations

import contextlib
import importlib.machinery
import importlib.util
import inspect
import os
import sys
from types import ModuleType
from typing import Any, Callable

from .errors import Refusal, advice, describe, show

# What the workers of a process pool import in place of a file that they could not import themselves.
STUB = """\
__file__ = {path!a}
__import__("__main__").__getattr__ = lambda name: getattr(object() if name.startswith("__") else __import__(__name__), name)
exec(compile(__import__("pathlib").Path(__file__).read_bytes(), __file__, "exec"))
"""
# The __main__ of workers that multiprocessing starts afresh, for pickles that only they load.
MAIN_STUB = """\
def __getattr__(name):
    return getattr(object() if name.startswith("__") else __import__({name!a}), name)
"""


class MainModule(ModuleType):
    """Takes the place of __main__, where a pickle that a script or notebook wrote looks for its classes."""

    def __init__(self, module: ModuleType) -> None:
        super().__init__("__main__")
        self.__module = module
        self.was_used = False
        del self.__spec__

    def __getattr__(self, name: str) -> Any:
        if name == "__spec__":  # looked up each time, since the reward may have emptied its scratch folder
            return importlib.machinery.PathFinder.find_spec("orw_main")
        # With a __file__, multiprocessing would run the file a second time in each worker.
        if name.startswith("__") or not hasattr(self.__module, name):
            raise AttributeError(f"module '__main__' has no attribute '{name}'")
        self.was_used = True
        return getattr(self.__module, name)


def write_stub(name: str, source: str, position: int) -> None:
    """Lets processes that inherit sys.path import `source` as `name`, if possible. Its folder gets this position in sys.path."""
    with contextlib.suppress(KeyError, OSError):  # an interpreter in a container may not see the scratch folder
        folder = os.path.join(os.environ["ORW_SCRATCH"], f".module-{name}")
        os.mkdir(folder)
        with open(os.path.join(folder, name + ".py"), "w") as file:
            file.write(source)
        sys.path.insert(position, folder)


def import_file(path: str) -> ModuleType:
    """Runs the file as a module, with its folder first in the search path."""
    stem = os.path.splitext(os.path.basename(path))[0]
    if stem in sys.modules or "." in stem:
        stem = "orw_reward"
    if os.path.basename(os.path.realpath(path)) != stem + ".py":
        write_stub(stem, STUB.format(path=path), len(sys.path))
    loader = importlib.machinery.SourceFileLoader(stem, path)
    spec = importlib.util.spec_from_file_location(stem, path, loader=loader)
    assert spec
    module = sys.modules[stem] = importlib.util.module_from_spec(spec)
    sys.modules["orw_reward"] = module  # stored pickles may know it by this name
    script = sys.modules["__main__"] = MainModule(module)
    write_stub("orw_main", MAIN_STUB.format(name=stem), len(sys.path))
    sys.path.insert(0, os.path.dirname(os.path.realpath(path)))
    sys.argv = [path]
    try:
        # From the source: cached bytecode misses an edit within the second in which it was made.
        exec(compile(loader.get_data(path), path, "exec", dont_inherit=True), vars(module))
    except (Exception, SystemExit) as error:
        if isinstance(error, SystemExit) and isinstance(error.code, str):
            raise Refusal(error.code) from None
        show(error)
        raise Refusal(describe(error, path) + (advice(error) or f"; expected a file that {sys.executable} can import")) from None
    if script.was_used:
        write_stub(stem, STUB.format(path=path), 0)
    return module


def load(path: str, name: str) -> Callable[..., object]:
    """The file's function of this name."""
    module = import_file(path)
    function: object = getattr(module, name, None)
    if callable(function):
        return function
    own = [key for key, value in vars(module).items() if inspect.isfunction(value) and value.__module__ == module.__name__]
    raise Refusal(f"found no function '{name}'; expected it" + (f", or FILE.py:FUNCTION with one of {', '.join(own)}" if own else ""))
