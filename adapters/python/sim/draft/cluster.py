"""Guesses the ids and addresses of the nodes, and the form in which the code lists its peers.

A form is a template such as "http://HOST:PORT". A template becomes an f-string, in which `#` is
replaced by the number of a node.
"""
import json
import re
from collections.abc import Sequence
from typing import Any

from . import clients, deployment, names
from .candidates import Candidate
from .flow import parameters_of
from .reach import Reach
from .scopes import Scope, is_required
from .sheet import call_text, quoted

ME = "host.number"
PAIR = "(HOST, PORT)"
SHORT = {"f\"n{host.number + 1}\"": "host.name", "f\"n{number + 1}\"": "host.nodes[number]",
         "f\"n{0 + 1}\"": "host.nodes[0]"}
LOCAL = r"localhost|127\.0\.0\.1"
EXAMPLE = re.compile(r"(?:([\w-]+)([=@:]))??(\w+://)?([\w.-]+):(\d{2,5})(/.*)?")
# The code shows a form by the way in which it uses a peer.
USES = [(rf"({LOCAL})(:\{{|:' \+|:%|', (int\()?\w*(port|peer))", "PORT"),
        (r"://[a-z][\w-]*\{", "ID"),
        (r"for .*(host|ip), \w*port\)? in ", PAIR),
        (r"(host|ip), \w*port\w*\)? = .*(split|partition)\(':'", "HOST:PORT"),
        (r"(host|ip), \w*port\)? = [\w.\[\]]+\n", PAIR),
        (r"(://|channel\(f')\{[\w.]+\}:|\((peer|node)\w*, [\w.]*(port|PORT)\)", "HOST"),
        (r"://(\{|' \+|%s)", "HOST:PORT"),
        (r"secure_channel\([\w.\[\]]+[,)]", "HOST:PORT"),
        (r"(requests|httpx|client|session)\.(get|post)|ServerProxy|urlopen", "http://HOST:PORT"),
        (r"(split|partition)\(':'", "HOST:PORT"), (r"sendto|connect", PAIR)]


def has_network(reach: Reach) -> bool:
    return bool(reach.library_calls(clients.NETWORK) or clients.listens(reach)) and (
        not reach.library_calls(clients.FOREIGN_NETWORK))


class Cluster:
    """`rank` chooses among the forms, where 0 is the likeliest. `around` runs the candidate."""

    def __init__(self, candidate: Candidate, rank: int, around: Sequence[Scope] = ()) -> None:
        reach, has_store = candidate.reach, bool(candidate.store)
        if around and not has_store:
            reach = Reach([*reach.scopes, *Reach(around, depth=5).scopes], depth=0)
        takes_transport = any(is_required(one) and names.fits(one.name, names.SEND, names.TRANSPORT)
                              for one in parameters_of(candidate.scope))
        if not (has_store or takes_transport or has_network(reach)):
            # The node may reach its transport in a way that we cannot follow.
            modules = candidate.module.loaded("socket|http|requests|asyncio|rpc")
            reach = Reach([*reach.scopes, *(one for home in modules for one in home.walk())],
                          depth=0)
        self.reach, self.text, self.rank, self.has_store = reach, reach.text, rank, has_store
        self.has_network = not has_store and has_network(reach)
        self.host, self.port, self.id = "n{# + 1}", "7000", ""
        self.size = 0  # The project's compose file has this many nodes.
        self.forms = ["ID"]
        self.has_listed = False  # Some input has got the peers.
        if self.has_network:
            self.forms = [*(form for sign, form in USES if re.search(sign, self.text)),
                          "HOST:PORT", "http://HOST:PORT", PAIR]
            if re.search("recvfrom|datagram_received|data_received|peername", self.text):
                self.host = "127.0.1.{# + 1}"  # The code may compare a sender with its peers.
            if self.forms[0] == "PORT":
                self.host, self.port = "127.0.0.1", "{7000 + #}"
        if not has_store and re.search(
                r"\bint\(.*(?i:_id|\bid)\b|_id [-+*%] \d|[*%] (self\.)?\w*_id\b", self.text):
            self.number_ids()

    def number_ids(self, first: int = 1) -> None:
        self.id = self.id or ("{# + 1}" if first else "{#}")

    def follow(self, launches: Sequence[deployment.Launch]) -> None:
        """Takes the nodes from the project's own commands. An id is a word that differs in each."""
        self.size, self.host = len(launches), column([one.host for one in launches])
        if all(one.port for one in launches):
            self.port = column([int(one.port) for one in launches])
        for words in zip(*(re.split("[ =]", one.text) for one in launches)):
            if deployment.are_distinct(words) and all(
                    re.fullmatch(r"\d{1,3}|[A-Za-z][\w-]*", one) for one in words):
                self.id = column([*map(int, words)] if all(map(str.isdigit, words)) else [*words])
                break

    def render(self, form: str, number: str, as_text: bool = False) -> str:
        if form == PAIR and not as_text:
            return f"({self.render('HOST', number)}, {self.render('PORT', number)})"
        address = "{host.address}" if number == ME else "{host.addresses[#]}"
        parts = {PAIR: address, "HOST:PORT": address, "HOST": self.host, "PORT": self.port,
                 "ID": self.id or "n{# + 1}"}
        text = re.sub("|".join(map(re.escape, parts)), lambda one: parts[one[0]], form)
        text = text.replace("#", number)
        if whole := re.fullmatch(r"\{([^{}]*)\}", text):
            return f"str({whole[1]})" if as_text and "address" not in text else whole[1]
        if "{" not in text:
            return text if text.isdigit() and not as_text else quoted(text)
        return SHORT.get(f'f"{text}"', f'f"{text}"')

    def form(self, name: str, kind: str, example: Any) -> str:
        if not self.has_network:
            return "ID"
        first = []
        rows = list(example.values()) if isinstance(example, dict) else example
        row = rows[0] if isinstance(rows, list) and rows else rows
        sample = row.split(",")[0] if isinstance(row, str) else str(row)
        if found := EXAMPLE.fullmatch(sample):
            first = [f"ID{found[2]}" * bool(found[1])
                     + f"{found[3] or ''}HOST:PORT{found[6] or ''}"]
        hints = {r"tuple\[str, int\]|\(.*, \d+\)": PAIR, r"ports|^\S+ \S* \d{4,5}$": "PORT",
                 r"_ids|(list|set)\[int\]": "PORT" if self.forms[0] == "PORT" else "ID",
                 "url": "http://HOST:PORT"}
        first += [form for sign, form in hints.items()
                  if re.search(sign, f"{name} {kind} {sample}".lower())]
        forms = list(dict.fromkeys([*first, *self.forms]))
        return forms[min(self.rank, len(forms) - 1)]

    def has_self(self, name: str) -> bool:
        """Says whether a list of nodes has the node itself."""
        if re.search(rf"(?i)len\([\w.]*{name}\) \+ 1|{name} \+ \[", self.text):
            return False
        if re.search(rf"{name}(\[|\.pop\()(self\.)?_?(my_|node_?)?(?i:id)[\])]", self.text) and (
                not re.search(r"for \(?(node_)?id\b", self.text)):
            return True
        skips_self = re.search(rf"(?i)for .* in [\w.]*{name}\b.*\s*if .*[!=]= (self\.|my|node_id)",
                               self.text)
        return bool(skips_self) or not names.fits(name, names.OTHERS)

    def each(self, item: str, name: str, brackets: str = "[]") -> str:
        has_self = self.has_self(name)
        ready = {"host.nodes[number]": ("host.peers", "host.nodes"),
                 "host.addresses[number]": ("host.peer_addresses", "host.addresses")}
        if item in ready:
            return f"{'list' if brackets == '[]' else 'set'}({ready[item][has_self]})"
        return (f"{brackets[0]}{item}\n    for number in range(len(host.nodes))"
                + f" if number != {ME}" * (not has_self) + brackets[1])

    def peers(self, name: str, kind: str, example: Any) -> str:
        self.has_listed = True
        if kind in ("str", "words"):
            return self.peers_as_text(name, kind, example)
        keys = dict.fromkeys(re.findall(r"\b(?:peer|node|member|info)\w*\['(\w+)'\]", self.text))
        entries = [f"{quoted(key)}: {value}" for key in keys
                   if (value := self.own(key, "", None, "number"))]
        item = (call_text("", entries, "{}") if entries else
                self.render(self.form(name, kind, example), "number"))
        if (isinstance(example, dict) or re.match(r"(?i)(optional\[)?(dict|mapping)", kind)
                or re.search(rf"{name}\.(items|keys|values)\(", self.text)):
            return self.each(f"{self.render('ID', 'number')}: {item}", name, "{}")
        return self.each(item, name, "{}" if re.match("(?i)(frozen)?set", kind) else "[]")

    def peers_as_text(self, name: str, kind: str, example: Any) -> str:
        """Writes the list as the code parses it."""
        words = self.each(self.render(self.form(name, "", example), "number", True), name)
        split = re.search(rf"(?i){name}\b[^\n:=]*?\.split\((?:'([,;| ]+)')?\)", self.text)
        separator = split[1] or " " if split else ","
        return words if kind == "words" else f"{quoted(separator)}.join({words})"

    def own(self, name: str, kind: str, example: Any, number: str = ME) -> str:
        """Returns the value of an input that describes one node, or else ""."""
        as_text = kind in ("str", "words")
        if names.fits(name, names.OWN_ID):
            if re.search(r"\bint\b", kind) or isinstance(example, int) or (
                    as_text and str(example).isdigit() and not self.has_store) or (
                    names.fits(name, r"\w*(index|rank|priority|number)")):
                self.number_ids(0 if names.fits(name, r"\w*(index|rank)") else 1)
            return self.render("ID", number, as_text)
        if self.has_store:
            return ""
        if names.fits(name, names.COUNT):
            self.number_ids(1 if "range(1, " in self.text else 0)
            return "str(len(host.nodes))" if as_text else "len(host.nodes)"
        if names.fits(name, names.OWN_ADDRESS, "url"):
            return self.render(self.form(name, kind, example), number, as_text)
        forms = {names.OWN_HOST: "HOST", names.OWN_PORT: "PORT"}
        return next((self.render(form, number, as_text) for pattern, form in forms.items()
                     if names.fits(name, pattern)), "")

    def is_list(self, name: str) -> bool:
        return not self.has_store and names.fits(name, names.OTHERS, names.EVERYONE) and (
            not names.fits(name, names.COUNT, r"\w*(allowed|max|min|read_?only|dead|failed)\w*",
                           names.OWN_ADDRESS, rf"({names.OTHER_SERVICES})\w*"))

    def value(self, name: str, kind: str, example: Any) -> str:
        if self.is_list(name):
            return self.peers(name, kind, example)
        return self.own(name, kind, example)

    def name_for(self, identity: str) -> str:
        """Returns the expression that turns the project's id of a node into ours."""
        return f"host.nodes[int({identity}){' - 1' * ('+' in self.id)}]" if self.id else identity

    def ids(self) -> str:
        return {"{#}": "range(len(host.nodes))", "{# + 1}": "range(1, len(host.nodes) + 1)"}.get(
            self.id) or self.id.removeprefix("{").removesuffix("[#]}")

    def id_for(self, name: str) -> str:
        return self.render("ID", f"host.nodes.index({name})") if self.id else name

    def addresses(self) -> str:
        """Returns the argument of sim.main, or "" if the usual addresses will do."""
        text = f"{self.host}:{self.port}".replace("#", "number")
        return "" if text == "n{number + 1}:7000" else f'addresses=lambda number: f"{text}"'


def by_node(values: Sequence[Any]) -> str:
    """Returns the expression for this node's value."""
    texts = [json.dumps(one) for one in values]
    return texts[0] if len(set(texts)) == 1 else call_text("", texts, "[]") + f"[{ME}]"


def column(values: list[Any]) -> str:
    return str(values[0]) if len(set(values)) == 1 else f"{{{values}[#]}}"
