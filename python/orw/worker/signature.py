"""What a function asks for by its parameters."""
from __future__ import annotations

import contextlib
import inspect
import re
import sys
import typing
from typing import Any, Callable

from .errors import PILLOW, TENSOR, Refusal

SPELLINGS = {TENSOR: r"(torch\.)?(Float)?Tensor", PILLOW: r"(\w+\.)*(list|List|Sequence|Iterable)\[(PIL\.)?(Image\.)?Image\]"}


def takes_captions(function: Callable[..., object], name: str, captioned: bool) -> bool:
    """Whether the function is given `captions`. Refuses one that cannot be called with a batch."""
    try:
        signature = inspect.signature(function)
    except (TypeError, ValueError):  # compiled functions may have none
        return False
    parameter = signature.parameters.get("captions")
    if parameter and not captioned and parameter.default is parameter.empty:
        raise Refusal(f"{name} asks for captions, and there are none here; expected {name}(samples), or a default for them")
    wanted = parameter is not None and captioned
    try:
        signature.bind(None, **({"captions": None} if wanted else {}))
    except TypeError:
        raise Refusal(f"found {name}{signature}, expected {name}(samples) or {name}(samples, captions)") from None
    return wanted


def takes_frame(function: Callable[..., object], columns: dict[str, Any]) -> bool:
    """Whether the function asks for a pandas table: by its first parameter's annotation or, for typed columns, its name."""
    try:
        first = next(iter(inspect.signature(function).parameters.values()))
    except (TypeError, ValueError, StopIteration):
        return False
    if first.annotation is first.empty:
        return "types" in columns and first.name in ("table", "frame", "df")
    annotation = first.annotation.__name__ if isinstance(first.annotation, type) else str(first.annotation)
    return bool(columns) and re.fullmatch(r"(\w+\.)*DataFrame", annotation.strip("'")) is not None


def image_type(function: Callable[..., object]) -> str:
    """TENSOR or PILLOW, if the annotation of the function's first parameter asks for it; otherwise the empty text."""
    if isinstance(function, getattr(sys.modules.get("torch.nn"), "Module", ())):
        function = getattr(function, "forward")
    try:
        annotation = next(iter(inspect.signature(function).parameters.values())).annotation
    except (TypeError, ValueError, StopIteration):
        return ""
    if isinstance(annotation, str):
        inner = inspect.unwrap(getattr(function, "func", function))
        with contextlib.suppress(Exception):  # it may name what is imported only for a type checker
            annotation = eval(annotation, dict(getattr(inner, "__globals__", None) or getattr(inner.__call__, "__globals__")))
    if isinstance(annotation, type) and not typing.get_args(annotation):
        annotation = f"{annotation.__module__}.{annotation.__name__}"
    text = re.sub(r"<module '([\w.]+)'.*>|ForwardRef\((.*)\)", r"\1\2", str(annotation)).replace("'", "")
    return next((kind for kind, pattern in SPELLINGS.items() if re.fullmatch(pattern, text)), "")
