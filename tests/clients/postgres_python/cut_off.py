"""A leader on psycopg2 that says what it meets. Run alone, it is cut off from a plain server.

    cut_off.py FOLDER_OF_THE_SOCKET
"""
import contextlib
import json
import queue
import select
import socket
import struct
import sys
import threading
import time

import psycopg2


def lead(dsn, note):
    """Notes each error: where it comes, its class, and whether it is the dial's timeout."""
    while True:
        begin, db = time.monotonic(), None
        try:
            with contextlib.closing(psycopg2.connect(dsn, connect_timeout=2)) as db:
                db.autocommit, cursor = True, db.cursor()
                while True:
                    cursor.execute("SELECT pg_try_advisory_lock(7)")
                    note("leads" if cursor.fetchone()[0] else "follows")
                    time.sleep(0.5)
        except psycopg2.Error as error:
            is_timeout = "timeout expired" in str(error)
            # libpq counts whole seconds, so it may give up a second early.
            assert not is_timeout or 1 <= time.monotonic() - begin < 3
            note(f"{'statement' if db else 'dial'} {type(error).__name__}{' timeout' * is_timeout}")
        time.sleep(0.5)


class Proxy:
    """Its `mode` is "open", "silent" or "reset"."""

    def __init__(self, folder):
        self.path, self.mode = f"{folder}/.s.PGSQL.5432", "open"
        self.listener = socket.create_server(("127.0.0.1", 0))
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            threading.Thread(target=self.copy, args=self.listener.accept()[:1], daemon=True).start()

    def copy(self, client):
        client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        with client, socket.socket(socket.AF_UNIX) as server, contextlib.suppress(OSError):
            server.connect(self.path)
            while self.mode != "reset":
                for one in select.select([client, server] * (self.mode == "open"), [], [], 0.02)[0]:
                    if not (data := one.recv(65536)):
                        return
                    (server if one is client else client).sendall(data)


def real_errors(folder):
    proxy, notes, errors = Proxy(folder), queue.Queue(), set()
    dsn = f"host=127.0.0.1 port={proxy.listener.getsockname()[1]} user=app dbname=postgres"
    threading.Thread(target=lead, args=(dsn, notes.put), daemon=True).start()

    def wait_for(ending):
        while not (note := notes.get(timeout=60)).endswith(ending):
            errors.add(note)
        errors.add(note)

    wait_for("leads")
    for proxy.mode, ending in ("reset", "dial OperationalError"), ("silent", "timeout"), (
            "open", "leads"):
        wait_for(ending)
    return sorted(errors - {"leads", "follows"})


if __name__ == "__main__":
    print(json.dumps(real_errors(sys.argv[1])))
