"""judge.py ORW CONF - in the results' folder: draws from the base model and from every run of CONF, and judges the shapes.

Writes into the experiment's folder: seeds.tsv, results.tsv (means over seeds and their 95 % t intervals), rewards.tsv (of every run by round),
and shapes.gp for airfoils.gp.
"""
from __future__ import annotations

import configparser
import hashlib
import io
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from os import sched_getaffinity
from pathlib import Path
from typing import Iterator

import numpy as np
import pandas as pd
from numpy.typing import NDArray
from scipy import stats

import shapes
import surrogate
import xfoil

DRAWN, JUDGED, SHORTLIST, SHOWN = 256, 32, 4, 4
CONTROL = "orw-tau0-alpha0"
MEASURES = {
    "surrogate": f"NeuralFoil's lift over drag, mean of {DRAWN} shapes",
    "valid": "% of them whose surfaces do not cross",
    "thickness": "their mean thickness, % of the chord",
    "converged": f"% of the first {JUDGED} on which XFOIL converges",
    "xfoil": "its mean lift over drag on those",
    "excess": "NeuralFoil's minus XFOIL's on those",
    "best": f"XFOIL's highest among the {SHORTLIST} valid shapes that NeuralFoil ranks first",
}


def output_of(*command: object) -> str:
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True)
    if done.returncode:
        sys.stderr.write(done.stderr)
        sys.exit(done.returncode)
    return done.stdout


def judge(rows: NDArray) -> NDArray:
    """XFOIL's lift over drag. Answers are kept under a digest of shape and code, so that a second call of the script costs nothing."""
    code = b"".join(Path(str(module.__file__)).read_bytes() for module in (shapes, xfoil))

    def one(row: NDArray) -> float:
        kept = Path("judged", hashlib.sha256(code + row.tobytes()).hexdigest())
        try:
            return float(kept.read_text())
        except (FileNotFoundError, ValueError):
            kept.write_text(repr(score := xfoil.lift_over_drag(row)))
            return score

    Path("judged").mkdir(exist_ok=True)
    with ThreadPoolExecutor(len(sched_getaffinity(0))) as pool:
        return np.array(list(pool.map(one, rows)))


def measure(rows: NDArray) -> dict[str, float]:
    scores, valid = surrogate.reward(rows), shapes.is_valid(rows)
    upper, lower = shapes.surfaces(rows)
    judged = pd.Series(judge(rows[:JUDGED]))  # whose means leave out NaN
    shortlist = rows[valid][np.argsort(-scores[valid])[:SHORTLIST]]
    return {"surrogate": scores.mean(), "valid": 100 * valid.mean(), "thickness": 100 * (upper - lower).max(axis=1).mean(),
            "converged": 100 * judged.notna().mean(), "xfoil": judged.mean(), "excess": (scores[:JUDGED] - judged).mean(),
            "best": pd.Series(judge(shortlist), dtype=float).max()}


def runs_of(orw: str, conf: str) -> list[list[str]]:
    """The setting and the seed of each run."""
    return [line.split()[3].split("-seed") for line in output_of(orw, "run", conf, "--out", ".", "--list").splitlines()[1:]]


def rewards_by_round(orw: str, conf: str, folder: Path) -> pd.DataFrame:
    """The mean reward of the samples that were scored for training: a row per run, and a column per round."""
    def rewards(run: str) -> pd.Series:
        table = output_of(orw, "export", folder / "runs" / run / "run.h5", "metrics")
        return pd.read_csv(io.StringIO(table), sep="\t", index_col="# round")["reward_mean"]

    return pd.DataFrame({run: rewards(run) for run in map("-seed".join, runs_of(orw, conf))}).T.add_prefix("round_")


def samples(orw: str, conf: str, keys: configparser.ConfigParser) -> Iterator[tuple[str, int, NDArray]]:
    """Source, seed and rows. The noise follows the run's seed, so that the intervals include the error of sampling."""
    folder = Path(keys["experiment"]["name"])

    def draw(run: str, seed: int, count: int) -> NDArray:
        out = folder / "drawn.npy"
        output_of(orw, "sample", folder / "runs" / run / "policy.h5", out, "--count", count, "--seed", seed,
                  "--solver", keys["solver"]["kind"], "--steps", keys["solver"]["steps"])
        rows = np.load(out)
        out.unlink()
        return rows

    def kept(run: str, seed: int) -> NDArray:
        """Shuffled, since XFOIL judges the first ones."""
        lines = output_of(orw, "export", "--rows", "-", folder / "runs" / run / "samples" / "final.h5").splitlines()
        columns = Path("airfoils.csv").read_text().partition("\n")[0].count(",") + 1
        return np.random.default_rng(seed).permutation(np.loadtxt(lines[1:], usecols=range(columns), dtype=np.float32))

    runs = runs_of(orw, conf)
    yield "data", 0, np.random.default_rng(0).permutation(np.loadtxt("airfoils.csv", delimiter=",", skiprows=1))
    for seed in sorted({int(seed) for _, seed in runs}):
        yield "base", seed, draw("base", seed, DRAWN)
    for source, number in runs:
        run = f"{source}-seed{number}"
        if source.startswith("best_of_n"):
            yield "best-of-n", int(number), kept(run, int(number))
        else:
            yield source, int(number), draw(run, int(number), DRAWN)


def summarise(seeds: pd.DataFrame) -> pd.DataFrame:
    """A seed in which XFOIL gave no value leaves that mean open, rather than dropping out of it."""
    groups = seeds.groupby("source", sort=False)
    table = pd.DataFrame({"seeds": groups.size()})
    for name in MEASURES:
        table[name] = groups[name].agg(lambda values: values.mean(skipna=False))
        table[name + "_ci95"] = groups[name].agg(lambda values: values.sem(skipna=False)) * stats.t.ppf(0.975, table["seeds"] - 1)
    return table


def for_gnuplot(table: pd.DataFrame, first: dict[str, NDArray]) -> Iterator[str]:
    """$shapes: row and column of the figure, x, upper, lower. $labels: row, column, both scores, valid. $rows: row, title, means."""
    shown = ["base", *sorted((source for source in first if source.startswith("orw-alpha")), key=lambda source: -float(source.split("alpha")[1]))]
    shown += [CONTROL] if CONTROL in first else []
    blocks: dict[str, list[str]] = {"shapes": [], "labels": [], "rows": []}
    for i, source in enumerate(shown):
        rows, means = first[source][:SHOWN], table.loc[source]
        title = {"base": "base model", CONTROL: "no reward"}.get(source, source.replace("orw-alpha", "α = "))
        blocks["rows"].append(f'{i} "{title}" {means["surrogate"]} {means["xfoil"]} {means["converged"]} {means["valid"]}')
        for j, (upper, lower, score, judged, valid) in enumerate(zip(*shapes.surfaces(rows), surrogate.reward(rows), judge(rows), shapes.is_valid(rows))):
            blocks["shapes"] += [*(f"{i} {j} {x:.6f} {high:.8f} {low:.8f}" for x, high, low in zip(shapes.X, upper, lower)), ""]
            blocks["labels"].append(f'{i} {j} "{score:.0f}" "{"fails" if np.isnan(judged) else round(judged)}" {int(valid)}')
    yield f"rows = {len(shown)}; columns = {SHOWN}"
    for name, lines in blocks.items():
        yield from (f"${name} << END", *lines, "END")


def main(orw: str, conf: str) -> None:
    keys = configparser.ConfigParser(interpolation=None, strict=False)
    keys.read_string("[top]\n" + output_of(orw, "run", conf, "--print-config"))
    folder = Path(keys["experiment"]["name"])
    found = []
    first: dict[str, NDArray] = {}
    for source, seed, rows in samples(orw, conf, keys):
        print(f"judge: {source}" + (f", seed {seed}" if seed else ""), flush=True)
        found.append({"source": source, "seed": seed, **measure(rows)})
        first.setdefault(source, rows)
    seeds = pd.DataFrame(found)
    table = summarise(seeds)
    seeds.to_csv(folder / "seeds.tsv", sep="\t", float_format="%.1f", na_rep="nan", index=False)
    table.to_csv(folder / "results.tsv", sep="\t", float_format="%.1f", na_rep="nan")
    rewards_by_round(orw, conf, folder).to_csv(folder / "rewards.tsv", sep="\t", float_format="%.1f", na_rep="nan", index_label="run")
    (folder / "shapes.gp").write_text("\n".join(for_gnuplot(table, first)) + "\n", encoding="utf-8")
    said = {name: table[name].map("{:.1f}".format) + table[name + "_ci95"].map(" ± {:.1f}".format).replace(" ± nan", "") for name in MEASURES}
    print("", pd.DataFrame(said).rename_axis(None).to_string(), "", *(f"{name:10} {meaning}" for name, meaning in MEASURES.items()), sep="\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
