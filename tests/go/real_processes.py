"""Runs three real processes of one example on loopback, and reads their logs.

    real_processes.py PROGRAM one-leader | two-leaders
"""
import re
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path


def free_addresses(count):
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    addresses = [f"127.0.0.1:{one.getsockname()[1]}" for one in sockets]
    for one in sockets:
        one.close()
    return addresses


def main(program, expected):
    addresses = free_addresses(3)
    with tempfile.TemporaryDirectory() as folder, open(f"{folder}/log", "a") as log:
        def start(address):
            peers = [one for one in addresses if one != address]
            return subprocess.Popen([program, f"{folder}/{address}", address, *peers], stderr=log)

        def wait_for_leaders(count):
            deadline = time.monotonic() + 60
            while time.monotonic() < deadline:
                leaders = re.findall(r"(\S+) leads in term (\d+)", Path(log.name).read_text())
                if len(leaders) >= count:
                    return leaders
                time.sleep(0.05)
            sys.exit(f"fewer than {count} leaders: {Path(log.name).read_text()}")

        processes = {}
        try:
            if expected == "two-leaders":
                # Each runs alone, as behind a partition.
                for count, address in enumerate(addresses[:2], 1):
                    processes[address] = start(address)
                    leaders = wait_for_leaders(count)
                    processes[address].kill()
                assert [term for _, term in leaders] == ["1", "1"], leaders
                return
            processes.update((address, start(address)) for address in addresses)
            leaders = wait_for_leaders(1)
            processes[leaders[-1][0]].kill()
            leaders = wait_for_leaders(len(leaders) + 1)
            assert len({term for _, term in leaders}) == len(leaders), leaders
        finally:
            for process in processes.values():
                process.kill()
                process.wait()


main(*sys.argv[1:])
