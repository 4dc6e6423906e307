"""Seeded requests of every verb, for a real API server and for ours.

    kubernetes_requests.py > kubernetes/replies.txt    asks the kube-apiserver and etcd on the PATH
"""
import http.client
import json
import random
import re
import ssl
import urllib.parse
import zlib

import kubernetes_calls

RECORDED_SEEDS, REQUESTS = range(4), 80
DEFINITION = {"metadata": {"name": "locks.example.com"}, "spec": {
    "group": "example.com", "scope": "Namespaced", "names": {"plural": "locks", "kind": "Lock"},
    "versions": [{"name": "v1", "served": True, "storage": True, "subresources": {"status": {}},
                  "schema": {"openAPIV3Schema": {
                      "type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}
RENEWED = "2026-01-01T01:00:00.000001+01:00"
# Each resource has its API, its kind, and the contents that a write chooses from.
RESOURCES = [
    ("coordination.k8s.io/v1", "Lease", [
        {"spec": {"holderIdentity": "x"}}, {"spec": {"holderIdentity": "y", "renewTime": RENEWED}},
        {"spec": {"holderIdentity": "x", "leaseDurationSeconds": 4}}, {"spec": {}},
        {"spec": {"leaseDurationSeconds": 0}}]),
    ("v1", "ConfigMap", [{"data": {"k": "1"}}, {"data": {"k": "2", "l": "1"}}, {}]),
    ("example.com/v1", "Lock", [{"spec": {"k": 1}}, {"spec": {"k": 2}, "status": {"s": 1}},
                                {"spec": {"k": 1, "l": 1}, "status": {"s": 2}}]),
    ("v1", "Endpoints", [{}])]
SELECTORS = [{}, {}, {"labelSelector": "l=a"}, {"labelSelector": "l!=a"}, {"labelSelector": "!l"},
             {"labelSelector": "l in (a, b),m"}, {"labelSelector": "l notin (b)"},
             {"fieldSelector": "metadata.name!=a"}]


class Server:
    def __init__(self, port, certificate=None, node=1):
        if certificate:
            trust = ssl.create_default_context(cafile=certificate)
            self.link = http.client.HTTPSConnection("127.0.0.1", port, context=trust, timeout=60)
        else:
            self.link = http.client.HTTPConnection("127.0.0.1", port, timeout=60,
                                                   source_address=(f"127.0.0.{node}", 0))

    def send(self, method, path, body=None, form="json", **query):
        self.link.request(
            method, f"{path}?{urllib.parse.urlencode(query)}", body and json.dumps(body),
            {"Authorization": "Bearer test", "Content-Type": f"application/{form}"})
        return self.link.getresponse()

    def ask(self, *request, **query):
        reply = self.send(*request, **query)
        return reply.status, json.load(reply)

    def define_locks(self):
        self.ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", DEFINITION)


class Sequence:
    """Works on one resource in a namespace of its own. `wait` lets a second pass at the server."""

    def __init__(self, server, seed, wait=lambda: None):
        self.server, self.dice, self.wait = server, random.Random(seed), wait
        api, kind, self.contents = RESOURCES[seed % len(RESOURCES)]
        self.kind = {"apiVersion": api, "kind": kind}
        self.path = (f"/{'api' if api == 'v1' else 'apis'}/{api}/namespaces/s{seed}/"
                     f"{kind.lower().removesuffix('s')}s")
        self.seen, self.numbers = {}, {}
        server.ask("POST", "/api/v1/namespaces", {"metadata": {"name": f"s{seed}"}})
        self.first_version = server.ask("GET", self.path)[1]["metadata"]["resourceVersion"]

    def one_of(self, *some):
        return some[int(self.dice.random() * len(some))]

    def steady(self, value, name=""):
        """Numbers the ids and versions, and drops what differs between two real servers."""
        if isinstance(value, list):
            return [self.steady(one) for one in value]
        if name in ("uid", "resourceVersion"):
            return self.numbers.setdefault(value, len(self.numbers))
        if not isinstance(value, dict):
            return "(set)" if name.endswith("Timestamp") else value
        if value.get("kind") == "Status":
            return [value["status"], value.get("reason")]
        return {key: self.steady(one, key) for key, one in sorted(value.items())
                if key not in ("managedFields", "kind", "apiVersion")}

    def precondition(self, name):
        earlier = self.seen.get(name, [{}])
        old, member = self.one_of(earlier[0], earlier[-1], earlier[-1]), self.one_of(
            "resourceVersion", "resourceVersion", "resourceVersion", "uid", "")
        return {member: old[member]} if member in old else {}

    def object(self, name):
        contents, metadata = self.one_of(*self.contents), self.one_of(
            {}, {}, {"labels": {"l": "a"}}, {"labels": {"l": "b", "m": "c"}},
            {"finalizers": ["a.b/c"]}, {"finalizers": ["a.b/d", "a.b/c"]})
        return {**self.kind, **contents, "metadata": {"name": name, **metadata}}

    def patch(self, name):
        form = self.one_of("merge", "strategic-merge", "json")
        if form == "json":
            path = self.one_of("labels", "labels/l", "finalizers", "finalizers/0", "finalizers/-")
            value = {"labels": {"l": "a"}, "finalizers": ["a.b/c"], "labels/l": "b"}
            return [{"op": self.one_of("add", "replace", "remove", "test"),
                     "path": "/metadata/" + path, "value": value.get(path, "a.b/e")}], form
        body = self.object(name)
        body["metadata"] |= self.one_of(self.precondition(name), {"finalizers": None}, {},
                                        {"labels": {"l": None}}, {"labels": {"l": "no space"}})
        return body, form

    def request(self):
        name = self.one_of("a", "a", "b", "c")
        path = f"{self.path}/{name}"
        verb = self.one_of(*"GET POST POST PUT PUT PATCH PATCH PATCH DELETE list apply".split())
        query = self.one_of(*[{}] * 9, {"dryRun": "All"})
        # We keep no managedFields, so no request may change only those.
        if verb in ("PUT", "PATCH") and self.kind["kind"] == "Lock" and self.one_of(0, 0, 1):
            body = self.object(name) | {"status": {"s": int(self.dice.random() * 2**30)}}
            body["metadata"] |= self.precondition(name)
            return verb, path + "/status", body, "json" if verb == "PUT" else "merge-patch+json", {}
        if verb == "list":
            return "GET", self.path, None, "json", {**self.one_of(*SELECTORS),
                                                    "limit": self.one_of(0, 1, 2)}
        if verb == "apply":
            body = {key: one for key, one in self.object("d").items() if one and key != "status"}
            return "PATCH", f"{self.path}/d", body, "apply-patch+yaml", {
                "fieldManager": self.one_of("p", "q"), "force": self.one_of("true", "false")}
        if verb == "PATCH":
            body, form = self.patch(name)
            return verb, path, body, form + "-patch+json", query
        if verb == "DELETE":
            return verb, path, {"preconditions": self.precondition(name)}, "json", {}
        body = None if verb == "GET" else self.object(name)
        if verb == "PUT":
            body["metadata"] |= self.precondition(name)
        return verb, self.path if verb == "POST" else path, body, "json", query

    def pages(self, query):
        while True:
            page = self.server.ask("GET", self.path, **query)[1]
            yield from page["items"]
            if not page["metadata"].get("continue"):
                return
            query = query | {"continue": page["metadata"]["continue"]}

    def replies(self):
        """Yields a description of each request, with its reply."""
        for _ in range(REQUESTS):
            *request, query = self.request()
            if "limit" in query:
                status, reply = 200, list(self.pages(query))
            else:
                status, reply = self.server.ask(*request, **query)
                if status < 300 and "dryRun" in query:
                    reply = {**reply, "metadata": reply["metadata"].get("labels")}
                elif "uid" in reply.get("metadata", {}):
                    self.seen.setdefault(reply["metadata"]["name"], []).append(reply["metadata"])
            yield f"{request[0]} {request[1]} {status}", [request[2:], query], self.steady(reply)
        status, reply = self.server.ask("DELETE", self.path, labelSelector="l")
        yield f"DELETE {self.path} {status}", [], self.steady(reply["items"])
        for query in ({"resourceVersion": self.first_version, **self.one_of(*SELECTORS)},
                      {"resourceVersion": 0}):
            reply = self.server.send("GET", self.path, watch=1, timeoutSeconds=1, **query)
            self.wait()
            events = [json.loads(line) for line in reply]
            if not query["resourceVersion"]:  # The first events have no order.
                events.sort(key=lambda one: one["object"]["metadata"]["name"])
            yield f"WATCH {self.path} {reply.status}", query, self.steady(events)


def lines_of(replies):
    return [f"{re.sub('/.*/namespaces/', '', request)} {zlib.crc32(repr(reply).encode()):08x}"
            for request, _, reply in replies]


def real_server(port, certificate):
    server = Server(port, certificate)
    server.define_locks()
    while server.send("GET", "/apis/example.com/v1/locks").read().startswith(b"404"):
        pass
    return server


if __name__ == "__main__":
    with kubernetes_calls.api_server() as (_, *address):
        real = real_server(*address)
        for number in RECORDED_SEEDS:
            print(*lines_of(Sequence(real, number).replies()), sep="\n")
