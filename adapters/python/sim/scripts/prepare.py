"""prepare.py ADAPTER: prints the command that runs an adapter, or says what is missing.

`--python` runs this once. It never runs the user's file, which may be a real service. It avoids new
syntax, so that an old Python still reaches the check of its version.
"""
import ast
import compileall
import importlib.util
import json
import os
import shlex
import sys

SCRIPTS = os.path.dirname(os.path.abspath(__file__))
NEEDS = {"sim.kubernetes": ["kubernetes"]}


def parsed(path: str) -> ast.Module:
    try:
        with open(path, "rb") as file:
            return ast.parse(file.read(), path)
    except OSError as error:
        sys.exit(f"{path} cannot be read: {error.strerror}; accepted: an adapter in Python")
    except (SyntaxError, ValueError) as error:
        sys.exit(f"{path} is not valid Python: {error}")


def imported_names(tree: ast.Module) -> "set[str]":
    names: "set[str]" = set()
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            names.update(one.name for one in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
            names.update([node.module], (f"{node.module}.{one.name}" for one in node.names))
    return names


def require_no_marks(adapter: str, tree: ast.Module) -> None:
    """The runtime refuses a draft too, but only once the user's imports have succeeded."""
    marks = [(one.lineno, one.col_offset, getattr(one.args[0], "value", "your code"))
             for one in ast.walk(tree)
             if isinstance(one, ast.Call) and one.args and ast.unparse(one.func) == "sim.fill_in"]
    if marks:
        sys.exit("\nalso: ".join(
            f"{adapter}:{line}: {'' if at else 'the adapter is a draft; '}replace this sim.fill_in "
            f"with {what}" for at, (line, _, what) in enumerate(sorted(marks))))


def require_modules(names: "list[str]") -> None:
    missing = [name for name in names if importlib.util.find_spec(name) is None]
    if missing:
        sys.exit(f"{sys.executable} lacks {', '.join(missing)}; run '{shlex.quote(sys.executable)} "
                 f"-m pip install {' '.join(missing)}' (Debian has python3-"
                 f"{', python3-'.join(missing)}), or set PYTHON to another interpreter")


def main(adapter: str) -> None:
    if sys.version_info < (3, 11):  # The check for a Python that is too new is in versions.py.
        sys.exit(f"{sys.executable} is Python {sys.version.split()[0]}; accepted: 3.11 or later, "
                 "first on the PATH or named by PYTHON")
    tree = parsed(adapter)
    names = imported_names(tree)
    if not any(name.split(".")[0] == "sim" for name in names):
        sys.exit(f"{adapter} is not an adapter, since it does not import sim; 'scrutineer init "
                 f"python {shlex.quote(adapter)}' drafts one")
    require_no_marks(adapter, tree)
    require_modules(["greenlet", *(one for name in sorted(names) for one in NEEDS.get(name, ()))])
    # -B keeps bytecode out of the user's tree. So compile the runtime now, or every process will.
    compileall.compile_dir(os.path.dirname(os.path.dirname(SCRIPTS)), quiet=2)
    print(json.dumps([sys.executable, "-B", os.path.join(SCRIPTS, "launch.py"), adapter]))


if __name__ == "__main__":
    main(sys.argv[1])
