"""Refuses a lock on a file, unless the file is known to belong to one node.

Each node has its own disk. If real processes share the file, every node would get the lock here.
"""
import errno
import fcntl
import os
import posix
import re
from typing import Any

from ...base.failures import refuse
from ...base.replacing import refuse_call
from ...sched.scheduler import Scheduler
from ..chance.tokens import Tokens
from .tree import Disk, fail, matches, short

LOCK_NAME = re.compile(r"(?<![bc])lock(?!s)|\.lck|leader|mutex", re.IGNORECASE)
TEMPORARY_NAME = re.compile(r"te?mp|\.part|\.new", re.IGNORECASE)
UNIQUE_NAME = re.compile(r"sim\d{5}|-probe-")  # These come from tempfile and filelock.
private_names: set[str] = set()


def private_files(*names: str) -> None:
    """Says that no two nodes share the files of these names, so that a node may lock them."""
    private_names.update(map(os.path.basename, names))


def require_private(path: str) -> None:
    has_own_name = Tokens.node and re.search(
        rf"(?<![a-zA-Z0-9]){Scheduler.host.name}(?![a-zA-Z0-9])", short(path))
    if not (has_own_name or UNIQUE_NAME.search(path) or matches(path, private_names)):
        refuse(f"{short(path)} serves as a lock",
               "each node has its own disk, so all would get it; "
               f'if no two processes share it, add: sim.private_files("{os.path.basename(path)}")')


def note_creation(path: str, is_folder: bool) -> None:
    """Looks at a creation that fails if the name exists, which is how some code takes a lock."""
    name = os.path.basename(path)
    if LOCK_NAME.search(name) or not (is_folder or TEMPORARY_NAME.search(name)):
        require_private(path)


def lockf(fd: Any, *_: object) -> None:
    """Such locks of one process never conflict."""
    fd = fd if isinstance(fd, int) else fd.fileno()
    require_private(Disk.open[fd].path if fd in Disk.open else
                    posix.readlink(f"/proc/self/fd/{fd}"))


def flock(fd: Any, operation: int) -> None:
    lockf(fd)
    if own := Disk.open.get(fd if isinstance(fd, int) else fd.fileno()):
        kind = operation & (fcntl.LOCK_SH | fcntl.LOCK_EX)
        if kind and any(one is not own and one.inode is own.inode and one.lock
                        and fcntl.LOCK_EX in (kind, one.lock) for one in Disk.open.values()):
            if operation & fcntl.LOCK_NB:
                fail(errno.EAGAIN)
            refuse_call("a thread waits for another thread's flock",
                        "use LOCK_NB, or a threading.Lock")
        own.lock = kind
