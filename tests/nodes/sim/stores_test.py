"""Tests the fakes of Redis, Kubernetes and SQL through their real clients."""
import unittest

import kubernetes_patches
from driver import Driver


class Case(unittest.TestCase):
    fake = ""
    picks = ("second_begins", "ttl_is_exact")

    @classmethod
    def setUpClass(cls):
        cls.node, cls.store = Driver("clients.py", cls.fake), Driver("clients.py", cls.fake)
        cls.addClassCleanup(cls.node.close)
        cls.addClassCleanup(cls.store.close)

    def setUp(self):
        self.store.hello()
        self.store.start("store")

    def settle(self, name="n1"):
        """Serves the node's calls until it makes no more, and returns its last answer."""
        while True:
            picks = set(self.picks).intersection(self.node.last.get("due", ()))
            if self.node.last.get("send"):
                call = self.node.last["send"][0]
                self.node.reply(self.store.serve(call["body"], name), call["call"])
            elif picks:
                self.node.input(picks.pop())
            else:
                return self.node.last

    def seen(self, code, name="n1"):
        self.node.begin(code, name)
        self.assertIn("view", self.settle(name), self.node.last)
        return self.node.last["view"]["seen"]

    def refusal(self, code):
        self.node.begin(code)
        self.assertIn("unsupported", self.settle(), code)
        return self.node.last["unsupported"]

    def renews(self, code, name="n1"):
        """Says whether the last call of the code has extended the lease."""
        self.seen(code, name)
        return self.store.last.get("renews", False)

    def expect_refusals(self, start, table):
        """No code can catch a refusal, which names its line."""
        for code, text in table:
            with self.subTest(code=code):
                self.store.start("store")
                line = start.count("\n") + 3
                self.assertRegex(
                    self.refusal(f"{start}try:\n    {code}\nexcept BaseException:\n    pass"),
                    f"{text}.*case.py:{line}")

    def expect_exits(self, code, kinds):
        """With may_exit, each kind of failure that nobody catches ends the process."""
        node = Driver("clients.py", self.fake, "1s", "may_exit")
        self.addCleanup(node.close)
        for kind in kinds:
            answer = node.begin(code, store_errors=True)
            while "view" in answer:
                if due := answer.get("due"):
                    answer = node.input(kind if kind in due else due[0])
                else:
                    fails = answer["send"] and kind != "timeout"
                    answer = node.reply(None) if fails else node.tick()
            self.assertIn("exit", answer, kind)


class Redis(Case):
    fake = "redis"
    client = "r = redis.Redis()\n"

    def test_a_key_expires_at_equality(self):
        self.seen(self.client + "r.set('leader', 'x', px=2000)")
        self.assertEqual(self.store.tick()["view"]["holder"], "n1")
        self.assertIsNone(self.store.tick()["view"]["holder"])
        self.assertEqual(self.seen(self.client + "seen.append(r.get('leader'))"), ["None"])

    def test_an_expiry_between_ticks_is_refused(self):
        self.assertIn("lifetime of 1500ms is no whole number",
                      self.refusal(self.client + "r.set('leader', 'x', px=1500)"))

    def test_a_random_lifetime_takes_each_tick(self):
        code = "import random\nredis.Redis().set('leader', 'x', px=random.randint(2000, 4000))"
        self.assertEqual(self.node.begin(code)["due"], ["jitter_2s", "jitter_3s", "jitter_4s"])
        self.assertEqual(self.node.input("jitter_4s")["send"][0]["body"]["args"][-1], "4000")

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

    def test_an_uncaught_failure_may_be_an_exit(self):
        self.expect_exits("redis.Redis(socket_timeout=1).pipeline().incr('a').execute()",
                          ["connection_error", "timeout", "read_only", "busy"])

    def test_failures_are_those_of_redis_py(self):
        self.node.begin("redis.Redis(retry=None).ping()")
        self.assertRegex(self.node.reply(None)["panic"], "^ConnectionError: .* case.py:2$")
        self.node.begin("redis.Redis(socket_timeout=2, retry=None).ping()")
        self.assertRegex(self.node.wake(2)["panic"], "^TimeoutError")

    def test_what_a_search_lacks_is_refused(self):
        scripts = (("return redis.call('time')", "TIME"), ("return math.random()", "math.random"),
                   ("redis.pcall('sp' .. 'op', 's')", "SPOP"), ("return return", "Error compiling"),
                   ("redis.pcall('t' .. 'tl', 's')", "TTL"))
        self.expect_refusals(self.client, [
            *((f"r.eval({script!r}, 0)", text) for script, text in scripts),
            ("r.execute_command('SET', 'a', 1, 'NX', 'XX')", "syntax error"),
            ("r.execute_command('JSON.GET', 'a')", "unknown command"),
            ("p = r.pipeline(); p.watch('a'), p.discard()", "DISCARD"),
            ("r.pubsub().subscribe('a')", "a subscription"), ("r.blpop('l')", "BLPOP"),
            ("r.info()['run_id']", "run_id"), ("r.time()", "TIME"), ("r.xlen('s')", "XLEN"),
            ("r.script_flush()", "FLUSH"), ("r.set('a', 1, exat=5)", "SET with a date"),
            ("r.save()", "SAVE"), ("r.config_set('dir', '.')", "CONFIG SET"),
            ("r.set('a', 1), redis.Redis('other').get('a')", "other:6379, and an earlier call"),
            ("redis.cluster.RedisCluster('a')", "a cluster"),
            ("r.set('leader', time.time())", "a timestamp"),
            ("r.set('leader', b'\\xff %d' % time.time())", "a timestamp")])

    def test_databases_are_apart(self):
        self.assertEqual(self.seen(
            "a, b = redis.Redis(), redis.Redis('127.0.0.1', db=3)\n"
            "a.set('k', 0), b.set('k', 3), a.incr('k'), seen.extend([a.get('k'), b.get('k')])"),
            ["b'1'", "b'3'"])

    def test_an_unknown_script_is_the_error_of_redis_py(self):
        code = self.client + """
import hashlib
digest = hashlib.sha1(b'return 1').hexdigest()
try:
    r.evalsha(digest, 0)
except redis.exceptions.NoScriptError:
    seen.extend([r.script_exists(digest), r.evalsha(r.script_load('return 1'), 0), r.mget([])])"""
        for _ in range(2):  # the next start knows nothing of it
            self.assertEqual(self.seen(code), ["[False]", "1", "[]"])

    def test_ttl_rounds_either_way_but_never_grows(self):
        self.seen(self.client + "r.set('leader', 'x', ex=5)")
        shown = []
        for pick, ticks in ("up", 1), ("up", 1), ("down", 0), ("up", 1), ("up", 0):
            self.picks = ["ttl_rounds_" + pick]
            shown += self.seen(self.client + "seen.append(r.ttl('leader'))")
            for _ in range(ticks):
                self.store.tick()
        self.assertEqual(shown, ["5", "5", "2", "2", "2"])

    def test_renewals(self):
        self.assertIs(self.store.last["renews"], False)
        for code, name, renews in (
                ("r.set('leader', me, ex=3)", "n1", False), ("r.get('leader')", "n1", False),
                ("r.expire('leader', 3)", "n1", True), ("r.expire('leader', 1)", "n1", False),
                ("r.set('leader', me, ex=3)", "n1", False), ("r.set('a', 1, ex=3)", "n1", False),
                ("r.set('leader', me, ex=3)", "n2", False), ("r.setex('leader', 3, 2)", "n2", True)
        ):
            self.assertEqual(self.renews(self.client + code, name), renews, code)
            self.store.tick()

    def test_a_comparison_renews_releases_and_fences(self):
        def send(command, name):
            renews = self.renews(f"{self.client}r.get('leader'), r.execute_command({command!r})",
                                 name)
            view = self.store.tick()["view"]
            return view["holder"], view["term"], view["write_term"], renews

        for command, name, outcome in (
                ("SET leader a NX EX 9", "n1", ("n1", 1, 0, False)),
                ("SET leader a IFEQ a EX 9", "n1", ("n1", 1, 0, True)),
                ("SET leader b IFEQ b EX 9", "n2", ("n1", 1, 0, False)),
                ("SET data x IFEQ y", "n1", ("n1", 1, 0, False)),
                ("SET data x IFNE y", "n1", ("n1", 1, 1, False)),
                ("DELEX leader IFEQ b", "n2", ("n1", 1, 1, False)),
                ("SET leader b IFNE b EX 9", "n2", ("n2", 2, 1, False)),
                ("DELEX data IFEQ x", "n2", ("n2", 2, 2, False)),
                ("DELEX leader IFEQ b", "n2", (None, 2, 2, False))):
            self.assertEqual(send(command, name), outcome, command)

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
    patch = "api.patch_namespaced_config_map('lock', 'ns', "
    overwrite = {"type": "Replace", "name": "ConfigMap ns/lock", "bit": 0, "dates": "new"}

    def test_a_version_is_stale_after_any_number_of_writes(self):
        for writes in range(6):
            self.store.start("store")
            self.seen(self.create + "\nsim.wait_for('go')\nattempt(one)")
            for _ in range(writes):
                self.store.serve(self.overwrite, "n2")
            self.node.input("go")
            self.assertEqual(self.settle()["view"]["seen"], ["409"] if writes else [])

    def test_patches_get_the_answers_of_a_real_server(self):
        start = ("core = kubernetes.client.CoreV1Api(client := kubernetes.client.ApiClient())\n"
                 "leases = kubernetes.client.CoordinationV1Api(client)")
        self.assertEqual(self.seen(start + kubernetes_patches.CODE), kubernetes_patches.ANSWERS)

    def test_only_a_patch_with_a_version_notices_a_rival(self):
        for body, reply in ("one", "Conflict"), ("{'data': {'a': 'b'}}", "OK"):
            self.store.start("store")
            self.seen(f"{self.create}\nsim.wait_for('go')\n{self.patch}{body})")
            self.store.serve(self.overwrite, "n2")
            call = self.node.input("go")["send"][0]["body"]
            self.assertEqual(self.store.serve(call)["type"], reply)

    def test_a_late_patch_outdates_the_copy_of_its_own_client(self):
        self.seen(f"""{self.create}
sim.wait_for('go')
try: {self.patch}dict(data=dict(a='late')))
except kubernetes.client.ApiException: attempt(one)
sim.wait_for('go')
seen.append(api.read_namespaced_config_map('lock', 'ns').data)""")
        orphan = self.node.input("go")["send"][0]["body"]
        self.node.reply(None), self.node.input("http_error"), self.settle()
        self.store.serve(orphan), self.node.input("go")
        self.assertEqual(self.settle()["view"]["seen"], ["{'a': 'late'}"])

    def test_only_a_change_makes_an_own_older_version_stale(self):
        for data, seen in (("None", []), ("{'a': 'b'}", ["409"]),
                           ("{'a': str(datetime.datetime.now())}", ["409"])):
            self.store.start("store")
            self.assertEqual(self.seen(f"{self.create}\none.data = {data}\n"
                                       "attempt(attempt(one))\nattempt(one)"), seen)

    def test_a_write_changes_an_object_only_with_a_new_date(self):
        self.seen(f"""{self.create}
one.data = dict(since=str(datetime.datetime.now()))
one = attempt(one)
for date in one.data, one.data, one.data, None:
    time.sleep(1)
    one.data = date or dict(since=str(datetime.datetime.now()))
    old, one = one, attempt(one)
    seen.append(old.metadata.resource_version == one.metadata.resource_version)""")
        for _ in range(4):
            self.node.wake()
            seen = self.settle()["view"]["seen"]
        # The date of the first write may equal that of the next, where real ones would differ.
        self.assertEqual(seen, ["False", "True", "True", "False"])

    def test_a_lost_reply_leaves_the_version_stale(self):
        self.seen(self.create + "\nsim.wait_for('go')\none.data = {'a': 'b'}"
                  + "\nattempt(one)" * 2)
        self.store.serve(self.node.input("go")["send"][0]["body"])
        self.node.reply(None), self.node.input("http_error")
        self.assertEqual(self.settle()["view"]["seen"], ["504", "409"])

    def test_a_failure_may_be_a_connection_error(self):
        self.node.begin(self.create)
        for _ in range(4):
            self.assertEqual(self.node.reply(None)["due"], ["http_error", "connection_error"])
            self.node.input("connection_error")
        self.assertRegex(self.node.last["panic"], "^MaxRetryError")
        assumes = self.node.hello(connection_errors=False)["assumes"]
        self.assertIn("never a connection error", " ".join(assumes))

    def test_an_uncaught_failure_may_be_an_exit(self):
        read = "api.read_namespaced_config_map('a', 'b', _request_timeout=1)"
        self.expect_exits(self.client + read,
                          ["http_error", "connection_error", "timeout", "too_many_requests"])

    def test_objects_and_errors_have_their_members(self):
        seen = self.seen(self.create + """
kubernetes.config.new_client_from_config().set_default_header('a', 'b')
seen.extend([one.kind, one.to_dict()['metadata']['name']])
seen.append(datetime.datetime.strptime('7', '%m').month)
one.metadata.resource_version = None
try:
    api.create_namespaced_config_map('ns', one, pretty='true')
except kubernetes.client.ApiException as error:
    seen.extend([error.reason, 'AlreadyExists' in error.body])""")
        self.assertEqual(seen, ["'ConfigMap'", "'lock'", "7", "'Conflict'", "True"])

    def test_renewals(self):
        self.assertIs(self.store.last["renews"], False)
        api = "kubernetes.client.CoordinationV1Api()."
        lease = "'ns', {'metadata': {'name': 'lock'}, 'spec': {'holderIdentity': me}})"
        self.assertFalse(self.renews(api + "create_namespaced_lease(" + lease))
        self.assertFalse(self.renews(api + "read_namespaced_lease('lock', 'ns')"))
        replace = (f"lease = {api}read_namespaced_lease('lock', 'ns')\n"
                   f"lease.spec.holder_identity = me\n"
                   f"{api}replace_namespaced_lease('lock', 'ns', lease)")
        self.assertTrue(self.renews(replace))
        self.assertFalse(self.renews(replace, "n2"))

    def test_the_times_of_a_lease_travel(self):
        api = ("api = kubernetes.client.CoordinationV1Api()\n"
               "now = datetime.datetime.now(datetime.timezone.utc)\n")
        self.seen(api + "api.create_namespaced_lease('ns', {'metadata': {'name': 'lock'}, "
                  "'spec': {'holderIdentity': me, 'renewTime': now}})")
        self.assertEqual(self.store.tick(2)["view"], {"holder": "n1"})
        self.assertEqual(self.seen(api + "spec = api.read_namespaced_lease('lock', 'ns').spec\n"
                                   "seen.append((now - spec.renew_time).seconds)", "n2"), ["2"])

    def test_what_the_fake_lacks_is_refused(self):
        read = "api.read_namespaced_config_map('lock', 'ns'"
        self.expect_refusals(self.create + "\n", [
            ("api.list_pod_for_all_namespaces()", "GET /api/v1/pods"),
            (read + ", async_req=True)", "async_req"),
            (read + ", _preload_content=False).data", "raw response"),
            ("api.replace_namespaced_config_map('lock', 'ns', one, dry_run='All')", "dry_run"),
            (self.patch + "[{'op': 'move'}])", "operation move"),
            (self.patch + "{'data': {'$patch': 'replace'}})", "the path /data/"),
            (self.patch + "{'metadata': {'finalizers': []}})", "metadata/finalizers"),
            ("one.metadata.uid", "metadata.uid"),
            ("kubernetes.client.CoordinationV1Api().create_namespaced_lease("
             "'ns', {'spec': {'renewTime': datetime.datetime.utcnow()}})", "no zone"),
            ("int(one.metadata.resource_version)", "read as a number"),
            ("datetime.datetime.fromisoformat('(made-up date 1)')", "is parsed"),
            ("api.replace_namespaced_config_map('a', 'ns', {'immutable': True})", "immutable"),
            ("kubernetes.config.list_kube_config_contexts()", "contexts")])
        self.store.start("store")
        self.assertIn("two calls", self.refusal(
            self.create + "\nimport threading\n"
            "threading.Thread(target=attempt, args=[one]).start()\nattempt(one)"))


class Sql(Case):
    fake = "sql"
    client = "db = sqlite3.connect('any.db', isolation_level=None)\n"

    def test_the_clock_of_the_database(self):
        self.seen(self.client + "db.execute('update lease set since = current_timestamp')")
        ask = self.client + """seen.extend(db.execute('''select unixepoch() - unixepoch(since),
            since <= datetime('now', '-2 seconds'), now() - strftime('%s') < 0.01
            from lease''').fetchone())"""
        self.store.tick()
        self.assertEqual(self.seen(ask), ["1", "0", "1"])
        self.store.tick()
        self.assertEqual(self.seen(ask), ["2", "1", "1"])
        self.assertEqual(self.store.tick(10)["state"], self.store.tick(3)["state"])

    def test_the_second_turns_once_in_a_tick(self):
        self.seen(self.client + "db.execute('update lease set until = unixepoch()')")
        self.store.tick()
        ages = []
        for pick in "ends", "ends", "begins", "ends":
            self.picks = ["second_" + pick]
            ages += self.seen(self.client + "seen.extend(db.execute("
                              "'select unixepoch() - until from lease').fetchone())")
            ages.append("rounds down" in self.store.last.get("note", ""))
        self.assertEqual(ages, ["0.0", True, "0.0", True, "1.0", False, "1.0", False])

    def test_a_fine_clock_has_moved_on_at_the_very_tick(self):
        for clock in ("now() + %d", "julianday('now') + %d / 86400.0", "unixepoch('subsec') + %d",
                      "cast((now() + %d) * 1000 as integer)",
                      "datetime('now', 'subsec', '%d seconds')"):
            self.store.start("store")
            self.seen(f"{self.client}db.execute({'update lease set until = ' + clock % 1!r})")
            ask = f"select until < {clock % 0} from lease"
            ask = f"{self.client}seen.extend(db.execute({ask!r}).fetchone())"
            before, _, after = self.seen(ask), self.store.tick(), self.seen(ask)
            self.assertEqual((before, after), (["0"], ["1"]), clock)
            self.assertNotIn("bound", self.store.last, clock)

    def test_only_whole_seconds_need_a_pick(self):
        whole = ["unixepoch()", "CURRENT_TIMESTAMP", "strftime('%s')", "strftime('%s', 'now')",
                 "datetime('now', '+3 seconds')", "cast(now() as integer)", "datetime(:word)"]
        fine = ["now()", "julianday('now')", "unixepoch('subsec')", "unixepoch('now', 'subsec')",
                "strftime('%Y-%m-%d %H:%M:%f', 'now')", "datetime(since)", "1"]
        for text in whole + fine:
            values = {"word": "now"} if ":word" in text else {}
            answer = self.node.begin(f"{self.client}db.execute({'select ' + text!r}, {values})")
            self.assertEqual(bool(answer["send"]), text in fine, text)

    def test_renewals(self):
        self.assertIs(self.store.last["renews"], False)
        take = "db.execute('update lease set holder = ?, until = now() + 2', [me])"
        for code, name, renews in ((take, "n1", False), (take, "n1", True), (take, "n2", False),
                                   ("db.execute('update data set value = 1')", "n2", False),
                                   (take, "n2", False)):
            self.assertEqual(self.renews(self.client + code, name), renews, code)
            self.store.tick()

    def test_what_the_fake_lacks_is_refused(self):
        statements = (("select nothing from lease", "SQLite cannot run"),
                      ("select changes()", "changes"), ("select random()", "random"),
                      ("select rowid from data", "rowid"), ("pragma query_only = 1", "query_only"),
                      ("create temp table t (a)", "schema"), ("drop table data", "schema"),
                      ("attach 'b.db' as b", "one database"), ("/**/ begin", "transactions"))
        self.expect_refusals(self.client, [
            *((f"db.execute({sql!r})", text) for sql, text in statements),
            ("db.total_changes", "total_changes"), ("db.create_function", "create_function"),
            ("db.execute('insert into data values (1)').lastrowid", "lastrowid"),
            ("db.execute('select ?', [{}])", "type dict"),
            ("sqlite3.connect(':memory:')", "memory"),
            ("sqlite3.connect('a', detect_types=1)", "detect_types"),
            ("sim.sql.AsyncConnection().commit", "commit")])
        self.assertIn("another thread", self.refusal(
            self.client + "import threading\nthreading.Thread(target=db.cursor).start()"))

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

    def test_workers_may_write_and_commit(self):
        self.picks = ["worker"]
        self.assertEqual(self.seen("""
db = sqlite3.connect('a', check_same_thread=False)
async def main():
    await asyncio.to_thread(db.execute, 'update data set value = 1')
    seen.append(await asyncio.to_thread(db.commit))
asyncio.run(main())"""), ["None"])

    def test_what_needs_a_transaction_is_refused(self):
        client, write = "db = sqlite3.connect('a')\n", "db.execute('update data set value = 1')\n"
        commit = "db.execute('select 1'), db.commit()\n"
        self.assertEqual(self.seen(client + 2 * (write + commit)), [])
        for code, text in ((write * 2, "a second write"), (write + "db.rollback()", "rolled back"),
                           (write + "db.close()", "closed before"), (write, "the write"),
                           (write + "time.sleep(1), db.commit()", "the write"),
                           (write + "sqlite3.connect('a').execute('select 1')", "the write"),
                           ("db.execute('BEGIN')", "a transaction is begun"),
                           ("db.execute('select ?', [time.monotonic()])", "monotonic clock")):
            self.assertRegex(self.refusal(client + code), f"{text}.* at case.py:")


if __name__ == "__main__":
    unittest.main()
