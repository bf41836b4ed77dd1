"""The package on the results that package.t has made in the working directory, against what `orw export` prints."""
import contextlib
import importlib
import io
import re
import shutil
import sys
import unittest
from pathlib import Path
from unittest import mock

import h5py
import numpy as np
import orw
import pandas as pd
from orw import files
from orw.worker import errors, scores, signature
from orw.__main__ import main
from tensorboard.backend.event_processing import plugin_event_accumulator
from tensorboard.backend.event_processing.event_multiplexer import EventMultiplexer

NAME = "orw-tau4-alpha0.5-seed1"
RUN = Path("results/finetune/runs", NAME)


def exported(table):
    return np.genfromtxt(f"{table}.tsv", names=True, delimiter="\t")


class Package(unittest.TestCase):
    def test_a_row_for_each_evaluation_of_each_run(self):
        table = orw.runs("results", keys=["finetune.rounds", "finetune.clamp"])
        self.assertEqual(len(table), 1 + 3 * 3)
        about = table.groupby("run").first()
        self.assertEqual(about["weight.tau"].tolist(), [3, 1, 2.5, 4])
        self.assertEqual(about["stale"].tolist(), [False, False, True, False])
        self.assertEqual(about["group"].tolist(), ["base", "orw", "orw", "orw"])
        columns = ["experiment", "method", "alpha", "seed", "complete", "finetune.rounds", "finetune.clamp"]
        self.assertEqual(about.loc[NAME, columns].tolist(), ["finetune", "orw", 0.5, 1, True, 3, True])

    def test_a_group_with_a_base_model_of_its_own(self):
        about = orw.runs("bases").groupby("run").first()
        self.assertEqual((about["group"].tolist(), about["stale"].any()), (["base", "base", "orw", "orw"], False))

    def test_numbers_are_the_suites(self):
        for name, folder in ("evaluation", "results/finetune"), ("metrics", RUN):
            found, expected = orw.runs(folder, name).query("run == @NAME"), exported(name)
            for column in expected.dtype.names:
                np.testing.assert_allclose(found[column], expected[column], rtol=1e-8)

    def test_samples(self):
        found = orw.samples(RUN)
        self.assertEqual((found["images"].shape, found["images"].dtype), ((8, 8, 8, 3), np.uint8))
        self.assertAlmostEqual(found["reward"].mean(), exported("evaluation")["reward_mean"][-1], places=6)
        self.assertIn("weight", orw.samples(RUN / "samples/round-000000.h5"))

    def test_rows_of_a_table(self):
        found = orw.samples("wings/finetune/runs/orw-alpha0-seed1")
        self.assertEqual(found["columns"].tolist(), ["span", 'Höhe "m"'])
        np.testing.assert_array_equal(found["rows"][:, 0], 1024 * found["reward"])

    def test_skipped_samples_are_left_out(self):
        with self.assertWarnsRegex(UserWarning, "4 of 8"):
            found = orw.samples("skipped/finetune/runs/orw-alpha0-seed1")
        self.assertEqual((found["index"].tolist(), set(found["class_name"])), ([1, 3, 5, 7], {"oak"}))
        self.assertEqual(found["rows"][found["reward"].argmax(), 0], found["rows"][:, 0].max())

    def test_class_names(self):
        found = orw.samples("wings/finetune/runs/orw-alpha0-seed1")
        self.assertEqual(set(zip(found["class"], found["class_name"])), {(0, "ash|elm"), (1, "oak")})
        self.assertNotIn("class_name", orw.samples(RUN))
        with h5py.File(io.BytesIO(), "w") as images:
            for listed, names in ("cat|dog", ["cat", "dog"]), ("9000, sha256 ab", []):
                images.require_group("provenance").attrs["data.classes"] = listed
                self.assertEqual(files.class_names(images), names)

    def test_an_open_tensorboard_follows_later_exports(self):
        Path("live/runs/one").mkdir(parents=True)
        board = plugin_event_accumulator.EventAccumulator("live-logs/live/one")
        for source in RUN.with_name("base"), RUN, RUN.with_name("base"):
            shutil.copy(source / "run.h5", "live/runs/one")
            orw.write_tensorboard("live", "live-logs")
            points = board.Reload().Tensors("evaluation/reward_mean")
            self.assertEqual([point.step for point in points], orw.runs(source)["update"].tolist())

    def test_tensorboard_opens_the_logs(self):
        for _ in range(2):
            with mock.patch.object(sys, "argv", ["orw", "tensorboard", "results", "logs"]):
                self.assertEqual(main(), 0)
        logs = EventMultiplexer().AddRunsFromDirectory("logs").Reload()
        self.assertEqual(len(logs.Runs()), 4)
        for table in "evaluation", "metrics":
            points, expected = logs.Scalars(f"finetune/{NAME}", f"{table}/reward_mean"), exported(table)
            np.testing.assert_allclose([(p.step, p.value) for p in points], np.c_[expected["update"], expected["reward_mean"]], rtol=1e-6)
        self.assertNotIn("evaluation/distance_trajectory", logs.Runs()[f"finetune/{NAME}"]["scalars"])

    def test_damaged_and_unfinished_runs(self):
        shutil.copytree("results", "copy")
        Path("copy/finetune/runs/orw-tau1-alpha0.5-seed1/policy.h5").unlink()
        file = Path("copy/finetune/runs", NAME, "run.h5")
        file.write_bytes(file.read_bytes().replace(b"finetune", b"finetuna", 1))
        with self.assertWarnsRegex(UserWarning, f"{NAME}/run.h5: damaged"):
            self.assertEqual(orw.runs("copy").groupby("run")["complete"].first().tolist(), [True, False, True])

    def test_bad_input(self):
        Path("empty").mkdir()
        for words, call in [
            ("no such folder", lambda: orw.runs("nowhere")),
            ("found no run", lambda: orw.runs("empty")),
            ("found 'metric'", lambda: orw.runs("results", "metric")),
            ("no run has 'tau'", lambda: orw.runs("results", keys=["tau"])),
            ("found a run file, expected a samples file", lambda: orw.samples(RUN / "run.h5")),
            ("not written by orw", lambda: orw.samples("metrics.tsv")),
            ("No such file", lambda: orw.samples("empty")),
        ]:
            self.assertRaisesRegex(orw.ResultsError, re.escape(words), call)
        with mock.patch.object(sys, "argv", ["orw", "tensorboard", "empty", "unwritten"]), contextlib.redirect_stderr(io.StringIO()) as said:
            self.assertEqual((main(), said.getvalue().count("\n"), Path("unwritten").exists()), (2, 1, False))


class Adapter(unittest.TestCase):
    """What tests/reward/python.t would need a process each for."""

    def test_results_that_are_refused(self):
        for words, found in [("None", None), ("a list of text", ["1", "2"]), ("3 numbers", [1, 2, 3]), ("an array of shape (1, 2)", np.ones((1, 2))),
                             ("a list of complex numbers", [1j, 2]), ("a dict", {0: 1, 1: 2})]:
            self.assertRaisesRegex(errors.Refusal, re.escape(f"f returned {words} for 2 samples"), scores.as_scores, found, 2, "f")

    def test_failures_among_arrays(self):
        found = [np.array([1]), np.nan, [[2.0]], None, [None], pd.Series([3], index=[9]), pd.NA, np.ma.masked, np.ma.masked_all(1), np.float32(4)]
        np.testing.assert_array_equal(scores.as_scores(found, 10, "f"), np.array([1, None, 2, None, None, 3, None, None, None, 4], float))
        self.assertRaises(errors.Refusal, scores.as_scores, [np.ones(2), np.nan], 2, "f")

    def test_reading_needs_no_module_of_unix(self):
        with mock.patch.dict(sys.modules, dict.fromkeys(["fcntl", "termios", "pty", "resource"])):
            for name in [name for name in sys.modules if name.partition(".")[0] == "orw"]:
                del sys.modules[name]
            self.assertFalse(importlib.import_module("orw").runs("results").empty)

    def test_other_arguments(self):
        self.assertRaisesRegex(errors.Refusal, re.escape("found f(x, y), expected f(samples)"), signature.Signature(lambda x, y: 0).takes_captions, "f", False)


unittest.main()
