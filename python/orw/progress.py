"""Passes a program's messages through sys.stdout, which is what a notebook shows, with its progress in one line."""
from __future__ import annotations

import contextlib
import os
import shutil
import sys
from collections.abc import Callable

ERASE = b"\r\x1b[K"  # precedes each state of the line of progress (src/base/log.c)


def is_watched() -> bool:
    return "ipykernel" in sys.modules or bool(getattr(sys.stdout, "isatty", bool)())


class Console:
    """`sink` is for the program's standard error. The program rewrites a line only on a terminal, and elsewhere writes one a minute."""

    def __init__(self, progress: bool) -> None:
        self.source = self.sink = -1
        if progress and is_watched():
            with contextlib.suppress(OSError):  # a container may have no pseudo-terminals
                self.source, self.sink = os.openpty()
        if self.source < 0:
            self.source, self.sink = os.pipe()
        self.pending = b""  # an unfinished line
        self.shown = ""

    def rewrite(self, text: str) -> None:
        """Notebooks know the carriage return, but not the sequence that erases a line."""
        if "ipykernel" not in sys.modules:
            text = text[: shutil.get_terminal_size().columns - 1]
        if text != self.shown:
            print("\r" + text.ljust(len(self.shown)), end="" if text else "\r", flush=True)
            self.shown = text

    def print(self, line: str) -> None:
        self.rewrite("")
        print(line, flush=True)

    def read(self, show: Callable[[str], None]) -> None:
        """Hands each finished line to `show`."""
        *lines, self.pending = (self.pending + os.read(self.source, 1 << 16)).split(b"\n")
        for line in lines:
            show(line.rpartition(ERASE)[2].decode(errors="replace").rstrip("\r"))
        if ERASE in self.pending:
            self.pending = self.pending[self.pending.rindex(ERASE) :]
            self.rewrite(self.pending[len(ERASE) :].decode(errors="replace"))

    def finish(self, show: Callable[[str], None]) -> None:
        if self.pending and ERASE not in self.pending:
            show(self.pending.decode(errors="replace"))

    def close(self) -> None:
        self.rewrite("")
        os.close(self.source)
        os.close(self.sink)
