"""What every table gets from the front end: a password, latencies, client faults, and the watchdog."""

import json
import math
import select
import signal
import stat
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import redis
from redis.backoff import NoBackoff
from redis.retry import Retry
from servers import (
    KVORUM,
    PATIENCE_SECONDS,
    PORT,
    Served,
    Wire,
    eventually,
    kvorum,
    raft_group,
    request,
    running,
    serve,
    table_option,
)


@pytest.fixture(scope="module", params=["raft", "cas"])
def cluster(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Served]:
    with serve(tmp_path_factory.mktemp("cluster"), f"{table_option(request.param)} --faults") as served:
        yield served


def has_reply(wire: Wire) -> bool:
    return bool(select.select([wire.socket], [], [], 0)[0])


def test_a_leaderless_table_takes_a_password(tmp_path: Path) -> None:
    (tmp_path / "password").write_text("secret")
    with serve(tmp_path, "--table lww --faults --password-file password") as cluster:
        node, data = cluster.node(1), tmp_path / "kvorum-data"
        for line in ("set a 0", "info", "multi", "client list", "hello 3", "kvorum faults"):
            assert node(line).startswith("-NOAUTH")
        lines = ["auth wrong", "auth secret", "incr a", "multi", "reset", "get a", "auth secret", "get a"]
        codes = [reply.split()[0] for reply in node.pipeline([line.split() for line in lines])]
        assert codes == ["-WRONGPASS", "+OK", ":1", "+OK", "+RESET", "-NOAUTH", "+OK", "$1"]
        cluster.fault("heal --password-file password")
        # The cluster ID admits a peer.
        secret = int((data / "cluster").read_text().split("\nid=")[1].split()[0])
        assert f"{secret:x}" not in node("cluster nodes") and stat.S_IMODE(data.stat().st_mode) == 0o700


@pytest.mark.parametrize("is_transaction", [False, True])
def test_only_the_reply_to_the_next_write_is_dropped(cluster: Served, is_transaction: bool) -> None:
    node, other = cluster.node(2), cluster.node(3)
    assert node("set n 0") == "+OK"
    cluster.fault("dropreply n2")
    assert (other("incr n"), node("get n")) == (":1", "$1") and node("lpush n x").startswith("-WRONGTYPE")
    if is_transaction:
        assert (node("multi"), node("incr n")) == ("+OK", "+QUEUED")
    assert kvorum(cluster.folder, "fault").stdout == "Active faults: dropreply n2.\n"
    with pytest.raises(ConnectionError):
        node("exec" if is_transaction else "incr n")
    assert (other("get n"), cluster.node(2)("incr n")) == ("$2", ":3")
    assert kvorum(cluster.folder, "fault").stdout == "No active faults.\n"
    cluster.fault("dropreply n2")
    cluster.fault("heal")
    assert cluster.node(2)("incr n") == ":4"


def test_an_automatic_retry_repeats_a_write_whose_reply_was_dropped(cluster: Served) -> None:
    cluster.fault("dropreply n1")
    with redis.Redis(cluster.host, PORT, retry=Retry(NoBackoff(), 1), socket_timeout=PATIENCE_SECONDS) as client:
        assert client.incr("retried") == 2


def test_delayed_replies_arrive_late_and_in_order(cluster: Served) -> None:
    node, other = cluster.node(1), cluster.node(2)
    cluster.fault("slowclients n1 200ms")
    for _ in range(5):
        time.sleep(0.03)
        sent_at = time.monotonic()
        node.socket.sendall(request(["incr", "late"]))
    assert [node.reply() for _ in range(5)] == [":1", ":2", ":3", ":4", ":5"] and time.monotonic() - sent_at >= 0.2
    cluster.fault("slowclients n1 60s")
    node.socket.sendall(request(["incr", "late"]))
    eventually(lambda: other("get late") == "$6")
    assert cluster.node(1)("ping") == "+PONG" and not has_reply(node)
    cluster.fault("heal")
    node.socket.settimeout(30)
    assert node.reply() == ":6"
    assert "maximum delay" in kvorum(cluster.folder, "fault slowclients n1 61s").stderr


@pytest.mark.parametrize("table", ["raft", "cas"])
def test_latency_is_recorded_for_each_command(tmp_path: Path, table: str) -> None:
    with serve(tmp_path, f"{table_option(table)} --faults") as cluster, ThreadPoolExecutor(1) as pool:
        node, monitor = cluster.node(1), cluster.node(1)
        cluster.fault("slow n1 21ms")
        assert monitor.figure("latency_p50_us") == monitor.figure("timed_commands") == 0
        assert node.pipeline([["incr", "n"]] * 600)[-1] == ":600"
        if table == "raft":
            assert node("blpop empty 0.1") == "_*"
        assert (monitor.figure("timed_commands"), monitor.figure("within_us_20000")) == (600, 0)
        monitor = cluster.node(1)
        monitor.socket.sendall(b"GET /metrics HTTP/1.1\r\n\r\n")
        samples = dict(line.split() for line in monitor.input.read().decode().splitlines() if line.startswith("kvorum"))
        assert samples["kvorum_command_seconds_count"] == "600" and float(samples["kvorum_command_seconds_sum"]) > 12
        assert 50_000 <= int(samples["kvorum_latency_p50_us"]) <= int(samples["kvorum_latency_p999_us"])

        def top_shows_latency() -> bool:
            top = pool.submit(kvorum, tmp_path, "top --json")
            while not top.done():
                node("incr n")
            busy, idle, _ = json.loads(top.result().stdout)["nodes"]
            assert idle["p50_at_most_us"] is None
            return bool(50_000 <= (busy["p50_at_most_us"] or 0) <= busy["p999_at_most_us"])

        eventually(top_shows_latency)


def test_a_busy_leader_is_replaced_only_if_it_is_also_isolated(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults") as cluster:
        assert cluster.node(1)("mset a", "ab" * 1000, "b", "ba" * 1000) == "+OK"
        eventually(lambda: raft_group(cluster, 1)[0])
        first = raft_group(cluster, 1)[0] or 0
        leader, follower = cluster.node(first), first % 3 + 1

        def start_long_turn(commands: int) -> None:
            leader.pipeline([["multi"], *[["lcs", "a", "b", "len"]] * commands])
            leader.socket.sendall(request(["exec"]))

        def term() -> str:
            return str(cluster.node(follower)("info raft").split("term=")[1].split(",")[0])

        # The longest election timeout is 1.5 seconds.
        commands, seconds, before = 1, 0.0, term()
        while seconds < 2:
            # Each attempt aims for 2.5 seconds, but a very short one is too noisy to extrapolate far from.
            commands = math.ceil(commands * 2.5 / max(seconds, 0.25))
            start_long_turn(commands)
            began = time.monotonic()
            assert leader.reply() == ["*", *[":1999"] * commands]
            seconds = time.monotonic() - began
        assert term() == before

        probe = cluster.node(first)
        start_long_turn(20 * commands)
        time.sleep(0.5)
        probe.socket.sendall(request(["ping"]))
        with running([KVORUM, "fault", "isolate", f"n{first}"], tmp_path, "fault.out"):
            eventually(lambda: raft_group(cluster, follower)[0] not in (None, first))
        assert not has_reply(probe)
        cluster.signal(first, signal.SIGKILL)
