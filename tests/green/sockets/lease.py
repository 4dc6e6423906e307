"""A lease of 4 s on a client of Redis that we have never seen. `mistake` plants a bug."""
import socket
import time

import sim.redis

TAKE = """local holder = redis.call('get', KEYS[1])
if holder and holder ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'ex', 4)
return 1"""
MISTAKES = ["none", "flag", "no_timeout", "from_reply", "dials_once", "dial_keeps_flag",
            "loads_once", "error_is_yes"]


class Elector:
    def __init__(self, name, mistake):
        self.name, self.mistake = name, mistake
        self.socket = self.digest = None
        self.until = 0.0

    def leads(self):
        if self.mistake in ("flag", "no_timeout", "dial_keeps_flag"):
            return self.until > 0
        return time.monotonic() < self.until

    def call(self, *words):
        self.socket.sendall(f"*{len(words)}\r\n".encode() + b"".join(
            f"${len(word)}\r\n{word}\r\n".encode() for word in words))
        reply = self.socket.recv(1000).decode()
        if not reply:
            raise ConnectionError("the server has closed the connection")
        return reply.split("\r\n")[-2]

    def renew(self):
        begin = time.monotonic()
        if self.mistake == "loads_once":
            self.digest = self.digest or self.call("SCRIPT", "LOAD", TAKE)
            reply = self.call("EVALSHA", self.digest, "1", "leader", self.name)
        else:
            reply = self.call("EVAL", TAKE, "1", "leader", self.name)
        has_lease = reply != ":0" if self.mistake == "error_is_yes" else reply == ":1"
        begin = time.monotonic() if self.mistake == "from_reply" else begin
        self.until = begin + 2.5 if has_lease else 0

    def attempt(self):
        if self.socket is None:
            try:
                timeout = None if self.mistake == "no_timeout" else 2
                self.socket = socket.create_connection(("redis", 6379), timeout)
            except OSError:
                self.until = self.until if self.mistake == "dial_keeps_flag" else 0
                return
        try:
            self.renew()
        except OSError:
            self.until = self.until if self.mistake == "dial_keeps_flag" else 0
            if self.mistake != "dials_once":
                self.socket = self.socket.close()

    def run(self):
        while True:
            self.attempt()
            time.sleep(1)


def start(host):
    elector = Elector(host.name, MISTAKES[host.settings["mistake"]])
    return sim.Node(run=elector.run, leads=elector.leads)


sim.main("lease", start, store=sim.redis.Store(lease="leader"), settings={"mistake": 0})
