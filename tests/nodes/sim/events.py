"""Small pieces of ordinary Python for events_test.py and chance_test.py, chosen by `case`.

    events.py TICK|peers [TEXT_OF_MAY_EXIT]

Each piece gets the host and a list, which the view shows as `seen`. A piece whose name begins with
`on_` takes the messages; any other is the node's `run`.
"""
import sys

import sim

import asyncio
import atexit
import concurrent.futures
import datetime
import os
import platform
import queue
import random
import secrets
import signal
import socket
import string
import threading
import time
import uuid


def start_thread(work, *args, daemon=False):
    thread = threading.Thread(target=work, args=args, daemon=daemon)
    thread.start()
    return thread


def rest():
    while True:
        time.sleep(1)


# Waits for a worker.

async def on_to_thread(host, seen, src):
    await asyncio.to_thread(seen.append, f"work {src}")
    seen.append(f"done {src}")


async def on_executor(host, seen, src):
    pool = concurrent.futures.ThreadPoolExecutor(1)
    await asyncio.get_running_loop().run_in_executor(pool, seen.append, f"work {src}")
    seen.append(f"done {src}")


def on_result(host, seen, src):
    concurrent.futures.ThreadPoolExecutor(1).submit(seen.append, f"work {src}").result()
    seen.append(f"done {src}")


def on_join(host, seen, src):
    start_thread(seen.append, f"work {src}").join()
    seen.append(f"done {src}")


def on_queue(host, seen, src):
    jobs = queue.Queue()
    start_thread(lambda: [seen.append(jobs.get()), jobs.task_done(), jobs.get()], daemon=True)
    jobs.put(f"work {src}")
    jobs.join()
    seen.append(f"done {src}")


def on_no_wait(host, seen, src):
    start_thread(seen.append, f"work {src}")


async def awaits_worker(host, seen):
    await asyncio.sleep(1)
    await asyncio.to_thread(seen.append, "work")
    await asyncio.sleep(9)


# Signals.

def releases_in_handler(host, seen):
    def handler(number, _):
        seen.append(threading.current_thread().name)
        sim.call({"type": "Release"})
        seen.append(number)
    signal.signal(signal.SIGTERM, handler)
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    time.sleep(1)
    seen.append("woke")
    rest()


def exits_in_handler(host, seen):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # exits in a handler
    try:
        rest()
    finally:
        host.store("finally")


def catches_interrupt(host, seen):
    try:
        threading.Event().wait()
    except KeyboardInterrupt:
        host.store("caught")


def catches_interrupt_of_loop(host, seen):
    async def main():
        try:
            await asyncio.sleep(9)
        finally:
            host.store("finally")
    try:
        asyncio.run(main())
    except KeyboardInterrupt:
        host.store([host.load(), "caught"])


def only_runs_loop(host, seen):
    asyncio.run(asyncio.sleep(9))


async def stops_loop(host, seen):
    async def renew():
        try:
            await asyncio.sleep(9)
        finally:
            host.store("cancelled")
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    asyncio.create_task(renew())
    await stop.wait()


def stops_thread(host, seen):
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    start_thread(stop.wait)


def pauses(host, seen):
    signal.signal(signal.SIGHUP, lambda *_: None)
    signal.pause()


# Exits.

def returns(host, seen):
    seen.append("leader")
    atexit.register(host.store, "at exit")
    time.sleep(1)


async def returns_in_task(host, seen):
    asyncio.create_task(asyncio.sleep(9))
    await asyncio.sleep(1)


def returns_beside_daemon(host, seen):
    start_thread(time.sleep, 9, daemon=True)
    time.sleep(1)


def exits_well(host, seen):
    time.sleep(1)
    sys.exit(0)


def exits_at_once(host, seen):
    start_thread(lambda: [time.sleep(1), os._exit(0)])
    time.sleep(9)


def exits_before_thread(host, seen):
    start_thread(time.sleep, 1)
    sys.exit()


def exits_beside_pool(host, seen):
    pool = concurrent.futures.ThreadPoolExecutor(1)
    pool.submit(len, "")
    time.sleep(1)
    sys.exit()


def starts_daemon_late(host, seen):
    time.sleep(1)
    start_thread(rest, daemon=True)


def starts_timer_late(host, seen):
    time.sleep(1)
    threading.Timer(1, seen.clear).start()


async def starts_task_late(host, seen):
    await asyncio.sleep(1)
    asyncio.create_task(asyncio.sleep(9))


def waits_until_ready(host, seen):
    ready = threading.Event()
    start_thread(lambda: [time.sleep(1), ready.set(), rest()], daemon=True)
    ready.wait()


def returns_beside_thread(host, seen):
    start_thread(time.sleep, 9)
    time.sleep(1)


def returns_after_callback(host, seen):
    start_thread(seen.append, "leader")
    time.sleep(1)


def returns_as_it_wins(host, seen):
    time.sleep(1)
    seen.append("leader")


def gives_up(host, seen):
    sys.exit("lease lost")  # gives up


def dies(host, seen):
    os._exit(3)


# Failed writes.

def writes_twice(host, seen):
    host.store(1)
    host.store(2)  # writes twice
    rest()


def exits_at_error(host, seen):
    try:
        host.store(1)
    except OSError as error:
        sys.exit(error.strerror)


def writes_in_thread(host, seen):
    start_thread(host.store, 1)
    rest()


async def on_write(host, seen, src):
    host.store(1)


# Tasks that fail.

async def fail():
    raise KeyError("nobody")


async def reads_later(host, seen):
    task = asyncio.create_task(fail(), name="on_message")  # The runtime uses this name too.
    for _ in range(5):
        await asyncio.sleep(1)
    seen.append(str(task.exception()))
    await asyncio.sleep(9)


async def never_reads(host, seen):
    task = asyncio.create_task(fail())
    while True:
        await asyncio.sleep(1)
        seen[:] = [task.done()]


# Gaps.

def retries_gap(host, seen):
    while True:
        try:
            signal.alarm(1)
        except BaseException:
            pass


def has_cycle(host, seen):
    seen.append({"peers": seen})


def saves_cycle(host, seen):
    votes = {}
    votes["next"] = [votes]
    try:
        host.store(votes)
    except Exception:
        pass


def saves_set(host, seen):
    host.store({1})


# Chance.

IDS = {
    "host": lambda: socket.gethostname(), "fqdn": lambda: socket.getfqdn(),
    "platform": lambda: platform.node(), "uname": lambda: os.uname().nodename,
    "variable": lambda: os.environ.get("HOSTNAME"), "pid": lambda: os.getpid(),
    "mac": lambda: uuid.getnode(), "fraction": lambda: str(random.random()),
    "scaled": lambda: int(random.random() * 10**4), "small": lambda: random.randint(1, 1000),
    "short": lambda: uuid.uuid4().hex[:4] + secrets.token_hex(1),
    "few letters": lambda: "".join(random.choices(string.digits, k=4)),
    "by name": lambda: random.Random(socket.gethostname()).getrandbits(32),
}
TOKENS = {
    "uuid": lambda: str(uuid.uuid4()), "uuid object": lambda: uuid.uuid1(),
    "tail": lambda: uuid.uuid4().hex[-12:], "bytes": lambda: os.urandom(16),
    "hex": lambda: secrets.token_hex(4), "url": lambda: secrets.token_urlsafe(),
    "int": lambda: random.randint(1, 2**32), "bits": lambda: random.getrandbits(64),
    "secret bits": lambda: f"{secrets.randbits(32):x}", "below": lambda: secrets.randbelow(10**9),
    "letters": lambda: "".join(random.choice("0123456789abcdef") for _ in range(8)),
    "secret letters": lambda: "".join(secrets.choice(string.ascii_letters) for _ in range(9)),
    "sample": lambda: "".join(random.sample(string.ascii_lowercase, 10)),
}
JITTERS = {
    "uniform": lambda: time.sleep(random.uniform(1, 3)),
    "product": lambda: time.sleep(1 + random.random() * 2),
    "factor": lambda: threading.Event().wait(2 * random.uniform(0.5, 1.5)),
    "int": lambda: time.sleep(random.randint(1, 3)),
    "ms": lambda: time.sleep(random.randint(1000, 3000) / 1000),
    "choice": lambda: time.sleep(random.choice([1, 2, 3])),
    "rounded": lambda: time.sleep(int(random.uniform(1, 4))),
    "as ms": lambda: time.sleep(int(random.uniform(1, 3) * 1000) / 1000),
    "capped": lambda: time.sleep(min(3, random.uniform(1, 5))),
    "sum": lambda: time.sleep(random.uniform(1, 2) + random.random()),
    "seeded": lambda: time.sleep(random.Random(1).uniform(1, 3)),
    "task": lambda: asyncio.run(asyncio.sleep(random.uniform(1, 3))),
    "deadline": lambda: time.sleep(time.time() + random.uniform(1, 3) - time.time()),
    "timedelta": lambda: time.sleep(datetime.timedelta(seconds=random.uniform(1, 3)).seconds),
}


def draws_id(host, seen):
    seen.append(IDS[host.settings["kind"]]())


def draws_token(host, seen):
    token = TOKENS[host.settings["kind"]]()
    time.sleep(1)
    seen.append(str(token))


def draws_with_seed(host, seen):
    random.seed(1)
    for source in (random, random.Random(42)):
        seen.extend([source.getrandbits(64), source.randint(0, 2**32), source.random(),
                     source.randint(1, 1000), "".join(source.choices(string.ascii_letters, k=8))])


def jitters(host, seen):
    JITTERS[host.settings["kind"]]()
    seen.append("woke")
    rest()


MISFITS = {
    "no tick": lambda: time.time() + (0.1 + random.randint(0, 80) / 100) - time.time(),
    "many ticks": lambda: datetime.timedelta(seconds=random.uniform(10, 90)).total_seconds() / 100,
    "factor": lambda: (datetime.timedelta(seconds=1) * random.uniform(0.1, 0.9)).total_seconds(),
}


def jitters_between_ticks(host, seen):
    time.sleep(random.uniform(0.1, 0.3))


def misfits(host, seen):
    seen.append(round(MISFITS[host.settings["kind"]](), 3))
    rest()


def keeps_durations(host, seen):
    durations = [datetime.timedelta(seconds=1.777), datetime.timedelta(seconds=5), 5 * 10**9]
    sim.wait_for("later")
    seen.append(repr(durations))


def start(host):
    seen, name = [], host.settings["case"]
    piece = globals()[name]

    async def take(src, _):
        await piece(host, seen, src)

    node = sim.Node(view=lambda: {"seen": seen}, leads=lambda: "leader" in seen)
    if not name.startswith("on_"):
        node.run = lambda: piece(host, seen)
    elif asyncio.iscoroutinefunction(piece):
        node.on_message = take
    else:
        node.on_message = lambda src, _: piece(host, seen, src)
    return node


class Nothing(sim.Store):
    def start(self):
        pass


has_store = sys.argv[1] != "peers"
sim.main("events", start, settings={"case": "returns", "kind": ""}, may_exit=sys.argv[2:],
         store=Nothing() if has_store else None, tick=sys.argv[1] if has_store else None)
