"""Simulates a node without a store. It has real timers, and each request fires at most one."""
import wire
from wire import Json

from ... import clock
from ...clock.interface import MICROSECOND_S, Alarm, Time
from ...network.calls import Network
from ...sched import scheduler
from ...sched.scheduler import Scheduler, Strand
from ...standin.busy_loops import Rounds
from .. import real_time, waits
from ..node_party import NodeParty
from .incarnation import SimulatedHost, SimulatedNode
from .timer_keys import TimerKeys, key_of_timer

START_TIMERS_MAX = 10_000
NO_EVENT = {"type": "wait"}


def earliest_with(key: int) -> tuple[Alarm, Strand] | None:
    found = None
    for strand in Scheduler.strands.values():
        for alarm in strand.alarms:
            if key_of_timer(alarm) == key and (not found or alarm.due_s < found[0].due_s):
                found = alarm, strand
    return found


def go_on() -> bool:
    """Resumes a worker or answers a pick, which take no time. Returns whether there was one."""
    has_inputs = False
    for strand in Scheduler.strands.values():
        if strand.held and not strand.preempted and strand is not Scheduler.interrupted:
            scheduler.resume(strand)
            return True
        if strand.inputs:
            has_inputs = True
    return has_inputs and real_time.answer_pick()


class SimulatedPeer(SimulatedNode):
    def __init__(self, party: NodeParty, host: SimulatedHost) -> None:
        super().__init__(party, host)
        Network.numbers_calls = True
        self.keys = TimerKeys()
        self.clock = Time.clock = clock.PeerClock(self.keys.note_timer)
        self.more: Json = {}  # The step adds these members to its answer.

    def is_possible(self, request: Json) -> bool:
        if request["type"] == "timer":
            return earliest_with(request["timer"]) is not None
        return super().is_possible(request)

    def run(self, request: Json) -> None:
        self.clock.move_to(request.get("now", 0))
        kind, begin_us, self.more = request["type"], self.clock.now_us, {}
        if kind == "timer" and (timer := earliest_with(request["timer"])):
            self.fire(*timer)
        elif kind == "long_timers":
            self.more["fired"] = real_time.fire_long_timers(self.settle)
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
        if not real_time.is_over() and Rounds.end_long_pauses():
            self.party.handle(NO_EVENT)
        while not real_time.is_over() and go_on():
            self.party.handle(NO_EVENT)

    def finish_start(self) -> None:
        """Lets the time pass for which the adapter's `start` sleeps, since a view needs a node."""
        for _ in range(START_TIMERS_MAX):
            if self.party.node or real_time.is_over() or not (first := real_time.earliest()):
                return
            if Network.calls or Network.ports and wire.WireStep.sent:  # Peers need time to answer.
                return
            Scheduler.switches = Time.readings = 0
            self.fire(*first)
        wire.bound(f"the adapter's start has not returned after {START_TIMERS_MAX} timers")

    def add_offers(self, answer: Json) -> None:
        first, longest_s = None, 0.0
        for strand in Scheduler.strands.values():
            if "write" in strand.inputs:
                answer["inputs"] = ["write"]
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
