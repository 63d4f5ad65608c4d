"""Strings, bitmaps, and the commands for keys of any type."""

import random
import re
from typing import Any

from .area import KEY_LETTERS, Area, Command

# A Unix time far enough ahead that nothing expires between the two replies.
LATER = 4_000_000_000

WORDS: dict[str, list[object]] = {
    "TEXT": ["ohmytext", "mynewtext", "abcabcab", "bacbbaca", "\0\0\xff", "\xff\xff\xff", "\xff\xf0\0", "\0"],
    # Redis rounds in binary, so only binary fractions add up to the same 17 decimal places.
    "FLOAT": [0, 1, -1, 2.5, -0.25, "1e2", ".5", "+3.", "-0", "inf", "nan", "x", " 1", ""],
    "TTL": [100_000, 100_000, 0, -1, "x", 2**63 - 1],
    "AT": [LATER, LATER + 1, LATER + 2, 0, "x"],
    "AT_MS": [LATER * 1000, LATER * 1000 + 499, LATER * 1000 + 1500, -1],
    "IF": ["nx", "xx", "gt", "lt", "x"],
    "OPTION": ["nx", "XX", "get", "keepttl", "persist"],
    "OFFSET": [0, 1, 5, 7, 8, 13, 23, 24, 70, -1, "x", 2**32],
    "FIELD": [0, 3, 8, 13, "#0", "#1", "#2", "#-1", -1, "x"],
    "INDEX": [0, 0, 1, 2, 5, 9, 17, 30, -1, -1, -2, -7, -20, -100, 2**63 - 1, "x"],
    "BIT": [0, 1, 0, 1, 2, "x"],
    "UNIT": ["bit", "bit", "BYTE", "x"],
    "BITOP": ["and", "OR", "xor", "not", "x"],
    "WIDTH": ["u1", "i1", "u4", "i5", "u8", "i8", "i16", "u63", "i64", "i64", "u64", "i0", "I8"],
    "AMOUNT": [0, 1, -1, 7, 100, -100, 255, 256, 2**62, -(2**62), "x"],
    "OVERFLOW": ["wrap", "sat", "SAT", "fail", "fail", "x"],
    "DB": [0, 0, 0, 1, 1, 16, -1, "x", 2**31],
    "MODE": ["sync", "ASYNC", "x"],
    "TYPE": ["string", "HASH", "zset", "stream", "x"],
    "GET": ["#", "s*", "h*->a", "h*->", "x"],
    "ORDER": ["asc", "desc"],
    "DIGIT": [1, 2, 3, "1.5", "-1", "1e1"],
}
FORMS = {
    "s": """get K; set K V [OPTION] [OPTION]; set K TEXT; set K V [OPTION] exat AT [OPTION];
        set K V pxat AT_MS [ex TTL];
        set K V ex TTL; setnx K V; setex K TTL V; psetex K TTL V; getset K V; getdel K; getex K [OPTION] [exat AT];
        mget K [K] [K]; mset K V [K V] [K]; msetnx K V [K V]; append K V; strlen K; getrange K INDEX INDEX;
        substr K I I;
        setrange K I V; incr K; decr K; incrby K I; decrby K I; incrbyfloat float FLOAT; incrbyfloat h1 x;
        incrby huge HUGE; decrby huge HUGE; lcs K K [len] [idx]; lcs K K idx [minmatchlen I] [withmatchlen];
        getbit K OFFSET; setbit K OFFSET BIT; bitcount K [INDEX INDEX]; bitcount K INDEX INDEX UNIT;
        bitpos K BIT [INDEX];
        bitpos K BIT INDEX INDEX [UNIT]; bitop BITOP K K [K] [K]; bitfield_ro K [get WIDTH FIELD] [set u8 0 1];
        bitfield K [overflow OVERFLOW] set WIDTH FIELD AMOUNT [get WIDTH FIELD];
        bitfield K [overflow OVERFLOW] incrby WIDTH FIELD AMOUNT [incrby WIDTH FIELD AMOUNT]""",
    "shlezx": """del K [K] [K]; unlink K [K]; exists K [K] [K]; touch K K; type K; rename K K; renamenx K K; move K DB;
        copy K K [replace] [db DB]; expire K TTL [nx]; pexpire K TTL [xx]; expireat K AT [IF] [IF];
        pexpireat K AT_MS [IF];
        ttl K; pttl K; expiretime K; pexpiretime K; persist K; keys PATTERN; dbsize; randomkey; dump K; time; ping [V];
        scan 0 count 999 [match PATTERN] [type TYPE]; scan x; echo V; select DB; swapdb DB DB; publish M V; nosuch [a];
        object refcount h1x; object encoding nothing; object x; restore K I V [replace] [absttl] [idletime I] [freq I];
        flushdb MODE x; flushall x; spublish M V""",
    "lez": """rpush digits DIGIT DIGIT; sort digits [ORDER] [limit I I] [get GET] [get GET] [store K];
        sort digits by s* [ORDER]; sort digits by h*->a [ORDER]; sort digits by nosort [ORDER] [limit I I];
        sort K [ORDER] [store K]; sort_ro K alpha [ORDER] [limit I I] [store K]; sort K by nosort store K""",
}


def comparable(command: Command, reply: Any) -> Any:
    name = command[0]
    if name.endswith(("ttl", "expiretime")) and re.fullmatch(r":\d+", reply):
        return reply if name.endswith("expiretime") and reply.startswith(":4000") else "a time"
    if name in ("randomkey", "dump"):
        return reply[0]
    if name == "time":
        return [reply[0], *(part[1:].isdigit() for part in reply[1:])]
    if name == "scan":
        # A short page depends on the order of the keys.
        return [reply[1], sorted(reply[2])] if "999" in command else reply[0]
    return sorted(reply) if name == "keys" else reply


def flush(rng: random.Random) -> list[Command]:
    return [[rng.choice(["flushdb", "flushall"]), *rng.choice([[], ["sync"], ["ASYNC"]])]]


def dump_and_restore(rng: random.Random) -> list[Command]:
    """The payloads differ, so each server restores its own."""
    script = """local dump = redis.call('dump', KEYS[1])
        return dump and redis.pcall('restore', KEYS[2], ARGV[1], dump, unpack(ARGV, 2))"""
    letter = rng.choice(KEY_LETTERS)
    keys = [letter + rng.choice("123") for _ in range(2)]
    options = rng.choice([["0"], ["0", "replace"], ["1", "absttl", "replace"], [f"{LATER}000", "absttl", "replace"]])
    return [["eval", script, "2", *keys, *options], ["pexpiretime", keys[1]], ["type", keys[1]]]


AREA = Area(FORMS, WORDS, comparable, generators=[flush, dump_and_restore])
