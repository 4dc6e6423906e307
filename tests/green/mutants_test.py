"""Changes one condition or assignment at a time in a correct election and in a correct lease. A
mutant may hold only if the table says why. It tries a seeded sample, or with
SCRUTINEER_ALL_MUTANTS=1 all mutants."""
import os
import pathlib
import random
import shutil
import subprocess
import tempfile
import unittest

from running import HERE, ROOT, expect, run, sets

SEED = 1
SAMPLE_SIZE = 3  # of the table, and as many of the others, for each program

# No run is cut by a clock. The limit on states ends the search for a second violation.
ELECTION_BOUNDS = ["--search", "cover", "--servers", 3, "--max-term", 2, "--max-states", 10_000,
                   *sets(max_crashes=1)]
LEASE_BOUNDS = ["--servers", 2, "--max-term", 2,
                *sets(max_crashes=1, max_pause="any", max_delay="any", max_failures="any")]

HARMLESS = "harmless"
LIVENESS = "a matter of liveness"
BEYOND = "beyond the bounds"

NO_REPLY = HARMLESS, "a call that fails leaves a zero reply, which changes nothing"
LATE_NEWS = LIVENESS, "a node learns later of a newer term"
EARLY = LIVENESS, "a node starts elections too early"
NO_DIAL_FAILS = BEYOND, "the nil client of a dial that fails panics"
THREE_SERVERS = BEYOND, "of 3 servers, a candidate and one voter are a majority"

ELECTION = {
    "Run: n.role == Leader is false": (LIVENESS, "a leader sends no heartbeats"),
    "Run: time.Now().After(n.deadline) is true": EARLY,
    "RequestVote: n.seeTerm(request.Term) is lost": LATE_NEWS,
    "RequestVote: reply.Term is not set": LATE_NEWS,
    "RequestVote: request.Term == n.Term is true":
        (LIVENESS, "a vote is wasted on an old candidate, whom the reply's term deposes"),
    "RequestVote: n.VotedFor == request.From is false": (LIVENESS, "a vote is not repeated"),
    "RequestVote: n.resetTimer() is lost": EARLY,
    "Heartbeat: n.seeTerm(request.Term) is lost": LATE_NEWS,
    "Heartbeat: reply.Term is not set": LATE_NEWS,
    "Heartbeat: request.Term == n.Term is true": (LIVENESS, "an old heartbeat deposes a leader"),
    "Heartbeat: request.Term == n.Term is false": EARLY,
    "Heartbeat: n.role is not set": (HARMLESS, "the loser stays a candidate without a majority"),
    "Heartbeat: n.resetTimer() is lost": EARLY,
    "sendHeartbeat: reply is spoiled": LATE_NEWS,
    "sendHeartbeat: err is spoiled": NO_REPLY,
    "sendHeartbeat: err == nil is true": NO_REPLY,
    "sendHeartbeat: err == nil is false": LATE_NEWS,
    "sendHeartbeat: n.seeTerm(reply.Term) is lost": LATE_NEWS,
    "call: err is spoiled": NO_DIAL_FAILS,
    "call: err != nil is false": NO_DIAL_FAILS,
    "call: err is not set": NO_REPLY,
    "resetTimer: n.deadline is not set": EARLY,
    "becomeCandidate: n.resetTimer() is lost": EARLY,
    "hasMajority: 2*len(n.votes) > len(n.peers)+1 is true": THREE_SERVERS,
    "hasMajority: 2*len(n.votes) > len(n.peers)+1 or equal": THREE_SERVERS,
    "startElection: n.votes is not set": (BEYOND, "votes of an old term decide with 5 servers"),
    "requestVote: err is spoiled": NO_REPLY,
    "requestVote: err != nil is false": NO_REPLY,
    "requestVote: n.seeTerm(reply.Term) is lost": LATE_NEWS,
    "requestVote: n.role == Candidate is true":
        (HARMLESS, "a node with a majority is a candidate, or leads already"),
    "requestVote: n.hasMajority() is true": THREE_SERVERS,
}

NO_RESULT = HARMLESS, "a call that fails also returns 0 or false"
FENCED = HARMLESS, "the store refuses a late write, and the clock ends the lead"
NO_RENEWAL = LIVENESS, "the holder gives up a lease that it could keep"

LEASE = {
    "Run: ctx.Err() == nil is true": (HARMLESS, "nobody ends the context"),
    "Run: err is spoiled": NO_RESULT,
    "Run: err == nil is true": NO_RESULT,
    "Run: n.trustUntil(time.Time{}) is lost": (HARMLESS, "the node leads until its lease ends"),
    "lead: n.Leads() is true": FENCED,
    "lead: n.write(ctx, token) is true": FENCED,
    "lead: n.write(ctx, token) is false": NO_RENEWAL,
    "lead: err is spoiled": NO_RESULT,
    "lead: n.trustUntil(asked.Add(leaseTime)) is lost": NO_RENEWAL,
    "lead: err != nil is true": NO_RENEWAL,
    "lead: err != nil is false": NO_RESULT,
    "lead: !isHeld is true": NO_RENEWAL,
    "write: isAccepted is spoiled": FENCED,
    "write: err is spoiled": NO_RESULT,
    "write: err == nil is true": NO_RESULT,
    "write: err == nil is false": NO_RENEWAL,
    "write: isAccepted is true": FENCED,
    "write: isAccepted is false": NO_RENEWAL,
}

# Wider bounds, within which a mutant of this kind falls.
WIDER = {THREE_SERVERS: ["--servers", 4, "--max-term", 1],
         NO_DIAL_FAILS: ["--max-term", 1, *sets(max_dial_failures=1)]}


class Mutants(unittest.TestCase):
    def mutate(self, package, files):
        """Returns the names of the mutants."""
        work = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, work)
        shutil.copytree(ROOT / "examples/go/incident", work, dirs_exist_ok=True)
        self.package = work / package
        return subprocess.check_output(["go", "run", HERE / "mutants/mutate.go", "--", *files],
                                       cwd=self.package, text=True).splitlines()

    def check(self, mutant, bounds):
        return run("check", "--go", self.package, "--threads", 1, *bounds, MUTANT=mutant)

    def judge(self, names, table, bounds):
        self.assertEqual(set(table) - set(names), set())
        green, others = list(table), [name for name in names if name not in table]
        if os.environ.get("SCRUTINEER_ALL_MUTANTS") == "1":
            expect(self.check("none", bounds), 0)
        else:
            chance = random.Random(SEED)
            green, others = chance.sample(green, SAMPLE_SIZE), chance.sample(others, SAMPLE_SIZE)
        for name in green:
            with self.subTest(name):
                expect(self.check(name, bounds), 0)
                if table[name] in WIDER:
                    expect(self.check(name, WIDER[table[name]]), 1)
        for name in others:
            with self.subTest(name):
                done = self.check(name, bounds)
                self.assertIn(done.returncode, (1, 3), done.stdout)  # 3: nobody ever leads

    def test_election(self):
        self.judge(self.mutate("correct", ["node.go", "election.go"]), ELECTION, ELECTION_BOUNDS)
        expect(self.check("RequestVote: n.save(n.Durable) is lost", ELECTION_BOUNDS), 1, "Crash")

    def test_lease(self):
        self.judge(self.mutate("lease", ["node.go", "write.go"]), LEASE, LEASE_BOUNDS)
        expect(self.check("Run: token is spoiled", LEASE_BOUNDS), 1, "VIOLATED: fencing")
        expect(self.check("lead: asked is spoiled", LEASE_BOUNDS), 1, "VIOLATED: single_leader")


if __name__ == "__main__":
    unittest.main()
