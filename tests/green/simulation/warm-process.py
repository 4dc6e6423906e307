"""A leader that meets an error keeps leading. Only a new process greets the store first, since
no start resets `sys`."""
import sim.keys

import sys
import time

store = sim.keys.Store()


class Elector:
    def __init__(self, name):
        self.name, self.leads = name, False

    def run(self):
        while True:
            try:
                while len(vars(sys).setdefault("greetings", [])) < 20:
                    sys.greetings.append(store.get("version"))
                self.leads = store.acquire_or_renew("leader", self.name, 2)
            except sim.CallFailed:
                pass  # the bug
            time.sleep(1)


def start(host):
    elector = Elector(host.name)
    return sim.Node(run=elector.run, leads=lambda: elector.leads)


sim.main("warm-process", start, store=store)
