"""The client of a lease of 2 s, with one bug for each value of `bug`."""
import random
import signal
import sys
import time
import uuid

LEASE = 2


class Client:
    def __init__(self, call, save, bug):
        self.call, self.save, self.bug = call, save, bug
        self.token, self.is_leader = None, False
        signal.signal(signal.SIGTERM, self.stop)

    def ask(self, verb):
        return self.call({"type": verb, "token": self.token})["ok"]

    def stop(self, *_):
        if self.bug != "signal":
            self.is_leader = False
        self.ask("Release")
        sys.exit(1)

    def take(self):
        self.token = uuid.uuid4().hex
        if not self.ask("Take"):
            return False
        try:
            self.save("has led")
        except OSError:
            self.ask("Release")
            if self.bug != "write":
                raise
        return True

    def run(self):
        while not self.take():
            time.sleep(1)
        self.is_leader = True
        while True:
            longest = LEASE if self.bug == "jitter" else LEASE - 1
            time.sleep(random.uniform(0, longest))
            if not self.ask("Renew"):
                return  # never runs
