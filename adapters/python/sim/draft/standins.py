"""Writes what takes the place of a store that the runtime lacks, or of a function that sends."""
import ast
import dataclasses
import re

from . import clients, names
from .candidates import Candidate
from .cluster import Cluster
from .flow import class_of, functions_of, lineage, meaning, outside_name, trail, type_of
from .project import module_of
from .reach import Reach, has_loop, is_abstract, is_awaited, is_interface, is_result_used
from .scopes import Scope, Variable, is_required, last_name, scope_of
from .sheet import Sheet, fill_in, function_text, indented, is_name

# A method of the user's store becomes the first of these calls for which it has the arguments.
KEY_CALLS = [
    (r"\w*compare_and_(set|swap)|cas|replace|test_and_set", "compare_and_set KEY OLD VALUE TTL?"),
    (r"\w*compare_and_delete|delete_if\w*", "delete_if_equal KEY OLD"),
    (names.ACQUIRE[0], "acquire_or_renew KEY VALUE TTL"),
    ("|".join(names.RELEASE) + r"|delete\w*", "delete_if_equal KEY VALUE"),
    ("|".join(names.RENEW), "compare_and_set KEY VALUE VALUE TTL"),
    ("|".join(names.ACQUIRE) + r"|\w+_if_(absent|not_exists)|setnx|add|create",
     "set_if_absent KEY VALUE TTL"),
    ("delete|remove", "delete KEY"), ("expire|touch", "expire KEY TTL"),
    ("set|put", "set KEY VALUE TTL?"),
    (r"get|read|(get_|read_)?(current_)?(leader|holder|owner)(_id)?", "get KEY")]
PARTS = {"OLD": [r"(old|expected|prev|initial)\w*"],
         "VALUE": [r"value|new\w*|token|leader_id", rf"(?!name$)({names.OWN_ID})"],
         "KEY": [names.KEY, "name|path"], "TTL": [names.LIFETIME, "seconds|ex"]}
IDLE = r"a?(connect|close|start|stop|open|ping|disconnect|shutdown|init\w*|setup|ensure_\w+)"


@dataclasses.dataclass
class Method:
    name: str
    parameters: dict[str, str]  # This maps each name to its annotation.
    signature: list[str]
    is_async: bool
    is_used: bool  # Some caller reads the result.
    returns: str = ""

    def find(self, patterns: list[str]) -> str:
        return names.best({one: one for one in self.parameters}, patterns) or ""

    def text(self, body: list[str], has_self: bool = True) -> str:
        return function_text(f"{self.name}({', '.join(['self'] * has_self + self.signature)})",
                             body, self.is_async)


def method_of(name: str, calls: list[ast.Call], definition: Scope | None) -> Method:
    """Takes the signature from the definition, or else from the calls."""
    is_used = any(map(is_result_used, calls))
    if definition:
        signature: list[str] = []
        for one in definition.parameters:
            has_default = not is_required(one) or "=" in "".join(signature)
            signature.append(one.name + f"={getattr(one.default, 'value', None)!r}" * has_default
                             if isinstance(one.default, ast.Constant)
                             else one.name + "=None" * has_default)
        returns = definition.tree.returns
        return Method(name, {one.name: one.kind for one in definition.parameters}, signature,
                      definition.is_async, is_used, ast.unparse(returns) if returns else "")
    words: list[str] = []
    for value in max(calls, key=lambda call: len(call.args)).args:
        word = names.plain(last_name(value))
        words.append(word if is_name(word) and word not in (*words, "self", "host", "store")
                     else "value" + str(len(words)) * ("value" in words))
    fewest = min(len(call.args) for call in calls)
    known = dict.fromkeys([*words, *(one.arg for call in calls for one in call.keywords
                                     if one.arg)], "")
    return Method(name, known, [one + "=None" * (at >= fewest) for at, one in enumerate(known)],
                  any(map(is_awaited, calls)), is_used)


def methods_of(uses: list[ast.Call], kind: Scope | None) -> list[Method]:
    defined = functions_of(kind) if kind else {}
    return [method_of(name, [one for one in uses if last_name(one) == name], defined.get(name))
            for name in dict.fromkeys(map(last_name, uses))]


def reply_lines(method: Method, call: str, text: str) -> list[str]:
    """A method without a result can only raise an error if the store says no."""
    if method.returns == "None" and call.startswith(("compare", "set_if", "acquire")):
        return [f"if not {text}:",
                "    raise " + fill_in(f"the error of {method.name} if another node has the lease")]
    if re.fullmatch(r"(bool|str|None|Any|Optional|[][| ])*", method.returns):
        return [f"return {text}"]
    return [f"reply = {text}", "return " + fill_in(f"the {method.returns} for this reply")]


def may_matter(name: str) -> bool:
    return bool(re.search(f"{names.TOPIC}|watch|lock|exec", names.plain(name))) and (
        not names.fits(name, IDLE))


def key_lines(sheet: Sheet, method: Method, renews: bool, fields: dict[str, str]) -> list[str]:
    """`renews` says whether the store has another method that extends the lease."""
    parts = {part: method.find(patterns) or names.best(fields, patterns) or ""
             for part, patterns in PARTS.items()}
    if names.fits(parts["TTL"].rpartition(".")[2], names.MILLISECONDS):
        parts["TTL"] += " / 1000"
    parts.update({"KEY": parts["KEY"] or '"leader"', "TTL?": parts["TTL"] or "None",
                  "VALUE": parts["VALUE"] or "host.name" * (not method.find(PARTS["KEY"])),
                  "TTL": parts["TTL"] or fill_in("the seconds that the lease lasts")})
    for pattern, call in KEY_CALLS:
        name, *wanted = call.split()
        if names.fits(method.name, pattern) and all(parts[one] for one in wanted):
            if name == "set_if_absent" and not renews and names.fits(method.name, *names.ACQUIRE):
                name = "acquire_or_renew"
            text = ("await store.aio." if method.is_async else "store.") + (
                f"{name}({', '.join(parts[one] for one in wanted)})")
            return reply_lines(method, name, text)
    if method.is_used or may_matter(method.name):
        return ["return " + fill_in(f"what {method.name} does, such as store.get(key)")]
    return [sheet.guess("store", "the election does not depend on this"), "pass"]


def store_class(sheet: Sheet, name: str, methods: list[Method]) -> str:
    renews = any(names.fits(one.name, *names.RENEW) for one in methods)
    text = "\n".join([f"class {name}:", *indented(["\n\n".join([
        sheet.guess("store", "each method acts and fails like your store's, which is not checked"),
        *(one.text(key_lines(sheet, one, renews, {})) for one in methods)])])])
    sheet.start += [text] * (text not in sheet.start)
    return f"{name}()"


def replace_foreign(sheet: Sheet, reach: Reach, replaced: set[Scope]) -> None:
    """Replaces the functions that only call a foreign store. If they do more, it is the client."""
    users = {one: calls for one in reach.scopes if one.owner not in replaced and (calls := [
        call for call in one.calls if clients.claimed_store(call) == "keys"
        or re.match(clients.FOREIGN, outside_name(call.func))])}
    renews = any(names.fits(one.name, *names.RENEW) for one in users)
    rest: list[ast.Call] = []
    for scope, calls in users.items():
        has_logic = has_loop(scope) or any(
            isinstance(one, ast.Global) or isinstance(one, ast.Attribute)
            and isinstance(one.ctx, ast.Store) and last_name(one.value) == "self"
            for one in scope.nodes)
        has_logic |= not scope.results() and names.fits(scope.name, *names.ACQUIRE)
        if has_logic or not scope.is_function or scope.parent is not scope.owner:
            rest += calls
            continue
        method = method_of(scope.name, [], scope)
        method.is_used = bool(scope.results())
        fields = {last_name(one): ast.unparse(one) for one in scope.nodes
                  if isinstance(one, ast.Attribute) and isinstance(meaning(one), Variable)
                  and ast.unparse(one).startswith("self.")}
        fields.update({found.name: sheet.name_of(found) for found in map(meaning, scope.nodes)
                       if isinstance(found, Variable) and not found.scope.parent})
        lines = key_lines(sheet, method, renews, fields)
        guess = f"this does what {scope.name} does in your store"
        sheet.start += [method.text(lines, scope.is_method and "static" not in scope.decorators),
                        sheet.guess("store", guess), sheet.replacement(scope, scope.name)]
    replace_client(sheet, rest)


def replace_client(sheet: Sheet, calls: list[ast.Call]) -> None:
    makers = {outside_name(one.func).partition("()")[0] for one in calls} - {""}
    for number, maker in enumerate(sorted(makers)):
        uses = [one for one in calls
                if re.fullmatch(re.escape(maker) + r"\(\)\.\w+", outside_name(one.func))]
        made = next((one for one in calls if outside_name(one.func) == maker), None)
        if made and (uses or re.search("(?i)client|connect|consul", maker)):
            client = store_class(sheet, f"Client{number or ''}", methods_of(uses, None)) if (
                uses) else "None" if len(calls) == 1 else fill_in(f"a client like {maker}")
            home = sheet.name_of(scope_of(made).top)
            sheet.start.append(f"{home}.{ast.unparse(made.func)} = lambda *_, **__: {client}")


def send_lines(method: Method, cluster: Cluster, candidate: Candidate) -> list[str]:
    words = list(method.parameters)
    if method.is_used and method.returns not in ("None", "bool") or not words:
        return ["return " + fill_in(f"the result of {method.name}, by sim.call_peer")]
    dest = method.find([names.DESTINATION]) or words[0] * (len(words) == 2)
    body = f"sim.to_body({[one for one in words if one != dest or len(words) == 1][-1]})"
    is_optional = not dest or f"{dest}=None" in method.signature
    dest = dest or destination(candidate, words[-1])
    lines = [f"host.send({cluster.name_for(dest)}, {body})"]
    if is_optional and "fill_in" not in dest:  # A message for nobody is one for everybody.
        lines = [f"for peer in host.peers if {dest} is None else [{cluster.name_for(dest)}]:",
                 f"    host.send(peer, {body})"]
    return lines + ["return True"] * method.is_used


def destination(candidate: Candidate, message: str) -> str:
    """Returns the expression that reads the receiver of a message."""
    found: dict[str, str] = {}
    for node in candidate.reach.nodes():
        if isinstance(node, ast.Dict):
            found.update({str(key.value): f'{message}["{key.value}"]' for key in node.keys
                          if isinstance(key, ast.Constant)})
        elif isinstance(node, ast.Call) and (kind := class_of(node)):
            found.update({name: f"{message}.{name}" for one in lineage(kind)
                          for name in one.variables})
    return names.best(found, [names.ADDRESSEE, names.DESTINATION]) or fill_in(
        f"the id of the receiver of {message}")


def implementation(interface: Scope, *stores: str) -> Scope | None:
    """Returns the project's class for an interface, unless that keeps its data only in memory."""
    wanted = {name for name, one in functions_of(interface).items() if is_abstract(one)}
    return next((one for module in module_of(interface).project.mentioning(*sorted(wanted))
                 for one in module.children.values() if one.is_class and not is_interface(one)
                 and wanted <= functions_of(one).keys() and Candidate(one).store in stores
                 and not names.fits(one.name, names.PRETENDED)), None)


def for_parameter(sheet: Sheet, candidate: Candidate, cluster: Cluster, parameter: Variable,
                  uses: list[ast.Call]) -> str:
    """Returns an object of the adapter for a parameter that needs one, and otherwise ""."""
    kind, name = class_of(parameter), parameter.name
    if not uses or isinstance(type_of(parameter), str) and not re.match(
            clients.FOREIGN, outside_name(parameter)):
        return ""
    if candidate.store:
        inner = Reach(one for call in uses if isinstance(one := type_of(call.func), Scope))
        is_store = candidate.store == "keys" and kind is not candidate.scope and (
            set(uses) & set(candidate.claims) or clients.claims(inner)
            or not candidate.claims and names.fits(name, r"\w*(store|storage|backend|client|lock)"))
        return store_class(sheet, "Store", methods_of(uses, kind)) if is_store else ""
    is_function = any(meaning(one) is parameter for one in trail(uses[0].func))
    if not cluster.has_network and is_function and names.fits(name, names.SEND, "transport"):
        method = dataclasses.replace(method_of(name, uses, None), name=names.plain(name))
        sheet.start.append(method.text(send_lines(method, cluster, candidate), False))
        return method.name
    return ""
