"""Gives asyncio an event loop that waits on the scheduler. network/loops.py adds its sockets."""
import asyncio
import bisect
import collections
import contextlib
import contextvars
import functools
import signal
import sys
import weakref
from collections.abc import Callable
from typing import Any

from ..base import patching
from ..base.code_keys import name_of
from ..base.failures import Stop, panic
from ..base.patching import Patch
from ..choice import Kind, choose
from ..clock.interface import Alarm, Time, alarms_after
from ..clock.readings import monotonic
from ..sched.exits import describe_expected, describe_or_panic
from ..sched.scheduler import (Scheduler, Strand, block, count_switch, is_preempted, lowest_free,
                               preempt, races, spawn, wake)
from ..sched.workers import hand_back, hand_over
from ..state.registry import PARTS
from ..versions import TESTED
from . import signals

# These tasks handle a message each, and nobody awaits them.
handler_tasks: weakref.WeakSet[Any] = weakref.WeakSet()
# These bases are Any, because the code needs private members that their stubs lack.
BaseLoop: Any = asyncio.BaseEventLoop
PythonTask: Any = getattr(asyncio.tasks, "_PyTask")  # The dump cannot read the C class.
PythonFuture: Any = getattr(asyncio.futures, "_PyFuture")


class Unread:
    """Tracks the failed tasks whose exception nobody has retrieved yet."""

    tasks: list["Task"] = []

    @classmethod
    def remaining(cls) -> list["Task"]:
        cls.tasks = [task for task in cls.tasks if task._log_traceback]
        return cls.tasks


class Future(PythonFuture):  # type: ignore[misc]
    __class__: Any = asyncio.Future  # Calls of isinstance read this.


class Task(PythonTask):  # type: ignore[misc]
    __class__: Any = asyncio.Task
    _log_destroy_pending = False
    number: int
    ordinal = 0  # A simulation tells the tasks of one function apart by this.

    def __init__(self, coroutine: Any, loop: "Loop", name: str | None, **options: Any) -> None:
        self.number = lowest_free(task.number for task in loop.tasks)
        # The default name has a counter, which would make the states infinite.
        name = name or getattr(coroutine, "__name__", "task")
        super().__init__(coroutine, loop=loop, name=name, **options)

    def __hash__(self) -> int:
        return self.number  # With addresses, a set's order would differ between processes.

    def function_name(self) -> str:
        return name_of(self.get_coro())


class Loop(BaseLoop):  # type: ignore[misc]
    _ready: collections.deque[Any]

    def __init__(self) -> None:
        super().__init__()
        self.set_debug(False)
        self.alarms: list[Alarm] = []
        self.tasks: list[Task] = []
        self.idle: Strand | None = None  # This is the loop's strand while it has nothing to run.
        self.signals: list[int] = []
        self._thread_id: int | None = None
        self._stopping = False
        Scheduler.cleanups.append(self.drop_tasks)

    def __del__(self) -> None:
        """There is nothing to close."""

    def drop_tasks(self) -> None:
        for task in self.tasks:
            with contextlib.suppress(BaseException):
                task.get_coro().close()

    def time(self) -> float:
        return monotonic()

    def create_future(self) -> Any:
        return Future(loop=self)

    def create_task(self, coroutine: Any, *, name: str | None = None, **options: Any) -> Task:
        self._check_closed()
        task = Task(coroutine, self, name, **options)
        self.tasks.append(task)
        Scheduler.created.append(task)
        return task

    def call_at(self, when: float, callback: Callable[..., object], *args: Any,
                context: contextvars.Context | None = None) -> asyncio.TimerHandle:
        loop: Any = self
        handle = asyncio.TimerHandle(when, callback, args, loop, context)
        for alarm in alarms_after(when - self.time(), handle):
            bisect.insort(self.alarms, alarm, key=lambda one: float(one.handle.when()))
            Scheduler.created.append(alarm)
            choose(Kind.TIMER_TIE, Time.clock.count_tied(alarm, self.alarms))
        return handle

    def _timer_handle_cancelled(self, handle: asyncio.TimerHandle) -> None:
        self.alarms[:] = [alarm for alarm in self.alarms if alarm.handle is not handle]

    def _call_soon(self, *args: Any) -> Any:
        if Scheduler.current.client:
            hand_back(Scheduler.strands.get(self._thread_id or 0))
        self._write_to_self()
        return super()._call_soon(*args)

    if sys.version_info >= (3, 14):  # The real method no longer calls _call_soon.
        def call_soon_threadsafe(self, callback: Callable[..., object], *args: Any,
                                 context: contextvars.Context | None = None) -> Any:
            return self.call_soon(callback, *args, context=context)

    def _write_to_self(self) -> None:
        if self.idle:
            wake(self.idle)

    def run_forever(self) -> None:
        if Scheduler.is_dropping:
            raise Stop
        self._check_closed()
        self._check_running()
        self._thread_id = Scheduler.current.number
        loop: Any = self
        asyncio._set_running_loop(loop)
        try:
            while True:
                self.run_round()
                if self._stopping:
                    break
        finally:
            self._stopping, self._thread_id = False, None
            asyncio._set_running_loop(None)

    def run_round(self) -> None:
        if not self._ready and not self._stopping:
            self.forget_ended_tasks()
            self.idle = Scheduler.current
            hand_over()
            try:
                alarm = block(self.alarms)
            finally:
                self.idle = None
            self.fire(alarm)
        self.let_events_in()
        for _ in range(len(self._ready)):
            handle = self._ready.popleft()
            if not handle.cancelled():
                count_switch()
                if isinstance(task := getattr(handle._callback, "__self__", None), Task):
                    Scheduler.ran.append(task)
                handle._run()

    def fire(self, alarm: Alarm) -> None:
        if alarm in self.alarms:
            self.alarms.remove(alarm)
            self._ready.append(alarm.handle)

    def let_events_in(self) -> None:
        """A real loop looks for messages, replies and timers before each round."""
        may_come = self.alarms or Scheduler.has_open_call() or Scheduler.takes_messages or races()
        if self._ready and may_come and is_preempted(Kind.BUSY_LOOP):
            preempt(alarms=self.alarms)

    def forget_ended_tasks(self) -> None:
        for task in self.tasks:
            if task.done() and task._log_traceback and not describe_expected(task._exception):
                if task in handler_tasks:
                    panic(task._exception)
                Unread.tasks.append(task)
        self.tasks = [task for task in self.tasks if not task.done()]

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        # Errors without a handle come from finalizers.
        if "handle" in context and not Scheduler.is_dropping:
            describe_or_panic(context["exception"])

    def run_in_executor(self, executor: object, func: Callable[..., object], *args: Any) -> Any:
        if executor is not None or self._default_executor is not None:
            return super().run_in_executor(executor, func, *args)
        future = self.create_future()

        def run() -> None:
            try:
                settle, outcome = future.set_result, func(*args)
            except (Exception, SystemExit) as error:
                settle, outcome = future.set_exception, error
            hand_back(Scheduler.strands.get(self._thread_id or 0))
            if not future.done():
                settle(outcome)

        spawn(run, "executor")
        return future

    def add_signal_handler(self, sig: int, callback: Callable[..., object], *args: Any) -> None:
        if asyncio.iscoroutine(callback) or asyncio.iscoroutinefunction(callback):
            raise TypeError("coroutines cannot be used with add_signal_handler()")
        if not Scheduler.current.is_main:
            raise RuntimeError("set_wakeup_fd only works in main thread of the main interpreter")
        signals.set_handler(sig, functools.partial(self.take_signal, callback, args))
        self.signals = sorted({*self.signals, sig})

    def take_signal(self, callback: Callable[..., object], args: Any, *_: object) -> None:
        self.call_soon_threadsafe(callback, *args)

    def remove_signal_handler(self, sig: int) -> bool:
        if sig not in self.signals:
            return False
        self.signals.remove(sig)
        signals.set_handler(sig, signals.default_of(signal.Signals(sig).name))
        return True

    def close(self) -> None:
        super().close()
        for number in list(self.signals):
            self.remove_signal_handler(number)

    def cancel_tasks(self) -> None:
        """Does what asyncio.run does at its end."""
        if tasks := [task for task in self.tasks if task.cancel()]:
            self.run_until_complete(asyncio.gather(*tasks, return_exceptions=True))


PARTS[Loop] = lambda loop: {
    "alarms": loop.alarms, "ready": list(loop._ready), "stops": loop._stopping,
    "tasks": sorted(loop.tasks, key=hash), "is_closed": loop.is_closed(),
    "pool": loop._default_executor, "signals": loop.signals or None}

# Python 3.14 deprecates the public names of policies.
PRIVATE = "_" if hasattr(asyncio.events, "_set_event_loop_policy") else ""
BasePolicy: Any = getattr(asyncio.unix_events, PRIVATE + "DefaultEventLoopPolicy", object)


class Policy(BasePolicy):  # type: ignore[misc]
    def new_event_loop(self) -> Any:
        return Loop()

    def set_event_loop(self, loop: Any) -> None:
        Scheduler.current.loop = loop

    def get_event_loop(self) -> Any:
        Scheduler.current.loop = Scheduler.current.loop or Loop()
        return Scheduler.current.loop


def stand_ins() -> list[Patch]:
    if BasePolicy is object:
        raise SystemExit("sim: the event loop cannot be replaced, since this Python has no "
                         f"policies; the tested versions are {' to '.join(TESTED['Python'])}")
    patching.require(BaseLoop, "_call_soon", "_timer_handle_cancelled", "_write_to_self")
    getattr(asyncio.events, PRIVATE + "set_event_loop_policy")(Policy())
    if not PRIVATE:
        return []
    # From 3.14 on, the functions in C know only the tasks and futures in C.
    names = {asyncio.tasks: ("current_task", "all_tasks"),
             asyncio.futures: ("future_add_to_awaited_by", "future_discard_from_awaited_by")}
    return [(module, name, getattr(module, "_py_" + name)) for module in names
            for name in names[module]]
