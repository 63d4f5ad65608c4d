"""`kvorum restore --shards` keeps all the data of a backup, including one that an earlier release wrote."""

import json
import subprocess
from pathlib import Path

import pytest
from servers import eventually, serve
from test_raft_operations import fails, succeeds
from test_raft_upgrade import READ_BY_TYPE, call

FIXTURES = Path(__file__).parent / "fixtures/f963d352"
WRITE_BY_TYPE = {
    "hash": "hset {0} field {0}",
    "set": "sadd {0} {0}",
    "sorted": "zadd {0} 1 {0}",
    "list": "rpush {0} {0}",
    "stream": "xadd {0} 1 field {0}",
}


@pytest.mark.parametrize("shards", [1, 2, 64])
def test_a_released_backup_gets_another_number_of_shards(tmp_path: Path, shards: int) -> None:
    subprocess.run(["tar", "-xf", FIXTURES / "raft-3.tar.xz"], cwd=tmp_path, check=True)
    released = json.loads((tmp_path / "replies.json").read_text())
    assert f"and {shards} shard" in succeeds(
        tmp_path, f"restore cluster.backup --data copy --nodes 1 --shards {shards}"
    )
    with serve(tmp_path, "--data copy") as cluster:
        assert {line: call(cluster, line) for line in released["reads"]} == released["reads"]
        assert call(cluster, "dbsize") == f":{released['keys']}"


def test_an_impossible_restore_creates_nothing(tmp_path: Path) -> None:
    subprocess.run(["tar", "-xf", FIXTURES / "raft-1.tar.xz"], cwd=tmp_path, check=True)
    for shards, why in [(0, "from 1 to 64"), (65, "from 1 to 64"), (2, "database 5 has keys")]:
        assert why in fails(tmp_path, f"restore cluster.backup --data copy --shards {shards}")
        assert not (tmp_path / "copy").exists()
    succeeds(tmp_path, "restore cluster.backup --data copy --shards 1")


def test_splitting_and_merging_keeps_collections_scripts_and_settings(tmp_path: Path) -> None:
    reads = [["lrange", "long", "0", "-1"]]
    with serve(tmp_path, "--data step0") as cluster:
        node = cluster.node(2)
        # Database 0 gets another id, and one list spans several chunks.
        node.pipeline([line.split() for line in ["set old 1", "flushall", "swapdb 0 3"]])
        node("rpush long", *(f"{number:010000}" for number in range(250)))
        node("config set notify-keyspace-events Ex")
        digest = node("script load return(KEYS[1])")[1:]
        expected = node.pipeline(reads)
        succeeds(tmp_path, "backup 0.backup --data step0")
    for step, shards in enumerate([5, 2, 1], 1):
        succeeds(tmp_path, f"restore {step - 1}.backup --data step{step} --nodes 1 --shards {shards}")
        with serve(tmp_path, f"--data step{step} --sync second") as cluster:
            node = cluster.node(1)
            # A new collection that reused an id would overwrite the elements of an old one.
            keys = [(kind, f"{kind}-{step}-{number}") for number in range(40) for kind in WRITE_BY_TYPE]
            node.pipeline([WRITE_BY_TYPE[kind].format(key).split() for kind, key in keys])
            assert node.pipeline(reads) == expected
            reads += [READ_BY_TYPE[kind].format(key).split() for kind, key in keys]
            expected = node.pipeline(reads)
            assert all(read[1] in str(reply) for read, reply in zip(reads[1:], expected[1:], strict=True))
            assert node("dbsize") == f":{len(reads)}"
            assert all(node("evalsha", digest, 1, key) == f"${key}" for _, key in keys)
            assert node("config get notify-keyspace-events")[2] == "$xE"
            succeeds(tmp_path, f"backup {step}.backup --data step{step}")


def test_moved_keys_expire_on_every_node_without_being_read(tmp_path: Path) -> None:
    with serve(tmp_path, "--nodes 1 --shards 2") as cluster:
        cluster.node(1).pipeline([["set", number, "x", "ex", 1000 if number < 30 else 9000] for number in range(50)])
        succeeds(tmp_path, "backup cluster.backup")
    succeeds(tmp_path, "restore cluster.backup --data copy --shards 3")
    with serve(tmp_path, "--data copy --faults") as cluster:
        nodes = [cluster.node(number) for number in (1, 2, 3)]
        assert [node.figure("keys") for node in nodes] == [50] * 3
        for number in (1, 2, 3):
            cluster.fault(f"--data copy clock n{number} +3600s")
        eventually(lambda: [node.figure("keys") for node in nodes] == [20] * 3)
