"""The flow of a call of orw.tune. The program knows it by a file that names nothing, and the caller answers for it."""
from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from typing import Any, BinaryIO

from .description import describe
from .flow import Flow
from .passes import answers, outlast_stop_signals, refusal_of
from .pipelines import pipeline_flow
from .program import TuneError, with_arguments
from .prompts import with_prompts
from .worker.errors import Refusal


class ServedFlow:
    def __init__(self, model: Any, prompts: Iterable[str] | None = None, **options: Any) -> None:
        """`model` is a flow, or a text-to-image pipeline with the options of PipelineFlow."""
        try:
            flow = pipeline_flow(model, prompts, **options) if not isinstance(model, Flow) else model if prompts is None else with_prompts(model, prompts)
        except Refusal as refusal:
            raise TuneError(with_arguments(str(refusal))) from None
        self.flow, self.caller = flow, os.getpid()
        self.path = getattr(getattr(flow.forward or flow.network.forward, "__code__", None), "co_filename", "")
        try:
            self.description = describe(flow)
        except Refusal as refusal:
            raise TuneError(with_arguments(str(refusal))) from None
        except Exception as error:
            raise TuneError(f"{refusal_of(error, self.path)}; it was called with t[2] and x{[2, *flow.shape]}, "
                            f"in the order {flow.order!r}, which orw.Flow's `order` sets") from None

    def against_forks(self) -> str:
        return "" if self.flow.like().device.type == "cpu" else "a GPU"

    def serve(self, words: list[str], source: BinaryIO) -> Iterator[bytes]:
        if os.getpid() != self.caller:
            outlast_stop_signals()
        return answers(self.under, self.path, words, source)

    def under(self, prompts: list[str]) -> tuple[Flow, dict[str, Any]]:
        flow = with_prompts(self.flow, prompts) if prompts else self.flow
        return flow, self.description if flow is self.flow else describe(flow)
