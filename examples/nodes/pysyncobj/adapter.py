"""PySyncObj, unchanged, as a node program.

The library's clock stands still, so a timer fires only when an input moves its deadline into the
past. One tick of the library follows each event. No client writes: every leader appends an empty
entry of its own, and that is enough for the three bugs in suite.toml.
"""
from typing import Any

import pysyncobj.syncobj
from pysyncobj import SyncObj, SyncObjConf
from pysyncobj.journal import MemoryJournal
from pysyncobj.node import Node
from pysyncobj.transport import Transport

from wire import Json, Send, serve

HELLO = {
    "name": "pysyncobj",
    "sentence": "PySyncObj's election and replication",
    # The library expects TCP: it would count a duplicated vote twice.
    "usual": {"network": "fifo", "max_inputs.heartbeat": 1},
    "assumes": [
        "no client writes, no member changes, and no snapshot is taken",
        "the transport reports no failed send and no lost connection",
        "one tick follows each message",
        "a leader's fallback timer never fires",
        "the journal stores a step's entries in one write, and never the commit index",
        "the members that the state leaves out, such as the known leader, do not matter",
    ],
}
CONFIGURATION = SyncObjConf(autoTick=False)
ROLES = ["follower", "candidate", "leader"]
DEADLINES = {"timeout": "raftElectionDeadline", "heartbeat": "newAppendEntriesTime"}

Entry = tuple[bytes, int, int]  # command, index, term


def encoded(entries: list[Entry]) -> list[Any]:
    return [[command.hex(), index, term] for command, index, term in entries]


def decoded(entries: list[Any]) -> list[Entry]:
    return [(bytes.fromhex(command), index, term) for command, index, term in entries]


class Network(Transport):  # type: ignore[misc]  # the library has no annotations
    """A transport that is always connected, and that only collects what is sent."""

    def __init__(self) -> None:
        super().__init__(None, None, [])
        self.outbox: list[tuple[str, Json]] = []

    def send(self, node: Node, message: Json) -> bool:
        if "entries" in message:
            message = {**message, "entries": encoded(message["entries"])}
        self.outbox.append((node.id, message))
        return True

    def receive(self, src: str, body: Json) -> None:
        if "entries" in body:
            body = {**body, "entries": decoded(body["entries"])}
        self._onMessageReceived(Node(src), body)


class Application(SyncObj):  # type: ignore[misc]
    def __dir__(self) -> list[str]:
        """There are no replicated methods. Looking for them would take most of a start's time."""
        return []


class Server:
    def __init__(self, name: str, nodes: list[str], settings: Json, disk: Any, send: Send) -> None:
        self.send = send
        self.network = Network()
        # This journal replaces the option journalFile, which stores the log but neither term nor
        # vote. That option also saves the commit index once a second; here no second passes.
        self.journal = MemoryJournal()
        for entry in decoded(disk or []):
            self.journal.add(*entry)
        others = [Node(other) for other in nodes if other != name]
        pysyncobj.syncobj.createJournal = lambda _: self.journal
        self.raft = Application(Node(name), others, CONFIGURATION, transport=self.network)
        for other in others:
            self.network._onNodeConnected(other)
        self.tick()

    def tick(self) -> None:
        self.raft.doTick()
        # The library walks a set of nodes, whose order differs from one process to the next.
        for dest, body in sorted(self.network.outbox, key=lambda message: message[0]):
            self.send(dest, body)
        self.network.outbox.clear()

    def on_input(self, name: str) -> None:
        setattr(self.raft, "_SyncObj__" + DEADLINES[name], -1.0)
        self.tick()

    def on_message(self, src: str, body: Json) -> None:
        self.network.receive(src, body)
        self.tick()

    def private(self, name: str) -> Any:
        return getattr(self.raft, "_SyncObj__" + name)

    def report(self) -> Json:
        role = ROLES[self.private("raftState")]
        log: list[Entry] = self.journal[:]
        # Every node begins with the same committed entry of term 0. The view leaves it out.
        view = {
            "role": role,
            "term": self.raft.raftCurrentTerm,
            "voted_for": self.private("votedForNodeId"),
            "log": [{"term": term, "value": "noop" if command == b"\1" else command.hex()}
                    for command, _, term in log[1:]],
            "commit": self.raft.raftCommitIndex - 1,
        }
        # A dump of the whole object would do too, but it keeps what earlier roles left behind, and
        # so has more states. The checker tests that nothing is missing here.
        state = dict(view)
        if role == "candidate":
            state["votes"] = self.private("votesCount")
        if role == "leader":
            for name in ("raftNextIndex", "raftMatchIndex"):
                state[name] = {node.id: index for node, index in self.private(name).items()}
        return {"state": state, "view": view, "disk": encoded(log),
                "inputs": ["heartbeat" if role == "leader" else "timeout"]}


if __name__ == "__main__":
    pysyncobj.syncobj.monotonicTime = lambda: 0.0
    serve(HELLO, Server)
