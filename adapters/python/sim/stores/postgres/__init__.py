"""Puts the store beneath psycopg, in the place of libpq."""
