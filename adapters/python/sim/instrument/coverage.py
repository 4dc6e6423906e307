"""Notes which blocks of the user's code run in a step.

A block is a sequence of statements in one branch. The import gives each block a number, its mark,
and inserts a statement that records the mark. That costs far less than tracing, keeps the line
numbers, and adds no variable.
"""
import ast
import builtins
import collections
import contextlib
import ctypes
import functools
import hashlib
import importlib.machinery
import inspect
import marshal
import os
import sys
import tokenize
import zlib
from collections.abc import Iterable
from types import CodeType
from typing import Any

from wire import Json

from ..base import patching
from ..base.places import adapter_frame, codes_in, owner_of
from . import handlers, set_order, totals
from .outline import Outline

MARKS = "__sim_ran__"
ROUNDS = "__sim_rounds__"  # The body of a `while` gives its mark to standin/busy_loops.py.
RAN: dict[int, None] = {}  # The blocks with these marks have run in this step.
CACHED_LENGTH_MIN = 4000
CACHE = os.path.join(os.path.dirname(__file__), "__pycache__")
VERSION = [sys.version, *(os.stat(one).st_mtime_ns for one in (
    __file__, handlers.__file__, set_order.__file__, totals.__file__))]
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
BRANCHES = (ast.If, ast.For, ast.AsyncFor, ast.While, ast.With, ast.AsyncWith, ast.Try, ast.TryStar,
            ast.Match)


class MarkedTree:
    """Block 0 is the module's top level. A block's mark is `first_mark` plus its number."""

    def __init__(self, path: str, source: str, first_mark: int) -> None:
        self.first_mark = first_mark
        self.tree = tree = ast.parse(source, path)
        self.statements: list[list[ast.stmt]] = []
        self.blocks: list[Json] = []
        self.add_block(list(top_level(tree.body)) or [ast.parse("pass").body[0]], "<module>", 0)
        for statement in tree.body:
            self.find_functions(statement, "")

    def add_block(self, statements: list[ast.stmt], function: str, entry: int) -> None:
        first, last = statements[0], statements[-1]
        end_line, end_column = last.end_lineno, (last.end_col_offset or 0) + 1
        if isinstance(last, (*BRANCHES, *FUNCTIONS, ast.ClassDef)):  # Its body is another block.
            end_line, end_column = last.lineno, last.col_offset + 2
        self.statements.append(statements)
        self.blocks.append({
            "line": first.lineno, "column": first.col_offset + 1, "end_line": end_line,
            "end_column": end_column, "statements": len(statements), "function": function,
            "entry": entry, "lines": sorted({one.lineno for one in statements})})

    def find_functions(self, node: ast.AST, scope: str) -> None:
        if isinstance(node, FUNCTIONS):
            head = node.body[:ast.get_docstring(node) is not None]
            if not all(map(is_filler, node.body)):
                node.body = head + self.marked(node.body[len(head):], scope + node.name,
                                               len(self.blocks))
        elif not isinstance(node, ast.expr):
            scope += f"{node.name}." if isinstance(node, ast.ClassDef) else ""
            for child in ast.iter_child_nodes(node):
                self.find_functions(child, scope)

    def marked(self, body: list[ast.stmt], function: str, entry: int,
               name: str = MARKS) -> list[ast.stmt]:
        """The body's first mark goes to `name`."""
        result: list[ast.stmt] = []
        while body:
            count = next((at + 1 for at, one in enumerate(body) if isinstance(one, BRANCHES)),
                         len(body))
            run, body = body[:count], body[count:]
            result += [mark_of(self.first_mark + len(self.blocks), run[0], name), *run]
            name = MARKS
            self.add_block(run, function, entry)
            for statement in run:
                if not isinstance(statement, BRANCHES):
                    self.find_functions(statement, function + ".")
                    continue
                for owner, member in branches_of(statement):
                    setattr(owner, member, self.marked(getattr(owner, member), function, entry,
                                                       watcher_of(owner, member)))
        return result


def instrumented(path: str, source: str, first_mark: int) -> Any:
    """Returns a file's code and blocks. It keeps them beside the runtime's own bytecode."""
    cache = os.path.join(CACHE, hashlib.sha1(os.fsencode(path)).hexdigest())
    key = hashlib.sha1(repr((VERSION, first_mark, source)).encode()).digest()
    loader = importlib.machinery.SourceFileLoader("", path)  # It bypasses the simulated disk.
    with contextlib.suppress(OSError, EOFError, ValueError):
        if (data := loader.get_data(cache)).startswith(key):
            return marshal.loads(data[len(key):])
    marked = MarkedTree(path, source, first_mark)
    set_order.watch(marked.tree)
    result = compile(marked.tree, path, "exec", dont_inherit=True), marked.blocks
    if len(source) >= CACHED_LENGTH_MIN:
        loader.set_data(cache, key + marshal.dumps(result))
    return result


class File:
    """Most files of a large project never run in a node, so all but the code is made on demand."""

    def __init__(self, path: str, source: str, first_mark: int) -> None:
        self.path, self.source, self.first_mark = os.path.abspath(path), source, first_mark
        self.code, self.blocks = instrumented(path, source, first_mark)

    @functools.cached_property
    def marked(self) -> MarkedTree:
        return MarkedTree(self.path, self.source, self.first_mark)

    @functools.cached_property
    def outline(self) -> Outline:
        return Outline(ast.parse(self.source))

    @functools.cached_property
    def tries_locks(self) -> bool:
        return (".locked" in self.source or ".acquire" in self.source) and self.outline.tries_locks


def branches_of(statement: ast.stmt) -> list[tuple[ast.AST, str]]:
    parts = [*getattr(statement, "handlers", ()), *getattr(statement, "cases", ())]
    places = [(statement, "body"), *((part, "body") for part in parts), (statement, "orelse"),
              (statement, "finalbody")]
    return [(owner, member) for owner, member in places if getattr(owner, member, None)]


def watcher_of(owner: ast.AST, member: str) -> str:
    """Returns the name that gets the first mark of a branch."""
    if isinstance(owner, ast.ExceptHandler) and handlers.catches_all(owner):
        return handlers.CAUGHT
    return ROUNDS if isinstance(owner, ast.While) and member == "body" else MARKS


def top_level(body: list[ast.stmt]) -> Iterable[ast.stmt]:
    for statement in body:
        if not is_filler(statement):
            yield statement
        if isinstance(statement, ast.ClassDef):
            yield from top_level(statement.body)


def is_filler(statement: ast.stmt) -> bool:
    """Says whether a statement is a docstring or `...`."""
    return isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)


def count_rounds(tree: ast.AST, path: str) -> None:
    """Adds marks to the loops of a main block, which has no blocks of its own."""
    for one in ast.walk(tree):
        if isinstance(one, ast.While):
            one.body.insert(0, mark_of(file_at(path).first_mark, one, ROUNDS))


def mark_of(mark: int, place: ast.stmt, name: str) -> ast.stmt:
    at: Any = {"lineno": place.lineno, "end_lineno": place.lineno, "col_offset": place.col_offset,
               "end_col_offset": place.col_offset}
    target = ast.Subscript(ast.Name(name, ast.Load(), **at), ast.Constant(mark, **at), ast.Store(),
                           **at)
    return ast.Assign([target], ast.Constant(None, **at), **at)


class Coverage:
    files: dict[str, File] = {}  # The keys are paths.
    adapter = ""
    early: list[File] = []  # The adapter's import has loaded these files.
    counted: dict[str, File] = {}  # Coverage reports these files, under these names.
    imported: frozenset[int] = frozenset()  # These blocks have run during the imports.
    gathered: set[int] = set()  # Simulations have run these blocks since the last request `ran`.


def file_at(path: str) -> File:
    if path not in Coverage.files:
        # The marks come from the path, since processes may import the files in different orders.
        first = zlib.crc32(os.fsencode(name_of(path))) << 20
        with tokenize.open(path) as source:
            file = Coverage.files[path] = File(path, source.read(), first)
        if Coverage.early and len(file.blocks) > 1:
            Coverage.counted[name_of(path)] = file
    return Coverage.files[path]


def adapters_folder() -> str:
    return os.path.dirname(os.path.abspath(Coverage.adapter))


def name_of(path: str) -> str:
    return os.path.relpath(path, adapters_folder())


@functools.cache
def block_of(mark: int) -> tuple[File, int]:
    return next((one, mark - one.first_mark) for one in Coverage.files.values()
                if 0 <= mark - one.first_mark < len(one.blocks))


@functools.cache
def first_write(mark: int) -> str:
    """Returns the block's first line that changes shared data, or ""."""
    file, number = block_of(mark)
    if not number or file.blocks[number]["function"].endswith("__init__"):
        return ""
    line = file.outline.first_write(file.marked.statements[number])
    return f"{os.path.basename(file.path)}:{line}" if line else ""


def words_in(code: CodeType) -> set[str]:
    """Returns the names and texts in a function, its class bodies, lambdas and comprehensions."""
    inner = (words_in(one) for one in code.co_consts if isinstance(one, CodeType)
             and (one.co_name.startswith("<") or not one.co_flags & inspect.CO_OPTIMIZED))
    return {*code.co_names, *(one for one in code.co_consts if type(one) is str)}.union(*inner)


@functools.cache
def words_at(mark: int) -> set[str]:
    """Returns the words of the function or module that begins with this block."""
    file, number = block_of(mark)
    name = file.blocks[number]["function"].rpartition(".")[2]
    codes = (file.code, *codes_in(file.code)) if file.blocks[number]["entry"] == number else ()
    return {word for code in codes if code.co_name == name for word in words_in(code)}


@functools.cache
def tries_locks(path: str) -> bool:
    """Says whether this file or an early one tests a lock, or acquires one with a timeout."""
    return any(one and one.tries_locks for one in (Coverage.files.get(path), *Coverage.early))


def mark_adapter() -> None:
    """Instruments the running adapter, by replacing the code of functions not yet defined."""
    frame = adapter_frame()
    if frame is None or not os.path.isfile(path := frame.f_code.co_filename):
        return
    Coverage.adapter, constants = path, frame.f_code.co_consts
    places = [at for at, one in enumerate(constants) if isinstance(one, CodeType)]
    marked = [one for one in file_at(path).code.co_consts if isinstance(one, CodeType)]
    if [constants[at].co_name for at in places] != [one.co_name for one in marked]:
        del Coverage.files[path]  # The file has changed since Python read it.
        return
    slots = (ctypes.c_void_p * len(constants)).from_address(id(constants) + tuple.__basicsize__)
    for at, code in zip(places, marked):
        ctypes.pythonapi.Py_IncRef(ctypes.py_object(code))
        slots[at] = id(code)


def install() -> None:
    loader: Any = importlib.machinery.SourceFileLoader
    real = loader.get_code

    def get_code(self: Any, name: str) -> Any:
        path = self.get_filename(name)
        return file_at(path).code if owner_of(path) == "user" else real(self, name)

    setattr(builtins, MARKS, RAN)
    setattr(builtins, handlers.CAUGHT, handlers.Watcher(RAN))
    set_order.install()
    patching.replace(loader, "get_code", get_code)
    mark_adapter()


def end_imports() -> None:
    files = {path: one for path, one in Coverage.files.items() if len(one.blocks) > 1}
    if files.keys() != {Coverage.adapter}:
        files.pop(Coverage.adapter, None)
    Coverage.early = list(Coverage.files.values())
    Coverage.counted = {name_of(one.path): one for one in files.values()}
    Coverage.imported = frozenset([*RAN, *(one.first_mark for one in files.values())])


def report(is_start: bool) -> Json:
    return ranges_of(frozenset(RAN) | Coverage.imported if is_start else frozenset(RAN))


def gather(is_start: bool) -> None:
    Coverage.gathered.update(RAN, Coverage.imported if is_start else ())


def take_gathered() -> Json:
    marks, Coverage.gathered = frozenset(Coverage.gathered), set()
    return ranges_of.__wrapped__(marks)  # These sets are large and seldom repeat.


@functools.lru_cache(maxsize=10_000)
def ranges_of(marks: frozenset[int]) -> Json:
    found, by_file = {}, collections.defaultdict(set)
    for file, number in map(block_of, marks):
        by_file[file].add(number)
    for name, file in Coverage.counted.items():
        numbers = by_file[file]
        firsts = sorted(one for one in numbers if one - 1 not in numbers)
        lasts = sorted(one for one in numbers if one + 1 not in numbers)
        if numbers:
            found[name] = ",".join(str(first) if first == last else f"{first}-{last}"
                                   for first, last in zip(firsts, lasts))
    return found


def blocks(names: Iterable[str]) -> Json:
    """Another process may have named a file that no node has imported in this one."""
    for name in set(names) - Coverage.counted.keys():
        with contextlib.suppress(OSError):
            file_at(os.path.normpath(os.path.join(adapters_folder(), name)))
    return {"files": [{"name": name, "path": file.path, "blocks": file.blocks}
                      for name, file in sorted(Coverage.counted.items())]}
