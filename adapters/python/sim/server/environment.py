"""Resets os.environ, since the previous node may have stored its id there."""
import os

ENVIRONMENT: dict[bytes, bytes] = getattr(os.environ, "_data")
INHERITED = dict(ENVIRONMENT)


def set_environment(variables: dict[bytes, bytes]) -> None:
    if ENVIRONMENT != variables:
        ENVIRONMENT.clear()
        ENVIRONMENT.update(variables)
