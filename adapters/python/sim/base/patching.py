"""Replaces members of libraries, and fails if a member is missing.

If a library renames a function, a plain assignment still succeeds. The real function would then run
unnoticed, and a verdict could be wrong. So every patch names its target through this module.
"""
import importlib.machinery
import os
import sys
from collections.abc import Callable
from typing import Any, NoReturn

from .failures import Failure

Patch = tuple[Any, str, Any]  # A patch has a module or class, a member's name, and the stand-in.
import_hooks: dict[str, Callable[[Any], None]] = {}
# This process only simulates. No client of the store is patched, and each has sockets to it.
RUNS_WHOLE_CLIENTS = os.environ.get("SCRUTINEER_SOCKETS") == "1"


def fail(owner: Any, name: str) -> NoReturn:
    owner_name = getattr(owner, "__name__", type(owner).__name__)
    text = (f"{owner_name}.{name} cannot be replaced, since this version lacks it; install a "
            "tested version")
    Failure.answer = Failure.answer or {"unsupported": text}  # The importer may catch the exit.
    sys.exit(f"sim: {text}")


def require(owner: Any, *names: str) -> None:
    """Declares members that are replaced in another way, such as by a subclass."""
    for name in names:
        # Every class has `__call__` from its metaclass, which a patch would not replace.
        if not (any(name in vars(base) for base in owner.__mro__) if isinstance(owner, type)
                else hasattr(owner, name)):
            fail(owner, name)


def original(owner: Any, name: str) -> Any:
    require(owner, name)
    return getattr(owner, name)


def replace(owner: Any, name: str, stand_in: Any) -> None:
    require(owner, name)
    setattr(owner, name, stand_in)


def wrap(owner: Any, name: str, wrapper: Callable[..., Any], *arguments: Any) -> None:
    """Replaces a member by `wrapper(member, *arguments)`."""
    setattr(owner, name, wrapper(original(owner, name), *arguments))


def any_of(owner: Any, *names: str) -> list[str]:
    """Returns the names that this version or build has. At least one must exist."""
    return [name for name in names if hasattr(owner, name)] or fail(owner, " or ".join(names))


def when_imported(name: str, patch: Callable[[Any], None]) -> None:
    """Patches a module only if the code imports it, because imports take time."""
    import_hooks[name] = patch
    if name in sys.modules:
        patch(sys.modules[name])


def watch_imports() -> None:
    loader = importlib.machinery.SourceFileLoader
    real = original(loader, "exec_module")

    def exec_module(self: Any, module: Any) -> None:
        real(self, module)
        if patch := import_hooks.get(module.__name__):
            patch(module)

    replace(loader, "exec_module", exec_module)
