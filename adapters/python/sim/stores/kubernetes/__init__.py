"""Patches the Kubernetes client for a search."""
