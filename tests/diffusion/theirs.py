"""theirs.py make DIR | schedules DIR | clipping DIR | draw FOLDER | cards DIR - diffusers' side of the tests here.

make: writes the small pipelines beside this file, with random weights and a reference.h5 each (diffusers 0.43 made them).
schedules: writes DIR/schedules, other schedulers for the U-Net of DIR/noise and what diffusers computes with them.
clipping: writes DIR/schedules/clipping.*, schedulers and the images that they predict from one noisy image.
draw: runs a DDPMPipeline on FOLDER and prints the shape of its images.
cards: runs the code of each DIR/*/pipeline/README.md, and prints how many images it drew and their largest magnitude."""
import json
import sys
from pathlib import Path

import diffusers
import numpy as np
import torch
from diffusers import DDIMScheduler, DDPMPipeline, DDPMScheduler, UNet2DModel

SMALL = {"sample_size": 8, "block_out_channels": (4, 8), "layers_per_block": 1, "norm_num_groups": 2, "attention_head_dim": 2,
         "down_block_types": ("AttnDownBlock2D", "DownBlock2D"), "up_block_types": ("AttnUpBlock2D", "UpBlock2D")}
CASES = {
    "noise": ({"downsample_padding": 0, "flip_sin_to_cos": False, "freq_shift": 1, "attention_head_dim": None, "attn_norm_num_groups": 4},
              DDPMScheduler()),
    "v": ({"sample_size": (4, 8), "resnet_time_scale_shift": "scale_shift", "upsample_type": "resnet", "num_class_embeds": 3,
           "mid_block_scale_factor": 1.5, "center_input_sample": True, "time_embedding_dim": 6, "attention_head_dim": 3},
          DDIMScheduler(prediction_type="v_prediction", beta_schedule="scaled_linear", beta_start=0.00085, beta_end=0.012,
                        rescale_betas_zero_snr=True)),
    "image": ({"in_channels": 1, "out_channels": 2, "mid_block_type": None, "down_block_types": ("ResnetDownsampleBlock2D", "DownBlock2D"),
               "up_block_types": ("ResnetUpsampleBlock2D", "UpBlock2D")},
              DDPMScheduler(500, prediction_type="sample", beta_schedule="squaredcos_cap_v2", variance_type="learned_range")),
}


def velocity(net, scheduler, t, x, labels):
    """By way of the predicted noise, whatever the network predicts."""
    signal = scheduler.alphas_cumprod.double().clamp(min=1e-24)
    step = np.interp(((1 - t) / t).log(), ((1 - signal) / signal).log() / 2, np.arange(len(signal)))
    t = t[:, None, None, None]
    n = torch.hypot(t, 1 - t)
    z, alpha, sigma = x / n, t / n, (1 - t) / n
    y = net(z.float(), torch.tensor(step).float(), labels).sample[:, :x.shape[1]]
    noise = {"epsilon": y, "v_prediction": sigma * z + alpha * y, "sample": (z - alpha * y) / sigma}[scheduler.config.prediction_type]
    return (x - noise) / t


@torch.no_grad()
def make(folder):
    import h5py
    torch.manual_seed(1)
    for name, (options, scheduler) in CASES.items():
        net = UNet2DModel(**{**SMALL, **options}).eval()
        for p in net.parameters():
            p += 0.05 * torch.randn_like(p)
        DDPMPipeline(net, scheduler).save_pretrained(f"{folder}/{name}")
        t = torch.tensor([0.05, 0.2, 0.5, 0.77, 0.95])
        x = torch.randn(len(t), net.config.in_channels, *np.broadcast_to(net.config.sample_size, 2))
        labels = torch.arange(len(t)) % 3 if net.config.num_class_embeds else None
        with h5py.File(f"{folder}/{name}/reference.h5", "w") as file:
            file.update(t=t, x=x, v=velocity(net, scheduler, t.double(), x.double(), labels).float())
            if labels is not None:
                file["class_labels"] = labels


@torch.no_grad()
def schedules(folder):
    import h5py
    from safetensors.torch import save_file
    torch.manual_seed(2)
    net, out = UNet2DModel.from_pretrained(f"{folder}/noise/unet"), Path(folder) / "schedules"
    flow = diffusers.FlowMatchEulerDiscreteScheduler(shift=3.0)
    t, x = torch.tensor([0.19, 0.5, 0.95]), torch.randn(3, 3, 8, 8)
    for name, scheduler in {"sigmoid": DDPMScheduler(beta_schedule="sigmoid"), "short": DDPMScheduler(300),
                            "flow": flow, "flow-500": diffusers.FlowMatchHeunDiscreteScheduler(500)}.items():
        scheduler.save_pretrained(out / name)
        v = (-net(x, (1 - t) * scheduler.config.num_train_timesteps).sample if "flow" in name
             else velocity(net, scheduler, t.double(), x.double(), None))
        with h5py.File(out / name / "reference.h5", "w") as file:
            file.update(t=t, x=x, v=v.float())
    flow.set_timesteps(5)
    end = x[:1]
    for step in flow.timesteps:
        end = flow.step(net(end, step).sample, step, end).prev_sample
    save_file({"noise": x[0].permute(1, 2, 0).contiguous(), "end": end[0].permute(1, 2, 0).contiguous()}, out / "flow/euler.safetensors")
    usual = DDPMScheduler.from_pretrained(f"{folder}/noise/scheduler").config
    others = ("DDIM DEISMultistep DPMSolverMultistep DPMSolverSinglestep EulerAncestralDiscrete EulerDiscrete HeunDiscrete "
              "KDPM2Discrete LCM LMSDiscrete PNDM RePaint SASolver TCD UniPCMultistep")
    made = [getattr(diffusers, f"{name}Scheduler").from_config(usual) for name in others.split()]
    (out / "others.jsonl").write_text("".join(json.dumps(json.loads(s.to_json_string())) + "\n" for s in made))


def clipping(folder):
    from safetensors.torch import save_file
    torch.manual_seed(3)
    out, usual, dynamic = Path(folder) / "schedules", DDPMScheduler().config, {"thresholding": True, "sample_max_value": 3.0}
    made = [DDPMScheduler(), DDIMScheduler(clip_sample_range=0.5), DDPMScheduler(clip_sample=False),
            DDIMScheduler(**dynamic, dynamic_thresholding_ratio=0.8), DDPMScheduler(**dynamic),
            diffusers.DPMSolverMultistepScheduler.from_config(usual), diffusers.DPMSolverMultistepScheduler(**dynamic)]
    z, noise = torch.randn(2, 2, 3, 8, 8) * torch.tensor([0.1, 0.6])[:, None, None, None]
    saved = {"t": [], "x": [], "v": [], "image": []}
    for scheduler in made:
        scheduler.set_timesteps(10)
        step = scheduler.timesteps[6]
        if isinstance(scheduler, diffusers.DPMSolverMultistepScheduler):
            scheduler._init_step_index(step)
            image = scheduler.convert_model_output(noise, sample=z)
        else:
            image = scheduler.step(noise, step, z).pred_original_sample
        alpha, sigma = scheduler.alphas_cumprod[step].sqrt(), (1 - scheduler.alphas_cumprod[step]).sqrt()
        t, x = alpha / (alpha + sigma), z / (alpha + sigma)
        for values, value in zip(saved.values(), (t.expand(2), x, (x - noise) / t, image)):
            values.append(value)
    save_file({name: torch.stack(values) for name, values in saved.items()}, out / "clipping.safetensors")
    (out / "clipping.jsonl").write_text("".join(json.dumps(json.loads(s.to_json_string())) + "\n" for s in made))


def cards(folder):
    for card in sorted(Path(folder).glob("*/pipeline/README.md")):
        names = {}
        torch.manual_seed(4)
        exec(card.read_text().split("```python")[1].split("```")[0].replace("path/to/this/folder", str(card.parent)), names)
        print(card.parts[-3], len(names["images"]), f"{names['x'].abs().max():.2f}")


def draw(folder):
    images = DDPMPipeline.from_pretrained(folder)(num_inference_steps=3, output_type="np").images
    assert np.isfinite(images).all()
    print(images.shape)


{"make": make, "schedules": schedules, "clipping": clipping, "draw": draw, "cards": cards}[sys.argv[1]](sys.argv[2])
