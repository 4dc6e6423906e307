"""Makes small concurrent programs from seeds, and runs them under plain Python.

    generated.py FILE RUNS    prints the outcomes of each program of FILE, as JSON

A program returns what each of its threads or tasks has seen. Threads share data only through locks,
queues and the like. Every program ends in every schedule.
"""
import asyncio
import json
import random
import runpy
import sys
import threading
import time

HEAD = """import asyncio, concurrent.futures, queue, random, threading, time
TICK = 1
"""
SHARED = """log, lock, rlock = [], threading.Lock(), threading.RLock()
jobs, simple, flag = queue.Queue(), queue.SimpleQueue(), threading.Event()
gate, changed = threading.Semaphore(0), threading.Condition()
future = concurrent.futures.Future()"""
# Each family has the pieces that a thread may run, and what the main thread adds for each piece, so
# that no thread waits for ever.
THREADS = [
    {"with lock:\n    log.append(me)": "",
     "with lock:\n    count = len(log)\nwith lock:\n    log.append(count)": "",
     "if lock.acquire(False):\n    log.append(me)\n    lock.release()": ""},
    {"seen.append(jobs.get())": "jobs.put({})", "jobs.put(me)": "",
     "seen.append(jobs.qsize())": ""},
    {"flag.set()": "", "flag.clear()": "", "seen.append(flag.is_set())": "",
     "seen.append(flag.is_set())\nflag.set()": ""},
    {"gate.acquire()\nwith rlock:\n    log.append(me)": "gate.release()",
     "with rlock, rlock:\n    log.append(me)": ""},
    {"with changed:\n    changed.wait_for(lambda: log)\n    seen.append(log.pop())":
     "with changed:\n    log.append({})\n    changed.notify()",
     "with changed:\n    seen.append(len(log))": ""},
    {"simple.put(me)": "", "seen.append(simple.empty())": "",
     "try:\n    seen.append(simple.get_nowait())\nexcept queue.Empty:\n    simple.put(9)": ""},
    {"seen.append(future.done())": "", "seen.append(future.done())\nfuture.cancel()": ""},
]
# A thread has at most one timer, so that a small preempt_depth reaches each schedule.
TIMED = ["seen.append(flag.wait(TICK))\nseen.append(flag.is_set())", "time.sleep(TICK)\nflag.set()",
         "with changed:\n    seen.append([changed.wait(TICK), len(log)])"]
TASKS = ["await asyncio.sleep(0)", "async with lock:\n    await asyncio.sleep(0)",
         "await asyncio.create_task(asyncio.sleep(0))"]
FIXED = ["seen.extend({'x', 'y', 'z'})", "seen.append(random.randrange(12) % 5)"]


def indented(pieces):
    return "\n".join("    " + line for piece in pieces for line in piece.splitlines())


def with_threads(bodies, main):
    parts = [SHARED, f"all_seen = {[[] for _ in bodies]}"]
    for me, body in enumerate(bodies):
        parts += [f"def work_{me}(me={me}, seen=all_seen[{me}]):", indented(body),
                  f"thread_{me} = threading.Thread(target=work_{me})", f"thread_{me}.start()"]
    return [*parts, *main, *(f"thread_{me}.join()" for me in range(len(bodies))),
            "return [log, all_seen]"]


def with_tasks(chance):
    parts = ["log, lock = [], asyncio.Lock()"]
    for me in range(2):
        waits = ["await asyncio." + chance.choice(["sleep(TICK)", "sleep(TICK)", "to_thread(int)"]),
                 *chance.choices(TASKS, k=chance.randint(1, 2))]
        parts += [f"async def work_{me}():", indented(f"{one}\nlog.append({me})" for one in waits)]
    return [*parts, "async def main():\n    await asyncio.gather(work_0(), work_1())",
            "asyncio.run(main())", "return log"]


def program_of(seed):
    chance, family = random.Random(seed), seed % (len(THREADS) + 3) - len(THREADS)
    if family < 0:
        pieces = THREADS[family]
        bodies = [chance.choices(list(pieces), k=count)
                  for count in chance.choice([(2, 1), (2, 2), (1, 2), (1, 1, 1)])]
        lines = with_threads(bodies, [pieces[one].format(10 + at)
                                      for at, one in enumerate(sum(bodies, []))])
    elif family == 0:
        lines = with_threads([[one] for one in chance.sample(TIMED, 2)],
                             ["with changed:\n    log.append(1)\n    changed.notify()"])
    elif family == 1:
        lines = with_tasks(chance)
    else:
        lines = with_threads([[chance.choice(FIXED)]], [])
    return f"def program_{seed}():\n{indented(lines)}\n"


def source_of(seeds):
    return "\n".join([HEAD, *map(program_of, seeds)])


def real_outcomes(file, runs):
    """Short sleeps at random lines, also inside Python's library, vary the schedule."""
    chance, files = random.Random(0), (file, threading.__file__, asyncio.base_events.__file__)

    def disturb(frame, *_):
        if chance.random() < (0.25 if frame.f_code.co_filename == file else 0.01):
            time.sleep(chance.choice([0, 1e-4, 5e-4, 2e-3]))
        return disturb if frame.f_code.co_filename in files else None

    programs = {name: one for name, one in runpy.run_path(file).items() if "program_" in name}
    random.seed(0)
    threading.settrace(disturb)
    sys.settrace(disturb)
    for name, program in programs.items():
        program.__globals__["TICK"] = 1e-3
        yield name, list({json.dumps(program()) for _ in range(runs)})


if __name__ == "__main__":
    print(json.dumps(dict(real_outcomes(sys.argv[1], int(sys.argv[2])))))
