"""Each process hashes the name of the lease in its own way, so each takes a lease of its own."""
import sim.keys

import time

KEY = str(hash("billing-leader"))
store = sim.keys.Store()


class Elector:
    until = 0

    def run(self, name):
        while True:
            asked = time.monotonic()
            try:
                if store.acquire_or_renew(KEY, name, 3):
                    self.until = asked + 3
            except sim.CallFailed:
                pass
            time.sleep(1)


def start(host):
    elector = Elector()
    return sim.Node(run=lambda: elector.run(host.name),
                    leads=lambda: time.monotonic() < elector.until)


sim.main("hashed-key", start, store=store)
