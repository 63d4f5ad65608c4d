"""Tests of LiveCluster, which runs real server processes."""

import os
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import timedelta
from pathlib import Path
from typing import Any

import kvorum
import pytest
import redis
from kvorum import LiveCluster

WAIT_SECONDS_MAX = 90
posix = pytest.mark.skipif(os.name != "posix", reason="needs signals and fork")


@pytest.fixture(autouse=True)
def temporary(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Gives each test its own folder for temporary files, so that it can see what is left behind."""
    folder = tmp_path / 'a "temporary" földer' if os.name == "posix" else tmp_path / "temporary"
    folder.mkdir()
    for variable in ("TMPDIR", "TMP"):
        monkeypatch.setenv(variable, str(folder))
    return folder


def eventually(holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS_MAX
    while not holds():
        assert time.monotonic() < deadline, "the condition never became true"
        time.sleep(0.02)


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def call(cluster: LiveCluster, node: str, line: str) -> Any:
    with redis.Redis.from_url(cluster.url(node)) as client:
        try:
            return client.execute_command(*line.split())
        except redis.ResponseError as error:
            return error


def test_data_survives_a_kill_and_nothing_survives_the_block(temporary: Path) -> None:
    with LiveCluster(settings="timeout=30s") as cluster:
        assert (cluster.nodes, cluster.folder.parent) == (["n1", "n2", "n3"], temporary)
        ports = [cluster.address(node)[1] for node in cluster.nodes]
        assert call(cluster, "n1", "SET cart milk") is True
        cluster.kill("n1")
        assert not listens(ports[0])
        assert call(cluster, "n2", "GET cart") == b"milk"
        cluster.restart("n1")
        assert call(cluster, "n1", "GET cart") == b"milk"
        assert "supervisor: n1 stopped" in cluster.logs()
    assert not any(map(listens, ports))
    assert list(temporary.iterdir()) == []
    cluster.close()
    with pytest.raises(kvorum.Closed):
        cluster.heal()


def test_options_settings_and_network_faults_reach_the_servers() -> None:
    with LiveCluster(2, table="lww", restart_after=timedelta(milliseconds=100), settings="write=all") as cluster:
        assert {"table=lww", "write=all", "nodes=2"} <= set((cluster.folder / "cluster").read_text().split())
        cluster.partition(["n1"], ["n2"])
        assert isinstance(call(cluster, "n1", "SET cart milk"), redis.ResponseError)
        cluster.heal()
        eventually(lambda: call(cluster, "n1", "SET cart eggs") is True)
        cluster.slow("n2", timedelta(milliseconds=20))
        cluster.isolate("n1")
        cluster.fault("clock n2 -30s")
        faults = (cluster.folder / "faults").read_text().splitlines()
        assert faults == ["cut n1 n2", "slow n2 20ms", "clock n2 -30000ms"]
        for wrong, message in [
            (lambda: cluster.kill("n9"), "the nodes are n1, n2"),
            (lambda: cluster.leader("cart"), "has no leaders"),
            (lambda: cluster.fault("melt n1"), "not a fault"),
            (lambda: cluster.partition("n1", "n2"), "lists of nodes"),
            (lambda: cluster.slow("n1", -1), "0 seconds or more"),
        ]:
            with pytest.raises(kvorum.InvalidArgument, match=message):
                wrong()  # type: ignore[no-untyped-call]


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"table": "oak"}, "'oak' for 'table='"),
        ({"nodes": 99}, "from 1 to 16"),
        ({"tabel": "lww"}, "no argument tabel="),
        ({"conflict": "lww"}, "use table="),
        ({"mode": "raft", "table": "lww"}, "table='lww' can't be used with mode='raft'"),
        ({"write": 1}, "settings='write=1'"),
        ({"settings": {"oak": 1}}, "for 'settings='"),
        ({"table": "lww", "shards": 2}, "shards= requires mode='raft'"),
    ],
)
def test_a_rejected_option_leaves_nothing_behind(options: dict[str, Any], message: str, temporary: Path) -> None:
    with pytest.raises(kvorum.InvalidArgument, match=message) as raised:
        LiveCluster(**options)
    assert "--" not in str(raised.value)
    assert list(temporary.iterdir()) == []


def test_settings_can_be_a_dict() -> None:
    with LiveCluster(1, table="lww", settings={"write": 1, "hints": False, "timeout": 2.5}) as cluster:
        assert {"write=1", "hints=off", "timeout=2500000us"} <= set((cluster.folder / "cluster").read_text().split())
    with pytest.raises(TypeError, match="settings must be"):
        LiveCluster(settings=["write=1"])  # type: ignore[arg-type]


def test_an_added_node_is_known_and_the_leader_can_be_killed() -> None:
    with LiveCluster(2, settings="timeout=30s") as cluster:
        subprocess.run([sys.executable, "-m", "kvorum", "node", "add", f"--data={cluster.folder}"], check=True)
        assert call(cluster, "n3", "SET cart milk") is True
        assert cluster.nodes == ["n1", "n2", "n3"]
        first = cluster.leader(b'any") \xff key')
        assert call(cluster, first, "ROLE")[0] == b"master"
        cluster.fault("kill leader(cart)")
        assert not listens(cluster.address(first)[1])
        assert call(cluster, cluster.leader(), "GET cart") == b"milk"
        cluster.fault("kill follower(cart)")
        with pytest.raises(kvorum.Unavailable, match="majority"):
            cluster.leader()
    assert cluster.nodes == ["n1", "n2", "n3"]


def test_a_data_folder_of_your_own_is_kept(tmp_path: Path) -> None:
    for line, expected in [("SET cart milk", True), ("GET cart", b"milk")]:
        with LiveCluster(1, data=tmp_path / "data", settings="timeout=30s") as cluster:
            assert call(cluster, "n1", line) == expected


def test_faults_work_with_a_password_and_after_a_node_was_removed(tmp_path: Path) -> None:
    (tmp_path / "password").write_text("secret")
    remove = [sys.executable, "-m", "kvorum", "node", "remove", "n1", f"--data={tmp_path / 'data'}"]
    with LiveCluster(2, data=tmp_path / "data"):
        subprocess.run(remove, check=True, capture_output=True)
    with LiveCluster(1, data=tmp_path / "data", password_file=tmp_path / "password") as cluster:
        assert cluster.nodes == ["n2"]
        cluster.kill("n2")
        assert not listens(cluster.address("n2")[1])


def test_a_folder_with_a_password_needs_one_until_it_is_removed(tmp_path: Path) -> None:
    (tmp_path / "password").write_text("secret")
    data = tmp_path / "data"
    with LiveCluster(1, data=data, password_file=tmp_path / "password") as cluster:
        redis.Redis(*cluster.address(), password="secret").set("cart", "milk")
    with pytest.raises(kvorum.InvalidArgument, match=r"(?s)password_file=.*remove_password=True"):
        LiveCluster(1, data=data)
    with LiveCluster(1, data=data, remove_password=True) as cluster:
        assert redis.Redis(*cluster.address()).get("cart") == b"milk"


def test_clusters_that_start_together_get_their_own_ports_and_folders() -> None:
    with ExitStack() as running, ThreadPoolExecutor() as pool:
        clusters = list(pool.map(lambda _: running.enter_context(LiveCluster(1)), range(4)))
        assert len({cluster.address() for cluster in clusters}) == 4
        assert all(cluster.folder.is_dir() and listens(cluster.address()[1]) for cluster in clusters)


@posix
@pytest.mark.parametrize(
    "ending",
    [
        "pass",
        "os.killpg(0, signal.SIGKILL)",
        # The forked child outlives its parent, until the test closes its input.
        "sys.stdin.read() if os.fork() == 0 else os.kill(os.getpid(), signal.SIGKILL)",
    ],
)
def test_the_cluster_ends_with_the_process_that_started_it(ending: str, temporary: Path) -> None:
    program = f"import kvorum, os, signal, sys\nprint(kvorum.LiveCluster(1).address()[1], flush=True)\n{ending}"
    command = [sys.executable, "-W", "ignore", "-c", program]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True) as owner:
        assert owner.stdout is not None
        port = int(owner.stdout.readline())
        eventually(lambda: not listens(port) and not any(temporary.iterdir()))


@posix
def test_the_next_cluster_deletes_the_folder_of_a_killed_supervisor() -> None:
    with LiveCluster(1) as killed:
        os.kill(killed._process.pid, signal.SIGKILL)
        eventually(lambda: not listens(killed.address()[1]))
    assert killed.folder.is_dir()
    with LiveCluster(1):
        assert not killed.folder.exists()


def test_the_fixture_shows_the_logs_of_a_failed_test_and_cleans_up(pytester: pytest.Pytester, temporary: Path) -> None:
    pytester.makepyfile("def test_cart(kvorum_live):\n    assert kvorum_live(1, table='lww').nodes == []\n")
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(["*kvorum live cluster 1*", "n1: *serves on 127.0.0.1:*"])
    assert list(temporary.glob("kvorum-*")) == []
