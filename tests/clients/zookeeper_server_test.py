"""Our ZooKeeper on a real port, beside a real one."""
import contextlib
import functools
import os
import pathlib
import socket
import subprocess
import tempfile
import time
import unittest
from collections.abc import Iterator
from typing import Any

from kubernetes_calls import free_port
from running import RUNS_ALL, only_with_all
from servers import RealServer, our_store
from zookeeper_requests import CONTAINER, EPHEMERAL, OPEN, OPS, SEQUENTIAL, Client, Sequence

POM = pathlib.Path(__file__).resolve().with_name("zookeeper_server") / "pom.xml"
NO_NODE = -101
DELETED = 2


@functools.cache
def class_path() -> str:
    with tempfile.NamedTemporaryFile("r") as listed:
        subprocess.run(["mvn", "--batch-mode", "--quiet", "--file", POM,
                        "dependency:build-classpath", f"-Dmdep.outputFile={listed.name}"],
                       env={**os.environ, "MAVEN_OPTS": os.environ.get("MAVEN_OPTS", "")
                            + " -XX:TieredStopAtLevel=1"}, check=True)
        return pathlib.Path(listed.name).read_text()


class RealZooKeeper(RealServer):
    def __init__(self, reaping_ms: int = 10**9) -> None:
        self.port, self.reaping_ms = free_port(), reaping_ms

    def start(self, folder: str) -> None:
        self.settings, self.log = pathlib.Path(folder, "zoo.cfg"), pathlib.Path(folder, "log")
        self.settings.write_text(
            f"tickTime=2000\ndataDir={folder}\nclientPortAddress=127.0.0.1\n"
            f"clientPort={self.port}\nadmin.enableServer=false\nforceSync=no\npreAllocSize=1024\n")
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", class_path(),
                 f"-Dznode.container.checkIntervalMs={self.reaping_ms}",
                 "org.apache.zookeeper.server.ZooKeeperServerMain", self.settings],
                stdout=log, stderr=log)
        end = time.monotonic() + 120
        while not self.is_serving():
            if self.process.poll() is not None or time.monotonic() > end:
                self.stop()
                raise AssertionError("ZooKeeper does not start: " + self.log.read_text())
            time.sleep(0.05)

    def is_serving(self) -> bool:
        """A connect would take a zxid, which our server would then lack."""
        with contextlib.suppress(OSError), socket.create_connection(
                ("127.0.0.1", self.port), 1) as probe:
            probe.sendall(b"srvr")
            with probe.makefile("rb") as reply:
                return b"Mode: standalone" in reply.read()
        return False


our_server = functools.partial(our_store, "zookeeper")


class Case(unittest.TestCase):
    maxDiff = None

    def clients(self, server: Any, *timeouts_ms: int) -> list[Client]:
        """Connects the nodes n1, n2 and so on."""
        owners = [0]
        clients = [Client(server.port, owners, k + 1) for k in range(len(timeouts_ms))]
        for one, timeout_ms in zip(clients, timeouts_ms):
            self.addCleanup(one.close)
            one.connect(timeout_ms)
        return clients


class BesideRealServer(Case):
    def compare(self, play: Any, **options: int) -> Any:
        with our_server() as ours, RealZooKeeper(**options) as real:
            wanted = list(play(real))
            self.assertEqual(list(play(ours)), wanted)
        return wanted

    def test_seeded_requests_get_the_same_replies_and_events(self) -> None:
        ours, real = self.enterContext(our_server()), self.enterContext(RealZooKeeper())
        our_owners, real_owners, seen = [0], [0], []
        for seed in range(60 if RUNS_ALL else 4):
            for one, wanted in zip(Sequence(ours.port, our_owners, seed).run(500),
                                   Sequence(real.port, real_owners, seed).run(500), strict=True):
                self.assertEqual(one, wanted, f"seed {seed}")
                seen.append(wanted)
        calls = [one for one in seen if one[0] in OPS]
        self.assertEqual({name for name, reply, *_ in calls if reply[1] == 0},
                         OPS.keys() - {"ping", "check", "reconfig"})
        self.assertEqual({reply[1] for _, reply, *_ in calls},
                         {0, -8, -101, -103, -108, -110, -111, -114, -121})
        self.assertEqual({event[1] for one in calls for some in one[-1] for event in some},
                         {1, 2, 3, 4})
        self.assertLess({"reconnect", "second connection"}, {one[0] for one in seen})
        self.compare_odd_connections(ours, real)

    def compare_odd_connections(self, *servers: Any) -> None:
        def play(server: Any) -> Iterator[Any]:
            hasty, ahead, stranger, checker = self.clients(server, *[40_000] * 4)
            yield hasty.connect(1)
            ahead.zxid = 10**6
            yield ahead.connect()
            stranger.password = bytes(16)
            yield stranger.connect(), stranger.receive(), stranger.receive(0)
            yield checker.call("check", "/", -1)[1:], checker.receive()
        ours, real = (list(play(one)) for one in servers)
        self.assertEqual(ours, real)
        self.assertEqual(real[:2], [(4000, b"\0"), "closed"])

    @only_with_all
    def test_a_silent_session_expires_within_a_tick_after_its_timeout(self) -> None:
        def play(server: Any) -> Iterator[Any]:
            silent, pinging = self.clients(server, 4000, 4000)
            silent.create("/lock", EPHEMERAL)
            for seconds in 3, 3.7:
                yield pinging.call("exists", "/lock", True)[1]
                for _ in range(4):
                    server.sleep(seconds / 4)
                    pinging.call("ping")
                yield pinging.take_events()
            yield silent.receive(), silent.connect(), pinging.call("exists", "/lock", False)
        self.assertEqual(self.compare(play)[:4], [0, [], 0, [(4, DELETED, 3, "/lock")]])

    @only_with_all
    def test_a_restart_keeps_the_sessions_and_drops_their_watches(self) -> None:
        def play(server: Any) -> Iterator[Any]:
            owner, watcher = self.clients(server, 6000, 40_000)
            owner.create("/lock", EPHEMERAL)
            watcher.call("exists", "/lock", True)
            server.sleep(4.5)
            server.restart()
            server.sleep(4)
            yield watcher.connect(), watcher.call("exists", "/lock", False)[1]
            server.sleep(5)
            yield watcher.call("exists", "/lock", False)[1], watcher.events
        self.assertEqual(self.compare(play), [((40_000, b"\0"), 0), (NO_NODE, [])])

    @only_with_all
    def test_a_container_is_reaped_once_it_has_lost_its_last_child(self) -> None:
        def play(server: Any) -> Iterator[Any]:
            client, = self.clients(server, 40_000)
            for path in "/unused", "/full", "/outer", "/outer/inner":
                client.create(path, CONTAINER)
            for path in "/full/a", "/outer/inner/a":
                client.create(path)
            client.call("addWatch", "/outer", 1)
            client.call("delete", "/outer/inner/a", -1)
            for _ in range(5):
                server.sleep(0.6 if isinstance(server, RealServer) else 30)
                client.call("ping")
            yield client.call("getChildren2", "/", False)
            yield [path for *_, path in client.events]
        children, deleted = self.compare(play, reaping_ms=500)
        self.assertEqual(sorted(children[2][0]), ["full", "unused", "zookeeper"])
        self.assertEqual(deleted, ["/outer/inner/a", "/outer/inner", "/outer"])


class Alone(Case):
    def test_the_holder_owns_the_lowest_sequential_znode_of_the_lease(self) -> None:
        server = self.enterContext(our_server(lease="/e"))
        n1, n2 = self.clients(server, 9000, 5000)
        n1.create("/e-member", EPHEMERAL)
        n1.create("/e")
        self.assertEqual(server.command("view"), {"holder": None, "ttl": 0})
        n2.create("/e/z-", EPHEMERAL | SEQUENTIAL)
        n1.create("/e/a-", EPHEMERAL | SEQUENTIAL)
        server.sleep(5.9)
        self.assertEqual(server.command("view"), {"holder": "n2", "ttl": 1})
        server.sleep(0.1)
        self.assertEqual(server.command("view"), {"holder": "n1", "ttl": 4})
        self.assertEqual(n2.connect(), (0, b"\0"))

    def test_a_restart_gives_each_session_its_whole_timeout(self) -> None:
        server = self.enterContext(our_server())
        self.clients(server, 5000)[0].create("/lock", EPHEMERAL)
        server.sleep(4)
        server.restart()
        self.assertEqual(server.command("view"), {"holder": "n1", "ttl": 6})

    def test_containers_are_reaped_at_whole_minutes(self) -> None:
        server = self.enterContext(our_server())
        server.sleep(90)
        client, = self.clients(server, 40_000)
        client.create("/e", CONTAINER)
        client.create("/e/a")
        client.call("delete", "/e/a", -1)
        for seconds, error in (29, 0), (1, NO_NODE):
            server.sleep(seconds)
            self.assertEqual(client.call("exists", "/e", False)[1], error)

    def test_labels_and_refusals(self) -> None:
        log = self.enterContext(tempfile.TemporaryFile("w+"))
        with our_server(log) as server:
            client, admin, cut = self.clients(server, 4000, 4000, 4000)
            client.create("/_c_0f8fad5b-d9cb-469f-a165-70867728950e-latch-", EPHEMERAL | SEQUENTIAL)
            self.assertEqual(admin.call("reconfig"), "closed")
            self.assertEqual(cut.call("create", "/a", "", OPEN), "closed")
            client.sockets[0].sendall(b"ruok")
            self.assertEqual(client.receive(), b"")
        log.seek(0)
        text = log.read()
        for part in ("> create /_c_*-latch- (ephemeral, sequential)", "< /_c_*-latch-0000000000",
                     "does not play reconfig", "ends too soon", 'begins with "ruok"'):
            self.assertIn(part, text)


if __name__ == "__main__":
    unittest.main()
