"""A node that climbs to a height, and waves at the others. The words on its command line say which
parts of the wire it speaks, and which slip it has. With LOG set, it notes each request there."""
import copy
import json
import os
import random
import sys

WORDS = set(sys.argv[1:])
TOP = 3 if "waves" in WORDS else 40
# Members out of order, blanks, escapes and numbers that a parser writes in another way.
ODD = (r'{"z": [1.50, -0, 1e2, 123456789012345678901234, "\u003c\/\u00e9é\t\"\\"], "ab": {},'
       r' "a" : {"b": null, "B": [[], true]}, "a b": -7}')


class Node:
    def __init__(self, name, others):
        self.name, self.others = name, others
        self.height, self.seen, self.has_rested = 0, 0, False

    def take(self, request):
        """Returns what it sends."""
        if request["type"] == "deliver":
            self.seen = max(self.seen, request["body"]["height"])
        elif request["name"] == "rest":
            self.has_rested = True
        else:
            slips = "forgets" in WORDS and self.has_rested and self.height == 20
            drifts = "drifts" in WORDS and self.height == TOP - 5
            self.height += 2 if slips else 1
            self.seen = random.getrandbits(40) if drifts else self.seen
            if "waves" in WORDS:
                return [{"dest": other, "body": {"type": "Wave", "height": self.height,
                                                 "padding": "~" * 200}} for other in self.others]
        return []

    def state(self):
        rest = {"plain": ODD, "twice": '{"a": 1, "a": 2, "\\u0062": 3}'}.get(os.getenv("ODD"), "0")
        return f'{{"seen": {self.seen}, "height": {self.height}, "rest": {rest}}}'


def answer_of(node, sent, wants_digest, given):
    inputs = ["climb"] * (node.height < TOP) + ["rest"] * ("forgets" in WORDS or "waves" in WORDS)
    members = [f'"view": {{"height": {node.height}}}', f'"inputs": {json.dumps(inputs)}',
               f'"send": {json.dumps(sent)}']
    digest = f"{node.height}" if "one-digest" in WORDS else f"{node.height} {node.seen}"
    if not wants_digest or digest not in given and "no-text" not in WORDS or "one-digest" in WORDS:
        members.insert(random.randrange(3), f'"state": {node.state()}')
    if wants_digest:
        given.add(digest)
        members.append(f'"digest": "{digest}"')
    return "{" + ", ".join(members) + "}"


def main():
    node, home, names, given = None, None, [], set()
    for line in sys.stdin:
        request = json.loads(line)
        if "LOG" in os.environ:
            with open(os.environ["LOG"], "a") as log:
                log.write(line)
        if request["type"] == "hello":
            names, given = request["nodes"], set()
            print(json.dumps({"version": 1, "name": "climber", "digests": "digests" in WORDS,
                              "stays": "stays" in WORDS}), flush=True)
            continue
        sent, home = [], (home or copy.copy(node)) if request.get("stay") else None
        if request["type"] == "start":
            node = Node(request["node"], [name for name in names if name != request["node"]])
        else:
            sent = node.take(request)
        is_replay, wants_digest = request.get("replay"), request.get("digest")
        print("{}" if is_replay else answer_of(node, sent, wants_digest, given), flush=True)
        if home and node.state() != home.state():
            node = copy.copy(home)


main()
