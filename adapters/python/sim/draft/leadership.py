"""Finds the members from which a view can read the role, the term and the vote without waiting."""
import ast
import dataclasses
import functools
import re
from collections.abc import Iterator

from . import clients, names
from .flow import (class_of, constant, fields_of, functions_of, lineage, meaning, outside_name,
                   type_of)
from .project import module_of
from .reach import Reach
from .scopes import Scope, Variable, is_required, last_name


@dataclasses.dataclass
class Reading:
    """`path` leads from the node, or from the module `home`, to the member."""

    path: str
    source: Scope | Variable
    home: Scope | None = None
    is_own: bool = True
    # The member is a flag, unless one of these says what it is in a leader.
    leader: ast.expr | None = None
    own_id: str = ""
    state_class: str = ""
    candidate: ast.expr | None = None


def attribute(member: Scope | Variable) -> str:
    """Returns the name by which code outside the class reaches a member."""
    owner = member.scope if isinstance(member, Variable) else member.owner
    is_private = owner.is_class and re.fullmatch(r"__.*(?<!__)", member.name)
    return f"_{owner.name.lstrip('_')}{member.name}" if is_private else member.name


def is_getter(function: Scope) -> bool:
    return bool(function.results() or "property" in function.decorators) and not (
        function.is_async or any(map(is_required, function.parameters))
        or re.search(r"\.(route|get)\(", function.decorators) or clients.may_wait(function)
        or any(isinstance(one, ast.Attribute) and isinstance(one.ctx, ast.Store)
               or isinstance(one, ast.Global) and function.calls
               for one in Reach([function]).nodes()))


def nodes_of(scope: Scope) -> list[ast.AST]:
    inner = [*functions_of(scope).values(), scope.main_block]
    return scope.nodes + [node for top in inner if top for one in top.walk() for node in one.nodes]


@functools.cache
def holders(scope: Scope) -> list[tuple[Scope, str, Scope | None]]:
    """Returns where the state may lie: in the node, in its parts, or in modules that it writes."""
    found: list[tuple[Scope, str, Scope | None]] = [(scope, "", None)]
    for field in fields_of(scope).values():
        if (kind := class_of(field)) and kind is not scope and not any(
                isinstance(meaning(one), Scope) for one in field.values):
            found.append((kind, f".{attribute(field)}", None))
    for node in nodes_of(scope):
        if isinstance(node, ast.Global) and scope.is_class:
            found.append((scope.top, "", scope.top))
        elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
            owner = meaning(node.value)
            if isinstance(owner, Scope) and not owner.parent:
                found.append((owner, "", owner))
            elif isinstance(owner, Variable) and not owner.scope.parent and (
                    owner.scope is not scope and (kind := class_of(owner))):
                found.append((kind, f".{owner.name}", owner.scope))
    return list(dict.fromkeys(found))


def is_constant(field: Variable, scope: Scope) -> bool:
    """A class may have a constant such as LEADER, which names a role or a key."""
    return field.scope.is_class and field.name.isupper() and not any(
        isinstance(one, ast.Attribute) and isinstance(one.ctx, ast.Store) and one.attr == field.name
        for one in (*nodes_of(scope), *nodes_of(field.scope)))


def members(scope: Scope, patterns: list[str]) -> Iterator[Reading]:
    for holder, path, home in holders(scope):
        known: dict[str, Scope | Variable] = {**functions_of(holder)}
        known |= {name: one for name, one in fields_of(holder).items() if name not in known}
        for one in names.ranked(known, patterns):
            if isinstance(one, Variable):
                if is_constant(one, scope):
                    continue
                is_event = re.search(r"Event\(\)$", outside_name(one))
                tail = ".is_set()" if is_event else ""
            elif is_getter(one):
                tail = "" if "property" in one.decorators else "()"
            else:
                continue
            is_own = not path or bool(re.search("state|stor|meta", (path + holder.name).lower()))
            yield Reading(f"{path}.{attribute(one)}{tail}", one, home, is_own)
    for field in fields_of(scope).values():
        for table in (one for one in field.values[:1] if isinstance(one, ast.Dict)):
            entries = {str(key.value): Variable(str(key.value), scope, [value]) for key, value
                       in zip(table.keys, table.values) if isinstance(key, ast.Constant)}
            for entry in names.ranked(entries, patterns):
                yield Reading(f'.{attribute(field)}["{entry.name}"]', entry)


def member(scope: Scope, patterns: list[str]) -> Reading | None:
    return next(members(scope, patterns), None)


def partners(scope: Scope, reading: Reading) -> list[ast.expr]:
    """Returns what the code assigns to a member, or compares it with."""
    found = list(getattr(reading.source, "values", ()))
    name = names.plain(reading.source.name)
    for node in (one for holder, _, _ in holders(scope) for one in nodes_of(holder)):
        match node:
            case ast.Assign([left], right) | ast.Compare(left, _, [right]):
                found += [other for one, other in ((left, right), (right, left))
                          if names.plain(last_name(one)) == name]
            case ast.Call(_, [value, *_]) if re.search(f"{name}|transition|become",
                                                       names.plain(last_name(node))):
                found.append(value)
    return found


def role_value(values: list[ast.expr], pattern: str) -> ast.expr | None:
    return next((one for one in values if names.fits(
        str(one.value) if isinstance(one, ast.Constant) else last_name(one),
        rf"(\w*(state|role|status)_)?({pattern})(_state|_role)?")), None)


def roles(scope: Scope) -> Iterator[Reading]:
    for one in members(scope, names.ROLE):
        values = partners(scope, one)
        leader = role_value(values, f"{names.CHIEF}|l")
        if leader and not isinstance(leader, ast.Call) and not isinstance(meaning(leader), Scope):
            yield dataclasses.replace(one, leader=leader, candidate=role_value(values, "candidate"))
        elif names.fits(one.source.name, *names.ROLE[:2]) and all(
                constant(value) is None for value in values):
            kind = class_of(one.source) if isinstance(one.source, Variable) else None
            if state := state_classes(scope).get("leader"):
                if leader or role_value(values, "follower") or one.is_own and (
                        kind is None or set(lineage(kind)) & set(lineage(state))):
                    yield dataclasses.replace(one, state_class=state.name)


def state_classes(scope: Scope) -> dict[str, Scope]:
    """Returns the project's class for each role that has one."""
    return {role: one for role in ("leader", "candidate", "follower")
            for module in reversed(module_of(scope).project.mentioning(f"class {role.title()}"))
            for one in module.children.values()
            if one.is_class and names.fits(one.name, f"{role}(_state|_role)?")}


def is_flag(reading: Reading) -> bool:
    source = reading.source
    if isinstance(source, Scope):
        return last_name(source.tree.returns) == "bool"
    return reading.path.endswith(".is_set()") or any(
        getattr(one, "value", None) is False for one in [source.default, *source.values])


def known_leaders(scope: Scope) -> Iterator[Reading]:
    ids = list(members(scope, [names.OWN_ID, names.OWN_ADDRESS, names.OWN_PORT]))
    for one in members(scope, names.LEADER_ID):
        met = {last_name(value) for value in partners(scope, one)}
        own = next((own for own in ids if own.source.name in met and own.home is one.home), None)
        if own:
            yield dataclasses.replace(one, own_id=own.path)


def behind_coroutines(scope: Scope) -> Iterator[Reading]:
    """Finds the field that an async test of leadership returns."""
    for function in names.ranked(functions_of(scope), names.LEADS):
        for field in map(meaning, function.results()):
            if isinstance(field, Variable) and field.scope in lineage(scope) and not type_of(field):
                yield Reading(f".{attribute(field)}", field)


@functools.cache
def readings(scope: Scope) -> list[Reading]:
    """Returns the ways to tell whether a node leads. The service's own test comes first."""
    found = [*members(scope, names.LEADS), *behind_coroutines(scope), *roles(scope),
             *filter(is_flag, members(scope, names.HOLDS)), *known_leaders(scope),
             *members(scope, names.HOLDINGS)]
    return sorted(found, key=lambda one: not one.is_own)
