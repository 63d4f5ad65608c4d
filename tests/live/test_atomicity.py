"""Moves between keys neither lose nor duplicate data, and WATCH detects every change to a watched key."""

import itertools
import shutil
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Any

import pytest
from servers import Served, Wire, eventually, kvorum, serve


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Served]:
    with serve(tmp_path_factory.mktemp("cluster"), "--table cas") as served:
        yield served


@contextmanager
def repeating(*actions: Callable[[], object]) -> Iterator[None]:
    """Repeats each action in its own thread until the block ends."""
    done = threading.Event()

    def repeat(action: Callable[[], object]) -> None:
        while not done.is_set():
            action()

    with ThreadPoolExecutor(len(actions)) as pool:
        threads = [pool.submit(repeat, action) for action in actions]
        try:
            yield
        finally:
            done.set()
        for thread in threads:
            thread.result()


@pytest.mark.parametrize("command", ["rename", "renamenx"])
@pytest.mark.parametrize("writer", [1, 2])
def test_renaming_a_busy_counter_keeps_every_increment_once(cluster: Served, command: str, writer: int) -> None:
    node, other, key = cluster.node(1), cluster.node(writer), f"hits:{command}:{writer}"
    increments: list[str] = []
    parts = [f"{key}:{number}" for number in range(40)]
    with repeating(lambda: increments.append(other("incr", key))):
        for part in parts:
            eventually(lambda: node("exists", key) == ":1")
            assert node(command, key, part) in ("+OK", ":1")
    total = sum(int(value[1:]) for value in node("mget", key, *parts)[1:] if value != "_$")
    replies = Counter(reply[0] for reply in increments)
    assert replies[":"] <= total <= replies[":"] + sum(reply.startswith("-AMBIGUOUS") for reply in increments)


def test_renaming_a_key_under_plain_sets_never_copies_a_value(cluster: Served) -> None:
    node, other, values = cluster.node(1), cluster.node(1), itertools.count()
    parts = [f"latest:{number}" for number in range(40)]
    with repeating(lambda: other("set latest", next(values))):
        for part in parts:
            eventually(lambda: node("exists latest") == ":1")
            assert node("rename latest", part) == "+OK"
    found = node("mget latest", *parts)[1:]
    assert len(set(found)) == len(found)


def test_renamenx_onto_an_existing_key_changes_nothing(cluster: Served) -> None:
    node, source_writer, destination_writer = (cluster.node(number) for number in (1, 2, 3))
    assert (node("set taken:from 0 ex 1000"), node("set taken:to 1000000")) == ("+OK", "+OK")
    replies: dict[str, list[str]] = {"taken:from": [], "taken:to": []}
    # The writes invalidate the two reads of RENAMENX, so it has to lock the keys and then abort.
    with repeating(
        lambda: replies["taken:from"].append(source_writer("incr taken:from")),
        lambda: replies["taken:to"].append(destination_writer("incr taken:to")),
    ):
        eventually(lambda: all(replies.values()))
        assert {node("renamenx taken:from taken:to") for _ in range(60)} == {":0"}
    for key, start in (("taken:from", 0), ("taken:to", 1_000_000)):
        counts = [int(reply[1:]) for reply in replies[key] if not reply.startswith("-AMBIGUOUS")]
        assert counts == sorted(set(counts))
        assert start + len(counts) <= counts[-1] <= int(node("get", key)[1:]) <= start + len(replies[key])
    assert 800 < int(node("ttl taken:from")[1:]) <= 1000
    assert node("ttl taken:to") == ":-1"


def test_only_one_of_several_concurrent_renamenx_commands_wins(cluster: Served) -> None:
    nodes = [cluster.node(number) for number in (1, 2, 3)]
    with ThreadPoolExecutor(3) as pool:
        for race in range(20):
            sources, prize = [f"racer:{race}:{number}" for number in range(3)], f"prize:{race}"
            assert {node("set", source, source) for node, source in zip(nodes, sources)} == {"+OK"}
            futures = [pool.submit(node, "renamenx", source, prize) for node, source in zip(nodes, sources)]
            replies = [future.result() for future in futures]
            assert sorted(replies) == [":0", ":0", ":1"]
            winner = sources[replies.index(":1")]
            left = ["_$" if source == winner else f"${source}" for source in sources]
            assert nodes[0]("mget", prize, *sources)[1:] == [f"${winner}", *left]


def test_only_one_of_several_workers_claims_each_job(cluster: Served) -> None:
    jobs = [f"job{number}" for number in range(40)]
    assert cluster.node(1)("sadd todo", *jobs) == ":40"

    def claim(number: int) -> list[str]:
        node = cluster.node(number)
        replies = {job: node("smove todo", f"worker{number}", job) for job in jobs}
        assert set(replies.values()) <= {":0", ":1"}
        claimed = [f"${job}" for job, reply in replies.items() if reply == ":1"]
        assert sorted(node("smembers", f"worker{number}")[1:]) == sorted(claimed)
        return claimed

    with ThreadPoolExecutor(3) as pool:
        claimed = [job[1:] for some in pool.map(claim, (1, 2, 3)) for job in some]
    assert sorted(claimed) == sorted(jobs)
    assert cluster.node(1)("exists todo") == ":0"


def test_a_move_keeps_ttls_and_accepts_large_values(cluster: Served) -> None:
    node, large = cluster.node(1), "x" * 900_000
    assert (node("set old", large, "ex", 1000), node("set new", "y" * 900_000)) == ("+OK", "+OK")
    assert (node("rename old new"), node("exists old"), node("get new") == "$" + large) == ("+OK", ":0", True)
    assert 900 < int(node("ttl new")[1:]) <= 1000
    assert (node("sadd from a z", large), node("sadd full", "y" * 900_000)) == (":3", ":1")
    assert "the limit is 1048576" in node("smove from full", large)
    assert (node("scard from"), node("scard full")) == (":3", ":1")
    assert (node("smove from to", large), node("sismember to", large)) == (":1", ":1")
    assert node("smembers from") == ["*", "$a", "$z"]


@contextmanager
def killed_during_moves(cluster: Served, pairs: range) -> Iterator[None]:
    """Kills n1 while it renames each pair of keys back and forth, and restarts it after the block."""
    moving: set[int] = set()
    done = threading.Event()

    def move_back_and_forth(pair: int) -> None:
        with suppress(OSError), closing(cluster.node(1)) as node:
            while not done.is_set():
                if "+OK" in node.pipeline([["rename", f"a{pair}", f"b{pair}"], ["rename", f"b{pair}", f"a{pair}"]]):
                    moving.add(pair)

    with ThreadPoolExecutor(len(pairs)) as pool:
        movers = [pool.submit(move_back_and_forth, pair) for pair in pairs]
        try:
            eventually(lambda: len(moving) == len(pairs))
            with cluster.killed(1):
                for mover in movers:
                    mover.result()
                yield
        finally:
            done.set()


def test_a_crash_during_a_move_neither_loses_nor_duplicates_data(tmp_path: Path) -> None:
    with serve(tmp_path, "--table cas timeout=2s") as cluster:
        survivor, pairs = cluster.node(2), range(8)
        keys = [f"{side}{pair}" for pair in pairs for side in "ab"]
        for pair in pairs:
            assert survivor("set", f"a{pair}", pair) == "+OK"

        for _ in range(4):
            with killed_during_moves(cluster, pairs):
                assert survivor("dbsize") == f":{len(pairs)}"
                values = survivor("mget", *keys)[1:]
                assert [value for value in values if value != "_$"] == [f"${pair}" for pair in pairs]
                present = [f"${key}" for key, value in zip(keys, values) if value != "_$"]
                assert sorted(survivor("keys *")[1:]) == sorted(present)


def test_a_crash_during_a_move_leaves_no_hidden_copy_of_the_value(tmp_path: Path) -> None:
    pairs, secret = range(16), "moved-secret"

    def stored(text: str) -> int:
        """Counts the text in the commit records. A running node locks its store, so this reads a copy."""
        shutil.rmtree(tmp_path / "copy", ignore_errors=True)
        shutil.copytree(tmp_path / "kvorum-data/n1", tmp_path / "copy")
        dump = kvorum(tmp_path, "store dump copy --prefix \\xf3\\x00{move}")
        assert dump.returncode == 0, dump.stderr
        return dump.stdout.count(text)

    with serve(tmp_path, "--nodes 1 --table cas timeout=2s") as cluster:
        assert {cluster.node(1)("set", f"a{pair}", f"{secret}{pair}") for pair in pairs} == {"+OK"}
        abandoned: set[str] = set()

        def crash_and_sweep() -> bool:
            with killed_during_moves(cluster, pairs):
                abandoned.update(text for text in (secret, "pending") if stored(text))
            # No client touches the keys until the records are gone, so the sweep has to finish the moves.
            eventually(lambda: stored(secret) == stored("pending") == 0)
            values = cluster.node(1)("mget", *(f"{side}{pair}" for pair in pairs for side in "ab"))[1:]
            assert [value for value in values if value != "_$"] == [f"${secret}{pair}" for pair in pairs]
            return len(abandoned) == 2

        # Repeat until the crashes have left both a committed record and a pending one.
        eventually(crash_and_sweep)


def transaction(node: Wire, key: str) -> Any:
    return [node(line) for line in ("multi", f"set {key} done", "exec")][-1]


@pytest.mark.parametrize(
    "lines",
    [
        ["set KEY 1", "del KEY"],
        ["sadd KEY 1", "srem KEY 1"],
        ["multi", "rpush KEY 1", "lpop KEY", "exec"],
        ["set elsewhere 1", "rename elsewhere KEY", "rename KEY elsewhere"],
    ],
)
@pytest.mark.parametrize("key", ["came-and-went", "{shared}came-and-went"])
def test_watch_detects_a_key_that_was_created_and_deleted(cluster: Served, key: str, lines: list[str]) -> None:
    node, other = cluster.node(1), cluster.node(2)
    node("del", key)
    assert (node("set {shared}neighbor 1"), node("watch", key)) == ("+OK", "+OK")
    other.pipeline([line.replace("KEY", key).split() for line in lines])
    # A second watcher must not make the key look untouched to the first one.
    assert other("watch", key) == "+OK"
    assert (transaction(node, key), node("exists", key)) == ("_*", ":0")


def test_watching_a_missing_key_is_invisible_to_other_clients(cluster: Served) -> None:
    node, other = cluster.node(1), cluster.node(2)
    assert (node("watch missing"), other("watch missing")) == ("+OK", "+OK")
    lines = ("get missing", "type missing", "keys missing", "del missing", "rename missing found")
    assert [other(line) for line in lines] == ["_$", "+none", ["*"], ":0", "-ERR no such key"]
    assert (transaction(node, "missing"), transaction(other, "missing")) == (["*", "+OK"], "_*")
    assert node("ttl missing") == ":-1"


def test_watch_detects_only_the_expiration_of_a_watched_key(cluster: Served) -> None:
    # Each client has its own hash tag, because the first command that finds a key expired writes its removal.
    watched = {"{a}": ["quota"], "{b}": ["name", "quota"], "{c}": ["name"]}
    clients = {tag: cluster.node(1) for tag in watched}
    for tag, client in clients.items():
        assert (client(f"set {tag}name kept"), client(f"set {tag}quota 5 px 2000")) == ("+OK", "+OK")
        assert {client(f"watch {tag}{key}") for key in watched[tag]} == {"+OK"}
    timer = cluster.node(1)
    timer("set timer 1 px 2000")
    eventually(lambda: timer("exists timer") == ":0")
    replies = [client.pipeline([["multi"], ["get", f"{tag}name"], ["exec"]])[-1] for tag, client in clients.items()]
    assert replies == ["_*", "_*", ["*", "$kept"]]


def test_renaming_a_key_as_it_expires_never_destroys_a_later_write(cluster: Served) -> None:
    mover, writer, neighbor = cluster.node(1), cluster.node(2), cluster.node(2)
    # Writes to another key with the destination's hash tag make the second lock take several attempts.
    with ThreadPoolExecutor(1) as pool, repeating(lambda: neighbor("incr {busy}count")):
        for number in range(100):
            source, destination = f"expiring:{number}", f"{{busy}}{number}"
            expires_ms = int(time.time() * 1000) + 15
            assert mover("set", source, "old", "pxat", expires_ms) == "+OK"
            # The rename starts up to 8 ms before the source expires, so that it sometimes expires between the locks.
            time.sleep(max(0, (expires_ms - number % 17 / 2) / 1000 - time.time()))
            renamed = pool.submit(mover, "rename", source, destination)
            time.sleep(max(0, (expires_ms + 1) / 1000 - time.time()))
            assert writer("set", destination, "new") == "+OK"
            renamed.result()
            assert writer("get", destination) == "$new", number


@pytest.mark.parametrize("key", ["session", "{user}:session"])
def test_an_expired_key_does_not_come_back_through_a_slower_clock(tmp_path: Path, key: str) -> None:
    with serve(tmp_path, "--table cas --faults") as served:
        slow, fast = served.node(1), served.node(2)
        slow("set {user}:name ada")
        served.fault("clock n2 +20s")
        eventually(lambda: int(fast("time")[1][1:]) - int(slow("time")[1][1:]) > 15)
        slow(f"set {key} 1 ex 10")
        assert fast(f"exists {key}") == ":0"
        assert slow(f"exists {key}") == ":0"
        assert slow("exists {user}:name") == ":1"


def test_a_read_settles_a_write_that_timed_out(tmp_path: Path) -> None:
    # The isolated write waits for the whole timeout, so this test shortens it.
    with serve(tmp_path, "--table cas --faults timeout=5s") as served:
        first, second = served.node(1), served.node(2)
        first("set seat free")
        served.fault("isolate n1")
        assert "AMBIGUOUS" in str(first("set seat taken"))
        assert second("get seat") == "$free"
        served.fault("heal")
        served.fault("isolate n3")
        eventually(lambda: first("get seat").startswith("$"))
        assert first("get seat") == "$free"
