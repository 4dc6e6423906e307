"""The election of raft.py with one change that a command has to cope with.

    changed_raft.py endless | counts-beats | late-terms | no-disk | misnamed
    changed_raft.py three-servers | asserts-three | greets-three
    changed_raft.py only-role-and-term | refactored | born-leading
"""
import sys

sys.dont_write_bytecode = True
import raft  # noqa: E402

CHANGE = sys.argv[1]


class Node(raft.Node):
    def __init__(self, name, nodes, rules, disk):
        super().__init__(name, ["n1", "n2", "n3"] if CHANGE == "three-servers" else nodes, rules,
                         disk)
        assert CHANGE != "asserts-three" or len(nodes) == 3
        self.beats = 0
        if CHANGE == "late-terms" and not disk:
            self.term = 3
        if CHANGE == "born-leading":
            self.term, self.role = 1, "leader"

    def on_heartbeat(self):
        self.beats += CHANGE in ("endless", "counts-beats")
        assert CHANGE != "counts-beats" or self.beats != 20, "the twentieth heartbeat"
        super().on_heartbeat()

    def answer(self):
        answer = super().answer()
        answer["state"]["beats"] = self.beats
        if CHANGE == "no-disk":
            del answer["disk"]
        if CHANGE == "misnamed":
            answer["view"]["current_term"] = answer["view"].pop("term")
        if CHANGE in ("only-role-and-term", "refactored"):
            answer["view"] = {name: answer["view"][name] for name in ("role", "term")}
        if CHANGE == "refactored":
            answer["state"] = {"inner": answer["state"]}
            answer["view"]["beats"] = self.beats
        return answer


def lines_for_three(lines):
    for line in lines:
        if '"n4"' in line or '["n1","n2"]' in line:
            sys.exit("only three servers")
        yield line


raft.Node = Node
requests = raft.request_lines()
raft.main(lines_for_three(requests) if CHANGE == "greets-three" else requests)
