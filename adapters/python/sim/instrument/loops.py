"""Finds out from the source what can end a `while`.

A *passive* loop changes nothing that it tests, and calls nothing that could. So only another thread
can end it, by a change to one of the attributes or variables that it tests.
"""
import ast
import collections
import enum
import functools
import inspect
from collections.abc import Iterator
from types import FrameType, ModuleType
from typing import Any

from ..base.places import is_users_class

PURE_CALLS = {"len", "min", "max", "sum", "abs", "any", "all", "print", "list", "set", "sorted"}
PURE_METHODS = {"debug", "info", "warning", "error"}
SUSPENSIONS = (ast.Await, ast.Yield, ast.YieldFrom, ast.AsyncFor, ast.AsyncWith, ast.With, ast.Try)
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda)
READERS = (ast.Compare, ast.BinOp, ast.UnaryOp, ast.Subscript, ast.FormattedValue, ast.For,
           ast.comprehension, ast.If, ast.While)
SCALARS = (int, float, str, bytes, enum.Enum, type(None))
CONTAINERS = (list, tuple, set, frozenset, dict)
OPERATORS = ("__bool__", "__len__", "__contains__", "__getitem__")


def name_in(node: ast.AST | None) -> str:
    """Returns "votes" for `votes`, `self.votes` and `self.votes[peer]`."""
    if isinstance(node, ast.Subscript):
        return name_in(node.value)
    return getattr(node, "attr", "") or getattr(node, "id", "")


def changed_by(node: ast.AST) -> str:
    """Returns the name that the node assigns, or whose method it calls."""
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute):
        return name_in(node.func.value)
    return name_in(node) if isinstance(getattr(node, "ctx", None), (ast.Store, ast.Del)) else ""


def tested_by(loop: ast.While) -> list[ast.Name | ast.Attribute]:
    tests = [one.test for one in ast.walk(loop) if hasattr(one, "test")]
    return [one for test in tests for one in ast.walk(test)
            if isinstance(one, (ast.Name, ast.Attribute)) and name_in(one) not in PURE_CALLS]


def is_passive(loop: ast.While) -> bool:
    tested = set(map(name_in, tested_by(loop)))
    for one in ast.walk(loop):
        if isinstance(one, ast.Call):
            is_method = isinstance(one.func, ast.Attribute)
            if name_in(one.func) not in (PURE_METHODS if is_method else PURE_CALLS):
                return False
        elif isinstance(one, SUSPENSIONS) or changed_by(one) in tested:
            return False
    return True


def plain_reads(loop: ast.While, frame: FrameType) -> dict[str, object] | None:
    """Returns what the loop tests, by name. Returns None if a value is computed or foreign."""
    def value_of(node: ast.expr) -> object:
        if isinstance(node, ast.Name):
            return {**frame.f_globals, **frame.f_locals}[node.id]
        if not isinstance(node, ast.Attribute) or not is_users(owner := value_of(node.value)):
            raise KeyError
        return vars(owner)[node.attr]

    def is_users(value: object) -> bool:
        return is_users_class(value if isinstance(value, type) else type(value))

    code, found = frame.f_code, {}
    try:
        for one in tested_by(loop):
            value = value_of(one)
            # The caller may keep a container that only a variable names.
            is_container = isinstance(one, ast.Attribute) and type(value) in CONTAINERS
            is_record = is_users(value) and not any(hasattr(type(value), it) for it in OPERATORS)
            if not (isinstance(value, SCALARS) or is_container or is_record):
                return None
            if isinstance(one, ast.Attribute) or one.id not in code.co_varnames or (
                    one.id in code.co_cellvars and not is_record):
                found[name_in(one)] = value
    except (KeyError, TypeError):
        return None
    return found


@functools.cache
def watched_in(loop: ast.While) -> list[tuple[ast.AST, bool]]:
    """Returns the expressions that could show progress, each with whether it decides the end."""
    exits = [loop.test, *(one.test for one in ast.walk(loop) if isinstance(one, ast.If) and any(
        isinstance(step, (ast.Break, ast.Return, ast.Raise)) for step in one.body + one.orelse))]
    deciding = {one for test in exits for one in ast.walk(test)}
    receivers = {one.func.value for one in ast.walk(loop)
                 if isinstance(one, ast.Call) and isinstance(one.func, ast.Attribute)}
    owners = {one.value for one in deciding if isinstance(one, ast.Attribute)} - receivers
    return [(one, one in deciding) for one in ast.walk(loop)
            if one in receivers or one in deciding and one not in owners]


def progress_of(loop: ast.While, frame: FrameType) -> list[object]:
    """Returns the numbers that decide the loop's end, and the sizes of the containers that it uses.

    It looks at the attributes of each object too, and runs none of the user's code.
    """
    def value_of(node: ast.AST) -> object:
        if isinstance(node, ast.Attribute):
            return inspect.getattr_static(value_of(node.value), node.attr, None)
        name = getattr(node, "id", "")
        return frame.f_locals.get(name, frame.f_globals.get(name))

    found: list[object] = []
    for node, decides in watched_in(loop):
        value = value_of(node)
        is_object = type(value).__dictoffset__ and not isinstance(value, (type, ModuleType))
        members: dict[str, Any] = object.__getattribute__(value, "__dict__") if is_object else {}
        for one in [value, *members.values()]:
            if type(one) in (*CONTAINERS, collections.deque, str, bytes, bytearray):
                found.append(len(one))
            elif decides and type(one) in (int, float):
                found.append(one)
    return found


def guards_at(tree: ast.AST, line: int) -> set[str]:
    """Returns the names of the objects whose `with` surrounds this line."""
    return {name_in(item.context_expr) for one in ast.walk(tree) if isinstance(one, ast.With)
            and one.lineno < line <= (one.end_lineno or 0) for item in one.items
            if not isinstance(item.context_expr, ast.Call)}


def outside_of(guards: set[str], node: ast.AST,
               function: str = "") -> Iterator[tuple[ast.AST, str]]:
    """Yields the nodes that run without a `with` of any guard, each with its function's name."""
    if isinstance(node, FUNCTIONS):
        function = getattr(node, "name", "<lambda>")
    yield node, function
    is_guard = isinstance(node, ast.With) and any(
        name_in(one.context_expr) in guards for one in node.items)
    for child in ast.iter_child_nodes(node):
        if not is_guard:
            yield from outside_of(guards, child, function)
        else:  # A function that is defined under the lock may run later.
            for inner in (one for one in ast.walk(child) if isinstance(one, FUNCTIONS)):
                yield from outside_of(guards, inner)


def shares(tree: ast.AST, containers: set[str]) -> bool:
    """Says whether code could keep one of these attributes, and change it under another name."""
    called = {one.func for one in ast.walk(tree) if isinstance(one, ast.Call)}
    return any(
        isinstance(one, ast.Attribute) and isinstance(one.ctx, ast.Load) and one.attr in containers
        and name_in(one.value) == "self"
        for user in ast.walk(tree) for one in ast.iter_child_nodes(user)
        if not (isinstance(user, READERS) or user in called
                or name_in(getattr(user, "func", None)) in PURE_CALLS))


def needs_guard(reads: dict[str, object], guards: set[str], trees: list[ast.Module]) -> bool:
    """Says whether all code that could change these values runs under a `with` of a guard."""
    containers = {name for name, one in reads.items() if type(one) in CONTAINERS}
    nodes = [one for tree in trees for one in ast.walk(tree)]
    uses = collections.Counter(map(name_in, nodes))
    calls = collections.Counter(name_in(one.func) for one in nodes if isinstance(one, ast.Call))
    if uses["setattr"] or uses["__dict__"] or any(shares(tree, containers) for tree in trees):
        return False
    unguarded = [one for tree in trees for one in outside_of(guards, tree)]
    writers = {function for one, function in unguarded if changed_by(one) in reads}
    seen = {"", "__init__"}  # These have run before the loop.
    while writers := writers - seen:
        # A function that is not only called by its name may be a thread or a handler.
        if any(not calls[one] or uses[one] > calls[one] for one in writers):
            return False
        seen |= writers
        writers = {function for one, function in unguarded
                   if isinstance(one, ast.Call) and name_in(one.func) in writers}
    return True
