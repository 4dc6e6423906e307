"""Finds the neighbours of each call in the user's source, so that preemptions can be skipped."""
import ast
from collections.abc import Sequence

MUTATORS = {"add", "append", "appendleft", "discard", "extend", "insert", "pop", "popleft",
            "remove", "setdefault", "update"}
JUMPS = (ast.Return, ast.Break, ast.Continue, ast.Raise)
# A neighbour may be the function's beginning or end, a call of time.sleep, or other code.
EDGE, SLEEP, OTHER = -1, -2, -3


class Outline:
    """Knows what runs just before and just after each line that is only a call or a `with`.

    A neighbour is EDGE, SLEEP, OTHER, or the number of another line of that form. The keys include
    the function's name, because a lambda shares its line with other code.
    """

    def __init__(self, tree: ast.Module) -> None:
        self.before: dict[tuple[str, int], int] = {}
        self.after: dict[tuple[str, int], int] = {}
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

    def add(self, name: str, body: Sequence[ast.stmt], first: int = EDGE, last: int = EDGE) -> None:
        marks = [first, *map(mark_of, body), last]
        for before, one, mark, after in zip(marks, body, marks[1:], marks[2:]):
            key = name, one.lineno
            is_known = mark != OTHER and key not in self.before
            self.before[key], self.after[key] = (before, after) if is_known else (OTHER, OTHER)
            if after != EDGE and any(isinstance(part, JUMPS) for part in ast.walk(one)):
                self.after[key] = OTHER
            if isinstance(one, ast.If):
                test = one.test.operand if isinstance(one.test, ast.UnaryOp) else one.test
                is_call = isinstance(test, ast.Call) and is_path(test.func)
                if is_one_call(ast.Expr(test)) and one.body[0].lineno > one.lineno:
                    self.before[key] = before
                for branch in one.body, one.orelse:
                    self.add(name, branch, test.lineno if is_call else OTHER, after)
            elif isinstance(one, ast.While):
                if isinstance(one.test, ast.Constant):
                    end = mark_of(one.body[-1])  # No sleep precedes the first iteration.
                    self.add(name, one.body, OTHER if end == SLEEP else end, mark_of(one.body[0]))
                else:
                    self.add(name, one.body, OTHER, OTHER)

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


def mark_of(statement: ast.stmt) -> int:
    if not is_one_call(statement):
        return OTHER
    is_sleep = isinstance(statement, ast.Expr) and ast.unparse(statement).startswith("time.sleep(")
    return SLEEP if is_sleep else statement.lineno


def is_one_call(statement: ast.stmt) -> bool:
    if isinstance(statement, ast.With):
        return len(statement.items) == 1 and is_path(statement.items[0].context_expr)
    call = statement.value if isinstance(statement, (ast.Expr, ast.Return)) else None
    return isinstance(call, ast.Call) and is_path(call.func) and all(
        map(is_plain, [*call.args, *(one.value for one in call.keywords)]))


def is_path(node: ast.expr) -> bool:
    return isinstance(node, ast.Name) or isinstance(node, ast.Attribute) and is_path(node.value)


def is_plain(node: ast.expr) -> bool:
    if isinstance(node, ast.Call) and ast.unparse(node.func).startswith("random."):
        return all(map(is_plain, node.args))
    return isinstance(node, (ast.Name, ast.Constant)) or (
        isinstance(node, ast.Tuple) and all(map(is_plain, node.elts)))
