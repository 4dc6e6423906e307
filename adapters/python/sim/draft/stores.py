"""Writes the store of a draft and its tick, from the keys and the times in the code."""
import ast
import math
import os
import re
from collections.abc import Iterable, Iterator

from . import clients, names
from .candidates import Candidate
from .flow import constant, meaning, outside_name, type_of
from .reach import Reach
from .scopes import Scope, Variable, argument, arguments, last_name, parent_of
from .sheet import Sheet, call_text, fill_in, quoted

# Each of these calls has a duration at this position.
WAITS = {"sleep": 0, "wait": 0, "wait_for": 1, "join": 0, "Timer": 0, "call_later": 0, "timeout": 0}
EXPIRIES = {"expire": 1, "pexpire": 1, "setex": 1, "psetex": 1, "lock": 1, "add": 2}
TICKS_MAX = 60  # A lease of more ticks is too slow to search, so its short waits are rounded up.
CREATE_TABLE = r'(?is)create table (?:if not exists )?(?:\w+\.)?"?(\w+)"?\s*\(([^;]*)\)'
HOLDER = r"\w*(holder|owner|leader|locked_by|instance|node|worker)\w*"


def milliseconds(node: ast.expr, is_in_ms: bool) -> float | None:
    value = constant(node)
    if not isinstance(value, (int, float)):
        return None
    return value if is_in_ms and "timedelta" not in outside_name(node) else value * 1000


def durations(nodes: Iterable[ast.AST]) -> Iterator[tuple[float | None, bool]]:
    """Yields each duration in ms, or None if it is unknown, and whether it is a lease's length."""
    for node in nodes:
        name = getattr(node, "arg", None) or last_name(node)
        if getattr(getattr(node, "value", None), "value", 0) is None:  # This is `timeout=None`.
            continue
        if isinstance(node, ast.keyword) and re.fullmatch(r"ex|px|expire|sleep|\w*timeout", name):
            is_lease = name in ("ex", "px", "expire") or last_name(parent_of(node)) in EXPIRIES
            yield milliseconds(node.value, name == "px"), is_lease and name != "sleep"
        elif name == "Config" and isinstance(node, ast.Call) and outside_name(node).startswith(
                "kubernetes.leaderelection"):
            # These are the lease, the renew deadline and the retry period.
            yield from ((milliseconds(one, False), at < 2) for at, one in enumerate(node.args[1:4]))
        elif isinstance(node, ast.Call):
            name = "Timer" if name.endswith("Timer") else name
            value = argument(node, (WAITS | EXPIRIES).get(name), "")
            if value and not isinstance(getattr(node.func, "value", None), ast.Constant):
                yield milliseconds(value, name in ("pexpire", "psetex")), name in EXPIRIES
        elif isinstance(node, (ast.Name, ast.Attribute, ast.keyword)) and names.fits(
                name, r"\w*(ttl|lease_(duration|sec|time)|renew_deadline|retry_period)\w*"):
            value = node.value if isinstance(node, ast.keyword) else node
            is_in_ms = names.fits(name, names.MILLISECONDS) or (
                milliseconds(value, True) or 0) >= 1000
            if known := milliseconds(value, is_in_ms):
                yield known, not names.fits(name, r"\w*retry_period\w*")


def lease_ms(reach: Reach) -> int:
    return next((round(one) for one, is_lease in durations(reach.nodes()) if one and is_lease), 0)


def write_tick(sheet: Sheet, found: list[tuple[float | None, bool]], is_careful: bool) -> None:
    """The tick divides all leases, and all waits unless that makes it too short."""
    # `durations` takes a ttl of 1800 for milliseconds, but a call may show that it is in seconds.
    found = [(one, is_lease) for one, is_lease in found if not (
        one and is_lease and (one * 1000, True) in found)]
    leases = [round(one) for one, is_lease in found if one and is_lease]
    waits = sorted({round(one) for one, _ in found if one}, reverse=True)
    rounds_up = is_careful or any(one is None for one, _ in found)
    # SQL may read whole seconds, and the Kubernetes client may wait for one before it retries.
    needs_seconds = (rounds_up or not leases or sheet.settings
                     or sheet.store in ("sql", "postgres", "kubernetes", "etcd"))
    tick = math.gcd(*leases, 1000 if needs_seconds else 0)
    for wait in waits:
        if math.gcd(tick, wait) * TICKS_MAX >= min(1000 * TICKS_MAX, *leases or [10_000]):
            tick = math.gcd(tick, wait)
        elif wait % tick:
            tick, rounds_up = math.gcd(tick, 1000), True
    if tick != 1000:
        text = f"{tick // 1000}s" if tick % 1000 == 0 else f"{tick}ms"
        sheet.main += [sheet.guess("time", "this divides the code's waits and its lease", True),
                       f'tick="{text}"']
    if rounds_up:
        sheet.main += [sheet.guess("time", "a wait that ends between two ticks may last longer"),
                       "round_up=True"]


def key_of(candidate: Candidate) -> str | None:
    for call in sorted(candidate.claims, key=lambda one: last_name(one) == "watch"):
        position = {"eval": 2, "evalsha": 2, "Lock": 1, "acquire": None}.get(last_name(call), 0)
        given = argument(call, position, "name|keys")
        if isinstance(key := constant([*getattr(given, "elts", ()), given][0]), str):
            return key
    return None


def claimed_tables(sheet: Sheet, candidate: Candidate) -> Iterator[tuple[re.Match[str], str]]:
    """Yields the CREATE TABLE of each table that takes a claim, and an expression for that SQL."""
    project = candidate.module.project
    claims = " ".join(str(constant(one) or ast.unparse(one)) for call in candidate.claims
                      for one in arguments(call)[:1]) or candidate.reach.text
    modules = dict.fromkeys([candidate.module, *project.mentioning("CREATE TABLE"),
                             *project.mentioning("create table")])
    texts: list[tuple[str, ast.AST | None]] = [
        (str(constant(one)), one) for module in modules for scope in module.walk()
        for one in scope.nodes if isinstance(one, (ast.Constant, ast.JoinedStr))]
    texts += [(one.read_text(errors="replace"), None) for one in project.others(r".*\.sql")]
    for text, node in texts:
        for table in re.finditer(CREATE_TABLE, text):
            if re.search(rf"\b{table[1]}\b", claims):
                target = getattr(getattr(node, "parent", None), "targets", [None])[0]
                home = target and meaning(target)
                schema = quoted(" ".join(re.sub("--.*", "", table[0]).split()))
                if isinstance(home, Variable) and not home.scope.is_function:
                    schema = sheet.name_of(home)
                yield table, schema


def sql_words(sheet: Sheet, candidate: Candidate) -> list[str]:
    for table, schema in claimed_tables(sheet, candidate):
        columns = re.findall(r"(?:^|,)\s*(\w+)", table[2])
        if holder := next((one for one in columns if names.fits(one, HOLDER)), ""):
            return [schema, f"holder=\"select {holder} from {table[1]} where {holder} != ''\""]
    return [fill_in("the SQL that creates the tables"),
            "holder=" + fill_in("a query for the holder's row, with no row if the lease is free")]


def postgres_words(sheet: Sheet, candidate: Candidate) -> list[str]:
    """Names the first file that creates the table. Scrutineer takes its folder if need be."""
    for table, schema in claimed_tables(sheet, candidate):
        for path in sorted(candidate.module.project.others(r".*\.sql")):
            if table[1] in dict(re.findall(CREATE_TABLE, path.read_text(errors="replace"))):
                return [f"migrations={quoted(os.path.relpath(path, sheet.root))}"]
        return [schema]
    text = candidate.reach.text.lower()
    needs_none = candidate.is_probe or re.search("create table|advisory_(xact_)?lock", text)
    return [] if needs_none else ["schema=" + fill_in("the SQL that creates the tables")]


def write_store(sheet: Sheet, candidate: Candidate) -> None:
    reach, words = candidate.reach, []
    if candidate.store == "keys":
        sheet.definitions.append("store = sim.keys.Store()")
        return sheet.main.append("store=store")
    if candidate.store == "redis":
        words = [f"lease={quoted(key)}"] if (key := key_of(candidate)) else []
    elif candidate.store == "sql":
        words = sql_words(sheet, candidate) + ["stamps=True"] * bool(
            reach.library_calls(r"time\.time$|datetime.*now$"))
    elif candidate.store == "postgres":
        words = postgres_words(sheet, candidate)
    elif sheet.package == "sim.kubernetes" and re.search("renew_time|renewTime", reach.text):
        words = ["stamps=True"]
    sheet.main += [sheet.guess("store", "the lease lies here", True),
                   call_text(f"store={sheet.package}.Store", words)]


def errors_of(sheet: Sheet, candidate: Candidate) -> str:
    """Returns the exceptions that a caller of the library has to expect."""
    usual = {"redis": ["redis.RedisError"], "sql": ["sqlite3.Error"], "keys": ["sim.CallFailed"],
             "postgres": ["psycopg.Error"],
             "kubernetes": ["kubernetes.client.rest.ApiException", "urllib3.exceptions.HTTPError"]}
    is_foreign = candidate.store != "keys" and candidate.reach.library_calls(clients.FOREIGN)
    if candidate.has_unknown_client or is_foreign or candidate.store in ("etcd", "zookeeper") or (
            candidate.store == "kubernetes" and clients.has_other_kubernetes(candidate.reach)):
        return "Exception"  # Each client has errors of its own, and lets others through.
    found = usual[candidate.store]
    sheet.libraries.update({one.rpartition(".")[0] for one in found} - {"sim"})
    raised = (type_of(one.exc) for one in candidate.reach.nodes()
              if isinstance(one, ast.Raise) and one.exc)
    found += dict.fromkeys(sheet.name_of(one) for one in raised if isinstance(one, Scope)
                           and not re.search("Invalid|Usable|Too|Config|Already", one.name))
    return call_text("", found) if found[1:] else found[0]
