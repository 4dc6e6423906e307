"""Small pieces of ordinary Python for runtime_test.py. The setting `case` names the one to run.

    cases.py TICK|peers

Each piece gets a list, which the view shows as `seen`.
"""
import sys

import sim

import asyncio
import concurrent.futures
import datetime
import os
import queue
import random
import secrets
import socket
import subprocess
import threading
import time
import uuid

COUNT = 0
LOG = []


class Shared:
    count = 0


def sleeps(seen):
    while True:
        time.sleep(2)  # sleeps
        seen[:] = ["woke"]


def loops(seen):
    for _ in [0, 0, 0]:
        time.sleep(1)


async def loops_in_task(seen):
    for _ in [0, 0, 0]:
        await asyncio.sleep(1)


def adds_up(seen):
    seen.append(int(sim.pick("1", "2")) + (time.sleep(1) or 0))


def raises_later(seen):
    try:
        raise KeyError(sim.pick("a", "b"))
    except KeyError:
        time.sleep(1)
        raise


def forgets(seen):
    seen.append(len(choice := sim.pick("a", "b")) * len(choice))
    time.sleep(1)


def aliases(seen):
    first = []
    second = first if sim.pick("same", "other") == "same" else []
    time.sleep(1)
    first.append(1)
    seen.extend(second)


def keeps_twins(seen):
    """The set is dumped before the variable, and only addresses tell its members apart."""
    all_twins = {Shared(), Shared()}
    chosen = list(frozenset(all_twins))[int(sim.pick("0", "1"))]
    time.sleep(1)
    seen.append(chosen in all_twins)


def sums(seen):
    seen.append(sum(frozenset(time.sleep(1) or 2 for _ in range(2))))


def reads_clocks(seen):
    def read():
        return [time.time(), time.monotonic(), time.time_ns() / 1e9, time.perf_counter(),
                datetime.datetime.now().timestamp(), time.mktime(time.localtime()),
                datetime.datetime.now(datetime.timezone.utc).timestamp(),
                datetime.datetime.utcnow().timestamp()]
    before = read()
    time.sleep(3)
    seen.extend(round(new - old, 3) for old, new in zip(before, read()))


def waits_nine(seen, now=time.time, nine=9):
    began = now()
    while now() - began < nine:
        time.sleep(1)
    seen.append("late")


def waits_nine_in_ms(seen):
    waits_nine(seen, lambda: int(time.time() * 1000), 9000)


def waits_nine_by_date(seen):
    waits_nine(seen, datetime.datetime.now, datetime.timedelta(seconds=9))


def renews_deadlines(seen):
    while True:
        LOG[:] = [time.monotonic() + 0.3, time.time_ns(), datetime.datetime.now()]
        time.sleep(0.1)


def compares_old_stamps(seen):
    first = time.time()
    sim.wait_for("second")
    second = time.time()
    sim.wait_for("compare")
    seen.append(second - first >= 2)


def extends_old_stamp(seen):
    began = time.time()
    sim.wait_for("reply")
    until = began + 2
    sim.wait_for("ask")
    seen.append(time.time() < until)


def keeps_latency(seen):
    began = time.time()
    sim.wait_for("reply")
    Shared.count = time.time() - began


def keeps_text(seen):
    LOG.append(f"since {time.time()}")


def leads_by_method(seen):
    NODE[0].leads = lambda: seen.copy


def leads_by_coroutine(seen):
    NODE[0].leads = lambda: asyncio.sleep(0)


def naps(seen):
    time.sleep(0.3)  # naps
    seen.append("woke")


def has_odd_deadline(seen):
    LOG.append(time.time() + 2.5)


def keeps_unreadable(seen):
    LOG.append(sys.stdin)


def counts(seen):
    global COUNT
    while True:
        COUNT += 1
        time.sleep(1)


def changes_globals(seen):
    global COUNT
    COUNT += 1
    Shared.count += 1
    LOG.append(1)
    seen.extend([COUNT, Shared.count, len(LOG)])


def synchronises(seen):
    jobs, gate, done = queue.Queue(1), threading.Semaphore(0), threading.Event()
    mine, lock = threading.local(), threading.RLock()
    mine.name = "main"

    def work():
        seen.append(hasattr(mine, "name"))
        mine.name = "worker"
        seen.extend([jobs.get(), jobs.get(), lock.acquire(blocking=False)])
        gate.release()

    with lock, lock:
        worker = threading.Thread(target=work)
        worker.start()
        jobs.put("a")
        jobs.put("b")
        gate.acquire()
    worker.join()
    cancelled = threading.Timer(1, seen.append, ["cancelled"])
    cancelled.start()
    cancelled.cancel()
    threading.Timer(2, done.set).start()
    seen.extend([mine.name, worker.is_alive(), done.wait(1), done.wait()])
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        seen.append(pool.submit(len, "abc").result())


def races(seen):
    for name in "ab":
        threading.Thread(target=seen.append, args=[name]).start()


def runs_asyncio(seen):
    async def main():
        jobs = asyncio.Queue()
        asyncio.get_running_loop().call_later(1, jobs.put_nowait, "job")
        seen.extend(await asyncio.gather(jobs.get(), asyncio.to_thread(len, "ab")))
        try:
            async with asyncio.timeout(1):
                await asyncio.wait([asyncio.create_task(asyncio.Event().wait()) for _ in "ab"])
        except TimeoutError:
            seen.append("timeout")
    asyncio.run(main())
    seen.append("ended")


async def gives_up(seen):
    while True:
        try:
            seen[:] = [await asyncio.wait_for(sim.acall({"type": "Ask"}), 1)]
        except (TimeoutError, sim.CallFailed) as error:
            seen[:] = [type(error).__name__]
        await asyncio.sleep(1)  # gives up


def cleans_up(seen):
    while True:
        try:
            time.sleep(1)
        except BaseException:
            LOG.append("dropped")
            try:
                sim.call({"type": "Release"})
            except BaseException:
                pass


def draws(seen):
    seen.extend([float(f"{random.uniform(1, 3):.2f}"), uuid.uuid4().hex, uuid.uuid4().hex,
                 secrets.token_hex(4), random.randrange(10**6), random.getrandbits(32)])


def sends_stamp(seen):
    sim.call({"until": time.time() + 4})  # sends a stamp


def sends_date(seen):
    sim.call({"since": str(datetime.datetime.now())})


def saves_stamp(seen):
    HOST[0].store(time.time())


def swallowed(action):
    try:
        action()
    except BaseException:
        pass


def opens_socket(seen):
    swallowed(lambda: socket.socket(socket.AF_UNIX).connect("no-such-socket"))


def starts_process(seen):
    swallowed(lambda: subprocess.run(["true"]))


def makes_link(seen):
    swallowed(lambda: os.symlink("a", "b"))


async def opens_stream(seen):
    await asyncio.open_unix_connection("no-such-socket")


def polls(seen):
    until = time.time() + 1
    while time.time() < until:
        pass  # spins


def fails_in_thread(seen):
    threading.Thread(target=lambda: seen[7]).start()


async def fails_in_task(seen):
    async def fail():
        return seen[8]
    LOG.append(asyncio.create_task(fail()))


def leads_briefly(seen):
    seen.append("leader")
    time.sleep(1)  # leads briefly
    seen.clear()


async def has_two_timers(seen):
    loop = asyncio.get_running_loop()
    loop.call_later(0.05, seen.append, "short")
    loop.call_later(0.3, seen.append, "long")


HOST, NODE = [], []


def start(host):
    seen, lock = [], threading.Lock()
    HOST.append(host)
    lock.acquire()

    def view():
        with lock:
            return {"seen": seen}

    def on_message(src, body):
        seen.append(src)
        time.sleep(body.get("sleep", 0))

    if host.settings["case"] == "calls_leads":
        return sim.Node(leads=False)
    NODE.append(sim.Node(run=lambda: globals()[host.settings["case"]](seen), view=view,
                         leads=lambda: "leader" in seen, on_message=on_message))
    return NODE[0]


class Nothing(sim.Store):
    def start(self):
        pass


has_store = sys.argv[1] != "peers"
sim.main("cases", start, settings={"case": "sleeps"}, store=Nothing() if has_store else None,
         tick=sys.argv[1] if has_store else None, round_up="round_up" in sys.argv)
