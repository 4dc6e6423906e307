"""Lets the later processes of one command skip a slow import.

The first process leaves a copy of itself, the template. A later launcher hands it its standard
streams, and waits while a fork of the template serves them. The template kills a fork whose
launcher is gone, and ends with the command.

launch.py loads this before the runtime, and outside sys.modules, so these names stay the real ones.
"""
import array
import contextlib
import ctypes
import hashlib
import os
import posix
import sys
from _socket import AF_UNIX, SCM_RIGHTS, SO_PEERCRED, SOL_SOCKET, socket
from select import POLLIN, poll
from signal import SIGKILL
from time import process_time
from typing import Any

SLOW_IMPORT_S = float(os.environ.get("SCRUTINEER_SLOW_IMPORT", 1.5))  # Tests set the variable.
PR_SET_PDEATHSIG, PR_SET_PTRACER, SYS_PIDFD_OPEN = 1, 0x59616D61, 434
LIBC = ctypes.PyDLL(None)  # os.fork would run the libraries' hooks, and so change their globals.
COMMAND = os.getppid()
with open(sys.argv[0], "rb") as adapter:  # `init` writes several drafts to one path.
    KEY = COMMAND, sys.orig_argv, os.getcwd(), sorted(os.environ.items()), adapter.read()
# An abstract address leaves no file behind. It has no permissions, so both ends check the user.
# The confinement lets only addresses with this beginning through.
ADDRESS = "\0scrutineer-" + hashlib.sha256(repr(KEY).encode()).hexdigest()


def pidfd_open(pid: int) -> int:
    """A Python that is built for an old Linux, such as conda's, lacks os.pidfd_open."""
    if (number := int(LIBC.syscall(SYS_PIDFD_OPEN, pid, 0))) < 0:
        raise OSError("the process has no descriptor")
    return number


def is_ours(connection: Any) -> bool:
    pid, user, _ = array.array("I", connection.getsockopt(SOL_SOCKET, SO_PEERCRED, 12))
    return bool(pid and user == os.geteuid())  # Another container's process has no pid here.


def use() -> None:
    """Returns only if no template takes over."""
    with contextlib.closing(socket(AF_UNIX)) as connection:
        try:
            connection.connect(ADDRESS)
            if not is_ours(connection):
                return
            connection.sendmsg([b"."], [(SOL_SOCKET, SCM_RIGHTS, array.array("i", [0, 1, 2]))])
            if not connection.recv(1):
                return
        except OSError:
            return
        status = int(connection.recv(16) or 1)
        if status < 0:
            os.kill(os.getpid(), -status)
        posix._exit(status)


def leave() -> None:
    """Returns in this process, and again in each fork of the template."""
    with contextlib.ExitStack() as stack:
        try:
            if process_time() < SLOW_IMPORT_S or len(posix.listdir("/proc/self/task")) > 1:
                return  # A fork would lack the threads that code in C has started.
            command = pidfd_open(COMMAND)
            stack.callback(posix.close, command)
            listener = stack.enter_context(contextlib.closing(socket(AF_UNIX)))
            listener.bind(ADDRESS)
            listener.listen()
        except OSError:
            return
        sys.stderr.flush()
        if os.getppid() == COMMAND and LIBC.fork() == 0:
            try:
                os.setsid()  # Scrutineer ends the first process with its whole group.
                take_streams([posix.open(os.devnull, os.O_RDWR) for _ in range(3)])
                serve(listener, command)
            except BaseException:
                posix._exit(1)


def take_streams(streams: Any) -> None:
    for number, stream in enumerate(streams):
        posix.dup2(stream, number)
        posix.close(stream)


def serve(listener: Any, command: int) -> None:
    """Returns only in a fork."""
    forks: list[tuple[int, int, Any]] = []  # Each has its pid, its pidfd and its launcher.
    while True:
        events = poll()
        for one in command, listener, *(end for fork in forks for end in fork[1:]):
            events.register(one, POLLIN)
        ready = dict(events.poll())
        if command in ready:
            posix._exit(0)
        for fork in [one for one in forks if one[1] in ready or one[2].fileno() in ready]:
            forks.remove(fork)
            end_fork(*fork)
        if listener.fileno() not in ready:
            continue
        launcher = socket(fileno=listener._accept()[0])
        parts = launcher.recvmsg(1, 64)[1] if is_ours(launcher) else []
        streams = array.array("i", parts[0][2] if parts else b"")
        pid = LIBC.fork() if len(streams) == 3 else -1
        if pid == 0:
            LIBC.prctl(PR_SET_PDEATHSIG, int(SIGKILL))
            # Scrutineer reads the addresses in our calls. Ubuntu allows that only to an ancestor,
            # and the template has outlived its parent.
            LIBC.prctl(PR_SET_PTRACER, ctypes.c_long(COMMAND))
            launcher.send(b".")
            return take_streams(streams)
        for stream in streams:
            posix.close(stream)
        if pid < 0:
            launcher.close()
        else:
            forks.append((pid, pidfd_open(pid), launcher))


def end_fork(pid: int, pidfd: int, launcher: Any) -> None:
    posix.kill(pid, SIGKILL)
    with contextlib.closing(launcher), contextlib.suppress(OSError):
        launcher.send(b"%d" % os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
    posix.close(pidfd)
