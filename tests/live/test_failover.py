"""Cluster clients learn the real leaders, and recover when a leader is killed or isolated.

Run it with `pytest -s` to see how long each client took to recover. go-redis is tested only with `FULL=1`.
"""

import sys
import time
from contextlib import ExitStack
from pathlib import Path

import pytest
import redis
from servers import FULL, JAVA, PORT, Served, eventually, raft_group, running, serve
from test_raft_operations import leader

# With three shards, these keys are in shards 0, 1 and 2.
KEYS = "bca"
PROGRAMS = {
    "redis-py": [sys.executable, "failover.py"],
    "Jedis": [*JAVA.split(), "Failover", "Jedis"],
    "Lettuce": [*JAVA.split(), "Failover", "Lettuce"],
    **({"go-redis": ["./go-redis"]} if FULL else {}),
}


def wait_for_writes(logs: Path, started: float) -> dict[str, float]:
    """Returns the seconds from `started` until each client had finished a round of writes begun after this call."""

    def rounds(name: str) -> int:
        return (logs / f"{name}.out").read_text().splitlines().count("ok")

    before = {name: rounds(name) for name in PROGRAMS}
    seconds: dict[str, float] = {}

    def all_have_written() -> bool:
        for name in PROGRAMS:
            if rounds(name) >= before[name] + 2:
                seconds.setdefault(name, round(time.monotonic() - started, 1))
        return len(seconds) == len(PROGRAMS)

    eventually(all_have_written)
    return seconds


def advertises_the_leaders(cluster: Served, node: int, shards: int) -> bool:
    with redis.RedisCluster(cluster.host, PORT + node - 1) as client:
        masters = [client.get_node_from_key(key) for key in KEYS[:shards]]
    leaders = [raft_group(cluster, node, shard)[0] for shard in range(shards)]
    return [master and master.port - PORT + 1 for master in masters] == leaders


@pytest.mark.slow
@pytest.mark.parametrize("shards", [1, 3])
def test_cluster_clients_follow_the_leader(tmp_path: Path, programs: Path, shards: int) -> None:
    with (
        serve(tmp_path, f"--mode raft --nodes 3 --shards {shards} --faults timeout=3s") as cluster,
        ExitStack() as run,
    ):
        for name, command in PROGRAMS.items():
            run.enter_context(running([*command, cluster.host, str(PORT)], programs, tmp_path / f"{name}.out"))
        for fault in ["isolate", "kill"] * (4 if FULL else 1):
            wait_for_writes(tmp_path, time.monotonic())
            eventually(lambda: all(advertises_the_leaders(cluster, node, shards) for node in (1, 2, 3)))
            victim, started = leader(cluster), time.monotonic()
            cluster.fault(f"{fault} n{victim}")
            print(f"--shards {shards}, {fault} n{victim}: recovery in seconds: {wait_for_writes(tmp_path, started)}")
            cluster.fault("heal" if fault == "isolate" else f"restart n{victim}")
