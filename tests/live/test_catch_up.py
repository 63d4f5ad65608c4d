"""A follower catches up from a snapshot while clients keep writing, and no node needs much more memory than at rest.

As a script, it takes the size of the data: `python tests/live/test_catch_up.py --mib 3072`. It reads memory use from
Linux's /proc, and needs about four times that size in the temporary folder.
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

from servers import FULL, PATIENCE_SECONDS, Served, eventually, kvorum, raft_group, serve
from test_leader_kills import NODES, agreed_leader

# A leader keeps 32 MiB of its log for a follower that is down, so a follower that misses this much needs a snapshot.
MIB_MIN = 48
MIB = 3072 if FULL else MIB_MIN
GROWTH_MIB_MAX = 256
VALUE_BYTES = 16 << 10
KEYS_PER_MIB = (1 << 20) // VALUE_BYTES
WRITERS = 4
WRITE_PAUSE_SECONDS = 0.005
# Only a transfer that is stuck takes so long.
SECONDS_PER_MIB_MAX = 1


def value(key: int, version: int) -> str:
    """Returns random bytes, so that compression doesn't shrink the data."""
    return random.Random(version << 32 | key).randbytes(VALUE_BYTES).decode("latin-1")


def keys_of_mib(mib: int) -> range:
    return range(mib * KEYS_PER_MIB, (mib + 1) * KEYS_PER_MIB)


def process_folder(cluster: Served, node: int) -> Path:
    return Path("/proc") / (cluster.folder / f"kvorum-data/n{node}.pid").read_text().strip()


def memory_mib(process: Path, name: str) -> float:
    return int((process / "status").read_text().split(f"{name}:")[1].split()[0]) / 1024


def applied(cluster: Served, node: int) -> int:
    with closing(cluster.node(node)) as wire:
        return int(wire("info raft").split("applied=")[1].split(",")[0])


@dataclass
class Writers:
    """Clients that overwrite random keys, both before and after the transfer has copied them."""

    cluster: Served
    keys: int
    versions: dict[int, int] = field(default_factory=dict)
    stop: threading.Event = field(default_factory=threading.Event)

    def run(self, number: int, node: int) -> list[float]:
        """Returns the duration of each write, in seconds."""
        choices, durations = random.Random(number), list[float]()
        with closing(self.cluster.node(node)) as wire:
            while not self.stop.wait(WRITE_PAUSE_SECONDS):
                key = choices.randrange(number, self.keys, WRITERS)
                self.versions[key] = self.versions.get(key, 0) + 1
                started = time.monotonic()
                reply = wire("set", key, value(key, self.versions[key]))
                assert reply == "+OK", f"a client of n{node} got {reply}"
                durations.append(time.monotonic() - started)
        return durations


def verify_follower(cluster: Served, follower: int, mib: int, versions: dict[int, int]) -> None:
    """Reads every key from the follower's own store. Followers forward reads, so this first removes the other nodes."""
    for node in NODES:
        if node != follower:
            ran = kvorum(cluster.folder, f"node remove n{node}")
            assert ran.returncode == 0, ran.stderr
    eventually(lambda: raft_group(cluster, follower) == (follower, [follower]))
    with closing(cluster.node(follower)) as wire:
        assert wire("dbsize") == f":{mib * KEYS_PER_MIB}"
        for keys in map(keys_of_mib, range(mib)):
            replies = zip(keys, wire.pipeline([["get", key] for key in keys]), strict=True)
            wrong = [key for key, reply in replies if reply != "$" + value(key, versions.get(key, 0))]
            assert not wrong, f"n{follower} has wrong values for the keys {wrong}"


def catch_up(folder: Path, mib: int) -> None:
    with serve(folder, "--nodes 3") as cluster, ThreadPoolExecutor(WRITERS) as pool:
        leader = agreed_leader(cluster)
        follower, other = (node for node in NODES if node != leader)
        # The follower is measured against its empty self, and the others against themselves with all the data.
        rest = {follower: memory_mib(process_folder(cluster, follower), "VmRSS")}
        writers = Writers(cluster, mib * KEYS_PER_MIB)
        try:
            with cluster.killed(follower), closing(cluster.node(leader)) as wire:
                # The leader keeps more of its log for a follower that it has recently heard from.
                time.sleep(2)
                for keys in map(keys_of_mib, range(mib)):
                    assert set(wire.pipeline([["set", key, value(key, 0)] for key in keys])) == {"+OK"}
                time.sleep(mib / 200)
                processes = {node: process_folder(cluster, node) for node in (leader, other)}
                for node, process in processes.items():
                    # This resets the kernel's record of the peak, which misses no spike as sampling would.
                    (process / "clear_refs").write_text("5")
                    rest[node] = memory_mib(process, "VmRSS")
                runs = [pool.submit(writers.run, at, (leader, other)[at % 2]) for at in range(WRITERS)]
                started = time.monotonic()
            processes[follower] = process_folder(cluster, follower)
            while True:
                goal = applied(cluster, leader)
                time.sleep(0.5)
                if applied(cluster, follower) >= goal:
                    break
                assert time.monotonic() - started < PATIENCE_SECONDS + SECONDS_PER_MIB_MAX * mib, "it never caught up"
            seconds = time.monotonic() - started
            peaks = {node: memory_mib(process, "VmHWM") for node, process in processes.items()}
        finally:
            writers.stop.set()
        durations = [duration for run in runs for duration in run.result()]
        print(f"n{follower} caught up on {mib:,} MiB in {seconds:.1f} seconds.")
        print(f"Clients wrote {len(durations):,} values meanwhile. The slowest took {max(durations):.2f} seconds.")
        for node, role in [(leader, "leader"), (follower, "catching up"), (other, "other follower")]:
            print(f"n{node} ({role}): {rest[node]:.0f} MiB at rest, peak {peaks[node] - rest[node]:.0f} MiB above that")
        verify_follower(cluster, follower, mib, writers.versions)
        print(f"n{follower} has the right value for every key.")
        assert all(peaks[node] - rest[node] <= GROWTH_MIB_MAX for node in NODES), f"over {GROWTH_MIB_MAX} MiB"


def test_a_follower_catches_up_in_bounded_memory_while_clients_write(tmp_path: Path) -> None:
    catch_up(tmp_path, MIB)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--mib", type=int, default=MIB, help="the size of the data that the follower misses, in MiB")
    options = parser.parse_args()
    if options.mib < MIB_MIN:
        parser.error(f"--mib must be at least {MIB_MIN}, or the follower may need no snapshot")
    with tempfile.TemporaryDirectory(prefix="kvorum-catch-up-") as temporary:
        catch_up(Path(temporary), options.mib)
