"""A Raft cluster recovers from lost stores, and from backups. Its stored formats keep working."""

import os
import random
import shutil
import subprocess
import tarfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import redis
from servers import PORT, Served, Wire, eventually, kvorum, serve
from test_lost_state import copy_running_store, damage_and_repair, kill_everything, put_in_place, said, store
from test_raft_operations import fails, succeeds

FIXTURES = Path(__file__).parent / "fixtures/raft-1"
WRITES = [
    "set text milk",
    "set session token pxat 4102444800000",
    "hset user name ada",
    "rpush queue a b",
    "sadd tags x",
    "zadd board 1.5 ada 2 bob",
]
READS = {
    "get text": "$milk",
    "pexpiretime session": ":4102444800000",
    "hgetall user": ["*", "$name", "$ada"],
    "lrange queue 0 -1": ["*", "$a", "$b"],
    "smembers tags": ["*", "$x"],
    "zrank board bob": ":1",
    "dbsize": ":6",
}


def write_samples(node: Wire) -> None:
    assert not any(node(line).startswith("-") for line in [*WRITES, "select 5", "set other database", "select 0"])


def check_samples(node: Wire) -> None:
    assert {line: node(line) for line in READS} == READS
    assert [node("select 5"), node("get other")] == ["+OK", "$database"]


@pytest.mark.parametrize(
    ("loss", "notice"), [("removed", "is empty"), ("repaired", "was repaired"), ("copied", "is an old copy")]
)
def test_a_store_that_lost_a_write_never_votes_until_it_is_refilled(tmp_path: Path, loss: str, notice: str) -> None:
    with serve(tmp_path, "--faults") as cluster:
        node = cluster.node(1)
        assert node("set balance one-hundred") == "+OK"
        copy = copy_running_store(cluster, 2, b"one-hundred")
        cluster.fault("kill n3")
        assert node("set middle damaged-here") == node("set balance forty") == "+OK"
        if loss == "copied":
            kill_everything(cluster)
    if loss == "removed":
        shutil.rmtree(store(tmp_path, 2))
    elif loss == "repaired":
        damage_and_repair(tmp_path, 2)
    else:
        put_in_place(copy, store(tmp_path, 2))
    # Only n1 has the write now. Without its identity file it can't start, so n2 and n3 are on their own.
    identity = store(tmp_path, 1) / "IDENTITY"
    identity.rename(tmp_path / "IDENTITY")
    with serve(tmp_path, "--faults timeout=2s") as cluster:
        assert f"kvorum-data/n2 {notice}" in said(cluster) and "n1 is down" in said(cluster)
        assert (tmp_path / "kvorum-data/n2.old-1").exists() == (loss != "removed")
        assert cluster.node(3)("get balance").startswith("-CLUSTERDOWN")
        assert cluster.node(2).figure("generation") > 0 and cluster.node(2).figure("rebuilding") == 1
        (tmp_path / "IDENTITY").rename(identity)
        succeeds(tmp_path, "node wait")
        cluster.fault("kill n1")
        eventually(lambda: not cluster.node(2)("get balance").startswith("-"))
        assert cluster.node(2)("get balance") == "$forty"


@pytest.mark.parametrize("sync", ["always", "second"])
def test_a_crash_is_not_mistaken_for_a_lost_store(tmp_path: Path, sync: str) -> None:
    for count in (1, 2):
        with serve(tmp_path, f"--sync {sync}") as cluster:
            assert "The store" not in said(cluster)
            assert cluster.node(1).pipeline([["incr", "n"]] * 200)[-1] == f":{200 * count}"
            assert [cluster.node(n).figure("generation") for n in (1, 2, 3)] == [0, 0, 0]
            kill_everything(cluster)


def test_a_diverged_store_is_set_aside_and_a_foreign_one_is_rejected(tmp_path: Path) -> None:
    with serve(tmp_path, "--data other"):
        pass
    with serve(tmp_path, "--faults") as cluster:
        write_samples(cluster.node(1))
        cluster.fault("kill n3")
        # A node leaves this file when Raft reports that its log contradicts the leader's.
        (tmp_path / "kvorum-data/recovery/n3.diverged").touch()
        cluster.fault("restart n3")
        eventually(lambda: "contradicts the leader's" in said(cluster))
        succeeds(tmp_path, "node wait")
        assert cluster.node(3).figure("generation") > 0
        eventually(lambda: cluster.node(3).figure("keys") == 7)
    put_in_place(tmp_path / "other/n2", store(tmp_path, 2))
    with serve(tmp_path) as cluster:
        assert "belongs to another cluster" in said(cluster) and "n2 is down" in said(cluster)
        check_samples(cluster.node(3))


def test_the_last_store_is_the_way_out_of_a_lost_majority(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults") as cluster:
        cluster.fault("kill n1")
        write_samples(cluster.node(2))
        # After a crash, the last acknowledged write is in the log, but its effects aren't durable.
        kill_everything(cluster)
    assert "Warning" not in succeeds(tmp_path, "backup complete")
    shutil.rmtree(store(tmp_path, 1))
    shutil.rmtree(store(tmp_path, 2))
    error = fails(tmp_path, f"serve --bind {cluster.host}")
    assert "2 of 3 nodes lost their data (n1 n2)" in error and " backup FILE" in error
    told = succeeds(tmp_path, "backup salvaged")
    assert "7 keys" in told and "kvorum-data/n3" in told and "may be missing" in told
    for name in ("complete", "salvaged"):
        succeeds(tmp_path, f"restore {name} --data from-{name} --nodes 1")
        with serve(tmp_path, f"--data from-{name}") as cluster:
            check_samples(cluster.node(1))
    shutil.rmtree(store(tmp_path, 3))
    assert "no readable store" in fails(tmp_path, "backup nothing")
    assert not list(tmp_path.glob(".kvorum*")) and not (tmp_path / "nothing").exists()


def transfer(cluster: Served, done: threading.Event, counts: list[int]) -> None:
    node = cluster.node(2)
    while not done.is_set():
        # These keys sort before and after the large values, so they end up in different chunks.
        replies = node.pipeline([["multi"], ["decr", "a"], ["incr", "zzzzzzzz"], ["exec"]])
        counts.append(int(replies[-1][2][1:]))


def test_a_backup_under_load_is_consistent_and_has_every_acknowledged_write(tmp_path: Path) -> None:
    done, large = threading.Event(), [random.Random(n).randbytes(400_000).decode("latin-1") for n in range(12)]
    counts: list[int] = []
    with serve(tmp_path, "--faults") as cluster, ThreadPoolExecutor(1) as pool:
        assert {cluster.node(2)("set", f"large{n}", value) for n, value in enumerate(large)} == {"+OK"}
        # The command asks n1 first, which is far behind.
        cluster.fault("kill n1")
        writer = pool.submit(transfer, cluster, done, counts)
        try:
            eventually(lambda: len(counts) > 20)
            cluster.fault("restart n1")
            before = counts[-1]
            assert "14 keys" in succeeds(tmp_path, "backup file")
        finally:
            done.set()
        writer.result()
        assert "already exists" in fails(tmp_path, "backup file")
        assert "cannot write" in fails(tmp_path, "backup missing/file")
        assert "already holds a cluster" in fails(tmp_path, "restore file")
    succeeds(tmp_path, "restore file --data copy")
    # A restored node that loses its store before its first start must not found the cluster without the data.
    shutil.rmtree(tmp_path / "copy/n1")
    with serve(tmp_path, "--data copy") as cluster:
        node = cluster.node(1)
        assert before <= int(node("get zzzzzzzz")[1:]) == -int(node("get a")[1:])
        assert [node("get", f"large{n}")[1:] for n in range(12)] == large
        eventually(lambda: node.figure("keys") == 14)


def test_a_backup_keeps_its_shards(tmp_path: Path) -> None:
    with serve(tmp_path, "--nodes 1 --shards 4") as cluster:
        assert {cluster.node(1)("set", n, n) for n in range(100)} == {"+OK"}
        succeeds(tmp_path, "backup file")
    assert "100 keys to a new cluster in copy, with 3 nodes and 4 shards" in succeeds(
        tmp_path, "restore file --data copy"
    )
    with serve(tmp_path, "--data copy") as cluster:
        eventually(lambda: all(cluster.node(n).figure("shards_without_leader") == 0 for n in (1, 2, 3)))
        with redis.RedisCluster(cluster.host, PORT) as client:
            assert [client.get(str(n)) for n in range(100)] == [b"%d" % n for n in range(100)]


def test_a_damaged_backup_is_rejected_and_creates_nothing(tmp_path: Path) -> None:
    whole, seed = (FIXTURES / "cluster.backup").read_bytes(), int(os.environ.get("SEED", "1"))
    places = [0, 8, 12, 16, 36, 40, 43, len(whole) - 1, *random.Random(seed).sample(range(len(whole)), 10)]
    flipped = [whole[:at] + bytes([whole[at] ^ 128]) + whole[at + 1 :] for at in places]
    for damaged in [*flipped, *(whole[:at] for at in places), whole[:-12], whole[:36] + whole[-12:], whole + b"x"]:
        (tmp_path / "file").write_bytes(damaged)
        error = fails(tmp_path, "restore file")
        assert "damaged" in error or "not a backup" in error, f"SEED={seed}"
        assert not (tmp_path / "kvorum-data").exists()
    assert "from 1 to 16" in fails(tmp_path, f"restore {FIXTURES}/cluster.backup --nodes 17")


@pytest.mark.parametrize("source", ["folder", "backup"])
def test_the_first_stored_formats_still_open(tmp_path: Path, source: str) -> None:
    if source == "backup":
        succeeds(tmp_path, f"restore {FIXTURES}/cluster.backup")
    else:
        subprocess.run(["tar", "-xf", FIXTURES / "cluster.tar.gz"], cwd=tmp_path, check=True)
    with serve(tmp_path) as cluster:
        assert "The store" not in said(cluster)
        check_samples(cluster.node(3))


def write_fixtures(folder: Path) -> None:
    """Run this file to create the fixtures for a new format. Never overwrite those of a released one."""
    with serve(folder) as cluster:
        write_samples(cluster.node(1))
        succeeds(folder, "node replace n2")
        assert kvorum(folder, f"backup {FIXTURES}/cluster.backup").returncode == 0
    with tarfile.open(FIXTURES / "cluster.tar.gz", "x:gz") as archive:
        archive.add(folder / "kvorum-data", "kvorum-data", filter=lambda file: None if ".log" in file.name else file)


if __name__ == "__main__":
    from tempfile import TemporaryDirectory

    FIXTURES.mkdir()
    with TemporaryDirectory() as scratch:
        write_fixtures(Path(scratch))
