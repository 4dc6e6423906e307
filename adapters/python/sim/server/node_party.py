"""What a node does with a request, and what it reports."""
import dataclasses
import functools
import inspect
from collections.abc import Callable
from typing import Any

import wire
from wire import Json

from . import disk, exits, lazy_ids, main_thread, scheduler, shutdown, signals, stamps, workers
from .chance import Chance
from .clock import Clock
from .event_loop import Unread
from .exits import Life
from .imports import Import, Imports
from .places import refuse
from .preemptions import Turn
from .scheduler import Scheduler
from .signals import Signals
from .state import Dumper, pass_over
from .store import Calls, end_call, is_ignored
from .workers import Workers

HANDLERS_MAX = 3


@dataclasses.dataclass
class Node:
    """What the adapter's `start` returns. `run` and `on_message` may be `async`."""

    run: Callable[[], Any] | None = None  # the node's main thread
    leads: Callable[[], object] | None = None  # gives the view its `role`
    view: Callable[[], Json] | None = None  # what properties read
    on_message: Callable[[str, Json], Any] | None = None  # takes a message of a peer


class Host(disk.Host):
    """Refuses a timestamp in a message, since the receiver has another clock."""

    def send(self, dest: str, body: Json) -> None:
        if dest not in self.nodes:
            refuse(f"a message goes to {dest!r}", f"the nodes are {', '.join(self.nodes)}")
        if not wire.WireStep.is_replay:
            super().send(dest, stamps.to_wire(body, False, "a message"))

    @disk.marks_times
    def store(self, value: Any) -> None:
        value = stamps.to_wire(value, False, "the disk")
        exits.begin_write()
        super().store(value)


class NodeParty:
    def __init__(self, host: wire.Host, imports: Imports) -> None:
        self.host, self.imports = host, imports
        self.imported: Import | None = None  # once the node has begun
        self.node: Node | None = None
        self.has_led = False  # before this step; known only if the end of `run` asks for it
        Signals.handlers, Signals.sleeper, Unread.tasks = {}, [], []
        Workers.may_be_held, Scheduler.overtakers = False, 0
        Turn.view, Scheduler.has_open_call = self.view, lambda: bool(Calls.open)

    def begin(self) -> None:
        self.imported = self.imports.begin_life()
        main = scheduler.spawn(functools.partial(shutdown.run_as_main, self.run_main), "main")
        main.is_main, Scheduler.main_strand = True, main

    def run_main(self) -> str:
        assert self.imported
        self.imported.start_threads()
        Life.is_constructing = True
        node = self.node = checked(self.imported.start(Host(self.host)))
        Life.is_constructing = Life.start_has_failure = False
        Workers.may_be_held = Life.edition > 1
        Scheduler.takes_messages = node.on_message is not None
        Scheduler.preempts_start = Clock.jumps and self.host.settings["preempt_start"]
        Turn.begin()  # the node has a view from now on
        Life.may_return = node.run is not None and node.on_message is None
        return main_thread.run(node.run, inspect.iscoroutinefunction(node.on_message),
                               self.has_just_won)

    def has_just_won(self) -> bool:
        return not self.has_led and self.is_leader()

    def handle(self, request: Json) -> None:
        if request["type"] == "tick":
            return
        self.has_led = Life.may_return and bool(Scheduler.main_strand) and self.is_leader()
        Life.is_first_step = self.imported is None
        view = Clock.jumps and workers.only_preempted() and Turn.read_view()
        if request["type"] == "start":
            # With a common clock, nodes that all began at once would poll in step for ever.
            if Clock.jumps:
                self.begin()
        elif request["type"] == "input":
            self.take_input(request["name"])
        elif request["type"] == "deliver" and not is_ignored(request):
            workers.overtake()
            if request["src"] == "store":
                end_call(request["call"], request["body"], request.get("age", 0))
            else:
                self.take_message(request["src"], stamps.from_wire(request["body"], 0))
        scheduler.run_ready()
        # No further event may pass it, so a state before its turn would show nothing new.
        if view and workers.has_no_room() and (last := workers.only_preempted()) and (
                not Life.exit and view == Turn.read_view()):
            workers.note_end_of_delay()
            scheduler.resume(last)
            scheduler.run_ready()
        if Life.has_signal and not Life.is_ending and main_thread.has_last_thread_ended():
            scheduler.spawn(lambda: shutdown.end("the last thread ends"), "main").is_main = True
            scheduler.run_ready()
        workers.end_step()
        if Calls.store:
            Calls.store.end_step()

    def take_input(self, name: str) -> None:
        if self.imported is None:
            return self.begin()
        if name.startswith("(refuse "):  # peers send messages, so no call is open
            return None
        if name.startswith("(SIG"):
            return signals.deliver(name[1:-1])
        strand, value, _ = self.offers()[name]
        if value is None:
            return scheduler.resume(strand)
        if may_overtake(strand, value):
            workers.overtake()
        if Clock.jumps and isinstance(value, scheduler.Alarm):
            Clock.ticks += 1
        if strand.preempted:  # only an event loop keeps its timers meanwhile
            value.handle._loop.fire(value)
        scheduler.wake(strand, value)

    def take_message(self, src: str, body: Json) -> None:
        if self.node is None or Life.exit:
            return
        handler = self.node.on_message
        if handler is None:
            refuse("a message arrives", "give sim.Node an on_message")
        if inspect.iscoroutinefunction(handler) and not scheduler.running_loop() and workers.held():
            workers.finish()  # the loop is about to run
        loop = scheduler.running_loop()
        waiting = sum(one.is_handler for one in Scheduler.strands.values())
        waiting += sum(task.get_name() == "on_message" for task in loop.tasks) if loop else 0
        if waiting >= HANDLERS_MAX and Clock.real_s is None:  # copies of a message would pile up
            Scheduler.abandons = True
            wire.bound(f"a message is lost if {HANDLERS_MAX} handlers wait at its node")
        elif loop:
            loop.create_task(handle_in_loop(handler, src, body), name="on_message")
        elif not (Life.is_ending and inspect.iscoroutinefunction(handler)):
            strand = scheduler.spawn(functools.partial(handle_in_thread, handler, src, body),
                                     "on_message")
            strand.is_handler = strand.is_daemon = True

    def offers(self) -> dict[str, tuple[scheduler.Strand, Any, bool]]:
        timer = "wake" if not Clock.jumps else "heartbeat" if self.is_leader() else "timeout"
        offers = scheduler.offers(timer)
        if workers.has_no_room() and any(may_overtake(*one[:2]) for one in offers.values()):
            workers.note_end_of_delay()
            return {name: one for name, one in offers.items() if not may_overtake(*one[:2])}
        return offers

    def is_leader(self) -> bool:
        return str(self.view().get("role")).lower().endswith("leader")

    def view(self) -> Json:
        if self.node is None:
            return {"role": "follower"}
        current, Scheduler.current = Scheduler.current, Scheduler.outside
        Scheduler.is_viewing = True
        try:
            view = dict(self.node.view()) if self.node.view else {}
            if self.node.leads:
                leads = self.node.leads()
                if callable(leads) or inspect.isawaitable(leads):  # these are always true
                    refuse(f"leads returns a {type(leads).__name__}",
                           "it must return a truth value, without waiting")
                view["role"] = "leader" if leads else "follower"
            return view
        finally:
            Scheduler.current, Scheduler.is_viewing = current, False

    def state(self, dumper: Dumper) -> Any:
        if self.imported is None:
            return {}
        parts = {"node": self.node and vars(self.node), **self.imported.state(dumper.leave_out),
                 **Life.state(), "calls": Calls.open, "grant": Calls.heard, "client": Calls.kept,
                 "token": Chance.turn, "has_begun": True, "signals": Signals.handlers,
                 "overtakers": Scheduler.overtakers, "unread": Unread.remaining(),
                 "ids": lazy_ids.state()}
        dumper.seen[object.__hash__(self)] = -1, self
        state = dumper.members({name: one for name, one in parts.items() if one})
        for number, strand in sorted(Scheduler.strands.items()):
            state[f"thread {number}"] = dumper.strand(strand)
        return state

    def report(self) -> Json:
        offers = self.offers()
        inputs = [name for name, (_, _, is_due) in offers.items() if not is_due]
        report = {"view": stamps.to_wire(self.view(), False, "the view"),
                  "inputs": inputs if self.imported else ["begin"]}
        more = {"due": [name for name in offers if name not in inputs],
                "signals": signals.listened_for()}
        return {**report, **{name: one for name, one in more.items() if one}}


pass_over(scheduler.live, shutdown.run_as_main, NodeParty.run_main, main_thread.run)


def checked(node: object) -> Node:
    if not isinstance(node, Node) or node.leads is None and node.view is None:
        refuse(f"start returns {type(node).__name__}", "return a sim.Node with leads or view")
    for name, one in vars(node).items():
        if one is not None and not callable(one):
            refuse(f"sim.Node has {name}={one!r}", "pass the function, and do not call it")
    return node


def may_overtake(strand: scheduler.Strand, value: Any) -> bool:
    """Says whether an input is an event, and neither a worker's turn nor a pick."""
    return isinstance(value, scheduler.Alarm) or value is not None and not strand.are_inputs_due


async def handle_in_loop(handler: Callable[[str, Json], Any], src: str, body: Json) -> None:
    if inspect.isawaitable(work := handler(src, body)):
        await work


def handle_in_thread(handler: Callable[[str, Json], Any], src: str, body: Json) -> None:
    if inspect.isawaitable(handler(src, body)):
        refuse("on_message returns a coroutine, but no event loop runs", "make it an async def")
