"""Implements sim.kubernetes."""
