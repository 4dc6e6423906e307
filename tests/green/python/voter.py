"""An election of one term, whose voters save in a worker thread. `early` votes before that."""
import sim

import asyncio


class Voter:
    def __init__(self, host):
        self.host, self.role, self.has_voted = host, "follower", False

    async def run(self):
        await asyncio.sleep(1)
        if not self.has_voted:
            self.role, self.has_voted = "candidate", True
            for peer in self.host.peers:
                self.host.send(peer, {"type": "Ask"})

    async def receive(self, src, message):
        if message["type"] == "Vote":
            self.role = "leader"  # its own vote and this one are two of three
        elif not self.has_voted:
            self.has_voted = self.host.settings["early"]
            await asyncio.to_thread(self.host.store, src)
            self.has_voted = True
            self.host.send(src, {"type": "Vote"})


def start(host):
    voter = Voter(host)
    return sim.Node(run=voter.run, on_message=voter.receive,
                    view=lambda: {"role": voter.role, "term": int(voter.has_voted)})


sim.main("voter", start, settings={"early": True}, usual={"max_term": 1})
