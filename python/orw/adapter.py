"""Serves a plain function as a reward: `reward = python:FILE.py[:FUNCTION]` (docs/rewards.md).

The programs carry this file and hand it to the interpreter, so it imports nothing from its package, and NumPy only when it is needed.
"""
from __future__ import annotations

import contextlib
import importlib.machinery
import importlib.util
import inspect
import json
import math
import os
import re
import struct
import sys
import traceback
import typing
from types import ModuleType
from typing import TYPE_CHECKING, Any, BinaryIO, Callable, Iterator, Mapping, Sequence

if TYPE_CHECKING:
    from numpy import float32, float64
    from numpy.typing import NDArray
    from pandas import DataFrame
    from PIL.Image import Image

HEADER = struct.Struct("<4s6I2fI")
# In place of a count, before a text of TEXT bytes: nothing can be scored; this request cannot (src/reward/child.c).
REFUSED, RAISED, TEXT = b"ORWE", b"ORWX", 512
DOUBLES = b"ORWD"  # before the scores
# The annotations by which a function asks for images in another form than a NumPy array, and their usual spellings.
TENSOR, PILLOW = "torch.Tensor", "list[PIL.Image.Image]"
SPELLINGS = {TENSOR: r"(torch\.)?(Float)?Tensor", PILLOW: r"(\w+\.)*(list|List|Sequence|Iterable)\[(PIL\.)?(Image\.)?Image\]"}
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


class Refusal(Exception):
    """A mistake that no other sample would avoid."""


def describe(error: BaseException, path: str) -> str:
    """The exception in one line, with the last line of the user's file that it passed."""
    lines = [frame.lineno for frame in traceback.extract_tb(error.__traceback__) if frame.filename == path]
    return type(error).__name__ + (f" at line {lines[-1]}" if lines else "") + (f": {error}" if str(error) else "")


def show(error: BaseException) -> None:
    """Prints the traceback without the adapter's frames."""
    trace = error.__traceback__
    while trace and trace.tb_frame.f_globals is globals():
        trace = trace.tb_next
    traceback.print_exception(type(error), error, trace)


def advice(error: BaseException, shape: Sequence[int] = ()) -> str:
    """What to do about a common mistake, to follow the error's description. `shape` is that of the function's argument."""
    if isinstance(error, AttributeError) and re.search("'(__main__|orw_main)'", str(error)):
        return "; expected the classes and functions of a pickle to be defined or imported in this file before it is loaded"
    if len(shape) == 2 and re.search("only integers, slices|ndarray' object has no attribute", str(error)):
        return f"; {batch_advice(shape)}; for columns by name, annotate it: def reward(table: pandas.DataFrame)"
    if len(shape) == 4 and re.search("ndarray' object has no attribute|Tensor, not numpy|numpy.ndarray, Parameter", str(error)):
        return f"; its argument is a NumPy array of shape {shape}; for another form, annotate it with {TENSOR} or {PILLOW}"
    if shape and (isinstance(error, (IndexError, TypeError)) or re.search(r"to unpack|truth value|\b(ax[ei]s|dim|shape)", str(error))):
        return f"; {batch_advice(shape)}"
    return ""


def batch_advice(shape: Sequence[int]) -> str:
    return f"its argument is a batch{f' of shape {shape}' if shape else ''}, so a function of one sample needs a loop: [f(x) for x in samples]"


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


def require(module: str, name: str, argument: str) -> None:
    try:
        importlib.import_module(module)
    except ImportError:
        raise Refusal(f"{name} takes {argument}, but {sys.executable} has no {module}; expected it installed, or another python.interpreter") from None


def as_printed(value: float) -> float:
    """The decimal number that a CSV file has for a float32 (src/data/table/write.c)."""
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
    """Rows [N, D] with the names and values of the exported file. `columns` is their description (src/data/table/columns.c)."""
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


def lacks_return(function: Callable[..., object]) -> bool:
    """Tells a forgotten `return` from a None that stands for a failed sample."""
    try:
        return not re.search(r"\b(return|lambda)\b", inspect.getsource(function))
    except (OSError, TypeError):
        return False


def without_details(found: Any, count: int) -> Any:
    """The scores of a pair (scores, details), as rewards for DDPO and Flow-GRPO return it. Flow-GRPO's sum of rewards is "avg"."""
    if not isinstance(found, (list, tuple)) or len(found) != 2:
        return found
    scores, details = found
    if isinstance(details, (list, tuple)) and details and isinstance(details[0], Mapping):  # a dictionary for each sample
        details = details[0]
    if isinstance(details, Mapping):
        return scores["avg"] if isinstance(scores, Mapping) and "avg" in scores else scores
    shape = (len(scores),) if isinstance(scores, (list, tuple)) else tuple(getattr(scores, "shape", ()))
    return scores if details is None and shape[:1] == (count,) else found


def as_scores(found: Any, count: int, name: str) -> NDArray[float64]:
    """One float64 per sample from a list, array, tensor or series. None and masked entries become NaN."""
    import numpy as np

    def plain(value: Any) -> Any:
        return value.detach().cpu().double().numpy() if hasattr(value, "detach") else np.nan if value is None else value

    def scalar(value: Any) -> Any:
        """One sample's score, out of any list or array that holds nothing else."""
        value = plain(without_details(value, 1))
        if isinstance(value, (list, tuple)):
            return scalar(value[0]) if len(value) == 1 else value
        if isinstance(value, (float, np.generic)):
            return value
        if getattr(value, "size", None) == 1:
            return np.nan if np.ma.is_masked(value) else plain(np.asarray(value).item())
        return np.nan if value is getattr(sys.modules.get("pandas"), "NA", None) else value

    def refusal(what: str) -> Refusal:
        return Refusal(f"{name} returned {what} for {count} sample{'s' * (count != 1)}, expected one number each")

    if found is None:
        raise refusal("None")
    if isinstance(found, (list, tuple)) or getattr(found, "dtype", None) == object and np.ndim(found) > 0:
        found = [scalar(value) for value in found]
    try:
        scores = np.asanyarray(plain(found))
    except ValueError:
        raise refusal("rows of several lengths") from None
    if scores.dtype.kind not in "biuf":
        raise refusal(f"a {type(found).__name__}" + {"U": " of text", "c": " of complex numbers"}.get(scores.dtype.kind, ""))
    if scores.size != count or (count > 1 and scores.shape[0] != count):
        raise refusal(f"an array of shape {scores.shape}" if scores.ndim > 1 else f"{scores.size} number{'s' * (scores.size != 1)}")
    doubles = scores.astype("<f8")
    result: NDArray[float64] = np.ma.filled(doubles, np.nan) if type(doubles) is not np.ndarray else doubles
    return result


def check_scalar(call: Callable[..., Any], name: str, samples: NDArray[float32], captions: list[str], shape: Sequence[int]) -> None:
    """Tries a function that returned a scalar for a batch of one on a batch of two: it may have read the wrong axes."""
    try:
        found = call(samples.repeat(2, axis=0), captions[:1] * 2)
    except (Exception, SystemExit):  # it insists on a batch of one
        return
    try:
        as_scores(found, 2, name)
    except Refusal:
        raise Refusal(f"{name} returned a scalar for 2 samples, expected one number each; {batch_advice(shape)}") from None


def requests(source: BinaryIO) -> Iterator[tuple[NDArray[float32], list[str]]]:
    """Samples [N, H, W, C], or [N, D] of a table, and their captions, until the input ends."""
    import numpy as np

    while len(head := source.read(HEADER.size)) == HEADER.size:
        _, _, _, count, height, width, channels, _, _, letters = HEADER.unpack(head)
        size = 8 * count + letters + 4 * count * height * width * channels
        if len(body := source.read(size)) < size:
            return
        captions = body[8 * count : 8 * count + letters].decode(errors="replace").split("\n") if letters else [""] * count
        samples = np.frombuffer(body, "<f4", offset=8 * count + letters).astype(np.float32)  # a copy that may be written to
        yield samples.reshape((count, channels) if height == width == 1 else (count, height, width, channels)), captions


def warn_of_imports(path: str, listed: Sequence[str], start: str) -> None:
    """Names the user's own modules that are no part of the run's identity. Paths are relative to `start`."""
    folder = os.path.dirname(os.path.realpath(os.path.join(start, path)))
    known = {os.path.realpath(os.path.join(start, file)) for file in (path, *listed)}
    for name, module in list(sys.modules.items()):
        file = vars(module).get("__file__") if inspect.ismodule(module) else None
        top = os.path.join(folder, name.partition(".")[0])
        if file and (file == top + ".py" or file.startswith(top + os.sep)) and os.path.realpath(file) not in known:
            print(f"warning: a change to {os.path.relpath(file, start)}, which it imports, would go unnoticed; expected it in reward.files")


def serve(source: BinaryIO, answer: Callable[[bytes], None], path: str, name: str, flags: Sequence[str], description: str = "{}") -> None:
    """Answers once, with no score, when the function is loaded; then every request."""
    try:
        import numpy  # noqa: F401
    except ImportError:
        raise Refusal(f"{sys.executable} has no NumPy; expected it installed (pip install numpy), or another python.interpreter") from None
    function = load(path, name)
    captioned = takes_captions(function, name, "captions" in flags)
    columns = json.loads(description)
    framed = takes_frame(function, columns)
    if framed:
        require("pandas", name, "a table")
    kind = "" if columns else image_type(function)
    if kind:
        require("torch" if kind == TENSOR else "PIL", name, kind)

    def call(samples: NDArray[float32], captions: list[str]) -> object:
        batch: Any = as_frame(samples, columns) if framed else as_images(samples, kind) if kind and samples.ndim == 4 else samples
        if framed and "class" in columns and "captions" in flags:
            batch[columns["class"]] = [caption if "classes" in columns else int(caption) for caption in captions]
        found = without_details(function(batch, captions=captions) if captioned else function(batch), len(samples))
        return list(found) if isinstance(found, Iterator) else found

    answer(struct.pack("<I", 0))
    shown = set()
    trial, checked = "trial" in flags, "budget" in flags
    for samples, captions in requests(source):
        count, shape = len(samples), () if kind else samples.shape
        try:
            found = call(samples, captions)
        except (Exception, SystemExit) as error:
            # A simulator may well reject the samples of a trial, but these errors are not theirs.
            mistake = trial and isinstance(error, (NameError, ImportError))
            hint = advice(error, shape if trial and not framed else ())
            place = type(error), *((frame.f_code, line) for frame, line in traceback.walk_tb(error.__traceback__))
            if place not in shown and (mistake or "quiet" not in flags):
                shown.add(place)
                show(error)
                if hint:  # under finetune.on_nan the answer's text is not shown
                    print(f"{name} failed{hint}")
            answer(message(REFUSED if mistake else RAISED, f"{name} raised {describe(error, path)}{hint}"))
            continue
        failed = found is None or isinstance(found, float) and found != found and count > 1
        if failed and not (trial and lacks_return(function)):
            answer(message(RAISED, f"{name} returned {found} for {count} sample{'s' * (count != 1)}, expected one number each"))
            continue
        try:
            scores = as_scores(found, count, name)
        except Refusal as refusal:
            raise Refusal(f"{refusal}; {batch_advice(shape)}") if trial and found is not None else refusal
        if trial and scores.ndim == 0 and not math.isnan(scores) and not checked:
            checked = True
            check_scalar(call, name, samples, captions, shape)
        answer(DOUBLES + scores.tobytes())


def message(kind: bytes, text: str) -> bytes:
    whole = " ".join(text.split()).encode(errors="replace")[: TEXT - 1].decode(errors="ignore")
    return kind + whole.encode().ljust(TEXT, b"\0")


def main(path: str, name: str, flags: str, *listed: str) -> None:
    """`flags`, with commas between: captions, trial, quiet, budget (no extra calls), columns (a line of JSON comes first). `listed`: reward.files."""
    columns = sys.stdin.buffer.readline().decode() if "columns" in flags else "{}"
    # Neither the function nor a program that it starts may read a request or write into an answer.
    source, sink = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    with open(os.devnull) as nothing:
        os.dup2(nothing.fileno(), 0)
    os.dup2(2, 1)

    def answer(data: bytes) -> None:
        sink.write(data)
        sink.flush()

    start = os.getcwd()  # the reward may change into its scratch folder
    try:
        serve(source, answer, os.path.abspath(path), name, flags.split(","), columns)
    except Refusal as refusal:
        answer(message(REFUSED, str(refusal)))
    else:
        if "trial" in flags:
            warn_of_imports(path, listed, start)


if __name__ == "__main__":
    main(*sys.argv[1:])
