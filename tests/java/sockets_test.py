"""Compares sockets, selectors, TLS, SIGTERM and Netty's timer with those of a plain JVM."""
import collections
import contextlib
import os
import shutil
import socket
import ssl
import struct
import subprocess
import threading
import unittest

from nodes import HERE, START, compile_plainly, simulated
from running import folder_of, only_with_all
from service_projects import pom

READY = "[waits for SIGTERM]"


def obey(line, seen):
    """Returns the event with which the server answers a line, if any."""
    if line.startswith("see "):
        seen.append(line[4:])
        return None
    return "data" if line == "echo" else line


def serve(connection, seen, process):
    with contextlib.suppress(OSError), connection, connection.makefile() as lines:
        for line in lines:
            event = obey(line.strip(), seen)
            if event == "data":
                connection.sendall(line.encode())
            elif event:
                lingers = struct.pack("ii", event == "reset", 0)
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, lingers)
                return
            elif seen[-1] == READY:
                process.terminate()


def seen_by_real_server(folder):
    compile_plainly([HERE / "sockets/Scripts.java"], folder)
    subprocess.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key "
                   "-out certificate".split(), cwd=folder, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "certificate", folder / "key")
    plain = socket.create_server(("127.0.0.1", 0))
    secure = context.wrap_socket(socket.create_server(("127.0.0.1", 0)), server_side=True,
                                 do_handshake_on_connect=False)
    seen, served = [], []

    def accept(listener):
        with contextlib.suppress(OSError):
            while True:
                served.append(threading.Thread(target=serve,
                                               args=(listener.accept()[0], seen, process)))
                served[-1].start()

    with plain, secure, socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        ports = [str(one.getsockname()[1]) for one in (plain, secure, unused)]
        process = subprocess.Popen([f"{os.environ['JDK']}/bin/java", "-cp", folder, "Scripts",
                                    *ports])
        for listener in plain, secure:
            threading.Thread(target=accept, args=(listener,), daemon=True).start()
        process.wait(120)
    for thread in served:
        thread.join()
    return seen


def seen_in_simulation(seed):
    seen, due, unread = [], collections.deque(), collections.defaultdict(str)
    with simulated(HERE / "sockets", seed) as node:
        while True:
            for one in node.answer.pop("sockets", []):
                events = []
                if one["event"] == "dial":
                    events = ["refused" if one["address"].endswith(":3") else "open"]
                elif one["event"] == "data":
                    unread[one["socket"]] += bytes.fromhex(one["data"]).decode()
                    *lines, unread[one["socket"]] = unread[one["socket"]].split("\n")
                    events = filter(None, [obey(line, seen) for line in lines])
                due.extend({"type": "socket", "socket": one["socket"], "event": event,
                            "data": b"echo\n".hex()} for event in events)
            if "exit" in node.answer:
                return seen
            if due:
                node.ask(due.popleft())
            elif seen[-1:] == [READY] and node.answer.get("signals"):
                node.ask({"type": "input", "name": "(SIGTERM)"})
            else:
                node.fire_timer()


class AgainstPlainJava(unittest.TestCase):
    maxDiff = None

    def test_scripts_have_the_same_results(self):
        real = seen_by_real_server(folder_of(self))
        self.assertGreater(len(real), 35)
        self.assertEqual(real[-2:], ["[a hook ends]"] * 2)
        for seed in range(1, 4):
            self.assertEqual(seen_in_simulation(seed), real)

    def test_each_start_has_the_same_ids_of_threads(self):
        with simulated(HERE / "sockets", 1) as node:
            first = node.answer["view"]
            self.assertNotEqual(first["first"], first["second"])
            node.ask({**START, "node": "n2"})
            self.assertEqual(node.ask({"type": "input", "name": "begin"})["view"], first)

    @only_with_all
    def test_skipping_idle_ticks_changes_no_timeout(self):
        folder = folder_of(self) / "wheel"
        shutil.copytree(HERE / "wheel", folder)
        (folder / "pom.xml").write_text(pom(["io.netty:netty-transport:4.2.21.Final"]))

        def timeouts(script, **variables):
            with simulated(folder, 1, {"script": script}, **variables) as node:
                steps = 0
                while not node.answer.get("view", {}).get("fired"):
                    node.fire_timer()
                    steps += 1
                return node.answer["view"]["fired"], steps, "timer" in node.answer

        for script in range(5):
            plain, all_steps, wakes = timeouts(script)
            quick, steps, still_wakes = timeouts(script, WITH_STORE="1")
            self.assertEqual((wakes, still_wakes), (True, False), "the idle event loop")
            self.assertGreater(len(plain), 25)
            self.assertEqual(quick, plain)
            self.assertLess(steps, all_steps / 2)


if __name__ == "__main__":
    unittest.main()
