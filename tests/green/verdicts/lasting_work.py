"""A job that starts just after the loss of the lease is never cancelled, unless it is `fixed`."""
import sim.keys

import asyncio

store = sim.keys.Store(lease="leader")


class Operator:
    def __init__(self, name, fixed):
        self.name, self.fixed = name, fixed
        self.is_leader = False
        self.job = self.loader = None

    async def work(self):
        while True:
            await asyncio.sleep(2)

    async def load(self):
        """Reads what there is to do, with retries, and starts the job."""
        while True:
            try:
                await store.aio.get("orders")
                break
            except sim.CallFailed:
                await asyncio.sleep(1)
        if self.job is None and (self.is_leader or not self.fixed):
            self.job = asyncio.create_task(self.work())
        self.loader = None

    async def run(self):
        while True:
            try:
                holds = await store.aio.acquire_or_renew("leader", self.name, 4)
            except sim.CallFailed:
                holds = False
            if holds and not self.is_leader and self.loader is None:
                self.loader = asyncio.create_task(self.load())
            if self.is_leader and not holds and self.job:
                self.job.cancel()
                self.job = None
            self.is_leader = holds
            await asyncio.sleep(1)


def start(host):
    node = Operator(host.name, host.settings["fixed"])
    by_flag = host.settings["view"] == "flag"
    return sim.Node(run=node.run, leads=lambda: node.is_leader if by_flag else node.job is not None)


sim.main("work-outlives-the-flag", start, store=store,
         settings={"fixed": False, "view": {"default": "flag", "choices": ["flag", "work"]}})
