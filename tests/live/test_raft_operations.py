"""Operating a Raft cluster: its settings, what it reports, its password, and changes to its nodes."""

import itertools
import json
import re
import socket
import stat
import struct
import subprocess
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest
import redis
from servers import KVORUM, PORT, Served, Wire, eventually, kvorum, own_host, raft_group, serve

PASSWORD = "correct horse é"


def words(text: str) -> str:
    return " ".join(text.split())


def succeeds(folder: Path, line: str) -> str:
    ran = kvorum(folder, line)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return words(ran.stdout)


def fails(folder: Path, line: str) -> str:
    ran = kvorum(folder, line)
    assert ran.returncode in (2, 3), ran.stdout + ran.stderr
    return words(ran.stderr)


def leader(cluster: Served, through: int = 1) -> int:
    found: list[int | None] = []

    def is_known() -> bool:
        found.append(raft_group(cluster, through)[0])
        return found[-1] is not None

    eventually(is_known)
    assert found[-1] is not None
    return found[-1]


def http(cluster: Served, number: int, path: str) -> str:
    node = cluster.node(number)
    node.socket.sendall(f"GET {path} HTTP/1.1\r\nHost: node\r\n\r\n".encode())
    return node.input.read().decode()


def test_raft_is_the_default_unless_a_setting_needs_another_table(tmp_path: Path) -> None:
    with serve(tmp_path, "--nodes 1") as cluster:
        assert "Raft mode" in words(cluster.said())
    assert "hints= doesn't apply to --mode raft" in fails(tmp_path, "serve hints=off")
    assert "with table=raft" in fails(tmp_path, "serve --table cas")
    assert "with shards=1" in fails(tmp_path, "serve --shards 2")
    assert " node add`" in fails(tmp_path, "serve --nodes 2")
    with serve(tmp_path, "--nodes 1 --data old hints=off") as cluster:
        assert "--table cas instead of the default, raft, which has no hints= setting" in words(cluster.said())
    with serve(tmp_path, "--data old") as cluster:
        assert "table type cas" in words(cluster.said()) and "instead" not in cluster.said()
        assert "--mode raft" in fails(tmp_path, "node add --data old")
        assert "stop it and copy old" in fails(tmp_path, "backup file --data old")


def test_leaderless_mode_starts_with_cas_and_keeps_the_table_type_of_a_folder(tmp_path: Path) -> None:
    with serve(tmp_path, "--mode leaderless --nodes 2 --replication 1") as cluster:
        assert "table type cas" in words(cluster.said()) and "on 1 of its 1 replica." in words(cluster.said())
        top = json.loads(succeeds(tmp_path, "top --json"))
        assert [(node["node"], node["hints"]) for node in top["nodes"]] == [("n1", 0), ("n2", 0)]
    assert "with table=cas" in fails(tmp_path, "serve --mode raft")
    for options in ("--table lww --nodes 1", "--mode leaderless"):
        with serve(tmp_path, f"--data other {options}") as cluster:
            assert "table type lww" in words(cluster.said())


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("serve --mode raft replication=3", "replication= doesn't apply"),
        ("serve --mode raft --table lww", "--table lww can't be used with --mode raft"),
        ("serve --replication 2 replication=3", "set the same thing"),
        ("serve --table cas --shards 2", "--shards requires --mode raft"),
        ("serve --shards 2 hints=off", "which has no hints= setting"),
        ("serve --shards 0", "from 1 to 64"),
        ("serve --shards 65", "from 1 to 64"),
        ("serve --nodes 0", "from 1 to 16"),
        ("serve timeout=0s", "timeout"),
        ("serve --password-file missing", "cannot read the password file"),
        ("serve --password-file empty", "is empty"),
        ("serve --password-file long", "longer than 512 bytes"),
        ("serve --password-file lines", "one line"),
        ("node add", "no cluster is running"),
        ("backup file", "there is no cluster"),
        ("backup -", "standard output"),
        ("restore good", "not a backup"),
        ("restore .", "with --data"),
    ],
)
def test_invalid_options_are_rejected_and_create_nothing(tmp_path: Path, line: str, why: str) -> None:
    files = {"empty": "\n", "long": "x" * 513, "lines": "one\ntwo\n", "good": "secret\n"}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    assert why in fails(tmp_path, f"{line} --bind {own_host()}" if line.startswith("serve") else line)
    assert {file.name for file in tmp_path.iterdir()} == set(files)


def test_info_metrics_and_top_show_keys_leaders_and_lag(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults") as cluster:
        first = leader(cluster)
        behind, node = first % 3 + 1, cluster.node(first)
        cluster.fault(f"isolate n{behind}")
        assert {node("set", n, "x") for n in range(7)} == {node("select 3"), node("set t 1 ex 1000")} == {"+OK"}
        with redis.Redis(cluster.host, PORT + first - 1) as client:
            info = client.info()
        assert info["db0"] == {"keys": 7, "expires": 0, "avg_ttl": 0} and info["db3"]["expires"] == 1
        assert info["used_memory"] > 1 << 20 and info["disk_bytes"] > 0 and info["role"] == "master"
        assert info["shard0"]["leader"] == f"n{first}" and info["shard0"][f"lag_n{behind}"] >= 8
        assert re.findall(r"# (\w+)", node("info KEYSPACE memory")) == ["Memory", "Keyspace"]

        metrics = http(cluster, first, "/metrics").split("\r\n\r\n")[1]
        samples = dict(line.split() for line in metrics.splitlines() if not line.startswith("#"))
        assert samples["kvorum_keys"] == "8" and samples['kvorum_raft_is_leader{shard="0"}'] == "1"
        assert int(samples[f'kvorum_replication_lag_entries{{shard="0",peer="n{behind}"}}']) >= 8
        for name in {re.sub(r"(?<=command_seconds)_.*|{.*", "", sample) for sample in samples}:
            assert re.search(rf"# HELP {name} \w.*\.\n# TYPE {name} (gauge|counter|histogram)\n", metrics)
        assert "404 Not Found" in http(cluster, first, "/")

        eventually(lambda: cluster.node(behind).figure("shards_without_leader") == 1)
        top = kvorum(tmp_path, "top").stdout
        assert re.search(rf"\nn{first} +leader +\d+ +1 +0 +8 +[\d.]+ MiB +[\d.]+ .?i?B ", top), top
        assert re.search(rf"\nn{behind} +waiting +\d+ +0 +[1-9]\d* +0 ", top), top
        assert re.search(rf"\nn{6 - first - behind} +follower +\d+ +0 +0 +8 ", top), top
        assert re.search(r"\nnode +p50 +p99 +p99.9\nn1 +- +- +-\n", top), top
        assert max(map(len, top.splitlines())) <= 80
        nodes = json.loads(succeeds(tmp_path, "top --json"))["nodes"]
        assert (nodes[first - 1]["state"], nodes[first - 1]["keys"]) == ("leader", 8)
        assert nodes[behind - 1]["lag_entries"] >= 8
        assert json.loads(succeeds(tmp_path, "fault --json"))["faults"]
        line = ["stdbuf", "-oL", "redis-cli", "-h", cluster.host, "-p", str(PORT + first - 1), "--stat", "-i", "0.01"]
        with subprocess.Popen(line, stdout=subprocess.PIPE, text=True) as tool:
            assert tool.stdout
            row = list(itertools.islice(tool.stdout, 3))[-1]
            tool.kill()
        assert re.match(r"8 +[\d.]+M +\d+ +0 +\d+ \(\+0\) +\d+", row), row

        assert node("config get APPENDFSYNC") == ["*", "$appendfsync", "$always"]
        assert node("config set maxmemory 0") == "+OK" and "immutable" in node("config set maxmemory 1")
        for bad in ("config get", "config set a", "config x", "cluster meet", "kvorum x", "backup x", "backup next"):
            assert node(bad).startswith("-ERR")


@pytest.mark.parametrize("shards", [1, 5])
def test_the_cluster_commands_name_the_real_leaders(tmp_path: Path, shards: int) -> None:
    with serve(tmp_path, f"--faults --shards {shards}") as cluster:

        def agrees(up: list[int]) -> bool:
            node = cluster.node(up[0])
            leaders = re.findall(r"shard\d+:leader=(\w+)", node("info raft"))
            ranges = node("cluster slots")[1:]
            masters = {PORT + n - 1 for n in up if cluster.node(n)("role")[1] == "$master"}
            lines = [line.split() for line in node("cluster nodes")[1:].splitlines()]
            ends = [-1] + [int(found[2][1:]) for found in ranges]
            assert [int(found[1][1:]) - 1 for found in ranges] + [16383] == ends and len(lines) == 3
            return (
                [f"n{int(found[3][2][1:]) - PORT + 1}" for found in ranges] == leaders
                and masters == {int(line[1].split("@")[1]) for line in lines if "master" in line[2]}
                and len(node("cluster shards")) - 1 == len(masters)
                and "cluster_state:ok" in node("cluster info")
            )

        eventually(lambda: agrees([1, 2, 3]))
        with redis.RedisCluster(cluster.host, PORT) as client:
            assert all(client.set(f"key{n}", n) for n in range(50))
        first = leader(cluster)
        cluster.fault(f"kill n{first}")
        up = [n for n in (1, 2, 3) if n != first]
        # If the dead node were still named, Jedis would fail on it twice more and then sleep for up to 9 seconds.
        for node in map(cluster.node, up):
            assert f":{PORT + first - 1}" not in [found[3][2] for found in node("cluster slots")[1:]]
        eventually(lambda: agrees(up))
        with redis.RedisCluster(cluster.host, PORT + up[0] - 1) as client:
            assert [client.get(f"key{n}") for n in range(50)] == [b"%d" % n for n in range(50)]
        assert cluster.node(up[0])("cluster keyslot foo") == ":12182"


def test_a_password_protects_the_data_and_is_stored_nowhere(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "password").write_text(PASSWORD + "\n")
    (tmp_path / "wrong").write_text("wrong")
    data, sent = tmp_path / "kvorum-data", PASSWORD.encode().decode("latin-1")
    with serve(tmp_path, "--faults --password-file password") as cluster:
        node = cluster.node(2)
        for line in ("get a", "info", "backup start", "cluster nodes", "kvorum faults", "config get *"):
            assert node(line).startswith("-NOAUTH")
        assert node("auth wrong").startswith("-WRONGPASS")
        assert node("auth", sent) == node("set a 1") == "+OK"
        for line in ("top", "fault heal", "node add", "backup file"):
            assert "requires a password" in fails(tmp_path, line)
            assert "rejected the password in wrong" in fails(tmp_path, f"{line} --password-file wrong")
        for ending, encoding in [("", "utf-8"), (" \r\n \r\n", "utf-8"), ("\r\n", "utf-8-sig"), ("\r\n", "utf-16")]:
            (tmp_path / "saved").write_bytes((PASSWORD + ending).encode(encoding))
            succeeds(tmp_path, "fault --password-file saved")
        assert "4 nodes" in succeeds(tmp_path, "node add --password-file password")
        assert cluster.node(4)("get a").startswith("-NOAUTH")
        monkeypatch.setenv("KVORUM_PASSWORD", PASSWORD)
        assert "1 key" in succeeds(tmp_path, "backup file")

        # The cluster ID admits a peer, so only the folder's owner may learn it.
        secret = int((data / "cluster").read_text().split("\nid=")[1].split()[0])
        peer = cluster.node(1)
        peer.socket.sendall(b"\xcbKVP" + struct.pack("<IIQII", 0, 2**32 - 1, 0, 2, 1))
        peer.socket.shutdown(socket.SHUT_WR)
        rejection = peer.input.read().decode("latin-1")
        assert "another cluster" in rejection
        replies = [node(line) for line in ("info", "cluster nodes", "cluster myid", "config get *", "hello")]
        told = f"{replies} {http(cluster, 1, '/metrics')} {rejection} {cluster.said()}"
        assert str(secret) not in told and f"{secret:x}" not in told and "horse" not in told
        assert (stat.S_IMODE(data.stat().st_mode), stat.S_IMODE((tmp_path / "file").stat().st_mode)) == (0o700, 0o600)
        assert b"horse" not in Path(f"/proc/{(data / 'n1.pid').read_text().strip()}/cmdline").read_bytes()
    assert not any(b"horse" in file.read_bytes() for file in data.rglob("*") if file.is_file())
    with serve(tmp_path) as cluster:
        assert cluster.node(1)("get a").startswith("-NOAUTH") and "Warning" not in cluster.said()
    monkeypatch.delenv("KVORUM_PASSWORD")
    assert "--remove-password" in fails(tmp_path, "serve --port 0")


@pytest.mark.parametrize(("fault", "undo"), [("kill n{}", "restart n{}"), ("isolate n{}", "heal")])
def test_a_write_right_after_a_fault_or_its_end_succeeds(tmp_path: Path, fault: str, undo: str) -> None:
    """Scripts that were written for the `cas` table rely on this, because it has no leader to lose."""
    with serve(tmp_path, "--faults timeout=5s") as cluster:
        first = leader(cluster)
        cluster.fault(fault.format(first))
        assert cluster.node(first % 3 + 1)("incr n") == ":1"
        cluster.fault(undo.format(first))
        assert cluster.node(first)("incr n") == ":2"


@contextmanager
def writing(cluster: Served, numbers: list[int]) -> Iterator[list[str]]:
    """Appends distinct values to a list through these nodes, and collects the acknowledged ones."""
    acknowledged: list[str] = []
    done = threading.Event()

    def write() -> None:
        for value in itertools.count():
            if done.wait(0.005):
                return
            try:
                reply = Wire(cluster.host, PORT + numbers[value % len(numbers)] - 1)("rpush log", value)
            except OSError:
                continue
            if reply.startswith(":"):
                acknowledged.append(f"${value}")

    with ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            eventually(lambda: acknowledged)
            yield acknowledged
        finally:
            done.set()
        writer.result()


def test_every_node_is_replaced_while_clients_write(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults --nodes 3") as cluster:
        through = [1]
        with writing(cluster, through) as acknowledged:
            assert "(n1, n2, n3, n4)" in succeeds(tmp_path, "node add")
            through[0] = 4
            assert "(n1, n3, n4)" in succeeds(tmp_path, "node remove n2")
            assert not (tmp_path / "kvorum-data/n2").exists() and not (tmp_path / "kvorum-data/n2.pid").exists()
            cluster.fault("kill n3")
            assert "(n1, n2, n4)" in succeeds(tmp_path, "node replace n3")
            assert "No active faults" in succeeds(tmp_path, "fault")
            assert "(n2, n3, n4)" in succeeds(tmp_path, "node replace n1")
            before = len(acknowledged)
            eventually(lambda: len(acknowledged) > before)
        assert "n4 was added" in cluster.said() and "doesn't vote" not in words(cluster.said())
    with serve(tmp_path, "--faults --nodes 3") as cluster:
        cluster.fault("kill n4")
        stored = cluster.node(2)("lrange log 0 -1")[1:]
        assert [value for value in stored if value in set(acknowledged)] == acknowledged
        assert cluster.node(3)("kvorum owners log") == ["*", "$n2", "$n3", "$n4"]
    line = [KVORUM, "serve", "--bind", own_host(), "--json", "--stop-on-eof"]
    with subprocess.Popen(line, cwd=tmp_path, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as supervisor:
        assert supervisor.stdout and json.loads(supervisor.stdout.readline())["nodes"] == ["n2", "n3", "n4"]


def test_a_single_node_with_shards_moves_to_another_node(tmp_path: Path) -> None:
    with serve(tmp_path, "--nodes 1 --shards 3") as cluster:
        assert {cluster.node(1)("set", n, n) for n in range(30)} == {"+OK"}
        assert "only node" in fails(tmp_path, "node remove n1")
        assert "(n2)" in succeeds(tmp_path, "node replace n1")
        assert [cluster.node(2)("get", n) for n in range(30)] == [f"${n}" for n in range(30)]


def test_an_unsafe_change_is_rejected_and_an_interrupted_one_can_be_finished(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults") as cluster:
        assert "there is no n7" in fails(tmp_path, "node remove n7") + fails(tmp_path, "node replace n7")
        assert "n1 to n16" in fails(tmp_path, "node add n17")
        with socket.create_server((cluster.host, PORT + 4)):
            assert "cannot listen" in fails(tmp_path, "node add n5")
        cluster.fault("kill n3")
        assert "would leave no majority" in fails(tmp_path, "node remove n2")
        cluster.fault("restart n3")
        cluster.fault("partition n1 | n2 | n3")
        line = [KVORUM, "node", "remove", "n3"]
        with subprocess.Popen(line, cwd=tmp_path, stdout=subprocess.PIPE, text=True) as first:
            assert first.stdout and first.stdout.readline().startswith("Waiting")
            assert "command is changing this cluster" in fails(tmp_path, "node add")
            first.kill()
        assert "node wait" in fails(tmp_path, "node wait --timeout 100ms")
        assert (tmp_path / "kvorum-data/n3").exists()
        cluster.fault("heal")
        assert "Removed n3" in succeeds(tmp_path, "node wait")
        assert cluster.node(1)("set key value") == "+OK"
