"""Replaces the sources of random numbers and unique ids."""
