"""One number for each sample, from whatever a function returns."""
from __future__ import annotations

import inspect
import re
import sys
from typing import TYPE_CHECKING, Any, Callable, Mapping

from .errors import Refusal

if TYPE_CHECKING:
    from numpy import float64
    from numpy.typing import NDArray


def lacks_return(function: Callable[..., object]) -> bool:
    """Tells a forgotten `return` from a None that stands for a failed sample."""
    try:
        return not re.search(r"\b(return|lambda)\b", inspect.getsource(function))
    except (OSError, TypeError):
        return False


def without_details(found: Any, count: int) -> Any:
    """The scores of a pair (scores, details), as rewards for DDPO and Flow-GRPO return it. Flow-GRPO's sum of rewards is "avg"."""
    if not isinstance(found, (list, tuple)) or len(found) != 2:
        return found
    scores, details = found
    if isinstance(details, (list, tuple)) and details and isinstance(details[0], Mapping):  # a dictionary for each sample
        details = details[0]
    if isinstance(details, Mapping):
        return scores["avg"] if isinstance(scores, Mapping) and "avg" in scores else scores
    shape = (len(scores),) if isinstance(scores, (list, tuple)) else tuple(getattr(scores, "shape", ()))
    return scores if details is None and shape[:1] == (count,) else found


def as_scores(found: Any, count: int, name: str) -> NDArray[float64]:
    """One float64 per sample from a list, array, tensor or series. None and masked entries become NaN."""
    import numpy as np

    def plain(value: Any) -> Any:
        return value.detach().cpu().double().numpy() if hasattr(value, "detach") else np.nan if value is None else value

    def scalar(value: Any) -> Any:
        """One sample's score, out of any list or array that holds nothing else."""
        value = plain(without_details(value, 1))
        if isinstance(value, (list, tuple)):
            return scalar(value[0]) if len(value) == 1 else value
        if isinstance(value, (float, np.generic)):
            return value
        if getattr(value, "size", None) == 1:
            return np.nan if np.ma.is_masked(value) else plain(np.asarray(value).item())
        return np.nan if value is getattr(sys.modules.get("pandas"), "NA", None) else value

    def refusal(what: str) -> Refusal:
        return Refusal(f"{name} returned {what} for {count} sample{'s' * (count != 1)}, expected one number each")

    if found is None:
        raise refusal("None")
    if isinstance(found, (list, tuple)) or getattr(found, "dtype", None) == object and np.ndim(found) > 0:
        found = [scalar(value) for value in found]
    try:
        scores = np.asanyarray(plain(found))
    except ValueError:
        raise refusal("rows of several lengths") from None
    if scores.dtype.kind not in "biuf":
        raise refusal(f"a {type(found).__name__}" + {"U": " of text", "c": " of complex numbers"}.get(scores.dtype.kind, ""))
    if scores.size != count or (count > 1 and scores.shape[0] != count):
        raise refusal(f"an array of shape {scores.shape}" if scores.ndim > 1 else f"{scores.size} number{'s' * (scores.size != 1)}")
    doubles = scores.astype("<f8")
    result: NDArray[float64] = np.ma.filled(doubles, np.nan) if type(doubles) is not np.ndarray else doubles
    return result
