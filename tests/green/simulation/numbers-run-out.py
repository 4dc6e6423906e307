"""Each node sends numbered messages that nobody needs, and fails at the last one."""
import time

import sim


def start(host: sim.Host) -> sim.Node:
    def run() -> None:
        for number in range(240):
            host.send(host.peers[0], {"type": "Ping", "number": number})
            time.sleep(0.001)
        raise OverflowError("the numbers have run out")

    return sim.Node(run=run, on_message=lambda src, body: None,
                    view=lambda: {"role": "follower", "term": 0})


sim.main("counter", start)
