"""The checks of weights_of_others.t: files are made and read here, with the standard library alone."""

import json
import os
import random
import struct
import subprocess
import sys
from pathlib import Path

results = []


def check(good, name, seen=""):
    results.append(good)
    print(f"{'ok' if good else 'not ok'} {len(results)} - {name}" + ("" if good else f": {seen!r}"))


def orw(*words):
    return subprocess.run([os.environ["BUILD"] + "/bin/orw", *words], capture_output=True, text=True, check=False)


def write(path, tensors, metadata):
    header, data = {"__metadata__": metadata}, b""
    for name, (dtype, shape, content) in tensors.items():
        header[name] = {"dtype": dtype, "shape": shape, "data_offsets": [len(data), len(data) + len(content)]}
        data += content
    text = json.dumps(header).encode()
    Path(path).parent.mkdir(exist_ok=True)
    Path(path).write_bytes(struct.pack("<Q", len(text)) + text + data)
    return path


def export(model, *options):
    Path("out").mkdir(exist_ok=True)
    orw("export-weights", model, "out/weights.safetensors", *options).check_returncode()
    content = Path("out/weights.safetensors").read_bytes()
    start = 8 + struct.unpack("<Q", content[:8])[0]
    header, data = json.loads(content[8:start]), content[start:]
    metadata = header.pop("__metadata__")
    return {name: (t["dtype"], t["shape"], data[slice(*t["data_offsets"])]) for name, t in header.items()}, metadata


def numbers(tensor):
    return memoryview(tensor[2]).cast("f").tolist()


def floats(shape, values):
    return "F32", shape, struct.pack(f"<{len(values)}f", *values)


def noise(rows, columns):
    return floats([rows, columns], [random.gauss(0, 0.3) for _ in range(rows * columns)])


def behind(prefix, tensors):
    return {prefix + name: tensor for name, tensor in tensors.items()}


def file(tensors, metadata=None):
    return write("given.safetensors", tensors, metadata)


def gives(expected, name, source, *options):
    done = orw("import", source, "made.h5", *options)
    if "--base" in options:
        check(done.returncode == 0 and near(export("made.h5", "--merge")[0], expected), name, done.stderr)
    else:
        check(done.returncode == 0 and export("made.h5")[0] == expected, name, done.stderr)
    return done.stderr


def refused(words, name, source, *options):
    done = orw("import", source, "no.h5", *options)
    one_line = done.returncode == 2 and done.stderr.count("\n") == 1
    check(one_line and words in done.stderr and not Path("no.h5").exists(), name, done.stderr)


def near(found, expected):
    differing = [name for name in expected if found[name] != expected[name]]
    return all(abs(a - b) < 1e-5 for name in differing for a, b in zip(numbers(found[name]), numbers(expected[name])))


def merged(base, pairs, scale):
    """W + scale B A."""
    result = dict(base)
    for layer, (first, second) in pairs.items():
        a, b, w = numbers(first), numbers(second), numbers(base[layer + ".weight"])
        rank, width = first[1]
        for i in range(len(w)):
            w[i] += scale * sum(b[i // width * rank + k] * a[k * width + i % width] for k in range(rank))
        result[layer + ".weight"] = floats([width, width], w)
    return result


def wrappers():
    net, about = export("flow.h5")
    other = {name: floats(t[1], [x + 1 for x in numbers(t)]) for name, t in net.items()}
    for prefix in ("module.", "_orig_mod.", "module._orig_mod.", "net.", "my.own.name."):
        gives(net, f"names behind {prefix}", file(behind(prefix, net), about))
    compiled = {name.replace("middle_block.", "middle_block._orig_mod."): t for name, t in net.items()}
    gives(net, "one block compiled", file(compiled, about))
    unused = {"n_averaged": ("I64", [], bytes(8)), "mask": ("BOOL", [3], bytes(3)), "ids": ("I64", [2], bytes(16))}
    gives(net, "counters and masks", file({**net, **unused}, about))
    unused.update(t5=("F8_E4M3", [4], bytes(4)), packed=("F4", [4], bytes(2)), loss=noise(1, 1))
    gives(net, "anything beside the wrapped network", file({**behind("module.", net), **unused}, about))
    check("F8_E4M3 [4]" in orw("info", "given.safetensors").stdout, "orw info names such types")
    both = file({**behind("net.", other), **behind("ema.", net)}, about)
    refused("'net.' and with 'ema.'", "of two networks none is guessed", both)
    gives(net, "--prefix chooses", both, "--prefix", "ema")
    refused("begins with 'emu.'", "a prefix that is not there", both, "--prefix", "emu.")
    both = file({**other, **behind("ema.", net)}, about)
    gives(net, "the average beside bare names", both, "--prefix", "ema.")
    gives(other, "and the bare names", both, "--prefix", "")
    more = behind("net.", {**net, "label_emb.weight": noise(2, 2)})
    refused("1 extra: label_emb.weight", "a layer too many stays an error", file(more, about))
    wide = {name: ("F64", t[1], struct.pack(f"<{len(t[2]) // 4}d", *numbers(t))) for name, t in net.items()}
    gives(net, "float64", file(wide, about))
    eight = {name: ("F8_E5M2", t[1], t[2][::4]) for name, t in net.items()}
    refused("dtype F8_E5M2", "the type of a tensor that is used matters", file(eight, about))
    gives(net, "notes beside the description", file(net, {**about, **NOTES}))
    refused("num_head: no key", "a misspelt setting is no note", file(net, {**about, "num_head": "2"}))


def configurations():
    net, _ = export("transformer.h5", "--config", "plain.json")
    source = write("theirs/model.safetensors", net, {**NOTES, "epoch": "3", **{f"n{i}": "" for i in range(1100)}})
    config, path = json.loads(Path("plain.json").read_text()), Path("theirs/config.json")
    path.write_text(json.dumps({**config, "new": None, "newer": False}), encoding="utf-8-sig")
    gives(net, "any metadata beside a config.json, and new options that are off", source)
    for key, value in (("new", True), ("patch_size", 0)):
        path.write_text(json.dumps({**config, key: value}))
        refused(f"theirs/config.json: {key}", "the file with the fault is named", source)


def kohya(base, width):
    tensors, pairs = {}, {}
    for theirs, ours in {
        "0_x_block_attn_qkv": ["to_q", "to_k", "to_v"],
        "1_context_block_attn_qkv": ["add_q_proj", "add_k_proj", "add_v_proj"],
        "1_x_block_attn_proj": ["to_out.0"],
        "0_context_block_attn_proj": ["to_add_out"],
    }.items():
        down, ups = noise(2, width), [noise(width, 2) for _ in ours]
        pairs.update({f"transformer_blocks.{theirs[0]}.attn.{layer}": (down, up) for layer, up in zip(ours, ups)})
        up = "F32", [width * len(ups), 2], b"".join(t[2] for t in ups)
        three = {"lora_down.weight": down, "lora_up.weight": up, "alpha": ("I64", [], struct.pack("<q", 3))}
        tensors.update(behind(f"lora_unet_joint_blocks_{theirs}.", three))
    right = merged(base, pairs, 1.5)
    gives(right, "kohya's names, alpha as an integer, long notes", file(tensors, NOTES), *BASE)
    text = {"lora_down.weight": noise(5, 8), "lora_up.weight": noise(8, 5), "alpha": noise(1, 1)}
    for prefix in ("lora_te3_encoder_block_0_q.", "text_encoder_2.text_model.q_proj."):
        said = gives(right, f"{prefix} of another rank and alpha", file({**behind(prefix, text), **tensors}), *BASE)
        check("warning" in said and "3 tensors adapt text encoders" in said, "is left out with a warning", said)
    more = {**tensors, **behind("lora_unet_joint_blocks_0_x_block_mlp_fc1.", text)}
    refused("cannot be adapted here (joint_blocks_0_x_block_mlp_fc1)", "other layers are named", file(more), *BASE)


def peft(base, width):
    pairs = {f"transformer_blocks.1.attn.to_{part}": (noise(2, width), noise(width, 2)) for part in "qv"}
    tensors = {f"{layer}.lora_{part}.weight": t for layer, pair in pairs.items() for part, t in zip("AB", pair)}
    write("diffusers/pytorch_lora_weights.safetensors", behind("module._orig_mod.transformer.", tensors), None)
    gives(merged(base, pairs, 1), "diffusers' folder; a few layers, behind wrappers", "diffusers/", *BASE)
    refused("1 missing", "half an adapter", file(dict(list(tensors.items())[1:])), *BASE)
    write("peft/adapter_model.safetensors", behind("base_model.model.", tensors), None)
    refused("need --base", "PEFT's folder without its model", "peft")
    config = Path("peft/adapter_config.json")
    for start in ("lora_ga", "OLoRA", "PiSSA_niter_4", "astra", "not_invented_yet"):
        config.write_text(json.dumps({"r": 2, "lora_alpha": 5, "init_lora_weights": start}))
        refused(f"init_lora_weights {start}", f"begun by {start}", "peft", *BASE)
    config.write_text(json.dumps({"r": 2, "lora_alpha": 5, "kasa_config": {"beta": 1}}))
    refused("kasa_config", "a variant that changes the base", "peft", *BASE)
    config.write_text(json.dumps({"r": 2, "lora_alpha": 5, "init_lora_weights": "Gaussian", "kasa_config": None}))
    right = merged(base, pairs, 2.5)
    gives(right, "PEFT's folder", "peft", *BASE)
    for option, prefix in (("--adapters", "transformer"), ("--peft", "base_model.model")):
        out, about = export("made.h5", option)
        found = {layer: [out[f"{prefix}.{layer}.lora_{part}.weight"] for part in "AB"] for layer in pairs}
        check(near(merged(base, found, 1), right), f"{option}: right for a reader that knows of no alpha")
        check(json.loads(about["lora_adapter_metadata"])["transformer.lora_alpha"] == 2, "and for one that does")
        gives(right, "and for orw import", "out/weights.safetensors", *BASE)


NOTES = {"modelspec.title": "x", "ss_tag_frequency": "é" * 70000, "preview": "A" * 99, "k" * 300: "", "license": "x"}
BASE = "--base", "transformer.h5"
random.seed(1)
wrappers()
configurations()
transformer = export("transformer.h5")[0]
for adapters in (kohya, peft):
    adapters(transformer, transformer["transformer_blocks.0.attn.to_q.weight"][1][0])
print(f"1..{len(results)}")
sys.exit(not all(results))
