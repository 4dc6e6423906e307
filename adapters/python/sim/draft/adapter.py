"""Writes the text of an adapter for the election in a module.

The draft never runs the module. It guesses from names, and marks each guess with a comment. Where
it has no good guess it leaves a sim.fill_in, which the user must replace before any check runs.
"""
import ast
import json
import keyword
import math
import re

from .scopes import (KEY_CALLS, KEY_NAME, OWN_NAME, RECEIVE, ROLE, RUN, TERM, VOTE, Scope,
                     assignments, best, calls_in, parameters)


def fill_in(what: str) -> str:
    return f"sim.fill_in({json.dumps(what)})"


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
        self.given: dict[str, str] = {}  # The adapter passes these expressions, by parameter name.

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
        """Writes a call. Parameters keep their defaults, unless all nodes would get one name."""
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
        """Returns an expression for the value that the code assigns for this role, or ""."""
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
            is_reversed = re.search("message|msg|body", names[0])
            handler = (f"lambda src, body: {owner}.{name}(body, src)" if is_reversed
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
        # An import statement cannot name this module.
        if parts[0] == "sim" or not all(map(is_name, parts)):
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
