"""The flow of a call of orw.tune. The program knows it by a file that names nothing, and the caller answers for it."""
from __future__ import annotations

import os
from collections.abc import Iterator
from typing import BinaryIO

from .description import describe
from .flow import Flow
from .passes import answers, outlast_stop_signals, refusal_of
from .program import TuneError
from .worker.errors import Refusal


class ServedFlow:
    def __init__(self, flow: Flow) -> None:
        self.flow, self.caller = flow, os.getpid()
        self.path = getattr(getattr(flow.forward or flow.network.forward, "__code__", None), "co_filename", "")
        try:
            self.description = describe(flow)
        except Refusal as refusal:
            raise TuneError(str(refusal)) from None
        except Exception as error:
            raise TuneError(f"{refusal_of(error, self.path)}; it was called with t[2] and x{[2, *flow.shape]} in the order {flow.order}") from None

    def against_forks(self) -> str:
        return "" if self.flow.like().device.type == "cpu" else "a GPU"

    def serve(self, words: list[str], source: BinaryIO) -> Iterator[bytes]:
        if os.getpid() != self.caller:
            outlast_stop_signals()
        return answers(lambda: (self.flow, self.description), self.path, words, source)
