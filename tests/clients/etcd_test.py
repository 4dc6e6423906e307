"""etcd's clientv3: the example, users' mistakes, refusals, and the comparison with a real etcd."""
import functools
import subprocess
import unittest

import etcd_calls
import etcd_cuts
from client_project import Project
from running import ROOT, expect, only_with_all, run, sets

PROJECT = Project("etcd")
RECOVERS = "--property", "recovers", "--situations", "100"
ONLY_OVERLAP = "--property", "single_session_leader", "--property", "fencing"
# The example's leader does this instead of waiting for the end of its session.
MISTAKES = {"deaf": "<-ctx.Done()", "resigned": "_ = election.Resign(ctx); <-session.Done()",
            "revoked": "_ = session.Close(); time.Sleep(time.Second)"}

# Before 3.5, the client was part of one large module, and needed an old gRPC.
OLD = {"3.3": ("github.com/coreos/etcd", "v3.3.10+incompatible", "v1.20.1"),
       "3.4": ("go.etcd.io/etcd", "v0.5.0-alpha.5.0.20200824191128-ae9734ed278b", "v1.29.1")}
OLD_FOLDERS = {"client/v3": "clientv3", "api/v3/etcdserverpb": "etcdserver/etcdserverpb",
               "api/v3/mvccpb": "mvcc/mvccpb", "api/v3/v3rpc": "etcdserver/api/v3rpc"}
# Version 3.3 lacks these names, so both sides of the comparison use others of the same type.
OLD_NAMES = {"TryLock": "Unlock", "RequestProgress": "Sync", "WithFragment": "WithPrevKV",
             "ErrLocked": "ErrElectionNoLeader", "ErrLeaderChanged": "ErrNoLeader"}
# After Close, a `select` in version 3.3 picks one of these two errors at random.
CLOSED_BY_CHANCE = {"closed context canceled\n": "closed rpc error: code = Canceled desc = grpc: "
                    "the client connection is closing\n"}


def use_old_client(module: str, version: str, grpc: str) -> None:
    (PROJECT.folder / "go.mod").write_text(
        f"module cases\n\ngo 1.22\n\nrequire (\n{module} {version}\n"
        f"google.golang.org/grpc {grpc}\ngithub.com/gogo/protobuf v1.2.1\n)\n")
    for file in PROJECT.folder.glob("*.go"):
        text = file.read_text()
        for new, old in OLD_FOLDERS.items():
            text = text.replace(f"go.etcd.io/etcd/{new}", f"{module}/{old}")
        for new, old in OLD_NAMES.items():
            text = text.replace(f".{new}", f".{old}")
        file.write_text(text)
    PROJECT.go("list", "-mod=mod", "-deps", ".")


def take_cases(version):
    PROJECT.take(PROJECT.cases)
    if version in OLD:
        use_old_client(*OLD[version])
    elif version:
        modules = "client", "client/pkg", "api"
        PROJECT.go("get", *(f"go.etcd.io/etcd/{one}/v3@{version}" for one in modules))
        PROJECT.go("list", "-mod=mod", ".")


@functools.cache
def cases(version=""):
    """Returns the built program, with the example's version of the client or with another."""
    take_cases(version)
    return PROJECT.program(*sets(case="stale"))


def whole_cases(version=""):
    """Returns the build of the same program that runs the client whole."""
    take_cases(version)
    return subprocess.run([ROOT / "tests/go/rewriter.sh", "sockets", PROJECT.folder], text=True,
                          stdout=subprocess.PIPE, check=True).stdout.strip()


def check(case, *words, **settings):
    return run("check", "--go", PROJECT.folder, *words, *sets(case=case, **settings))


class Example(unittest.TestCase):
    def setUp(self):
        PROJECT.take(PROJECT.example)

    def test_the_suite(self):
        # The two searches for fencing take a minute. The next test samples them instead.
        PROJECT.expect_suite({"two-leaders": 1, "recovery": 1})

    def test_only_a_write_without_a_guard_lands_late(self):
        for guarded, status, text in ("false", 1, "VIOLATED: fencing"), ("true", 2, "no violation"):
            expect(run("hunt", "--go", PROJECT.folder, "--property", "fencing",
                       *sets(guarded=guarded, max_pause="any", max_delay=0, max_failures=0,
                             directed_runs=300)), status, text)

    def test_directed_runs_outlast_a_long_session_although_leaders_resign(self):
        expect(run("hunt", "--go", PROJECT.folder, "--property", "single_leader",
                   *sets(ttl=30, max_delay=0, directed_runs=100)), 1, "VIOLATED: single_leader")

    def test_the_overlap_by_design_says_so_and_a_revoked_session_is_not_accepted(self):
        bounds = sets(max_pause="any", max_delay=0, max_failures=0)
        expect(run("check", "--go", PROJECT.folder, "--property", "single_leader", *bounds), 1,
               "overlap by design", " ".join(ONLY_OVERLAP), "> time.Sleep(500", "n1_ttl 0 s")
        self.make_mistake("revoked")
        done = run("check", "--go", PROJECT.folder, *ONLY_OVERLAP, *bounds)
        expect(done, 1, "VIOLATED: single_session_leader", "on Revoke", "still led")
        self.assertNotIn("by design", done.stdout)

    def test_a_session_that_is_revoked_in_its_last_tick_is_not_accepted(self):
        self.edit_worker("<-session.Done()", "session.Orphan(); time.Sleep(time.Second); "
                         "_ = session.Close(); time.Sleep(time.Second)")
        expect(run("check", "--go", PROJECT.folder, "--property", "single_session_leader",
                   *sets(max_delay=0, max_failures=0)), 1, "on Revoke", "still led")

    def test_a_worker_that_leads_before_it_has_won_is_not_accepted(self):
        self.edit_worker("election := ", "w.leads.Store(true); election := ")
        expect(run("check", "--go", PROJECT.folder, "--property", "single_session_leader",
                   *sets(max_delay=0, max_failures=0)), 1, "VIOLATED: single_session_leader")

    def test_a_worker_that_leads_only_without_a_session_does_not_pass(self):
        self.edit_worker("w.leads.Store(true)", "_ = session.Close(); w.leads.Store(true)")
        expect(run("check", "--go", PROJECT.folder, "--property", "single_session_leader",
                   *sets(max_delay=0, max_failures=0)), 3,
               "no reachable state in which a node leads while it has a session")

    def make_mistake(self, name):
        self.edit_worker("<-session.Done()", MISTAKES[name])

    def edit_worker(self, old, new):
        text = (PROJECT.example / "worker.go").read_text()
        self.assertIn(old, text)
        (PROJECT.folder / "worker.go").write_text(text.replace(old, new))

    @only_with_all
    def test_the_gate_that_accepts_the_overlap_fails_for_each_other_one(self):
        gate = PROJECT.folder / "gate.toml"
        done = run("sweep", "--go", PROJECT.folder, *ONLY_OVERLAP, "--write-suite", gate,
                   calls="300k")
        expect(done, 0, "checks these bounds")
        expect(run("suite", gate, "--strict"), 0)
        for name in MISTAKES:
            with self.subTest(name):
                self.make_mistake(name)
                expect(run("suite", gate), 3)

    def test_the_whole_client_meets_the_same_mistakes(self):
        words = ("simulate", "--go", PROJECT.folder, *ONLY_OVERLAP, *RECOVERS[:2], "--seed", 1,
                 "--walks", 200)
        expect(run(*words, *sets(max_pause="any")), 2, "met no violation")
        expect(run(*words, *sets(max_pause="any", guarded="false")), 1, "VIOLATED: fencing")
        self.make_mistake("revoked")
        expect(run(*words), 1, "VIOLATED: single_session_leader", "LeaseRevoke")

    def test_the_draft_elects_a_leader(self):
        expect(PROJECT.draft(), 0, "a client of etcd", " leads a")

    @only_with_all
    def test_an_adapter_without_the_store_is_told_so(self):
        expect(PROJECT.check_with_adapter("sim.UseEtcd", "// sim.UseEtcd"),
               65, "worker.go:", "call sim.UseEtcd(")


@only_with_all
class Cases(unittest.TestCase):
    def setUp(self):
        take_cases("")

    def test_each_election_holds_and_its_mistake_does_not(self):
        for case, step, settings in (
                ("resign", "Txn", {"max_failures": 0}),
                ("try_lock", "a call fails", {}),
                ("require_leader", "etcd has no leader", {}),
                ("follow", "revision is too old", {}),
                ("follow_by_leader", "etcd has no leader", {}),
                ("take_over", "several revisions", {"max_failures": 0, "watch_interval": "500ms"})):
            with self.subTest(case):
                settings = {"max_delay": 0, "max_failures": 1, **settings}
                expect(check(case, **settings), 0, "HOLDS")
                expect(check(case, errs="true", **settings), 1, "VIOLATED: single_leader", step)

    def test_a_read_may_hear_that_the_leader_has_changed(self):
        failing = functools.partial(check, "leader_changed", "--full", max_delay=0, max_failures=1)
        expect(failing(store_errors="true"), 0, "HOLDS")
        expect(failing(errs="true"), 0, "HOLDS")
        expect(failing(store_errors="true", errs="true"), 1, "etcdserver: leader changed")

    def test_an_event_may_come_late_although_calls_are_quick(self):
        expect(check("take_over", max_delay=0, max_failures=0), 1, "VIOLATED: single_leader")

    def test_the_librarys_own_deadline_ends_a_session(self):
        for ticks, status in (5, 3), (6, 0):  # a ttl of 2 s, and a second until it looks
            expect(check("cut_off", "--property", "no_panic", "--reaches", 'a.role == "leader"',
                         servers=1, max_delay=0, max_ticks=ticks), status)

    def test_races_and_crashes_run(self):
        for bound in "max_preemptions", "max_crashes":
            expect(check("resign", max_delay=0, max_failures=0, **{bound: 1}), 0, "HOLDS")

    def test_a_report_says_what_was_cut(self):
        for case, text in (("puts", "max_term"), ("grants", "max_term"),
                           ("stale", "a serializable read is never stale")):
            with self.subTest(case):
                done = check(case, "--property", "no_panic", max_failures=0)
                self.assertRegex(" ".join(done.stdout.split()), f"remarks? .*{text}.* HOLDS")

    def test_recovery(self):
        expect(check("gives_up", *RECOVERS), 0, "recovered from 100 situations")
        for case in "gives_up", "no_lease", "gap":
            with self.subTest(case):
                expect(check(case, *RECOVERS[:2], errs="true"), 1, "VIOLATED: no recovery")

    def test_what_is_not_played_is_refused(self):
        for case, method in {"members": "MemberList", "status": "Status", "users": "UserList",
                             "compact": "Compact", "progress": "RequestProgress"}.items():
            with self.subTest(case):
                expect(check(case), 65, "mistakes.go:", f"{method} is not supported", "sim.Replace")
        expect(check("stamp"), 65, "mistakes.go:", "a timestamp goes to the store")


@only_with_all
class RealServer(unittest.TestCase):
    def test_each_version_of_the_client_gets_its_answers_from_our_store(self):
        PROJECT.take(PROJECT.cases)
        PROJECT.go("build", "-buildvcs=false", "-o", "plain")
        real = [etcd_calls.real(PROJECT.folder / "plain", seed) for seed in range(9)]
        for text in ("event DELETE", "event PUT", "duplicate key", "future revision",
                     "lease not found", "key not found", "after the expiry"):
            self.assertIn(text, str(real))
        errors = etcd_calls.real_errors(PROJECT.folder / "plain")
        self.assertIn("read: rpctypes.EtcdError etcdserver: leader changed", errors)
        for version, seeds in ("", len(real)), ("v3.6.18", 2), ("v3.5.21", 2):
            self.assertLess(errors, etcd_calls.played_errors(cases(version)))
            for seed in range(seeds):
                with self.subTest(version=version, seed=seed):
                    self.assertEqual(real[seed], etcd_calls.played(cases(version), seed))

    def test_a_client_with_an_old_import_path_gets_the_same_answers(self):
        for version in OLD:
            with self.subTest(version):
                program = cases(version)
                PROJECT.go("build", "-buildvcs=false", "-o", "plain")
                for seed in 0, 1:
                    real = etcd_calls.real(PROJECT.folder / "plain", seed)
                    if version == "3.3":
                        real = [CLOSED_BY_CHANCE.get(line, line) for line in real]
                    self.assertEqual(real, etcd_calls.played(program, seed))
                words = "check", "--go", PROJECT.folder, *sets(max_delay=0, max_failures=0)
                expect(run(*words, *sets(case="resign")), 0, "HOLDS")
                expect(run(*words, *sets(case="resign", errs="true")), 1, "single_leader")
                expect(run(*words, *sets(case="members")), 65, "MemberList is not supported")


class WholeClient(unittest.TestCase):
    def compare(self, version, seeds):
        program = whole_cases(version)
        PROJECT.go("build", "-buildvcs=false", "-o", "plain")
        for seed in seeds:
            with self.subTest(version=version, seed=seed):
                real, ours = ([CLOSED_BY_CHANCE.get(line, line) for line in lines] for lines in (
                    etcd_calls.real(PROJECT.folder / "plain", seed),
                    etcd_calls.played_whole(program, seed)))
                self.assertEqual(real, ours)
        return program

    def test_it_gets_the_answers_of_a_real_etcd_and_is_cut_off_in_the_same_way(self):
        program = self.compare("", [1])
        real = etcd_cuts.real(str(PROJECT.folder / "plain"))
        for ours, wanted in zip(etcd_cuts.played(program), real):
            self.assertTrue(etcd_cuts.TTL_S <= ours <= etcd_cuts.TTL_S + 1.1, ours)
            self.assertAlmostEqual(ours, wanted, delta=2)

    @only_with_all
    def test_each_version_gets_the_same_answers(self):
        for version in "", "v3.6.18", "v3.5.21", *OLD:
            self.compare(version, [0, 2])


if __name__ == "__main__":
    unittest.main()
