"""Compares shard channels and keyspace notifications with those of a real Redis."""

import random
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from differential.area import Command
from differential.strings import dump_and_restore
from servers import Wire, redis_server, scaled, serve
from test_raft_like_redis import FORMS, SEED, SEQUENCES, with_errno_cleared

SETTING = "notify-keyspace-events"
FILL = ["set s1 1", "hset h1 a 1", "rpush l1 a b", "sadd e1 a", "zadd z1 1 a 2 b", "xadd x1 1 a 1"]
# Each server has a connection that writes and one that listens.
Servers = list[tuple[Wire, Wire]]


@pytest.fixture
def servers(tmp_path: Path) -> Iterator[Servers]:
    with serve(tmp_path, "--sync second") as cluster, redis_server(tmp_path) as host:
        yield [(cluster.node(2), cluster.node(3)), (Wire(host), Wire(host))]


def events_of(writer: Wire, listener: Wire, commands: list[Command]) -> list[list[Any]]:
    """Returns the messages that each command publishes."""
    writer.pipeline([step for command in commands for step in (command, ["publish", "__end", ""])])
    end = ["*", "$pmessage", "$__*", "$__end", "$"]
    return [[message[3:] for message in iter(listener.reply, end)] for _ in commands]


def test_commands_announce_what_they_do_in_redis(servers: Servers) -> None:
    rng = random.Random(SEED)
    batches = [[line.split() for line in lines.split(";")] for lines in SEQUENCES if lines.startswith("flushdb")]
    for turn in range(scaled(16, exhaustive=40, full=400)):
        # Every other round has only some classes of events.
        flags = "".join(rng.sample("g$lshztn", 4)) + rng.choice("KE") if turn % 2 else "KEAn"
        batch = [["config", "set", SETTING, flags]]
        for area, letters, form in rng.sample(FORMS, len(FORMS)):
            batch += [rng.choice(FILL).split()] * (rng.random() < 0.3) + [area.draw(rng, letters, form)]
        batches.append(batch + [command for _ in range(5) for command in dump_and_restore(rng)])
    for writer, listener in servers:
        assert writer("config set", SETTING, "KEAn") == "+OK"
        listener("psubscribe __*")
    differences: dict[str, str] = {}
    seen: set[str] = set()
    for batch in batches:
        commands = [["flushall"], *with_errno_cleared(batch)]
        ours, theirs = (events_of(*server, commands) for server in servers)
        for command, own, other in zip(commands, ours, theirs, strict=True):
            seen.update(event for channel, event in own if channel.startswith("$__keyspace"))
            if own != other:
                differences.setdefault(command[0], f"{command!s:.200}\n    Kvorum: {own}\n    Redis:  {other}")
    assert not differences, f"SEED={SEED}\n" + "\n".join(differences.values())
    assert len(seen) >= 40, seen


def test_expired_keys_and_blocked_pops_are_announced_as_in_redis(servers: Servers) -> None:
    def transcript(writer: Wire, listener: Wire) -> list[Any]:
        writer("config set", SETTING, "EAn")
        listener("hello 3")
        listener("psubscribe __*")
        heard = []
        for line in ["set a 1 px 20", "set a 1 pxat 1"]:
            writer(line)
            heard += [listener.reply() for _ in ("new", "set", "expire", "expired")]
        worker = Wire(*writer.socket.getpeername())
        worker.socket.sendall(b"ping\r\nbzpopmin jobs 0\r\n")
        worker.reply()
        writer("zadd jobs 1 a")
        return [*heard, worker.reply(), *(listener.reply() for _ in ("new", "zadd", "zpopmin", "del"))]

    assert transcript(*servers[0]) == transcript(*servers[1])


def test_the_setting_is_read_and_changed_as_in_redis(servers: Servers) -> None:
    def transcript(writer: Wire, reader: Wire) -> list[Any]:
        heard = [reader("config get", SETTING)]
        for flags in ["KEA", "", "Eg$lshzxetd", "xxE", "nKt", "K"]:
            heard += [writer("config set", SETTING.upper(), flags, "timeout", 0), reader("config get notify-*")]
        for wrong in ["", "Ek", "E nosuch 1", "E databases 2", "E timeout", f"E {SETTING} E"]:
            heard += [writer(f"config set {SETTING} {wrong}")[:4], sorted(reader("config get databases", SETTING))]
        queued = [["config", "set", SETTING, "El"], ["config", "get", SETTING], ["config", "get", "databases"]]
        return heard + writer.pipeline([["multi"], *queued, ["exec"]])

    assert transcript(*servers[0]) == transcript(*servers[1])
    assert "leave out 'm'" in servers[0][0]("config set", SETTING, "Km")


@pytest.mark.parametrize("protocol", [2, 3])
def test_shard_channels_work_as_in_redis(tmp_path: Path, protocol: int) -> None:
    def transcript(speaker: Wire, listener: Wire) -> list[Any]:
        listener("hello", protocol)
        lines = ["sunsubscribe", "ssubscribe a", "get a", "ssubscribe a", "subscribe a", "psubscribe *", "ssubscribe b"]
        heard = [listener(line) for line in lines]
        heard += [speaker(f"pubsub {line}") for line in ["channels", "shardchannels b*", "shardnumsub a c", "numsub b"]]
        for line in ["spublish a 1", "publish b 2", "eval return(redis.call('spublish','b',3)) 0"]:
            heard += [speaker(line), listener.reply()]
        lines = ["unsubscribe", "sunsubscribe b", "punsubscribe", "ping", "sunsubscribe", "ssubscribe c", "reset"]
        return [*heard, *map(listener, lines), speaker("spublish c 4"), listener("ssubscribe d")]

    with serve(tmp_path, "--nodes 1") as cluster, redis_server(tmp_path) as host:
        assert transcript(cluster.node(1), cluster.node(1)) == transcript(Wire(host), Wire(host))
