"""Runs a function of cases.py in a node."""
import sim
import sim.etcd

from typing import Any

import cases


def start(host: sim.Host) -> sim.Node:
    view: dict[str, Any] = {}

    def run() -> None:
        view["seen"] = getattr(cases, host.settings["case"])(2379)
        sim.wait_for("end")

    return sim.Node(run=run, view=view.copy)


sim.main("etcd", start, store=sim.etcd.Store(), settings={"case": "stubs"})
