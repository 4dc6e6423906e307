"""Finds source events: the user's lines at which a step changes the node, stores or sends."""
import functools
import os
import sys
from collections.abc import Iterable, Iterator
from types import FrameType
from typing import Any

import wire
from wire import Json, WireStep

from ..base.places import owner_of
from ..network.calls import Network


@functools.cache
def part_of(file: str) -> str:
    """Works like `owner_of`, but returns "adapter" for the adapter's file."""
    adapter = getattr(sys.modules["__main__"], "__file__", "")
    return "adapter" if os.path.abspath(file) == os.path.abspath(adapter) else owner_of(file)


def users_events(events: list[Json]) -> list[Json]:
    """Drops the events in the adapter and in libraries, unless the step has no others."""
    return [one for one in events if part_of(one["file"]) == "user"] or events


def users_lines(stack: Iterable[tuple[FrameType, int]]) -> list[Json]:
    """Drops the calls of the adapter and of libraries, unless the stack has no others."""
    lines: dict[str, list[Json]] = {"user": [], "adapter": [], "library": [], "runtime": []}
    for frame, line in stack:
        code = frame.f_code
        if code is wire.serve.__code__:  # Only the adapter's call of sim.main lies further out.
            break
        file, name = code.co_filename, code.co_qualname
        lines[part_of(file)].append({"file": file, "line": line, "function": name})
    return lines["user"] or lines["adapter"] or lines["library"]


def event_at(lines: list[Json], text: str, changes: Iterable[str] = ()) -> Json:
    """Returns a note with a place, as the wire has it."""
    first, *callers = [{**one, "file": os.path.abspath(one["file"])} for one in lines]
    return {"text": text, **first, "callers": callers, "changes": [*changes], "quiet": True}


def outline_of(owner: object) -> dict[str, tuple[int, int]]:
    """Returns each attribute's identity and length. Comparing values might run the user's code."""
    try:
        members = object.__getattribute__(owner, "__dict__")
    except AttributeError:
        return {}
    return {name: (id(one), len(one) if type(one) in (list, set, dict) else 0)
            for name, one in members.items()}


class Snapshot:
    """Records a node's view, attributes, disk and messages before a line runs."""

    def __init__(self, host: wire.Host, view: dict[str, str], owner: object) -> None:
        self.view, self.owner, self.outline = view, owner, outline_of(owner)
        self.disk: Any = host.load()
        self.sent, self.crash_points = len(WireStep.sent), len(WireStep.crash_points)
        self.store_writes = Network.store_writes

    def events_until(self, now: "Snapshot") -> Iterator[tuple[str, list[str]]]:
        """Yields the text of each source event, and what the event has changed."""
        members = [name for name, value in now.view.items() if value != self.view.get(name)]
        names = [name for name, one in outline_of(self.owner).items()
                 if one != self.outline.get(name)]
        if members:
            text = ", ".join(f"{name} becomes {now.view[name]}" for name in members)
            yield text, [*members, "(state)"]
        elif names:
            yield "changes " + ", ".join(f"self.{name}" for name in names), ["(state)"]
        if now.disk != self.disk:
            yield "writes the disk", ["(disk)"]
        if now.store_writes > self.store_writes:
            yield "sends a request to store", ["(network)"]
        for one in WireStep.sent[self.sent:]:
            kind = one["body"].get("type") if isinstance(one["body"], dict) else None
            yield f"sends {kind or 'a message'} to {one['dest']}", ["(network)"]
