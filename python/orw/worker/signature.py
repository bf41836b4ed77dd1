"""What a function asks for by its parameters. Nothing else reads a reward's signature."""
from __future__ import annotations

import builtins
import collections.abc
import contextlib
import functools
import inspect
import re
import sys
import types
import typing
from typing import Any, Callable, Iterator

from .errors import PILLOW, TENSOR, Refusal

ARRAY, FRAME = "", "pandas.DataFrame"
# The names of classes, as their modules have them and as people spell them without an import.
FORMS = {TENSOR: r"(torch\.)?(Float)?Tensor", PILLOW: r"(PIL\.)?(Image\.)?Image", FRAME: r"(\w+\.)*DataFrame", ARRAY: r"(\w+\.)*(ndarray|NDArray)"}
LISTS = (list, tuple, collections.abc.Sequence, collections.abc.Collection, collections.abc.Iterable)


class Unresolved(type):
    """Stands for a name in an annotation that is imported only for a type checker."""

    def __getattr__(cls, name: str) -> Unresolved:
        if name.startswith("_") or name == "array_type":
            raise AttributeError(name)
        return Unresolved(f"{cls.__name__}.{name}", (), {})

    def __getitem__(cls, _: object) -> Unresolved:
        return cls


def what_runs(function: Any) -> Any:
    """A module of PyTorch is called through a method that takes any arguments."""
    if isinstance(function, functools.partial):
        return functools.partial(what_runs(function.func), *function.args, **function.keywords)
    module: Any = getattr(sys.modules.get("torch.nn"), "Module", ())
    if not isinstance(function, module):
        return function
    if hasattr(function, "_orig_mod"):  # of torch.compile
        return what_runs(function._orig_mod)
    if type(function).__name__.endswith("DataParallel"):
        return what_runs(function.module)
    return function.forward if type(function).__call__ is module.__call__ else function.__call__


def globals_of(function: Any) -> dict[str, Any]:
    inner = inspect.unwrap(function)
    if isinstance(inner, functools.partial):
        return globals_of(inner.func)
    return dict(getattr(inner, "__globals__", None) or getattr(inspect.unwrap(inner.__call__), "__globals__", {}))


def resolve(annotation: object, scope: dict[str, Any]) -> object:
    unknown = set(re.findall(r"[^\W\d]\w*", str(annotation))) - scope.keys() - vars(builtins).keys()
    names = {name: getattr(typing, name, None) or Unresolved(name, (), {}) for name in unknown}
    if isinstance(annotation, str) and sys.version_info < (3, 10):  # classes have no operator |
        annotation, names["Union"] = f"Union[{annotation.replace('|', ',')}]", typing.Union
    try:
        return typing.get_type_hints(typing.cast(Any, types.SimpleNamespace(__annotations__={"hint": annotation})), scope, names)["hint"]
    except Exception:  # it may name a submodule that is not imported, or be any text
        return resolve(annotation, {}) if scope else None


def forms_of(hint: Any, in_list: bool = False) -> Iterator[str]:
    """The forms that a type names, in its order."""
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    # NewType, the statement `type`, TypeVar, and jaxtyping's shapes
    meant = [found for name in ("__supertype__", "__value__", "__bound__", "array_type") if (found := getattr(hint, name, None))]
    if origin in LISTS or origin in (typing.Union, getattr(types, "UnionType", typing.Union)) or meant:
        for inner in meant or arguments:
            yield from forms_of(inner, in_list or origin in LISTS)
        return
    named = origin or hint
    name = named.__name__ if isinstance(named, (Unresolved, types.ModuleType)) else f"{named.__module__}.{named.__name__}" if isinstance(named, type) else ""
    yield from (form for form, pattern in FORMS.items() if re.fullmatch(pattern, name) and (form != PILLOW or in_list))


class Signature:
    """The first parameter says in which form the samples come. A function that also takes a NumPy array gets one."""

    def __init__(self, function: Callable[..., object]) -> None:
        self.function = what_runs(function)
        self.signature: inspect.Signature | None = None
        with contextlib.suppress(TypeError, ValueError):  # compiled functions may have none
            self.signature = inspect.signature(self.function)
        self.first = next(iter(self.signature.parameters.values()), None) if self.signature else None
        annotated = self.first and self.first.annotation is not self.first.empty
        self.forms = list(forms_of(resolve(self.first.annotation, globals_of(self.function)))) if self.first and annotated else []
        self.is_named_as_table = bool(self.first and not annotated and self.first.name in ("table", "frame", "df"))

    def image_form(self) -> str:
        return ARRAY if ARRAY in self.forms else next((form for form in self.forms if form != FRAME), ARRAY)

    def array_form(self, name: str, shape: list[int]) -> str:
        if ARRAY in self.forms or not self.forms:
            return ARRAY
        if TENSOR not in self.forms:
            raise Refusal(f"{name} takes {self.forms[0]}, but the samples are arrays of shape {tuple(shape)}; expected it to take a NumPy array or a {TENSOR}")
        return TENSOR

    def row_form(self, typed: bool) -> str:
        """A table of pandas is asked for by the annotation or, if columns are `typed`, by the parameter's name."""
        return FRAME if FRAME in self.forms and ARRAY not in self.forms or typed and self.is_named_as_table else ARRAY

    def takes_captions(self, name: str, captioned: bool) -> bool:
        """Whether the function is given `captions`. Refuses one that cannot be called with a batch."""
        if not self.signature:
            return False
        parameter = self.signature.parameters.get("captions")
        if parameter and not captioned and parameter.default is parameter.empty:
            raise Refusal(f"{name} asks for captions, and there are none here; expected {name}(samples), or a default for them")
        wanted = parameter is not None and captioned
        try:
            self.signature.bind(None, **({"captions": None} if wanted else {}))
        except TypeError:
            raise Refusal(f"found {name}{self.signature}, expected {name}(samples) or {name}(samples, captions)") from None
        return wanted
