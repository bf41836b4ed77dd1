"""Text-to-image pipelines with random weights, which draw pictures of 16 x 16 pixels."""
from __future__ import annotations

import string
from typing import Any

import diffusers
import torch
import transformers
from tokenizers import Regex, Tokenizer, models, pre_tokenizers, processors

WIDTH, TOKENS = 16, 16
LETTERS = ["<pad>", "<unknown>", *string.ascii_lowercase, "<end>"]


def tokenizer() -> Any:
    letters = Tokenizer(models.WordLevel({letter: number for number, letter in enumerate(LETTERS)}, "<unknown>"))
    letters.pre_tokenizer = pre_tokenizers.Split(Regex("."), "isolated")
    letters.post_processor = processors.TemplateProcessing(single="$A <end>", special_tokens=[("<end>", len(LETTERS) - 1)])
    return transformers.PreTrainedTokenizerFast(tokenizer_object=letters, pad_token="<pad>", model_max_length=TOKENS)


def clip(kind: Any = transformers.CLIPTextModel) -> Any:
    return kind(transformers.CLIPTextConfig(vocab_size=len(LETTERS), hidden_size=WIDTH, intermediate_size=WIDTH, projection_dim=WIDTH, num_hidden_layers=2,
                                            num_attention_heads=2, max_position_embeddings=TOKENS, bos_token_id=0, eos_token_id=len(LETTERS) - 1))


def t5() -> Any:
    return transformers.T5EncoderModel(transformers.T5Config(vocab_size=len(LETTERS), d_model=2 * WIDTH, d_kv=8, d_ff=WIDTH, num_layers=1, num_heads=2))


def vae(**options: float) -> Any:
    return diffusers.AutoencoderKL(down_block_types=["DownEncoderBlock2D"] * 2, up_block_types=["UpDecoderBlock2D"] * 2, block_out_channels=[8, 8],
                                   norm_num_groups=1, mid_block_add_attention=False, **options)


def stable_diffusion(predicts: str = "epsilon") -> Any:
    torch.manual_seed(1)
    unet = diffusers.UNet2DConditionModel(8, block_out_channels=[16], down_block_types=["CrossAttnDownBlock2D"], up_block_types=["CrossAttnUpBlock2D"],
                                          mid_block_type=None, layers_per_block=1, norm_num_groups=2, cross_attention_dim=WIDTH, attention_head_dim=2)
    scheduler = diffusers.DDIMScheduler(beta_start=0.00085, beta_end=0.012, beta_schedule="scaled_linear", clip_sample=False, steps_offset=1,
                                        prediction_type=predicts, timestep_spacing="trailing")
    decoder = vae(scaling_factor=10 if predicts == "epsilon" else 1)
    return diffusers.StableDiffusionPipeline(decoder, clip(), tokenizer(), unet, scheduler, None, None, requires_safety_checker=False)


def stable_diffusion_3() -> Any:
    torch.manual_seed(2)
    network = diffusers.SD3Transformer2DModel(8, in_channels=4, out_channels=4, num_layers=1, attention_head_dim=16, num_attention_heads=2,
                                              joint_attention_dim=2 * WIDTH, caption_projection_dim=32, pooled_projection_dim=2 * WIDTH)
    first, second = (clip(transformers.CLIPTextModelWithProjection) for _ in range(2))
    return diffusers.StableDiffusion3Pipeline(network, diffusers.FlowMatchEulerDiscreteScheduler(shift=3), vae(scaling_factor=1.5, shift_factor=0.3),
                                              first, tokenizer(), second, tokenizer(), t5(), tokenizer())


def flux() -> Any:
    torch.manual_seed(3)
    network = diffusers.FluxTransformer2DModel(in_channels=16, num_layers=1, num_single_layers=1, attention_head_dim=16, num_attention_heads=1,
                                               joint_attention_dim=2 * WIDTH, pooled_projection_dim=WIDTH, guidance_embeds=True, axes_dims_rope=(4, 6, 6))
    scheduler = diffusers.FlowMatchEulerDiscreteScheduler(use_dynamic_shifting=True)
    return diffusers.FluxPipeline(scheduler, vae(scaling_factor=0.4, shift_factor=0.1), clip(), tokenizer(), t5(), tokenizer(), network)
