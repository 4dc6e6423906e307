"""Tests of adapters/python/wire.py. node_examples.sh runs them beside a copy of it."""
import collections
import enum
import functools
import io
import json
import logging
import queue
import random
import subprocess
import sys
import threading
import types
import unittest
import weakref
from collections.abc import Callable, Iterator
from typing import Any

from wire import Host, Json, Send, bound, dump, serve


class Plain:
    def __init__(self, value: Any) -> None:
        self.value = value

    def method(self) -> None:
        pass


class Slots:
    __slots__ = ("__hidden", "unset")

    def __init__(self, value: int) -> None:
        self.__hidden = value


class ListWithSlots(list[int]):
    __slots__ = ("extra",)


def with_extra(value: Any, extra: Any) -> Any:
    value.extra = extra
    return value


def subclass_with_extra(base: type, extra: int) -> Any:
    return with_extra(type("Subclass", (base,), {})(), extra)


def closure(value: Any) -> Callable[[], Any]:
    return lambda: value


def unbound_closure() -> Callable[[], int]:
    later = 0
    function = lambda: later  # noqa: E731, F821
    del later
    return function


def remembers(value: int) -> Iterator[None]:
    yield
    yield


def loops() -> Iterator[None]:
    for _ in [0, 0, 0]:  # only the iterator, which has no name, knows the place
        yield


def advanced(iterator: Any, count: int) -> Any:
    for _ in range(count):
        next(iterator)
    return iterator


async def waits(value: int) -> None:
    pass


def locked(lock: Any, count: int) -> Any:
    for _ in range(count):
        lock.acquire()
    return lock


def with_weak_reference(value: int) -> Any:
    target = Plain(value)
    KEPT.append(target)
    return weakref.ref(target)


def coroutine(value: int) -> Any:
    KEPT.append(waits(value))
    return KEPT[-1]


KEPT: list[Any] = []
BASES = [dict, list, set, frozenset, tuple, str, int, float, bytes, bytearray, Exception,
         collections.deque, collections.OrderedDict, collections.UserDict]
Role = enum.Enum("Role", "leader")
# Each makes a new value, which differs for 0 and 1.
MAKERS: dict[str, Callable[[int], Any]] = {
    **{f"attribute of a {base}": functools.partial(subclass_with_extra, base) for base in BASES},
    "items of a subclass": lambda k: ListWithSlots([k]),
    "slots": Slots,
    "slots of a list": lambda k: with_extra(ListWithSlots(), k),
    "deque": lambda k: collections.deque([k]),
    "length of a deque": lambda k: collections.deque(maxlen=k),
    "order of an OrderedDict": lambda k: collections.OrderedDict({k: 0, 1 - k: 0}),
    "default of a dict": lambda k: collections.defaultdict([list, set][k]),
    "closure": closure,
    "closure with an empty cell": lambda k: [unbound_closure(), closure(0)][k],
    "two lambdas of one line": lambda k: [lambda: 1, lambda: 2][k],
    "default argument": lambda k: lambda value=k: value,
    "attribute of a function": lambda k: with_extra(closure(0), k),
    "partial": lambda k: functools.partial(max, k),
    "method": lambda k: Plain(k).method,
    "built-in method": lambda k: [k].append,
    "local of a generator": remembers,
    "place in a generator": lambda k: advanced(remembers(0), k + 1),
    "loop of a generator": lambda k: advanced(loops(), k + 1),
    "coroutine": coroutine,
    "iterator": lambda k: advanced(iter([5, 5]), k),
    "random numbers": random.Random,
    "stream in memory": lambda k: io.BytesIO(bytes([k])),
    "exception": ValueError,
    "namespace": lambda k: types.SimpleNamespace(value=k),
    "queue": lambda k: with_extra(queue.Queue(k), 0),
    "lock": lambda k: locked(threading.Lock(), k),
    "weak reference": with_weak_reference,
    "wide number": lambda k: 2**70 + k,
    "list or tuple": lambda k: [[1], (1,)][k],
    "list or set": lambda k: [[1], {1}][k],
    "dict or pairs": lambda k: [{1: 2}, [[1, 2]]][k],
    "number or text": lambda k: [1.5, "1.5"][k],
    "bytes or text": lambda k: [b"a", "61"][k],
    "enum or text": lambda k: [Role.leader, "leader"][k],
    "object or dict": lambda k: [Plain(0), {"class": "Plain", "value": 0}][k],
}


def text_of(value: Any, *leave_out: str) -> str:
    """Returns what Scrutineer compares: it reads a number beyond 64 bits as a real."""
    def number(text: str) -> float:
        return int(text) if abs(int(text)) < 2**64 else float(text)

    return json.dumps(json.loads(json.dumps(dump(value, leave_out)), parse_int=number),
                      sort_keys=True)


class Dump(unittest.TestCase):
    def test_it_tells_values_apart(self) -> None:
        self.addCleanup(lambda: [one.close() for one in KEPT if hasattr(one, "close")])
        for name, maker in MAKERS.items():
            with self.subTest(name):
                self.assertEqual(text_of(maker(0)), text_of(maker(0)))
                self.assertNotEqual(text_of(maker(0)), text_of(maker(1)))

    def test_an_earlier_dump_leaves_no_trace(self) -> None:
        watched = advanced(loops(), 1)
        dump(watched)
        self.assertEqual(text_of(advanced(watched, 1)), text_of(advanced(loops(), 2)))

    def test_a_logger_is_its_name(self) -> None:
        logger = logging.getLogger("node")
        before = text_of(closure(logger))
        logger.debug("this fills a cache")
        self.assertEqual(text_of(closure(logger)), before)

    def test_it_leaves_out_at_any_depth(self) -> None:
        makers: list[Callable[[int], Any]] = [
            Plain, closure, remembers, lambda k: types.SimpleNamespace(value=k)]
        for maker in makers:
            self.assertEqual(text_of([maker(0)], "value"), text_of([maker(1)], "value"))

    def test_it_skips_the_host(self) -> None:
        hosts = [Host("n1", ["n1"], {}, disk) for disk in (0, 1)]
        self.assertEqual(*(text_of([host, host.send]) for host in hosts))

    def test_it_ends_cycles(self) -> None:
        node = Plain(None)
        node.value = [node.method, closure(node), functools.partial(max, node)]
        self.assertEqual(text_of(node).count('"cycle"'), 3)


class Node:
    def __init__(self, name: str, nodes: list[str], settings: Json, disk: Any, send: Send) -> None:
        if settings.get("is_broken"):
            raise OSError("no disk")
        self.send, self.clock = send, 0
        self.reported: Json = {}
        self.inbox: queue.SimpleQueue[int] = queue.SimpleQueue()

    def on_input(self, name: str) -> None:
        if name == "cut":
            bound("the queue is full")
            bound("the queue is full")
        if name == "write":
            self.reported = {"disk": 7}
        if name == "hide":
            self.surplus = threading.local()
        if name == "send":
            self.send("n1", {"type": "Ping"})

    def on_message(self, src: str, body: Json) -> None:
        pass

    def report(self) -> Json:
        return {"state": dump(self, leave_out={"clock"}), **self.reported}


def talk(*inputs: str, **settings: bool) -> tuple[Json, Json]:
    """Says hello, starts n1, and gives it the inputs. Returns the first and the last answer."""
    requests = [{"type": "hello", "nodes": ["n1"], "settings": settings},
                {"type": "start", "node": "n1"}, *({"type": "input", "name": n} for n in inputs)]
    lines = subprocess.run([sys.executable, __file__, "serve"], capture_output=True, check=True,
                           input="".join(json.dumps(one) + "\n" for one in requests),
                           text=True).stdout.splitlines()
    return json.loads(lines[0]), json.loads(lines[-1])


class Serve(unittest.TestCase):
    def test_hello_names_what_dump_cannot_read(self) -> None:
        hello, last = talk("nothing")
        for part in ("no send fails", "(clock)", "(SimpleQueue in inbox)"):
            self.assertIn(part, "\n".join(hello["assumes"]))
        self.assertEqual(sorted(last), ["send", "state"])

    def test_a_bound_names_what_hello_could_not_foresee(self) -> None:
        self.assertIn("in surplus", talk("hide")[1]["bound"])

    def test_a_bound_belongs_to_one_step(self) -> None:
        self.assertEqual(talk("cut")[1]["bound"], "the queue is full")
        self.assertNotIn("bound", talk("cut", "nothing")[1])

    def test_without_a_host_the_report_has_the_disk(self) -> None:
        self.assertEqual(talk("write")[1]["disk"], 7)

    def test_what_was_sent_is_not_state(self) -> None:
        sending = talk("send")[1]
        self.assertEqual(len(sending["send"]), 1)
        self.assertEqual(sending["state"], talk()[1]["state"])

    def test_a_start_that_fails_does_not_spoil_hello(self) -> None:
        hello, last = talk(is_broken=True)
        self.assertEqual(hello, {"version": 1, "name": "test", "assumes": ["no send fails"]})
        self.assertEqual(last, {"panic": "OSError: no disk"})


if __name__ == "__main__":
    if sys.argv[1:] == ["serve"]:
        serve({"name": "test", "assumes": ["no send fails"]}, Node)
    else:
        unittest.main()
