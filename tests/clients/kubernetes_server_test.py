"""Our API server on a real port, beside kube-apiserver."""
import contextlib
import http.client
import json
import pathlib
import unittest

import kubernetes_calls
from kubernetes_requests import RECORDED_SEEDS, Sequence, Server, lines_of, real_server
from running import folder_of, only_with_all
from servers import our_store

LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
RECORD = "control-plane.alpha.kubernetes.io/leader"
PROTOBUF = "application/vnd.kubernetes.protobuf"
IN_PROTOBUF = [True] * 6 + [
    {"holderIdentity": "x", "leaseDurationSeconds": 4, "renewTime": "1970-01-01T00:01:00.000001Z"},
    PROTOBUF + ";stream=watch", True]
FIRST_CALLS = ["34", "1", ["v1"], [{"groupVersion": "coordination.k8s.io/v1", "version": "v1"}],
               "v1", "endpoints Endpoints True 8", "nodes Node False 8", "leases Lease True 8",
               "locks/status Lock True 3", 201, 400, 400, 400]
ON_WEBSOCKET = [101, "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=", 0x81, "ADDED", b"\n", (0x8a, b"hi"),
                (0x88, b"\x03\xe8"), b""]
OBJECTS = pathlib.Path(__file__).with_name("kubernetes") / "objects.yaml"
CHORES = "/apis/example.org/v1/namespaces/default/chores"
DEFAULTED = {"count": 3, "limits": {"cpu": "1"}, "steps": [{"tries": 2}, {"tries": 5}],
             "byName": {"a": {"runs": True, "tries": 1}, "b": {"runs": True, "tries": 7}},
             "version": "1.10", "share": 0.5, "mode": "fast"}


@contextlib.contextmanager
def our_server(**options):
    """Gives the port, and a function that takes a command of scrutineer_store."""
    with our_store("kubernetes", **options) as server:
        yield server.port, server.command


def first_calls(server):
    """Asks what clients ask at their start, and writes a time in several layouts."""
    def get(path):
        return server.ask("GET", path)[1]

    seen = [get("/version")["minor"], get("/version/")["major"], get("/api")["versions"],
            *(one["versions"] for one in get("/apis")["groups"] if "coordination" in one["name"]),
            get("/apis/example.com")["preferredVersion"]["version"]]
    seen += [f"{one['name']} {one['kind']} {one['namespaced']} {len(one['verbs'])}"
             for path in ("/api/v1", "/apis/coordination.k8s.io/v1/", "/apis/example.com/v1")
             for one in get(path)["resources"]
             if one["name"] in ("endpoints", "leases", "nodes", "locks/status")]
    return seen + [server.ask("POST", LEASES, {
        "metadata": {"generateName": "t"}, "spec": {"renewTime": "2026-01-01T00:00:00" + end}
    })[0] for end in (".000000Z", "Z", ".000Z", ".000000")]


def has_all_rights(server):
    def review(kind, spec):
        code, body = server.ask("POST", f"/apis/authorization.k8s.io/v1/{kind.lower()}s",
                                {"kind": kind, "spec": spec})
        return (code, body["kind"]) == (201, kind) and body["status"]

    rules = review("SelfSubjectRulesReview", {"namespace": "default"})["resourceRules"]
    access = review("SelfSubjectAccessReview", {"resourceAttributes": {"verb": "update"}})
    return access["allowed"] and {"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]} in rules


def resources_of(server):
    paths = ["/api/v1", *(f"/apis/{one['preferredVersion']['groupVersion']}"
                          for one in server.ask("GET", "/apis")[1]["groups"])]
    return {(path, one["name"], one["kind"], one["namespaced"])
            for path in paths for one in server.ask("GET", path)[1]["resources"]}


def field(number, *parts):
    """Encodes a text or a message of less than 128 bytes."""
    data = b"".join(one.encode() if isinstance(one, str) else one for one in parts)
    return bytes([number << 3 | 2, len(data)]) + data


def calls_in_protobuf(server):
    """Creates a Lease, and a Role, for which we have no schema. Their bytes must come back."""
    def send(method, path, body=None):
        server.link.request(method, path, body, {
            "Authorization": "Bearer test", "Content-Type": PROTOBUF, "Accept": PROTOBUF})
        return server.link.getresponse()

    seen = []
    for api, kind, contents in (
            ("coordination.k8s.io/v1", "Lease",
             field(2, field(1, "x"), b"\x10\x04", field(4, b"\x08\x3c\x10\xe8\x07"))),
            ("rbac.authorization.k8s.io/v1", "Role",
             field(2, field(1, "get"), field(2, ""), field(3, "pods")))):
        path = f"/apis/{api}/namespaces/default/{kind.lower()}s"
        head = b"k8s\0" + field(1, field(1, api), field(2, kind))
        created = send("POST", path, head + field(2, field(1, field(1, "bytes")), contents)).read()
        listed = send("GET", path).read()
        seen += [created.startswith(head), contents in created, contents in listed]
    seen.append(server.ask("GET", LEASES + "/bytes")[1]["spec"])
    watch = send("GET", LEASES + "?watch=1&resourceVersion=0&fieldSelector=metadata.name%3Dbytes")
    event = watch.read(int.from_bytes(watch.read(4)))
    return [*seen, watch.headers["Content-Type"], event.startswith(field(1, "ADDED"))]


def watch_on_websocket(server, notes):
    """Watches a Lease with so many bytes of notes, as fabric8 does, then pings and closes."""
    def frame():
        kind, size = stream.read(2)
        size = size if size < 126 else int.from_bytes(stream.read(2 if size == 126 else 8))
        return kind, stream.read(size)

    name = f"notes{notes}"
    server.link.close()
    server.ask("POST", LEASES, {"metadata": {"name": name, "annotations": {"a": "x" * notes}}})
    server.link.request("GET", f"{LEASES}?watch=1&fieldSelector=metadata.name%3D{name}", None, {
        "Authorization": "Bearer test", "Connection": "Upgrade", "Upgrade": "websocket",
        "Origin": "https://client", "Sec-WebSocket-Version": 13,
        "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ=="})
    with contextlib.closing(server.link), server.link.sock.makefile("rb") as stream:
        seen = [int(stream.readline().split()[1]),
                http.client.parse_headers(stream)["Sec-WebSocket-Accept"]]
        kind, event = frame()
        seen += [kind, json.loads(event)["type"], event[-1:]]
        for sent in b"\x89\x82\1\1\1\1ih", b"\x88\x82\0\0\0\0\x03\xe8":
            server.link.sock.sendall(sent)
            seen.append(frame())
        return [*seen, stream.read().replace(b"\x88\2\x03\xe8", b"")]


def defaulted_spec(server):
    """Returns the spec of the sample in objects.yaml, as the server shows it."""
    return server.ask("GET", CHORES + "/first")[1]["spec"]


class Files(unittest.TestCase):
    def served(self, text):
        file = folder_of(self) / "objects.yaml"
        file.write_bytes(text)
        port, command = self.enterContext(our_server(files=[str(file.parent)]))
        server = Server(port)
        self.addCleanup(server.link.close)
        return server, command

    def test_a_sample_gets_its_defaults_however_it_is_saved(self):
        text = OBJECTS.read_bytes()
        for saved in text, b"\xef\xbb\xbf" + text.replace(b"\n", b"\r\n"):
            self.assertEqual(defaulted_spec(self.served(saved)[0]), DEFAULTED)

    def test_a_sample_is_edited_while_nodes_poll_their_lease(self):
        server, command = self.served(OBJECTS.read_bytes())
        server.ask("POST", LEASES, {"metadata": {"name": "a"}, "spec": {"holderIdentity": "n1"}})
        generations = []
        for _ in range(5):
            server.ask("GET", LEASES + "/a")
            generations.append(server.ask("GET", CHORES + "/first")[1]["metadata"]["generation"])
            command("advance 2000000")
        self.assertEqual(generations, [2, 2, 3, 3, 4])
        self.assertEqual(defaulted_spec(server), DEFAULTED)

    @only_with_all
    def test_a_real_server_adds_the_same_defaults(self):
        kubernetes_calls.provide_server(self)
        real = real_server(*self.enterContext(kubernetes_calls.api_server())[1:])
        self.addCleanup(real.link.close)
        paths = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", CHORES
        for path, text in zip(paths, OBJECTS.read_bytes().split(b"---\n")):
            status = 404
            while status == 404:  # The server needs a moment to serve a new kind.
                real.link.request("POST", path, text, {"Authorization": "Bearer test",
                                                       "Content-Type": "application/yaml"})
                reply = real.link.getresponse()
                status, body = reply.status, reply.read()
            self.assertEqual(status, 201, body)
        self.assertEqual(defaulted_spec(real), DEFAULTED)


class ApiServer(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.port, self.command = self.enterContext(our_server())
        self.n1, self.n2 = self.client(1), self.client(2)
        self.n1.define_locks()

    def client(self, node):
        server = Server(self.port, node=node)
        self.addCleanup(server.link.close)
        return server

    def replies(self, seed):
        return Sequence(self.n1, seed, lambda: self.command("advance 1000000")).replies()

    def write(self, client, **patch):
        return client.ask("PATCH", LEASES + "/a", patch, "merge-patch+json")

    def test_it_gives_the_recorded_replies(self):
        recorded = pathlib.Path(__file__).with_name("kubernetes") / "replies.txt"
        self.assertEqual([line for seed in RECORDED_SEEDS for line in lines_of(self.replies(seed))],
                         recorded.read_text().splitlines())
        self.assertEqual(first_calls(self.n1), FIRST_CALLS)
        self.assertTrue(has_all_rights(self.n1))
        self.assertEqual(calls_in_protobuf(self.n1), IN_PROTOBUF)
        for notes in 1, 70_000:
            self.assertEqual(watch_on_websocket(self.n1, notes), ON_WEBSOCKET)

    @only_with_all
    def test_it_gives_the_replies_of_a_real_server(self):
        kubernetes_calls.provide_server(self)
        real = real_server(*self.enterContext(kubernetes_calls.api_server())[1:])
        self.addCleanup(real.link.close)
        for seed in range(24):
            with self.subTest(seed):
                for ours, theirs in zip(list(self.replies(seed)), Sequence(real, seed).replies()):
                    self.assertEqual((ours[0], ours[2]), (theirs[0], theirs[2]), theirs[1])
        self.assertEqual(first_calls(real), FIRST_CALLS)
        self.assertTrue(has_all_rights(real))
        self.assertEqual(resources_of(self.n1) - resources_of(real), set())
        self.assertEqual(calls_in_protobuf(real), IN_PROTOBUF)
        for notes in 1, 70_000:
            self.assertEqual(watch_on_websocket(real, notes), ON_WEBSOCKET)

    def test_the_holder_is_the_node_that_has_taken_or_renewed_the_lock(self):
        self.n2.ask("POST", "/api/v1/namespaces/default/configmaps", {"metadata": {
            "name": "a", "annotations": {RECORD: '{"holderIdentity":"old"}'}}})
        self.assertEqual([self.command("holder"), self.command("view")], [2, {"holder": "old"}])
        self.n1.ask("POST", LEASES, {"metadata": {"name": "a"}, "spec": {"holderIdentity": "x"}})
        self.write(self.n2, metadata={"labels": {"a": "b"}})
        self.assertEqual([self.command("holder"), self.command("view")], [1, {"holder": "x"}])
        self.write(self.n2, spec={"renewTime": "2026-01-01T00:00:00.000000Z"})
        self.assertEqual(self.command("holder"), 2)

    def test_a_rejected_write_has_no_effect(self):
        self.command("reject on")
        replies = [self.n1.send("POST", LEASES, {"metadata": {"name": "a"}}),
                   *(one.send("POST", LEASES, {"metadata": {"name": "a"}})
                     for one in (self.client(1), self.client(1), self.client(1)))]
        self.assertEqual({(one.status, one.headers["Retry-After"]) for one in replies},
                         {(429, "1"), (500, None)})
        self.command("reject off")
        self.assertEqual(self.n2.ask("GET", LEASES)[1]["items"], [])

    def test_a_watch_gets_changes_and_bookmarks_until_its_time_is_over(self):
        watch = self.n2.send("GET", LEASES, watch=1, timeoutSeconds=90, allowWatchBookmarks=1)
        _, lease = self.n1.ask("POST", LEASES, {"metadata": {"generateName": "a-"}})
        name = lease["metadata"]["name"]
        self.assertRegex(name, r"^a-\w{5}$")
        self.assertEqual(json.loads(watch.readline())["object"]["metadata"]["name"], name)
        self.command("advance 90000000")
        self.assertEqual([json.loads(line)["type"] for line in watch], ["BOOKMARK"] * 2)

    def test_code_whose_leases_never_have_decimals_is_refused(self):
        lease = {"metadata": {"name": "a"}, "spec": {"renewTime": "2026-01-01T00:00:00Z"}}
        for _ in range(7):
            self.assertIn("six decimals", self.n1.ask("POST", LEASES, lease)[1]["message"])
        self.assertRaises(ConnectionError, self.n1.ask, "POST", LEASES, lease)

    def test_a_bookmark_ends_the_initial_events(self):
        self.n1.ask("POST", LEASES, {"metadata": {"name": "a"}})
        watch = self.n2.send("GET", LEASES, watch=1, sendInitialEvents=1, allowWatchBookmarks=1)
        added, end = (json.loads(watch.readline()) for _ in range(2))
        self.assertEqual([added["type"], end["type"]], ["ADDED", "BOOKMARK"])
        self.assertEqual(end["object"]["metadata"], {
            "annotations": {"k8s.io/initial-events-end": "true"},
            "resourceVersion": added["object"]["metadata"]["resourceVersion"]})

    def test_old_versions_expire_with_time_and_at_a_restart(self):
        def first_event(version):
            watch = self.client(2).send("GET", LEASES, watch=1, resourceVersion=version)
            return json.loads(watch.readline())["object"].get("code", 200)

        versions = [self.n1.ask("POST", LEASES, {"metadata": {"name": "a"}})[1]]
        for number in range(110):
            versions.append(self.write(self.n1, spec={"holderIdentity": str(number)})[1])
            self.command("advance 1000000")
        old, recent = (versions[k]["metadata"]["resourceVersion"] for k in (0, -2))
        self.assertEqual([first_event(old), first_event(recent)], [410, 200])
        self.command("restart")
        self.assertEqual([first_event(recent), self.command("view")], [410, {"holder": "109"}])


if __name__ == "__main__":
    unittest.main()
