"""Finds the classes and modules that may be a node of an election, and ranks them."""
import functools
import re
from pathlib import Path

from . import clients, leadership, names
from .flow import base_names, class_of, fields_of, functions_of, lineage
from .project import Project, module_of
from .reach import SPAWNS, Reach, constructors, has_loop, is_example, is_interface, text_of
from .scopes import Scope, is_required, last_name

FILES_MAX = 16
BYTES_PER_SIGN = 5000
SMALL = 20  # A larger class or module does other work besides its election.
SIGNS = ("leader election elector elected coordinator is_master nx=true setnx _lease voted "
         "current_term currentterm .lock( lockerror acquire_lock redlock cache.add( "
         "prevexist view_change advisory_lock").split()
SHAPES = {"redis": "a client of Redis", "kubernetes": "a client of Kubernetes",
          "etcd": "a client of etcd", "zookeeper": "a client of ZooKeeper",
          "sql": "a client of SQL",
          "postgres": "a client of PostgreSQL", "keys": "a client of another store"}


def count_signs(text: str) -> int:
    text = text.lower().replace("select", "").replace("leaderboard", "")
    return sum(map(text.count, SIGNS))


class Candidate:
    """`entry` is the function that runs the election, if the user has named one."""

    def __init__(self, scope: Scope, entry: Scope | None = None) -> None:
        self.scope, self.entry, self.module = scope, entry, module_of(scope)
        self.outer: Candidate | None = None  # The user has named this code around the node.
        self.is_named = self.is_probe = False
        self.has_unknown_client = False  # Only its bytes have shown which store it calls.
        self.functions = functions_of(scope)
        self.name = ".".join([self.module.dotted, *[scope.name] * scope.is_class,
                              *([entry.name] if entry and entry.name else [])])
        self.own = list(filter(None, [*self.functions.values(), scope.main_block]))
        self.is_script = has_loop(scope)  # Its import never ends.
        self.own += [scope] * self.is_script
        self.has_peers = any(names.fits(one, names.OTHERS, *names.VOTE) for one in fields_of(scope))
        self.has_peers |= bool(leadership.member(scope, names.VOTE[:1]))
        is_large = len(self.own) > SMALL and not (names.is_on_topic(scope.name) or self.has_peers)
        if is_large:
            self.own = [one for one in self.own if one.name == "__init__" or one is entry
                        or names.fits(one.name, *names.RUN[:2])
                        or count_signs(one.name + text_of(one))]
        self.reach = Reach(self.own, scope, depth=1 if is_large else 3)
        self.claims = clients.claims(self.reach)
        self.store = self.kind_of_store()
        self.term = None if self.store else leadership.member(scope, names.TERM)
        self.receiver = names.best({name: one for name, one in self.functions.items()
                                    if any(map(is_required, one.parameters))}, names.RECEIVE)

    def kind_of_store(self) -> str:
        kinds = [clients.claimed_store(one) or "keys" for one in self.claims]
        kinds += [kind for kind, path in clients.PATHS.items() if re.search(path, self.reach.text)]
        if self.has_peers and not {"redis", "kubernetes", "etcd", "zookeeper"} & set(kinds):
            return ""
        usual = {"redis": clients.REDIS, "etcd": clients.ETCD, "sql": "sqlite3",
                 "postgres": clients.POSTGRES, "zookeeper": clients.ZOOKEEPER,
                 "keys": clients.FOREIGN}
        if not kinds and not self.reach.library_calls(clients.NETWORK):
            kinds = [kind for kind, one in usual.items() if self.reach.library_calls(one)]
        return min(kinds, key=lambda one: one == "keys", default="")

    def use_store(self, store: str) -> None:
        self.store, self.has_unknown_client, self.term = store, True, None

    def shape(self) -> str:
        return SHAPES.get(self.store) or (
            "peers with terms" if self.term else "peers without terms")

    def runs(self, *functions: Scope) -> Reach:
        return Reach(functions, self.scope, depth=5)

    def blocks(self, function: Scope) -> bool:
        return Reach([function], self.scope, is_direct=True).loops()

    @functools.cached_property
    def starters(self) -> list[Scope]:
        """Returns the functions that keep the election going, the likeliest first."""
        if self.entry:
            return [self.entry]
        reaches = {one: self.runs(one) for one in self.own if one.is_function and not names.fits(
            one.name, *names.STOP, *names.RELEASE, *names.RECEIVE, "a?exit|del")
            and not re.search(r"\.(route|get|post|put|delete)\(", one.decorators)}
        lasting = [one for one, reach in reaches.items()
                   if (reach.loops() or reach.calls(SPAWNS))
                   and (not self.store or not self.claims or clients.claims(reach))]
        named = names.ranked({one.name: one for one in lasting}, names.RUN)
        lasting = [one for one in lasting if one in named or one in constructors(self.scope)
                   or self.store or self.blocks(one)]

        def is_inner(function: Scope) -> bool:
            return any(function in reaches[one].scopes and one not in reaches[function].scopes
                       for one in lasting if not one.name.endswith("enter__"))
        return sorted(lasting, key=lambda one: (
            is_inner(one), [*named, one].index(one), one.name != "__init__"))

    @functools.cached_property
    def score(self) -> float:
        scope, own = self.scope, Reach(self.own, depth=0)
        words = {last_name(one) for one in own.nodes()} | self.functions.keys()
        topical = sum(map(names.is_on_topic, words))
        readings = leadership.readings(scope)
        if not (self.claims or readings or topical):
            return 0
        holds_role = any(one.is_own for one in readings)
        is_part = names.fits(scope.name, r"\w*(follower|candidate|leader|state|role)") and (
            scope.is_class and not self.store)
        is_state = not self.store and (is_part or len(lineage(scope)) > 1) and any(
            scope in lineage(one) for one in leadership.state_classes(scope).values())
        return (min(topical, 6) / 2 + 2 * bool(readings) + 2 * holds_role
                + 2 * bool(self.store) * (bool(self.claims) + bool(clients.claims(own)))
                + 2 * bool(self.term) + self.has_peers + 2 * bool(self.starters)
                + 3 * names.is_on_topic(scope.name) * bool(scope.is_class or not any(
                    one.is_class and names.is_on_topic(one.name) for one in scope.walk()))
                + names.is_on_topic(self.module.name) + scope.is_class
                - 4 * is_part - 4 * is_state - 5 * is_interface(scope)
                - 1.5 * (self.store == "keys")
                - 2.5 * bool(own.library_calls(clients.FOREIGN_NETWORK))
                - 4 * is_example(scope)
                - 6 * names.fits(scope.name, r"\w*(fake|mock|dummy|no_?op|null|memory|config)\w*"))


def may_be_node(scope: Scope) -> bool:
    has_code = bool(functions_of(scope) or scope.main_block or has_loop(scope))
    return has_code and not scope.is_function and (
        not re.search("Error|Exception|Enum|Settings|TestCase|RequestHandler", base_names(scope)))


def find(project: Project, typed: Path) -> list[Candidate]:
    counts = {path: count_signs(text) + 20 * names.is_on_topic(path.stem)
              for path, text in project.texts.items() if f"{path}/".startswith(f"{typed}/")}
    paths = sorted(counts, key=lambda path: -counts[path])[:FILES_MAX]
    project.near.update(paths[:FILES_MAX // 2])
    # A large file that mentions a leader in passing is not worth its parsing.
    modules = filter(None, (project.module(path) for path in paths if path in paths[:2]
                            or len(project.texts[path]) < BYTES_PER_SIGN * (counts[path] + 1)))
    scopes = [one for module in modules for one in (*module.children.values(), module)]
    if typed.is_file():  # The file may only start an election that it imports.
        made = (class_of(call) for one in scopes for inner in one.walk() for call in inner.calls)
        scopes += [one for one in dict.fromkeys(made) if one and one not in scopes
                   and one.parent is one.top and leadership.readings(one)]
    found = [one for one in map(Candidate, filter(may_be_node, scopes)) if one.score > 0]
    found.sort(key=lambda one: (-one.score, -len(lineage(one.scope))))
    return [one for one in found if 2 * one.score >= found[0].score]


def named(project: Project, typed: Path, name: str) -> Candidate | None:
    """Accepts a module, class, function or method, with any part of its dotted path before it."""
    head, _, last = name.rpartition(".")
    if head and (owner := named(project, typed, head)) and last in owner.functions:
        return Candidate(owner.scope, owner.functions[last])
    files = (project.module(path) for path in project.texts
             if last == (path.parent.name if path.stem == "__init__" else path.stem))
    found = []
    for module in dict.fromkeys(filter(None, [*project.mentioning(f"class {last}"),
                                              *project.mentioning(f"def {last}"), *files])):
        for scope in module.walk():
            if scope.name == last and scope.parent in (None, module, scope.owner):
                project.near.add(module.path)
                one = Candidate(scope.owner, scope if scope.is_function else None)
                found += [one] * f".{one.name}".endswith(f".{name}")
    found.sort(key=lambda one: (
        one.name == name, one.module.path.is_relative_to(typed), one.score))
    return found[-1] if found else None
