"""Hashes, lists, sets and sorted sets."""

import random
from typing import Any

from .area import Area, Command

# A name of more than 64 bytes is stored under a digest.
LONG = "j" * 64
NAMES = ["a", "b", "c", "ab", "", "7", "-2", "\xff\r\n", LONG, LONG + "a", LONG + "b", LONG * 40]

WORDS: dict[str, list[object]] = {
    "NAME": [*NAMES],
    "ITEM": ["a", "a", "b", "c", "", LONG * 40],
    "SCORE": [0, 1, 1, 2, 3, -1, 2.5, -0.25, "1e2", "inf", "-inf", "+inf", "nan", "x", ""],
    "STEP": [1, -1, 2.5, -0.25, "1e2", "inf", "nan", "x"],
    "WEIGHT": [0, 1, 1, 2, -1, 0.5, "inf", "x"],
    "BOUND": [
        "-inf",
        "-inf",
        "+inf",
        "+inf",
        "(inf",
        "(-inf",
        0,
        1,
        "(1",
        2.5,
        "(3",
        "(",
        "",
        " 1",
        "1e999",
        "nan",
        "x",
    ],
    "EDGE": ["-", "-", "+", "+", "[a", "(a", "[b", "(c", "[", "(", f"[{LONG}", f"({LONG}a", "a", "+a", ""],
    "FLAG": ["nx", "xx", "gt", "lt", "CH", "incr"],
    "SIDE": ["left", "RIGHT", "left", "right", "x"],
    "END": ["min", "MAX", "min", "max", "x"],
    "WHERE": ["before", "AFTER", "before", "after", "x"],
    "HOW": ["sum", "MIN", "max", "x"],
    "N": [2, 2, 2, 2, 2, 2, 1, 3, 0, -1, "x"],
    "COUNT": [0, 1, 2, 3, 99, -1, "x", 2**63 - 1],
    "PICKS": [0, 1, 2, 99, -1, -5, "x", 2**63 - 1, -(2**63)],
    "ALL_OR_NONE": [0, 9999, -1, "x"],
    "BAD_WAIT": [-1, "x", "", "1e100"],
    "WAIT": [0, 1, 0.5, -1, "x"],
}
FORMS = {
    "h": """hset K NAME V [NAME V] [NAME ITEM]; hmset K NAME V [NAME V]; hsetnx K NAME V; hget K NAME; hlen K;
        hmget K NAME [NAME]; hgetall K; hkeys K; hvals K; hdel K NAME [NAME]; hexists K NAME; hstrlen K NAME;
        hincrby K NAME I; hincrby K huge HUGE; hincrbyfloat K NAME STEP; hrandfield K; hrandfield K PICKS [withvalues];
        hscan K 0 count 9999 [match PATTERN]; hscan K x; hscan K 0 count 9999 [count 0] [type hash]""",
    "l": """lpush K ITEM [ITEM] [ITEM]; rpush K ITEM [ITEM] [ITEM]; lpushx K ITEM [ITEM]; rpushx K ITEM; lpop K [COUNT];
        rpop K [COUNT]; llen K; lindex K I; lset K I ITEM; lrange K I I; lrange K 0 -1; lrange K HUGE HUGE; ltrim K I I;
        linsert K WHERE ITEM ITEM; lrem K I ITEM; lpos K ITEM [rank I] [count I] [maxlen I]; lmove K K SIDE SIDE;
        rpoplpush K K; lmpop N K K SIDE [count COUNT]; blpop K [K] BAD_WAIT; brpop K BAD_WAIT; brpoplpush K K BAD_WAIT;
        blmove K K SIDE SIDE BAD_WAIT; blmpop BAD_WAIT N K K SIDE""",
    "e": """sadd K NAME [NAME] [NAME]; sadd K NAME NAME NAME NAME; srem K NAME [NAME]; scard K; sismember K NAME;
        smismember K NAME [NAME]; smembers K; smove K K NAME; spop K ALL_OR_NONE [x]; spop nothing; srandmember K;
        srandmember K PICKS; sscan K 0 count 9999 [match PATTERN]; sunion K [K] [K]; sinter K [K] [K]; sdiff K [K] [K];
        sunionstore K K [K]; sinterstore K K [K]; sdiffstore K K [K]; sintercard N K K [limit I]""",
    "z": """zadd K [FLAG] [FLAG] SCORE NAME [SCORE NAME]; zadd K I NAME I NAME I NAME; zincrby K SCORE NAME; zcard K;
        zrem K NAME [NAME]; zscore K NAME; zmscore K NAME [NAME]; zrank K NAME; zrevrank K NAME; zrandmember K;
        zrandmember K PICKS [withscores]; zscan K 0 count 9999 [match PATTERN]; zrange K I I [rev] [withscores];
        zrange K I I limit I I; zrange K HUGE HUGE [rev]; zrange K BOUND BOUND byscore [rev] [limit I I] [withscores];
        zrevrange K I I [withscores] [rev]; zrangebyscore K BOUND BOUND [withscores] [limit I I];
        zrevrangebyscore K BOUND BOUND [limit I I] [withscores]; zrangestore K K I I [rev] [withscores];
        zrangestore K K BOUND BOUND byscore [rev] [limit I I]; zcount K BOUND BOUND; zremrangebyrank K I I;
        zremrangebyscore K BOUND BOUND; zpopmin K [COUNT]; zpopmax K [COUNT]; zmpop N K K END [count COUNT];
        bzpopmin K [K] BAD_WAIT; bzpopmax K BAD_WAIT; bzmpop BAD_WAIT N K K END;
        zadd names 0 NAME 0 NAME 0 NAME; zrange names EDGE EDGE bylex [rev] [limit I I] [withscores];
        zrangebylex names EDGE EDGE [limit I I]; zrevrangebylex names EDGE EDGE [limit I I]; zlexcount names EDGE EDGE;
        zremrangebylex names EDGE EDGE; zrangestore K names EDGE EDGE bylex [rev]; zlexcount K - +""",
    "zze": """zunion N K K [weights WEIGHT WEIGHT] [aggregate HOW] [withscores]; zunion 3 K K K withscores;
        zinter N K K [weights WEIGHT WEIGHT] [aggregate HOW] [withscores]; zdiff N K K [withscores] [aggregate min];
        zunionstore K N K K [weights WEIGHT WEIGHT] [aggregate HOW]; zdiffstore K N K K [withscores];
        zinterstore K N K K [weights WEIGHT WEIGHT] [aggregate HOW]; zintercard N K K [limit I] [withscores]""",
}
BLOCKING_FORMS = {
    "l": """blpop K [K] WAIT; brpop K [K] WAIT; brpoplpush K K WAIT; blmove K K SIDE SIDE WAIT;
        blmpop WAIT N K K SIDE [count COUNT]""",
    "z": "bzpopmin K [K] WAIT; bzpopmax K [K] WAIT; bzmpop WAIT N K K END [count COUNT]",
}
BLOCKING = Area(BLOCKING_FORMS, WORDS)
# These forms run on collections with several nodes and pages, which are deleted before any other form can see them.
LARGE = Area(
    {
        "l": """lrange big AT AT; lindex big AT; linsert big WHERE ONE new; lrem big I ONE; lpos big ONE rank I count 0;
            lpop big AT; rpop big AT; ltrim big I AT; lmove big big SIDE SIDE""",
        "z": """zrange big AT AT [rev] withscores; zrank big ONE; zrem big ONE ONE; zincrby big AT ONE;
            zrange big AT AT byscore [rev] limit AT I; zremrangebyrank big AT AT; zremrangebyscore big AT AT;
            zcount big AT AT; zpopmax big AT; zunionstore big 2 big big; zrangestore big big I AT""",
        "h": "hdel big ONE ONE ONE; hset big ONE V; hgetall big; hmget big ONE ONE",
        "e": "srem big ONE ONE ONE; sadd big ONE; smembers big; sintercard 2 big big limit AT; sunionstore big big e1",
    },
    {
        **WORDS,
        "AT": [*range(-700, 700, 37)],
        "ONE": [f"{prefix}{number}" for prefix in ("", LONG) for number in range(40)],
    },
)


def pairs(items: list[Any]) -> list[Any]:
    return sorted(zip(items[::2], items[1::2], strict=True))


def without_negative_zero(reply: Any) -> Any:
    if isinstance(reply, list):
        return [without_negative_zero(item) for item in reply]
    return reply[0] + "0" if reply in ("$-0", ",-0") else reply


def comparable(command: Command, reply: Any) -> Any:
    name = command[0]
    if name in ("hrandfield", "srandmember", "zrandmember"):
        return [reply[0], *(item[0] for item in reply[1:])] if isinstance(reply, list) else reply[0]
    if name in ("hscan", "sscan", "zscan"):
        # A short page depends on the order of the elements.
        if "9999" not in command:
            return reply[0]
        items = without_negative_zero(reply[2][1:])
        return [reply[1], sorted(items) if name == "sscan" else pairs(items)]
    if name == "hgetall":
        return [reply[0], pairs(reply[1:])]
    if name in ("hkeys", "hvals", "smembers", "sunion", "sinter", "sdiff", "spop") and isinstance(reply, list):
        return [reply[0], sorted(reply[1:])]
    return without_negative_zero(reply) if name.startswith(("z", "bz")) else reply


def blocking(rng: random.Random) -> list[Command]:
    """Runs blocking commands in a transaction, where they don't wait."""
    return [["multi"], *(BLOCKING.draw(rng, *rng.choice(BLOCKING.all_forms())) for _ in range(3)), ["exec"]]


def single_pop(rng: random.Random) -> list[Command]:
    return [
        ["del", "one"],
        ["sadd", "one", rng.choice(NAMES)],
        ["srandmember", "one"],
        ["spop", "one"],
        ["exists", "one"],
    ]


def large(rng: random.Random) -> list[Command]:
    letter = rng.choice("llzzhe")
    fill = [{"l": "rpush", "z": "zadd", "h": "hset", "e": "sadd"}[letter], "big"]
    for _ in range(rng.choice([40, 200, 700])):
        name = rng.choice(["", LONG]) + str(rng.randrange(40 if letter == "l" else 400))
        fill += {"z": [str(rng.randrange(-20, 20) * 20), name], "h": [name, "1"]}.get(letter, [name])
    forms = [form for letters, form in LARGE.all_forms() if letters == letter]
    read = {"l": "lrange big 0 -1", "z": "zrange big 0 -1 withscores", "h": "hgetall big", "e": "smembers big"}[letter]
    return [fill, *(LARGE.draw(rng, letter, rng.choice(forms)) for _ in range(12)), read.split(), ["del", "big"]]


# Cutting these short would make them pop at random or wait.
NEVER_CUT = frozenset({"spop", *(form.split()[0] for _, form in BLOCKING.all_forms())})
AREA = Area(FORMS, WORDS, comparable, NEVER_CUT, [blocking, single_pop, large])
