"""What a state has, what is a panic, and what is refused. The tests speak the wire themselves."""
import functools
import json
import os
import pathlib
import re
import shutil
import tempfile
import unittest

from nodes import (ALONE, HERE, START, TIMEOUT, answers, built, compile_plainly, simulated,
                   simulated_views, tool)
from running import ROOT, expect, run, sets

SCRATCH = tempfile.TemporaryDirectory()
FOREIGN_FILE = pathlib.Path(SCRATCH.name, "foreign")
os.environ["FOREIGN_FILE"] = str(FOREIGN_FILE)


@functools.cache
def cases():
    folder = pathlib.Path(SCRATCH.name, "cases")
    shutil.copytree(HERE / "cases", folder, ignore=shutil.ignore_patterns("library"))
    classes = folder.with_name("classes")
    compile_plainly([HERE / "cases/library/Registry.java"], classes)
    tool("jar", "cf", folder / "library.jar", "-C", classes, ".")
    return folder


def steps(name, *requests, **settings):
    """Returns the answers after the start."""
    return answers(cases(), START, *requests, name=name, **settings)[1:]


def timeouts(names, *inputs):
    """Returns the answers after the start of each case. One process serves them all."""
    requests = [one for name in names for one in (
        {"type": "hello", "version": 1, "settings": {"name": name}}, START, *inputs)]
    found, size = answers(cases(), *requests), 2 + len(inputs)
    return {name: found[k * size + 2:(k + 1) * size] for k, name in enumerate(names)}


def first_timeouts(names):
    return {name: answer for name, (answer,) in timeouts(names, TIMEOUT).items()}


def line_of(text):
    lines = (HERE / "cases/Cases.java").read_text().splitlines()
    return f"Cases.java:{next(k for k, line in enumerate(lines, 1) if text in line)}"


def states_of(all_answers):
    return [json.dumps(one["state"]) for one in all_answers]


class States(unittest.TestCase):
    def test_a_start_resets_static_fields(self):
        for name, seen in [("showOwnStatics", ["n11", "n12", "n21"]),
                           ("showSingleton", ["{1} n1", "{} n1n1", "{2} n2"]),
                           ("showBuffers", ["n1 1", "n1n1 2", "n2 1"]),
                           ("sharedFolder", [False, True, False]),
                           ("properties", [None, "n1", None]),
                           ("showLibraryStatics", ["[built in, plugin, n1] 1",
                                                   "[built in, plugin, n1, n1] 2",
                                                   "[built in, plugin, n2] 1"])]:
            one, two, _, other = steps(name, TIMEOUT, TIMEOUT, {**START, "node": "n2"}, TIMEOUT)
            self.assertEqual([answer["view"]["seen"] for answer in (one, two, other)], seen)

    def test_a_weak_map_loses_the_objects_of_the_last_node_beside_a_store(self):
        with simulated(cases(), 1, {"name": "showWeakMap"}, WITH_STORE="1") as node:
            self.assertEqual(node.fire_timer()["view"]["seen"], "[built in, n1]")
            node.ask({**START, "node": "n2"})
            node.ask({"type": "input", "name": "begin"})
            self.assertEqual(node.fire_timer()["view"]["seen"], "[built in, n2]")

    def test_a_state_has_the_static_fields(self):
        self.assertEqual(len(set(states_of(steps("ownStatics", *[TIMEOUT] * 6)))), 6)
        self.assertEqual(len(set(states_of(steps("libraryStatics", *[TIMEOUT] * 6)))), 3)

    def test_a_state_has_the_order_of_old_timestamps_but_not_their_ages(self):
        asleep = states_of(steps("oldTimestamps", *[TIMEOUT] * 12))[3::2]
        self.assertNotEqual(asleep[0], asleep[1])
        self.assertEqual(asleep[2:], asleep[:3])

    def test_a_state_tells_these_apart(self):
        names = ["classOfCollection", "causeOfException"]
        for name, (one, two) in timeouts(names, TIMEOUT, TIMEOUT).items():
            with self.subTest(name):
                self.assertNotEqual(one["state"], two["state"])

    def test_a_state_lacks_the_caches_of_the_jdk(self):
        found = timeouts(["idle", "digest"], TIMEOUT)
        self.assertEqual(found["digest"][0]["state"], found["idle"][0]["state"])

    def test_immutable_collections_have_one_order_in_all_processes(self):
        orders = {steps("immutableOrder", TIMEOUT)[0]["view"]["seen"] for _ in range(3)}
        self.assertEqual(len(orders), 1, orders)

    def test_a_class_has_one_identity_hash_in_every_process(self):
        answer, = steps("hashOfClass", TIMEOUT)
        self.assertIs(answer["view"]["seen"], True)

    def test_a_new_id_differs_from_the_one_in_use(self):
        expect(run("check", *built(cases()), *ALONE, *sets(name="newIds"),
                   "--holds", 'a.seen ~= "repeated"'), 0, "HOLDS", "a random id at Cases.java")

    def test_a_preemption_tries_the_ends_of_a_range(self):
        usual, = steps("rangeEnds", TIMEOUT)
        self.assertEqual(usual["fixed"], [f"a random number at {line_of('nextInt(150)')}"])
        ways = [one for choice in range(1, usual["choices"] + 1)
                for one in ({**TIMEOUT, "choice": choice}, START)]
        seen = {one["view"]["seen"] for one in [usual, *steps("rangeEnds", *ways)]}
        self.assertEqual(seen, {None, 0, 76, 149})

    def test_a_thread_may_stop_before_a_change_under_any_name(self):
        found = first_timeouts(["addFirst", "push"])
        self.assertEqual(found["push"]["choices"], found["addFirst"]["choices"])

    def test_these_leave_the_same_files_each_time(self):
        names = ["storedProperties", "logFile"]
        for name, (one, _, _, other) in timeouts(names, TIMEOUT, START, TIMEOUT, TIMEOUT).items():
            with self.subTest(name):
                self.assertEqual(one["disk"], other["disk"])

    def test_a_loss_of_power_may_take_back_a_rename(self):
        answer, = steps("unsyncedRename", TIMEOUT, power_loss=True)
        self.assertEqual(answer["disk"], {"next": "1:1"})
        self.assertCountEqual([point["disk"] for point in answer["crash_points"]],
                              [None, {"next": "0:"}, {"state": "1:1"}])


class Messages(unittest.TestCase):
    def test_a_message_arrives_as_it_was_sent(self):
        sender, = steps("richMessage", TIMEOUT)
        receiver, = steps("idle", {"type": "deliver", "src": "n2",
                                   "body": sender["send"][0]["body"]})
        self.assertEqual(receiver["view"]["received"], sender["view"]["seen"])

    def test_time_passes_while_a_node_keeps_asking_itself(self):
        asking, later = steps("asksItself", TIMEOUT, TIMEOUT)
        self.assertIn("messages of a node to itself", asking["bound"])
        self.assertEqual(later["view"]["seen"], "gave up")

    def test_a_timestamp_stops_a_search_unless_it_is_left_out(self):
        refused, = steps("timestampInMessage", TIMEOUT)
        self.assertIn("a timestamp in Stamped.sent", refused["unsupported"])
        self.assertTrue(refused["search_only"])
        one, two = steps("ignoredTimestamp", TIMEOUT, TIMEOUT)
        self.assertEqual(one["send"], two["send"])


class Endings(unittest.TestCase):
    def test_what_cannot_be_imitated_is_refused_with_its_line(self):
        wanted = {"socket": ("opens a socket", "new Socket"),
                  "listener": ("opens a socket", "new ServerSocket"),
                  "process": ("starts a process", "new ProcessBuilder"),
                  "nativeCode": ("loads a native library", "loadLibrary"),
                  "foreignFile": ("outside the node's disk", "FOREIGN_FILE"),
                  "sharedFile": ("which all nodes share", "resolveSibling"),
                  "sharedOpenFile": ("which all nodes share", "INSTANCE.file"),
                  "singletonFromProperty": ("reads the node's property id", 'getProperty("id")'),
                  "singletonFromFile": ("reads the node's file own-id", "id = Files.readString"),
                  "mappedFile": ("maps a file", "MapMode"),
                  "lambdaInMessage": ("has a lambda in", "(Runnable) () -> {}"),
                  "busyLoop": ("polls without waiting", "rounds = 0"),
                  "libraryThread": ("library.Registry$Daemon", "Daemon.load")}
        for name, answer in first_timeouts(wanted).items():
            with self.subTest(name):
                self.assertIn(wanted[name][0], answer["unsupported"])
                self.assertIn(line_of(wanted[name][1]) + ";", answer["unsupported"])
        self.assertFalse(FOREIGN_FILE.exists())

    def test_these_are_panics(self):
        wanted = {"uncaught": "NoSuchElementException at " + line_of("getFirst"),
                  "unreadStage": "no code reads the exception of a task: java.lang.NumberFormat",
                  "deadlock": "a deadlock: one thread waits at " + line_of("synchronized (inner)"),
                  "unreadCallback": "NumberFormatException: For input string: \"x\" at "
                                    + line_of("Long.parseLong"),
                  "unreadBatch": line_of("Short.parseShort"),
                  "lockUpgrade": "while it holds the read lock at " + line_of("writeLock"),
                  "exit": "System.exit(3) at " + line_of("System.exit")}
        for name, answer in first_timeouts(wanted).items():
            with self.subTest(name):
                self.assertIn(wanted[name], answer["panic"])

    def test_these_are_not(self):
        found = first_timeouts(["intended", "readLater", "readCallback", "lostMessage",
                                "replacement", "defaultMethod", "flood", "hostName"])
        self.assertEqual([name for name, answer in found.items() if "state" not in answer], [])
        self.assertEqual(found["lostMessage"]["bound"], "the adapter loses each Lost")
        self.assertEqual(found["replacement"]["view"]["seen"], 11)
        self.assertEqual(found["defaultMethod"]["view"]["seen"], 6)
        self.assertEqual(found["hostName"]["view"]["seen"], "n1")

    def test_a_spin_in_a_library_lets_other_threads_and_timers_go_on(self):
        found = first_timeouts(["librarySpin", "longLibrarySpin"])
        self.assertEqual(found["librarySpin"]["view"]["seen"], "passed")
        self.assertIs(found["longLibrarySpin"]["search_only"], True)
        views = simulated_views(cases(), 10, name="longLibrarySpin")
        self.assertEqual(views[-1]["seen"], "passed")

    def test_a_refused_initialiser_is_refused_alike_for_the_next_node(self):
        first, _, second = steps("libraryThread", TIMEOUT, START, TIMEOUT)
        self.assertEqual(first["unsupported"], second["unsupported"])


class Manual(unittest.TestCase):
    def test_it_has_the_table_of_choices(self):
        source = (ROOT / "adapters/java/scrutineer/choice/Choice.java").read_text()
        table = [(name, "preemption" if is_offered == "true" else "fixed") for name, is_offered
                 in re.findall(r'[A-Z]\(\s*"([^"]+)",\s*(true|false),', source)]
        page = (ROOT / "docs/supported.md").read_text().split("### Choices in Java")[1]
        rows = re.findall(r"(?m)^\| (preemption|fixed) \| ([^|]+) \|", page)
        self.assertGreater(len(table), 10)
        self.assertEqual([(name, kind) for kind, names in rows for name in names.split("; ")],
                         table)


if __name__ == "__main__":
    unittest.main()
