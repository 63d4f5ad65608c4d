"""Sends the same random commands to a Raft cluster and to a real Redis. The replies must be equal, except for the
differences that the docs list."""

import itertools
import os
import random
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import pytest
from differential import collections, scripts, streams, strings
from differential.area import COMMON_WORDS, Area, Command
from redis import RedisCluster
from servers import PORT, Wire, redis_server, scaled, serve

SEED = int(os.environ.get("SEED", "1"))
COMMANDS = scaled(5_000, exhaustive=15_000, full=300_000)
AREAS = [strings.AREA, collections.AREA, streams.AREA, scripts.AREA]
FORMS = [(area, letters, form) for area in AREAS for letters, form in area.all_forms()]
GENERATORS = [generator for area in AREAS for generator in area.generators]
AREA_OF = {form.split()[0]: area for area, _, form in FORMS}
CONNECTION = Area(
    {
        "s": """exec; discard; unwatch; watch; multi x; client setname M; client getname; pubsub channels [PATTERN];
            pubsub numsub [M]; pubsub numpat; unsubscribe M; punsubscribe M; auth x; hello 4; wait 0 x; reset x;
            pubsub shardchannels [PATTERN]; pubsub shardnumsub [M]; sunsubscribe M"""
    },
    never_cut=frozenset({"multi", "hello", "reset", "client", "pubsub", "unsubscribe", "punsubscribe", "sunsubscribe"}),
)
WITH_SUBCOMMANDS = {"memory", "object", "script", "xgroup", "xinfo"}
SUBSCRIPTIONS = {"subscribe", "psubscribe", "ssubscribe"}
# These describe the server or its cluster, or end the connection, so a single Redis is no reference for them.
# Each has a valid call, a pattern for its reply, and an invalid call if there is one.
NOT_COMPARED = {
    "asking": ("asking", r"^\+OK$", "asking x"),
    "backup": ("backup start", r"^\['[*%]'", "backup x"),
    "cluster": ("cluster keyslot foo", "^:12182$", "cluster keyslot"),
    "command": ("command docs xlen", r"'\$group', '\$stream'", "command getkeys get"),
    "config": ("config get databases", r"'\$16'", "config set databases 1"),
    "info": ("info server", "redis_version:7", None),
    "kvorum": ("kvorum leader key", r"^\$n1$", "kvorum leader"),
    "lastsave": ("lastsave", r"^:\d{10}$", "lastsave x"),
    "readonly": ("readonly", r"^\+OK$", "readonly x"),
    "readwrite": ("readwrite", r"^\+OK$", "readwrite x"),
    "role": ("role", r"'\$master'", "role x"),
    "quit": ("quit", r"^\+OK$", None),
}
COMPARED = set(AREA_OF) | {form.split()[0] for _, form in CONNECTION.all_forms()} | SUBSCRIPTIONS
# These accept any arguments, as long as their number is right.
FAIL_ONLY_BY_ARITY = {
    "dbsize",
    "del",
    "dump",
    "echo",
    "exists",
    "expiretime",
    "keys",
    "mget",
    "mset",
    "msetnx",
    "persist",
}
FAIL_ONLY_BY_ARITY |= {"pexpiretime", "ping", "pttl", "publish", "punsubscribe", "randomkey", "reset", "setnx", "time"}
FAIL_ONLY_BY_ARITY |= {"spublish", "sunsubscribe", "touch", "ttl", "type", "unlink", "unsubscribe", "unwatch"}
# The outcomes that the forms reach seldom or never.
SEQUENCES = [
    "multi; multi; watch s1; discard",
    "multi; exec; ping",
    "pexpireat s1 x",
    "multi; set s1 1; exec x; exec; get s1",
    "watch s1; set s1 2; exec x; multi; exec",
    "auth default any; wait 0 -1; client no-evict on; client no-evict x; reset",
    "flushdb; rpush l1 a b c d e; blpop l1 0; brpop l1 0; blmpop 0 1 l1 left",
    "flushdb; rpush l1 a b; brpoplpush l1 l2 0; blmove l1 l2 left left 0",
    "flushdb; zadd z1 1 a 2 b 3 c; bzpopmin z1 0; bzpopmax z1 0; bzmpop 0 1 z1 min",
]
# The docs list these replies as different, so other tests check them: the subscribers' test for HELLO,
# `dump_and_restore` for RESTORE, and the test of the commands that aren't compared for the rest.
SUCCESS_DIFFERS, ERROR_DIFFERS = {"hello", "restore", "wait"}, {"pubsub"}


def draw(rng: random.Random) -> Command:
    area, letters, form = rng.choice(FORMS)
    return area.draw(rng, letters, form)


def conversation(rng: random.Random) -> list[Command]:
    kind = rng.random()
    if kind < 0.5:
        return rng.choice(GENERATORS)(rng)
    if kind < 0.55:
        return [CONNECTION.draw(rng, *rng.choice(CONNECTION.all_forms()))]
    if kind < 0.85:
        return [draw(rng) for _ in range(rng.randint(1, 60))]
    watch = [["watch", "s1", "l1"], rng.choice([["set", "s1", "1"], ["del", "l1"], ["get", "s1"]])][: rng.randint(0, 2)]
    # Redis checks a subcommand when it queues it, and Kvorum when it runs it.
    queued = [
        command for command in (draw(rng) for _ in range(rng.randint(0, 4))) if command[0] not in WITH_SUBCOMMANDS
    ]
    queued += rng.choice([[], scripts.script(rng)])
    return [*watch, ["multi"], *queued, [rng.choice(["exec", "exec", "exec", "discard"])]]


def with_errno_cleared(commands: list[Command]) -> list[Command]:
    """After a float has overflowed, Redis 7.0 fails a numeric SORT until it has parsed another float."""
    clear = ["zadd", "errno", "0", "a"]
    return [step for command in commands for step in ([clear, command] if "sort" in command[0] else [command])]


def comparable(command: Command, reply: Any) -> Any:
    if command[0] not in AREA_OF or (isinstance(reply, str) and reply.startswith(("-", "+QUEUED"))):
        return reply
    return AREA_OF[command[0]].comparable(command, reply)


def replies(server: Wire, commands: list[Command]) -> list[tuple[Command, Any]]:
    """Pairs each command with its reply. A queued command also appears with its part of the reply to EXEC."""
    pairs = list(zip(commands, server.pipeline(commands), strict=True))
    if ["multi"] in commands and commands[-1] == ["exec"] and isinstance(pairs[-1][1], list):
        pairs[-1:] = zip(commands[commands.index(["multi"]) + 1 : -1], pairs[-1][1][1:], strict=True)
    return [(command, comparable(command, reply)) for command, reply in pairs]


def outcome(command: Command, reply: Any) -> str:
    if not (isinstance(reply, str) and reply.startswith("-")):
        return "queued" if reply == "+QUEUED" else "success"
    return "arity" if f"wrong number of arguments for '{command[0]}'" in reply else "error"


def compare(tmp_path: Path, protocol: int, conversations: Iterable[list[Command]]) -> set[tuple[str, str]]:
    """Checks that both servers give the same replies, and returns each command's name with each kind of outcome."""
    differences: dict[str, str] = {}
    outcomes: set[tuple[str, str]] = set()
    with serve(tmp_path, "--mode raft --sync second") as cluster, redis_server(tmp_path) as host:
        # A connection has state, so each has its own twin.
        twins = [(cluster.node(number), Wire(host)) for number in (1, 2, 3)]
        for twin in twins:
            assert all(f":{protocol}" in server("hello", protocol) for server in twin)
        for commands, twin in zip(map(with_errno_cleared, conversations), itertools.cycle(twins)):
            ours, theirs = (replies(server, commands) for server in twin)
            outcomes.update((command[0], outcome(command, reply)) for command, reply in ours)
            if ours != theirs:
                (command, own), (_, other) = next(pair for pair in zip(ours, theirs) if pair[0] != pair[1])
                topic = command[0] + str(other)[:24]
                differences.setdefault(topic, f"{command}\n    Kvorum: {own!r}\n    Redis:  {other!r}")
                # The data may differ now, which would hide the next real difference among false ones.
                for server in twin:
                    server.pipeline([["flushall"], ["script", "flush"], ["select", "0"]])
    assert not differences, f"SEED={SEED}\n" + "\n".join(differences.values())
    return outcomes


@pytest.mark.parametrize("protocol", [2, 3])
def test_every_reply_is_that_of_redis(tmp_path: Path, protocol: int) -> None:
    def conversations() -> Iterator[list[Command]]:
        rng, count = random.Random(f"{SEED} {protocol}"), 0
        while count < COMMANDS:
            commands = conversation(rng)
            count += len(commands)
            yield commands

    compare(tmp_path, protocol, conversations())


def test_every_command_is_compared_when_it_succeeds_and_when_it_fails(tmp_path: Path) -> None:
    def conversations() -> Iterator[list[Command]]:
        # The seed is fixed, because this test is about what the forms can express.
        rng = random.Random(0)
        for _ in range(20):
            yield [area.draw(rng, letters, form) for area, letters, form in rng.sample(FORMS, len(FORMS))]
            yield from (generator(rng) for generator in GENERATORS)
            yield from ([CONNECTION.draw(rng, *form)] for form in CONNECTION.all_forms())
        # Each form also meets keys of every type.
        fill = ["set s1 a", "hset h1 a 1", "rpush l1 a", "sadd e1 a", "zadd z1 1 a", "xadd x1 1 a 1"]
        for area, _, form in FORMS:
            for key in ("s1", "x1") if " K" in form else ():
                command = area.draw(rng, "s", re.sub(r"\bK\b", key, form))
                yield [["flushdb"], *(line.split() for line in fill), command]
        yield from ([line.split() for line in lines.split(";")] for lines in SEQUENCES)

    outcomes = compare(tmp_path, 2, conversations())
    names = COMPARED - SUBSCRIPTIONS - {"nosuch"}
    assert {name for name in names if (name, "success") not in outcomes} == SUCCESS_DIFFERS
    assert {name for name in names if (name, "error") not in outcomes} == FAIL_ONLY_BY_ARITY | ERROR_DIFFERS


@pytest.mark.parametrize("protocol", [2, 3])
def test_subscribers_receive_what_they_do_from_redis(tmp_path: Path, protocol: int) -> None:
    def transcript(listener: Wire, speaker: Wire) -> list[Any]:
        listener("hello", protocol)
        heard = [listener("subscribe news"), listener("psubscribe n?w*"), listener("ping"), listener("get a")]
        speaker("publish other 0")
        speaker("eval", "redis.call('publish', 'news', 1)", 0)
        heard += [listener.reply(), listener.reply()]
        speaker.pipeline([["multi"], ["publish", "now", "2"], ["exec"]])
        return [*heard, listener.reply(), listener("unsubscribe"), listener("punsubscribe"), listener("reset")]

    with serve(tmp_path, "--mode raft --nodes 1") as cluster, redis_server(tmp_path) as host:
        assert transcript(cluster.node(1), cluster.node(1)) == transcript(Wire(host), Wire(host))


def test_every_command_is_compared_and_has_the_arity_and_keys_that_redis_has(tmp_path: Path) -> None:
    with serve(tmp_path, "--mode raft --nodes 1") as cluster, redis_server(tmp_path) as host:
        table, redis = {entry[1][1:]: entry for entry in cluster.node(1)("command")[1:]}, Wire(host)
        assert set(table) - COMPARED == set(NOT_COMPARED)
        # Redis lists the key of a command like OBJECT under each subcommand instead.
        for name in set(table) - {"backup", "kvorum", "memory", "object", "xgroup", "xinfo"}:
            own, other = table[name], redis("command info", name)[1]
            assert (own[1:3], own[4:7]) == (other[1:3], other[4:7])
        node = cluster.node(1)
        for name in set(table) - {"backup", "kvorum"}:
            arity = int(table[name][2][1:])
            for count in {abs(arity) - 1, max(arity + 1, 0)} - {0}:
                assert node(name, *["1"] * (count - 1)) == redis(name, *["1"] * (count - 1))
        rng = random.Random(SEED)
        for command in (area.draw(rng, letters, form) for area, letters, form in FORMS):
            keys = redis("command getkeys", *command)
            if isinstance(keys, list) and keys != ["*"] and command[0] != "sort":
                assert node("command getkeys", *command) == keys, f"SEED={SEED} {command}"


def test_the_commands_that_are_not_compared_work_and_reject_bad_arguments(tmp_path: Path) -> None:
    with serve(tmp_path, "--mode raft --nodes 1") as cluster:
        node = cluster.node(1)
        assert node("set key 1") == "+OK"
        for valid, pattern, invalid in NOT_COMPARED.values():
            assert invalid is None or node(invalid).startswith("-ERR"), invalid
            assert re.search(pattern, str(node(valid))), valid
        with pytest.raises(ConnectionError):
            node.reply()
        node = cluster.node(1)
        assert node("wait 0 0") == ":0" and node("pubsub x").startswith("-ERR unknown subcommand")


@pytest.mark.parametrize("protocol", [2, 3])
def test_consumer_groups_behave_like_those_of_redis(tmp_path: Path, protocol: int) -> None:
    rng = random.Random(f"{SEED} {protocol}")
    compare(tmp_path, protocol, (streams.queue(rng) for _ in range(COMMANDS // 100)))


def test_a_cluster_client_finds_the_shard_of_a_stream(tmp_path: Path) -> None:
    with serve(tmp_path, "--mode raft --shards 3") as cluster:
        client = RedisCluster(cluster.host, PORT, decode_responses=True, protocol=2)
        for key in "abcdef":
            assert client.xadd(key, {"name": key}, id="1-1", maxlen=10) == "1-1"
            assert client.xread({key: "0"}, count=1, block=1) == [[key, [("1-1", {"name": key})]]]
            assert client.xgroup_create(key, "streams", "0")
            assert client.xreadgroup("streams", "ann", {key: ">"}) == [[key, [("1-1", {"name": key})]]]
            assert client.xinfo_groups(key)[0]["pending"] == 1 and client.memory_usage(key)
        assert cluster.node(1)("xread streams a b 0 0").startswith("-CROSSSLOT")


def test_no_arguments_crash_a_node(tmp_path: Path) -> None:
    rng = random.Random(SEED)
    words = [word for some in [COMMON_WORDS, *(area.words for area in AREAS)] for row in some.values() for word in row]
    extremes: list[object] = [2**63 - 1, -(2**63), 2**63 - 2, 1 - 2**63, 2**31, -(2**31), 2**32 - 1, 0, 1, -1]
    with serve(tmp_path, "--mode raft --nodes 1 --sync second") as cluster:
        node = cluster.node(1)
        for _ in range(COMMANDS // 100):
            commands = [draw(rng) for _ in range(100)]
            for command in commands:
                for place in range(1, len(command)):
                    if rng.random() < (0.6 if command[place].lstrip("-").isdigit() else 0.1):
                        command[place] = str(rng.choice(rng.choice([words, extremes])))
            # In a transaction, no command blocks.
            node.pipeline([step for command in commands for step in (["multi"], command, ["exec"])])
        assert node("ping") == "+PONG", f"SEED={SEED}"
