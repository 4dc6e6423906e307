"""A lease in Redis. The setting `bug` plants one mistake, and `by` says how a node is stopped."""
import sim.redis

import signal
import sys
import threading
import time

import redis

IF_OWN = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call({}) end return 0"
RENEW, FREE = IF_OWN.format("'expire', KEYS[1], 4"), IF_OWN.format("'del', KEYS[1]")
SHORTEN = IF_OWN.format("'expire', KEYS[1], 1")
BUGS = ["none", "holds_after_stop", "leads_after_stop", "hangs_at_stop", "keeps_key",
        "skips_release", "slow_stop", "spins", "flaps", "names_old_leader", "trusts_its_key",
        "leaves_thread", "stop_fails"]


class Candidate:
    def __init__(self, name, bug, release):
        self.name, self.bug, self.release = name, bug, release
        self.store = redis.Redis(retry=None, decode_responses=True, socket_timeout=1,
                                 socket_connect_timeout=1)
        self.until = self.holder = None
        self.is_calling = self.skips_release = False
        self.stopping, self.stopped = threading.Event(), threading.Event()

    def leads(self):
        is_stopping = self.stopping.is_set() and self.bug != "leads_after_stop"
        return not is_stopping and self.until is not None and time.monotonic() < self.until

    def ask_to_stop(self, *_):
        self.skips_release = self.is_calling and self.bug == "skips_release"
        self.stopping.set()

    def stop(self):
        if self.bug == "stop_fails":
            raise OSError("the log is closed")
        self.ask_to_stop()
        self.stopped.wait()

    def attempt(self):
        until = time.monotonic() + 3
        if self.until is None:
            is_held = self.store.set("leader", self.name, nx=True, ex=4)
        else:
            token = "nobody" if self.bug == "flaps" else self.name
            is_held = self.store.eval(RENEW, 1, "leader", token)
            is_held = is_held or self.bug == "trusts_its_key" and time.monotonic() < self.until
        self.until = until if is_held else None
        if is_held:
            self.holder = self.name
        elif self.bug != "names_old_leader" or self.holder is None:
            self.holder = self.store.get("leader")

    def run(self):
        while not self.stopping.is_set() or self.bug.endswith("_after_stop") and self.until:
            try:
                self.is_calling = True
                self.attempt()
            except redis.RedisError:
                self.until = None
                if self.bug == "spins":
                    continue
            self.is_calling = False
            time.sleep(1)
        if self.bug == "hangs_at_stop":
            threading.Event().wait()
        try:
            if not self.skips_release:
                token = "none" if self.bug == "keeps_key" else self.name
                self.store.eval(self.release, 1, "leader", token)
        except redis.RedisError:
            pass
        time.sleep(5 if self.bug == "slow_stop" else 0)
        self.stopped.set()

    def main(self):
        signal.signal(signal.SIGTERM, self.ask_to_stop)
        self.run()
        sys.exit(0)


def report():
    while True:
        time.sleep(10)


def start(host):
    release = SHORTEN if host.settings["shortens"] else FREE
    node = Candidate(host.name, host.settings["bug"], release)
    shown = {"leads": node.leads, "view": lambda: {"leader": node.holder}}
    if host.settings["by"] == "signal":
        return sim.Node(run=node.main, **shown)
    for work in [node.run] + [report] * (node.bug == "leaves_thread"):
        threading.Thread(target=work).start()
    return sim.Node(operations={"stop": node.stop}, **shown)


sim.main("stopped-lease", start, store=sim.redis.Store(lease="leader"), settings={
    "bug": {"default": "none", "choices": BUGS},
    "shortens": {"default": False},
    "by": {"default": "signal", "choices": ["signal", "operation"]}})
