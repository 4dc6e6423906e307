"""Writes calls of the project's constructors and functions, with the arguments of its own calls.

A draft refers to the project's settings where it can, so that it still fits when they change.
"""
import ast
import builtins
import contextlib
import re
from typing import Any

from . import clients, leadership, names, standins
from .candidates import Candidate
from .cluster import Cluster
from .flow import (annotated, base_names, calls_of, class_of, constant, functions_of, lineage,
                   meaning, origins, outside_name, parameters_of, passed, trail, type_of)
from .project import module_of
from .reach import (Reach, aliases, constructors, is_awaited, is_example, is_interface,
                    is_result_used, is_set_at_import, is_spawned, lookup_in)
from .scopes import Scope, Variable, is_required, last_name, parent_of, scope_of
from .sheet import Sheet, call_text, fill_in, quoted

DEPTH_MAX = 8
# Every address leads to the store, so a draft may leave out such an argument if it cannot copy it.
ADDRESS = r"host|port|db|url|dsn|(db|user)_?name|user|database|password|ssl\w*|\w*cert\w*"
ADDRESS_OF_DATABASE = r"\w*(dsn|conninfo|conn(ection)?_str\w*|url|uri)"
URLS = {"redis": "redis://store", "postgres": "postgresql://app@postgres/app",
        "etcd": "http://store:2379", "zookeeper": "store:2181"}
DRAWN = r"uuid|random|secrets|getpid|gethostname|platform\.node"
# These values fit wherever the project gives none.
USUAL = {names.KEY: "leader", r"(\w+_)?namespace": "default", "redis_host|host": "store",
         "(redis_)?port": 6379, r"\w*redis\w*_(url|uri|dsn)|url": "redis://store", "redis_db": 0,
         "etcd_host": "store", "etcd_port": 2379, "etcd_(url|endpoint)": "http://store:2379",
         r"(zk|zookeeper)_(hosts?|servers?|url)": "store:2181",
         r"(\w+_)?(dir|directory|folder)": ".",
         r"(db|database|state|log|storage)_(path|file)": "data"}


class Unknown(Exception):
    """The adapter cannot repeat an expression of the project."""


def seconds_for(name: str) -> int:
    return (1 if names.fits(name, names.INTERVAL) else 2 if "deadline" in name.lower() else
            3 if names.fits(name, names.LIFETIME) else 0)


def usual_value(name: str) -> Any:
    return next((one for pattern, one in USUAL.items() if names.fits(name, pattern)), None)


class Arguments:
    def __init__(self, sheet: Sheet, candidate: Candidate, cluster: Cluster,
                 has_plain_values: bool = False) -> None:
        self.sheet, self.candidate, self.cluster = sheet, candidate, cluster
        self.has_plain_values, self.has_simplified = has_plain_values, False
        self.is_async = any(one.is_async for one in candidate.own)
        self.copied: list[ast.AST] = []  # The adapter repeats these expressions of the project.
        self.called: list[Scope] = []
        self.open: list[Any] = []
        self.callbacks: set[str] = set()
        self.replaced: set[Scope] = set()

    def call(self, target: Scope, head: str = "", site: ast.Call | None = None) -> str:
        site = site or next(iter(calls_of(target)), None)
        self.called += constructors(target) if target.is_class else [target]
        self.open.append(target)
        words = []
        for one in parameters_of(target) if "Settings" not in base_names(target) else ():
            if value := self.value(one, site and passed(site, target, one)):
                only = getattr(getattr(one.scope.tree, "args", None), "posonlyargs", ())
                is_named = one.name not in [parameter.arg for parameter in only]
                words.append(f"{one.name}=" * is_named + value)
        self.open.pop()
        return call_text(head or self.sheet.name_of(target), words)

    def value(self, parameter: Variable, given: ast.expr | None) -> str:
        """Returns "" for a parameter that keeps its default."""
        is_needed = is_required(parameter) or given is not None
        if text := self.of_node(parameter, given) or self.of_world(parameter, given, is_needed):
            return text
        if is_needed and not self.candidate.store and (
                lookups := self.candidate.reach.lookups(parameter)):
            return self.table(lookups, given)
        if given is None:
            return self.made_up(parameter) if is_needed else ""
        if self.has_plain_values and (simple := self.simplified(parameter, given)) is not None:
            self.has_simplified = True
            return simple
        try:
            return self.copy(given)
        except Unknown:
            return self.made_up(parameter) if is_required(parameter) or class_of(parameter) else ""

    def simplified(self, parameter: Variable, given: ast.expr) -> str | None:
        """Returns a value that needs nothing of the running service, or None if there is none."""
        parts = list(trail(given, with_parts=True))
        # One value for all nodes, in the place of one that each node draws, would invent a bug.
        if isinstance(given, ast.Constant) or "timedelta" in outside_name(given) or any(
                isinstance(one, ast.Call) and re.search(DRAWN, outside_name(one)) for one in parts):
            return None
        if class_of(given) or class_of(parameter):
            return None if isinstance(given, ast.Call) else self.made_up(parameter)
        if (value := constant(given)) is None:
            value = self.default_of_setting(last_name(given) or parameter.name)
        if value is not None:
            self.copied.append(given)
            return quoted(value)
        if not is_required(parameter):
            return ""
        text = self.made_up(parameter)
        if "fill_in" not in text:
            return text
        is_text = re.fullmatch(r"(Optional\[)?str(\]| \| None)?", parameter.kind)
        return quoted(parameter.name) if is_text else None

    def default_of_setting(self, name: str) -> Any:
        values = (constant(one.default)
                  for module in self.candidate.module.project.mentioning(f" {name}:")
                  for kind in module.children.values() if kind.is_class
                  and re.search("(?i)setting|config|option", kind.name + base_names(kind))
                  for one in kind.parameters if one.name == name)
        return next((one for one in values if one is not None), None)

    def table(self, lookups: list[ast.AST], given: ast.expr | None) -> str:
        """Writes a dict of settings with the keys that the code reads."""
        known = {constant(key): value for one in reversed([*trail(given or ast.Pass())])
                 if isinstance(one, ast.Dict) for key, value in zip(one.keys, one.values)}
        places: dict[str, list[ast.AST]] = {}
        for one in lookups:
            key = constant(one.args[0]) if isinstance(one, ast.Call) else last_name(one)
            places.setdefault(key, []).append(one)
        entries = []
        for key, some in places.items():
            entry = Variable(key, scope_of(some[0]))
            if all(isinstance(one, ast.Call) for one in some):
                entry.default = ast.Constant(None)
            inner = list(filter(None, map(lookup_in, some)))
            if text := (self.table(inner, known.get(key)) if inner else
                        self.value(entry, known.get(key))):
                entries.append(f"{quoted(key)}: {text}")
        return call_text("", entries, "{}")

    def is_key(self, parameter: Variable) -> bool:
        keys = [one for call in self.candidate.claims for one in call.args[:1]
                if clients.claimed_store(call) in ("redis", "kubernetes", "etcd")
                or self.candidate.has_unknown_client and self.candidate.store == "redis"]
        return parameter.name == "name" and any(
            one is not parameter and names.fits(one.name, names.OWN_ID)
            for one in parameter.scope.parameters) or any(
                meaning(one) is parameter for one in trail(*keys, with_parts=True)
                if not names.fits(parameter.name, r"\w+_id|identity|namespace"))

    def of_node(self, parameter: Variable, given: ast.expr | None) -> str:
        """Returns a value that differs between nodes."""
        name, kind = parameter.name, parameter.kind
        is_object = (isinstance(annotated(parameter.annotation), Scope) or given and class_of(given)
                     or name == "node" and kind not in ("int", "str"))
        example = constant(given or parameter.default)
        if self.cluster.is_list(name) and not is_object:
            has_objects = any(isinstance(one, ast.Name) and isinstance(annotated(one), Scope)
                              for one in ast.walk(parameter.annotation or ast.Pass()))
            return fill_in(f"the {kind} for {name}") if has_objects else (
                self.cluster.peers(name, kind, example))
        # The code's own way to make an id stays, since it may be the bug.
        makes_own = not (is_required(parameter) or given or example)
        if is_object or self.candidate.store and (makes_own or self.is_key(parameter)):
            return ""
        # All replicas share a literal id, which is a bug. One with a digit is only a sample.
        if self.candidate.store and isinstance(given, ast.Constant) and re.fullmatch(
                r"\D+", given.value if isinstance(given.value, str) else "") and (
                    len(calls_of(self.candidate.scope)) == 1 and not is_example(scope_of(given))):
            return ""
        return self.cluster.own(name, kind, example)

    def of_world(self, parameter: Variable, given: ast.expr | None, is_needed: bool) -> str:
        """Returns a client, a transport, a callback or an event."""
        name, store = parameter.name, self.candidate.store
        if names.fits(name, r"(stop|shutdown|cancel|exit|done)\w*_event") or (
                "Event" in parameter.kind and names.fits(name, r"(stop|shutdown)\w*")):
            return self.sheet.declare(
                f"stopping = {'asyncio' if self.is_async else 'threading'}.Event()")
        uses = self.candidate.reach.uses(parameter)
        if text := standins.for_parameter(
                self.sheet, self.candidate, self.cluster, parameter, uses):
            self.replaced.update(filter(None, [class_of(parameter)]))
            return text
        if names.fits(name, names.CALLBACK):
            return self.callback(parameter, uses, is_needed)
        if is_required(parameter) and store and (text := self.work(parameter)):
            return text
        library = outside_name(parameter)
        has_type = type_of(parameter) or re.search("str|int|Callable", parameter.kind)
        is_client = not has_type and (
            names.fits(name, r"r|redis|db|database|(\w+_)?(client|conn|connection|api)"))
        if store == "sql" and is_needed and (is_client or library.startswith("sqlite3")):
            return "sim.sql.AsyncConnection()" if self.is_async else "sim.sql.connect()"
        if store in clients.MAKERS and (text := self.client(parameter, given, is_client)):
            return text
        if store == "kubernetes" and is_needed and (is_client or library.startswith(store)):
            self.sheet.libraries.add(package := (library.partition(".")[0] or store) + ".client")
            usual = "CoreV1Api" if "config_map" in str([*map(last_name, uses)]) else (
                "CoordinationV1Api")
            return f"{package}." + (library.rpartition(".")[2] or usual + "()")
        return ""

    def client(self, parameter: Variable, given: ast.expr | None, is_client: bool) -> str:
        """Returns the project's own client of the store, or else a plain one."""
        store, reach = self.candidate.store, self.candidate.reach
        makers, kind = clients.MAKERS[store], outside_name(parameter) + parameter.kind
        is_client = is_client or bool(re.match(clients.LIBRARIES[store], kind)) or names.fits(
            parameter.name, r"etcd|zk|(\w+_)?pool" if store != "redis" else "redis")
        if not (given or is_required(parameter) or store == "redis" and is_client
                and reach.uses(parameter) and not reach.library_calls(makers)):
            return ""
        made = [one for one in trail(given or ast.Pass()) if isinstance(one, ast.Call) and (
            re.match(makers, outside_name(one.func))
            or is_client and self.candidate.has_unknown_client and outside_name(one.func))]
        is_async = any(map(is_awaited, self.candidate.claims)) or "async" in kind.lower() or (
            self.is_async and not self.candidate.claims)
        if not made and is_client:
            made = self.makers_in_project(is_async, kind)
        if made:
            with contextlib.suppress(Unknown):
                return self.remade(made[0])
        if store == "postgres" and not given and names.fits(parameter.name, ADDRESS_OF_DATABASE):
            return quoted(URLS[store])
        if not is_client or self.candidate.has_unknown_client or store not in ("redis", "postgres"):
            return ""
        return self.plain_client("Pool" in kind or parameter.name.endswith("pool"), is_async)

    def makers_in_project(self, is_async: bool, kind: str) -> list[ast.Call]:
        project, store = self.candidate.module.project, self.candidate.store
        modules = [one for word in ("Redis(", "from_url(", "connect(", "ool(", "engine(", "lient(")
                   for one in project.mentioning(word)]
        calls = Reach((scope for module in dict.fromkeys(modules) for scope in module.walk()),
                      depth=0).library_calls(clients.MAKERS[store])
        if store == "redis":
            calls = [one for one in calls if ("asyncio" in outside_name(one)) == is_async
                     and "Pool" not in outside_name(one)]
        # A connection is no use to code that wants a pool or an engine.
        elif store == "postgres":
            calls = [one for one in calls if all(
                (word in kind.lower()) == (word in last_name(one).lower())
                for word in ("pool", "engine"))]
        near = set(trail(*(one.func.value for one in self.candidate.claims
                           if isinstance(one.func, ast.Attribute))))
        return sorted(calls, key=lambda one: one not in near)

    def remade(self, call: ast.Call) -> str:
        """Repeats the call that makes a client. Only its address may be left out or made up."""
        words = []
        for one in *(ast.keyword("", one) for one in call.args), *call.keywords:
            name, value = one.arg, one.value
            inner = [part for part in trail(value) if isinstance(part, ast.Call)
                     and re.match(clients.MAKERS[self.candidate.store], outside_name(part.func))]
            is_address = not name or names.fits(name, ADDRESS)
            try:
                if is_address and self.has_plain_values and not inner:
                    raise Unknown
                text = self.remade(inner[0]) if inner else self.copy(value)
                self.copied += [one] * bool(name)
            except Unknown:
                takes_url = self.candidate.store == "postgres" or "url" in last_name(call)
                is_url = takes_url and (value in call.args[:1] or name in ("url", "dsn"))
                text = (self.url_for(call) if is_url else "" if is_address else
                        fill_in(f"the client's {name}"))
                if name is None and self.decodes() and "decode_responses" not in ast.unparse(call):
                    name, text = "decode_responses", "True"
            if text:
                words.append(("**" if name is None else name and f"{name}=") + text)
        is_async = isinstance(parent_of(call), (ast.Await, ast.withitem)) and self.is_async
        head = outside_name(call.func)
        if module := re.fullmatch(r"([a-z_0-9.]+)(\.[A-Z]\w*)?\.\w+", head):
            self.sheet.libraries.add(module[1])
        return "await " * is_async + call_text(head if module else self.copy(call.func), words)

    def url_for(self, call: ast.Call) -> str:
        driver = "+asyncpg" * ("async_engine" in last_name(call))
        return quoted(URLS[self.candidate.store].replace(":", driver + ":", 1))

    def decodes(self) -> bool:
        return self.candidate.store == "redis" and not re.search(
            r"\.(de|en)code\(", self.candidate.reach.text)

    def plain_client(self, is_pool: bool, is_async: bool) -> str:
        """The project is a library, and leaves the client to its callers."""
        store, libraries = self.candidate.store, self.sheet.libraries
        if store == "redis":
            libraries.add(package := "redis.asyncio" if is_async else "redis")
            return f"{package}.Redis({'decode_responses=True' * self.decodes()})"
        libraries.add("psycopg_pool" if is_pool else "psycopg")
        dsn = quoted(URLS[store])
        if is_pool:
            return f"psycopg_pool.{'Async' * self.is_async}ConnectionPool({dsn}, min_size=1)"
        opens = "await psycopg.AsyncConnection" if self.is_async else "psycopg"
        commits = bool(self.candidate.reach.calls("commit"))
        return f"{opens}.connect({dsn}{', autocommit=True' * (not commits)})"

    def callback(self, parameter: Variable, uses: list[ast.Call], is_needed: bool) -> str:
        name = parameter.name
        is_async = any(map(is_awaited, uses)) or re.search("Awaitable|Coroutine", parameter.kind)
        gets_flag = "[[bool]" in parameter.kind or any(
            isinstance(constant(one), bool) for call in uses for one in call.args[:1])
        action = ("" if names.fits(name, r"\w*(new_leader|error|fail)\w*") else
                  "clear" if names.fits(name, names.LOST) else
                  "put" if gets_flag else
                  "set" if names.fits(name, names.GAINED) and "change" not in name else "")
        if action:
            self.callbacks.add(action)
            return f"{self.sheet.flag()}.{'a' * bool(is_async)}{action}"
        if not is_needed:
            return ""
        return "lambda *_: asyncio.sleep(0)" if is_async else "lambda *_: None"

    def work(self, parameter: Variable) -> str:
        """Returns a function in the place of one that only does the service's own work."""
        if names.fits(parameter.name, r"\w*(sleep|wait)\w*", *names.ACQUIRE, *names.RENEW,
                      *names.RELEASE):
            return ""
        own = Reach(functions_of(parameter.scope.owner).values(), depth=0)
        calls = [one for one in own.uses(parameter) if parameter in aliases(one.func)]
        if not calls or any(map(is_result_used, calls)) or clients.claims(Reach(
                one for call in calls if isinstance(one := type_of(call.func), Scope))):
            return ""
        if not any(map(is_awaited, calls)):
            return "lambda *_: None"
        return "lambda *_: asyncio." + (
            "Event().wait()" if any(map(is_spawned, calls)) else "sleep(0)")

    def made_up(self, parameter: Variable) -> str:
        name, kind = parameter.name, class_of(parameter)
        first = kind and leadership.state_classes(kind).get("follower")
        if first and kind in lineage(first):
            kind = first
        elif kind and is_interface(kind):
            kind = standins.implementation(kind, self.candidate.store,
                                           *["keys"] * self.candidate.has_unknown_client)
        if kind and kind not in self.open and len(self.open) < DEPTH_MAX and (
                "Enum" not in base_names(kind)):
            return self.call(kind)
        if lookups := self.candidate.reach.lookups(parameter):
            return self.table(lookups, None)
        if seconds := seconds_for(name):
            factor = 1000 if names.fits(name, names.MILLISECONDS) else 1
            setting = re.sub("_(ms|millis|milliseconds)$", "", names.plain(name))
            self.sheet.settings[setting], parameter.given = seconds, seconds * factor
            text = f'host.settings["{setting}"]' + " * 1000" * (factor > 1)
            return f"datetime.timedelta(seconds={text})" if "timedelta" in parameter.kind else text
        parameter.given = "leader" if self.is_key(parameter) else usual_value(name)
        if parameter.given is not None:
            return quoted(parameter.given)
        usual = {"save|persist": "host.store", "saved": "host.load()", "clock": "time.monotonic",
                 names.NOW: "time.monotonic()", "now_ms": "time.monotonic() * 1000",
                 "logger": "logging.getLogger()", "loop": "asyncio.get_event_loop()"}
        return next((value for pattern, value in usual.items() if names.fits(name, pattern)),
                    fill_in(f"a value for {name}"))

    def copy(self, node: ast.expr) -> str:
        """Returns an expression of the project in the adapter's terms, or raises Unknown."""
        if node in self.open or len(self.open) > 3 * DEPTH_MAX:
            raise Unknown
        self.open.append(node)
        try:
            text = self.rewritten(node)
        except Unknown:
            if (value := constant(node)) is None or "timedelta" in outside_name(node):
                raise
            return quoted(value)
        finally:
            self.open.pop()
        self.copied.append(node)
        return text

    def rewritten(self, node: ast.expr) -> str:
        found = meaning(node)
        if re.match(r"argparse|sys\.argv|click", outside_name(node)) or last_name(node) in (
                "self", "open", "input"):
            raise Unknown
        match node:
            case ast.Constant(value):
                return quoted(value)
            case ast.Attribute(value, name) if last_name(value) != "self":
                # One part of the settings needs fewer variables than the whole.
                if class_of(node) and not isinstance(meaning(value), Scope) and any(
                        class_of(one) and last_name(one) != name for one in origins(node)[:1]):
                    return self.reference(node, found)
                return f"{self.copy(value)}.{name}"
            case ast.Name() | ast.Attribute():
                return self.reference(node, found)
            case ast.Call(function) if isinstance(target := meaning(function), Scope):
                return self.call(target, self.copy(function), node)
            case _ if isinstance(node, ast.Lambda) or hasattr(node, "generators"):
                raise Unknown
            case ast.JoinedStr(parts):
                return "(" + " + ".join(
                    f"str({self.copy(one.value)})" if isinstance(one, ast.FormattedValue)
                    else self.copy(one) for one in parts) + ")"
        return ast.unparse(type(node)(**{name: self.part(one)
                                         for name, one in ast.iter_fields(node)}))

    def part(self, value: Any) -> Any:
        if isinstance(value, list):
            return [self.part(one) for one in value]
        if isinstance(value, ast.keyword):
            return ast.keyword(value.arg, self.part(value.value))
        if isinstance(value, (ast.Slice, ast.Starred)):
            return ast.Name(self.copy(value))
        return ast.parse(self.copy(value), mode="eval").body if isinstance(
            value, ast.expr) else value

    def reference(self, node: ast.expr, found: Scope | Variable | str | None) -> str:
        if isinstance(found, str):
            self.sheet.libraries.add(found.rpartition(".")[0] or found)
            return found
        if isinstance(found, Scope) and found.parent in (None, found.top):
            return self.sheet.name_of(found)
        if not isinstance(found, Variable):
            if isinstance(node, ast.Name) and hasattr(builtins, node.id) and node.id[0] != "_":
                return node.id
            raise Unknown
        home = module_of(found.scope)
        # The module of the call is often the whole service, which the election does not need.
        if is_set_at_import(found) and (self.candidate.module.loads(home)
                                        or not home.loads(self.candidate.module)):
            return self.sheet.name_of(found)
        for value in sorted(origins(node), key=lambda one: ast.unparse(one) == "None")[:1]:
            text = self.copy(value)
            is_plain = isinstance(value, (ast.Name, ast.Attribute, ast.Call, ast.Constant))
            return text if is_plain else f"({text})"
        raise Unknown
