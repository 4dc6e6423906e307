"""Has what all parties of a simulation share: seeds, crashes, preemptions and answers."""
import abc
import json
import marshal

from wire import Json, WireStep

from ... import choice
from ...base import remarks
from ...base.stream import Stream
from ...clock import timestamps
from ...network.calls import Network
from ...sched import scheduler
from ...sched.ballots import Ballots
from ...sched.exits import Incarnation, Writes
from ...sched.random_policy import RandomPolicy
from ...sched.scheduler import Scheduler
from ...standin import signals
from ...standin.chance.simulated import SimulatedSource
from ...standin.chance.sources import Draws
from ...standin.event_loop import Unread
from ...standin.files import crashes
from ...stores.calls import Calls
from .. import clients
from ..node_party import NodeParty
from ..notes import explain_preemption

# json.dumps would build this encoder anew for each answer, which takes longer than using it.
ENCODER = getattr(json.encoder, "c_make_encoder")(
    None, json.JSONEncoder().default, getattr(json.encoder, "encode_basestring_ascii"), None,
    ":", ",", False, False, True)


def compact_json(value: Json) -> str:
    return "".join(ENCODER(value, 0))


def fingerprint(view: Json) -> bytes | str:
    """marshal only copies long texts, where repr escapes them, but it takes no subclasses."""
    try:
        return marshal.dumps(view, 2)
    except ValueError:
        return repr(view)


class SimulatedHost(crashes.Host):
    """Only the runtime has this host. The user's host passes its writes on to it."""

    stream: Stream
    may_crash = False

    def choose(self, n: int) -> int:
        return self.stream.below(n)

    def bound(self, text: str) -> None:
        """`store` calls this if the step has too many crash points."""
        remarks.omit_runs(text)


class Simulation(abc.ABC):
    def __init__(self, host: SimulatedHost) -> None:
        # The scheduler has its own stream, so that a preemption changes no timeout and no id.
        self.host, self.draws, host.stream = host, Stream(host.name), Stream(f"{host.name} order")
        self.ending: Json = {}  # Once the incarnation has ended, every request gets this answer.
        self.fingerprint: bytes | str = ""
        self.view_text = ""
        Draws.source = SimulatedSource(self.draws)
        choice.stop_noting_fixed()
        if Calls.store:
            Calls.store.trim_caches()

    @abc.abstractmethod
    def is_possible(self, request: Json) -> bool:
        """Says whether the request's timer, thread or input exists. It changes nothing."""

    @abc.abstractmethod
    def take(self, request: Json) -> None:
        """Runs the code of a step."""

    @abc.abstractmethod
    def outlook(self) -> Json:
        """Returns the view, and what may happen next. The answer omits empty lists."""

    def has_new_unread_error(self) -> bool:
        return False

    def handle(self, request: Json) -> None:
        if "seed" in request:
            self.draws.reseed(request["seed"])
            self.host.stream.reseed(request["seed"])
        self.host.may_crash = request.get("may_crash", False)
        self.take(request)

    def report(self) -> Json:
        if Incarnation.exit:
            self.ending = {"exit": Incarnation.exit, "disk": self.host.load()}
        answer = dict(self.ending) if self.ending else self.outlook()
        if WireStep.bounds and (bounds := remarks.other_bounds()):
            self.ending = {"bound": "; ".join(dict.fromkeys(bounds))}
            return dict(self.ending)
        if WireStep.sent:
            answer["send"] = WireStep.sent
        answer.update(clients.replies())
        if self.host.may_crash:
            answer.update(disk=self.host.load(), crash_points=WireStep.crash_points)
        if Writes.failing > 0:
            answer["faults"] = {"write": Writes.count}
        if 0 < Network.failing_dial <= Network.dials:
            answer["faults"] = {"dial": Network.dials}
        if Network.given_up:
            answer["gave_up"] = Network.given_up
        return answer

    def if_changed(self, view: Json) -> Json:
        """Returns an answer that has the view if it is new. Most steps leave it as it is."""
        if (shown := fingerprint(view)) == self.fingerprint:
            return {}
        view = self.checked(view)
        before, self.fingerprint, self.view_text = self.view_text, shown, compact_json(view)
        return {} if self.view_text == before else {"view": view}

    def checked(self, view: Json) -> Json:
        return view


class SimulatedNode(Simulation):
    def __init__(self, party: NodeParty, host: SimulatedHost) -> None:
        super().__init__(host)
        self.party = party
        self.offered: list[str] = []
        self.signals: list[str] = []
        self.failed_tasks: set[tuple[str, type]] = set()
        self.policy = Scheduler.policy = RandomPolicy(host.stream)

    @abc.abstractmethod
    def run(self, request: Json) -> None:
        """Applies a request, and runs the threads that are ready."""

    @abc.abstractmethod
    def add_offers(self, answer: Json) -> None:
        """Adds the inputs and the timers."""

    def is_possible(self, request: Json) -> bool:
        if request["type"] == "resume":
            return request["thread"] in self.policy.preempted
        return request["type"] != "input" or request["name"] in self.offered or (
            request["name"].startswith("(call "))

    def take(self, request: Json) -> None:
        self.policy.begin_step(request)
        if request["type"] == "resume":
            scheduler.resume(self.policy.preempted.pop(request["thread"]))
        self.run(request)

    def has_new_unread_error(self) -> bool:
        """The test for a reader needs a replay, so each kind of failure gets only one."""
        count = len(self.failed_tasks)
        self.failed_tasks.update((task.function_name(), type(task._exception))
                                 for task in Unread.remaining())
        return len(self.failed_tasks) > count

    def checked(self, view: Json) -> Json:
        copy: Json = timestamps.to_wire(view, False, "the view")
        return copy

    def outlook(self) -> Json:
        self.party.shown = self.party.view()
        view = self.party.shown | Ballots.shown
        answer = self.if_changed(view) | Ballots.report(view) | self.party.offers_to_people()
        if self.party.work:
            answer |= self.party.work.report()
        self.add_offers(answer)
        self.offered = [*answer.get("inputs", ()), *answer.get("due", ())]
        if Scheduler.ran:
            self.signals = signals.listened_for()
        if self.signals:
            answer["signals"] = self.signals
            self.offered += [f"({name})" for name in self.signals]
        if self.policy.newest:
            answer["preempted"] = self.policy.newest
            explain_preemption(self.policy.preempted[self.policy.newest])
        return answer
