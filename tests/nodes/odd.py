"""Small node programs that misbehave, or that use a corner of the wire.

    odd.py MODE [FOLDER]

Each mode is the election `Plain` with one thing changed; MODES at the end lists them. With FOLDER,
every process leaves a file there that is named after its process id.
"""
import json
import os
import sys
import time


def log(line):
    print(line, file=sys.stderr, flush=True)


def note_process(pid):
    if len(sys.argv) > 2:
        open(os.path.join(sys.argv[2], str(pid)), "w").close()


class Plain:
    """A correct election. Only granted votes are sent. The first leader takes three steps."""

    def __init__(self, name, nodes, disk):
        self.name = name
        self.nodes = nodes
        self.term = disk["term"] if disk else 0
        self.voted_for = disk["voted_for"] if disk else None
        self.role = "follower"
        self.votes = set()
        self.sent = []
        self.start(disk)

    @staticmethod
    def hello():
        return {"version": 1, "name": "odd"}

    @staticmethod
    def encode(answer):
        return json.dumps(answer)

    def start(self, disk):
        pass

    def send(self, dest, kind, **members):
        self.sent.append({"dest": dest, "body": {"type": kind, "term": self.term, **members}})

    def broadcast(self, kind, **members):
        for other in self.nodes:
            if other != self.name:
                self.send(other, kind, **members)

    def quorum(self):
        return len(self.nodes) // 2 + 1

    def follow(self, term):
        if term > self.term:
            self.term, self.voted_for, self.role, self.votes = term, None, "follower", set()

    def lead(self):
        self.role, self.votes = "leader", set()

    def ask(self):
        self.broadcast("RequestVote")

    def is_free_for(self, src, body):
        return self.voted_for in (None, src)

    def on_timeout(self):
        self.term += 1
        self.role, self.voted_for, self.votes = "candidate", self.name, {self.name}
        self.ask()

    def on_RequestVote(self, src, body):
        self.follow(body["term"])
        if body["term"] == self.term and self.is_free_for(src, body):
            self.voted_for = src
            self.send(src, "Vote")

    def on_Vote(self, src, body):
        if self.role == "candidate" and body["term"] == self.term:
            self.votes.add(src)
            if len(self.votes) >= self.quorum():
                self.lead()

    def handle(self, request):
        self.sent = []
        if request["type"] == "input":
            getattr(self, "on_" + request["name"])()
        else:
            getattr(self, "on_" + request["body"]["type"])(request["src"], request["body"])

    def view(self):
        return {"role": self.role, "term": self.term, "voted_for": self.voted_for}

    def state(self):
        return {**self.view(), "votes": sorted(self.votes)}

    def inputs(self):
        return [] if self.role == "leader" else ["timeout"]

    def disk(self):
        return {"term": self.term, "voted_for": self.voted_for}

    def answer(self):
        return {"state": self.state(), "view": self.view(), "send": self.sent,
                "inputs": self.inputs(), "disk": self.disk()}

    def replayed(self):
        return {}


# ---- programs that fail

class Panic(Exception):
    pass


def panic():
    raise Panic("the ballot box is on fire")


def leave():
    sys.exit(7)


def die():
    os.kill(os.getpid(), 9)  # unlike SIGSEGV, SIGKILL leaves no core file


def hang():
    while True:
        time.sleep(600)


def failing(fail):
    class Failing(Plain):
        """Fails where it would become leader."""

        def lead(self):
            log("last words of " + self.name)
            fail()
    return Failing


def failing_unreached(fail):
    class Failing(Plain):
        """Fails on a vote for a term that it has not begun. No run delivers that vote."""

        def on_Vote(self, src, body):
            if body["term"] > self.term:
                fail()
            super().on_Vote(src, body)
    return Failing


class PanicInTerm2(Plain):
    """With max_term 1, the bound would withhold the step that panics."""

    def ask(self):
        if self.term == 2:
            panic()
        super().ask()


class PanicAtRestart(Plain):
    def start(self, disk):
        if self.term > 0:
            panic()


# ---- programs that break a promise of the wire

class Random(Plain):
    def ask(self):
        self.broadcast("RequestVote", nonce=os.urandom(6).hex())


class Unanimous(Plain):
    """Correct. It needs every vote, so the set of votes matters even with three servers."""

    def quorum(self):
        return len(self.nodes)


class ForgottenVotes(Unanimous):
    def state(self):
        return self.view()


class TwoViews(Unanimous):
    """The view shows the number of votes, but the state does not have it."""

    def state(self):
        return super().view()

    def view(self):
        return {**super().view(), "tally": len(self.votes)}


class TwoInputs(ForgottenVotes):
    def inputs(self):
        return [] if len(self.votes) == 2 else super().inputs()


class Counter(Plain):
    """Counts its events in the state. Nothing reads the count."""
    events = 0

    def handle(self, request):
        self.events += 1
        super().handle(request)

    def state(self):
        return {**super().state(), "statistics": {"events": self.events}}


class Noise(Plain):
    def lead(self):
        print("hooray, I am the leader")
        super().lead()


class JsonNoise(Plain):
    """Logs a line of JSON to standard output, well before it answers."""

    def lead(self):
        print(json.dumps({"level": "info", "msg": "hooray"}), flush=True)
        time.sleep(0.03)
        super().lead()


class Stranger(Plain):
    def ask(self):
        self.send("n99", "RequestVote")


class Future(Plain):
    @staticmethod
    def hello():
        return {"version": 2, "name": "odd"}


# ---- programs that must have the counts of Plain

class Wide(Plain):
    """States and messages tell terms apart only by the last bits of 64-bit integers."""
    HIGH = 2**64 - 16
    LOW = -2**63

    def state(self):
        return {**super().state(), "term": self.LOW + self.term}

    def disk(self):
        return {**super().disk(), "term": self.HIGH + self.term}

    def start(self, disk):
        self.term = disk["term"] - self.HIGH if disk else 0

    def send(self, dest, kind):
        self.sent.append({"dest": dest, "body": {"type": kind, "ballot": self.HIGH + self.term}})

    def handle(self, request):
        if "body" in request:
            request["body"]["term"] = request["body"]["ballot"] - self.HIGH
        super().handle(request)


class Shuffled(Plain):
    @staticmethod
    def encode(answer):
        def shuffled(value):
            if isinstance(value, dict):
                names = sorted(value, key=lambda name: os.urandom(2))
                return {name: shuffled(value[name]) for name in names}
            return [shuffled(item) for item in value] if isinstance(value, list) else value
        return json.dumps(shuffled(answer))


class Hashed(Plain):
    def state(self):
        return json.dumps(super().state()).encode().hex()


class Extra(Plain):
    """Adds members that the wire does not know, and answers a replay in full."""

    @staticmethod
    def hello():
        return {**Plain.hello(), "weather": "Zürich ☂"}

    @staticmethod
    def encode(answer):
        return " " + json.dumps(answer, ensure_ascii=False) + " "

    def answer(self):
        return {**super().answer(), "weather": ["☂"]}

    def replayed(self):
        return self.answer()


class SlowHello(Plain):
    is_warm = False

    @classmethod
    def hello(cls):
        if not cls.is_warm:
            time.sleep(1)
        cls.is_warm = True
        return Plain.hello()


class Slow(Plain):
    def handle(self, request):
        time.sleep(1)
        super().handle(request)


class Chatty(Plain):
    def on_timeout(self):
        super().on_timeout()
        log(f"{self.name} stands in term {self.term}")

    def lead(self):
        super().lead()
        log(f"{self.name} has won <b>term</b> {self.term}")


class Loud(Plain):
    """Writes more to standard error in one step than a pipe holds."""

    def lead(self):
        super().lead()
        log("hear, hear\n" * 10000)


class Parent(Plain):
    """Has a child process that would outlive it, and that keeps its pipes open."""
    child = None

    @classmethod
    def hello(cls):
        if cls.child is None:
            cls.child = os.fork()
            if cls.child == 0:
                hang()
                os._exit(0)
            note_process(cls.child)
        return Plain.hello()


class HangingParent(Parent):
    """Never notices the end of its input, because it hangs in its first timeout."""

    def on_timeout(self):
        if len(sys.argv) > 2:
            open(os.path.join(sys.argv[2], "hangs"), "w").close()
        hang()


# ---- other corners of the wire

class NoState(Plain):
    def answer(self):
        return {name: value for name, value in super().answer().items() if name != "state"}


class Empty(Plain):
    def answer(self):
        return {}


class NoTerm(Plain):
    def view(self):
        return {"role": self.role}

    def state(self):
        return {**super().state(), **super().view()}

    def inputs(self):
        return ["timeout"] if self.term == 0 else []


class Numbered(Plain):
    """A message names its sender by a number, which no renaming of the servers can recognise."""

    def send(self, dest, kind):
        super().send(dest, kind, index=self.nodes.index(self.name))


class OwnId(Plain):
    def view(self):
        return {**super().view(), "id": 7}


def with_crash_points(event, stores_first):
    class Interrupted(Plain):
        """A crash may come after each message that the event sends."""
        points = []

        def handle(self, request):
            before = self.disk()
            super().handle(request)
            self.points = []
            if event == (request.get("name") or request["body"]["type"]):
                disk = self.disk() if stores_first else before
                self.points = [{"sent": sent, "disk": disk} for sent in range(len(self.sent) + 1)]

        def answer(self):
            return {**super().answer(), "crash_points": self.points}
    return Interrupted


class Greeting(Plain):
    """Every start sends a greeting, which says whether the disk was new."""
    greeted = "no"

    def start(self, disk):
        self.broadcast("Hello" if disk is None else "HelloAgain", term=0)

    def on_Hello(self, src, body):
        self.greeted = "once"

    def on_HelloAgain(self, src, body):
        self.greeted = "again"

    def view(self):
        return {**super().view(), "greeted": self.greeted}

    def inputs(self):
        return []


class Recall(Plain):
    """Only a restart sends. The view has a number that a double cannot hold."""
    heard = 0

    def start(self, disk):
        if disk is not None:
            self.broadcast("Back", term=0)

    def ask(self):
        pass

    def on_Back(self, src, body):
        self.heard = 1

    def view(self):
        return {**super().view(), "heard": self.heard, "stamp": 2**63 + self.heard}


class ToItself(Plain):
    """A candidate's own vote is a message too, so the first leader takes four steps."""

    def ask(self):
        self.votes = set()
        self.send(self.name, "Vote")
        super().ask()


class FirstIsNobody(Plain):
    """Takes a vote for the node with index 0 for no vote. That bug breaks the symmetry."""

    def is_free_for(self, src, body):
        return self.voted_for in (None, src, self.nodes[0])


class Late(Plain):
    """After 40 ticks a leader can retire. Only then do an input, a message and two roles appear."""
    ticks = 0

    def on_tick(self):
        self.ticks += 1

    def on_retire(self):
        self.role = "retired"
        self.broadcast("Farewell")

    def on_Farewell(self, src, body):
        if self.role == "follower":
            self.role = "orphan"

    def state(self):
        return {**super().state(), "ticks": self.ticks}

    def inputs(self):
        if self.role == "leader":
            return ["tick" if self.ticks < 40 else "retire"]
        return [] if self.role == "retired" else ["timeout"]


class LateLog(Plain):
    """Leaves empty members out of its view, as Go's omitempty does.

    Only n1 acts. It commits after it has turned left 20 times, which no random walk does.
    """
    turns = 0

    def on_left(self):
        self.turns += 1

    def on_right(self):
        self.turns = 21

    def inputs(self):
        return ["left", "right"] if self.name == "n1" and self.turns < 20 else []

    def state(self):
        return self.turns

    def view(self):
        late = {"log": [{"term": 0}], "commit": 1} if self.turns == 20 else {}
        return {**super().view(), **late}


class Log(Plain):
    """Correct replication: a leader writes one entry in its term, and sends its whole log."""

    def start(self, disk):
        self.log = disk["log"] if disk else []  # the term of each entry
        self.commit = 0

    def last_term(self):
        return self.log[-1] if self.log else 0

    def ask(self):
        self.broadcast("RequestVote", last=self.last_term())

    def is_free_for(self, src, body):
        return super().is_free_for(src, body) and body["last"] >= self.last_term()

    def replicate(self):
        self.broadcast("Append", log=self.log, commit=self.commit)

    def learn(self, commit):
        self.commit = max(self.commit, commit)

    def on_write(self):
        self.log = self.log + [self.term]
        self.votes = {self.name}  # a leader collects acknowledgements here
        self.replicate()

    def on_Append(self, src, body):
        self.follow(body["term"])
        if body["term"] == self.term:
            self.role, self.votes, self.log = "follower", set(), body["log"]
            self.learn(body["commit"])
            self.send(src, "Stored")

    def on_Stored(self, src, body):
        if self.role == "leader" and body["term"] == self.term and self.commit < len(self.log):
            self.votes.add(src)
            if len(self.votes) >= self.quorum():
                self.commit, self.votes = len(self.log), set()
                self.replicate()

    def view(self):
        entries = [{"term": term, "value": "x"} for term in self.log]
        return {**super().view(), "log": entries, "commit": self.commit}

    def inputs(self):
        if self.role == "leader" and self.last_term() < self.term:
            return ["write"]
        return super().inputs()

    def disk(self):
        return {**super().disk(), "log": self.log}


class CommitAlone(Log):
    def on_write(self):
        super().on_write()
        self.commit = len(self.log)


class CommitFalls(Log):
    def learn(self, commit):
        self.commit = commit


FAILURES = {"panic": panic, "exit": leave, "signal": die, "hang": hang}


def with_ticket(ticket):
    class Ticket(Plain):
        """Counts only the votes that quote its ticket, which may be any random number."""

        @staticmethod
        def hello():
            return {**Plain.hello(), "edition": ticket, "events": True, "real_time": True}

        def ask(self):
            self.broadcast("RequestVote", ticket=ticket)

        def on_RequestVote(self, src, body):
            super().on_RequestVote(src, body)
            for message in self.sent:
                message["body"]["ticket"] = body["ticket"]

        def on_Vote(self, src, body):
            if body["ticket"] == ticket:
                super().on_Vote(src, body)

    return Ticket


MODES = {
    "plain": Plain,
    **{name: failing(fail) for name, fail in FAILURES.items()},
    **{"unreached-" + name: failing_unreached(fail) for name, fail in FAILURES.items()},
    "panic-in-term-2": PanicInTerm2,
    "panic-at-restart": PanicAtRestart,
    "random": Random,
    "unanimous": Unanimous,
    "forgotten-votes": ForgottenVotes,
    "two-views": TwoViews,
    "two-inputs": TwoInputs,
    "counter": Counter,
    "noise": Noise,
    "json-noise": JsonNoise,
    "stranger": Stranger,
    "future": Future,
    "wide": Wide,
    "shuffled": Shuffled,
    "hashed": Hashed,
    "extra": Extra,
    "slow-hello": SlowHello,
    "slow": Slow,
    "chatty": Chatty,
    "loud": Loud,
    "parent": Parent,
    "hanging-parent": HangingParent,
    "no-state": NoState,
    "empty": Empty,
    "no-term": NoTerm,
    "numbered": Numbered,
    "own-id": OwnId,
    "store-then-vote": with_crash_points("RequestVote", stores_first=True),
    "vote-then-store": with_crash_points("RequestVote", stores_first=False),
    "store-then-ask": with_crash_points("timeout", stores_first=True),
    "ask-then-store": with_crash_points("timeout", stores_first=False),
    "greeting": Greeting,
    "recall": Recall,
    "to-itself": ToItself,
    "first-is-nobody": FirstIsNobody,
    "ticket-7": with_ticket(7),
    "ticket-8": with_ticket(8),
    "late": Late,
    "late-log": LateLog,
    "log": Log,
    "commit-alone": CommitAlone,
    "commit-falls": CommitFalls,
}


def main():
    program = MODES[sys.argv[1]]
    note_process(os.getpid())
    sys.stdout.reconfigure(encoding="utf-8")
    for line in sys.stdin:
        request = json.loads(line)
        try:
            if request["type"] == "hello":
                assert "edition" not in request
                nodes = request["nodes"]
                answer = program.hello()
            else:
                if request["type"] == "start":
                    node = program(request["node"], nodes, request["disk"])
                else:
                    node.handle(request)
                answer = node.replayed() if request.get("replay") else node.answer()
        except Panic as failure:
            answer = {"panic": str(failure)}
        print(program.encode(answer), flush=True)


if __name__ == "__main__":
    main()
