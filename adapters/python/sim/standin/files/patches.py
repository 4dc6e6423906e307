"""Connects `open`, `os` and the modules that build on them to the simulated disk.

File objects come from `_pyio`, which is `io` written in Python. It calls our functions of `os`, and
the state can read its buffers.
"""
import builtins
import fcntl
import functools
import importlib
import io
import itertools
import os
import sys
import weakref
from collections.abc import Callable
from typing import Any

from ...base import patching
from ...base.patching import Patch
from ...base.places import importer, owner_of
from ...base.replacing import refuse_call
from ...base.unsupported import refusal
from ...sched.scheduler import Scheduler
from ...state.registry import PARTS
from ..chance.sources import Draws
from ..chance.tokens import Tokens
from . import aliases, calls, locks, tree
from .calls import REAL
from .tree import FIRST_DESCRIPTOR

UNSUPPORTED = ("dup dup2 chdir fchdir statvfs fstatvfs readv writev preadv pwritev sendfile "
               "posix_fallocate posix_fadvise get_inheritable get_blocking set_blocking")
raw_files: weakref.WeakSet[Any] = weakref.WeakSet()


def is_bypassed() -> bool:
    """The runtime gets the real files. So does a library's import, which may hand them to C."""
    if not Draws.is_importing:
        return not Tokens.node
    frame = importer()
    return not frame or owner_of(frame.f_code.co_filename) != "user"


class Function:
    """Like a built-in function, and unlike one in Python, this does not bind to an instance."""

    def __init__(self, real: Any, ours: Callable[..., Any]) -> None:
        self.real, self.ours, self.__name__ = real, ours, real.__name__
        for able in os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks:
            if real in able:
                able.add(self)

    def __deepcopy__(self, _: object) -> "Function":
        return self

    def __call__(self, *args: Any, **options: Any) -> Any:
        first = args[0] if args else None
        if self.__name__ in aliases.READERS and isinstance(first, (str, os.PathLike)) and (
                (alias := aliases.resolved(first)) is not first):
            return self.real(alias, *args[1:], **options)
        is_lock = self.ours in (locks.flock, locks.lockf, calls.control)
        if first < FIRST_DESCRIPTOR if isinstance(first, int) and not is_lock else is_bypassed():
            return self.real(*args, **options)
        try:
            result = self.ours(*args, **options)
        except OSError as error:
            if error.errno and isinstance(first, (str, bytes, os.PathLike)):
                error.filename = os.fspath(first)
                if self.ours is calls.rename and len(args) > 1:
                    error.filename2 = os.fspath(args[1])
            raise
        return self.real(*args, **options) if result is REAL else result


PARTS[Function] = lambda function: {"function": function.__name__}


@functools.cache
def python_io() -> Any:
    module = importlib.import_module("_pyio")
    PARTS[module.FileIO] = lambda file: {"fd": file._fd, "name": getattr(file, "name", None)}
    return module


def open_file(file: Any, mode: str = "r", buffering: int = -1, encoding: str | None = None,
              errors: str | None = None, newline: str | None = None, closefd: bool = True,
              opener: Any = None) -> Any:
    if not isinstance(file, int):
        path = calls.path_of(file)
        if calls.is_device(path) or not (opener or set(mode) & set("wax+")
                                         or tree.is_simulated(path)):
            return REAL
    made = python_io().open(file, mode, buffering, encoding, errors, newline, closefd, opener)
    binary = getattr(made, "buffer", made)
    raw_files.add(getattr(binary, "raw", binary))
    return made


def abandon_files() -> None:
    """A finalizer of an ended node's file must not flush into the next node's descriptor."""
    for file in raw_files:
        if file._fd >= FIRST_DESCRIPTOR:
            file._fd = -1


def unsupported(name: str, target: Any = ".", *_: object, **__: object) -> Any:
    if isinstance(target, int) or tree.is_simulated(calls.path_of(target)):
        refuse_call(f"os.{name} is used on a simulated file", calls.ADVICE)
    return REAL


def refuse_link(*_: object, **__: object) -> None:
    refuse_call("a link or a special file is made", calls.ADVICE)


def patch_tempfile(tempfile: Any) -> None:
    """Random names would use up a node's tokens, and the test of the folder would be a write."""
    real_names = patching.original(tempfile, "_get_candidate_names")
    patching.replace(tempfile, "_get_candidate_names", lambda: (
        real_names() if is_bypassed() else map("sim{:05}".format, itertools.count())))
    patching.replace(tempfile, "_get_default_tempdir", lambda: "/tmp")
    # The real /tmp cannot be written, so a library's import gets the folder that can.
    real_place, writable = patching.original(tempfile, "_sanitize_params"), os.environ.get("TMPDIR")
    patching.replace(tempfile, "_sanitize_params", lambda prefix, suffix, folder: real_place(
        prefix, suffix, writable if folder is None and Draws.is_importing and is_bypassed()
        and bytes not in map(type, (prefix, suffix)) else folder))
    for method in vars(patching.original(tempfile, "_TemporaryFileCloser")).values():
        if getattr(method, "__defaults__", None) and callable(method.__defaults__[-1]):
            method.__defaults__ = *method.__defaults__[:-1], os.unlink


def patch_shutil(shutil: Any) -> None:
    for name in patching.any_of(shutil, "_USE_CP_SENDFILE", "_USE_CP_COPY_FILE_RANGE"):
        patching.replace(shutil, name, False)


def patch_glob(glob: Any) -> None:
    for name in "scandir", "lstat":
        if type(getattr(glob._StringGlobber, name, None)) is type(len):
            patching.replace(glob._StringGlobber, name, getattr(os, name))


def patch_sqlite(sqlite3: Any) -> None:
    """An import gets a copy of its database in memory. All nodes share it, so none may write."""
    real = sqlite3.connect

    def watch(statement: str) -> None:
        if Scheduler.current is not Scheduler.outside and not statement.lstrip().upper().startswith(
                ("SELECT", "PRAGMA", "ROLLBACK")):
            refuse_call("a real database is changed", "import sim.sql, and give main its Store")

    def connect(database: Any, *args: Any, **options: Any) -> Any:
        if not Draws.is_importing or database in ("", ":memory:"):
            return REAL
        name = os.fsdecode(database)
        path = calls.path_of(name[5:].partition("?")[0] if name.startswith("file:") else name)
        copy = real(":memory:", *args, **options)
        if tree.find_real(path):
            real(f"file:{path}?immutable=1", uri=True).backup(copy)
        copy.set_trace_callback(watch)
        return copy

    for module in sqlite3, sqlite3.dbapi2:
        patching.replace(module, "connect", Function(real, connect))


def patch_dbm(dbm: Any) -> None:
    """Only dbm.dumb is written in Python. The others would write real files."""
    patching.replace(dbm, "_names", ["dbm.dumb"])
    patching.replace(dbm, "ndbm", None)


def refuse_dbm(module: Any) -> None:
    patching.replace(module, "open", refusal(f"{module.__name__} is used", "use dbm.open"))


def stand_ins() -> list[Patch]:
    of_os = {name: one for names, one in calls.FUNCTIONS.items() for name in names.split()}
    of_os.update((name, functools.partial(unsupported, name))
                 for name in patching.any_of(os, *UNSUPPORTED.split()))
    of_os.update(dict.fromkeys(["link", "symlink", "mkfifo", "mknod"], refuse_link))
    ours = [*((os, name, one) for name, one in of_os.items()), (os, "lockf", locks.lockf),
            (fcntl, "flock", locks.flock), (fcntl, "lockf", locks.lockf),
            (fcntl, "fcntl", calls.control)]
    opens = Function(io.open, open_file)
    return [(builtins, "open", opens), (io, "open", opens),
            *((owner, name, Function(patching.original(owner, name), one))
              for owner, name, one in ours)]


def install() -> None:
    patching.when_imported("tempfile", patch_tempfile)
    patching.when_imported("shutil", patch_shutil)
    patching.when_imported("sqlite3", patch_sqlite)
    patching.when_imported("dbm", patch_dbm)
    for name in "dbm.gnu", "dbm.ndbm":
        patching.when_imported(name, refuse_dbm)
    if sys.version_info >= (3, 13):
        patching.when_imported("glob", patch_glob)
