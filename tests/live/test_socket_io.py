"""Socket.IO's two Redis adapters work unchanged. The checks are in `clients/socket_io.mjs`."""

import subprocess
from pathlib import Path

import pytest
from servers import PATIENCE_SECONDS, PORT, Served, eventually, raft_group, serve
from test_raft_operations import leader


@pytest.fixture
def chat(node_programs: Path) -> Path:
    return node_programs / "socket_io.mjs"


def run_chat(chat: Path, arguments: str) -> None:
    subprocess.run(["node", chat, *arguments.split()], check=True, timeout=PATIENCE_SECONDS)


def leaders(cluster: Served, node: int, shards: int) -> set[int | None]:
    return {raft_group(cluster, node, shard)[0] for shard in range(shards)}


@pytest.mark.parametrize(
    ("adapter", "library", "shards"),
    [
        ("classic", "ioredis-cluster", 3),
        ("classic", "ioredis-cluster", 1),
        ("sharded", "ioredis-cluster", 3),
        ("sharded", "node-redis", 1),
    ],
)
def test_servers_reach_each_others_sockets(tmp_path: Path, chat: Path, adapter: str, library: str, shards: int) -> None:
    with serve(tmp_path, f"--shards {shards}") as cluster:
        # Wait until each shard has its own leader, so that the clients' slot maps stay valid.
        eventually(lambda: all(len(leaders(cluster, node, shards) - {None}) == shards for node in (1, 2, 3)))
        run_chat(chat, f"{adapter} {library} {cluster.host} {PORT + 1} {PORT + 2}")


@pytest.mark.parametrize(("adapter", "library"), [("classic", "ioredis"), ("sharded", "node-redis")])
def test_each_message_arrives_once_when_the_leader_dies(tmp_path: Path, chat: Path, adapter: str, library: str) -> None:
    with serve(tmp_path) as cluster:
        killed = leader(cluster)
        ports = " ".join(str(PORT + node - 1) for node in {1, 2, 3} - {killed})
        pid = (tmp_path / f"kvorum-data/n{killed}.pid").read_text()
        run_chat(chat, f"{adapter} {library} {cluster.host} {ports} {pid}")
        eventually(lambda: f"n{killed} is back" in cluster.said())
