"""Writes `leads` and `view`. Where the code keeps no flag, the adapter watches its functions."""
import ast
import re

from . import clients, leadership, logs, names
from .arguments import Arguments, Unknown
from .candidates import Candidate
from .flow import fields_of, type_of
from .leadership import Reading
from .reach import SPAWNS, Reach, has_loop, is_awaited
from .scopes import Scope, Variable, argument, last_name, scope_of
from .sheet import call_text, fill_in

EMPTY = {"role": '"follower"', "term": "0", "voted_for": "None", "log": "[]", "commit": "0"}


class View:
    """`subject` is the adapter's expression for the node. It is valid once `guard` is true."""

    def __init__(self, arguments: Arguments, subject: str, guard: str) -> None:
        self.arguments, self.subject, self.guard = arguments, subject, guard
        self.sheet, self.candidate = arguments.sheet, arguments.candidate
        self.readings = leadership.readings(self.candidate.scope)

    def read(self, reading: Reading, path: str = "") -> str:
        owner = self.sheet.name_of(reading.home) if reading.home else self.subject
        return owner + (path or reading.path)

    def has_role(self, reading: Reading, value: ast.expr) -> str:
        text = ast.unparse(value)
        try:
            text = self.subject + text[4:] if text.startswith("self.") else (
                self.arguments.copy(value))
        except Unknown:
            text = fill_in(f"the value {text}")
        return f"{self.read(reading)} == {text}"

    def has_class(self, reading: Reading, name: str) -> str:
        return f'type({self.read(reading)}).__name__ == "{name}"'

    def stands(self) -> str:
        """Returns the test for whether the node is a candidate, or else ""."""
        for one in self.readings:
            if one.candidate:
                return self.has_role(one, one.candidate)
            if one.state_class and (
                    kind := leadership.state_classes(self.candidate.scope).get("candidate")):
                return self.has_class(one, kind.name)
        return ""

    def test(self, reading: Reading) -> str:
        if reading.leader:
            return self.has_role(reading, reading.leader)
        if reading.state_class:
            return self.has_class(reading, reading.state_class)
        return self.read(reading) + f" == {self.read(reading, reading.own_id)}" * bool(
            reading.own_id)

    def by_driver(self, driver: Candidate, starter: Scope) -> str:
        """The caller of a lock knows best whether it acts: by its flag, or by the winner's task."""
        for reading in leadership.readings(driver.scope):
            if reading.is_own and isinstance(reading.source, Variable):
                return self.test(reading)
        reach = Reach([starter], driver.scope, is_direct=True)
        for field in fields_of(driver.scope).values() if driver.scope.is_class else ():
            values = [one for value in field.values for one in getattr(value, "values", [value])
                      if scope_of(one) in reach.scopes]
            if any(re.fullmatch(SPAWNS, last_name(one)) for one in values) and any(
                    ast.unparse(one) == "None" for one in values) and reach.loops():
                return f"{self.subject}.{leadership.attribute(field)} is not None"
        return ""

    def by_arguments(self) -> str:
        """Uses the callbacks that the adapter has passed."""
        passed = self.arguments.callbacks
        return "leading" * ("put" in passed or {"set", "clear"} <= passed)

    def by_callbacks(self) -> str:
        """Uses those, or else the callbacks that the adapter can register."""
        if self.by_arguments():
            return "leading"
        functions, reach = self.candidate.functions, self.candidate.reach
        hooks = {name: f"{self.subject}.{name}(" for name, one in functions.items()
                 if len(one.parameters) == 1 and names.fits(one.parameters[0].name, names.CALLBACK,
                                                            "fn|func|cb|handler|listener")}
        if register := names.best(functions, ["on|add_listener|subscribe|register_callback"]):
            hooks.update({event: f'{self.subject}.{register.name}("{event}", ' for event in
                          re.findall(r"(?:emit|fire|notify|trigger)\w*\('(\w+)'", reach.text)})
        lost = [name for name in hooks if names.fits(name, names.LOST)]
        gained = [name for name in hooks if names.fits(name, names.GAINED) and name not in lost]
        if self.guard or not (lost and gained):
            return ""
        flag = self.sheet.flag() + "." + "a" * any(map(is_awaited, reach.calls("cb|callback|fn")))
        self.sheet.start += [f"{hooks[gained[0]]}{flag}set)",
                             *(f"{hooks[one]}{flag}clear)" for one in lost)]
        return "leading"

    def watch(self, verb: str, function: Scope) -> None:
        flag = self.sheet.flag()
        at = self.sheet.start.index(f"{flag} = sim.Flag()") + 1
        owner, name = self.sheet.name_of(function.owner), leadership.attribute(function)
        self.sheet.start.insert(at, f'{flag}.{verb}({owner}, "{name}")')

    def by_hooks(self, reach: Reach, pattern: str = "_*(on|become|handle)_") -> str:
        """Watches the functions that the code calls when it wins and when it loses."""
        known = {one.name: one for one in reach.scopes if one.parent is one.owner
                 and re.match(pattern, one.name)}
        for call in reach.calls("Config"):
            for position, name in (4, "onstarted_leading"), (5, "onstopped_leading"):
                hook = type_of(argument(call, position, name) or call)
                if isinstance(hook, Scope) and hook.parent is hook.owner:
                    known[name] = hook
        lost = names.ranked(known, [names.LOST])
        gained = [one for one in names.ranked(known, [names.GAINED]) if one not in lost]
        if not (self.candidate.store and gained and (lost or "onstarted_leading" in known)):
            return ""
        for function in gained[0], *lost:
            self.watch("cleared_by" if function in lost else "set_by", function)
        return "leading"

    def by_frames(self, reach: Reach) -> str:
        """Reads the flag in a loop's variable."""
        for loop in reach.scopes:
            if loop.is_function and loop.parent is loop.owner and has_loop(loop) and (
                    flag := names.best(loop.variables, [*names.LEADS, *names.HOLDS[1:]])):
                return f'sim.variables_of({self.sheet.name_of(loop)}).get("{flag.name}")'
        return ""

    def by_results(self, reach: Reach) -> str:
        known = {one.name: one for one in reach.scopes
                 if one.is_function and one.parent is one.owner and not has_loop(one)}
        answering = {name: one for name, one in known.items()
                     if one.results() and clients.may_wait(one)}
        if not self.candidate.store or not names.best(answering, [*names.ACQUIRE, *names.ASKS]):
            return ""
        for patterns in names.ACQUIRE, names.RENEW, names.ASKS:
            if function := names.best(answering, patterns):
                self.watch("follows", answering.pop(function.name))
        if release := names.best(known, names.RELEASE):
            self.watch("cleared_by", release)
        return "leading"

    def or_heard(self, test: str, heard: str) -> str:
        """A service may rely on its flag or its callbacks, so neither may be true at two nodes."""
        if not heard:
            return test
        return f"({test} or {heard})" if self.guard else f"{test} or {heard}"

    def leads(self, reach: Reach, rank: int) -> tuple[str, bool]:
        """Returns the test, and whether it is the one that the service itself makes."""
        if self.readings:
            reading = self.readings[min(rank, len(self.readings) - 1)]
            # Such a test ends by itself, although the leader's work may go on.
            expires = isinstance(reading.source, Scope) and Reach([reading.source]).library_calls(
                r"time\.|datetime.*now$")
            # With terms, a callback may rightly come after the node has taken a later term.
            heard = "" if self.candidate.term and not self.candidate.store else (
                self.by_callbacks() or self.by_hooks(reach, "on_"))
            return self.or_heard(self.test(reading), heard), not (expires or heard) and bool(
                reading.leader or reading.state_class
                or names.fits(reading.source.name, *names.LEADS))
        return (self.by_callbacks() or self.by_hooks(reach) or self.by_frames(reach)
                or self.by_results(reach)), False

    def write(self, leads: str, is_own: bool, is_full: bool) -> None:
        sheet = self.sheet
        leads = leads or fill_in("whether the node acts as the leader now")
        sheet.node.append(sheet.guess("view", "the node acts as leader while this holds", is_own))
        if self.candidate.store or not self.candidate.term:
            guard = f"{self.guard} and " if self.guard and self.subject in leads else ""
            return sheet.node.append(f"leads=lambda: {guard}{leads}")
        standing = f'"candidate" if {stands}\nelse ' if (stands := self.stands()) else ""
        shown = {"role": f'"leader" if {leads}\nelse {standing}"follower"',
                 "term": self.read(self.candidate.term)}
        if is_full:
            shown |= self.vote() | logs.members(self.candidate, self.read)
        if "log" in shown:
            sheet.node.append(sheet.guess("view", "`log` and `commit` count from the first entry"))
            logs.add_client(sheet, self.candidate, self.subject,
                            f"{self.guard} and " * bool(self.guard) + leads)
        elif logs.has_log(self.candidate):
            sheet.node.append(sheet.guess(
                "view", 'the log is not checked; to check it, add "log" and "commit"'))
        empty = ", ".join(f'"{name}": {EMPTY[name]}' for name in shown)
        sheet.node.append(
            call_text("view=lambda: ", [f'"{name}": {one}' for name, one in shown.items()], "{}")
            + f" if {self.guard} else {{{empty}}}" * bool(self.guard))

    def vote(self) -> dict[str, str]:
        cluster = self.arguments.cluster
        vote = leadership.member(self.candidate.scope, names.VOTE[:1])
        if not vote or re.search(r"self\.\w*id(: \w+)? = .*uuid", cluster.text) or any(
                last_name(one) in ("dict", "set") or isinstance(one, ast.Dict)
                for one in getattr(vote.source, "values", ())):
            return {}
        return {"voted_for": call_text(
            "sim.node_name", [self.read(vote), *[cluster.ids()] * bool(cluster.id)])}
