"""Shows a node's log in its view, and lets a client write to it.

A log that is read wrongly gives false findings, so a draft shows only a plain list.
"""
import ast
import re
from collections.abc import Callable

from . import leadership, names
from .candidates import Candidate
from .flow import constant
from .leadership import Reading
from .reach import Reach
from .scopes import Variable, is_required, last_name
from .sheet import Sheet, function_text, indented


def first_value(reading: Reading | None) -> ast.expr | None:
    source = reading and reading.source
    return next(filter(None, [source.default, *source.values]), None) if (
        isinstance(source, Variable)) else None


def has_log(candidate: Candidate) -> bool:
    return bool(leadership.member(candidate.scope, names.COMMIT) or re.search(
        "(?i)commit_?index|last_?log_?(index|term)", candidate.reach.text))


def members(candidate: Candidate, read: Callable[[Reading], str]) -> dict[str, str]:
    """Returns `log` and `commit`, both counted from the first real entry, or else nothing."""
    log, commit = (leadership.member(candidate.scope, one) for one in (names.LOG, names.COMMIT))
    text = candidate.reach.text
    entries, start = first_value(log), first_value(commit)
    if not (log and commit and entries and start) or re.search("(?i)snapshot|compact", text):
        return {}
    term = re.search(rf"\b{log.source.name}\[[^\n\]]*\](\.term\b(?!\()|\['term'\])", text)
    dummies = len(entries.elts) if isinstance(entries, ast.List) else None
    first = -1 if ast.unparse(start) == "-1" else constant(start)
    adds_dummy = re.search(rf"{log.source.name}\.append\(.*(\(|term=|'term': )(0|-1)\b", text)
    if not term or adds_dummy or (dummies, first) not in ((0, 0), (0, -1), (1, 0)):
        return {}
    return {"log": f'[{{"term": one{term[1]}}} for one in {read(log)}{"[1:]" * bool(dummies)}]',
            "commit": read(commit) + " + 1" * (first == -1)}


def add_client(sheet: Sheet, candidate: Candidate, subject: str, leads: str) -> None:
    """Without writes, all logs would be equal. The code must take any text as a command."""
    for function in names.ranked(candidate.functions, names.WRITE):
        wanted = list(filter(is_required, function.parameters))
        if function.is_async or len(wanted) != 1 or not re.fullmatch(
                "(command|cmd|data|value) (|str|Any|object)", f"{wanted[0].name} {wanted[0].kind}"):
            continue
        reach = Reach([function, *(one for one in candidate.reach.scopes
                                   if re.search("apply|commit|exec", one.name))])
        is_parsed = reach.calls("split|loads") or any(
            isinstance(one, (ast.Attribute, ast.Subscript))
            and last_name(one.value) in (wanted[0].name, "command", "cmd") for one in reach.nodes())
        if is_parsed or "asyncio" in reach.text:
            continue
        sheet.libraries.add("contextlib")
        body = [f'{subject}.{leadership.attribute(function)}("x")']
        # The code may raise if the node loses its role before the entry is committed.
        if any(isinstance(one, ast.Raise) for one in reach.nodes()):
            body = ["with contextlib.suppress(Exception):", *indented(body)]
        sheet.start += [function_text("write()", ["while True:", *indented([
            'sim.wait_for("write")', sheet.guess("start", "a client writes like this"),
            f"if {leads}:", *indented(body)])]),
            "threading.Thread(target=write, daemon=True).start()"]
        return
