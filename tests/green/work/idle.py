"""A leader's work has one of three shapes. With `mistake`, some leader does not do it."""
import sim.keys

import threading
import time

store = sim.keys.Store(lease="leader")


class Service:
    def __init__(self, name, settings):
        self.name, self.shape, self.mistake = name, settings["shape"], settings["mistake"]
        self.leads = self.has_led = self.has_lost = self.rests = False
        self.hangs, self.leaves = settings["hangs"], settings["leaves"]

    def bill(self):
        try:
            store.get("invoices")
        except sim.CallFailed:
            if self.hangs:
                threading.Event().wait()
            raise

    def serve(self):
        leaves = self.leaves and self.has_lost
        while self.leads and not leaves:
            time.sleep(1)

    def load(self):
        time.sleep(1)

    def repeat(self):
        while True:
            try:
                if self.leads and not self.rests:
                    self.bill()
            except sim.CallFailed:
                if self.mistake:
                    return
            time.sleep(1)

    def rest(self):
        self.rests = True

    def run(self):
        if self.shape == "repeats":
            threading.Thread(target=self.repeat).start()
        while True:
            try:
                holds = store.acquire_or_renew("leader", self.name, 4)
            except sim.CallFailed:
                holds = False
            is_new, self.leads = holds and not self.leads, holds
            if is_new and self.shape != "repeats" and not (self.mistake and self.has_led):
                threading.Thread(target=self.serve if self.shape == "stays" else self.load).start()
            self.has_led |= holds
            self.has_lost |= self.has_led and not holds
            time.sleep(1)


def start(host):
    one = Service(host.name, host.settings)
    return sim.Node(run=one.run, leads=lambda: one.leads, work=[one.bill, one.serve, one.load],
                    operations={"rest": one.rest} if host.settings["may_rest"] else {})


sim.main("idle", start, store=store, settings={
    "shape": {"default": "repeats", "choices": ["repeats", "stays", "once"]},
    "mistake": False, "may_rest": False, "hangs": False, "leaves": False})
