"""Finds the program `orw` and runs it."""
from __future__ import annotations

import contextlib
import importlib
import importlib.metadata
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .progress import Console


class TuneError(RuntimeError):
    """The program is missing, has refused its input, or was stopped."""


def origin() -> str:
    """What pip has installed this package from."""
    try:
        record = json.loads(importlib.metadata.distribution("orw").read_text("direct_url.json") or "{}")
    except importlib.metadata.PackageNotFoundError:
        record = {}
    url, vcs = record.get("url", "orw"), record.get("vcs_info")
    return shlex.quote(f"{vcs['vcs']}+{url}@{vcs['commit_id']}" if vcs else url)


def remedy() -> str:
    """What to do without a program. python/hatch_build.py leaves a note where it could not compile one."""
    note = Path(__file__).with_name("not_built.json")
    if os.environ.get("ORW") or not note.exists():
        return ("In orw's source folder, `./reproduce.sh setup && make install PREFIX=$HOME/.local` installs it; "
                "then put it on PATH, or name it in the environment variable ORW")
    found = json.loads(note.read_text(encoding="utf-8"))
    again = f"{shlex.quote(sys.executable)} -m pip uninstall -y orw && {shlex.quote(sys.executable)} -m pip install --no-cache-dir {origin()}"
    if found["packages"] and shutil.which("apt-get"):
        apt = "sudo apt-get" if os.geteuid() else "apt-get"
        again = f"{apt} update && {apt} install {' '.join(found['packages'])} && {again}"
        return f"pip could not compile it ({found['reason']}). This command adds it: {again}"
    return f"pip could not compile it ({found['reason']}). When that is mended, this command adds it: {again}"


def search_path() -> list[str]:
    """sys.path, and then the folders of packages that are installed as editable, which may not be in it."""
    files = [str(getattr(module, "__dict__", {}).get("__file__")) for name, module in list(sys.modules.items()) if "." not in name]
    packages = [Path(file).parents[1] for file in files if file.endswith("/__init__.py") and "-packages/" not in file]
    return list(dict.fromkeys(os.path.abspath(str(folder)) for folder in (*sys.path, *packages)))


def tune_options(settings: Mapping[str, object], **options: object) -> list[str]:
    """Arguments of orw.tune as options of `orw tune`. None and False give no option."""
    keys: dict[str, object] = {"python.interpreter": sys.executable, **settings}
    return [*(f"--{name.replace('_', '-')}" + ("" if value is True else f"={value}")
              for name, value in options.items() if value is not None and value is not False),
            *(f"--set={key}={str(value).lower() if isinstance(value, bool) else value}" for key, value in keys.items())]


def with_arguments(message: str) -> str:
    """Names the arguments of `tune` in place of the program's options."""
    message = re.sub(r"--(keep-scores|allow-change|minimise|control)\b", lambda option: f"`{option[1].replace('-', '_')}=True`", message)
    message = re.sub(r"--(out|calls|fix|drop|scores|alpha|seed|jobs)\b", r"`\1`", message)
    return re.sub(r"--(type|set)\b", lambda option: "`types`" if option[1] == "type" else "`settings`", message)


@dataclass(frozen=True)
class Program:
    path: str
    environment: Mapping[str, str]

    @staticmethod
    def find() -> Program:
        """The one that ORW names, else the one that pip has installed with this package, else any other."""
        named = os.environ.get("ORW")
        if not named and (Path(__file__).parents[1] / "orw_engine").is_dir():
            engine = importlib.import_module("orw_engine")  # packaging/wheel/launcher.py
            try:
                return Program(engine.PROGRAM, engine.environment())
            except OSError as error:
                raise TuneError(str(error)) from None
        names = [named] if named else ["orw", f"{sys.prefix}/bin/orw", str(Path(__file__).resolve().parents[2] / "build/bin/orw")]
        for name in names:
            if found := shutil.which(name):
                return Program(found, dict(os.environ))
        raise TuneError(f"the program {names[0]} was not found. {remedy()}")

    def run(self, arguments: Sequence[str], quiet: bool, **variables: str) -> str:
        """Shows the program's messages, or only its warnings if `quiet`. Returns its standard output, which is shown last."""
        errors = []

        def show(line: str) -> None:
            if error := re.match("(?:orw|data/fetch): error: (.*)|(.*error while loading shared libraries.*)", line):
                errors.append(with_arguments(error[1] or error[2] or "").strip())
            elif line.startswith("warning: "):
                console.print(with_arguments(line))
            elif not quiet:
                console.print(line)

        environment = {**self.environment, "ORW_PYTHON_PATH": os.pathsep.join(search_path()), **variables}
        with tempfile.TemporaryFile("w+", errors="replace") as output, contextlib.closing(Console(progress=not quiet)) as console:
            with subprocess.Popen([self.path, *arguments], env=environment, stdout=output, stderr=console.sink) as process:
                try:
                    console.follow(process, show)
                except BaseException:  # also a caller's time limit, or a closed sys.stdout
                    # An interrupt may have reached the program too, and a SIGTERM after it would end it without a checkpoint.
                    process.send_signal(signal.SIGUSR1)
                    console.follow(process, show)
                    raise
            output.seek(0)
            text = output.read()
        if process.returncode:
            raise TuneError(errors[-1] if errors else f"orw {arguments[0]} ended with status {process.returncode}; the same call resumes it")
        if not quiet:
            print(with_arguments(text), end="", flush=True)
        return text
