"""Elects a leader through python-etcd3. With `trusts`, it takes a failed renewal for a success."""
import sim
import sim.etcd

import time

import etcd3
import grpc

TTL_S = 6


class Elector:
    def __init__(self, name: str, trusts: bool) -> None:
        self.name, self.trusts, self.until = name, trusts, 0.0
        self.client = etcd3.client("etcd", timeout=1)

    def run(self) -> None:
        lease = None
        while True:
            asked = time.monotonic()
            try:
                if lease is None:
                    granted = self.client.lease(TTL_S)
                    if self.client.put_if_not_exists("/leader", self.name, granted):
                        lease, self.until = granted, asked + TTL_S / 2
                elif lease.refresh()[0].TTL > 0:
                    self.until = asked + TTL_S / 2
                else:
                    lease = None
            except (etcd3.exceptions.Etcd3Exception, grpc.RpcError):
                if lease and self.trusts:
                    self.until = asked + TTL_S / 2
            time.sleep(1)


def start(host: sim.Host) -> sim.Node:
    elector = Elector(host.name, host.settings["trusts"])
    return sim.Node(run=elector.run, view=lambda: {
        "role": "leader" if time.monotonic() < elector.until else "follower"})


sim.main("etcd3", start, store=sim.etcd.Store(lease="/leader"), settings={"trusts": False})
