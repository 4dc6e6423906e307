"""kazoo and go-zookeeper run whole on our ZooKeeper."""
import pathlib
import shutil
import subprocess
import unittest

from running import expect, folder_of, only_with_all, run

HERE = pathlib.Path(__file__).resolve().parent
PASSED = 0, "PASSED (sampled)"
LEADS_ON = 1, "a node leads long after its lease has ended"

# This library leaves the client and the path to its callers.
GO_LIBRARY = """package elect
import "github.com/go-zookeeper/zk"
type Elector struct { conn *zk.Conn; path string; leader bool }
func NewElector(conn *zk.Conn, path string) *Elector { return &Elector{conn: conn, path: path} }
func (e *Elector) IsLeader() bool { return e.leader }
func (e *Elector) Run() { e.leader = zk.NewLock(e.conn, e.path, zk.WorldACL(31)).Lock() == nil }
"""


class Case(unittest.TestCase):
    sources, elector, language = "", "", ""

    def setUp(self) -> None:
        self.folder = folder_of(self) / "service"
        shutil.copytree(HERE / self.sources, self.folder)

    def change(self, old: str, new: str) -> None:
        file = self.folder / self.elector
        self.assertIn(old, file.read_text())
        file.write_text(file.read_text().replace(old, new))

    def sweep(self, adapter: str) -> "subprocess.CompletedProcess[str]":
        return run("sweep", f"--{self.language}", self.folder / adapter, calls="200k")

    def draft(self, adapter: str) -> None:
        (self.folder / adapter).unlink()
        expect(run("init", self.language, self.folder), 0, "a client of ZooKeeper", "leads after")


class Kazoo(Case):
    sources, elector, language = "zookeeper_python", "elector.py", "python"

    def ignore_losses(self) -> None:
        self.change("state != KazooState.CONNECTED", "state == 'CLOSED'")

    def test_an_election_is_red_only_if_it_ignores_its_loss(self) -> None:
        words = ["simulate", "--python", self.folder / "adapter.py", "--property", "single_leader",
                 "--threads", 1, "--seed", 1, "--walks", 20]
        expect(run(*words), 2, "met no violation")
        self.ignore_losses()
        expect(run(*words), 1, "VIOLATED: single_leader", "runs out", "> self.lost.wait()")

    @only_with_all
    def test_a_sweep_tells_them_apart_too(self) -> None:
        expect(self.sweep("adapter.py"), *PASSED)
        self.ignore_losses()
        expect(self.sweep("adapter.py"), *LEADS_ON, "create /leader/*__lock__ (ephemeral, seq")

    @only_with_all
    def test_a_draft_runs_a_lock_that_keeps_its_client(self) -> None:
        shutil.copy(self.folder / "locker.py", self.folder / self.elector)
        (self.folder / "locker.py").unlink()
        self.draft("adapter.py")
        expect(self.sweep("scrutineer_adapter.py"), *PASSED)


@only_with_all
class GoZooKeeper(Case):
    sources, elector, language = "zookeeper", "elector.go", "go"

    def test_a_lock_passes(self) -> None:
        expect(self.sweep("."), *PASSED)

    def test_a_draft_of_a_lock_that_ignores_its_loss_is_red(self) -> None:
        self.change("event.State == zk.StateDisconnected", "event.State == zk.StateAuthFailed")
        self.draft("scrutineer.go")
        expect(self.sweep("."), *LEADS_ON, "the session of n")

    def test_a_draft_connects_for_a_library(self) -> None:
        (self.folder / self.elector).write_text(GO_LIBRARY)
        self.draft("scrutineer.go")

    def test_an_overlap_after_a_lost_session_is_a_limit(self) -> None:
        self.change("<-lost\n", "<-lost\n\ttime.Sleep(6 * time.Second)\n")
        expect(self.sweep("."), *PASSED, "the lease goes with its session", "two leaders at")

    def test_a_search_and_fencing_are_refused(self) -> None:
        expect(run("check", "--go", self.folder), 65, "no search runs a client of ZooKeeper")
        self.elector = "scrutineer.go"
        self.change('Lease: "/leader"', 'Lease: "/leader", Protected: "/data"')
        expect(self.sweep("."), 65, "leave out Protected")


if __name__ == "__main__":
    unittest.main()
