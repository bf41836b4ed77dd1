"""Answers a rank's forward and backward passes with a flow of PyTorch. src/model/torch/server.c has the other side."""
from __future__ import annotations

import contextlib
import itertools
import math
import mmap
import os
import resource
import signal
import struct
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any, BinaryIO

import torch

from .description import describe
from .flow import Flow, unwrapped
from .pipelines import accelerator, pipeline_flow
from .program import TuneError
from .prompts import with_prompts
from .worker import errors
from .worker.errors import Refusal
from .worker.loading import import_file
from .worker.serve import REFUSED, message, private_streams

REQUEST, DONE = struct.Struct("4i2Q"), struct.pack("<I", 0)
DESCRIBE, FORWARD, RECORD, BACKWARD, DECODE, SAVE_LORA, USAGE = range(7)
SLOTS = 3  # vectors of weights. Another one follows, for gradients and for the network's own values.


def share(path: str, size: int) -> Any:
    with open(path, "r+b") as file:
        if os.fstat(file.fileno()).st_size < size:
            file.truncate(size)
        return torch.frombuffer(mmap.mmap(file.fileno(), size), dtype=torch.uint8)[: size // 4 * 4].view(torch.float32)


def texts_in(path: str) -> list[str]:
    """Each ends with a NUL, and an empty one ends the list."""
    with open(path, "rb") as file:
        return [os.fsdecode(text) for text in itertools.takewhile(bool, file.read().split(b"\0"))]


class Passes:
    def __init__(self, flow: Flow, description: dict[str, Any], weights: str, arrays: str, began: float) -> None:
        self.flow, self.description, self.arrays_path, self.began = flow, description, arrays, began
        self.parameters, self.like = list(flow.trained().values()), flow.like()
        self.shared = [flow.split(vector) for vector in share(weights, (SLOTS + 1) * 4 * description["parameters"]).chunk(SLOTS + 1)]
        self.slots: list[list[Any]] = [[] for _ in range(SLOTS)]  # float32 on the CPU stays in the shared memory
        self.arrays, self.size = torch.empty(0), 0
        self.recorded: dict[int, Any] = {}
        self.training = [module for module in flow.modules() if module.training]
        self.channels_last = flow.pictures and not flow.decoder

    @contextlib.contextmanager
    def using(self, weights: list[Any]) -> Iterator[None]:
        """Between requests the network is as its owner has left it."""
        own = [parameter.data for parameter in self.parameters]
        try:
            for parameter, values in zip(self.parameters, weights):
                parameter.data = values
            for module in self.training:
                vars(module)["training"] = False
            torch.clear_autocast_cache()  # which knows a parameter by its identity
            yield
        finally:
            for parameter, values in zip(self.parameters, own):
                parameter.data = values
            for module in self.training:
                vars(module)["training"] = True
            torch.clear_autocast_cache()

    def view(self, count: int, shape: tuple[int, ...], channels_last: bool) -> Any:
        flat = self.arrays[2 * count : count * (2 + math.prod(shape))]
        return flat.view(count, *shape[1:], shape[0]).permute(0, 3, 1, 2) if channels_last else flat.view(count, *shape)

    def take(self, view: Any) -> Any:
        return view.to(self.like.device, copy=True, memory_format=torch.contiguous_format)

    def write_description(self) -> None:
        for shared, parameter in zip(self.shared[SLOTS], self.parameters):
            shared.copy_(parameter.detach())
        with open(self.arrays_path, "r+b") as file:
            file.write("".join(f"{key}\0{value}\0" for key, value in self.description.items()).encode(errors="replace") + b"\0")

    def write_usage(self) -> None:
        usage = time.process_time() - self.began, 1024 * resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
        self.arrays[:4].view(torch.float64).copy_(torch.tensor(usage, dtype=torch.float64))

    def forward(self, count: int, record: bool, name: int) -> None:
        view = self.view(count, self.flow.shape, self.channels_last)
        labels = self.arrays[count : 2 * count].view(torch.int32).long() if self.flow.count else None
        if labels is not None and labels.min() < 0:
            raise Refusal("found a pass without a condition, expected guidance within the network")
        with torch.set_grad_enabled(record):
            found = self.flow.predict(self.take(self.arrays[:count]), self.take(view), labels, self.like)
        if found.shape != view.shape:
            raise Refusal(f"the network returned shape {tuple(found.shape)}, expected {tuple(view.shape)}")
        if record:
            if not found.requires_grad:
                raise Refusal("the network's result has no gradient, expected no torch.no_grad() or detach() in it")
            self.recorded[name] = found
        view.copy_(found.detach())

    def backward(self, count: int, name: int) -> None:
        found = self.recorded.pop(name)
        gradient = self.take(self.view(count, self.flow.shape, self.channels_last)).to(found.dtype)
        for shared, own in zip(self.shared[SLOTS], torch.autograd.grad(found, self.parameters, gradient, allow_unused=True)):
            shared.zero_() if own is None else shared.copy_(own.to_dense())

    def decode(self, count: int) -> None:
        assert self.flow.decoder
        with torch.no_grad():
            samples = unwrapped(self.flow.decoder(self.take(self.view(count, self.flow.shape, False)).to(self.like.dtype)))
            self.view(count, tuple(samples.shape[1:]), self.flow.pictures).copy_(samples.clamp(-1, 1) if self.flow.pictures else samples)

    def answer(self, operation: int, count: int, slot: int, changed: int, name: int, size: int) -> None:
        if size != self.size:
            self.arrays, self.size = share(self.arrays_path, size), size
        if changed:
            self.slots[slot] = [shared.to(own.device, own.dtype) for shared, own in zip(self.shared[slot], self.parameters)]
        if operation == DESCRIBE:
            return self.write_description()
        if operation == USAGE:
            return self.write_usage()
        if operation == SAVE_LORA:
            return self.flow.save_lora_weights(*texts_in(self.arrays_path))  # type: ignore[attr-defined,no-any-return]
        with self.using([] if operation == DECODE else self.slots[slot]):
            if operation == DECODE:
                self.decode(count)
            elif operation == BACKWARD:
                self.backward(count, name)
            else:
                self.forward(count, operation == RECORD, name)


def refusal_of(error: BaseException, path: str) -> str:
    """One line, after the traceback of an exception."""
    if isinstance(error, (Refusal, TuneError)):
        return str(error)
    errors.show(error)
    return f"the flow raised {errors.describe(error, path)}"


def answers(find: Callable[[list[str]], tuple[Flow, dict[str, Any]]], path: str, words: list[str], source: BinaryIO) -> Iterator[bytes]:
    """One for each request. `words` end with the paths of the shared memory, where the prompts are at first."""
    passes, began = None, time.process_time()
    while len(request := source.read(REQUEST.size)) == REQUEST.size:
        try:
            with torch.inference_mode(False):
                passes = passes or Passes(*find(texts_in(words[-1])), words[-2], words[-1], began)
                passes.answer(*REQUEST.unpack(request))
        except (Exception, SystemExit) as error:
            yield message(REFUSED, refusal_of(error, path))
            return
        yield DONE


def flow_of_file(source: str) -> Flow:
    """FILE.py or FILE.py:NAME. NAME is a flow, or a function that returns one."""
    path, _, name = source.rpartition(":") if not source.endswith(".py") else (source, "", "flow")
    if not os.path.isfile(path):
        raise Refusal("no such file, expected one that defines a flow")
    found = getattr(import_file(os.path.abspath(path)), name, None)
    flow = found() if callable(found) and not isinstance(found, torch.nn.Module) else found
    if not isinstance(flow, Flow):
        what = f"no function {name}" if found is None else type(flow).__name__
        raise Refusal(f"found {what}, expected a function {name} that returns an orw.Flow; a reward comes after the model")
    return flow


def load(source: str, prompts: list[str]) -> tuple[Flow, dict[str, Any]]:
    """The flow of a Python file or of a pipeline's folder, on the GPU of this rank if there is one."""
    if device := accelerator():
        torch.accelerator.set_device_index(int(os.environ["ORW_LOCAL_RANK"]) % torch.accelerator.device_count())
    torch.manual_seed(0)  # all ranks must make the same network, with the same fresh adapters
    flow = pipeline_flow(source, prompts or None) if os.path.isdir(source) else flow_of_file(source)
    flow = with_prompts(flow, prompts) if prompts else flow
    return flow, describe(flow, device)


def outlast_stop_signals() -> None:
    """A rank still needs its passes when a batch system signals all processes of a job."""
    for number in (signal.SIGTERM, signal.SIGUSR1):
        signal.signal(number, signal.SIG_IGN)


def main(*words: str) -> None:
    outlast_stop_signals()
    source, sink = private_streams()
    path = os.path.abspath(words[0].partition(".py:")[0].removesuffix(".py") + ".py")
    for answer in answers(lambda prompts: load(words[0], prompts), path, list(words), source):
        sink.write(answer)
        sink.flush()
    sys.stderr.flush()
    os._exit(0)  # PyTorch takes a second to shut down
