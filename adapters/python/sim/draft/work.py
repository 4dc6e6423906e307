"""Finds the leader's work: functions that run only under the flag, or in the callback for a win."""
import ast
import functools
import re

from . import clients, leadership, names, programs
from .candidates import Candidate
from .flow import meaning
from .project import module_of
from .reach import SPAWNS, Reach, is_example
from .scopes import Scope, Variable, around, last_name, parent_of, scope_of
from .sheet import Sheet, call_text

WON = r"on_?(started_leading|elected|promoted|(became|become)_leader|lead\w*_(acquired|gained))"
NO_WORK = [names.LOST, *names.STOP, *names.RELEASE, *names.RENEW, r"_*(log|print|debug)(_\w+)?"]


def implies(test: ast.expr, outcome: bool, flags: set[str]) -> bool:
    """Says whether the node leads if the test has this outcome."""
    match test:
        case ast.UnaryOp(ast.Not(), operand):
            return implies(operand, not outcome, flags)
        case ast.BoolOp(operator, parts) if isinstance(operator, ast.And) == outcome:
            return any(implies(one, outcome, flags) for one in parts)
        case ast.Call(ast.Attribute(event, "is_set")):
            return implies(event, outcome, flags)
    return outcome and last_name(test) in flags


def is_guarded(use: ast.AST, flags: set[str]) -> bool:
    for inner in use, *around(use):
        outer = parent_of(inner)
        for member in "body", "orelse":
            if not isinstance(block := getattr(outer, member, None), list) or inner not in block:
                continue
            if isinstance(outer, (ast.If, ast.While)) and implies(
                    outer.test, member == "body", flags):
                return True
            if any(isinstance(one, ast.If) and implies(one.test, False, flags)
                   and isinstance(one.body[-1], (ast.Return, ast.Continue, ast.Raise, ast.Break))
                   for one in block[:block.index(inner)]):
                return True
    return names.fits(scope_of(use).name, WON)


def is_statement(use: ast.AST) -> bool:
    """A function whose result the code uses is mostly a helper, which a standby may call too."""
    calls = [one for one in around(use) if isinstance(one, ast.Call)]
    return len(calls) == 1 and calls[0].func is use and isinstance(next(
        (one for one in around(calls[0]) if not isinstance(one, ast.Await)), None),
        ast.Expr) or any(
            re.fullmatch(f"{SPAWNS}|to_thread|run_in_executor", last_name(one)) for one in calls)


def is_plain_work(function: Scope, flags: set[str]) -> bool:
    """A function that tests the flag is itself a guard, and one that claims is the election."""
    reach = Reach([function])
    return function.parent is function.owner and bool(function.nodes) and not (
        names.fits(function.name, *NO_WORK) or function.decorators.replace("staticmethod", "")
        or clients.claims(reach) or flags & set(map(last_name, reach.nodes())))


@functools.cache
def callers(candidate: Candidate) -> dict[Scope, set[Scope]]:
    """Maps each function of the work to the functions that call it."""
    if candidate.term:  # Among peers, such functions are the election's own heartbeats.
        return {}
    flags = {one.source.name for one in leadership.readings(candidate.scope)
             if not (one.leader or one.own_id or one.state_class)}
    modules = programs.users_of(candidate, *sorted(flags), "def on")
    named = (meaning(node) for module in modules for scope in module.walk() for node in scope.nodes
             if isinstance(node, (ast.Name, ast.Attribute)) and isinstance(node.ctx, ast.Load)
             and not is_example(module) and is_statement(node)
             and is_guarded(node, flags))
    found = {one: [use for use, _ in programs.uses_of(one)] for one in dict.fromkeys(named)
             if isinstance(one, Scope) and one.is_function and is_plain_work(one, flags)}
    return {one: set(map(scope_of, uses)) for one, uses in found.items()
            if uses and all(is_guarded(use, flags) for use in uses)}


def functions(candidate: Candidate, reach: Reach) -> list[Scope]:
    """Returns the work that this code calls."""
    return [one for one, scopes in callers(candidate).items() if scopes & set(reach.scopes)]


def needs(candidate: Candidate, program: Scope | Variable, starters: list[Scope]) -> bool:
    """Says whether a main program or an application calls work that the election alone does not."""
    roots = [program] if isinstance(program, Scope) else programs.hooks_of(module_of(program.scope))
    return bool(set(functions(candidate, candidate.runs(*roots)))
                - set(functions(candidate, candidate.runs(*starters))))


def propose(sheet: Sheet, candidate: Candidate, reach: Reach) -> None:
    # A script is not imported yet when `start` returns, and a replaced function does not run.
    if not candidate.is_script and (found := [
            one for one in functions(candidate, reach)
            if f'"{leadership.attribute(one)}", ' not in "".join(sheet.start)]):
        listed = ", ".join(one.name for one in found)
        sheet.node += [sheet.guess("view", f"only a leader may run {listed}"),
                       call_text("work=", list(map(sheet.name_of, found)), "[]")]
