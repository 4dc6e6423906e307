"""Applies each request to a node, and reports the node's state, view and inputs."""
import functools
import inspect
from collections.abc import Callable
from typing import Any

import wire
from wire import Json

from ..base.failures import refuse
from ..clock import timestamps
from ..clock.interface import Alarm, Time
from ..network import calls, servers, store_sockets, traffic
from ..network.calls import Network
from ..sched import scheduler, workers
from ..sched.ballots import Ballots, has_leader
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler
from ..sched.workers import Workers
from ..standin import shutdown, signals
from ..standin.chance import lazy_ids
from ..standin.event_loop import Unread, handler_tasks
from ..standin.files import crashes
from ..standin.preemptions import TimeSlice
from ..standin.signals import Signals
from ..state.dump import Dumper
from ..state.registry import omit_frames
from ..stores.calls import Calls, end_call, is_ignored
from . import clients, main_thread, operations
from .imports import Import, Imports
from .node import Host, Node, checked_node
from .serving_lines import ServingLines
from .work import Work


class NodeParty:
    def __init__(self, host: wire.Host, imports: Imports) -> None:
        self.host, self.imports = host, imports
        self.imported: Import | None = None  # This is None until the node begins.
        self.node: Node | None = None
        self.work: Work | None = None
        # The node led before this step. We track that only while `run` may return.
        self.has_led = False
        self.shown: Json | None = None  # A simulation's last answer had this view.
        Signals.handlers, Signals.sleeper, Unread.tasks = {}, [], []
        Workers.may_be_held, Scheduler.overtakers, ServingLines.waiting = False, 0, {}
        TimeSlice.view = self.view
        Ballots.restart(dict if Calls.store else self.view)
        Scheduler.has_open_call = lambda: bool(Calls.open or Network.calls or Network.to_store)

    def begin(self) -> None:
        self.imported = self.imports.begin_incarnation()
        main = scheduler.spawn(functools.partial(shutdown.run_as_main, self.run_main), "main")
        main.is_main, Scheduler.main_strand = True, main

    def run_main(self) -> str:
        assert self.imported
        self.imported.start_threads()
        Incarnation.is_constructing = True
        node = self.node = checked_node(self.imported.start(Host(self.host)))
        self.work = Work(node.work, self.own_view) if node.work else None
        Incarnation.is_constructing = Incarnation.start_has_failure = False
        Workers.may_be_held = True
        Scheduler.takes_messages = self.takes_messages()
        are_async = list(map(inspect.iscoroutinefunction, clients.functions_of(node)))
        Scheduler.takes_clients_in_threads = not all(are_async)
        Scheduler.preempts_start = Time.clock.preempts_start(self.host.settings)
        TimeSlice.begin()  # The node has a view from now on.
        Incarnation.may_return = node.run is not None and node.on_message is node.app is None
        run = node.run if node.app is None else servers.serve_app(node.app, node.run)
        needs_loop = inspect.iscoroutinefunction(node.on_message) or any(are_async)
        return main_thread.run(run, needs_loop, self.has_just_won)

    def takes_messages(self) -> bool:
        return bool(self.node and (self.node.on_message is not None or self.node.get is not None)
                    or traffic.listens())

    def has_just_won(self) -> bool:
        return not self.has_led and self.is_leader()

    def handle(self, request: Json) -> None:
        shown, self.shown = self.shown, None  # A view with a long log is most of a step's cost.
        if request["type"] == "tick":
            return
        self.has_led = Incarnation.may_return and bool(Scheduler.main_strand) and (
            has_leader(shown or self.view()))
        Ballots.begin_step(None if Calls.store else shown)
        Incarnation.is_first_step = self.imported is None
        # An operation does not count as an event that passes a held thread, since a read must leave
        # the state as it is. Scrutineer bounds the operations itself.
        is_operation = request["type"] in clients.REQUESTS
        view = "" if is_operation else self.view_before_forced_resume()
        if is_operation:
            clients.begin(self.node, request)
        elif request["type"] == "start":
            Time.clock.start_node(self.begin)
        elif request["type"] == "input":
            self.take_input(request["name"])
        elif request["type"] == "socket":
            store_sockets.deliver(request)
        elif request["type"] == "deliver" and not is_ignored(request):
            workers.overtake()
            if request["src"] == "store":
                end_call(request)
            elif traffic.is_for_socket(request):
                traffic.deliver(request["src"], request)
            else:
                self.take_message(request["src"], timestamps.from_wire(request["body"], 0))
        scheduler.run_ready()
        # If no more events may pass the preempted thread and the view is unchanged, a separate step
        # for its resumption would show nothing new.
        if view and workers.is_delay_used_up() and (last := workers.only_preempted()) and (
                not Incarnation.exit and view == TimeSlice.read_view()):
            workers.note_end_of_delay()
            scheduler.resume(last)
            scheduler.run_ready()
        traffic.settle()
        Scheduler.takes_messages = self.takes_messages()
        if Incarnation.has_signal and not Incarnation.is_ending and (
                main_thread.has_last_thread_ended()):
            scheduler.spawn(lambda: shutdown.end("the last thread ends"), "main").is_main = True
            scheduler.run_ready()
        workers.end_step()
        Ballots.end_step()
        if Calls.store:
            Calls.store.end_step()

    def view_before_forced_resume(self) -> str:
        """Returns the view if this step may also resume a preempted thread, and otherwise "".

        A due input needs a step of its own, since a pause of the node may come before it.
        """
        may_resume = workers.only_preempted() and not Time.clock.due_inputs(["resume"])
        return TimeSlice.read_view() if may_resume else ""

    def take_input(self, name: str) -> None:
        if self.imported is None:
            return self.begin()
        if name == "fail" and Network.calls:
            workers.overtake()
            return calls.fail_all()
        if name.startswith("(SIG"):
            return signals.deliver(name[1:-1])
        if name.startswith("(call ") and self.node:
            return operations.begin(self.node.operations, name)
        strand, value, _ = self.offers()[name]
        if value is None:
            return scheduler.resume(strand)
        if may_overtake(strand, value):
            workers.overtake()
        if isinstance(value, Alarm):
            Time.clock.before_timer()
        scheduler.end_wait(strand, value)

    def take_message(self, src: str, body: Json) -> None:
        if self.node is None or Incarnation.exit:
            return
        handler = self.node.on_message
        if handler is None:
            refuse("a message arrives", "give sim.Node an on_message")
        if inspect.iscoroutinefunction(handler) and not scheduler.running_loop() and workers.held():
            if not Scheduler.policy.limits_delays:
                return  # The node does not listen yet, so the message is lost.
            workers.finish()  # A held thread may be about to start the loop.
        loop = scheduler.running_loop()
        waiting = sum(one.is_handler and one.label not in clients.REQUESTS
                      for one in Scheduler.strands.values())
        waiting += sum(task in handler_tasks for task in loop.tasks) if loop else 0
        if waiting >= (most := Time.clock.waiting_handlers_max):
            wire.bound(f"a message is lost if {most} handlers wait at its node")
        elif loop:
            task = loop.create_task(handle_in_loop(handler, src, body), name="on_message")
            handler_tasks.add(task)
        elif not (Incarnation.is_ending and inspect.iscoroutinefunction(handler)):
            strand = scheduler.spawn(functools.partial(handle_in_thread, handler, src, body),
                                     "on_message")
            strand.is_handler = strand.is_daemon = True

    def offers(self) -> dict[str, tuple[scheduler.Strand, Any, bool]]:
        offers = scheduler.offers(Time.clock.timer_input(self.is_leader))
        if workers.is_delay_used_up() and any(may_overtake(*one[:2]) for one in offers.values()):
            workers.note_end_of_delay()
            return {name: one for name, one in offers.items() if not may_overtake(*one[:2])}
        return offers

    def is_leader(self) -> bool:
        return has_leader(self.view())

    def view(self) -> Json:
        return self.work.shown(self.own_view()) if self.work else self.own_view()

    def own_view(self) -> Json:
        if self.node is None:
            return {"role": "follower"}
        current, Scheduler.current = Scheduler.current, Scheduler.outside
        Scheduler.is_viewing = True
        try:
            view = dict(self.node.view()) if self.node.view else {}
            if self.node.leads:
                leads = self.node.leads()
                # These would always count as true.
                if callable(leads) or inspect.isawaitable(leads):
                    refuse(f"leads returns a {type(leads).__name__}",
                           "it must return a truth value, without waiting")
                view["role"] = "leader" if leads else "follower"
            return view
        except Exception as error:
            setattr(error, "_is_of_view", True)
            raise
        finally:
            Scheduler.current, Scheduler.is_viewing = current, False

    def state(self, dumper: Dumper) -> Any:
        if self.imported is None:
            return {}
        # The state has the application at the port that serves it.
        node = self.node and {name: one for name, one in vars(self.node).items()
                              if name != "app" and (one or name != "operations")}
        parts = {"node": node, "network": traffic.state(), **self.imported.state(dumper),
                 **Incarnation.state(), "calls": Calls.open, "grant": Calls.heard,
                 "client": Calls.kept, "signals": Signals.handlers, "shown": Ballots.shown,
                 "overtakers": Scheduler.overtakers, "unread": Unread.remaining(),
                 "ids": lazy_ids.state(), "files": crashes.state(),
                 "has_entered": self.work and self.work.has_entered}
        dumper.seen[object.__hash__(self)] = -1, self
        state = dumper.members({name: one for name, one in parts.items() if one})
        for number, strand in sorted(Scheduler.strands.items()):
            state[f"thread {number}"] = dumper.strand(strand)
        return state

    def offers_to_people(self) -> Json:
        offered = self.node.operations if self.node else {}
        return clients.offer(self.node) | operations.offer(offered)

    def report(self) -> Json:
        offers = self.offers()
        due = Time.clock.due_inputs([name for name, (*_, is_urgent) in offers.items() if is_urgent])
        inputs = [name for name in offers if name not in due] + ["fail"] * bool(Network.calls)
        view = self.view() | Ballots.shown
        report = {"view": timestamps.to_wire(view, False, "the view"), **Ballots.report(view),
                  "inputs": inputs if self.imported else ["begin"]}
        more = {"due": due, "signals": signals.listened_for(), **self.offers_to_people()}
        return {**report, **{name: one for name, one in more.items() if one}}


omit_frames(scheduler.run_strand, shutdown.run_as_main, NodeParty.run_main, main_thread.run)


def may_overtake(strand: scheduler.Strand, value: Any) -> bool:
    """Says whether an input is an event, and neither resumes a held thread nor ends a pick."""
    return isinstance(value, Alarm) or value is not None and not strand.are_inputs_due


async def handle_in_loop(handler: Callable[[str, Json], Any], src: str, body: Json) -> None:
    if inspect.isawaitable(work := handler(src, body)):
        await work


def handle_in_thread(handler: Callable[[str, Json], Any], src: str, body: Json) -> None:
    if inspect.isawaitable(handler(src, body)):
        refuse("on_message returns a coroutine, but no event loop runs", "make it an async def")
