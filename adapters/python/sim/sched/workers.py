"""Lets events reach a node while it waits for a worker thread.

A thread hands over work if it starts or wakes another thread, and then waits for a lock, a
condition or its event loop. We call the two threads client and worker. The worker is held twice:
before it begins, and before it wakes its client. Each time the step ends, and the input `worker`
resumes it. With a store that input is due, so only a pause of the node lets time pass meanwhile.
"""
from .. import choice
from . import scheduler
from .exits import Incarnation
from .scheduler import Scheduler, Strand

# Queues would grow without end if any number of events could pass a worker that is held.
OVERTAKERS_MAX = 1


class Workers:
    may_be_held = False


def hand_over() -> None:
    """Call this before a wait. The threads that the caller has woken become its workers."""
    if Workers.may_be_held:
        for worker in Scheduler.woken:
            if not worker.is_timer:
                worker.client = Scheduler.current.number
                # In the first step, a worker may be initialising the node.
                worker.must_be_held = not Incarnation.is_first_step


def hand_back(client: Strand | None) -> None:
    """Call this before waking a thread. If that is the caller's client, the step may end."""
    worker = Scheduler.current
    if client and worker.client == client.number and not Scheduler.is_dropping:
        worker.client = 0
        if Workers.may_be_held:
            scheduler.block(is_held=True)
        Scheduler.served = client


def held() -> list[Strand]:
    return [strand for _, strand in sorted(Scheduler.strands.items())
            if strand.held and strand is not Scheduler.interrupted]


def only_preempted() -> Strand | None:
    """Returns the preempted strand, if no other one is held."""
    strands = held() if Scheduler.has_held else []
    return strands[0] if len(strands) == 1 and strands[0].preempted else None


def is_delay_used_up() -> bool:
    if Scheduler.overtakers < OVERTAKERS_MAX:
        return False
    return Scheduler.overtakers >= Scheduler.host.settings["preempt_depth"] or not any(
        strand.preempted for strand in held())


def note_end_of_delay() -> None:
    strand = max(held(), key=Strand.place, default=None)
    choice.note_fixed(choice.Kind.LONG_DELAY, strand.line() if strand else "")


def finish() -> None:
    note_end_of_delay()
    may_be_held, Workers.may_be_held, Scheduler.is_draining = Workers.may_be_held, False, True
    for strand in held():
        scheduler.resume(strand)
    scheduler.run_ready()
    Workers.may_be_held |= may_be_held  # The adapter's `start` may have returned meanwhile.
    Scheduler.overtakers, Scheduler.is_draining = 0, False


def overtake() -> None:
    """Counts an event that passes the held threads. If too many have, the threads finish first."""
    if is_delay_used_up():
        finish()
    elif Scheduler.has_held and Scheduler.policy.limits_delays and held():
        Scheduler.overtakers += 1


def end_step() -> None:
    if Scheduler.overtakers and not held():
        Scheduler.overtakers = 0
