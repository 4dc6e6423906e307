"""Tests simulations with Redis, SQL and Kubernetes."""
import unittest

from cluster import EXAMPLES, ClusterCase

PARTIES = ["n1", "n2", "store"]
WATCHES = """
while True:
    redis.Redis().pipeline().watch("leader")
"""
TIMES = """
api, now = kubernetes.client.CoordinationV1Api(), datetime.datetime.now(datetime.timezone.utc)
for one in now.replace(microsecond=0), now.isoformat("T", "milliseconds"), now:
    try:
        api.create_namespaced_lease("ns", {"metadata": {"name": "a"}, "spec": {"renewTime": one}})
    except kubernetes.client.ApiException as error:
        seen.append(error.status)
api.replace_namespaced_lease("a", "ns", api.read_namespaced_lease("a", "ns"))
seen.append("written again")
"""


class Stores(ClusterCase):
    def test_redis_repeats(self):
        cluster, _ = self.assert_repeats(PARTIES, [EXAMPLES / "redis-lock/adapter.py"])
        self.assertTrue(any(answer.get("renews") for _, answer in cluster.log["store"]))

    def test_sql_repeats(self):
        cluster, _ = self.assert_repeats(PARTIES, [EXAMPLES / "sql/adapter.py"])
        self.assertGreater(cluster.views["store"]["write_term"], 0)

    def test_kubernetes_repeats_and_refuses_a_stale_orphan(self):
        cluster, _ = self.assert_repeats(PARTIES, [EXAMPLES / "kubernetes/adapter.py"])
        self.assertTrue(cluster.leaders)
        store = cluster.drivers["store"]
        store.ask("start", node="store", seed=1)
        call = {"type": "Create", "name": "ConfigMap a/b", "dates": "new", "bit": None}
        bit = store.serve(call)["bit"]
        orphan = {**call, "type": "Replace", "bit": bit,
                  "record": {"metadata": {"resourceVersion": "last seen"}}}
        for _ in range(4):
            bit = store.serve({**orphan, "bit": bit})["bit"]
            self.assertEqual(store.serve(orphan), {"type": "Conflict"})

    def test_a_simulated_lease_needs_six_decimals(self):
        node, store = (self.driver(["clients.py", "kubernetes"], case=TIMES) for _ in range(2))
        store.ask("start", node="store", seed=1, ticks=0)
        node.ask("start", node="n1", seed=1, ticks=0)
        node.input("begin", ticks=3)
        while "send" in node.last:
            node.reply(store.serve(node.last["send"][0]["body"]))
        self.assertEqual(node.last["view"]["seen"], ["400", "400", "'written again'"])

    def test_each_watch_of_redis_has_a_new_token(self):
        node = self.driver(["clients.py", "redis"], case=WATCHES)
        node.ask("start", node="n1", seed=1)
        node.input("begin")
        answers = [node.reply({"type": "Reply", "resp": "+OK\r\n"}, seed=seed)
                   for seed in range(2, 22)]
        self.assertEqual(len({one["send"][0]["body"]["watch"] for one in answers}), 20)

    def test_a_timestamp_ages_beyond_memory(self):
        case = "seen.append(sim.call({'type': 'Get'})['at'] - time.time())"
        node = self.driver(["clients.py", "sql"], case=case, memory=4)
        node.ask("start", node="n1", seed=1)
        node.input("begin")
        answer = node.reply({"at": {"now": 0, "form": "float s"}}, age=50)
        self.assertEqual(answer["view"], {"seen": ["-50.0"]})


if __name__ == "__main__":
    unittest.main()
