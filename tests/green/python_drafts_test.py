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
    "settings": ["seconds=config.settings.ttl", "await node.stop()", 'lease="shop:billing"',
                 'tick="2s"', "lambda: node._on"],
    "library": ['name="leader"', "owner=host.name", "leading.put(node.renew())", "node.release()"],
    "tasks": ["await monitor.connect()", 'tick="5s"'],
    "script": ['"--worker-id", host.name', "sim.variables_of(cron.main)", 'tick="500ms"'],
    "operator": ["sim.this_host()", 'cleared_by(controller, "leave")', "sim.run_main(controller)"],
    "interface": ["store.compare_and_set(key, holder, holder, ttl)", "on_lost=leading.clear"],
    "functions": ['store.acquire_or_renew("leader", holder, ttl)', "sim.until_signal("],
    "datagrams": ["sim.instances_of(bully.Process)", "127.0.0.1:{7000 + number}"],
    "web": ["app=peer.application", "is_leader.is_set()", "http://{"],
    "unguarded": ['importlib.import_module("job")', 'lease="job"'],
    "parsed": ['"--peers", ",".join(', '.propose("x")', "sim.node_name(made[-1].voted_for",
               '"commit": made[-1].commit_index + 1'],
    "composed": ['["KIN"] = ["box2 box3", ', "['box1', 'box2', 'box3'][number]"],
    "restarted": ["run=owner.start", ".held_locks"],
    "watching": ["client=etcd.Client()", "sim.etcd.Store()"],
    "deleting": ["sim.apiserver.Store()"],
    "once": ["owner = mailer.Mailer(", "ttl=2", "nothing calls start again"],
    "states": ["state=roles.Follower()", '__name__ == "Candidate"', "log is not checked",
               "host.peers if message["],
}
TRIED_ONLY_WITH_ALL = (
    "interface", "watching",  # Other cases run these.
    "operator", "deleting")  # Their imports take seconds.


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
                           ("def mail(client): {}.acquire()", "nothing calls mail again")):
            (self.folder / "once/mailer.py").write_text(
                "import lock\n" + code.format("lock.LeaderLock(client, 'a', 'b1', 2)"))
            for text in self.texts("once"):
                self.assertIn(part, text)
        self.change("library/lock.py", "def acquire", "def start")
        self.assertIn("nothing calls start again", self.texts("library")[0])
        (self.folder / "once/mailer.py").unlink()
        self.assertIn("its own loop is not checked", self.texts("once")[0])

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

    def test_a_draft_catches_only_errors_that_the_client_has(self):
        (self.folder / "deleting/elector.py").write_text("""
class Elector:
    def acquire(self): return connect().create_namespaced_lease("default", {})""")
        self.assertIn("except (kubernetes.client.rest.ApiException,", self.texts("deleting")[0])
        self.change("deleting/elector.py", 'create_namespaced_lease("default"',
                    'put("/apis/coordination.k8s.io/v1/namespaces/default/leases"')
        self.assertNotIn("import kubernetes", self.texts("deleting", "Elector")[0])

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
        text = json.loads(self.draft("backends", "Warden").stdout)["drafts"][0]["confirmed"]
        for part in "owner = service.Service()", "run=owner.run,", "guess (view)", "sim.fill_in":
            self.assertIn(part, text)
        self.assertIn("although base.py:20 calls it in a loop",
                      self.texts("backends", "Warden.run_round")[0])
        self.assertIn("sim.etcd.Store()", text := self.texts("backends", "Tree")[0])
        self.assertNotIn("LEADER", text)

    def test_init_counts_the_candidates_that_it_does_not_list(self):
        tree = (self.folder / "backends/tree.py").read_text()
        for k in range(6):
            (self.folder / f"backends/tree{k}.py").write_text(tree)
        self.init("backends", "--dry-run")
        expect(self.done, 0, "and 3 more")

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

    def test_a_slip_in_a_drafted_store_is_refused_although_the_code_catches_it(self):
        self.change("interface/elector.py", "    def run(self, stop_event):\n", """\
    def run(self, stop_event):
        while True:
            try: return self.turn(stop_event)
            except Exception: self.on_lost()
    def turn(self, stop_event):\n""")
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

    @only_with_all
    def test_the_view_shows_a_commit_that_no_peer_has(self):
        expect(run("simulate", "--python", self.init("parsed", "--dry-run"), "--threads", 1,
                   "--seed", 1, "--max-term", 2, *sets(max_entries=1),
                   "--property", "leader_completeness"),
               1, "VIOLATED: leader_completeness")

    def test_a_draft_follows_the_code_that_reads_its_inputs(self):
        for name, old, new, part in (
                ("parsed/main.py", 'peers.split(",")', 'peers.split(";")', '";".join('),
                ("parsed/main.py", '"--peers"', '"--peer", action="append"', '*(f"--peer={one}"'),
                ("restarted/elector.py", "import redis", "import redis, prometheus_client",
                 "one_import=True")):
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
    prefix: str = "store"
    ttl: int = Field(default=30)
settings = Settings()""")
        text = json.loads(self.draft("settings").stdout)["drafts"][0]["text"]
        for part in '["SHOP_PASSWORD"] = "unused"', 'tick="10s"':
            self.assertIn(part, text)

    def test_a_core_that_its_caller_drives_is_left_to_the_user(self):
        (self.folder / "core.py").write_text("""
class Peer: pass
class Raft:
    def __init__(self, members: list[Peer], storage):
        self.members, self.term, self.is_leader = members, storage.load_term(), False
    def tick(self): self.term += 1
    def step(self, message): self.is_leader = message.term == self.term""")
        for part in ("the call that runs the election", "the list[Peer] for members",
                     "a value for storage", "code that lets the node send"):
            self.assertIn(f'sim.fill_in("{part}', self.texts("core.py")[0])

    def test_what_cannot_be_drafted_is_named(self):
        (self.folder / "empty").mkdir()
        self.assertIn("no election was found in empty", self.draft("empty").stderr)
        (self.folder / "empty/scrutineer_adapter.py").write_text(
            (HERE / "work/jobs.py").read_text())
        expect(run("init", "python", self.folder / "empty"), 0, "init only tries it", "leads")
        self.change("library/lock.py", "class Lease:", "class Lease")
        self.assertIn("library/lock.py is not valid Python", self.draft("library").stderr)
        self.change("interface/elector.py", "bool: ...\n    def rel", "None: ...\n    def rel")
        self.assertIn('fill_in("the error of renew', self.texts("interface")[0])
        self.change("interface/elector.py", "renew", "frobnicate")
        self.assertRegex(self.draft("interface").stdout, r"sim\.fill_in\S+what frobnicate does")


if __name__ == "__main__":
    unittest.main()
