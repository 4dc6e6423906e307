"""A worker on the elector of Python's Kubernetes client. As leader, it keeps listing objects."""
import sim.kubernetes

import time

from kubernetes import client, config
from kubernetes.leaderelection import electionconfig, leaderelection
from kubernetes.leaderelection.resourcelock.configmaplock import ConfigMapLock


class Worker:
    def __init__(self, name):
        self.name, self.works = name, False

    def work(self):
        self.works = True
        try:
            while self.works:
                client.CoreV1Api().list_namespaced_config_map("default", _request_timeout=2)
                time.sleep(5)
        finally:
            self.works = False

    def stop(self):
        self.works = False

    def run(self):
        config.load_incluster_config()
        lock = ConfigMapLock("worker", "default", self.name)
        leaderelection.LeaderElection(electionconfig.Config(
            lock, lease_duration=15, renew_deadline=10, retry_period=2,
            onstarted_leading=self.work, onstopped_leading=self.stop)).run()


def start(host):
    worker = Worker(host.name)
    return sim.Node(run=worker.run, leads=lambda: worker.works)


sim.main("worker", start, store=sim.kubernetes.Store(), may_exit=True)
