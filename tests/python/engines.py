"""engines.py FOLDER SAMPLES ROUNDS - the U-Net of a pipeline through PyTorch and through our own engine. Run by engines.t."""
import sys
from pathlib import Path

import h5py
import numpy as np
from diffusers import DDPMPipeline

import orw
from orw.caller import Caller
from orw.inputs import FLOW, write_flow
from orw.served_flow import ServedFlow

folder, samples, rounds = sys.argv[1:]
pipeline = DDPMPipeline.from_pretrained(folder)
size = pipeline.unet.config.sample_size
flow = orw.Flow(pipeline.unet, (3, size, size), order="xt", pictures=True, scheduler=pipeline.scheduler)
Path("engines.conf").write_text(f"""reward = brightness
data.set = none
model.precision = f32
evaluate.count = {samples}
parallel.shards = 1
solver.steps = 3
[finetune]
rounds = {rounds}
batch = {samples}
updates_per_round = 2
rate = 1e-4
blend_until = 0
[run.main]
method = orw
alpha = 0.5
seed = 1
""")
found = []
with Caller({FLOW: ServedFlow(flow)}, None, True) as caller:
    for out, model in ((f"torch{size}", write_flow(Path("."))), (f"ours{size}", folder)):
        orw.program.Program.find().run(["run", "engines.conf", f"--out={out}", f"--set=base.init={model}"], True, caller)
        run = next(Path(out).glob("*/runs/orw-*"))
        with h5py.File(run / "run.h5") as log:
            found.append({column: log["metrics"][column][()] for column in ("reward_mean", "loss_flow", "loss_w2", "gradient_norm")})
        found[-1]["images"] = orw.samples(run / "samples/final.h5")["images"].astype(int)
theirs, ours = found
assert ours["images"].std() > 5 and ours["loss_w2"].min() > 0
for name in ours:
    print(name, "differs by", np.abs(theirs[name] - ours[name]).max(), "of", np.abs(ours[name]).max())
    np.testing.assert_allclose(theirs[name], ours[name], rtol=1e-3, atol=1 if name == "images" else 1e-6, err_msg=name)
