"""hub.py - data/fetch against a server on the loopback address, which answers as much as curl and huggingface_hub ask of the Hub."""
import hashlib
import json
import os
import random
import re
import runpy
import shutil
import subprocess
import tarfile
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import unquote

ROOT = Path(os.environ["ORW_ROOT"])
MODULE = runpy.run_path(str(ROOT / "python/orw/fetch.py"))
S, W, TOKEN = "safetensors", "diffusion_pytorch_model", "hf_onlyforthistest"
DDPM = {"_class_name": "DDPMPipeline", "unet": ["diffusers", "UNet2DModel"], "scheduler": ["diffusers", "DDPMScheduler"], "vae": [None, None]}
SHARDS = [f"model-0000{i}-of-00002.{S}" for i in (1, 2)]
INDEX = {"weight_map": dict(zip("ab", SHARDS))}
RANDOM = random.Random(1)


def lay(folder, *paths):
    for path in paths:
        Path(folder, path).parent.mkdir(parents=True, exist_ok=True)
        described = DDPM if path == "model_index.json" else INDEX if ".index." in path else {}
        Path(folder, path).write_bytes(json.dumps(described).encode() if path.endswith(".json") else RANDOM.randbytes(9000))


def content(folder):
    return {path: Path(folder, path).read_bytes() for path in MODULE["files_in"](Path(folder))}


def sha256(data):
    return hashlib.sha256(data).hexdigest()


class Hub(BaseHTTPRequestHandler):
    """Serves hub/OWNER/NAME. The owner `gated` wants the token. Files that match `cut` break off after 3000 bytes, and `missing` ones get a 404."""

    def answer(self, status, body=b"", **headers):
        self.send_response(status)
        for name, value in {"Content_Length": len(body), **headers}.items():
            self.send_header(name.replace("_", "-"), str(value))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body[:3000] if re.search(self.server.cut, self.path) else body)

    def do_GET(self):
        self.server.requests.append((self.command, self.path, dict(self.headers)))
        asked = re.match(r"(?:/api/models)?/([^/]+/[^/?]+)(?:/(tree|resolve)/\w+/?([^?]*))?", self.path)
        name, kind, path = asked.groups() if asked else ("none", None, None)
        if not (files := content(Path("hub", name))):
            return self.answer(404, X_Error_Code="RepoNotFound")
        revision = sha256(repr(files).encode())[:40]
        if kind == "tree":
            tree = [{"type": "file", "path": path, "size": len(data), "oid": sha256(data)[:40]} for path, data in files.items()]
            return self.answer(200, json.dumps(tree).encode())
        if not kind:
            about = {"id": name, "sha": revision, "cardData": {"license": "mit"}, "siblings": [{"rfilename": path} for path in files]}
            return self.answer(200, json.dumps(about).encode())
        if name.startswith("gated/") and self.headers["Authorization"] != f"Bearer {TOKEN}":
            return self.answer(401, X_Error_Code="GatedRepo")
        if re.search(self.server.missing, path):
            return self.answer(404)
        data, start = files[unquote(path)], int(re.sub(r"\D", "", self.headers["Range"] or "0"))
        if start and self.server.has_ranges:
            return self.answer(206 if start < len(data) else 416, data[start:], Content_Range=f"bytes {start}-{len(data) - 1}/{len(data)}")
        self.answer(200, data, ETag=f'"{sha256(data)[:40]}"', X_Repo_Commit=revision)

    do_HEAD = do_GET

    def log_message(self, *_):
        pass


class Choice(unittest.TestCase):
    def test_repositories_as_they_are_published(self):
        """Paths that begin with - are left."""
        for described, paths in [
            (DDPM, f"model_index.json LICENSE scheduler/scheduler_config.json unet/config.json unet/{W}.{S} -unet_ema/config.json -unet_ema/{W}.{S} "
                   f"-vae/config.json -vae/{W}.{S} -checkpoint-500/unet/{W}.{S} -unet/old/{W}.{S} -logs/events.json -single.{S} -{W}.{S} -README.md"),
            (DDPM, f"model_index.json config.json scheduler_config.json {W}.{S} -{W}.bin -ema/config.json -ema/{W}.{S}"),
            ({}, f"config.json model.{S} -open_clip_model.{S} vocab.json merges.txt -onnx/config.json -0_CLIPModel/config.json -0_CLIPModel/model.{S}"),
            ({}, f"config.json {SHARDS[0]} {SHARDS[1]} model.{S}.index.json -consolidated.{S} -pytorch_model.bin.index.json"),
            ({}, f"config.json model.{S} -{SHARDS[0]} -{SHARDS[1]} -model.{S}.index.json"),
            (INDEX, f"model.{S}.index.json {SHARDS[0]} {SHARDS[1]} -model-00001-of-00001.{S}"),
            ({}, f"config.json {W}.{S} -{W}.fp16.{S} -{W}.ema.{S} -{W}.fp8_e4m3fn.{S} -{W}.non_ema.{S}"),
            ({}, f"{W}.fp16-00001-of-00002.{S} {W}.fp16-00002-of-00002.{S} {W}.{S}.index.fp16.json -{W}-00001-of-00001.bf16.{S} -{W}.{S}.index.bf16.json"),
            ({}, f"pytorch_lora_weights.{S} -checkpoint-500/pytorch_lora_weights.{S} -checkpoint-500/state.json"),
            ({}, f"checkpoint-1000/config.json checkpoint-1000/model.{S} -checkpoint-900/config.json -checkpoint-900/model.{S}"),
            ({}, f"sd3.5_medium.{S} style-v1.0.{S} -style-v1.0.fp16.{S} text_encoders/clip_l.{S} fp16.{S} -../outside.json"),
        ]:
            self.assertEqual(MODULE["needed"]([path.lstrip("-") for path in paths.split()], lambda _: described),
                             sorted(path for path in paths.split() if path[0] != "-"))


class Served(unittest.TestCase):
    def setUp(self):
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(tempfile.mkdtemp(dir="."))
        self.server = server = ThreadingHTTPServer(("127.0.0.1", 0), Hub)
        server.requests, server.cut, server.missing, server.has_ranges = [], "^$", "^$", True
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url, self.program = f"http://127.0.0.1:{server.server_port}", ROOT / "data/fetch"
        os.mkdir("bin")
        os.symlink(shutil.which("true"), "bin/sleep")
        self.variables = {"PATH": f"{os.getcwd()}/bin:{os.environ['PATH']}", "HOME": os.getcwd(), "ORW_DATA": "data", "HF_ENDPOINT": self.url,
                          "ORW_PYTHON": os.environ["ORW_PYTHON"], "HF_HUB_DISABLE_TELEMETRY": "1"}

    def fetch(self, *arguments, refused="", **variables):
        self.server.requests.clear()
        ended = subprocess.run([self.program, *arguments], env=self.variables | variables, capture_output=True, text=True)
        self.assertRegex(f"{ended.returncode} {ended.stderr}", f"^2 data/fetch: error: .*{refused}.*\n\\Z" if refused else "^0 ")
        return ended.stdout + ended.stderr

    def ranges(self):
        return [headers["Range"] for _, _, headers in self.server.requests if "Range" in headers]


class Curl(Served):
    def test_cifar10(self):
        def pack(*names):
            with tarfile.open("hub/some/data/all.tar.gz", "w:gz") as archive:
                for name in names:
                    archive.add(name)
            self.variables["ORW_CIFAR10_SHA256"] = sha256(Path("hub/some/data/all.tar.gz").read_bytes())

        batches = "cifar-10-batches-bin"
        for folder in (batches, "hub/some/data"):
            os.makedirs(folder)
        for name in ["test_batch", *(f"data_batch_{i}" for i in range(1, 6))]:
            Path(batches, f"{name}.bin").write_bytes(b"\1" + RANDOM.randbytes(3072))
        self.variables["ORW_CIFAR10_URL"] = f"{self.url}/some/data/resolve/main/all.tar.gz"
        pack(f"{batches}/test_batch.bin")
        self.fetch("cifar10", "half", refused=f"holds no {batches}")
        self.assertEqual(os.listdir("half"), ["cifar-10-binary.tar.gz.partial"])
        pack(batches)
        self.fetch("cifar10", "other", ORW_CIFAR10_SHA256="0" * 64, refused="SHA-256.*removed")
        self.assertEqual(os.listdir("other"), [])
        self.fetch("cifar10")
        self.assertEqual((os.listdir("data/cifar10"), content(f"data/cifar10/{batches}")), ([batches], content(batches)))
        self.assertIn("is there", self.fetch("cifar10"))
        self.assertEqual(self.server.requests, [])

    def pin(self):
        lay("hub/some/net", "config.json", f"model.{S}")
        os.makedirs("own/models")
        self.program = shutil.copy(self.program, "own")
        files = "".join(f"file {sha256(data)} {len(data)} {path}\n" for path, data in content("hub/some/net").items())
        Path("own/models/net.files").write_text(f"repository some/net\nrevision abc\nlicence mit\n{files}")

    def test_a_download_goes_on(self):
        self.pin()
        self.server.cut, self.server.has_ranges = S, False
        self.fetch("net", refused="cannot be got.*goes on")
        Path(f"data/models/net.partial/model.{S}").write_bytes(content("hub/some/net")[f"model.{S}"][:1000])
        self.server.missing, self.server.has_ranges = S, True
        self.fetch("net", refused="404.*1000 bytes are kept")
        self.assertEqual(os.listdir("data/models"), ["net.partial"])
        self.server.missing = "^$"
        self.fetch("net", HF_TOKEN=TOKEN)
        self.assertEqual(self.ranges(), ["bytes=1000-", "bytes=4000-", "bytes=7000-"])
        self.assertNotIn(TOKEN, repr(self.server.requests))
        self.assertEqual((os.listdir("data/models"), content("data/models/net")), (["net"], content("hub/some/net")))

    def test_an_edited_file_is_set_aside(self):
        self.pin()
        self.fetch("net")
        Path("data/models/net/config.json").write_text("edited")
        self.assertIn("net.replaced-1", self.fetch("net"))
        self.assertEqual(len(self.server.requests), 1)
        self.assertEqual((content("data/models/net"), content("data/models/net.replaced-1")), (content("hub/some/net"), {"config.json": b"edited"}))

    def test_offline(self):
        self.pin()
        self.fetch("net", HF_HUB_OFFLINE="1", refused="HF_HUB_OFFLINE")
        shutil.copytree("hub/some/net", "hf/hub/models--some--net/snapshots/abc")
        self.fetch("net", HF_HUB_OFFLINE="1", HF_HOME="~/hf")
        self.assertEqual((self.server.requests, content("data/models/net")), ([], content("hub/some/net")))

    def test_arguments(self):
        self.fetch(refused="no data set named")
        self.fetch("imagenet", refused="expected cifar10, or a model: ddpm-cifar10, dinov2-small, siglip-base, OWNER/NAME")
        self.fetch("cifar10", "b", "c", refused="'c' is one argument too many")
        self.fetch("cifar10", "/dev/null/data", refused="cannot be written")
        self.fetch("../net", refused="expected OWNER/NAME")
        self.fetch("some/net", "--with", "x", refused="--with")
        self.fetch("some/net", ORW_PYTHON="none", refused="huggingface_hub")
        Path("huggingface_hub.py").write_text("raise ImportError")
        self.fetch("some/net", PYTHONPATH=".", refused="pip install huggingface_hub")


class Repository(Served):
    def test_a_new_revision_replaces_the_old_one(self):
        lay("hub/some/net", "config.json", f"model.{S}", "tokenizer/wörter [1].txt")
        self.assertIn("licence: mit", self.fetch("some/net"))
        self.assertEqual(first := content("data/models/some/net"), content("hub/some/net"))
        shutil.rmtree("hub/some/net")
        lay("hub/some/net", "config.json", f"model.{S}.index.json", *SHARDS)
        self.server.missing = SHARDS[1]
        self.fetch("some/net", refused="some/net")
        self.fetch("some/net", HF_HUB_OFFLINE="1", refused="cache of Hugging Face lacks model-")
        self.assertEqual(content("data/models/some/net"), first)
        self.server.missing = "^$"
        Path("data/models/some/net/config.json").write_text("edited")
        self.assertIn("net.replaced-1: config.json", self.fetch("some/net"))
        shutil.rmtree(".cache")
        self.assertEqual((content("data/models/some/net"), content("data/models/some/net.replaced-1")), (content("hub/some/net"), {"config.json": b"edited"}))
        self.assertIn("stays", self.fetch("some/net", HF_HUB_OFFLINE="1"))

    def test_a_gated_pipeline(self):
        own = ["model_index.json", "unet/config.json", f"unet/{W}.{S}"]
        lay("hub/gated/net", *own, "scheduler/scheduler_config.json", f"unet/{W}.fp16.{S}", f"unet_ema/{W}.{S}")
        self.fetch("gated/net", refused="gated")
        self.fetch("gated/net", "--without", "scheduler", HF_TOKEN=TOKEN)
        self.assertEqual(list(content("data/models/gated/net")), own)
        self.assertFalse([path for path, data in content(".").items() if TOKEN.encode() in data])
        shutil.rmtree("data")
        self.fetch("gated/net", HF_HUB_OFFLINE="1", refused="lacks scheduler/")
        self.fetch("gated/net", "--without", "scheduler/", HF_HUB_OFFLINE="1")
        self.assertEqual((self.server.requests, list(content("data/models/gated/net"))), ([], own))

    def test_pickles_alone(self):
        lay("hub/some/old", "config.json", "pytorch_model.bin")
        self.fetch("some/old", refused="no safetensors.*save_pretrained")


unittest.main()
