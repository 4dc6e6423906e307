"""Simulates a node without a store. It has real timers, and each request fires at most one."""
from collections.abc import Callable

import wire
from wire import Json, WireStep

from ... import clock
from ...base import remarks
from ...base.failures import Failure
from ...clock.interface import MICROSECOND_S, Alarm, LongWait, Time
from ...network.calls import Network
from ...sched import scheduler
from ...sched.exits import Incarnation
from ...sched.scheduler import Scheduler, Strand, running_alarms
from ...standin.busy_loops import Rounds
from ...standin.chance.sources import Draws
from .. import waits
from ..node_party import NodeParty
from .incarnation import SimulatedHost, SimulatedNode
from .timer_keys import TimerKeys, key_of_timer

START_TIMERS_MAX = 10_000
NO_EVENT = {"type": "wait"}


def earliest() -> tuple[Alarm, Strand] | None:
    alarms = list(running_alarms())
    return min(alarms, key=lambda one: one[0].due_s) if alarms else None


def earliest_with(key: int) -> tuple[Alarm, Strand] | None:
    found = None
    for strand in Scheduler.strands.values():
        for alarm in strand.alarms:
            if key_of_timer(alarm) == key and (not found or alarm.due_s < found[0].due_s):
                found = alarm, strand
    return found


def is_over() -> bool:
    return bool(Failure.answer or Incarnation.exit or WireStep.bounds and remarks.other_bounds())


def answer_pick(takes_input: Callable[[str], bool]) -> bool:
    """Answers one sim.pick at random, and returns whether there was one."""
    waiting = [one for one in Scheduler.strands.values() if one.inputs]
    picker = next((one for one in waiting if one.are_inputs_due), None)
    if picker is None:
        WireStep.bounds += [f"the input {one.inputs[0]} has no real time"
                            for one in waiting if not any(map(takes_input, one.inputs))]
        return False
    scheduler.wake(picker, picker.inputs[Draws.source.below(None, len(picker.inputs))])
    return True


def fire_long_timers(settle: Callable[[], None]) -> list[str]:
    fired = []
    for strand, waited in [(one, one.alarms) for one in Scheduler.strands.values()]:
        if isinstance(waited, LongWait) and strand.alarms is waited and not is_over():
            fired.append(waits.timer_text(waits.place_of_strand(strand), waited.alarm))
            scheduler.wake(strand, waited.alarm)
            settle()
    alarms, LongWait.in_loops = LongWait.in_loops, []
    for alarm in alarms:
        handle = alarm.handle
        if not handle.cancelled() and handle._loop.is_running() and not is_over():
            fired.append(waits.timer_text(waits.place_of_handle(handle), alarm))
            handle._loop._ready.append(handle)
            handle._loop._write_to_self()
            settle()
    return list(dict.fromkeys(fired))


def go_on(takes_input: Callable[[str], bool]) -> bool:
    """Resumes a worker or answers a pick, which take no time. Returns whether there was one."""
    has_inputs = False
    for strand in Scheduler.strands.values():
        if strand.held and not strand.preempted and strand is not Scheduler.interrupted:
            scheduler.resume(strand)
            return True
        if strand.inputs:
            has_inputs = True
    return has_inputs and answer_pick(takes_input)


class SimulatedPeer(SimulatedNode):
    clock_class = clock.PeerClock

    def __init__(self, party: NodeParty, host: SimulatedHost) -> None:
        super().__init__(party, host)
        Network.numbers_calls = True
        self.keys = TimerKeys()
        self.clock = Time.clock = self.clock_class(self.keys.note_timer)
        self.more: Json = {}  # The step adds these members to its answer.

    def is_possible(self, request: Json) -> bool:
        if request["type"] == "timer":
            return earliest_with(request["timer"]) is not None
        return super().is_possible(request)

    def takes_input(self, name: str) -> bool:
        return name == "write"

    def run(self, request: Json) -> None:
        self.clock.move_to(request.get("now", 0))
        kind, begin_us, self.more = request["type"], self.clock.now_us, {}
        if kind == "timer" and (timer := earliest_with(request["timer"])):
            self.fire(*timer)
        elif kind == "long_timers":
            self.more["fired"] = fire_long_timers(self.settle)
        elif kind != "wait":
            self.settle(request)
        if kind == "start":
            self.finish_start()
        self.keys.end_step()
        if self.clock.now_us > begin_us:
            self.more["now"] = self.clock.now_us

    def fire(self, alarm: Alarm, strand: Strand) -> None:
        self.clock.move_past(alarm)
        self.keys.fired = alarm
        scheduler.end_wait(strand, alarm)
        self.settle()

    def settle(self, request: Json = NO_EVENT) -> None:
        self.party.handle(request)
        if not is_over() and Rounds.end_long_pauses():
            self.party.handle(NO_EVENT)
        while not is_over() and go_on(self.takes_input):
            self.party.handle(NO_EVENT)

    def finish_start(self) -> None:
        """Lets the time pass for which the adapter's `start` sleeps, since a view needs a node."""
        for _ in range(START_TIMERS_MAX):
            if self.party.node or is_over() or not (first := earliest()):
                return
            if Network.calls or Network.ports and WireStep.sent:  # Peers need time to answer.
                return
            Scheduler.switches = Time.readings = 0
            self.fire(*first)
        wire.bound(f"the adapter's start has not returned after {START_TIMERS_MAX} timers")

    def add_offers(self, answer: Json) -> None:
        first, longest_s = None, 0.0
        for strand in Scheduler.strands.values():
            for name in strand.inputs:
                if self.takes_input(name) and name not in answer.setdefault("inputs", []):
                    answer["inputs"].append(name)
            for alarm in strand.alarms:
                if not first or alarm.due_s < first.due_s:
                    first = alarm
                if alarm.seconds > longest_s:
                    longest_s = alarm.seconds
        if spins := waits.spins():
            answer["spins"] = spins
        if first:
            answer.update(next=first.due_us(), timer=key_of_timer(first),
                          longest=round(longest_s / MICROSECOND_S))

    def report(self) -> Json:
        return super().report() | self.more
