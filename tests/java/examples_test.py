"""Runs the examples, and all that surrounds a finding."""
import json
import shutil
import textwrap
import unittest

from nodes import HERE
from running import ROOT, expect, folder_of, only_with_all, result_of, run, sets

INCIDENT = ROOT / "examples/java/incident"
ATOMIX = ["--java", ROOT / "examples/java/atomix"]
ERASED_VOTE = "RaftContext.java:387"


def line_of(text):
    lines = (INCIDENT / "Node.java").read_text().splitlines()
    return f"Node.java:{next(k for k, line in enumerate(lines, 1) if text in line)}"


class Http(unittest.TestCase):
    def test_the_lines_of_the_manual_connect_a_class_with_an_http_client(self):
        page = (ROOT / "docs/adapters.md").read_text()
        lines = page.split("### A transport without")[1].split("```")[1].removeprefix("java\n")
        self.assertIn(textwrap.indent(lines, "    "),
                      (HERE / "http/ScrutineerAdapter.java").read_text())
        expect(run("check", "--java", HERE / "http", "--search", "cover", "--max-term", 1), 0,
               "witnessed: leader_elected")


class Operations(unittest.TestCase):
    CHAIN = ["--java", HERE / "chain"]

    def test_a_lasting_order_of_threads_shows_a_livelock(self):
        words = ["simulate", *self.CHAIN, "--property", "recovers", "--seed", 1, "--walks", 80,
                 *sets(lasting_cuts="false")]
        expect(run(*words), 1, "always runs before its waker", "0 leaders took office")
        expect(run(*words, *sets(fixed="true")), 0, "SAMPLED")

    def test_a_failed_stop_is_quoted(self):
        expect(run("simulate", *self.CHAIN, "--property", "recovers", "--seed", 1, "--walks", 200,
                   *sets(fixed="true", stop_fails="true")), 1,
               "Its stop has failed: java.lang.IllegalStateException: the log is closed")

    def test_a_search_calls_an_operation(self):
        expect(run("check", *self.CHAIN, "--servers", 2, "--property", "term_monotonic",
                   *sets(resigns="true", max_operations=1)), 1, "an operator calls resign")


class Incident(unittest.TestCase):
    def test_its_suite_passes(self):
        expect(run("suite", INCIDENT / "suite.toml"), 0)

    def test_a_finding_has_its_line_and_replays_until_the_code_is_mended(self):
        folder = folder_of(self)
        shutil.copytree(INCIDENT, folder / "code")
        java = ["--java", "code"]
        expect(run("check", *java, "--max-term", 1, "--trace", "found.json", cwd=folder), 1,
               line_of("the incident's bug") + ": step 2, n2 in Node.startElection")
        expect(run("replay", "found.json", *java, cwd=folder), 0)
        expect(run("check", *java, "--max-term", 1, *sets(fixed="true"), cwd=folder), 0,
               line_of("the incident's bug") + ", a branch of Node.startElection")
        source = folder / "code/Node.java"
        source.write_text(source.read_text().replace("if (!waitsForVotes)", "if (false)"))
        expect(run("replay", "found.json", *java, cwd=folder), 1)

    @only_with_all
    def test_a_sweep_offers_no_debugger(self):
        done = run("sweep", "--java", INCIDENT, "--no-recovery", calls="2k")
        expect(done, 1, "see also show --full; sweep")

    def test_a_simulation_is_the_same_for_any_number_of_threads(self):
        words = ["simulate", "--java", INCIDENT, *sets(fixed="true"), "--walks", 12, "--seed", 1]
        reports = [run(*words, "--threads", threads) for threads in (1, 2)]
        for report in reports:
            expect(report, 2, "12 runs met no violation", "a lost leader is replaced")
        lines = [[line for line in one.stdout.splitlines() if line.startswith(("simul", "failo"))]
                 for one in reports]
        self.assertEqual(len(lines[0]), 2)
        self.assertEqual(*lines)

    @only_with_all
    def test_a_search_is_the_same_without_undo(self):
        for undo in ("true", "false"):
            result = result_of("check", "--java", INCIDENT, "--search", "cover", "--max-term", 1,
                               *sets(fixed="true", undo=undo))
            self.assertEqual(result["verdict"], "holds", json.dumps(result))

    @only_with_all
    def test_recovery_sees_a_timer_that_stops(self):
        folder = folder_of(self) / "code"
        shutil.copytree(INCIDENT, folder)
        words = ["check", "--java", folder, "--property", "recovers", "--situations", 30,
                 *sets(fixed="true")]
        expect(run(*words), 0, "sampled")
        source = folder / "Node.java"
        source.write_text(source.read_text().replace(
            "> deadline", "> deadline && role != Role.CANDIDATE"))
        expect(run(*words), 1, "VIOLATED: no recovery")


class Clients(unittest.TestCase):
    def test_a_stale_read_is_found(self):
        words = ["check", "--java", HERE / "register", "--servers", 2, "--property", "linearizable",
                 *sets(network="rpc")]
        expect(run(*words), 0, "HOLDS")
        expect(run(*words, *sets(cache="true")), 1, "VIOLATED: linearizable")


class Atomix(unittest.TestCase):
    def test_a_simulation_finds_the_erased_vote(self):
        expect(run("simulate", *ATOMIX, "--property", "vote_once", "--seed", 1, "--threads", 1,
                   *sets(max_write_failures=0)), 1, "VIOLATED: vote_once", ERASED_VOTE)

    @only_with_all
    def test_a_sweep_finds_it_and_two_leaders(self):
        expect(run("sweep", *ATOMIX, "--time-limit", "3m"), 1, "VIOLATED: election_safety",
               ERASED_VOTE)

    @only_with_all
    def test_two_leaders_follow_from_it(self):
        expect(run("check", *ATOMIX, "--search", "cover", "--max-term", 1, "--property",
                   "election_safety"), 1, "voted twice in term 1", "erased its vote", ERASED_VOTE)


if __name__ == "__main__":
    unittest.main()
