"""Answers a rank's requests (docs/rewards.md has the protocol)."""
from __future__ import annotations

import contextlib
import importlib
import json
import math
import os
import struct
import sys
import traceback
from typing import TYPE_CHECKING, Any, BinaryIO, Callable, Iterator, Sequence

from .errors import PILLOW, TENSOR, Refusal, advice, batch_advice, describe, show
from .loading import load
from .reads import Reads
from .samples import as_frame, as_images
from .scores import as_scores, lacks_return, without_details
from .signature import FRAME, Signature

if TYPE_CHECKING:
    from numpy import float32
    from numpy.typing import NDArray

HEADER = struct.Struct("<4s6I2fI")
# In place of a count, before a text of TEXT bytes: nothing can be scored; this request cannot (src/parallel/child/ask.c).
REFUSED, RAISED, TEXT = b"ORWE", b"ORWX", 512
DOUBLES = b"ORWD"  # before the scores
# From a reward's file and name to the function, its source file and what messages call it.
Finder = Callable[[str, str, Reads], tuple[Callable[..., object], str, str]]


def message(kind: bytes, text: str) -> bytes:
    whole = " ".join(text.split()).encode(errors="replace")[: TEXT - 1].decode(errors="ignore")
    return kind + whole.encode().ljust(TEXT, b"\0")


def requests(source: BinaryIO) -> Iterator[tuple[NDArray[float32], list[str]]]:
    """Samples [N, H, W, C], or [N, D] of rows and arrays, and their captions, until the input ends."""
    import numpy as np

    while len(head := source.read(HEADER.size)) == HEADER.size:
        _, _, _, count, height, width, channels, _, _, letters = HEADER.unpack(head)
        size = 8 * count + letters + 4 * count * height * width * channels
        if len(body := source.read(size)) < size:
            return
        captions = body[8 * count : 8 * count + letters].decode(errors="replace").split("\n") if letters else [""] * count
        samples = np.frombuffer(body, "<f4", offset=8 * count + letters).astype(np.float32)  # a copy that may be written to
        yield samples.reshape((count, channels) if height == width == 1 else (count, height, width, channels)), captions


@contextlib.contextmanager
def refusing_training_mode(name: str) -> Iterator[None]:
    """Refuses a network of PyTorch without eval(). Dropout that was switched on by itself, for Monte Carlo estimates, is meant."""
    if "torch.nn" not in sys.modules:
        yield
        return
    modules: Any = sys.modules["torch.nn"].modules
    within_eval: set[int] = set()

    def check(module: Any, _: object) -> None:
        drops = isinstance(module, modules.dropout._DropoutNd) and module.p > 0 and id(module) not in within_eval
        if not module.training:
            within_eval.update(map(id, module.modules()) if id(module) not in within_eval else ())
        elif drops or isinstance(module, modules.batchnorm._BatchNorm):
            raise Refusal(f"{name} runs {type(module).__name__} in training mode, so its scores " + ("are random" if drops else "depend on the batch")
                          + "; expected a call of eval() on its network")

    with modules.module.register_module_forward_pre_hook(check):
        yield


class Scorer:
    """`flags`: captions, trial, quiet, budget (no extra calls). `columns` describes rows or arrays, and is empty for pictures."""

    def __init__(self, function: Callable[..., object], path: str, name: str, flags: Sequence[str], columns: dict[str, Any]) -> None:
        self.function, self.path, self.name, self.flags, self.columns = function, path, name, flags, columns
        signature = Signature(function)
        self.captioned = signature.takes_captions(name, "captions" in flags)
        self.shape: list[int] = columns.get("shape", [])  # of an array
        self.form = signature.array_form(name, self.shape) if self.shape else signature.row_form("types" in columns) if columns else signature.image_form()
        self.trial, self.may_call_again = "trial" in flags, "trial" in flags and "budget" not in flags
        self.shown: set[object] = set()  # where exceptions were raised
        module = {TENSOR: "torch", PILLOW: "PIL", FRAME: "pandas"}.get(self.form, "numpy")
        try:
            importlib.import_module(module)
        except ImportError:
            raise Refusal(f"{name} takes {self.form}, but {sys.executable} has no {module}; expected it installed, or another python.interpreter") from None

    def in_form(self, samples: NDArray[float32]) -> Any:
        if self.shape:
            return importlib.import_module("torch").from_numpy(samples) if self.form == TENSOR else samples
        return as_frame(samples, self.columns) if self.form == FRAME else as_images(samples, self.form) if self.form and samples.ndim == 4 else samples

    def call(self, samples: NDArray[float32], captions: list[str]) -> object:
        batch = self.in_form(samples)
        if self.form == FRAME and "class" in self.columns and "captions" in self.flags:
            batch[self.columns["class"]] = [caption if "classes" in self.columns else int(caption) for caption in captions]
        with refusing_training_mode(self.name) if self.trial else contextlib.nullcontext():
            found = without_details(self.function(batch, captions=captions) if self.captioned else self.function(batch), len(samples))
            return list(found) if isinstance(found, Iterator) else found

    def report(self, error: BaseException, shape: Sequence[int]) -> bytes:
        # A simulator may well reject the samples of a trial, but these errors are not theirs.
        mistake = self.trial and isinstance(error, (NameError, ImportError))
        hint = advice(error, shape if self.trial and self.form != FRAME and not self.shape else ())
        place = type(error), *((frame.f_code, line) for frame, line in traceback.walk_tb(error.__traceback__))
        if place not in self.shown and (mistake or "quiet" not in self.flags):
            self.shown.add(place)
            show(error)
            if hint:  # under finetune.on_nan the answer's text is not shown
                print(f"{self.name} failed{hint}")
        return message(REFUSED if mistake else RAISED, f"{self.name} raised {describe(error, self.path)}{hint}")

    def check_scalar(self, samples: NDArray[float32], captions: list[str], shape: Sequence[int]) -> None:
        """Tries a function that returned a scalar for a batch of one on a batch of two: it may have read the wrong axes."""
        self.may_call_again = False
        try:
            found = self.call(samples.repeat(2, axis=0), captions[:1] * 2)
        except (Exception, SystemExit):  # it insists on a batch of one
            return
        try:
            as_scores(found, 2, self.name)
        except Refusal:
            raise Refusal(f"{self.name} returned a scalar for 2 samples, expected one number each; {batch_advice(shape)}") from None

    def answer(self, samples: NDArray[float32], captions: list[str]) -> bytes:
        samples = samples.reshape(-1, *self.shape) if self.shape else samples
        count, shape = len(samples), () if self.form in (TENSOR, PILLOW) else samples.shape
        try:
            found = self.call(samples, captions)
        except Refusal:
            raise
        except (Exception, SystemExit) as error:
            return self.report(error, shape)
        failed = found is None or isinstance(found, float) and found != found and count > 1
        if failed and not (self.trial and lacks_return(self.function)):
            return message(RAISED, f"{self.name} returned {found} for {count} sample{'s' * (count != 1)}, expected one number each")
        try:
            scores = as_scores(found, count, self.name)
        except Refusal as refusal:
            raise Refusal(f"{refusal}; {batch_advice(shape)}") if self.trial and found is not None else refusal
        if self.may_call_again and scores.ndim == 0 and not math.isnan(scores):
            self.check_scalar(samples, captions, shape)
        return DOUBLES + bytes(scores.tobytes())


def answers(words: Sequence[str], columns: bytes, source: BinaryIO, find: Finder) -> Iterator[bytes]:
    """One without a score when the function is ready, and then one for each request. src/reward/python.c sends `words` and `columns`."""
    path, name, flags, record, key, *listed = words
    reads = Reads(record, key, [path, *listed])
    try:
        with reads:
            scorer = Scorer(*find(os.path.abspath(path), name, reads), flags.split(","), json.loads(columns))
        yield struct.pack("<I", 0)
        for samples, captions in requests(source):
            with reads:
                answer = scorer.answer(samples, captions)
            yield answer
    except Refusal as refusal:
        yield message(REFUSED, str(refusal))


def find_in_file(path: str, name: str, _: Reads) -> tuple[Callable[..., object], str, str]:
    try:
        import numpy  # noqa: F401
    except ImportError:
        raise Refusal(f"{sys.executable} has no NumPy; expected it installed (pip install numpy), or another python.interpreter") from None
    return load(path, name), path, name


def private_streams() -> tuple[BinaryIO, BinaryIO]:
    """Standard input and output. Neither the user's code nor a program that it starts may read a request or write into an answer."""
    source, sink = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    with open(os.devnull) as nothing:
        os.dup2(nothing.fileno(), 0)
    os.dup2(2, 1)
    return source, sink


def main(*words: str) -> None:
    columns = sys.stdin.buffer.readline()
    source, sink = private_streams()
    for answer in answers(words, columns, source, find_in_file):
        sink.write(answer)
        sink.flush()
