"""Has the nodes of whole_clients_test.py. The setting `case` names the function that runs."""
import asyncio
import errno
import json
import os
import random
import select
import selectors
import socket
import ssl
import time

import sim

import redis
import redis.asyncio

seen = []
shared = redis.Redis("cache", socket_timeout=2)


def note(function, *arguments):
    try:
        seen.append(repr(function(*arguments)))
    except OSError as error:
        seen.append(errno.errorcode.get(error.errno) or type(error).__name__)


def blocking():
    try:
        sock = socket.create_connection(("db.example", 9), timeout=3)
    except OSError as error:
        return seen.append(type(error).__name__)
    sock.sendall(b"ask")
    note(sock.recv, 9)
    note(sock.recv, 9)
    sock.close()


def keepalive():
    sock = socket.socket()
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    sock.connect(("10.1.2.3", 9))
    sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 5)
    sock.recv(1)


def path():
    sock = socket.socket(socket.AF_UNIX)
    sock.connect("/run/store.sock")
    note(sock.recv, 9)


def polling():
    sock = socket.socket()
    sock.setblocking(False)
    note(sock.connect, ("localhost", 9))
    select.select([], [sock], [])
    if error := sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
        return seen.append(errno.errorcode[error])
    note(sock.recv, 9)
    selector = selectors.DefaultSelector()
    selector.register(sock, selectors.EVENT_READ)
    seen.append(len(selector.select(1)))
    selector.select()
    note(sock.recv, 9)


async def streams():
    reader, writer = await asyncio.open_connection("db", 9, ssl=ssl.create_default_context())
    writer.write(b"ask")
    seen.append(repr(await reader.read()))
    writer.close()


def times():
    time.sleep(random.uniform(0.25, 0.26))
    seen.append(time.time())


def fatal():
    shared.get("key")


def in_start():
    """The adapter's `start` calls the store."""


def slip_in_start():
    """The adapter's `start` makes a mistake inside a library."""


def redis_threads():
    seen.append(shared.incr("count"))
    with shared.pubsub() as news:
        news.subscribe("news")
        news.get_message(timeout=1)
        shared.publish("news", "hello")
        seen.append(news.get_message(timeout=1)["data"].decode())
    with shared.lock("lock", timeout=5):
        seen.append(shared.exists("lock"))


async def redis_tasks():
    client = redis.asyncio.Redis(host="cache", socket_timeout=2, ssl=True)
    seen.append(await client.incr("count"))
    seen.append(sorted(await asyncio.gather(client.incr("count"), client.incr("count"))))


def with_requests():
    import requests
    with requests.Session() as session:
        seen.extend(session.get("https://api/a", timeout=2).text for _ in range(2))


def with_httpx():
    import httpx
    with httpx.Client() as client:
        seen.extend(client.get("https://api/a").text for _ in range(2))


async def with_async_httpx():
    import httpx
    async with httpx.AsyncClient() as client:
        for _ in range(2):
            seen.append((await client.get("https://api/a")).text)


async def with_aiohttp():
    import aiohttp
    async with aiohttp.ClientSession() as session:
        for _ in range(2):
            async with session.get("https://api/a") as response:
                seen.append(await response.text())


def start(host):
    if host.settings["case"] == "in_start":
        shared.get("key")
    elif host.settings["case"] == "slip_in_start":
        json.loads("{")
    # With a handler of messages, the node outlives `run`.
    return sim.Node(run=globals()[host.settings["case"]], on_message=print,
                    view=lambda: {"seen": seen})


class Store(sim.Store):
    has_sockets = True


for name in os.environ.get("IMPORTS", "").split():
    __import__(name)
cases = [name for name, one in list(globals().items()) if type(one) is type(start)]
sim.main("whole", start, store=Store(), settings={"case": {"default": "times", "choices": cases}})
