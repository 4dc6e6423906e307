"""Nodes that use sim.keys and the tools for adapters. Each shows its results in the view."""
import asyncio
import collections
import dataclasses
import datetime
import enum
import json
import threading
import time
import uuid

import sim.keys

store = sim.keys.Store()
Pair = collections.namedtuple("Pair", "left right")
Kind = enum.IntEnum("Kind", "VOTE REPLY")


@dataclasses.dataclass(frozen=True, slots=True)
class Message:
    type: object
    rest: object = None


class Lock:
    def take(self, answer):
        return 1 // answer


def keys():
    yield [store.get("a"), store.expire("a", 1), store.delete("a"),
           store.compare_and_set("a", 1, 2), store.delete_if_equal("a", None)]
    yield [store.set_if_absent("a", b"x", 1), store.set_if_absent("a", b"x", 9),
           store.acquire_or_renew("a", b"y", 9), store.delete_if_equal("a", b"y"),
           store.acquire_or_renew("a", b"x", datetime.timedelta(seconds=2)), store.set("b", 1)]
    for _ in range(2):
        time.sleep(1)
        yield [store.get("a") == b"x", asyncio.run(store.aio.get("b"))]
    yield [store.compare_and_set("b", 1, 2), store.delete_if_equal("b", 2), store.get("b")]


def bodies():
    for one in ({}, None, "a", b"\xff", (1, [2]), {1: {2, 3}}, {"type": "A"}, {"type": 3},
                Kind.VOTE, {"term": 1, "more": collections.OrderedDict(b=1, a=2)},
                Pair(1, uuid.UUID(int=5)),
                Message(Kind.VOTE, Message("inner"))):
        body = json.loads(json.dumps(sim.to_body(one)))
        yield isinstance(body["type"], str) and repr(sim.from_body(body)) == repr(one)


def flags():
    flag, made = sim.Flag(), sim.instances_of(Lock)
    flag.follows(Lock, "take")
    for answer in 1, 2, 1, 0:
        try:
            sim.until_signal(lambda: Lock().take(answer))
        except ZeroDivisionError:
            yield "raised"
        yield bool(flag)
    yield len(made)


def nap(seconds):
    time.sleep(seconds)


def frames():
    threading.Thread(target=nap, args=[2]).start()
    for seconds in 1, 2:
        time.sleep(seconds)
        yield [sim.is_running(nap), sim.variables_of(nap)]


CASES = {"keys": keys, "bodies": bodies, "flags": flags, "frames": frames,
         "names": lambda: [sim.node_name(one, [0, 1]) for one in (
             0, "1", "n2", ("n2", 7000), "http://n1:7000/", None, -1)],
         "signal": sim.until_signal, "async_signal": lambda: asyncio.run(sim.auntil_signal()),
         "nap": lambda: nap(2), "stranger": lambda: sim.node_name("n9"),
         "no_ttl": lambda: store.set("a", 1, 0), "short_ttl": lambda: store.set("a", 1, 0.5),
         "no_await": lambda: sim.Flag().put(store.aio.get("a")),
         "misspelled": lambda: sim.Flag().follows(Lock, "tkae"),
         "function": lambda: sim.to_body([nap]), "no_main": lambda: sim.run_main(sim.keys)}


def start(host):
    results = []

    def run():
        results.extend(list(CASES[host.settings["case"]]()))
        threading.Event().wait()

    return sim.Node(run=run, view=lambda: {"results": results})


sim.main("glue", start, store=store, settings={"case": {"default": "keys", "choices": [*CASES]}})
