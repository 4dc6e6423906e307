"""launch.py ADAPTER: runs an adapter as `python ADAPTER` would, on this copy of the runtime.

The runtime's modules are `sim` and `wire`. If the user has a module of either name, ours gets an
alias. Only the runtime's own imports and the adapter's `import sim` then resolve to the alias.
"""
# flake8: noqa: E402
import os
import sys

# sim/__init__.py says why. This comes first, since the new process repeats all imports.
if os.environ.get("PYTHONHASHSEED", "random") in ("", "random"):
    os.execve(sys.executable, sys.orig_argv, {**os.environ, "PYTHONHASHSEED": "0"})

import builtins
import faulthandler
import importlib.util
import types
from importlib.machinery import ModuleSpec, SourceFileLoader
from signal import SIGQUIT
from typing import Any

ROOT = os.path.abspath(os.path.join(__file__, "../../..")) + os.sep
FILES = {"sim": ROOT + "sim/__init__.py", "wire": ROOT + "wire.py"}
# A file that has these names is another copy of ours, as on PYTHONPATH. This copy replaces it.
OUR_NAMES = {"sim": (b"CallFailed", b"acall", b"wait_for"), "wire": (b"unmangled", b"members_of")}


def is_taken(name: str) -> bool:
    spec = importlib.util.find_spec(name)
    if spec is None or not os.path.isfile(spec.origin or ""):
        return spec is not None
    with open(str(spec.origin), "rb") as file:
        source = file.read()
    return not all(one in source for one in OUR_NAMES[name])


class Finder:
    def __init__(self) -> None:
        self.aliases = {name: f"scrutineer_{name}" for name in FILES if is_taken(name)}
        self.files = {self.aliases.get(name, name): file for name, file in FILES.items()}
        self.real_import = builtins.__import__

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        file = self.files.get(name)
        return importlib.util.spec_from_file_location(name, file) if file else None

    def import_by_alias(self, name: str, globals: Any = None, locals: Any = None,
                        fromlist: Any = (), level: int = 0) -> types.ModuleType:
        top, dot, rest = name.partition(".")
        if top in self.aliases and globals and not level and (
                str(globals.get("__file__")).startswith(ROOT)
                or top == "sim" and globals.get("__name__") == "__main__"):
            name = self.aliases[top] + dot + rest
        return self.real_import(name, globals, locals, fromlist, level)


def text_of(error: Exception) -> str:
    """Scrutineer shows only a short text, so this has the innermost line and the user's lines."""
    import traceback  # A fork's launcher should start fast.
    stack = [(frame.f_code.co_filename, line)
             for frame, line in traceback.walk_tb(error.__traceback__)][::-1]
    ours = ROOT, "<", os.path.dirname(os.__file__), __file__
    places = [f"{os.path.basename(file)}:{line}" for at, (file, line) in enumerate(stack)
              if not (file.startswith(ours) or "-packages" in file) or not at and file[0] != "<"]
    return (f"the import fails at {', called from '.join(places[:4])}: "
            f"{type(error).__name__}: {error}")


def main() -> None:
    del sys.argv[0]
    adapter, scripts = os.path.realpath(sys.argv[0]), os.path.dirname(os.path.realpath(__file__))
    template: Any = types.ModuleType("template")
    SourceFileLoader("template", os.path.join(scripts, "template.py")).exec_module(template)
    template.use()
    # If the code tries to connect, Scrutineer sends this signal to learn which line that was.
    faulthandler.register(SIGQUIT)
    sys.path[:] = [os.path.dirname(adapter), *(one for one in sys.path if one != scripts)]
    finder = Finder()
    sys.meta_path.insert(0, finder)
    if finder.aliases:
        setattr(builtins, "__import__", finder.import_by_alias)
    sys.stdout = sys.stderr  # An import's output must not look like an answer.
    module = sys.modules["__main__"] = types.ModuleType("__main__")
    vars(module).update(__file__=adapter, __before_serving__=template.leave)
    with open(adapter, "rb") as file:
        code = compile(file.read(), adapter, "exec")
    try:
        exec(code, vars(module))
    except KeyboardInterrupt as refusal:  # The runtime's Stop is of this class, and has a text.
        sys.exit(f"sim: {refusal}" if refusal.args else 130)
    except Exception as error:
        sys.exit(text_of(error))


if __name__ == "__main__":
    main()
