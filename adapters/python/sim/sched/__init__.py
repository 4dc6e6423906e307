"""Runs a node's threads one at a time, and tracks the process from its start to its exit."""
