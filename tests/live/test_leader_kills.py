"""Kills the leader repeatedly under load. Clients of the other nodes must see no error, and each increment counts once.

As a script, it takes the number of kills: `python tests/live/test_leader_kills.py --kills 100`.
"""

import argparse
import random
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path

from servers import Served, Wire, eventually, raft_group, scaled, serve

NODES = (1, 2, 3)
# Each node has one client for each of these pipeline lengths.
PIPELINES = (1, 1, 1, 8)
KILLS = scaled(2, exhaustive=10, full=100)


@dataclass
class Load:
    cluster: Served
    # The nodes that have been killed and whose clients haven't all reconnected. Only they may close a connection.
    down: set[int] = field(default_factory=set)
    stop: threading.Event = field(default_factory=threading.Event)


@dataclass
class Counter:
    """A client that is the only writer of its key, so it knows which value every reply must have."""

    key: str
    node: int
    pipeline: int
    value: int = 0
    acknowledged: int = 0
    # The increments since the last reply that were lost with this client's own node, and may have taken effect.
    unknown: int = 0
    longest_seconds: float = 0

    def run(self, load: Load) -> None:
        while not load.stop.is_set():
            try:
                with closing(load.cluster.node(self.node)) as wire:
                    while not load.stop.is_set():
                        self.increment(wire)
            except ConnectionError:
                assert self.node in load.down, f"n{self.node} closed a connection, although it wasn't killed"
                time.sleep(0.02)

    def increment(self, wire: Wire) -> None:
        started, earlier_unknown = time.monotonic(), self.unknown
        self.unknown += self.pipeline
        for reply in wire.pipeline([["incr", self.key]] * self.pipeline):
            assert reply.startswith(":"), f"a client of n{self.node} got {reply}"
            skipped = int(reply[1:]) - self.value - 1
            assert skipped >= 0, f"an increment was lost: {self} got {reply}"
            assert skipped <= earlier_unknown, f"an increment counted twice: {self} got {reply}"
            self.value, earlier_unknown = int(reply[1:]), 0
        self.unknown = 0
        self.acknowledged += self.pipeline
        self.longest_seconds = max(self.longest_seconds, time.monotonic() - started)


def agreed_leader(cluster: Served) -> int:
    views: list[set[int | None]] = []

    def agree() -> bool:
        views.append({raft_group(cluster, node)[0] for node in NODES})
        return len(views[-1]) == 1 and None not in views[-1]

    eventually(agree)
    (leader,) = views[-1]
    assert leader is not None
    return leader


def kill_leaders(folder: Path, kills: int, timeout: str) -> None:
    counters = [Counter(f"n{node}:{at}", node, length) for node in NODES for at, length in enumerate(PIPELINES)]
    with serve(folder, f"--nodes 3 timeout={timeout}") as cluster, ThreadPoolExecutor(len(counters)) as pool:
        load = Load(cluster)
        runs = [pool.submit(counter.run, load) for counter in counters]

        def wait_for_replies(without: int | None = None) -> None:
            """Waits until each client has had a reply to a request that it sent after this call."""
            goals = [(one, one.acknowledged + 2 * one.pipeline) for one in counters if one.node != without]
            eventually(lambda: any(run.done() for run in runs) or all(one.acknowledged >= goal for one, goal in goals))
            for run in runs:
                if run.done():
                    run.result()

        try:
            wait_for_replies()
            for kill in range(kills):
                time.sleep(random.uniform(0, 0.2))
                victim = agreed_leader(cluster)
                load.down.add(victim)
                with cluster.killed(victim):
                    # Every other time, the old leader returns during the election.
                    if kill % 2 == 0:
                        wait_for_replies(without=victim)
                wait_for_replies()
                load.down.remove(victim)
        finally:
            load.stop.set()
        with closing(cluster.node(1)) as wire:
            for counter, run in zip(counters, runs, strict=True):
                run.result()
                assert wire("get", counter.key) == f"${counter.value}", counter
    print(
        f"{kills} leader kills with timeout={timeout}: no errors, and none of "
        f"{sum(one.acknowledged for one in counters):,} increments was lost or doubled. "
        f"The slowest request took {max(one.longest_seconds for one in counters):.2f} seconds."
    )


def test_killing_the_leader_is_invisible_to_clients_of_other_nodes(tmp_path: Path) -> None:
    # On a busy machine, an election can take longer than the server's default timeout.
    kill_leaders(tmp_path, KILLS, "30s")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--kills", type=int, default=KILLS, help="the number of times to kill the leader")
    parser.add_argument("--timeout", default="3s", help="the cluster's request timeout")
    options = parser.parse_args()
    if options.kills < 1:
        parser.error("--kills must be at least 1")
    with tempfile.TemporaryDirectory(prefix="kvorum-kills-") as temporary:
        kill_leaders(Path(temporary), options.kills, options.timeout)
