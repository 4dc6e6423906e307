"""The Raft of raft.py with a counter that its `state` lacks.

    hidden.py writes=STEP reads=STEP [resets=STEP] [times=N] [shown=true]

A STEP is ROLE:EVENT, such as candidate:Vote or leader:heartbeat, and * stands for any role. After N
steps that write the counter, a step that reads it sends one more message. With `shown` the counter
is in `state`, and the program is correct.
"""
import json
import sys

import raft

WORDS = dict(word.split("=") for word in sys.argv[1:])
RULES = {name: setting["default"] for name, setting in raft.SETTINGS.items()}
TIMES = int(WORDS.get("times", 1))


def take(node, event, *arguments):
    steps = {f"{node.role}:{event}", f"*:{event}"}
    if WORDS["reads"] in steps and node.hidden == TIMES:
        node.send(node.nodes[0], "Echo")
    if WORDS.get("resets") in steps:
        node.hidden = 0
    if WORDS["writes"] in steps:
        node.hidden = min(node.hidden + 1, TIMES)
    if event != "Echo":
        getattr(node, "on_" + event)(*arguments)


for line in raft.request_lines():
    request = json.loads(line)
    if request["type"] == "hello":
        names = request["nodes"]
        print(json.dumps({"version": 1, "name": "hidden"}))
        continue
    if request["type"] == "start":
        node = raft.Node(request["node"], names, RULES, request["disk"])
        node.hidden = 0
    elif request["type"] == "input":
        take(node, request["name"])
    else:
        take(node, request["body"]["type"], request["src"], request["body"])
    answer = {} if request.get("replay") else node.answer()
    if answer and "shown" in WORDS:
        answer["state"]["hidden"] = node.hidden
    node.sent = []
    print(json.dumps(answer))
