"""Implements sim.sql."""
