"""What a reward's author is told about a mistake."""
from __future__ import annotations

import re
import traceback
from typing import Sequence

# The annotations by which a function asks for images in another form than a NumPy array, and their usual spellings.
TENSOR, PILLOW = "torch.Tensor", "list[PIL.Image.Image]"


class Refusal(Exception):
    """A mistake that no other sample would avoid."""


def describe(error: BaseException, path: str) -> str:
    """The exception in one line, with the last line of the user's file that it passed."""
    lines = [frame.lineno for frame in traceback.extract_tb(error.__traceback__) if frame.filename == path]
    return type(error).__name__ + (f" at line {lines[-1]}" if lines else "") + (f": {error}" if str(error) else "")


def show(error: BaseException) -> None:
    """Prints the traceback without the worker's own frames."""
    trace = error.__traceback__
    while trace and trace.tb_frame.f_globals.get("__package__") in (__package__, "orw"):
        trace = trace.tb_next
    traceback.print_exception(type(error), error, trace)


def advice(error: BaseException, shape: Sequence[int] = ()) -> str:
    """What to do about a common mistake, to follow the error's description. `shape` is that of the function's argument."""
    if isinstance(error, AttributeError) and re.search("'(__main__|orw_main)'", str(error)):
        return "; expected the classes and functions of a pickle to be defined or imported in this file before it is loaded"
    if len(shape) == 2 and re.search("only integers, slices|ndarray' object has no attribute", str(error)):
        return f"; {batch_advice(shape)}; for columns by name, annotate it: def reward(table: pandas.DataFrame); for a tensor, with {TENSOR}"
    if len(shape) > 2 and re.search("ndarray' object has no attribute|Tensor, not numpy|numpy.ndarray, Parameter", str(error)):
        return f"; its argument is a NumPy array of shape {shape}; for another form, annotate it with {TENSOR} or {PILLOW}"
    if len(shape) == 4 and re.search("Cannot handle this data type|[Uu]nsupported depth|uint8", str(error)):
        return f"; its argument is a NumPy array of float32 from -1 to 1; for pictures of bytes, annotate it with {PILLOW}"
    if shape and (isinstance(error, (IndexError, TypeError)) or re.search(r"to unpack|truth value|\b(ax[ei]s|dim|shape)", str(error))):
        return f"; {batch_advice(shape)}"
    return ""


def batch_advice(shape: Sequence[int]) -> str:
    return f"its argument is a batch{f' of shape {shape}' if shape else ''}, so a function of one sample needs a loop: [f(x) for x in samples]"
