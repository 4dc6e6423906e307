"""Clients of net/rpc and gRPC whose connections break, in the election of connections/."""
import subprocess
import unittest

from running import HERE, expect, folder_of, run, sets

PROGRAM = ["--go", HERE / "connections"]
# Each case has the property that it violates, and a part of the report.
MISTAKES = {
    "rpc dials once": ("recovers", "gets rpc.ErrShutdown"),
    "jsonrpc dials once": ("recovers", "gets rpc.ErrShutdown"),
    "shut down means left": ("election_safety", "leader"),
    "blocking dial": ("recovers", "waits for the reply to Connect"),
    "failure means left": ("election_safety", "leader")}


def simulate(*words: object, **variables: str) -> "subprocess.CompletedProcess[str]":
    return run("simulate", *PROGRAM, "--threads", 1, "--seed", 1, *words, **variables)


class Connections(unittest.TestCase):
    def test_a_simulation_finds_each_mistake_and_its_trace_replays(self) -> None:
        trace = folder_of(self) / "trace.json"
        for case, (violated, part) in MISTAKES.items():
            with self.subTest(case):
                done = simulate("--walks", 200, "--property", violated, "--trace", trace, CASE=case)
                expect(done, 1, "VIOLATED: " + violated.replace("recovers", "no recovery"), part)
                expect(run("replay", trace, *PROGRAM, CASE=case), 0)

    def test_a_crash_of_the_peer_breaks_an_idle_connection(self) -> None:
        words = ["--walks", 200, "--property", "election_safety",
                 *sets(network="fifo", max_cuts=0, max_dial_failures=0)]
        expect(simulate(*words, CASE="shut down means left"), 1, "crash")

    def test_each_mended_twin_recovers(self) -> None:
        for case in MISTAKES:
            with self.subTest(case):
                expect(simulate("--walks", 40, CASE=case, FIXED="1"), 2, "40 runs met no violation",
                       "a lost leader is replaced")

    def test_a_search_tells_the_twins_apart(self) -> None:
        for case, failures in ("shut down means left", 2), ("failure means left", 0):
            words = ["check", *PROGRAM, "--threads", 1, "--servers", 2, "--max-term", 1,
                     *sets(max_dial_failures=failures)]
            with self.subTest(case):
                expect(run(*words, CASE=case), 1, "VIOLATED: election_safety")
                expect(run(*words, CASE=case, FIXED="1"), 0, "witnessed: leader_elected")

    def test_a_search_follows_a_blocking_dial(self) -> None:
        expect(run("check", *PROGRAM, "--threads", 1, "--servers", 2, "--max-term", 1,
                   CASE="blocking dial"), 0, "witnessed: leader_elected")


if __name__ == "__main__":
    unittest.main()
