"""Recognises the calls of stores and of the network."""
import ast
import functools
import re

from . import names
from .flow import class_of, constant, meaning, origins, outside_name, trail, type_of
from .project import module_of
from .reach import Reach, is_interface
from .scopes import Scope, Variable, argument, arguments, last_name, scope_of

REDIS = r"redis\b"
ETCD = r"(etcd|etcd3|etcd3gw|aio_?etcd)\b"
ZOOKEEPER = r"kazoo\b"
# sim.kubernetes lacks these clients and calls, so they need sim.apiserver.
OTHER_KUBERNETES = r"(kubernetes_asyncio|kubernetes\.(aio|watch)|lightkube|pykube|kr8s)\b"
OTHER_CALLS = r"(list|delete)_namespaced_\w+|\w+_namespaced_(endpoints|event|custom_object)"
PATHS = {"etcd": r"/v2/keys|/(kv/txn|lease/grant)",
         "kubernetes": r"/apis/coordination\.k8s\.io|/namespaces/\S*/leases"}
POSTGRES = r"psycopg(_pool)?\b"
MAY_USE_POSTGRES = r"(import|from) (psycopg|asyncpg|aiopg|pg8000|sqlalchemy|django\.db)"
# Unless a trial shows that such a client calls a store that Scrutineer plays, a draft puts sim.keys
# in its place.
FOREIGN = (r"(aetcd\w*|aioetcd3|consul|psycopg2\w*|asyncpg|aiopg|sqlalchemy|django\.db|"
           r"pymongo|motor|pymysql|aiomysql|mysql|boto3|aioboto3|nats|pymemcache|hazelcast|"
           r"aioredis|valkey|glide|aiosqlite|google\.cloud|azure)\b")
LIBRARIES = {"redis": REDIS, "postgres": POSTGRES, "etcd": ETCD, "zookeeper": ZOOKEEPER}
# These calls make a client of each store.
MAKERS = {"redis": r"(redis|valkey)\.[\w.]*(Redis|Valkey|from_url|ConnectionPool)$",
          "postgres": r"(psycopg|asyncpg|aiopg|sqlalchemy)[\w.]*"
                      r"(connect|ConnectionPool|create_pool|create_(async_)?engine)$",
          "etcd": ETCD + r"[\w.]*[Cc]lient$", "zookeeper": r"kazoo\.[\w.]*KazooClient$"}
NETWORK = (r"(requests|httpx|aiohttp|urllib3?|http\.client|xmlrpc|grpc|zmq|zerorpc|rpyc|websockets|"
           r"socket\.(socket|create_\w+)|asyncio\.(open_connection|start_server))\b|"
           r".*create_(datagram_endpoint|server|connection)")
DIALS = r"socket\.(socket|create_connection)|asyncio\.open_connection"
FOREIGN_NETWORK = r"(zmq|zerorpc)\b"  # The runtime cannot play these.
LISTENS = ("bind|start_server|create_server|create_datagram_endpoint|serve_forever|TCPSite|run_app|"
           "add_(in)?secure_port|ThreadedServer")
SERVES = r"uvicorn\.|waitress\.|flask\.Flask\(\)\.run"
APPLICATION = r"(flask\.Flask|fastapi\.FastAPI|starlette\.\S*Starlette|quart\.Quart)\(\)"
WRITING_SCRIPT = r"(?i)redis\.p?call\(\s*.(p?set|hset)"
STATEMENT = r"(?is)\s*(insert|update|replace|with)\b.*(lock|lease|leader)|.*(advisory|get)_lock"


def has_psycopg(node: ast.AST) -> bool:
    return bool(module_of(scope_of(node)).loaded(rf"(import|from) {POSTGRES}"))


@functools.cache
def claimed_store(call: ast.Call) -> str:
    """Returns the kind of store in which a call seems to take a lease, or else ""."""
    name = last_name(call)
    if isinstance(type_of(call.func), Scope):
        return ""
    library = outside_name(call.func)
    is_foreign = re.match(FOREIGN, library)
    if argument(call, None, "prev(Exist|Value|Index)") or re.match(ETCD, library) and re.fullmatch(
            r"(?i)lock|lease|acquire|put\w*|create|transaction|write|test_and_set", name):
        return "etcd"
    if re.match(ZOOKEEPER, library) and (
            name in ("Election", "Lock") or argument(call, None, "ephemeral")):
        return "zookeeper"
    if name == "setnx" or argument(call, None, "nx") or (
            name in ("lock", "Lock", "acquire", "watch") and re.match(REDIS, library)
            or name == "lock" and not library and argument(call, None, "(blocking_)?timeout")):
        return "keys" if is_foreign else "redis"
    if re.match(r"kubernetes\w*\.leaderelection", library) or any(
            re.fullmatch(r"(create|replace|patch)_namespaced_(lease|config_map|endpoints)",
                         last_name(one))
            for one in (call, *call.args)):
        return "kubernetes"
    if name in ("eval", "evalsha") or argument(call, None, "keys") or last_name(
            next(iter(origins(call.func)), None)) == "register_script":
        script = call.args[:1] if name.startswith("eval") else origins(call.func)
        if any(re.search(WRITING_SCRIPT, str(one.value)) for one in trail(*script, with_parts=True)
               if isinstance(one, ast.Constant)):
            return "keys" if is_foreign else "redis"
    if re.fullmatch(r"execute|fetch\w*|text", name) and call.args:
        text = str(constant(call.args[0]) or ast.unparse(call.args[0]).lstrip("f'\"\\n"))
        if re.match(STATEMENT, text):
            if "pg_" in text or re.match(POSTGRES, library) or not library and has_psycopg(call):
                return "postgres"
            return "keys" if is_foreign or re.search(r"%s|\$1|%\(|_lock\(", text) else "sql"
    is_claim = re.search("(?i)lock|lease|elect|put|create$|transaction|update_|_update", name)
    return "keys" if is_foreign and is_claim else ""


@functools.cache
def asks_interface(call: ast.Call) -> bool:
    """Says whether a call takes a lease from an object that the project leaves to its caller."""
    if not (isinstance(call.func, ast.Attribute) and arguments(call) and names.fits(
            call.func.attr, *names.ACQUIRE, r"\w+_if_(absent|not_exists)|compare_and_\w+|cas")):
        return False
    receiver = call.func.value
    if (kind := class_of(receiver)) and is_interface(kind):
        return True
    return not type_of(receiver) and any(
        isinstance(one, Variable) and one in one.scope.parameters
        for one in map(meaning, trail(receiver)))


def claims(reach: Reach) -> list[ast.Call]:
    """Returns the calls that take a lease, or that have made a lock which this code takes."""
    locks = [one.context_expr if isinstance(one, ast.withitem) else getattr(one, "value")
             for one in reach.nodes() if isinstance(one, ast.withitem)
             or isinstance(one, ast.Attribute) and one.attr == "acquire"]
    made = [one for one in trail(*(one for one in locks if "lock" in last_name(one).lower()))
            if isinstance(one, ast.Call)]
    return [call for call in dict.fromkeys([*reach.calls(), *made])
            if claimed_store(call) or asks_interface(call)]


def has_other_kubernetes(reach: Reach) -> bool:
    """Says whether the code reaches Kubernetes without the official client."""
    return bool(reach.library_calls(OTHER_KUBERNETES) or re.search(PATHS["kubernetes"], reach.text))


def needs_api_server(reach: Reach) -> bool:
    return has_other_kubernetes(reach) or bool(re.search(rf"\.({OTHER_CALLS})\b", reach.text))


def listens(reach: Reach) -> bool:
    calls = [one for one in reach.calls(LISTENS) if not isinstance(type_of(one.func), Scope)
             and (last_name(one) != "bind" or one.args and last_name(one.args[0]) != "self")]
    return bool(calls or reach.library_calls(SERVES)) or "serve_forever" in reach.text


def may_wait(function: Scope) -> bool:
    reach = Reach([function], is_direct=True)
    libraries = "|".join([REDIS, ETCD, OTHER_KUBERNETES, "kubernetes|sqlite3", POSTGRES,
                          ZOOKEEPER, FOREIGN, NETWORK])
    return bool(reach.library_calls(libraries)) or any(
        isinstance(call.func, ast.Attribute) and re.search(
            "redis|client|conn|store|backend|api|db|^_?r$", last_name(call.func.value).lower())
        or last_name(call) in ("sleep", "wait", "owned", "execute") for call in reach.calls())
