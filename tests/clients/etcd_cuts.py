"""Runs `lead` of etcd/stories.go twice, and breaks the connections of both nodes.

First both connections are reset, which the sessions and the follower's watch must survive. Then the
leader's connection goes silent, just after a keep-alive. Each function returns the seconds from
that moment until the follower leads, and until the old leader stops.
"""
import asyncio
import contextlib
import time

from etcd_servers import RealEtcd, WholeClient, our_server, run_until

TTL_S = 9


def played(program: str) -> tuple[float, float]:
    with our_server() as server, contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(contextlib.closing(WholeClient(program, server)))
                 for _ in range(2)]
        for number, one in enumerate(nodes, 1):
            one.begin("lead", f"n{number}")
        run_until(nodes, lambda: False, 1)
        for one in nodes:
            one.reset()
        run_until(nodes, lambda: False, TTL_S + 2)
        old, new = nodes
        assert (old.view["role"], new.view["role"]) == ("leader", "peer")
        run_until(nodes, lambda: old.events)
        while old.moves():
            pass
        old.is_silent, cut, ends = True, old.now, {}
        while len(ends) < 2:
            assert run_until(nodes, lambda: False, 0.05) and old.now < cut + 60e6
            for one, role in (new, "leader"), (old, "peer"):
                if one.view["role"] == role:
                    ends.setdefault(one, (one.now - cut) / 1e6)
        return ends[new], ends[old]


class Proxy:
    def __init__(self, port: int) -> None:
        self.port, self.cuts, self.cut = port, False, asyncio.Event()
        self.writers: list[asyncio.StreamWriter] = []

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        replies, requests = await asyncio.open_connection("127.0.0.1", self.port)
        self.writers += writer, requests
        with contextlib.suppress(OSError, asyncio.CancelledError):
            await asyncio.gather(self.carry(reader, requests, False),
                                 self.carry(replies, writer, True))

    async def carry(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter,
                    has_replies: bool) -> None:
        while (data := await reader.read(65536)) and not self.cut.is_set():
            writer.write(data)
            if has_replies and self.cuts:  # The reply to a keep-alive may have several parts.
                asyncio.get_running_loop().call_later(0.3, self.cut.set)

    def reset(self) -> None:
        while self.writers:
            self.writers.pop().transport.abort()


async def behind_proxies(program: str, port: int) -> tuple[float, float]:
    async def shows(node: asyncio.subprocess.Process, text: bytes) -> float:
        assert node.stdout and await asyncio.wait_for(node.stdout.readline(), 120) == text
        return time.monotonic()

    proxies, nodes = [Proxy(port), Proxy(port)], []
    async with contextlib.AsyncExitStack() as stack:
        for proxy, lines in zip(proxies, ([b"false\n", b"true\n"], [b"false\n"])):
            listener = await asyncio.start_server(proxy.serve, "127.0.0.1", 0)
            stack.callback(listener.close)
            stack.callback(proxy.reset)
            nodes.append(await asyncio.create_subprocess_exec(
                program, f"127.0.0.1:{listener.sockets[0].getsockname()[1]}", "lead",
                stdout=asyncio.subprocess.PIPE, stderr=asyncio.subprocess.DEVNULL))
            stack.push_async_callback(end, nodes[-1])
            for line in lines:
                await shows(nodes[-1], line)
        changes = asyncio.gather(shows(nodes[1], b"true\n"), shows(nodes[0], b"false\n"))
        await asyncio.sleep(1)
        for proxy in proxies:
            proxy.reset()
        await asyncio.sleep(TTL_S + 2)
        proxies[0].cuts = True
        await asyncio.wait_for(proxies[0].cut.wait(), 120)
        cut = time.monotonic() - 0.3
        new, old = await changes
        return new - cut, old - cut


async def end(node: asyncio.subprocess.Process) -> None:
    with contextlib.suppress(ProcessLookupError):
        node.kill()
    await node.wait()


def real(program: str) -> tuple[float, float]:
    with RealEtcd() as server:
        return asyncio.run(behind_proxies(program, server.port))
