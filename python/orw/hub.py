"""Gets a model that is not on this machine yet."""
from __future__ import annotations

import contextlib
import importlib.util
import json
import os
import re
import subprocess
from pathlib import Path

from .program import Program, TuneError

# A pipeline's folder, or that of a U-Net with its scheduler. Variants such as fp16 are left out.
CONFIGURATIONS = ["model_index.json", "config.json", "scheduler_config.json", "unet/config.json", "scheduler/scheduler_config.json"]
WEIGHTS = [f"{folder}diffusion_pytorch_model{ending}" for folder in ("", "unet/") for ending in (".safetensors", ".safetensors.index.json", "-*.safetensors")]


def check_network(model: str, network: object) -> None:
    """Before gigabytes are downloaded or written. The program checks the rest."""
    if network != "UNet2DModel":
        raise TuneError(f"{model}: found {network or 'no U-Net'}, expected a pipeline of diffusers with a UNet2DModel, or one for text-to-image")


def download(name: str, patterns: list[str]) -> Path:
    from huggingface_hub import snapshot_download

    try:
        return Path(snapshot_download(name, allow_patterns=patterns))
    except Exception as error:  # its classes depend on the version and on the HTTP client
        reason = " ".join(str(error).split())
        raise TuneError(f"{name}: no such folder, and neither the Hugging Face Hub nor its cache gives it ({reason})") from error


def index_of(model: str, fetch: bool = False) -> dict[str, object]:
    """The model_index.json of a folder, or of a name in the cache of Hugging Face; empty if there is none."""
    path: object = os.path.join(model, "model_index.json")
    if not os.path.exists(model) and fetch:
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
    folder = download(name, CONFIGURATIONS)
    if reads_text(str(folder)):
        return name
    network = folder / "unet" if (folder / "unet/config.json").exists() else folder
    described = (network / "config.json").exists()
    check_network(name, json.loads((network / "config.json").read_bytes()).get("_class_name") if described else None)
    folder = download(name, CONFIGURATIONS + WEIGHTS)
    if not any(network.glob("*.safetensors")):
        raise TuneError(f'{name}: found no safetensors; expected DiffusionPipeline.from_pretrained("{name}") in place of the name')
    return str(folder)


def locate(program: Program, model: str, quiet: bool) -> str:
    """What to call the model before the program, which knows whether it is a name that has to be downloaded."""
    if Path(model).exists() or reads_text(model):
        return model
    answer = subprocess.run([program.path, "info", model], env=program.environment, capture_output=True, text=True, errors="replace")
    if f"orw fetch {model}" not in answer.stderr:
        return model
    if "/" in model and importlib.util.find_spec("huggingface_hub"):  # `orw fetch` needs curl and all of Perl
        return snapshot(model)
    program.run(["fetch", model], quiet)
    return model
