"""Puts the drafts for one candidate together. They differ where only a trial can decide."""
import ast
import dataclasses
import re
from collections.abc import Callable, Sequence

from . import clients, command_line, inputs, names, programs, standins, stores, work
from .arguments import Arguments
from .candidates import Candidate
from .cluster import Cluster
from .deployment import Launch, launches_of
from .flow import calls_of, class_of, parameters_of, trail
from .project import place_of
from .reach import SPAWNS, Reach, constructors, holder_of, is_example, is_set_at_import
from .running import Runner, needs_loop
from .scopes import Scope, Variable, is_required, scope_of
from .sheet import Sheet, fill_in, quoted
from .views import View

VARIANTS_MAX = 6
# These calls put something into a library, which may reject it the second time.
REGISTERS = r"register_(cli_)?opts?\(|prometheus_client|__tablename__|models\.Model\)"


@dataclasses.dataclass(frozen=True)
class Details:
    rank: int  # A higher one takes less likely forms of peers, a careful tick, another store.
    has_full_view: bool = True
    has_one_import: bool = False
    has_plain_values: bool = False


Plan = Callable[[Details], Sheet]


class Draft:
    def __init__(self, candidate: Candidate, details: Details, around: list[Scope],
                 launches: Sequence[Launch] = ()) -> None:
        self.candidate, self.rank, self.launches = candidate, details.rank, launches
        self.has_full_view, self.has_one_import = details.has_full_view, details.has_one_import
        self.sheet = Sheet(candidate.module.name, candidate.module.root, candidate.store)
        self.cluster = Cluster(candidate, self.rank, around)
        if launches:
            self.cluster.follow(launches)
        self.arguments = Arguments(self.sheet, candidate, self.cluster, details.has_plain_values)
        known = {one.name: one for one in parameters_of(candidate.scope)}
        for one in names.ranked(known, [names.COUNT, names.OWN_ID]):
            self.cluster.own(one.name, one.kind, None)  # This decides how the peers are numbered.

    def global_of(self, scope: Scope) -> Variable | None:
        """Returns the global in which the project keeps its object of a class."""
        held = [*map(holder_of, calls_of(scope)),
                *(one for one in scope.top.variables.values() if class_of(one) is scope)]
        found = [one for one in held if one and not one.scope.parent]
        return next(iter([*filter(is_set_at_import, found), *found]), None)

    def construct(self, runs: Candidate, name: str, factory: Scope | None) -> tuple[str, str]:
        """Makes the object. Returns its expression, and the test for whether it exists yet."""
        sheet, scope = self.sheet, runs.scope
        if not scope.is_class:
            return sheet.name_of(scope), ""
        held = self.global_of(scope)
        if held and is_set_at_import(held) and held.scope is runs.module and not factory:
            self.arguments.called += constructors(scope)
            sheet.start.append(f"{name} = {sheet.name_of(held)}")
            return name, ""
        text = self.arguments.call(factory or scope)
        text = "await " * bool(factory and factory.is_async) + text
        site = next(iter(calls_of(factory or scope)), None)
        comment = sheet.guess("start" if sheet.store else "peers", "the arguments follow " + (
            f"the call at {place_of(scope_of(site), site)}"
            + ", but each node gets its own id" * bool(re.search(r"host\.(name|number)", text))
            + ", with defaults or plain values" * self.arguments.has_simplified
            if site and not text.endswith("()") else
            "their names and defaults"), text.endswith("()"))
        if "await " not in text and not needs_loop(
                Reach(self.arguments.called, self.candidate.scope, is_direct=True)):
            sheet.start += [comment, f"{name} = {text}"]
            return name, ""
        sheet.is_async = True
        sheet.start.append(f"{name} = None")
        sheet.run += [f"nonlocal {name}", comment, f"{name} = {text}"]
        return name, f"{name} is not None"

    def locate(self) -> tuple[str, str]:
        """Finds the node that the project's own code makes."""
        scope = self.candidate.scope
        if not scope.is_class:
            return self.sheet.name_of(scope), ""
        self.arguments.called += constructors(scope)
        if (held := self.global_of(scope)) and is_set_at_import(held):
            return self.sheet.name_of(held), ""
        is_early = Reach(constructors(scope), scope, is_direct=True).loops()
        self.sheet.declare(
            f"made = sim.instances_of({self.sheet.name_of(scope)}{', early=True' * is_early})")
        return "made[-1]", "made"

    def reach(self) -> Reach:
        return self.candidate.runs(*self.arguments.called)

    def direct(self, runs: Candidate, starter: Scope | None, factory: Scope | None = None) -> Sheet:
        """Makes and starts `runs`, which is the candidate or the project's loop around it."""
        candidate, sheet = self.candidate, self.sheet
        made = self.construct(runs, "node" if runs is candidate else "owner", factory)
        runner = Runner(self.arguments, runs, made[0])
        view = View(self.arguments, *(made if runs is candidate else self.locate()))
        acquire, leads = candidate.store and programs.acquire_of(candidate), ""
        is_driven = acquire and runs is not candidate
        if starter and starter in Reach([runs.module], depth=1).scopes and (
                Reach([runs.module], is_direct=True).calls(SPAWNS)):
            self.arguments.called.append(starter)
            sheet.run.append(sheet.guess("start", "the import has started the election", True))
        elif starter:
            runner.start(starter)
            if (is_driven or starter is acquire) and not (
                    runs.blocks(starter) or programs.loop_over(starter)):
                sheet.run.insert(0, sheet.guess("start", f"nothing calls {starter.name} again"))
        elif acquire:
            leads = runner.loop_around(acquire, "".join(map(view.test, view.readings[:1])))
        else:
            sheet.run.append(fill_in("the call that runs the election"))
        if self.cluster.has_network and not clients.listens(self.reach()):
            self.serve(runner.subject)
        elif not (candidate.store or self.cluster.has_network):
            runner.receive()
        if starter and is_driven:
            leads = View(self.arguments, *made).by_driver(runs, starter)
            view = View(self.arguments, *made) if leads else view
            leads = leads and view.or_heard(leads, view.by_arguments())
        leads, is_own = (leads, False) if leads else self.leads(view)
        view.write(leads, is_own, self.has_full_view)
        return self.finish(runner.may_exit, runner.waits_ms)

    def leads(self, view: View) -> tuple[str, bool]:
        return view.leads(self.reach(), 0 if self.cluster.has_network else self.rank // 2)

    def serve(self, subject: str) -> None:
        """Serves the application whose handlers find the node in a global."""
        sheet, scope = self.sheet, self.candidate.scope
        application = programs.application_of(self.candidate)
        if not application and clients.listens(self.cluster.reach):
            return  # The node starts its server in a way that we cannot follow.
        held = self.global_of(scope) if scope.is_class else None
        if not application or scope.is_class and not held:
            return sheet.node.append("app=" + fill_in("the application that answers the peers"))
        if held and f"node = {sheet.name_of(held)}" not in sheet.start:
            add = sheet.add_before_start if "node = None" in sheet.start else sheet.start.append
            add(f"{sheet.name_of(held)} = {subject}")
        sheet.node += [sheet.guess("network", "this answers the peers", True),
                       f"app={sheet.name_of(application)}"]

    def whole(self, program: Scope | Variable) -> Sheet:
        """Runs the service as it is deployed: by its main program, or as an application."""
        sheet = self.sheet
        module = programs.home_of(program)
        self.arguments.called += programs.hooks_of(module)
        if isinstance(program, Variable):
            sheet.node += [sheet.guess("start", "the application starts the election", True),
                           f"app={sheet.name_of(program)}"]
        else:
            self.arguments.called.append(program)
            self.cluster.port = programs.fixed_port(program) or self.cluster.port
            command_line.write(sheet, self.cluster, program, self.launches)
            sheet.node += [sheet.guess("start", f"each node runs {place_of(program)}", True),
                           f"run={sheet.name_of(program)}" if program.is_function else
                           f"run=lambda: sim.run_main({sheet.name_of(module)})"]
        view = View(self.arguments, *self.locate())
        view.write(*self.leads(view), self.has_full_view)
        return self.finish(True, [])

    def script(self) -> Sheet:
        """Runs a module that has its loop at the top level."""
        sheet, module = self.sheet, self.candidate.module
        sheet.aliases[module] = subject = f"sys.modules.get({quoted(module.dotted)})"
        self.arguments.called.append(module)
        command_line.write(sheet, self.cluster, module)
        sheet.node.append(f"run=lambda: importlib.import_module({quoted(module.dotted)})")
        view, leads = View(self.arguments, subject, ""), ""
        for one in view.readings[:1]:
            view.guard = f"hasattr({subject}, {quoted(re.split(r'[.([]', one.path)[1])})"
            leads = view.test(one)
        view.write(leads, False, self.has_full_view)
        return self.finish(True, [])

    def import_once(self) -> None:
        sheet = self.sheet
        if self.has_one_import and "this_host" not in str(sheet.early) and any(
                re.search(REGISTERS, one.loaded_text()) for one in sheet.modules()):
            sheet.main += [sheet.guess("peers", "the election uses no id that an import has drawn"),
                           "one_import=True"]

    def finish(self, may_exit: bool, waits_ms: list[int]) -> Sheet:
        candidate, sheet, reach = self.candidate, self.sheet, self.reach()
        # The rest of a large service has variables and times that do not concern the election.
        close = {*candidate.reach.scopes, *Reach(self.arguments.called, depth=1).scopes}
        near = Reach([one for one in reach.scopes if one in close], depth=0)
        nodes = [*near.nodes(), *self.arguments.copied]
        if candidate.store == "keys":
            made, sheet.start = sheet.start, []
            standins.replace_foreign(sheet, near, self.arguments.replaced)
            sheet.start += made
            if not re.search(r"\bstore\.|a client like", "".join(sheet.start)):
                caller = next((f"{ast.unparse(one.func)} ({place_of(scope_of(one), one)})"
                               for one in candidate.claims), "your client")
                sheet.start.append(fill_in(f"code that lets {caller} call store.get and so on"))
        if candidate.store == "kubernetes" and (
                self.rank > 1 or candidate.has_unknown_client or clients.needs_api_server(near)):
            sheet.package = "sim.apiserver"
        if candidate.store:
            stores.write_store(sheet, candidate)
            options = [one for one in trail(*candidate.claims, with_parts=True)
                       if isinstance(one, ast.keyword)]
            stores.write_tick(sheet, [*stores.durations([*nodes, *options]),
                                      *((one, False) for one in waits_ms)], self.rank > 0)
            if may_exit or near.calls("_?exit"):
                sheet.main += [sheet.guess("start", "the service is restarted if it exits"),
                               "may_exit=True"]
        work.propose(sheet, candidate, reach)
        at_import = Reach(sheet.modules(), depth=2, is_direct=True)
        sheet.imports_late = candidate.store != "sql" and bool(
            clients.listens(at_import) or at_import.calls("ping|script_load"))
        inputs.Environment(sheet, self.cluster, nodes).write(self.launches)
        self.import_once()
        if self.cluster.has_network and (addresses := self.cluster.addresses()):
            sheet.main += [sheet.guess("network", "the nodes listen here", True), addresses]
        if self.cluster.size:
            sheet.main += [sheet.guess("peers", "the project lists this many nodes"),
                           f'usual={{"servers": {self.cluster.size}}}']
        return sheet


def plans(candidate: Candidate, factory: Scope | None) -> list[Plan]:
    """Returns the ways to run a candidate, the likeliest first."""
    def direct(runs: Candidate, starter: Scope | None) -> Plan:
        return lambda details: Draft(candidate, details, runs.own * (runs is not candidate)).direct(
            runs, starter, factory if runs is candidate else None)

    def whole(program: Scope | Variable, launches: Sequence[Launch] = ()) -> Plan:
        home = programs.home_of(program)
        around = [program, home] if isinstance(program, Scope) else [home]
        return lambda details: Draft(candidate, details, around, launches).whole(program)

    if candidate.is_script:
        return [lambda details: Draft(candidate, details, []).script()]
    if outer := candidate.outer:
        program = outer.entry or outer.scope.main_block
        if program and not program.is_method and not any(map(is_required, program.parameters)):
            return [whole(program)]
        if outer.starters:
            return [direct(outer, outer.starters[0])]
    acquire = programs.acquire_of(candidate) if candidate.store else None
    starters = [one for one in candidate.starters if one.name != "main" or one.is_method]
    if acquire and not candidate.entry:  # A lock's `with` would take it only once.
        starters = [one for one in starters if not one.name.endswith("enter__") or acquire not in
                    Reach([one], candidate.scope, depth=1, is_direct=True).scopes]
    # Such a function starts the renewals after a win, and leaves further attempts to its caller.
    if acquire and starters[:1] == [acquire] and not candidate.entry and (
            names.fits(acquire.name, *names.ACQUIRE) if acquire.results() else
            acquire.name in ("acquire", "lock")):
        starters = []
    if acquire and not starters and names.fits(acquire.name, *names.RUN[:4]) and (
            not names.fits(acquire.name, *names.ACQUIRE, "aenter|enter")):
        starters = [acquire]  # A service calls its `start` only once.
    found = [direct(candidate, starters[0] if starters else None)]
    # The draft's own loop would hide a service that never tries again, so no trial may choose it.
    invented = found[0] if acquire and not (starters or candidate.is_named) else None
    if acquire and not candidate.entry and (
            not candidate.starters or acquire not in candidate.runs(*starters[:1]).scopes) and (
                driver := programs.driver_of(candidate, acquire)):
        found.insert(0, direct(driver, driver.starters[0]))
    if starters and not candidate.entry and (
            outer := programs.restarter_of(candidate, starters[0])):
        found[:0] = [direct(outer, one) for one in outer.starters[:1]]
    if not (candidate.store or candidate.entry) and (owner := programs.owner_of(candidate)):
        found.insert(0, direct(owner, owner.starters[0]))
    if factory or candidate.entry and candidate.entry.name != "main":
        return found
    services = programs.services_of(candidate)
    first = [one for one in services if not is_example(programs.home_of(one)) and (
        not candidate.store or not starters or programs.home_of(one) is candidate.scope)
        and not (candidate.store and (len(found) > 1 or isinstance(one, Variable)))]
    # A draft that leaves out the leader's work, or the only way to stop, cannot see their bugs.
    first += [one for one in services if one not in first and (
        work.needs(candidate, one, starters[:1]) or has_only_stop(candidate, one, starters[:1]))]
    if len(found) > 1 or any(isinstance(one, Scope) and acquire in Reach([one]).scopes
                             for one in first):
        found = [one for one in found if one is not invented]
    found = [*map(whole, first), *found, *(whole(one) for one in services if one not in first)]
    for one in services[:1] if not candidate.store else ():
        if launches := launches_of(programs.home_of(one)):
            # The project's own commands need no guess, but a search of many nodes is slow.
            found.insert(len(launches) > 3 or one not in first, whole(one, launches))
    return found


def has_only_stop(candidate: Candidate, program: Scope | Variable, starters: list[Scope]) -> bool:
    """Says whether a main program handles signals for an election that has no method to stop."""
    return bool(candidate.store and isinstance(program, Scope)
                and candidate.runs(program).handles_signals()
                and not candidate.runs(*starters).handles_signals()
                and not names.ranked(candidate.functions, names.STOP))


def drafts(candidate: Candidate, factory: Scope | None) -> list[dict[str, str]]:
    ways = plans(candidate, factory)
    # Each approach comes before any second form of peers. A plain view cannot fail the trial.
    kinds = [(Details(0), ways), (Details(0, has_one_import=True), ways[:1]),
             (Details(0, has_full_view=False), ways[:1]), (Details(1), ways), (Details(2), ways)]
    kinds.insert(1 if candidate.store else 4, (Details(0, has_plain_values=True), ways[:1]))
    answers = [plan(details).answer() for details, some in kinds for plan in some]
    distinct = {one["text"]: one for one in answers}
    # A main program that takes nothing from its host would make the same peer each time.
    is_peer = not candidate.store and "gethostname" not in candidate.reach.text
    order = sorted(distinct, key=lambda text: (
        text.count("sim.fill_in") + 3 * (is_peer and not re.search(
            r"host\.(?!nodes\))", text))))
    found = [distinct[one] for one in order]
    # The election may never touch the other parts of a service.
    hopeful = {name: one.replace('sim.fill_in("a value for ', 'sim.Unused("')
               for name, one in found[0].items()}
    if hopeful != found[0] and "sim.fill_in" not in hopeful["text"]:
        found.insert(1, hopeful)
    return found[:VARIANTS_MAX]
