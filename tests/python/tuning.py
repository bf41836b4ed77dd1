"""orw.tune with a function that has no file, as in a notebook. Run by cli/tune.t."""
import importlib
import os
import sys
import unittest
from pathlib import Path
from unittest import mock

import numpy as np
import pandas as pd

import orw

random = np.random.default_rng(1)
FRAME = pd.DataFrame({"dose, g": random.uniform(1, 9, 80), "days": random.integers(1, 90, 80),
                      "binder": random.choice(["None", "+lime", "clay"], 80), "cured": random.random(80) < 0.5})


class Tune(unittest.TestCase):
    def test_designs_have_the_rewards_of_the_function(self):
        function = eval('lambda t: t["dose, g"] + bonus * (t.binder == "+lime") + t.cured', {"bonus": 3, "__name__": "__main__"})
        best = orw.tune(FRAME, function, calls=60, out="my results", minimise=True, jobs=1, quiet=True,
                        fix={"dose, g": (2, None), "days": 28, "binder": ["None", "+lime"]}, settings={"pretrain.updates": 20})
        self.assertEqual(list(best), [*FRAME, "reward"])
        np.testing.assert_allclose(best.reward, function(best), rtol=1e-6)
        self.assertTrue(best.reward.is_monotonic_increasing)
        self.assertEqual((set(best.days), set(best.binder)), ({28}, {"None", "+lime"}))
        self.assertGreaterEqual(best["dose, g"].min(), 2)

    def test_an_edited_module_is_another_reward(self):
        source = Path("edited.py")
        source.write_text("def score(table): return 1")
        with mock.patch.object(sys, "path", [os.getcwd(), *sys.path]):
            function = importlib.import_module("edited").score
            before = orw.tuning.reward_module(function)
        self.assertEqual(orw.tuning.reward_module(function), before)
        source.write_text("def score(table): return 2")
        self.assertNotEqual(orw.tuning.reward_module(function), before)

    def test_errors_are_raised(self):
        with self.assertRaisesRegex(orw.TuneError, "weeks"):
            orw.tune(FRAME, len, fix={"weeks": 4})
        with mock.patch.dict(os.environ, ORW="absent"), self.assertRaisesRegex(orw.TuneError, "make install"):
            orw.tune(FRAME, len)


unittest.main()
