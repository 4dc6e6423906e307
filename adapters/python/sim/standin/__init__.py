"""Replaces the parts of Python's library that wait, draw, or reach the real world."""
