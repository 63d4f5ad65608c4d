"""A Raft cluster replaces a damaged store and outvotes a wrong clock, and tells its operator about both."""

from pathlib import Path

import pytest
from servers import Served, eventually, figure, flip_bit, raft_group, scrub, serve
from test_lost_state import kill_everything, logs, said, store
from test_raft_operations import fails, succeeds
from test_resources import damage, write_to_every_store


def damage_value(folder: Path, node: int, pattern: str) -> str:
    path = next(path for path in store(folder, node).glob(pattern) if b"damaged-here" in path.read_bytes())
    flip_bit(path, path.read_bytes().index(b"damaged-here"))
    return path.name


def wait_for_new_store(cluster: Served, node: int) -> None:
    eventually(lambda: figure(cluster, node, "generation") > 0 and figure(cluster, node, "rebuilding") == 0)


@pytest.mark.parametrize("nodes", [2, 3])
def test_the_scrub_finds_damage_and_one_healthy_node_refills_the_others(tmp_path: Path, nodes: int) -> None:
    write_to_every_store(tmp_path, f"--nodes {nodes}")
    with serve(tmp_path) as cluster:
        for node in range(1, nodes):
            scrub(cluster, node)
        tables = {node: damage_value(tmp_path, node, "*.kvt") for node in range(1, nodes)}
        assert {cluster.node(node)("kvorum scrub") for node in tables} == {"+OK"}
        for node in tables:
            wait_for_new_store(cluster, node)
        top = succeeds(tmp_path, "top --once")
        for node, table in tables.items():
            assert f"n{node} is damaged ({table}" in top and (tmp_path / f"kvorum-data/n{node}.old-1/{table}").exists()
            assert cluster.node(node)("get cart") == "$damaged-here"
        assert "may be lost" not in logs(tmp_path)


@pytest.mark.parametrize("file", ["SSTable", "WAL", "manifest"])
def test_a_store_that_cannot_be_opened_is_refilled(tmp_path: Path, file: str) -> None:
    write_to_every_store(tmp_path, "")
    if file == "SSTable":
        name = damage(tmp_path, "n1")
    else:
        path = max(store(tmp_path, 1).glob("*.kvl" if file == "WAL" else "*.kvm"))
        flip_bit(path, 100 if file == "WAL" else 12)
        name = path.name
    with serve(tmp_path) as cluster:
        wait_for_new_store(cluster, 1)
        assert name in said(cluster) and "n1.old-1" in said(cluster)
        assert cluster.node(1)("get cart") == "$damaged-here"


@pytest.mark.parametrize(("nodes", "damaged"), [(1, ["n1"]), (3, ["n1", "n3"])])
def test_a_store_stays_in_place_if_nothing_can_refill_it(tmp_path: Path, nodes: int, damaged: list[str]) -> None:
    host = write_to_every_store(tmp_path, f"--nodes {nodes}")
    tables = [damage(tmp_path, node) for node in damaged]
    error = fails(tmp_path, f"serve --bind {host}")
    assert any(table in error for table in tables) and not list(tmp_path.glob("kvorum-data/*.old-*"))


def test_a_single_node_repairs_its_wal_and_reports_a_damaged_sstable(tmp_path: Path) -> None:
    with serve(tmp_path, "--nodes 1") as cluster:
        assert cluster.node(1)("set cart damaged-here") == cluster.node(1)("set later write") == "+OK"
        segment = damage_value(tmp_path, 1, "*.kvl")
        scrub(cluster, 1)
        assert segment in logs(tmp_path) and figure(cluster, 1, "damaged") == 0
        kill_everything(cluster)
    with serve(tmp_path) as cluster:
        assert cluster.node(1)("get cart") == "$damaged-here"
        table = damage_value(tmp_path, 1, "*.kvt")
        scrub(cluster, 1)
        top = succeeds(tmp_path, "top --once")
        assert "n1 damaged" in top and table in top and "No other node" in top
        assert cluster.node(1)("set new write") == "+OK" and figure(cluster, 1, "generation") == 0


def test_a_wrong_clock_on_the_leader_is_outvoted_and_logged(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults") as cluster:
        node = cluster.node(1)
        assert node("set session x ex 3600") == "+OK"
        leader, _ = raft_group(cluster, 1)
        cluster.fault(f"clock n{leader} +2h")
        warning = f"the clock of n{leader} is 7200s ahead"
        eventually(lambda: warning in logs(tmp_path))
        assert warning in succeeds(tmp_path, "top --once")
        assert node("set lock x ex 600") == "+OK"
        cluster.fault(f"clock n{leader} fine")
        eventually(lambda: "agrees with the cluster's time again" in logs(tmp_path))
        assert node("get session") == "$x" and 0 < int(node("ttl lock")[1:]) <= 600


def test_a_removal_that_would_leave_only_a_wrong_clock_is_rejected(tmp_path: Path) -> None:
    with serve(tmp_path, "--faults") as cluster:
        assert cluster.node(1)("set session x ex 3600") == "+OK"
        cluster.fault("clock n1 +24h")
        eventually(lambda: figure(cluster, 1, "clock_error_ms") > 0)
        succeeds(tmp_path, "node remove n3")
        assert "the clock is wrong on n1" in fails(tmp_path, "node remove n2")
        assert cluster.node(2)("get session") == "$x"
