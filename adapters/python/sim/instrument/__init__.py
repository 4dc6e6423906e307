"""Reads the user's modules as they are imported, and adds probes to their code."""
