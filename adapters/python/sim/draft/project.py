"""Finds a project's files and resolves their imports. It parses a file only when that is needed."""
import ast
import bisect
import functools
import itertools
import os
import re
import sys
from collections.abc import Iterable
from pathlib import Path

from .scopes import Scope

ADAPTER = "scrutineer_adapter.py"
MARKERS = ("pyproject.toml", "setup.py", "setup.cfg", "requirements.txt", ".git")
SKIPPED = re.compile(r"\..*|__pycache__|node_modules|(site|dist)-packages|build|dist|docs?|"
                     r"tests?|test_.*|.*_tests?|conftest|setup|benchmarks?|scrutineer_adapter")
EXAMPLES = r"\.?env\.(example|sample|template)|(docker-)?compose.*\.ya?ml"
IMPORT = re.compile(r"\n[ \t]*(?:from|import) (\w[\w.]*)(?: import (\w+))?")
STATEMENT = re.compile(r"^(?:try:\s+)?(?:from ([\w.]+) )?import (\([^)]*\)|[\w., *]+)", re.M)
LARGE = 200  # A large project has more files than this.
BYTES_MAX = 400_000  # A search for callers parses this much source, and skips the largest files.
# Projects often name a module after the library that it wraps.
LIBRARIES = {*sys.stdlib_module_names, "redis", "kubernetes", "consul", "etcd", "celery", "grpc"}


def names_in(text: str) -> set[str]:
    """Returns the names in absolute imports that may be modules."""
    return {name for home, member in IMPORT.findall("\n" + text)
            if home.partition(".")[0] not in LIBRARIES
            for name in (home, f"{home}.{member}".rstrip("."))}


def is_readable(path: Path) -> bool:
    return path.is_file() and os.access(path, os.R_OK)


class Module(Scope):
    def __init__(self, project: "Project", path: Path) -> None:
        super().__init__(ast.parse(path.read_bytes(), str(path)), None)
        self.project, self.path, self.root = project, path, project.root_of(path)
        self.text = project.texts[path]
        self.dotted = ".".join(
            path.relative_to(self.root).with_suffix("").parts).removesuffix(".__init__")
        self.name = self.dotted.rpartition(".")[2]

    def find(self, dotted: str) -> "Module | None":
        """Returns the project's module that this one imports under that name."""
        path = self.project.resolve(self.path, dotted)
        return self.project.module(path) if path else None

    def loads(self, other: "Module") -> bool:
        return other.path in self.project.loaded_by(self.path)

    def loaded_text(self) -> str:
        return "\n".join(self.project.texts[one] for one in self.project.loaded_by(self.path))

    def loaded(self, sign: str) -> list["Module"]:
        """Returns this module and all that it loads, if their text has the pattern."""
        return self.project.parsed(one for one in self.project.loaded_by(self.path)
                                   if re.search(sign, self.project.texts[one]))


class Project:
    def __init__(self, typed: Path) -> None:
        folders = [typed, *typed.parents] if typed.is_dir() else list(typed.parents)
        outside = [one for one in folders if not (one / "__init__.py").exists()
                   or (one / ".git").exists() or (one / "setup.py").exists()]
        self.top = next((one for one in outside[:4]
                         if any((one / name).exists() for name in MARKERS)), outside[0])
        self.texts: dict[Path, str] = {}
        self.other_files: list[Path] = []
        self.near: set[Path] = set()
        self.errors: dict[Path, str] = {}
        for start in dict.fromkeys([self.top, folders[0]]):
            self.add_folder(start)
        if not typed.is_dir():
            self.texts[typed] = typed.read_text(errors="replace")
        self.files = sorted(self.texts, key=str)
        self.import_names = {name for text in self.texts.values() for name in names_in(text)}

    def add_folder(self, start: Path) -> None:
        for folder, inner, files in os.walk(start):
            inner[:] = sorted(one for one in inner if not SKIPPED.fullmatch(one)
                              and not os.path.exists(f"{folder}/{one}/pyvenv.cfg"))
            for path in (Path(folder, name) for name in sorted(files)):
                if path.suffix != ".py":
                    self.other_files.append(path)
                elif SKIPPED.fullmatch(path.stem) or not is_readable(path):
                    continue
                elif not re.search(r"^sim\.main\(", text := path.read_text(errors="replace"), re.M):
                    self.texts[path] = text

    @functools.cache
    def others(self, pattern: str) -> list[Path]:
        """Returns the small files, other than Python's, whose names fit."""
        return [one for one in dict.fromkeys(self.other_files) if re.fullmatch(pattern, one.name)
                and is_readable(one) and one.stat().st_size < BYTES_MAX]

    @functools.cache
    def resolve(self, path: Path, dotted: str) -> Path | None:
        name = dotted.lstrip(".")
        level = len(dotted) - len(name)
        if not level and name.partition(".")[0] in LIBRARIES:
            return None
        roots = (path.parents[level - 1:level] if level else
                 (self.root_of(path), self.top, self.top / "src"))
        return next(filter(None, (self.files_in(root).get(name) for root in roots)), None)

    @functools.cache
    def imported_by(self, path: Path) -> list[Path]:
        """Returns the files that a file imports, and their packages, without parsing it."""
        names = [".".join(path.relative_to(self.root_of(path)).parent.parts)]
        for home, members in STATEMENT.findall(self.texts[path]):
            prefix = home + "." * bool(home.strip("."))
            names += [prefix + one for one in re.findall(r"[\w.*]+", members)]
        parts = {name[:one.end()] for name in names for one in re.finditer(r"\w+", name)}
        return sorted({found for one in parts if (found := self.resolve(path, one))})

    @functools.cache
    def loaded_by(self, path: Path) -> list[Path]:
        found, seen = [path], {path}
        for one in found:
            found += [other for other in self.imported_by(one) if other not in seen]
            seen.update(self.imported_by(one))
        return found

    @functools.cache
    def files_in(self, root: Path) -> dict[str, Path]:
        """Returns the files below a folder by their dotted names."""
        prefix = os.path.join(root, "")
        first = bisect.bisect(self.files, prefix, key=str)
        below = itertools.takewhile(lambda one: str(one).startswith(prefix), self.files[first:])
        return {str(one)[len(prefix):-3].removesuffix("__init__").replace(os.sep, ".").strip("."):
                one for one in below}

    @functools.cache
    def count_imported(self, root: Path) -> int:
        return len(self.files_in(root).keys() & self.import_names)

    @functools.cache
    def root_of(self, path: Path) -> Path:
        """Returns the folder from which the file is imported. A package may lack __init__.py."""
        folders = []
        for folder in path.parents:
            folders.append(folder)
            if folder == self.top or not folder.name.isidentifier():
                break
        text = self.texts[path]
        level = max(map(len, re.findall(r"^from (\.+)", text, re.M)), default=0)
        names = names_in(text) - {path.stem}
        return max(folders[level:] or path.parents[level:level + 1] or folders, key=lambda one: (
            len(self.files_in(one).keys() & names), self.count_imported(one),
            not (one / "__init__.py").exists()))

    @functools.cache
    def module(self, path: Path) -> Module | None:
        try:
            return Module(self, path)
        except (SyntaxError, ValueError, RecursionError) as error:
            self.errors[path] = str(error)
            return None

    @functools.cache
    def mentioning(self, *words: str) -> list[Module]:
        """Returns the modules whose text has all the words. Examples come last."""
        paths = [path for path, text in self.texts.items() if all(one in text for one in words)]
        return self.parsed(sorted(paths, key=self.is_example))

    def parsed(self, paths: Iterable[Path]) -> list[Module]:
        sizes = {one: len(self.texts[one]) for one in paths}
        order = sorted(sizes, key=sizes.__getitem__)
        totals = dict(zip(order, itertools.accumulate(sizes[one] for one in order)))
        return list(filter(None, (self.module(one) for one in sizes if totals[one] <= BYTES_MAX)))

    def is_remote(self, path: Path) -> bool:
        """In a large project, we search for callers only of the code around the election."""
        return len(self.texts) > LARGE and path not in self.near

    def has(self, *words: str) -> bool:
        return any(all(one in text for one in words) for text in self.texts.values())

    @functools.cache
    def django(self) -> str:
        """Returns the module that has the settings of a Django project, or else ""."""
        found = (re.search(r"DJANGO_SETTINGS_MODULE\W+([\w.]+)", one)
                 for one in self.texts.values())
        return next((one[1] for one in found if one), "")

    def is_example(self, path: Path) -> bool:
        return bool(re.search("example|sample|demo|scripts/", str(path)[len(str(self.top)):]))

    @functools.cache
    def example_of(self, variable: str) -> str | None:
        """Returns a value from a compose file or an example of .env, but never from .env itself."""
        pattern = rf"^[ \t\"'-]*{re.escape(variable)}(?:=|: +)[\"']?([^\s\"'$#]+)"
        found = (re.search(pattern, path.read_text(errors="replace"), re.M)
                 for path in self.others(EXAMPLES))
        return next((one[1] for one in found if one), None)


def module_of(scope: Scope) -> Module:
    assert isinstance(scope.top, Module)
    return scope.top


def place_of(scope: Scope, node: ast.AST | None = None) -> str:
    return f"{module_of(scope).path.name}:{getattr(node or scope.tree, 'lineno', 1)}"
