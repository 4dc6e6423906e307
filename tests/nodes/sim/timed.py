"""Small nodes for timers_test.py, which finds a line by its comment. The argument is the case."""
import asyncio
import random
import secrets
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from random import random as fraction

import sim


class Node:
    def __init__(self):
        self.seen, self.lock = [], threading.Lock()

    def receive(self, src, body):
        with self.lock:  # handler
            self.seen.append(src)

    def long(self):
        time.sleep(300 * 3600)  # long thread
        self.seen.append("long")

    def timers(self):
        threading.Thread(target=self.long).start()
        threading.Timer(0.08, self.seen.append, ["slow"]).start()
        while True:
            begin = time.monotonic()
            time.sleep(0.05)  # sleep
            self.seen.append(time.monotonic() - begin > 0.05)

    async def long_task(self):
        await asyncio.sleep(7200)  # long task
        self.seen.append("long")

    async def tasks(self):
        task, event = asyncio.create_task(self.long_task()), asyncio.Event()
        while task:
            try:
                await asyncio.wait_for(event.wait(), 0.05)  # event
            except TimeoutError:
                self.seen.append("timeout")

    def holds_lock(self):
        with self.lock:
            threading.Event().wait(0.1)  # holder

    def draws(self):
        time.sleep(0.001)
        self.seen = [random.uniform(1, 2), fraction(), random.randint(1, 10**6), uuid.uuid4().hex,
                     random.getrandbits(64), random.sample(range(9), 9), secrets.token_hex(),
                     random.choices("abcdefgh", k=9), random.Random().expovariate(1),
                     [sim.pick("a", "b") for _ in range(20)], random.Random(42).random()]

    def worker(self):
        time.sleep(0.001)
        self.seen.append(ThreadPoolExecutor().submit(str, "worked").result())

    def input(self):
        time.sleep(0.001)
        sim.wait_for("done")

    def zero_timers(self):
        while True:
            time.sleep(0)

    def store(self):
        sim.call({"type": "get"})  # store


def start(host):
    node = Node()
    return sim.Node(run=getattr(node, sys.argv[1]), on_message=node.receive,
                    view=lambda: {"role": "leader", "seen": node.seen})


sim.main("timed", start, store=sim.Store() if sys.argv[1] == "store" else None)
