"""A view in the middle of a change, and a term that no peer has heard of, are not findings.

The election in halves/ exists in Go and Python, and tests/java has it too. Its setting `store` says
how a node saves: under one lock (plain), under two (nested), or in another thread (worker). The
tables explain its setting `order`.
"""
import functools
import subprocess
import unittest

from running import HERE, ROOT, RUNS_ALL, expect, python, run, sets

TWO_LEADERS, FORGETS = "election_safety", "term_monotonic"
RACE, CRASH = {"max_preemptions": 1}, {"max_crashes": 1}
# Each row has an order, a store, and the faults of a search.
CORRECT = [
    ("owner", "plain", RACE),  # The one thread that owns the node sets the term, then the role.
    ("owner", "nested", RACE),
    ("owner", "worker", RACE),
    ("one_lock", "nested", RACE),  # One lock covers both assignments.
    ("vote_last", "nested", RACE),  # The vote of the old term is cleared last.
    ("acks", "nested", RACE),  # Meanwhile, the handler acknowledges the message.
    ("lazy", "plain", CRASH),  # A node sends, enters a term, and saves it before it sends again.
    ("role_first", "plain", RACE | CRASH)]
# These rows add the violated property.
WRONG = [
    ("two_locks", "plain", RACE, TWO_LEADERS),  # Other threads can see the stale leader.
    ("sends", "worker", RACE, TWO_LEADERS),  # The stale leader sends a heartbeat of the new term.
    ("beats", "worker", RACE, TWO_LEADERS),  # Another thread does that.
    ("sleeps", "plain", RACE, TWO_LEADERS),  # It waits for a timer before it steps down.
    ("stays", "worker", {}, TWO_LEADERS),  # It steps down only at a later message.
    ("tells_first", "plain", CRASH, FORGETS),  # A node sends a term before it enters it.
    ("unsaved", "plain", CRASH, FORGETS)]  # It sends a term that it has not saved.


class Cases:
    """A subclass has `code`, which returns the options that name its program."""

    # Without `test --all`, only these orders are searched and simulated, with this store if any.
    searched = {"lazy", "tells_first"}
    simulated = {"owner worker", "acks", "sends"}
    searches_races = True

    def rows(self, table, chosen):
        return [row for row in table if RUNS_ALL or chosen & {row[0], f"{row[0]} {row[1]}"}]

    def searched_rows(self, table):
        return [row for row in self.rows(table, self.searched)
                if self.searches_races or "max_preemptions" not in row[2]]

    def search(self, order, store, faults, *words):
        return run("check", *self.code(), "--threads", 1, "--search", "cover", *words,
                   *sets(order=order, store=store, servers=2, max_term=2, network="rpc", **faults))

    def simulate(self, order, store, walks, *words):
        """A worker that dies of a failed write would leave its node half-updated for good."""
        return run("simulate", *self.code(), "--threads", 1, "--seed", 1, "--walks", walks, *words,
                   *sets(order=order, store=store, max_write_failures=0))

    def test_a_search_passes_correct_code(self):
        for order, store, faults in self.searched_rows(CORRECT):
            with self.subTest(order=order, store=store):
                expect(self.search(order, store, faults), 0)

    def test_a_search_finds_the_real_bugs(self):
        for order, store, faults, name in self.searched_rows(WRONG):
            with self.subTest(order):
                expect(self.search(order, store, faults, "--property", name), 1,
                       f"VIOLATED: {name}")

    def test_a_simulation_passes_correct_code(self):
        for order, store, _ in self.rows(CORRECT, self.simulated):
            with self.subTest(order=order, store=store):
                expect(self.simulate(order, store, 200 if RUNS_ALL else 40), 2, "met no violation")

    def test_a_simulation_finds_the_real_bugs(self):
        for order, store, _, name in self.rows(WRONG, self.simulated):
            with self.subTest(order):
                expect(self.simulate(order, store, 2000, "--property", name), 1,
                       f"VIOLATED: {name}")


class Go(Cases, unittest.TestCase):
    searched = Cases.searched | {"owner plain", "role_first", "two_locks", "sends", "beats"}

    @staticmethod
    @functools.cache
    def code():
        """With --go, each of the many checks would ask Go whether the package has changed."""
        program = subprocess.check_output(
            [ROOT / "tests/go/rewriter.sh", "build", HERE / "halves"], text=True)
        return ["--node", f"'{program.strip()}'"]


class Python(Cases, unittest.TestCase):
    searches_races = False  # Its queues have too many places for a preemption.

    def code(self):
        return python(HERE / "halves/adapter.py")


if __name__ == "__main__":
    unittest.main()
