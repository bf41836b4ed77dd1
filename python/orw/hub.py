"""Gets a model that is not on this machine yet."""
from __future__ import annotations

import importlib.util
import json
import subprocess
from pathlib import Path

from .program import Program, TuneError

# A pipeline's folder, or that of a U-Net with its scheduler. Variants such as fp16 are left out.
CONFIGURATIONS = ["model_index.json", "config.json", "scheduler_config.json", "unet/config.json", "scheduler/scheduler_config.json"]
WEIGHTS = [f"{folder}diffusion_pytorch_model{ending}" for folder in ("", "unet/") for ending in (".safetensors", ".safetensors.index.json", "-*.safetensors")]


def check_network(model: str, network: object) -> None:
    """Before gigabytes are downloaded or written. The program checks the rest."""
    if network != "UNet2DModel":
        raise TuneError(f"{model}: found {network or 'no U-Net'}, expected a pipeline of diffusers with a UNet2DModel")


def download(name: str, patterns: list[str]) -> Path:
    from huggingface_hub import snapshot_download

    try:
        return Path(snapshot_download(name, allow_patterns=patterns))
    except Exception as error:  # its classes depend on the version and on the HTTP client
        reason = " ".join(str(error).split())
        raise TuneError(f"{name}: no such folder, and neither the Hugging Face Hub nor its cache gives it ({reason})") from error


def snapshot(name: str) -> str:
    """The repository's folder in the cache of Hugging Face."""
    folder = download(name, CONFIGURATIONS)
    network = folder / "unet" if (folder / "unet/config.json").exists() else folder
    described = (network / "config.json").exists()
    check_network(name, json.loads((network / "config.json").read_bytes()).get("_class_name") if described else None)
    folder = download(name, CONFIGURATIONS + WEIGHTS)
    if not any(network.glob("*.safetensors")):
        raise TuneError(f'{name}: found no safetensors; expected DiffusionPipeline.from_pretrained("{name}") in place of the name')
    return str(folder)


def locate(program: Program, model: str, quiet: bool) -> str:
    """What to call the model before the program, which knows whether it is a name that has to be downloaded."""
    if Path(model).exists():
        return model
    answer = subprocess.run([program.path, "info", model], env=program.environment, capture_output=True, text=True, errors="replace")
    if f"orw fetch {model}" not in answer.stderr:
        return model
    if "/" in model and importlib.util.find_spec("huggingface_hub"):  # `orw fetch` needs curl and all of Perl
        return snapshot(model)
    program.run(["fetch", model], quiet)
    return model
