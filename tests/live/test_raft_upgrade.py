"""Raft cluster folders and backups that earlier releases wrote open with all of their data, and are upgraded safely.

The archives in `fixtures/RELEASE` were made by running this file, as of the commit that added them, with that release:

    KVORUM=/path/to/kvorum .venv/bin/python tests/live/test_raft_upgrade.py tests/live/fixtures/RELEASE

Each holds a cluster folder, a backup, and the replies that the release gave to reads. Never regenerate them with a
later release. Add archives for that release instead.
"""

import hashlib
import json
import re
import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from servers import PORT, ROOT, Served, eventually, serve
from test_lost_state import kill_everything, said
from test_raft_operations import fails, succeeds
from test_upgrade import BINARY, YEAR_2100_MS
from test_upgrade import RELEASES as LEADERLESS_RELEASES

FIXTURES = Path(__file__).parent / "fixtures"
# Each release, with the format of its cluster folder.
RELEASES = {"f963d352": 2, "3c2402d7": 2, "39ab512e": 3, "0db0bad0": 3, "8c3e581a": 3, "18a8fc54": 3}
SHARDS = [1, 3]
SCRIPT = "return(42)"
# A large sorted set has an index of several levels.
SIZES = {"small": 4, "large": 600}
READ_BY_TYPE = {
    "hash": "hgetall {}",
    "set": "sort {} alpha",
    "sorted": "zrange {} 0 -1 withscores",
    "list": "lrange {} 0 -1",
    "stream": "xrevrange {} + -",
}
READS = [
    *(read.format(f"{size}-{kind}") for size in SIZES for kind, read in READ_BY_TYPE.items()),
    *(f"get {key}" for key in ["string", "binary", "long", "counter", "bits", "expiring", "deleted", "expired"]),
    *(f"pexpiretime {key}" for key in ["string", "expiring", "large-hash"]),
    "zrank large-sorted e400",
    "lindex large-list 300",
    "hlen large-hash",
    "scard large-set",
    "xlen large-stream",
    "lrange edited-list 0 -1",
    "lindex edited-list 150",
    "xrange jobs - +",
    # This includes each group and consumer, and the time and number of deliveries of each pending entry.
    "xinfo stream jobs full count 0",
    "xinfo stream empty-stream full",
    "xpending jobs workers",
    "config get notify-keyspace-events",
]


def call(cluster: Served, line: str, *more: object) -> Any:
    """Sends a command that must succeed, and follows redirects to its shard's leader."""
    replies: list[Any] = [f"-MOVED :{PORT}"]

    def is_answered() -> bool:
        port = int(replies[-1].rpartition(":")[2]) if replies[-1].startswith("-MOVED") else PORT
        with closing(cluster.node(port - PORT + 1)) as node:
            replies.append(node(line, *more))
        return not str(replies[-1]).startswith(("-MOVED", "-CLUSTERDOWN", "-TRYAGAIN"))

    eventually(is_answered)
    assert not str(replies[-1]).startswith("-"), (line, replies[-1])
    return replies[-1]


def unpack(folder: Path, release: str, shards: int = 1) -> Any:
    """Unpacks an archive, and returns the replies that its release gave."""
    subprocess.run(["tar", "-xf", FIXTURES / release / f"raft-{shards}.tar.xz"], cwd=folder, check=True)
    return json.loads((folder / "replies.json").read_text())


def folder_format(data: Path) -> int:
    return int(dict(line.split("=") for line in (data / "cluster").read_text().splitlines())["format"])


def file_contents(folder: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def continue_edited_keys(cluster: Served, released: Any) -> None:
    """Keeps using the consumer groups, and the list and the stream that were changed in the middle."""
    call(cluster, "restore jobs-copy 0", released["dumps"]["jobs"][1:])
    for key in ["jobs", "jobs-copy"]:
        for consumer, start, expected in [("ann", "0", [1, 4]), ("bob", "0", [3, 6, 7]), ("eve", ">", [8, 10, 11])]:
            entries = call(cluster, f"xreadgroup group workers {consumer} count 3 streams {key} {start}")[1][2][1:]
            assert [entry[1] for entry in entries] == [f"${number}-1" for number in expected]
        assert call(cluster, f"xack {key} workers 1-1 2-1 3-1") == ":2"
    elements = released["reads"]["lrange edited-list 0 -1"].copy()
    elements.insert(elements.index("$flushed"), "$upgraded")
    call(cluster, "linsert edited-list before flushed upgraded")
    assert call(cluster, "lrange edited-list 0 -1") == elements


@pytest.mark.parametrize("release", RELEASES)
@pytest.mark.parametrize("shards", SHARDS)
@pytest.mark.parametrize("source", ["folder", "backup", "new backup of the folder"])
def test_a_released_raft_cluster_has_all_data(tmp_path: Path, release: str, shards: int, source: str) -> None:
    released = unpack(tmp_path, release, shards)
    if source == "new backup of the folder":
        (tmp_path / "cluster.backup").unlink()
        assert "Warning" not in succeeds(tmp_path, "backup cluster.backup")
        # The release that wrote the folder rejects the new backup, but can still open the folder.
        assert (tmp_path / "cluster.backup").read_bytes().startswith(b"KVORUMBK\3\0\0\0")
        assert folder_format(tmp_path / "kvorum-data") == RELEASES[release]
    if source != "folder":
        succeeds(tmp_path, "restore cluster.backup --data copy --nodes 1")
    with serve(tmp_path, "" if source == "folder" else "--data copy") as cluster:
        assert folder_format(tmp_path / ("kvorum-data" if source == "folder" else "copy")) == 3
        assert "The store" not in said(cluster) and "is down" not in said(cluster)
        assert {line: call(cluster, line) for line in released["reads"]} == released["reads"]
        eventually(lambda: cluster.node(1).figure("keys") == released["keys"])
        if shards == 1:
            assert cluster.node(1).pipeline([["select", 5], ["get", "other"]]) == ["+OK", "$database"]
            assert call(cluster, "evalsha", hashlib.sha1(SCRIPT.encode()).hexdigest(), 0) == ":42"
        for kind, read in READ_BY_TYPE.items():
            call(cluster, "restore copy 0", released["dumps"][kind][1:], "replace")
            assert call(cluster, read.format("copy")) == released["reads"][read.format(f"small-{kind}")]
        assert call(cluster, "rpush large-list more") == f":{SIZES['large']}"
        assert call(cluster, "lrem large-list 1 e300") == ":1" and call(cluster, "lindex large-list 299") == "$e301"
        call(cluster, "xgroup create large-stream workers 0")
        assert call(cluster, "xinfo groups large-stream")[1][-2:] == ["$lag", ":151"]
        assert call(cluster, "xdel large-stream 70-1") == ":1"
        delivered = call(cluster, "xreadgroup group workers ann streams large-stream >")[1][2][1:]
        stored = released["reads"]["xrevrange large-stream + -"][1:]
        assert delivered == [entry for entry in reversed(stored) if entry[1] != "$70-1"]
        if release != "f963d352":
            continue_edited_keys(cluster, released)


def test_every_release_with_a_server_has_fixtures() -> None:
    headings = re.findall(r"^## .*", (ROOT / "CHANGELOG.md").read_text(encoding="utf-8"), re.MULTILINE)
    releases = set(re.findall(r"\b[0-9a-f]{7,8}\b", " ".join(headings)))
    assert "686e8a1" in releases, "the changelog's headings must name each release's commit"
    # The first release had no server, and the second had no Raft table and no backups.
    assert set(RELEASES) >= releases - {"686e8a1", "53f1c7c"}
    # No leaderless folder of f963d352 was archived. The releases before and after it are covered.
    assert set(LEADERLESS_RELEASES) >= releases - {"686e8a1", "f963d352"}


def test_no_node_starts_until_the_upgrade_is_written(tmp_path: Path) -> None:
    unpack(tmp_path, "f963d352")
    # A folder in the place of the temporary file makes the write fail.
    (tmp_path / "kvorum-data/cluster.new").mkdir()
    before = file_contents(tmp_path)
    assert "kvorum-data/cluster" in fails(tmp_path, "serve --port 0")
    assert file_contents(tmp_path) == before


@pytest.mark.parametrize("crash", ["during the write", "before the rename", "after the rename"])
def test_an_interrupted_upgrade_loses_nothing(tmp_path: Path, crash: str) -> None:
    released, data = unpack(tmp_path, "f963d352"), tmp_path / "kvorum-data"
    upgraded = (data / "cluster").read_text().replace("format=2", "format=3")
    written = upgraded[: len(upgraded) // 2] if crash == "during the write" else upgraded
    (data / ("cluster" if crash == "after the rename" else "cluster.new")).write_text(written)
    with serve(tmp_path) as cluster:
        assert folder_format(data) == 3 and not (data / "cluster.new").exists()
        assert {line: call(cluster, line) for line in released["reads"]} == released["reads"]


def make_fixture(shards: int, folder: Path) -> None:
    """Leaves a cluster that has replaced a node and was then killed, with SSTables and an unflushed WAL.

    The writes after the compaction are only in the Raft log, so the next start has to redo them.
    """
    with serve(folder, f"--shards {shards}") as cluster:
        for size, count in SIZES.items():
            names = [f"e{number}" for number in range(count)]
            pairs = [word for pair in enumerate(names) for word in pair]
            call(cluster, f"hset {size}-hash", *pairs)
            call(cluster, f"zadd {size}-sorted -inf lowest 1.5 between", *pairs)
            call(cluster, f"sadd {size}-set", "long" * 50, *names)
            call(cluster, f"rpush {size}-list", *names)
            for number, name in enumerate(names[:150], 1):
                call(cluster, f"xadd {size}-stream {number}-1 item {name}")
        for key, value in {
            "string": "old",
            "binary": BINARY,
            "long": "ab" * 10_000,
            "counter": 40,
            "deleted": 1,
        }.items():
            call(cluster, "set", key, value)
        call(cluster, "rpush edited-list", *range(300))
        for number in range(1, 13):
            call(cluster, f"xadd jobs {number}-1 job {number}")
        for line in [
            "linsert edited-list before 100 flushed",
            "lrem edited-list 1 200",
            "xdel jobs 5-1",
            "xgroup create jobs workers 0",
            "xgroup create jobs auditors $",
            "xgroup createconsumer jobs auditors idle",
            "xgroup create empty-stream waiting $ mkstream",
            "xreadgroup group workers ann count 4 streams jobs >",
            "config set notify-keyspace-events Ex",
        ]:
            call(cluster, line)
        call(cluster, f"set expiring soon pxat {YEAR_2100_MS}")
        if shards == 1:
            cluster.node(1).pipeline([["select", 5], ["set", "other", "database"], ["script", "load", SCRIPT]])
        succeeds(folder, "node replace n2")
        succeeds(folder, "node replace n4")
    for number in (1, 2, 3):
        succeeds(folder, f"store compact kvorum-data/n{number}")
    with serve(folder) as cluster:
        for line in ["set expired x px 1", "set string new", "incrby counter 2", "setbit bits 77 1", "del deleted"]:
            call(cluster, line)
        call(cluster, f"pexpireat large-hash {YEAR_2100_MS + 1}")
        for size in SIZES:
            for line in [
                "hdel {}-hash 1",
                "srem {}-set e1",
                "zrem {}-sorted e1",
                "lpop {}-list",
                "xadd {}-stream 999-1 a b",
            ]:
                call(cluster, line.format(size))
        for line in [
            "linsert edited-list after 250 logged",
            "lrem edited-list 1 50",
            "lset edited-list 150 replaced",
            "xreadgroup group workers bob count 2 streams jobs >",
            "xack jobs workers 2-1",
            "xclaim jobs workers bob 0 3-1",
            "xdel jobs 6-1 9-1",
        ]:
            call(cluster, line)
        keys = 19 + (shards == 1)
        eventually(lambda: cluster.node(1).figure("keys") == keys)
        reads = {line: call(cluster, line) for line in READS}
        dumps = {kind: call(cluster, f"dump small-{kind}") for kind in READ_BY_TYPE}
        dumps["jobs"] = call(cluster, "dump jobs")
        (folder / "replies.json").write_text(json.dumps({"keys": keys, "reads": reads, "dumps": dumps}))
        succeeds(folder, "backup cluster.backup")
        kill_everything(cluster)


if __name__ == "__main__":
    for shard_count in SHARDS:
        with tempfile.TemporaryDirectory() as scratch:
            make_fixture(shard_count, Path(scratch))
            archive = Path(sys.argv[1], f"raft-{shard_count}.tar.xz")
            files = ["--exclude=*.log", "kvorum-data", "cluster.backup", "replies.json"]
            subprocess.run(["tar", "-cJf", archive, "-C", scratch, *files], check=True)
