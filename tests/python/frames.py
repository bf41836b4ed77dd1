"""The function of orw.tune gets the frame's own labels, values and dtypes, and so does the result. Run by cli/tune_schema.t."""
import numpy as np
import pandas as pd

import orw

ROWS = 60
random = np.random.default_rng(1)


def choose(*values):
    return [values[k] for k in random.permutation(ROWS) % len(values)]


FRAME = pd.DataFrame({
    0: random.uniform(size=ROWS),
    ("two", "levels"): choose(1 / 3, 0.1 + 0.2, 2.0),
    "  wrapped\nname": random.integers(20, 50, ROWS).astype(float),
    "=teeth": random.integers(20, 50, ROWS).astype("int16"),
    "alloy": choose("2024", "6061", "7075"),
    "code": choose("0402", "402", "3.10", "3.1"),
    "percent": choose("5%", "1,000", "1e3"),
    "width": choose("10 mm", "20 mm"),
    "mixed": pd.Series(choose(0.8, "auto", 1, "1", None, "#1 ", "#1", "-x", "a\nb", True, "TRUE"), dtype=object),
    "words": choose("true", "false"),
    "grade": pd.Categorical(choose(3.0, 1.5, 2.0), categories=[3.0, 2.0, 1.5, 9.0], ordered=True),
    "day": pd.to_datetime(choose("2024-01-05", "2024-02-01")),
    "cured": choose(True, False),
    "stamp": choose(10**15 + 1, 10**15 + 2),
})
DISCRETE = [label for label in FRAME if FRAME[label].nunique() < 15]


def strength(designs):
    assert list(designs) == list(FRAME) and list(designs.dtypes) == list(FRAME.dtypes), designs.dtypes
    for label in DISCRETE:
        assert set(map(repr, designs[label])) <= set(map(repr, FRAME[label])), designs[label]
    return designs[0] + 10 * (designs.alloy == "7075") + designs.grade.cat.codes + 100 * (designs.code == "3.10")


for spellings, expected in ({"402": "0402", "3": "3"}, ["0402", "3"]), ({"402": "402.0", "3": "3.0"}, [402, 3]):
    assert repr(orw.worker.samples.as_spelt([402.0, 3.0], spellings)) == repr(expected)

best = orw.tune(FRAME.assign(serial=[str(10001 + 3 * i) for i in range(ROWS)]), strength, calls=50, out="frames", jobs=1, quiet=True,
                fix={0: (0.25, None), "mixed": [1, "1", "#1 ", None, True, "a\nb"]},
                settings={"pretrain.updates": 20, "model.mlp_width": 16})
np.testing.assert_allclose(best.reward, strength(best.drop(columns="reward")), rtol=1e-6)
assert len(best) > 40 and best[0].min() >= 0.25
assert set(map(repr, best.mixed)) == {"1", "'1'", "'#1 '", "None", "True", "'a\\nb'"}, set(best.mixed)
