"""Text-to-image pipelines of diffusers as flows that train LoRA (docs/pipelines.md)."""
from __future__ import annotations

import copy
import importlib.util
import inspect
import math
import numbers
import os
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import torch
from torch import Tensor

from .description import digest_of_weights
from .flow import Flow
from .hub import index_of
from .inputs import replacing
from .prompts import NO_PROMPTS, clean, with_prompts
from .worker.errors import Refusal

ATTENTION = ["to_q", "to_k", "to_v", "to_out.0", "add_q_proj", "add_k_proj", "add_v_proj", "to_add_out"]  # the layers that get LoRA

# ---------------------------------------------------------------- adapters


class Adapter:
    """What a pipeline's __call__ does around its network. Another pipeline needs a subclass and a line in ADAPTERS."""

    network = "transformer"  # the component that is trained
    patch = 1  # latents along a side of one token

    def __init__(self, pipeline: Any, height: int | None, width: int | None, guidance: float) -> None:
        self.pipeline, self.guidance, self.config = pipeline, guidance, getattr(pipeline, self.network).config
        self.scale = pipeline.vae_scale_factor
        usual = getattr(pipeline, "default_sample_size", None) or self.config.sample_size
        rows, columns = (usual, usual) if isinstance(usual, int) else usual
        self.height, self.width = height or rows * self.scale, width or columns * self.scale
        if self.height % (step := self.scale * self.patch) or self.width % step:
            raise Refusal(f"height, width: found {self.height} and {self.width}, expected multiples of {step}")

    def shape(self) -> tuple[int, ...]:
        """Of the pipeline's `latents` for one picture."""
        return self.config.in_channels, self.height // self.scale, self.width // self.scale

    def schedule(self) -> dict[str, Any]:
        """Options of Flow. These are for flow matching, whose shift may depend on the number of tokens."""
        from diffusers.pipelines.flux.pipeline_flux import calculate_shift

        config = self.pipeline.scheduler.config
        shift = config.get("flow_shift" if config.get("use_flow_sigmas") else "shift", 1)
        if config.get("use_dynamic_shifting"):
            mu = calculate_shift(math.prod(self.shape()) // self.config.in_channels // self.config.patch_size ** 2,
                                 *(config[key] for key in ("base_image_seq_len", "max_image_seq_len", "base_shift", "max_shift")))
            shift = mu if config.get("time_shift_type") == "linear" else math.exp(mu)
        return {"noise_at": 1, "time_scale": config.num_train_timesteps, "shift": shift}

    def encode(self, prompt: str) -> tuple[Tensor, ...]:
        """A batch of one."""
        raise NotImplementedError

    def predict(self, network: Any, t: Tensor, x: Tensor, text: tuple[Tensor, ...]) -> Any:
        raise NotImplementedError

    def is_guided(self) -> bool:
        """Whether the pipeline makes a second pass for the empty prompt."""
        return self.guidance > 1

    def decode(self, x: Tensor) -> Any:
        vae = self.pipeline.vae
        return vae.decode((x / vae.config.scaling_factor + (vae.config.get("shift_factor") or 0)).to(vae.device, vae.dtype)).sample


class StableDiffusion(Adapter):
    network = "unet"

    def schedule(self) -> dict[str, Any]:
        if self.config.time_cond_proj_dim:
            raise Refusal("found a latent consistency model, expected a diffusion model")
        return {"scheduler": self.pipeline.scheduler}

    def encode(self, prompt: str) -> tuple[Tensor, ...]:
        return (self.pipeline.encode_prompt(prompt, self.pipeline.text_encoder.device, 1, False)[0],)

    def predict(self, network: Any, t: Tensor, x: Tensor, text: tuple[Tensor, ...]) -> Any:
        return network(x, t, encoder_hidden_states=text[0]).sample


class StableDiffusion3(Adapter):
    patch = property(lambda self: self.config.patch_size)  # type: ignore[assignment]

    def encode(self, prompt: str) -> tuple[Tensor, ...]:
        tokens, _, pooled, _ = self.pipeline.encode_prompt(prompt, None, None, do_classifier_free_guidance=False)
        return tokens, pooled

    def predict(self, network: Any, t: Tensor, x: Tensor, text: tuple[Tensor, ...]) -> Any:
        return network(x, timestep=t, encoder_hidden_states=text[0], pooled_projections=text[1]).sample


class Flux(Adapter):
    patch = 2

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.latents, self.places = self.pipeline.prepare_latents(1, self.config.in_channels // 4, self.height, self.width, torch.float32,
                                                                  torch.device("cpu"), torch.Generator())

    def shape(self) -> tuple[int, ...]:
        return tuple(self.latents.shape[1:])

    def encode(self, prompt: str) -> tuple[Tensor, ...]:
        return tuple(self.pipeline.encode_prompt(prompt, None)[:2])

    def is_guided(self) -> bool:
        return False  # the network takes the scale as an input

    def predict(self, network: Any, t: Tensor, x: Tensor, text: tuple[Tensor, ...]) -> Any:
        return network(x, timestep=t / 1000, guidance=torch.full_like(t, self.guidance) if self.config.guidance_embeds else None,
                       encoder_hidden_states=text[0], pooled_projections=text[1], txt_ids=x.new_zeros(text[0].shape[1], 3), img_ids=self.places.to(x)).sample

    def decode(self, x: Tensor) -> Any:
        return super().decode(self.pipeline._unpack_latents(x, self.height, self.width, self.scale))


ADAPTERS = {"StableDiffusionPipeline": StableDiffusion, "StableDiffusion3Pipeline": StableDiffusion3, "FluxPipeline": Flux}

# ---------------------------------------------------------------- pipelines


def adapter_of(pipeline: Any) -> type[Adapter]:
    """No weights are read or downloaded for this."""
    kind = str(index_of(os.path.expanduser(pipeline), fetch=True).get("_class_name")) if isinstance(pipeline, (str, os.PathLike)) else type(pipeline).__name__
    if kind not in ADAPTERS:
        raise Refusal(f"found a {kind}, expected a {', a '.join(ADAPTERS)}, or a pipeline with a UNet2DModel")
    if missing := [name for name in ("diffusers", "transformers", "peft") if not importlib.util.find_spec(name)]:
        raise Refusal(f"found no {' or '.join(missing)} in {sys.executable}; expected `pip install {' '.join(missing)}`")
    return ADAPTERS[kind]


def accelerator() -> Any:
    return torch.accelerator.current_accelerator() if hasattr(torch, "accelerator") and torch.accelerator.is_available() else None


def open_pipeline(name: str) -> Any:
    """From a folder or the Hub, on the GPU if there is one."""
    from diffusers import DiffusionPipeline

    device = accelerator()
    try:
        return DiffusionPipeline.from_pretrained(name, dtype=torch.bfloat16 if device else torch.float32).to(device)
    except (OSError, ValueError) as error:
        raise Refusal(f"diffusers cannot load this pipeline: {' '.join(str(error).split()):.400}") from error


def networks_of(pipeline: Any) -> dict[str, Any]:
    return {name: part for name, part in pipeline.components.items() if isinstance(part, torch.nn.Module)}


def borrow(pipeline: Any) -> Any:
    """A copy in evaluation mode, which shares only the memory of the weights."""
    shared: dict[int, object] = {}
    for network in networks_of(pipeline).values():
        shared.update({id(buffer): buffer for buffer in network.buffers()})
        shared.update({id(parameter): copy.copy(parameter).requires_grad_(False) for parameter in network.parameters()})
    borrowed = copy.deepcopy(pipeline, shared)
    for name, network in networks_of(borrowed).items():
        setattr(borrowed, name, getattr(network, "_orig_mod", network).eval())  # without torch.compile
    return borrowed


def check_options(guidance: object, **counts: object) -> None:
    for name, value in counts.items():
        if value is not None and not (isinstance(value, numbers.Integral) and int(value) > 0):
            raise Refusal(f"{name}: found {value!r}, expected a positive integer")
    if guidance is not None and not (isinstance(guidance, numbers.Real) and 0 <= float(guidance) < math.inf):
        raise Refusal(f"guidance_scale: found {guidance!r}, expected a number of 0 or more")


def check_networks(pipeline: Any) -> None:
    for name, network in networks_of(pipeline).items():
        if getattr(network, "peft_config", None):
            raise Refusal(f"{name}: found LoRA in it, expected calls of the pipeline's fuse_lora() and unload_lora_weights() first")
        if any(hasattr(module, "_hf_hook") for module in network.modules()):
            raise Refusal(f"{name}: found it offloaded or spread over devices, expected the whole pipeline on one device")


def add_lora(network: Any, rank: int) -> None:
    """The same on every rank and in every call. It stays in float32, where small steps are not rounded away."""
    from peft import LoraConfig

    with torch.random.fork_rng(devices=[]), torch.device("cpu"):
        torch.default_generator.manual_seed(0)
        network.add_adapter(LoraConfig(r=rank, lora_alpha=rank, init_lora_weights="gaussian", target_modules=ATTENTION))
    for parameter in network.parameters():
        parameter.data = parameter.data.float() if parameter.requires_grad else parameter.data


class PipelineFlow(Flow):
    """A text-to-image pipeline, its folder or its name on the Hub, with fresh LoRA. The pipeline itself is left as it is.
    Sizes and guidance default to those of its __call__. Without `prompts`, they have to come from `orw tune --prompts`."""

    def __init__(self, pipeline: Any, prompts: Iterable[str] | None = None, *, height: int | None = None, width: int | None = None,
                 guidance_scale: float | None = None, rank: int = 16) -> None:
        names = None if prompts is None else clean(prompts)
        kind = adapter_of(pipeline)
        check_options(guidance_scale, height=height, width=width, rank=rank)
        pipeline = open_pipeline(os.path.expanduser(pipeline)) if isinstance(pipeline, (str, os.PathLike)) else pipeline
        check_networks(pipeline)
        usual = inspect.signature(pipeline.__call__).parameters["guidance_scale"].default
        self.base = borrow(pipeline)
        self.adapter = adapter = kind(borrow(self.base), height, width, float(usual if guidance_scale is None else guidance_scale))
        adapter.pipeline.vae.enable_slicing()
        network = getattr(adapter.pipeline, adapter.network)
        add_lora(network, int(rank))
        with torch.no_grad():
            self.empty = adapter.encode("") if adapter.is_guided() else None
        super().__init__(network, adapter.shape(), decoder=adapter.decode, pictures=True, forward=self.guided, **adapter.schedule())
        self.encode = adapter.encode
        if names:
            vars(self).update(vars(with_prompts(self, names)))

    def guided(self, network: Any, t: Tensor, x: Tensor, text: tuple[Tensor, ...]) -> Any:
        if self.empty is None:
            return self.adapter.predict(network, t, x, text)
        both = tuple(torch.cat([empty.to(own).expand_as(own), own]) for empty, own in zip(self.empty, text))
        plain, prompted = self.adapter.predict(network, t.repeat(2), torch.cat([x, x]), both).chunk(2)
        return plain + self.adapter.guidance * (prompted - plain)

    def to(self, device: Any) -> None:
        self.adapter.pipeline.to(device)

    def fingerprint(self) -> object:
        """What decides its samples beside the network's weights. The prompts stand for their embeddings, which depend on the device."""
        if not self.names:
            raise Refusal(NO_PROMPTS)
        adapter, networks = self.adapter, networks_of(self.base)
        weights = [digest_of_weights(network) for name, network in sorted(networks.items()) if name.startswith(("vae", "text_encoder"))]
        return type(adapter).__name__, adapter.height, adapter.width, adapter.guidance, self.names, adapter.config, networks["vae"].config, weights

    def lora_state_dict(self, policy: str | os.PathLike[str]) -> dict[str, Tensor]:
        """What `load_lora_weights` takes, from a run's policy.h5."""
        state = self.state_dict(policy)
        return {f"{self.adapter.network}.{name.replace('.default.', '.')}": state[name].cpu() for name in self.trained()}

    def save_lora_weights(self, policy: str | os.PathLike[str], file: str | os.PathLike[str]) -> None:
        """The file has nothing but these tensors."""
        from safetensors.torch import save

        with replacing(Path(file)) as path:
            path.write_bytes(save(self.lora_state_dict(policy), {"format": "pt"}))

    def tuned(self, policy: str | os.PathLike[str]) -> Any:
        """A pipeline with the policy's LoRA. It has its own copy of the layers that `fuse_lora` would change, and shares the others."""
        pipeline = borrow(self.base)
        pipeline.load_lora_weights(self.lora_state_dict(policy))
        for name, parameter in getattr(pipeline, self.adapter.network).named_parameters():
            parameter.data = parameter.data.clone() if ".base_layer." in name else parameter.data
        return pipeline


def pipeline_flow(pipeline: Any, prompts: Iterable[str] | None, **options: Any) -> PipelineFlow:
    """Refuses what it can before any weights are read."""
    adapter_of(pipeline)
    return PipelineFlow(pipeline, clean(prompts), **options)
