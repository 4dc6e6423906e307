"""Implements WATCH in the store. A watch is valid until one of its keys is written or expires.

A version for each key would make the states infinite, so the store keeps only the valid watches. A
watch has the name "OWNER TOKEN". The owner is a thread or a task, and its next watch replaces any
that a failed call has left behind. The token distinguishes a late EXEC from the current one.
"""
from collections.abc import Callable

import wire
from wire import Json


class Watches:
    """Works on the store's data, which has the member "watches" only while there are any."""

    def __init__(self, data: Json) -> None:
        self.data = data

    def all(self) -> dict[str, list[str]]:
        return dict(self.data.get("watches", {}))

    def keep(self, watches: dict[str, list[str]]) -> None:
        self.data.pop("watches", None)
        if watches:
            self.data["watches"] = watches

    def of_others(self, name: str) -> dict[str, list[str]]:
        return {one: keys for one, keys in self.all().items()
                if one.split()[:-1] != name.split()[:-1]}

    def begin(self, name: str, keys: list[str]) -> None:
        self.keep({**self.of_others(name), name: sorted(set(keys))})

    def extend(self, name: str, keys: list[str]) -> None:
        if name in self.all():
            self.begin(name, self.all()[name] + keys)

    def end(self, name: str) -> None:
        self.keep({one: keys for one, keys in self.all().items() if one != name})

    def is_valid(self, name: str) -> bool:
        if name not in self.all() and self.of_others(name) != self.all():
            wire.bound("an EXEC fails if another WATCH of its thread has overtaken it")
        return name in self.all()

    def invalidate(self, is_touched: Callable[[str], bool]) -> None:
        self.keep({name: keys for name, keys in self.all().items()
                   if not any(map(is_touched, keys))})
