#!/usr/bin/env python3
"""An image tower in `orw bench` beside transformers' own, in turn on one core, by processor time.

orw's time includes resizing and normalising, the peer's does not. The peer is tried with each attention and batch, and
with --compile under torch.compile too; its fastest setting counts. Prints medians over the turns, in images per second."""

import argparse
import itertools
import os
import statistics
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

import torch
import transformers

Setting = tuple[Callable[..., object], int]


def settings(folder: Path, batches: list[int], compiled: bool) -> dict[str, Setting]:
    towers = {}
    for attention in "sdpa", "eager":
        model = transformers.AutoModel.from_pretrained(folder, attn_implementation=attention, dtype=torch.float32)
        towers[attention] = getattr(model, "vision_model", model).eval()
    found = {f"{name}, batch {batch}": (towers[name], batch) for name, batch in itertools.product(towers, batches)}
    if compiled:
        found[f"compiled, batch {batches[-1]}"] = torch.compile(towers["sdpa"], options={"freezing": True}), batches[-1]
    return found


def peer_rate(setting: Setting) -> float:
    tower, batch = setting
    pixels = torch.randn(batch, 3, 224, 224)
    began = time.process_time()
    tower(pixels)
    return batch / (time.process_time() - began)


def own_rows(orw: str, model: str) -> dict[str, float]:
    table = subprocess.check_output([orw, "bench", "--clock", "cpu", "--filter", f"^{model}$"], text=True)
    rows = [line.split("\t") for line in table.splitlines() if not line.startswith("#")]
    if not rows:
        raise SystemExit(table.splitlines()[-1])
    return {row[1]: float(row[2]) for row in rows}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("model", choices=["siglip-base", "dinov2-small"])
    parser.add_argument("--batches", type=int, nargs="+", default=[1, 4])
    parser.add_argument("--turns", type=int, default=5)
    parser.add_argument("--compile", action="store_true")
    parser.add_argument("--orw", default="build/bin/orw")
    asked = parser.parse_args()
    folder = Path(os.environ.get("ORW_DATA", "data"), "models", asked.model)
    if not folder.is_dir():
        parser.error(f"{folder} is not there: `data/fetch {asked.model}` gets it")
    torch.set_num_threads(1)
    torch.set_grad_enabled(False)
    peers = settings(folder, asked.batches, asked.compile)
    for setting in peers.values():
        peer_rate(setting)  # warms up
    turns = [
        own_rows(asked.orw, asked.model) | {name: peer_rate(setting) for name, setting in peers.items()}
        for _ in range(asked.turns)
    ]
    median = {key: statistics.median(turn[key] for turn in turns) for key in turns[0]}
    print(f"# {asked.model}; torch {torch.__version__}, transformers {transformers.__version__}")
    for name in peers:
        print(f"{name}\t{median[name]:.2f}")
    print(f"orw\t{median['forward']:.2f}\t{median['forward_share']:.0f} % of the multiply-add peak")
    print(f"ratio\t{median['forward'] / max(median[name] for name in peers):.2f}")


if __name__ == "__main__":
    main()
