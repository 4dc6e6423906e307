"""Takes a lock for each job, and has no flag. A job takes no time, unless there is a mistake."""
import sim.keys

import time

store = sim.keys.Store(lease="job")


class Worker:
    def __init__(self, name, mistake):
        self.name, self.mistake = name, mistake
        self.job = self.bill  # The adapter names the method only after this.

    def bill(self):
        if self.mistake == "long":
            time.sleep(4)

    def run(self):
        while True:
            try:
                if store.set_if_absent("job", self.name, 2) or self.mistake == "ignores":
                    self.job()
                    store.delete_if_equal("job", self.name)
            except sim.CallFailed:
                pass
            time.sleep(1)


def start(host):
    worker = Worker(host.name, host.settings["mistake"])
    return sim.Node(run=worker.run, work=[len if worker.mistake == "name" else Worker.bill])


sim.main("jobs", start, store=store,
         settings={"mistake": {"default": "none", "choices": ["none", "long", "ignores", "name"]}})
