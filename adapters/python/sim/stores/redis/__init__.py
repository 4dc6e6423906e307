"""Implements sim.redis."""
