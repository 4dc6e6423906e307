"""Tests the fakes of Redis, Kubernetes and SQL through their real clients."""
import unittest

from player import Player


class Case(unittest.TestCase):
    fake = ""

    @classmethod
    def setUpClass(cls):
        cls.node, cls.store = Player("clients.py", cls.fake), Player("clients.py", cls.fake)
        cls.addClassCleanup(cls.node.close)
        cls.addClassCleanup(cls.store.close)

    def setUp(self):
        self.store.hello()
        self.store.start("store")

    def settle(self, name="n1"):
        """Serves the node's calls until it makes no more, and returns its last answer."""
        while self.node.last.get("send"):
            call = self.node.last["send"][0]
            self.node.reply(self.store.serve(call["body"], name), call["call"])
        return self.node.last

    def seen(self, code, name="n1"):
        self.node.begin(code, name)
        self.assertIn("view", self.settle(name), self.node.last)
        return self.node.last["view"]["seen"]

    def refusal(self, code):
        self.node.begin(code)
        return self.settle()["unsupported"]


class Redis(Case):
    fake = "redis"
    client = "r = redis.Redis()\n"

    def test_a_key_expires_at_equality(self):
        self.seen(self.client + "r.set('leader', 'x', px=2000)")
        self.assertEqual(self.store.tick()["view"]["holder"], "n1")
        self.assertIsNone(self.store.tick()["view"]["holder"])
        self.assertEqual(self.seen(self.client + "seen.append(r.get('leader'))"), ["None"])

    def test_an_expiry_between_ticks_is_refused(self):
        call = self.node.begin(self.client + "r.set('leader', 'x', px=1500)")["send"][0]
        answer = self.store.ask("deliver", src="n1", body=call["body"])
        self.assertIn("lifetime of 1500ms is no whole number", answer["unsupported"])

    def test_fencing_has_three_grants_by_default(self):
        self.assertEqual(self.store.hello()["usual"]["max_term"], 3)

    def test_own_scripts_types_and_errors(self):
        self.assertEqual(self.seen(self.client + """
script = "redis.call('hset', KEYS[1], 'a', ARGV[1]) return {1, ARGV[1]}"
seen.append(r.register_script(script)(['h'], [b'\\xff']))
seen.append(r.evalsha(r.script_load(script), 1, 'g', 2))
r.rpush('l', 'b', 'a'), r.sadd('s', 'x'), r.zadd('z', {'m': 1.5})
seen.extend([r.hgetall('h'), r.lrange('l', 0, -1), r.smembers('s'), r.zscore('z', 'm')])
seen.append(redis.Redis(decode_responses=True).hget('g', 'a'))
try:
    r.incr('h')
except redis.ResponseError:
    seen.append('wrong type')"""), [
            r"[1, b'\xff']", "[1, b'2']", r"{b'a': b'\xff'}", "[b'b', b'a']", "{b'x'}", "1.5",
            "'2'", "'wrong type'"])

    def test_the_lock_of_asyncio(self):
        self.assertEqual(self.seen("""
async def main():
    async with redis.asyncio.Redis().lock('leader', timeout=2) as lock:
        seen.append(await lock.owned())
    seen.append(await lock.locked())
asyncio.run(main())"""), ["True", "False"])

    def test_failures_are_those_of_redis_py(self):
        self.node.begin("redis.Redis().ping()")
        self.assertRegex(self.node.reply(None)["panic"], "^ConnectionError: .* case.py:2$")
        self.node.begin("redis.Redis(socket_timeout=2).ping()")
        self.assertRegex(self.node.wake(2)["panic"], "^TimeoutError")

    def test_what_the_fake_lacks_is_refused(self):
        for code, text in (("r.pipeline()", "a pipeline"), ("r.blpop('l')", "BLPOP"),
                           ("r.eval('return redis.call(\"time\")', 0)", "TIME"),
                           ("r.set('leader', time.time())", "a time stamp")):
            self.assertRegex(self.refusal(self.client + code), f"{text}.*case.py:3")

    def test_a_late_write_counts_for_the_grant_under_which_it_left(self):
        code = self.client + "r.set('leader', me, nx=True, ex=1), r.set('data', 'same')"
        take = self.node.begin(code)["send"][0]["body"]
        late = self.node.reply(self.store.serve(take))["send"][0]["body"]
        self.store.tick()
        self.seen(code, "n2")
        self.store.tick()
        self.store.serve(take)
        self.assertEqual(self.store.last["view"],
                         {"holder": "n1", "ttl": 1, "term": 3, "write_term": 2})
        self.store.serve({**late, "args": [*late["args"], "NX"]})
        self.assertEqual(self.store.last["view"]["write_term"], 2)
        self.store.serve(late)
        self.assertEqual(self.store.last["view"]["write_term"], 1)


class Kubernetes(Case):
    fake = "kubernetes"
    client = """
api = kubernetes.client.CoreV1Api()
def attempt(body):
    try:
        return api.replace_namespaced_config_map('lock', 'ns', body)
    except kubernetes.client.ApiException as error:
        seen.append(error.status)
"""
    create = client + "one = api.create_namespaced_config_map('ns', {'metadata': {'name': 'lock'}})"
    overwrite = {"type": "Replace", "name": "ConfigMap ns/lock", "bit": 0, "version": "none",
                 "record": {}}

    def test_a_version_is_stale_after_any_number_of_writes(self):
        for writes in range(6):
            self.store.start("store")
            self.seen(self.create + "\nsim.wait_for('go')\nattempt(one)")
            for _ in range(writes):
                self.store.serve(self.overwrite, "n2")
            self.node.input("go")
            self.assertEqual(self.settle()["view"]["seen"], ["409"] if writes else [])

    def test_an_own_older_version_is_stale(self):
        self.assertEqual(self.seen(self.create + "\nattempt(attempt(one))\nattempt(one)"), ["409"])

    def test_a_lost_reply_leaves_the_version_stale(self):
        self.seen(self.create + "\nsim.wait_for('go')\nattempt(one)\nattempt(one)")
        self.store.serve(self.node.input("go")["send"][0]["body"])
        self.node.reply(None), self.node.input("http_error")
        self.assertEqual(self.settle()["view"]["seen"], ["504", "409"])

    def test_a_failure_may_be_a_connection_error(self):
        self.node.begin(self.create)
        self.assertEqual(self.node.reply(None)["due"], ["http_error", "connection_error"])
        self.assertRegex(self.node.input("connection_error")["panic"], "^MaxRetryError")
        assumes = self.node.hello(connection_errors=False)["assumes"]
        self.assertIn("never a connection error", " ".join(assumes))

    def test_the_times_of_a_lease_travel(self):
        api = "api = kubernetes.client.CoordinationV1Api()\nnow = datetime.datetime.now()\n"
        self.seen(api + "api.create_namespaced_lease('ns', {'metadata': {'name': 'lock'}, "
                  "'spec': {'holderIdentity': me, 'renewTime': now}})")
        self.assertEqual(self.store.tick(2)["view"], {"holder": "n1"})
        self.assertEqual(self.seen(api + "spec = api.read_namespaced_lease('lock', 'ns').spec\n"
                                   "seen.append((now - spec.renew_time).seconds)", "n2"), ["2"])

    def test_what_the_fake_lacks_is_refused(self):
        self.assertIn("GET /api/v1/pods", self.refusal(
            self.client + "api.list_pod_for_all_namespaces()"))
        self.assertIn("two calls", self.refusal(
            self.create + "\nimport threading\n"
            "threading.Thread(target=attempt, args=[one]).start()\nattempt(one)"))


class Sql(Case):
    fake = "sql"
    client = "db = sqlite3.connect('any.db')\n"

    def test_the_clock_of_the_database(self):
        self.seen(self.client + "db.execute('update lease set since = current_timestamp')")
        ask = self.client + """seen.extend(db.execute('''select unixepoch() - unixepoch(since),
            since <= datetime('now', '-2 seconds'), strftime('%s') - now()
            from lease''').fetchone())"""
        self.store.tick()
        self.assertEqual(self.seen(ask), ["1", "0", "0.0"])
        self.store.tick()
        self.assertEqual(self.seen(ask), ["2", "1", "0.0"])
        self.assertEqual(self.store.tick(10)["state"], self.store.tick(3)["state"])

    def test_a_stamp_of_a_client_ages_on_its_way(self):
        self.assertEqual(self.node.hello()["ages"], 4)
        call = self.node.begin(self.client + "db.execute('update lease set holder = ?, until = ?',"
                               " [me, time.time() + 3])")["send"][0]["body"]
        self.store.serve(call, age=2)
        self.assertEqual(self.store.last["view"]["holder"], "n1")
        ask = "[(end,)] = db.execute('select until from lease')\nseen.append(end - time.time())"
        self.assertEqual(self.seen(self.client + ask), ["1.0"])
        self.assertIsNone(self.store.tick()["view"]["holder"])

    def test_errors(self):
        self.node.begin(self.client + "db.execute('insert into lease (name) values (?)', 'a')")
        self.assertRegex(self.settle()["panic"], "^IntegrityError: UNIQUE")
        self.node.begin(self.client + "db.execute('select 1')")
        self.assertRegex(self.node.reply(None)["panic"], "^OperationalError")
        call = self.node.begin(self.client + "db.execute('select nothing from lease')")["send"][0]
        self.assertIn("SQLite cannot run",
                      self.store.ask("deliver", src="n1", body=call["body"])["unsupported"])

    def test_what_needs_a_transaction_is_refused(self):
        write = "db.execute('update data set value = 1')\n"
        self.assertEqual(self.seen(self.client + write + "db.commit()\n" + write), [])
        for code, text in ((write * 2, "a second write"), (write + "db.rollback()", "rolled back"),
                           ("db.execute('BEGIN')", "a transaction is begun"),
                           ("db.execute('select ?', [time.monotonic()])", "monotonic clock")):
            self.assertRegex(self.refusal(self.client + code), f"{text}.* at case.py:")


if __name__ == "__main__":
    unittest.main()
