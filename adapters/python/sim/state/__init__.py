"""Dumps a node as JSON. Higher layers describe their own classes in registry.py."""
