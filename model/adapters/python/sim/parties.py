"""What a node does with a request, and what it reports."""
import asyncio
import dataclasses
import functools
import inspect
from collections.abc import Callable
from typing import Any

import wire
from wire import Json

from . import scheduler, stamps
from .chance import Chance
from .clock import Clock
from .module_globals import ModuleGlobals
from .places import refuse
from .scheduler import Scheduler
from .state import Dumper
from .store import Calls, end_call

HANDLERS_MAX = 3


@dataclasses.dataclass
class Node:
    """What the adapter's `start` returns. `run` and `on_message` may be `async`."""

    run: Callable[[], Any] | None = None  # the node's main thread
    leads: Callable[[], object] | None = None  # gives the view its `role`
    view: Callable[[], Json] | None = None  # what properties read
    on_message: Callable[[str, Json], Any] | None = None  # takes a message of a peer


class Host(wire.Host):
    """Refuses time stamps: the receiver, or the next start, has another clock."""

    def send(self, dest: str, body: Json) -> None:
        if dest not in self.nodes:
            refuse(f"a message goes to {dest!r}", f"the nodes are {', '.join(self.nodes)}")
        if not wire.WireStep.is_replay:
            super().send(dest, stamps.to_wire(body, False, "a message"))

    def store(self, value: Any) -> None:
        super().store(stamps.to_wire(value, False, "the disk"))


class NodeParty:
    def __init__(self, host: Host, start: Callable[[Host], Node], modules: ModuleGlobals) -> None:
        self.host, self.start, self.modules = host, start, modules
        self.node: Node | None = None
        self.loop: Any = None
        self.has_begun = False
        modules.reset()

    def begin(self) -> None:
        self.has_begun = True
        scheduler.spawn(self.run_main, "main")

    def run_main(self) -> None:
        node = self.start(self.host)
        if not isinstance(node, Node) or node.leads is None and node.view is None:
            refuse(f"start returns {type(node).__name__}", "return a sim.Node with leads or view")
        for name, one in vars(node).items():
            if one is not None and not callable(one):
                refuse(f"sim.Node has {name}={one!r}", "pass the function, and do not call it")
        self.node = node
        work = node.run() if node.run else None
        if inspect.iscoroutine(work) or inspect.iscoroutinefunction(node.on_message):
            self.loop = asyncio.get_event_loop()
            if inspect.iscoroutine(work):
                self.loop.create_task(work)
            self.loop.run_forever()

    def handle(self, request: Json) -> None:
        if request["type"] == "start":
            # With a common clock, nodes that all began at once would poll in step for ever.
            if Clock.jumps:
                self.begin()
        elif request["type"] == "input":
            self.take_input(request["name"])
        elif request["type"] == "deliver" and request["src"] == "store":
            end_call(request["call"], request["body"], request.get("age", 0))
        elif request["type"] == "deliver":
            self.take_message(request["src"], stamps.from_wire(request["body"], 0))
        scheduler.run_ready()

    def take_input(self, name: str) -> None:
        if not self.has_begun:
            return self.begin()
        strand, value, _ = self.offers()[name]
        if Clock.jumps and isinstance(value, scheduler.Alarm):
            Clock.ticks += 1
        scheduler.wake(strand, value)

    def take_message(self, src: str, body: Json) -> None:
        if self.node is None:
            return
        handler = self.node.on_message
        if handler is None:
            refuse("a message arrives", "give sim.Node an on_message")
        loops = [one.loop for one in Scheduler.strands.values() if one.loop]
        loop = next((one for one in loops if one.is_running()), None)
        waiting = sum(one.is_handler for one in Scheduler.strands.values())
        waiting += sum(task.get_name() == "on_message" for task in loop.tasks) if loop else 0
        if waiting >= HANDLERS_MAX:  # copies of a message would pile up
            wire.bound(f"a message is lost if {HANDLERS_MAX} handlers wait at its node")
        elif loop:
            loop.create_task(handle_in_loop(handler, src, body), name="on_message")
        else:
            work = functools.partial(handle_in_thread, handler, src, body)
            scheduler.spawn(work, "on_message").is_handler = True

    def offers(self) -> dict[str, tuple[scheduler.Strand, Any, bool]]:
        if not Clock.jumps:
            return scheduler.offers("wake")
        return scheduler.offers("heartbeat" if self.is_leader() else "timeout")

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
        parts = {"node": self.node and vars(self.node), "globals": self.modules.state(),
                 "calls": Calls.open, "grant": Calls.heard, "client": Calls.kept,
                 "token": Chance.turn, "has_begun": self.has_begun}
        dumper.seen[object.__hash__(self)] = -1, self
        state = dumper.members({name: one for name, one in parts.items() if one})
        for number, strand in sorted(Scheduler.strands.items()):
            state[f"thread {number}"] = dumper.strand(strand)
        return state

    def report(self) -> Json:
        offers = self.offers()
        inputs = [name for name, (_, _, is_due) in offers.items() if not is_due]
        report = {"view": stamps.to_wire(self.view(), False, "the view"),
                  "inputs": inputs if self.has_begun else ["begin"]}
        due = [name for name in offers if name not in inputs]
        return {**report, "due": due} if due else report


async def handle_in_loop(handler: Callable[[str, Json], Any], src: str, body: Json) -> None:
    if inspect.isawaitable(work := handler(src, body)):
        await work


def handle_in_thread(handler: Callable[[str, Json], Any], src: str, body: Json) -> None:
    if inspect.isawaitable(handler(src, body)):
        refuse("on_message returns a coroutine, but no event loop runs", "make it an async def")
