"""Five small flows in PyTorch of different architectures and scales, with their data, rewards and a measure of samples that break the data's rule."""
from __future__ import annotations

import functools
import math
import subprocess
import tempfile
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import numpy as np
import orw
import torch
from torch import Tensor, nn


def time_features(t: Tensor) -> Tensor:
    angles = t[:, None] * math.pi * torch.arange(1, 9)
    return torch.cat([angles.sin(), angles.cos()], 1)


class Perceptron(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.layers = nn.Sequential(nn.Linear(18, 128), nn.SiLU(), nn.Linear(128, 128), nn.SiLU(), nn.Linear(128, 128), nn.SiLU(), nn.Linear(128, 2))

    def forward(self, t: Tensor, x: Tensor) -> Tensor:
        return 20 * self.layers(torch.cat([x / (1 + 20 * t[:, None]), time_features(t)], 1))


class Convolutions(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.first, self.last, self.time = nn.Conv1d(2, 32, 5, padding=2), nn.Conv1d(32, 2, 1), nn.Linear(16, 32)
        self.blocks = nn.ModuleList(nn.Sequential(nn.GroupNorm(4, 32), nn.SiLU(), nn.Conv1d(32, 32, 3, padding=d, dilation=d)) for d in (1, 3, 9, 1))

    def forward(self, t: Tensor, x: Tensor) -> Tensor:
        h = self.first(x) + self.time(time_features(t))[..., None]
        for block in self.blocks:
            h = h + block(h)
        return self.last(h)


class Transformer(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.first, self.last, self.time, self.place = nn.Linear(2, 48), nn.Linear(48, 2), nn.Linear(16, 48), nn.Parameter(torch.randn(5, 48))
        self.blocks = nn.Sequential(*(nn.TransformerEncoderLayer(48, 2, 96, 0, batch_first=True, norm_first=True) for _ in range(2)))

    def forward(self, t: Tensor, x: Tensor) -> Tensor:
        return self.last(self.blocks(self.first(x) + self.place + self.time(time_features(t))[:, None]))


def torchcfm(name: str) -> nn.Module:
    from torchcfm.models import MLP
    from torchcfm.models.unet import UNetModel

    return MLP(2, time_varying=True) if name == "mlp" else UNetModel((1, 8, 8), 32, 1, channel_mult=(1, 1), attention_resolutions="1")


def ring(count: int) -> Tensor:
    angle = 2 * math.pi * torch.rand(count)
    return (40 + torch.randn(count, 1)) * torch.stack([angle.cos(), angle.sin()], 1)


def waves(count: int) -> Tensor:
    angle = 2 * math.pi * (torch.rand(count, 1) + (0.5 + 2 * torch.rand(count, 1)) * torch.linspace(0, 1, 24))
    return (0.5 + torch.rand(count, 1, 1)) * torch.stack([angle.cos(), angle.sin()], 1)


def chains(count: int) -> Tensor:
    angle = (torch.cat([2 * math.pi * torch.rand(count, 1), 0.9 * torch.randn(count, 3)], 1)).cumsum(1)
    points = torch.cat([torch.zeros(count, 1, 2), 0.3 * torch.stack([angle.cos(), angle.sin()], 2).cumsum(1)], 1)
    return points - points.mean(1, keepdim=True)


def moons(count: int) -> Tensor:
    angle, lower = math.pi * torch.rand(count), torch.rand(count, 1) < 0.5
    arc = torch.stack([angle.cos(), angle.sin()], 1)
    return 3 * torch.where(lower, torch.tensor([1, 0.5]) - arc, arc) - 1 + 0.2 * torch.randn(count, 2)


@functools.cache
def all_digits() -> Tensor:
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([orw.program.Program.find().path, "export", "--images", f"{folder}/x.npy", "mnist:test"], check=True, capture_output=True)
        return nn.functional.avg_pool2d(torch.from_numpy(np.load(f"{folder}/x.npy")).permute(0, 3, 1, 2)[..., 2:26, 2:26] / 127.5 - 1, 3)


def digits(count: int) -> Tensor:
    return all_digits()[torch.randint(len(all_digits()), (count,))]


def distance_to(data: Callable[[int], Tensor]) -> Callable[[Tensor], Tensor]:
    return lambda x: torch.cdist(x.flatten(1), data(20000).flatten(1)).min(1).values


@dataclass
class Case:
    network: Callable[[], nn.Module]
    data: Callable[[int], Tensor]
    violation: Callable[[Tensor], Tensor]  # of the data's rule, by each sample
    rewards: dict[str, Callable[[Tensor], Tensor]]  # the defaults were chosen without the last
    updates: int = 3000
    options: dict[str, Any] = field(default_factory=dict)
    steps: int = 12  # of the midpoint rule, for the samples that are measured

    def flow(self, file: Path) -> orw.Flow:
        """Trains it, unless the file has its weights."""
        torch.manual_seed(0)
        network = self.network()
        flow = orw.Flow(network, self.data(1).shape[1:], **self.options)
        if not file.exists():
            optimiser = torch.optim.Adam(network.parameters())
            schedule = torch.optim.lr_scheduler.OneCycleLR(optimiser, 3e-3, total_steps=self.updates, pct_start=0.05)
            for _ in range(self.updates):
                x1 = self.data(256 if self.data in (ring, moons) else 64)
                x0, t = torch.randn_like(x1), torch.rand(len(x1))
                optimiser.zero_grad()
                (flow.predict(t, x0.lerp(x1, t.view(-1, *[1] * (x1.ndim - 1))), t, flow.like()) - (x1 - x0)).square().mean().backward()
                optimiser.step()
                schedule.step()
            torch.save(network.state_dict(), file)
        network.load_state_dict(torch.load(file))
        network.eval()
        return flow


CASES = {
    "ring": Case(Perceptron, ring, lambda x: (x.norm(dim=1) - 40).abs(),
                 {"east": lambda x: x[:, 0] / x.norm(dim=1), "diagonals": lambda x: x.prod(1) / x.square().sum(1),
                  "three": lambda x: (3 * x[:, 1].atan2(x[:, 0])).sin(),
                  "pair": lambda x: -torch.cdist(x, torch.tensor([[0.0, 40.0], [-40.0, 0.0]])).min(1).values}, steps=64),
    "waves": Case(Convolutions, waves, lambda x: x.norm(dim=1).std(1) / x.norm(dim=1).mean(1),
                  {"high": lambda x: x[:, 0].mean(1), "early": lambda x: x[:, 1, :4].mean(1)}),
    "chains": Case(Transformer, chains, lambda x: (x.diff(dim=1).norm(dim=2) - 0.3).abs().mean(1),
                   {"long": lambda x: (x[:, -1] - x[:, 0]).norm(dim=1), "rising": lambda x: x[:, -1, 1] - x[:, 0, 1]}),
    "moons": Case(lambda: torchcfm("mlp"), moons, distance_to(lambda count: moons(count // 20)),
                  {"near": lambda x: -(x - torch.tensor([2.0, -2.0])).norm(dim=1), "middle": lambda x: -(x[:, 0] - 0.5).abs()},
                  8000, {"forward": lambda network, t, x: network(torch.cat([x, t[:, None]], 1))}),
    "digits": Case(lambda: torchcfm("unet"), digits, distance_to(digits),
                   {"symmetric": lambda x: -(x - x.flip(3)).abs().mean((1, 2, 3)), "upper": lambda x: x[..., :4, :].mean((1, 2, 3)) - x.mean((1, 2, 3))}, 1200),
}
