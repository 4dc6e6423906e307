"""Rewritten Go on the wire of a simulation. The runtime's unit tests cover the rest."""
import contextlib
import functools
import json
import os
import pathlib
import random
import shutil
import subprocess
import unittest
from typing import Any

from running import ROOT, folder_of

Json = dict[str, Any]
FOLDER = ROOT / "tests/go/simulated"
GRPC = pathlib.Path("/usr/share/gocode/src/google.golang.org/grpc")


@functools.cache
def program(folder: pathlib.Path) -> str:
    command = [ROOT / "tests/go/rewriter.sh", "build", folder]
    return subprocess.check_output(list(map(str, command)), text=True).strip()


class Node:
    def __init__(self, process: "subprocess.Popen[str]") -> None:
        self.process = process

    def ask(self, kind: str, **members: Any) -> Json:
        assert self.process.stdin and self.process.stdout
        print(json.dumps({"type": kind, **members}), file=self.process.stdin, flush=True)
        return dict(json.loads(self.process.stdout.readline()))

    def start(self, node: str = "n1", seed: int = 1, **members: Any) -> Json:
        return self.ask("start", node=node, disk=None, seed=seed, now=0, **members)

    def fire(self, last: Json, **members: Any) -> Json:
        return self.ask("timer", timer=last["timer"], now=last["next"], **members)

    def serve(self, **members: Any) -> Json:
        body = {"type": "Raise", "value": 0, "service": "Node"}
        return self.ask("deliver", src="n2", id=7, body=body, **members)

    def walk(self, seed: int) -> list[Json]:
        """Returns the answers of a random run of the case `replicators`."""
        chance, answers = random.Random(seed), [self.start(seed=seed)]
        events: list[Json] = []
        for _ in range(200):
            last, pick = answers[-1], chance.randrange(1, 2**31)
            members = {"seed": pick, "preempt": pick, "one_in": 4}
            events += [{"kind": "deliver", "src": one["dest"], "reply_to": one["id"], "body": None}
                       for one in last.get("send", []) if "id" in one]
            if "preempted" in last:
                events.append({"kind": "resume", "thread": last["preempted"]})
            if events and chance.random() < 0.5:
                answers.append(self.ask(**events.pop(chance.randrange(len(events))), **members))
            elif "next" in last and chance.random() < 0.7:
                answers.append(self.fire(last, **members))
            else:
                answers.append(self.serve(**members))
        return answers


class Simulation(unittest.TestCase):
    def node(self, case: str, folder: pathlib.Path = FOLDER, explain: bool = False,
             **settings: Any) -> Node:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        node = Node(stack.enter_context(subprocess.Popen(
            [program(folder)], text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL)))
        hello = node.ask("hello", nodes=["n1", "n2", "n3"], explain=explain,
                         settings={"case": case, **settings})
        self.assertTrue(hello["simulation"])
        return node

    def test_nothing_leaks_between_runs_and_searches(self) -> None:
        def search(node: Node) -> list[Json]:
            return [node.ask("start", node="n1", disk=None), node.ask("input", name="heartbeat"),
                    node.serve()]

        used = self.node("replicators")
        first = used.walk(1)
        self.assertNotEqual(used.walk(2), first)
        self.assertEqual(search(used), search(self.node("replicators")))
        self.assertEqual(used.walk(1), first)

    def test_explain_adds_only_notes(self) -> None:
        explained = self.node("replicators", explain=True).walk(1)
        notes = json.dumps([one.pop("note", None) for one in explained])
        self.assertEqual(explained, self.node("replicators").walk(1))
        for part in '"changes": ["term"', "is preempted after its wait", "before the atomic Add":
            self.assertIn(part, notes)

    def test_keys_and_places_survive_added_lines(self) -> None:
        folder = folder_of(self) / "moved"
        shutil.copytree(FOLDER, folder)
        text = (folder / "node.go").read_text()
        text = text.replace("type Node", "func added() { time.Sleep(1) }\n\ntype Node")
        text = text.replace("log.Print(", "if peer < 0 {\nadded()\n}\nlog.Print(")
        (folder / "node.go").write_text(text)
        self.assertEqual(self.node("replicators", folder).walk(1), self.node("replicators").walk(1))

    def test_each_replicator_has_its_own_keys_in_all_runs(self) -> None:
        node = self.node("replicators")
        answers = node.walk(1) + node.walk(2)
        threads = {(one["dest"], one["thread"])
                   for answer in answers for one in answer.get("send", []) if "id" in one}
        self.assertEqual((len(threads), len({key for _, key in threads})), (2, 2))
        self.assertEqual(len({one["timer"] for one in answers if "timer" in one}), 2)

    def test_a_woken_replicator_may_send_a_later_term(self) -> None:
        node, terms = self.node("replicators"), []
        for seed in range(1, 101):
            woken = node.fire(node.start(), seed=seed, preempt=1, one_in=1)
            if "preempted" in woken:
                node.serve()
                woken = node.ask("resume", thread=woken["preempted"])
            terms.append(woken["send"][0]["body"]["value"])
        self.assertAlmostEqual(terms.count(1), 75, delta=15)

    def test_a_later_goroutine_may_overtake_an_earlier_one(self) -> None:
        node, orders = self.node("overtaking"), set()
        for pick in range(1, 40):
            first = node.fire(node.start(), seed=pick, preempt=pick, one_in=2)
            if "preempted" in first and "next" in first:
                node.fire(first)
                orders.add(tuple(node.ask("resume", thread=first["preempted"])["view"]["seen"]))
        self.assertEqual(orders, {("second", "first")})

    def test_no_view_is_half_done(self) -> None:
        node, views = self.node("halves"), set()
        for pick in range(1, 200):
            first = node.start()
            view = {**first, **node.fire(first, seed=pick, preempt=pick, one_in=4)}["view"]
            views.add((view["term"], view["copy"]))
        self.assertEqual(views, {(0, 0), (1, 1), (2, 2)})

    def test_a_start_is_preempted_only_with_its_setting(self) -> None:
        for is_on in False, True:
            node = self.node("files", preempt_start=is_on)
            answers = [node.start(seed=seed, preempt=1, one_in=1) for seed in range(1, 9)]
            self.assertEqual(any("preempted" in one for one in answers), is_on)

    def exchange(self, client_case: str, server_case: str, **members: Any) -> Json:
        """Returns the client's answer to the server's first reply."""
        client, server = self.node(client_case), self.node(server_case)
        (call,) = client.start()["send"]
        server.start("n2")
        served = server.ask("deliver", src="n1", id=61, body=call["body"], **members)
        self.assertNotIn("bound", served)
        self.assertEqual(served["send"][0]["reply_to"], 61)
        return client.ask("deliver", src="n2", reply_to=call["id"], body=served["send"][0]["body"])

    def test_a_call_gets_a_reply_or_a_refusal(self) -> None:
        for client, server, text in (("rpc", "replicators", "1 <nil>"), ("rpc", "slow", "failed"),
                                     ("http", "http", "both parts"), ("http", "slow", "refused")):
            self.assertIn(text, self.exchange(client, server)["view"]["seen"][0])

    @unittest.skipUnless(GRPC.is_dir() or os.environ.get("CI"), "needs golang-google-grpc-dev")
    def test_a_vote_by_grpc_counts_only_for_its_own_call(self) -> None:
        candidate, voter = (self.node("", ROOT / "examples/go/service/grpc") for _ in range(2))
        last = candidate.start()
        for _ in range(1000):
            if "send" not in last:
                last = candidate.fire(last)
        call = last["send"][0]
        voter.start(call["dest"])
        (vote,) = voter.ask("deliver", src="n1", id=61, body=call["body"])["send"]
        stray, own = (candidate.ask("deliver", src=call["dest"], reply_to=to, body=vote["body"])
                      for to in (99, call["id"]))
        self.assertNotIn("view", stray)
        self.assertEqual(own["view"]["role"].lower(), "leader")

    def test_reading_beyond_a_flushed_part_voids_the_run(self) -> None:
        self.assertIn("flushed part", self.exchange("http", "http", may_crash=True)["bound"])

    def test_a_write_may_fail_or_be_cut_by_a_crash(self) -> None:
        node = self.node("files", power_loss=True)
        self.assertEqual(node.start()["signals"], ["SIGTERM"])
        answer = node.ask("input", name="(SIGTERM)", fail="write", at=9)
        self.assertEqual(answer["faults"], {"write": 2, "dial": 0})
        fetched = node.ask("wait", may_crash=True)
        self.assertEqual([one["disk"] for one in [fetched, *fetched["crash_points"]]],
                         [None, {"(files)": {"vote": ""}}, {"(files)": {"vote": "n1"}}])
        node.start()
        failed = node.ask("input", name="(SIGTERM)", fail="write", at=1)
        self.assertEqual(set(failed), {"exit", "disk", "faults"})

    def test_a_constructor_may_sleep(self) -> None:
        self.assertEqual(self.node("slow").start()["now"], 1_000_000)

    def test_a_leader_takes_any_number_of_different_writes(self) -> None:
        self.assertNotIn("inputs", self.node("slow", max_writes=0).start())
        node = self.node("slow")
        node.start()
        *_, last = [node.ask("input", name="write") for _ in range(60)]
        self.assertEqual((last["inputs"], len(set(last["view"]["seen"]))), (["write"], 60))

    def test_coverage_lasts_until_it_is_fetched(self) -> None:
        node = self.node("replicators")
        node.walk(1)
        ran = node.ask("ran")
        self.assertIn("node.go", ran["ran"])
        node.walk(1)
        node.ask("start", node="n1", disk=None)
        self.assertEqual([node.ask("ran"), node.ask("ran")], [ran, {"ran": {}}])


if __name__ == "__main__":
    unittest.main()
