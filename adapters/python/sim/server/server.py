"""Answers the wire's requests for the nodes and the store.

Old timestamps stop ageing (see clock/timestamps.py). So the server also tries each step with far
older ones, and refuses the program if the outcome differs.
"""
import dataclasses
import gc
import io
import json
import logging
import marshal
import math
import sys
import types
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

import wire
from wire import Json, WireStep

from .. import choice, clock, versions
from ..base import remarks
from ..base.failures import Failure, Stop, panic
from ..base.patching import RUNS_WHOLE_CLIENTS
from ..clock import timestamps
from ..clock.interface import Time, duration_text
from ..clock.timestamps import without_past
from ..instrument import coverage
from ..network.calls import Network
from ..sched import scheduler
from ..sched.exits import Incarnation, Writes
from ..sched.scheduler import Scheduler
from ..sched.search_policy import SEARCH_POLICY
from ..standin.chance.sources import Draws, SearchSource
from ..standin.chance.tokens import Tokens
from ..standin.event_loop import Unread
from ..standin.files import crashes
from ..state.dump import Dumper, refuse_state
from ..state.registry import PARTS, SIMPLIFIERS
from ..store import Store
from ..stores.calls import Calls, is_ignored
from . import obstacles, unread_errors, waits
from .imports import Imports
from .node import Host, Node
from .node_party import NodeParty
from .notes import Narrator, with_place
from .simulation import SimulatedHost, Simulation, compact_json, simulate
from .store_party import StoreParty

ANCIENT_S = 100_000
STARTS_PER_COLLECTION = 100
ENCODER = json.JSONEncoder(check_circular=False)  # Answers are copies, which have no cycles.
ASSUMES = [
    *choice.assumptions(),
    "the code does not depend on the globals of libraries, the order of dicts, or what a "
    "function in C keeps while code that it has called waits",
    "the code depends only on differences of times, never on the absolute time",
]


@dataclasses.dataclass
class Adapter:
    """Holds the arguments of sim.main that the answer to hello lacks."""

    start: Callable[[Host], Node]
    store: Store | None
    leave_out: Sequence[str]
    durations: Sequence[str]  # The default of `memory` is derived from these settings.
    has_one_import: bool


class StateSummary(NamedTuple):
    """The server remembers this much of each state."""

    digest: int
    has_old: bool  # Some timestamp has stopped ageing.
    must_move: bool  # Some gap between timestamps is wider than the span.


class Silence(io.TextIOBase):
    def write(self, text: str) -> int:
        return len(text)


# Code may keep sys.stdout, which is sys.stderr in a step that is shown.
PARTS[Silence], SIMPLIFIERS[Silence] = vars, lambda _: sys.stderr


class Server(wire.WireServer):
    def __init__(self, hello: Json, adapter: Adapter) -> None:
        self.hello, self.adapter, self.has_host, self.named = hello, adapter, True, set()
        self.imports = Imports(adapter.start, adapter.leave_out, adapter.has_one_import)
        self.relies_on = list(remarks.Hello.relies_on)
        remarks.Hello.is_fixed = True
        self.party: NodeParty | StoreParty | None = None
        self.narrator: Narrator | None = None
        self.simulation: Simulation | None = None
        self.explains = False
        self.memory = 0  # Timestamps stop ageing after this many ticks.
        self.starts = 0
        self.history: list[Json] = []
        self.summary = StateSummary(0, False, False)
        # This caches the result of each step, so that a replay needs no dumps.
        self.summaries: dict[int, StateSummary] = {}
        self.tried: set[int] = set()  # These steps have the same outcome with far older timestamps.
        self.state: Any = None  # This is None if the last step needed no dump.
        # The latest dump has made these remarks.
        self.remarks: tuple[list[str], set[tuple[str, str]]] = [], set()
        self.silence: Any = Silence()

    def greet(self, request: Json) -> Json:
        self.nodes, self.explains = request["nodes"], request.get("explain", False)
        self.summaries, self.tried = {}, set()
        defaults = {name: one["default"] for name, one in self.hello["settings"].items()}
        self.settings = {**defaults, **request.get("settings", {})}
        answer: Json = {"version": 1, **self.hello, "events": True, "waits": True,
                        "coverage": "lcov", "simulation": True, "clients": True,
                        "assumes": [*self.hello["assumes"], *ASSUMES]}
        if warns := versions.warnings(self.settings):
            answer["warns"] = warns
        if self.relies_on:
            answer["relies_on"] = self.relies_on
        if self.adapter.leave_out:
            answer["assumes"].append("the code does not depend on the members that are left out "
                                     f"({', '.join(self.adapter.leave_out)})")
        store = self.adapter.store
        numbers = [self.settings[name] for name in self.adapter.durations]
        longest = max((one for one in numbers if type(one) in (int, float)), default=0)
        self.memory = Time.clock.memory_ticks(self.settings, longest)
        answer["assumes"] += [*(store.assumes(self.settings) if store else ()),
                              *Time.clock.assumptions(self.memory_text())]
        if store and store.read_types:
            answer["reads"] = store.read_types
        if store and store.has_stamps and "postgres" not in store.hosted:
            answer["ages"] = self.memory
        return answer

    def memory_text(self) -> str:
        return duration_text(self.memory * Time.tick_s)

    def span_ticks(self) -> int:
        """Returns the widest gap between two timestamps that a state keeps.

        The store needs a wider gap than a node, because a call's timestamps age in transit.
        """
        store = self.adapter.store
        if not (store and isinstance(self.party, StoreParty)):
            return self.memory
        return self.memory * (2 if store.has_stamps else 1) + store.extra_span_ticks()

    def encode(self, answer: Json) -> str:
        return compact_json(answer) if self.simulation else ENCODER.encode(answer)

    def answer(self, request: Json) -> Json:
        if request["type"] == "hello":
            return self.greet(request)
        if request["type"] == "blocks":
            return coverage.blocks(request.get("files", ()))
        if request["type"] == "waits":
            return {"waits": []} if Incarnation.exit else waits.answer()
        if request["type"] == "ran":
            return {"ran": coverage.take_gathered()}
        is_simulated = "seed" in request if request["type"] == "start" else self.simulation
        if is_simulated:
            return self.answer_in_simulation(request)
        try:
            if Incarnation.exit and request["type"] != "start":
                return {"exit": Incarnation.exit, "disk": Scheduler.host.load()}
            if request.get("replay"):
                self.take(request, is_replay=True)
                return {}
            # Spot checks send thousands of these replies, so they reuse the last dump.
            if self.state is not None and is_ignored(request):
                begin_step({}, is_replay=False)
                return self.full_report()
            if request["type"] != "start" and (self.summary.has_old or self.may_get_old(request)):
                answer = self.answer_with_old_timestamps(request)
            else:
                self.take(request, is_replay=False)
                answer = self.full_report(request["type"] == "start")
            if Unread.tasks and "state" in answer and request["type"] != "tick":
                self.look_for_reader(self.take)
            return answer
        except Stop:
            pass
        except Exception as error:
            panic(error)
        return self.failure()

    def failure(self) -> Json:
        failure = Failure.answer or {}
        if "unsupported" in failure and Failure.is_of_client and self.may_run_whole_clients():
            failure = {**failure, "search_only": True}
        if "unsupported" in failure and not failure.keys() & {"asks", "search_only"}:
            return {"unsupported": obstacles.with_others(failure["unsupported"],
                                                         self.imports.current.start)}
        return with_place(failure) if self.explains else failure

    def may_run_whole_clients(self) -> bool:
        """Says whether other processes can simulate what a patched client cannot do."""
        return "sockets" in self.hello and not RUNS_WHOLE_CLIENTS

    def answer_in_simulation(self, request: Json) -> Json:
        is_start, is_replay = request["type"] == "start", request.get("replay", False)
        if self.simulation and not is_start:
            if self.simulation.ending:
                return self.simulation.ending
            if not self.simulation.is_possible(request):
                return {"skipped": True}
        try:
            try:
                answer, has_unread_error = self.simulate_step(request, is_replay)
            finally:
                coverage.gather(is_start)
            if self.explains:
                self.explain_store()
                answer.update(self.note())
            if has_unread_error:
                self.look_for_reader(self.simulate_step)
            return {} if is_replay else answer
        except Stop:
            pass
        except Exception as error:
            panic(error)
        if self.simulation:
            self.simulation.ending = Failure.answer or {}
        return self.failure()

    def simulate_step(self, request: Json, is_replay: bool) -> tuple[Json, bool]:
        """Returns the answer, and whether a task has failed whose exception needs a reader."""
        self.run_step(request, is_replay)
        self.history.append(request)  # Only `look_for_reader` needs it.
        assert self.simulation
        answer = self.simulation.report()
        if Failure.answer:  # The view has caught its refusal.
            raise Stop
        if Calls.failed_sql:
            answer["failed_sql"] = Calls.failed_sql
        may_read = bool(Unread.tasks) and not self.simulation.ending
        return answer, may_read and self.simulation.has_new_unread_error()

    def look_for_reader(self, take: Callable[[Json, bool], object]) -> None:
        """A task's exception is a panic unless the node will read it. `take` replays a step."""
        if isinstance(self.party, NodeParty) and Unread.remaining():
            history = list(self.history)
            error = unread_errors.unread_error(
                self.party, lambda request: self.run_step(request, is_replay=True))
            if error:
                Failure.answer = None
                self.set_logging(self.explains)
                panic(error)
                raise Stop
            for request in history:
                take(request, True)

    def explain_store(self) -> None:
        """A store notes only surprising behaviour, so each note helps to explain the trace."""
        if self.explains and isinstance(self.party, StoreParty):
            WireStep.places += [{"text": one, "why": True, "quiet": True} for one in WireStep.notes]

    def note(self) -> Json:
        """Takes only the member `note` from the answer that wire.py would make."""
        node: Any = types.SimpleNamespace(report=dict)
        report = self.report(Scheduler.host, node)
        return {"note": report["note"]} if "note" in report else {}

    def full_report(self, is_start: bool = False) -> Json:
        assert self.party
        members: Json = {"exit": Incarnation.exit}
        if not Incarnation.exit:
            WireStep.bounds += self.remarks[0]
            WireStep.gaps |= self.remarks[1]
            members = {"state": self.state, **self.party.report()}
        more = {"faults": faults_of_step(), "tokens": Tokens.report(),
                "ran": coverage.report(is_start),
                "replies": Scheduler.replies, "failed_sql": Calls.failed_sql,
                "fixed": isinstance(self.party, NodeParty) and choice.report()}
        members.update((name, one) for name, one in more.items() if one)
        if Failure.answer:  # The view has caught its refusal.
            raise Stop
        self.explain_store()
        # wire.py adds the sends, the disk and the remarks; it needs only `report` of a node.
        node: Any = types.SimpleNamespace(report=lambda: members)
        return self.report(Scheduler.host, node)

    def dump(self, hides_past: bool = False) -> tuple[Any, list[tuple[timestamps.Timestamp, int]]]:
        """Returns the state, and the timestamps in it that have stopped ageing."""
        assert self.party
        store = self.adapter.store
        dumper = Dumper(self.adapter.leave_out, bool(store and store.numbers_dates), hides_past)
        try:
            state = self.party.state(dumper)
            dumper.finish()
        except Exception as error:
            refuse_state(error)
        return state, timestamps.wide_gaps(list(dumper.timestamps.values()), self.span_ticks())

    def start_party(self, name: str, disk: Any, is_simulated: bool) -> None:
        self.set_logging(False)
        scheduler.drop_all()
        self.imports.end_incarnation()
        self.party = self.narrator = self.simulation = None
        Failure.stack = []
        self.starts += 1
        if self.starts % STARTS_PER_COLLECTION == 0:
            gc.collect()  # Collect between incarnations, where finalizers cannot affect a step.
        elif is_simulated:
            gc.collect(0)  # One long run leaves as much garbage as many short replays.
        timestamps.Moved.restore()
        clock.restart()
        Draws.source = SearchSource()
        Incarnation.begin()
        Network.begin()
        Calls.open, Calls.heard, Calls.kept = {}, 0, {}
        kind = SimulatedHost if is_simulated else crashes.Host
        host = self.host = kind(name, self.nodes, self.settings, disk)
        Scheduler.host, Scheduler.policy = host, SEARCH_POLICY
        choice.begin_incarnation(host)
        self.history = []
        party: NodeParty | StoreParty
        if self.adapter.store and name == "store":
            Tokens.node, party = 0, StoreParty(self.adapter.store)
        else:
            Tokens.node = self.nodes.index(name) + 1
            party = NodeParty(host, self.imports)
            self.narrator = Narrator(party) if self.explains else None
        self.party = party
        if isinstance(host, SimulatedHost):
            self.simulation = simulate(party, host)

    def set_logging(self, is_on: bool) -> None:
        """Only traces show what the code prints or logs."""
        if (sys.stdout is self.silence) == is_on:
            sys.stdout = sys.stderr if is_on else self.silence
            logging.disable(logging.NOTSET if is_on else logging.CRITICAL)

    def run_step(self, request: Json, is_replay: bool, is_trial: bool = False) -> None:
        if request["type"] == "start":
            self.start_party(request["node"], request.get("disk"), "seed" in request)
        if self.party is None:
            raise ValueError("no node has been started")
        begin_step(request, is_replay)
        if request["type"] == "start":
            versions.require_tested(self.settings, self.may_run_whole_clients())
        self.state = None
        self.set_logging(self.explains and not is_replay and not is_trial)
        if request["type"] == "tick":
            Time.ticks += 1
        if request.get("age", 0) >= self.memory and not (
                Calls.store and "postgres" in Calls.store.hosted):
            remarks.omit_runs(f"a call that takes more than {self.memory_text()} counts as that "
                              "long for its time stamps; raise `memory` to go further")
        if isinstance(self.party, NodeParty) and self.party.work:
            self.party.work.begin_step()
        if self.narrator:
            self.narrator.begin_step()
        try:
            (self.simulation or self.party).handle(request)
            self.host.end_step()
        finally:
            self.imports.end_step()
            if self.narrator:
                self.narrator.end_step()
        if Failure.answer:
            raise Stop

    def take(self, request: Json, is_replay: bool) -> None:
        """Runs a step, and then keeps the gaps between its timestamps within the span."""
        request.pop("replay", None)
        is_idle = request["type"] == "tick" and isinstance(self.party, NodeParty)
        if self.summary.must_move and not is_idle and request["type"] != "start":
            timestamps.narrow_gaps(self.dump()[1])
        step = self.step_of(request)
        state, known = self.state, self.summaries.get(step)
        self.run_step(request, is_replay)
        self.history.append(request)
        if Incarnation.exit:
            self.summary = StateSummary(0, False, False)
            return
        # A tick runs none of a node's code. If it has left this state unchanged before, the last
        # dump is still valid.
        if is_idle and known and known.digest == self.summary.digest:
            self.state = state
        if known and (is_replay or self.state is not None):
            # Timestamps need not move until some code runs.
            is_pending = is_idle and self.summary.must_move
            self.summary = known._replace(must_move=True) if is_pending else known
        else:
            self.summaries[step] = self.settle()

    def step_of(self, request: Json) -> int:
        return hash((request["type"] != "start" and self.summary.digest, repr(request)))

    def settle(self) -> StateSummary:
        """Moves the timestamps and dumps the state. Returns what a replay of the step must know."""
        if isinstance(self.party, NodeParty):
            self.party.view()  # It may create a singleton, and only some steps have read it by now.
        earlier, WireStep.bounds = WireStep.bounds, []
        self.state, old = self.dump()
        self.remarks, WireStep.bounds = (WireStep.bounds, set(WireStep.gaps)), earlier
        if has_moved := timestamps.narrow_gaps(old):
            self.state = self.dump()[0]
        digest = hash(marshal.dumps((Scheduler.host.name, Scheduler.host.load(), self.state), 2))
        self.summary = StateSummary(digest, bool(old), must_move=False)
        return self.summary._replace(must_move=has_moved)

    def replay(self, history: list[Json]) -> None:
        for request in history:
            self.take(request, is_replay=True)

    def outcome(self) -> Any:
        """Returns all that the last step has done, but not how old its past timestamps are."""
        assert self.party
        # The text of an error may quote a time.
        output = without_past(WireStep.sent), [
            {**one, "error": "error" in one} for one in Scheduler.replies]
        if Incarnation.exit:
            return output, Incarnation.exit, Scheduler.host.load()
        return output, self.party.report(), Scheduler.host.load(), self.dump(hides_past=True)[0]

    def may_get_old(self, request: Json) -> bool:
        """A store that Scrutineer plays leaves it to the node to try both ages of a timestamp."""
        body, age = request.get("body"), request.get("age", 0)
        return bool(Calls.store and Calls.store.hosted and body != timestamps.with_older_past(
            body, age, 1, self.memory))

    def outcome_if_older(self, request: Json, ticks: int) -> Any:
        """Tries a step with even older timestamps, and returns to the state before the step."""
        history = list(self.history)
        old, gaps, last = self.dump()[1], 0, 0.0
        for (distance, value, _), excess in old:
            gaps += gaps == 0 or last - distance > (self.span_ticks() - 0.001) * Time.stride_s
            last = distance
            further = min(ticks * gaps, int(8 * ANCIENT_S / Time.stride_s))
            timestamps.Moved.move(value, excess - further)
        Calls.further_ticks = ticks * self.may_get_old(request)
        try:
            self.run_step(request, is_replay=False, is_trial=True)
            outcome = self.outcome()
        except Stop:
            outcome = None
        finally:
            Calls.further_ticks = 0
        self.replay(history)
        return outcome

    def answer_with_old_timestamps(self, request: Json) -> Json:
        step = self.step_of(request)
        if step in self.tried:
            self.take(request, is_replay=False)
            return self.full_report()
        history, far = list(self.history), math.ceil(ANCIENT_S / Time.stride_s)
        ancient = self.outcome_if_older(request, far)
        self.take(request, is_replay=False)
        if self.outcome() == ancient:
            self.tried.add(step)
            return self.full_report()
        self.replay(history)
        names = ", ".join(sorted({f"`{name}`" for (_, _, name), _ in self.dump()[1]})) or "a reply"
        enough, too_few = far, 0
        while enough - too_few > 1:
            middle = (enough + too_few) // 2
            if self.outcome_if_older(request, middle) == ancient:
                enough = middle
            else:
                too_few = middle
        text = (f"the timestamp in {names} still affects the code when it is older than "
                f"{self.memory_text()}; ")
        asks = Time.clock.larger_memory(self.memory + enough)
        if not asks or enough > far // 2:
            return {"unsupported": text + "if the code only keeps a statistic of it, name that in "
                                          "leave_out", "search_only": True}
        needed = duration_text((self.memory + enough) * Time.tick_s)
        return {"unsupported": text + f"try --set memory={needed}", "asks": asks}


def faults_of_step() -> Json:
    counts = {"write": Writes.count, "dial": Network.dials}
    return {name: count for name, count in counts.items() if count}


def begin_step(request: Json, is_replay: bool) -> None:
    WireStep.begin(is_replay, request.get("choice", 0))
    Tokens.begin_step(request.get("taken", ()))
    Network.begin_step(request)
    coverage.RAN.clear()
    Failure.answer, Scheduler.ran, Scheduler.created, Scheduler.served = None, [], [], None
    Time.readings = Scheduler.switches = Writes.count = 0
    Scheduler.has_resumed = False
    Scheduler.replies, Calls.failed_sql = [], {}
    choice.Step.is_start, choice.Step.fixed = request.get("type") == "start", []
    choice.Step.may_preempt = WireStep.choice > 0
    Writes.failing = request["at"] if request.get("fail") == "write" else 0
