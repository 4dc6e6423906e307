"""Tiny node programs at the corners of the wire and of the limits.

    corners.py MODE

A mode is a function that takes the node's state and a request, and returns the answer without its
state. The state is a dictionary, which begins with the node's name and a count of its steps.
"""
import json
import os
import random
import subprocess
import sys
import time

WIDE = 2**100 + 1


def once(s, **answer):
    """n1 has one input, and this is the answer to it."""
    if s["steps"] > 0:
        return answer
    return {"inputs": ["go"] if s["me"] == "n1" else []}


def ping(s, q, body):
    """n1 sends the body once, and n2 shows what it has got."""
    if q["type"] == "deliver":
        s["got"] = json.dumps(q["body"])
        assert s["got"] == json.dumps(body), s["got"]
    answer = once(s, send=[{"dest": "n2", "body": body}] if q["type"] == "input" else [])
    return {**answer, "view": {"got": "got" in s}}


def no_panic(s, q):
    return {**once(s), "panic": False}


def bare_assertion(s, q):
    return once(s, panic="")


def deep_view(s, q):
    return {**once(s), "view": {"k": json.loads("[" * 40 + "]" * 40) if s["steps"] else 0}}


def long_line(s, q):
    return once(s, view={"k": "x" * 70_000_000 * s["steps"]})


def orphan(s, q):
    if s["steps"]:
        subprocess.Popen(["sleep", "600"])
        sys.exit(3)
    return once(s)


def wide_body(s, q):
    return ping(s, q, {"type": "Ping", "id": WIDE, "low": -WIDE})


def ordered_body(s, q):
    return ping(s, q, {"type": "Ping", "z": 1, "a": {"n2": 1.5, "n1": [{"y": "\"}", "x": 2}]}})


def wide_state(s, q):
    """Two states differ in the last digit of a wide number alone."""
    s["id"] = WIDE + s["steps"]
    answer = {**once(s), "view": {"id_of_run": s["id"], "first": WIDE}}
    s["steps"] = 0
    return answer


def ordered_disk(s, q):
    disk = {"z": WIDE, "a": 0}
    assert q.get("disk") is None or list(q["disk"].items()) == list(disk.items())
    return {"disk": disk}


def two_orders(s, q):
    """The receiver acts on the first member, and two inputs write the members in two orders."""
    if q["type"] == "deliver":
        s["first"] = next(iter(q["body"]))
    if q["type"] == "input":
        return {"send": [{"dest": "n2", "body": dict.fromkeys(q["name"], 0)}]}
    return {"inputs": ["ab", "ba"] if s["me"] == "n1" and not s["steps"] else []}


def any_receiver_first(s, q):
    others = random.sample(["n2", "n3"], 2) if q["type"] == "input" else []
    return once(s, send=[{"dest": one, "body": {"type": "Ping"}} for one in others])


def random_input(s, q):
    if q["type"] == "input":
        s["id"] = os.urandom(8).hex()
    return {"inputs": ["client"]}


def two_torn_types(s, q):
    if q["type"] == "start":
        s["disk"] = q["disk"] or "clean"
    send = [{"dest": "n2", "body": {"type": kind}} for kind in "AB" if q["type"] == "input"]
    points = [{"sent": 0, "disk": q["body"]["type"]}] if q["type"] == "deliver" else []
    return {**once(s, send=send), "view": {"torn": s["disk"]}, "disk": s["disk"],
            "crash_points": points}


def appends_copies(s, q):
    s["log"] = s.get("log", []) + [{"term": 1, "value": 0}] * (q["type"] != "start")
    send = [{"dest": "n2", "body": {"type": "Append"}}] if q["type"] == "input" else []
    return {**once(s, send=send), "view": {"log": s["log"]}}


def endless_log(s, q):
    s["next"] = s["steps"] + 1
    return {"view": {"log": [{"term": 1, "value": 0}] * s["steps"]}, "inputs": ["client"]}


def shown_counter(s, q):
    return {"view": {"round": s["steps"]}, "inputs": ["go"]}


def fat(s, q):
    s["buffer"] = "x" * 1_000_000
    # One input would be repeated thousands of times, in search of a counter.
    return {"inputs": [f"go{s['steps'] % 2}"]}


def many_large_states(s, q):
    s["buffer"] = "0" * 50_000
    s["bits"] = s.get("bits", 0) | (1 << int(q["name"][1:]) if q["type"] == "input" else 0)
    return {"inputs": [f"b{k}" for k in range(s["bits"].bit_length(), 13)]}


def word_choices(s, q):
    return {**once(s), "choices": "many"}


def stuck_start(s, q):
    time.sleep(600)


def stuck_step(s, q):
    time.sleep(600 * s["steps"])
    return once(s)


def hello(mode):
    answer = {"version": 1, "name": "corner"}
    if mode == "stuck_hello":
        time.sleep(600)
    if mode == "escape_in_choice":
        answer["settings"] = {"w": {"default": "\x1b[0m\nx", "choices": ["\x1b[0m\nx", "b"]}}
    if mode == "assumes_a_word":
        answer["assumes"] = "clocks"
    return answer


for line in sys.stdin:
    request = json.loads(line)
    if request["type"] == "hello":
        assert request["settings"].get("w", "b") in ("\x1b[0m\nx", "b")
        print(json.dumps(hello(sys.argv[1])), flush=True)
        continue
    if request["type"] == "start":
        state = {"me": request["node"], "steps": 0}
    elif request["type"] == "input":
        state["steps"] += 1
    answer = globals().get(sys.argv[1], no_panic)(state, request)
    answer = answer if answer == {"panic": ""} else {**answer, "state": state}
    print("{}" if request.get("replay") else json.dumps(answer), flush=True)
