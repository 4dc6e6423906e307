"""Notices when the user's code iterates over a set, whose order differs between real processes.

Python has no hook for that. So the import turns `for x in xs` into `for x in __sim_walks__(xs)`.
That probe looks at the value and returns it.
"""
import ast
import builtins
import weakref
from typing import Any

from .. import choice
from ..sched.scheduler import Scheduler
from . import totals

# The results of these functions and methods depend on the order of their arguments.
WALKERS = {"list", "tuple", "iter", "enumerate", "zip", "map", "filter", "dict", "fromkeys", "join",
           "extend", "deque", "chain", "cycle", "islice", "reduce", "combinations", "permutations",
           "product", "str", "repr"}
SORTERS = {"min", "max", "sorted"}  # With a key, the order decides ties.
LEAVES = {int, str, bool, type(None), ast.Name, ast.Constant, ast.Load, ast.Store}
SETS = (set, frozenset, weakref.WeakSet)


def walks(value: Any) -> Any:
    if isinstance(value, SETS) and not Scheduler.is_viewing:
        choice.choose(choice.Kind.SET_ORDER, len(value))
    return value


def walks_as_set(value: Any) -> Any:
    choice.choose(choice.Kind.SET_ORDER, len(value) if hasattr(value, "__len__") else 2)
    return value


def watched(node: ast.expr, hook: str = "__sim_walks__") -> ast.expr:
    """Wraps an expression in a probe."""
    if isinstance(node, (ast.Starred, ast.Constant)) or hook == "__sim_walks__" and isinstance(
            node, (ast.Tuple, ast.List, ast.ListComp, ast.GeneratorExp, ast.Lambda)):
        return node
    return probed(node, hook)


def probed(node: ast.expr, hook: str) -> ast.expr:
    """The probe stands in column 0, since base/code_keys.py finds each callee by its column."""
    at: Any = dict(lineno=node.lineno, end_lineno=node.lineno, col_offset=0, end_col_offset=0)
    return ast.Call(ast.Name(hook, ast.Load(), **at), [node], [], **at)


def watch_call(call: ast.Call) -> None:
    name = getattr(call.func, "id", None) or getattr(call.func, "attr", "")
    for argument in call.args if name in ("str", "hex", "format") else ():
        replace_id(argument)
    if name in WALKERS or name in SORTERS and any(one.arg == "key" for one in call.keywords):
        call.args = [watched(one) for one in call.args]
    elif name == "as_completed" and call.args:  # It puts its futures into a set.
        call.args[0] = watched(call.args[0], "__sim_walks_as_set__")
    elif name == "pop" and not call.args and isinstance(call.func, ast.Attribute):
        call.func.value = watched(call.func.value)
    elif name == "__hash__" and not call.args and isinstance(call.func, ast.Attribute) and (
            not ast.unparse(call).startswith("super(")):
        call.func.value = probed(call.func.value, "__sim_with_own_hash__")


def nodes_in(tree: ast.AST) -> list[Any]:
    """Works like ast.walk in a third of its time, but omits names and constants."""
    nodes = [tree]
    for node in nodes:
        for part in vars(node).values():
            if type(part) is list:
                nodes += [one for one in part if type(one) not in LEAVES]
            elif type(part) not in LEAVES:
                nodes.append(part)
    return nodes


def replace_id(node: ast.expr) -> None:
    """An address in a text would differ between processes; see standin/chance/identity.py."""
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and len(node.args) == 1:
        node.func.id = "__sim_id__" if node.func.id == "id" else node.func.id


def watch(tree: ast.Module) -> None:
    for node in nodes_in(tree):
        if isinstance(node, (ast.For, ast.comprehension)):
            node.iter = watched(node.iter)
        elif isinstance(node, ast.Call):
            watch_call(node)
            totals.redirect(node)
        elif isinstance(node, ast.FunctionDef) and node.name == "__hash__":
            for one in nodes_in(node):  # standin/chance/hashes.py has the two probes of hashes.
                if isinstance(one, ast.Return) and one.value:
                    one.value = probed(one.value, "__sim_returned_hash__")
        elif isinstance(node, ast.FormattedValue):
            replace_id(node.value)
        elif (isinstance(node, ast.YieldFrom)
              or isinstance(node, ast.Starred) and isinstance(node.ctx, ast.Load)
              or isinstance(node, ast.Assign) and hasattr(node.targets[0], "elts")):
            node.value = watched(node.value)


def install() -> None:
    vars(builtins).update(__sim_walks__=walks, __sim_walks_as_set__=walks_as_set)
