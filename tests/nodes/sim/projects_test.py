"""Tests ids, globals, stored times, fatal errors and versions, each in a tiny project."""
import itertools
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from driver import Driver

HEAD = "import asyncio, datetime, functools, itertools, json, os, sys, threading, time, uuid\n"
IDS = """
ID, PID = uuid.uuid4().hex, os.getpid()
def by_default(own=uuid.uuid4().hex): return own
class Outer:
    class Inner: own = uuid.uuid4().hex
os.environ.setdefault("OWN", uuid.uuid4().hex)
def ids(): return [ID, PID, by_default(), Outer.Inner.own, os.environ["OWN"]]
"""
LAZY_IDS = """
_own = None
def by_global():
    global _own
    _own = _own or uuid.uuid4().hex
    return _own
@functools.lru_cache(1)
def by_cache(): return uuid.uuid4().hex
def by_default(box={}):
    if not box: box["own"] = uuid.uuid4().hex
    return box["own"]
def once(make):
    made = None
    def get():
        nonlocal made
        made = made or make()
        return made
    return get
@once
def by_closure(): return uuid.uuid4().hex
class Process:
    own = None
    @classmethod
    def get(cls):
        cls.own = cls.own or uuid.uuid4().hex
        return cls.own
    @functools.cached_property
    def name(self): return uuid.uuid4().hex
PROCESS = Process()
def ids(): return [by_global(), by_cache(), by_default(), by_closure(), Process.get(), PROCESS.name]
"""
KEYS = """
import dataclasses, enum, pathlib
class Plain:
    def __init__(self, name): self.name = name
    def __eq__(self, other): return self.name == getattr(other, "name", other)
    def __hash__(self): return self.computed()
    def computed(self): return hash(self.name)
class Early(Plain):
    def __init__(self, name): self.name, self.known = name, hash(name)
    def __hash__(self): return self.known
class Mixed(Plain):
    def __hash__(self): return hash(self.name) ^ 5
class EarlyMixed(Early):
    def __init__(self, name): self.name, self.known = name, hash(name) ^ 5
Frozen, Color = dataclasses.make_dataclass("Frozen", ["name"], frozen=True), enum.Enum("C", "RED")
KEY, KINDS = hash("a"), (Plain, Early, Mixed, EarlyMixed, Frozen)
TABLE = {kind: {kind("a")} for kind in KINDS}
def key_of(value): return hash(value)
def by_method(value): return value.__hash__()
def laws():
    path = pathlib.PurePath("a")  # It caches its hash.
    return [all(kind("a") in TABLE[kind] for kind in KINDS), KEY == hash("a") == by_method("a"),
            all(hash(kind("b")) == hash(kind("b")) for kind in KINDS), Plain("b") in {"b"},
            Early("b") in {"b"}, hash(Plain("b")) == hash(Early("b")) == hash("b"),
            path in {path}, hash(path) == hash(path) == hash(pathlib.PurePath("a")),
            hash("b") != hash("c")]
"""
COUNTERS = """
__votes, _abc_votes, TURNS, ROUNDS = [], [], itertools.count(1), itertools.cycle([1, 2, 3])
CHAIN, BOUND = itertools.chain([1], [2, 3]), functools.partial(list.append, [])
class A:
    class Stats: metrics = []
class B:
    class Stats: metrics = []
def grow(some): return some.append(0) or len(some)
"""
STORE = """
class Store(sim.Store):
    def start(self): pass
def ask(handle=None):
    try: sim.call({}, 1)
    except OSError: exec(handle or "raise")
def wraps():
    try: sim.call({})
    except OSError: raise RuntimeError("no store")
def gives_up():
    ask("0")
    raise RuntimeError("no store")
"""


class Case(unittest.TestCase):
    def project(self, top="", start="pass", more="", early="", files=()):
        """The node evaluates the setting `run`, and the view has the result."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder = folder
        for name, text in dict(files).items():
            (folder / name).parent.mkdir(exist_ok=True)
            (folder / name).write_text(HEAD + text)
        (folder / "adapter.py").write_text(f"""{early}
import sim
{HEAD}sys.path.append({str(folder / "site-packages")!r})
{top}
def start(host):
    view = {{}}
    {start}
    def run():
        while True:
            view["seen"] = eval(host.settings["run"], globals(), {{"host": host}})
            sim.wait_for(host.settings["input"])
    return sim.Node(run=run, view=lambda: view)
sim.main("tiny", start, settings={{"run": "0", "case": "", "input": "again"}}, {more})
""")
        self.node = Driver(folder / "adapter.py")
        self.addCleanup(self.node.close)

    def first(self, run, node="n1", disk=None, **settings):
        self.settings = {"run": run, **settings}
        self.node.hello(**self.settings)
        return self.node.start(node, disk)

    def simulated(self, disk=None):
        """Repeats the last start in a simulation, which knows no input but `write`."""
        self.node.hello(input="write", **self.settings)
        return self.node.ask("start", node="n1", disk=disk, seed=1, may_crash=True)

    def seen(self, *args, **settings):
        self.assertIn("view", self.first(*args, **settings), self.node.last)
        return self.node.last["view"]["seen"]


class Ids(Case):
    def require_own_ids(self, run="ids()"):
        first, other, again = (self.seen(run, node) for node in ("n1", "n2", "n1"))
        self.assertEqual(len({*first, *other}), 2 * len(first), (first, other))
        self.assertEqual([again, self.node.input("again")["view"]["seen"]], [first] * 2)
        self.assertNotIn("bound", self.node.last)

    def test_each_node_has_its_own_ids(self):
        for text in (IDS, LAZY_IDS):
            for file in ("tally.py", "site-packages/tally.py"):
                with self.subTest(file, is_lazy=text is LAZY_IDS):
                    self.project("from tally import ids", files={file: text})
                    self.require_own_ids()
                    answer = self.first("len(ids())")
                    for token in answer["tokens"]:
                        self.assertIn(token["texts"][0], json.dumps(answer["state"]))

    def test_the_adapter_may_draw_before_it_imports_sim(self):
        self.project(early=HEAD + IDS)
        self.require_own_ids("ids()[:-1]")

    def test_a_start_resets_the_environment(self):
        self.project()
        self.require_own_ids("[os.getenv('OWN') or os.environ.setdefault('OWN', uuid.uuid4().hex)]")

    def test_a_seed_of_whole_seconds_gives_one_id_to_all(self):
        self.project("import random")
        for seed, count in ("int(time.time())", 1), ("time.time()", 2), ("time.time_ns()", 2):
            run = f"random.seed({seed}) or str(random.getrandbits(64))"
            self.assertEqual(len({self.seen(run, node) for node in ("n1", "n2")}), count, seed)

    def test_a_library_that_cannot_be_imported_twice_is_named(self):
        text = "ID = uuid.uuid4().hex\nassert not hasattr(sys, 'tally')\nsys.tally = 1"
        self.project("import tally", files={"site-packages/tally.py": text})
        self.assertEqual(self.seen("tally.ID"), self.seen("tally.ID", "n2"))
        self.assertEqual(self.node.last["fixed"], ["one id for all nodes at tally.py:2"])


class Hashes(Case):
    def values(self, run):
        return [self.seen(run, node) for node in ("n1", "n2", "n1")]

    def test_each_node_hashes_a_text_in_its_own_way(self):
        self.project("from keys import *\nOWN = hash('a')", files={"keys.py": KEYS})
        for text in ("'a'", "b'a'", "(1, ('a',))", "frozenset('a')", "Plain('a')", "Frozen('a')",
                     "Early('a')", "Mixed('a')", "Color.RED", "(pathlib.PurePath('a'),)",
                     "datetime.date(2020, 1, 1)"):
            with self.subTest(text):
                first, other, again = self.values(f"str(key_of({text}))")
                self.assertNotEqual(int(first) % 4, int(other) % 4)
                self.assertEqual(first, again)
        for run in "KEY % 2", "OWN % 2", "by_method('a') % 2", "max('ab', key=key_of)":
            first, other, again = self.values(run)
            self.assertEqual((first == other, first == again), (False, True), run)

    def test_correct_uses_keep_their_meaning(self):
        self.project("from keys import *", files={"keys.py": KEYS})
        self.assertEqual(self.values("laws()"), [[True] * 9] * 3)
        for value in "7", "(1, 2.5)", "''", "Plain(7)", "Frozen(7)", "uuid.UUID(int=7)":
            self.assertEqual(len(set(self.values(f"str(key_of({value}))"))), 1, value)

    def test_one_import_keeps_its_hashes_and_a_fixed_seed_keeps_all(self):
        self.project("from keys import *", files={"keys.py": KEYS}, more="one_import=True")
        self.assertEqual(self.values("laws()"), [[True] * 9] * 3)
        self.assertEqual(len(set(self.values("str(key_of('new'))"))), 2)
        self.project("sim.fixed_hash_seed()\nfrom keys import *", files={"keys.py": KEYS})
        self.assertEqual(len(set(self.values("str([KEY, key_of('new')])"))), 1)


class Names(Case):
    def test_no_name_keeps_a_global_from_the_state_or_from_the_reset(self):
        self.project("import tally", files={"tally.py": COUNTERS})
        lists = "__votes _abc_votes A.Stats.metrics B.Stats.metrics BOUND.args[0]".split()
        for run in [*(f"tally.grow(tally.{name})" for name in lists),
                    *(f"next(tally.{name})" for name in ("TURNS", "ROUNDS", "CHAIN"))]:
            with self.subTest(run):
                first, second = self.first(f"{run} * 0"), self.node.input("again")
                self.assertNotEqual(first["state"], second["state"])
                self.assertNotIn("bound", second)
                self.assertEqual(self.seen(run), 1)
        for run in ("list(itertools.islice(itertools.cycle('abc'), 8))",
                    "list(itertools.cycle(''))"):
            self.assertEqual(self.seen(run), eval(run, {"itertools": itertools}))

    def test_a_library_of_ctypes_has_one_state_in_all_processes(self):
        states = []
        for _ in range(2):
            self.project("import ctypes\nLIBC = ctypes.CDLL(None)")
            states.append(self.first("LIBC.abs(-1)")["state"])
        self.assertEqual(*states)


class Disk(Case):
    def test_a_stored_time_may_be_kept_but_not_used(self):
        self.project()
        disk = self.first("host.store([time.time(), time.time_ns(), "
                          "datetime.datetime.now().isoformat(), 7])")["disk"]
        self.assertEqual(self.first("host.store(host.load()[::-1])", disk=disk)["disk"], disk[::-1])
        self.assertEqual(self.seen("[isinstance(at := host.load()[0], float), at > 0, at == None, "
                                   "not at, len(f'{at:.1f}') > 0]", disk=disk),
                         [True, True, False, False, True])
        for use in ("time.time() - {}[0]", "time.time() < {}[0]", "float({}[0])", "{}[1] // 10",
                    "datetime.datetime.fromtimestamp({}[0])", "{}[2].split()", "json.dumps({})",
                    "datetime.datetime.fromisoformat({}[2])"):
            self.assertIn("uses a timestamp from the disk",
                          self.first(use.format("host.load()"), disk=disk).get("unsupported", ""),
                          use)

    def test_a_time_inside_a_text_is_old(self):
        self.project()
        for write, read in (
                ("json.dumps([time.time(), 12345678901])", "json.loads({})[0]"),
                ("f'at {time.time_ns()}'", "int({}[3:]) / 1e9"),
                ("time.ctime()", "time.mktime(time.strptime({}))"),
                *((f"time.strftime({layout!r})", f"time.mktime(time.strptime({{}}, {layout!r}))")
                  for layout in ("at %Y-%m-%dT%XZ", "%Y/%m/%d %X", "%a, %d %b %Y %X GMT"))):
            with self.subTest(write):
                answer = self.first(f"host.store({write})")
                self.assertIn("the age of a time in a stored text", str(answer["fixed"]))
                age = self.seen("time.time() - " + read.format("host.load()"), disk=answer["disk"])
                self.assertEqual(age, 100 * 24 * 3600)
        text = "12345678901 at 1999-01-01 00:00:00"
        self.assertEqual(self.first(f"host.store({text!r})")["disk"], text)


class FatalErrors(Case):
    def ending(self, case="0", run="0", is_late=False):
        self.node.begin(case, run=run)
        [word] = (self.node.wake() if is_late else self.node.reply(None)).keys() & {"exit", "panic"}
        return word

    def test_only_the_error_of_the_store_is_an_exit(self):
        for may_exit, later in ((False, "panic"), (True, "exit"), (["other"], "panic")):
            self.project(STORE, 'eval(host.settings["case"])', f"store=Store(), {may_exit=}")
            for code in ("ask()", "wraps()", "ask('sys.exit(1)')", "asyncio.run(sim.acall({}))"):
                self.assertEqual([self.ending(code), self.ending(run=code)], ["exit", later], code)
            for code in ("ask()", "asyncio.run(asyncio.wait_for(sim.acall({}), 1))"):
                self.assertEqual(self.ending(code, is_late=True), "exit", code)
            for code in ("ask('typo')", "ask('assert 0')", "ask('uuid.UUID()')", "ask('0').name",
                         "threading.Thread(target=ask).start()"):
                self.assertEqual([self.ending(code), self.ending(run=code)], ["panic"] * 2, code)

    def test_a_constructor_may_give_up_outside_of_its_handler(self):
        self.project(STORE, 'eval(host.settings["case"])', "store=Store()")
        for code in ("gives_up()", "ask('0') or sys.exit(1)", "ask('os._exit(1)')"):
            self.assertEqual([self.ending(code), self.ending(run=code)], ["exit", "panic"], code)
        self.assertEqual(self.ending("ask('0')", run="sys.exit(1)"), "panic")
        self.node.begin("gives_up()")
        self.assertIn("panic", self.node.reply({}))


class Versions(Case):
    def test_a_newer_python_needs_the_setting(self):
        self.project("sim.versions.uses('Python', '3.16.0')")
        self.assertNotIn("warns", self.node.hello())
        self.assertRegex(self.node.start()["unsupported"],
                         "Python 3.16.0 .* 3.11 to 3.15; .* --set untested_versions=true")
        self.assertIn("3.16.0", self.node.hello(untested_versions=True)["warns"][0])
        self.assertIn("state", self.node.start())

    def test_frames_of_another_layout_are_refused(self):
        for code, text in (
                ("import sysconfig; sysconfig.get_config_vars()['Py_GIL_DISABLED'] = 1; import sim",
                 "free-threaded"),
                ("from sim.state import frames; frames.SLOTS_AT -= 8; exit(frames.obstacle())",
                 "layout")):
            done = subprocess.run([sys.executable, "-Bc", code], capture_output=True, text=True)
            self.assertEqual(done.returncode, 1)
            self.assertIn(text, done.stderr)

    @unittest.skipIf(sys.version_info < (3, 14), "needs Python 3.14")
    def test_the_new_uuids_are_tokens(self):
        self.project()
        for version in (6, 7, 8):
            run = f"[(one := uuid.uuid{version}()).hex, one.version]"
            first, other, again = (self.seen(run, node) for node in ("n1", "n2", "n1"))
            self.assertTrue(first == again != other and first[1] == version)
            self.assertIn(self.node.last["tokens"][0]["texts"][0], first[0])
        self.assertIn("order of a uuid7", self.first("uuid.uuid7() < uuid.uuid7()")["unsupported"])

    @unittest.skipIf(sys.version_info < (3, 15), "needs Python 3.15")
    def test_a_lazy_import_and_a_frozendict_are_in_the_state(self):
        self.project("lazy import tally", files={"tally.py": "BOX = frozendict(votes=[])"})
        first = self.first("tally.BOX['votes'].append(1)")
        self.assertNotEqual(first["state"], self.node.input("again")["state"])
        self.assertEqual(self.node.start(), first)


if __name__ == "__main__":
    unittest.main()
