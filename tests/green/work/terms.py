"""n1 leads term 1 for a while. Its job outlasts that, which is right with terms."""
import sim

import threading
import time


def step():
    print("step")


def job():
    time.sleep(3)
    step()


def start(host):
    view = {"role": "leader" if host.name == "n1" else "follower", "term": 1}

    def run():
        time.sleep(1)
        if view["role"] == "leader" or host.settings["unguarded"]:
            threading.Thread(target=job).start()
        time.sleep(1)
        view["role"] = "follower"
        threading.Event().wait()

    return sim.Node(run=run, view=lambda: view, work=[job, step])


sim.main("terms", start, settings={"unguarded": False})
