"""Leaderless cluster folders that earlier releases wrote open with all of their data.

The archives in `fixtures/RELEASE` were made by running this file with that release's executable:

    KVORUM=/path/to/kvorum .venv/bin/python tests/live/test_upgrade.py tests/live/fixtures/RELEASE

Never regenerate them with a later release. Add archives for that release instead.
"""

import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import pytest
from servers import Served, Wire, eventually, kvorum, serve

FIXTURES = Path(__file__).parent / "fixtures"
RELEASES = ["53f1c7c", "3c2402d7", "39ab512e", "0db0bad0", "8c3e581a", "18a8fc54"]
TABLES = ["cas", "lww", "siblings"]
YEAR_2100_MS = 4_102_444_800_000
BINARY = "\x00\xff\r\n"

# These writes are compacted into an SSTable.
FLUSHED = [
    "set string milk",
    f"set expiring soon pxat {YEAR_2100_MS}",
    "set counter 40",
    "hset hash name Ada born 1815",
    f"pexpireat hash {YEAR_2100_MS + 1}",
    "sadd set a b c",
    "zadd sorted 1.5 low -2 lowest 30 high",
    "rpush list one two three",
    "set overwritten old",
    "set deleted-early x",
    "del deleted-early",
    "set deleted-late x",
    "set renamed-from moved",
    "set {cart}:total 12",
    "sadd {cart}:items tea",
    "set {cart}:deleted x",
]
# These writes are only in the WAL.
LOGGED = [
    "incrby counter 2",
    "srem set b",
    "rpush list four",
    "set overwritten new",
    "del deleted-late",
    "del {cart}:deleted",
    "rename renamed-from renamed-to",
    f"pexpireat {{cart}}:total {YEAR_2100_MS + 2}",
    "set expired x px 1",
]
EXPECTED: dict[str, Any] = {
    "get string": "$milk",
    "get binary": f"${BINARY}",
    "get expiring": "$soon",
    "get counter": "$42",
    "hgetall hash": ["*", "$born", "$1815", "$name", "$Ada"],
    "smembers set": ["*", "$a", "$c"],
    "zrange sorted 0 -1 withscores": ["*", "$lowest", "$-2", "$low", "$1.5", "$high", "$30"],
    "lrange list 0 -1": ["*", "$one", "$two", "$three", "$four"],
    "get overwritten": "$new",
    "get renamed-to": "$moved",
    "get {cart}:total": "$12",
    "smembers {cart}:items": ["*", "$tea"],
    "get missed-by-n3": "$kept",
    "pexpiretime string": ":-1",
    "pexpiretime expiring": f":{YEAR_2100_MS}",
    "pexpiretime hash": f":{YEAR_2100_MS + 1}",
    "pexpiretime {cart}:total": f":{YEAR_2100_MS + 2}",
    "pexpiretime {cart}:items": ":-1",
}
ABSENT = ["deleted-early", "deleted-late", "deleted-without-n3", "{cart}:deleted", "renamed-from", "expired"]


def check(node: Wire, table: str) -> None:
    expected = EXPECTED | ({"siblings conflict": ["*", "$left", "$right"]} if table == "siblings" else {})
    assert {line: node(line) for line in expected} == expected
    assert node("exists", *ABSENT) == ":0"
    assert set(node("keys *")[1:]) - {"$added"} == {f"${line.split()[1]}" for line in expected}


def check_without(cluster: Served, down: int, table: str) -> None:
    cluster.fault(f"kill n{down}")
    check(cluster.node(down % 3 + 1), table)
    cluster.fault(f"restart n{down}")


@pytest.mark.parametrize("release", RELEASES)
@pytest.mark.parametrize("table", TABLES)
@pytest.mark.parametrize("down", [1, 2, 3])
def test_any_two_nodes_of_a_released_cluster_have_all_data(tmp_path: Path, release: str, table: str, down: int) -> None:
    subprocess.run(["tar", "-xzf", FIXTURES / release / f"{table}.tar.gz"], cwd=tmp_path, check=True)
    with serve(tmp_path, "--faults") as cluster:
        # A node that mistook its old store for a lost one would copy the data from its peers.
        for node in map(cluster.node, (1, 2, 3)):
            assert f"table:{table}" in node("info")
            assert (node.figure("rebuilding"), node.figure("rebuilt_cells")) == (0, 0)
        check_without(cluster, down, table)
        assert cluster.node(down)("set added 1") == "+OK"
    with serve(tmp_path, "--faults") as cluster:
        check(cluster.node(down), table)
        assert cluster.node(down)("get added") == "$1"


def write(node: Wire, lines: list[str]) -> None:
    for line in lines:
        assert not node(line).startswith("-"), line


def make_fixture(table: str, folder: Path) -> None:
    """Leaves a cluster whose nodes were killed, each with an SSTable and an unflushed WAL."""
    with serve(folder, f"--table {table}") as cluster:
        write(cluster.node(1), [*FLUSHED, "set deleted-without-n3 x"])
        assert cluster.node(2)("set binary", BINARY) == "+OK"
    for number in (1, 2, 3):
        assert kvorum(folder, f"store compact kvorum-data/n{number}").returncode == 0
    with serve(folder, "--faults" + (" read=1 write=1" if table == "siblings" else "")) as cluster:
        write(cluster.node(2), LOGGED)
        if table == "siblings":
            cluster.fault("partition n1 | n2 n3")
            write(cluster.node(1), ["set conflict left"])
            write(cluster.node(2), ["set conflict right"])
            cluster.fault("heal")
            eventually(lambda: all(len(cluster.node(number)("siblings conflict")) == 3 for number in (1, 2, 3)))
    with serve(folder, "--faults") as cluster:
        cluster.fault("kill n3")
        write(cluster.node(1), ["set missed-by-n3 kept", "del deleted-without-n3"])
        check(cluster.node(1), table)
        cluster.supervisor.send_signal(signal.SIGSTOP)
        for number in (1, 2):
            cluster.signal(number, signal.SIGKILL)


if __name__ == "__main__":
    for name in TABLES:
        with tempfile.TemporaryDirectory() as scratch:
            make_fixture(name, Path(scratch))
            archive = Path(sys.argv[1], f"{name}.tar.gz")
            subprocess.run(["tar", "-czf", archive, "-C", scratch, "kvorum-data"], check=True)
