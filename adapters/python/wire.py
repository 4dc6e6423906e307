# Scrutineer's wire for Python: the loop of requests, and a dump of objects.
import collections
import dataclasses
import enum
import functools
import gc
import inspect
import json
import logging
import os
import re
import sys
import traceback
import types
import weakref
import zlib
from collections.abc import Callable, Collection, Mapping, Sequence, Set
from typing import Any, Protocol

Json = dict[str, Any]
Send = Callable[[str, Json], None]
WIRE_CRASH_POINTS_MAX = 15


class Node(Protocol):
    """One node. It must not read a clock, random numbers or anything else outside itself."""

    def on_input(self, name: str) -> None:
        """One of the inputs of the last report happens."""

    def on_message(self, src: str, body: Json) -> None:
        """A message arrives."""

    def report(self) -> Json:
        """Returns `state`, `view` and `inputs`. Must change nothing: replays skip it."""


class WireStepGlobals:
    """What the current request has brought about."""

    is_replay = False
    has_stored = False
    choice = 0  # the other way that the request asks for
    choices = 0  # how many other ways there are so far
    sent: list[Json] = []
    crash_points: list[Json] = []
    bounds: list[str] = []
    notes: list[str] = []
    places: list[Json] = []  # the notes that have one
    gaps: set[tuple[str, str]] = set()  # what dump has missed: an assumption, and a name or ""

    def begin(self, is_replay: bool, choice: int) -> None:
        self.is_replay, self.has_stored, self.choice, self.choices = is_replay, False, choice, 0
        self.sent, self.crash_points, self.bounds, self.notes, self.gaps = [], [], [], [], set()
        self.places = []


WireStep = WireStepGlobals()  # an object, because each write to a class slows its next reads


def wire_send(dest: str, body: Json) -> None:
    if not WireStep.is_replay:  # the body is copied, because the node may change it later
        WireStep.sent.append({"dest": dest, "body": json.loads(json.dumps(body))})


def bound(text: str) -> None:
    """Says that the adapter has cut something in this step. The report quotes it as a remark."""
    WireStep.bounds.append(text)


class Host:
    """A node's network and disk."""

    def __init__(self, name: str, nodes: list[str], settings: Json, disk: Any) -> None:
        self.name = name  # this node: "n2"
        self.nodes = list(nodes)  # all nodes, this one included
        self.peers = [other for other in nodes if other != name]
        self.settings = settings  # the values of the program's settings
        self._disk = json.dumps(disk)

    def send(self, dest: str, body: Json) -> None:
        """Puts a copy of the body on the network."""
        wire_send(dest, body)

    def store(self, value: Any) -> None:
        """Replaces the disk with a copy of the value.

        If the step has already sent or stored something, a crash may come just before this write.
        """
        if WireStep.has_stored or WireStep.sent:
            if len(WireStep.crash_points) < WIRE_CRASH_POINTS_MAX:
                self.crash_point()
            else:
                self.bound(f"a step has only its first {WIRE_CRASH_POINTS_MAX} crash points")
        self._disk, WireStep.has_stored = json.dumps(value), True

    def load(self) -> Any:
        """Returns a copy of what store wrote, or None if the disk is empty."""
        return json.loads(self._disk)

    def crash_point(self) -> None:
        """Lets a crash come here, inside a step, with what has been sent and stored so far."""
        if not WireStep.is_replay:
            WireStep.crash_points.append({"sent": len(WireStep.sent), "disk": self.load()})

    def bound(self, text: str) -> None:
        """Says that the adapter has cut something in this step. The report quotes it."""
        WireStep.bounds.append(text)

    def note(self, text: str) -> None:
        """Gives a trace a text to show at this step, such as the timer that fired."""
        WireStep.notes.append(text)

    def note_at(self, text: str, file: str, line: int) -> None:
        """A note on a line of your code. A finding that blames this step shows its source."""
        WireStep.places.append({"text": text, "file": file, "line": line})

    def choose(self, n: int) -> int:
        """Returns a number from 0 to n-1, where 0 is the usual way.

        Scrutineer tries the other numbers too, but for only one call in a step.
        """
        if n < 1:
            raise ValueError(f"choose: n must be at least 1, got {n}")
        way = WireStep.choice - WireStep.choices
        WireStep.choices += n - 1
        return way if 0 < way < n else 0

    def log(self, *values: object) -> None:
        """Writes a line to standard error, which traces show. It saves the time in a replay."""
        if not WireStep.is_replay:
            print(*values, file=sys.stderr)


@dataclasses.dataclass
class Program:
    """Describes a node program. It needs only `name` and `start`."""

    name: str
    start: Callable[[Host], Node]  # makes a node from the host's disk
    sentence: str = ""  # what is checked
    settings: Json | None = None  # for --set NAME=VALUE: {"pre_vote": {"default": False}}
    usual: Json | None = None  # defaults for Scrutineer's settings
    assumes: Sequence[str] = ()  # what the adapter leaves out: ["no send fails"]
    hides: Sequence[str] = ()  # members of bodies that traces do not show


def wire_assumptions(gaps: set[tuple[str, str]]) -> list[str]:
    names = collections.defaultdict(list)
    for assumption, name in sorted(gaps):
        names[assumption].append(name)
    return [text + (f" ({', '.join(some)})" if any(some) else "") for text, some in names.items()]


class WireServer:
    """Answers one request at a time. With `has_host`, the disk is the host's, not the report's."""

    def __init__(self, hello: Json, start: Callable[[Host], Node], has_host: bool) -> None:
        self.hello, self.start, self.has_host = hello, start, has_host
        self.nodes: list[str] = []
        self.settings: Json = {}
        self.named: set[tuple[str, str]] = set()  # the gaps in the answer to hello
        self.running: tuple[Host, Node] | None = None

    def answer(self, request: Json) -> Json:
        WireStep.begin(request.get("replay", False), request.get("choice", 0))
        if request["type"] == "hello":
            return self.greet(request)
        if request["type"] == "start":
            host = Host(request["node"], self.nodes, self.settings, request.get("disk"))
            self.running = host, self.start(host)
        elif self.running is None:
            raise ValueError("no node has been started")
        elif request["type"] == "input":
            self.running[1].on_input(request["name"])
        else:
            self.running[1].on_message(request["src"], request["body"])
        return {} if WireStep.is_replay else self.report(*self.running)

    def encode(self, answer: Json) -> str:
        return json.dumps(answer)

    def greet(self, request: Json) -> Json:
        self.nodes = request["nodes"]
        defaults = {name: one["default"] for name, one in self.hello.get("settings", {}).items()}
        self.settings = {**defaults, **request.get("settings", {})}
        try:  # only a report shows what dump will miss, so hello starts a node on trial
            self.start(Host(self.nodes[0], self.nodes, self.settings, None)).report()
        except Exception:
            pass  # the real start will report it
        self.named = set(WireStep.gaps)
        assumes = [*self.hello.get("assumes", ()), *wire_assumptions(self.named)]
        return {"version": 1, **self.hello, "assumes": assumes}

    def report(self, host: Host, node: Node) -> Json:
        report: Json = {"send": WireStep.sent, **node.report()}
        if self.has_host:
            if "disk" in report:
                raise ValueError("report() returns a disk; call host.store instead")
            report["disk"] = host.load()
        for assumption in wire_assumptions(WireStep.gaps - self.named):
            host.bound(f"the state is complete only if {assumption}")
        if "bound" in report:
            host.bound(report["bound"])
        if WireStep.bounds:
            report["bound"] = "; ".join(dict.fromkeys(WireStep.bounds))
        if WireStep.places:
            report["note"] = ["; ".join(WireStep.notes), *WireStep.places]
        elif WireStep.notes:
            report["note"] = "; ".join(WireStep.notes)
        if WireStep.crash_points:
            report["crash_points"] = WireStep.crash_points
        if WireStep.choices:
            report["choices"] = WireStep.choices
        return report


def serve(hello: Program | Json,
          start: Callable[[str, list[str], Json, Any, Send], Node] | None = None) -> None:
    """Answers requests until the input ends. Call it as `serve(Program(...))`.

    `serve(hello, start)` serves a node without a Host, whose report returns its `disk`. `hello` is
    then a dict with the members of a Program, and `start(name, nodes, settings, disk, send)` makes
    the node; `disk` is None at a first start.
    """
    if isinstance(hello, Program) and start is None:
        members = {name: one for name, one in vars(hello).items() if one and name != "start"}
        server = WireServer(members, hello.start, has_host=True)
    elif not isinstance(hello, Program) and start is not None:
        make = start
        server = WireServer(
            hello, lambda host: make(host.name, host.nodes, host.settings, host.load(), wire_send),
            has_host=False)
    else:
        raise TypeError("serve takes a Program, or a dict and a function that starts a node")
    # From here on, whatever the node or its libraries print goes to standard error.
    answers = os.fdopen(os.dup(1), "w")
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    for line in sys.stdin.buffer:
        try:
            result = server.answer(json.loads(line.decode()))
            answer = server.encode(result) if result else "{}"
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

    It skips the Host, and at any depth the attributes and captured variables that `leave_out`
    names: name the clocks and statistics. Scrutineer's report lists them, and every object that
    cannot be read. Sets and dicts are sorted, so use an OrderedDict where order matters. `path` has
    the objects that contain this one; a cycle becomes the number of levels up.
    """
    WireStep.gaps.add(("globals, class attributes, loggers, the identity of objects and the order "
                       "of dicts decide nothing", ""))
    WireStep.gaps.update(("the members that dump leaves out decide nothing", name)
                         for name in leave_out)
    return WireDumper(leave_out, list(path)).tree(value, "state")


@functools.cache
def wire_native_base(kind: type) -> type | None:
    """Returns the base class that is written in C, and so keeps more than attributes."""
    immutable_or_no_new = 1 << 8 | 1 << 7  # Python code cannot set these flags of a class
    for base in kind.__mro__:
        is_native = base.__flags__ & immutable_or_no_new or inspect.isbuiltin(
            vars(base).get("__new__"))
        if is_native and base.__basicsize__ > object.__basicsize__:
            return base
    return None


@functools.cache
def wire_code_name(code: types.CodeType) -> str:
    """All lambdas have one name, so a checksum tells them apart."""
    parts = WireDumper((), []).tree([code.co_code, code.co_names, code.co_consts], "")
    return f"{code.co_name} {zlib.crc32(json.dumps(parts).encode()):08x}"


def wire_are_words(keys: Collection[Any]) -> bool:
    return set(map(type, keys)) <= {str}


class WireDumper:
    """Writes an object as its class, its attributes, and what it keeps besides as its contents."""

    def __init__(self, leave_out: Collection[str], path: list[int]) -> None:
        self.leave_out, self.path = leave_out, path

    def tree(self, value: Any, name: str) -> Any:
        """`name` is that of the nearest attribute."""
        kind: Any = type(value)
        # Scrutineer would round a number of more than 64 bits.
        if value is None or kind in (str, bool) or kind is int and value.bit_length() < 64:
            return value
        if kind is Host:
            return None
        if id(value) in self.path:
            return {"class": None, "cycle": len(self.path) - self.path.index(id(value))}
        self.path.append(id(value))
        try:
            if kind is list or kind is dict and "class" not in value and wire_are_words(value):
                return self.contents(value, kind, name)
            if isinstance(value, (type, types.ModuleType, logging.Logger)):
                return {"class": kind.__name__, "name": getattr(value, "__name__", None)
                        or vars(value)["name"]}
            if isinstance(value, enum.Enum):
                return {"class": kind.__name__, "name": value.name or value.value}
            tree = {**self.members(members_of(value)), "class": kind.__name__}
            if base := wire_native_base(kind):
                tree["(contents)"] = self.contents(value, base, name)
            return tree
        finally:
            self.path.pop()

    def members(self, members: Mapping[str, Any]) -> Json:
        return {name: self.tree(members[name], name) for name in sorted(members)
                if name not in self.leave_out and members[name] is not wire_send}

    def contents(self, value: Any, base: Any, name: str) -> Any:
        def trees(parts: Any) -> list[Any]:
            return [self.tree(part, name) for part in parts]

        if base in (list, tuple):
            return trees(base.__iter__(value))
        if issubclass(base, Set):
            return sorted(trees(base.__iter__(value)), key=json.dumps)
        if base is collections.OrderedDict:
            return [trees(pair) for pair in base.items(value)]
        if base is collections.defaultdict:
            return [self.tree(value.default_factory, name), self.contents(value, dict, name)]
        if issubclass(base, Mapping):
            if wire_are_words(base.keys(value)):
                return {key: self.tree(part, name) for key, part in sorted(base.items(value))}
            return sorted(map(trees, base.items(value)), key=json.dumps)
        if base in (str, int, float, complex):
            return base.__repr__(value)  # JSON has no infinity
        if base in (bytes, bytearray, memoryview):
            return base.hex(value)
        if inspect.iscode(value):
            return wire_code_name(value)
        if inspect.isfunction(value):
            cells = zip(value.__code__.co_freevars, value.__closure__ or ())
            captured = {key: cell.cell_contents for key, cell in cells if gc.get_referents(cell)}
            return [wire_code_name(value.__code__), self.members(captured),
                    *trees([value.__defaults__, value.__kwdefaults__])]
        if inspect.ismethod(value):
            return trees([value.__func__, value.__self__])
        if inspect.isbuiltin(value):
            return trees([value.__qualname__, value.__self__])
        if base is weakref.ref:
            return self.tree(value(), name)
        for frame in ("gi_frame", "cr_frame", "ag_frame"):
            if hasattr(base, frame):
                return self.suspended(value, getattr(value, frame), name)
        return self.pickled(value, name)

    def suspended(self, value: Any, frame: types.FrameType | None, name: str) -> Any:
        """Reads a generator or a coroutine. Only the collector sees the iterators of its loops."""
        if frame is None:
            return "finished"
        variables = frame.f_locals
        known = [frame, variables, frame.f_code, frame.f_globals, frame.f_builtins]
        stack = [one for one in gc.get_referents(value, frame)
                 if not any(one is other for other in known)
                 and not isinstance(one, types.CellType)
                 and getattr(one, "__code__", None) is not frame.f_code]
        for variable in variables.values():
            for place, one in enumerate(stack):
                if one is variable:
                    del stack[place]
                    break
        return [wire_code_name(frame.f_code), frame.f_lasti, self.members(variables),
                self.tree(stack, name)]

    def pickled(self, value: Any, name: str) -> Any:
        """Most other classes in C show their contents to pickle. The rest become assumptions."""
        try:
            recipe = value.__reduce_ex__(4)
        except Exception:
            recipe = None
        if not isinstance(recipe, tuple):
            text = re.sub(r" at 0x[0-9a-f]+", "", repr(value))  # an address differs between runs
            if not re.match(r"<(un)?locked _thread\.", text):
                WireStep.gaps.add(("the objects that dump cannot read decide nothing",
                                   f"{type(value).__name__} in {name}"))
            return re.sub(r" owner=\d+", "", text)
        attributes = getattr(value, "__dict__", None)  # they have been written, or left out
        parts = [*recipe[1:3], *(list(items or ()) for items in recipe[3:5])]
        return [self.tree(part, name) for part in parts if part is not attributes or part is None]
