"""Lets an adapter run a service as its process would: from its main block until a signal."""
import ast
import asyncio
import functools
import queue
import signal
import threading
from collections.abc import Awaitable, Callable
from pathlib import Path
from types import CodeType, ModuleType

import wire

from ..base.failures import refuse
from ..draft.scopes import is_main_block
from ..instrument.coverage import count_rounds
from ..sched.scheduler import Scheduler
from ..server.node import Host
from ..server.obstacles import MAIN_BLOCKS
from ..standin.chance.import_draws import ImportDraws
from ..standin.chance.tokens import Tokens


def this_host() -> Host:
    """Returns the host of the node that imports the adapter, or n1's before the first start.

    Call it at the adapter's top level. Each node then imports your modules anew.
    """
    ImportDraws.by_user = True  # Each node then imports the adapter anew.
    name, nodes = ((Scheduler.host.name, Scheduler.host.nodes) if Tokens.node else
                   ("n1", ["n1", "n2", "n3"]))
    return Host(wire.Host(name, nodes, {}, None))


@functools.cache
def main_code(file: str) -> CodeType:
    tree = ast.parse(Path(file).read_bytes(), file)
    tree.body = [line for one in tree.body if is_main_block(one) for line in getattr(one, "body")]
    if not tree.body:
        refuse(f'{Path(file).name} has no `if __name__ == "__main__"`',
               "give its main function to sim.Node as run")
    count_rounds(tree, file)
    code: CodeType = compile(tree, file, "exec", dont_inherit=True)
    return MAIN_BLOCKS.setdefault(file, code.replace(co_name="__main__"))


def run_main(module: ModuleType) -> None:
    """Runs what a module has under `if __name__ == "__main__"`, in that module's globals."""
    exec(main_code(str(module.__file__)), vars(module))


def until_signal(work: Callable[[], object] | None = None) -> None:
    """Waits for SIGTERM, or until `work` ends in its thread. It raises what `work` raises."""
    ends: queue.SimpleQueue[BaseException | None] = queue.SimpleQueue()

    def run(function: Callable[[], object]) -> None:
        try:
            function()
            ends.put(None)
        except (Exception, SystemExit) as error:
            ends.put(error)

    signal.signal(signal.SIGTERM, lambda *_: ends.put(None))
    if work:
        threading.Thread(target=run, args=[work], daemon=True).start()
    if error := ends.get():
        raise error


async def auntil_signal(work: Awaitable[object] | None = None) -> None:
    """Works like `until_signal`, for asyncio. `work` becomes a task, which outlives the signal."""
    has_ended = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, has_ended.set)
    task = asyncio.ensure_future(work) if work else None
    if task:
        task.add_done_callback(lambda _: has_ended.set())
    await has_ended.wait()
    if task and task.done():
        task.result()
