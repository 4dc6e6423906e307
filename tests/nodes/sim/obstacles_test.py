"""Tests what a user learns of obstacles, and that the advised lines get past them."""
import re
import subprocess
import sys
import unittest

from driver import FOLDER
from projects_test import Case

SCRIPTS = FOLDER / "../../../adapters/python/sim/scripts"
SERVICE = """import signal
def probe(): os.system("true")
class Base:
    def watch(self): signal.alarm(1)
    def unused(self): os.fork()
class Other:
    def watch(self): os.fork()
class Elector(Base):
    def lead(self):
        import subprocess
        subprocess.run("true")
        subprocess.call("true")
    def run(self): return [probe(), self.watch(), self.lead()]
"""
PROCESSES = """import _thread, multiprocessing as mp, signal
def child(go, term, news, lock):
    signal.signal(signal.SIGTERM, print)
    go.wait()
    with term.get_lock(): term.value += 1
    news.put([lock.acquire(block=False), lock.acquire(timeout=0)])
def run():
    go, term, news, done = mp.Event(), mp.Value("i", 4), mp.Queue(), _thread.allocate_lock()
    process = mp.get_context("fork").Process(target=child, args=[go, term, news, mp.Lock()])
    process.start(), done.acquire()
    _thread.start_new_thread(lambda: [go.set(), done.release()], ())
    return [done.acquire(), news.get(), process.join(), process.is_alive(), term.value]
"""
LOOPS = """
def polls_clock():
    end = time.time() + 0.045
    while time.time() < end: pass
def polls_flag():
    flag = []
    threading.Timer(0.045, flag.append, [1]).start()
    while True:
        if flag: break
def counts(number=0):
    while number < 5000: number += 1
def ms_of(function):
    begin = time.time()
    function()
    return round(1000 * (time.time() - begin))
"""
GREEN = """
import queue, time
def run():
    news, seen = queue.Queue(), []
    def beat():
        try:
            news.put("began"), green.sleep(600)
        finally:
            seen.append("killed")
    beater, doubler = green.spawn(beat), green.spawn(lambda one: 2 * one, one=4)
    doubler.link(lambda _: news.put("linked"))
    seen += [sorted([news.get(), news.get()]), getattr(doubler, RESULT)(), beater.dead]
    beater.kill(), time.sleep(0.01)
    return [*seen, beater.dead]
"""
HUB = """import eventlet as green, greenlet, sys
class Stopped(greenlet.GreenletExit): pass
def outcome(function, *args):
    try: return function(*args)
    except (Exception, Stopped, green.Timeout, SystemExit) as error: return type(error).__name__
def run():
    event, news, lock, pool = green.Event(), green.Queue(), green.Semaphore(0), green.GreenPool(1)
    pool.spawn(lambda: news.put(event.wait()))
    seen = [event.wait(0.01), outcome(news.get, True, 0.01), lock.acquire(timeout=0.01)]
    event.send(7), pool.spawn_n(lock.release), pool.waitall()
    sleeper = green.spawn(green.sleep, 600)
    seen += [news.get(), lock.acquire(), outcome(green.with_timeout, 0.01, sleeper.wait)]
    sleeper.kill(Stopped(), None, None)
    seen += [outcome(sleeper.wait), outcome(green.spawn(int, "x").wait)]
    green.spawn(sys.exit, 1)
    return [*seen, outcome(green.sleep, 600)]
"""
LONG_STEP = """class Parser:
    leads = False
    def run(self):
        for number in range(5000):
            self.numbers = [number]
        self.leads = True
        self.numbers = []
SELF = Parser()
run = SELF.run
"""


class Obstacles(Case):
    def test_a_refusal_lists_the_others_that_the_election_can_reach(self):
        lines = []
        for places in ["3", "5", "12"], ["5", "12"], ["12"]:
            self.project("\n".join(["import service", *lines]), "service.Elector().run()",
                         files={"service.py": SERVICE})
            text = self.first("0")["unsupported"]
            self.assertEqual(re.findall(r"(?:^|\nalso: )[\w ]+ service.py:(\d+)", text), places)
            advised = lines + re.findall("add: (.*)", text)
            lines = advised[:len(lines) + 1]
            if len(places) == 3:
                self.project("\n".join(advised), files={"service.py": SERVICE})
                self.assertEqual(self.seen("service.Elector().run()"), [None] * 3)

    def errors_of(self, script, text):
        self.project(files={"service.py": "os.environ['NO SUCH NAME']"})
        (self.folder / "other.py").write_text(text)
        return subprocess.run([sys.executable, "-B", SCRIPTS / script, "other.py"], cwd=self.folder,
                              input="", capture_output=True, text=True, timeout=120).stderr

    def test_each_fill_in_is_listed(self):
        text = self.errors_of("prepare.py", "import sim\nsim.fill_in('a')\nsim.fill_in('b')")
        self.assertRegex(text, r"^other.py:2: .* with a\nalso: other.py:3: .* with b\n$")

    def test_an_import_that_fails_is_one_line(self):
        self.assertRegex(self.errors_of("launch.py", "import sim, service"),
                         r"^the import fails .*service.py:2, called from other.py:1: KeyError.*\n$")

    def test_nodes_may_share_an_import_that_cannot_be_repeated(self):
        files = {"service.py": "import options; options.FREE.pop(); ID = uuid.uuid4().hex",
                 "site-packages/options.py": "FREE = [1]"}
        self.project("import service", files=files)
        self.assertRegex(self.first("0")["unsupported"], "service.py:2.* one_import=True$")
        self.project("import service", more="one_import=True", files=files)
        self.assertEqual(self.seen("service.ID"), self.seen("service.ID", "n2"))
        self.assertIn("view", self.simulated())
        self.assertIn("tells the nodes apart", str(self.node.hello()["relies_on"]))

    def test_a_process_is_refused_or_runs_as_a_thread(self):
        self.project("import service", files={"service.py": PROCESSES})
        line = re.fullmatch(r".*service.py:11;.*: (.*)", self.first("service.run()")["unsupported"])
        self.project(f"{line[1]}; import service", files={"service.py": PROCESSES})
        self.assertNotIn("bound", self.first("service.run()"))
        real = subprocess.check_output([sys.executable, "-Bc", PROCESSES + "print(run())"],
                                       text=True, timeout=120)
        self.assertEqual(f"{self.node.finish_work()['view']['seen']}\n", real)
        self.assertIn("like a thread", str(self.node.hello()["relies_on"]))

    def simulated_result(self, run):
        self.settings = {"run": run}
        answer = self.simulated()
        while "seen" not in answer.get("view", ()):
            self.assertIn("timer", answer)
            answer = self.node.ask("timer", timer=answer["timer"])
        return answer["view"]["seen"]

    def test_only_a_simulation_lets_time_pass_in_a_busy_loop(self):
        main = "if __name__ == '__main__':" + LOOPS.split("def polls_")[1].removeprefix("clock():")
        self.project("import service" + LOOPS, files={"service.py": main})
        for name, ms in (("polls_clock", 50), ("polls_flag", 50), ("counts", 0),
                         ("(lambda: sim.run_main(service))", 50)):
            self.assertEqual(self.first(f"{name}()").get("search_only", False), ms > 0)
            self.assertEqual(self.simulated_result(f"ms_of({name})"), ms)

    def test_green_threads_run_as_they_really_do_and_their_hub_is_refused(self):
        for head in ("import eventlet as green; green.monkey_patch(); RESULT = 'wait'",
                     "import gevent as green, gevent.monkey as m; m.patch_all(); RESULT = 'get'"):
            with self.subTest(head):
                real = subprocess.check_output([sys.executable, "-BWignore", "-c",
                                                f"{head}{GREEN}print(run())"], timeout=120)
                self.project("import service", files={"service.py": head + GREEN})
                self.assertEqual(f"{self.simulated_result('service.run()')}\n", real.decode())
        self.assertIn("the hub of", self.first("service.green.Timeout(1).start()")["unsupported"])

    def test_green_threads_of_eventlet_wait_for_each_other_as_they_really_do(self):
        real = subprocess.check_output([sys.executable, "-BWignore", "-c", HUB + "print(run())"],
                                       stderr=subprocess.DEVNULL, timeout=120)
        self.project("import service", files={"service.py": HUB})
        self.assertEqual(f"{self.simulated_result('service.run()')}\n", real.decode())
        self.assertIn("state", self.first("service.run()"))
        self.assertIn("the hub of",
                      self.first("service.green.hubs.trampoline(0, 1)")["unsupported"])

    def test_an_assumption_that_comes_late_is_a_remark_of_each_start(self):
        self.project(files={"service.py": "TABLE = [[one] for one in range(20000)]"})
        for run, text in 2 * [("__import__('eventlet').spawn(int).dead", "a green thread"),
                              ("__import__('service').__name__", "the large global"),
                              ("open('a', 'w').close()", "share a file")]:
            self.assertIn(text, self.first(run)["bound"])

    def test_a_shelf_lies_on_the_simulated_disk(self):
        self.project("import shelve\ndef run():\n"
                     "    with shelve.open('votes') as shelf: shelf['term'] = 3\n"
                     "    with shelve.open('votes') as shelf: return dict(shelf)")
        self.assertEqual(self.seen("run()"), {"term": 3})
        self.assertIn("votes.dat", str(self.node.last["disk"]))
        self.assertEqual(list(self.folder.glob("votes*")), [])

    def test_a_node_finds_only_its_own_pid(self):
        self.project()
        self.assertEqual(self.seen("[os.path.exists(f'/proc/{os.getpid() + n}') for n in (0, 1)]"),
                         [True, False])

    def test_a_state_may_have_the_standard_output(self):
        self.project("import sys; KEPT = []")
        state = self.first("KEPT.append(sys.stdout)")["state"]
        self.node.hello(explain=True, run="KEPT.append(sys.stdout)")
        self.assertEqual(self.node.start()["state"], state)

    def test_a_handler_of_logs_changes_nothing_in_a_trace(self):
        self.project("import logging; KEPT = []\nclass Keeper(logging.Handler):\n"
                     "    def emit(self, record): KEPT.append(1)",
                     "logging.root.addHandler(Keeper())")
        self.node.hello(explain=True, run="logging.root.error('') or KEPT")
        self.assertEqual(self.node.start()["view"]["seen"], [])

    def test_a_trace_follows_a_long_step_in_time_and_still_names_its_lines(self):
        self.project("import tool", "return sim.Node(run=tool.run, leads=lambda: tool.SELF.leads)",
                     files={"site-packages/tool.py": LONG_STEP})
        self.node.hello(explain=True)
        note = self.node.start()["note"]
        self.assertIn("n1 becomes leader at tool.py:7", note[0])
        self.assertLess(len(note), 1000)

    def test_a_cache_that_reads_a_global_named_like_a_builtin_is_in_the_state(self):
        self.project("import functools; max = 1\n@functools.cache\ndef limit(): return max")
        self.assertNotEqual(self.first("limit()")["state"], self.first("1")["state"])

    def test_the_advice_on_a_timestamp_fits_its_place(self):
        self.project()
        self.assertIn("send 0", self.first("host.send('n2', {'at': time.time()})")["unsupported"])

    def test_an_unused_part_may_only_be_kept(self):
        self.project("KEPT = []")
        self.assertIn("state", self.first("KEPT.append(sim.Unused('db'))"))
        for use in ".query", " or 1", " == 1":
            self.assertIn("`db` is used", self.first(f"sim.Unused('db'){use}")["unsupported"])


if __name__ == "__main__":
    unittest.main()
