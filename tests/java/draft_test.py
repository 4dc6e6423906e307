"""Tests the adapters that `init java` drafts."""
import os
import pathlib
import shutil
import unittest

from nodes import tool
from projects import HERE, INCIDENT, pom, snapshot, write
from running import expect, folder_of, only_with_all, run

SERVER = (HERE / "drafts/Server.java").read_text()


class Drafts(unittest.TestCase):
    def setUp(self):
        self.root = folder_of(self) / "my own project"
        self.root.mkdir()
        self.adapter = self.root / "ScrutineerAdapter.java"

    def init(self, *words):
        return run("init", "java", self.root, *words)

    def expect_draft(self, *parts):
        text = self.adapter.read_text()
        for part in parts:
            self.assertIn(part, text)

    def expect_compiling_draft(self, files, *parts, options=()):
        """Compiles the draft itself, since a check refuses a Sim.fillIn before it compiles."""
        write(self.root, files)
        done = self.init("--dry-run", *options)
        expect(done, 0, "wrote")
        self.expect_draft(*parts)
        cache = pathlib.Path(os.environ["XDG_CACHE_HOME"])
        runtime = max(cache.glob("scrutineer/java/*/runtime-*/runtime.jar"), key=os.path.getmtime)
        tool("javac", "-cp", runtime, "-d", folder_of(self), *self.root.rglob("*.java"))
        return done

    def test_incident_is_found_with_the_draft_alone(self):
        for name in ("Node.java", "Peer.java"):
            shutil.copy(INCIDENT / name, self.root)
        expect(self.init(), 0, "Node (Node.java)", "leads after", "waitsForVotes is false")
        self.expect_draft("Sim.remote(Peer.class, peer)", "Sim.load(", '"durable.votedFor"')
        self.assertNotIn("guess (network)", self.adapter.read_text())
        expect(run("check", "--java", self.root, "--threads", 1, "--max-term", 1), 1,
               "election_safety")

    @only_with_all
    def test_transport_and_loop_elect_a_leader(self):
        write(self.root, {"src/acme/Server.java": SERVER})
        done = self.init()
        expect(done, 0, "election acme.Server (", "others acme.Server.Memory", "n1 leads after")
        self.assertNotIn("Ballot (", done.stdout)
        self.expect_draft("package acme;", '"PRIMARY"', "guess (peers): members includes",
                          "guess (time): timeoutMillis", "Sim.folder().toPath()")

    @only_with_all
    def test_second_init_only_tries_the_adapter(self):
        write(self.root, {"Server.java": SERVER})
        expect(self.init("--dry-run"), 0)
        before = snapshot(self.root)
        expect(self.init(), 0, "n1 leads after", "only tries it")
        self.assertEqual(snapshot(self.root), before)

    @only_with_all
    def test_maven_project_gets_only_the_adapter(self):
        write(self.root, {"pom.xml": pom("server"), "src/main/java/acme/Server.java": SERVER})
        before = set(snapshot(self.root))
        expect(self.init(), 0, "n1 leads after")
        self.assertEqual(set(snapshot(self.root)) - before, {self.adapter})

    @only_with_all
    def test_gradle_project_runs_once_it_is_built(self):
        source = "src/main/java/acme/Server.java"
        write(self.root, {"build.gradle": "", source: SERVER})
        expect(self.init(), 2, "build the project first")
        self.expect_draft("\n// scrutineer:classpath build/classes/java/main\n", "@build/jars.txt")
        self.adapter.unlink()
        (self.root / "build/classes/java/main").mkdir(parents=True)  # A failed build leaves this.
        expect(self.init(), 2, "acme.Server", "build the project first")
        tool("javac", "-g", "-d", self.root / "build/classes/java/main", self.root / source)
        self.adapter.unlink()
        expect(self.init(), 0, "n1 leads after")

    def test_no_election_gives_a_template(self):
        done = self.expect_compiling_draft({"Sum.java": "class Sum { int term; }"},
                                           "No class looks like an election")
        expect(done, 0, "Replace each Sim.fillIn")

    @only_with_all
    def test_unknown_arguments_are_marked_and_no_code_runs(self):
        source = """
            class Elector<T> {
              static { Runtime.getRuntime().halt(3); }
              static final int LEADER = 2;
              int state;
              long epoch;
              Elector(T node, byte[] key, java.util.List<? extends T> peers, double odds) {}
              void init(String hostName) {}
              void run() throws Exception {}
            }"""
        self.expect_compiling_draft(
            {"Elector.java": source}, 'byte[] key = Sim.fillIn("the byte[] for key")',
            '.equals("2")', "node.init(hostName)", 'Sim.invoke(node, "run")')

    @only_with_all
    def test_peers_may_be_uris(self):
        self.expect_compiling_draft({"Elector.java": """
            class Elector {
              boolean isLeader;
              Elector(java.util.Map<String, java.net.URI> peers) {}
              void start() {}
            }"""}, 'peers.put(peer, URI.create("http://" + peer + ":7000"));')

    @only_with_all
    def test_type_that_the_adapter_cannot_name_gives_the_template(self):
        self.expect_compiling_draft({"Elector.java": """
            class Elector {
              private static class Key {}
              boolean isLeader;
              Elector(Key key) {}
              void start() {}
            }"""}, "Elector looks like the election, but no draft for it compiles")

    @only_with_all
    def test_singleton_whose_start_throws_anything_gets_a_draft(self):
        self.expect_compiling_draft({"Elector.java": """
            class Elector {
              boolean isLeader;
              private Elector() {}
              public static Elector getInstance() { return new Elector(); }
              void start() throws Throwable {}
            }"""}, "node = Elector.getInstance();", 'Sim.invoke(node, "start");')

    @only_with_all
    def test_role_may_be_an_object_that_several_classes_share(self):
        self.expect_compiling_draft({"Elector.java": """
            enum RoleName { FOLLOWER, LEADER }
            class Part { RoleName name; int term; }
            class Appender { Part part; void start() {} }
            class Elector { Part part; void start() {} }
            """}, "new Elector()", '"role", Sim.field(node, "part.name")')

    @only_with_all
    def test_constants_of_a_role_may_have_their_own_class(self):
        self.expect_compiling_draft({"Elector.java": """
            interface NodeStatus { int LEADER = 2; }
            class Elector { int status; void start() {} }
            """}, '"status")).equals("2")')

    @only_with_all
    def test_from_chooses_any_class(self):
        self.expect_compiling_draft(
            {"Server.java": SERVER, "Lock.java": "class Lock { Lock(String id) {} }"},
            "new Lock(id)", 'Sim.fillIn("whether the node leads")', options=["--from", "Lock"])

    def test_wrong_from_lists_the_candidates(self):
        write(self.root, {"Server.java": SERVER})
        expect(self.init("--from", "Sever"), 65, "--from Sever names no class",
               "look like an election: acme.Server")
        self.assertFalse(self.adapter.exists())

    @only_with_all
    def test_missing_library_is_named(self):
        write(self.root, {"Node.java": "import org.acme.Log;\nclass Node {}"})
        expect(self.init(), 65, "Node.java:1: package org.acme does not exist", "folder lib")
        self.assertFalse(self.adapter.exists())

    def test_file_is_no_project(self):
        write(self.root, {"Server.java": SERVER})
        expect(run("init", "java", self.root / "Server.java"), 65, "takes the project's folder")


if __name__ == "__main__":
    unittest.main()
