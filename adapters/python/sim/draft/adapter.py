"""draft.py FILE: prints the path and the text of an adapter for the election in a file.

It reads the file and never runs it. It guesses by names, and a comment marks each guess. Where it
has no good guess it leaves a sim.fill_in, with which no check runs.
"""
import ast
import json
import keyword
import math
import os
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path

if sys.version_info < (3, 11):
    sys.exit(f"{sys.executable} is Python {sys.version.split()[0]}; accepted: 3.11 to 3.15")

Function = ast.FunctionDef | ast.AsyncFunctionDef
ADAPTER = "scrutineer_adapter.py"
# Patterns for names without their leading underscores, the likeliest first.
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


def fill_in(what: str) -> str:
    return f"sim.fill_in({json.dumps(what)})"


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
    """Returns each with its default, but not `self`."""
    given = function.args
    ordered = given.posonlyargs + given.args
    defaults = [*[None] * (len(ordered) - len(given.defaults)), *given.defaults, *given.kw_defaults]
    return [one for one in zip(ordered + given.kwonlyargs, defaults) if one[0].arg != "self"]


class Scope:
    """A class with its bases in the same file, or the module itself: what may be the node."""

    def __init__(self, tree: ast.ClassDef | ast.Module, known: dict[str, "Scope"]) -> None:
        self.name: str = getattr(tree, "name", "")
        self.functions: dict[str, Function] = {}
        self.fields: dict[str, ast.expr] = {}  # with their first values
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
                           and getattr(tree, "decorator_list", None)]  # of a dataclass
        if "__init__" in self.functions:
            self.parameters = parameters(self.functions["__init__"])

    def reading(self, patterns: list[str]) -> str:
        """Returns what follows the dot in an expression that reads such a member, or ""."""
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


class Draft:
    def __init__(self, tree: ast.Module, module: str) -> None:
        self.tree, self.module = tree, module
        last = module.rpartition(".")[2]
        is_free = is_name(last) and last not in ("sim", "start", "host", "node", "store", "redis")
        self.alias = last if is_free else "election"
        scopes: dict[str, Scope] = {}
        for one in tree.body:
            if isinstance(one, ast.ClassDef):
                scopes[one.name] = Scope(one, scopes)
        self.top = Scope(tree, {})
        bases = {ast.unparse(base) for one in tree.body for base in getattr(one, "bases", ())}
        self.scope = max([*scopes.values(), self.top],
                         key=lambda one: (one.score(), one.name not in bases))
        self.imported = " ".join(ast.unparse(one) for one in ast.walk(tree)
                                 if isinstance(one, (ast.Import, ast.ImportFrom)))
        self.store = self.kind_of_store()
        self.imports: list[str] = []
        self.settings: dict[str, int] = {}
        self.given: dict[str, str] = {}  # the adapter's arguments, by their parameters

    def kind_of_store(self) -> str:
        for word, kind in (("redis", "redis"), ("kubernetes", "kubernetes"), ("sqlite", "sql")):
            if word in self.imported:
                return kind
        sign = re.search(r"\bnx=True|\.setnx\(|\.pipeline\(|redis\.call", ast.unparse(self.tree))
        return "redis" if sign else ""

    def value_for(self, parameter: ast.arg) -> str:
        name = parameter.arg.lower().lstrip("_")
        kind = ast.unparse(parameter.annotation) if parameter.annotation else ""
        is_client = re.fullmatch(r"r|redis|db|database|(\w+_)?(client|conn|connection)", name)
        is_async = any(isinstance(one, ast.AsyncFunctionDef)
                       for one in self.scope.functions.values())
        if self.store == "redis" and (is_client or "Redis" in kind):
            package = "redis.asyncio" if is_async else "redis"
            self.imports.append(f"import {package}")
            text = ast.unparse(self.tree)
            decodes = "decode_responses=True" in text or not re.search(r"\.(de|en)code\(", text)
            return f"{package}.Redis({'decode_responses=True' * decodes})"
        if self.store == "sql" and is_client:
            return "sim.sql.AsyncConnection()" if is_async else "sim.sql.connect()"
        if re.fullmatch(OWN_NAME, name) and self.key_source() != parameter.arg:
            return "int(host.name[1:])" if kind == "int" else "host.name"
        if re.fullmatch(KEY_NAME, name) or self.key_source() == parameter.arg:
            return '"leader"'
        for pattern, seconds in (("interval|retry|renew|period|poll", 1), ("deadline", 2),
                                 ("ttl|lease|timeout|duration|expir", 3)):
            if re.search(pattern, name) and kind in ("", "int", "float"):
                key = re.sub("_(ms|millis|milliseconds)$", "", name)
                self.settings[key] = seconds
                return f'host.settings["{key}"]' + " * 1000" * (key != name)
        usual = {"peers|peer_ids|others": "host.peers", "nodes|members|cluster": "host.nodes",
                 r"send(_\w+)?": "host.send", "save|persist": "host.store", "saved": "host.load()",
                 r"on_\w+|\w*callback": "lambda *_: None", "(redis_)?port": "6379",
                 "redis_host": '"store"', "(redis_)?url": '"redis://store"'}
        return next((value for pattern, value in usual.items() if re.fullmatch(pattern, name)),
                    fill_in(f"a value for {parameter.arg}"))

    def call_lines(self, head: str, wanted: list[tuple[ast.arg, ast.expr | None]],
                   tail: str = "") -> list[str]:
        """A default stays, unless it would give all nodes one name."""
        lines = []
        for parameter, default in wanted:
            is_own = re.fullmatch(OWN_NAME, parameter.arg) and isinstance(default, ast.Constant)
            if default is None or is_own and getattr(default, "value") is not None:
                value = self.given[parameter.arg] = self.value_for(parameter)
                lines.append("    " + guessed(f"{parameter.arg}={value},"))
        return ([guessed(head + "("), *lines, ")" + tail] if lines
                else [guessed(f"{head}(){tail}")])

    def origin_of(self, value: ast.expr) -> ast.expr:
        """Follows a field to what the constructor has put there."""
        text = ast.unparse(value)
        return self.scope.fields.get(text[5:], value) if text.startswith("self.") else value

    def key(self) -> ast.expr | None:
        calls = [(name, one) for name, one in calls_in(self.tree) if name in KEY_CALLS[:-1]]
        calls.sort(key=lambda one: ("nx=" not in ast.unparse(one[1]), KEY_CALLS.index(one[0])))
        keys = [key for _, one in calls for key in
                one.args[:1] or [word.value for word in one.keywords if word.arg == "name"]]
        return self.origin_of(keys[0]) if keys else None

    def key_source(self) -> str:
        return getattr(self.key(), "id", "")

    def text_of(self, value: ast.expr | None) -> str:
        """Returns an expression for the adapter's top level, or "" if only a node can tell."""
        defaults = {one.arg: default for one, default in self.scope.parameters}
        if isinstance(value, ast.Constant) and isinstance(value.value, (str, int, float)):
            return json.dumps(value.value, ensure_ascii=False)
        if isinstance(value, ast.JoinedStr):
            parts = [self.text_of(self.origin_of(one.value) if isinstance(one, ast.FormattedValue)
                                  else one) for one in value.values]
            return " + ".join(parts).replace('" + "', "") if all(parts) else ""
        name = ast.unparse(value).removeprefix("self.") if value else ""
        if name in self.given:
            return "" if re.search(r"host\.|sim\.", self.given[name]) else self.given[name]
        if name in defaults and getattr(defaults[name], "id", "") != name:
            return self.text_of(defaults[name])
        return f"{self.alias}.{name}" if name in self.top.fields else ""

    def tick_ms(self) -> int:
        """The tick has to divide each wait."""
        tick = 1000
        for name, call in calls_in(self.tree):
            if name in ("sleep", "wait", "Timer") and call.args:
                text = self.text_of(self.origin_of(call.args[0])).removeprefix(self.alias + ".")
                text = ast.unparse(self.top.fields[text]) if text in self.top.fields else text
                if re.fullmatch(r"\d+\.\d+", text):
                    tick = math.gcd(tick, round(float(text) * 1000))
        return tick

    def store_text(self) -> str:
        if self.store == "redis":
            key = self.text_of(self.key()) or fill_in("the key of the lease")
            return f"sim.redis.Store(lease={key})"
        if self.store == "kubernetes":
            return "sim.kubernetes.Store()"
        schemas = [f"{self.alias}.{name}" for name, one in self.top.fields.items()
                   if "create table" in ast.unparse(one).lower()]
        schema = schemas[0] if schemas else fill_in("the SQL that creates the tables")
        holder = fill_in("a query for the holder's row, with no row if the lease is free")
        return f"sim.sql.Store(\n        {guessed(schema + ',')}\n        holder={holder})"

    def starts_at_import(self) -> bool:
        return any(isinstance(one, ast.Expr) and ast.unparse(one).endswith(".start()")
                   for one in self.tree.body)

    def run_lines(self, owner: str) -> list[str]:
        name = best(self.scope.functions, RUN)
        if not name:
            return [f"run={fill_in('the function that runs the election')},"]
        wanted = parameters(self.scope.functions[name])
        if all(default for _, default in wanted):
            return [guessed(f"run={owner}.{name},")]
        return self.call_lines(f"run=lambda: {owner}.{name}", wanted, ",")

    def role_value(self, owner: str, pattern: str) -> str:
        """Returns an expression for the value that the code assigns for such a role, or ""."""
        role = self.scope.reading(ROLE).strip("_()")
        for name, value in assignments(ast.walk(self.tree)):
            text = ast.unparse(value)
            if (role and name.removeprefix("self.").lstrip("_") == role
                    and re.fullmatch(rf"[\w.']*({pattern})'?", text, re.I)):
                return (self.text_of(value) if text.startswith("'") else
                        owner + text[4:] if text.startswith("self.") else f"{self.alias}.{text}")
        return ""

    def view_lines(self, owner: str) -> list[str]:
        scope, lines = self.scope, []
        members = {} if self.store else {"term": scope.reading(TERM),
                                         "voted_for": scope.reading(VOTE)}
        shown = [f'"{name}": {owner}.{one}' for name, one in members.items() if one]
        role = f"{owner}.{scope.reading(ROLE)}"
        leader = self.role_value(owner, "leader|leading|master|primary")
        candidate = self.role_value(owner, "candidate")
        leads = (f"{owner}.{scope.leadership()}" if scope.leadership() else
                 f"{role} == {leader}" if leader else
                 fill_in("whether the node acts as the leader now"))
        # With `leads` alone, a trace would show a candidate as a follower.
        if self.store or not candidate:
            lines.append(guessed(f"leads=lambda: {leads},"))
        elif leads == f'{role} == "leader"':
            shown.insert(0, f'"role": {role}')
        else:
            shown.insert(0, f'"role": "leader" if {leads} else '
                            f'"candidate" if {role} == {candidate} else "follower"')
        if shown:
            lines += ["view=lambda: {", *indented([guessed(one + ",") for one in shown]), "},"]
        return lines

    def message_lines(self, owner: str) -> list[str]:
        name = best(self.scope.functions, RECEIVE)
        names = [one.arg for one, _ in parameters(self.scope.functions[name])] if name else []
        handler = fill_in("a function (src, body) that takes a peer's message")
        if len(names) == 1:
            handler = f"lambda src, body: {owner}.{name}(body)"
        elif len(names) == 2:
            is_turned = re.search("message|msg|body", names[0])
            handler = (f"lambda src, body: {owner}.{name}(body, src)" if is_turned
                       else f"{owner}.{name}")
        return [guessed(f"on_message={handler},")]

    def start_lines(self) -> list[str]:
        kind = self.scope.name
        owner, lines = "node" if kind else self.alias, []
        made = [name for name, one in self.top.fields.items()
                if isinstance(one, ast.Call) and ast.unparse(one.func) == kind]
        if made:
            lines = [guessed(f"node = {self.alias}.{made[0]}")]
        elif kind:
            lines = self.call_lines(f"node = {self.alias}.{kind}", self.scope.parameters)
        is_running = (made or not kind) and self.starts_at_import()
        constructor = self.scope.functions.get("__init__")
        if is_running or constructor and "start" in dict(calls_in(constructor)):
            words = ["# guess: it needs no `run`, since it has started its own thread"]
        else:
            words = self.run_lines(owner)
        words += self.view_lines(owner)
        if not self.store:
            words += self.message_lines(owner)
            if "host.send" not in self.given.values():
                lines.append(fill_in("code that lets the node send by host.send(dest, body)"))
        return [*lines, "return sim.Node(", *indented(words), ")"]

    def import_lines(self) -> list[str]:
        parts = self.module.split(".")
        if parts[0] == "sim" or not all(map(is_name, parts)):  # no statement can import it
            return ["import importlib", *sorted(set(self.imports)), "",
                    f"{self.alias} = importlib.import_module({json.dumps(self.module)})"]
        renamed = "" if self.alias == self.module else f" as {self.alias}"
        return [*sorted(set(self.imports)), f"import {self.module}{renamed}"]

    def text(self) -> str:
        start = self.start_lines()
        words = [f"{json.dumps(self.module.rpartition('.')[2])}, start,"]
        if self.store:
            words.append(guessed(f"store={self.store_text()},"))
        if self.store and self.tick_ms() != 1000:
            words.append(guessed(f'tick="{self.tick_ms()}ms",'))
        if self.settings:
            words.append(guessed(f"settings={json.dumps(self.settings)},") + ": put your seconds")
        package = f"sim.{self.store}".rstrip(".")
        return "\n".join([
            '"""The adapter for Scrutineer. A verdict holds only if each guess here is right."""',
            f"import {package}  # first: it replaces the clock, threads and sockets", "",
            *self.import_lines(), "", "", "def start(host: sim.Host) -> sim.Node:",
            '    """Makes one node, again after each crash."""', *indented(start), "", "",
            "sim.main(", *indented(words), ")", ""])


def is_name(text: str) -> bool:
    return text.isidentifier() and not keyword.iskeyword(text)


def guessed(line: str) -> str:
    return line if "sim.fill_in" in line else line + "  # guess"


def indented(lines: list[str]) -> list[str]:
    return ["    " + line for line in lines]


def main(typed: str) -> None:
    file = Path(os.path.abspath(typed))
    if file.suffix != ".py" or file.is_dir():
        sys.exit(f"{typed} is not a file *.py; accepted: the file that has your election")
    try:
        tree = ast.parse(file.read_bytes(), typed)
    except OSError as error:
        sys.exit(f"{typed} cannot be read: {error.strerror}")
    except (SyntaxError, ValueError) as error:
        sys.exit(f"{typed} is not valid Python: {error}")
    # The adapter lies above the file's packages, where their absolute and relative imports work.
    root = next((one for one in file.parents if not (one / "__init__.py").exists()), file.parent)
    module = ".".join(file.relative_to(root).with_suffix("").parts).removesuffix(".__init__")
    path = str(root / ADAPTER) if os.path.isabs(typed) else os.path.relpath(root / ADAPTER)
    print(json.dumps([path, Draft(tree, module).text()]))


if __name__ == "__main__":
    main(sys.argv[1])
