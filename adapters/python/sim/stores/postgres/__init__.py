"""Puts the store beneath psycopg for a search, and beneath libpq for a simulation."""
