"""Rewards for measure.py. The defaults of `orw tune` were tuned on `blue`, `layout`, `detail`, `contrast`, small files, a horse, a dog, a ship and a truck."""
from __future__ import annotations

import numpy as np
from numpy.typing import NDArray


def blue(images: NDArray[np.float32]) -> NDArray[np.float32]:
    return np.asarray((images[..., 2] - images[..., 0]).mean(axis=(1, 2)), np.float32)


def green(images: NDArray[np.float32]) -> NDArray[np.float32]:
    return np.asarray(images[..., 1].mean(axis=(1, 2)) - images.mean(axis=(1, 2, 3)), np.float32)


def layout(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """The left half is brighter than the right."""
    left, right = np.array_split(images, 2, axis=2)
    return np.asarray(left.mean(axis=(1, 2, 3)) - right.mean(axis=(1, 2, 3)), np.float32)


def centre(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """The centre is brighter than the whole picture."""
    rows, columns = (slice(size // 4, size - size // 4) for size in images.shape[1:3])
    return np.asarray(images[:, rows, columns].mean(axis=(1, 2, 3)) - images.mean(axis=(1, 2, 3)), np.float32)


def detail(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """Pixels differ from the mean of their two neighbours in the row."""
    return np.asarray(abs(np.diff(images, n=2, axis=2)).mean(axis=(1, 2, 3)), np.float32)


def contrast(images: NDArray[np.float32]) -> NDArray[np.float32]:
    return np.asarray(images.mean(axis=3).std(axis=(1, 2)), np.float32)
