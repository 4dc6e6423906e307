"""Answers `init python`: where the adapter belongs, the candidates, and the drafts of the first."""
import copy
import os
import sys
from pathlib import Path
from typing import Any

from . import adapter, candidates, clients, leadership, programs
from .candidates import Candidate
from .flow import class_of
from .project import ADAPTER, Project
from .scopes import Scope


def shown(path: Path, typed: str) -> str:
    return str(path) if os.path.isabs(typed) else os.path.relpath(path)


def resolved(chosen: Candidate, found: list[Candidate]) -> tuple[Candidate, Scope | None]:
    """A function may only make the node. Returns the node, and that function."""
    entry = chosen.entry
    if entry and (not entry.is_method or "method" in entry.decorators):
        if kind := next(filter(None, map(class_of, entry.results())), None):
            return Candidate(kind), entry
    if not leadership.readings(chosen.scope):
        for one in found:
            # Two backends reach the methods of their common base, but neither runs the other.
            reached = {each.owner for each in set(one.own) & set(chosen.reach.scopes)}
            if one.scope is not chosen.scope and (one.scope in reached or reached and (
                    one.scope in map(class_of, chosen.reach.calls()))):
                one.outer = chosen
                return one, None
    return chosen, None


def probe_of(node: Candidate, factory: Scope | None) -> str:
    """Returns a draft that runs an unknown client, so that a trial can read its first bytes."""
    has_peers = node.has_peers or node.term or node.receiver or clients.listens(node.reach) or (
        node.reach.library_calls(clients.NETWORK) and not node.reach.library_calls(clients.DIALS))
    if node.store != "keys" and (node.store or has_peers):
        return ""
    probe = copy.copy(node)
    # Any store takes the bytes, but a driver in C needs the stand-in that sim.postgres has.
    probe.use_store("postgres" if node.module.loaded(clients.MAY_USE_POSTGRES) else "redis")
    probe.is_probe = True
    texts = (one["text"] for one in adapter.drafts(probe, factory))
    return next((one for one in texts if "sim.fill_in" not in one), "")


def answer(typed: str, name: str, store: str) -> dict[str, Any]:
    path = Path(os.path.abspath(typed))
    if path.exists() and not path.is_dir() and path.suffix != ".py":
        sys.exit(f"{typed} is not a file *.py; accepted: the file or folder that has your election")
    try:
        path.stat()
        project = Project(path)
    except OSError as error:
        sys.exit(f"{typed} cannot be read: {error.strerror}")
    found, module = candidates.find(project, path), None if path.is_dir() else project.module(path)
    if path in project.errors or project.errors and not (found or module):
        broken = path if path in project.errors else next(iter(project.errors))
        sys.exit(f"{shown(broken, typed)} is not valid Python for {sys.executable}: "
                 f"{project.errors[broken]}")
    if not found and module:
        found = [Candidate(module)]
    if not found and not name and (own := project.top / ADAPTER).exists():
        return {"path": shown(own, typed), "candidates": [], "drafts": []}  # `init` only tries it.
    if not found and not name:
        sys.exit(f"no election was found in {typed}; name its file, or give its class or function "
                 "to --from")
    chosen = candidates.named(project, path, name) if name else found[0]
    if chosen is None:
        accepted = "".join(f"{one.name}, " for one in found)
        sys.exit(f"{typed} has nothing named {name}; accepted: {accepted}any class or function")
    node, factory = resolved(chosen, found) if name else (chosen, None)
    node.is_named = bool(name)
    for one in node, *found:
        if not one.store and programs.lacks_peers(one):
            one.store = "keys"
    if store:
        node.use_store(store)
    # `init` shows only the first few, so each shape comes before any second one of its kind.
    shapes = [one.shape() for one in found]
    listed = [found[at] for at in sorted(range(len(found)),
                                         key=lambda at: shapes[:at].count(shapes[at]))]
    return {"path": shown(node.module.root / ADAPTER, typed),
            "candidates": [
                {"name": one.name, "shape": (node if one is chosen else one).shape(),
                 "place": f"{shown(one.module.path, typed)}:"
                          f"{getattr((one.entry or one.scope).tree, 'lineno', 1)}"}
                for one in (chosen, *(one for one in listed if one.name != chosen.name))],
            "drafts": adapter.drafts(node, factory), "probe": probe_of(node, factory)}
