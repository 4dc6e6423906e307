"""Imitates the functions of `os` for files. Each returns REAL if the real one can do the job."""
import contextlib
import errno
import fcntl
import io
import os
import posix
import stat
import sys
import zlib
from collections.abc import Iterator
from typing import Any

from ... import choice
from ...base.failures import refuse
from ...base.places import package_of
from ...base.replacing import refuse_call
from ...sched.scheduler import Scheduler, lowest_free
from ..chance.sources import Draws
from . import crashes, locks, tree
from .crashes import begin_change
from .tree import (FIRST_DESCRIPTOR, FIRST_SOCKET, REAL_FILE, REAL_FOLDER, Descriptor, Disk, Inode,
                   fail)

REAL: Any = object()
SIZE_MAX = 2**20
WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
ADVICE = "the simulated disk has only plain files and folders"


def path_of(name: Any, dir_fd: int | None = None) -> str:
    if isinstance(name, int):
        return descriptor(name).path
    text = os.fsdecode(name) or fail(errno.ENOENT)
    return os.path.abspath(os.path.join("" if dir_fd is None else path_of(dir_fd), text))


def descriptor(fd: int, lacking: int = -1) -> Descriptor:
    one = Disk.open.get(fd)
    return one if one and one.flags & os.O_ACCMODE != lacking else fail(errno.EBADF)


def is_device(path: str) -> bool:
    return path.startswith(("/dev/", "/proc/", "/sys/")) and not path.startswith("/dev/shm/")


def in_memory(path: str, keeps_data: bool = True) -> Inode:
    """Copies a real file before its first change."""
    inode = tree.existing(path)
    if inode is REAL_FILE:
        with io.FileIO(path) as file:
            data = file.read(SIZE_MAX + 1) if keeps_data else b""
        inode = Disk.names[path] = Disk.synced[path] = Inode(checked(data, path), synced=data)
    return inode


def checked(data: bytes, path: str) -> bytes:
    if len(data) > SIZE_MAX:
        refuse(f"{tree.short(path)} has more than 1 MiB",
               f'if it is a log, give sim.main leave_out=["{os.path.basename(path)}"]')
    return data


def open_(path: Any, flags: int, mode: int = 0o777, *, dir_fd: int | None = None) -> Any:
    path = path_of(path, dir_fd)
    if is_device(path):
        return REAL
    if flags & os.O_TMPFILE == os.O_TMPFILE:
        fail(errno.EOPNOTSUPP)
    try:
        inode = tree.find(path)
    except FileNotFoundError:
        if flags & os.O_CREAT:
            crashes.miss_folder(path)
        raise
    if flags & os.O_CREAT and flags & os.O_EXCL:
        locks.note_creation(path, is_folder=False)
        if inode:
            fail(errno.EEXIST)
    if not inode and not flags & os.O_CREAT:
        fail(errno.ENOENT)
    if inode and flags & (WRITING if inode.is_folder else os.O_DIRECTORY):
        fail(errno.EISDIR if inode.is_folder else errno.ENOTDIR)
    if inode is REAL_FILE and not flags & WRITING:
        return posix.open(path, flags)
    is_kept = not tree.matches(path, Disk.leave_out)
    if is_kept and (not inode or flags & os.O_TRUNC):
        begin_change("truncates" if inode else "creates", path)
    if not inode:
        Disk.names[path] = Inode()
    inode = in_memory(path, is_kept)
    if flags & os.O_TRUNC:
        inode.data = b""
    fd = FIRST_DESCRIPTOR + lowest_free(one - FIRST_DESCRIPTOR for one in Disk.open)
    Disk.open[fd] = Descriptor(path, inode, flags)
    return fd


def close(fd: int) -> None:
    descriptor(fd)
    del Disk.open[fd]


def pread(fd: int, length: int, offset: int) -> bytes:
    one = descriptor(fd, lacking=os.O_WRONLY)
    if one.inode.is_folder:
        fail(errno.EISDIR)
    if tree.matches(one.path, Disk.leave_out):
        refuse(f"{tree.short(one.path)} is read", "take it out of leave_out, which drops its data")
    if Draws.source.repeats and Scheduler.current is not Scheduler.outside and (
            crashes.has_time(one.inode.data)):
        refuse_call(f"a node reads back a timestamp that it has written to {tree.short(one.path)}",
                    "a state does not have its age", search_only=True)
    return one.inode.data[offset:offset + length]


def read(fd: int, length: int) -> bytes:
    data = pread(fd, length, descriptor(fd).offset)
    descriptor(fd).offset += len(data)
    return data


def readinto(fd: int, buffer: Any) -> int:
    with memoryview(buffer).cast("B") as target:
        data = read(fd, len(target))
        target[:len(data)] = data
    return len(data)


def pwrite(fd: int, data: Any, offset: int) -> int:
    one, data = descriptor(fd, lacking=os.O_RDONLY), bytes(memoryview(data))
    if data and not tree.matches(one.path, Disk.leave_out):
        begin_change("writes", one.path)
        if crashes.has_time(data):
            choice.note_fixed(choice.Kind.STORED_TEXT)
        old = one.inode.data
        offset = len(old) if one.flags & os.O_APPEND else min(offset, SIZE_MAX)
        one.inode.data = checked(
            old[:offset].ljust(offset, b"\0") + data + old[offset + len(data):], one.path)
        if one.flags & os.O_DSYNC:
            tree.sync(one.inode, one.path)
    return len(data)


def write(fd: int, data: Any) -> int:
    one = descriptor(fd)
    count = pwrite(fd, data, one.offset)
    if count:
        one.offset = min(SIZE_MAX if one.flags & os.O_APPEND else one.offset + count,
                         len(one.inode.data))
    return count


def lseek(fd: int, position: int, whence: int) -> int:
    one = descriptor(fd)
    position += (0, one.offset, len(one.inode.data))[whence]
    one.offset = position if position >= 0 else fail(errno.EINVAL)
    return position


def truncate(path: Any, length: int) -> None:
    inode = descriptor(path).inode if isinstance(path, int) else in_memory(path_of(path))
    if length < 0 or isinstance(path, int) and not descriptor(path).flags & os.O_ACCMODE:
        fail(errno.EINVAL)
    if inode.is_folder:
        fail(errno.EISDIR)
    begin_change("truncates", path_of(path))
    inode.data = checked(inode.data[:length].ljust(min(length, SIZE_MAX + 1), b"\0"), path_of(path))


def fsync(fd: Any) -> Any:
    fd = fd if isinstance(fd, int) else fd.fileno()
    if fd < FIRST_DESCRIPTOR:
        return REAL
    begin_change("syncs", path_of(fd))
    tree.sync(descriptor(fd).inode, path_of(fd))


def sync() -> None:
    for inode in filter(None, Disk.names.values()):
        inode.synced = inode.data
    Disk.synced = dict(Disk.names)


def control(fd: Any, command: int, argument: Any = 0) -> Any:
    fd = fd if isinstance(fd, int) else fd.fileno()
    if command in (fcntl.F_SETLK, fcntl.F_SETLKW):
        locks.lockf(fd)
        return argument
    results = {fcntl.F_GETFD: fcntl.FD_CLOEXEC, fcntl.F_SETFD: 0}
    if fd not in Disk.open:
        return results.get(command, REAL) if fd >= FIRST_SOCKET else REAL
    results[fcntl.F_GETFL] = Disk.open[fd].flags
    return results[command] if command in results else refuse_call("fcntl is used", ADVICE)


class Status:
    """Stands in for os.stat_result."""

    st_dev = st_rdev = 0
    st_blksize, st_uid, st_gid = 4096, os.getuid(), os.getgid()

    def __init__(self, inode: Inode) -> None:
        paths = [tree.short(path) for path, one in Disk.names.items() if one is inode]
        self.st_mode = stat.S_IFDIR | 0o755 if inode.is_folder else stat.S_IFREG | 0o644
        self.st_ino, self.st_nlink = zlib.crc32(repr(paths).encode()), len(paths)
        self.st_size, self.st_blocks = len(inode.data), -(-len(inode.data) // 4096) * 8

    def __getitem__(self, index: int) -> Any:
        names = "mode ino dev nlink uid gid size atime mtime ctime".split()
        return getattr(self, "st_" + names[index])

    def __getattr__(self, name: str) -> int:
        if not name.startswith(("st_atime", "st_mtime", "st_ctime")):
            raise AttributeError(name)
        if package_of(sys._getframe(1)) not in ("shutil", "logging"):  # These only pass it on.
            refuse_call("the time of a file is read", "the simulated disk keeps no times")
        return 0


def status(path: Any, *, dir_fd: int | None = None, follow_symlinks: bool = True) -> Any:
    name = path_of(path, dir_fd)
    if isinstance(path, int) and descriptor(path).inode is not REAL_FOLDER:
        return Status(descriptor(path).inode)
    if tree.is_simulated(name):
        return Status(tree.existing(name))
    if dir_fd is None and not isinstance(path, int):
        return REAL
    return posix.stat(name, follow_symlinks=follow_symlinks)


def lstat(path: Any, *, dir_fd: int | None = None) -> Any:
    return status(path, dir_fd=dir_fd, follow_symlinks=False)


def access(path: Any, mode: int, *, dir_fd: int | None = None, **_: object) -> Any:
    with contextlib.suppress(OSError):
        inode = tree.existing(path_of(path, dir_fd))
        return inode.is_folder or not mode & os.X_OK or inode is REAL_FILE and REAL
    return False


def ignore(path: Any, *_: object, dir_fd: int | None = None, **__: object) -> None:
    """Replaces the functions that set permissions, owners and times."""
    descriptor(path) if isinstance(path, int) else tree.existing(path_of(path, dir_fd))


def listdir(path: Any = None) -> list[Any]:
    names = tree.entries(path_of("." if path is None else path))
    return [os.fsencode(one) for one in names] if isinstance(path, bytes) else [*names]


class Entry:
    """Stands in for os.DirEntry."""

    def __init__(self, folder: Any, name: Any) -> None:
        self.name, self._full = name, os.path.join(path_of(folder), os.fsdecode(name))
        self.path = name if isinstance(folder, int) else os.path.join(folder, name)

    def __fspath__(self) -> Any:
        return self.path

    def stat(self, *, follow_symlinks: bool = True) -> Any:
        return os.stat(self._full, follow_symlinks=follow_symlinks)

    def inode(self) -> int:
        return os.lstat(self._full).st_ino

    def is_dir(self, *, follow_symlinks: bool = True) -> bool:
        return os.path.isdir(self._full) and (follow_symlinks or not self.is_symlink())

    def is_file(self, *, follow_symlinks: bool = True) -> bool:
        return os.path.isfile(self._full) and (follow_symlinks or not self.is_symlink())

    def is_symlink(self) -> bool:
        return os.path.islink(self._full)

    def is_junction(self) -> bool:
        return False


class Listing(Iterator[Entry]):
    """Stands in for os.scandir and its result."""

    def __init__(self, path: Any = None) -> None:
        self.rest = iter([Entry(path or ".", name) for name in listdir(path)])

    def __next__(self) -> Entry:
        return next(self.rest)

    def __enter__(self) -> "Listing":
        return self

    def close(self, *_: object) -> None:
        self.rest = iter([])

    __exit__ = close


def mkdir(path: Any, mode: int = 0o777, *, dir_fd: int | None = None) -> None:
    path = path_of(path, dir_fd)
    if tree.find(path):
        fail(errno.EEXIST)
    if not sys._getframe(2).f_locals.get("exist_ok"):
        locks.note_creation(path, is_folder=True)
    begin_change("creates", path)
    Disk.names[path] = Inode(is_folder=True)


def rmdir(path: Any, *, dir_fd: int | None = None) -> None:
    path = path_of(path, dir_fd)
    if tree.entries(path):
        fail(errno.ENOTEMPTY)
    begin_change("removes", path)
    tree.remove(path)


def unlink(path: Any, *, dir_fd: int | None = None) -> None:
    path = path_of(path, dir_fd)
    if tree.existing(path).is_folder:
        fail(errno.EISDIR)
    begin_change("removes", path)
    tree.remove(path)


def rename(src: Any, dst: Any, *, src_dir_fd: int | None = None,
           dst_dir_fd: int | None = None) -> None:
    src, dst = path_of(src, src_dir_fd), path_of(dst, dst_dir_fd)
    source, target = tree.find(src), tree.find(dst)
    if not source:
        fail(errno.ENOENT)
    if src == dst:
        return
    if src in tree.upward(dst) or dst in tree.upward(src):
        fail(errno.EINVAL if len(src) < len(dst) else errno.ENOTEMPTY)
    if target and target.is_folder != source.is_folder:
        fail(errno.EISDIR if target.is_folder else errno.ENOTDIR)
    if target and target.is_folder and tree.entries(dst):
        fail(errno.ENOTEMPTY)
    if source is REAL_FOLDER:
        refuse_call(f"the real folder {tree.short(src)} is renamed", "let the node create it")
    begin_change("renames", src)
    in_memory(src)
    tree.move(src, dst)


FUNCTIONS: dict[str, Any] = {
    "open": open_, "stat fstat": status, "truncate ftruncate": truncate, "fsync fdatasync": fsync,
    "unlink remove": unlink, "rename replace": rename, "scandir": Listing,
    "chmod fchmod chown fchown lchown utime set_inheritable": ignore,
    "listxattr": lambda *_, **__: [],
    "readlink": lambda path, **_: (tree.existing(path_of(path)) and fail(errno.EINVAL)
                                   if tree.is_simulated(path_of(path)) else REAL),
    **{one.__name__: one for one in (close, pread, read, pwrite, write, lseek, sync, lstat, access,
                                     listdir, mkdir, rmdir)},
    **({"readinto": readinto} if sys.version_info >= (3, 14) else {})}
