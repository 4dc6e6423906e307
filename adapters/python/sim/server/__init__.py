"""Answers the wire's requests. It simulates one party at a time: a node, or the store."""
