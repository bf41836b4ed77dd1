"""Samples in the form that a function asks for."""
from __future__ import annotations

import importlib
import math
import re
import struct
from typing import TYPE_CHECKING, Any

from .errors import PILLOW

if TYPE_CHECKING:
    from numpy import float32
    from numpy.typing import NDArray
    from pandas import DataFrame
    from PIL.Image import Image


def as_pillow(pixels: NDArray[Any]) -> list[Image]:
    """From uint8 [N, H, W, C]."""
    import PIL.Image

    return [PIL.Image.fromarray(image[..., 0] if image.shape[-1] == 1 else image) for image in pixels]


def as_images(samples: NDArray[float32], kind: str) -> Any:
    """Images as diffusers' pipelines return them for the output types "pt" and "pil"."""
    unit = (samples / 2 + 0.5).clip(0, 1)
    if kind == PILLOW:
        return as_pillow((unit * 255).round().astype("uint8"))
    return importlib.import_module("torch").from_numpy(unit.transpose(0, 3, 1, 2).copy())


def as_printed(value: float) -> float:
    """The decimal number that a CSV file has for a float32 (src/table/write.c)."""
    if not math.isfinite(value) or (value.is_integer() and abs(value) < 1e15):
        return value
    candidates = (float(f"{value:.{digits}g}") for digits in range(6, 10))
    return next(number for number in candidates if struct.pack("f", number) == struct.pack("f", value))


def as_spelt(values: list[float], spellings: dict[str, str]) -> list[Any]:
    """Categories that are numbers: as text if a number would lose part of any spelling, as of 0402 or 3.10."""
    texts = {float(number): text for number, text in spellings.items()}
    cells = [texts.get(as_printed(value), repr(as_printed(value))) for value in values]
    if not all(re.fullmatch(r"[-+]?(0|[1-9]\d*)?(\.\d?|\.\d*[1-9])?([eE][-+]?\d+)?", text) for text in texts.values()):
        return cells
    if not all(value.is_integer() for value in (*texts, *values)):
        return [float(cell) for cell in cells]
    return [int(cell if cell.isdigit() else float(cell)) for cell in cells]


def as_frame(rows: NDArray[float32], columns: dict[str, Any]) -> DataFrame:
    """Rows [N, D] with the names and values of the exported file. `columns` is their description (src/table/columns.c)."""
    import numpy as np
    import pandas as pd

    data: dict[str, Any] = {}
    for c, name in enumerate(columns["names"]):
        kind, values = columns["types"][c] if "types" in columns else {}, rows[:, c]
        if "labels" in kind:
            labels = [label.lower() == "true" for label in kind["labels"]] if kind["kind"] == "boolean" else kind["labels"]
            data[name] = [labels[int(code)] if 0 <= code < len(labels) else None for code in values.tolist()]
        elif "spellings" in kind:
            data[name] = as_spelt(values.tolist(), kind["spellings"])
        elif kind.get("whole") and (np.abs(values) < 1e15).all():
            data[name] = values.astype(np.int64)
        elif columns["scale"][c] == 0:
            constant = float(columns["mean"][c])  # keeps digits beyond float32
            data[name] = [as_printed(constant) if float(np.float32(constant)) == constant else constant] * len(rows)
        else:
            data[name] = [as_printed(value) for value in values.tolist()]
    return pd.DataFrame(data)
