"""Uses each client of etcd. A function runs both on a real server and in a node."""
import threading
import time
from typing import Any


def python_etcd(port: int) -> list[Any]:
    import etcd
    client = etcd.Client(port=port)
    written = client.write("/short", "a", ttl=1, prevExist=False)
    lock = etcd.Lock(client, "lock")
    return [written.ttl, client.watch("/short", written.modifiedIndex + 1).action,
            "/short" in client, lock.acquire(), etcd.Lock(client, "lock").acquire(blocking=False)]


def gateway(port: int) -> list[Any]:
    import etcd3gw
    client = etcd3gw.Etcd3Client("127.0.0.1", port, api_path="/v3/")
    lease = client.lease(ttl=1)
    seen = [client.create("short", "a", lease), client.create("short", "b")]
    after = int(client.get("short", metadata=True)[0][1]["mod_revision"]) + 1
    seen += [client.watch_once("short", start_revision=after)["type"], lease.refresh(), lease.ttl()]
    while threading.active_count() > 1:
        time.sleep(1)
    return seen


def stubs(port: int) -> list[Any]:
    import etcd3
    import grpc
    with etcd3.client("127.0.0.1", port) as client:
        grpc.channel_ready_future(client.channel).result(60)
        lease, (events, cancel) = client.lease(900), client.watch_prefix("x/")
        seen = [client.put_if_not_exists("x/a", "1", lease), client.replace("x/a", "2", "3"),
                lease.refresh()[0].TTL, str(lease.keys), lease.revoke(), lease.refresh()[0].TTL,
                type(next(events)).__name__, type(next(events)).__name__, cancel(),
                len(list(client.members))]
        revision = client.put("x/b", "1").header.revision
        client.compact(revision)
        try:
            next(client.watch("x/b", start_revision=revision - 1)[0])
        except etcd3.exceptions.RevisionCompactedError as error:
            seen.append(error.compacted_revision - revision)
        try:
            client.put("x/a", "1", lease)
        except grpc.RpcError as error:
            seen += [error.code().name, error.details()]
    return seen
