"""Gets the needed files of a repository through huggingface_hub.

data/fetch runs this file as `fetch.py MODELS OWNER/NAME [--without FOLDER]...`, so it imports nothing else of the package.
"""
from __future__ import annotations

import argparse
import contextlib
import filecmp
import glob
import itertools
import json
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from os.path import basename, dirname
from pathlib import Path
from typing import Any, NamedTuple

USUAL = ("model", "diffusion_pytorch_model", "adapter_model", "pytorch_lora_weights")  # what transformers, diffusers and PEFT read
VARIANTS = ("", "fp16", "bf16", "fp32", "ema", "non_ema")  # the best first
PARTS = r"unet|transformer|vae|scheduler|(text_encoder|tokenizer)(_\d+)?"
Reader = Callable[[str], "dict[str, Any]"]  # gives the JSON of a path


class FetchError(Exception):
    pass


class Weights(NamedTuple):
    """The name of a file with weights, or of their index."""

    folder: str
    stem: str
    variant: str
    shards: int
    is_index: bool
    path: str


def weights_in(paths: Sequence[str]) -> Iterator[Weights]:
    """The names are STEM[.VARIANT][-00001-of-00002][.VARIANT].safetensors[.index[.VARIANT].json]."""
    for path in paths:
        if name := re.fullmatch(r"(.+?)(?:-\d+-of-(\d+)(\.\w+)?)?\.safetensors(\.index(\.\w+)?\.json)?", basename(path)):
            whole = name[1] + (name[3] or name[5] or "")
            stem, _, variant = whole.partition(".") if whole.partition(".")[0] in USUAL else whole.rpartition(".")
            if not stem or stem not in USUAL and variant not in VARIANTS:
                stem, variant = whole, ""
            yield Weights(dirname(path), stem, variant, int(name[2] or 0), bool(name[4]), path)


def components(paths: Sequence[str], read: Reader) -> set[str]:
    index = read("model_index.json") if "model_index.json" in paths else {}
    return {name for name, kind in index.items() if isinstance(kind, list) and kind[1:2] != [None] and not name.startswith("_")}


def without_checkpoints(paths: Sequence[str]) -> list[str]:
    """The last one stays where the training has left nothing else."""
    def step(path: str) -> float:
        return int(found[1]) if (found := re.search(r"(?:^|/)checkpoint-(\d+)/", path)) else float("inf")

    last = max((step(weights.path) for weights in weights_in(paths)), default=0)
    return [path for path in paths if step(path) in (last, float("inf"))]


def in_own_folders(paths: Sequence[str], named: set[str]) -> list[str]:
    """A pipeline's components, or a model at the top with its parts; else the weights that have a configuration, if any have."""
    weights = {one.path: one for one in weights_in(paths)}
    if any(one.folder in named for one in weights.values()):
        return [path for path in paths if dirname(path) in named or not dirname(path) and path not in weights]
    if any(not one.folder and one.stem in USUAL for one in weights.values()):
        return [path for path in paths if dirname(path) in {"", *named} or re.fullmatch(PARTS, dirname(path))]
    described = {dirname(path) for path in paths if basename(path) == "config.json"} & {one.folder for one in weights.values()}
    return [path for path in paths if path not in weights or not described or dirname(path) in described]


def one_set(files: Sequence[Weights], read: Reader) -> list[str]:
    """The best variant, and one file before shards. The index tells the shards from those of an earlier upload."""
    best = min(files, key=lambda one: ((*VARIANTS, one.variant).index(one.variant), one.variant, one.is_index or one.shards > 0))
    if not best.is_index and not best.shards:
        return [best.path]
    sharded = [one for one in files if one.variant == best.variant]
    for index in (one.path for one in sharded if one.is_index):
        if shards := read(index).get("weight_map"):
            return [index, *{os.path.join(best.folder, basename(shard)) for shard in shards.values()}]
    return [one.path for one in sharded]


def needed(paths: Sequence[str], read: Reader, without: Sequence[str] = ()) -> list[str]:
    """Repositories hold their weights many times: in checkpoints, in other formats, as variants, or under another library's name."""
    paths = [path for path in paths if not path.startswith(("/", *(f"{folder.rstrip('/')}/" for folder in without))) and ".." not in path.split("/")]
    paths = in_own_folders(without_checkpoints(paths), components(paths, read))
    weights = sorted(weights_in(paths))
    with_usual = {one.folder for one in weights if one.stem in USUAL}
    stems = itertools.groupby((one for one in weights if one.stem in USUAL or one.folder not in with_usual), lambda one: (one.folder, one.stem))
    others = [path for path in paths if re.search(r"\.(json|txt|model)$|^LICEN[CS]E", path) and not re.search(r"\.index\.(\w+\.)?json$", path)]
    return sorted([*others, *(path for _, files in stems for path in one_set(list(files), read))])


def files_in(folder: Path) -> list[str]:
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file())


def download(name: str, patterns: Sequence[str], revision: str | None = None) -> Path:
    """The revision's folder in the cache of Hugging Face. Without the Hub, it is the newest that the cache has."""
    try:
        from huggingface_hub import snapshot_download
    except ImportError as error:
        raise FetchError(f"{name}: downloading it needs huggingface_hub; expected `{sys.executable} -m pip install huggingface_hub`") from error
    try:
        return Path(snapshot_download(name, revision=revision, allow_patterns=list(patterns)))
    except Exception as error:  # its classes depend on the version and on the HTTP client
        raise FetchError(f"{name}: neither the Hugging Face Hub nor its cache gives it ({' '.join(str(error).split())})") from error


class Revision:
    """The newest revision of a repository. Where the Hub does not list its files, it consists of what the cache has."""

    def __init__(self, name: str) -> None:
        self.name, self.folder = name, download(name, ["model_index.json"])
        self.paths, self.is_listed, self.licence = files_in(self.folder), False, None
        with contextlib.suppress(Exception):  # of the same classes as in download
            from huggingface_hub import model_info

            about = model_info(name, revision=self.folder.name)
            self.paths, self.is_listed = [file.rfilename for file in about.siblings], True
            self.licence = about.card_data.get("license_name") or about.card_data.get("license")

    def get(self, paths: Sequence[str]) -> None:
        if self.is_listed:
            download(self.name, [glob.escape(path) for path in paths], self.folder.name)

    def read(self, path: str) -> dict[str, Any]:
        self.get([path])
        try:
            return dict(json.loads((self.folder / path).read_bytes()))
        except (ValueError, TypeError) as error:
            raise FetchError(f"{self.name}: {path} is not an object of JSON ({error})") from error

    def complete(self, without: Sequence[str] = ()) -> list[str]:
        """Downloads the needed files, and returns their paths. An interrupted download may have left a part of them in the cache."""
        paths = needed(self.paths, self.read, without)
        folders = {one.folder for one in weights_in(paths)}
        if self.is_listed and not folders:
            raise FetchError(f"{self.name}: found no safetensors{' outside of --without' * bool(without)}; "
                             "for other formats, load the model in Python, and save_pretrained(FOLDER) writes them")
        self.get(paths)
        lacking = [path for path in paths if not (self.folder / path).is_file()]
        if not self.is_listed and "" not in folders:
            parts = components(paths, self.read) - {folder.rstrip("/") for folder in without} - folders
            lacking += [f"{part}/" for part in sorted(parts) if f"{part}/config.json" in paths or not (self.folder / part).exists()]
        if lacking or not folders:
            raise FetchError(f"{self.name}: the cache of Hugging Face lacks {(lacking or ['safetensors'])[0]}; expected the same command online")
        return paths


def is_cached(file: Path, path: str, snapshots: Path) -> bool:
    return any((snapshot / path).is_file() and filecmp.cmp(file, snapshot / path) for snapshot in snapshots.iterdir())


def replace(folder: Path, snapshot: Path, paths: Sequence[str]) -> None:
    """The folder changes only when all is there. Of its former files, those that the cache lacks may be the only copy, and are set aside."""
    aside = Path(next(itertools.filterfalse(os.path.exists, (f"{folder}.replaced-{number}" for number in itertools.count(1)))))
    folder.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(".partial", f"{folder.name}.", folder.parent) as scratch:
        for path in paths:
            (target := Path(scratch, "model", path)).parent.mkdir(parents=True, exist_ok=True)
            if path.endswith(".safetensors"):  # the others are small, and an edit of them should not reach the cache
                with contextlib.suppress(OSError):  # another file system
                    os.link((snapshot / path).resolve(), target)
            if not target.exists():
                shutil.copy2(snapshot / path, target)
        if folder.exists():
            folder.rename(aside)
        Path(scratch, "model").rename(folder)
    for path in files_in(aside):
        if is_cached(aside / path, path, snapshot.parent):
            (aside / path).unlink()
    for below, _, _ in os.walk(aside, topdown=False):
        with contextlib.suppress(OSError):  # it is not empty
            os.rmdir(below)
    if aside.exists():
        print(f"not of this revision, and moved to {aside}: {', '.join(files_in(aside))}")


def fetch(name: str, folder: Path, without: Sequence[str]) -> None:
    try:
        revision = Revision(name)
        if not revision.is_listed and folder.is_dir() and folder.stat().st_mtime_ns > revision.folder.stat().st_mtime_ns:
            raise FetchError(f"{name}: the Hub gives no list of files, and the cache has nothing newer")
    except FetchError as error:
        if not folder.is_dir():
            raise
        return print(f"warning: {folder} stays as it is, and may not be the newest revision. {error}", file=sys.stderr)
    source = f"licence: {revision.licence or 'see its page'}" if revision.is_listed else "from the cache, so it may not be the newest"
    print(f"{name}: revision {revision.folder.name:.12}; {source}", flush=True)
    paths = revision.complete(without)
    replace(folder.resolve(), revision.folder, paths)
    print(f"{folder}: {len(paths)} files, {sum((folder / path).stat().st_size for path in paths) / 1e6:.0f} MB")


def main() -> int:
    parser = argparse.ArgumentParser(prog="data/fetch", usage=argparse.SUPPRESS, allow_abbrev=False)
    parser.add_argument("models", type=Path)
    parser.add_argument("name")
    parser.add_argument("--without", action="append", default=[])
    given = parser.parse_args()
    if not re.fullmatch(r"\w[\w.-]*/\w[\w.-]*", given.name, re.ASCII):
        parser.error(f"found {given.name!r}, expected OWNER/NAME, as on the Hugging Face Hub")
    os.environ.setdefault("HF_HUB_VERBOSITY", "error")  # it warns of every repository that is no pipeline
    if not sys.stderr.isatty():
        os.environ.setdefault("HF_HUB_DISABLE_PROGRESS_BARS", "1")
    try:
        fetch(given.name, given.models / given.name, given.without)
    except FetchError as error:
        parser.error(str(error))
    except OSError as error:
        parser.error(f"{error}; set ORW_DATA to a folder of yours with room")
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
