#!/usr/bin/env python3
"""Trains a small flow of points on a ring, and tunes it towards the east. `orw tune tune_network.py tune_network.py --out DIR` does the same."""
from __future__ import annotations

import orw
import torch
from torch import Tensor, nn


class Network(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.layers = nn.Sequential(nn.Linear(3, 64), nn.SiLU(), nn.Linear(64, 64), nn.SiLU(), nn.Linear(64, 64), nn.SiLU(), nn.Linear(64, 2))

    def forward(self, t: Tensor, x: Tensor) -> Tensor:
        return self.layers(torch.cat([x, t[:, None]], 1))


def flow() -> orw.Flow:
    """Your own would load its weights here."""
    torch.manual_seed(0)
    network = Network()
    optimiser = torch.optim.Adam(network.parameters(), 5e-3)
    for _ in range(1000):
        noise, t = torch.randn(256, 2), torch.rand(256)
        ring = 3 * nn.functional.normalize(torch.randn(256, 2))
        optimiser.zero_grad()
        (network(t, noise.lerp(ring, t[:, None])) - (ring - noise)).square().mean().backward()
        optimiser.step()
    return orw.Flow(network, shape=(2,))


def reward(points: Tensor) -> Tensor:
    return points[:, 0] / points.norm(dim=1)


if __name__ == "__main__":
    mine = flow()
    result = orw.tune(mine, reward, out="results/ring")
    mine.network.load_state_dict(result.state_dict())
    print(result.sample(4))
