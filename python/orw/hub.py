"""Gets a model that is not on this machine yet."""
from __future__ import annotations

import contextlib
import importlib
import json
import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

from .fetch import FetchError, Revision, download
from .program import Program, TuneError


def check_network(model: str, network: object) -> None:
    """Before gigabytes are downloaded or written. The program checks the rest."""
    if network != "UNet2DModel":
        raise TuneError(f"{model}: found {network or 'no U-Net'}, expected a pipeline of diffusers with a UNet2DModel, or one for text-to-image")


@contextlib.contextmanager
def fetching() -> Iterator[None]:
    try:
        yield
    except FetchError as error:
        raise TuneError(str(error)) from error


def index_of(model: str, fetch: bool = False) -> dict[str, object]:
    """The model_index.json of a folder, or of a name in the cache of Hugging Face; empty if there is none."""
    path: object = os.path.join(model, "model_index.json")
    if not os.path.exists(model) and fetch:
        with fetching():
            path = str(download(model, ["model_index.json"]) / "model_index.json")
    with contextlib.suppress(ImportError, OSError, ValueError, TypeError):  # the program says what is wrong with it
        if not os.path.exists(model) and not fetch and re.fullmatch(r"[\w.-]+/[\w.-]+", model):
            path = importlib.import_module("huggingface_hub").try_to_load_from_cache(model, "model_index.json")
        return dict(json.loads(Path(path).read_bytes()))  # type: ignore[arg-type]
    return {}


def reads_text(model: object) -> bool:
    """Whether a pipeline, its folder or its name has a text encoder, and so runs in PyTorch or not at all."""
    parts = index_of(model) if isinstance(model, str) else getattr(model, "config", None)
    return isinstance(parts, dict) and "text_encoder" in parts


def snapshot(name: str) -> str:
    """The repository's folder in the cache of Hugging Face. A text-to-image pipeline keeps its name, since diffusers knows which files it needs."""
    with fetching():
        revision = Revision(name)
        if reads_text(str(revision.folder)):
            return name
        described = [path for path in ("unet/config.json", "config.json") if path in revision.paths]
        check_network(name, revision.read(described[0]).get("_class_name") if described else None)
        revision.complete()
    return str(revision.folder)


def locate(program: Program, model: str, quiet: bool) -> str:
    """What to call the model before the program, which knows whether it is a name that has to be downloaded."""
    if Path(model).exists() or reads_text(model):
        return model
    answer = subprocess.run([program.path, "info", model], env=program.environment, capture_output=True, text=True, errors="replace")
    if f"orw fetch {model}" not in answer.stderr:
        return model
    if "/" in model:
        return snapshot(model)
    program.run(["fetch", model], quiet)
    return model
