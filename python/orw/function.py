"""The function of a call of orw.tune. The program knows it by a file that lists its parts, and the caller answers for it."""
from __future__ import annotations

import keyword
import os
import pkgutil
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import BinaryIO

from .parts import Parts, digest, is_importable
from .worker.reads import Reads, is_installed
from .worker.serve import answers
from .worker.signature import Signature

HEADING = '"""Written by orw.tune: the parts of its function."""\n'
# The program compares the parts and the modules with those of earlier calls (src/reward/python.c). Only `orw run` executes this file.
SOURCE = HEADING + """{parts}import pkgutil
import sys

{folders}

def modules_needed():
    import {modules}


{ending}
"""
IMPORTED = 'reward = pkgutil.resolve_name("orw.function:import_unchanged")({name!a}, __file__)'
NOT_STORED = 'sys.exit("only the process that calls orw.tune has this function; expected that call again, or a file as the reward: python:FILE.py")'
# Their threads, which a fork lacks, do the work.
UNFORKABLE = {"dask", "duckdb", "jax", "jaxlib", "joblib", "keras", "onnxruntime", "polars", "ray", "tensorflow"}


def own_folders() -> list[str]:
    """Where the user's modules are: sys.path, and the folders of packages that are installed as editable, which may not be in it."""
    files = [str(getattr(module, "__dict__", {}).get("__file__")) for name, module in list(sys.modules.items()) if "." not in name]
    packages = [os.path.dirname(os.path.dirname(file)) for file in files if file.endswith("/__init__.py") and "-packages/" not in file]
    folders = dict.fromkeys(os.path.abspath(folder) for folder in (*sys.path, *packages))
    return [folder for folder in folders if not is_installed(folder + "/")]


def listing(parts: Parts) -> list[str]:
    return [f"# {kind} {value} {name}\n" for kind, digests in (("part", parts.digests), ("variable", parts.variables)) for name, value in digests.items()]


def parts_of_pictures(function: Callable[..., object]) -> Parts:
    parts = Parts(function)
    parts.digests["the function's annotation"] = digest(Signature(function).image_form())
    return parts


def import_unchanged(name: str, path: str) -> object:
    """For `orw run` on a folder of orw.tune: a function of a module, unless the caller had changed that module's variables."""
    function = pkgutil.resolve_name(name)
    stored = Path(path).read_text(encoding="utf-8").splitlines(keepends=True)
    if changed := [line.split(" ", 3)[3].strip() for line in listing(parts_of_pictures(function)) if line not in stored]:
        sys.exit(f"orw.tune had other values than a fresh import gives: {', '.join(changed)}; expected that call again")
    return function


class Function:
    """`adapted` is what gets the samples of a table, and calls the user's `function`."""

    def __init__(self, function: Callable[..., object], adapted: Callable[..., object] | None = None) -> None:
        self.function, self.adapted = function, adapted
        self.parts = Parts(function) if adapted else parts_of_pictures(function)

    def source(self) -> str:
        modules = {name for name in self.parts.modules if all(word.isidentifier() and not keyword.iskeyword(word) for word in name.split("."))}
        importable = not self.adapted and hasattr(self.function, "__qualname__") and is_importable(self.function)
        return SOURCE.format(parts="".join(listing(self.parts)), modules=", ".join(sorted(modules | {"sys"})),
                             folders="".join(f"sys.path.append({folder!r})\n" for folder in own_folders()),
                             ending=IMPORTED.format(name=f"{self.function.__module__}:{self.function.__qualname__}") if importable else NOT_STORED)

    def against_forks(self) -> str:
        return min(self.parts.live or UNFORKABLE & self.parts.libraries or {""})

    def serve(self, words: list[str], source: BinaryIO) -> Iterator[bytes]:
        def find(_: str, __: str, reads: Reads) -> tuple[Callable[..., object], str, str]:
            code = getattr(Signature(self.function).function, "__code__", None)
            reads.search_texts(self.parts.texts, [""])
            return self.adapted or self.function, code.co_filename if code else "", getattr(self.function, "__name__", "the function")

        yield from answers(words, source.readline(), source, find)
