"""Injects random faults and membership changes into a live Raft cluster."""

import os
import random
import signal
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path

from servers import Served, eventually, figure, flip_bit, kvorum, raft_group, scrub

NETWORK_FAULTS = ("isolate", "partition", "one-way cut", "slow link")
DISK_FAULTS = ("bit flip", "bit flip at rest", "stalled disk", "failing disk")
FAULTS = ("kill", "kill all", "pause", "clock jump", *DISK_FAULTS, *NETWORK_FAULTS, "add", "remove", "replace")
CLOCK_JUMPS = ("200ms", "3s", "30s", "2h", "48h")
# A node reports a stalled disk after this time.
STALL_SECONDS = 2
NODES_MIN = 3
NODES_MAX = 5


class Nemesis:
    """Each fault is held for at most `longest_seconds`, and strikes a leader more often than a follower."""

    def __init__(
        self, cluster: Served, shards: int, seed: int, longest_seconds: float, log: Callable[[str], None]
    ) -> None:
        self.cluster, self.shards, self.longest_seconds, self.log = cluster, shards, longest_seconds, log
        self.random = random.Random(seed)
        self.members = list(range(1, NODES_MIN + 1))
        self.leader = 1
        self.wrong_clock: int | None = None
        self.counts: Counter[str] = Counter()

    def round(self) -> list[str]:
        """Returns every kind of fault once, in an order that keeps the number of nodes within its limits."""
        faults = self.random.sample(FAULTS, len(FAULTS))
        add, remove = faults.index("add"), faults.index("remove")
        if remove < add and len(self.members) == NODES_MIN:
            faults[add], faults[remove] = "remove", "add"
        # A second change per round lets a long run spend time at every size.
        extra = {NODES_MIN: ["add"], NODES_MAX - 1: ["remove"]}[len(self.members)]
        return faults + (extra if self.counts and self.random.random() < 0.4 else [])

    def strike(self, fault: str) -> None:
        """Injects a fault, sometimes with a second one on top, and then undoes them."""
        self.find_members()
        with ExitStack() as undo:
            undo.enter_context(self.injected(fault))
            if self.random.random() < 0.3:
                self.hold(0.3)
                # `kvorum fault` needs a fixed list of nodes, but signals work during a membership change too.
                others = ["crash", "pause"] + (["clock jump", "kill"] if fault in NETWORK_FAULTS else [])
                undo.enter_context(self.injected(self.random.choice(others)))
            self.hold(1)
        self.find_members()

    def hold(self, fraction: float) -> None:
        time.sleep(fraction * self.longest_seconds * self.random.uniform(0.1, 1))

    def find_members(self) -> None:
        shard = self.random.randrange(self.shards)

        def ask_a_leader() -> bool:
            for node in self.members:
                with suppress(OSError):
                    leader, voters = raft_group(self.cluster, node, shard)
                    if leader is not None and raft_group(self.cluster, leader, shard) == (leader, voters):
                        self.leader, self.members = leader, voters
                        return True
            return False

        eventually(ask_a_leader)

    @contextmanager
    def injected(self, fault: str) -> Iterator[None]:
        shuffled = self.random.sample(self.members, len(self.members))
        node = self.leader if self.random.random() < 0.6 else shuffled[0]
        others = [other for other in shuffled if other != node]
        self.counts[fault] += 1
        self.log(f"{fault}: n{node} (leader n{self.leader}, members {names(self.members)})")
        match fault:
            case "kill" | "kill all":
                victims = names([node] if fault == "kill" else self.members)
                self.cluster.fault(f"kill {victims}")
                yield
                self.cluster.fault(f"restart {victims}")
            case "crash":
                self.signal(node, signal.SIGKILL)
                yield
            case "pause":
                self.signal(node, signal.SIGSTOP)
                try:
                    yield
                finally:
                    self.signal(node, signal.SIGCONT)
            case "clock jump":
                # The clock stays wrong through later faults. Two wrong clocks could be a majority, so the previous one
                # is corrected first, and the other nodes get time to forget its readings.
                if self.wrong_clock != node and self.wrong_clock in self.members:
                    self.cluster.fault(f"clock n{self.wrong_clock} fine")
                    time.sleep(1.5)
                self.wrong_clock = node
                self.cluster.fault(f"clock n{node} {self.random.choice('+-')}{self.random.choice(CLOCK_JUMPS)}")
                yield
            case "bit flip" | "bit flip at rest":
                with self.damaged(node, is_running=fault == "bit flip"):
                    yield
            case "stalled disk":
                self.cluster.fault(f"disk n{node} {self.random.choice(['hang', 'hang', 'slow=100ms', 'slow=1s'])}")
                time.sleep(STALL_SECONDS)
                yield
                self.cluster.fault(f"disk n{node} fine")
            case "failing disk":
                with self.failing(node, self.random.choice(["failsync", "failread"])):
                    yield
            case "add" | "remove" | "replace":
                with ThreadPoolExecutor(1) as background:
                    line = "node add" if fault == "add" else f"node {fault} n{node}"
                    change = background.submit(eventually, lambda: self.change_members(line))
                    yield
                change.result()
            case _:
                half = len(others) // 2
                words = {
                    "isolate": f"isolate n{node}",
                    "partition": f"partition {names([node, *others[1:half]])} | {names(others[half:])}",
                    "one-way cut": self.random.choice([f"oneway n{node} n{others[0]}", f"oneway n{others[0]} n{node}"]),
                    "slow link": f"slow n{node} {self.random.choice([20, 200, 900])}ms",
                }
                # The partition leaves out others[0], which can still reach both sides.
                self.cluster.fault(words[fault])
                yield
                self.cluster.fault("heal")

    @contextmanager
    def damaged(self, node: int, is_running: bool) -> Iterator[None]:
        """Flips a bit in an SSTable of a running node, or in any file of a stopped one, and waits for the recovery."""
        cluster, store = self.cluster, self.cluster.folder / f"kvorum-data/n{node}"
        eventually(lambda: figure(cluster, node, "rebuilding") == 0)
        generation = figure(cluster, node, "generation")
        if is_running:
            scrub(cluster, node)
        else:
            cluster.fault(f"kill n{node}")
        flipped: list[Path] = []

        def flip() -> bool:
            path = self.random.choice(sorted(store.glob("*.kvt" if is_running else "*.kv[tlm]")))
            # The WAL is padded with zeros.
            if length := len(path.read_bytes().rstrip(b"\0")):
                flip_bit(path, self.random.randrange(length), self.random.randrange(8))
                flipped.append(path)
            return bool(flipped)

        def has_recovered() -> bool:
            with closing(cluster.node(node)) as wire:
                # A compaction may have deleted the SSTable, and a bit in another file may have been in an unused part.
                is_gone = (
                    wire.figure("generation") > generation or not flipped[0].exists() or flipped[0].suffix != ".kvt"
                )
                return is_gone and wire.figure("damaged") == wire.figure("rebuilding") == 0

        eventually(flip)
        self.log(f"flipped a bit in n{node}/{flipped[0].name}")
        if is_running:
            # A read may already have found the damage and restarted the node.
            with suppress(OSError), closing(cluster.node(node)) as wire:
                wire("kvorum scrub")
        else:
            cluster.fault(f"restart n{node}")
        yield
        eventually(has_recovered)
        self.counts["store refilled"] += figure(cluster, node, "generation") > generation

    @contextmanager
    def failing(self, node: int, fault: str) -> Iterator[None]:
        """Makes a node's fsyncs or reads fail, and afterward waits until its store is intact."""
        self.cluster.fault(f"disk n{node} {fault}")
        # A scrub both fsyncs and reads. The node may already have exited.
        with suppress(OSError), closing(self.cluster.node(node)) as wire:
            wire("kvorum scrub")
        yield
        self.cluster.fault(f"disk n{node} fine")
        # The restart ends any failure that the node hasn't acted on yet, which could otherwise overlap the next fault.
        self.cluster.fault(f"kill n{node}")
        self.cluster.fault(f"restart n{node}")
        eventually(lambda: figure(self.cluster, node, "rebuilding") == 0)
        eventually(lambda: self.change_members("node wait"))

    def change_members(self, line: str) -> bool:
        """Returns False if the change was rejected because a second fault has taken too many nodes down."""
        ran = kvorum(self.cluster.folder, f"{line} --timeout 80s")
        assert ran.returncode == 0 or "nothing was changed" in " ".join(ran.stderr.split()), ran.stdout + ran.stderr
        return ran.returncode == 0

    def signal(self, node: int, which: int) -> None:
        """Does nothing if the node is down, because its PID file may then name an unrelated process."""
        with suppress(FileNotFoundError, ProcessLookupError, ValueError):
            pid = int((self.cluster.folder / f"kvorum-data/n{node}.pid").read_text())
            if f"\nPPid:\t{self.cluster.supervisor.pid}\n" in Path(f"/proc/{pid}/status").read_text():
                os.kill(pid, which)


def names(nodes: list[int]) -> str:
    return " ".join(f"n{node}" for node in nodes)
