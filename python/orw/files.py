"""The suite's HDF5 files (docs/results.md)."""
from __future__ import annotations

import json
import os
import re
import warnings
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Iterator

import h5py
import numpy as np
import pandas as pd
import xxhash
from numpy.typing import NDArray

from .worker.samples import as_frame

SEAL_BYTES = 512
SEAL = re.compile(rb"orw ([a-z]+) file, sealed\nbytes (\d+)\nxxh64 ([0-9a-f]{16})\n")


class ResultsError(ValueError):
    """A file or folder is not what was expected. The message is one line."""


@contextmanager
def open_sealed(path: Path, kind: str) -> Iterator[h5py.File]:
    """Opens a file of this kind after checking its digest, which HDF5 itself would not."""
    try:
        stream = path.open("rb")
    except OSError as error:
        raise ResultsError(f"{path}: {error.strerror}, expected a {kind} file") from None
    with stream:  # one handle for both, since a job may replace the file at any time
        seal = SEAL.match(stream.read(SEAL_BYTES))
        if not seal:
            raise ResultsError(f"{path}: not written by orw, expected a {kind} file")
        if seal[1].decode() != kind:
            raise ResultsError(f"{path}: found a {seal[1].decode()} file, expected a {kind} file")
        digest = xxhash.xxh64(seed=xxhash.xxh64_intdigest(seal[1]))
        while block := stream.read(1 << 20):
            digest.update(block)
        if digest.hexdigest() != seal[3].decode():
            raise ResultsError(f"{path}: damaged: its content does not have the digest of its seal")
        with h5py.File(stream, "r") as file:
            yield file


def text(value: object) -> str:
    return value.decode(errors="replace") if isinstance(value, bytes) else str(value)


def class_names(file: h5py.File) -> list[str]:
    """The names of a samples file's classes, by number; empty if it has none."""
    if "rows" in file and (names := json.loads(text(file["rows"].attrs["columns"])).get("classes")):
        return list(names)
    listed = text(file["provenance"].attrs.get("data.classes", "")) if "provenance" in file else ""
    is_digest = listed.lstrip("0123456789").startswith(", sha256 ")  # which stands for a very long list
    return [name.replace("\x1f", "|") for name in listed.split("|")] if listed and not is_digest else []  # U+001F stands for a name's own |


def samples_file(path: str | os.PathLike[str]) -> Path:
    source = Path(path).expanduser()
    return source / "samples" / "final.h5" if source.is_dir() else source


def samples(path: str | os.PathLike[str]) -> dict[str, NDArray[Any]]:
    """The arrays of a samples file by name, a row per sample. A run's folder stands for its final samples.

    Pictures are "images". Points, sequences and fields are "arrays", in the flow's shape and units.
    Samples of a table are "rows", in its units; "columns" has their names. Where classes have names, "class_name" has each sample's.
    Samples without a finite reward are left out with a warning, since the file has zeros in their place.
    """
    with open_sealed(samples_file(path), "samples") as file:
        arrays = {name: item[()] for name, item in file.items() if isinstance(item, h5py.Dataset)}
        if "reward" in arrays and not (scored := np.isfinite(arrays["reward"])).all():
            warnings.warn(f"{path}: {(~scored).sum()} of {len(scored)} samples were skipped for lack of a score, and are left out", stacklevel=2)
            arrays = {name: values[scored] for name, values in arrays.items()}
        if "rows" in arrays:
            arrays["columns"] = np.array(json.loads(text(file["rows"].attrs["columns"]))["names"])
        if "class" in arrays and (names := class_names(file)):
            arrays["class_name"] = np.array([names[int(number)] if 0 <= number < len(names) else "" for number in arrays["class"]])
    return arrays


def designs(path: str | os.PathLike[str]) -> pd.DataFrame:
    """The samples of a table with its column names, categories as text, and then their class and scores."""
    with open_sealed(samples_file(path), "samples") as file:
        if "rows" not in file:
            raise ResultsError(f"{path}: holds {'arrays' if 'arrays' in file else 'images'}, expected rows of a table")
        columns = json.loads(text(file["rows"].attrs["columns"]))
    arrays = samples(path)
    frame = as_frame(arrays["rows"], columns)
    if "class" in arrays:
        frame[columns.get("class", "class")] = arrays.get("class_name", arrays["class"].astype(int))
    for key in sorted(arrays.keys() - {"rows", "columns", "index", "class", "class_name"}):
        name = key
        while name in frame:
            name += "_"
        frame[name] = arrays[key]
    return frame
