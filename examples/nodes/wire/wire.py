# Scrutineer's wire for Python: the loop of requests, and a dump of objects.
import collections
import enum
import functools
import inspect
import json
import os
import re
import sys
import traceback
from collections.abc import Callable, Collection, Mapping, Set
from typing import Any, Protocol

Json = dict[str, Any]
Send = Callable[[str, Json], None]


class Node(Protocol):
    """One node. It must not read a clock, random numbers or anything else outside itself."""

    def on_input(self, name: str) -> None:
        """One of the inputs of the last report happens."""

    def on_message(self, src: str, body: Json) -> None:
        """A message arrives."""

    def report(self) -> Json:
        """Returns `state`, `view`, `inputs` and `disk`. Must change nothing: replays skip it."""


def serve(hello: Json, start: Callable[[str, list[str], Json, Any, Send], Node]) -> None:
    """Answers requests until the input ends.

    `hello` has the program's name, and may declare `settings` and `usual` bounds.
    `start(name, nodes, settings, disk, send)` makes a node; `disk` is None at a first start.
    """
    # From here on, whatever the node or its libraries print goes to standard error.
    answers = os.fdopen(os.dup(1), "w")
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    nodes: list[str] = []
    settings: Json = {}
    sent: list[Json] = []
    is_replay = False
    node: Node | None = None

    def send(dest: str, body: Json) -> None:
        if not is_replay:  # the body is copied, because the node may change it later
            sent.append({"dest": dest, "body": json.loads(json.dumps(body))})

    def answer_to(request: Json) -> Json:
        nonlocal nodes, settings, node, is_replay
        is_replay = request.get("replay", False)
        sent.clear()
        if request["type"] == "hello":
            nodes = request["nodes"]
            defaults = {name: one["default"] for name, one in hello.get("settings", {}).items()}
            settings = {**defaults, **request.get("settings", {})}
            return {"version": 1, **hello}
        if request["type"] == "start":
            node = start(request["node"], list(nodes), settings, request.get("disk"), send)
        elif node is None:
            raise ValueError("no node has been started")
        elif request["type"] == "input":
            node.on_input(request["name"])
        else:
            node.on_message(request["src"], request["body"])
        return {} if is_replay else {"send": sent, **node.report()}

    for line in sys.stdin.buffer:
        try:
            result = answer_to(json.loads(line.decode()))
            answer = json.dumps(result) if result else "{}"
        except Exception as error:
            traceback.print_exc()
            answer = json.dumps({"panic": f"{type(error).__name__}: {error}"})
        sys.stderr.flush()
        answers.write(answer + "\n")
        answers.flush()


@functools.cache
def unmangled(name: str) -> str:
    """Turns `_Class__member` into `__member`."""
    return re.sub(r"^_[^_]\w*?(?=__)", "", name)


def members_of(value: object) -> Json:
    """Returns the attributes and slots of an object."""
    members = dict(getattr(value, "__dict__", {}))
    for kind in type(value).__mro__:
        for name, slot in vars(kind).items() if "__slots__" in vars(kind) else ():
            if inspect.ismemberdescriptor(slot) and hasattr(value, name):
                members[name] = getattr(value, name)
    short = {unmangled(name): one for name, one in members.items()}
    return short if len(short) == len(members) else members


def dump(value: Any, leave_out: Collection[str] = (), path: tuple[int, ...] = ()) -> Any:
    """Returns a value as JSON, private members included, for use as `state`.

    Attributes whose names are in `leave_out` are skipped at any depth: name the loggers, locks,
    clocks and statistics. Sets and dicts are sorted, so use an OrderedDict where order matters.
    `path` has the objects that contain this one; a cycle becomes the number of levels up.
    """
    def inner(part: Any) -> Any:
        if part is None or type(part) in (bool, int, str):  # the common case, without a call
            return part
        return dump(part, leave_out, (*path, id(value)))

    if isinstance(value, enum.Enum):
        return value.name or value.value
    if value is None or isinstance(value, (str, int)):
        return value
    if isinstance(value, float):
        return repr(value)  # JSON has no infinity
    if isinstance(value, (bytes, bytearray, memoryview)):
        return value.hex()
    if id(value) in path:
        return {"cycle": len(path) - path.index(id(value))}
    if isinstance(value, collections.OrderedDict):
        return inner(list(value.items()))
    if isinstance(value, Mapping):
        if all(isinstance(key, str) for key in value):
            return {key: inner(value[key]) for key in sorted(value)}
        return sorted(map(inner, value.items()), key=json.dumps)
    if isinstance(value, Set):
        return sorted(map(inner, value), key=json.dumps)
    if isinstance(value, (list, tuple, collections.deque)):
        return [inner(part) for part in value]
    if inspect.isroutine(value) or inspect.isclass(value) or inspect.ismodule(value):
        return value.__name__
    if not hasattr(value, "__dict__") and not hasattr(value, "__slots__"):
        return re.sub(r" at 0x[0-9a-f]+", "", repr(value))  # an address differs between runs
    members = sorted(members_of(value).items())
    return {"class": type(value).__name__,
            **{name: inner(one) for name, one in members if name not in leave_out}}
