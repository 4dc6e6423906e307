"""Tiny node programs, each of which puts one part of a search to the test.

    searched.py NAME [NUMBER]
"""
import json
import sys

import raft

NAME = sys.argv[1]
NUMBER = int(sys.argv[2]) if len(sys.argv) > 2 else 0


def message(dest, kind):
    return {"dest": dest, "body": {"type": kind}}


def counter(state, event):
    """A counter that ends at NUMBER."""
    state["ticks"] = state.get("ticks", 0) + (event == "tick")
    return {"inputs": ["tick"] * (state["ticks"] < NUMBER)}


def queue(state, event):
    """The fatal message waits behind NUMBER harmless ones."""
    state["sent"] = state.get("sent", False) or event == "go"
    if event == "Fatal":
        return {"panic": "reached"}
    sent = [message("n2", "Harmless")] * NUMBER + [message("n2", "Fatal")]
    return {"send": sent if event == "go" else [],
            "inputs": ["go"] * (state["me"] == "n1" and not state["sent"])}


def early_panic(state, event):
    """A known panic comes before the term falls."""
    if event == "known_bug":
        return {"panic": "known"}
    state["term"] = (state.get("term", 0) + (event == "timeout")) % 3
    return {"view": {"term": state["term"]}, "inputs": ["timeout", "known_bug"]}


def in_order(state, event):
    """It relies on the order of a connection."""
    if event == "Second" and not state.get("has_first"):
        return {"panic": "out of order"}
    state["has_first"] = state.get("has_first", False) or event == "First"
    state["sent"] = state.get("sent", False) or event == "go"
    return {"send": [message("n2", "First"), message("n2", "Second")] * (event == "go"),
            "inputs": ["go"] * (state["me"] == "n1" and not state["sent"])}


def late_asymmetry(state, event):
    """All servers behave alike until the third tick, after which only n3 panics."""
    state["ticks"] = state.get("ticks", 0) + (event == "tick")
    if state["ticks"] == 3 and state["me"] == "n3":
        return {"panic": "n3 is special"}
    return {"inputs": ["tick"] * (state["ticks"] < 3)}


def hidden_flag(state, event, hidden={}):
    """`state` lacks a flag, which one idle delivery sets and another one shows."""
    if event is None:
        hidden.clear()
    if event == f"Type{NUMBER}":
        hidden["flag"] = True
    state["steps"] = state.get("steps", 0) + (event == "step")
    sent = [message(dest, f"Type{k}") for k in range(4) for dest in ("n1", "n2")]
    echo = [message("n1", "Echo")] * (event == f"Type{3 - NUMBER}" and "flag" in hidden)
    return {"send": sent if event == "step" else echo, "inputs": ["step"] * (state["steps"] < 3)}


def first_index(state, event):
    """Its log_start is the index of the first entry, not a count."""
    return {"view": {"role": "follower", "term": 0, "log": [], "commit": 0, "log_start": 1}}


def main():
    step = globals()[NAME]
    for line in raft.request_lines():
        request = json.loads(line)
        if request["type"] == "hello":
            print(json.dumps({"version": 1, "name": NAME}))
            continue
        if request["type"] == "start":
            state = {"me": request["node"]} if NAME != "counter" else {}
        answer = step(state, request.get("name") or request.get("body", {}).get("type"))
        if "panic" not in answer:
            answer["state"] = state
        print("{}" if request.get("replay") else json.dumps(answer))


if __name__ == "__main__":
    main()
