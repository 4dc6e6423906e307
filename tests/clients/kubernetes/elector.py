"""An election on a ConfigMap, for kubernetes_whole_test.py. It also runs outside a simulation."""
import time

import urllib3
from kubernetes import client

LEASE_S, RETRY_S, TIMEOUT_S = 4, 1, 2


class Elector:
    """With `is_idle` a renewal changes nothing. Without `has_deadline`, the leader steps down only
    when a call has failed, which urllib3's retries put off."""

    def __init__(self, name, api, is_idle=False, has_deadline=True):
        self.name, self.api, self.is_idle, self.has_deadline = name, api, is_idle, has_deadline
        self.until, self.version, self.seen_at = 0.0, None, 0.0

    def leads(self):
        return self.until > (time.monotonic() if self.has_deadline else 0)

    def attempt(self):
        until, limit = time.monotonic() + LEASE_S, {"_request_timeout": (TIMEOUT_S, TIMEOUT_S)}
        try:
            lock = self.api.read_namespaced_config_map("lock", "default", **limit)
        except client.ApiException as error:
            if error.status == 404:
                self.api.create_namespaced_config_map("default", {
                    "metadata": {"name": "lock"}, "data": {"holder": "", "turn": ""}}, **limit)
            raise
        if lock.metadata.resource_version != self.version:
            self.version, self.seen_at = lock.metadata.resource_version, time.monotonic()
        if lock.data["holder"] in ("", self.name) or time.monotonic() - self.seen_at > LEASE_S:
            turn = "" if self.is_idle or lock.data["turn"] else "odd"
            lock.data = {"holder": self.name, "turn": turn}
            self.api.replace_namespaced_config_map("lock", "default", lock, **limit)
            self.until = until
        else:
            self.until = 0.0

    def run(self, goes_on=lambda: True):
        while goes_on():
            try:
                self.attempt()
            except (client.ApiException, urllib3.exceptions.HTTPError):
                self.until = 0.0
            time.sleep(RETRY_S)
