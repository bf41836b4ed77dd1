"""orw.tune on models, with functions that have no file, as in a notebook. Run by models.t."""
import contextlib
import functools
import io
import os
import re
import shutil
import signal
import sys
import types
import unittest
from pathlib import Path
from typing import List, Sequence, Union
from unittest import mock

import numpy as np
import PIL.Image
from PIL.Image import Image

import orw
from orw.worker.signature import PILLOW, TENSOR, Signature

MODEL = Path(os.environ["ORW_ROOT"], "tests/diffusion/noise")
TINY = {"finetune.batch": 4, "finetune.minibatch": 4, "finetune.rounds": 2, "finetune.updates_per_round": 1, "evaluate.count": 4, "solver.steps": 2,
        "finetune.blend_until": 0}


def notebook(cell):
    names = {"__name__": "__main__"}
    exec(cell, names)
    return names["reward"]


class UNet2DModel:
    pass


class Pipeline:
    unet = UNet2DModel()

    def save_pretrained(self, folder):
        shutil.copytree(MODEL, folder)


class Terminal(io.StringIO):
    def isatty(self):
        return True


class Models(unittest.TestCase):
    def test_a_pipeline_and_pillow_images(self):
        reward = notebook("""from __future__ import annotations
import os, numpy, PIL.Image
Batch = list[PIL.Image.Image]
def reward(images: Batch, captions=None):
    assert os.environ["OMP_NUM_THREADS"] == os.environ["MKL_NUM_THREADS"] == "1"
    return [numpy.mean(image.getchannel("R")) for image in images]""")
        with mock.patch.dict(os.environ, OMP_NUM_THREADS="8", MKL_NUM_THREADS="8"):
            result = orw.tune(Pipeline(), reward, out="my results", jobs=1, quiet=True, settings=TINY)
        samples = orw.samples(result.folder / "samples.h5")
        np.testing.assert_allclose(samples["reward"], samples["images"][..., 0].mean(axis=(1, 2)), atol=0.1)
        self.assertAlmostEqual(float(re.search(r"mean reward.* (\S+) after", result.summary)[1]), samples["reward"].mean(), delta=0.1)
        self.assertRegex(result._repr_html_(), r'(?s)<img [^>]*base64,iVBOR.*win rate')
        images = result.sample(3)
        self.assertEqual([(image.mode, image.size) for image in images], [("RGB", (8, 8))] * 3)
        self.assertNotEqual(images[0].tobytes(), result.sample(1, seed=1)[0].tobytes())
        with mock.patch.dict(sys.modules, diffusers=mock.Mock()):
            result.pipeline(dtype="half")
            (folder,), options = sys.modules["diffusers"].DiffusionPipeline.from_pretrained.call_args
        self.assertEqual(((folder / "model_index.json").exists(), options), (True, {"dtype": "half"}))

    def test_an_interrupt_leaves_a_checkpoint(self):
        reward = notebook(f"""import os, time
def reward(images):
    with open("scored", "a") as log:
        log.write("." * len(images))
    if os.path.getsize("scored") > 16 and not os.path.exists("sent"):
        open("sent", "w").close()
        os.kill({os.getpid()}, {int(signal.SIGINT)})
        time.sleep(1)
    time.sleep(0.11)
    return images.mean(axis=(1, 2, 3))""")
        tune = functools.partial(orw.tune, MODEL, reward, out="stopped", jobs=1, settings={**TINY, "finetune.rounds": 6})
        signal.signal(signal.SIGINT, signal.default_int_handler)  # a test in the background starts without it
        with contextlib.redirect_stdout(Terminal()) as output:
            self.assertRaises(KeyboardInterrupt, tune)
            tune()
        self.assertRegex(output.getvalue(), "goes on at round [1-5]")
        self.assertRegex(output.getvalue(), r"\r[^\r\n]*round \d[^\r\n]*\r[^\r\n]*round \d")
        self.assertNotIn("\x1b", output.getvalue())

    def test_any_exception_stops_the_program(self):
        script = "trap 'touch asked; exit 1' USR1; echo ready >&2; for i in $(seq 100); do sleep 0.1; done"
        with contextlib.redirect_stdout(mock.Mock(**{"isatty.return_value": False, "write.side_effect": TimeoutError})):
            self.assertRaises(TimeoutError, orw.program.Program("sh", os.environ).run, ["-c", script], quiet=False)
        self.assertTrue(os.path.exists("asked"))

    def test_a_name_of_the_hub(self):
        def snapshot_download(name, revision, allow_patterns):
            if name != "someone/tiny":
                raise LookupError("404")
            for path in (path for pattern in allow_patterns for path in MODEL.glob(pattern)):
                Path("cache", path.relative_to(MODEL)).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(path, Path("cache", path.relative_to(MODEL)))
            return "cache"

        listed = types.SimpleNamespace(siblings=[types.SimpleNamespace(rfilename=path) for path in orw.fetch.files_in(MODEL)])
        hub = types.SimpleNamespace(snapshot_download=snapshot_download, model_info=lambda *_, **__: listed, try_to_load_from_cache=lambda *_: None)
        with mock.patch.dict(sys.modules, huggingface_hub=hub):
            self.assertIn("mean reward", orw.tune(model="someone/tiny", reward="brightness", out="hub", jobs=1, quiet=True, settings=TINY).summary)
            self.assertRaisesRegex(orw.TuneError, "someone/else.*404", orw.tune, "someone/else", "brightness")
            self.assertEqual(orw.hub.locate(orw.program.Program.find(), "digits-latent", True), "digits-latent")

    def test_annotations(self):
        def annotated(annotation):
            def reward(images: annotation): ...
            return Signature(reward).image_form()

        for annotation in (list[Image], List[Image], Sequence[Image], list[PIL.Image], List["Image"], "list[Image.Image]", "list[PIL.Image.Image]",
                           Union[Image, List[Image]], "tuple[Image, ...] | None"):
            self.assertEqual(annotated(annotation), PILLOW, annotation)
        for annotation in ("torch.Tensor", "Tensor", "torch.FloatTensor", "Optional[torch.Tensor]", "torch.Tensor | list[Image] | None",
                           "Annotated[Tensor, 1]", Union["Tensor", List[Image]]):  # noqa: F821
            self.assertEqual(annotated(annotation), TENSOR, annotation)
        for annotation in (np.ndarray, "np.ndarray | torch.Tensor", "tf.Tensor", list, Image, "a batch", "NDArray[np.float32]"):
            self.assertEqual(annotated(annotation), "", annotation)
        self.assertEqual(Signature(notebook("from numpy import ndarray as Tensor\ndef reward(images: 'Tensor'): ...")).image_form(), "")
        arrays, pictures = (notebook(f"def reward(images{annotation}): ...") for annotation in ("", ": 'list[Image]'"))
        self.assertNotEqual(orw.function.Function(arrays).source(), orw.function.Function(pictures).source())

    def test_mistakes(self):
        self.assertRaisesRegex(TypeError, "read_csv", orw.tune, MODEL.parents[2] / "examples/beams.csv", len)
        self.assertRaisesRegex(TypeError, "ndarray", orw.tune, np.zeros((3, 3)), len)
        self.assertRaisesRegex(orw.TuneError, "UNet2DModel", orw.tune, mock.Mock(), len)
        self.assertRaisesRegex(orw.TuneError, "`calls`.*at least", orw.tune, MODEL, "brightness", 1, quiet=True)
        Path("notes").mkdir()
        Path("notes/mine.txt").touch()
        for out in ("refused", "notes"):
            self.assertRaisesRegex(orw.TuneError, "`best_of`: 'False'", orw.tune, MODEL, len, best_of=False, out=out, quiet=True)
        self.assertFalse(Path("refused").exists())
        self.assertEqual([path.name for path in Path("notes").iterdir()], ["mine.txt"])
        Path("taken/inputs/model").mkdir(parents=True)
        self.assertRaisesRegex(orw.TuneError, "model.*not written", orw.tune, Pipeline(), len, out="taken")


unittest.main()
