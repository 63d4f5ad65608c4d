#!/usr/bin/env python3
"""Writes distinct keys with a 1-second TTL at a steady rate, and prints whether disk and memory use level off."""

import argparse
import itertools
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from servers import KVORUM, Served, Wire, serve

NODES = (1, 2, 3)
TABLES = ["cas", "lww", "siblings"]
KEY_PREFIX = "session:"
VALUE = "x" * 100
BATCHES_PER_SECOND = 20
COPY_ATTEMPTS_MAX = 10
MIB = 1 << 20


class Sample(NamedTuple):
    disk_mib: float
    rss_mib: float
    stored_keys: int

    def __str__(self) -> str:
        return f"{self.disk_mib:10.1f}{self.rss_mib:10.1f}{self.stored_keys:13}"


def write_steadily(node: Wire, rate: int, replies: Counter[bool], done: threading.Event) -> None:
    """Counts successful and failed writes. If the cluster is too slow, the writer falls behind its schedule."""
    start, sent = time.monotonic(), 0
    for batch in itertools.count(1):
        numbers = range(sent, batch * rate // BATCHES_PER_SECOND)
        commands = [["set", f"{KEY_PREFIX}{number}", VALUE, "ex", 1] for number in numbers]
        replies.update(reply == "+OK" for reply in node.pipeline(commands))
        sent = numbers.stop
        if done.wait(start + batch / BATCHES_PER_SECOND - time.monotonic()):
            return


def disk_bytes(store: Path) -> int:
    total = 0
    for file in store.iterdir():
        # A compaction can remove a file at any time.
        with suppress(FileNotFoundError):
            total += file.stat().st_size
    return total


def stored_keys(store: Path) -> int:
    """Counts keys that have a record in the store, even an expired one or a tombstone, which DBSIZE would skip."""
    failure = ""
    for _ in range(COPY_ATTEMPTS_MAX):
        # A running node locks its store, so this reads a copy. A flush or compaction can spoil the copy.
        with tempfile.TemporaryDirectory() as copy:
            try:
                shutil.copytree(store, copy, dirs_exist_ok=True)
            except shutil.Error as error:
                failure = str(error)
                continue
            command = [KVORUM, "store", "dump", copy, "--limit", str(10**9)]
            dump = subprocess.run(command, capture_output=True, text=True, check=False)
        if dump.returncode == 0:
            keys = (line.partition("\t")[0].partition(KEY_PREFIX)[2] for line in dump.stdout.splitlines())
            return len(set(keys) - {""})
        failure = dump.stderr
    sys.exit(f"cannot read a copy of {store}: {failure}")


def sample(cluster: Served) -> Sample:
    data = cluster.folder / "kvorum-data"
    pids = ",".join((data / f"n{number}.pid").read_text().strip() for number in NODES)
    rss_kib = subprocess.run(["ps", "-o", "rss=", "-p", pids], capture_output=True, text=True, check=True).stdout
    return Sample(
        max(disk_bytes(data / f"n{number}") for number in NODES) / MIB,
        max(map(int, rss_kib.split())) * 1024 / MIB,
        stored_keys(data / "n1"),
    )


def measure(cluster: Served, rate: int, seconds: float, rows: int) -> None:
    print(f"{'time':>7}{'written':>10}{'failed':>8}{'disk MiB':>10}{'RSS MiB':>10}{'stored keys':>13}")
    replies, done, samples = Counter[bool](), threading.Event(), []
    with ThreadPoolExecutor(1) as pool:
        start, writer = time.monotonic(), pool.submit(write_steadily, cluster.node(1), rate, replies, done)
        try:
            for row in range(1, rows + 1):
                time.sleep(max(0, start + seconds * row / rows - time.monotonic()))
                if writer.done():
                    break
                progress = f"{time.monotonic() - start:6.0f}s{replies[True]:10}{replies[False]:8}"
                samples.append(sample(cluster))
                print(f"{progress}{samples[-1]}", flush=True)
        finally:
            done.set()
        writer.result()
        print(f"achieved {replies[True] / (time.monotonic() - start):.0f} writes per second")
    # Flushes and compactions make the figures rise and fall, so compare peaks. The first third is the warm-up.
    for name, part in (("middle", samples[rows // 3 : 2 * rows // 3]), ("last", samples[2 * rows // 3 :])):
        print(f"{f'peak in the {name} third':25}{Sample(*map(max, zip(*part)))}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=300, help="how long to write to each table (default: 300)")
    parser.add_argument("--rate", type=int, default=2000, help="new keys per second (default: 2000)")
    parser.add_argument("--rows", type=int, default=30, help="measurements for each table (default: 30)")
    parser.add_argument("--table", action="append", choices=TABLES, help="a table type to test (default: all)")
    parser.add_argument("settings", nargs="*", help="settings for `kvorum serve`, such as grace=10s")
    args = parser.parse_args()
    if args.seconds <= 0 or args.rate <= 0 or args.rows < 3:
        parser.error("--seconds and --rate must be positive, and --rows must be at least 3")
    if not shutil.which(KVORUM):
        sys.exit("build first: cargo build --release")
    print("Disk and RSS are the largest of three nodes. Stored keys are those of n1, including expired ones.")
    for table in args.table or TABLES:
        options = " ".join(["--table", table, "timeout=1s", *args.settings])
        print(f"\n{args.rate} new keys per second, {options}")
        # The data goes next to the executable, because /tmp may be in memory.
        with tempfile.TemporaryDirectory(dir=Path(KVORUM).parent) as folder, serve(Path(folder), options) as cluster:
            measure(cluster, args.rate, args.seconds, args.rows)


if __name__ == "__main__":
    main()
