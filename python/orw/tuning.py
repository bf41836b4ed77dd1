"""orw.tune: a tuned model, or better designs from a table, by the program `orw tune`."""
from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, overload

import pandas as pd

from .flow import Flow
from .models import Pipeline, tune_model
from .program import TuneError
from .tables import tune_table
from .tuned import TuneResult

__all__ = ["TuneError", "TuneResult", "tune"]


@overload
def tune(model: str | os.PathLike[str] | Pipeline | Flow, reward: Callable[..., object] | str, calls: int | None = None, *,
         out: str | os.PathLike[str] = "results/tune", minimise: bool = False, alpha: float | None = None, control: bool = False,
         seed: int = 1, jobs: int | None = None, settings: Mapping[str, object] | None = None, quiet: bool = False,
         keep_scores: bool = False, allow_change: bool = False, fork: bool | None = None, prompts: Iterable[str] | None = None,
         height: int | None = None, width: int | None = None, guidance_scale: float | None = None, rank: int | None = None,
         best_of: int | None = None) -> TuneResult: ...


@overload
def tune(frame: pd.DataFrame, function: Callable[[pd.DataFrame], object], calls: int = 500, *,
         out: str | os.PathLike[str] = "results/tune", minimise: bool = False, fix: Mapping[str, object] | None = None,
         types: Mapping[str, str] | None = None, scores: str | None = None, alpha: float | None = None, seed: int = 1,
         jobs: int | None = None, settings: Mapping[str, object] | None = None, quiet: bool = False,
         drop: Sequence[str] = (), keep_scores: bool = False, allow_change: bool = False, fork: bool | None = None) -> pd.DataFrame: ...


def tune(*arguments: Any, **options: Any) -> TuneResult | pd.DataFrame:
    """Fine-tunes a model for a reward, or searches for better rows of a table.

    tune(model, reward, calls=None, *, out="results/tune", ...) returns a TuneResult.
        `model` is an orw.Flow, a name of the Hugging Face Hub, a pipeline of diffusers, a folder, a model file or a name such as "digits-latent".
        `reward` returns a number for each image of a batch. Annotate its parameter with torch.Tensor for [N, C, H, W] from 0 to 1,
        or with list[PIL.Image.Image]; otherwise it gets a NumPy array [N, H, W, C] from -1 to 1. A text names a reward of `orw tune`.
        `best_of=N` aims at samples as good as the best of N of the base model. The default is 16 for most models, and 0 lifts the limit.
        `control=True` repeats the run without the reward.
        A text-to-image pipeline needs `prompts`, and trains LoRA of `rank` 16. `height`, `width` and `guidance_scale` default to its own.
        The reward gets each picture's prompt in a parameter `captions`.

    tune(frame, function, calls=500, *, out="results/tune", ...) returns all scored designs, best first, with a column `reward`.
        `function` gets a table of designs like the rows of `frame`, and returns a number for each.
        `fix` maps a column to a value, a list of values, or a tuple of bounds of which one may be None.
        `types`, `scores` and `drop` are --type, --scores and --drop of `orw tune`.

    The function runs on at most `calls` samples, in forks of this process, or in this process itself if it needs a GPU or a pool or if
    `fork` is False. `settings` maps keys to values, `quiet` leaves only warnings, and
    `minimise`, `alpha`, `seed`, `jobs` and `allow_change` are options of `orw tune`. The same call resumes from `out`, and a larger `calls`
    continues there. If the function, or a variable, module or file that it uses has changed, a warning names it, and `keep_scores` keeps the
    scores in use."""
    is_table = isinstance(arguments[0], pd.DataFrame) if arguments else "frame" in options
    return tune_table(*arguments, **options) if is_table else tune_model(*arguments, **options)
