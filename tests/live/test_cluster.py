"""Processes, their folder and their faults."""

import re
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from servers import FULL, Wire, eventually, kvorum, own_host, serve, table_option


def fill(node: Wire) -> None:
    assert set(node.pipeline([["set", f"key{n}", n] for n in range(300)])) == {"+OK"}


def is_filled(node: Wire) -> bool:
    return node.pipeline([["get", f"key{n}"] for n in range(300)]) == [f"${n}" for n in range(300)]


@pytest.mark.parametrize(
    "options",
    ["", "--sync second", "--table cas", "--table cas --sync second", "--table lww --nodes 5", "--table siblings"],
)
def test_it_comes_back_from_its_folder_when_all_were_killed(tmp_path: Path, options: str) -> None:
    with serve(tmp_path, options) as cluster:
        fill(cluster.node(1))
        cluster.supervisor.send_signal(signal.SIGSTOP)
        for file in list(tmp_path.glob("kvorum-data/*.pid")):
            cluster.signal(int(file.stem[1:]), signal.SIGKILL)
    with serve(tmp_path) as cluster:
        assert is_filled(cluster.node(3))


@pytest.mark.parametrize("table", ["raft", "lww"])
def test_no_write_is_acknowledged_without_a_sync(tmp_path: Path, table: str) -> None:
    with serve(tmp_path, f"--nodes 1 {table_option(table)}") as cluster:
        node = cluster.node(1)
        for n in range(20):
            before = node.figure("syncs")
            assert node("set key", n) == "+OK"
            assert node.figure("syncs") > before


@pytest.mark.parametrize(("ending", "code"), [(signal.SIGINT, 0), (signal.SIGTERM, 0), (signal.SIGKILL, -9)])
def test_no_node_outlives_its_supervisor(tmp_path: Path, ending: int, code: int) -> None:
    with serve(tmp_path) as cluster:
        nodes = [cluster.node(number) for number in (1, 2, 3)]
        assert [node("incr visits") for node in nodes] == [":1", ":2", ":3"]
        cluster.supervisor.send_signal(ending)
        assert cluster.supervisor.wait() == code
        assert [node.input.read() for node in nodes] == [b""] * 3
        if ending == signal.SIGKILL:
            # Nothing waits for the nodes now. Each closes its connections, then its store, and then removes this file.
            eventually(lambda: not list(tmp_path.glob("kvorum-data/*.pid")))
        assert not list(tmp_path.glob("kvorum-data/*.pid"))
    assert kvorum(tmp_path, "store verify kvorum-data/n1").returncode == 0


def test_a_lost_disk_is_filled_again_and_so_is_an_old_copy(tmp_path: Path) -> None:
    store = tmp_path / "kvorum-data/n2"
    with serve(tmp_path, "--table cas --faults") as cluster:
        cluster.fault("kill n3")
        fill(cluster.node(1))
        cluster.fault("kill n2")
        store.rename(tmp_path / "old")
        cluster.fault("restart n2 n3")
        eventually(lambda: cluster.node(2).figure("rebuilding") == 0)
        cluster.fault("kill n1")
        assert is_filled(cluster.node(3))
    shutil.rmtree(store)
    (tmp_path / "old").rename(store)
    with serve(tmp_path) as cluster:
        assert "n2 is an old copy" in cluster.said()
        eventually(lambda: cluster.node(2).figure("rebuilding") == 0)
        assert is_filled(cluster.node(2))


@pytest.mark.skipif(not FULL, reason="it mounts a tmpfs, which takes root")
@pytest.mark.parametrize("table", ["raft", "cas"])
def test_a_full_disk_refuses_writes_and_loses_nothing(tmp_path: Path, table: str) -> None:
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=12m", "tmpfs", tmp_path], check=True)
    try:
        (tmp_path / "ballast").write_bytes(bytes(8 << 20))
        with serve(tmp_path, f"{table_option(table)} timeout=2s") as cluster:
            node, value = cluster.node(1), "x" * 20_000
            stored = next(n for n in range(1000) if node("set", n, value) != "+OK")
            assert stored > 0 and node("get 0") == "$" + value
            cluster.signal(2, signal.SIGKILL)
            (tmp_path / "ballast").unlink()
            eventually(lambda: cluster.node(2)("set again 1") == "+OK")
            assert set(cluster.node(2)("mget", *range(stored))[1:]) == {"$" + value}
    finally:
        subprocess.run(["umount", tmp_path], check=True)


@pytest.mark.parametrize("table", ["raft", "cas"])
def test_one_counter_through_all_nodes_gives_no_number_twice(tmp_path: Path, table: str) -> None:
    with serve(tmp_path, table_option(table)) as cluster, ThreadPoolExecutor(6) as pool:
        nodes = [cluster.node(1 + n % 3) for n in range(6)]
        told = [one for some in pool.map(lambda node: [node("incr n") for _ in range(200)], nodes) for one in some]
        numbers = [int(reply[1:]) for reply in told if not reply.startswith("-AMBIGUOUS")]
        assert len(told) / 2 < len(set(numbers)) == len(numbers) <= int(nodes[0]("get n")[1:]) <= len(told)


def test_both_sides_of_a_partition_leave_siblings(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults --table siblings read=1 write=1") as cluster:
        cluster.fault("partition n1 | n2 n3")
        one, two = cluster.node(1), cluster.node(2)
        assert one("set cart milk") == two("set cart eggs") == "+OK"
        assert one("sadd s a") == two("sadd s b") == ":1"
        cluster.fault("heal")
        eventually(lambda: one("siblings cart") == ["*", "$eggs", "$milk"] and one("scard s") == ":2")
        assert one("get cart").startswith("-CONFLICT 2 concurrent values")
        assert one("set cart both") == "+OK"
        eventually(lambda: two("get cart") == "$both")


def test_fallback_nodes_serve_reads_and_keep_their_copies(tmp_path: Path) -> None:
    options = "--faults --nodes 5 --table lww sloppy=on repair=off readrepair=off hintwindow=100ms grace=100ms"
    with serve(tmp_path, options) as cluster:
        # Of so many keys, some have no replica among the two nodes, so only hints hold them.
        writes, reads = ([[verb, f"key{n}", *value] for n in range(60)] for verb, *value in (["set", "milk"], ["get"]))
        cluster.fault("partition n1 n2 | n3 n4 n5")
        eventually(lambda: set(cluster.node(1).pipeline(writes)) == {"+OK"})
        eventually(lambda: set(cluster.node(2).pipeline(reads)) == {"$milk"})
        cluster.fault("heal")
        eventually(lambda: set(cluster.node(3).pipeline(reads)) == {"$milk"})


def test_a_peer_that_stands_still_costs_its_own_queue_only(tmp_path: Path) -> None:
    with serve(tmp_path, "--table cas --sync second") as cluster:
        node = cluster.node(1)
        eventually(lambda: node.figure("members_up") == 3)
        cluster.signal(3, signal.SIGSTOP)
        assert {node("set big", "x" * 1_000_000) for _ in range(80)} == {"+OK"}
        assert node.figure("messages_dropped") > 0
        assert node.figure("peer_queue_bytes") < 48 << 20
        cluster.signal(3, signal.SIGCONT)
        assert cluster.node(3)("strlen big") == ":1000000"


def test_clocks_and_links_are_struck_and_top_shows_who_is_down(tmp_path: Path) -> None:
    with serve(tmp_path, "--table cas --faults") as cluster:
        one, two = cluster.node(1), cluster.node(2)
        cluster.fault("clock n2 -30s --data kvorum-data")
        assert int(two("time")[1][1:]) + 29 <= int(one("time")[1][1:])
        cluster.fault("kill n3")
        cluster.fault("slow n2 300ms")
        assert one("get key") == "_$"
        fields = dict(re.findall(r"(\w+):(\d+)", one("info")))
        assert int(fields["within_us_200000"]) < int(fields["timed_commands"])
        assert kvorum(tmp_path, "fault").stdout == "Active faults: kill n3, slow n2 300ms, clock n2 -30000ms.\n"
        eventually(lambda: re.search(r"\nn1 +up +\d+ +1 +2 .*\nn2 +up .*\nn3 +down\n", kvorum(tmp_path, "top").stdout))
        for words, why in [("kill n4", "n1 to n3"), ("burn n1", "cut n1 n2"), ("clock n1 3s", "+30s")]:
            assert why in kvorum(tmp_path, f"fault {words}").stderr
        assert "need Raft mode" in kvorum(tmp_path, "fault disk n1 hang").stderr


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("serve --bind 0.0.0.0 --port 0", "only on loopback"),
        ("serve --join {host}:7379", "one machine"),
        ("serve --nodes 17", "from 1 to 16"),
        ("serve --port 65534", "from 1 to 65533"),
        ("serve write=1", "--table lww"),
        ("serve --table lww write=4", "between 1 and the replication factor, 3"),
        ("serve loss=1%", "hints="),
        ("serve --data .", "contains other files"),
        ("top", "no cluster is running"),
    ],
)
def test_what_cannot_be_is_refused_and_leaves_nothing(tmp_path: Path, line: str, why: str) -> None:
    (tmp_path / "notes").touch()
    ran = kvorum(tmp_path, line.format(host=own_host()))
    assert ran.returncode in (2, 3) and why in ran.stderr
    assert [file.name for file in tmp_path.iterdir()] == ["notes"]


def test_a_running_cluster_keeps_its_folder_and_its_ports(tmp_path: Path) -> None:
    with serve(tmp_path) as cluster:
        for options, why in [("", "already running"), ("--nodes 5", "with nodes=3"), ("--data other", "--port")]:
            assert why in kvorum(tmp_path, f"serve --bind {cluster.host} {options}").stderr
        assert "--faults" in kvorum(tmp_path, "fault kill n1").stderr
        assert cluster.node(1)("set key value") == "+OK"
