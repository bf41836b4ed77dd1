"""Results of orw as pandas tables, NumPy arrays and TensorBoard logs (docs/python.md)."""
from .files import ResultsError, designs, samples
from .logs import write_tensorboard
from .results import runs

__all__ = ["ResultsError", "designs", "runs", "samples", "write_tensorboard"]
