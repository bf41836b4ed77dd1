"""Releases 0.4.0 and 0.5.0 pickled the function of orw.tune into OUT/inputs."""
from __future__ import annotations

import contextlib
import hashlib
import pickle
import sys
import sysconfig
from pathlib import Path

PICKLED = "pickled_reward.py"


def digest_of_own_modules() -> str:
    """Of all that the user has imported."""
    library = Path(sysconfig.get_path("stdlib")).resolve()
    files = {getattr(module, "__dict__", {}).get("__file__") for name, module in list(sys.modules.items())
             if name.split(".")[0] not in ("__main__", "__mp_main__", "orw")}
    total = hashlib.sha256()
    for path in sorted(Path(file).resolve() for file in files if isinstance(file, str) and "-packages/" not in file):
        if library not in path.parents and path.is_file():
            total.update(path.read_bytes())
    return total.hexdigest()


def stored_source(inputs: Path) -> str:
    with contextlib.suppress(OSError, UnicodeError):
        if (source := (inputs / PICKLED).read_text(encoding="utf-8")).startswith('"""Written by orw.tune'):
            return source
    return ""


def is_function_of_0_4(inputs: Path, function: object) -> bool:
    """That release listed no parts, and knew a function by its pickle and by the user's modules."""
    import cloudpickle

    stored = stored_source(inputs)
    if "may import have the digest" not in stored or digest_of_own_modules() not in stored:
        return False
    with contextlib.suppress(Exception):  # what cannot be pickled is another function
        return repr(cloudpickle.dumps(function, protocol=pickle.HIGHEST_PROTOCOL)) in stored
    return False


def remove_pickles(inputs: Path) -> None:
    """They have every variable that the function used, such as a service's key."""
    if stored_source(inputs):
        (inputs / PICKLED).with_suffix(".pickle").unlink(missing_ok=True)
        (inputs / PICKLED).unlink()
