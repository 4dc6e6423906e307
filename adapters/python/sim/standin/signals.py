"""Replaces `signal`. A signal is an input, which comes while the main thread waits.

The main thread's wait may end while the handler itself waits. So the handler gets its own strand,
which counts as the main thread. The real main thread pauses meanwhile, and receives any exception
that the handler raises.
"""
import signal
from collections.abc import Callable
from typing import Any

from ..base import patching
from ..base.failures import Stop, refuse
from ..base.patching import Patch
from ..base.places import owner_of
from ..base.unsupported import refusal
from ..sched import scheduler
from ..sched.exits import Incarnation
from ..sched.scheduler import Scheduler, Strand
from . import shutdown

# An operator or a supervisor sends these signals. A search sends no others.
SENT = ("SIGHUP", "SIGINT", "SIGQUIT", "SIGTERM", "SIGUSR1", "SIGUSR2")
NAMES = {one.value: one.name for one in signal.Signals}
SIGNAL_TO_ITSELF = ("the code sends a signal", "call the handler, or sys.exit")


class Signals:
    handlers: dict[str, Any] = {}  # Default handlers have no entry.
    sleeper: list[Strand] = []  # These strands wait in signal.pause.


def default_of(name: str) -> Any:
    return signal.default_int_handler if name == "SIGINT" else signal.SIG_DFL


def name_of(number: int) -> str:
    if not 0 < number < signal.NSIG:
        raise ValueError("signal number out of range")
    return NAMES.get(number) or str(number)


def get_handler(signalnum: int) -> Any:
    name = name_of(signalnum)
    return Signals.handlers.get(name, default_of(name))


def set_handler(signalnum: int, handler: Any) -> Any:
    if hasattr(Scheduler.current.thread, "is_process"):  # No signal is sent to a child.
        return get_handler(signalnum)
    if not Scheduler.current.is_main:
        raise ValueError("signal only works in main thread of the main interpreter")
    name, old = name_of(signalnum), get_handler(signalnum)
    if not callable(handler) and handler not in (signal.SIG_DFL, signal.SIG_IGN):
        raise TypeError("signal handler must be signal.SIG_IGN, signal.SIG_DFL, or a callable "
                        "object")
    if name in ("SIGKILL", "SIGSTOP"):
        raise OSError(22, "Invalid argument")
    Signals.handlers[name] = handler
    if handler == default_of(name):
        del Signals.handlers[name]
    return old


def pause() -> None:
    if not Scheduler.current.is_main:
        refuse("a thread waits for a signal", "wait for an Event that the handler sets")
    Signals.sleeper.append(Scheduler.current)
    try:
        scheduler.block()
    finally:
        Signals.sleeper.remove(Scheduler.current)


def catches_interrupt() -> bool:
    main = Scheduler.main_strand
    frame = main.green.gr_frame if main else None
    while frame:
        # Reading f_code calls the audit hook, so we first skip the runtime by its globals.
        if owner_of(frame.f_globals.get("__file__") or "") != "runtime":
            code = frame.f_code
            if "KeyboardInterrupt" in code.co_names and owner_of(code.co_filename) != "runtime":
                return True
        frame = frame.f_back
    return False


def listened_for() -> list[str]:
    main = Scheduler.main_strand
    if Scheduler.interrupted or main and main.preempted:
        return []
    if not Signals.handlers:
        return ["SIGINT"] if catches_interrupt() else []
    names = [name for name in SENT if name in Signals.handlers or name == "SIGINT"]
    return [name for name in names if is_listening(name, get_handler(getattr(signal, name)))]


def is_listening(name: str, handler: Any) -> bool:
    # The default handlers of Python and asyncio.run matter only if the code catches
    # KeyboardInterrupt.
    is_stock = (handler is signal.default_int_handler
                or getattr(getattr(handler, "func", None), "__module__", "") == "asyncio.runners")
    return catches_interrupt() if is_stock and name == "SIGINT" else callable(handler)


def deliver(name: str) -> None:
    if name not in listened_for():
        return
    number, main = getattr(signal, name), Scheduler.main_strand
    handler = get_handler(number)
    Incarnation.has_signal = True

    def handle() -> None:
        handler(int(number), None)

    def run() -> None:
        if main:
            interrupt(main, handle)
        else:  # `run` has returned, and only other threads are left.
            shutdown.run_as_main(handle)

    strand = scheduler.spawn(run, name)
    strand.is_main = strand.is_daemon = True
    Scheduler.interrupted = main or strand
    if main:
        strand.locals, strand.loop = main.locals, main.loop


def interrupt(main: Strand, handler: Callable[[], object]) -> None:
    try:
        handler()
    except Stop:
        raise
    except BaseException as error:
        main.error = error
    if main.error or main in Signals.sleeper:
        scheduler.wake(main)
    scheduler.resume(main)


def stand_ins() -> list[Patch]:
    waits = refusal("the code waits for a signal, or blocks one", "use signal.signal")
    timers = refusal("the code sets an alarm signal", "use a timeout, or threading.Timer")
    refusals = [(waits, "sigwait sigwaitinfo sigtimedwait pthread_sigmask set_wakeup_fd"),
                (timers, "alarm setitimer"),
                (refusal(*SIGNAL_TO_ITSELF), "raise_signal pthread_kill pidfd_send_signal")]
    return [(signal, "signal", set_handler), (signal, "getsignal", get_handler),
            (signal, "pause", pause),
            *((signal, name, stand_in) for stand_in, names in refusals
              for name in patching.any_of(signal, *names.split()))]
