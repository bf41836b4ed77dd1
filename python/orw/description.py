"""Tries a flow on a few samples, and describes it to the engine (src/model/torch/torch.c)."""
from __future__ import annotations

import contextlib
import json
import math
from collections.abc import Iterator
from typing import Any

import torch
import xxhash

from .flow import Flow, unwrapped
from .parts import Parts, bytes_of, digest, has_numbers
from .prompts import MOST_BYTES
from .worker.errors import Refusal

SCHEDULE_KEYS = ("num_train_timesteps", "beta_schedule", "beta_start", "beta_end", "prediction_type", "rescale_betas_zero_snr", "variance_type", "clip_sample")
BAR = "\x1f"  # stands for a | within a name (src/data/classes.c)
TRIED = 2  # samples


def checked(found: Any, who: str, shape: tuple[int, ...] | None) -> Any:
    if not torch.is_tensor(found) or found.ndim < 1 or len(found) != TRIED or shape and tuple(found.shape[1:]) != shape:
        what = f"shape {tuple(found.shape)}" if torch.is_tensor(found) else f"a {type(found).__name__}"
        raise Refusal(f"{who} returned {what} for {TRIED} samples, expected " + (f"a tensor of shape {(TRIED, *shape)}" if shape else "a tensor of as many"))
    if not found.isfinite().all():
        raise Refusal(f"{who} returned NaN or an infinity for standard normal noise, expected finite numbers")
    return found


def differ(one: Any, other: Any) -> bool:
    """By more than kernels do that add in any order."""
    return bool((one - other).abs().max() > max(1e-4, 8 * torch.finfo(one.dtype).eps) * one.abs().max())


@contextlib.contextmanager
def counting_operations(flow: Flow) -> Iterator[list[int]]:
    """Two for each use of a weight of a layer. That leaves out attention, and whatever is called as a function."""
    counts: list[int] = []

    def count(layer: Any, _: object, output: Any) -> None:
        counts.append(2 * layer.weight.numel() * output.numel() // getattr(layer, "out_channels", output.shape[-1]))

    with contextlib.ExitStack() as hooks:
        for layer in flow.network.modules():
            if isinstance(layer, (torch.nn.Linear, torch.nn.modules.conv._ConvNd)):
                hooks.enter_context(layer.register_forward_hook(count))
        yield counts


def try_flow(flow: Flow) -> tuple[tuple[int, ...], int]:
    """Returns the shape of a sample, and the operations of the products in a pass of one."""
    like, generator = flow.like(), torch.Generator().manual_seed(0)
    x = torch.randn(TRIED, *flow.shape, generator=generator).to(like.device)
    t = (torch.tensor([0.3, 0.6]) * flow.schedule.get("num_train_timesteps", 1)).to(like.device)
    labels = torch.arange(TRIED) % max(1, flow.count)
    modules: Any = torch.nn.modules
    for module in flow.modules():
        if module.training and (isinstance(module, modules.batchnorm._BatchNorm) or isinstance(module, modules.dropout._DropoutNd) and module.p > 0):
            raise Refusal(f"the network has {type(module).__name__} in training mode, expected a call of its eval()")
    with torch.no_grad(), flow.evaluating():
        first = checked(flow.predict(t, x, labels, like), "the network", flow.shape)
        with counting_operations(flow) as counts:
            second = flow.predict(t, x, labels, like)
        if differ(first, second):
            raise Refusal("the network gives two results for one input, expected no random numbers in it")
        if differ(first[0], flow.predict(t, torch.stack([x[0], 1 - x[1]]), labels, like)[0]):
            raise Refusal("the network's result for a sample depends on the rest of the batch, expected a function of each sample alone")
        shape = tuple(checked(unwrapped(flow.decoder(x.to(like.dtype))), "the decoder", None).shape[1:]) if flow.decoder else flow.shape
    return shape or (1,), sum(counts) // TRIED


def digest_of_weights(network: Any) -> str:
    """Of the frozen ones, and of the shapes of all."""
    total, trained = xxhash.xxh64(), {id(parameter) for parameter in network.parameters() if parameter.requires_grad}
    for value in network.state_dict(keep_vars=True).values():
        if torch.is_tensor(value):
            total.update(repr((tuple(value.shape), id(value) in trained)).encode())
            total.update(b"" if id(value) in trained or not has_numbers(value) else bytes_of(value))
    return str(total.hexdigest())


def tensors_of(flow: Flow) -> str:
    """Each trained parameter's place, size and first two sides, for Muon. An embedding is no linear map, so it counts as a vector."""
    tables = {id(module.weight) for module in flow.network.modules() if isinstance(module, (torch.nn.Embedding, torch.nn.EmbeddingBag))}
    sides = [one.shape[:2] if one.ndim > 1 and id(one) not in tables else (one.numel(), 1) for one in flow.trained().values()]
    return " ".join(f"{place},{one.numel()},{outputs},{inputs}" for place, one, (outputs, inputs) in zip(flow.layout(), flow.trained().values(), sides))


def dimensions(shape: tuple[int, ...], pictures: bool, names: tuple[str, str, str]) -> dict[str, object]:
    """The engine has pictures as [H, W, C], and anything else as a vector."""
    if pictures and (len(shape) != 3 or shape[0] > 4 or shape[1] * shape[2] == 1):
        raise Refusal(f"pictures: found samples of shape {shape}, expected [channels, height, width]")
    return dict(zip(names, (shape[1], shape[2], shape[0]) if pictures else (1, 1, math.prod(shape))))


def schedule_of(flow: Flow) -> dict[str, object]:
    if not flow.schedule:
        return {"shift": flow.shift, **({} if flow.predicts == "velocity" else {"straight_prediction": flow.predicts})}
    if "beta_schedule" not in flow.schedule or flow.schedule.get("trained_betas") is not None:
        raise Refusal(f"scheduler: found {flow.scheduler_class} without a beta_schedule, expected one like DDPMScheduler or FlowMatchEulerDiscreteScheduler")
    keys = {key: str(value).lower() for key in SCHEDULE_KEYS if (value := flow.schedule.get(key)) is not None}
    return {"clip_sample": "false", **keys, "about.scheduler": json.dumps({"_class_name": flow.scheduler_class, **flow.schedule}, default=str)}


def describe(flow: Flow, device: Any = None) -> dict[str, object]:
    """A flow on the CPU moves to `device`."""
    if not flow.trained():
        raise Refusal("no parameter of the network requires a gradient, expected those that are to be trained")
    if flow.layout()[-1] >= 1 << 31:
        raise Refusal(f"found {flow.layout()[-1]} parameters that require a gradient, expected fewer than 2^31; PEFT's adapters need far fewer")
    if len("|".join(flow.names).encode()) > MOST_BYTES:
        raise Refusal(f"conditions: expected names of at most {MOST_BYTES} bytes in all")
    if any(parameter.is_complex() for parameter in flow.trained().values()):
        raise Refusal("found complex parameters that require a gradient, expected real ones, such as torch.view_as_real makes")
    if device and flow.like().device.type == "cpu":
        flow.to(device)
    shape, operations = try_flow(flow)
    with flow.evaluating():
        parts = Parts(flow.fingerprint() if hasattr(flow, "fingerprint") else flow)  # after a pass, which may fill caches
    return {
        "kind": "torch",
        **dimensions(flow.shape, flow.pictures and not flow.decoder, ("height", "width", "in_channels")),
        **(dimensions(shape, flow.pictures, ("decoded_height", "decoded_width", "decoded_channels")) if flow.decoder else {}),
        **({} if flow.pictures else {"sample_shape": ",".join(map(str, shape))}),
        **schedule_of(flow),
        "parameters": flow.layout()[-1],
        "tensors": tensors_of(flow),
        "num_classes": flow.count,
        "frozen": digest_of_weights(flow.network),
        "code": digest(parts.digests, parts.variables),
        "about.torch": f"PyTorch {torch.__version__} on {flow.like().device}",
        "about.torch.operations": operations,
        **({"about.torch.lora": "true"} if hasattr(flow, "save_lora_weights") else {}),
        **({"about.data.conditioned": "always"} if flow.count else {}),
        **({"about.data.classes": "|".join(name.replace("|", BAR) for name in flow.names)} if flow.names else {}),
    }
