"""Serves a plain function as a reward: `reward = python:FILE.py[:FUNCTION]` (docs/rewards.md).

The programs carry these files and hand them to the interpreter in the order of src/reward/python.c. So each imports only earlier ones,
nothing else of the package, and NumPy only when it is needed.
"""
