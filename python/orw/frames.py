"""A pandas table on its way to the program and back. The program knows texts and float32; a function gets the table's own labels and values."""
from __future__ import annotations

import csv
import re
import unicodedata
from collections.abc import Collection, Hashable, Mapping
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

MOST_CATEGORIES = 256  # src/table/type.h
LOOKS_NUMERIC = re.compile(r"[-+−$€£¥₹.,\s]*\d")  # with or without a unit


def plain_text(value: object) -> str:
    """As the program would read it: in one line, without blanks around it, and with composed accents."""
    text = re.sub(r"[\x00-\x1f\x7f-\x9f]", " ", str(value))
    return unicodedata.normalize("NFC", re.sub(r"^[\s\u200b\ufeff]+|[\s\u200b\ufeff]+$", "", text))


def without_guard(text: str) -> str:
    """Files have an apostrophe before what a spreadsheet would take for a formula."""
    return re.sub(r"^'(?=[=+\-@])", "", text)


def is_missing(value: object) -> bool:
    return bool(pd.api.types.is_scalar(value) and pd.isna(value))


def key_of(value: object) -> Hashable:
    """The same for a cell in any form in which the program may hand it on: as text, as a number or as a boolean."""
    text = without_guard(str(value))
    return text.lower() if text.lower() in ("true", "false") else text


def single(value: Any) -> float:
    """The nearest float32; NaN for what is no number."""
    try:
        with np.errstate(over="ignore"):
            return float(np.float32(value))
    except (TypeError, ValueError, OverflowError):
        return float("nan")


class Column:
    """One column's texts for the program, and the way back from them. `kind` is the type that the user has given it, or empty."""

    def __init__(self, label: Hashable, values: pd.Series, kind: str) -> None:
        self.label, self.dtype = label, values.dtype
        self.name = without_guard(" ".join(plain_text(label).split()))
        self.is_text = not pd.api.types.is_numeric_dtype(values.infer_objects())
        self.kind, self.is_dropped = kind, False
        self.texts: dict[tuple[bool, str], str] = {}
        self.values: dict[Hashable, Any] = {}  # by key_of
        self.numbers: dict[float, Any] = {}  # by single
        if self.is_text and not re.search(r"\b(real|integer|log|zeros|levels)\b", kind):
            self.name_values(values)
        elif not self.is_text and values.nunique() <= MOST_CATEGORIES:
            self.numbers = {single(value): value for value in values.dropna().unique()}

    def name_values(self, values: pd.Series) -> None:
        """Values that would be read alike, such as 1 and "1", get a number behind them."""
        for value in values:
            if self.identity(value) in self.texts:
                continue
            text = plain = "" if is_missing(value) else plain_text(value)
            copy = 1
            while key_of(text) in self.values:
                copy += 1
                text = f"{plain} ({copy})".strip()
            self.texts[self.identity(value)] = text
            self.values[key_of(text)] = value
            if not np.isnan(single(text)):
                self.numbers[single(text)] = value
        # Only what the program could guess otherwise is declared, since other types would start a finished run again.
        if not self.kind and isinstance(self.dtype, pd.CategoricalDtype):
            self.kind = "category"
        elif not self.kind and any(LOOKS_NUMERIC.match(text) for text in self.texts.values()):
            self.kind = "id" if self.is_mostly_unique(values) else "category"
            self.is_dropped = self.kind == "id"
        if self.kind == "id" or len(self.values) > MOST_CATEGORIES:  # no design has it
            self.values, self.numbers = {}, {}

    def is_mostly_unique(self, values: pd.Series) -> bool:
        counts = pd.Series([self.text_of(value) for value in values]).value_counts()
        return len(counts) > MOST_CATEGORIES or 2 * int((counts == 1).sum()) > len(values)

    @staticmethod
    def identity(value: object) -> tuple[bool, str]:
        return (False, "") if is_missing(value) else (isinstance(value, str), str(value))

    def text_of(self, value: object) -> Any:
        """What the program calls a value of this column."""
        return self.texts.get(self.identity(value), value)

    def restore(self, cells: pd.Series) -> pd.Series:
        if self.texts:
            own = [self.values[key_of(cell)] if key_of(cell) in self.values else self.numbers.get(single(cell), cell) for cell in cells]
            return pd.Series(own, index=cells.index, dtype=self.dtype)
        numbers = as_numbers(cells)
        if self.numbers and pd.api.types.is_float_dtype(numbers):  # with all the digits that the table has
            numbers = pd.Series([self.numbers.get(single(number), number) for number in numbers], index=cells.index, dtype=float)
        if self.is_text or self.dtype == object:
            return numbers
        try:
            cast = numbers.astype(self.dtype)
        except (TypeError, ValueError, OverflowError):
            return numbers
        exact = pd.api.types.is_float_dtype(cast) and np.allclose(cast.astype(float), numbers, rtol=1e-6, atol=0)
        return cast if exact or (cast == numbers).all() else numbers  # `types` or `fix` may lead beyond the dtype


def as_numbers(cells: pd.Series) -> pd.Series:
    if pd.api.types.is_numeric_dtype(cells):
        return cells
    if cells.str.lower().isin(["true", "false"]).all():
        return cells.str.lower() == "true"
    return cells.astype("int64" if cells.str.fullmatch(r"-?\d{1,18}").all() else float)


class Schema:
    """The columns of a pandas table. `types` maps labels to the types of data.types."""

    def __init__(self, frame: pd.DataFrame, types: Mapping[Any, str]) -> None:
        given = {str(label): kind for label, kind in types.items()}
        self.columns = [Column(label, frame.iloc[:, c], given.get(str(label), "")) for c, label in enumerate(frame.columns)]
        # Stored runs have categorical columns first, and then the user's types in their order.
        categorical = {column.name: column.kind for column in self.columns if isinstance(column.dtype, pd.CategoricalDtype)}
        self.types = {**categorical, **{self.name_of(label): kind for label, kind in types.items()},
                      **{column.name: column.kind for column in self.columns if column.kind}}

    def warnings(self) -> list[str]:
        """The program warns of its own guesses, but takes these for the user's word."""
        return [f"warning: column {column.label!r} has another text in most rows, and is left out; "
                f"types={{{column.label!r}: 'category'}} keeps it, and 'real' reads numbers from it" for column in self.columns if column.is_dropped]

    def has_numbers_among_texts(self) -> bool:
        """Whether a CSV file alone would give a function other values than the table has."""
        return any(isinstance(value, str) or not isinstance(column.dtype, pd.CategoricalDtype)
                   for column in self.columns if column.texts for value in column.numbers.values())

    def find(self, label: object) -> Column | None:
        return next((column for column in self.columns if str(column.label) == str(label)), None)

    def name_of(self, label: object) -> str:
        """What the program calls a column. It refuses an unknown one itself, and names the nearest."""
        column = self.find(label)
        return column.name if column else str(label)

    def constraints(self, fix: Mapping[Any, object]) -> dict[str, object]:
        """`fix` with the program's names and texts."""
        translated: dict[str, object] = {}
        for label, value in fix.items():
            column = self.find(label)
            if column and isinstance(value, list):
                value = [column.text_of(one) for one in value]
            translated[self.name_of(label)] = column.text_of(value) if column else value
        return translated

    def write(self, frame: pd.DataFrame, path: Path) -> None:
        cells = frame.set_axis(range(len(self.columns)), axis=1)
        for c, column in enumerate(self.columns):
            if column.texts:
                cells[c] = [column.text_of(value) for value in cells[c]]
        cells.to_csv(path, index=False, header=[column.name for column in self.columns], quoting=csv.QUOTE_ALL)

    def restore(self, table: pd.DataFrame, names: Collection[str] | None = None) -> pd.DataFrame:
        """The program's table with the frame's labels, values and dtypes, in the columns `names` or in all."""
        own = {column.name: column for column in self.columns if names is None or column.name in names}
        return pd.DataFrame({own[name].label if name in own else name: own[name].restore(cells) if name in own else as_numbers(cells)
                             for name, cells in table.items()})

    def read_best(self, path: Path) -> pd.DataFrame:
        table = pd.read_csv(path, dtype=str, keep_default_na=False).rename(columns=without_guard)
        results = 2 if table.columns[-1].rstrip("_") == "from_table" else 1
        return self.restore(table, list(table.columns[:-results]))
