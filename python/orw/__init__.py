"""Tunes designs with orw, and reads its results as pandas tables, NumPy arrays and TensorBoard logs (docs/python.md)."""
from .files import ResultsError, designs, samples
from .logs import write_tensorboard
from .results import runs
from .tuning import TuneError, tune

__all__ = ["ResultsError", "TuneError", "designs", "runs", "samples", "tune", "write_tensorboard"]
