"""`init python` drafts adapters that elect a leader as they are, and that show a planted bug."""
import json
import os
import re
import subprocess
import sys
import unittest
from unittest import mock

from running import HERE, ROOT, RUNS_ALL, expect, folder_of, only_with_all, run, sample, sets

os.environ.pop("PYTHONPATH", None)
os.environ["PYTHON"] = sys.executable
FILES = re.findall(r"(?ms)^=== (\S+)\n(.*?)(?=^===|\Z)", (HERE / "python_drafts.txt").read_text())

# Each project has these parts in its adapter.
SHAPES = {
    "settings": ['["LOCK_BACKEND"] = "redis"', "seconds=config.settings.ttl", "await node.stop()",
                 'lease="shop:billing"', 'tick="2s"', "lambda: node._on"],
    "library": ['name="leader"', "owner=host.name", "leading.put(node.renew())", "node.release()"],
    "tasks": ["await monitor.connect()", "sim.is_running(monitor.Monitor.keep)", 'tick="5s"'],
    "script": ['"--worker-id", host.name', "sim.variables_of(cron.main)", 'tick="500ms"'],
    "operator": ["sim.this_host()", 'cleared_by(controller, "leave")', "sim.run_main(controller)"],
    "interface": ["store.compare_and_set(key, holder, holder, ttl)", "on_lost=leading.clear"],
    "functions": ['store.acquire_or_renew("leader", holder, ttl)', "sim.until_signal("],
    "core": ["host.store(sim.to_body(ready.hard_state))", "node.advance()", '"voted_for"'],
    "calls": ['sim.acall_peer(peer, "handle_ping"', '__name__ == "Leader"'],
    "datagrams": ["sim.instances_of(bully.Process)", "127.0.0.1:{5001 + number}"],
    "web": ["app=peer.application", "is_leader.is_set()", "http://{"],
    "unguarded": ['importlib.import_module("job")', 'lease="job"'],
    "threads": ['"id": host.name', "sim.serve_peers(node)", "if saved else (0, None)"],
    "parsed": ['"serve",', "json.dumps([(", '"--addr", f"127.', '"--algorithm", "raft"',
               "range(5):", "main.input = ", '"commit": made[-1].commit_index + 1'],
    "broken": ["node.open_udp(", 'node.propose("x")', "sim.node_name(node.voted_for"],
    "configured": ['"cluster.json"', "[4, 5, 6][host.number]", "[8101, 8102, 8103][number]"],
    "documented": ['["7", "9001", "9002/9003"]', "[7, 8, 9]"],
    "composed": ['["KIN"] = ["box2 box3", ', "['box1', 'box2', 'box3'][number]"],
    "servicer": ["add_RankServicer_to_server(node, listener)", "node.add_peer("],
    "restarted": ["run=owner.start", 'queues=["default"]', ".held_locks", '("options")'],
    "watching": ["client=etcd.Client()", "sim.etcd.Store()"],
    "deleting": ["sim.apiserver.Store()"],
    "once": ["owner = mailer.Mailer(", "ttl=2", "nothing calls start again"],
    "states": ["state=roles.Follower()", '__name__ == "Candidate"', "in node.log.rows]",
               "json.dumps(sim.from_body(body)).encode()", "host.peers if message["],
}
TRIED_ONLY_WITH_ALL = (
    "core", "interface", "watching",  # Other cases run these.
    "configured", "documented",  # These start like "broken" and "composed".
    "operator", "servicer", "deleting")  # Their imports take seconds.


class Drafts(unittest.TestCase):
    def setUp(self):
        self.folder = folder_of(self)
        for name, text in FILES:
            projects, _, rest = name.partition("/")
            for path in (self.folder / one / rest for one in projects.split(",")):
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text)

    def init(self, project, *words, status=0):
        self.done = run("init", "python", project, *words, cwd=self.folder)
        expect(self.done, status)
        return next((self.folder / project).rglob("scrutineer_adapter.py"))

    def change(self, name, old, new):
        text = (self.folder / name).read_text()
        self.assertIn(old, text)
        (self.folder / name).write_text(text.replace(old, new))

    def draft(self, *words):
        return subprocess.run(
            [sys.executable, "-B", ROOT / "adapters/python/sim/scripts/draft.py", *words],
            cwd=self.folder, text=True, capture_output=True, check=False)

    def test_each_shape_elects_a_leader_as_drafted(self):
        for shape, parts in SHAPES.items():
            with self.subTest(shape):
                is_tried = RUNS_ALL or shape not in TRIED_ONLY_WITH_ALL
                text = self.init(shape, *["--dry-run"] * (not is_tried)).read_text()
                self.assertRegex(self.done.stdout, r"n\d leads" if is_tried else "wrote", text)
                for part in parts:
                    self.assertIn(part, text)
                self.assertNotIn("hunter2", text)

    def texts(self, *words):
        done = self.draft(*words)
        self.assertFalse(done.stderr)
        return [one["text"] for one in json.loads(done.stdout)["drafts"]]

    def test_no_draft_invents_a_loop_for_a_lock_that_has_a_caller(self):
        self.assertNotIn("acquire", "".join(self.texts("once")))
        self.change("once/lock.py", "    def keep",
                    "    def __enter__(self): self.acquire()\n    def keep")
        for code, part in (("def start(client):\n with {}: pass", "nothing calls start again"),
                           ("@app.task\ndef mail(client): {}.acquire()", "framework calls mail")):
            (self.folder / "once/mailer.py").write_text(
                "import lock\n" + code.format("lock.LeaderLock(client, 'a', 'b1', 2)"))
            for text in self.texts("once"):
                self.assertIn(part, text)
        self.change("library/lock.py", "def acquire", "def start")
        self.assertIn("nothing calls start again", self.texts("library")[0])
        (self.folder / "once/mailer.py").unlink()
        self.assertIn("its own loop is not checked", self.texts("once")[0])

    def test_an_argument_that_only_the_running_service_has_is_not_copied(self):
        (self.folder / "once/app.py").write_text("""
import mailer
context, table = LocalProxy(), {}
def topic_in(url):
    if "/" not in url: raise ValueError
    return url.split("/")[1]
def serve(client, owner): mailer.Mailer(client, topic_in(input()), owner, table["ttl"],
                                        context.batch)""")
        self.assertNotRegex("".join(self.texts("once")), r'topic_in|context|}\)?\[')

    def test_a_draft_that_meets_an_obstacle_beats_one_that_never_starts(self):
        self.change("once/mailer.py", 'print("working")', 'self.lock.client.spop("mail")')
        self.init("once", status=2)
        expect(self.done, 2, "SPOP", "Remove that obstacle")

    def test_the_first_bytes_of_an_unknown_client_choose_the_store(self):
        vendor = self.folder / "unknown/vendor/site-packages"
        vendor = vendor.rename(self.folder / "site-packages")
        self.enterContext(mock.patch.dict(os.environ, PYTHONPATH=str(vendor)))
        text = (adapter := self.init("unknown")).read_text()
        expect(self.done, 0, "a client of Redis", "leads")
        for part in "sim.redis.Store(", "tinykv.Client('kv.internal', patience=3)":
            self.assertIn(part, text)
        sent = 'f"*{len(words)}\\r\\n"'
        for opening, store in (('"GET /apis/ HTTP/1.1\\r\\n\\r\\n"', "sim.apiserver"),
                               ('"add job 0 4 2\\r\\n"', "sim")):
            adapter.unlink()
            self.change("site-packages/tinykv.py", sent, sent := opening)
            self.assertIn(f"import {store} ", self.init("unknown", status=2).read_text())

    def test_a_draft_makes_the_client_as_the_project_does(self):
        self.assertRegex(self.texts("pooled")[0], r'(?s)BlockingConnectionPool.*"cache.internal",'
                         r"\s+timeout=3,\s+socket_timeout=2,\s+health_check_interval=8")
        self.assertRegex(self.texts("engine")[0],
                         r'(?s)db/billing", pool_timeout=7.*sim\.postgres\.Store\(\)')

    def test_a_trial_keeps_the_draft_with_an_unused_argument(self):
        self.assertIn('sim.Unused("reporter")', self.init("watching").read_text())
        self.assertRegex(self.done.stdout, r"n\d leads")

    def test_a_store_behind_an_interface_is_not_taken_for_peers(self):
        for part in "sim.apiserver.Store()", "backend=api.Api()", "lambda: owner.task is not None":
            self.assertIn(part, self.texts("hidden")[0])
        (self.folder / "hidden/api.py").write_text("class Api: pass")
        self.assertRegex(self.texts("hidden")[0], r"(?s)sim\.keys\.Store.*def put_lease")

    def test_a_long_lease_gets_a_coarse_tick_and_a_guess(self):
        for ttl, wait, part in ((600, 1, 'exact waits need 1s\n    tick="10s"'),
                                (1800, 1, 'exact waits need 1s\n    tick="30s"'),
                                (600, 25, 'its lease\n    tick="25s"'),
                                (601, 1, ""), (180, 1, "")):
            with self.subTest(ttl=ttl, wait=wait):
                (self.folder / "unguarded/job.py").write_text(f"""import time, redis
TTL = {ttl}
while True:
    is_leader = redis.Redis().set("job", "me", nx=True, ex=TTL)
    time.sleep({wait})""")
                text = self.texts("unguarded")[0]
                self.assertIn(part, text)
                self.assertEqual("tick=" in text, bool(part))
                self.assertEqual("round_up=True" in text, "exact waits" in part)
        self.change("operator/controller.py", "4, 2, 1", "600, 400, 2")
        self.assertIn('tick="8s"', self.texts("operator")[0])

    def test_a_draft_catches_only_errors_that_the_client_has(self):
        (self.folder / "deleting/elector.py").write_text("""
class Elector:
    def acquire(self): return connect().create_namespaced_lease("default", {})""")
        self.assertIn("except (kubernetes.client.rest.ApiException,", self.texts("deleting")[0])
        self.change("deleting/elector.py", 'create_namespaced_lease("default"',
                    'put("/apis/coordination.k8s.io/v1/namespaces/default/leases"')
        self.assertNotIn("import kubernetes", self.texts("deleting")[0])

    def test_a_trial_does_not_confirm_that_every_node_starts_the_election(self):
        self.change("watching/elector.py", "import etcd", "import etcd\ndef work(one): one.run()")
        for code, is_guess in (("if may(): Thread(target=work, args=[elector]).start()", True),
                               ("if not may(): return\n    elector.run(); work(elector)", True),
                               ("if may(): elector.run()\n    work(elector)", False)):
            (self.folder / "watching/app.py").write_text(
                f"from elector import Elector, work\ndef serve(elector: Elector):\n    {code}")
            text = json.loads(self.draft("watching").stdout)["drafts"][0]["confirmed"]
            self.assertEqual("every node calls run, although app.py:3" in text, is_guess, text)

    def test_a_service_with_several_backends_gets_no_confident_nonsense(self):
        answer = json.loads(self.draft("backends").stdout)
        shapes = [(one["name"], one["shape"]) for one in answer["candidates"]]
        self.assertEqual(shapes[0][0], "warden.Warden")
        self.assertIn(("cloud.Cloud", "a client of Kubernetes"), shapes[:6])
        self.assertIn(("tree.Tree", "a client of etcd"), shapes[:6])
        text = answer["drafts"][0]["confirmed"]
        for part in ("owner = service.Service()", "run=owner.run,", "guess (view)",
                     "lets self.backend.acquire_leader (warden.py:"):
            self.assertIn(part, text)
        text = self.texts("backends", "Warden.run_round")[0]
        for part in "although base.py:20 calls it in a loop", "count_rows plays no part":
            self.assertIn(part, text)
        for name, part in ("Cloud", "sim.apiserver.Store()"), ("Tree", "sim.etcd.Store()"):
            self.assertIn(part, text := self.texts("backends", name)[0])
            self.assertNotRegex(text, "LEADER|SERVICE_HOST")

    def test_init_counts_the_candidates_that_it_does_not_list(self):
        tree = (self.folder / "backends/tree.py").read_text()
        for k in range(5):
            (self.folder / f"backends/tree{k}.py").write_text(tree)
        self.init("backends", "--dry-run")
        expect(self.done, 0, "and 3 more")

    def test_a_log_that_is_left_out_is_named(self):
        self.change("states/server.py", "= [], 0", "= [], 0\n        self.snapshot = None")
        self.assertRegex(self.texts("states")[0], r'log is not checked(?![\s\S]*"log":)')

    def test_an_early_release_shows_after_a_signal(self):
        # The same proof shows that the state has the total of a sum that waits.
        take = 'self.backend.try_acquire("job", self.identity, self.ttl)'
        self.change("interface/elector.py", take, f"sum({take} for _ in range(2)) == 1")
        check = ["check", "--python", self.init("interface", "--dry-run"), "--threads", 1,
                 "--property", "single_leader", *sets(max_signals=1, max_delay=0, max_failures=0)]
        expect(done := run(*check), 0)
        self.assertNotIn("the state is complete only if", done.stdout)
        self.change("interface/elector.py", "self.on_lost()\n", "pass\n")
        expect(run(*check), 1, "VIOLATED: single_leader", "SIGTERM")

    def test_a_draft_counts_the_callbacks_as_well_as_the_flag(self):
        check = ["check", "--python", self.init("flagged", "--dry-run"), "--threads", 1,
                 "--property", "single_leader", *sets(max_delay=0, max_failures=2)]
        expect(run(*check), 0)
        mended = (self.folder / "flagged/elector.py").read_text()
        for slip in "self.on_lost()  # error", "self.is_leader = False\n" + " " * 16 + "self.on_":
            self.change("flagged/elector.py", slip, "self.on_" if "\n" in slip else "pass")
            expect(run(*check), 1, "VIOLATED: single_leader")
            (self.folder / "flagged/elector.py").write_text(mended)
        self.change("flagged/elector.py", ", on_elected, on_lost):", "):")
        self.change("flagged/elector.py", "self.on_elected, self.on_lost = on_elected, on_lost", "")
        self.change("flagged/elector.py", "    def run",
                    "    def on_elected(self): pass\n    def on_lost(self): pass\n    def run")
        self.assertRegex(self.texts("flagged")[0], r"(?s)set_by\(.*node.is_leader or leading")

    def check_interface(self, change):
        adapter = self.init("interface", "--dry-run")
        self.change(adapter, *change)
        done = run("check", "--python", adapter, "--threads", 1, *sets(max_delay=0))
        adapter.unlink()
        return done

    def test_a_drafted_store_raises_the_projects_own_errors(self):
        for old, new in [
                ("class Backend", "class StoreError(Exception): pass\n"
                                  "class LeaseLost(StoreError): pass\nclass Backend"),
                ("bool: ...\n    def release", "None: ...\n    def release"),
                ("and self.backend.renew", "and not self.backend.renew"),
                ("    def run(self, stop_event):\n", """    def run(self, stop_event):
        while True:
            try: return self.turn(stop_event)
            except StoreError: self.on_lost()
    def turn(self, stop_event):\n""")]:
            self.change("interface/elector.py", old, new)
        expect(self.check_interface(("raise elector.LeaseLost",) * 2), 0)
        self.change("interface/elector.py", "except StoreError", "except Exception")
        for typo in sample(2, [("compare_and_set", "compare_and_sett"),
                               ("def renew", "def renwe")]):
            expect(self.check_interface(typo), 65, "the adapter fails at", "your code catches")

    def test_an_id_that_all_replicas_share_stays_in_the_draft(self):
        (self.folder / "interface/app.py").write_text(
            'import elector\ndef make(b): return elector.Elector(b, "cron", print, print)')
        self.assertIn('identity=\\"cron\\"', self.draft("interface").stdout)
        self.change("interface/app.py", "cron", "node-1")
        self.assertIn("identity=host.name", self.draft("interface").stdout)

    @only_with_all
    def test_a_client_of_etcd_that_ignores_its_loss_is_not_green(self):
        words = ["simulate", "--python", self.init("watching"), "--threads", 1, "--seed", 1,
                 "--walks", 12, "--servers", 2, *sets(max_delay=0, max_pause=0, max_drift=0)]
        expect(run(*words), 2, "met no violation")
        self.change("watching/elector.py", "self.is_leader = False  # lost", "pass")
        expect(done := run(*words), 1)
        self.assertRegex(done.stdout, r"VIOLATED: single_leader|two nodes lead")

    def test_a_core_that_votes_twice_is_not_green(self):
        self.change("core/raft.py", "self.vote is None", "self.role is Role.FOLLOWER")
        expect(run("check", "--python", self.init("core", "--dry-run"), "--threads", 1,
                   "--max-term", 1, "--property", "vote_once"), 1, "VIOLATED: vote_once")

    @only_with_all
    def test_the_view_shows_a_commit_that_no_peer_has(self):
        expect(run("simulate", "--python", self.init("parsed", "--dry-run"), "--threads", 1,
                   "--seed", 1, "--max-term", 2, *sets(max_entries=1),
                   "--property", "leader_completeness"),
               1, "VIOLATED: leader_completeness")

    def test_a_command_of_django_gets_a_shared_cache(self):
        # That backend needs Django 4, which Debian lacks, so there is no trial.
        self.assertRegex(text := self.draft("cached").stdout,
                         r"backends\.redis\.RedisCache.*call_command\(node\).*sim\.redis\.Store")
        self.assertRegex(text, "CACHE_URL = 'redis:.*may_exit=True")

    def test_the_nodes_are_read_from_each_format_of_a_configuration(self):
        sys.path.append(str(ROOT / "adapters/python/sim"))
        self.addCleanup(sys.path.pop)
        from draft.deployment import table_in
        for row in ("N hN 800N", "N = hN:800N", '"N": ["hN", 800N],', '"N": "http://hN:800N",',
                    "- id: N\n  host: hN\n  port: 800N", "[N]\nip = hN\nport = 800N", "N,hN,800N"):
            table = table_in(self.folder, "\n".join(row.replace("N", one) for one in "123"))
            self.assertEqual((table.ids[2], table.hosts[2], table.ports[2]), ("3", "h3", "8003"))
        self.assertIsNone(table_in(self.folder, "timeout 1500\nretry 2000\nlimit 4096"))

    def test_a_draft_follows_the_code_that_reads_its_inputs(self):
        for name, old, new, part in (
                ("parsed/main.py", "json.loads(args.peers)", 'args.peers.split(";")', '";".join('),
                ("parsed/main.py", '"--peers"', '"--join"', "] if host.number else [])"),
                ("parsed/main.py", '"--join"', '"--node-address", action="append", x="--node-port"',
                 '*(f"--node-address={one}"'),
                ("restarted/elector.py", "import redis", "import redis, pottery, prometheus_client",
                 "one_import=True"),
                ("restarted/elector.py", 'redis.Redis().set(name, "me", nx=True, ex=3)',
                 "pottery.Redlock(key=name).acquire()", "sim.redis.Store()")):
            self.change(name, old, new)
            self.assertIn(part, "".join(self.texts(name.partition("/")[0])))

    def test_the_user_can_name_a_factory_or_a_method(self):
        for name, part in ("make_guard", "node = web.make_guard()"), ("Guard.loop", "node.loop()"):
            answer = json.loads(self.draft("settings", name).stdout)
            self.assertEqual(answer["path"], "settings/src/scrutineer_adapter.py")
            self.assertIn(part, answer["drafts"][0]["text"])
        self.assertIn("accepted: shop.guard.Guard", self.draft("settings", "Gaurd").stderr)

    def test_a_draft_reads_pydantics_settings_and_copies_no_password(self):
        (self.folder / "settings/.env.example").write_text("SHOP_PASSWORD=hunter2\n")
        (self.folder / "settings/src/shop/config.py").write_text("""
from pydantic_settings import BaseSettings
class Settings(BaseSettings):
    model_config = {"env_prefix": "SHOP_"}
    password: str
    backend: str = "file"
    prefix: str = "store"
    ttl: int = Field(default=30)
settings = Settings()""")
        text = json.loads(self.draft("settings").stdout)["drafts"][0]["text"]
        for part in '["SHOP_BACKEND"] = "redis"', '["SHOP_PASSWORD"] = "unused"', 'tick="10s"':
            self.assertIn(part, text)

    def test_what_cannot_be_drafted_is_named(self):
        (self.folder / "empty").mkdir()
        self.assertIn("no election was found in empty", self.draft("empty").stderr)
        self.change("core/raft.py", "class Core:", "class Core")
        self.assertIn("core/raft.py is not valid Python", self.draft("core").stderr)
        self.change("interface/elector.py", "renew", "frobnicate")
        self.assertRegex(self.draft("interface").stdout, r"sim\.fill_in\S+what frobnicate does")


if __name__ == "__main__":
    unittest.main()
