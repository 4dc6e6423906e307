"""Lets Scrutineer play the API server of Kubernetes. Import this module before the client.

A simulation runs any client unchanged. For a search, stores/kubernetes patches the official client,
which then has only ConfigMaps and Leases.
"""
from wire import Json

from . import apiserver, versions
from .stores import calls


class Store(apiserver.Store):
    """With `stamps`, a search's calls may carry the times of a Lease, but never dates in texts."""

    numbers_dates = True
    hides = ("record", "bit", "name", "new_bit", "dates", "format", "idle")
    read_types = ("Read",)
    lacked_methods = (r"(?!(read|create|replace|patch)_namespaced_(lease|config_map))"
                      r"(read|create|replace|patch|list|delete|get)_namespaced_\w+")

    def __init__(self, stamps: bool = False, connection_errors: bool = True) -> None:
        super().__init__()
        self.has_stamps = self.needs_decimals = stamps
        self.settings = {"connection_errors": {"default": connection_errors},
                         **calls.ERROR_SETTINGS}

    def assumes(self, settings: Json) -> list[str]:
        errors = "the status 429 or 500, or a reset"
        return ["clients compare versions, and dates in texts, only for equality",
                "a write that changes an object changes all dates in texts that others read",
                "to connect takes no time",
                f"a failed call may get {errors}, even if it has taken effect"
                if settings["store_errors"] else
                f"a failed call never gets {errors} (store_errors)",
                *([] if settings["connection_errors"] else
                  ["a failed call is an HTTP error, never a connection error (connection_errors)"])]


def patch_client() -> None:
    from .stores.kubernetes.connection import connect_clients
    connect_clients(Store)


versions.patch_client("kubernetes", Store, patch_client)
