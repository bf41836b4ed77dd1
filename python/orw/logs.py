"""Curves as TensorBoard logs."""
from __future__ import annotations

import io
import math
import os
import time
from pathlib import Path
from typing import Iterator

from .results import Run, read_runs

SUFFIX = ".orw"  # of our event files, which the next export replaces


def curves(run: Run) -> Iterator[tuple[int, dict[str, float]]]:
    """The update of each row of evaluation and metrics, and its finite values by TABLE/COLUMN."""
    for table in ("evaluation", "metrics"):
        columns = run.tables.get(table, {})
        for row, update in enumerate(columns.get("update", ())):
            yield int(update), {f"{table}/{name}": float(values[row]) for name, values in columns.items() if name != "update" and math.isfinite(values[row])}


def encode(run: Run) -> bytes:
    """The content of the run's event file."""
    try:
        from tensorboard.compat.proto.event_pb2 import Event, SessionLog
        from tensorboard.compat.proto.summary_pb2 import Summary
        from tensorboard.summary.writer.record_writer import RecordWriter
    except ImportError as error:
        raise ImportError(f"{error}; expected TensorBoard (pip install tensorboard)") from None
    content = io.BytesIO()
    writer = RecordWriter(content)
    written = (run.folder / "run.h5").stat().st_mtime

    def add(**fields: object) -> None:
        writer.write(Event(wall_time=written, **fields).SerializeToString())

    add(file_version="brain.Event:2")
    add(step=0, session_log=SessionLog(status=SessionLog.START))  # an open TensorBoard drops the points that it has
    for update, values in curves(run):
        add(step=update, summary=Summary(value=[Summary.Value(tag=tag, simple_value=value) for tag, value in values.items()]))
    return content.getvalue()


def replace_events(folder: Path, content: bytes) -> None:
    """Replaces our event files in a way that an open TensorBoard follows.

    It reads files in the order of their names, and never gets past one that has vanished. So earlier files are emptied, not removed.
    """
    folder.mkdir(parents=True, exist_ok=True)
    earlier = sorted(file for file in folder.glob(f"events.out.tfevents.{'[0-9]' * 10}*{SUFFIX}") if file.stat().st_size)
    if len(earlier) == 1 and earlier[0].read_bytes() == content:
        return
    stamp = max([int(time.time()), *(int(file.name.split(".")[3]) + 1 for file in earlier)])
    partial = folder / f"partial{SUFFIX}"
    partial.write_bytes(content)
    partial.replace(folder / f"events.out.tfevents.{stamp:010d}{SUFFIX}")
    for file in earlier:
        file.write_bytes(b"")


def write_tensorboard(results: str | os.PathLike[str], logdir: str | os.PathLike[str]) -> list[Path]:
    """Writes the curves of every run to LOGDIR/EXPERIMENT/RUN, with the update as step, and returns these folders."""
    folders = []
    for run in read_runs(results):
        folder = Path(logdir).expanduser() / run.experiment / run.folder.name
        replace_events(folder, encode(run))
        folders.append(folder)
    return folders
