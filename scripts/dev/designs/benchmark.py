#!/usr/bin/env python3
"""examples/designs.conf beside its ablations and other optimisers (docs/designs.md). Called again, it continues.

Of each run it takes the 100 designs with the highest reward that lie 0.1 apart. It prints means over seeds: the judge's mean of
these designs, with half of its 95% interval; the judge's score of the first; their reward; their distance from each
other; how many there are; and CPU seconds. OUT/results has each run's numbers and best design."""
from __future__ import annotations

import argparse
import hashlib
import importlib.util
import itertools
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import numpy as np
import pandas as pd
from scipy.spatial.distance import pdist
from scipy.stats import t as student
from threadpoolctl import threadpool_limits

from peers import PEERS, Objective
from problems import CONCRETE_TESTS, PROBLEMS, Table
from rewards import Array

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
ORW, CONFIG = ROOT / os.environ.get("BUILD", "build") / "bin/orw", ROOT / "examples/designs.conf"
NO_REPLAY, NO_SCREENING = ["finetune.replay=0", "finetune.minibatch=0"], ["finetune.screen=1"]
OURS: dict[str, list[str]] = {
    "orw": [],
    "no-reward": ["weight.tau=0"],
    "no-screening": NO_SCREENING,
    "no-replay": NO_REPLAY,
    "neither": NO_REPLAY + NO_SCREENING,
}


def run_orw(problem: str, table: Table, calls: int, seed: int, settings: list[str]) -> tuple[Array, Array]:
    """Runs of one seed share their base model."""
    out = Path("orw", f"{problem}-{seed}")
    keys = [f"data.set=table:{problem}.csv", f"reward=python:{HERE / 'rewards.py'}:{problem}", f"python.interpreter={sys.executable}"]
    keys += [f"finetune.calls={calls}", f"pretrain.seed={seed}", f"run.main.seed={seed}", *settings]
    for earlier in [*out.glob("designs/runs/orw-*"), *out.glob("designs/scores")]:
        shutil.rmtree(earlier)
    command = [str(ORW), "run", str(CONFIG), "--out", str(out), *(word for key in keys for word in ("--set", key))]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(done.stderr)
    best = pd.read_csv(next(out.glob("designs/runs/orw-*/best.csv")))
    return table.rows_of(best), best["reward"].to_numpy(float)


def measure(problem: str, table: Table, rows: Array, scores: Array) -> dict[str, object]:
    z = table.encode(rows) / np.sqrt(len(table.mean))
    kept: list[int] = []
    for i in np.argsort(-scores, kind="stable"):
        if len(kept) < 100 and np.isfinite(scores[i]) and (np.linalg.norm(z[kept] - z[i], axis=1) >= 0.1).all():
            kept.append(int(i))
    if not kept:
        return {"designs": 0}
    judged = PROBLEMS[problem].judge(rows[kept])
    return {
        "judge": judged.mean(),
        "best": judged[0],
        "reward": scores[kept].mean(),
        "diversity": pdist(z[kept]).mean(),
        "designs": len(kept),
        "best_design": dict(zip(table.names, rows[kept[0]])),
    }


def result(problem: str, method: str, calls: int, seed: int, args: argparse.Namespace) -> dict[str, object]:
    """Stored under a digest of what it depends on."""
    data = Path(f"{problem}.csv")
    if not data.exists():
        PROBLEMS[problem].write(f"{data}.partial")
        Path(f"{data}.partial").rename(data)
    settings = args.set + OURS[method] if method in OURS else []
    sources = [data, HERE / "problems.py", HERE / "rewards.py", *([CONFIG, ORW] if method in OURS else [HERE / "peers.py"])]
    digest = hashlib.sha256(b"".join(source.read_bytes() for source in sources) + repr(settings).encode()).hexdigest()
    path = Path("results", f"{problem}-{method}-{calls}-{seed}-{digest[:8]}.json")
    if not path.exists():
        if args.report:
            return {}
        print(f"{problem}, {method}, {calls} calls, seed {seed}", file=sys.stderr)
        table, began = Table(problem), sum(os.times()[:4])
        if method in OURS:
            rows, scores = run_orw(problem, table, calls, seed, settings)
        else:
            objective = Objective(table, PROBLEMS[problem].reward, calls)
            PEERS[method](table, objective, seed)
            rows, scores = objective.rows, objective.scores
        numbers: dict[str, object] = {"seconds": sum(os.times()[:4]) - began, **measure(problem, table, rows, scores)}
        path.with_suffix(".partial").write_text(json.dumps(numbers))
        path.with_suffix(".partial").rename(path)
    return {"problem": problem, "calls": calls, "method": method, **json.loads(path.read_text())}


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, metavar="OUT")
    parser.add_argument("--concrete", type=Path, help="UCI's Concrete Compressive Strength as CSV, with its nine columns in order")
    parser.add_argument("--problems", nargs="+", choices=list(PROBLEMS), default=list(PROBLEMS))
    parser.add_argument("--methods", nargs="+", choices=[*OURS, *PEERS], default=[*OURS, *PEERS])
    parser.add_argument("--calls", nargs="+", type=int, default=[500, 5000])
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
    runs = [
        result(problem, method, calls, seed, args)
        for calls, method, problem, seed in itertools.product(args.calls, args.methods, args.problems, args.seeds)
        if method != "optuna-gp" or calls <= args.gp_calls
    ]
    keys, numbers = ["problem", "calls", "method"], ["judge", "best", "reward", "diversity", "designs", "seconds"]
    groups = pd.DataFrame([run for run in runs if run], columns=keys + numbers).groupby(keys)
    summary = groups.mean()
    summary.insert(0, "seeds", groups["judge"].count())
    summary.insert(2, "interval", student.ppf(0.975, summary["seeds"] - 1) * groups["judge"].sem())
    print(summary.round(2).to_string())


if __name__ == "__main__":
    main()
