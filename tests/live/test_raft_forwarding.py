"""Requests that a follower forwards to the leader."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from servers import eventually, raft_group, serve


def test_large_replies_for_several_clients_are_not_dropped(tmp_path: Path) -> None:
    with serve(tmp_path, "timeout=20s") as cluster:
        eventually(lambda: raft_group(cluster, 1)[0])
        follower = 2 if raft_group(cluster, 1)[0] == 1 else 1
        clients = [cluster.node(follower) for _ in range(6)]
        assert clients[0]("setrange large 15999999 x") == ":16000000"
        # Together, the replies exceed the size at which a node drops Raft's own messages.
        with ThreadPoolExecutor(len(clients)) as pool:
            values = pool.map(lambda client: client("get large").removeprefix("$"), clients)
            assert [len(value) for value in values] == [16_000_000] * len(clients)
