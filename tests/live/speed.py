#!/usr/bin/env python3
"""Compares a live cluster's speed with Redis, Valkey, Kvrocks and etcd; engine/benches/README.md has the method."""

import argparse
import bisect
import csv
import http.client
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager
from functools import partial
from itertools import pairwise, product
from pathlib import Path
from typing import NamedTuple

from servers import KVORUM, PORT, Served, Wire, eventually, figure, own_host, raft_group, running, serve

VALUE = "x" * 100
# Command, connections, pipeline.
LOADS = [("set", 1, 1), ("set", 50, 1), ("set", 50, 16), ("get", 1, 1), ("get", 50, 1), ("get", 50, 16)]
PROBE_REQUESTS = 1600
# The programs that a part needs in addition to Go.
TOOLS = {
    "servers": ["redis-server", "redis-benchmark", "valkey-server", "kvrocks", "etcd"],
    "writes": ["redis-server", "redis-benchmark", "etcd"],
}
GENERATOR = Path(KVORUM).with_name("speed-load")
# The size of the values that cause compactions and fill the snapshot.
BULK_BYTES = 8192
# The total sizes of the input at which the written bytes are counted.
AMPLIFICATION_MIB = [100, 400]
PHASE_SECONDS_MAX = 600

Load = tuple[str, int, int]
# When a request was sent and how long it took, in nanoseconds.
Sample = tuple[int, int]


class Speed(NamedTuple):
    rate: float
    p50_ms: float
    p99_ms: float
    # The processor time of all the server's processes, per request.
    cpu_us: float


class Server(NamedTuple):
    """The address of the leader, and the processes of all nodes."""

    host: str
    port: int
    pids: list[int]
    is_etcd: bool = False

    def load(self, options: str) -> list[str]:
        return [str(GENERATOR), f"-address={self.host}:{self.port}", f"-etcd={self.is_etcd}", *options.split()]

    def fill(self, keys: int, options: str = f"-bytes {len(VALUE)} -connections 50") -> None:
        output(self.load(f"-command fill -keys {keys} -requests {keys} -pipeline 16 {options}"))

    def cpu_seconds(self) -> float:
        """Includes the children that have ended, in which Redis and Valkey rewrite their logs."""
        stats = (Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in self.pids)
        return sum(int(ticks) for fields in stats for ticks in fields[11:15]) / os.sysconf("SC_CLK_TCK")


def output(command: list[str], folder: Path | None = None) -> str:
    ran = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert ran.returncode == 0, ran.stderr
    return ran.stdout


def parse_samples(text: str) -> list[Sample]:
    return [(int(sent), int(took)) for sent, took in map(str.split, text.splitlines())]


def percentile_ms(samples: list[Sample], fraction: float) -> float:
    return sorted(took for _, took in samples)[int(len(samples) * fraction)] / 1e6


def measure(server: Server, load: Load, keys: int, requests: int) -> Speed:
    """Uses redis-benchmark for one node, and for clusters the generator that also speaks gRPC. Both fail on errors."""
    (command, connections, pipeline), before = load, server.cpu_seconds()
    if len(server.pids) == 1:
        options = f"-t {command} -c {connections} -P {pipeline} -n {requests} -r {keys} -d {len(VALUE)}"
        line = f"redis-benchmark -h {server.host} -p {server.port} --csv {options}"
        (row,) = csv.DictReader(output(line.split()).splitlines())
        figures = float(row["rps"]), float(row["p50_latency_ms"]), float(row["p99_latency_ms"])
        after = server.cpu_seconds()
    else:
        options = f"-command {command} -connections {connections} -pipeline {pipeline} -requests {requests}"
        text = output(server.load(f"{options} -keys {keys} -bytes {len(VALUE)}"))
        after, samples = server.cpu_seconds(), parse_samples(text)
        seconds = (max(sent + took for sent, took in samples) - min(samples)[0]) / 1e9
        figures = len(samples) / seconds, percentile_ms(samples, 0.5), percentile_ms(samples, 0.99)
    return Speed(*figures, (after - before) * 1e6 / requests)


def find_leader(cluster: Served) -> int:
    eventually(lambda: raft_group(cluster, 1)[0])
    return raft_group(cluster, 1)[0] or 1


@contextmanager
def kvorum(options: str, folder: Path) -> Iterator[Server]:
    with serve(folder, options) as cluster:
        node = 1 if "--table" in options else find_leader(cluster)
        yield Server(cluster.host, PORT + node - 1, [int(file.read_text()) for file in folder.glob("*/n*.pid")])


@contextmanager
def resp_server(command: list[str], folder: Path) -> Iterator[Server]:
    host = own_host()
    with running([*command, "--bind", host, "--port", str(PORT), "--dir", str(folder)], folder, "out") as process:
        eventually(lambda: Wire(host)("ping") == "+PONG")
        yield Server(host, PORT, [process.pid])


def redis(program: str, sync: str, folder: Path) -> AbstractContextManager[Server]:
    return resp_server([program, "--save", "", "--appendonly", "yes", "--appendfsync", sync], folder)


def kvrocks(fsyncs: bool, folder: Path) -> AbstractContextManager[Server]:
    """Kvrocks either fsyncs every write or leaves that to the kernel."""
    return resp_server(["kvrocks", "--rocksdb.write_options.sync", "yes" if fsyncs else "no"], folder)


def is_etcd_leader(host: str) -> bool:
    connection = http.client.HTTPConnection(host, PORT, timeout=10)
    connection.request("POST", "/v3/maintenance/status", "{}")
    status = json.load(connection.getresponse())
    return bool(status.get("leader") == status["header"]["member_id"])


@contextmanager
def etcd(folder: Path) -> Iterator[Server]:
    hosts, pids = [own_host() for _ in range(3)], []
    members = ",".join(f"{host}=http://{host}:{PORT + 1}" for host in hosts)
    with ExitStack() as stack:
        for host in hosts:
            clients, peers = f"http://{host}:{PORT}", f"http://{host}:{PORT + 1}"
            line = (
                f"etcd --name {host} --initial-cluster {members} --listen-client-urls {clients} "
                f"--advertise-client-urls {clients} --listen-peer-urls {peers} --initial-advertise-peer-urls {peers}"
            )
            process = stack.enter_context(running(line.split(), folder, f"{host}.out"))
            pids.append(process.pid)
            # After SIGTERM, the last member would wait to transfer its leadership.
            stack.callback(process.kill)
        eventually(lambda: sum(map(is_etcd_leader, hosts)) == 1)
        yield Server(next(filter(is_etcd_leader, hosts)), PORT, pids, is_etcd=True)


SERVERS: dict[str, dict[str, Callable[[Path], AbstractContextManager[Server]]]] = {
    "one node, synced once a second": {
        "Redis": partial(redis, "redis-server", "everysec"),
        "Valkey": partial(redis, "valkey-server", "everysec"),
        "Kvrocks": partial(kvrocks, False),
        "Kvorum": partial(kvorum, "--nodes 1 --sync second"),
    },
    "one node, every write synced": {
        "Redis": partial(redis, "redis-server", "always"),
        "Valkey": partial(redis, "valkey-server", "always"),
        "Kvrocks": partial(kvrocks, True),
        "Kvorum": partial(kvorum, "--nodes 1"),
    },
    "three nodes, every write synced on two": {
        "etcd": etcd,
        "Kvorum": partial(kvorum, "--nodes 3"),
        "Kvorum cas": partial(kvorum, "--nodes 3 --table cas"),
    },
}


def column(servers: list[Server], load: Load, args: argparse.Namespace) -> list[Speed]:
    """Returns each server's median. The servers take turns, so that other load on the machine affects all alike."""
    counts = [PROBE_REQUESTS] * len(servers)
    # The first probe is too short for a fast server, so a second one corrects it and warms the caches.
    for _ in range(2):
        rates = [measure(one, load, args.keys, count).rate for one, count in zip(servers, counts)]
        counts = [max(PROBE_REQUESTS, int(rate * args.seconds)) for rate in rates]
    turns = [[measure(one, load, args.keys, count) for one, count in zip(servers, counts)] for _ in range(args.rounds)]
    return [sorted(speeds)[args.rounds // 2] for speeds in zip(*turns)]


def scratch() -> tempfile.TemporaryDirectory[str]:
    """Returns a folder next to the program, because /tmp may be in memory, where an fsync costs nothing."""
    return tempfile.TemporaryDirectory(dir=Path(KVORUM).parent)


def compare_servers(args: argparse.Namespace) -> None:
    loads = f"{'':14}{''.join(f'{count}x{depth}'.rjust(8) for _, count, depth in LOADS)}"
    print(f"{'':14}{'SET, 1000/s':>24}{'GET, 1000/s':>24}{'SET 50x1, ms':>16}\n{loads}{'p50':>8}{'p99':>8}")
    cpu_lines = [f"\n{'':14}{'SET, CPU us/request':>24}{'GET, CPU us/request':>24}", loads]
    for durability, starts in SERVERS.items():
        print(durability, flush=True)
        cpu_lines.append(durability)
        with ExitStack() as stack:
            servers = [stack.enter_context(start(Path(stack.enter_context(scratch())))) for start in starts.values()]
            for server in servers:
                server.fill(args.keys)
            rows = dict(zip(starts, zip(*(column(servers, load, args) for load in LOADS))))
        for name, speeds in rows.items():
            rates = "".join(f"{speed.rate / 1000:8.1f}" for speed in speeds)
            print(f"  {name:12}{rates}{speeds[1].p50_ms:8.2f}{speeds[1].p99_ms:8.2f}")
            cpu_lines.append(f"  {name:12}" + "".join(f"{speed.cpu_us:8.1f}" for speed in speeds))
        for name in sorted(rows.keys() & {"Redis", "Valkey", "etcd"}):
            ratios = (ours.rate / theirs.rate for ours, theirs in zip(rows["Kvorum"], rows[name]))
            print(f"  vs. {name:8}" + "".join(f"{ratio:7.2f}x" for ratio in ratios))
    print("\n".join(cpu_lines), flush=True)


def compare_writes(args: argparse.Namespace) -> None:
    """Compares writes from 50 connections with only the first server of each group."""
    print(f"{'':24}{'1000/s':>16}{'CPU us/request':>24}\n{'':24}   other  Kvorum   ratio   other  Kvorum")
    for durability, starts in SERVERS.items():
        print(durability, flush=True)
        other = next(iter(starts))
        with scratch() as one, scratch() as two, starts[other](Path(one)) as peer, starts["Kvorum"](Path(two)) as own:
            if not peer.is_etcd:
                peer.fill(args.keys)
                own.fill(args.keys)
            for command, depth in [("set", 1)] if peer.is_etcd else product(["set", "incr"], [1, 16]):
                theirs, ours = column([peer, own], (command, 50, depth), args)
                rates = f"{theirs.rate / 1000:8.1f}{ours.rate / 1000:8.1f}{ours.rate / theirs.rate:7.2f}x"
                name = f"{command.upper()} 50x{depth} vs. {other}"
                print(f"  {name:22}{rates}{theirs.cpu_us:8.1f}{ours.cpu_us:8.1f}", flush=True)


def settled_written_bytes(pid: int) -> int:
    """Returns how much a process has written to the disk, once its flushes and compactions have ended."""
    counts: list[int] = []
    while len(counts) < 3 or counts[-1] - counts[-3] > 1 << 20:
        time.sleep(1)
        counts.append(int(Path(f"/proc/{pid}/io").read_text().split("write_bytes:")[1].split()[0]))
    return counts[-1]


def write_amplification(folder: Path) -> None:
    print(f"\n{'Leader of 3 nodes':20}{'MiB written':>14}{'per byte of input':>20}")
    with serve(folder) as cluster:
        leader = find_leader(cluster)
        server, pid = Server(cluster.host, PORT + leader - 1, []), figure(cluster, leader, "process_id")
        for before, mib in pairwise([0, *AMPLIFICATION_MIB]):
            server.fill((mib - before << 20) // BULK_BYTES, f"-prefix {mib} -bytes {BULK_BYTES}")
            written = settled_written_bytes(pid) / (1 << 20)
            print(f"{mib:5} MiB of input  {written:14.0f}{written / mib:20.2f}", flush=True)


@contextmanager
def paced(server: Server, options: str) -> Iterator[list[Sample]]:
    """Sends a request every millisecond during the block. The list is filled afterward."""
    samples: list[Sample] = []
    command = server.load(f"-every 1ms {options}")
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        yield samples
        samples += parse_samples(process.communicate()[0])
    assert process.returncode == 0


def watch_compactions(cluster: Served, node: int, seconds: float) -> Callable[[Sample], bool]:
    """Waits for `seconds` and for a compaction. Returns a test of whether a request met a flush or a compaction."""
    tasks = Path(f"/proc/{figure(cluster, node, 'process_id')}/task").iterdir()
    workers = [task / "schedstat" for task in tasks if (task / "comm").read_text().startswith("kvorum-")]
    began, before = time.monotonic(), figure(cluster, node, "compactions")
    times_ns, worked_ns = [], []
    while time.monotonic() < began + seconds or figure(cluster, node, "compactions") == before:
        assert time.monotonic() < began + seconds + PHASE_SECONDS_MAX, "there was no compaction"
        for _ in range(20):
            times_ns.append(time.time_ns())
            worked_ns.append(sum(int(worker.read_text().split()[0]) for worker in workers))
            time.sleep(0.05)

    def overlaps(sample: Sample) -> bool:
        at = bisect.bisect(times_ns, sample[0])
        return 0 < at < len(times_ns) and worked_ns[at] - worked_ns[at - 1] > 1_000_000

    return overlaps


def tail_latency(folder: Path, args: argparse.Namespace) -> None:
    with serve(folder, "--faults") as cluster:
        leader, bulk_keys = find_leader(cluster), (args.snapshot_mib << 20) // BULK_BYTES
        server, follower = Server(cluster.host, PORT + leader - 1, []), leader % 3 + 1
        read = partial(paced, server, f"-keys {args.keys} -bytes {len(VALUE)}")
        bulk = f"-prefix bulk -bytes {BULK_BYTES}"
        server.fill(args.keys)
        time.sleep(args.tail_seconds / 10)
        with read() as quiet:
            time.sleep(args.tail_seconds)
        server.fill(bulk_keys, bulk)
        with paced(server, f"-command set -keys {bulk_keys} {bulk}"), read() as busy:
            overlaps = watch_compactions(cluster, leader, args.tail_seconds)
        copying: list[Sample] = []
        while len(copying) < len(quiet):
            cluster.fault(f"kill n{follower}")
            shutil.rmtree(folder / f"kvorum-data/n{follower}")
            time.sleep(1)
            with read() as samples:
                cluster.fault(f"restart n{follower}")
                until = time.monotonic() + PHASE_SECONDS_MAX
                while figure(cluster, follower, "rebuilding"):
                    assert time.monotonic() < until, "the follower was not refilled"
                    time.sleep(0.1)
            copying += samples
    phases = {
        "quiet": quiet,
        "writes, between compactions": [sample for sample in busy if not overlaps(sample)],
        "writes, flush or compaction": list(filter(overlaps, busy)),
        f"snapshots of {args.snapshot_mib} MiB": copying,
    }
    print(f"\n{'GET at the leader of 3 nodes':30}{'requests':>10}{'p50 ms':>10}{'p99.9 ms':>10}{'vs. quiet':>11}")
    for name, samples in phases.items():
        line = f"  {name:28}{len(samples):10}"
        if samples:
            tail = percentile_ms(samples, 0.999)
            line += f"{percentile_ms(samples, 0.5):10.2f}{tail:10.2f}{tail / percentile_ms(quiet, 0.999):10.1f}x"
        print(line, flush=True)


def under_kill(folder: Path) -> None:
    seconds, killed_at, clients = 5, 2, 8
    with serve(folder, "timeout=3s") as cluster, ThreadPoolExecutor(clients) as pool:
        leader = find_leader(cluster)
        start = time.monotonic()

        def write(client: int) -> list[tuple[int, float, bool]]:
            node = cluster.node(leader % 3 + 1)
            done: list[tuple[int, float, bool]] = []
            while (began := time.monotonic()) < start + seconds:
                failed = node(f"set key:{client}:{len(done)}", VALUE) != "+OK"
                done.append((int(began - start), (time.monotonic() - began) * 1000, failed))
            return done

        writers = pool.map(write, range(clients))
        time.sleep(killed_at)
        cluster.signal(leader, signal.SIGKILL)
        writes = [one for some in writers for one in some]
    print(f"\n{clients} connections write through a follower; kill -9 of the leader at {killed_at}s")
    print("  from   writes  failed  p99 ms  longest ms")
    for second in range(seconds):
        # During an election, a whole second can pass without a new write.
        times = sorted(ms for began, ms, _ in writes if began == second)
        failed = sum(failed for began, _, failed in writes if began == second)
        p99, longest = (times[len(times) * 99 // 100], times[-1]) if times else (0, 0)
        print(f"{second:5}s{len(times):9}{failed:8}{p99:8.1f}{longest:12.1f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=1, help="about how long one measurement takes")
    parser.add_argument("--rounds", type=int, default=3, help="measurements of which the median is shown")
    parser.add_argument("--keys", type=int, default=100_000, help="the number of keys")
    parser.add_argument("--tail-seconds", type=float, default=30, help="the least length of each latency phase")
    parser.add_argument("--snapshot-mib", type=int, default=512, help="the size of the data that a follower copies")
    parts = ["servers", "bytes", "tail", "failover"]
    parser.add_argument("--only", nargs="+", choices=[*parts, "writes"], default=parts, help="run only these parts")
    args = parser.parse_args()
    tools = {"go"}.union(*(TOOLS.get(part, []) for part in args.only))
    if missing := [tool for tool in sorted(tools) if not shutil.which(tool)]:
        packages = "redis-server valkey-server kvrocks etcd go"
        sys.exit(f"cannot find {', '.join(missing)}; to install them: micromamba install -c conda-forge {packages}")
    if "redis-server" in tools and not output(["redis-server", "--version"]).startswith("Redis"):
        sys.exit("redis-server isn't Redis; Valkey installs a link with that name, so put Redis earlier in PATH")
    if not shutil.which(KVORUM):
        sys.exit("build first: cargo build --release")
    output(["go", "build", "-buildvcs=false", "-o", str(GENERATOR), "./load"], Path(__file__).parent / "clients")
    if "servers" in args.only:
        compare_servers(args)
    if "writes" in args.only:
        compare_writes(args)
    if "bytes" in args.only:
        with scratch() as folder:
            write_amplification(Path(folder))
    if "tail" in args.only:
        with scratch() as folder:
            tail_latency(Path(folder), args)
    if "failover" in args.only:
        with scratch() as folder:
            under_kill(Path(folder))


if __name__ == "__main__":
    main()
