"""Answers a rank's requests (docs/rewards.md has the protocol)."""
from __future__ import annotations

import importlib
import inspect
import json
import math
import os
import struct
import sys
import traceback
from typing import TYPE_CHECKING, Any, BinaryIO, Callable, Iterator, Sequence

from .errors import TENSOR, Refusal, advice, batch_advice, describe, show
from .loading import load
from .samples import as_frame, as_images
from .scores import as_scores, lacks_return, without_details
from .signature import image_type, takes_captions, takes_frame

if TYPE_CHECKING:
    from numpy import float32
    from numpy.typing import NDArray

HEADER = struct.Struct("<4s6I2fI")
# In place of a count, before a text of TEXT bytes: nothing can be scored; this request cannot (src/reward/child.c).
REFUSED, RAISED, TEXT = b"ORWE", b"ORWX", 512
DOUBLES = b"ORWD"  # before the scores


def require(module: str, name: str, argument: str) -> None:
    try:
        importlib.import_module(module)
    except ImportError:
        raise Refusal(f"{name} takes {argument}, but {sys.executable} has no {module}; expected it installed, or another python.interpreter") from None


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
