"""orw.tune with a function that has no file, as in a notebook. Run by cli/tune.t."""
import contextlib
import io
import os
import subprocess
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
TINY = {"pretrain.updates": 2, "model.mlp_width": 8, "evaluate.count": 4, "finetune.batch": 4, "finetune.screen": 2, "finetune.updates_per_round": 1}
SCRIPT = """
import dataclasses, physics
BINDERS = {"None", "+lime", "clay", "sand", "ash"}
@dataclasses.dataclass
class Objective:
    weight: float = 0.5
    def __call__(self, table):
        with open("scored", "a") as log:
            log.write("." * len(table))
        return table.days * physics.unit + self.weight * bonus * table.binder.isin(BINDERS)
"""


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

    def test_a_script_keeps_its_scores(self):
        Path("physics.py").write_text("unit = 2")
        Path("plots.py").write_text("colour = 'red'")

        def study(before="", bonus=1, **options):
            """The calls and the output of a script. The object is made anew, as in another process."""
            script = {"__name__": "__main__"}
            output = io.StringIO()
            Path("scored").write_text("")
            with mock.patch.object(sys, "path", [os.getcwd(), *sys.path]), contextlib.redirect_stdout(output):
                exec(f"{before}\nbonus = {bonus}\n{SCRIPT}", script)
                orw.tune(FRAME, script["Objective"](), calls=20, out="study", jobs=1, quiet=True, settings=TINY, **options)
            return len(Path("scored").read_text()), output.getvalue()

        self.assertEqual(study()[0], 20)
        self.assertEqual(study("import plots")[0], 0)
        Path("physics.py").write_text("unit = 2.0")
        calls, output = study(bonus=1.0, keep_scores=True)
        self.assertEqual(calls, 0)
        self.assertRegex(output, "changed: bonus, physics.py.*keep_scores")

    def test_parts_are_the_same_in_every_process(self):
        script = (f"bonus = 1\n{SCRIPT}\nfrom orw.parts import Parts\n"
                  "print((parts := Parts(Objective())).digests, parts.variables)")
        Path("physics.py").write_text("unit = 2")
        path = os.pathsep.join([".", str(Path(orw.__file__).parents[1])])

        def parts(source, seed):
            return subprocess.check_output([sys.executable, "-c", source], env={**os.environ, "PYTHONHASHSEED": seed, "PYTHONPATH": path})

        first = parts(script, "1")
        self.assertEqual(parts("\n\nunused = 3\n" + script, "2"), first)
        self.assertNotEqual(parts(script.replace("days *", "days +"), "1"), first)

    def test_results_are_no_design_variables(self):
        earlier = FRAME.assign(reward=1.0, from_table=1)
        best = orw.tune(earlier, lambda rows: [float(len(rows.columns))] * len(rows), 40, out="again", jobs=1, quiet=True, settings=TINY)
        self.assertEqual(list(best.columns), [*FRAME.columns, "reward"])
        self.assertEqual(set(best.reward), {len(FRAME.columns)})

    def test_inputs_are_guarded(self):
        Path("taken/inputs").mkdir(parents=True)
        Path("taken/inputs/table.csv").write_text("mine")
        with self.assertRaisesRegex(orw.TuneError, "table.csv"):
            orw.tune(FRAME, len, out="taken")
        with orw.inputs.locked(Path("busy/inputs/.lock"), Path("busy")), self.assertRaisesRegex(orw.TuneError, "another program"):
            orw.tune(FRAME, len, out="busy")
        self.assertEqual(os.listdir("busy/inputs"), [".lock"])

    def test_errors_are_raised(self):
        with self.assertRaisesRegex(orw.TuneError, "weeks"):
            orw.tune(FRAME, len, fix={"weeks": 4})
        with mock.patch.dict(os.environ, ORW="absent"), self.assertRaisesRegex(orw.TuneError, "make install"):
            orw.tune(FRAME, len)


unittest.main()
