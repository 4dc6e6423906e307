"""The steps that redis/probe plays against a real server and in a node, and the node's driver."""
import json
import random
import re
import subprocess

import redis_cases as shared
from running import ROOT

SOURCE = (ROOT / "adapters/go/clients/redis/link/protocol.go").read_text()
WRITES = set(re.search(r"writes = strings.Fields.`(.*?)`", SOURCE, re.S)[1].split())

# A real server does not wait, but takes 100 s off each key. The store gets ticks instead.
LATER = ["EVAL", "for _, key in ipairs(redis.call('keys', '*')) do local left = redis.call('pttl', "
         "key) if left > 0 then redis.call('pexpire', key, left - 100000) end end", "0"]
MORE_FORMS = [form.split() for form in (
    "ZADD K GT|LT -|CH N V", "ZADD K INCR N V", "ZRANGE K N N -|BYSCORE -|REV", "BITCOUNT K N N",
    "SCAN 0 COUNT 100 TYPE string|hash", "GETRANGE K N N")]
MORE_SCRIPTS = ["""local t = cjson.decode('{"a":[1,"x"],"b":true}') return {t.a, t.b, t.c}""",
                "return {tonumber('12'), not tonumber('x'), tonumber('010'), 7 % -2, '3' + 1}, 2"]
# See redis/probe/real for the words that lose a reply. A count shows how often a command has run.
FAULTS = [line.split() for line in """
SET once_a 1 NX, INCR once_b, RPUSH a lost_a, LLEN a, RPUSH a mute_a, LLEN a,
retries -1 RPUSH a lost_a, LLEN a, retries 1 RPUSH a mute_a, LLEN a,
pipeline b ECHO once_c, pipeline b ECHO lost_a, transaction b ECHO lost_a, GET b,
inside none RPUSH a lost_a, LLEN a, pipeline hash GET none, transaction hash INCR b,
transaction b GET none, inside b INCR b, inside b UNWATCH, watched b SET other 1,
ended - INCR b, GET b, deadline - ECHO slow_a, deadline enabled ECHO slow_a,
cancel enabled ECHO slow_a, DEL string hash""".split(",")]
REJECTED_BATCHES = [line.split() for line in """
type SET a 1, retries -1 SET a 1, pipeline b GET text, pipeline b DEL text, transaction b GET text,
inside text DEL text, inside text GET text""".split(",")]


def at_replica(steps: list[list[str]]) -> list[list[str]]:
    return [["ECHO", "become_replica"], *steps, ["ECHO", "become_primary"]]


def writes(call: dict) -> bool:
    names = [call["type"], *call.get("calls", "").upper().split()]
    return bool(WRITES & set(names)) or any(map(writes, call.get("commands", [])))


def expiries(chance):
    forms = [form for form in shared.FORMS if {"T", "T000"} & set(form) or form[0] == "PERSIST"]
    steps = []
    for form in forms:
        command = [word for word in shared.command_of(form, chance) if word not in ("GT", "LT")]
        steps += [command, *[LATER] * chance.randrange(2), ["PTTL", command[1]]]
    return steps


def conditions(key: str) -> list[list[str]]:
    """Tries each condition on one key: directly, in a script, and beside a watch."""
    steps, script = [], ["EVAL", "return redis.call(unpack(ARGV))", "0"]
    for test in ["IFEQ", "1"], ["ifeq", "NX"], ["IFNE", "1"], ["ifne", ""]:
        for command in (["DELEX", key, *test], ["SET", key, "1", *test, "KEEPTTL"],
                        ["SET", key, "IFEQ", "EX", "300", *test, "GET"], ["SET", key, "b", *test]):
            for way in [], script, ["watched", key]:
                steps += [["DELEX", "none"], shared.FIRST[1], way + command, ["GET", key],
                          ["PTTL", key]]
    return steps


def watches(seed):
    chance, steps = random.Random(seed), []
    for command in shared.commands_for(seed):
        key = chance.choice([word for word in command if word in shared.KEYS] or shared.KEYS)
        # The second time, many commands leave the key as it is.
        steps += [["watched", key, *command]] * (1 if command[-1] in ("GT", "LT") else 2)
    return steps


def server_version() -> tuple[int, ...]:
    text = subprocess.check_output(["redis-server", "--version"], text=True)
    return tuple(map(int, re.findall(r"\d+", text)[:2]))


def rounds(count):
    """Returns each list of steps by its name."""
    found = {"watched expiry": [LATER, ["watched", "string", *LATER], ["watched", "text", *LATER]]}
    found["replica"] = at_replica([
        *(shared.command_of(form, random.Random(0)) for form in shared.FORMS),
        *(["EVAL", f"return redis.call('{name}', 'text')", "0"] for name in ("get", "del"))])
    found["batches at a replica"] = at_replica(REJECTED_BATCHES)
    found.update(faults=FAULTS, methods=[["methods"]])
    if server_version() >= (8, 4):
        found["DELEX at a replica"] = at_replica([["DELEX", "text"]])
        for key in "string", "none", "hash":
            found[f"conditions on {key}"] = conditions(key)
    for seed in range(count):
        chance = random.Random(seed)
        found[f"commands {seed}"] = shared.commands_for(seed)
        found[f"watches {seed}"] = watches(seed)
        found[f"more {seed}"] = [*(shared.command_of(form, chance) for form in MORE_FORMS),
                                 *expiries(chance)]
    for script in shared.SCRIPTS + MORE_SCRIPTS:
        found[script] = shared.commands_around(script)
    return {name: shared.FIRST + steps + shared.ENDS for name, steps in found.items()}


def reply_of(store, call):
    if call.get("script") != LATER[1]:
        return store.serve(call)
    store.tick(100)
    return {"type": "Reply", "resp": "$-1\r\n"}


def play(node, store, number):
    """Returns the results of a round, or the text of a refusal."""
    node.hello(round=number, store_errors=True)
    node.start()
    store.start("store")
    answer, lost = node.input("begin"), set()
    late, ticks_left, is_replica = None, None, False
    while "unsupported" not in answer and not answer["view"]["seen"]:
        if answer.get("send"):
            call = answer["send"][0]["body"]
            if role := re.search(r"become_(\w+)", str(call)):
                is_replica = role[1] == "replica"
            late = None if is_replica and writes(call) else reply_of(store, call)
            word, fault = re.search(r"(lost|once|mute|slow)_\w+|$", str(call)).group(0, 1)
            ticks_left = {"mute": 100, "slow": 2}.get(fault, 0)
            if fault == "lost" or fault == "once" and word not in lost:
                late = None
                lost.add(word)
        if answer["due"] and ticks_left != 0:
            answer = node.input(answer["due"][-1 if is_replica else 0])
        elif ticks_left == 0:
            answer, ticks_left = node.reply(late), None
        else:
            answer, ticks_left = node.tick(), ticks_left - 1
    return answer.get("unsupported") or json.loads(answer["view"]["seen"])
