"""Keeps the traces and checkpoints of earlier releases usable."""
