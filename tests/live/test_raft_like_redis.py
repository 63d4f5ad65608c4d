"""Sends the same random commands to a Raft cluster and to a real Redis. The replies must be equal, except for the
differences that the docs list."""

import os
import random
from pathlib import Path
from typing import Any

import pytest
from differential import collections, scripts, strings
from differential.area import COMMON_WORDS, Area, Command
from servers import FULL, Wire, redis_server, serve

SEED = int(os.environ.get("SEED", "1"))
COMMANDS = 300_000 if FULL else 15_000
AREAS = [strings.AREA, collections.AREA, scripts.AREA]
FORMS = [(area, letters, form) for area in AREAS for letters, form in area.all_forms()]
GENERATORS = [generator for area in AREAS for generator in area.generators]
AREA_OF = {form.split()[0]: area for area, _, form in FORMS}
CONNECTION = Area(
    {
        "s": """exec; discard; unwatch; watch; multi x; client setname M; client getname; pubsub channels [PATTERN];
            pubsub numsub [M]; pubsub numpat; unsubscribe M; punsubscribe M; auth x; hello 4; wait 0 x; reset x"""
    },
    never_cut=frozenset({"multi", "hello", "reset", "client", "pubsub", "unsubscribe", "punsubscribe"}),
)
WITH_SUBCOMMANDS = {"object", "script"}
SUBSCRIPTIONS = {"subscribe", "psubscribe"}
# These describe the server or its cluster, or end the connection, so a single Redis is no reference for them.
NOT_COMPARED = {"asking", "backup", "cluster", "command", "config", "info", "kvorum", "lastsave", "quit", "readonly"}
NOT_COMPARED |= {"readwrite", "role"}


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
    if ["multi"] in commands and isinstance(pairs[-1][1], list):
        pairs[-1:] = zip(commands[commands.index(["multi"]) + 1 : -1], pairs[-1][1][1:], strict=True)
    return [(command, comparable(command, reply)) for command, reply in pairs]


@pytest.mark.parametrize("protocol", [2, 3])
def test_every_reply_is_that_of_redis(tmp_path: Path, protocol: int) -> None:
    rng, count = random.Random(f"{SEED} {protocol}"), 0
    differences: dict[str, str] = {}
    with serve(tmp_path, "--table raft --sync second") as cluster, redis_server(tmp_path) as host:
        # A connection has state, so each has its own twin.
        twins = [(cluster.node(number), Wire(host)) for number in (1, 2, 3)]
        for twin in twins:
            assert all(f":{protocol}" in server("hello", protocol) for server in twin)
        while count < COMMANDS:
            commands, twin = with_errno_cleared(conversation(rng)), rng.choice(twins)
            count += len(commands)
            ours, theirs = (replies(server, commands) for server in twin)
            if ours != theirs:
                (command, own), (_, other) = next(pair for pair in zip(ours, theirs) if pair[0] != pair[1])
                topic = command[0] + str(other)[:24]
                differences.setdefault(topic, f"{command}\n    Kvorum: {own!r}\n    Redis:  {other!r}")
                # The data may differ now, which would hide the next real difference among false ones.
                for server in twin:
                    server.pipeline([["flushall"], ["script", "flush"], ["select", "0"]])
    assert not differences, f"SEED={SEED}\n" + "\n".join(differences.values())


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

    with serve(tmp_path, "--table raft --nodes 1") as cluster, redis_server(tmp_path) as host:
        assert transcript(cluster.node(1), cluster.node(1)) == transcript(Wire(host), Wire(host))


def test_every_command_is_compared_and_has_the_arity_and_keys_that_redis_has(tmp_path: Path) -> None:
    compared = set(AREA_OF) | {form.split()[0] for _, form in CONNECTION.all_forms()} | SUBSCRIPTIONS
    with serve(tmp_path, "--table raft --nodes 1") as cluster, redis_server(tmp_path) as host:
        table, redis = {entry[1][1:]: entry for entry in cluster.node(1)("command")[1:]}, Wire(host)
        assert set(table) - compared == NOT_COMPARED
        # Redis lists the key of OBJECT under each subcommand instead.
        for name in set(table) - {"backup", "kvorum", "object"}:
            own, other = table[name], redis("command info", name)[1]
            assert (own[1:3], own[4:7]) == (other[1:3], other[4:7])


def test_no_arguments_crash_a_node(tmp_path: Path) -> None:
    rng = random.Random(SEED)
    words = [word for some in [COMMON_WORDS, *(area.words for area in AREAS)] for row in some.values() for word in row]
    extremes: list[object] = [2**63 - 1, -(2**63), 2**63 - 2, 1 - 2**63, 2**31, -(2**31), 2**32 - 1, 0, 1, -1]
    with serve(tmp_path, "--table raft --nodes 1 --sync second") as cluster:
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
