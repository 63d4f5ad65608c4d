"""A node whose store was repaired, rolled back, removed or swapped never votes as if it had lost nothing."""

import shutil
import signal
import time
from pathlib import Path

import pytest
from servers import Served, eventually, kill_and_wait, kvorum, serve

TABLES = ["cas", "lww", "siblings"]
WARNING = "acknowledged writes may be lost"
# Without hints and anti-entropy, only a refill can bring a node the writes that it lacks.
NO_REPAIR = "--faults hints=off repair=off readrepair=off"


def store(folder: Path, number: int) -> Path:
    return folder / f"kvorum-data/n{number}"


def said(cluster: Served) -> str:
    return " ".join(cluster.said().split())


def logs(folder: Path) -> str:
    return "".join(log.read_text() for log in folder.glob("kvorum-data/*.log"))


def wait_for_refill(cluster: Served, nodes: int = 3) -> None:
    eventually(lambda: all(cluster.node(n + 1).figure("rebuilding") == 0 for n in range(nodes)))


def kill_everything(cluster: Served) -> None:
    cluster.supervisor.send_signal(signal.SIGSTOP)
    kill_and_wait(*cluster.folder.glob("kvorum-data/*.pid"))
    cluster.supervisor.kill()
    cluster.supervisor.wait()


def copy_running_store(cluster: Served, number: int, containing: bytes) -> Path:
    source, copy = store(cluster.folder, number), cluster.folder / f"copy{number}"
    eventually(lambda: any(containing in file.read_bytes() for file in source.iterdir()))
    cluster.signal(number, signal.SIGSTOP)
    shutil.copytree(source, copy)
    cluster.signal(number, signal.SIGCONT)
    return copy


def put_in_place(copy: Path, target: Path) -> None:
    shutil.rmtree(target)
    copy.rename(target)


def damage_and_repair(folder: Path, number: int) -> str:
    """Makes a node lose the value `damaged-here` and every later write."""
    log = next(log for log in store(folder, number).glob("*.kvl") if b"damaged-here" in log.read_bytes())
    data = bytearray(log.read_bytes())
    data[data.index(b"damaged-here")] ^= 16
    log.write_bytes(data)
    ran = kvorum(folder, f"store repair kvorum-data/n{number}")
    assert ran.returncode == 0 and "not recovered" in ran.stdout, ran
    return " ".join(ran.stdout.split())


def write_around_damage(cluster: Served) -> None:
    node = cluster.node(1)
    assert [node("set before kept"), node("set middle damaged-here"), node("set after kept")] == ["+OK"] * 3


@pytest.mark.parametrize("table", TABLES)
def test_a_repaired_store_is_refilled_before_it_votes(tmp_path: Path, table: str) -> None:
    with serve(tmp_path, f"--table {table} {NO_REPAIR}") as cluster:
        cluster.fault("kill n3")
        write_around_damage(cluster)
    assert "refill this node before it votes" in damage_and_repair(tmp_path, 2)
    with serve(tmp_path, NO_REPAIR) as cluster:
        assert "kvorum-data/n2 was repaired" in said(cluster) and WARNING not in said(cluster)
        wait_for_refill(cluster)
        cluster.fault("kill n1")
        assert cluster.node(3)("mget before middle after") == ["*", "$kept", "$damaged-here", "$kept"]
    assert "before" in kvorum(tmp_path, "store dump kvorum-data/n2.old-1").stdout
    with serve(tmp_path) as cluster:
        assert "The store" not in said(cluster)


def test_a_repair_that_drops_an_sstable_causes_a_refill(tmp_path: Path) -> None:
    with serve(tmp_path, f"--table cas {NO_REPAIR}") as cluster:
        cluster.fault("kill n3")
        write_around_damage(cluster)
    assert kvorum(tmp_path, "store compact kvorum-data/n2").returncode == 0
    # The node's own records and its latest writes survive, so only the repair itself reveals the loss.
    with serve(tmp_path, NO_REPAIR):
        pass
    next(store(tmp_path, 2).glob("*.kvt")).unlink()
    assert kvorum(tmp_path, "store repair kvorum-data/n2").returncode == 0
    with serve(tmp_path, NO_REPAIR) as cluster:
        assert "kvorum-data/n2 was repaired" in said(cluster)
        wait_for_refill(cluster)
        cluster.fault("kill n1")
        assert cluster.node(3)("get after") == "$kept"


@pytest.mark.parametrize("table", TABLES)
def test_a_rolled_back_node_does_not_vote_while_the_only_current_replica_is_down(tmp_path: Path, table: str) -> None:
    with serve(tmp_path, f"--table {table} {NO_REPAIR} timeout=2s") as cluster:
        assert cluster.node(1)("set balance one-hundred") == "+OK"
        copy = copy_running_store(cluster, 2, b"one-hundred")
        cluster.fault("kill n3")
        assert cluster.node(1)("set balance forty") == "+OK"
        cluster.fault("kill n1 n2")
        put_in_place(copy, store(tmp_path, 2))
        cluster.fault("restart n2 n3")
        # A restart in the middle of the refill doesn't make the node vote either.
        cluster.fault("kill n2")
        cluster.fault("restart n2")
        # Both reads wait for the timeout at the same time.
        readers = [cluster.node(number) for number in (2, 3)]
        for reader in readers:
            reader.socket.sendall(b"get balance\r\n")
        for reader in readers:
            assert reader.reply().startswith("-CLUSTERDOWN")
        cluster.fault("restart n1")
        wait_for_refill(cluster)
        cluster.fault("kill n1")
        assert cluster.node(3)("get balance") == "$forty"
        assert WARNING not in said(cluster)


@pytest.mark.parametrize("sync", ["always", "second"])
def test_an_old_copy_is_detected_after_the_cluster_was_killed(tmp_path: Path, sync: str) -> None:
    with serve(tmp_path, f"--table cas --sync {sync} {NO_REPAIR}") as cluster:
        cluster.fault("kill n3")
        assert cluster.node(1)("set balance one-hundred") == "+OK"
        copy = copy_running_store(cluster, 2, b"one-hundred")
        assert cluster.node(1)("set balance forty") == "+OK"
        kill_everything(cluster)
    put_in_place(copy, store(tmp_path, 2))
    with serve(tmp_path, NO_REPAIR) as cluster:
        assert "kvorum-data/n2 is an old copy" in said(cluster)
        wait_for_refill(cluster)
        cluster.fault("kill n1")
        assert cluster.node(2)("get balance") == "$forty"


@pytest.mark.parametrize("table", TABLES)
def test_an_old_copy_does_not_resurrect_a_purged_key(tmp_path: Path, table: str) -> None:
    with serve(tmp_path, f"--table {table}") as cluster:
        assert cluster.node(1)("set doomed old-value") == "+OK"
        copy = copy_running_store(cluster, 2, b"old-value")
        assert cluster.node(1)("del doomed") == ":1"

    def is_purged() -> bool:
        with serve(tmp_path, "purgeevery=100ms grace=0s"):
            # Only the store of a stopped node shows whether a tombstone is gone.
            time.sleep(1)
        dumps = [kvorum(tmp_path, f"store dump kvorum-data/n{n}") for n in (1, 2, 3)]
        return all(dump.returncode == 0 and "doomed" not in dump.stdout for dump in dumps)

    eventually(is_purged)
    assert "doomed" in kvorum(tmp_path, f"store dump {copy.name}").stdout
    put_in_place(copy, store(tmp_path, 2))
    with serve(tmp_path, "--faults") as cluster:
        wait_for_refill(cluster)
        cluster.fault("kill n1")
        assert cluster.node(2)("get doomed") == "_$"


@pytest.mark.parametrize("sync", ["always", "second"])
def test_restarts_kills_and_maintenance_cause_no_refill(tmp_path: Path, sync: str) -> None:
    for attempt in range(4):
        with serve(tmp_path, f"--table cas --sync {sync}") as cluster:
            node = cluster.node(1)
            node.socket.sendall(b"".join(b"set key%d value\r\n" % n for n in range(2000)))
            assert {node.reply() for _ in range(100 * attempt + 1)} == {"+OK"}
            if attempt != 1:
                kill_everything(cluster)
        eventually(lambda: kvorum(tmp_path, "store repair kvorum-data/n1").returncode == 0)
        eventually(lambda: kvorum(tmp_path, "store compact kvorum-data/n2").returncode == 0)
    with serve(tmp_path):
        assert "The store" not in logs(tmp_path) and "finished rebuilding" not in logs(tmp_path)


def test_the_repaired_store_of_a_single_node_opens_with_its_remaining_data(tmp_path: Path) -> None:
    with serve(tmp_path, "--table cas --nodes 1") as cluster:
        write_around_damage(cluster)
    damage_and_repair(tmp_path, 1)
    with serve(tmp_path) as cluster:
        assert WARNING in said(cluster)
        assert cluster.node(1)("mget before after") == ["*", "$kept", "_$"]
    shutil.rmtree(tmp_path / "kvorum-data/data-loss")
    with serve(tmp_path) as cluster:
        assert WARNING not in said(cluster) and cluster.node(1)("get before") == "$kept"


@pytest.mark.parametrize("table", TABLES)
def test_a_repaired_store_is_salvaged_when_the_other_copy_is_lost_later(tmp_path: Path, table: str) -> None:
    with serve(tmp_path, f"--table {table} {NO_REPAIR}") as cluster:
        cluster.fault("kill n3")
        write_around_damage(cluster)
        cluster.fault("kill n1 n2")
        damage_and_repair(tmp_path, 2)
        cluster.fault("restart n2")
        assert (tmp_path / "kvorum-data/n2.old-1").exists()
        shutil.rmtree(store(tmp_path, 1))
        cluster.fault("restart n1 n3")
        wait_for_refill(cluster)
        eventually(lambda: WARNING in said(cluster))
        cluster.fault("kill n2")
        assert cluster.node(3)("mget before after") == ["*", "$kept", "_$"]


@pytest.mark.parametrize("options", ["--table cas", "--table lww", "--table cas replication=1"])
def test_repairing_every_store_keeps_the_readable_data(tmp_path: Path, options: str) -> None:
    keys = [f"key{n}" for n in range(50)]
    with serve(tmp_path, options) as cluster:
        for value in ("kept", "damaged-here", "later"):
            assert set(cluster.node(1).pipeline([["set", f"{value}:{key}", value] for key in keys])) == {"+OK"}
        for number in (1, 2, 3):
            copy_running_store(cluster, number, b"later")
    for number in (1, 2, 3):
        damage_and_repair(tmp_path, number)
    with serve(tmp_path) as cluster:
        assert WARNING in said(cluster)
        wait_for_refill(cluster)
        assert set(cluster.node(2).pipeline([["get", f"kept:{key}"] for key in keys])) == {"$kept"}


def test_the_loss_of_a_majority_is_reported_until_it_is_dismissed(tmp_path: Path) -> None:
    with serve(tmp_path, "--table cas") as cluster:
        assert cluster.node(1).figure("possible_data_loss") == 0
    for number in (2, 3):
        shutil.rmtree(store(tmp_path, number))
    for _ in range(2):
        with serve(tmp_path) as cluster:
            assert f"{WARNING}. 2 of 3 nodes lost data (n2, n3)" in said(cluster)
            wait_for_refill(cluster)
            assert WARNING in " ".join(kvorum(tmp_path, "top --once").stdout.split())
            assert cluster.node(1).figure("possible_data_loss") == 1
    shutil.rmtree(tmp_path / "kvorum-data/data-loss")
    with serve(tmp_path) as cluster:
        assert WARNING not in said(cluster) + kvorum(tmp_path, "top --once").stdout
        assert cluster.node(1).figure("possible_data_loss") == 0


@pytest.mark.parametrize(("options", "warns"), [("--table cas", False), ("--table lww write=1", True)])
def test_losing_one_store_at_a_time_is_reported_only_below_a_write_quorum(
    tmp_path: Path, options: str, warns: bool
) -> None:
    with serve(tmp_path, f"--faults {options}") as cluster:
        for number in (1, 2):
            cluster.fault(f"kill n{number}")
            shutil.rmtree(store(tmp_path, number))
            cluster.fault(f"restart n{number}")
            wait_for_refill(cluster)
        assert cluster.node(3).figure("possible_data_loss") == warns


def forget_identities(folder: Path) -> None:
    """Leaves the folder as a release without store identities would have written it."""
    shutil.rmtree(folder / "kvorum-data/recovery")
    for file in list(folder.glob("kvorum-data/*/IDENTITY")):
        file.unlink()


@pytest.mark.parametrize(
    ("source", "has_identity", "reason"),
    [
        ("other/kvorum-data/n2", True, "it belongs to another cluster"),
        ("other/kvorum-data/n2", False, "it has no IDENTITY file"),
        ("kvorum-data/n3", True, "it belongs to n3, not to n2"),
    ],
)
def test_a_foreign_store_is_rejected_unchanged(tmp_path: Path, source: str, has_identity: bool, reason: str) -> None:
    (tmp_path / "other").mkdir()
    for folder, owner in ((tmp_path, "this"), (tmp_path / "other", "other")):
        with serve(folder, "--table cas") as cluster:
            assert cluster.node(2)("set owner", owner) == "+OK"
    if not has_identity:
        forget_identities(tmp_path / "other")
    target = store(tmp_path, 2)
    shutil.rmtree(target)
    shutil.copytree(tmp_path / source, target)
    files = {file: file.read_bytes() for file in target.iterdir()}
    with serve(tmp_path) as cluster:
        assert f"cannot open the store kvorum-data/n2: {reason}" in said(cluster) and "n2 is down" in said(cluster)
        assert cluster.node(1)("get owner") == "$this"
    assert {file: file.read_bytes() for file in target.iterdir()} == files


def test_stores_without_an_identity_open_complete_and_get_one(tmp_path: Path) -> None:
    with serve(tmp_path, "--table cas") as cluster:
        assert cluster.node(1)("set cart milk") == "+OK"
    identities = {file: file.read_text() for file in tmp_path.glob("kvorum-data/*/IDENTITY")}
    forget_identities(tmp_path)
    with serve(tmp_path) as cluster:
        assert cluster.node(3)("get cart") == "$milk" and "The store" not in logs(tmp_path)
    assert len(set(identities.values())) == 3
    assert {file: file.read_text() for file in identities} == identities
