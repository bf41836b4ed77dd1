"""Puts the programs into the wheel, as the package orw_engine beside orw. The Makefile builds and installs them.

Where they cannot be compiled, the wheel has only the package orw, which reads results. Three variables choose otherwise:

    ORW_ENGINE=no    leave the programs out
    ORW_BUILT=DIR    take them from this folder of `make build`, and compile nothing
    ORW_BUNDLE=yes   add their libraries, for other machines (packaging/wheel/bundle.py); `make wheel` sets the last two
"""
from __future__ import annotations

import json
import os
import re
import runpy
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

PACKAGE = "orw_engine"


def make(root: Path, *arguments: str) -> None:
    subprocess.run(["make", "--no-print-directory", "-C", root, *arguments], check=True, stderr=subprocess.PIPE, text=True, errors="replace")


def why_not_built(root: Path, error: OSError | subprocess.CalledProcessError) -> dict[str, object]:
    """For orw.program.remedy: the reason, and Debian's packages that are missing."""
    try:
        answer = subprocess.run(["bash", "-c", ". scripts/needs.sh && needs_missing"], cwd=root, capture_output=True, text=True).stdout
    except OSError:
        answer = ""
    missing = dict(line.split() for line in answer.splitlines())
    said = (getattr(error, "stderr", None) or str(error)).splitlines()
    cause = next((line for line in said if "error" in line or "***" in line), said[-1])
    return {"reason": "it did not find " + ", ".join(missing) if missing and ("does not find" in cause or isinstance(error, OSError)) else cause,
            "packages": sorted(set(missing.values()))}


def remove_figures(published: Path) -> None:
    """They would bring the wheel near PyPI's limit, and `orw reproduce figures --published` draws them. `verify` checks the other files."""
    for folder in published.glob("*/figures"):
        shutil.rmtree(folder)
    sums = published / "SHA256SUMS"
    sums.write_text("".join(line for line in sums.read_text().splitlines(keepends=True) if not re.match(r"\w+  [^/]+/figures/", line)))


def install(root: Path, built: Path, engine: Path) -> None:
    """An installation without the C library, in a form that a wheel can hold."""
    make(root, "install-built", f"BUILD={built}", "SHARED=no", f"DESTDIR={engine.parent}", f"PREFIX=/{PACKAGE}")
    for folder in ("lib", "share/man", "share/bash-completion"):
        shutil.rmtree(engine / folder)
    remove_figures(engine / "share/orw/results/published")
    for path in list(engine.rglob("*")):
        if path.is_symlink() and os.access(path, os.X_OK):  # a copy would not find the files beside the original
            target = os.readlink(path)
            path.unlink()
            path.write_text(f'#!/bin/sh\nexec "$(dirname "$0")/{target}" "$@"\n')
            path.chmod(0o755)
        elif path.suffix == ".md" and f"/{PACKAGE}/" in (page := path.read_text(encoding="utf-8")):
            path.write_text(page.replace(f"/{PACKAGE}/share/orw", "$(orw home)").replace(f"/{PACKAGE}/", "$(orw home)/../../"), encoding="utf-8")
    shutil.copy(root / "packaging/wheel/launcher.py", engine / "__init__.py")


class EngineHook(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        root = Path(self.root)
        if version == "editable" or sys.platform != "linux" or os.environ.get("ORW_ENGINE") == "no" or not (root / "Makefile").exists():
            return
        self.scratch = tempfile.TemporaryDirectory()  # it goes with this object, after the wheel is written
        scratch = Path(self.scratch.name)
        built = Path(os.environ.get("ORW_BUILT") or scratch / "build").absolute()
        try:
            if not os.environ.get("ORW_BUILT"):
                make(root, f"-j{len(os.sched_getaffinity(0))}", "build", f"BUILD={built}")
            install(root, built, scratch / "wheel" / PACKAGE)
        except (OSError, subprocess.CalledProcessError) as error:
            note = why_not_built(root, error)
            if os.environ.get("ORW_BUILT") or os.environ.get("ORW_BUNDLE") == "yes":
                self.app.abort(f"orw: error: the programs cannot be put into the wheel: {note['reason']}", 2)
            self.app.display_warning(f"warning: orw.tune needs the program orw, which cannot be compiled here: {note['reason']}")
            (scratch / "not_built.json").write_text(json.dumps(note))
            build_data["force_include"][str(scratch / "not_built.json")] = "orw/not_built.json"
            return
        self.add_engine(scratch / "wheel", build_data)

    def add_engine(self, contents: Path, build_data: dict[str, Any]) -> None:
        platform = sysconfig.get_platform().replace("-", "_").replace(".", "_")
        build_data["dependencies"].append("huggingface_hub>=0.20")  # only orw.tune needs it
        if os.environ.get("ORW_BUNDLE") == "yes":
            bundler = runpy.run_path(os.path.join(self.root, "packaging/wheel/bundle.py"))
            platform = bundler["bundle"](contents, platform)
            build_data["dependencies"].append(bundler["MPI"])
        build_data.update(pure_python=False, tag=f"py3-none-{platform}")
        build_data["force_include"].update({str(folder): folder.name for folder in contents.iterdir()})
        # Not in pyproject.toml: without the programs, this command would hide or replace an orw that `make install` has put there.
        self.metadata.core.scripts["orw"] = f"{PACKAGE}:main"
