"""Small nodes for simulation_test.py. The setting `case` names the method that runs.

    simulated.py peers|store [id|time]     The last word says what the import puts into a global.
"""
import sim

import asyncio
import functools
import gc
import logging
import random
import signal
import sys
import threading
import time
import uuid

IMPORTED = uuid.uuid4().hex if "id" in sys.argv else time.time() if "time" in sys.argv else None
LOCAL = threading.local()


@functools.cache
def cached_list():
    return []


def lazy_id(box=[]):
    box[:] = box or [uuid.uuid4().hex]
    return box[0]


class Node:
    def __init__(self, host):
        self.host, self.seen, self.lock = host, [], threading.Lock()

    def receive(self, src, body):
        getattr(self, body["type"])()

    def idle(self):
        pass

    def sleeps(self):
        threading.Timer(7200, self.seen.append, ["long"]).start()
        while True:
            begin = time.time_ns()
            time.sleep(0.1)  # first
            self.seen.append(time.time_ns() - begin > 10**8)
            time.sleep(0.1)

    def replicate(self, peer):
        time.sleep(0.1)
        self.seen.append(peer)

    async def replicate_in_loop(self, peer):
        await asyncio.sleep(0.1)
        self.seen.append(peer)

    def threads(self):
        for peer in "ab":
            threading.Thread(target=self.replicate, args=[peer], name=str(time.time())).start()

    def tasks(self):
        self.running = [asyncio.create_task(self.replicate_in_loop(peer)) for peer in "ab"]

    def callbacks(self):
        for peer in "ab":
            asyncio.get_running_loop().call_later(0.1, self.seen.append, peer)

    def rearms(self, *peers):
        self.seen += peers
        for peer in peers or "ab":
            threading.Timer(0.1, self.rearms, [peer]).start()

    async def loops(self):
        await asyncio.Event().wait()

    async def gossips(self):
        while True:
            await asyncio.sleep(random.uniform(0.1, 0.2))
            logging.info("gossips")
            self.seen = [await asyncio.to_thread(lazy_id), sim.pick("a", "b")]
            kind = random.choice(["threads", "tasks", "callbacks", "vote"])
            self.host.send(self.host.peers[0], {"type": kind})

    def draws(self):
        cached_list().append(1)
        self.seen += [IMPORTED, lazy_id(), *(uuid.uuid4().hex for _ in range(20)),
                      random.Random(7).randrange(10**6), len(cached_list())]

    def jitters(self):
        time.sleep(random.uniform(1, 3))
        time.sleep(0.5)
        self.seen.append(sim.call({"type": "Get"})["type"])

    def stores(self):
        self.host.store({"at": time.time()})
        self.host.send("n2", {"type": "idle", "at": time.time()})
        self.host.store("second")

    def loads(self):
        self.seen.append(round(time.time() - self.host.load()["at"], 3))

    def stops(self):
        signal.signal(signal.SIGTERM, lambda *_: [self.host.store("left"), sys.exit(1)])
        sim.wait_for("write")
        self.seen.append("written")
        time.sleep(1)

    def vote(self):
        with self.lock:
            is_free = not self.seen
        if is_free:
            with self.lock:
                self.seen.append("vote")

    def halves(self):
        with self.lock:
            self.seen.append("half")
            threading.Event().set()
            threading.Event().set()
            self.seen[-1] = "whole"

    async def fails(self):
        await asyncio.sleep(1)
        raise KeyError("lost")

    async def never_reads(self):
        self.task = asyncio.create_task(self.fails())
        await asyncio.sleep(60)

    async def reads_late(self):
        await self.never_reads()
        self.seen.append(str(self.task.exception()))

    def cuts(self):
        self.host.bound("the adapter gives up")

    def counts_objects(self):
        gc.collect()
        self.seen.append(len(gc.get_objects()))


class Store(sim.Store):
    def start(self):
        self.data = None

    def serve(self, src, body):
        self.data = uuid.uuid4().hex
        return {"type": "Done"}

    def view(self):
        return {"id": self.data}


def start(host):
    node = Node(host)
    if host.settings["nap"]:
        time.sleep(host.settings["nap"])
    return sim.Node(run=getattr(node, host.settings["case"]), on_message=node.receive,
                    view=lambda: {"seen": node.seen})


sim.main("simulated", start, settings={"case": "idle", "nap": 0}, round_up=True,
         store=Store() if "store" in sys.argv else None)
