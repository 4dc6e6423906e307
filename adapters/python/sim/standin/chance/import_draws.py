"""Finds out whose import has drawn an id, so that each node can import that code anew."""
import dis
import os
import re
import sys
import traceback
import types

from ...base.places import (PACKAGE, adapter_frame, is_service, lines_in, outward, owner_of,
                            package_of)

FOLDER = os.path.dirname(__file__) + os.sep
SOURCE = re.compile(r"uuid\d|u?rand\w+|secrets|token_\w+|get(randbits|hostname|fqdn|pid|node)|hash")
MODULES_MAX = 40


class ImportDraws:
    by_user = False
    by_libraries: dict[str, str] = {}  # This maps a package's name to the line of its draw.
    indirect: set[str] = set()  # Another library has imported these packages, and would keep them.
    shared: set[str] = set()  # These packages have drawn, and are imported only once.


def is_other_layer(frame: types.FrameType) -> bool:
    return package_of(frame) == PACKAGE and not frame.f_code.co_filename.startswith(FOLDER)


def note(frame: types.FrameType) -> None:
    """Attributes a draw to the module that is being imported. `frame` is the stand-in's frame."""
    stack = list(outward(frame))
    modules = [one for one in stack if one.f_code.co_name == "<module>"]
    if not modules or any(map(is_other_layer, stack[:stack.index(modules[0])])):
        return  # The runtime itself draws, as when it creates a store.
    asked = [one.f_code.co_name for one in stack if package_of(one) == "platform"]
    if asked and asked[-1] not in ("node", "uname"):
        return  # A function such as platform.system() drops the host's name.
    module, owner = modules[0], owner_of(modules[0].f_code.co_filename)
    if owner == "user":
        ImportDraws.by_user = True
    elif owner == "library" and not any(map(is_service, modules)):
        innermost = lines_in(traceback.walk_stack(frame))[0]
        ImportDraws.by_libraries.setdefault(package_of(module), innermost)
        if any(owner_of(one.f_code.co_filename) == "library"
               and package_of(one) != package_of(module) for one in modules):
            ImportDraws.indirect.add(package_of(module))


def note_early_draws() -> None:
    """The adapter may have drawn a real id before it imported sim."""
    if frame := adapter_frame():
        done = [one for one in dis.get_instructions(frame.f_code) if one.offset < frame.f_lasti]
        ImportDraws.by_user |= any(
            SOURCE.fullmatch(one.argval) for one in done
            if one.opname in ("LOAD_NAME", "LOAD_ATTR", "LOAD_METHOD"))


def libraries() -> dict[str, types.ModuleType]:
    """Returns the modules of the packages that have drawn and can be imported again.

    A package with a C extension cannot be imported twice, and neither can a framework.
    """
    found: dict[str, types.ModuleType] = {}
    for package in ImportDraws.by_libraries:
        modules = {name: one for name, one in sys.modules.items()
                   if name.partition(".")[0] == package}
        if package not in ImportDraws.indirect and len(modules) <= MODULES_MAX and not any(
                str(vars(one).get("__file__")).endswith(".so") for one in modules.values()):
            found.update(modules)
        else:
            ImportDraws.shared.add(package)
    return found
