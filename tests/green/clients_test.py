"""What clients see: stale reads, lost writes, proofs, and slips that must not be green."""
import json
import sys
import unittest
import xml.etree.ElementTree as ElementTree

from projects import INCIDENT, ProjectCase
from running import HERE, RUNS_ALL, expect, only_with_all, result_of, run, sets

REGISTER = INCIDENT / "register"
EXACT_TIME = sets(pauses="false", max_slowdown=1)
# The setting `slip` changes the example's Get and Put.
SLIPS = """Get: func() (string, error) {
    if slip() == "leaders_copy" && n.role == Leader {
        return r.Entry.Value, nil
    }
    writes := puts
    value, err := r.Get()
    switch {
    case slip() == "torn" && puts > writes && err == nil:
        return "", nil
    case slip() == "panics" && err != nil && err != errNotLeader && n.Term == 3:
        return []string{}[puts], nil
    case slip() == "always_fails" || slip() == "missing_key" && value == "":
        return "", errNotLeader
    case slip() == "wrapped":
        return "[" + value + "]", err
    }
    return value, err
},
Put: func(value string) error {
    if slip() == "creates" && value != "a" {
        return errNotLeader
    } else if slip() == "torn" && n.role == Leader {
        puts++
    }
    return r.Put(value)
},"""
SLIP = 'slip := sim.Setting("slip", "none", "", "none", "always_fails", "missing_key", "wrapped", '\
    '"leaders_copy", "torn", "panics", "creates")\nsim.Main('


def simulate(target, walks, *words):
    return run("simulate", *target, "--seed", 1, "--walks", walks, *words, PYTHON=sys.executable)


def verdict_of(result):
    [one] = [one for one in result["properties"] if one["name"] == "linearizable"]
    return one["verdict"], one.get("length")


class Register(ProjectCase):
    target = "--go", REGISTER

    def test_a_hasty_write_is_lost_for_good(self):
        trace, picture = self.scratch / "trace.json", self.scratch / "trace.svg"
        # In the shortest wrong read, the old leader still has the value, and passes it on later.
        for name, *texts in (("no_lost_write", "is lost for good", "> return nil // The bug"),
                             ("linearizable", "is not lost", "> return newest.Value, err")):
            expect(simulate(self.target, 100, "--property", name, "--trace", trace, "--output",
                            picture), 1, f"VIOLATED: {name}", "acknowledged", "still read",
                   *texts)
            expect(run("replay", trace, *self.target), 0)
            self.assertLess(len(json.loads(trace.read_text())["steps"]), 30)
        cited = ["".join(one.itertext()) for one in ElementTree.parse(picture).iter()
                 if one.get("class") == "operation cited"]
        self.assertRegex(" ".join(cited), r"(?s)put . begins at step.*get .+ begins at step")

    def test_bounds_that_cannot_ask_the_question_are_vacuous(self):
        check = "check", *self.target, "--servers", 2, "--search", "cover", *sets(fixed="true")
        expect(run(*check), 0, "linearizable", "max_puts 1")
        for words, text in (((*sets(max_gets=0),), "a later get succeeds"),
                            ((*sets(max_puts=0),), "a later get succeeds"),
                            (("--max-term", 1), "in a later term")):
            expect(run(*check, "--property", "linearizable", *words), 3, text)

    def test_a_search_refuses_what_only_a_simulation_can_decide(self):
        expect(run("check", *self.target, "--property", "no_lost_write"), 65, "only a simulation")
        expect(run("check", *self.target, *EXACT_TIME), 65, "whose clocks agree")

    def test_a_node_without_clients_has_neither_their_property_nor_their_bounds(self):
        check = "check", "--go", INCIDENT / "correct", "--max-term", 1, "--search", "cover"
        self.assertNotRegex(run(*check).stdout, "max_puts|linearizable")
        expect(run(*check, "--property", "linearizable"), 65, "has no put and get")

    @only_with_all
    def test_a_sweep_proves_only_the_mended_twin(self):
        expect(run("sweep", *self.target, *sets(fixed="true")), 0, "linearizable")
        expect(run("sweep", *self.target), 1, "lost data: no_lost_write", ": linearizable at")


class Slips(ProjectCase):
    def setUp(self):
        super().setUp()
        self.take(REGISTER)
        self.edit("scrutineer.go", "Get:  r.Get,", SLIPS)
        self.edit("scrutineer.go", "Put:  r.Put,", "")
        self.edit("scrutineer.go", "go n.Run()", "go n.Run()\nputs := 0")
        self.edit("scrutineer.go", "sim.Main(", SLIP)
        self.target = "--go", self.root / "election", *sets(fixed="true")

    def gate(self, slip, name):
        (self.root / "gate.toml").write_text(
            f'[[run]]\ngo = "election"\nsearch = "simulate"\nseed = 1\nruns = 24\nfixed = true\n'
            f'slip = "{slip}"\nproperties = ["{name}"]\n')
        return self.scrutineer("suite", "gate.toml")

    def test_reductions_and_the_cover_agree_with_the_plain_search(self):
        small = "check", *self.target[:2], "--servers", 2, "--property", "linearizable", *sets(
            **{"max_inputs.heartbeat": 0})
        for slip, verdict in ("leaders_copy", "violated"), ("none", "holds"):
            with self.subTest(slip):
                words = *small, *sets(slip=slip, fixed=str(slip == "none").lower())
                plain = result_of(*words, "--no-reduction", "--no-sleep-sets")
                self.assertEqual(verdict_of(plain)[0], verdict)
                reduced = result_of(*words)
                self.assertEqual(verdict_of(reduced), verdict_of(plain))
                self.assertLess(reduced["distinct"], plain["distinct"])
                for threads in 1, 3:
                    cover = result_of(*words, "--search", "cover", "--threads", threads)
                    self.assertEqual(verdict_of(cover)[0], verdict)
                    self.assertIn("symmetry", cover["reductions"])

    def test_a_write_may_begin_during_the_last_read(self):
        expect(run("check", *self.target, "--servers", 2, "--max-term", 1, "--property",
                   "linearizable", *sets(slip="torn", max_puts=2)), 1, "still read the empty")

    def test_no_slip_is_green(self):
        expect(self.gate("panics", "linearizable"), 3, "a run was refused")
        expect(self.gate("creates", "linearizable"), 3, "two puts are acknowledged")
        for name in "linearizable", "no_lost_write":
            expect(self.gate("none", name), 0)
            expect(self.gate("always_fails", name), 3, "a later get succeeds")
            expect(self.gate("missing_key", name), 3, 'the empty register returns ""')
        done = simulate(self.target, 20, *sets(slip="wrapped"))
        expect(done, 1, "No client has written that")
        self.assertNotRegex(done.stdout, "lost data|lost for good")
        expect(run("check", *self.target, "--servers", 2, "--search", "cover",
                   *sets(slip="always_fails")), 3, "a later get succeeds")


class Python(unittest.TestCase):
    peers = "--python", HERE / "register/adapter.py"
    lease = "--python", HERE / "register/lease.py"

    @only_with_all
    def test_a_read_under_a_lease_needs_a_wrong_clock(self):
        asked = "--property", "linearizable"
        expect(simulate(self.peers, 100, *asked), 1, "the write is not lost", "a slow clock",
               "> return self.entry[1] # serves the read", " ".join(EXACT_TIME))
        expect(simulate(self.peers, 200, *asked, *EXACT_TIME), 2,
               "met no violation", "reads succeeded")

    @only_with_all
    def test_a_hasty_write_is_lost(self):
        expect(simulate(self.peers, 20, "--property", "linearizable", *sets(hasty="true")), 1,
               "The write is lost for good")

    def test_a_lease_in_a_store_has_clients_too(self):
        check = "check", *self.lease, "--servers", 2, "--property", "linearizable", *sets(
            max_delay=0)
        if RUNS_ALL:
            expect(run(*check, PYTHON=sys.executable), 0, "HOLDS: no_panic, linearizable")
        expect(run(*check, *sets(reads_copy="true"), PYTHON=sys.executable), 1,
               "still read the empty register")
        expect(simulate(self.lease, 30, "--property", "linearizable", *sets(reads_copy="true")), 1,
               "The write is lost for good")


if __name__ == "__main__":
    unittest.main()
