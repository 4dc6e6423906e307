"""Connects client libraries to simulated stores, and executes their calls."""
