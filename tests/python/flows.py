"""Networks of PyTorch under orw.tune and on the command line. Run by flows.t."""
import copy
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

import numpy as np
import torch
from peft import LoraConfig, get_peft_model
from torch import nn
from torch._subclasses import FakeTensorMode

import orw
from orw.caller import Caller
from orw.inputs import FLOW, write_flow
from orw.served_flow import ServedFlow

ORW = os.environ["ORW"]
TINY = {"finetune.batch": 16, "finetune.minibatch": 8, "finetune.rounds": 3, "finetune.updates_per_round": 2, "evaluate.count": 8, "solver.steps": 2,
        "weight.base_samples": 16, "parallel.shards": 2}
SOURCE = """import os, orw, torch
class Network(torch.nn.Linear):
    def forward(self, t, x):
        if torch.is_grad_enabled() and os.path.exists("crash") and os.path.exists("file/tune/runs/orw-alpha0.5-seed1/checkpoint.h5"):
            os.abort()
        return super().forward(torch.cat([x, t[:, None]], 1)).tanh()
def flow():
    network = Network(4, 3)
    network.bias.requires_grad_(False).fill_(0.5)
    return orw.Flow(network, 3)
def reward(x):
    return x[:, 0]
"""


class Gaussian(nn.Module):
    """The exact flow to N(mean, 0.5^2), which `form` turns into what another kind of network would return."""

    def __init__(self, form=lambda t, x, v: v):
        super().__init__()
        self.mean, self.form = nn.Parameter(torch.tensor([[3.0, -20.0, 0.0], [1.0, 2.0, 3.0]])), form

    def forward(self, t, x, shift=0):
        t, mean = t[:, None, None], self.mean + shift
        return self.form(t, x, mean + (t / 4 - (1 - t)) / (t * t / 4 + (1 - t) ** 2) * (x - t * mean))


def command(flow, *words):
    """`orw WORDS`, in which MODEL stands for the flow."""
    with Caller({FLOW: ServedFlow(flow)}, None, True) as caller:
        return orw.program.Program.find().run([word.replace("MODEL", write_flow(Path("."))) for word in words], True, caller)


def draw(flow, *options):
    command(flow, "sample", "MODEL", "drawn.npy", "--count=6", "--solver=midpoint", "--steps=50", *options)
    return np.load("drawn.npy")


def tune(flow, reward=lambda x: x.reshape(len(x), -1)[:, 0], settings=(), **options):
    return orw.tune(flow, reward, **{"out": "out", "jobs": 1, "quiet": True, **options}, settings={**TINY, **dict(settings)})


class Flows(unittest.TestCase):
    def setUp(self):
        torch.manual_seed(0)

    def test_each_convention_draws_the_same(self):
        network = Gaussian()
        noise = (draw(orw.Flow(network, (2, 3))) - network.mean.detach().numpy()) / 0.5
        self.assertTrue(0.6 < noise.std() < 1.4 and abs(noise.mean()) < 0.6, noise)
        expected = network.mean.detach().numpy() + 0.5 * noise
        for flow in (orw.Flow(network, (2, 3), noise_at=1, time_scale=1000, forward=lambda network, t, x: -network(1 - t / 1000, x)),
                     orw.Flow(Gaussian(lambda t, x, v: x + (1 - t) * v), (2, 3), predicts="sample"),
                     orw.Flow(Gaussian(lambda t, x, v: x - t * v), (2, 3), predicts="noise")):
            np.testing.assert_allclose(draw(flow), expected, atol=0.03)
        conditioned = orw.Flow(network, (2, 3), conditions={"low": torch.zeros(2, 3), "high": torch.ones(2, 3)}, decoder=lambda x: 2 * x[:, 0])
        np.testing.assert_allclose(draw(conditioned, "--prompt=high"), 2 * (expected[:, 0] + 1), atol=0.03)

    def test_any_ranks_and_the_caller_itself_give_the_same_bits(self):
        layers = nn.Sequential(nn.Linear(4, 8), nn.SiLU(), nn.Linear(8, 3))
        network = get_peft_model(layers, LoraConfig(r=2, target_modules=["0", "2"]))
        before = copy.deepcopy(network.state_dict())
        flow = orw.Flow(network, 3, forward=lambda network, t, x: network(torch.cat([x, t[:, None]], 1)))
        first, *others = (tune(flow, out=f"bits{i}", **options).state_dict() for i, options in enumerate(({}, {"jobs": 2}, {"fork": False})))
        for other in others:
            torch.testing.assert_close(other, first, rtol=0, atol=0)
        torch.testing.assert_close(network.state_dict(), before, rtol=0, atol=0)
        self.assertTrue(network.training and all(parameter.grad is None for parameter in network.parameters()))
        self.assertEqual({name for name in first if not first[name].equal(before[name])}, {name for name in first if "lora_" in name})

    def test_muon_moves_matrices_and_adam_the_rest(self):
        """Adam's first step is the rate in every entry. Muon's has singular values of 0.68 to 1.21 times 0.2 sqrt(columns) times the rate."""
        network = nn.ModuleDict({"table": nn.Embedding(16, 16), "layer": nn.Conv1d(16, 16, 2), "other": nn.Linear(32, 16)})
        flow = orw.Flow(network, 16, forward=lambda own, t, x: own.layer(torch.stack([x @ own.table.weight, x.sin()], 2))[..., 0]
                        + own.other(torch.cat([x, x.cos()], 1)))
        settings = {"finetune.optimiser": "muon", "finetune.rate": 0.01, "finetune.warmup": 0, "finetune.final_share": 1, "finetune.rounds": 1,
                    "finetune.updates_per_round": 1, "finetune.batch": 128, "finetune.minibatch": 128, "weight.best_of": 0, "behaviour.ema": 0}
        one, two = (tune(flow, settings=settings, out=f"muon{jobs}", jobs=jobs).state_dict() for jobs in (1, 2))
        torch.testing.assert_close(two, one, rtol=0, atol=0)
        steps = {name: (value - network.state_dict()[name]) / 0.01 for name, value in one.items()}
        for name in ("layer.weight", "other.weight"):
            np.testing.assert_allclose(torch.linalg.svdvals(steps.pop(name).flatten(1)) / (0.2 * 32**0.5), 0.95, atol=0.28)
        for step in steps.values():
            np.testing.assert_allclose(step.abs().median(), 1, atol=0.01)

    def test_bfloat16_learns(self):
        network = Gaussian().bfloat16()
        settings = {"finetune.rate": 0.05, "finetune.warmup": 0, "finetune.batch": 64, "finetune.minibatch": 64, "finetune.updates_per_round": 8,
                    "behaviour.ema": 0}
        result = tune(orw.Flow(network, (2, 3)), lambda x: x[:, 0, 2], settings, out="half")
        self.assertEqual(result.state_dict()["mean"].dtype, torch.bfloat16)
        self.assertGreater(result.state_dict()["mean"][0, 2], 0.2)
        self.assertEqual(result.sample(5).shape, (5, 2, 3))

    def test_autocast_sees_new_weights(self):
        flow = orw.Flow(nn.Linear(3, 3), 3, forward=lambda network, t, x: network(x))
        with torch.autocast("cpu"):
            tune(flow, settings={"finetune.rate": 0.05, "finetune.warmup": 0, "weight.base_ess": 0}, out="autocast")
        self.assertGreater(orw.runs("autocast", "metrics")["loss_w2"].iloc[-1], 0)

    def test_inputs_go_to_the_networks_device(self):
        with FakeTensorMode():
            flow = orw.Flow(nn.Bilinear(3, 2, 3, device="meta", dtype=torch.float16), 3, conditions={"a": torch.ones(2)},
                            forward=lambda network, t, x, condition: network(x * t[:, None], condition))
            found = flow.predict(torch.ones(4, device="meta"), torch.ones(4, 3, device="meta"), torch.zeros(4, dtype=torch.long), flow.like())
        self.assertEqual((found.device.type, found.dtype), ("meta", torch.float16))

    def test_mistakes(self):
        def flow(forward, network=None):
            return orw.Flow(network or nn.Linear(3, 3), 3, forward=forward)

        for words, wrong in ((r"shape \(2, 1\).*\(2, 3\)", flow(lambda network, t, x: network(x)[:, :1])),
                             ("NaN", flow(lambda network, t, x: network(x) * torch.nan)),
                             ("rest of the batch", flow(lambda network, t, x: network(x - x.mean(0)))),
                             ("complex", flow(lambda network, t, x: network(x + 0j).real, nn.Linear(3, 3, dtype=torch.cfloat))),
                             ("random", flow(lambda network, t, x: network(x) + torch.rand(3))),
                             (r"Dropout.*eval\(\)", flow(lambda network, t, x: network(x), nn.Sequential(nn.Linear(3, 3), nn.Dropout()))),
                             ("requires a gradient", flow(lambda network, t, x: network(x), nn.Linear(3, 3).requires_grad_(False))),
                             ("no gradient", flow(lambda network, t, x: network(x).detach())),
                             ("ZeroDivisionError at line", flow(lambda network, t, x: network(x) if len(x) == 2 else 1 / 0))):
            self.assertRaisesRegex(orw.TuneError, words, tune, wrong, out="wrong")
        self.assertFalse(Path("wrong/tune").exists())

    def test_a_file_on_the_command_line(self):
        def run(*words):
            return subprocess.run([ORW, *words], capture_output=True, text=True, env={**os.environ, "ORW_PYTHON": sys.executable})

        def tune_file():
            return run("tune", "mine.py", "mine.py", "--out=file", "--jobs=1", "--alpha=0.5", "--set=checkpoint.rounds=1",
                       f"--set=python.interpreter={sys.executable}", *(f"--set={key}={value}" for key, value in TINY.items()))

        Path("mine.py").write_text(SOURCE)
        Path("crash").touch()
        crashed = tune_file()
        self.assertRegex(crashed.stderr, r"\Aengine: PyTorch")
        self.assertRegex(f"{crashed.returncode} {crashed.stderr.splitlines()[-1]}", "^2 orw: error: .*mine.py.*signal 6")
        Path("crash").unlink()
        self.assertIn("goes on at round", tune_file().stderr)
        torch.manual_seed(0)
        namespace = {"__name__": "mine"}
        exec(SOURCE, namespace)
        whole = tune(flow := namespace["flow"](), namespace["reward"], out="whole", alpha=0.5)
        torch.testing.assert_close(flow.state_dict("file/policy.h5"), whole.state_dict(), rtol=0, atol=0)

        self.assertRegex(run("sample", "file/policy.h5", "x.npy").stderr, "--flow")
        Path("mine.py").write_text(SOURCE.replace("0.5)", "0.25)"))
        self.assertRegex(run("sample", "file/policy.h5", "x.npy", "--flow=mine.py").stderr, "other frozen weights")
        Path("mine.py").write_text(SOURCE.replace("tanh", "sin"))
        self.assertFalse(re.search("main.*complete", run("run", "file/tune.conf", "--out=file", "--plan").stdout))


unittest.main()
