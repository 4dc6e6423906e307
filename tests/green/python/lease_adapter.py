"""The adapter of lease.py, with a store of one key."""
import sim
from lease import LEASE, Client


class Key(sim.Store):
    def start(self):
        self.data = None

    def serve(self, src, body):
        is_ok = (self.data and self.data[0]) == (None if body["type"] == "Take" else body["token"])
        if is_ok:
            self.data = None if body["type"] == "Release" else (body["token"], LEASE)
        return {"type": "Reply", "ok": is_ok}

    def tick(self):
        self.data = (self.data[0], self.data[1] - 1) if self.data and self.data[1] > 1 else None


def start(host):
    client = Client(sim.call, host.store, host.settings["bug"])
    return sim.Node(run=client.run, leads=lambda: client.is_leader)


sim.main("lease", start, store=Key(), usual={"max_delay": 0, "max_failures": 0},
         settings={"bug": {"default": "none", "choices": ["none", "signal", "write", "jitter"]}})
