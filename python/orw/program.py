"""Finds the program `orw` and runs it."""
from __future__ import annotations

import contextlib
import importlib
import importlib.metadata
import json
import os
import re
import select
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .caller import ONE_THREAD, Caller
from .progress import Console

SWITCHES = ("keep-scores", "allow-change", "minimise", "control")
OWN_FILES = r'(reward: )?python:"[^"]*inputs/function\.py": |\S*inputs/orw_flow\.py: '  # the user knows nothing of these files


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


def tune_options(settings: Mapping[str, object], **options: object) -> list[str]:
    """Arguments of orw.tune as options of `orw tune`. None gives no option, and neither does a switch that is false."""
    keys: dict[str, object] = {"python.interpreter": sys.executable, **settings}
    named = {name.replace("_", "-"): value for name, value in options.items()}
    return [*(f"--{name}={value}" for name, value in named.items() if name not in SWITCHES and value is not None),
            *(f"--{name}" for name in SWITCHES if named.get(name)),
            *(f"--set={key}={str(value).lower() if isinstance(value, bool) else value}" for key, value in keys.items())]


def with_arguments(message: str) -> str:
    """Names the arguments of `tune` in place of the program's options."""
    message = re.sub(OWN_FILES, "", message)
    message = re.sub(rf"--({'|'.join(SWITCHES)})\b", lambda option: f"`{option[1].replace('-', '_')}=True`", message)
    message = re.sub(r"--(out|calls|fix|drop|scores|alpha|seed|jobs|best-of)\b", lambda option: f"`{option[1].replace('-', '_')}`", message)
    return re.sub(r"--(type|set)\b", lambda option: "`types`" if option[1] == "type" else "`settings`", message)


class Terminated(BaseException):
    pass


@contextlib.contextmanager
def ending_later() -> Iterator[None]:
    """The program ends with this process. So a batch system's signal, which would end it at once, first lets the program write a checkpoint."""
    def raise_terminated(number: int, _: object) -> None:
        for one in numbers:  # they come repeatedly
            signal.signal(one, signal.SIG_IGN if one == signal.SIGUSR1 else signal.SIG_DFL)
        raise Terminated(number)

    is_main = threading.current_thread() is threading.main_thread()
    numbers = [number for number in (signal.SIGTERM, signal.SIGUSR1) if is_main and signal.getsignal(number) == signal.SIG_DFL]
    with contextlib.ExitStack() as undo:
        for number in numbers:
            undo.callback(signal.signal, number, signal.signal(number, raise_terminated))
        try:
            yield
        except Terminated as terminated:
            undo.close()
            signal.raise_signal(terminated.args[0])


def attend(process: subprocess.Popen[bytes], console: Console, show: Callable[[str], None], caller: Caller | None) -> None:
    """Hands each finished line to `show` and lets the caller answer, until the process has ended."""
    while True:
        ended, poll = process.poll() is not None, select.poll()
        for descriptor in (console.source, *(caller.descriptors() if caller and not ended else ())):
            poll.register(descriptor, select.POLLIN)
        ready = [descriptor for descriptor, _ in poll.poll(20)]
        if console.source in ready:
            console.read(show)
        elif ended:
            return console.finish(show)
        if caller:
            caller.attend(ready)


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

    def run(self, arguments: Sequence[str], quiet: bool, caller: Caller | None = None) -> str:
        """Shows the program's messages, or only its warnings if `quiet`. Returns its standard output, which is shown last."""
        errors = []

        def show(line: str) -> None:
            if error := re.match("(?:orw|data/fetch): error: (.*)|(.*error while loading shared libraries.*)", line):
                errors.append(with_arguments(error[1] or error[2] or "").strip())
            elif line.startswith("warning: "):
                console.print(with_arguments(line))
            elif not quiet:
                console.print(re.sub(OWN_FILES, "", line))

        environment = {**self.environment, "ORW_PYTHON": sys.executable, **({**ONE_THREAD, "ORW_CALLER": caller.name} if caller else {})}
        with tempfile.TemporaryFile("w+", errors="replace") as output, contextlib.closing(Console(progress=not quiet)) as console:
            with ending_later(), subprocess.Popen([self.path, *arguments], env=environment, stdout=output, stderr=console.sink) as process:
                try:
                    attend(process, console, show, caller)
                except BaseException:  # also a caller's time limit, or a closed sys.stdout
                    # An interrupt may have reached the program too, and a SIGTERM after it would end it without a checkpoint.
                    process.send_signal(signal.SIGUSR1)
                    attend(process, console, show, caller)
                    raise
                finally:
                    process.kill()  # after a second interrupt, nobody would answer it
            output.seek(0)
            text = output.read()
        if process.returncode:
            raise TuneError(errors[-1] if errors else f"orw {arguments[0]} ended with status {process.returncode}; the same call resumes it")
        if not quiet:
            print(with_arguments(text), end="", flush=True)
        return text
