#!/usr/bin/env python3
"""What `orw tune ddpm-cifar10` makes of a reward, with no settings, on fresh noise.

Appends a line to TABLE for each case and seed that it lacks, so any machine can continue it. Measures that the case lacks are nan.
CASE-control is the run that `--control` adds, whose weights go to random samples. CASE-long continues a copy to four times the calls.
It needs NumPy and the models ddpm-cifar10, dinov2-small and siglip-base. `pipeline_gain` needs diffusers too, and --flow also the package orw.
OUT keeps the samples as CASE-SEED-COUNT.npy, for `orw grid` and `orw distance`.

  minutes          CPU time of `orw tune`, on the machine of that line
  wins             the chance that a tuned sample has a higher reward than a base sample; a text's reward is here SigLIP's cosine
  variance         of the pixels, over the base model's
  blank            the share of nearly blank samples, as the metric of that name counts them
  sure .. share    as `orw judge` prints them; with a text, class_variety and share are of its subject
  gain             of the mean reward
  pipeline_gain    the same between the exported pipeline and the base model, both sampled in diffusers"""
from __future__ import annotations

import argparse
import importlib
import importlib.util
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import numpy as np

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
ORW, BASE = ROOT / os.environ.get("BUILD", "build") / "bin/orw", "ddpm-cifar10"
REWARDS = {"jpeg_size": "jpeg_size"}
REWARDS |= {name: f"python:{HERE / 'picture_rewards.py'}:{name}" for name in ("blue", "green", "layout", "centre", "detail", "contrast")}
SUBJECTS = {name: f"a photo of a {name}" for name in ("horse", "dog", "ship", "truck", "cat", "deer")} | {"airplane": "a photo of an airplane"}
VARIANTS = ["", "-control", "-long"]
JUDGED = ["sure", "variety", "class_variety", "share"]
COLUMNS = ["minutes", "wins", "variance", "blank", *(f"{name}{when}" for name in JUDGED for when in ("_before", "")), "gain", "pipeline_gain"]
NOISE = 90006


def orw(*words: object) -> str:
    done = subprocess.run([ORW, *map(str, words)], capture_output=True, text=True, check=False)
    if done.returncode:
        raise SystemExit(done.stderr)
    return done.stdout


def kept_table(path: Path, *words: object) -> list[list[str]]:
    """What orw prints. It is kept, so that the base model's samples are judged and scored once for all seeds."""
    if not path.exists():
        path.write_text(orw(*words))
    return [line.split("\t") for line in path.read_text().splitlines()]


def judged(path: Path, case: str) -> dict[str, float]:
    subject = ["--class", case] if case in SUBJECTS else []
    names, values = kept_table(path.with_suffix(f".judged-{case if subject else 'all'}.tsv"), "judge", f"npy:{path}", *subject)
    return {name: float(values[names.index(name)]) for name in JUDGED}


def draw(model: object, path: Path, count: int, *options: object) -> Path:
    if not path.exists():
        orw("sample", model, path, "--count", count, "--seed", NOISE, "--solver", "abm", "--steps", 14, *options)
    return path


def draw_in_diffusers(folder: Path, path: Path, count: int) -> Path:
    """With the scheduler of the model card."""
    if not path.exists():
        diffusers, torch = importlib.import_module("diffusers"), importlib.import_module("torch")
        pipeline = diffusers.DiffusionPipeline.from_pretrained(folder)
        pipeline.scheduler = diffusers.DPMSolverMultistepScheduler.from_config(pipeline.scheduler.config)
        pipeline.set_progress_bar_config(disable=True)
        images = pipeline(batch_size=count, num_inference_steps=20, generator=torch.manual_seed(NOISE)).images
        np.save(path, np.stack(images))
    return path


def scores(path: Path, case: str) -> list[float]:
    reward = [REWARDS[case]] if case in REWARDS else ["clip", "--set", f"reward.text={SUBJECTS[case]}"]
    table = kept_table(path.with_suffix(f".scored-{case}.tsv"), "score", "--dataset", f"npy:{path}", "--reward", *reward)
    return [float(row[1]) for row in table if not row[0].startswith("#")]


def tuned_policy(args: argparse.Namespace, case: str, variant: str, seed: int) -> tuple[Path, float]:
    """The time is known only for a plain run that is made here from its start."""
    def tune(folder: Path, *options: object) -> None:
        reward = [REWARDS[case]] if case in REWARDS else ["--text", SUBJECTS[case]]
        orw("tune", args.model, *reward, "--seed", seed, "--jobs", 1, "--out", folder, *args.options, *options)

    run, longer = args.out / f"{case}-{seed}", args.out / f"{case}-{variant}-{seed}"
    fresh, began = not run.exists(), sum(os.times()[2:4])
    tune(run)
    if variant == "control":
        tune(run, "--control")
        return next(run.glob("tune/runs/orw-tau0-*/policy.h5")), np.nan
    if variant:
        if not longer.exists():
            Path(shutil.copytree(run, f"{longer}.part", dirs_exist_ok=True)).rename(longer)
        calls = re.findall(r"reward calls +at most (\d+)", (run / "tune/summary.txt").read_text())[0]
        tune(longer, "--calls", 4 * int(calls))
        return longer / "policy.h5", np.nan
    return run / "policy.h5", (sum(os.times()[2:4]) - began) / 60 if fresh else np.nan


def measure(args: argparse.Namespace, name: str, seed: int) -> dict[str, float]:
    out, count, (case, _, variant) = args.out, args.count, name.partition("-")
    policy, minutes = tuned_policy(args, case, variant, seed)
    found, flow = {"minutes": minutes}, [] if args.model == BASE else ["--flow", args.model]
    files = [draw(args.model, out / f"base-{count}.npy", count), draw(policy, out / f"{name}-{seed}-{count}.npy", count, *flow)]
    found["variance"] = np.load(files[1]).var(axis=0).mean() / np.load(files[0]).var(axis=0).mean()
    found["blank"] = np.mean((np.load(files[1]) / 127.5).var(axis=(1, 2)).mean(axis=1) < 0.1**2)
    found |= {key + when: value for when, path in zip(("_before", ""), files) for key, value in judged(path, case).items()}
    before, after = (np.array(scores(path, case)) for path in files)
    found |= {"wins": (1 + np.sign(after[:, None] - before).mean()) / 2, "gain": after.mean() - before.mean()}
    if importlib.util.find_spec("diffusers") and variant != "control" and not flow:
        pipelines = {"base": Path(os.environ.get("ORW_DATA", ROOT / "data"), "models", BASE), f"{name}-{seed}": policy.with_name("pipeline")}
        means = [np.mean(scores(draw_in_diffusers(folder, out / f"{stem}-{count}-diffusers.npy", count // 4), case)) for stem, folder in pipelines.items()]
        found["pipeline_gain"] = float(means[1] - means[0])
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("out", type=Path, metavar="OUT", help="gets the runs and their samples")
    parser.add_argument("table", type=Path, metavar="TABLE")
    parser.add_argument("cases", nargs="+", choices=[case + variant for case in REWARDS | SUBJECTS for variant in VARIANTS])
    parser.add_argument("--seeds", nargs="+", type=int, default=[4005, 4006, 4007], help="the defaults were chosen on 101 and 4001 to 4004")
    parser.add_argument("--count", type=int, default=256, help="samples of each model; diffusers draws a quarter as many")
    parser.add_argument("--flow", dest="model", action="store_const", const=HERE / "ddpm_flow.py", default=BASE,
                        help="run the model in PyTorch, with the defaults for large networks; give another OUT and TABLE")
    parser.add_argument("--options", type=shlex.split, default=[], help="for `orw tune`, as in --options='--best-of 32'; give another OUT and TABLE")
    args = parser.parse_args()
    args.out.mkdir(parents=True, exist_ok=True)
    header = "\t".join(["# case", "seed", "count", *COLUMNS]) + "\n"
    if not args.table.exists():
        args.table.write_text(header)
    if not args.table.read_text().startswith(header):
        parser.error(f"{args.table}: has other columns")
    for case, seed in ((case, seed) for seed in args.seeds for case in args.cases):
        key = f"{case}\t{seed}\t{args.count}\t"
        if f"\n{key}" not in args.table.read_text():
            found = measure(args, case, seed)
            with args.table.open("a") as table:
                print(key + "\t".join(f"{found.get(name, np.nan):.4g}" for name in COLUMNS), file=table)


if __name__ == "__main__":
    main()
