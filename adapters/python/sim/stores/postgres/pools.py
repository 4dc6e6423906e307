"""The pools of psycopg_pool run as they are. This module keeps their statistics and their long
timers out of a search."""
import math
import queue
from collections.abc import Callable
from typing import Any

from ...base import patching
from ...clock.interface import Time
from ...state.registry import PARTS, ClientFrames

# A longer limit on the age of a connection would multiply the states by its length.
LIFETIME_TICKS_MAX = 30
STATISTICS = {"_stats", "_nconns_min"}


def never_runs_out(seconds: float) -> bool:
    return not Time.clock.has_shared_epoch and seconds > LIFETIME_TICKS_MAX * Time.tick_s


def setting_expiry(real: Callable[[Any, Any], None]) -> Callable[[Any, Any], None]:
    def set_expiry(pool: Any, connection: Any) -> None:
        if not never_runs_out(pool.max_lifetime):
            return real(pool, connection)
        connection._created_at = getattr(pool, "_drained_at", 0) + 1
        connection._expire_at = math.inf
    return set_expiry


def without_long_delays(real: Callable[..., Any]) -> Callable[..., Any]:
    return lambda scheduler, delay, task: (
        None if never_runs_out(delay) else real(scheduler, delay, task))


def without_long_delays_async(real: Callable[..., Any]) -> Callable[..., Any]:
    async def enter(scheduler: Any, delay: float, task: Any) -> Any:
        return None if never_runs_out(delay) else await real(scheduler, delay, task)
    return enter


def with_first_number(real: Callable[..., None], base: Any) -> Callable[..., None]:
    """The pools are numbered for as long as the process lives."""
    def make_pool(*arguments: Any, **options: Any) -> None:
        base._num_pool = 0
        real(*arguments, **options)
    return make_pool


def stop_polling(package: Any) -> None:
    """An idle worker wakes now and then, and only waits again."""
    if hasattr(package.ConnectionPool, "_WORKER_TIMEOUT"):
        patching.replace(package.ConnectionPool, "_WORKER_TIMEOUT", None)
        jitter = package.base.BasePool._jitter
        patching.replace(package.base.BasePool, "_jitter", staticmethod(
            lambda value, *limits: value and jitter(value, *limits)))
    else:
        patching.replace(package._acompat.Queue, "get", queue.Queue.get)


def patch_pools(package: Any) -> None:
    base = package.base.BasePool
    patching.wrap(base, "__init__", with_first_number, base)
    patching.wrap(base, "_set_connection_expiry_date", setting_expiry)
    of_async = getattr(package, "sched_async", package.sched)
    for scheduler, wrapper in ((package.sched.Scheduler, without_long_delays),
                               (of_async.AsyncScheduler, without_long_delays_async)):
        patching.wrap(scheduler, "enter", wrapper)
        patching.replace(scheduler, "EMPTY_QUEUE_TIMEOUT", None)
    stop_polling(package)
    PARTS[base] = lambda pool: {
        name: one for name, one in vars(pool).items() if name not in STATISTICS}
    for module in package.pool, package.pool_async:
        ClientFrames.variables[module.__name__] = ("t0", "t1", "task", "now")
