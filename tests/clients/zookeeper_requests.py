"""A bare client of ZooKeeper's protocol, and seeded sequences of its requests.

A reply is decoded in full. It keeps its zxids, but not its times and the ids of sessions.
"""
import io
import random
import socket
import struct
from collections.abc import Iterator
from typing import Any

# Each request has its opcode and the form of its reply. `decoded` explains the letters.
OPS = {"create": (1, "t"), "delete": (2, ""), "exists": (3, "S"), "getData": (4, "tS"),
       "setData": (5, "S"), "getACL": (6, "AS"), "setACL": (7, "S"), "getChildren": (8, "L"),
       "sync": (9, "t"), "ping": (11, ""), "getChildren2": (12, "LS"), "check": (13, ""),
       "multi": (14, "M"), "create2": (15, "tS"), "reconfig": (16, ""), "checkWatches": (17, ""),
       "removeWatches": (18, ""), "createContainer": (19, "tS"), "auth": (100, ""),
       "setWatches": (101, ""), "getEphemerals": (103, "U"), "getAllChildrenNumber": (104, "i"),
       "setWatches2": (105, ""), "addWatch": (106, "i"), "closeSession": (-11, "")}
FORMS = {-1: "i", **dict(OPS.values())}
XIDS = {"ping": -2, "auth": -4, "setWatches": -8, "setWatches2": -8}
EPHEMERAL, SEQUENTIAL, CONTAINER = 1, 2, 4


def encoded(*values: Any) -> bytes:
    """Bytes are already encoded."""
    def one(value: Any) -> bytes:
        if isinstance(value, bytes | bool):
            return bytes([value]) if isinstance(value, bool) else value
        if isinstance(value, str):
            return encoded(len(value), value.encode())
        if isinstance(value, list):
            return encoded(len(value), *value)
        return struct.pack(">i", -1 if value is None else value)
    return b"".join(map(one, values))


OPEN = [encoded(31, "world", "anyone")]


class Client:
    """One session. `owners` numbers the sessions of a server in the order of their creation."""

    def __init__(self, port: int, owners: list[int], node: int = 1) -> None:
        self.port, self.owners, self.node = port, owners, node
        self.session, self.password, self.zxid, self.xid = 0, bytes(16), 0, 0
        self.sockets: list[socket.socket] = []
        self.events: list[Any] = []
        self.watched: list[str] = []

    def connect(self, timeout_ms: int = 40_000, is_old: bool = False) -> Any:
        """Returns the timeout that the server grants, and the bytes after the password."""
        self.sockets.append(socket.create_connection(
            ("127.0.0.1", self.port), 30, (f"127.0.0.{self.node}", 0)))
        self.send(0, struct.pack(">qiq", self.zxid, timeout_ms, self.session), 16, self.password,
                  b"" if is_old else False)
        if not (reply := self.receive()):
            return "closed"
        _, timeout_ms, self.session, _, self.password = struct.unpack(">iiqi16s", reply[:36])
        if self.session not in self.owners:
            self.owners.append(self.session)
        return timeout_ms, reply[36:]

    def close(self) -> None:
        while self.sockets:
            self.sockets.pop().close()

    def send(self, *values: Any) -> None:
        self.sockets[-1].sendall(encoded(len(message := encoded(*values)), message))

    def receive(self, index: int = -1) -> bytes:
        """Returns nothing if the server has closed the connection."""
        one = self.sockets[index]
        # A server may hold back its next bytes until those before are acknowledged.
        one.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
        size = int.from_bytes(one.recv(4, socket.MSG_WAITALL), "big")
        message = b""
        while len(message) < size:
            message += (part := one.recv(size - len(message)))
            assert part, "the connection has ended within a message"
        return message

    def call(self, name: str, *values: Any) -> Any:
        """Returns the reply's zxid, its error and its body. Earlier events go to `events`."""
        self.xid += 1
        self.send(XIDS.get(name, self.xid), OPS[name][0], *values)
        while message := self.receive():
            xid, zxid, error = struct.unpack(">iqi", message[:16])
            rest = io.BytesIO(message[16:])
            body = self.decoded("iit" if xid == -1 else "" if error else OPS[name][1], rest)
            assert xid in (-1, XIDS.get(name, self.xid)) and not rest.read(), (name, message)
            if xid != -1:
                self.zxid = max(self.zxid, zxid)
                return zxid, error, body
            self.events.append((zxid, *body))
        return "closed"

    def create(self, path: str, flags: int = 0) -> Any:
        name = "createContainer" if flags == CONTAINER else "create"
        return self.call(name, path, "", OPEN, flags)

    def take_events(self) -> list[Any]:
        events, self.events = self.events, []
        return events

    def decoded(self, form: str, rest: io.BytesIO) -> list[Any]:
        def number() -> int:
            return int(struct.unpack(">i", rest.read(4))[0])

        def text() -> Any:
            return None if (size := number()) < 0 else rest.read(size).decode()

        def stat() -> Any:
            czxid, mzxid, _, _, *versions, owner, size, children, pzxid = struct.unpack(
                ">4q3iq2iq", rest.read(68))
            return czxid, mzxid, *versions, self.owners.index(owner), size, children, pzxid

        def parts() -> Iterator[Any]:
            while not (head := struct.unpack(">i?i", rest.read(9)))[1]:
                yield head, self.decoded(FORMS[head[0]], rest)
            yield head

        readers = {"i": number, "t": text, "S": stat, "M": lambda: list(parts()),
                   "L": lambda: [text() for _ in range(number())],
                   "U": lambda: sorted(text() for _ in range(number())),
                   "A": lambda: [self.decoded("itt", rest) for _ in range(number())]}
        return [readers[letter]() for letter in form]


class Sequence:
    """Sends random requests of three sessions. Equal replies lead to equal further requests."""

    def __init__(self, port: int, owners: list[int], seed: int) -> None:
        self.chance, self.top = random.Random(seed), f"/s{seed}"
        self.clients = [Client(port, owners, node) for node in (1, 2, 3)]
        self.made = [self.top]

    def path(self) -> str:
        pick = self.chance.choice
        if self.chance.random() < 0.04:
            return pick(["/", "/zookeeper", "a", self.top + "/", self.top + "/.", self.top + "//a"])
        if self.chance.random() < 0.3:
            return pick(self.made[-8:])
        return "/".join([self.top, *(pick("abc") for _ in range(pick([0, 1, 1, 1, 2, 2, 3])))])

    def part(self) -> tuple[Any, ...]:
        pick, path = self.chance.choice, self.path()
        version, data = pick([-1, -1, -1, 0, 1]), pick(["", "x", "long", None])
        acl = pick([OPEN] * 20 + [[]])
        return pick([("create", path, data, acl, pick([0, 0, 1, 2, 3])),
                     ("create2", path, data, acl, pick([0, 0, 1, 2, 3])),
                     ("createContainer", path, data, acl, CONTAINER), ("check", path, version),
                     ("delete", path, version), ("delete", path, version),
                     ("setData", path, data, version)])

    def request(self, client: Client) -> tuple[Any, ...]:
        pick, path = self.chance.choice, self.path()
        parts = [self.part() for _ in range(pick([0, 1, 2, 2, 3]))]
        multi = [encoded(OPS[name][0], False, -1, *values) for name, *values in parts]
        lists = [[self.path() for _ in range(pick([0, 1, 2]))] for _ in range(5)]
        seen = struct.pack(">q", max(client.zxid - pick([0, 5, 50]), 0))
        return pick([
            *(one for one in (self.part() for _ in range(12)) if one[0] != "check"),
            *[("multi", *multi, -1, True, -1)] * 3,
            *((name, path, pick([True, False]))
              for name in ("exists", "getData", "getChildren", "getChildren2")),
            pick([("getACL", path), ("sync", path), ("getEphemerals", path),
                  ("getAllChildrenNumber", pick(self.made)), ("auth", 0, "digest", "me:word"),
                  ("getData", "/zookeeper/config", True),
                  ("setACL", path, pick([OPEN, OPEN + [encoded(1, "ip", "127.0.0.1")], []]),
                   pick([-1, 0, 1]))]),
            pick([("addWatch", path, pick([0, 1])), ("setWatches", seen, *lists[:3]),
                  ("setWatches2", seen, *lists)]),
            (pick(["checkWatches", "removeWatches"]), pick([path, *client.watched[-3:]]),
             pick([1, 2, 3, 4, 5]))])

    def connect(self, client: Client) -> Any:
        return client.connect(self.chance.choice([30_000, 35_001, 99_000]),
                              is_old=self.chance.random() < 0.3)

    def step(self, client: Client) -> tuple[Any, ...]:
        luck = self.chance.random()
        if luck < 0.01:
            client.close()
            return "reconnect", self.connect(client)
        if luck < 0.02:
            return "second connection", self.connect(client), client.receive(-2)
        if luck < 0.03:
            # The reply to the last connect has set the session to 0.
            return ("closeSession", client.call("closeSession"), client.receive(),
                    self.connect(client), client.receive(), self.connect(client))
        name, *values = self.request(client)
        reply = client.call(name, *values)
        if name.startswith("create") and reply[1] == 0:
            self.made.append(reply[2][0])
        if name == "addWatch" or values[-1] is True:
            client.watched.append(values[0])
        return name, reply, values

    def run(self, steps: int) -> Iterator[Any]:
        try:
            yield "connect", [self.connect(one) for one in self.clients]
            for _ in range(steps):
                client = self.chance.choice(self.clients)
                step = self.step(client)
                early = client.take_events()
                pings = [one.call("ping") for one in self.clients]
                events = [early, *(one.take_events() for one in self.clients)]
                # A session's ephemeral znodes end in no fixed order.
                if step[0] == "closeSession":
                    events = [sorted(some) for some in events]
                yield *step, pings, events
            yield "end", [one.call("closeSession") for one in self.clients]
        finally:
            for one in self.clients:
                one.close()
