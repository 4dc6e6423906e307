"""Prints what the library shows of itself. With the argument `sim`, it is a node that does so."""
import sys

if "sim" in sys.argv:
    import sim

import asyncio
import concurrent.futures
import contextvars
import copy
import datetime
import inspect
import json
import os
import pickle
import queue
import random
import signal
import threading
import time


def members(one):
    """Returns the public names that can be read, each with its parameters if Python knows them."""
    def parameters(member):
        try:
            return list(inspect.signature(member).parameters) if inspect.ismethod(member) else None
        except ValueError:
            return None
    return {name: parameters(getattr(one, name)) for name in dir(one) if not name.startswith("_")}


def error_of(action):
    try:
        action()
    except Exception as error:
        return type(error).__name__


def of_threads():
    seen = [threading.current_thread().name, threading.current_thread() is threading.main_thread()]

    def work():
        me = threading.current_thread()
        seen.extend([me.getName(), me.isDaemon(), threading.Thread().daemon, me.is_alive(),
                     me.native_id == threading.get_native_id(), me.ident == threading.get_ident(),
                     me in threading.enumerate(), threading.active_count(),
                     threading.main_thread().is_alive(), error_of(me.join), dict(vars(mine)),
                     error_of(lambda: signal.signal(signal.SIGTERM, print))])

    mine = threading.local()
    vars(mine)["name"] = "main"
    thread = threading.Thread(target=work, name="worker", daemon=True)
    seen.append(thread.native_id)
    thread.start()
    thread.join()
    return [*seen, thread.is_alive(), mine.name, threading.active_count(), of_contexts()]


def of_contexts():
    seen, variable = [], contextvars.ContextVar("variable", default="unset")
    variable.set("set")
    given = [{"context": contextvars.copy_context()}] if sys.version_info >= (3, 14) else []
    for options in [{}, *given]:
        thread = threading.Thread(target=lambda: seen.append(variable.get()), **options)
        thread.start()
        thread.join()
    return seen


async def of_asyncio():
    loop = asyncio.get_running_loop()
    task = asyncio.create_task(asyncio.sleep(0))
    tasks = [len(asyncio.all_tasks()), asyncio.current_task() in asyncio.all_tasks()]
    await task
    async with asyncio.TaskGroup() as group:
        options = {"eager_start": True} if sys.version_info >= (3, 14) else {}
        tasks.append(group.create_task(asyncio.Lock().acquire(), **options).done())
    loop.add_signal_handler(signal.SIGHUP, print)
    loop.set_default_executor(concurrent.futures.ThreadPoolExecutor(1, "own"))
    return [isinstance(task, asyncio.Task), isinstance(loop.create_future(), asyncio.Future),
            [loop.remove_signal_handler(signal.SIGHUP) for _ in "ab"], tasks,
            await asyncio.to_thread(lambda: threading.current_thread().name),
            sorted(members(loop)), sorted(members(task))]


def of_values():
    span, source = datetime.timedelta(1, 2, hours=3), random.Random(1)
    twin = copy.deepcopy(source)
    return [repr(span), isinstance(span + span, datetime.timedelta), repr(datetime.timedelta.max),
            pickle.loads(pickle.dumps(span)) == span, {datetime.timedelta: 1}.get(type(span)),
            twin.getrandbits(64) == source.getrandbits(64), error_of(lambda: random.randrange(0)),
            error_of(lambda: random.choice([])), error_of(lambda: signal.signal(9, print)),
            signal.signal(signal.SIGTERM, print) == signal.SIG_DFL,
            signal.getsignal(signal.SIGINT) is signal.default_int_handler,
            len(os.urandom(3)), len(random.randbytes(20))]


def observe():
    objects = [threading.Lock(), threading.RLock(), threading.local(), queue.SimpleQueue(),
               datetime.datetime(2000, 1, 1), datetime.timedelta()]
    return {"threads": of_threads(), "asyncio": asyncio.run(of_asyncio()), "values": of_values(),
            "names": [sorted(members(one)) for one in (*objects, threading, time, random, signal)],
            "parameters": [members(threading.Thread()), members(threading.Timer(1, print)),
                           members(random.Random())]}


if "sim" in sys.argv:
    seen = {}
    sim.main("alike", lambda _: sim.Node(run=lambda: [seen.update(observe()), time.sleep(1)],
                                         view=lambda: seen))
signal.signal(signal.SIGINT, signal.default_int_handler)  # a job in the background ignores it
print(json.dumps(observe()))
