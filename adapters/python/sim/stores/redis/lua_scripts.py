"""Runs a Redis script in Lua 5.1. Each global either behaves as in Redis, or is refused.

A refusal raises an error in Lua, which the script could catch. So we also record it in Python.
"""
import functools
import hashlib
import importlib.util
import itertools
import re
from typing import Any

from ...store import Unsupported
from .session import Error, Session, Status

# This chunk takes three Python functions, and returns a function that runs a script. Each run gets
# new tables, so that no script leaves anything behind.
RUNNER = b"""
local command, sha1hex, note_unsupported = ...
local function refuse(what) note_unsupported(what) error(what) end

local function library(name, names, lacking)
  local copy = {}
  for word in names:gmatch("%S+") do copy[word] = _G[name][word] end
  return setmetatable(copy, {__index = function(_, word)
    if lacking:find(" " .. tostring(word) .. " ", 1, true) then refuse(name .. "." .. word) end
  end})
end

local function call(...)
  local reply = command(...)
  if type(reply) == "table" and reply.err then error(reply) end
  return reply
end

-- Redis gives the script the text of an error, where it has raised a table.
local function text_of_error(is_ok, first, ...)
  if not is_ok and type(first) == "table" and first.err then first = first.err end
  return is_ok, first, ...
end

local function environment(keys, arguments)
  local names = library("_G", "assert error ipairs next pairs rawequal select tonumber tostring " ..
                              "type unpack xpcall setmetatable _VERSION", "")
  names.KEYS, names.ARGV = keys, arguments
  names.pcall = function(...) return text_of_error(pcall(...)) end
  names.string = library("string", "byte char find format gmatch gsub len lower match rep " ..
                                   "reverse sub upper", " dump gfind ")
  names.table = library("table", "concat getn insert maxn remove sort", " foreach foreachi setn ")
  names.math = library("math", "abs ceil exp floor fmod huge log log10 max min modf pi pow sqrt",
                       " acos asin atan atan2 cos cosh deg frexp ldexp mod rad random " ..
                       "randomseed sin sinh tan tanh ")
  names.bit = bit and library("bit", "arshift band bnot bor bswap bxor lshift rol ror rshift " ..
                                     "tobit tohex", "")  -- only LuaJIT has it
  names.redis = setmetatable({
    call = call, pcall = function(...) return command(...) end,
    sha1hex = function(text) return sha1hex(tostring(text or "")) end,
    error_reply = function(text) return {err = text:find(" ") and text or "ERR " .. text} end,
    status_reply = function(text) return {ok = text} end,
    replicate_commands = function() return true end,
    log = function() end, LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
  }, {__index = function(_, word) refuse("redis." .. tostring(word)) end})
  return setmetatable(names, {
    __index = function(_, word) refuse(tostring(word)) end,
    __newindex = function(_, word) refuse("the global variable " .. tostring(word)) end})
end

return function(text, keys, arguments)
  local script, mistake = loadstring(text, "@user_script")
  if not script then return "uncompiled", mistake end
  local is_ok, result = pcall(setfenv(script, environment(keys, arguments)))
  return is_ok and "done" or "failed", result
end
"""


class Script:
    """Holds the context of the running script."""

    session: Session
    unsupported: Unsupported | None = None


@functools.cache
def lua() -> tuple[Any, Any, Any]:
    """Returns lupa, its Lua runtime, and the runner of scripts, which is None without Lua 5.1."""
    try:
        # Debian's lupa has only one Lua.
        lupa = importlib.import_module(
            "lupa.lua51" if importlib.util.find_spec("lupa.lua51") else "lupa")
    except ImportError as error:
        raise SystemExit(f"sim.redis: {error}; install fakeredis and lupa") from None
    runtime = lupa.LuaRuntime(encoding=None)
    if runtime.eval(b"_VERSION") != b"Lua 5.1":
        return lupa, runtime, None
    return lupa, runtime, runtime.execute(
        RUNNER, command, lambda text: hashlib.sha1(text).hexdigest().encode(), note_unsupported)


def note_unsupported(name: bytes) -> None:
    Script.unsupported = Script.unsupported or Unsupported(
        f"a script of Redis uses {name.decode('latin-1')}, which the fake lacks",
        "it has redis.call, local variables, and the usual functions of string, table and math")


def command(*words: Any) -> Any:
    try:
        if not words or any(type(word) not in (bytes, int, float) for word in words):
            raise Error("Lua redis lib command arguments must be strings or integers")
        return to_lua(Script.session.run(*(
            word.decode("latin-1") if isinstance(word, bytes) else f"{word:.17g}"
            for word in words)))
    except Error as error:
        code = "" if str(error).startswith("WRONGTYPE") else "ERR "
        return lua()[1].table_from({b"err": f"{code}{error}".encode("latin-1")})
    except Unsupported as unsupported:
        Script.unsupported = Script.unsupported or unsupported
        raise


def to_lua(value: Any) -> Any:
    if isinstance(value, Status):
        return lua()[1].table_from({b"ok": value.encode("latin-1")})
    if isinstance(value, (list, tuple)):
        return lua()[1].table_from([to_lua(part) for part in value])
    if isinstance(value, float):  # A newer fakeredis returns scores as floats.
        value = f"{value:.17g}"
    return value.encode("latin-1") if isinstance(value, str) else value is not None and value


def from_lua(value: Any) -> Any:
    if lua()[0].lua_type(value) == "table":
        if isinstance(value[b"err"], bytes):
            return {"error": from_lua(value[b"err"]).removeprefix("ERR ")}
        if isinstance(value[b"ok"], bytes):
            return from_lua(value[b"ok"])
        parts = (value[index] for index in itertools.count(1))
        if value[b"map"] or value[b"set"] or value[b"double"] or value[b"big_number"]:
            raise Unsupported("a script of Redis returns a type of RESP3", "return a list")
        return [from_lua(one) for one in itertools.takewhile(lambda one: one is not None, parts)]
    if isinstance(value, bytes):
        return value.decode("latin-1")
    if isinstance(value, (int, float)) and not abs(value) < 2**63:
        raise Unsupported(f"a script of Redis returns {value}", "return a smaller number")
    return int(value) if isinstance(value, (int, float)) and value is not False else None


def evaluate(session: Session, script: str, count: str = "", *words: str) -> Any:
    """Returns the reply to EVAL."""
    runner = lua()[2]
    if runner is None:
        raise Unsupported("a script of Redis needs Lua 5.1", "install a lupa that has lupa.lua51")
    if not re.fullmatch("[0-9]+", count) or int(count) > len(words):
        raise Unsupported(f"EVAL has `{count}` as its number of keys", "mend the command")
    Script.session, Script.unsupported = session, None
    end, result = runner(script.encode("latin-1"), to_lua(words[:int(count)]),
                         to_lua(words[int(count):]))
    if Script.unsupported:
        raise Script.unsupported
    if isinstance(result, BaseException):  # Our own callbacks have failed, not the script.
        raise Unsupported(f"the fake cannot run a script of Redis ({result!r})", "simplify it")
    reply = from_lua(result)
    if end == b"uncompiled":
        raise Unsupported(f"a script of Redis does not compile ({reply})", "mend it")
    if end == b"failed":
        text = reply["error"] if isinstance(reply, dict) else reply
        raise Error(f"{text} script: {hashlib.sha1(script.encode('latin-1')).hexdigest()}")
    return reply
