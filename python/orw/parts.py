"""What a function consists of, as digests that are the same in every process. The bytes of its pickle are not: they hold
random ids of classes, the order of sets, and the names and line numbers of files and notebook cells."""
from __future__ import annotations

import dis
import hashlib
import sys
from collections.abc import Iterator, Mapping
from types import CodeType, FunctionType, ModuleType
from typing import Any

import numpy as np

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


def instructions(code: CodeType) -> Iterator[dis.Instruction]:
    yield from dis.get_instructions(code)
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from instructions(constant)


class Parts:
    """`digests` has the function and each global variable that it uses, directly or not. `modules` has those that it needs.
    `reducers` maps types to functions, as a pickler's dispatch_table does."""

    def __init__(self, function: object, reducers: Mapping[type, Any]) -> None:
        self.digests: dict[str, str] = {}
        self.modules: set[str] = set()
        self.reducers = reducers
        self.seen: dict[int, tuple[object, str]] = {}  # holds each object, so that its id is not used again
        self.variables: set[tuple[int, str]] = set()
        self.pending: list[tuple[str, object]] = [("the function", function)]
        for name, value in self.pending:  # which grows
            self.digests[name] = digest(self.digests.get(name), self.digest_of(value))

    def digest_of(self, value: Any) -> str:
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
            self.modules.add(value.__name__)
            return [value.__name__]
        if isinstance(value, CodeType):
            return [value.co_code, value.co_consts, value.co_names, value.co_varnames, value.co_freevars, value.co_argcount,
                    value.co_kwonlyargcount, getattr(value, "co_exceptiontable", None)]
        if isinstance(value, (FunctionType, type)) and (is_importable(value) or isinstance(value, type) and value.__module__ == "builtins"):
            self.modules.add(value.__module__)
            return [value.__module__, value.__qualname__]
        if isinstance(value, FunctionType):
            return self.function_contents(value)
        if isinstance(value, type):
            return [value.__name__, value.__bases__, {name: vars(value)[name] for name in sorted(vars(value)) if name not in INCIDENTAL}]
        return self.object_contents(value)

    def function_contents(self, function: FunctionType) -> list[object]:
        imported = ""
        steps = list(instructions(function.__code__))
        attributes = {step.argval for step in steps if step.opname in ("LOAD_ATTR", "LOAD_METHOD")}
        for step in steps:
            if step.opname == "IMPORT_NAME":
                self.modules.add(imported := step.argval)
            elif step.opname == "IMPORT_FROM":
                self.modules.add(f"{imported}.{step.argval}")
            elif step.opname in ("LOAD_GLOBAL", "LOAD_NAME") and step.argval in function.__globals__:
                self.add_variable(function.__globals__, step.argval, attributes)
        return [function.__code__, function.__defaults__, function.__kwdefaults__, function.__closure__, vars(function)]

    def add_variable(self, scope: dict[str, Any], name: str, attributes: set[str]) -> None:
        value = scope[name]
        if isinstance(value, ModuleType):  # a package need not import the submodules that the function uses
            prefix = value.__name__ + "."
            self.modules.update(other for other in list(sys.modules) if other.startswith(prefix) and other.rpartition(".")[2] in attributes)
        if (id(scope), name) not in self.variables and name != "__file__":
            self.variables.add((id(scope), name))
            self.pending.append((name, value))

    def object_contents(self, value: Any) -> list[object]:
        if type(value) is np.ndarray and value.dtype.names:  # the padding between fields is not initialised
            return [value.dtype.names, *(value[name] for name in value.dtype.names)]
        if isinstance(value, getattr(sys.modules.get("torch"), "Tensor", ())):  # its pickle has an address
            flat = value.detach().cpu().to_dense().contiguous().reshape(-1)  # a network's weights are hashed without a copy
            return [str(value.dtype), tuple(value.shape), hashlib.sha256(flat.view(sys.modules["torch"].uint8).numpy()).hexdigest()]
        reducer = self.reducers.get(type(value))
        reduced = reducer(value) if reducer else value.__reduce_ex__(4)
        if isinstance(reduced, str):
            self.modules.add(module := getattr(value, "__module__", None) or "builtins")
            return [module, reduced]
        return [list(item) if isinstance(item, Iterator) else item for item in reduced]
