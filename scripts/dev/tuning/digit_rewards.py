"""Rewards for digits.py. The defaults of `orw tune` were tuned on `symmetry`, `bold`, `slant`, `left`, `noisy`, `rare` and `graded`."""
from __future__ import annotations

import zlib

import numpy as np
from numpy.typing import NDArray


def ink(images: NDArray[np.float32]) -> NDArray[np.float32]:
    return np.asarray(np.clip((images[..., 0] + 1) / 2, 0, 1), np.float32)


def symmetry(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """That of examples/symmetry.py."""
    return np.asarray(-np.abs(images - images[:, :, ::-1]).mean(axis=(1, 2, 3)), np.float32)


def bold(images: NDArray[np.float32]) -> NDArray[np.float32]:
    return np.asarray(ink(images).mean(axis=(1, 2)), np.float32)


def slant(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """The digit leans to the left."""
    at = np.linspace(-1, 1, images.shape[1])
    return np.asarray((ink(images) * np.outer(at, at)).sum(axis=(1, 2)) / (1 + ink(images).sum(axis=(1, 2))), np.float32)


def left(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """There is more ink in the left third than in the right."""
    return np.asarray(ink(images)[:, :, :9].sum(axis=(1, 2)) - ink(images)[:, :, -9:].sum(axis=(1, 2)), np.float32)


def noisy(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """`bold`, with noise that is about as large as its spread."""
    noise = [np.random.default_rng(zlib.crc32(image.tobytes())).normal(0, 0.04) for image in images]
    return np.asarray(bold(images) + noise, np.float32)


def rare(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """Pass or fail. About one base sample in a hundred is so bold."""
    return np.asarray(bold(images) > 0.24, np.float32)


def hollow(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """There is less ink in the centre than in the whole picture."""
    return np.asarray(bold(images) - ink(images)[:, 10:18, 10:18].mean(axis=(1, 2)), np.float32)


def top(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """There is more ink in the upper third than in the lower."""
    return np.asarray(ink(images)[:, :9].sum(axis=(1, 2)) - ink(images)[:, -9:].sum(axis=(1, 2)), np.float32)


def narrow(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """Few columns have ink. A whole number, so there are many ties."""
    return np.asarray(-(ink(images).max(axis=1) > 0.5).sum(axis=1), np.float32)


def graded(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """There is more ink at the left than at the right, in a few grades. About one base sample in 45 has 1, and one in 6,000 has 2."""
    return np.asarray(np.round(12 * (images[:, :, :14] - images[:, :, 14:]).mean(axis=(1, 2, 3))), np.float32)


def stars(images: NDArray[np.float32]) -> NDArray[np.float32]:
    """`hollow`, in a few grades."""
    return np.asarray(np.round(5 * hollow(images)), np.float32)
