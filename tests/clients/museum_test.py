"""Published releases before and after a fix. Each library has one adapter, in museum/.

The release with the fix must pass a sweep, and the release before it must fail that sweep's gate.
Each test is named after the commit of its fix. The earlier releases have these bugs:

client-go 710705cfe: the store refuses the release, so the Lease stays.
client-go d04c2ced1, 500bfe00c: a stop during a read, or a write, leaves the Lease behind.
client-go f9eba8e8c: a stop hangs while the store is silent.
controller-runtime d0c20b43: a follower that stops begins the leader's work.
controller-runtime 5bf58741: one call without an answer deposes the leader.
redsync a3a2370: it extends a lock that has run out, so two nodes lead for ever.
redsync 33cc69e: a node that waits for the lock stops late.
redsync 879d3ae: one failed renewal frees the lock while the node still leads.
hashicorp/raft 656e6c0: a node without a vote stands for election.
Python's kubernetes c0b60e080: an exception ends the leader's work, and it keeps the Lease.
"""
import functools
import pathlib
import shutil
import subprocess
import sys
import unittest

from client_project import CACHE
from releases import expect_fix
from running import ROOT, expect, run

CASES = pathlib.Path(__file__).resolve().parent / "museum"
# With ReleaseOnCancel, client-go tries to free its Lease before it reports the loss.
LATE_LOSS = "single_leader/a-leader-outlasts-its-lease-after-a-failed-call"
TAKES_AWAY = "single_leader/a-node-takes-away-the-live-lease-of-another"
IN_WRITE = "recovers/a-stop-during-a-write-leaves-the-lease-behind"
IN_READ = "recovers/a-stop-leaves-the-lease-behind"


def modules_of(library, version):
    if library == "client-go":
        return [f"k8s.io/{one} v{version}" for one in ("api", "apimachinery", "client-go")]
    if library == "controller-runtime":
        return [f"sigs.k8s.io/controller-runtime v{version}"]
    if library == "raft":
        return [f"github.com/hashicorp/raft v{version}",
                "github.com/hashicorp/raft-boltdb v0.0.0-20220329195025-15018e9b97e0"]
    return [f"github.com/go-redsync/redsync{'/v4' * version.startswith('4')} v{version}"]


def project_with(library, version):
    """A file such as v4.go calls the API of that major version."""
    folder = CACHE / "museum" / library
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(CASES / library, folder, ignore=shutil.ignore_patterns(f"v[!{version[0]}].go"))
    if library == "controller-runtime":
        shutil.copytree(ROOT / "examples/go/operator", folder, dirs_exist_ok=True)
    required = "\n".join(modules_of(library, version))
    (folder / "go.mod").write_text(f"module museum\n\ngo 1.21\n\nrequire (\n{required}\n)\n")
    subprocess.run(["go", "list", "-mod=mod", "-deps", "."], cwd=folder, check=True,
                   stdout=subprocess.DEVNULL)
    return folder


class Go(unittest.TestCase):
    def pair(self, library, before, after, words, unfixed=()):
        expect_fix("--go", functools.partial(project_with, library), before, after, words, unfixed)

    def test_redsync_a3a2370(self):
        self.pair("redsync", "1.2.0", "1.3.0", "two-nodes-lead-for-ever")

    def test_redsync_33cc69e(self):
        self.pair("redsync", "4.4.3", "4.4.4", "the gate has stop = ")

    def test_redsync_879d3ae(self):
        self.pair("redsync", "4.12.0", "4.12.1", "frees-its-lease-before-it-stops")

    def test_client_go_710705cfe(self):
        self.pair("client-go", "0.17.13", "0.17.14", "the-release-at-a-stop-leaves-the-lease",
                  [LATE_LOSS, IN_WRITE, IN_READ])

    def test_client_go_d04c2ced1(self):
        self.pair("client-go", "0.25.16", "0.26.0", IN_READ, [LATE_LOSS, IN_WRITE])

    def test_client_go_f9eba8e8c(self):
        self.pair("client-go", "0.30.14", "0.31.0", "the gate has stop_in_outage = ",
                  [LATE_LOSS, IN_WRITE])

    def test_client_go_500bfe00c(self):
        self.pair("client-go", "0.33.13", "0.34.0", IN_WRITE, [LATE_LOSS, TAKES_AWAY])

    def test_controller_runtime_d0c20b43(self):
        self.pair("controller-runtime", "0.17.2", "0.17.3", "a-node-leads-without-the-lease")

    def test_controller_runtime_5bf58741(self):
        self.pair("controller-runtime", "0.19.2", "0.19.3", "without an answer now deposes")

    def test_raft_656e6c0(self):
        self.pair("raft", "1.3.2", "1.3.3", "no member now stands for election")


class Python(unittest.TestCase):
    def test_kubernetes_c0b60e080(self):
        for version, *result in ("36.0.3", 1, "in Worker.work"), ("37.0.0", 2, "met no violation"):
            home = CACHE / f"museum/kubernetes-{version}"
            subprocess.run([sys.executable, "-m", "venv", home], check=True)
            subprocess.run([home / "bin/pip", "install", "-q", "greenlet",
                            f"kubernetes=={version}"], check=True)
            expect(run("simulate", "--python", CASES / "kubernetes/adapter.py", "--property",
                       "no_panic", "--seed", 1, "--walks", 12, PYTHON=str(home / "bin/python")),
                   *result)


if __name__ == "__main__":
    unittest.main()
