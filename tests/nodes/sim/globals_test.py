"""Tests what imports leave behind, imports that come late, and mistakes in adapters."""
import json
import unittest

from projects_test import STORE, Case

HOLDERS = """
import collections, dataclasses, queue, weakref
class Box: n = 0
class Other(Box): n = 1
@dataclasses.dataclass(slots=True)
class Slots: n: int = 0
def bump(box):
    box.n += 1
    return box.n
def grow(some): return some.append(0) or len(some)
@functools.cache
def fresh(): return Box()
@functools.lru_cache(2, typed=True)
def used(*args, **options): return Box()
USED = used(1, a=2)
def counter():
    n = 0
    def count():
        nonlocal n
        n += 1
        return n
    return count
def by_default(some=[]): return grow(some)
def by_attribute():
    by_attribute.n = getattr(by_attribute, "n", 0) + 1
    return by_attribute.n
class Single(type):
    made = {}
    def __call__(cls): return Single.made.setdefault(cls, super().__call__())
class Service(Box, metaclass=Single): pass
count, SLOTS, DEEP, IN_SET, KEYS = counter(), Slots(), {"a": [(Box(),)]}, {Box()}, {0: True}
ORDER, QUEUE, ROLE = collections.OrderedDict(a=0, b=1), queue.Queue(), Box()
next_id, NUMBERS, BYTES = itertools.count(1).__next__, (n for n in range(1, 9)), bytearray()
HOOKS, IDS = {id(bump): bump}, set()
def hook(box): return HOOKS.update({id(box): box}) or IDS.add(id(box)) or len(IDS)
"""
CHANGES = ["bump(fresh())", "bump(used(1, a=2)) and USED.n", "bump(used(2)) * bump(used(3))",
           "used.cache_clear() or bump(USED)", "bump(used(1, a=2)) * USED.n", "count()",
           "by_default()", "by_attribute()", "bump(Service())", "bump(SLOTS)", "bump(Box)",
           "bump(DEEP['a'][0][0])", "bump(*IN_SET)", "QUEUE.put(0) or QUEUE.qsize()", "next_id()",
           "KEYS.update({KEYS.popitem()[0] + 1: True}) or max(KEYS)", "next(NUMBERS)",
           "ORDER.move_to_end([*ORDER][0]) or [*ORDER.values()][0]", "hook(Box())",
           "setattr(ROLE, '__class__', Box if ROLE.n else Other) or ROLE.n", "grow(BYTES)"]
BULK = "globals().update({f'G{k}': [k] * 20 for k in range(60)})\n"
COUNTS = "sys.imports = getattr(sys, 'imports', 0) + 1\n"


class Globals(Case):
    def test_each_change_is_in_the_state_and_is_undone(self):
        for bulk, top in ("", "import tally"), (BULK, "import tally"), ("", ""):
            nodes = []
            for _ in range(2):
                self.project(top, files={"tally.py": HOLDERS + bulk})
                nodes.append(self.node)
            for change in CHANGES:
                with self.subTest(change, is_large=bool(bulk), is_late=not top):
                    run = f"eval({change!r}, vars(__import__('tally')))"
                    self.node = nodes[0]
                    first, second = self.first(f"{run} * 0"), self.node.input("again")
                    self.assertNotEqual(first["state"], second["state"])
                    self.assertNotIn("bound", second)
                    self.assertEqual(self.seen(run), 1)
                    self.node = nodes[1]
                    self.assertEqual(self.first(f"{run} * 0")["state"], first["state"])

    def test_untouched_globals_are_in_no_state(self):
        self.project("import tally", files={"tally.py": """
import hashlib, socket, subprocess
HASH, SOCKET, BY_TIME = hashlib.sha1(), socket.socket(), [time.ctime(), str(time.time())]
TABLE, ECHO = {k: [k] for k in range(8000)}, subprocess.check_output(["echo"])
def grow(): return TABLE[7000].append(0) or len(TABLE[7000])
@functools.cache
def quorum(n): return n // 2 + 1
"""})
        self.assertRegex(str(self.node.hello()["relies_on"]), "TABLE only by its name.*tally.HASH")
        idle = self.first("2")
        self.assertNotIn("bound", idle)
        self.assertLess(len(json.dumps(idle["state"])), 2000)
        self.assertEqual(self.first("tally.quorum(3)")["state"], idle["state"])
        for _ in range(2):
            self.assertEqual(self.seen("tally.grow()"), 2)
            self.assertNotEqual(self.node.last["state"], idle["state"])

    def test_a_thread_local_may_have_a_property(self):
        self.project("class Own(threading.local):\n"
                     "  term = property(None, lambda self, term: setattr(self, 'next', term + 1))")
        self.assertEqual(self.seen("setattr(own := Own(), 'term', 1) or own.next"), 2)

    def test_an_address_in_a_text_is_stable_and_differs_between_nodes(self):
        self.project("def name(one): return f'worker-{id(one)}'")
        first, other, again = (self.seen("name([])", node) for node in ("n1", "n2", "n1"))
        self.assertTrue(first == again != other)

    def test_a_state_that_cannot_be_read_stops_only_a_search(self):
        top = "class Log:\n  def __init__(self): self.chain = functools.reduce(" \
              "lambda rest, _: [rest], range(3000))"
        self.project(top)
        answer = self.first("globals().update(log=Log())")
        self.assertRegex(answer["unsupported"], r'leave_out=\["chain"\]$')
        self.assertTrue(answer["search_only"])
        self.assertIn("view", self.simulated())


class Imports(Case):
    def test_a_simulation_keeps_a_large_import_that_draws_and_reads_the_clock(self):
        self.project("import tally", files={
            "tally.py": BULK + COUNTS + "ID, BEGIN = uuid.uuid4().hex, time.time()"})
        self.node.hello(run="[tally.ID, round(time.time() - tally.BEGIN, 3), sys.imports]",
                        input="write")
        seen = []
        for seed in range(1, 9):
            disk = None if seed % 2 else self.node.last["disk"]
            seen.append(self.node.ask("start", node=f"n{1 + seed // 5}", seed=seed, disk=disk,
                                      now=seed * 10**7, may_crash=True)["view"]["seen"])
        ids, ages, counts = zip(*seen)
        self.assertEqual((len(set(ids)), set(ages), counts[-1]), (4, {0}, 5))

    def test_a_simulated_client_begins_at_the_time_of_the_cluster(self):
        self.project(STORE + "BEGIN = time.time()", more="store=Store()")
        for run in "time.sleep(0.3)", "sim.call({'at': f'{BEGIN} {time.time()}'})":
            self.assertTrue(self.node.begin("", run=run)["search_only"])
            self.node.ask("start", node="n1", seed=1, ticks=2)
            self.assertNotIn("unsupported", self.node.input("begin", ticks=7))
        self.assertEqual(self.node.last["send"][0]["body"], {"at": "1777000007.0 1777000007.0"})

    def test_a_late_import_runs_again_only_if_it_would_differ(self):
        self.project("import config", 'config.NAME = host.load(); os.environ["OWN"] = host.name',
                     files={"config.py": "NAME, HOOKS = None, []",
                            "pack/late.py": COUNTS + "from config import NAME, HOOKS\n"
                            "OWN = os.environ['OWN']\nHOOKS.append([])",
                            "draws.py": "ID = uuid.uuid4().hex",
                            "waits.py": "import sim\nN = 0\nwhile 1: sim.wait_for('again'); N += 1",
                            "site-packages/tool.py": "threading.Thread(target=exit).start()"})
        run = ("[(late := __import__('pack.late').late).NAME, late.OWN, sys.imports, "
               "config.HOOKS[0].append(1) or config.HOOKS]")
        for name, node, count in ("a", "n1", 1), ("b", "n1", 2), ("a", "n2", 3), ("a", "n1", 3):
            self.assertEqual(self.seen(run, node, name), [name, node, count, [[1]]])
        own = self.seen("__import__('draws').ID")
        self.assertNotEqual(self.node.ask("start", node="n1", taken=[0])["view"]["seen"], own)
        self.assertEqual(self.first("__import__('tool') and 0"), self.node.start())
        first = self.first("__import__('waits')")
        self.assertNotEqual(self.node.input("again")["state"], first["state"])
        self.assertEqual(self.node.start(), first)

    def test_a_late_import_of_a_long_file_changes_no_real_file(self):
        self.project(files={"long.py": "# The runtime keeps the code of long files.\n" * 100})
        self.assertEqual(self.seen("__import__('long').__name__"), "long")


class Adapters(Case):
    SERVICE = {"tools.py": "def version(short): return os.system('true')", "service.py": """
from tools import version
def slip(): return None.role
def app(*_): return sys.modules["__main__"].slip()
def call(function): return function()
def shield(function):
    try: function()
    except (OSError, Exception): pass
class Node:
    async def probe(self, fast=True): os.system("true")
    async def check(self): return os.system("true")
    async def run(self): await self.check()
    def connect(self): self.client = os.system("true")
"""}

    def test_only_a_slip_in_the_adapter_is_refused(self):
        top = "def slip(): return None.role\ndef fail(): raise KeyError\ndef check(): assert 0"
        self.project("import service\n" + top, "if host.settings['case']: return "
                     "eval(host.settings['case'])", files=self.SERVICE)
        for run in "service.slip()", "fail()", "check()":
            self.assertIn("panic", self.first(run), run)
        for run, case, text in (
                ("service.call(slip)", "", "adapter.py:6: AttributeError"),
                ("0", "sim.Node(leads=service.slip)", "service.py:4: AttributeError"),
                ("0", "sim.Node(run=service.call, view=dict)", "a function of sim.Node")):
            self.assertIn("the adapter fails at " + text, self.first(run, case=case)["unsupported"])
        self.project(top)
        self.assertIn("panic", self.first("slip()"))

    def test_a_slip_is_refused_wherever_it_is_caught(self):
        self.project("import service, urllib.request\ndef slip(): return None.role",
                     "if host.settings['case']: return eval(host.settings['case'])",
                     "short_connections=True", files=self.SERVICE)
        serves = ("sim.Node(app=service.app, view=dict, "
                  "run=lambda: urllib.request.urlopen('http://n1:7000'))")
        for run, case, text in (
                ("service.shield(slip)", "", "the adapter fails at adapter.py:6"),
                ("0", serves, "the adapter fails at adapter.py:6"),
                ("sim.serve_peers([]), sim.call_peer('n1', 'vote')", "", "the served list lacks")):
            self.assertIn(text, self.first(run, case=case).get("unsupported", ""), run)

    def test_the_line_of_a_refusal_gets_past_it(self):
        self.project("import service", "exec(host.settings['case'])", files=self.SERVICE)
        for run in "asyncio.run(service.Node().probe())", "asyncio.run(service.Node().run())":
            line = self.first(run)["unsupported"].rpartition("add: ")[2]
            self.assertIsNone(self.seen(run, case=line))
        self.assertIn("never reads the `client`", str(self.first("service.Node().connect()")))
        line = self.first("service.version(1)")["unsupported"].rpartition("add: ")[2]
        self.assertIn("a result like that of tools.py:2",
                      self.first("service.version(1)", case=line)["unsupported"])
        self.assertTrue(self.seen("service.version(1)", case=line.replace("sim.fill_in", "str")))
        self.assertIn("no `typo`", self.first("sim.replace(service, 'typo', id)")["unsupported"])

    def test_a_refusal_in_the_users_function_offers_to_replace_it(self):
        bodies = ["sim.call({'below': str(time.time())})", "sim.call({'below': time.time()})",
                  "socket.socketpair()", "socket.socket().detach()", "select.select([0], [], [])",
                  "sim.call({})"]
        top = ("import service\nclass Store(sim.Store):\n    def start(self): pass\n"
               "    def serve(self, src, body): raise sim.store.Unsupported('it', 'is unknown')")
        self.project(top, "exec(host.settings['case'])", "store=Store()", files={
            "service.py": "import select, sim, socket\n" + "".join(
                f"def f{at}(): {body}\n" for at, body in enumerate(bodies))})
        self.node.hello(), self.node.start("store")
        reply = self.node.serve({})
        for at, body in enumerate(bodies):
            answer = self.node.begin("", run=f"service.f{at}()")
            text = (self.node.reply(reply) if "send" in answer else answer)["unsupported"]
            self.assertIn(f" at service.py:{at + 3};", text)
            line = text.splitlines()[0].rpartition("add: ")[2]
            self.assertEqual(self.node.begin(line, run=f"service.f{at}()")["view"], {"seen": None})

    def test_the_version_of_an_unused_client_does_not_matter(self):
        self.project("sim.versions.uses('redis-py', '99', sim.Store)")
        self.assertEqual(self.seen("1"), 1)


if __name__ == "__main__":
    unittest.main()
