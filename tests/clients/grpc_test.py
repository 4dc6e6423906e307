"""Releases of gRPC for Go from their modules. tests/go compares Debian's with its stand-in."""
import shutil
import subprocess
import unittest

from client_project import Project
from running import ROOT, expect, folder_of, only_with_all, run

PROJECT = Project("grpc", has_own_pins=True)


def edit(name, old, new):
    text = (PROJECT.folder / name).read_text()
    assert old in text, f"no '{old}' in {name}"
    (PROJECT.folder / name).write_text(text.replace(old, new))


def simulate():
    return run("simulate", "--go", PROJECT.folder, "--seed", 1, "--walks", 20)


def output_of(*command):
    return subprocess.check_output(command, text=True, timeout=600)


class Releases(unittest.TestCase):
    def setUp(self):
        PROJECT.take(PROJECT.cases)

    def test_the_newest_elects_a_leader(self):
        expect(simulate(), 2, "met no violation", "a lost leader is replaced")

    @only_with_all
    def test_the_newest_shows_a_second_vote(self):
        edit("election.go", "isNew := term > n.term", "isNew := term >= n.term")
        expect(simulate(), 1, "VIOLATED: election_safety")

    @only_with_all
    def test_an_idle_channel_needs_connect(self):
        edit("election.go", "var reply ", "if connections[peer].GetState() != 2 { // Ready\n"
             "connections[peer].Connect()\nreturn false\n}\nvar reply ")
        expect(simulate(), 2, "met no violation", "a lost leader is replaced")
        edit("election.go", "connections[peer].Connect()", "")
        edit("election.go", "grpc.NewClient", "grpc.Dial")
        expect(simulate(), 1, "VIOLATED: no recovery")

    @only_with_all
    def test_older_ones_elect_a_leader(self):
        edit("election.go", '"google.golang.org/grpc/credentials/insecure"', "")
        edit("election.go", "WithTransportCredentials(insecure.NewCredentials())", "WithInsecure()")
        edit("election.go", "grpc.NewClient", "grpc.Dial")
        for version in "v1.21.4", "v1.83.2":
            with self.subTest(version):
                (PROJECT.folder / "go.mod").write_text(
                    f"module cases\n\ngo 1.22\n\nrequire (\ngoogle.golang.org/grpc {version}\n"
                    "google.golang.org/protobuf v1.28.1\n)\n")
                PROJECT.go("list", "-mod=mod", "-deps", ".")
                expect(simulate(), 2, "met no violation", "a lost leader is replaced")

    @only_with_all
    def test_the_stand_in_prints_the_same_as_the_newest(self):
        for name in "grpc", "events":
            shutil.copytree(ROOT / "tests/go/standins" / name, PROJECT.folder / name)
        edit("go.mod", "module example.com/election", "module standins")
        real = folder_of(self) / "real"
        PROJECT.go("build", "-mod=mod", "-o", real, "./grpc")
        patched = output_of(ROOT / "tests/go/rewriter.sh", "program", PROJECT.folder / "grpc")
        expected = output_of(real)
        self.assertIn("not the leader", expected)
        self.assertEqual(output_of(patched.strip()), expected)


if __name__ == "__main__":
    unittest.main()
