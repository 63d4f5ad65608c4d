#!/usr/bin/env python3
"""Prints how fast a live cluster is beside Redis, Kvrocks and etcd here; book/text/live.md has the method."""

import argparse
import csv
import http.client
import json
import shutil
import signal
import statistics
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager
from functools import partial
from pathlib import Path
from typing import NamedTuple

from servers import KVORUM, PORT, Wire, eventually, own_host, raft_group, redis_server, running, serve

KEYS = 100_000
VALUE = "x" * 100
# Command, connections, pipeline.
LOADS = [("set", 1, 1), ("set", 50, 1), ("set", 50, 16), ("get", 1, 1), ("get", 50, 1), ("get", 50, 16)]
PROBE_REQUESTS = 1600
TOOLS = {"redis-server": "redis-server", "etcd": "etcd-server", "h2load": "nghttp2-client"}


class Speed(NamedTuple):
    rate: float
    p50_ms: float
    p99_ms: float


# Of a load and a number of requests.
Measure = Callable[[str, int, int, int], Speed]


def output(line: str, folder: Path | None = None) -> str:
    ran = subprocess.run(line.split(), cwd=folder, capture_output=True, text=True, check=False)
    assert ran.returncode == 0, ran.stderr
    return ran.stdout


def by_resp(host: str, command: str, connections: int, pipeline: int, requests: int) -> Speed:
    """redis-benchmark fails at the first reply that is an error."""
    load = f"-t {command} -c {connections} -P {pipeline} -n {requests} -r {KEYS} -d {len(VALUE)}"
    (row,) = csv.DictReader(output(f"redis-benchmark -h {host} -p {PORT} --csv {load}").splitlines())
    return Speed(float(row["rps"]), float(row["p50_latency_ms"]), float(row["p99_latency_ms"]))


def filled(host: str) -> Measure:
    """Every key is there, so that no read is a cheap miss."""
    assert set(Wire(host).pipeline([["set", f"key:{n:012}", VALUE] for n in range(KEYS)])) == {"+OK"}
    return partial(by_resp, host)


@contextmanager
def kvorum(options: str, folder: Path) -> Iterator[Measure]:
    with serve(folder, f"timeout=3s {options}") as cluster:
        yield filled(cluster.host)


@contextmanager
def redis(sync: str, folder: Path) -> Iterator[Measure]:
    with redis_server(folder, f"--appendonly yes --appendfsync {sync}") as host:
        yield filled(host)


@contextmanager
def kvrocks(fsyncs: bool, folder: Path) -> Iterator[Measure]:
    """Kvrocks either fsyncs every write or leaves that to the kernel."""
    host = own_host()
    options = f"--bind {host} --port {PORT} --dir {folder} --rocksdb.write_options.sync {'yes' if fsyncs else 'no'}"
    with running(["kvrocks", *options.split()], folder, "kvrocks.out"):
        eventually(lambda: Wire(host)("ping") == "+PONG")
        yield filled(host)


def etcd_status(host: str) -> tuple[bool, int]:
    """Whether a member leads, and its revision."""
    connection = http.client.HTTPConnection(host, PORT, timeout=10)
    connection.request("POST", "/v3/maintenance/status", "{}")
    status = json.load(connection.getresponse())
    return status.get("leader") == status["header"]["member_id"], int(status["header"]["revision"])


def by_grpc(folder: Path, host: str, command: str, connections: int, pipeline: int, requests: int) -> Speed:
    """h2load sends one body again and again, so etcd has one key."""
    method, fields = ("Put", [f"key:{0:012}", VALUE]) if command == "set" else ("Range", [f"key:{0:012}"])
    message = b"".join(bytes([tag << 3 | 2, len(field)]) + field.encode() for tag, field in enumerate(fields, 1))
    (folder / "body").write_bytes(struct.pack(">BI", 0, len(message)) + message)
    (folder / "times").unlink(missing_ok=True)
    before = etcd_status(host)[1]
    load = f"-c {connections} -m {pipeline} -n {requests} -d body -H content-type:application/grpc -H te:trailers"
    told = output(f"h2load {load} --log-file times http://{host}:{PORT}/etcdserverpb.KV/{method}", folder)
    assert etcd_status(host)[1] - before == (requests if command == "set" else 0), told
    times_ms = [int(line.split()[2]) / 1000 for line in (folder / "times").read_text().splitlines()]
    percentiles = statistics.quantiles(times_ms, n=100)
    return Speed(float(told.split(" req/s")[0].split()[-1]), percentiles[49], percentiles[98])


@contextmanager
def etcd(folder: Path) -> Iterator[Measure]:
    hosts = [own_host() for _ in range(3)]
    members = ",".join(f"{host}=http://{host}:{PORT + 1}" for host in hosts)
    with ExitStack() as stack:
        for host in hosts:
            clients, peers = f"http://{host}:{PORT}", f"http://{host}:{PORT + 1}"
            line = (
                f"etcd --name {host} --initial-cluster {members} --listen-client-urls {clients} "
                f"--advertise-client-urls {clients} --listen-peer-urls {peers} --initial-advertise-peer-urls {peers}"
            )
            # The last member would wait long for somebody to hand its office to.
            stack.callback(stack.enter_context(running(line.split(), folder, f"{host}.out")).kill)
        eventually(lambda: sum(etcd_status(host)[0] for host in hosts) == 1)
        yield partial(by_grpc, folder, next(host for host in hosts if etcd_status(host)[0]))


SERVERS: dict[str, dict[str, Callable[[Path], AbstractContextManager[Measure]]]] = {
    "one node, synced once a second": {
        "Redis": partial(redis, "everysec"),
        "Kvrocks": partial(kvrocks, False),
        "Kvorum": partial(kvorum, "--nodes 1 --sync second"),
    },
    "one node, every write synced": {
        "Redis": partial(redis, "always"),
        "Kvrocks": partial(kvrocks, True),
        "Kvorum": partial(kvorum, "--nodes 1"),
    },
    "three nodes, every write synced on two": {
        "etcd": etcd,
        "Kvorum": partial(kvorum, "--nodes 3"),
        "Kvorum cas": partial(kvorum, "--nodes 3 --table cas"),
    },
}


def column(measures: list[Measure], load: tuple[str, int, int], seconds: float, rounds: int) -> list[Speed]:
    """Each server's median. They take turns, so that what else the machine does meets all alike."""
    counts = [max(PROBE_REQUESTS, int(measure(*load, PROBE_REQUESTS).rate * seconds)) for measure in measures]
    turns = [[measure(*load, count) for measure, count in zip(measures, counts)] for _ in range(rounds)]
    return [sorted(speeds)[rounds // 2] for speeds in zip(*turns)]


def row(speeds: tuple[Speed, ...]) -> str:
    return "".join(f"{speed.rate / 1000:8.1f}" for speed in speeds) + f"{speeds[1].p50_ms:8.2f}{speeds[1].p99_ms:8.2f}"


def under_kill(folder: Path) -> None:
    seconds, killed_at, clients = 5, 2, 8
    with serve(folder, "timeout=3s") as cluster, ThreadPoolExecutor(clients) as pool:
        eventually(lambda: raft_group(cluster, 1)[0])
        leader = raft_group(cluster, 1)[0] or 1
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
    args = parser.parse_args()
    if missing := [package for tool, package in TOOLS.items() if not shutil.which(tool)]:
        sys.exit(f"install first (Debian): apt-get install {' '.join(missing)}")
    if not shutil.which("kvrocks"):
        sys.exit("install Kvrocks first, for example from conda-forge: micromamba install kvrocks")
    if not shutil.which(KVORUM):
        sys.exit("build first: cargo build --release")
    # Beside the program, since /tmp may be memory, where a sync costs nothing.
    scratch = partial(tempfile.TemporaryDirectory, dir=Path(KVORUM).parent)
    print(f"{'':12}{'SET, 1000/s':>24}{'GET, 1000/s':>24}{'SET 50x1, ms':>16}")
    print(f"{'':12}{''.join(f'{count}x{depth}'.rjust(8) for _, count, depth in LOADS)}{'p50':>8}{'p99':>8}")
    for durability, servers in SERVERS.items():
        print(durability)
        with ExitStack() as stack:
            measures = [stack.enter_context(start(Path(stack.enter_context(scratch())))) for start in servers.values()]
            columns = [column(measures, load, args.seconds, args.rounds) for load in LOADS]
        for name, speeds in zip(servers, zip(*columns)):
            print(f"  {name:10}{row(speeds)}", flush=True)
    with scratch() as folder:
        under_kill(Path(folder))


if __name__ == "__main__":
    main()
