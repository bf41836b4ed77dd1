"""The function that orw.tune scores is the caller's. Run by caller.t."""
import concurrent.futures
import contextlib
import importlib
import io
import os
import signal
import socket
import subprocess
import sys
import time
import types
import unittest
from pathlib import Path
from unittest import mock

import numpy as np
import pandas as pd

import orw
from orw.function import Function

MODEL = Path(os.environ["ORW_ROOT"], "tests/diffusion/noise")
TINY = {"finetune.batch": 4, "finetune.minibatch": 4, "finetune.rounds": 2, "finetune.updates_per_round": 1, "evaluate.count": 4, "solver.steps": 2,
        "finetune.blend_until": 0}
FRAME = pd.DataFrame(np.random.default_rng(1).uniform(size=(40, 2)), columns=["x", "y"])
SMALL = {"pretrain.updates": 2, "model.mlp_width": 8, "evaluate.count": 4, "finetune.batch": 4, "finetune.screen": 2, "finetune.updates_per_round": 1}
Path("goal.py").write_text("TARGET = 0\ndef reward(images):\n    return TARGET + images.mean(axis=(1, 2, 3))\n")
sys.path.insert(0, os.getcwd())
goal = importlib.import_module("goal")


def tune(reward, out, **options):
    """The result, its mean reward, and the warnings."""
    with contextlib.redirect_stdout(io.StringIO()) as output:
        result = orw.tune(MODEL, reward, out=out, **{"jobs": 1, "quiet": True, "settings": TINY, **options})
    return result, orw.samples(result.folder / "samples.h5")["reward"].mean(), output.getvalue()


def extend(out):
    return subprocess.run([os.environ["ORW"], "run", f"{out}/tune.conf", "--out", out, "--extend", "--set", "finetune.rounds=3"], capture_output=True,
                          text=True)


def is_running(pid):
    with contextlib.suppress(OSError):
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    return False


class Caller(unittest.TestCase):
    def test_a_variable_of_a_module(self):
        with mock.patch.object(goal, "TARGET", 100):
            first, mean, _ = tune(goal.reward, "variable")
            self.assertAlmostEqual(mean, 100, delta=1)
            self.assertRegex(extend("variable").stderr, "other values.*goal.TARGET")
        drawn = first.sample(1)[0].tobytes()
        second, mean, warnings = tune(goal.reward, "variable", minimise=True, settings={**TINY, "finetune.rate": 0.05})
        self.assertAlmostEqual(mean, 0, delta=1)
        self.assertRegex(warnings, "changed: goal.TARGET")
        self.assertEqual(first.sample(1)[0].tobytes(), drawn)
        self.assertNotEqual(second.sample(1)[0].tobytes(), drawn)
        self.assertEqual(extend("variable").returncode, 0)
        Path("variable/policy.h5").write_bytes(b"another")
        self.assertRaisesRegex(orw.TuneError, "no longer", second.sample)

    def test_ways_to_a_variable(self):
        for source in ("lambda x: goal.TARGET", "lambda x: goal.reward(x)", "lambda x, f=goal.reward: f(x)", "(lambda m: lambda x: m.TARGET)(goal)",
                       "lambda x, m=goal: m.TARGET", "lambda x: (lambda m: m.TARGET)(goal)", "lambda x: getattr(goal, 'TARGET')"):
            function = eval(source, {"__name__": "__main__", "goal": goal})
            with mock.patch.object(goal, "TARGET", 0.9):
                changed = Function(function).source()
            self.assertNotEqual(Function(function).source(), changed, source)
            self.assertEqual(Function(function).source(), Function(function).source(), source)

    def test_caches_and_random_numbers(self):
        def source(body):
            script = types.ModuleType("__main__")
            exec(f"import functools\nfrom random import gauss\n@functools.cache\ndef unit(): return {body}\nreward = lambda x: gauss(unit(), 1)", vars(script))
            script.reward(0)
            return Function(script.reward).source()

        self.assertEqual(source(1), source(1))
        self.assertNotEqual(source(1), source(2))

    def test_forks_keep_no_secret_and_share_no_connection(self):
        key, (ours, theirs) = "made-up-key", socket.socketpair()
        descriptor, caller = ours.fileno(), os.getpid()

        def reward(images):
            assert os.getpid() != caller and os.read(descriptor, 1) == b""
            Path(f"rank{os.environ['ORW_RANK']}").touch()
            return len(key) + images.mean(axis=(1, 2, 3))

        with ours, theirs, mock.patch.dict(os.environ, HOME=os.getcwd()):
            theirs.send(b"for the caller")
            self.assertAlmostEqual(tune(reward, "~/secret", jobs=2, settings={**TINY, "parallel.shards": 2})[1], len(key), delta=1)
        self.assertTrue(Path("rank0").exists() and not Path("~").exists())
        self.assertEqual([path for path in Path("secret").rglob("*") if path.is_file() and key.encode() in path.read_bytes()], [])
        self.assertRegex(extend("secret").stderr, "only the process that calls orw.tune")

    def test_failures_cost_their_own_design(self):
        """In forks a crash and a hang, and in the caller, whose pool forks would lack, a hang."""
        pool, callers = concurrent.futures.ThreadPoolExecutor(1), set()

        def in_forks(table):
            if table.x[0] > 0.9:
                os.abort()
            time.sleep(60 * (table.x[0] < 0.1))
            return table.x

        def with_pool(table):
            callers.add(os.getpid())
            os.chdir(os.environ["ORW_SCRATCH"])
            time.sleep(60 * (table.x[0] < 0.1))
            return list(pool.map(float, table.x))

        for function, most in ((in_forks, 0.9), (with_pool, 2)):
            with contextlib.redirect_stdout(io.StringIO()) as output:
                best = orw.tune(FRAME, function, 24, out=function.__name__, jobs=1, quiet=True, minimise=True, settings={**SMALL, "reward.timeout": 0.5})
            scored = best.dropna()
            np.testing.assert_allclose(scored.reward, scored.x, rtol=1e-6)
            self.assertTrue(len(scored) > 4 and scored.x.between(0.1, most).all(), scored)
            self.assertIn("reward.timeout", output.getvalue())
        self.assertEqual(callers, {os.getpid()})
        self.assertNotIn("ORW_SCRATCH", os.environ)

    def test_an_interrupt_within_the_function(self):
        calls = []

        def function(table):
            calls.append(1)
            if len(calls) == 9:
                raise KeyboardInterrupt
            return table.x

        options = {"out": "interrupted", "jobs": 1, "quiet": True, "fork": False, "settings": SMALL}
        with contextlib.redirect_stdout(io.StringIO()):
            self.assertRaises(KeyboardInterrupt, orw.tune, FRAME, function, 24, **options)
            best = orw.tune(FRAME, function, 24, **options)  # although the function has changed its variable
        self.assertEqual(len(best.dropna()), 24)
        self.assertIn(len(calls), (25, 26))  # a call during which the rank's signal arrives is repeated too

    def test_everything_ends_with_the_caller(self):
        script = f"""import os, pathlib, time, orw
def reward(images):
    pathlib.Path("pids.new").write_text(str(os.getpid()))
    os.rename("pids.new", "pids")
    time.sleep(100)
orw.tune({str(MODEL)!r}, reward, out="killed", jobs=1, quiet=True, settings={TINY!r})"""
        with subprocess.Popen([sys.executable, "-c", script]) as caller:
            while not Path("pids").exists() and caller.poll() is None:
                time.sleep(0.05)
            started, children = [], [str(caller.pid)]
            while children:
                started += children
                children = subprocess.run(["pgrep", "-P", ",".join(children)], capture_output=True, text=True).stdout.split()
            caller.send_signal(signal.SIGKILL)
        self.assertIn(Path("pids").read_text(), started)
        deadline = time.monotonic() + 20
        while any(map(is_running, started)) and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(list(filter(is_running, started)), [])

    def test_a_full_disk_leaves_the_folder_usable(self):
        def write_nothing(path, *_, **__):
            path.touch()
            raise OSError(28, "No space left on device")

        Path("full/inputs").mkdir(parents=True)  # of an earlier call; a first one would leave no folder
        with mock.patch.object(Path, "write_text", write_nothing):
            self.assertRaisesRegex(orw.TuneError, "No space", tune, goal.reward, "full")
        self.assertEqual(os.listdir("full/inputs"), [".lock"])


unittest.main()
