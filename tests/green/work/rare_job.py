"""Takes a lock in Redis for a job that is seldom due."""
import sim.redis

import threading
import time

import redis


def bill():
    time.sleep(2)


def start(host):
    client = redis.Redis(socket_timeout=1)

    def run():
        while True:
            try:
                if client.set("job", host.name, nx=True, ex=20):
                    bill()
            except redis.RedisError:
                if host.settings["gives_up"]:
                    threading.Event().wait()
            time.sleep(3600 * host.settings["hours"])
    return sim.Node(run=run, work=[bill])


sim.main("rare-job", start, store=sim.redis.Store(lease="job"),
         settings={"hours": {"default": 1}, "gives_up": {"default": False}})
