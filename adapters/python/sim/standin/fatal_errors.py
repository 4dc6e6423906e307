"""Decides whether an uncaught error of the store is an exit or a bug.

A service may exit if it cannot reach its store during construction, since a supervisor will restart
it. With `may_exit` it may do so at any time. A mistake in the handler of that error, such as a
NameError, is still a bug.
"""
import dis
import traceback

from ..base.failures import SLIPS
from ..base.patching import RUNS_WHOLE_CLIENTS
from ..base.places import PACKAGE, is_service, owner_of, package_of
from ..sched import exits
from ..sched.exits import Incarnation
from ..store import CallFailed

calling_modules: set[str] = set()  # A timeout counts as a store's error inside these modules.


def is_raised_on_purpose(error: BaseException) -> bool:
    """Says whether the error comes from sys.exit or from a deliberate `raise`."""
    if isinstance(error, SystemExit):
        return True
    last = error.__traceback__
    while last and last.tb_next:
        last = last.tb_next
    if last is None or isinstance(error, AssertionError):
        return False
    code = last.tb_frame.f_code
    is_ours = package_of(last.tb_frame) == PACKAGE
    return dis.opname[code.co_code[last.tb_lasti]] == "RAISE_VARARGS" and (
        owner_of(code.co_filename) == "user" or is_service(last.tb_frame)
        or is_ours and error.__suppress_context__)


def is_error_of_client(error: BaseException) -> bool:
    """A client turns a reply or the end of its connection into an error that has no cause."""
    frames = [frame for frame, _ in traceback.walk_tb(error.__traceback__)]
    # A client's own error may be a ValueError too, as redis-py's LockError is.
    is_slip = not isinstance(error, OSError) and all(
        issubclass(kind, SLIPS) or kind.__module__ == "builtins" for kind in type(error).__mro__)
    return bool(frames) and not is_slip and isinstance(error, Exception) and (
        owner_of(frames[-1].f_code.co_filename) != "user")


def comes_from_store(error: BaseException | None, depth: int = 0) -> bool:
    if error is None or depth > 20:
        return False
    if isinstance(error, BaseExceptionGroup):
        return all(comes_from_store(one, depth + 1) for one in error.exceptions)
    if RUNS_WHOLE_CLIENTS and is_error_of_client(error):
        return True
    # The timeout of asyncio.wait_for has the cancellation of the call as its cause.
    is_timeout = isinstance(error, TimeoutError) or not isinstance(error, Exception) and depth > 0
    if type(error) is CallFailed or is_timeout and any(
            frame.f_globals.get("__name__") in calling_modules
            for frame, _ in traceback.walk_tb(error.__traceback__)):
        return True
    cause = error.__cause__ or (error.__context__ if is_raised_on_purpose(error) else None)
    return comes_from_store(cause, depth + 1)


def describe_expected(error: BaseException) -> str:
    """Describes an error of the main thread if it counts as an exit, and otherwise returns ""."""
    gives_up = Incarnation.start_has_failure and is_raised_on_purpose(error)
    has_failed = gives_up or comes_from_store(error)
    # In a search too, a client may raise an error although no call has failed, as for a lost lock.
    if not (has_failed or is_error_of_client(error) and not isinstance(error, OSError)):
        return ""
    text = exits.text_of(error)
    is_at_start = has_failed and Incarnation.is_constructing
    return text if is_at_start or exits.may_exit(f"{text} {error}") else ""
