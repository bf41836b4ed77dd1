#!/usr/bin/env python3
"""peer.py - `orw bench` beside PyTorch and OpenVINO on this machine: the same networks, in turn, their rates and their errors.

usage: scripts/dev/peer.py [--cases REGEX] [--metrics forward,train] [--modes eager,compile,openvino] [--settings REGEX] [--seconds S] [--turns N]
                       [--cores 1|2] [--precision auto|f32|int16|bf16] [--clock wall|cpu] [--patience S] [--orw build/bin/orw]

The peers are whatever this python3 imports (python3 -m pip install torch torchcfm pot diffusers transformers peft openvino). Each mode is
tried in f32 and bf16, and PyTorch with and without channels_last; --settings tries only some, as own+compile+bf16+contiguous.
One that is not ready after --patience seconds (1200) is left out, with a word. --precision is orw's.
The networks are written here, with scaled_dot_product_attention; TorchCFM's own U-Nets are tried beside them, and the others are
diffusers' and transformers'. They have as many parameters as orw's, or it stops. Only the encoders have trained weights, and orw's time for them
includes resizing. The cases sd3-* take gigabytes, and run only where --cases is given.
With --cores 2 the peer may use two threads or two processes, and orw has two ranks.
--clock cpu compares processor time, the better judge on one core of a machine that others use as well.
Rows: case, metric, orw's and the peer's rate in images per second, ratio, the peer's setting, orw's and the peer's error; separated by tabs.
Every peer has a row that begins with #; that of the best is repeated without. An error is the distance of the result, in training of the gradient, from the same program's in float32, over its length."""
import argparse, itertools, os, re, signal, statistics, subprocess, sys, tempfile, threading, time

# name: batch, image (channels, height, width), channels, blocks, multipliers, attention at, groups, head width, fold
UNETS = {
    "unet-quick": (8, (1, 28, 28), 16, 1, (1, 1, 2), (4,), 8, -1, 1),
    "unet-standard": (8, (1, 28, 28), 48, 1, (1, 2), (4,), 16, -1, 2),
    "unet-mnist": (16, (1, 28, 28), 32, 1, (1, 2, 2), (1,), 32, -1, 1),
    "unet-cifar": (8, (3, 32, 32), 128, 2, (1, 2, 2, 2), (2,), 32, 64, 1),
    "unet-cifar-small": (16, (3, 32, 32), 32, 2, (1, 2, 2, 2), (2,), 32, 64, 1),
}
ENCODERS = "siglip-base", "dinov2-small"
SD3 = {"sd3-256-short": 32, "sd3-512-short": 64}  # the side of the latents
CASES = [*UNETS, "ddpm-cifar10", "mmdit-small", "hybrid", *ENCODERS, *SD3]
LAYOUTS = "contiguous", "channels_last"


# ---- the peer's networks

def own_unet(nn, F, torch, image, channels, blocks, multipliers, attention, groups, head, fold):
    """TorchCFM's layers and shapes; ours are the number of groups and blocks of pixels as channels."""

    class Residual(nn.Module):
        def __init__(self, into, out):
            super().__init__()
            self.norm_in, self.conv_in = nn.GroupNorm(groups, into), nn.Conv2d(into, out, 3, padding=1)
            self.time = nn.Linear(4 * channels, out)
            self.norm_out, self.conv_out = nn.GroupNorm(groups, out), nn.Conv2d(out, out, 3, padding=1)
            self.skip = nn.Conv2d(into, out, 1) if into != out else nn.Identity()

        def forward(self, x, e):
            h = self.conv_in(F.silu(self.norm_in(x))) + self.time(e)[:, :, None, None]
            return self.skip(x) + self.conv_out(F.silu(self.norm_out(h)))

    class Attention(nn.Module):
        def __init__(self, width):
            super().__init__()
            self.norm, self.qkv, self.out = nn.GroupNorm(groups, width), nn.Conv1d(width, 3 * width, 1), nn.Conv1d(width, width, 1)
            self.heads = 1 if head < 0 else width // head

        def forward(self, x, e):
            b, c, h, w = x.shape
            q, k, v = self.qkv(self.norm(x).flatten(2)).view(b, self.heads, 3, c // self.heads, h * w).transpose(3, 4).unbind(2)
            a = F.scaled_dot_product_attention(q, k, v).transpose(2, 3).reshape(b, c, h * w)
            return x + self.out(a).view(b, c, h, w)

    class Down(nn.Module):
        def __init__(self, width):
            super().__init__()
            self.conv = nn.Conv2d(width, width, 3, 2, 1)

        def forward(self, x, e):
            return self.conv(x)

    class Up(nn.Module):
        def __init__(self, width):
            super().__init__()
            self.conv = nn.Conv2d(width, width, 3, padding=1)

        def forward(self, x, e):
            return self.conv(F.interpolate(x, scale_factor=2, mode="nearest"))

    class UNet(nn.Module):
        def __init__(self):
            super().__init__()
            width, scale = channels * multipliers[0], fold
            seen = fold * fold * image[0]
            self.time = nn.Sequential(nn.Linear(channels, 4 * channels), nn.SiLU(), nn.Linear(4 * channels, 4 * channels))
            self.first, self.down, stack = nn.Conv2d(seen, width, 3, padding=1), nn.ModuleList(), [width]
            level = lambda into, out: [Residual(into, out)] + ([Attention(out)] if scale in attention else [])
            for i, m in enumerate(multipliers):
                for _ in range(blocks):
                    self.down.append(nn.ModuleList(level(width, m * channels)))
                    width = m * channels
                    stack.append(width)
                if i + 1 < len(multipliers):
                    self.down.append(nn.ModuleList([Down(width)]))
                    stack.append(width)
                    scale *= 2
            self.middle = nn.ModuleList([Residual(width, width), Attention(width), Residual(width, width)])
            self.up = nn.ModuleList()
            for i, m in reversed(list(enumerate(multipliers))):
                for j in range(blocks + 1):
                    modules = level(width + stack.pop(), m * channels)
                    width = m * channels
                    if i and j == blocks:
                        modules.append(Up(width))
                        scale //= 2
                    self.up.append(nn.ModuleList(modules))
            self.last = nn.Sequential(nn.GroupNorm(groups, width), nn.SiLU(), nn.Conv2d(width, seen, 3, padding=1))

        def forward(self, t, x):
            f = torch.exp(-9.210340372 * torch.arange(channels // 2) / (channels // 2))
            a = t[:, None] * f
            e = F.silu(self.time(torch.cat([a.cos(), a.sin()], -1)))
            x = self.first(F.pixel_unshuffle(x, fold) if fold > 1 else x)
            stack = [x]
            for modules in self.down:
                for m in modules:
                    x = m(x, e)
                stack.append(x)
            for m in self.middle:
                x = m(x, e)
            for modules in self.up:
                x = torch.cat([x, stack.pop()], 1)
                for m in modules:
                    x = m(x, e)
            x = self.last(x)
            return F.pixel_shuffle(x, fold) if fold > 1 else x

    return UNet()


def text_parts(nn, F, torch, width=128, heads=4, words=8):
    """attend(q, k, v), a maker of two layers, and text_encoder.c's encoder of captions"""

    def attend(q, k, v):
        q, k, v = (a.unflatten(-1, (heads, -1)).transpose(1, 2) for a in (q, k, v))
        return F.scaled_dot_product_attention(q, k, v).transpose(1, 2).flatten(2)

    def mlp(into=width, inner=4 * width, activation=None):
        return nn.Sequential(nn.Linear(into, inner), activation or nn.GELU("tanh"), nn.Linear(inner, width))

    class Encoder(nn.Module):
        def __init__(self):
            super().__init__()
            self.words, self.places = nn.Embedding(33, width), nn.Parameter(torch.randn(words, width))
            self.qkv, self.out, self.mlp, self.pool = nn.Linear(width, 3 * width), nn.Linear(width, width), mlp(), nn.Linear(width, width)

        def forward(self, caption):
            norm = lambda x: F.layer_norm(x, x.shape[-1:])
            x = self.words(caption) + self.places
            x = x + self.out(attend(*self.qkv(norm(x)).chunk(3, -1)))
            x = norm(x + self.mlp(norm(x)))
            return x, self.pool(x.mean(1))

    return attend, mlp, Encoder


def own_hybrid(nn, F, torch, batch, width=128, heads=4, channels=48, head=64, words=8):
    """scene_net.c's layers and shapes; queries, keys and values are one product."""
    attend, mlp, Encoder = text_parts(nn, F, torch, width, heads, words)
    modulate = lambda x, scale, shift: torch.addcmul(shift[:, None], F.layer_norm(x, x.shape[-1:]), 1 + scale[:, None])

    class Residual(nn.Module):
        def __init__(self, into, out):
            super().__init__()
            self.norm_in, self.conv_in = nn.GroupNorm(8, into), nn.Conv2d(into, out, 3, padding=1)
            self.condition = nn.Linear(width, 2 * out)
            self.norm_out, self.conv_out = nn.GroupNorm(8, out), nn.Conv2d(out, out, 3, padding=1)
            self.skip = nn.Conv2d(into, out, 1) if into != out else nn.Identity()

        def forward(self, x, c):
            scale, shift = self.condition(c)[:, :, None, None].chunk(2, 1)
            h = self.norm_out(self.conv_in(F.silu(self.norm_in(x))))
            return self.skip(x) + self.conv_out(F.silu(torch.addcmul(shift, h, 1 + scale)))

    class Stream(nn.Module):
        """One side of a joint block: image or text. The last block's text is only attended to."""

        def __init__(self, last):
            super().__init__()
            self.last, self.modulation, self.qkv = last, nn.Linear(width, (2 if last else 6) * width), nn.Linear(width, 3 * width)
            self.norm_q, self.norm_k = nn.RMSNorm(width // heads, 1e-6), nn.RMSNorm(width // heads, 1e-6)
            if not last:
                self.out, self.mlp = nn.Linear(width, width), mlp()

        def begin(self, x, c):
            m = self.modulation(c).chunk(2 if self.last else 6, -1)
            q, k, v = self.qkv(modulate(x, m[1], m[0])).chunk(3, -1)
            norm = lambda a, by: by(a.unflatten(-1, (heads, -1))).flatten(2)
            return m, (norm(q, self.norm_q), norm(k, self.norm_k), v)

        def end(self, x, o, m):
            x = torch.addcmul(x, self.out(o), m[2][:, None])
            return torch.addcmul(x, self.mlp(modulate(x, m[4], m[3])), m[5][:, None])

    class Hybrid(nn.Module):
        def __init__(self):
            super().__init__()
            self.encoder, self.context = Encoder(), nn.Linear(width, width)
            self.time, self.pooled = mlp(256, width, nn.SiLU()), mlp(width, width, nn.SiLU())
            self.stem, self.first = nn.Conv2d(12, channels, 3, padding=1), Residual(channels, channels)
            self.down = nn.Conv2d(channels, width, 3, 2, 1)
            self.image, self.text = (nn.ModuleList(Stream(side and i == 2) for i in range(3)) for side in (0, 1))
            self.norm, self.up = nn.Linear(width, 2 * width), nn.Linear(width, 4 * channels)
            self.last = nn.ModuleList([Residual(2 * channels, head), Residual(head, head)])
            self.out = nn.Sequential(nn.GroupNorm(8, head), nn.SiLU(), nn.Conv2d(head, 12, 3, padding=1))
            self.register_buffer("places", torch.randn(64, width))
            self.register_buffer("caption", torch.randint(32, (batch, words)))

        def forward(self, t, x):
            text, pooled = self.encoder(self.caption)
            a = 1000 * (1 - t)[:, None] * torch.exp(-9.210340372 * torch.arange(128) / 128)
            c = F.silu(self.time(torch.cat([a.cos(), a.sin()], -1)) + self.pooled(pooled))
            seen = self.first(self.stem(F.pixel_unshuffle(x, 2)), c)
            h, text = self.down(seen).flatten(2).transpose(1, 2) + self.places, self.context(text)
            for image, words in zip(self.image, self.text):
                (m, mine), (n, theirs) = image.begin(h, c), words.begin(text, c)
                o = attend(*(torch.cat(pair, 1) for pair in zip(mine, theirs)))
                h = image.end(h, o[:, :64], m)
                text = text if words.last else words.end(text, o[:, 64:], n)
            h = self.up(modulate(h, *self.norm(c).chunk(2, -1))).transpose(1, 2).unflatten(2, (8, 8))
            h = torch.cat([F.pixel_shuffle(h, 2), seen], 1)
            for m in self.last:
                h = m(h, c)
            return F.pixel_shuffle(self.out(h), 2)

    return Hybrid()


def authors(case):
    """Whose networks there are for it. TorchCFM's U-Net has 32 groups, and attention in plain products."""
    if case in UNETS or case == "hybrid":
        return ["own", "torchcfm"] if case in UNETS and UNETS[case][6] == 32 else ["own"]
    return ["transformers" if case in ENCODERS else "diffusers"]


def image_tower(nn, torch, case):
    from transformers import AutoModel
    model = AutoModel.from_pretrained(os.path.join(os.environ.get("ORW_DATA", "data"), "models", case), dtype=torch.float32)

    class Tower(nn.Module):
        def __init__(self):
            super().__init__()
            self.tower = getattr(model, "vision_model", model)

        def forward(self, t, x):
            return self.tower(x).pooler_output

    return Tower()


def adapted_sd3(nn, torch):
    """Four blocks of Stable Diffusion 3 with adapters of rank 32, under one prompt."""
    from diffusers import SD3Transformer2DModel
    from peft import LoraConfig

    class Adapted(nn.Module):
        def __init__(self):
            super().__init__()
            self.net = SD3Transformer2DModel(num_layers=4, num_attention_heads=24, caption_projection_dim=1536, pos_embed_max_size=192)
            self.net.requires_grad_(False)
            self.net.add_adapter(LoraConfig(r=32, lora_alpha=32, target_modules="to_q to_k to_v to_out.0 add_q_proj add_k_proj add_v_proj to_add_out".split()))
            self.register_buffer("text", torch.randn(1, 154, 4096), persistent=False)
            self.register_buffer("pooled", torch.randn(1, 2048), persistent=False)

        def forward(self, t, x):
            return self.net(x, encoder_hidden_states=self.text, pooled_projections=self.pooled, timestep=1000 * t, return_dict=False)[0]

    return Adapted()


def make_peer(case, author):
    """network(t, x), its batch and image"""
    import torch, torch.nn as nn, torch.nn.functional as F
    if case == "mmdit-small":
        from diffusers import SD3Transformer2DModel
        net = SD3Transformer2DModel(sample_size=16, patch_size=2, in_channels=4, num_layers=4, attention_head_dim=32,
                                    num_attention_heads=4, joint_attention_dim=128, caption_projection_dim=128,
                                    pooled_projection_dim=128, out_channels=4, pos_embed_max_size=8, qk_norm="rms_norm")
        encoder = text_parts(nn, F, torch)[2]()

        class Call(nn.Module):
            def __init__(self):
                super().__init__()
                self.net, self.encoder = net, encoder
                self.register_buffer("caption", torch.randint(32, (16, 8)))

            def forward(self, t, x):
                text, pooled = self.encoder(self.caption)
                return self.net(x, encoder_hidden_states=text, pooled_projections=pooled, timestep=1000 * t, return_dict=False)[0]

        return Call(), 16, (4, 16, 16)
    if case == "ddpm-cifar10":
        from peer_round import Flow
        return Flow(), 8, (3, 32, 32)
    if case in ENCODERS:
        return image_tower(nn, torch, case), 4, (3, 224, 224)
    if case in SD3:
        return adapted_sd3(nn, torch), 1, (16, SD3[case], SD3[case])
    if case == "hybrid":
        return own_hybrid(nn, F, torch, 16), 16, (3, 32, 32)
    batch, image, channels, blocks, multipliers, attention, groups, head, fold = UNETS[case]
    if author == "torchcfm":
        from torchcfm.models.unet.unet import UNetModelWrapper
        net = UNetModelWrapper(dim=image, num_channels=channels, num_res_blocks=blocks, channel_mult=list(multipliers),
                               num_heads=4 if head > 0 else 1, num_head_channels=head, attention_resolutions=str(image[2] // attention[0]))
        return net, batch, image
    return own_unet(nn, F, torch, image, channels, blocks, multipliers, attention, groups, head, fold), batch, image


def in_openvino(torch, net, t, x, precision, threads):
    import openvino
    model = openvino.convert_model(torch.export.export(net, (t, x)))
    model.reshape({port: list(a.shape) for port, a in zip(model.inputs[::-1], (x, t))})
    compiled = openvino.compile_model(model, "CPU", {"INFERENCE_NUM_THREADS": threads, "INFERENCE_PRECISION_HINT": precision,
                                                     "ENABLE_CPU_PINNING": False})
    request = compiled.create_infer_request()
    return lambda t, x: torch.from_numpy(request.infer([t.numpy(), x.numpy()][-len(model.inputs):])[0])


def serve(case, setting, metric, threads, clock):
    """One network in a process of its own: a line "SECONDS" on stdin, a rate on stdout."""
    import torch
    author, mode, precision, layout = setting.split("+")
    torch.set_num_threads(threads)
    torch.manual_seed(1)
    net, batch, image = make_peer(case, author)
    for p in net.parameters() if case not in (*ENCODERS, *SD3) else ():  # zeros would hide the errors of the layers before them
        torch.nn.init.normal_(p, std=0.02) if p.abs().sum() == 0 else None
    x, t, u = torch.randn(batch, *image), (torch.arange(batch) + 0.5) / batch, torch.randn(batch, *image)
    if case in ENCODERS:
        x = torch.nn.functional.interpolate(x[..., :32, :32].clamp(-1, 1), image[1:], mode="bicubic")
    if layout == "channels_last":
        net, x = net.to(memory_format=torch.channels_last), x.contiguous(memory_format=torch.channels_last)
    if metric == "forward":
        net.eval().requires_grad_(False)
    trained = [p for p in net.parameters() if p.requires_grad]
    run, half = net, False

    def result():
        """The output, or the gradients. SD3's update has the W2 term, whose reference costs a pass."""
        with torch.autocast("cpu", dtype=torch.bfloat16, enabled=half):
            with torch.no_grad():
                v = run(t, x) if metric == "forward" or case in SD3 else None
            if metric == "forward":
                return [v]
            found = run(t, x).float()
        loss = ((found - u) ** 2).mean() + (0 if v is None else 0.2 * ((found - v) ** 2).mean())
        net.zero_grad()
        loss.backward()
        return [p.grad for p in trained if p.grad is not None]

    flat = lambda parts: torch.cat([a.flatten().double() for a in parts])
    exact = flat(result())
    if mode == "openvino":
        run = in_openvino(torch, net, t, x, precision, threads)
    else:
        half = precision == "bf16"
        for m in net.modules() if half else ():  # what is not trained is rounded once
            m.bfloat16() if isinstance(m, (torch.nn.Linear, torch.nn.Conv1d, torch.nn.Conv2d)) and not m.weight.requires_grad else None
        run = torch.compile(net, options={"freezing": metric == "forward"}) if mode == "compile" else net
    error = (flat(result()) - exact).norm() / exact.norm()
    optimiser = torch.optim.Adam(trained, 1e-4, fused=True) if trained else None
    body, now = lambda: (result(), optimiser and optimiser.step()), (time.process_time if clock == "cpu" else time.perf_counter)
    body()
    print(sum(p.numel() for p in net.state_dict().values() if p.is_floating_point()), float(error), flush=True)
    for line in sys.stdin:
        times, end = [], now() + float(line)
        while now() < end or len(times) < 3:
            began = now()
            body()
            times.append(now() - began)
        print(batch / statistics.median(times), flush=True)


# ---- turns

def refuse(why):
    print(f"peer.py: {why}", file=sys.stderr)
    sys.exit(2)


def why_it_died(text):
    """The line of a traceback that names the error; PyTorch adds advice after it."""
    lines = text.strip().splitlines() or ["no word"]
    return next((line for line in reversed(lines) if re.match(r"[\w.]*(Error|Exception|NotFound)\b", line)), lines[-1])


class Peer:
    """One or two processes with one setting."""

    def __init__(self, asked, case, setting, metric, processes, threads):
        command = [sys.executable, __file__, "--serve", case, "+".join(setting), metric, str(threads), asked.clock]
        self.why, self.name = "", "+".join(setting) + (f" {processes}x{threads}" if processes * threads > 1 else "")
        self.workers = [subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                                         start_new_session=True) for _ in range(processes)]
        late = threading.Timer(asked.patience, self.give_up)
        late.start()
        ready = [w.stdout.readline() for w in self.workers]
        late.cancel()
        self.parameters, self.error = map(float, ready[0].split()) if all(ready) else (0, 0)
        self.why = "" if self.parameters else self.why or why_it_died(self.workers[0].stderr.read())

    def give_up(self):
        """Each worker with its compilers."""
        self.why = "not ready in time (--patience)"
        for w in self.workers:
            os.killpg(w.pid, signal.SIGKILL)

    def rate(self, seconds):
        for w in self.workers:
            print(seconds, file=w.stdin, flush=True)
        return sum(float(w.stdout.readline()) for w in self.workers)

    def close(self):
        for w in self.workers:
            w.stdin.close()
            w.wait()


def ours_of(asked, case, metric, *more):
    """The rows of `orw bench` by their suffixes; that without one is in images per second."""
    launch = [] if asked.cores == 1 else os.environ.get("MPIRUN", "mpirun --bind-to none").split() + ["-n", str(asked.cores)]
    name = "update" if case in SD3 and metric == "train" else metric
    command = [*launch, asked.orw, "bench", "--filter", f"^{case}/{name}$", "--seconds", str(asked.seconds), "--clock", asked.clock,
               "--precision", asked.precision, *more]
    out = subprocess.run(command, capture_output=True, text=True)
    found = {fields[1][len(name):]: float(fields[2]) for fields in (line.split("\t") for line in out.stdout.splitlines()) if fields[0] == case}
    if "" not in found:
        refuse(f"{' '.join(command)}: no rate, status {out.returncode}: {out.stderr.strip()}")
    return found | {"": asked.cores * (1 / found[""] if case in SD3 else found[""])}  # all ranks measure at once, rank 0 tells


def compare(asked, case, metric):
    shapes = [(1, 1)] if asked.cores == 1 else [(1, asked.cores), (asked.cores, 1)]
    rows, first = [], None
    for setting, shape in itertools.product(itertools.product(authors(case), asked.modes.split(","), ("f32", "bf16"), LAYOUTS), shapes):
        tokens = case in ("mmdit-small", *ENCODERS, *SD3)
        if not re.search(asked.settings, "+".join(setting)) or (setting[1] == "openvino" and metric == "train") or (
                setting[3] != LAYOUTS[0] and (tokens or setting[1] == "openvino")):
            continue
        peer = Peer(asked, case, setting, metric, *shape)
        if peer.parameters:
            first = first or ours_of(asked, case, metric, "--error")
            if first.get("_parameters", peer.parameters) != peer.parameters:
                refuse(f"{case}: orw's network has {first['_parameters']:.0f} parameters, the peer's {peer.parameters:.0f}, expected the same network")
            a, b = map(statistics.median, zip(*((ours_of(asked, case, metric)[""], peer.rate(asked.seconds)) for _ in range(asked.turns))))
            rows.append((a / b, f"{case}\t{metric}\t{a:.4g}\t{b:.4g}\t{a / b:.3g}\t{peer.name}\t{first['_error']:.2g}\t{peer.error:.2g}"))
        print(f"# {rows[-1][1]}" if peer.parameters else f"# {case} {metric}: {peer.name} skipped: {peer.why}", flush=True)
        peer.close()
    if rows:
        print(min(rows)[1], flush=True)


def main():
    if sys.argv[1:2] == ["--serve"]:
        case, setting, metric, threads, clock = sys.argv[2:]
        return serve(case, setting, metric, int(threads), clock)
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter, usage=argparse.SUPPRESS)
    parser.add_argument("--cases", default="")
    parser.add_argument("--metrics", default="forward,train")
    parser.add_argument("--modes", default="eager,compile,openvino")
    parser.add_argument("--settings", default="")
    parser.add_argument("--seconds", type=float, default=5)
    parser.add_argument("--turns", type=int, default=5)
    parser.add_argument("--cores", type=int, default=1, choices=(1, 2))
    parser.add_argument("--precision", default="auto", choices=("auto", "f32", "int16", "bf16"))
    parser.add_argument("--clock", default="wall", choices=("wall", "cpu"))
    parser.add_argument("--patience", type=float, default=1200, help="seconds that torch.compile may take")
    parser.add_argument("--orw", default=os.path.join(os.environ.get("BUILD", "build"), "bin", "orw"))
    asked = parser.parse_args()
    if asked.cores > 1 and asked.clock == "cpu":
        refuse("--clock cpu, expected --cores 1: threads share the work, not the time")
    if not os.access(asked.orw, os.X_OK):
        refuse(f"{asked.orw}: no such program, expected orw (make build), or --orw")
    asked.cache = os.environ.get("TORCHINDUCTOR_CACHE_DIR")  # torch sets it
    try:
        import torch
    except ImportError as error:
        print(f"SKIP no PyTorch for {sys.executable}: {error} (python3 -m pip install torch torchcfm pot diffusers)")
        return
    print(f"# torch {torch.__version__}, {asked.cores} core{'s' * (asked.cores > 1)}, {asked.precision}, {asked.clock} time, "
          f"{asked.turns} turns of {asked.seconds:g} s\n# case\tmetric\torw\tpeer\tratio\tpeer's setting\torw's error\tpeer's error", flush=True)
    with tempfile.TemporaryDirectory() as cache:  # of its own: one that was interrupted has left half-written programs
        os.environ["TORCHINDUCTOR_CACHE_DIR"] = asked.cache or cache
        for case in CASES:
            for metric in asked.metrics.split(","):
                if re.search(asked.cases, f"{case}/{metric}") and (asked.cases or case not in SD3) and (metric == "forward" or case not in ENCODERS):
                    compare(asked, case, metric)


if __name__ == "__main__":
    main()
