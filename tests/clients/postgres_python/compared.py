"""Plays the scripts in the file that is its argument, and leads if all results are right.

With a further argument, the patched client of the search plays them.
"""
import asyncio
import json
import pathlib
import sys

import sim.postgres

import probe

EXPECTED = json.loads(pathlib.Path(sys.argv[1]).read_text())
sim.postgres.Store.has_sockets = len(sys.argv) == 2


def start(host):
    agreed = []

    async def settle(*_):
        await asyncio.sleep(0.1)

    async def run():
        for name, steps in EXPECTED["scripts"].items():
            count = 0
            async for got in probe.play([*steps, None].__getitem__, "host=db.invalid", settle):
                wanted = EXPECTED["results"][name][count]
                assert got == wanted, f"step {count} of {name} gives {got}, not {wanted}"
                count += 1
        agreed.append(True)

    return sim.Node(run=run, leads=lambda: bool(agreed))


sim.main("compared", start, store=sim.postgres.Store(EXPECTED["schema"]), tick="100ms")
