"""Tunes models and designs with orw, and reads its results as pandas tables, NumPy arrays and TensorBoard logs (docs/python.md)."""
from .files import ResultsError, designs, samples
from .flow import Flow
from .logs import write_tensorboard
from .results import runs
from .tuning import TuneError, TuneResult, tune

__all__ = ["Flow", "ResultsError", "TuneError", "TuneResult", "designs", "runs", "samples", "tune", "write_tensorboard"]
