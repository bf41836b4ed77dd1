"""Text-to-image pipelines (pipelines.t)."""
from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

import numpy as np
import tiny_pipelines
import torch
from safetensors import safe_open

import orw
from orw.caller import Caller
from orw.inputs import FLOW, write_flow
from orw.parts import Parts
from orw.pipelines import PipelineFlow
from orw.program import Program
from orw.prompts import clean, with_prompts
from orw.served_flow import ServedFlow

SIZE = {"height": 16, "width": 8}
PROMPTS = ["a cat", "two dogs"]
SIGNS = {"rrrr | rrrrrr": 1, "b": -1}
LORA = "pytorch_lora_weights.safetensors"
SHORT = {"solver.kind": "euler", "solver.steps": 3, "finetune.solver_steps": 0, "finetune.rounds": 2, "finetune.updates_per_round": 2,
         "finetune.batch": 6, "finetune.minibatch": 6, "evaluate.count": 6, "parallel.shards": 1, "weight.best_of": 0, "finetune.rate": 0.02}
LEARNING = {**SHORT, "finetune.rounds": 10, "finetune.batch": 32, "finetune.minibatch": 32, "finetune.final_share": 1,
            "finetune.warmup": 0, "finetune.patience": 0, "finetune.clamp": False, "weight.control_limit": "none",
            "reward.piece": 32, "weight.normalise": "prompt", "weight.control_variate": 1, "weight.target_ess": 0.5, "behaviour.ema": 0}


def draw(pipeline: Any, prompts: list[str], **options: Any) -> Any:
    pipeline.set_progress_bar_config(disable=True)
    for part in pipeline.components.values():
        getattr(part, "eval", str)()
    return pipeline(prompts, output_type="pt", **options).images


class Adapters(unittest.TestCase):
    def check_flow_matching(self, pipeline: Any, sigmas: Any = None, **options: Any) -> None:
        """The program's Euler steps against the pipeline's, from the noise of the program's first pass."""
        served = ServedFlow(pipeline, PROMPTS, **SIZE, **options)
        served.flow.forward = spy = mock.Mock(wraps=served.flow.forward)
        with tempfile.TemporaryDirectory() as scratch, Caller({FLOW: served}, False, True) as caller:
            Program.find().run(["sample", write_flow(Path(scratch)), f"{scratch}/drawn.h5", "--count=2", "--solver=euler", "--steps=4"], True, caller)
            ours = orw.samples(f"{scratch}/drawn.h5")["images"]
        theirs = draw(pipeline, PROMPTS, latents=spy.call_args_list[0].args[2], num_inference_steps=4, **SIZE, **options,
                      **({} if sigmas is None else {"sigmas": sigmas}))
        self.assertGreater(theirs.std(), 0.05)
        np.testing.assert_allclose(ours, 255 * theirs.permute(0, 2, 3, 1), atol=0.6)

    def test_stable_diffusion_3(self) -> None:
        self.check_flow_matching(tiny_pipelines.stable_diffusion_3())
        self.check_flow_matching(tiny_pipelines.stable_diffusion_3(), guidance_scale=1)

    def test_flux(self) -> None:
        """The program spaces its times as Stable Diffusion 3 does, down to a shifted 0.001."""
        self.check_flow_matching(tiny_pipelines.flux(), np.linspace(1, 0.0016, 4))

    def test_stable_diffusion(self) -> None:
        """The program's times are not the scheduler's, so the scheduler takes the steps."""
        pipeline = tiny_pipelines.stable_diffusion()
        served = ServedFlow(pipeline, PROMPTS, **SIZE)
        flow, x = served.flow, torch.randn(2, 4, 8, 4)
        theirs = draw(pipeline, PROMPTS, latents=x, num_inference_steps=4, **SIZE)
        with torch.no_grad():
            for t in pipeline.scheduler.timesteps:
                x = pipeline.scheduler.step(flow.predict(t.float().repeat(2), x, torch.arange(2), flow.like()), t, x).prev_sample
            np.testing.assert_allclose(flow.decoder(x).clamp(-1, 1) / 2 + 0.5, theirs, atol=1e-4)
        self.assertEqual([served.description[key] for key in ("beta_schedule", "beta_end", "clip_sample")], ["scaled_linear", "0.012", "false"])

    def test_weights_are_shared_and_left_alone(self) -> None:
        pipeline = tiny_pipelines.stable_diffusion_3().to(torch.bfloat16)
        before, state = {name: value.data_ptr() for name, value in pipeline.transformer.named_parameters()}, torch.get_rng_state()
        flow = ServedFlow(pipeline, PROMPTS, rank=2).flow
        self.assertEqual({value.data_ptr() for value in flow.network.parameters() if not value.requires_grad}, set(before.values()))
        self.assertEqual({(value.dtype, min(value.shape)) for value in flow.trained().values()}, {(torch.float32, 2)})
        self.assertEqual({name: value.data_ptr() for name, value in pipeline.transformer.named_parameters() if value.requires_grad}, before)
        self.assertTrue(pipeline.transformer.training and not pipeline.vae.use_slicing and torch.equal(state, torch.get_rng_state()))

    def test_what_makes_a_run_stale(self) -> None:
        def code(pipeline: Any, prompts: list[str] = PROMPTS, **options: Any) -> object:
            return ServedFlow(pipeline, prompts, **options).description["code"]

        pipeline = tiny_pipelines.stable_diffusion()
        codes = [code(pipeline), code(pipeline, ["a cat", "a dog"]), code(pipeline, guidance_scale=2)]
        self.assertEqual(codes[0], code(tiny_pipelines.stable_diffusion()))
        next(pipeline.text_encoder.parameters()).data += 1
        self.assertEqual(len({*codes, code(pipeline)}), 4)


def contrast(images: torch.Tensor, captions: list[str]) -> Any:
    """Red against blue for one prompt, and the opposite for the other."""
    return (images[:, 0] - images[:, 2]).mean((1, 2)) * torch.tensor([SIGNS[caption] for caption in captions])


class Tuning(unittest.TestCase):
    def gains(self, make: Any, **settings: object) -> Any:
        """For each prompt, as diffusers alone finds it with the file."""
        pipeline, size = make(), {"height": 8, "width": 8, "guidance_scale": 3}
        result = orw.tune(pipeline, contrast, prompts=[*SIGNS, "", *SIGNS], out=(out := self._testMethodName), settings={**LEARNING, **settings}, alpha=0,
                          jobs=1, quiet=True, **size)
        fresh, prompts = make(), list(SIGNS) * 8
        fresh.load_lora_weights(out)
        result.pipeline().fuse_lora()  # which must not reach the base
        base, tuned, returned, untouched = (draw(one, prompts, num_inference_steps=3, generator=torch.Generator().manual_seed(0), **size)
                                            for one in (pipeline, fresh, result.pipeline(), make()))
        self.assertTrue(torch.equal(base, untouched) and torch.equal(tuned, returned))
        with safe_open(f"{out}/{LORA}", "pt") as file:
            self.assertEqual(file.metadata(), {"format": "pt"})
        self.result = result
        return (contrast(tuned, prompts) - contrast(base, prompts)).view(8, 2).mean(0)

    def test_stable_diffusion_3(self) -> None:
        gains = self.gains(tiny_pipelines.stable_diffusion_3)
        self.assertGreater(gains.min(), 0.003)
        first, second = (np.array(self.result.sample(2, prompt=prompt)) for prompt in SIGNS)
        np.testing.assert_array_equal(np.array(self.result.sample(2)), [first[0], second[1]])
        self.assertFalse(np.array_equal(first, np.array(self.result.sample(2, prompt="something else"))))

    def test_stable_diffusion(self) -> None:
        """Random weights that are taken for a predicted noise draw latents far outside the range that they were made for."""
        gains = self.gains(lambda: tiny_pipelines.stable_diffusion("v_prediction"))
        self.assertGreater(gains.min(), 0.001)

    def test_flux(self) -> None:
        gains = self.gains(tiny_pipelines.flux, **{"finetune.rounds": 5, "finetune.batch": 16, "finetune.minibatch": 16, "finetune.rate": 0.05})
        self.assertGreater(gains.min(), 0.001)

    def test_a_folder(self) -> None:
        tiny_pipelines.stable_diffusion().save_pretrained("folder")
        prompts = ['"quoted" | piped # 猫', "'70s; a, sha256 b", "long " * 900 + "one"]
        Path("prompts.txt").write_text("\ufeff" + "\r\n\r\n".join(prompts * 2), encoding="utf-8")
        Path("told.py").write_text("def reward(images, captions):\n    print(*captions, sep='\\n', file=open('told', 'a', encoding='utf-8'))\n"
                                   "    return images.mean((1, 2, 3))\n")
        keys = [f"--set={key}={value}" for key, value in SHORT.items()]
        done = subprocess.run([os.environ["ORW"], "tune", "folder", "told.py", "--prompts=prompts.txt", "--out=cli", "--jobs=1", *keys,
                               f"--set=python.interpreter={sys.executable}", "--set=evaluate.rewards=clip",
                               f"--set=clip.model={os.environ['ORW_ROOT']}/tests/texts/fixtures/clip"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(set(Path("told").read_text(encoding="utf-8").splitlines()), set(prompts))
        self.assertEqual(set(orw.samples("cli/samples.h5")["class_name"]), set(prompts))
        tiny_pipelines.stable_diffusion().load_lora_weights(f"cli/{LORA}")


class Identity(unittest.TestCase):
    def test_a_network_of_diffusers_is_the_same_in_every_process(self) -> None:
        network = tiny_pipelines.vae()
        first = Parts(network).digests
        network.config["_use_default_values"].reverse()  # diffusers makes this list from a set
        self.assertEqual(Parts(network).digests, first)
        network.register_to_config(scaling_factor=7)
        self.assertNotEqual(second := Parts(network).digests, first)
        network.config.scaling_factor = 8
        self.assertNotEqual(Parts(network).digests, second)

    def test_a_pipeline_changes_with_its_configuration(self) -> None:
        def digests(**changes: float) -> object:
            pipeline = tiny_pipelines.stable_diffusion()
            vars(pipeline.vae.config).update(changes)
            return Parts(PipelineFlow(pipeline, PROMPTS).fingerprint()).digests

        self.assertEqual(digests(), first := digests())
        self.assertNotEqual(digests(scaling_factor=7), first)


class Refusals(unittest.TestCase):
    def test_prompts(self) -> None:
        self.assertEqual(clean([" a | b\r\n", "", "猫\tx", "a | b"]), ["a | b", "猫 x"])
        pipeline = tiny_pipelines.stable_diffusion()
        for prompts, cause in ((None, "without prompts"), ("a cat", "a list"), ([" "], "found none"), ([float("nan")], "nan"), (["a" * 60001], "bytes")):
            self.assertRaisesRegex(orw.TuneError, cause, orw.tune, pipeline, "brightness", prompts=prompts)

    def test_options(self) -> None:
        pipeline = tiny_pipelines.stable_diffusion()
        for name, value in (("height", 15), ("rank", 0), ("guidance_scale", "7")):
            self.assertRaisesRegex(orw.TuneError, name, orw.tune, pipeline, "brightness", prompts=PROMPTS, **{name: value})
        self.assertRaisesRegex(TypeError, "rank", orw.tune, "digits-latent", "brightness", rank=4)
        self.assertRaisesRegex(orw.TuneError, "fuse_lora", orw.tune, PipelineFlow(pipeline).adapter.pipeline, "brightness", prompts=PROMPTS)

    def test_another_class_before_any_weights(self) -> None:
        os.mkdir("xl")
        Path("xl/model_index.json").write_text(json.dumps({"_class_name": "StableDiffusionXLPipeline", "text_encoder": ["transformers", "CLIPTextModel"]}))
        with mock.patch("huggingface_hub.snapshot_download", return_value=os.path.abspath("xl")) as download, \
                mock.patch("huggingface_hub.model_info", side_effect=OSError), \
                mock.patch("huggingface_hub.try_to_load_from_cache", lambda _, name: f"xl/{name}" if download.called else None):
            for model in ("xl", "someone/xl"):
                self.assertRaisesRegex(orw.TuneError, "StableDiffusionXLPipeline.*FluxPipeline", orw.tune, model, "brightness", prompts=PROMPTS)
        self.assertTrue(all(name.endswith(".json") for call in download.call_args_list for name in call.kwargs["allow_patterns"]))

    def test_named_conditions(self) -> None:
        flow = orw.Flow(torch.nn.Linear(1, 1), 1, conditions=["a", "b", "c"], forward=lambda _, t, x, labels: labels)
        chosen = with_prompts(flow, ["c", "a"])
        self.assertEqual(chosen.predict(torch.zeros(2), torch.zeros(2, 1), torch.arange(2), flow.like()).tolist(), [2, 0])
        self.assertRaisesRegex(orw.TuneError, "'d'.*'a', 'b', 'c'", orw.tune, flow, "brightness", prompts=["d"])


unittest.main()
