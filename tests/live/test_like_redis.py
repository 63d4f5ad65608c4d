"""Random commands go to a cluster and to a real Redis, and each reply is the same but for what the book names."""

import os
import random
import re
from pathlib import Path
from typing import Any

import pytest
from servers import Wire, redis_server, scaled, serve

SEED = int(os.environ.get("SEED", "1"))
COMMANDS = scaled(5_000, exhaustive=15_000, full=250_000)
# Far ahead, so that nothing expires between the two replies.
LATER = 4_000_000_000

# A capital stands for one of these. Fractions are binary: Redis adds with more digits than a double has.
WORDS: dict[str, list[object]] = {
    "M": ["a", "b", "c", "ab", "", "7", "\xff\r\n"],
    "V": ["milk", "", "0", "12", "-3", "1.5", "007", " 1", "a\0b"],
    "I": [0, 0, 1, 1, 2, 3, 9, -1, -1, -2, -9, "x", "+1"],
    "F": [0, 1, 1, 2, -1, 2.5, -0.25, "1e2", "inf", "-inf", "nan", "x"],
    "B": [0, 1, "(1", 2.5, "(2.5", "-inf", "-inf", "+inf", "+inf", "x"],
    "L": ["-", "+", "[a", "(a", "[b", "(c", "a"],
    "H": [2**63 - 1, -(2**63), 2**63, 1, -1],
    "R": [100_000, 100_000, 0, -1, "x", 2**63 - 1],
    "T": [LATER, LATER + 1, LATER + 2, 0, "x"],
    "U": [LATER * 1000, LATER * 1000 + 499, LATER * 1000 + 1500, -1],
    "P": ["*", "a*", "?", "*[12]", "[^s]*", "[a-h]*", "\\{t}*", "*t*1", "[b-a]", "[a"],
    "E": ["nx", "xx", "gt", "lt", "x"],
    "O": ["nx", "XX", "get", "keepttl", "persist"],
    "Z": ["nx", "xx", "gt", "lt", "ch", "incr"],
}
# By the letter that their keys mostly have. K is a key, and what stands in brackets may be left out.
FORMS = {
    "s": """get K; set K V [O] [O]; set K V [O] exat T [O]; set K V pxat U [ex R]; set K V ex R; setnx K V; setex K R V;
        psetex K R V; getset K V; getdel K; getex K [O] [exat T]; mget K [K] [K]; mset K V [K V] [K]; append K V;
        msetnx {t}s1 V [{t}s2 V]; strlen K; getrange K I I; setrange K I V; incr K; decr K; incrby K I; decrby K I;
        incrbyfloat float F; incrbyfloat h1 x; incrby huge H; decrby huge H""",
    "h": """hset K M V [M V] [M]; hmset K M V; hsetnx K M V; hget K M; hmget K M [M]; hgetall K; hdel K M [M];
        hexists K M; hlen K; hstrlen K M; hkeys K; hvals K; hincrby K M I; hincrbyfloat K M F; hscan K 0 [match P]""",
    "e": """sadd K M [M] [M]; sadd K M M; srem K M [M]; smembers K; sismember K M; smismember K M M; scard K;
        spop K 99; spop K -1; srandmember K 99; sadd one a; spop one; srandmember one [I]; smove K K M; sinter K [K];
        sunion K K [K]; sdiff K K [K]; sinterstore K K K; sunionstore K K K; sdiffstore K K K; sscan K 0 [match P]""",
    "z": """zadd K F M [F M]; zadd K 1 M 2 M 3 M; zadd K Z [Z] F M [F M]; zincrby K F M; zrem K M [M]; zscore K M;
        zmscore K M M; zcard K; zrank K M; zrevrank K M; zscan K 0 [match P]; zrange K I I [rev] [withscores];
        zrange K B B byscore [rev] [limit I I] [withscores]; zrevrange K I I [withscores] [limit I I]; zcount K B B;
        zrangebyscore K B B [withscores] [limit I I]; zrevrangebyscore K B B [rev]; zremrangebyrank K I I;
        zremrangebyscore K B B; zpopmin K [I]; zpopmax K [I]; zadd names 0 M; zrangebylex names L L [limit I I];
        zrange names L L bylex [rev] [withscores]""",
    "l": "lpush K V [V]; rpush K V V [V]; lpop K [I]; rpop K [I]; llen K; lindex K I; lrange K I I; ltrim K I I",
    "shezl": """del K [K] [K]; unlink K [K]; exists K [K] [K]; touch K K; type K; rename K K; renamenx K K;
        copy K K [replace] [db 0]; expire K R [nx]; pexpire K R [xx]; expireat K T [E] [E]; pexpireat K U [E]; ttl K;
        pttl K; expiretime K; pexpiretime K; persist K; keys P; dbsize; ping [V]; echo V; select 0; nosuch [a];
        scan 0 count 999 [match P] [type hash]; exec; discard; unwatch; get; client setname M; client getname""",
}
ALL = [(letters, form.strip()) for letters, forms in FORMS.items() for form in forms.split(";")]
UNORDERED = {"keys", "hkeys", "hvals", "smembers", "spop", "srandmember", "sinter", "sunion", "sdiff", "scan", "sscan"}


def draw(rng: random.Random, letters: str, form: str, tags: list[str]) -> list[str]:
    def word(part: str) -> str:
        if part == "K":
            return rng.choice(tags) + rng.choice(letters if rng.random() < 0.95 else "shezl") + rng.choice("12")
        return str(rng.choice(WORDS.get(part, [part])))

    return [word(part) for part in re.sub(r"\[(.*?)]", lambda found: rng.choice(["", found[1]]), form).split()]


def conversation(rng: random.Random) -> list[list[str]]:
    if rng.random() < 0.02:
        return [["flushdb"]]
    if rng.random() < 0.7:
        return [draw(rng, *rng.choice(ALL), ["", "", "{t}"]) for _ in range(rng.randint(1, 40))]
    on_keys = [(letters, form) for letters, form in ALL if " K" in form or form == "get"]
    queued = [draw(rng, *rng.choice(on_keys), ["{t}"]) for _ in range(rng.randint(0, 4))]
    watch = [["watch", "{t}s1"], ["set", "{t}s1", "1"]][: rng.randint(0, 2)]
    return [*watch, ["multi"], *queued, [rng.choice(["exec", "exec", "exec", "discard"])]]


def comparable(name: str, reply: Any) -> Any:
    """Without the order that Redis does not promise, and the time that passes."""
    if isinstance(reply, str):
        is_time = name.endswith(("ttl", "expiretime")) and re.fullmatch(r":\d+", reply)
        is_exact = name.endswith("expiretime") and reply.startswith(":4000")
        return "a time" if is_time and not is_exact else reply
    if name.endswith("scan"):
        assert reply[1] == "$0"
        reply = reply[2]
    if name in ("hgetall", "hscan", "zscan"):
        return [reply[0], *sorted(zip(reply[1::2], reply[2::2]))]
    return sorted(reply) if name in UNORDERED else reply


def replies(server: Wire, commands: list[list[str]]) -> list[Any]:
    told = server.pipeline(commands)
    if ["multi"] in commands and isinstance(told[-1], list):
        queued = commands[commands.index(["multi"]) + 1 : -1]
        told[-1] = [comparable(command[0], reply) for command, reply in zip(queued, told[-1][1:], strict=True)]
    return [comparable(command[0], reply) for command, reply in zip(commands, told)]


@pytest.mark.parametrize("protocol", [2, 3])
def test_every_reply_is_that_of_redis(tmp_path: Path, protocol: int) -> None:
    rng, count = random.Random(f"{SEED} {protocol}"), 0
    with serve(tmp_path, "--table cas --sync second") as cluster, redis_server(tmp_path) as host:
        # A connection has a state, so each has its twin.
        twins = [(cluster.node(number), Wire(host)) for number in (1, 2, 3)]
        for twin in twins:
            assert all(f":{protocol}" in server("hello", protocol) for server in twin)
        while count < COMMANDS:
            commands, (ours, theirs) = conversation(rng), rng.choice(twins)
            for command, own, other in zip(commands, replies(ours, commands), replies(theirs, commands)):
                count += 1
                assert own == other, f"SEED={SEED}, command {count}: {command}"


def test_every_command_on_keys_is_drawn_and_has_its_keys_where_redis_has(tmp_path: Path) -> None:
    drawn = {form.split()[0] for _, form in ALL} | {"watch"}
    with serve(tmp_path, "--table cas --nodes 1") as cluster, redis_server(tmp_path) as host:
        for own in cluster.node(1)("command")[1:]:
            name = own[1][1:]
            if name not in ("siblings", "kvorum"):
                other = Wire(host)("command info", name)[1]
                assert (own[1:3], own[4:7]) == (other[1:3], other[4:7])
                assert own[4] == ":0" or name in drawn


@pytest.mark.parametrize("table", ["cas", "siblings"])
def test_no_words_end_a_node(tmp_path: Path, table: str) -> None:
    rng = random.Random(SEED)
    words = [word for some in WORDS.values() for word in some]
    words += ["limit", "count", "match", "info", "docs", "getkeys", "auth", "ex"]
    with serve(tmp_path, f"--nodes 1 --sync second --table {table}") as cluster:
        node = cluster.node(1)
        names = [name[1:] for name in node("command list")[1:] if name not in ("$quit", "$multi")]
        for _ in range(COMMANDS // 50):
            chosen = rng.choice([words, WORDS["H"]])
            commands = [[rng.choice(names), rng.choice("abc"), *rng.choices(chosen, k=5)] for _ in range(50)]
            node.pipeline([command[: rng.randint(1, 7)] for command in commands])
            node(rng.choice(names), *rng.choices(words, k=rng.randint(1, 3)))
        assert node.figure("life") == 1, f"SEED={SEED}"
