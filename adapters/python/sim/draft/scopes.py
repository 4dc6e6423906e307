"""Reads the classes of a file, and guesses the roles of their members from their names."""
import ast
import re
from collections.abc import Iterable, Iterator

Function = ast.FunctionDef | ast.AsyncFunctionDef
# These patterns match names without leading underscores. The likeliest pattern comes first.
RUN = ["run|run_forever", "start", r"(run|start)_\w*(elect|lead)\w*|campaign|elect|main|serve",
       r"\w*loop"]
LEADS = ["leads|(is_?|am_|i_am_|am_i_)(leader|leading|master|primary|elected)|leading",
         "(has|have|holds)_(lock|lease|leadership)|elected|leadership"]
ROLE = ["(current_)?role", "(current_)?state", "status"]
TERM = ["(current_?)?term", "(current_)?epoch"]
VOTE = ["voted_?for|vote"]
RECEIVE = ["(on|handle|receive|process)_(message|msg)|receive|deliver|handle"]
OWN_NAME = (r"me|name|identity|identifier|owner|holder|hostname|id|"
            r"(my|own|node|instance|worker|pod|server|candidate|client|owner|holder)_?(id|name)")
KEY_NAME = r"(\w+_)?key(_name)?|(lock|lease|election|resource)_name|resource"
KEY_CALLS = ("lock", "setnx", "set", "setex", "psetex", "watch", "expire", "pexpire", "get")


def best(names: Iterable[str], patterns: list[str]) -> str:
    candidates = sorted((one for one in names if not one.startswith("__")),
                        key=lambda name: name.startswith("_"))
    return next((name for pattern in patterns for name in candidates
                 if re.fullmatch(pattern, name.lstrip("_"), re.I)), "")


def assignments(nodes: Iterable[ast.AST]) -> Iterator[tuple[str, ast.expr]]:
    for node in nodes:
        if isinstance(node, ast.AnnAssign) and node.value:
            yield ast.unparse(node.target), node.value
        elif isinstance(node, ast.Assign):
            for target in node.targets:
                parts = getattr(target, "elts", None)
                values = parts and getattr(node.value, "elts", [node.value] * len(parts))
                yield from zip(map(ast.unparse, parts or [target]), values or [node.value])


def calls_in(tree: ast.AST) -> list[tuple[str, ast.Call]]:
    return [(ast.unparse(one.func).rpartition(".")[2], one) for one in ast.walk(tree)
            if isinstance(one, ast.Call)]


def parameters(function: Function) -> list[tuple[ast.arg, ast.expr | None]]:
    """Returns each parameter except `self`, with its default."""
    given = function.args
    ordered = given.posonlyargs + given.args
    defaults = [*[None] * (len(ordered) - len(given.defaults)), *given.defaults, *given.kw_defaults]
    return [one for one in zip(ordered + given.kwonlyargs, defaults) if one[0].arg != "self"]


class Scope:
    """Describes a candidate for the node: the module, or a class with its bases in this file."""

    def __init__(self, tree: ast.ClassDef | ast.Module, known: dict[str, "Scope"]) -> None:
        self.name: str = getattr(tree, "name", "")
        self.functions: dict[str, Function] = {}
        self.fields: dict[str, ast.expr] = {}  # Each field maps to its first value.
        for base in map(ast.unparse, getattr(tree, "bases", ())):
            if base in known:
                self.functions.update(known[base].functions)
                self.fields.update(known[base].fields)
        self.functions.update({one.name: one for one in tree.body
                               if isinstance(one, (ast.FunctionDef, ast.AsyncFunctionDef))})
        self.fields.update(assignments(tree.body))
        for name, value in assignments(ast.walk(tree) if self.name else ()):
            if name.startswith("self."):
                self.fields.setdefault(name[5:], value)
        self.parameters = [(ast.arg(ast.unparse(one.target), one.annotation), one.value)
                           for one in tree.body if isinstance(one, ast.AnnAssign)
                           # A dataclass takes its fields.
                           and getattr(tree, "decorator_list", None)]
        if "__init__" in self.functions:
            self.parameters = parameters(self.functions["__init__"])

    def reading(self, patterns: list[str]) -> str:
        """Returns the code that reads the best match, such as "elected.is_set()", or else ""."""
        getters = [name for name, one in self.functions.items() if is_getter(one)]
        name = best([*getters, *self.fields], patterns)
        if name in getters:
            marks = " ".join(map(ast.unparse, self.functions[name].decorator_list))
            return name if re.search("property|setter", marks) else name + "()"
        is_event = name and ast.unparse(self.fields[name]).endswith("Event()")
        return name + ".is_set()" if is_event else name

    def leadership(self) -> str:
        flags = [name for name, one in self.fields.items() if ast.unparse(one) == "False"]
        return self.reading(LEADS) or best(flags, [r"\w*(lead|master|primary)\w*"])

    def score(self) -> int:
        return (4 * bool(self.leadership()) + 2 * bool(self.reading(ROLE))
                + 2 * bool(best(self.functions, RUN)) + bool(self.reading(TERM))
                + bool(re.search("elect|lead|candidate|node|raft", self.name, re.I)))


def is_getter(function: Function) -> bool:
    """A view must not wait, so a function that seems to ask the store will not do."""
    if any(ast.unparse(one).endswith(".setter") for one in function.decorator_list):
        return True
    return (isinstance(function, ast.FunctionDef)
            and all(default for _, default in parameters(function))
            and not any(name in (*KEY_CALLS, "execute", "owned") for name, _ in calls_in(function)))
