"""The result of orw.tune on a model."""
from __future__ import annotations

import base64
import contextlib
import html
import shutil
import tempfile
import weakref
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .caller import Caller
from .files import SEAL_BYTES, samples
from .inputs import FLOW, write_flow
from .program import Program, TuneError
from .worker.samples import as_pillow

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline
    from torch import Tensor

    from .served_flow import ServedFlow

ALIVE: weakref.WeakSet[TuneResult] = weakref.WeakSet()


def seal_of(folder: Path) -> bytes:
    """It has the digest of the policy."""
    try:
        with open(folder / "policy.h5", "rb") as file:
            return file.read(SEAL_BYTES)
    except FileNotFoundError:
        return b""


def detach_results(folder: Path) -> None:
    """Before another call into this folder: the results that are still in use get a copy of their model."""
    for result in list(ALIVE):
        if result._files == folder.resolve() and seal_of(folder) == result._seal:
            copy = Path(tempfile.mkdtemp(prefix="orw-result."))
            weakref.finalize(result, shutil.rmtree, copy, ignore_errors=True)
            with contextlib.suppress(OSError):  # without room for it, the result refuses once its model is gone
                shutil.copy(folder / "policy.h5", copy)
                if result._has_pipeline and (folder / "pipeline").is_dir():
                    shutil.copytree(folder / "pipeline", copy / "pipeline", ignore=shutil.ignore_patterns(".*"))
                result._files = copy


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
        self._files, self._seal = folder.resolve(), seal_of(folder)
        self._has_pipeline = "DiffusionPipeline" in summary  # the folder may have that of an earlier run
        ALIVE.add(self)

    def _path(self, name: str) -> Path:
        if seal_of(self._files) != self._seal:
            raise TuneError(f"{self.folder}: no longer has this result's policy.h5; expected an `out` for each model")
        return self._files / name

    def sample(self, count: int = 16, *, seed: int = 0, label: int | None = None, prompt: str | None = None) -> Any:
        """Fresh pictures as a list of Pillow images, or other samples as an array. They are drawn by the solver that the model was evaluated with."""
        options = {"count": count, "seed": seed, "label": label, "prompt": prompt}
        with tempfile.TemporaryDirectory() as scratch:
            self._run(["sample", str(self._path("policy.h5")), f"{scratch}/samples.h5",
                       *(f"--{name}={value}" for name, value in options.items() if value is not None)], Path(scratch))
            found = samples(f"{scratch}/samples.h5")
        return as_pillow(found["images"]) if "images" in found else found["arrays"]

    def _run(self, arguments: list[str], scratch: Path) -> None:
        Program.find().run(arguments, quiet=True)

    def state_dict(self) -> dict[str, Tensor]:
        """For `load_state_dict` of the network of an orw.Flow."""
        raise TuneError(f"{self.folder}: found no orw.Flow as the base model; `orw export-weights` writes the weights of any other")

    def pipeline(self, **options: Any) -> DiffusionPipeline:
        """The tuned model in diffusers, with the base model's scheduler. `options` are those of `from_pretrained`."""
        if not self._has_pipeline:
            raise TuneError(f"{self.folder}: found no pipeline of this run, expected a model of diffusers as its base; `sample` draws from any model")
        from diffusers import DiffusionPipeline

        return DiffusionPipeline.from_pretrained(self._path("pipeline"), **options)

    def __repr__(self) -> str:
        return str(self.summary)

    def _repr_html_(self) -> str:
        return ("<p>The base model's samples are in the upper half, and tuned samples of the same noise in the lower half.</p>"
                f'<img alt="before and after" style="image-rendering: pixelated" src="data:image/png;base64,{base64.b64encode(self._sheet).decode()}">'
                f"<pre>{html.escape(self.summary)}</pre>")


class FlowResult(TuneResult):
    """Of a network in PyTorch, which it borrows."""

    def __init__(self, folder: Path, summary: str, served: ServedFlow, fork: bool | None) -> None:
        super().__init__(folder, summary)
        self._served, self._fork = served, fork

    def _run(self, arguments: list[str], scratch: Path) -> None:
        with Caller({FLOW: self._served}, self._fork, quiet=True) as caller:
            Program.find().run([*arguments, f"--flow={write_flow(scratch)}"], True, caller)

    def state_dict(self) -> dict[str, Tensor]:
        return self._served.flow.state_dict(self._path("policy.h5"))


class PipelineResult(FlowResult):
    """Of a text-to-image pipeline, whose weights it borrows."""

    def pipeline(self, **options: Any) -> DiffusionPipeline:
        """The base pipeline with the tuned LoRA. `options` are those of its `to`."""
        return self._served.flow.tuned(self._path("policy.h5")).to(**options)  # type: ignore[attr-defined]
