#!/usr/bin/env python3
"""A reward of your own with NumPy, for all images of a batch at once: how alike are left and right, -1 to 0?

    orw reward command:examples/reward_numpy.py --dataset mnist:test

The protocol is in docs/rewards.md; change only what is in reward()."""
import os
import struct
import sys

import numpy as np


def reward(images, captions):
    """images [count, height, width, channels] from -1 to 1; a number for each."""
    return -np.abs(images - images[:, :, ::-1]).mean(axis=(1, 2, 3), dtype=np.float64)


def main():
    source, sink = sys.stdin.buffer, os.fdopen(os.dup(1), "wb")
    os.dup2(2, 1)  # what is printed, here or by a library, is no answer
    while len(head := source.read(40)) == 40:
        magic, version, _, count, height, width, channels, _, _, letters = struct.unpack("<4s6I2fI", head)
        if magic != b"ORWR" or version != 1:
            sys.exit(f"found {magic} of version {version}, expected ORWR of version 1")
        source.read(8 * count)  # the number of each image within its batch
        captions = source.read(letters).decode().split("\n") if letters else [""] * count
        shape = count, height, width, channels
        images = np.frombuffer(source.read(4 * count * height * width * channels), "<f4").reshape(shape)
        found = np.asarray(reward(images, captions), "<f4")
        sink.write(struct.pack("<I", found.size) + found.tobytes())
        sink.flush()


main()
