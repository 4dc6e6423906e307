"""Reads how a project's compose file starts each node.

Patterns stand in for a parser of YAML, which the user's Python may lack.
"""
import dataclasses
import re
import shlex
from collections.abc import Iterable, Sequence
from pathlib import Path

from .project import Module

SIZES = range(3, 8)
SECRET = r"(?i)secret|pass|token|key|://[^/]*@"
PORT = r"(?<![\w.-])[1-9]\d{3,4}(?![\w.])"


@dataclasses.dataclass
class Launch:
    """Says how the project starts one node."""

    words: list[str] | None
    variables: dict[str, str]
    host: str
    port: str = ""

    @property
    def text(self) -> str:
        return " ".join([*(self.words or ()), *self.variables.values()])


def are_distinct(values: Sequence[object]) -> bool:
    return len(set(values)) == len(values)


def words_in(command: str, main: Module) -> list[str] | None:
    """Returns the arguments, if the command runs this program and needs no shell for them."""
    name = re.escape(main.dotted.removesuffix(".__main__"))
    found = re.search(rf"(?:(?:python[\d.]*|run)(?: -u)? +(?:\S*/)?{re.escape(main.path.name)}|"
                      rf"-m +(?:\S*\.)?{name})(?![\w.])(.*?)(?: \d?>|[&#|`]|$)", command)
    if not found or re.search(rf"{SECRET}|[$<]|\.\.\.", found[1]):
        return None
    try:
        return shlex.split(found[1])
    except ValueError:
        return None


def public(variables: Iterable[tuple[str, str]]) -> dict[str, str]:
    """An adapter gets committed, so it must not copy a password."""
    return {name: re.sub(r"""^(["'])(.*)\1$""", r"\2", value) for name, value in variables
            if not re.search(rf"{SECRET}|\$", f"{name} {value}")}


def blocks_in(text: str) -> dict[str, str]:
    """Splits a mapping of YAML at its outermost keys."""
    first = re.search(r"(?m)^( *)[\w.-]+:", text)
    parts = re.split(rf"(?m)^{first[1]}([\w.-]+):", text) if first else []
    return dict(zip(parts[1::2], parts[2::2]))


def services_in(path: Path, main: Module) -> list[Launch]:
    """Returns the largest group of services whose names differ only at their ends."""
    text = re.sub(r"(?m)(^| )#.*", "", path.read_text(errors="replace"))
    groups: dict[str, list[Launch]] = {}
    for name, block in blocks_in(blocks_in(text).get("services", "")).items():
        parts = blocks_in(block)
        command = " ".join(re.sub(r'^\s*(\[|[>|]-?)|(?<=")\s*(,|\]\s*$)|\n *- ', " ",
                                  parts.get("command", "")).replace('"', "").split())
        entries = re.findall(r"""(?m)^[ -]*(["']?)(\w+)(?:=|: +)(.*?)\1 *$""",
                             parts.get("environment", ""))
        aliases = [parts[key].strip() for key in ("hostname", "container_name") if key in parts]
        groups.setdefault(re.sub(r"(\d+|[-_][a-z])$", "", name), []).append(Launch(
            words_in(f"python {main.path.name} " * command.startswith("-") + command, main),
            public(one[1:] for one in entries), max([name, *aliases], key=text.count)))
    found: list[Launch] = max(groups.values(), key=len, default=[])
    for one in found:
        ports = (re.search(rf"{re.escape(one.host)}:({PORT})", other.text) for other in found)
        one.port = next((port[1] for port in ports if port), "")
    return found


def launches_of(main: Module) -> list[Launch]:
    """Returns the smallest cluster for which the project has written down each node's start."""
    found = (services_in(one, main) for one in main.project.others(r".*compose.*\.ya?ml"))
    return min((some for some in found if len(some) in SIZES
                and are_distinct([one.text for one in some])), key=len, default=[])
