"""The cases by which the stores for Python and Go are compared with a real redis-server."""
import itertools
import random
import re
import socket
import subprocess
import tempfile

ROUNDS = 20
# K is a key, V a value or a field, N a number, T a time, and a|b a choice. "-" is nothing.
COMMANDS = """
APPEND K V, DBSIZE, DECR K, DECRBY K N, DEL K K, ECHO V, EXISTS K K, EXPIRE K T -|NX|XX|GT|LT,
FLUSHALL, FLUSHDB, GET K, GETBIT K 1|6, GETDEL K, GETEX K, GETEX K EX T, GETEX K PX T000,
GETEX K PERSIST, GETRANGE K 0 N, GETSET K V, HDEL K V V, HEXISTS K V, HGET K V, HGETALL K,
HINCRBY K V N, HINCRBYFLOAT K V 0.5, HKEYS K, HLEN K, HMGET K V V, HMSET K V V, HSET K V V V V,
HSETNX K V V, HSTRLEN K V, HVALS K, INCR K, INCRBY K N, INCRBYFLOAT K 0.5, KEYS *|s*, LINDEX K N,
LINSERT K BEFORE|AFTER V V, LLEN K, LMOVE K K LEFT|RIGHT LEFT|RIGHT, LPOP K -|2, LPUSH K V V,
LPUSHX K V, LRANGE K N N, LREM K N V, LSET K N V, LTRIM K N N, MGET K K, MSET K V K V,
MSETNX K V K V, PERSIST K, PEXPIRE K T000 -|NX|XX|GT|LT, PING, PSETEX K T000 V, PTTL K,
PUBLISH V V, RENAME K K, RENAMENX K K, RPOP K -|2, RPOPLPUSH K K, RPUSH K V V, RPUSHX K V,
SADD K V V, SCAN 0 MATCH s* COUNT 100, SCARD K, SDIFF K K, SET K V -|NX|XX -|GET -|KEEPTTL,
SET K V -|nx|xx -|get ex T, SETBIT K 1|6 0|1, SETEX K T V, SETNX K V, SETRANGE K 0|3 V, SINTER K K,
SISMEMBER K V, SMEMBERS K, SMISMEMBER K V V, SMOVE K K V, SREM K V V, STRLEN K, SUNION K K, TTL K,
TYPE K, UNLINK K, ZADD K -|NX|XX -|CH N V, ZCARD K, ZCOUNT K -inf|(1 N, ZINCRBY K 0.5 V,
ZRANGE K N N -|WITHSCORES, ZRANGEBYSCORE K -inf N -|WITHSCORES LIMIT 0 1, ZRANK K V, ZREM K V V,
ZREMRANGEBYRANK K N N, ZREMRANGEBYSCORE K -inf N, ZREVRANGE K N N -|WITHSCORES,
ZREVRANGEBYSCORE K +inf N -|WITHSCORES, ZREVRANK K V, ZSCORE K V, BITCOUNT K, HSCAN K 0,
SSCAN K 0 MATCH a*, ZSCAN K 0 COUNT 100, SDIFFSTORE K K K, SINTERSTORE K K K, SUNIONSTORE K K K"""
FORMS = [form.split() for form in COMMANDS.split(",")]
FIRST = [["FLUSHALL"], ["SET", "string", "1", "EX", "200"], ["HSET", "hash", "b", "1", "a", "x"],
         ["RPUSH", "list", "a", "b", "1"], ["SADD", "set", "a", "b"],
         ["ZADD", "zset", "1", "a", "2", "b"], ["SET", "text", "a"], ["EXPIRE", "hash", "200"]]
KEYS = ["string", "hash", "list", "set", "zset", "text", "none"]
ENDS = [[name, key] for key in KEYS for name in ("TYPE", "PTTL")]
# Redis has these from 8.4 on.
COMPARISONS = [
    *(["SET", key, "new", test, value, *more.split()] for key, test, value, more
      in itertools.product(("string", "hash", "none"), ("IFEQ", "ifne"), ("1", "NX"),
                           ("", "GET EX 100", "KEEPTTL"))),
    *(["DELEX", key, *more.split()] for key in ("string", "hash", "none")
      for more in ("", "IFEQ 1", "ifeq 2", "IFNE 1", "IFNE 2"))]
UNORDERED = ("KEYS", "SDIFF", "SINTER", "SMEMBERS", "SUNION")
SCRIPTS = """
return {1, 2.9, -2.9, true, false, 'x', {'nested'}, nil, 'lost'}
return {redis.call('get', 'none') == false, type(redis.call('get', 'string')), KEYS[1], ARGV[1]}
return {redis.call('set', 'a', 1).ok, redis.call('type', 'a').ok, redis.call('set', 'a', 2, 'nx')}
return redis.call('set', 'a', 1, 'px', 5 * 1000)
redis.call('set', 'a', 0.1) redis.call('set', 'b', 1e15) return redis.call('mget', 'a', 'b')
redis.call('expire', 'string', 7) return {redis.call('ttl', 'string'), redis.call('ttl', 'text')}
redis.call('expire', 'string', 7) return redis.call('expire', 'string', 7, 'gt')
return redis.call('hgetall', 'hash')
return redis.call('zrange', 'zset', 0, -1, 'withscores')
return {redis.sha1hex('a'), redis.sha1hex(12), tostring(10 / 2), 7 .. '', 2^53 .. ''}
return redis.pcall('incr', 'hash').err
return redis.pcall('incr', 'text').err
return redis.pcall('incr', 'hash')
return {pcall(redis.call, 'incr', 'text')}
redis.call('set', 'a', 1) redis.call('incr', 'hash') redis.call('set', 'b', 1)
return redis.call('set', 'a', nil)
return redis.error_reply('MINE is wrong')
return redis.error_reply('wrong')
return {err = 'ERR wrong'}
return redis.status_reply('FINE')
error('mine')
return {bit.band(6, 3), bit.tohex(255), bit.lshift(1, 31)}
return tonumber(redis.call('get', 'none')) > 1
local spread = table.unpack or unpack return string.format('%d %s', spread({math.floor(1.5), 'a'}))
redis.log(redis.LOG_NOTICE, 'x') return redis.replicate_commands()
return table.concat({1, 2}, ('-'):rep(2))
""".strip().splitlines()


def command_of(form, chance):
    def word_of(word):
        own = {"H": "hash", "L": "list", "R": "list", "Z": "zset", "S": "set"}.get(form[0][0])
        is_plain = not own or form[0].startswith(("SET", "STR", "REN"))
        keys = KEYS + 4 * ["string" if is_plain else own]
        if word in ("T", "T000"):
            time = chance.choice(["100", "300", "100", "300", "0", "-1"])
            return time + word[1:] * (time != "0")
        return chance.choice({"K": keys, "V": "ab1", "N": ["0", "1", "2", "-1"]}.get(word)
                             or word.split("|"))
    return [form[0], *(word for word in map(word_of, form[1:]) if word != "-")]


def essence(name, value):
    """Takes away what depends on the moment, on chance, or on the version of Redis."""
    if isinstance(value, Exception):
        value = {"error": str(value)}
    if isinstance(value, dict):
        return {"error": re.sub(r" script: .*|(?<=attempt to) .*", "", value["error"])}
    if name in ("TTL", "PTTL") and value > 0:
        return round(value / (1000 if name == "PTTL" else 1), -1)
    if name.endswith("SCAN"):
        return sorted(value[1])
    return sorted(value) if name in UNORDERED else value


def commands_for(seed):
    chance = random.Random(seed)
    forms = (FORMS * ROUNDS)[seed * 23:][:23]
    chance.shuffle(forms)
    forms.sort(key=lambda form: form[0].startswith("FLUSH"))
    commands = [command_of(form, chance) for form in forms]
    # Whether the same time again is a longer one depends on the millisecond.
    return [[*one[:2], one[2].replace("00", f"{number + 1}00", 1), one[3]]
            if one[-1] in ("GT", "LT") else one for number, one in enumerate(commands)]


def commands_around(script):
    return [["EVAL", script, "1", "string", "x"], ["MGET", "a", "b"]]


def port_of_new_server(case):
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    folder = case.enterContext(tempfile.TemporaryDirectory())
    server = case.enterContext(subprocess.Popen(
        ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", "", "--dir",
         folder], stdout=subprocess.PIPE, text=True))
    case.addCleanup(server.terminate)
    case.assertTrue(any("Ready to accept" in line for line in server.stdout))
    return port
