"""A lease of three ticks, whose leader only keeps a flag. TICK_S is the length of a tick."""
import os
import time
from typing import Any

import sim

TICK_S = float(os.environ.get("TICK_S", 2))


class Key(sim.Store):
    def start(self) -> None:
        self.data = None

    def serve(self, src: str, body: Any) -> Any:
        if self.data is None or self.data[0] == src:
            self.data = src, 3
        return {"type": "Reply", "ok": self.data[0] == src}

    def tick(self) -> None:
        self.data = (self.data[0], self.data[1] - 1) if self.data and self.data[1] > 1 else None


class Elector:
    leads = False

    def run(self) -> None:
        while not sim.call({"type": "Take"})["ok"]:
            time.sleep(TICK_S)
        for _ in range(2):
            self.leads = True
            time.sleep(TICK_S)
            if not sim.call({"type": "Take"})["ok"]:
                break
        self.leads = False


def start(_: Any) -> sim.Node:
    elector = Elector()
    return sim.Node(run=elector.run, leads=lambda: elector.leads)


sim.main("lease", start, store=Key(), tick=f"{TICK_S * 1000:.0f}ms",
         usual={"servers": 2, "max_delay": 0, "max_failures": 0})
