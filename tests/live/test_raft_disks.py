"""One bad disk doesn't stop a Raft cluster. The simulated tests of kvorum-keyspace check how long that takes."""

import os
import random
import signal
import time
from pathlib import Path

import pytest
from servers import eventually, figure, kvorum, raft_group, request, scrub, serve
from test_lost_state import logs
from test_raft_health import wait_for_new_store
from test_raft_operations import fails, http, leader, succeeds

# This value fills a block of its own, which no other read brings into the cache.
CART = "milk" * 5000


def test_a_leader_with_a_hung_disk_is_replaced_and_reported(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults") as cluster:
        assert cluster.node(1)("incr n") == ":1"
        first = leader(cluster)
        other = first % 3 + 1
        cluster.fault(f"disk n{first} hang")
        assert cluster.node(other)("incr n") == ":2"
        eventually(lambda: raft_group(cluster, other)[0] not in (first, None))
        eventually(lambda: "kvorum_members_disk_stalled 1" in http(cluster, other, "/metrics"))
        eventually(lambda: f"n{first} stalled" in succeeds(tmp_path, "top --once"))
        assert f"the disk of n{first} has stalled: " in logs(tmp_path)
        cluster.fault(f"disk n{first} fine")
        eventually(lambda: f"the disk of n{first} has recovered" in logs(tmp_path))
        assert cluster.node(first)("incr n") == ":3"


def test_a_leader_with_an_unreadable_sstable_is_refilled(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults") as cluster:
        assert cluster.node(1)("set cart", CART) == "+OK"
        first = leader(cluster)
        scrub(cluster, first)
        cluster.fault(f"disk n{first} failread")
        assert cluster.node(first % 3 + 1)("get cart") == f"${CART}"
        # On a busy machine, another node may have become the leader before the read.
        eventually(lambda: figure(cluster, first, "generation") > 0 or cluster.node(first)("kvorum scrub") == "+OK")
        wait_for_new_store(cluster, first)


def test_a_single_node_reports_failed_reads_and_exits_after_a_failed_fsync(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults --nodes 1") as cluster:
        assert "slow=1s, hang" in fails(tmp_path, "fault disk n1 melt")
        assert "maximum delay" in fails(tmp_path, "fault disk n1 slow=2h")
        assert cluster.node(1)("set cart", CART) == "+OK"
        scrub(cluster, 1)
        cluster.fault("disk n1 failread")
        assert "the store of n1 is damaged" in cluster.node(1)("get cart")
        eventually(lambda: figure(cluster, 1, "damaged") == 1)
        cluster.fault("disk n1 fine")
        scrub(cluster, 1)
        eventually(lambda: figure(cluster, 1, "damaged") == 0 and "the store of n1 intact" in logs(tmp_path))
        cluster.fault("disk n1 failsync")
        with pytest.raises(ConnectionError):
            cluster.node(1)("publish news unsynced")
        cluster.fault("disk n1 fine")
        eventually(lambda: cluster.node(1)("get cart") == f"${CART}")


def test_flushall_frees_the_disk_of_an_idle_node(tmp_path: Path) -> None:
    def table_mib() -> int:
        return sum(path.stat().st_size for path in tmp_path.glob("kvorum-data/n1/*.kvt")) >> 20

    with serve(tmp_path, "--nodes 1") as cluster:
        node, value = cluster.node(1), random.Random(1).randbytes(250_000).hex()
        assert {node(f"set k{key}", value) for key in range(50)} == {node("kvorum scrub")} == {"+OK"}
        eventually(lambda: table_mib() > 20)
        assert node("flushall") == "+OK"
        eventually(lambda: table_mib() < 5)


def test_a_dump_warns_if_changes_are_only_in_the_log(tmp_path: Path) -> None:
    for is_flushed in (False, True):
        with serve(tmp_path, "--nodes 1") as cluster:
            assert cluster.node(1)("set cart milk") == "+OK"
            if is_flushed:
                scrub(cluster, 1)
        for command in ("store dump kvorum-data/n1", "store get kvorum-data/n1 cart"):
            assert ("old values" in kvorum(tmp_path, command).stderr) != is_flushed


def test_the_request_thread_never_waits_for_the_store(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults") as cluster:
        node, names = cluster.node(1), [f"k{number}" for number in range(40)]
        pairs = [word for name in names for word in (name, CART)]
        assert [node("mset", *pairs), node("hset hash", *pairs), node("rpush list", *pairs)] == ["+OK", ":40", ":80"]
        for number in (1, 2, 3):
            scrub(cluster, number)
            # With a fault, no read is answered from the page cache.
            cluster.fault(f"disk n{number} slow=1ms")
        assert node("mget", *names[:30]) == ["*", *[f"${CART}"] * 30]
        assert [node("set k30 new"), node("pexpire k31 1"), node("rpop list")] == ["+OK", ":1", f"${CART}"]
        assert node("hvals hash") == ["*", *[f"${CART}"] * 40]
        eventually(lambda: figure(cluster, 1, "keys") == 41)
        assert len(node("keys *")[1:]) == 41
        succeeds(tmp_path, "backup cluster.backup")
        succeeds(tmp_path, "node add")
        assert [figure(cluster, number, "blocking_disk_operations") for number in (1, 2, 3, 4)] == [0] * 4


def test_a_node_whose_disk_hangs_still_answers_from_memory(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults --nodes 1") as cluster:
        reader, writer, scanner = (cluster.node(1) for _ in range(3))
        assert writer("set cart", CART) == "+OK"
        scrub(cluster, 1)
        assert writer("mset hot 1 large 1") == "+OK"
        cluster.fault("disk n1 hang")
        writer.socket.sendall(request(["set", "large", CART * 10]))
        scanner.socket.sendall(request(["keys", "c*"]))
        eventually(lambda: reader.figure("queued_write_bytes") > len(CART))
        assert reader("get hot") == "$1"
        cluster.fault("disk n1 fine")
        assert (writer.reply(), scanner.reply()) == ("+OK", ["*", "$cart"])


def test_a_node_keeps_serving_while_a_read_of_its_settings_blocks(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults --nodes 1") as cluster:
        node, pipe, faults = cluster.node(1), tmp_path / "pipe", tmp_path / "kvorum-data/faults"
        cluster.supervisor.send_signal(signal.SIGSTOP)
        os.mkfifo(pipe)
        with pipe.open("r+b", buffering=0):
            pipe.replace(faults)
            try:
                time.sleep(0.5)
                assert node("incr n") == ":1"
            finally:
                faults.unlink()


def test_pipelines_that_fill_several_turns_are_all_answered_in_order(tmp_path: Path) -> None:
    with serve(tmp_path, "--nodes 1") as cluster:
        clients = [cluster.node(1) for _ in range(30)]
        cluster.signal(1, signal.SIGSTOP)
        for key, client in enumerate(clients):
            client.socket.sendall(request(["incr", key]) * 100)
        cluster.signal(1, signal.SIGCONT)
        for client in clients:
            assert [client.reply() for _ in range(100)] == [f":{count}" for count in range(1, 101)]
