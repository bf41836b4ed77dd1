"""Makes the folders beside this file: small towers of random weights, as transformers saves them, each with
expected.safetensors, which is what transformers computes from inputs.safetensors. Usage: python make.py"""

import json
from pathlib import Path

import torch
import transformers as tf
from PIL import Image
from safetensors.torch import load_file, save_file

HERE = Path(__file__).parent
torch.manual_seed(1)
torch.set_grad_enabled(False)

# Enlarged and made smaller, upright and lying, grey. Noise makes the cubic filter overshoot.
IMAGES = [torch.randint(256, shape, dtype=torch.uint8) for shape in [(8, 8, 3), (39, 31, 3), (13, 41, 3), (9, 7, 1)]]
# 1 begins a text and 38 ends it; 39 is a token that was added later.
TOKENS = torch.tensor([[1, 5, 9, 38] + [38] * 14, [1, 39, 7, 4, 20, 38] + [0] * 12, [*range(1, 18), 38]])
TOWER = {"hidden_size": 16, "intermediate_size": 37, "num_hidden_layers": 2, "num_attention_heads": 2}
TEXT = TOWER | {"vocab_size": 40, "max_position_embeddings": 18, "bos_token_id": 1, "eos_token_id": 38}
VISION = TOWER | {"image_size": 20, "patch_size": 4}
CUT = {"size": {"shortest_edge": 23}, "crop_size": {"height": 20, "width": 20}}


def make(name, model, processor, see, read, **saving):
    for key, p in model.named_parameters():
        spread = 1.5 * p[0].numel() ** -0.5 if p.ndim in (2, 4) else 0.3
        p.copy_(spread * torch.randn_like(p) + ("norm" in key and "weight" in key))
    model.half().save_pretrained(HERE / name, **saving)
    model.float().eval()
    expected = {}
    if see:
        processor.save_pretrained(HERE / name)
        pictures = [Image.fromarray(x.squeeze().numpy()).convert("RGB") for x in IMAGES]
        expected["images"] = see(model, processor(pictures, return_tensors="pt").pixel_values)
    if read:
        expected["texts"] = read(model)
        expected["hidden"] = model.text_model(TOKENS, output_hidden_states=True).hidden_states[-2]
    if see and read:
        expected["similarity"] = torch.tensor([float(model.logit_scale), float(getattr(model, "logit_bias", 0))])
    save_file({key: x.contiguous() for key, x in expected.items()}, HERE / name / "expected.safetensors")


def image_features(model, x):
    return model.get_image_features(x).pooler_output


def text_features(model):
    return model.get_text_features(TOKENS).pooler_output


def class_token(model, x):
    return model(x).pooler_output


def clip(name, **options):
    config = tf.CLIPConfig(text_config=TEXT | options, vision_config=VISION | options, projection_dim=12)
    make(name, tf.CLIPModel(config), tf.CLIPImageProcessorPil(**CUT), image_features, text_features)


def dinov2(name, **options):
    config = tf.Dinov2Config(hidden_size=16, num_hidden_layers=2, num_attention_heads=2, patch_size=4, **options)
    processor = tf.BitImageProcessorPil(**CUT, image_mean=[0.485, 0.456, 0.406], image_std=[0.229, 0.224, 0.225])
    make(name, tf.Dinov2Model(config), processor, class_token, None)


def age(folder):
    """As older versions saved a CLIP: sizes as single numbers, and the positions' numbers among the weights."""
    (folder / "preprocessor_config.json").write_text(json.dumps({"size": 23, "crop_size": 20}) + "\n")
    positions = {"text_model.embeddings.position_ids": torch.arange(18)[None]}
    weights = {key: x.clone() for key, x in load_file(folder / "model.safetensors").items()}
    save_file(weights | positions, folder / "model.safetensors")


inputs = {f"image{i}": x.half() for i, x in enumerate(IMAGES)} | {"tokens": TOKENS.half()}
save_file(inputs, HERE / "inputs.safetensors")
clip("clip")
clip("clip-old", hidden_act="gelu", eos_token_id=2)
age(HERE / "clip-old")
dinov2("dinov2", image_size=36)
dinov2("dinov2-swiglu", image_size=20, use_swiglu_ffn=True, qkv_bias=False)
siglip = tf.SiglipModel(tf.SiglipConfig(text_config=TEXT, vision_config=VISION | {"image_size": 22}))
make("siglip", siglip, tf.SiglipImageProcessorPil(size={"height": 22, "width": 22}), image_features, text_features)
alone = tf.CLIPTextModelWithProjection(tf.CLIPTextConfig(**TEXT | {"hidden_size": 24}, projection_dim=8))
make("clip-text", alone, None, None, lambda model: model(TOKENS).text_embeds, variant="fp16")
alone = tf.CLIPVisionModelWithProjection(tf.CLIPVisionConfig(**VISION, projection_dim=8))
plain = tf.CLIPImageProcessorPil(**CUT, resample=2, do_normalize=False)
make("clip-vision", alone, plain, lambda model, x: model(x).image_embeds, None)
