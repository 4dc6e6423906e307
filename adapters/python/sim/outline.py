"""Reads from the user's source what preemptions.py needs to know."""
import ast
from collections.abc import Iterator, Sequence

MUTATORS = {"add", "append", "appendleft", "discard", "extend", "insert", "pop", "popleft",
            "remove", "setdefault", "update"}


class Outline:
    """A line is known by its function's name and its number.

    A first line makes a call or takes a lock before its function has done anything else. After the
    call or the `with` of a last line, the function only returns.
    """

    def __init__(self, tree: ast.Module) -> None:
        self.first_lines: set[tuple[str, int]] = set()
        self.last_lines: set[tuple[str, int]] = set()
        self.globals: set[str] = set()
        self.tries_locks = False
        for node in ast.walk(tree):
            if isinstance(node, ast.FunctionDef):
                self.add(node.name, node.body[ast.get_docstring(node) is not None:])
            elif isinstance(node, ast.Lambda):
                self.add("<lambda>", [ast.copy_location(ast.Expr(node.body), node.body)])
            elif isinstance(node, (ast.Global, ast.Nonlocal)):
                self.globals.update(node.names)
            elif isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute):
                self.tries_locks |= node.func.attr == "locked" or (
                    node.func.attr == "acquire" and bool(node.args or node.keywords))

    def add(self, name: str, body: Sequence[ast.stmt]) -> None:
        lines = [one.lineno for top in body for one in ast.walk(top) if isinstance(one, ast.stmt)]
        for found, statements in ((self.first_lines, body[:1]), (self.last_lines, tails(body))):
            found.update((name, one.lineno) for one in statements
                         if is_one_call(one) and lines.count(one.lineno) == 1)

    def first_write(self, block: list[ast.stmt]) -> int:
        """Returns the first line that may change shared data before a lock is taken, or 0."""
        for node in (one for top in block if not hasattr(top, "body") for one in ast.walk(top)):
            if isinstance(node, ast.Attribute) and node.attr == "acquire":
                break
            if isinstance(node, ast.Attribute) and node.attr in MUTATORS:
                return node.lineno
            if isinstance(node, (ast.Attribute, ast.Subscript)) or (
                    isinstance(node, ast.Name) and node.id in self.globals):
                if not isinstance(node.ctx, ast.Load):
                    return node.lineno
        return 0


def tails(body: Sequence[ast.stmt]) -> Iterator[ast.stmt]:
    for last in body[-1:]:
        yield last
        if isinstance(last, ast.If):
            yield from tails(last.body)
            yield from tails(last.orelse)


def is_one_call(statement: ast.stmt) -> bool:
    if isinstance(statement, ast.With):
        return len(statement.items) == 1 and is_path(statement.items[0].context_expr)
    call = statement.value if isinstance(statement, (ast.Expr, ast.Return)) else None
    return isinstance(call, ast.Call) and is_path(call.func) and all(
        map(is_plain, [*call.args, *(one.value for one in call.keywords)]))


def is_path(node: ast.expr) -> bool:
    return isinstance(node, ast.Name) or isinstance(node, ast.Attribute) and is_path(node.value)


def is_plain(node: ast.expr) -> bool:
    return isinstance(node, (ast.Name, ast.Constant)) or (
        isinstance(node, ast.Tuple) and all(map(is_plain, node.elts)))
