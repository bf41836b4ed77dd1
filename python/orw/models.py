"""orw.tune on a model."""
from __future__ import annotations

import contextlib
import os
import shutil
import tempfile
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Protocol

from .caller import Caller, Service
from .flow import Flow
from .function import Function
from .hub import check_network, locate, reads_text
from .inputs import FLOW, FUNCTION, replacing, write_flow, write_function, writing_inputs
from .program import Program, TuneError, tune_options, with_arguments
from .prompts import clean
from .tuned import FlowResult, PipelineResult, TuneResult, detach_results
from .worker.errors import Refusal


class Pipeline(Protocol):
    """A pipeline of diffusers."""

    @property
    def save_pretrained(self) -> Callable[..., object]: ...


def check_pipeline(pipeline: object) -> None:
    name, network = type(getattr(pipeline, "_orig_mod", pipeline)).__name__, getattr(pipeline, "unet", None)  # of torch.compile
    if name == "UNet2DModel":
        raise TuneError(f"{name}: found a network without its scheduler, expected a pipeline such as DDPMPipeline(unet, scheduler)")
    check_network(name, None if network is None else type(getattr(network, "_orig_mod", network)).__name__)


def save_pipeline(pipeline: Pipeline, folder: Path) -> None:
    """The files of an earlier call are removed and not overwritten, since a pipeline may have them mapped into memory."""
    mark = folder / ".written-by-orw"
    if folder.exists() and not mark.exists():
        raise TuneError(f"{folder}: was not written by orw.tune, which would replace it; expected it moved, or another `out`")
    with tempfile.TemporaryDirectory(dir=folder.parent) as scratch:
        fresh = Path(scratch, folder.name)
        pipeline.save_pretrained(fresh)
        (fresh / mark.name).touch()
        shutil.rmtree(folder, ignore_errors=True)
        fresh.rename(folder)


def name_of(model: str | os.PathLike[str]) -> str:
    name = os.path.expanduser(model)
    if name.startswith("table:") or os.path.isfile(name) and not name.lower().endswith((".h5", ".safetensors")):
        raise TypeError(f"{name}: found a file that is no model; expected a table as a DataFrame, such as pandas.read_csv makes")
    return os.path.abspath(name) if name.startswith("-") else name


def write_model(model: str | Pipeline | Flow, inputs: Path) -> str:
    """What to call the model before the program."""
    if isinstance(model, Flow):
        return write_flow(inputs)
    if not isinstance(model, str):
        save_pipeline(model, inputs / "model")
    return model if isinstance(model, str) else str(inputs / "model")


def write_prompts(prompts: Iterable[str], inputs: Path) -> Path:
    try:
        text = "".join(f"{prompt}\n" for prompt in clean(prompts))
    except Refusal as refusal:
        raise TuneError(str(refusal)) from None
    with replacing(inputs / "orw_prompts.txt") as path:
        path.write_text(text, encoding="utf-8")
    return inputs / "orw_prompts.txt"


def pipeline_options(model: object, **options: object) -> dict[str, object]:
    given = {name: value for name, value in options.items() if value is not None}
    if given and not reads_text(model):
        raise TypeError(f"{', '.join(given)}: found with another model, expected a text-to-image pipeline")
    return given


def tune_model(model: str | os.PathLike[str] | Pipeline | Flow, reward: Callable[..., object] | str, calls: int | None = None, *,
               out: str | os.PathLike[str] = "results/tune", minimise: bool = False, alpha: float | None = None, control: bool = False,
               seed: int = 1, jobs: int | None = None, settings: Mapping[str, object] | None = None, quiet: bool = False,
               keep_scores: bool = False, allow_change: bool = False, fork: bool | None = None, prompts: Iterable[str] | None = None,
               height: int | None = None, width: int | None = None, guidance_scale: float | None = None, rank: int | None = None,
               best_of: int | None = None) -> TuneResult:
    if hasattr(model, "named_parameters") and not hasattr(model, "save_pretrained"):
        raise TypeError(f"found the network {type(model).__name__}, expected orw.Flow(network, shape=...) with the shape of one sample")
    if not (isinstance(model, (str, os.PathLike, Flow)) or hasattr(model, "save_pretrained")) or not (callable(reward) or isinstance(reward, str)):
        raise TypeError(f"found {type(model).__name__} and {type(reward).__name__}, "
                        "expected a DataFrame, an orw.Flow, a pipeline or a model's name or folder, and a function")
    program, folder = Program.find(), Path(out).expanduser()
    function = Function(reward) if callable(reward) else None
    services: dict[str, Service] = {FUNCTION: function} if function else {}
    model = locate(program, name_of(model), quiet) if isinstance(model, (str, os.PathLike)) else model
    of_pipeline = pipeline_options(model, height=height, width=width, guidance_scale=guidance_scale, rank=rank)
    if isinstance(model, Flow) or reads_text(model):
        from .served_flow import ServedFlow  # which imports PyTorch

        services[FLOW] = served = ServedFlow(model, prompts, **of_pipeline)
        model, prompts = served.flow, None
    elif not isinstance(model, str):
        check_pipeline(model)
    with contextlib.ExitStack() as call:
        with writing_inputs(folder, call) as inputs:
            detach_results(folder)
            source = write_model(model, inputs)
            listed = None if prompts is None else write_prompts(prompts, inputs)
            spelling = write_function(inputs, function.source()) if function else str(reward)
        caller = call.enter_context(Caller(services, fork, quiet))
        if function and not caller.may_fork:
            call.callback(function.parts.excuse_changes)
        if FLOW in services and not caller.may_fork:  # further ranks would only wait for their turn
            jobs = jobs or 1
        options = tune_options(settings or {}, out=folder, calls=calls, alpha=alpha, seed=seed, jobs=jobs, prompts=listed, best_of=best_of,
                               minimise=minimise, control=control, keep_scores=keep_scores, allow_change=allow_change)
        if "python:" not in spelling and not spelling.partition(":")[0].endswith(".py"):
            options = [option for option in options if not option.startswith("--set=python.interpreter=")]  # a key for nothing is refused
        summary = with_arguments(program.run(["tune", source, spelling, *options], quiet, caller))
    if not isinstance(model, Flow):
        return TuneResult(folder, summary)
    return (PipelineResult if hasattr(model, "tuned") else FlowResult)(folder, summary, served, fork)
