"""Finds out whose import has drawn an id, so that each node can import that code anew."""
import dis
import re
import sys
import types

from .places import adapter_frame, is_service, outward, owner_of, package_of, place_of

SOURCE = re.compile(r"uuid\d|u?rand\w+|secrets|token_\w+|get(randbits|hostname|fqdn|pid|node)")


class ImportDraws:
    by_user = False
    by_libraries: dict[str, str] = {}  # the place of the draw, by the name of the package


def note(frame: types.FrameType) -> None:
    """`frame` belongs to the stand-in that draws."""
    stack = list(outward(frame))
    modules = [one for one in stack if one.f_code.co_name == "<module>"]
    if not modules or any(package_of(one) == __package__ and one.f_globals is not frame.f_globals
                          for one in stack[:stack.index(modules[0])]):
        return  # a store sets itself up
    module, owner = modules[0], owner_of(modules[0].f_code.co_filename)
    if owner == "user":
        ImportDraws.by_user = True
    elif owner == "library" and not any(map(is_service, modules)):
        ImportDraws.by_libraries.setdefault(package_of(module), place_of(frame).partition(",")[0])


def note_early_draws() -> None:
    """The adapter may have drawn a real id before it imported sim."""
    if frame := adapter_frame():
        done = [one for one in dis.get_instructions(frame.f_code) if one.offset < frame.f_lasti]
        ImportDraws.by_user |= any(
            SOURCE.fullmatch(one.argval) for one in done
            if one.opname in ("LOAD_NAME", "LOAD_ATTR", "LOAD_METHOD"))


def libraries() -> dict[str, types.ModuleType]:
    """Returns the modules of the packages that have drawn. A package with a part in C cannot be
    imported twice."""
    found: dict[str, types.ModuleType] = {}
    for package in ImportDraws.by_libraries:
        modules = {name: one for name, one in sys.modules.items()
                   if name.partition(".")[0] == package}
        if not any(str(getattr(one, "__file__", "")).endswith(".so") for one in modules.values()):
            found.update(modules)
    return found
