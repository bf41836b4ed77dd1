"""orw.tune on a model of pictures, and its result."""
from __future__ import annotations

import base64
import contextlib
import html
import os
import shutil
import tempfile
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, Protocol

import numpy as np

from .hub import check_network, locate
from .inputs import image_reward, writing_inputs
from .program import Program, TuneError, tune_options, with_arguments
from .worker.samples import as_pillow

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline
    from PIL.Image import Image

# Each core has a process of its own. A number that is meant for the caller would multiply with theirs.
ONE_THREAD = dict.fromkeys(["OMP_NUM_THREADS", "MKL_NUM_THREADS", "OPENBLAS_NUM_THREADS", "RAYON_NUM_THREADS"], "1")


class Pipeline(Protocol):
    """A pipeline of diffusers."""

    @property
    def save_pretrained(self) -> Callable[..., object]: ...


class Summary(str):
    """Text that a prompt or notebook shows in lines."""

    def __repr__(self) -> str:
        return str(self)


class TuneResult:
    """A tuned model. `summary` compares it with the base model, and `folder` has its files."""

    def __init__(self, folder: Path, summary: str) -> None:
        self.folder: Path = folder.absolute()
        self.summary: str = Summary(summary.strip("\n"))
        self._sheet = (folder / "before-after.png").read_bytes()

    def sample(self, count: int = 16, *, seed: int = 0, label: int | None = None, prompt: str | None = None) -> list[Image]:
        """Fresh pictures as Pillow images, drawn by the solver that the model was evaluated with."""
        options = {"count": count, "seed": seed, "label": label, "prompt": prompt}
        with tempfile.TemporaryDirectory() as scratch:
            Program.find().run(["sample", str(self.folder / "policy.h5"), f"{scratch}/samples.npy",
                                *(f"--{name}={value}" for name, value in options.items() if value is not None)], quiet=True)
            return as_pillow(np.load(f"{scratch}/samples.npy"))

    def pipeline(self, **options: Any) -> DiffusionPipeline:
        """The tuned model in diffusers, with the base model's scheduler. `options` are those of `from_pretrained`."""
        if "DiffusionPipeline" not in self.summary:  # the folder may be that of an earlier run
            raise TuneError(f"{self.folder}: found no pipeline of this run, expected a model of diffusers as its base; `sample` draws from any model")
        from diffusers import DiffusionPipeline

        return DiffusionPipeline.from_pretrained(self.folder / "pipeline", **options)

    def __repr__(self) -> str:
        return str(self.summary)

    def _repr_html_(self) -> str:
        return ("<p>The base model's samples are in the upper half, and tuned samples of the same noise in the lower half.</p>"
                f'<img alt="before and after" style="image-rendering: pixelated" src="data:image/png;base64,{base64.b64encode(self._sheet).decode()}">'
                f"<pre>{html.escape(self.summary)}</pre>")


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


def tune_model(model: str | os.PathLike[str] | Pipeline, reward: Callable[..., object] | str, calls: int | None = None, *,
               out: str | os.PathLike[str] = "results/tune", minimise: bool = False, alpha: float | None = None, control: bool = False,
               seed: int = 1, jobs: int | None = None, settings: Mapping[str, object] | None = None, quiet: bool = False,
               keep_scores: bool = False, allow_change: bool = False) -> TuneResult:
    if not (isinstance(model, (str, os.PathLike)) or hasattr(model, "save_pretrained")) or not (callable(reward) or isinstance(reward, str)):
        raise TypeError(f"found {type(model).__name__} and {type(reward).__name__}, "
                        "expected a DataFrame, a pipeline or a model's name or folder, and a function")
    program = Program.find()
    module, pickled = image_reward(reward) if callable(reward) else ("", b"")
    if isinstance(model, (str, os.PathLike)):
        model = locate(program, name_of(model), quiet)
    else:
        check_network(type(model).__name__, type(getattr(model, "unet")).__name__ if hasattr(model, "unet") else None)
    options = tune_options(settings or {}, out=os.fspath(out), calls=calls, alpha=alpha, seed=seed, jobs=jobs, minimise=bool(minimise),
                           control=bool(control), keep_scores=bool(keep_scores), allow_change=bool(allow_change))
    if isinstance(reward, str) and "python:" not in reward and not reward.partition(":")[0].endswith(".py"):
        options = [option for option in options if not option.startswith("--set=python.interpreter=")]  # a key for nothing is refused
    with contextlib.ExitStack() as call:
        with writing_inputs(Path(out), call) as inputs:
            if not isinstance(model, str):
                save_pipeline(model, inputs / "model")
                model = str(inputs / "model")
            if callable(reward):
                (inputs / "pickled_reward.py").write_text(module, encoding="utf-8")
                (inputs / "pickled_reward.pickle").write_bytes(pickled)
                reward = f'python:"{inputs / "pickled_reward.py"}"'
        del pickled
        summary = program.run(["tune", model, reward, *options], quiet, **ONE_THREAD)
    return TuneResult(Path(out), with_arguments(summary))
