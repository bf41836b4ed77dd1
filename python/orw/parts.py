"""What a function consists of, as digests that are the same in every process. The bytes of its pickle are not: they hold
random ids of classes, the order of sets, and the names and line numbers of files and notebook cells."""
from __future__ import annotations

import concurrent.futures
import ctypes
import dis
import hashlib
import io
import multiprocessing.connection
import multiprocessing.pool
import os
import random
import secrets
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from types import CodeType, FunctionType, ModuleType
from typing import Any

import numpy as np

from .worker.reads import is_installed, module_files, sha256

# A fork would share these with its parent, or lack their threads.
LIVE = (concurrent.futures.Executor, multiprocessing.pool.Pool, multiprocessing.process.BaseProcess, multiprocessing.connection.Connection,
        socket.socket, subprocess.Popen, threading.Thread, io.IOBase)
GENERATORS = (random.Random, np.random.Generator, np.random.RandomState)
GLOBAL_GENERATORS = (getattr(random.random, "__self__"), getattr(np.random.rand, "__self__"))  # which SciPy's distributions hold
EXCUSED: dict[tuple[str, str], str] = {}  # from a part and its digest after a call to its digest before
# Python sets or fills these by itself.
INCIDENTAL = {"__dict__", "__weakref__", "__doc__", "__module__", "__slotnames__", "__firstlineno__", "__static_attributes__", "_abc_impl"}


def digest(*items: object) -> str:
    return hashlib.sha256(repr(items).encode(errors="backslashreplace")).hexdigest()[:32]


def is_importable(value: Any) -> bool:
    """Whether a pickle has only the name of this function or class."""
    found = None if value.__module__ == "__main__" else sys.modules.get(value.__module__)
    for name in value.__qualname__.split("."):
        found = getattr(found, name, None)
    return found is value


def has_numbers(tensor: Any) -> bool:
    return not sys.modules["torch"].nn.parameter.is_lazy(tensor) and not tensor.is_meta


def bytes_of(tensor: Any) -> Any:
    """A network's weights are hashed without a copy."""
    flat = tensor.detach().cpu().to_dense().resolve_conj().contiguous().reshape(-1)
    return flat.as_strided(flat.shape, (1,)).view(sys.modules["torch"].uint8).numpy()


def is_own(module: str) -> bool:
    return module != "__main__" and bool(module_files([module]))


def instructions(code: CodeType) -> Iterator[dis.Instruction]:
    yield from dis.get_instructions(code)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from instructions(constant)


class Definition:
    """Stands for the code of a function or class, where its name would do for a pickle."""

    def __init__(self, of: object) -> None:
        self.of = of


class Parts:
    """`digests` has the function and each global variable that it uses, directly or not. It has only the names of what can be imported from
    `modules`. `variables` follows those names into the user's own modules, since a script may have changed them.

    `libraries` has the packages that were met, `live` the classes of LIVE objects, and `texts` the short texts, which may name files."""

    def __init__(self, function: object, excuse: bool = True) -> None:
        import cloudpickle  # reading results does not need it

        self.function, self.excuse, self.reducers = function, excuse, cloudpickle.CloudPickler.dispatch_table
        self.live: set[str] = set()
        self.texts: set[str] = set()
        self.words: set[str] = set()  # attributes that any of the code uses
        self.seen: dict[int, tuple[object, str]] = {}  # holds each object, so that its id is not used again
        self.named: set[tuple[int, str]] = set()
        self.met: set[str] = set()  # modules
        self.postponed: list[tuple[str, object]] = []
        self.pending: list[tuple[str, object]] = [("the function", function)]
        self.within_modules = False
        self.digests = self.take_pending()
        self.modules = set(self.met)
        self.within_modules, self.pending, self.variables = True, self.postponed, dict[str, str]()
        while self.add_attributes():
            self.variables.update(self.take_pending())
        self.libraries = {name.partition(".")[0] for name in self.met}
        self.seen.clear()

    def excuse_changes(self) -> None:
        """After the function has run in this process: what it has changed itself, such as a cache, will not count as a change."""
        now = Parts(self.function, excuse=False)
        for before, after in ((self.digests, now.digests), (self.variables, now.variables)):
            EXCUSED.update({(name, after[name]): before[name] for name in before.keys() & after.keys() if after[name] != before[name]})

    def take_pending(self) -> dict[str, str]:
        digests: dict[str, str] = {}
        for name, value in self.pending:  # which grows
            try:
                digests[name] = digest(digests.get(name), self.digest_of(value))
            except RecursionError:  # it cannot be compared, and so counts as changed
                digests[name] = secrets.token_hex(16)
        self.pending.clear()
        return {name: EXCUSED.get((name, found), found) for name, found in digests.items()} if self.excuse else digests

    def add_attributes(self) -> bool:
        """The variables of the user's modules that the code may use, as in `goal.TARGET`. Returns whether anything is pending."""
        for module in (sys.modules[name] for name in sorted(self.met) if is_own(name)):
            for name in sorted((self.words | self.texts) & vars(module).keys()):
                if not name.startswith("__"):
                    self.add_variable(vars(module), name)
        return bool(self.pending)

    def digest_of(self, value: Any) -> str:
        if type(value) is str and len(value) < 256:
            self.texts.add(value)
        if value is None or type(value) in (bool, int, float, complex, str):
            return digest(hex(value) if type(value) is int else value, type(value).__name__)
        if type(value) in (bytes, bytearray):
            return hashlib.sha256(value).hexdigest()
        if id(value) not in self.seen:
            self.seen[id(value)] = value, "a cycle"
            self.seen[id(value)] = value, digest(type(value).__name__, [self.digest_of(item) for item in self.contents(value)])
        return self.seen[id(value)][1]

    def contents(self, value: Any) -> list[object]:
        if type(value) in (tuple, list):
            return list(value)
        if type(value) is dict:
            return [item for pair in value.items() for item in pair]
        if type(value) in (set, frozenset):
            return [*sorted(map(self.digest_of, value))]
        if isinstance(value, ModuleType):
            self.met.add(value.__name__)
            return [value.__name__]
        if isinstance(value, CodeType):
            return [value.co_code, value.co_consts, value.co_names, value.co_varnames, value.co_freevars, value.co_argcount,
                    value.co_kwonlyargcount, getattr(value, "co_exceptiontable", None)]
        if isinstance(value, (FunctionType, type)) and (is_importable(value) or isinstance(value, type) and value.__module__ == "builtins"):
            return self.name_of(value, value.__module__, value.__qualname__)
        return self.definition(value) if isinstance(value, (FunctionType, type)) else self.object_contents(value)

    def name_of(self, value: Any, module: str, name: str) -> list[object]:
        self.met.add(module)
        if module == "__main__" or is_own(module):
            self.postponed.append((f"{module}.{name}", Definition(value)))
        return [module, name]

    def definition(self, value: Any) -> list[object]:
        if isinstance(value, type):
            return [value.__name__, value.__bases__, {name: vars(value)[name] for name in sorted(vars(value)) if name not in INCIDENTAL}]
        if not isinstance(value, FunctionType):  # such as a function behind a cache
            return [getattr(value, "__wrapped__", None)]
        imported = ""
        steps = list(instructions(value.__code__))
        attributes = {step.argval for step in steps if step.opname in ("LOAD_ATTR", "LOAD_METHOD", "IMPORT_FROM")}
        self.words |= attributes
        for step in steps:
            if step.opname == "IMPORT_NAME":
                self.met.add(imported := step.argval)
            elif step.opname == "IMPORT_FROM":
                self.met.add(f"{imported}.{step.argval}")
            elif step.opname in ("LOAD_GLOBAL", "LOAD_NAME") and step.argval in value.__globals__:
                if isinstance(package := value.__globals__[step.argval], ModuleType):  # it need not import the submodules that the function uses
                    self.met.update(other for other in list(sys.modules) if other.startswith(package.__name__ + ".") and other.rpartition(".")[2] in attributes)
                self.add_variable(value.__globals__, step.argval)
        return [value.__code__, value.__defaults__, value.__kwdefaults__, value.__closure__, vars(value)]

    def add_variable(self, scope: dict[str, Any], name: str) -> None:
        module = scope.get("__name__", "__main__")
        if (id(scope), name) not in self.named and name != "__file__":
            self.named.add((id(scope), name))
            self.pending.append((f"{module}.{name}" if self.within_modules and module != "__main__" else name, scope[name]))

    def object_contents(self, value: Any) -> list[object]:
        if type(value) is np.ndarray and value.dtype.names:  # the padding between fields is not initialised
            return [value.dtype.names, *(value[name] for name in value.dtype.names)]
        if isinstance(value, getattr(sys.modules.get("torch"), "Tensor", ())):  # its pickle has an address
            return [str(value.dtype), tuple(value.shape), hashlib.sha256(bytes_of(value)).hexdigest()] if has_numbers(value) else [str(value.dtype)]
        if isinstance(value, getattr(sys.modules.get("scipy.spatial"), "cKDTree", ())):  # so has this one
            return [value.data, value.boxsize]
        if isinstance(value, getattr(sys.modules.get("diffusers.configuration_utils"), "FrozenDict", ())):
            # Each entry is an item and an attribute, and either can be changed alone. A private one has the order of a set.
            return [(key, entries[key]) for entries in (value, vars(value)) for key in sorted(entries) if not key.startswith("_")]
        if isinstance(value, Definition):
            return self.definition(value.of)
        if isinstance(value, ctypes.CDLL):  # it has addresses
            return [sha256(value._name) if os.path.isfile(str(value._name)) and not is_installed(value._name) else value._name]
        if any(value is one for one in (os.environ, sys.stdout, sys.stderr, *GLOBAL_GENERATORS)) or self.within_modules and isinstance(value, GENERATORS):
            return []
        if isinstance(value, LIVE) and not isinstance(value, (io.StringIO, io.BytesIO)) or type(value).__module__ == "sqlite3":
            self.live.add(f"an object of {type(value).__name__}")
            return []
        reducer = self.reducers.get(type(value))
        try:
            reduced = reducer(value) if reducer else value.__reduce_ex__(4)
        except RecursionError:
            raise
        except Exception:  # a lock, an object of compiled code, or a module of PyTorch with a parametrization
            self.met.add(type(value).__module__)
            state = getattr(value, "state_dict")() if isinstance(value, getattr(sys.modules.get("torch.nn"), "Module", ())) else None
            return [state or getattr(value, "__dict__", None)]
        if isinstance(reduced, str):
            return self.name_of(value, getattr(value, "__module__", None) or "builtins", reduced)
        return [list(item) if isinstance(item, Iterator) else item for item in reduced]
