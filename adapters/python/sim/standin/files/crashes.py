"""Decides which changes of the disk may fail, where a crash may come, and what it leaves."""
import errno
import json
import os
import re
import struct
import sys
from typing import Any

import wire
from wire import Json, WireStep

from ... import choice
from ...base import remarks
from ...base.failures import Failure, refuse
from ...base.places import here, is_in_adapter, outward, owner_of
from ...clock import timestamps
from ...clock.interface import Time
from ...sched import exits
from ...sched.exits import Incarnation, Writes
from ...sched.scheduler import Scheduler
from .. import disk
from .tree import Disk, Image, image_of, short

SETTINGS: Json = {"power_loss": {
    "default": False, "optional": True,
    "sentence": "a crash may also drop what the files have not synced"}}
UNSHARED = "no two nodes share a file that they write"
# These match a float, and a datetime near the clock's epoch, as pickle writes them.
PICKLED_FLOAT = re.compile("(?<=G)A.{7}", re.DOTALL)
PICKLED_DATE = re.compile("(?<=C\n\x07\xea)[\x04\x05].{7}", re.DOTALL)
missed_folders: dict[str, str] = {}  # The step has looked for each in vain, at this place.


def old_float(match: re.Match[str]) -> str:
    scale = timestamps.scale_of(struct.unpack(">d", match[0].encode("latin-1"))[0])
    return struct.pack(">d", scale[0] - disk.DOWNTIME_S).decode("latin-1") if scale else match[0]


def with_old_times(content: Any) -> Any:
    """Gives each timestamp in a file the fixed age of which standin/disk.py speaks."""
    if type(content) is not str or Time.clock.has_shared_epoch:
        return content
    if content.startswith("\x80"):
        content = PICKLED_DATE.sub("\x01\x0e" + "\0" * 6, PICKLED_FLOAT.sub(old_float, content))
    return disk.IN_TEXT.sub(disk.long_ago, content)


def has_time(data: bytes) -> bool:
    return bool(with_old_times(data.decode("latin-1")) != data.decode("latin-1"))


def images() -> list[Image]:
    """Returns what a crash may leave, the worst first. A name may survive without its data."""
    losses = [image_of(Disk.synced, True), image_of(Disk.names, True)] if Disk.loses_power else []
    return [{path: with_old_times(one) for path, one in image.items()}
            for image in (*losses, image_of(Disk.names))]


def point_with(saved: Any) -> Json:
    """Returns a crash point after all that the step has done so far."""
    replied = {"replied": len(Scheduler.replies)} if Scheduler.replies else {}
    return {"sent": len(WireStep.sent), "disk": saved, **replied}


class Host(wire.Host):
    """Only the runtime has this host. Its disk has the files beside the value of `host.store`."""

    may_crash = True

    def __init__(self, name: str, nodes: list[str], settings: Json, whole: Any) -> None:
        super().__init__(name, nodes, settings, disk.stored_in(whole))
        parts = whole if isinstance(whole, dict) else {}
        Disk.mount(parts.get(disk.FILES, {}))
        Disk.loses_power, Disk.starts = settings.get("power_loss") is True, parts.get("(starts)", 0)
        missed_folders.clear()

    def disk_with(self, image: Image) -> Any:
        stored = json.loads(self._disk)
        if not (image or Disk.starts):
            return stored
        more = {disk.STORED: stored, "(starts)": Disk.starts or None}
        return {disk.FILES: image, **{name: one for name, one in more.items() if one is not None}}

    def load(self) -> Any:
        if Disk.names or Disk.synced or Disk.starts:
            return self.disk_with(images()[0])
        return None if self._disk == "null" else json.loads(self._disk)

    def crash_point(self) -> None:
        if self.may_crash:
            if not WireStep.is_replay:
                WireStep.crash_points.append(point_with(self.load()))
            self.add_crash_points(first=1)

    def add_crash_points(self, first: int) -> None:
        if not self.may_crash or WireStep.is_replay or first and not Disk.loses_power:
            return
        losses = images()
        for image in losses:
            point = point_with(self.disk_with(image))
            if image in losses[:first] or any(
                    point.items() <= one.items() for one in WireStep.crash_points):
                continue
            if len(WireStep.crash_points) >= wire.WIRE_CRASH_POINTS_MAX:
                return self.bound(
                    f"a step has only its first {wire.WIRE_CRASH_POINTS_MAX} crash points")
            WireStep.crash_points.append(point)

    def end_step(self) -> None:
        """The wire has one disk between two steps, so milder losses of power are crash points."""
        if Disk.loses_power and Scheduler.ran:
            self.add_crash_points(first=1)
            if Writes.count and (unsynced := images()[-1].items() - images()[0].items()):
                path, content = max(unsynced, key=lambda one: one[0])
                kind = "folder" if content is True else "file"
                choice.explain(f'{self.name} has not synced the {kind} "{path}", or the folder '
                               "that has it")
        # A real machine would have the folder, and code that ignores the error would lose its disk.
        while missed_folders and "unsupported" not in (Failure.answer or ()):
            folder, place = missed_folders.popitem()
            if not (Disk.names.get(folder) or Incarnation.has_failure):
                Failure.answer = None
                refuse(f"the folder {short(folder)} is missing{place}", "let the adapter's start "
                       f'call: import os; os.makedirs("{short(folder)}", exist_ok=True)')


def miss_folder(path: str) -> None:
    missed_folders[os.path.dirname(path)] = here()


def is_setup() -> bool:
    """Says whether an import writes, or the adapter's own start."""
    if Scheduler.current is Scheduler.outside or Scheduler.is_dropping:
        return True
    return Incarnation.is_constructing and all(
        is_in_adapter(one) for one in outward(sys._getframe())
        if owner_of(one.f_code.co_filename) != "runtime")


def begin_change(verb: str, path: str) -> None:
    """Precedes each change or sync. If it raises an error, the operation must change nothing."""
    # Traces and preemptions read the view between two lines, and must leave the same disk.
    if Scheduler.is_viewing:
        raise OSError(errno.EROFS, "a view may only read files")
    if is_setup():
        return
    remarks.rely_on(UNSHARED)
    if Writes.count + 1 == Writes.failing:
        choice.explain(f"the disk is full as {Scheduler.host.name} {verb} {short(path)}{here()}")
    exits.begin_write()
    if (WireStep.has_stored or WireStep.sent) and isinstance(Scheduler.host, Host):
        Scheduler.host.add_crash_points(first=0)
    WireStep.has_stored = True


def state() -> list[Any]:
    """Descriptors have the paths of their files, or the data of a file that is removed."""
    if not (Disk.names or Disk.synced or Disk.open):
        return []
    paths = {one: short(path) for path, one in Disk.names.items()}
    return [images(), [paths[one] for _, one in sorted(Disk.names.items())
                       if one and has_time(one.data)],
            Disk.loses_power and [paths.get(one) for _, one in sorted(Disk.synced.items()) if one],
            *([number, paths.get(one.inode) or [short(one.path), one.inode.data], one.flags,
               one.offset, one.lock] for number, one in sorted(Disk.open.items()))]
