"""Programs that were written for Redis, against the built packages, across kill -9.

Each of clients/ takes a host, a port, `plain` or `cluster`, and a round. It writes the orders of its round, and prints
how many it finds of all rounds so far.
"""

import subprocess
import sys
from pathlib import Path

import pytest
from servers import FULL, JAVA, KVORUM, PORT, ROOT, eventually, serve, table_option

ORDERS = 100
PACKAGES = {
    "wheel": [sys.executable, "-m", "kvorum"],
    "jar": ["java", "-jar", str(ROOT / "bindings/java/target/kvorum.jar")],
    "cargo": [KVORUM],
}
CASES = [
    ("wheel", "redis-py", "plain"),
    ("wheel", "redis-py", "cluster"),
    ("jar", "Jedis", "cluster"),
    ("cargo", "Lettuce", "plain"),
]
if FULL:
    CASES += [("jar", "Jedis", "plain"), ("cargo", "Lettuce", "cluster")]
    CASES += [("cargo", client, mode) for client in ("ioredis", "go-redis") for mode in ("plain", "cluster")]


def run(line: str, folder: Path) -> str:
    words = [sys.executable if word == "python" else word for word in line.split()]
    ran = subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False, timeout=600)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return ran.stdout


@pytest.mark.parametrize(("package", "client", "mode"), CASES)
def test_nothing_acknowledged_is_missing(tmp_path: Path, programs: Path, package: str, client: str, mode: str) -> None:
    others = {"redis-py": "python orders.py", "ioredis": "node orders.mjs", "go-redis": "./orders"}
    program = others.get(client, f"{JAVA} {client}Orders")
    with serve(tmp_path, "--nodes 3", PACKAGES[package]) as cluster:

        def found(node: int, up: int, turn: int) -> int:
            eventually(lambda: cluster.node(node).figure("members_up") == up)
            # During a failover, a write can time out or be ambiguous. test_failover.py covers that period.
            eventually(lambda: cluster.node(node)("set ready yes") == "+OK")
            return int(run(f"{program} {cluster.host} {PORT + node - 1} {mode} {turn}", programs))

        assert found(node=1, up=3, turn=1) == ORDERS
        with cluster.killed(1):
            assert found(node=2, up=2, turn=2) == 2 * ORDERS
        # Without n2 there is a majority only if n1 has really come back.
        with cluster.killed(2):
            assert found(node=1, up=2, turn=3) == 3 * ORDERS


@pytest.mark.parametrize(("table", "errors"), [("raft", "failed_commands"), ("cas", "errors")])
def test_the_tools_of_redis_work(tmp_path: Path, table: str, errors: str) -> None:
    with serve(tmp_path, table_option(table)) as cluster:
        at = f"-h {cluster.host} -p {PORT}"
        assert run(f"redis-cli {at} -c -3 set cart milk", tmp_path) == "OK\n"
        assert run(f"redis-cli {at} --scan", tmp_path) == "cart\n"
        assert "MSET" in run(f"redis-benchmark {at} -n 500 -q", tmp_path)
        assert cluster.node(1).figure(errors) == 0
