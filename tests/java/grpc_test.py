"""Runs unary gRPC without a transport, and compares it with the real one."""
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from nodes import command_of, tool
from running import ROOT, expect, folder_of, only_with_all, run, sets

PROJECT = ROOT / "tests/java/grpc"
TIMERS_MAX = 20


def setUpModule():
    """Lets the program and the script `run` share one build, so that Maven runs only once."""
    folder = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(folder.cleanup)
    os.environ["SCRUTINEER_JAVA_BUILD"] = folder.name


def check(project=PROJECT, *words, **settings):
    return run("check", "--java", project, "--threads", 1, "--search", "cover", "--max-term", 1,
               "--time-limit", "120s", *words, *sets(**settings))


def line_of(file, text):
    lines = (PROJECT / "src/main/java" / file).read_text().splitlines()
    [number] = [i for i, line in enumerate(lines, 1) if text in line]
    return f"{file}:{number}"


def real_lines(command):
    """Runs the script on a plain JVM, with Maven's classes instead of the rewritten ones."""
    options = [json.loads(one) for one in pathlib.Path(command[-1][1:]).read_text().splitlines()]
    _rewritten, _clients, *path = options[options.index("-cp") + 1].split(":")
    return tool("java", "-cp", ":".join(path), "Script")


def imitated_lines(command, host):
    """Runs the script in one simulated node, and fires the next timer whenever that rests."""
    with subprocess.Popen(command, text=True, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as node:
        def ask(**request):
            print(json.dumps(request), file=node.stdin, flush=True)
            answer = json.loads(node.stdout.readline())
            assert not {"panic", "unsupported"} & set(answer), answer
            return answer

        ask(type="hello", version=1, nodes=["n1"], settings={"program": "script", "host": host})
        answers = [ask(type="start", node="n1", disk=None, seed=1, now=0)]
        while "timer" in answers[-1] and len(answers) < TIMERS_MAX:
            last = answers[-1]
            answers.append(ask(type="timer", timer=last["timer"], seed=1, now=last["next"]))
        return [one["view"]["lines"] for one in answers if "view" in one][-1]


class Grpc(unittest.TestCase):
    maxDiff = None

    def compare(self, project, host):
        command = command_of(project)
        real = real_lines(command)
        self.assertEqual(real[-1], "the end")
        self.assertEqual(real, imitated_lines(command, host))

    def copy_with(self, changes):
        """Returns a copy of the project, in whose files these texts are replaced."""
        project = shutil.copytree(PROJECT, folder_of(self) / "project")
        for old, new in changes.items():
            files = [one for one in project.rglob("*.*") if old in one.read_text()]
            self.assertTrue(files, old)
            for file in files:
                file.write_text(file.read_text().replace(old, new))
        return project

    def test_the_script_says_the_same_as_on_real_grpc(self):
        self.compare(PROJECT, "n1")

    def test_a_second_vote_is_found(self):
        expect(check(), 1, "VIOLATED: election_safety", "gets RequestVote t1 candidate=n1 from n1",
               "gets RequestVoteReply t1 granted", line_of("Node.java", 'role = "leader"'))

    def test_the_mended_election_holds_although_it_catches_no_status(self):
        done = check(PROJECT, "--full", fixed="true")
        expect(done, 0, "HOLDS: no_panic, election_safety", "witnessed: leader_elected",
               "gRPC retries no call")
        self.assertNotIn("the adapter replaces", done.stdout)

    def test_a_stream_is_refused(self):
        expect(check(program="stream"), 65, "a stream of gRPC, election.Echo/Watch",
               line_of("Misuses.java", ".watch("))

    @only_with_all
    def test_a_host_that_is_no_node_is_refused(self):
        expect(check(program="stranger"), 65, "goes to localhost:7000", "the hosts n1, n2, n3",
               line_of("Misuses.java", ".say("))

    @only_with_all
    def test_searches_end_with_each_way_to_call(self):
        for style in ["deadline", "async", "reconnecting"]:
            with self.subTest(style):
                expect(check(style=style), 1, "VIOLATED: election_safety")
                expect(check(style=style, fixed="true"), 0, "witnessed: leader_elected")

    @only_with_all
    def test_a_thread_may_be_preempted_inside_a_builder(self):
        expect(check(style="reconnecting", fixed="true", servers=2, max_preemptions=1), 0,
               "witnessed: leader_elected")

    @only_with_all
    def test_an_old_version_with_plain_netty(self):
        project = self.copy_with({"1.85.1": "1.36.0", "3.25.8": "3.12.0",
                                  "grpc-netty-shaded": "grpc-netty", "io.grpc.netty.shaded.": ""})
        self.compare(project, "10.0.0.1")
        expect(check(project, fixed="true"), 0, "witnessed: leader_elected")

    @only_with_all
    def test_a_version_that_is_too_old_is_refused(self):
        project = self.copy_with({"1.85.1": "1.32.2", "3.25.8": "3.12.0"})
        (project / "src/main/java/Script.java").unlink()
        (project / "ScrutineerAdapter.java").write_text("""import scrutineer.sim.Sim;
            class ScrutineerAdapter {
              public static void main(String[] arguments) {
                Sim.main("old", () -> { Misuses.stranger(); return Sim::object; });
              }
            }""")
        expect(check(project), 65, "an old gRPC", "1.33 or newer",
               line_of("Misuses.java", "localhost"))


if __name__ == "__main__":
    unittest.main()
