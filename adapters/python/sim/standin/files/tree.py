"""Keeps the files that a node has changed. Every other path leads to the real file."""
import dataclasses
import errno
import fnmatch
import os
import posix
import stat
from collections.abc import Collection
from typing import Any, NoReturn

# An image maps each changed path to its text, to True for a folder, or to None if it is removed.
Image = dict[str, Any]
FIRST_DESCRIPTOR = 2**23  # No real descriptor is this high.
FIRST_SOCKET = 2**28  # The descriptors of simulated sockets lie above those of files.
HOME = os.path.join(os.getcwd(), "")  # Images are relative to it, so that a trace can move.


@dataclasses.dataclass(eq=False)
class Inode:
    data: bytes = b""
    is_folder: bool = False  # A folder in memory hides any real one of its name.
    synced: bytes = b""


REAL_FILE, REAL_FOLDER = Inode(), Inode(is_folder=True)
Names = dict[str, Inode | None]


@dataclasses.dataclass
class Descriptor:
    path: str
    inode: Inode
    flags: int
    offset: int = 0
    lock: int = 0


class DiskGlobals:
    names: Names = {}
    synced: Names = {}
    open: dict[int, Descriptor] = {}
    loses_power = False
    leave_out: Collection[str] = ()  # Writes to files of these names are dropped.
    visited: set[str] = set()  # The code has looked at these paths. A listing ends in a slash.
    starts = 0  # server/imports.py counts the starts of some nodes here.

    def mount(self, image: Image) -> None:
        """All that has survived a crash counts as synced."""
        self.names = {os.path.join(HOME, path): inode_of(one) for path, one in image.items()}
        self.synced, self.open, self.visited = dict(self.names), {}, set()


Disk = DiskGlobals()


def inode_of(content: Any) -> Inode | None:
    if not isinstance(content, str):
        return Inode(is_folder=True) if content else None
    return Inode(content.encode("latin-1"), synced=content.encode("latin-1"))


def image_of(names: Names, is_synced: bool = False) -> Image:
    image: Image = {}
    for path, one in sorted(names.items()):
        folder = os.path.dirname(path)  # After a loss of power, it may be gone.
        if names is Disk.names or (image.get(short(folder)) is True if folder in names
                                   else find_real(folder)):
            image[short(path)] = one and (
                one.is_folder or (one.synced if is_synced else one.data).decode("latin-1"))
    return image


def part_of_image(paths: Collection[str]) -> Image:
    return {name: one for name, one in image_of(Disk.names).items()
            if (path := os.path.join(HOME, name)) in paths or os.path.dirname(path) + "/" in paths}


def short(path: str) -> str:
    return path.removeprefix(HOME)


def matches(path: str, patterns: Collection[str]) -> bool:
    return any(fnmatch.fnmatchcase(os.path.basename(path), one) for one in patterns)


def fail(number: int) -> NoReturn:
    raise OSError(number, os.strerror(number))


def upward(path: str) -> list[str]:
    return [path, *upward(os.path.dirname(path))] if path.strip("/") else []


def is_simulated(path: str) -> bool:
    Disk.visited.add(path)
    return bool(Disk.names) and any(one in Disk.names for one in upward(path))


def find_real(path: str) -> Inode | None:
    try:
        return REAL_FOLDER if stat.S_ISDIR(posix.stat(path).st_mode) else REAL_FILE
    except (FileNotFoundError, NotADirectoryError, PermissionError):
        return None


def find(path: str) -> Inode | None:
    """Fails if the path's folder is missing."""
    found = Disk.names.get(path) if is_simulated(path) else find_real(path)
    if not found and not existing(os.path.dirname(path)).is_folder:
        fail(errno.ENOTDIR)
    return found


def existing(path: str) -> Inode:
    return find(path) or fail(errno.ENOENT)


def below(names: Names, folder: str) -> Names:
    return {path: one for path, one in names.items() if path.startswith(os.path.join(folder, ""))}


def entries(folder: str) -> list[str]:
    if not existing(folder).is_folder:
        fail(errno.ENOTDIR)
    Disk.visited.add(folder + "/")
    names = {os.path.basename(path) for path in Disk.names if os.path.dirname(path) == folder}
    names.update(() if is_simulated(folder) else posix.listdir(folder))
    return sorted(one for one in names if Disk.names.get(os.path.join(folder, one), True))


def remove(path: str) -> None:
    for one in path, *below(Disk.names, path):
        Disk.names.pop(one, None)
    if not is_simulated(path) and find_real(path):
        Disk.names[path] = None


def move(source: str, target: str) -> None:
    inode = Disk.names[source]
    remove(target)
    for names in Disk.names, Disk.synced:
        names.update({target + path[len(source):]: one
                      for path, one in below(names, source).items()})
    remove(source)
    Disk.names[target] = inode


def sync(inode: Inode, opened_as: str) -> None:
    """Also syncs the path to the inode, as Linux does, although POSIX does not promise it."""
    inode.synced = inode.data
    paths = [path for path, one in Disk.names.items() if one is inode]
    for path in [opened_as] if inode is REAL_FOLDER else paths:
        above = upward(path)
        Disk.synced = {
            **{one: part for one, part in Disk.synced.items() if os.path.dirname(one) != path},
            **{one: part for one, part in Disk.names.items()
               if one in above or os.path.dirname(one) == path}}
