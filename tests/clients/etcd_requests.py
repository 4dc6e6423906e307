"""Sends seeded requests to an etcd over HTTP, and returns its replies and events."""
import base64
import http.client
import json
import random
import urllib.parse
from typing import Any

Json = dict[str, Any]
# These differ between two real servers, or with their speed.
VARYING = ("cluster_id", "member_id", "raft_term", "expiration", "ttl")


def encoded(text: str) -> str:
    return base64.b64encode(text.encode("latin-1")).decode()


def steady(text: bytes) -> Any:
    return json.loads(text, object_hook=lambda members: {
        name: one for name, one in members.items() if name not in VARYING})


class Client:
    def __init__(self, port: int, seed: int = 0, node: int = 1) -> None:
        self.port, self.node, self.dice = port, node, random.Random(seed)
        self.link, self.revision = self.connect(), 1

    def connect(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=60,
                                          source_address=(f"127.0.0.{self.node}", 0))

    def close(self) -> None:
        self.link.close()

    def ask(self, method: str, path: str, body: str = "") -> list[Any]:
        self.link.request(method, path, body)
        reply = self.link.getresponse()
        return [reply.status, steady(reply.read())]

    def post(self, path: str, **request: Any) -> list[Any]:
        status, body = self.ask("POST", "/v3/" + path, json.dumps(request))
        self.revision = int(body.get("header", {}).get("revision", self.revision))
        return [status, body]

    def pick(self, *some: Any) -> Any:
        return self.dice.choice(some)

    def some(self, one_in: int, **members: Any) -> Json:
        return {name: one for name, one in members.items() if self.dice.randrange(one_in) == 0}

    # ---- version 2

    def version2(self) -> list[Any]:
        seen: list[Any] = []
        indexes = []
        for _ in range(300):
            method = self.pick("GET", "PUT", "PUT", "PUT", "DELETE", "POST")
            query = {"sorted": "true", **self.pick(
                {}, {"prevExist": "true"}, {"prevExist": "false"}, {"prevValue": "a"},
                {"prevIndex": 9}, {"recursive": "true"})}
            if method in ("PUT", "POST"):
                query |= self.pick({"value": "a"}, {"value": "b", "ttl": 900},
                                   {"refresh": "true", "ttl": 900})
            key = "q" if method == "POST" else self.pick(
                "d/a", "d/b", "e", "d/_h", *["d", "q/"] * (method != "PUT"))
            status, body = self.ask(method, f"/v2/keys/{key}?{urllib.parse.urlencode(query)}")
            seen.append([method, key, query, status, body])
            indexes += [body["node"]["modifiedIndex"]] if status < 300 else []
        self.ask("PUT", "/v2/keys/d/a?value=last")
        return seen + [self.ask("GET", f"/v2/keys/{key}wait=true&waitIndex={index}")
                       for index in indexes[::5] for key in ("d/a?", "d?recursive=true&")]

    # ---- version 3

    def word(self) -> str:
        return encoded(self.pick("a", "a/1", "a/2", "b", "b\xff"))

    def span(self) -> Json:
        ends = {}, {"range_end": "AA=="}, {"rangeEnd": self.word()}
        return {"key": self.word(), **self.pick(*ends)}

    def recent(self) -> int:
        return max(self.revision + 1 - self.dice.randrange(12), 0)

    def operation(self, depth: int) -> tuple[str, Json]:
        kind = self.pick("range", "put", "put", "delete_range", *["txn", "txn"] * depth)
        if kind == "range":
            return kind, self.span() | self.some(
                2, limit=self.pick(1, "2"), sort_order=self.pick(1, "DESCEND"),
                sort_target=self.dice.randrange(5)) | self.some(
                6, revision=self.recent(), keys_only=True, count_only=True,
                min_mod_revision=self.recent(), max_create_revision=self.recent())
        if kind == "put":
            return kind, {"key": self.word()} | self.some(
                2, value=self.word(), lease=self.pick(1, 2), prev_kv=True) | self.some(
                12, ignore_value=True, ignore_lease=True)
        if kind == "delete_range":
            return kind, self.span() | self.some(2, prev_kv=True)
        test = self.span() | {"result": self.pick("EQUAL", "GREATER", "LESS", 3)} | self.pick(
            {"target": "VALUE", "value": self.word()}, {"target": "CREATE", "create_revision": 0},
            {"target": "MOD", "mod_revision": str(self.recent())}, {"version": 1},
            {"target": "LEASE", "lease": 1})
        return kind, {"compare": [test], **{branch: [
            {f"request_{name}": one} for name, one in
            (self.operation(depth - 1) for _ in range(self.dice.randrange(3)))]
            for branch in ("success", "failure")}}

    def request(self) -> tuple[str, Json]:
        lease, chance = self.pick(1, 2), self.dice.randrange(40)
        if chance == 0:
            return "kv/compaction", {"revision": self.recent(), "physical": True}
        if chance < 8:
            return self.pick(*[("lease/grant", {"ID": lease, "TTL": 900})] * 2,
                             ("lease/keepalive", {"ID": lease}), ("kv/lease/revoke", {"ID": lease}))
        kind, request = self.operation(2)
        return "kv/" + kind.replace("_", ""), request

    def version3(self) -> list[Any]:
        seen: list[Any] = []
        for _ in range(12):
            # etcd 3.4 loses a deletion at the very revision of a compaction.
            self.post("kv/put", key=self.word())
            self.post("kv/put", key=self.word())
            watch = {"key": self.word(), "range_end": "AA==", **self.some(
                2, start_revision=self.pick(1, self.revision), filters=["NODELETE"])}
            link = self.connect()
            link.request("POST", "/v3/watch", json.dumps({"create_request": watch}))
            stream = link.getresponse()
            seen.append(steady(stream.readline()))
            self.post("kv/put", key=encoded("y"))
            events = self.events_until(stream, "y")
            for _ in range(40):
                path, request = self.request()
                seen.append([path, request, *self.post(path, **request)])
            self.post("kv/put", key=encoded("z"))
            seen += events if "result" in events[-1] else events + self.events_until(stream, "z")
            link.close()
        return seen

    def events_until(self, stream: http.client.HTTPResponse, key: str) -> list[Json]:
        """A real server groups the events by chance."""
        events: list[Json] = []
        while not events or events[-1]["kv"]["key"] != encoded(key):
            if "events" not in (response := steady(stream.readline()))["result"]:
                return [*events, response]
            events += response["result"]["events"]
        return events
