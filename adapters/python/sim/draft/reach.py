"""Finds the functions that some code may run, and says what they do."""
import ast
import functools
import re
from collections.abc import Iterable, Iterator

from . import names
from .flow import base_names, class_of, functions_of, lineage, meaning, outside_name, trail, type_of
from .project import module_of
from .scopes import Scope, Variable, around, last_name, parent_of, scope_of

SPAWNS = (r"\w*(Thread|Timer)|Process|create_task|ensure_future|submit|spawn|call_(later|soon|at)|"
          r"start_soon|start_new_thread|add_job")
FOREVER = "serve_forever|run_forever|wait_for_termination|run_app"
WAITS = r"sleep|wait|wait_for|recv\w*|accept|select"
GOES_ON = "True|run|stop|alive|shut|exit|quit|sigterm"
# A module with one of these uses a store that the runtime can play.
PLAYED = (r"(import|from) (redis|\w*etcd|kazoo|kubernetes|kr8s|lightkube|pykube)|"
          r"coordination\.k8s\.io")


def is_example(scope: Scope) -> bool:
    return module_of(scope).project.is_example(module_of(scope).path)


def is_spawned(node: ast.AST) -> bool:
    return any(isinstance(one, ast.Call) and re.fullmatch(SPAWNS, last_name(one))
               for one in around(node))


@functools.cache
def callees(scope: Scope, owner: Scope) -> list[tuple[Scope, bool]]:
    """Returns the functions that a scope names, and whether it waits for each.

    `owner` is the class whose object runs, and which may override the methods of its bases.
    """
    found = []
    own = functions_of(owner) if scope.owner in lineage(owner) else {}
    for node in scope.nodes:
        if isinstance(node, ast.withitem) and (kind := class_of(node.context_expr)):
            found += [(one, True) for name, one in functions_of(kind).items()
                      if re.fullmatch("__a?(enter|exit)__", name)]
        if not isinstance(node, (ast.Name, ast.Attribute)):
            continue
        is_called = getattr(parent_of(node), "func", None) is node
        is_own = isinstance(node, ast.Attribute) and last_name(node.value) == "self"
        target = is_own and own.get(last_name(node)) or meaning(node)
        if isinstance(target, Scope) and target.is_function:
            is_awaited = last_name(parent_of(node)) in ("to_thread", "run_in_executor")
            found.append((implemented(node, target),
                          (is_called or is_awaited or "property" in target.decorators)
                          and not is_spawned(node)))
        elif isinstance(target, Scope) and target.is_class and is_called:
            found += [(one, True) for one in constructors(target)]
            if "Thread" in base_names(target) and (run := functions_of(target).get("run")):
                found.append((run, False))
    return found


def implemented(node: ast.AST, method: Scope) -> Scope:
    """Looks behind the interface of a store, at the class that the project passes for it."""
    if isinstance(node, ast.Attribute) and method.is_method and is_abstract(method):
        for kind in filter(None, map(class_of, trail(node.value))):
            found, home = functions_of(kind).get(method.name), module_of(kind)
            if found and not is_abstract(found) and not names.fits(kind.name, names.PRETENDED) and (
                    re.search(PLAYED, home.text)):
                return found
    return method


def constructors(scope: Scope) -> list[Scope]:
    return [one for name, one in functions_of(scope).items()
            if name in ("__init__", "__post_init__")]


class Reach:
    """Has the given scopes and what they call, the nearest first."""

    def __init__(self, starts: Iterable[Scope], owner: Scope | None = None, *, depth: int = 4,
                 is_direct: bool = False) -> None:
        depths = dict.fromkeys(starts, 0)
        self.scopes = list(depths)
        for scope in self.scopes:
            for one, is_awaited in callees(scope, owner or scope) if depths[scope] < depth else ():
                if one not in depths and (is_awaited or not is_direct):
                    depths[one] = depths[scope] + 1
                    self.scopes.append(one)

    def nodes(self) -> Iterator[ast.AST]:
        return (node for scope in self.scopes for node in scope.nodes)

    def calls(self, pattern: str = ".*") -> list[ast.Call]:
        return [call for scope in self.scopes for call in scope.calls
                if re.fullmatch(pattern, last_name(call))]

    def library_calls(self, pattern: str) -> list[ast.Call]:
        return [call for call in self.calls() if re.match(pattern, outside_name(call.func))]

    @functools.cached_property
    def text(self) -> str:
        return "\n".join(map(text_of, self.scopes))

    def handles_signals(self) -> bool:
        return bool(self.calls("signal|add_signal_handler"))

    def loops(self) -> bool:
        return any(map(has_loop, self.scopes))

    def uses(self, variable: Variable) -> list[ast.Call]:
        """Returns the calls of a parameter and of its methods, also after a field has taken it."""
        return [call for call in self.calls() if variable in aliases(call.func)
                or isinstance(call.func, ast.Attribute) and variable in aliases(call.func.value)]

    def lookups(self, variable: Variable) -> list[ast.AST]:
        """Returns the places that read a dict with a literal key."""
        return [parent for node in self.nodes()
                if (parent := lookup_in(node)) and variable in aliases(node)]


@functools.cache
def aliases(node: ast.AST) -> set[object]:
    return set() if isinstance(node, ast.Call) else set(map(meaning, trail(node)))


def lookup_in(table: ast.AST) -> ast.AST | None:
    """Returns `table["key"]` or `table.get("key")`, if the expression stands in one."""
    match parent := parent_of(table), parent_of(parent):
        case ast.Subscript(value, ast.Constant(str()), ast.Load()) as found, _ if value is table:
            return found
        case ast.Attribute(_, "get"), ast.Call(_, [ast.Constant(str()), *_]) as call:
            return call
    return None


@functools.cache
def text_of(scope: Scope) -> str:
    """Returns the code without its comments, docstrings and inner definitions."""
    own = set(scope.nodes)
    return "\n".join(ast.unparse(one) for one in scope.tree.body if one in own)


@functools.cache
def has_loop(scope: Scope) -> bool:
    """Says whether a function goes on for as long as the service does."""
    for node in scope.nodes:
        if isinstance(node, ast.Call) and re.fullmatch(FOREVER, last_name(node)):
            return True
        if isinstance(node, ast.While):
            parts = list(ast.walk(node))
            is_retry = any(isinstance(one, ast.Return) and one.value for one in parts) or any(
                isinstance(one, ast.Try) and isinstance([*one.body, *one.orelse][-1], ast.Break)
                for one in node.body)
            waits = any(isinstance(one, ast.Await) or re.search(WAITS, last_name(one))
                        for one in parts)
            if not is_retry and (waits or re.search(GOES_ON, ast.unparse(node.test))):
                return True
    return any(re.match(r"kubernetes.*LeaderElection\(\)\.run", outside_name(call.func))
               for call in scope.calls if last_name(call) == "run")


def is_abstract(function: Scope) -> bool:
    return "abstract" in function.decorators or bool(
        re.fullmatch(r"|raise NotImplemented.*", text_of(function)))


def is_interface(scope: Scope) -> bool:
    """In a class that implements another, an empty method is only a hook that it does not need."""
    is_base = len(lineage(scope)) == 1 or "Protocol" in map(
        last_name, getattr(scope.tree, "bases", ()))
    return scope.is_class and any(
        is_abstract(one) and (is_base or "abstract" in one.decorators or text_of(one))
        for one in functions_of(scope).values())


def is_awaited(call: ast.Call) -> bool:
    target = type_of(call.func)
    return isinstance(target, Scope) and target.is_async or isinstance(
        parent_of(call), ast.Await) or last_name(parent_of(call)) in (
            "create_task", "ensure_future", "gather", "wait_for")


def is_result_used(call: ast.Call) -> bool:
    user = next(one for one in around(call) if not isinstance(one, ast.Await))
    return not (isinstance(user, ast.Expr) or is_spawned(call))


def holder_of(call: ast.AST) -> Variable | None:
    """Returns the variable to which the code assigns this expression."""
    parent = parent_of(call)
    if isinstance(parent, (ast.Await, ast.IfExp, ast.BoolOp)):
        return holder_of(parent)
    targets = getattr(parent, "targets", None) or [getattr(parent, "target", None)]
    found = meaning(targets[0]) if targets[0] else None
    return found if isinstance(found, Variable) else None


def is_set_at_import(variable: Variable) -> bool:
    return not variable.scope.parent and bool(variable.values) and all(
        scope_of(one) is variable.scope for one in variable.values)
