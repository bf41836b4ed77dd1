"""ddpm-cifar10 as a network of PyTorch, for `measure.py --flow`. It runs on a GPU if there is one."""
from __future__ import annotations

import os
from pathlib import Path

import orw
from diffusers import DDPMScheduler, UNet2DModel


def flow() -> orw.Flow:
    folder = Path(os.environ.get("ORW_DATA", Path(__file__).resolve().parents[3] / "data"), "models/ddpm-cifar10")
    return orw.Flow(UNet2DModel.from_pretrained(folder).eval(), (3, 32, 32), order="xt", scheduler=DDPMScheduler.from_pretrained(folder), pictures=True)
