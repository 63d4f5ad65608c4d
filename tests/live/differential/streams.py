"""Streams and consumer groups."""

import random
import time
from typing import Any

from .area import KEY_LETTERS, Area, Command

TOP = 2**64 - 1
HOUR_MS = 3_600_000
# Some are invalid, and Redis accepts the others only because of how it parses numbers.
ODD_IDS = ["", "x", "1-", "-1", "1--1", "1-2-3", "*-1", 2**64, "+2-+1", " 3", "04-01", "4- -1", "3\0x", "0" * 127 + "1"]

WORDS: dict[str, list[object]] = {
    "NEW": [*range(8), "0-*", "2-*", "5-*", "5-3", "0-1", *["9-*"] * 12],
    "ID": [0, 0, "0-0", 1, 2, 5, "5-1", 9, "9-2", "9-5", 10, f"5-{TOP}", f"{TOP}-{TOP}", "5-*", "-", "+"],
    "ODD": [*ODD_IDS],
    "FROM": ["-", "-", "-", "+", 0, 2, 5, "5-1", "9-2", "(0", "(5", "(9-1", "(", "(-", f"({TOP}-{TOP}", f"(5-{TOP}"],
    "TO": ["+", "+", "+", "-", 2, 5, 9, "9-3", "(9", "(9-2", "(5-0", "(0-0", "(+", "$"],
    "SEEN": [0, 0, 0, "0-1", 2, "5-1", 9, "9-2", "$", "$", ">", "-", f"{TOP}-{TOP}"],
    "ROUGHLY": ["~", "=", "~", "=", "x"],
    "WAIT_MS": [0, 1, 500, -1, "x", 0.5],
    "BAD_WAIT_MS": [-1, "x", "", 0.5],
    "PART": ["maxlen", "MINID", "limit", "nomkstream", "~", "=", 0, 1, 2, "9-*"],
    "G": ["g", "g", "g", "g", "streams", "g" * 70 + "1", "g" * 70 + "2"],
    "C": ["ann", "ann", "bob", "", "c" * 70 + "1", "c" * 70 + "2"],
    "START": [0, 0, 0, "$", 3, "9-1", 99, "-", "+", "x"],
    "UNSEEN": [*">>>>>>", 0, 0, 3, "9-1", "$", "-", f"{TOP}-{TOP}"],
    "ENTRY": [*range(10), *(f"9-{sequence}" for sequence in range(1, 6)), "x"],
    # An entry is idle for no time, for ten hours or for decades, so the speed of the test doesn't matter.
    "MIN_IDLE": [0, 0, 0, -1, 5 * HOUR_MS, 15 * HOUR_MS, "x"],
    "AGO": [0, 10 * HOUR_MS, 10 * HOUR_MS, -5, 2**62, "x"],
    "WHEN": [0, 1000, -1, 2**62],
}
GROUP_FORMS = """xgroup create K G START [mkstream] [entriesread I]; xgroup SETID K G START [entriesread I];
    xgroup destroy K G; xgroup createconsumer K G C; xgroup delconsumer K G C; xgroup x K;
    xreadgroup group G C [count I] [noack] streams K UNSEEN; xreadgroup [count 1] GROUP G C streams K K UNSEEN [UNSEEN];
    xreadgroup count 1 noack streams K >; xack K G ENTRY [ENTRY] [ENTRY];
    xpending K G; xpending K G [idle MIN_IDLE] FROM TO I [C];
    xclaim K G C MIN_IDLE ENTRY [ENTRY] [ENTRY] [idle AGO] [force] [justid];
    xclaim K G C 0 ENTRY [time WHEN] [retrycount I] [lastid ENTRY] [FORCE];
    xautoclaim K G C MIN_IDLE FROM [count I] [justid]; xinfo stream K; xinfo STREAM K [full] [count I];
    xinfo groups K; xinfo consumers K G; xinfo x K; xrange K FROM TO [count I];
    xsetid K ENTRY [entriesadded I] [maxdeletedid ENTRY]"""
FORMS = {
    KEY_LETTERS: "memory usage K [samples I]; memory x",
    "x": f"""xadd K NEW M V [M V] [M]; xadd K 9-* M V; xadd K [nomkstream] maxlen [ROUGHLY] I [limit I] NEW M V;
        xadd K MINID [ROUGHLY] ID [limit I] [NOMKSTREAM] NEW M V; xadd K ODD M V;
        xadd K PART PART PART [PART] [PART] [M V];
        xadd nothing nomkstream * M V; xlen K; xrevrange K + -; xrevrange K TO FROM [count I] [COUNT I];
        xrevrange K ODD ODD; xread [count I] streams K SEEN; xread [COUNT I] STREAMS K K SEEN [SEEN];
        xread streams K ODD; xread block BAD_WAIT_MS streams K 0; xread [noack] [group a b] [count] streams K 0;
        xread count 1 [block 1] streams; xtrim K maxlen [ROUGHLY] I [limit I]; xtrim K minid [ROUGHLY] ID;
        xtrim K PART PART [PART] [PART]; xdel K 8 [x]; {GROUP_FORMS}""",
}
BLOCKING = Area(
    {"x": "xread [count I] block WAIT_MS streams K [K 0] SEEN; xreadgroup group G C block WAIT_MS streams K UNSEEN"},
    WORDS,
)
# Only these forms delete existing entries, because that changes where Redis ends a block for approximate trimming.
QUEUE = Area(
    {
        "x": f"""{GROUP_FORMS}; xdel K ENTRY [ENTRY]; xdel K ENTRY; xadd K 9-* M V; xadd K 9-* M V; xtrim K minid ENTRY;
            xreadgroup group g C count 2 streams K >; xreadgroup group G C count 1 streams K >; xinfo groups K;
            xrevrange K TO FROM"""
    },
    WORDS,
    never_cut=frozenset({"xpending"}),
)
# Approximate trimming removes whole blocks of 100 entries, so it needs a long stream.
LARGE = Area(
    {
        "x": """xadd big maxlen [~] AT 9999-* a 1; xadd big minid [~] AT 9999-* a 1;
            xadd big maxlen ~ AT limit AT 9999-* a 1; xadd big minid ~ AT limit AT 9999-* a 1;
            xrevrange big AT AT count AT; xread count AT streams big AT; xlen big;
            xtrim big maxlen ~ AT [limit AT]; xrange big AT AT count AT"""
    },
    {"AT": [0, 1, 99, 100, 101, *range(10, 1500, 47)]},
)


def in_hours(idle: str) -> int:
    """Rounds an idle time. Anything above a day counts as a day."""
    return min(round(int(idle[1:]) / HOUR_MS), 24)


def comparable_info(reply: Any, field: Any = None) -> Any:
    if isinstance(reply, list):
        return [comparable_info(item, before) for before, item in zip([None, *reply], reply)]
    if field in ("$radix-tree-keys", "$radix-tree-nodes"):
        return reply[0]
    # Redis 7.0 counts trimmed entries as unread. The tests of kvorum-keyspace check the number.
    if field == "$lag":
        return reply[0]
    if field == "$idle":
        return in_hours(reply)
    if reply[0] == ":" and int(reply[1:]) > 10**12:
        return f"{round((time.time() * 1000 - int(reply[1:])) / HOUR_MS)} hours ago"
    return reply


def comparable(command: Command, reply: Any) -> Any:
    if command[0] == "memory":
        return reply[0]
    if command[0] == "xpending" and len(command) > 3:
        return [[*row[:3], in_hours(row[3]), *row[4:]] for row in reply[1:]]
    return comparable_info(reply) if command[0] == "xinfo" else reply


def draw_except(rng: random.Random, area: Area, prefixes: tuple[str, ...]) -> Command:
    return area.draw(rng, *rng.choice([form for form in area.all_forms() if not form[1].startswith(prefixes)]))


def queue(rng: random.Random) -> list[Command]:
    """Keeps using one stream that has a group, and then compares all the state of a copy."""
    start = [f"xadd queue {ms} job {ms}" for ms in range(1, 10)]
    start += ["xgroup create queue g 0", f"xreadgroup group g ann count {rng.randint(1, 9)} streams queue >"]
    steps = [QUEUE.draw(rng, "x", form.replace(" K", " queue")) for _, form in rng.choices(QUEUE.all_forms(), k=30)]
    restore = "return(redis.call('restore','twin',0,redis.call('dump','queue')))"
    copy = rng.choice(["copy queue twin", "rename queue twin", f"eval {restore} 0"])
    end = [copy, "xinfo stream twin full count 0", "del queue twin"]
    return [*map(str.split, start), *steps, *map(str.split, end)]


def blocking(rng: random.Random) -> list[Command]:
    """Blocks in a transaction, where the command doesn't wait."""
    return [["multi"], BLOCKING.draw(rng, *rng.choice(BLOCKING.all_forms())), ["exec"]]


def in_a_script(rng: random.Random) -> list[Command]:
    area = rng.choice([AREA, AREA, BLOCKING])
    source = f"redis.setresp({rng.choice('23')}) return redis.{rng.choice(['call', 'pcall'])}(unpack(ARGV))"
    command = draw_except(rng, area, ("memory", "xinfo", "xpending", "xgroup"))
    # In RESP3, a script gets a Lua table, which has no order.
    return [["eval", source.replace("3", "2") if len(command) > 4 else source, "0", *command]]


def watched(rng: random.Random) -> list[Command]:
    command = draw_except(rng, AREA, ("xsetid", "xgroup destroy"))
    return [["watch", "x1", "x2"], command, ["multi"], ["xlen", "x1"], ["exec"]]


def automatic_ids(rng: random.Random) -> list[Command]:
    """After an ID in the future, the next one doesn't depend on the clock."""
    last = rng.choice([f"{2**50}-7", f"{2**50}-{TOP}", f"{TOP}-{TOP - 1}"])
    adds = [f"xadd auto maxlen {rng.choice('012')} {name} a 1" for name in (last, "*", "*")]
    lines = [*adds, "object encoding auto", "type auto", "xrevrange auto + -", "del auto"]
    return [line.split() for line in lines]


def large(rng: random.Random) -> list[Command]:
    count = rng.choices([100, 250, 1400], [3, 3, 1])[0]
    fill = ["eval", "for n = 1, ARGV[1] do redis.call('xadd', 'big', n, 'a', n) end", "0", str(count)]
    steps = [LARGE.draw(rng, *rng.choice(LARGE.all_forms())) for _ in range(6)]
    return [fill, ["expire", "big", "9999"], *steps, ["xrevrange", "big", "+", "-"], ["ttl", "big"], ["del", "big"]]


# Redis ignores an extra argument of XPENDING, which Kvorum rejects.
AREA = Area(FORMS, WORDS, comparable, QUEUE.never_cut, [blocking, in_a_script, watched, automatic_ids, large, queue])
