"""Runs clients against a live Raft cluster under random faults, and checks the history and backups taken under load.

The seed fixes the random choices but not the timing, so a run can't be replayed exactly. A failed run keeps its folder,
with the nodes' logs and the invalid histories.
"""

import argparse
import itertools
import json
import random
import shutil
import sys
import tempfile
import threading
import time
from collections import Counter, deque
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing, suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from history import TOKEN_BYTES, Call, Kind, Violation, check_history, check_snapshot
from nemesis import Nemesis
from servers import PORT, Served, Wire, eventually, kvorum, serve

CLIENTS = 10
# Clients use the newest groups of keys, and each group is replaced after this many calls, which bounds its size.
HOT_GROUPS = 3
GROUP_CALLS_MAX = 400
# Replaced groups are only read. They stay for a while, to show whether later faults lose old data.
COLD_GROUPS_MAX = 30
# Each kind of operation must succeed this often, and so must this fraction of the requested rate.
SUCCESSES_MIN = 5
RATE_FRACTION_MIN = 0.1
LEASE_MS = (1500, 8000, 3_600_000)
REPORT_SECONDS = 300
RESTORED_PORT = PORT + 100

WEIGHTS = {
    "MGET": 3,
    "read transaction": 2,
    "read script": 1,
    "old read": 1,
    "transaction": 3,
    "script": 3,
    "WATCH": 2,
    "BLPOP": 3,
    "lease": 0.5,
    "check lease": 1.5,
}
READ_SCRIPT = "return {redis.call('MGET', KEYS[1], KEYS[2]), redis.call('LRANGE', KEYS[3], 0, -1)}"
WRITE_SCRIPT = """
local lengths = {redis.call('APPEND', KEYS[1], ARGV[1]), redis.call('APPEND', KEYS[2], ARGV[1])}
if ARGV[2] == 'push' then redis.call('RPUSH', KEYS[3], ARGV[1]) end
return lengths
"""
# These errors promise that nothing was changed.
REJECTIONS = ("-MOVED ", "-CLUSTERDOWN ", "-TRYAGAIN ", "-EXECABORT ")

Commands = Sequence[Sequence[object]]


@dataclass(frozen=True)
class Options:
    seconds: float = 60
    seed: int = 1
    shards: int = 1
    rate: float = 100
    fault_seconds: float = 5
    backup_seconds: float = 60


@dataclass
class Group:
    """Two strings and a queue in one hash slot, with all the calls that have used them."""

    number: int
    calls: list[Call] = field(default_factory=list)
    leases: list[str] = field(default_factory=list)
    users: int = 0

    @property
    def keys(self) -> list[str]:
        return [f"{{{self.number}}}{name}" for name in ("a", "b", "queue")]

    def read_transaction(self) -> Commands:
        return [["MULTI"], ["MGET", *self.keys[:2]], ["LRANGE", self.keys[2], 0, -1], ["EXEC"]]


def strings(reply: list[str]) -> list[str]:
    return ["" if value == "_$" else value[1:] for value in reply[1:]]


def record_read(call: Call, values: list[str], queue: list[str] | None = None) -> None:
    a, b = strings(values)
    call.strings, call.queue = (a, b), None if queue is None else strings(queue)


class Torture:
    """The state that the clients, the auditor and the nemesis share."""

    def __init__(self, cluster: Served, options: Options) -> None:
        self.cluster, self.options, self.started = cluster, options, time.monotonic()
        self.nemesis = Nemesis(cluster, options.shards, options.seed, options.fault_seconds, self.log)
        self.lock, self.stopping = threading.Lock(), threading.Event()
        self.numbers = itertools.count()
        self.hot = [Group(next(self.numbers)) for _ in range(HOT_GROUPS)]
        self.cold: deque[Group] = deque()
        self.last_deleted: deque[tuple[Group, str]] = deque(maxlen=COLD_GROUPS_MAX)
        self.counts: Counter[tuple[str, str]] = Counter()
        self.checked_calls = 0
        self.problems: list[str] = []

    def now(self) -> float:
        return time.monotonic() - self.started

    def log(self, text: str) -> None:
        print(f"{self.now():7.1f} s  {text}\n", end="", flush=True)

    def fail(self, problem: str) -> None:
        self.problems.append(problem)
        self.log(f"PROBLEM: {problem}")

    def count(self, action: str, outcome: str) -> None:
        with self.lock:
            self.counts[action, outcome] += 1

    def borrow(self, choose: random.Random, is_old: bool) -> Group:
        with self.lock:
            place = choose.randrange(HOT_GROUPS)
            if len(self.hot[place].calls) >= GROUP_CALLS_MAX:
                self.cold.append(self.hot[place])
                self.hot[place] = Group(next(self.numbers))
            group = choose.choice(self.cold) if is_old and self.cold else self.hot[place]
            group.users += 1
            return group

    def run(self) -> None:
        with ThreadPoolExecutor(CLIENTS + 1) as threads:
            tasks = [threads.submit(Client(self, number).run) for number in range(CLIENTS)]
            tasks.append(threads.submit(self.audit))
            try:
                self.inject_faults(tasks)
            finally:
                self.stopping.set()
                for task in tasks:
                    task.result()
        # The final reads must come from the disks.
        with self.nemesis.injected("kill all"):
            pass
        with closing(Client(self, CLIENTS)) as client:
            for group, first_token in self.last_deleted:
                if first_token and client.final_read(group).strings[0].startswith(first_token):
                    self.fail(f"the deleted keys of group {group.number} came back")
            for group in [*self.cold, *self.hot]:
                self.check(client, group)
        if sum(self.counts[action, "ok"] for action in WEIGHTS) < RATE_FRACTION_MIN * self.options.rate * self.now():
            self.fail("too few operations succeeded")

    def inject_faults(self, tasks: list[Future[None]]) -> None:
        """Injects whole rounds of faults until the time is up. Writes must resume after each fault."""
        reported = 0.0
        while True:
            for fault in self.nemesis.round():
                self.nemesis.strike(fault)
                self.wait_for("script", 3)
                self.nemesis.hold(0.5)
                if any(task.done() for task in tasks):
                    return
            if self.now() >= self.options.seconds:
                eventually(lambda: self.counts["backup", "ok"])
                eventually(lambda: all(self.counts[action, "ok"] >= SUCCESSES_MIN for action in WEIGHTS))
                return
            if self.now() >= reported + REPORT_SECONDS:
                reported = self.now()
                self.report()

    def wait_for(self, action: str, successes: int) -> None:
        wanted = self.counts[action, "ok"] + successes
        eventually(lambda: self.counts[action, "ok"] >= wanted)

    def audit(self) -> None:
        """Takes backups, and checks and deletes the oldest groups."""
        backup_due = self.options.backup_seconds
        with closing(Client(self, CLIENTS)) as client:
            while not self.stopping.wait(0.5):
                if self.now() >= backup_due and self.check_backup():
                    backup_due = self.now() + self.options.backup_seconds
                while len(self.cold) > COLD_GROUPS_MAX:
                    with self.lock:
                        group = self.cold.popleft()
                    final = self.check(client, group)
                    client.insist([["DEL", *group.keys, *group.leases]])
                    self.last_deleted.append((Group(group.number), final.strings[0][:TOKEN_BYTES]))

    def check(self, client: "Client", group: Group) -> Call:
        eventually(lambda: group.users == 0)
        for lease in group.leases:
            client.check_lease(group, lease)
        calls = [*group.calls, client.final_read(group)]
        self.checked_calls += len(calls)
        try:
            check_history(calls)
        except Violation as violation:
            path = self.cluster.folder / f"group-{group.number}.jsonl"
            path.write_text("".join(json.dumps(asdict(call)) + "\n" for call in calls))
            self.fail(f"{violation}; the history is in {path}")
        return calls[-1]

    def check_backup(self) -> bool:
        """Restores a new backup, and adds its contents to every group's history as a read that lasted as long as it."""
        folder = self.cluster.folder / f"backup-{next(self.numbers)}"
        called, ran, ended = self.now(), kvorum(self.cluster.folder, f"backup {folder.name}.kvb"), self.now()
        if ran.returncode != 0:
            self.log(f"a backup failed, as it may during a fault: {ran.stderr.strip()}")
            self.count("backup", "rejected")
            return False
        folder.mkdir()
        folder.with_suffix(".kvb").rename(folder / "backup.kvb")
        ran = kvorum(folder, "restore backup.kvb --nodes 1")
        assert ran.returncode == 0, ran.stderr
        with self.lock:
            reads = [(group, Call("read", called, ended, "ok")) for group in [*self.cold, *self.hot]]
        with serve(folder, f"--port {RESTORED_PORT}") as restored, closing(Wire(restored.host, RESTORED_PORT)) as wire:
            for group, read in reads:
                reply = wire.pipeline(group.read_transaction())[-1]
                assert isinstance(reply, list), reply
                record_read(read, *reply[1:])
                group.calls.append(read)
        try:
            # Each shard has its own log, so only the keys of one shard are copied at the same instant.
            if self.options.shards == 1:
                check_snapshot((list(group.calls), read) for group, read in reads)
            shutil.rmtree(folder)
        except Violation as violation:
            self.fail(f"{violation}; the backup is in {folder}")
        self.count("backup", "ok")
        return True

    def report(self) -> None:
        lines = [f"{'':18}{'ok':>9}{'rejected':>10}{'unknown':>9}"]
        for action in [*WEIGHTS, "backup"]:
            ok, rejected, unknown = (self.counts[action, outcome] for outcome in ("ok", "rejected", "unknown"))
            lines.append(f"{action:18}{ok:9,}{rejected:10,}{unknown:9,}")
        lines += [f"{fault:18}{count:9,} times" for fault, count in sorted(self.nemesis.counts.items())]
        self.log(f"{self.checked_calls:,} calls checked, {len(self.problems)} problems\n" + "\n".join(lines))


class Client:
    """Sends one operation at a time to a random node, and never sends a write twice."""

    def __init__(self, torture: Torture, number: int) -> None:
        self.torture = torture
        self.random = random.Random(f"{torture.options.seed} {number}")
        self.wire: Wire | None = None
        self.redirected_port: int | None = None

    def close(self) -> None:
        if self.wire is not None:
            self.wire.close()
        self.wire = None

    def connect(self) -> Wire:
        if self.wire is None:
            port = self.redirected_port or PORT + self.random.choice(self.torture.nemesis.members) - 1
            self.redirected_port = None
            self.wire = Wire(self.torture.cluster.host, port)
            # An impatient client may send its next read to a paused leader after a new leader has accepted writes.
            self.wire.socket.settimeout(self.random.choice([0.5, 2, 10]))
        return self.wire

    def run(self) -> None:
        torture = self.torture
        with closing(self):
            while not torture.stopping.wait(self.random.expovariate(torture.options.rate / CLIENTS)):
                if self.random.random() < 0.02:
                    self.close()
                try:
                    self.connect()
                except OSError:
                    continue
                [action] = self.random.choices(list(WEIGHTS), list(WEIGHTS.values()))
                group = torture.borrow(self.random, action == "old read")
                torture.count(action, self.perform(action, group).outcome)
                with torture.lock:
                    group.users -= 1

    def send(self, call: Call, commands: Commands) -> Any:
        """Sets the call's outcome, and returns the last reply if it succeeded."""
        replies = ["-AMBIGUOUS the connection failed"]
        with suppress(OSError):
            replies = self.connect().pipeline(commands)
        call.ended = self.torture.now()
        errors = [reply for reply in replies if isinstance(reply, str) and reply.startswith("-")]
        for error in errors:
            self.close()
            if error.startswith("-MOVED "):
                self.redirected_port = int(error.rpartition(":")[2])
            elif not error.startswith((*REJECTIONS, "-AMBIGUOUS ")):
                self.torture.fail(f"{commands} got {error}")
        if not errors:
            is_aborted = commands[-1] == ["EXEC"] and replies[-1] == "_*"
            call.outcome = "rejected" if is_aborted else "ok"
        elif errors[-1].startswith(REJECTIONS):
            call.outcome = "rejected"
        return replies[-1] if call.outcome == "ok" else None

    def call(self, group: Group, kind: Kind, commands: Commands, token: str = "") -> tuple[Call, Any]:
        call = Call(kind, self.torture.now(), token=token)
        group.calls.append(call)
        return call, self.send(call, commands)

    def perform(self, action: str, group: Group) -> Call:
        a, b, queue = group.keys
        match action:
            case "MGET" | "WATCH":
                watch = [["WATCH", a]] if action == "WATCH" else []
                call, reply = self.call(group, "read", [*watch, ["MGET", a, b]])
                if reply:
                    record_read(call, reply)
                    if watch:
                        time.sleep(self.random.uniform(0, 0.05))
                        return self.write(group, action, len(call.strings[0]) // TOKEN_BYTES)
            case "read transaction" | "read script" | "old read":
                script = [["EVAL", READ_SCRIPT, 3, *group.keys]]
                call, reply = self.call(group, "read", script if action == "read script" else group.read_transaction())
                if reply:
                    record_read(call, *reply[1:])
            case "transaction" | "script":
                return self.write(group, action, None)
            case "BLPOP":
                call, reply = self.call(group, "pop", [["BLPOP", queue, 0.2]])
                if isinstance(reply, list):
                    call.token = strings(reply)[1]
            case "check lease" if group.leases:
                return self.check_lease(group, self.random.choice(group.leases))
            case _:
                lease = f"{{{group.number}}}lease{next(self.torture.numbers)}"
                ttl_ms = self.random.choice(LEASE_MS)
                call, reply = self.call(group, "lease", [["SET", lease, 1, "PX", ttl_ms]], lease)
                call.ttl_seconds = ttl_ms / 1000
                if reply:
                    group.leases.append(lease)
        return call

    def check_lease(self, group: Group, lease: str) -> Call:
        call, reply = self.call(group, "check lease", [["PTTL", lease]], lease)
        if reply and reply != ":-2":
            call.lease_exists, call.ttl_seconds = True, int(reply[1:]) / 1000
        return call

    def write(self, group: Group, action: str, watched_length: int | None) -> Call:
        a, b, queue = group.keys
        token = f"{next(self.torture.numbers):0{TOKEN_BYTES}x}"
        kind: Kind = "push" if self.random.random() < 0.4 else "append"
        push = [["RPUSH", queue, token]] if kind == "push" else []
        transaction = [["MULTI"], ["APPEND", a, token], ["APPEND", b, token], *push, ["EXEC"]]
        script = [["EVAL", WRITE_SCRIPT, 3, *group.keys, token, kind]]
        call, reply = self.call(group, kind, script if action == "script" else transaction, token)
        call.watched_length = watched_length
        if reply:
            call.length = int(reply[1][1:]) // TOKEN_BYTES
        return call

    def insist(self, commands: Commands) -> Any:
        """Repeats commands that are safe to repeat until they succeed, and returns the last reply."""
        replies = []

        def attempt() -> Any:
            replies.append(self.send(Call("read", self.torture.now()), commands))
            return replies[-1]

        eventually(attempt)
        return replies[-1]

    def final_read(self, group: Group) -> Call:
        called, reply = self.torture.now(), self.insist(group.read_transaction())
        read = Call("read", called, self.torture.now(), "ok")
        record_read(read, *reply[1:])
        return read


def torture(folder: Path, options: Options) -> Torture:
    with serve(folder, f"--mode raft --nodes 3 --shards {options.shards} --faults timeout=3s") as cluster:
        run = Torture(cluster, options)
        try:
            run.run()
        finally:
            run.report()
    return run


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    flags: list[tuple[str, Callable[[str], object], str]] = [
        ("seconds", float, "the duration; the last round of faults is completed after it"),
        ("seed", int, "the seed for the random choices"),
        ("shards", int, "the number of Raft groups"),
        ("rate", float, "the operations per second, for all clients together"),
        ("fault_seconds", float, "the longest time that a fault lasts"),
        ("backup_seconds", float, "the time between backups"),
    ]
    for name, convert, text in flags:
        parser.add_argument(f"--{name.replace('_', '-')}", type=convert, default=getattr(Options, name), help=text)
    options = Options(**vars(parser.parse_args()))
    if min(options.shards, options.rate, options.fault_seconds, options.backup_seconds) <= 0:
        parser.error("--shards, --rate, --fault-seconds and --backup-seconds must be greater than 0")
    folder = Path(tempfile.mkdtemp(prefix="kvorum-torture-"))
    print(f"{options} in {folder}", flush=True)
    if problems := torture(folder, options).problems:
        print(f"FAILED with {len(problems)} problems. The first was: {problems[0]}")
        return 1
    shutil.rmtree(folder)
    print(
        "Passed: nothing acknowledged was lost, the history is strictly serializable, and every backup is consistent."
    )
    return 0


if __name__ == "__main__":
    sys.exit(main())
