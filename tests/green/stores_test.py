"""The fake stores: their gaps, their clocks, and the one rule of fencing."""
import importlib
import os
import pathlib
import sys
import tempfile
import unittest

from running import HERE, ROOT, expect, python, run, sets

os.environ.setdefault("PYTHONPATH", str(ROOT / "adapters/python"))
sys.path.append(str(ROOT / "tests/nodes/sim"))
Driver = importlib.import_module("driver").Driver

FOLDER = HERE / "stores"
# A pause of one tick is enough here. Slow and failed calls would cost far more.
QUICK = ["--threads", 1, *sets(max_delay=0, max_failures=0)]
SMALL = [*QUICK, *sets(max_pause="1s")]
VIOLATED = "VIOLATED: single_leader"

# The variables of sql_lease.py, the exit status, and what the report says.
SQL = [
    ("TRUST=1.5 CLOCK=text TICK=500ms", 1, [VIOLATED]),
    ("TRUST=2 CLOCK=strict", 0, []),
    ("TICK=2s", 65, ["whole seconds", "sql_lease.py:"]),
    ("CLIENT=only_looks", 1, [VIOLATED]),
    ("CLIENT=never_commits", 65, ["is not committed", "sql_lease.py:"]),
]

# What each node does, its bounds, and a state that shows for which grant the one write counts.
# A number is a write with this token, and `plain` one without. After a crash, a node writes with
# its last token.
FENCING = [
    ("a slow write has an earlier token", {"n1": "take wait take 1"}, {}, (2, 1)),
    ("a write has no token", {"n1": "take wait take plain"}, {}, (2, 2)),
    ("the reply of the last grant is lost", {"n1": "take wait take read plain"},
     {"max_failures": 1}, (2, 1)),
    ("the token is another node's", {"n1": "take", "n2": "take 1"}, {}, (2, 2)),
    ("the token survives a crash", {"n1": "take"}, {"max_crashes": 1}, (1, 1)),
]


class Stores(unittest.TestCase):
    def test_sql(self):
        for words, status, parts in SQL:
            with self.subTest(words):
                variables = dict(word.split("=") for word in words.split())
                expect(run("check", *python(FOLDER / "sql_lease.py"), *QUICK,
                           *sets(max_pause=variables.get("TICK", "1s")), **variables),
                       status, *parts)

    def test_the_example_falls_with_a_clock_in_whole_seconds(self):
        with tempfile.TemporaryDirectory() as folder:
            for name in "adapter.py", "election.py":
                text = (ROOT / "examples/nodes/sql" / name).read_text()
                for fine, whole in (("< julianday('now')", "<= unixepoch()"),
                                    (">= julianday('now')", "> unixepoch()"),
                                    ("julianday('now', :lease || ' seconds')",
                                     "unixepoch() + :lease")):
                    text = text.replace(fine, whole)
                pathlib.Path(folder, name).write_text(text)
            expect(run("check", *python(f"{folder}/adapter.py"), *SMALL,
                       *sets(lease=1, memory=1, max_term=2)),
                   1, VIOLATED, "the database's clock rounds down")

    def test_redis(self):
        for client, status, parts in (
                ("blind", 1, [VIOLATED]), ("careful", 0, []),
                ("ttl", 1, [VIOLATED, "the store's clock rounds"]), ("ttl_with_margin", 0, [])):
            with self.subTest(client):
                expect(run("check", *python(FOLDER / "redis_lease.py"), *SMALL, CLIENT=client),
                       status, *parts)


class Fencing(unittest.TestCase):
    def test_go(self):
        for about, scripts, bounds, (term, write_term) in FENCING:
            with self.subTest(about):
                question = f"store.term == {term} and store.write_term == {write_term}"
                expect(run("check", "--go", FOLDER / "writers", "--reaches", question,
                           *sets(**{"max_delay": 0, "max_failures": 0, **bounds}), **scripts), 0)

    def test_python(self):
        """A check would cost ten times as much, so this plays the one run that Go's checks find."""
        for fake in "sql", "redis":
            node, store = (Driver(FOLDER / "writers.py", fake) for _ in range(2))
            self.addCleanup(node.close)
            self.addCleanup(store.close)
            for about, scripts, bounds, terms in FENCING:
                with self.subTest(about, fake=fake):
                    store.hello(), store.start("store")
                    for name, script in scripts.items():
                        node.hello(script=script)
                        disk = play(node, store, name, None, "max_failures" in bounds)
                        if "max_crashes" in bounds:
                            play(node, store, name, disk, False)
                    view = store.last["view"]
                    self.assertEqual((view["term"], view["write_term"]), terms)


def play(node, store, name, disk, loses_second_reply):
    """Runs a node's script to its end, and returns its disk."""
    node.start(name, disk), node.input("begin")
    for number in range(1, 9):
        if node.last["send"]:
            reply = store.serve(node.last["send"][0]["body"], name)
            node.reply(None if loses_second_reply and number == 3 else reply)
        else:
            store.tick()
            if node.tick().get("due"):
                node.input("wake")
    return node.last["disk"]


if __name__ == "__main__":
    unittest.main()
