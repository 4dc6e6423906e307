"""Gives each place in the code a key that is the same in every process, and survives most edits.

A kept finding of a simulation names its timers and preemptions by these keys. So a key has no line,
path or address. It says only something like "the second call of `sleep` in `Node.run`".
"""
import collections
import dis
import zlib
from collections.abc import Iterable
from types import CodeType, FrameType
from typing import Any

from .places import is_service, owner_of

FRAMES_MAX = 3
CODES_MAX = 5000  # Each repeated import of a library makes new code objects.
# This maps the address of a code object to its labels. The entry keeps the object alive.
known: dict[int, tuple[CodeType, list[bytes]]] = {}


def labels_in(code: CodeType) -> list[bytes]:
    """Returns a label for each two bytes of the bytecode."""
    labels: list[bytes] = []
    counts: collections.Counter[str] = collections.Counter()
    names: dict[object, str] = {}  # A call begins at the same column as its callee.
    callee, steps = "", list(dis.get_instructions(code))
    for one, end in zip(steps, [*(one.offset for one in steps[1:]), len(code.co_code)]):
        what, start = one.opname, one.positions and (one.positions.lineno, one.positions.col_offset)
        if what == "PRECALL":  # In hot code it makes the call itself, so it gets the call's label.
            continue
        if what.startswith("LOAD_") and isinstance(one.argval, str):
            names[start] = one.argval
        elif what.startswith("STORE_"):
            names.pop(start, None)
        elif what in ("CALL", "CALL_KW", "CALL_FUNCTION_EX"):
            what = callee = names.get(start, "")
        elif what in ("SEND", "YIELD_VALUE", "RESUME"):
            what += callee
        counts[what] += 1
        labels += [f"{code.co_qualname} {what} {counts[what]}".encode()] * (end // 2 - len(labels))
    return labels


def learn(frame: FrameType) -> tuple[CodeType, list[bytes]]:
    if len(known) == CODES_MAX:
        known.clear()
    code = frame.f_code
    is_skipped = owner_of(code.co_filename) == "runtime" or is_service(frame)
    return known.setdefault(object.__hash__(code), (code, [] if is_skipped else labels_in(code)))


def key_of(name: str, frames: Iterable[FrameType], most: int = FRAMES_MAX) -> int:
    """Hashes a name, and the innermost frames outside the runtime and the stores' clients."""
    key = zlib.crc32(name.encode())
    for frame in frames:
        if labels := (known.get(object.__hash__(frame.f_code)) or learn(frame))[1]:
            key, most = zlib.crc32(labels[max(frame.f_lasti, 0) // 2], key), most - 1
            if not most:
                break
    return key


def name_of(function: Any) -> str:
    function = getattr(function, "func", function)
    return str(getattr(function, "__qualname__", type(function).__qualname__))
