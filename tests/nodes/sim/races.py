"""Small races for races_test.py. Each case returns an outcome, which the view shows."""
import sim

import asyncio
import functools
import logging
import queue
import random
import threading
import time
import uuid


def start_all(work, names="ab"):
    threads = [threading.Thread(target=work, args=[name], daemon=True) for name in names]
    for thread in threads:
        thread.start()
    return threads


def first_waiter(wait, serve):
    """Both threads wait from the start on, and one of them is served."""
    served = queue.Queue()
    start_all(lambda name: [wait(), served.put(name)])
    sim.wait_for("go")
    serve()
    return served.get()


def at_lock(view):
    lock = threading.Lock()
    lock.acquire()
    return first_waiter(lock.acquire, lock.release)


def at_rlock(view):
    lock = threading.RLock()
    lock.acquire()
    return first_waiter(lock.acquire, lock.release)


def at_semaphore(view):
    gate = threading.Semaphore(0)
    return first_waiter(gate.acquire, gate.release)


def at_queue(view, kind=queue.Queue):
    jobs = kind()
    return first_waiter(jobs.get, lambda: jobs.put(1))


def at_simple_queue(view):
    return at_queue(view, queue.SimpleQueue)


def at_event(view):
    flag = threading.Event()
    return first_waiter(flag.wait, flag.set)


def at_condition(view):
    changed, came, served = threading.Condition(), [], queue.Queue()

    def work(name):
        with changed:
            came.append(name)
            changed.wait()
        served.put(name)

    start_all(work)
    sim.wait_for("go")
    with changed:
        changed.notify()
    return served.get() + came[0]


def in_loop(view):
    async def main():
        lock, order = asyncio.Lock(), []

        async def work(name):
            async with lock:
                await asyncio.sleep(0.1)
                order.append(name)

        await asyncio.gather(*map(work, "abc"))
        return "".join(order)
    sim.wait_for("go")
    return asyncio.run(main())


def sets_up_late(view):
    sim.wait_for("go")
    box, seen = ["early"], []
    [thread] = start_all(lambda _: seen.extend(box), "a")
    box[0] = "late"
    thread.join()
    return seen[0]


def counts_in_start(view):
    lock, box = threading.Lock(), [0]

    def count(_):
        with lock:
            seen = box[0]
        with lock:
            box[0] = seen + 1

    for thread in start_all(count):
        thread.join()
    return box[0]


def cancels_late(view):
    fired = []
    timer = threading.Timer(1, fired.append, ["fired"])
    timer.start()
    sim.wait_for("go")
    timer.cancel()
    fired.append("cancelled")
    timer.join()
    return " ".join(fired)


def changes_view(view):
    outer, inner = threading.Lock(), threading.Lock()
    sim.wait_for("go")
    with outer:
        with inner:
            view["outcome"] = "half"
        threading.Event().set()  # inside the change
        view["outcome"] = "whole"
    return "whole"


def locked(function):
    lock = threading.RLock()

    @functools.wraps(function)
    def call(*args):
        with lock:
            return function(*args)
    return call


@locked
def naps(name):
    time.sleep(1)


def in_closure(view):
    for thread in start_all(naps):
        thread.join()
    return "done"


def logs(view):
    sim.wait_for("go")
    logging.getLogger("races").critical("")


def has_fixed_choices(view):
    for _ in {"only"}:
        sim.wait_for("go")
    names = {"a", "b"}
    sorted(names), list(["a", "b"])
    for _ in names:  # walks in a loop
        pass
    first, _ = names  # unpacks
    max(names, key=len)  # has a tie
    names.pop()  # pops
    random.randrange(9)  # draws a number
    uuid.uuid4()  # draws an id


def start(host):
    view, lock = {}, threading.Lock()

    def run():
        view["outcome"] = globals()[host.settings["case"]](view)

    def on_message(src, body):
        with lock:
            view["src"] = src

    return sim.Node(run=run, view=lambda: view, on_message=on_message)


sim.main("races", start, settings={"case": ""})
