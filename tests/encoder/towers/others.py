"""Makes others.safetensors: what transformers computes from inputs.safetensors with the towers of make.py in other forms,
and the folders of these forms. Files that a folder lacks are those of the tower that its name begins with. Usage: python others.py"""

import json
import shutil
import tempfile
from pathlib import Path

import torch
import transformers as tf
from PIL import Image
from safetensors.torch import load_file, save_file
from transformers.models.auto.image_processing_auto import AutoImageProcessor

HERE = Path(__file__).parent
torch.manual_seed(2)
torch.set_grad_enabled(False)
INPUTS = load_file(HERE / "inputs.safetensors")
PICTURES = [Image.fromarray(INPUTS[f"image{i}"].byte().squeeze().numpy()).convert("RGB") for i in range(4)]
SQUARE = {"height": 22, "width": 22}  # at 24 Pillow 13 would begin with the columns: see data/resize.h
PROCESSORS = {"vit": {"image_processor_type": "ViTImageProcessorFast", "size": SQUARE},
              "extractor": {"feature_extractor_type": "ViTFeatureExtractor", "size": 22},
              "deit": {"image_processor_type": "DeiTImageProcessor", "size": 22, "crop_size": 20},
              "beit": {"image_processor_type": "BeitImageProcessor", "size": 22, "crop_size": 20},
              "blip": {"image_processor_type": "BlipImageProcessor", "size": 22},
              "convnext": {"image_processor_type": "ConvNextImageProcessor", "size": {"shortest_edge": 20}, "crop_pct": 0.8}}
expected = {}


def expect(name, tower):
    with tempfile.TemporaryDirectory() as folder:
        for source in name.split("-")[0], f"others/{name}":
            shutil.copytree(HERE / source, folder, dirs_exist_ok=True)
        pixels = AutoImageProcessor.from_pretrained(folder, backend="pil")(PICTURES, return_tensors="pt").pixel_values
    expected[name] = tower.float().eval()(pixels).pooler_output.contiguous()


def write(name, file, settings):
    (HERE / "others" / name).mkdir(parents=True, exist_ok=True)
    (HERE / "others" / name / file).write_text(json.dumps(settings) + "\n")


def save(name, model, tower=None):
    for key, p in model.named_parameters():
        p.copy_((1.5 * p[0].numel() ** -0.5 if p.ndim in (2, 4) else 0.3) * torch.randn_like(p) + ("norm" in key and "weight" in key))
    model.half().save_pretrained(HERE / "others" / name)
    expect(name, tower or model)


dinov2 = tf.Dinov2Model.from_pretrained(HERE / "dinov2")
for name, settings in PROCESSORS.items():
    write(f"dinov2-{name}", "preprocessor_config.json", settings)
    expect(f"dinov2-{name}", dinov2)
for name, settings in {"newer": {"image_processor": PROCESSORS["vit"]}, "older": {"processor_class": "CLIPProcessor"}}.items():
    write(f"dinov2-{name}", "processor_config.json", settings)
    expect(f"dinov2-{name}", dinov2)

SMALL = {"hidden_size": 8, "num_hidden_layers": 1, "num_attention_heads": 2, "patch_size": 4}
VISION = SMALL | {"intermediate_size": 8, "image_size": 20}
save("dinov2-registers", tf.Dinov2WithRegistersModel(tf.Dinov2WithRegistersConfig(**SMALL, image_size=36, num_register_tokens=3)))
model = tf.Dinov2ForImageClassification(tf.Dinov2Config(**SMALL, image_size=20))
save("dinov2-classifier", model, model.dinov2)
save("siglip-alone", tf.SiglipVisionModel(tf.SiglipVisionConfig(**VISION | {"image_size": 22})))
save("clip-alone", tf.CLIPVisionModel(tf.CLIPVisionConfig(**VISION)))
model = tf.CLIPForImageClassification(tf.CLIPConfig(vision_config=VISION))
save("clip-classifier", model, model.vision_model)
model = tf.CLIPVisionModelWithProjection(tf.CLIPVisionConfig(**VISION, projection_dim=4))
save("clip-wrapped", model, model.vision_model)
expected["clip-wrapped"] = model.float().visual_projection(expected["clip-wrapped"])
weights = HERE / "others/clip-wrapped/model.safetensors"
save_file({"module." + key.replace("encoder.", "encoder._orig_mod."): x.clone() for key, x in load_file(weights).items()}, weights)
save_file(expected, HERE / "others.safetensors")
