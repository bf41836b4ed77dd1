#!/usr/bin/env python3
"""examples/designs.conf beside its ablations and other optimisers (docs/tables.md). Called again, it continues.

No method's choices depend on its budget, so each runs once, and a smaller budget is measured on its first calls.
It prints means over seeds, with half of their 95% intervals:

  reward   the highest reward
  best     the judge's score of that design
  top      designs that lie 0.1 apart and are as good as the best 1% of the table's rows
  judge    the judge's mean of the 100 designs with the highest reward that lie 0.1 apart
  ms       CPU time for a call of the whole run, with the reward's; orw's first run of a seed includes pre-training"""
from __future__ import annotations

import argparse
import hashlib
import importlib.util
import itertools
import os
import shutil
import subprocess
import sys
from functools import cache
from pathlib import Path

import numpy as np
import pandas as pd
from scipy.stats import t as student
from threadpoolctl import threadpool_limits

from peers import PEERS, Objective
from problems import CONCRETE_TESTS, PROBLEMS, Table
from rewards import Array

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
ORW, CONFIG = ROOT / os.environ.get("BUILD", "build") / "bin/orw", ROOT / "examples/designs.conf"
NO_FINE_TUNING = ["finetune.rate=1e-12", "finetune.updates_per_round=1"]
OURS: dict[str, list[str]] = {
    "orw": [],
    "no-flow": [*NO_FINE_TUNING, "pretrain.updates=1", "pretrain.rate=1e-12", "model.mlp_width=8"],  # an untrained flow leaves its noise as it is
    "no-fine-tuning": NO_FINE_TUNING,
    "no-screening": ["finetune.screen=1"],
    "no-reward": ["weight.tau=0"],
}


def run_orw(problem: str, calls: int, seed: int, settings: list[str]) -> tuple[Array, Array]:
    """Designs and scores in the order of the calls. Runs of one seed share their base model."""
    out = Path("orw", f"{problem}-{seed}")
    keys = [f"data.set=table:{problem}.csv", f"reward=python:{HERE / 'rewards.py'}:{problem}", f"python.interpreter={sys.executable}"]
    keys += [f"finetune.calls={calls}", *(f"{section}.seed={seed}" for section in ("pretrain", "evaluate", "run.main")), *settings]
    for earlier in [*out.glob("designs/runs"), *out.glob("designs/scores")]:
        shutil.rmtree(earlier)
    command = [str(ORW), "run", str(CONFIG), "--out", str(out), *(word for key in keys for word in ("--set", key))]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(done.stderr)
    (path,) = out.glob("designs/scores/*")
    lines = np.array([line.split("\t")[2:] for line in path.read_text().splitlines() if not line.endswith("call")], float)
    return lines[:, 1:], np.fmax(lines[:, 0], -np.inf)


def measure(problem: str, table: Table, rows: Array, scores: Array) -> dict[str, float]:
    z = table.encode(rows) / np.sqrt(len(table.mean))
    kept: list[int] = []
    for i in np.argsort(-scores, kind="stable"):
        if np.isfinite(scores[i]) and (np.linalg.norm(z[kept] - z[i], axis=1) >= 0.1).all():
            kept.append(int(i))
    if not kept:
        return {"top": 0}
    judged = PROBLEMS[problem].judge(rows[kept[:100]])
    return {"reward": scores[kept[0]], "best": judged[0], "top": (scores[kept] >= threshold(problem)).sum(), "judge": judged.mean()}


@cache
def threshold(problem: str) -> float:
    """The margin allows for rewards in float32."""
    reward = np.nanquantile(PROBLEMS[problem].reward(Table(problem).rows), 0.99)
    return float(reward - 1e-6 * abs(reward))


def results(problem: str, method: str, seed: int, args: argparse.Namespace) -> list[dict[str, object]]:
    """For each budget. The run is stored under a digest of what it depends on."""
    data = Path(f"{problem}.csv")
    if not data.exists():
        PROBLEMS[problem].write(f"{data}.partial")
        Path(f"{data}.partial").rename(data)
    calls = min(max(args.calls), args.gp_calls) if method == "optuna-gp" else max(args.calls)
    settings = args.set + OURS[method] if method in OURS else []
    sources = [data, HERE / "problems.py", HERE / "rewards.py", *([CONFIG, ORW] if method in OURS else [HERE / "peers.py"])]
    digest = hashlib.sha256(b"".join(source.read_bytes() for source in sources) + repr(settings).encode()).hexdigest()
    path, table = Path("results", f"{problem}-{method}-{calls}-{seed}-{digest[:8]}.npz"), Table(problem)
    if not path.exists():
        if args.report:
            return []
        print(f"{problem}, {method}, {calls} calls, seed {seed}", file=sys.stderr)
        began = sum(os.times()[:4])
        if method in OURS:
            rows, scores = run_orw(problem, calls, seed, settings)
        else:
            objective = Objective(table, PROBLEMS[problem].reward, calls)
            PEERS[method](table, objective, seed)
            rows, scores = objective.rows, objective.scores
        np.savez(path.with_suffix(".partial.npz"), rows=rows, scores=scores, seconds=sum(os.times()[:4]) - began)
        path.with_suffix(".partial.npz").rename(path)
    run = np.load(path)
    about = {"problem": problem, "method": method, "ms": 1000 * run["seconds"] / calls}
    return [{**about, "calls": n, **measure(problem, table, run["rows"][:n], run["scores"][:n])} for n in args.calls if n <= calls]


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, metavar="OUT")
    parser.add_argument("--concrete", type=Path, help="UCI's Concrete Compressive Strength as CSV, with its nine columns in order")
    parser.add_argument("--problems", nargs="+", choices=list(PROBLEMS), default=list(PROBLEMS))
    parser.add_argument("--methods", nargs="+", choices=[*OURS, *PEERS], default=["orw", "no-flow", "optuna-tpe", "cma-es", "random-rows"])
    parser.add_argument("--calls", nargs="+", type=int, default=[50, 100, 500])
    parser.add_argument("--seeds", nargs="+", type=int, default=[4001, 4002, 4003, 4004, 4005])
    parser.add_argument("--gp-calls", type=int, default=500, help="the largest budget for optuna-gp, whose steps take cubic time")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="for orw's runs")
    parser.add_argument("--report", action="store_true", help="print what is finished, and run nothing")
    args = parser.parse_args()
    if "concrete" in args.problems and not (args.concrete and args.concrete.is_file()):
        parser.error("--concrete: expected a file, or --problems without concrete")
    if "optuna-gp" in args.methods and not args.report and not importlib.util.find_spec("torch"):
        parser.error("optuna-gp needs PyTorch; install torch, or give --methods without it")
    return args


def main() -> None:
    args = parse()
    threadpool_limits(1)
    (args.out / "results").mkdir(parents=True, exist_ok=True)
    tests = args.out / CONCRETE_TESTS
    if "concrete" in args.problems and not (tests.exists() and tests.read_bytes() == args.concrete.read_bytes()):
        (args.out / "concrete.csv").unlink(missing_ok=True)
        tests.write_bytes(args.concrete.read_bytes())
    os.chdir(args.out)
    runs = [row for seed, method, problem in itertools.product(args.seeds, args.methods, args.problems) for row in results(problem, method, seed, args)]
    keys, numbers = ["problem", "calls", "method"], ["reward", "best", "top", "judge"]
    groups = pd.DataFrame(runs, columns=[*keys, *numbers, "ms"]).groupby(keys)
    summary = groups.size().to_frame("seeds")
    for name in numbers:
        summary[name] = groups[name].mean()
        summary[f"{name} ±"] = student.ppf(0.975, groups[name].count() - 1) * groups[name].sem()
    print(summary.assign(ms=groups["ms"].mean()).round(2).to_string())


if __name__ == "__main__":
    main()
