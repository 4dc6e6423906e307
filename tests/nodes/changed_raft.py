"""The election of raft.py with one change that a sweep has to cope with.

    changed_raft.py endless | late-terms | no-disk | three-servers | misnamed
"""
import sys

sys.dont_write_bytecode = True
import raft  # noqa: E402

CHANGE = sys.argv[1]


class Node(raft.Node):
    def __init__(self, name, nodes, rules, disk):
        super().__init__(name, ["n1", "n2", "n3"] if CHANGE == "three-servers" else nodes, rules,
                         disk)
        self.beats = 0
        if CHANGE == "late-terms" and not disk:
            self.term = 3

    def on_heartbeat(self):
        self.beats += CHANGE == "endless"
        super().on_heartbeat()

    def answer(self):
        answer = super().answer()
        answer["state"]["beats"] = self.beats
        if CHANGE == "no-disk":
            del answer["disk"]
        if CHANGE == "misnamed":
            answer["view"]["current_term"] = answer["view"].pop("term")
        return answer


raft.Node = Node
raft.main()
