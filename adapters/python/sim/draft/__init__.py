"""Drafts an adapter from source code. This package imports nothing of the runtime."""
