"""Finds the user's files that a reward reads, and notes their digests in the experiment's rewards.txt (src/reward/scores/versions.c)."""
from __future__ import annotations

import contextlib
import hashlib
import os
import re
import shutil
import sys
import time
from types import CodeType
from typing import Any, Iterable, Iterator

WRITTEN = "-"  # in place of a digest: the reward writes this file, so it is no input
SYSTEM = ("/proc", "/sys", "/dev", "/run", "/etc", "/usr", "/var", "/bin", "/lib", "/lib64")
INSTALLED = (os.path.dirname(os.__file__) + "/", *(f"{sys.prefix}/{part}/" for part in ("bin", "lib", "share")))
OF_LIBRARIES = re.compile(r"/\.|\.egg-info/|/__pycache__/|/torchinductor_|[\t\n]")
# Libraries open these in compiled code, which raises no audit event. Their names in the reward's source tell instead.
OPENED_UNSEEN = (".h5", ".hdf5", ".nc", ".safetensors", ".onnx", ".parquet", ".feather", ".db", ".sqlite")


def is_installed(path: str) -> bool:
    return "-packages/" in path or "/python/orw/" in path or path.startswith(INSTALLED)


def module_files(names: Iterable[str]) -> set[str]:
    files = (getattr(sys.modules.get(name), "__dict__", {}).get("__file__") for name in names)
    return {file for file in files if isinstance(file, str) and not is_installed(file)}


def constants(code: CodeType) -> Iterator[object]:
    for constant in code.co_consts:
        yield from constants(constant) if isinstance(constant, CodeType) else constant if isinstance(constant, tuple) else [constant]


def sha256(path: str) -> str:
    digest = hashlib.sha256()
    with open(path, "rb") as file:
        while block := file.read(1 << 20):
            digest.update(block)
    return digest.hexdigest()


class Reads:
    """Watches the code within `with`. `key` names the reward's version in `record`, and then the time at which the rank opened it.

    `listed` are its parts already, the reward's file first."""

    active: Reads | None = None
    is_hooked = False  # an audit hook cannot be removed

    def __init__(self, record: str, key: str, listed: list[str]) -> None:
        self.key, began = key.split(" ")
        self.record, self.began = os.path.abspath(record), int(began)
        self.start, self.folder = os.getcwd(), os.path.dirname(os.path.realpath(listed[0]))
        self.modules = set(sys.modules)
        # A traceback reads the sources of modules that the reward does not need.
        self.seen = {os.path.realpath(file) for file in (record, *listed, *module_files(self.modules))}
        self.noted: dict[str, str] = {}  # the spelling of each file that counts as an input, by its real path
        self.named: set[str] = set()  # files that another program or a library may read or write
        self.is_recorded = False  # a trial may come before the version's record, and then leaves no scores
        with contextlib.suppress(OSError), open(record, errors="surrogateescape") as lines:
            for line in lines:
                self.take_line(line.rstrip("\n"))

    def take_line(self, line: str) -> None:
        self.is_recorded |= line == f"scores\t{self.key}"
        if found := re.fullmatch(r"read\t(\S+) \S+ (.+)", line):
            real = os.path.realpath(os.path.join(self.start if found[2].startswith("./") else self.folder, found[2]))
            self.noted[real] = found[2]
            if found[1] == self.key:
                self.seen.add(real)

    def __enter__(self) -> None:
        if not Reads.is_hooked:
            sys.addaudithook(audit)
        Reads.active, Reads.is_hooked = self if self.is_recorded else None, True

    def __exit__(self, *_: object) -> None:
        Reads.active = None
        if not self.is_recorded:
            return
        imported = sys.modules.keys() - self.modules if len(sys.modules) != len(self.modules) else set()
        self.modules |= imported
        for path in (*module_files(imported), *self.named):
            with contextlib.suppress(OSError):  # the reward cannot have read it either
                (self.read if self.is_older(path) else self.write)(path)

    def is_older(self, path: str) -> bool:
        """Whether this is a file that has not been written or renamed since the reward began."""
        return os.path.isfile(path) and os.stat(path).st_ctime_ns not in range(self.began, time.time_ns() + 1)

    def is_own(self, real: str) -> bool:
        near = max((os.path.commonpath([real, folder]) for folder in (self.start, self.folder)), key=len).rstrip("/")
        of_system = any(real.startswith(top + "/") and len(near) <= len(top) for top in SYSTEM)
        return not of_system and not is_installed(real) and not OF_LIBRARIES.search(real[len(near) :])

    def spelling(self, path: str) -> str:
        """A path that leads to the same file after the project has moved: from the working directory, or from the reward's folder."""
        if not os.path.isabs(path) and os.getcwd() == self.start:
            return os.path.join(".", os.path.normpath(path))
        relative = os.path.relpath(path, self.folder)
        return os.path.abspath(path) if relative.startswith("../../") else relative

    def append(self, digest: str, spelling: str) -> None:
        with open(self.record, "ab", buffering=0) as file:
            file.write(os.fsencode(f"\nread\t{self.key} {digest} {spelling}\n"))

    def read(self, path: str) -> None:
        if "-packages/" in path or (real := os.path.realpath(path)) in self.seen or not self.is_own(real) or not self.is_older(path):
            return
        self.seen.add(real)
        self.append(sha256(real), self.noted.setdefault(real, self.spelling(path)))
        if os.path.basename(path) == "config.json":  # of from_pretrained, which reads the weights beside it in compiled code
            self.name([name for name in os.listdir(os.path.dirname(real)) if name.endswith((".safetensors", ".onnx"))], [os.path.dirname(path)])

    def write(self, path: str) -> None:
        self.named.discard(path)
        self.seen.add(real := os.path.realpath(path))
        if real in self.noted:
            self.append(WRITTEN, self.noted.pop(real))

    def name(self, texts: Iterable[str], folders: Iterable[str]) -> None:
        paths = (os.path.join(folder, text) for folder in folders for text in texts)
        self.named.update(path if os.getcwd() == self.start else os.path.abspath(path) for path in paths if os.path.isfile(path))

    def search_texts(self, texts: Iterable[str], starts: list[str]) -> None:
        """A file's name and its folder may be two texts."""
        if names := [text for text in texts if text.endswith(OPENED_UNSEEN)]:
            self.name(names, {*starts, *(folder for start in starts for text in texts if os.path.isdir(folder := os.path.join(start, text)))})

    def search(self, code: CodeType) -> None:
        self.search_texts([text for text in constants(code) if isinstance(text, str)], ["", os.path.dirname(code.co_filename)])

    def run(self, words: list[str], folder: str) -> None:
        if program := shutil.which(os.path.join(folder, words[0]) if "/" in words[0] else words[0]):
            self.read(program)
        self.name({*words, *re.split(r"[\s=<>;'\"]+", " ".join(words))}, [folder])


def audit(event: str, arguments: tuple[Any, ...]) -> None:
    reads = Reads.active
    if not reads or event not in ("open", "ctypes.dlopen", "os.remove", "os.rename", "subprocess.Popen", "os.system", "exec"):
        return
    with contextlib.suppress(OSError, TypeError, ValueError):  # such as a descriptor in place of a path; the call itself reports what is wrong
        if event == "exec":
            if isinstance(arguments[0], CodeType) and not is_installed(arguments[0].co_filename):
                reads.search(arguments[0])
        elif event == "subprocess.Popen":
            reads.run([os.fsdecode(word) for word in arguments[1]], os.fsdecode(arguments[2] or ""))
        elif event == "os.system":
            reads.run(["sh", os.fsdecode(arguments[0])], "")
        elif event == "ctypes.dlopen" or event == "open" and not arguments[2] & (os.O_WRONLY | os.O_RDWR):
            reads.read(os.fsdecode(arguments[0]))
        else:
            reads.write(os.fsdecode(arguments[event == "os.rename"]))
