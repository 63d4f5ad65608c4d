"""A node keeps serving when it runs short of files, memory or disk space, or when another node's store is damaged."""

import socket
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import pytest
from servers import FULL, KVORUM, PORT, Served, eventually, kvorum, request, serve, table_option

TOO_MANY_CLIENTS = "-ERR max number of clients reached"
CLIENT_MEMORY_BYTES_MAX = 512 << 20
CURSORS_MAX = 4096


def with_ulimit(options: str) -> list[str]:
    return ["sh", "-c", f'ulimit {options} && exec "$0" "$@"', KVORUM]


@contextmanager
def connections(cluster: Served, count: int) -> Iterator[list[socket.socket]]:
    """Opens connections to n1 that send nothing."""
    with ExitStack() as stack:
        yield [stack.enter_context(socket.create_connection((cluster.host, PORT), 30)) for _ in range(count)]


@pytest.mark.parametrize("table", ["raft", "cas"])
def test_a_low_soft_limit_on_open_files_is_raised(tmp_path: Path, table: str) -> None:
    with serve(tmp_path, f"{table_option(table)} --nodes 1", with_ulimit("-S -n 256")) as cluster:
        clients = [cluster.node(1) for _ in range(300)]
        assert {client("ping") for client in clients} == {"+PONG"}


@pytest.mark.parametrize("table", ["raft", "cas"])
def test_idle_clients_leave_files_for_the_store_and_the_peers(tmp_path: Path, table: str) -> None:
    with serve(tmp_path, f"{table_option(table)} --faults", with_ulimit("-n 256")) as cluster:
        writer = cluster.node(1)
        allowed = int(writer("config get maxclients")[2][1:])
        assert 50 < allowed < 256
        assert f"allows only {allowed} clients" in (tmp_path / "kvorum-data/n1.log").read_text()
        with connections(cluster, 300) as idle:
            assert {client.recv(100).decode().strip() for client in idle[allowed:]} == {TOO_MANY_CLIENTS}
            assert cluster.node(1)("ping") == TOO_MANY_CLIENTS
            # The restarted n2 has to connect to n1 again, because n3 is no longer there to form a majority.
            cluster.fault("kill n2 n3")
            cluster.fault("restart n2")
            assert cluster.node(2)("set through n2") == "+OK"
            # These writes fill a memtable, so the store has to open new files.
            assert {writer("set", n, "x" * 500_000) for n in range(100)} == {"+OK"}
        eventually(lambda: cluster.node(1)("ping") == "+PONG")
        assert "n1 stopped" not in cluster.said()


def test_a_long_scan_keeps_the_cursors_of_other_scans_valid(tmp_path: Path) -> None:
    with serve(tmp_path, "--table cas --nodes 1 --sync second") as cluster:
        slow, fast = cluster.node(1), cluster.node(1)
        assert slow("mset", *(word for n in range(2 * CURSORS_MAX + 100) for word in (f"{n:05}", 1))) == "+OK"
        kept = slow("scan 0 count 1")[1][1:]
        cursors = [fast("scan 0 count 1")[1][1:]]
        while cursors[-1] != "0":
            cursors.append(fast(f"scan {cursors[-1]} count 1")[1][1:])
        assert len(cursors) > 2 * CURSORS_MAX
        # A client may repeat a request whose reply it has lost.
        assert [slow(f"scan {kept} count 1")[2] for _ in range(2)] == [["*", "$00001"]] * 2
        # The node's memory for cursors is still bounded.
        assert "invalid cursor" in fast("scan", cursors[0])
        abandoned = fast.pipeline([["scan", 0, "count", 1]] * (CURSORS_MAX + 1))
        assert "invalid cursor" in fast("scan", abandoned[0][1][1:])


@pytest.mark.parametrize("requests", [request(["get", "big"]) * 100, request(["mget", *["big"] * 60])], ids=len)
def test_clients_that_never_read_share_one_memory_limit(tmp_path: Path, requests: bytes) -> None:
    with serve(tmp_path, "--table cas --nodes 1") as cluster:
        reader, value = cluster.node(1), "x" * 1_000_000
        assert reader("set big", value) == "+OK"
        with connections(cluster, 30) as stalled:
            for client in stalled:
                client.sendall(requests)
            # The node also has few clients before it has read their requests, so the order of these waits matters.
            eventually(lambda: reader.figure("connections") == 31)
            eventually(lambda: reader.figure("clients") <= 11)
            assert CLIENT_MEMORY_BYTES_MAX / 2 < reader.figure("unread_reply_bytes") <= CLIENT_MEMORY_BYTES_MAX
            assert reader("mget", *["big"] * 60) == ["*", *["$" + value] * 60]
            status = Path(f"/proc/{reader.figure('process_id')}/status").read_text()
            assert int(status.split("VmHWM:")[1].split()[0]) << 10 < 2 * CLIENT_MEMORY_BYTES_MAX
        eventually(lambda: reader.figure("unread_reply_bytes") == 0)


@pytest.mark.parametrize("table", ["raft", "cas"])
@pytest.mark.parametrize("held", ["request", "transaction", "nothing"])
def test_requests_and_transactions_share_the_memory_limit(tmp_path: Path, table: str, held: str) -> None:
    requests = {
        "request": request(["set", "key", "x" * 15_000_000])[:-9],
        "transaction": request(["multi"]) + request(["set", "key", "x" * 1_000_000]) * 15,
        "nothing": request(["select", 0, "x" * 15_000_000]),
    }[held]
    with serve(tmp_path, f"{table_option(table)} --nodes 1") as cluster, connections(cluster, 60) as clients:
        small, received = cluster.node(1), bytearray()
        assert [small("multi"), small("incr n")] == ["+OK", "+QUEUED"]
        for client in clients:
            with suppress(ConnectionError):
                client.sendall(requests)
        for client in clients:
            client.setblocking(False)
            with suppress(BlockingIOError, ConnectionError):
                received += client.recv(4096)
        assert (b"-ERR this node's clients hold more than" in received) == (held != "nothing")
        assert small("exec") == ["*", ":1"]
        assert small.figure("client_memory_bytes") <= CLIENT_MEMORY_BYTES_MAX
        status = Path(f"/proc/{small.figure('process_id')}/status").read_text()
        assert int(status.split("VmHWM:")[1].split()[0]) << 10 < 1.5 * CLIENT_MEMORY_BYTES_MAX


def damage(folder: Path, node: str) -> str:
    """Flips a bit in one of a node's SSTables, and returns the name of that file."""
    assert kvorum(folder, f"store compact kvorum-data/{node}").returncode == 0
    table = next((folder / "kvorum-data" / node).glob("*.kvt"))
    data = bytearray(table.read_bytes())
    data[data.index(b"damaged-here")] ^= 16
    table.write_bytes(data)
    return table.name


def write_to_every_store(folder: Path, options: str) -> str:
    """Creates a cluster in which every node stores the key `cart`, and returns its address."""
    with serve(folder, options) as cluster:
        stores = list(folder.glob("kvorum-data/n?"))

        def is_everywhere() -> bool:
            assert cluster.node(1)("set cart damaged-here") == "+OK"
            return all(any(b"damaged-here" in file.read_bytes() for file in store.iterdir()) for store in stores)

        eventually(is_everywhere)
        return cluster.host


def test_the_healthy_majority_starts_without_a_damaged_node(tmp_path: Path) -> None:
    write_to_every_store(tmp_path, "--table cas")
    table = damage(tmp_path, "n1")
    with serve(tmp_path) as cluster:
        said = " ".join(cluster.said().split())
        assert table in said and "remove kvorum-data/n1" in said
        assert "n1 is down" in said and f"-p {PORT} " not in said
        assert cluster.node(2)("get cart") == "$damaged-here"
        (tmp_path / "kvorum-data/n1").rename(tmp_path / "damaged")
        eventually(lambda: cluster.node(1).figure("rebuilding") == 0)
        assert cluster.node(1)("get cart") == "$damaged-here"


@pytest.mark.parametrize(("nodes", "damaged", "advice"), [(1, ["n1"], "store repair"), (3, ["n1", "n3"], "remove")])
def test_a_cluster_without_a_healthy_majority_does_not_start(
    tmp_path: Path, nodes: int, damaged: list[str], advice: str
) -> None:
    host = write_to_every_store(tmp_path, f"--table cas --nodes {nodes}")
    tables = [damage(tmp_path, node) for node in damaged]
    ran = kvorum(tmp_path, f"serve --bind {host}")
    assert ran.returncode == 3 and advice in ran.stderr
    assert any(table in ran.stderr for table in tables)


@pytest.mark.skipif(not FULL, reason="mounting a tmpfs requires root")
@pytest.mark.parametrize("nodes", [1, 3, 5])
@pytest.mark.parametrize("table", ["raft", "cas"])
def test_an_error_names_the_full_disk(tmp_path: Path, table: str, nodes: int) -> None:
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=12m", "tmpfs", tmp_path], check=True)
    try:
        with serve(tmp_path, f"{table_option(table)} --nodes {nodes} timeout=2s") as cluster:
            node = cluster.node(1)
            replies = (node("set", n, "x" * 100_000) for n in range(1000))
            assert "the disk that holds kvorum-data is full" in next(reply for reply in replies if reply != "+OK")
    finally:
        subprocess.run(["umount", tmp_path], check=True)


def test_info_and_hello_report_the_same_role_as_cluster_nodes(tmp_path: Path) -> None:
    with serve(tmp_path, "--table cas --faults") as cluster:

        def roles(number: int) -> tuple[str, str, str]:
            node = cluster.node(number)
            hello = node("hello")
            return (
                node("cluster nodes").split("myself,")[1].split()[0],
                node("info replication").split("role:")[1].split()[0],
                hello[hello.index("$role") + 1][1:],
            )

        master, replica = ("master", "master", "master"), ("slave", "slave", "replica")
        eventually(lambda: [roles(number) for number in (1, 2, 3)] == [master, replica, replica])
        cluster.fault("kill n1")
        eventually(lambda: [roles(number) for number in (2, 3)] == [master, replica])
        assert cluster.node(3).figure("master_port") == PORT + 1
