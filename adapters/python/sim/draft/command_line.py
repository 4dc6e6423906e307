"""Writes the command line of a node, for argparse, click or plain `sys.argv`."""
import ast
import re
from collections.abc import Iterator, Sequence

from . import names
from .cluster import Cluster, by_node
from .deployment import Launch
from .flow import constant, option_name, outside_name, type_of
from .inputs import SWITCH, add_own, made_up, role_of
from .project import module_of
from .reach import Reach
from .scopes import Scope, argument, around, last_name, parent_of
from .sheet import Sheet, call_text, fill_in, quoted


def option_words(call: ast.Call, cluster: Cluster) -> list[str]:
    name, flag = option_name(call), max((str(constant(one)) for one in call.args),
                                        key=lambda one: (one.startswith("-"), len(one)))
    count, action, default, is_needed = (constant(argument(call, None, word))
                                         for word in ("nargs", "action", "default", "required"))
    head = [quoted(flag)] * flag.startswith("-")
    if action == "store_true":
        return head * names.fits(name, SWITCH)
    if last_name(argument(call, None, "type")) == "int" and names.fits(name, names.OWN_ID):
        cluster.number_ids()
    is_repeated = action == "append" or constant(argument(call, None, "multiple"))
    if is_repeated and cluster.is_list(plural := re.sub("(?<=ss)$", "e", name).rstrip("s") + "s"):
        return [f'*(f"{flag}={{one}}" for one in {cluster.peers(plural, "words", default)})']
    is_list = count in ("*", "+") and cluster.is_list(name)
    if value := cluster.value(name, "words" if is_list else "str", default):
        return [", ".join([*head, "*" * is_list + value])]
    if not is_needed and (head or count in ("?", "*")):
        return []
    return [", ".join([*head, word_for(name)])]


def word_for(name: str) -> str:
    value = made_up(name)
    return quoted(value) if value else fill_in(f"the argument {name}".strip())


def declared_words(options: list[ast.Call], cluster: Cluster) -> list[str]:
    # The id decides how the peers are numbered, wherever it is declared.
    words = {one: option_words(one, cluster) for one in sorted(
        options, key=lambda one: not names.fits(option_name(one), names.OWN_ID))}
    if cluster.rank == 1 and cluster.has_listed:  # The list may have our address.
        words.update({one: [] for one in options if str(constant(one.args[0])).startswith("-")
                      and not argument(one, None, "required|default|action") and names.fits(
                          option_name(one), names.OWN_ADDRESS, names.OWN_HOST, names.OWN_PORT)})
    return [word for one in options for word in words[one]]


def places_in(reach: Reach) -> Iterator[tuple[int, str, ast.AST]]:
    """Yields each position in `sys.argv`, the code's name for it, and the code that reads it."""
    for node in reach.nodes():
        if not isinstance(node, (ast.Name, ast.Attribute)) or outside_name(node) != "sys.argv":
            continue
        user, at = parent_of(node), 0
        if isinstance(user, ast.Subscript):
            node, at = user, constant(getattr(user.slice, "lower", user.slice))
        if isinstance(at, int):
            yield at, role_of(node) or "peers" * is_rest(node), node


def is_rest(node: ast.AST) -> bool:
    return isinstance(getattr(node, "slice", None), ast.Slice)


def plain_words(reach: Reach, cluster: Cluster) -> list[str]:
    places: dict[int, str] = {}
    for at, name, node in sorted(places_in(reach), key=lambda one: (one[0], not one[1])):
        if at < 1 or at in places:
            continue
        if "int" in map(last_name, around(node)) and names.fits(name, r"\w*id"):
            cluster.number_ids()
        value = cluster.value(name, "words" if is_rest(node) else "str", None)
        places[at] = "*" * is_rest(node) + (value or word_for(name))
    return [places.get(at + 1, '"unused"') for at in range(max(places, default=0))]


def write(sheet: Sheet, cluster: Cluster, program: Scope, launches: Sequence[Launch] = ()) -> None:
    module = module_of(program)
    early = Reach(module.loaded("argv|argparse"), depth=2, is_direct=True)
    reach = Reach([*Reach([program], depth=3).scopes, *early.scopes], depth=0)
    options = [one for one in reach.calls("add_argument|option|argument") if one.args and (
        last_name(one) == "add_argument" or str(type_of(one.func)).startswith("click"))]
    words = declared_words(options, cluster) if options else plain_words(reach, cluster)
    if launches and all(one.words is not None for one in launches):
        words = ["*" + by_node([one.words for one in launches])] * bool(words or launches[-1].words)
    if words:
        line = call_text("sys.argv[:] = ", [quoted(module.path.name), *words], "[]")
        add_own(sheet, [line], bool(re.search(r"\bargv\b|parse_args", early.text)))
