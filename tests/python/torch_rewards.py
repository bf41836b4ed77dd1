"""Rewards with networks of PyTorch. Run by caller.t."""
import functools
import os
import unittest
from pathlib import Path
from typing import List, Optional, Union

import PIL.Image
import torch
from diffusers import DDPMPipeline
from transformers import ViTConfig, ViTModel

import orw
from orw.parts import Parts
from orw.worker.errors import PILLOW, TENSOR, Refusal
from orw.worker.serve import refusing_training_mode
from orw.worker.signature import Signature

MODEL = Path(os.environ["ORW_ROOT"], "tests/diffusion/noise")
TINY = dict(jobs=1, quiet=True, settings={"finetune.batch": 4, "finetune.minibatch": 4, "finetune.rounds": 2, "finetune.updates_per_round": 1,
                                          "evaluate.count": 4, "solver.steps": 2, "finetune.blend_until": 0, "reward.timeout": 60})


class Forward(torch.nn.Module):
    def forward(self, images: Optional[torch.Tensor], captions=None): ...


class Call(torch.nn.Module):
    @torch.no_grad()
    def __call__(self, images: Union[List[PIL.Image.Image], torch.Tensor], captions): ...


class Rewards(unittest.TestCase):
    def test_signatures_of_modules(self):
        for module, form in ((Forward(), TENSOR), (Call(), PILLOW), (functools.partial(Forward()), TENSOR), (torch.nn.DataParallel(Forward()), TENSOR)):
            self.assertEqual((Signature(module).image_form(), Signature(module).takes_captions("f", True)), (form, True), module)

    def test_weights_are_parts_in_any_form(self):
        network = torch.nn.utils.parametrizations.spectral_norm(torch.nn.Linear(2, 2))
        reward = functools.partial(print, network, torch.ones(1, 3)[:, 0], torch.nn.LazyLinear(2), torch.ones(2, device="meta"))
        before = Parts(reward).digests
        self.assertEqual(Parts(reward).digests, before)
        network.parametrizations.weight.original.data += 1
        self.assertNotEqual(Parts(reward).digests, before)

    def test_training_mode(self):
        def run(network):
            with refusing_training_mode("f"):
                network(torch.ones(2, 3))

        self.assertRaisesRegex(Refusal, r"BatchNorm1d.*batch.*eval\(\)", run, torch.nn.Sequential(torch.nn.BatchNorm1d(3)))
        self.assertRaisesRegex(Refusal, r"Dropout.*eval\(\)", run, network := torch.nn.Sequential(torch.nn.Dropout()))
        network.eval()[0].train()
        run(network)
        run(torch.nn.Sequential(torch.nn.Linear(3, 1), torch.nn.Dropout(0)))

    def test_a_fork_has_the_callers_network_and_modes(self):
        """The caller has used OpenMP's threads, which the fork then asks for."""
        encoder = ViTModel(ViTConfig(image_size=8, patch_size=4, hidden_size=8, intermediate_size=8, num_hidden_layers=2, num_attention_heads=2)).eval()

        def reward(images: torch.Tensor):
            torch.set_num_threads(2)
            torch.ones(1 << 20).exp()
            return encoder(images, output_hidden_states=True).hidden_states[-2][:, 1, 0].numpy()

        pipeline = DDPMPipeline.from_pretrained(MODEL)
        self.assertRaisesRegex(orw.TuneError, "scheduler", orw.tune, pipeline.unet, reward)
        pipeline.unet = torch.compile(pipeline.unet)
        with torch.no_grad():
            reward(torch.rand(2, 3, 8, 8))
            samples = orw.samples(orw.tune(pipeline, reward, out="hidden", **TINY).folder / "samples.h5")
            expected = reward(torch.from_numpy(samples["images"]).permute(0, 3, 1, 2) / 255)
        torch.testing.assert_close(torch.from_numpy(samples["reward"]).float(), torch.from_numpy(expected), atol=2e-3, rtol=0)


unittest.main()
