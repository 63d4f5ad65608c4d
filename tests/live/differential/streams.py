"""The four stream commands that RQ uses."""

import random

from .area import Area, Command

TOP = 2**64 - 1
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
}
FORMS = {
    "x": """xadd K NEW M V [M V] [M]; xadd K 9-* M V; xadd K [nomkstream] maxlen [ROUGHLY] I [limit I] NEW M V;
        xadd K MINID [ROUGHLY] ID [limit I] [NOMKSTREAM] NEW M V; xadd K ODD M V;
        xadd K PART PART PART [PART] [PART] [M V];
        xadd nothing nomkstream * M V; xlen K; xrevrange K + -; xrevrange K TO FROM [count I] [COUNT I];
        xrevrange K ODD ODD; xread [count I] streams K SEEN; xread [COUNT I] STREAMS K K SEEN [SEEN];
        xread streams K ODD; xread block BAD_WAIT_MS streams K 0; xread [noack] [group a b] [count] streams K 0;
        xread count 1 [block 1] streams""",
}
BLOCKING = Area({"x": "xread [count I] block WAIT_MS streams K [K 0] SEEN"}, WORDS)
# Approximate trimming removes whole blocks of 100 entries, so it needs a long stream.
LARGE = Area(
    {
        "x": """xadd big maxlen [~] AT 9999-* a 1; xadd big minid [~] AT 9999-* a 1;
            xadd big maxlen ~ AT limit AT 9999-* a 1; xadd big minid ~ AT limit AT 9999-* a 1;
            xrevrange big AT AT count AT; xread count AT streams big AT; xlen big"""
    },
    {"AT": [0, 1, 99, 100, 101, *range(10, 1500, 47)]},
)


def blocking(rng: random.Random) -> list[Command]:
    """Blocks in a transaction, where the command doesn't wait."""
    return [["multi"], BLOCKING.draw(rng, *BLOCKING.all_forms()[0]), ["exec"]]


def in_a_script(rng: random.Random) -> list[Command]:
    area = rng.choice([AREA, AREA, BLOCKING])
    source = f"redis.setresp({rng.choice('23')}) return redis.{rng.choice(['call', 'pcall'])}(unpack(ARGV))"
    command = area.draw(rng, *rng.choice(area.all_forms()))
    # In RESP3, a script gets a Lua table, which has no order.
    return [["eval", source.replace("3", "2") if len(command) > 4 else source, "0", *command]]


def watched(rng: random.Random) -> list[Command]:
    return [["watch", "x1", "x2"], AREA.draw(rng, *rng.choice(AREA.all_forms())), ["multi"], ["xlen", "x1"], ["exec"]]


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


AREA = Area(FORMS, WORDS, generators=[blocking, in_a_script, watched, automatic_ids, large])
