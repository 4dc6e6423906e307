"""Calls etcd. Each function runs both on a real server and in a node."""
import base64
import hashlib
import itertools
import threading
import time

# These differ between two real servers, or with their speed.
VARYING = ("cluster_id", "member_id", "raft_term", "expiration", "ttl")


def picker():
    """A node has other random numbers than a real process."""
    count = itertools.count()
    return lambda some: some[hashlib.sha1(bytes(next(count))).digest()[0] % len(some)]


def steady(reply):
    return [reply.status_code, reply.json(object_hook=lambda members: {
        name: one for name, one in members.items() if name not in VARYING})]


def version2(port):
    import requests
    pick, seen = picker(), []
    options = [{}, {"prevExist": "true"}, {"prevExist": "false"}, {"prevValue": "a"},
               {"prevIndex": 9}, {"recursive": "true"}]
    for _ in range(120):
        method, query = pick(["GET", "PUT", "PUT", "DELETE"]), {"sorted": "true", **pick(options)}
        if method == "PUT":
            query |= pick([{"value": "a"}, {"value": "b", "ttl": 900},
                           {"refresh": "true", "ttl": 900}])
        key = pick(["d/a", "d/b", "e", "d" if method != "PUT" else "e"])
        seen.append([method, key, query, *steady(requests.request(
            method, f"http://127.0.0.1:{port}/v2/keys/{key}", params=query))])
    return seen


def version3(port):
    import requests
    pick, seen = picker(), []
    words = [base64.b64encode(one).decode() for one in (b"a", b"b", b"c")]
    for _ in range(120):
        lease, keys = pick([1, 2]), {"key": pick(words), **pick([{}, {"range_end": "AA=="}])}
        put = {"key": pick(words), "value": pick(words), "lease": pick([0, lease]), "prev_kv": True}
        test = {**keys, "result": pick(["EQUAL", "GREATER", "NOT_EQUAL"]), **pick([
            {"target": "VALUE", "value": pick(words)}, {"target": "CREATE", "create_revision": 0},
            {"target": "MOD", "mod_revision": "20"}, {"version": 1}])}
        path, body = pick([
            ("kv/put", put), ("kv/put", put), ("kv/deleterange", keys),
            ("kv/range", {**keys, "limit": pick([0, 1]), "sort_target": 2, "sort_order": 2}),
            ("kv/txn", {"compare": [test], "success": [{"request_put": put}],
                        "failure": [{"request_range": keys}]}),
            ("lease/grant", {"ID": lease, "TTL": 900}), ("lease/keepalive", {"ID": lease}),
            ("kv/lease/revoke", {"ID": lease})])
        seen.append([path, body,
                     *steady(requests.post(f"http://127.0.0.1:{port}/v3/{path}", json=body))])
    return seen


def python_etcd(port):
    import etcd
    client = etcd.Client(port=port)
    written = client.write("/short", "a", ttl=1, prevExist=False)
    lock = etcd.Lock(client, "lock")
    return [written.ttl, client.watch("/short", written.modifiedIndex + 1).action,
            "/short" in client, lock.acquire(), etcd.Lock(client, "lock").acquire(blocking=False)]


def gateway(port):
    import etcd3gw
    client = etcd3gw.Etcd3Client("127.0.0.1", port, api_path="/v3/")
    lease = client.lease(ttl=1)
    seen = [client.create("short", "a", lease), client.create("short", "b")]
    after = int(client.get("short", metadata=True)[0][1]["mod_revision"]) + 1
    seen += [client.watch_once("short", start_revision=after)["type"], lease.refresh(), lease.ttl()]
    while threading.active_count() > 1:
        time.sleep(1)
    return seen


def stubs(port):
    import etcd3
    import grpc
    with etcd3.client("127.0.0.1", port) as client:
        lease, (events, cancel) = client.lease(900), client.watch_prefix("x/")
        seen = [client.put_if_not_exists("x/a", "1", lease), client.replace("x/a", "2", "3"),
                lease.refresh()[0].TTL, str(lease.keys), lease.revoke(), lease.refresh()[0].TTL,
                type(next(events)).__name__, type(next(events)).__name__, cancel()]
        try:
            client.put("x/a", "1", lease)
        except grpc.RpcError as error:
            return [*seen, error.code().name, error.details()]


def status(url):
    import httpx
    try:
        return httpx.get(url).status_code
    except httpx.TransportError as error:
        return type(error).__name__
