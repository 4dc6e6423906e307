"""Writes the environment that a node needs."""
import ast
import dataclasses
import re
from collections.abc import Iterable, Sequence
from typing import Any

from . import names
from .arguments import seconds_for, usual_value
from .cluster import Cluster, by_node
from .deployment import SECRET, Launch
from .flow import base_names, constant, lineage, meaning, parameters_of, trail, type_of
from .project import module_of
from .reach import Reach, holder_of, text_of
from .scopes import (Scope, Variable, argument, around, is_required, last_name, parent_of, scope_of)
from .sheet import Sheet, fill_in, quoted

SWITCH = (r"(\w+_)?((use|enable)_(redis|ha|leader\w*)|"
          r"(leader\w*|election|ha|redis|cluster)_enabled?|leader_elect(ion)?)")


@dataclasses.dataclass
class Input:
    """Is a variable of the environment. `field` is the name that the code gives its value."""

    name: str
    field: str
    scope: Scope
    default: Any
    is_required: bool
    has_fallback: bool = False
    kind: str = ""


def setting(field: Variable) -> Input | None:
    """Describes a field of pydantic's settings."""
    owner = field.scope
    if not (owner.is_class and field in owner.parameters and "BaseSettings" in base_names(owner)):
        return None
    text = "\n".join(text_of(one) for base in lineage(owner) for one in base.walk() if one.is_class)
    prefix = re.search(r"env_prefix\W+?'(\w*)'", text)
    alias = isinstance(field.default, ast.Call) and constant(
        argument(field.default, None, "env|(validation_)?alias"))
    name = alias if isinstance(alias, str) else (prefix[1] if prefix else "") + field.name
    is_exact = re.search(r"case_sensitive\W+True", text)
    return Input(name if is_exact else name.upper(), field.name, owner, constant(field.default),
                 is_required(field), field.default is not None, field.kind)


def input_at(node: ast.AST) -> Input | None:
    if isinstance(node, ast.Attribute) and isinstance(field := meaning(node), Variable):
        return setting(field)
    key = default = None
    if isinstance(node, ast.Subscript) and isinstance(node.ctx, ast.Load):
        key = node.slice if last_name(node.value) == "environ" else None
    elif isinstance(node, ast.Call) and node.args and (
            "env" in last_name(node).lower() or last_name(node) == "get"
            and last_name(getattr(node.func, "value", None)) == "environ"):
        key, default = node.args[0], argument(node, 1, "default")
    name = constant(key) if isinstance(key, ast.Constant) or last_name(key).isupper() else None
    if not isinstance(name, str) or not name.isidentifier():
        return None
    user = parent_of(node)
    needs_text = isinstance(user, ast.Attribute) or last_name(user) in ("int", "float")
    return Input(name, role_of(node), scope_of(node), constant(default),
                 isinstance(node, ast.Subscript) or needs_text and not default,
                 bool(default) or isinstance(user, ast.BoolOp), last_name(user))


def role_of(node: ast.AST) -> str:
    """Returns the name of the variable or the parameter that gets a value."""
    for one in (node, *around(node)):
        parent = parent_of(one)
        if isinstance(one, ast.keyword):
            return one.arg or ""
        if isinstance(parent, ast.Call) and one in parent.args and isinstance(
                kind := type_of(parent.func), Scope) and (kind.is_class or not holder_of(parent)):
            return "".join(each.name for each, value in zip(parameters_of(kind), parent.args)
                           if value is one)
        if isinstance(one, ast.expr) and (holder := holder_of(one)):
            return holder.name
    return ""


def made_up(name: str) -> str | None:
    if seconds := seconds_for(name):
        return str(seconds * (1000 if names.fits(name, names.MILLISECONDS) else 1))
    return None if (value := usual_value(name)) is None else str(value)


class Environment:
    def __init__(self, sheet: Sheet, cluster: Cluster, nodes: Iterable[ast.AST]) -> None:
        self.sheet, self.cluster = sheet, cluster
        self.nodes = list(trail(*nodes, with_parts=True))
        modules = dict.fromkeys(one for module in sheet.modules()
                                for one in [module, *module.loaded("environ|getenv|BaseSettings")])
        self.at_import = Reach([one for module in modules for one in module.walk()
                                if one is module or one.is_class], depth=3, is_direct=True)

    def value(self, one: Input, is_used: bool) -> str:
        if self.sheet.package == "sim.apiserver" and one.name.startswith("KUBERNETES_SERVICE_"):
            return ""  # The store sets these, as for a pod.
        example = module_of(one.scope).project.example_of(one.name)
        if example:  # An adapter gets committed, so it must not copy a password.
            example = None if re.search(SECRET, one.name) else re.sub("://[^/]*@", "://", example)
        is_other = re.search(names.OTHER_SERVICES, one.name.lower())
        makes_own = self.sheet.store and one.has_fallback and not one.default
        if is_used and not (is_other or makes_own or one.name == "HOSTNAME"):
            for name in one.name, one.field * (one.field != "name"):
                if one.kind == "int" and names.fits(name, names.OWN_ID):
                    self.cluster.number_ids()
                if text := self.cluster.value(name, "str", one.default or example):
                    return text
        is_on = str(one.default).lower() in ("true", "1")
        if is_used and names.fits(one.name, SWITCH) and not is_on:
            return '"1"' if one.default == "0" else '"true"'
        is_wanted = names.fits(one.name, r"\w*redis\w*_(url|host)") or (
            not one.has_fallback and names.fits(one.name, r"\w*namespace", names.KEY))
        if not (one.is_required or is_used and is_wanted and not one.default):
            return ""
        is_redis = "redis" in one.name.lower()
        is_used = is_used and not is_other
        guess = (is_used or is_redis) and (made_up(one.name) or made_up(one.field))
        if value := guess if is_redis and guess else example or guess:
            return quoted(value)
        if is_used:
            return fill_in(f"a text for {one.name}")
        return '"1"' if one.kind in ("int", "float", "bool") else '"unused"'

    def write(self, launches: Sequence[Launch]) -> None:
        used = {one.name: one for one in filter(None, map(input_at, reversed(self.nodes)))}
        early = [*map(input_at, (one for one in self.at_import.nodes()
                                 if isinstance(one, (ast.Call, ast.Subscript)))),
                 *(setting(one) for scope in self.at_import.scopes for one in scope.parameters)]
        imported = {one.name: one for one in early if one}
        order = sorted((imported | used).values(),
                       key=lambda one: (not names.fits(one.name, names.OWN_ID), one.name))
        values = {one.name: self.value(one, one.name in used) for one in order}
        values.update({name: by_node([one.variables.get(name, "") for one in launches])
                       for name in values if any(name in one.variables for one in launches)})
        own = {name: one for name, one in values.items() if "host." in one}
        common = {name: one for name, one in values.items() if one and name not in own}
        if common:
            self.sheet.early += [self.sheet.guess("start", "your deployment has these variables"),
                                 *assignments(common)]
        if own:
            add_own(self.sheet, assignments(own), bool(own.keys() & imported.keys()))
        for module in self.sheet.modules()[:1]:
            if (name := module.project.django()) and module.loaded("from django"):
                self.sheet.libraries.add("django")
                self.sheet.early += [*assignments({"DJANGO_SETTINGS_MODULE": quoted(name)}),
                                     "django.setup()"]


def assignments(values: dict[str, str]) -> list[str]:
    return [f'os.environ["{name}"] = {one}' for name, one in values.items()]


def add_own(sheet: Sheet, lines: list[str], is_read_at_import: bool) -> None:
    lines = [sheet.guess("peers", "each node is started with these values", bool(sheet.store)),
             *lines]
    first = "host = sim.this_host()  # Each node imports your modules anew."
    if is_read_at_import:
        sheet.early += [first] * (first not in sheet.early) + lines
    else:
        sheet.start[:0] = lines
