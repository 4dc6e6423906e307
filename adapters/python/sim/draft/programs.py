"""Finds the project's own code that runs an election: a main program, an application or a loop."""
import ast
import functools
import itertools
import re
from collections.abc import Iterator
from typing import Any

from . import clients, leadership, names
from .candidates import Candidate
from .cluster import Cluster
from .flow import (calls_of, class_of, functions_of, lineage, meaning, outside_name, parameters_of,
                   trail, type_of)
from .project import LARGE, Module, module_of
from .reach import SPAWNS, Reach, has_loop, is_example, is_spawned
from .scopes import Scope, Variable, argument, around, is_required, last_name, scope_of

Way = list[tuple[ast.AST, Scope]]
REPEATS = (ast.For, ast.ListComp, ast.DictComp)
HOOKS = "lifespan|startup|before_serving"
CALLERS_DEPTH = 3
MODULES_MAX = 80  # A larger service would take too long to start, and has other stores.


def users_of(candidate: Candidate, *signs: str) -> list[Module]:
    """Returns the modules that have one of the signs and import the election, the nearest first."""
    home = candidate.module
    if len(home.project.texts) > (MODULES_MAX if candidate.store else LARGE):
        return [home]
    found = dict.fromkeys(one for sign in signs for one in home.project.mentioning(sign))
    return sorted((one for one in found if one.loads(home)), key=lambda one: (
        is_example(one), one is not home, not names.fits(one.name, "main|server|app|node|run")))


def main_of(candidate: Candidate) -> Scope | None:
    for module in users_of(candidate, "__main__", "def main("):
        program = module.main_block or module.children.get("main")
        if not program or any(map(is_required, program.parameters)) and not program.decorators:
            continue
        reach = Reach([program], depth=6)
        made = [one for one in calls_of(candidate.scope) if scope_of(one) in reach.scopes] if (
            candidate.scope.is_class) else []
        # A demonstration makes all nodes in one process.
        is_demonstration = len(made) > 2 or any(
            isinstance(outer, REPEATS) for one in made for outer in around(one))
        if not is_demonstration and (set(reach.scopes) & set(candidate.own)
                                     or clients.listens(reach)):
            return program
    return None


def application_of(candidate: Candidate) -> Variable | None:
    return next((one for module in users_of(candidate, "Flask(", "FastAPI(", "Starlette(", "Quart(",
                                            "create_app(")
                 for one in module.variables.values()
                 if re.fullmatch(clients.APPLICATION, outside_name(one))), None)


def hooks_of(module: Module) -> list[Scope]:
    """Returns the functions that an application calls when it starts."""
    return [one for home in module.loaded(HOOKS) for one in home.walk()
            if re.search(HOOKS, one.name + one.decorators)]


def home_of(program: Scope | Variable) -> Module:
    return module_of(program.scope if isinstance(program, Variable) else program)


def fixed_port(main: Scope) -> str:
    ports = [argument(one, None, "port") for one in Reach([main]).library_calls(clients.SERVES)]
    return next((str(one.value) for one in ports if isinstance(one, ast.Constant)), "")


def services_of(candidate: Candidate) -> list[Scope | Variable]:
    """Returns the main program and the application, if they can run one node."""
    cluster = Cluster(candidate, 0)
    main, application = main_of(candidate), application_of(candidate)
    found: list[Scope | Variable] = []
    has_world = candidate.store or cluster.has_network
    if main and (has_world or clients.listens(Reach([main], depth=6))) and (
            cluster.port.isdigit() or not fixed_port(main)):
        found.append(main)
    if application and has_world and (hooks_of(home_of(application)) or Reach(
            [application.scope], is_direct=True).calls(SPAWNS)):
        found.append(application)
    return found


def acquire_of(candidate: Candidate) -> Scope | None:
    """Returns the function of a library that takes the lease once."""
    known = {name: one for name, one in candidate.functions.items() if not name.startswith("__")
             and (names.is_acquisition(name) or (
                 clients.claims(Reach([one], candidate.scope, is_direct=True))
                 if candidate.claims else names.fits(name, *names.ACQUIRE)))}
    public = {name: one for name, one in known.items() if name[0] != "_"}
    return names.best(public or known, [*names.ACQUIRE, *names.ASKS]) or next(
        (one for one in (public or known).values()
         if one.results() or leadership.readings(candidate.scope)), None)


def owner_of(candidate: Candidate) -> Candidate | None:
    """Returns the class or the function that makes one peer, and has its timers or its network."""
    for call in calls_of(candidate.scope) if candidate.scope.is_class else ():
        maker = scope_of(call)
        if maker.owner is candidate.scope or any(isinstance(one, REPEATS) for one in around(call)):
            continue
        if maker.owner.is_class or maker.parent is maker.top and maker.parameters and (
                not maker.decorators and clients.listens(Reach([maker]))):
            owner = Candidate(maker.owner, None if maker.owner.is_class else maker)
            if owner.starters and Cluster(owner, 0).has_network:
                return owner
    return None


def lacks_peers(candidate: Candidate) -> bool:
    """Says whether nothing in the code speaks of peers, messages or votes."""
    words = {*map(last_name, candidate.reach.nodes()), *candidate.functions,
             *(one.name for one in parameters_of(candidate.scope))}
    if candidate.has_peers or candidate.receiver or any(
            names.fits(one, *names.OF_PEERS) for one in words) and (
                candidate.term or not any(map(names.is_acquisition, candidate.functions))):
        return False
    # A store may be on the network too, but its client has a lease and does not listen.
    cluster = Cluster(candidate, 0)
    return not owner_of(candidate) and not (cluster.has_network and (
        clients.listens(cluster.reach) or not any(names.fits(one, names.LEASE) for one in words)))


@functools.cache
def uses_of(function: Scope) -> Way:
    """Returns the places that call a function or pass it on, each with the class that runs it."""
    home, owner = module_of(function), function.owner
    modules = [*map(module_of, lineage(owner)), *home.project.parsed(sorted(home.project.near))]
    if not (function.name.startswith("_") or home.project.is_remote(home.path)):
        modules += home.project.mentioning(function.name, owner.name)
    found: Way = []
    for scope in (one for module in dict.fromkeys(modules) for one in module.walk()):
        for node in scope.nodes:
            if not isinstance(node, (ast.Name, ast.Attribute)) or last_name(node) != function.name:
                continue
            receiver = getattr(node, "value", None)
            # Within its own module, the name has to do if we cannot tell the class of an object.
            is_near = function.is_method and scope.top is home
            if last_name(receiver) == "self" and scope.owner in lineage(owner):
                found.append((node, owner))  # A base class calls the method that overrides its own.
            elif meaning(node) is function or is_near and receiver and not type_of(receiver):
                found.append((node, scope.owner))
    return found


def ways_to(*inner: Scope) -> Iterator[Way]:
    """Yields each chain of uses that leads to the first function and avoids the others."""
    for use in uses_of(inner[0]):
        if (caller := scope_of(use[0])) not in inner:
            goes_on = caller.is_function and len(inner) < CALLERS_DEPTH
            outer = list(ways_to(caller, *inner)) if goes_on else []
            yield from ([use, *one] for one in outer or [[]])


@functools.cache
def starts_of(starter: Scope) -> list[Way]:
    """Returns the ways in which the service starts a function. Its own calls do not count."""
    own = Reach([starter]).scopes
    return [way for way in ways_to(starter) if scope_of(way[-1][0]) not in own
            and not any(is_example(scope_of(one)) for one, _ in way)]


def loop_over(starter: Scope) -> tuple[ast.While, Scope] | None:
    """Returns the service's loop that calls a function again and again, and the class with it."""
    return next(((one, owner) for way in starts_of(starter)
                 for use, owner in itertools.takewhile(lambda each: not is_spawned(each[0]), way)
                 for one in around(use) if isinstance(one, ast.While)), None)


def condition_of(starter: Scope) -> ast.If | None:
    """Returns a test that may keep the service from starting a function, if each way has one."""
    def tests(use: Any) -> list[ast.If]:
        outer = {use, *around(use)}
        return [one for one in scope_of(use).nodes if isinstance(one, ast.If)
                and one.test not in outer and (one in outer or one.lineno < use.lineno
                                               and isinstance(one.body[-1], ast.Return))]

    found = [[one for use, _ in way for one in tests(use)] for way in starts_of(starter)]
    return found[0][0] if found and all(found) else None


def restarter_of(candidate: Candidate, starter: Scope) -> Candidate | None:
    """Returns the project's loop that runs the election again whenever it ends."""
    if not (found := loop_over(starter)):
        return None
    caller, owner = scope_of(found[0]), found[1]
    if not caller.is_function or caller.parent is not caller.owner or owner is candidate.scope:
        return None
    # An inherited loop has to be named, since only an override leads from it to the election.
    return Candidate(owner, None if caller.is_method and caller.owner is owner else
                     functions_of(owner)[caller.name])


def callers_of(function: Scope) -> list[Scope]:
    """Returns the scopes that call a function, enter it by `with`, or hand it to a thread."""
    is_entered = function.name.endswith("enter__")
    word = function.owner.name if is_entered else function.name
    # The name alone has to do if we cannot tell the class of an object.
    is_distinct = "_" in word.strip("_") and names.fits(word, *names.ACQUIRE)

    def is_use(node: ast.AST) -> bool:
        if isinstance(node, ast.withitem):
            return is_entered and function.owner in lineage(
                class_of(node.context_expr) or function.top)
        return isinstance(node, ast.Attribute) and node.attr == function.name and (
            meaning(node) is function or is_distinct and not meaning(node))

    modules = module_of(function).project.mentioning(word) if function.is_method and (
        is_entered or names.fits(word, *names.ACQUIRE)) else []
    return list(dict.fromkeys([*map(scope_of, calls_of(function)), *(
        scope for module in modules for scope in module.walk() if any(map(is_use, scope.nodes)))]))


def outermost(scope: Scope) -> Scope:
    """An adapter cannot name a function that another one defines, so the outer one has to run."""
    return outermost(scope.parent) if scope.parent and scope.parent.is_function else scope


def only_wraps(function: Scope) -> bool:
    """Says whether a function leaves the outcome of an attempt, and the next one, to its caller."""
    if names.fits(function.name, *names.RUN, HOOKS):
        return False
    return "contextmanager" in function.decorators or function.name.startswith("__") or any(
        names.fits(name, *names.ACQUIRE, *names.ASKS) for result in function.results()
        for name in (function.name, *map(last_name, trail(result))))


def driver_of(candidate: Candidate, acquire: Scope) -> Candidate | None:
    """Returns the project's own caller of a lock: a loop if there is one, or else a single try."""
    callers, last = [], [acquire]
    for _ in range(CALLERS_DEPTH):
        last = [one for inner in last if inner.is_function for one in callers_of(inner)]
        callers += last
    callers = [one for one in callers
               if outermost(one).is_function and one.owner not in lineage(candidate.scope)]
    found = [one for one in callers
             if has_loop(one) or not (is_example(one) or only_wraps(outermost(one)))]
    if not found:
        return None
    caller = outermost(min(found, key=lambda one: (
        is_example(one), not has_loop(one), not has_loop(one) and bool(one.results()))))
    driver = Candidate(caller.owner)
    if not (caller.is_method and caller in driver.runs(*driver.starters[:1]).scopes):
        own = {one.name: one for one in callers if one.owner is caller.owner and one.is_method}
        driver = Candidate(caller.owner, names.best(own, names.RUN) or caller)
    driver.store = candidate.store
    return driver
