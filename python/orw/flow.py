"""A network of PyTorch as a flow that orw can tune (docs/pytorch.md)."""
from __future__ import annotations

import contextlib
import math
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from .files import open_sealed, text

if TYPE_CHECKING:  # the package does not need PyTorch
    from torch import Tensor
    from torch.nn import Module

ALIGNMENT = 16  # floats. Every parameter begins a cache line, as PyTorch's own tensors do.


def unwrapped(found: Any) -> Any:
    """The tensor in what a model of diffusers returns."""
    return found.sample if hasattr(found, "sample") else found[0] if isinstance(found, (tuple, list)) and found else found


def mapped(function: Callable[..., Any], *trees: Any) -> Any:
    """Applies the function to the tensors in the same place of tuples and dictionaries."""
    if isinstance(trees[0], Mapping):
        return {key: mapped(function, *(tree[key] for tree in trees)) for key in trees[0]}
    if isinstance(trees[0], (tuple, list)):
        return tuple(mapped(function, *parts) for parts in zip(*trees))
    return function(*trees)


class Flow:
    """`network(t, x)` is the velocity at x[B, *shape] and t[B], which goes from 0 (standard normal noise) to 1. Its parameters that require a
    gradient are trained, and the network itself is left as it is.

    order       "xt" for network(x, t)
    noise_at    1 if the network's time runs from the sample at 0 to the noise at 1, and its velocity points that way
    time_scale  what the network's t is multiplied by, such as 1000
    predicts    "noise" or "sample" in place of the velocity, on the same straight path
    scheduler   one of diffusers, for a diffusion model: it says what the network predicts, and t is its step, which need not be whole
    conditions  a third argument: a number of class labels, the classes' names, or a dictionary from names to tensors of one sample
    decoder     a function from what the flow draws to samples
    pictures    samples are [C, H, W] from -1 to 1, and rewards, judges and files treat them as pictures
    forward     forward(network, t, x[, condition]), for any other way to call the network
    shift       of the solver's times towards noise, as in Stable Diffusion 3
    """

    def __init__(self, network: Module, shape: int | Sequence[int], *, order: str = "tx", noise_at: int = 0, time_scale: float = 1,
                 predicts: str = "velocity", scheduler: Any = None, conditions: int | Sequence[str] | Mapping[str, Any] | None = None,
                 decoder: Callable[[Tensor], Any] | None = None, pictures: bool = False, forward: Callable[..., Any] | None = None,
                 shift: float = 1) -> None:
        import torch

        if not isinstance(network, torch.nn.Module):
            raise TypeError(f"network: found {type(network).__name__}, expected a torch.nn.Module")
        for name, value, choices in (("order", order, ("tx", "xt")), ("noise_at", noise_at, (0, 1)), ("predicts", predicts, ("velocity", "noise", "sample"))):
            if value not in choices:
                raise ValueError(f"{name}: found {value!r}, expected {' or '.join(map(repr, choices))}")
        if scheduler is not None and (noise_at, time_scale, predicts, shift) != (0, 1, "velocity", 1):
            raise ValueError("scheduler: found with noise_at, time_scale, predicts or shift, expected it alone, since it says all of these")
        self.network, self.order, self.noise_at, self.time_scale, self.predicts = network, order, noise_at, time_scale, predicts
        self.shape = (shape,) if isinstance(shape, int) else tuple(map(int, shape))
        if not self.shape or min(self.shape) < 1:
            raise ValueError(f"shape: found {shape}, expected the positive sizes of one sample")
        self.decoder, self.pictures, self.forward, self.shift = decoder, pictures, forward, shift
        self.schedule = {key: value for key, value in getattr(scheduler, "config", scheduler or {}).items() if not key.startswith("_")}
        self.scheduler_class = type(scheduler).__name__ if hasattr(scheduler, "config") else "DDPMScheduler"
        if self.scheduler_class.startswith("FlowMatch"):
            self.noise_at, self.time_scale, self.shift, self.schedule = 1, self.schedule["num_train_timesteps"], self.schedule.get("shift", 1), {}
        self.names = [] if conditions is None or isinstance(conditions, int) else [str(name) for name in conditions]
        self.count = conditions if isinstance(conditions, int) else len(self.names)
        self.table = mapped(lambda *rows: torch.stack([torch.as_tensor(row) for row in rows]).detach(), *conditions.values()) \
            if isinstance(conditions, Mapping) and conditions else None
        if torch.is_tensor(conditions):
            self.names, self.table = [], conditions.detach()  # type: ignore[union-attr]

    def trained(self) -> dict[str, Tensor]:
        return {name: parameter for name, parameter in self.network.named_parameters() if parameter.requires_grad}

    def layout(self) -> list[int]:
        """Where each trained parameter begins in the engine's flat vector, and last that vector's size."""
        places = [0]
        for parameter in self.trained().values():
            places.append(places[-1] + math.ceil(parameter.numel() / ALIGNMENT) * ALIGNMENT)
        return places

    def split(self, vector: Tensor) -> list[Tensor]:
        return [vector[place : place + parameter.numel()].view(parameter.shape) for place, parameter in zip(self.layout(), self.trained().values())]

    def like(self) -> Tensor:
        """A parameter with the device and the type of the network's input."""
        return next(parameter for parameter in self.network.parameters() if parameter.is_floating_point())

    def modules(self) -> list[Module]:
        """Those of the network and of its decoder."""
        owner: Any = getattr(self.decoder, "__self__", self.decoder)
        return [*self.network.modules(), *(owner.modules() if owner is not None and hasattr(owner, "named_modules") else ())]

    @contextlib.contextmanager
    def evaluating(self) -> Iterator[None]:
        training = [module for module in self.modules() if module.training]
        for module in training:
            module.training = False
        try:
            yield
        finally:
            for module in training:
                module.training = True

    def to(self, device: Any) -> None:
        """Moves the network and the decoder."""
        for module in self.modules():
            module.to(device)

    def predict(self, t: Tensor, x: Tensor, labels: Tensor, like: Tensor) -> Any:
        """What the network predicts at the engine's t, or at a scheduler's step. t and x are float32, on the device of `like`."""
        import torch

        t = (1 - t if self.noise_at else t) * self.time_scale
        # A large time is embedded by sines, and would lose too much in 16 bits.
        t, x = t.to(torch.promote_types(t.dtype, like.dtype) if self.schedule or self.time_scale != 1 else like.dtype), x.to(like.dtype)
        if self.table is None:
            condition = [labels.to(like.device)] if self.count else []
        else:
            condition = [mapped(lambda rows: rows[labels.to(rows.device)].to(like.device, like.dtype if rows.is_floating_point() else None), self.table)]
        pair = (t, x) if self.order == "tx" else (x, t)
        found = unwrapped(self.forward(self.network, t, x, *condition) if self.forward else self.network(*pair, *condition))
        if str(self.schedule.get("variance_type")).startswith("learned") and found.shape[1] == 2 * x.shape[1]:
            return found[:, : x.shape[1]]
        return -found if self.noise_at and self.predicts == "velocity" and torch.is_tensor(found) else found

    def state_dict(self, policy: str | os.PathLike[str]) -> dict[str, Tensor]:
        """The network's own, with the trained parameters of a run's policy.h5 in place of its values."""
        import torch

        with open_sealed(Path(policy).expanduser(), "model") as file:
            kind = text(file["parameters"].attrs["kind"])
            vector = torch.from_numpy(file["parameters/weights"][()]) if kind == "torch" else None
        if vector is None or len(vector) != self.layout()[-1]:
            raise ValueError(f"{policy}: found the weights of another network, expected those of this flow")
        tuned = {id(parameter): values.to(parameter.device, parameter.dtype, copy=True)
                 for parameter, values in zip(self.trained().values(), self.split(vector))}
        state: dict[str, Tensor] = self.network.state_dict(keep_vars=True)
        for name, value in state.items():
            state[name] = tuned.get(id(value), value.detach() if torch.is_tensor(value) else value)
        return state
