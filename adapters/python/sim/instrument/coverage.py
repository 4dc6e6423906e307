"""Notes which blocks of the user's code run in a step.

A block is a sequence of statements in one branch. The import gives each block a number, its mark,
and inserts a statement that records the mark. That costs far less than tracing, keeps the line
numbers, and adds no variable.
"""
import ast
import builtins
import ctypes
import functools
import importlib.machinery
import os
import tokenize
from collections.abc import Iterable
from types import CodeType
from typing import Any

from wire import Json

from ..base import patching
from ..base.pins import codes_in
from ..base.places import adapter_frame, owner_of
from ..state.registry import UNWATCHED
from . import set_order
from .outline import Outline

MARKS = "__sim_ran__"
RAN: dict[int, None] = {}  # The blocks with these marks have run in this step.
WRITES: dict[int, str] = {}  # This maps a mark to the block's first line that changes shared data.
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
BRANCHES = (ast.If, ast.For, ast.AsyncFor, ast.While, ast.With, ast.AsyncWith, ast.Try, ast.TryStar,
            ast.Match)


class File:
    """Block 0 is the module's top level. A block's mark is `first_mark` plus its number."""

    def __init__(self, path: str, source: str, first_mark: int) -> None:
        self.path, self.first_mark = os.path.abspath(path), first_mark
        tree = ast.parse(source, path)
        self.outline = Outline(tree)
        self.blocks: list[Json] = []
        self.add_block(list(top_level(tree.body)) or [ast.parse("pass").body[0]], "<module>", 0)
        for statement in tree.body:
            self.find_functions(statement, "")
        unwatched = compile(tree, path, "exec", dont_inherit=True)
        set_order.watch(tree)
        self.code: CodeType = compile(tree, path, "exec", dont_inherit=True)
        UNWATCHED.update(zip(map(object.__hash__, codes_in(self.code)), codes_in(unwatched)))

    def add_block(self, statements: list[ast.stmt], function: str, entry: int) -> None:
        first, last = statements[0], statements[-1]
        end_line, end_column = last.end_lineno, (last.end_col_offset or 0) + 1
        if isinstance(last, (*BRANCHES, *FUNCTIONS, ast.ClassDef)):  # Its body is another block.
            end_line, end_column = last.lineno, last.col_offset + 2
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

    def marked(self, body: list[ast.stmt], function: str, entry: int) -> list[ast.stmt]:
        result: list[ast.stmt] = []
        while body:
            count = next((at + 1 for at, one in enumerate(body) if isinstance(one, BRANCHES)),
                         len(body))
            run, body = body[:count], body[count:]
            result += [mark_of(self.first_mark + len(self.blocks), run[0]), *run]
            if not function.endswith("__init__") and (line := self.outline.first_write(run)):
                WRITES[self.first_mark + len(self.blocks)] = f"{os.path.basename(self.path)}:{line}"
            self.add_block(run, function, entry)
            for statement in run:
                if not isinstance(statement, BRANCHES):
                    self.find_functions(statement, function + ".")
                    continue
                for owner, member in branches_of(statement):
                    setattr(owner, member, self.marked(getattr(owner, member), function, entry))
        return result


def branches_of(statement: ast.stmt) -> list[tuple[ast.AST, str]]:
    parts = [*getattr(statement, "handlers", ()), *getattr(statement, "cases", ())]
    places = [(statement, "body"), *((part, "body") for part in parts), (statement, "orelse"),
              (statement, "finalbody")]
    return [(owner, member) for owner, member in places if getattr(owner, member, None)]


def top_level(body: list[ast.stmt]) -> Iterable[ast.stmt]:
    for statement in body:
        if not is_filler(statement):
            yield statement
        if isinstance(statement, ast.ClassDef):
            yield from top_level(statement.body)


def is_filler(statement: ast.stmt) -> bool:
    """Says whether a statement is a docstring or `...`."""
    return isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Constant)


def mark_of(mark: int, place: ast.stmt) -> ast.stmt:
    at: Any = {"lineno": place.lineno, "end_lineno": place.lineno, "col_offset": place.col_offset,
               "end_col_offset": place.col_offset}
    target = ast.Subscript(ast.Name(MARKS, ast.Load(), **at), ast.Constant(mark, **at), ast.Store(),
                           **at)
    return ast.Assign([target], ast.Constant(None, **at), **at)


class Coverage:
    files: dict[str, File] = {}  # The keys are paths.
    adapter = ""
    marks = 0
    tries_locks = False  # Some file tests a lock, or acquires one with a timeout.
    counted: dict[str, File] = {}  # Coverage reports these files, under these names.
    imported: frozenset[int] = frozenset()  # These blocks have run during the imports.
    gathered: set[int] = set()  # Simulations have run these blocks since the last request `ran`.


def file_at(path: str) -> File:
    if path not in Coverage.files:
        with tokenize.open(path) as source:
            Coverage.files[path] = File(path, source.read(), Coverage.marks)
        Coverage.marks += len(Coverage.files[path].blocks)
        Coverage.tries_locks |= Coverage.files[path].outline.tries_locks
    return Coverage.files[path]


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
    set_order.install()
    patching.replace(loader, "get_code", get_code)
    mark_adapter()


def end_imports() -> None:
    files = {path: one for path, one in Coverage.files.items() if len(one.blocks) > 1}
    if files.keys() != {Coverage.adapter}:
        files.pop(Coverage.adapter, None)
    folder = os.path.dirname(os.path.abspath(Coverage.adapter))
    Coverage.counted = {os.path.relpath(one.path, folder): one for one in files.values()}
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
    found = {}
    for name, file in Coverage.counted.items():
        numbers = {mark - file.first_mark for mark in marks
                   if 0 <= mark - file.first_mark < len(file.blocks)}
        firsts = sorted(one for one in numbers if one - 1 not in numbers)
        lasts = sorted(one for one in numbers if one + 1 not in numbers)
        if numbers:
            found[name] = ",".join(str(first) if first == last else f"{first}-{last}"
                                   for first, last in zip(firsts, lasts))
    return found


def blocks() -> Json:
    return {"files": [{"name": name, "path": file.path, "blocks": file.blocks}
                      for name, file in sorted(Coverage.counted.items())]}
