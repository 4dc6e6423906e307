"""Tests the structure of the package sim: its layers and its patches."""
import ast
import graphlib
import importlib.util
import subprocess
import sys
import tempfile
import types
import unittest
from pathlib import Path

from driver import import_alone

SIM = Path(importlib.util.find_spec("sim").origin).parent
# A module may import from its own part, and from the parts in earlier rows.
LAYERS = [
    ["base", "draft", "scripts"],
    ["clock", "versions"],
    ["choice"],
    ["sched"],
    ["state"],
    ["instrument", "store"],
    ["standin"],
    ["network"],
    ["stores"],
    ["server"],
    ["glue", "apiserver"],
    ["__init__", "keys", "redis", "sql", "postgres", "kubernetes", "etcd", "zookeeper"],
]
LEVELS = {part: level for level, parts in enumerate(LAYERS) for part in parts}
# Only their own part may import these, so no other part can depend on the kind of clock.
PRIVATE = [["clock", name] for name in ("ticking", "jumping", "simulated")]


def imports_in(path, source):
    """Yields the line and the full name of each import, including those inside functions."""
    package = ".".join(["sim", *Path(path).parent.parts])
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from ((node.lineno, one.name) for one in node.names)
        elif isinstance(node, ast.ImportFrom):
            module = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
            yield from ((node.lineno, f"{module}.{one.name}") for one in node.names)


def violations(path, source):
    own = Path(path).with_suffix("").parts[0]
    if own not in LEVELS:
        return [f"{path} is in no layer"]
    found = []
    for line, name in imports_in(path, source):
        top, *rest = name.split(".")
        part = rest[0] if rest and rest[0] in LEVELS else "__init__"
        if top == "sim" and part != own and (LEVELS[part] >= LEVELS[own] or rest[:2] in PRIVATE):
            found.append(f"{path}:{line} must not import {name}")
    return found


def circle_in(sources):
    """Returns the modules of one circle of imports, or []. `sources` maps paths to their text."""
    names = {path: ".".join(["sim", *Path(path).with_suffix("").parts]).removesuffix(".__init__")
             for path in sources}
    # An imported name is either a module or a member of one.
    graph = {names[path]: {name if name in names.values() else name.rpartition(".")[0]
                           for _, name in imports_in(path, source)}
             for path, source in sources.items()}
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        return sorted(set(error.args[1]))
    return []


class Layers(unittest.TestCase):
    def test_no_module_imports_upwards(self):
        paths = [path.relative_to(SIM) for path in SIM.rglob("*.py")]
        self.assertEqual({path.with_suffix("").parts[0] for path in paths}, LEVELS.keys())
        for path in paths:
            self.assertEqual(violations(path, (SIM / path).read_text()), [])

    def test_no_imports_form_a_circle(self):
        sources = {path.relative_to(SIM): path.read_text() for path in SIM.rglob("*.py")}
        self.assertEqual(circle_in(sources), [])

    def test_a_circle_through_a_package_and_a_function_is_found(self):
        sources = {"web/a.py": "def late(): from . import b", "web/d.py": "from . import a",
                   "web/b/__init__.py": "from . import c", "web/b/c.py": "from ..a import late"}
        self.assertEqual(circle_in(sources), ["sim.web.a", "sim.web.b", "sim.web.b.c"])

    def test_each_form_of_a_wrong_import_is_found(self):
        for source in ("from ..state.dump import Dumper", "from .. import choice, server",
                       "import sim.standin.threads", "import sim", "from sim import Node",
                       "def late(): from ..server import notes", "from ..clock import jumping"):
            self.assertRegex(str(violations("sched/new.py", source)), "new.py:1 must not", source)
        self.assertTrue(violations("clock/new.py", "from .. import versions"))
        self.assertEqual(violations("new.py", ""), ["new.py is in no layer"])


class Patches(unittest.TestCase):
    def test_a_missing_target_is_an_error(self):
        patching, library = import_alone("base.patching"), types.ModuleType("library")
        for patch in (lambda: patching.replace(library, "gone", id),
                      lambda: patching.wrap(library, "gone", id),
                      lambda: patching.any_of(library, "gone", "lost"),
                      lambda: patching.replace(type("library", (), {}), "__call__", id)):
            self.assertRaisesRegex(SystemExit, r"library\..* cannot be replaced", patch)
        library.kept = 1
        self.assertEqual(patching.any_of(library, "gone", "kept"), ["kept"])

    def test_a_library_that_lacks_a_target_ends_the_program(self):
        for module, target, ours in (("threading", "get_native_id", "sim"),
                                     ("queue", "Queue.full", "sim"),
                                     ("sqlite3.dbapi2", "Row", "sim.sql")):
            code = f"import {module}; del {module}.{target}; import {ours}"
            done = subprocess.run([sys.executable, "-Bc", code], capture_output=True, text=True,
                                  timeout=120)
            self.assertEqual(done.returncode, 1)
            self.assertIn(f"{target} cannot be replaced", done.stderr)

    def test_a_users_small_substitute_for_structlog_is_accepted(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "structlog.py").write_text("from logging import getLogger as get_logger\n")
        code = "import sim, structlog; print(structlog.get_logger().name)"
        done = subprocess.run([sys.executable, "-Bc", code], capture_output=True, text=True,
                              cwd=folder, timeout=120)
        self.assertEqual((done.returncode, done.stdout), (0, "root\n"), done.stderr)


if __name__ == "__main__":
    unittest.main()
