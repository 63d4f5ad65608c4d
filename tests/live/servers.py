"""Servers for tests and measurements, each on a loopback address of its own, and a client that shows replies raw."""

import itertools
import os
import select
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
KVORUM = os.environ.get("KVORUM", str(ROOT / "target/release/kvorum"))
FULL = os.environ.get("FULL") == "1"
EXHAUSTIVE = FULL or os.environ.get("EXHAUSTIVE") == "1"
# These JVMs run for seconds, so the optimizing compiler and the parallel collector cost more time than they save.
JAVA = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp .:lib/*"
PORT = 7379
# Only what is broken takes so long.
PATIENCE_SECONDS = 90

_hosts = itertools.cycle(range(2, 255))


def scaled(default: int, *, exhaustive: int, full: int) -> int:
    """Chooses the size of a test, such as its number of random commands."""
    if FULL:
        return full
    return exhaustive if EXHAUSTIVE else default


def own_host() -> str:
    """An address of 127.0.0.0/8 that no other test has, so that fixed ports are free."""
    return f"127.{os.getpid() >> 8 & 127 | 128}.{os.getpid() & 255}.{next(_hosts)}"


def eventually(holds: Callable[[], object]) -> None:
    """Polls less often as the wait gets longer, which leaves the processor to the servers."""
    started = time.monotonic()
    while (waited := time.monotonic() - started) < PATIENCE_SECONDS:
        with suppress(OSError):
            if holds():
                return
        time.sleep(min(0.01 + waited / 20, 0.1))
    raise AssertionError("it never came true")


def request(words: Sequence[object]) -> bytes:
    parts = [str(word).encode("latin-1") for word in words]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)


class Wire:
    """A reply keeps its mark: `+OK`, `:1`, `$milk`, `["*", ...]`; RESP2's two nulls are `_$` and `_*`."""

    def __init__(self, host: str, port: int = PORT) -> None:
        self.socket = socket.create_connection((host, port), PATIENCE_SECONDS)
        self.input = self.socket.makefile("rb")

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def __call__(self, line: str, *more: object) -> Any:
        return self.pipeline([[*line.split(), *more]])[0]

    def pipeline(self, commands: Sequence[Sequence[object]]) -> list[Any]:
        self.socket.sendall(b"".join(map(request, commands)))
        return [self.reply() for _ in commands]

    def reply(self) -> Any:
        line = self.input.readline().decode("latin-1")
        if not line.endswith("\r\n"):
            raise ConnectionError("closed")
        line = line[:-2]
        mark, rest = line[0], line[1:]
        if line in ("$-1", "*-1"):
            return "_" + mark
        if mark == "$":
            if len(value := self.input.read(int(rest) + 2)) < int(rest) + 2:
                raise ConnectionError("closed")
            return mark + value.decode("latin-1")[:-2]
        if mark in "*~%>":
            return [mark, *(self.reply() for _ in range(int(rest) * (2 if mark == "%" else 1)))]
        return line

    def figure(self, name: str) -> int:
        return int(self("info").split(f"\n{name}:")[1].split()[0])


@contextmanager
def running(command: Sequence[str], folder: Path, log: str | Path) -> Iterator[subprocess.Popen[bytes]]:
    with (folder / log).open("w") as out:
        process = subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=out, stderr=out)
    try:
        yield process
    finally:
        process.terminate()
        process.send_signal(signal.SIGCONT)
        process.wait(PATIENCE_SECONDS)


def kill_and_wait(*pid_files: Path) -> None:
    """A killed process keeps the lock on its store until its last fsync has returned, so this waits for its exit."""
    processes = [os.pidfd_open(int(file.read_text())) for file in pid_files]
    for process in processes:
        signal.pidfd_send_signal(process, signal.SIGKILL)
    for process in processes:
        assert select.select([process], [], [], PATIENCE_SECONDS)[0]
        os.close(process)


def kvorum(folder: Path, line: str) -> subprocess.CompletedProcess[str]:
    command = [KVORUM, *line.split()]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False, timeout=PATIENCE_SECONDS)


@dataclass
class Served:
    folder: Path
    host: str
    supervisor: subprocess.Popen[bytes]

    def node(self, number: int) -> Wire:
        return Wire(self.host, PORT + number - 1)

    def said(self) -> str:
        return (self.folder / "serve.out").read_text()

    def signal(self, number: int, which: int) -> None:
        os.kill(int((self.folder / f"kvorum-data/n{number}.pid").read_text()), which)

    def fault(self, words: str) -> None:
        ran = kvorum(self.folder, f"fault {words}")
        assert ran.returncode == 0, ran.stderr

    @contextmanager
    def killed(self, number: int) -> Iterator[None]:
        """kill -9. The supervisor stands still meanwhile, so the node is down for just this block."""
        returns = self.said().count(f"n{number} is back")
        self.supervisor.send_signal(signal.SIGSTOP)
        kill_and_wait(self.folder / f"kvorum-data/n{number}.pid")
        yield
        self.supervisor.send_signal(signal.SIGCONT)
        eventually(lambda: self.said().count(f"n{number} is back") > returns)


def raft_group(cluster: Served, node: int, shard: int = 0) -> tuple[int | None, list[int]]:
    """The leader and the voters of a shard, as far as one node knows."""
    with closing(cluster.node(node)) as wire:
        fields = dict(field.split("=") for field in wire("info raft").split(f"shard{shard}:")[1].split()[0].split(","))
    leader = None if fields["leader"] == "none" else int(fields["leader"][1:])
    return leader, sorted(int(name[1:]) for name in fields["voters"].split("+") if name)


def table_option(table: str) -> str:
    """Returns the option of `kvorum serve` that selects Raft mode or a leaderless table type."""
    return "--mode raft" if table == "raft" else f"--table {table}"


@contextmanager
def serve(folder: Path, options: str = "", command: Sequence[str] = (KVORUM,)) -> Iterator[Served]:
    """A cluster whose requests wait long, so that a busy machine fails no test."""
    host = own_host()
    line = f"serve --bind {host} --restart-after 100ms timeout=30s {options}"
    with running([*command, *line.split()], folder, "serve.out") as supervisor:
        served = Served(folder, host, supervisor)
        eventually(lambda: "Ready." in served.said() or supervisor.poll() is not None)
        assert supervisor.poll() is None, served.said()
        yield served
    for log in folder.glob("kvorum-data/*.log"):
        assert "panicked" not in log.read_text(), log.read_text()


@contextmanager
def redis_server(folder: Path, options: str = "") -> Iterator[str]:
    host = own_host()
    with running(
        ["redis-server", "--save", "", *f"--bind {host} --port {PORT} {options}".split()], folder, "redis.out"
    ):
        eventually(lambda: Wire(host)("ping") == "+PONG")
        yield host


def figure(cluster: Served, node: int, name: str) -> int:
    with closing(cluster.node(node)) as wire:
        return wire.figure(name)


def scrub(cluster: Served, node: int) -> None:
    """Makes a healthy node flush its memtable and verify its store, and waits for that."""
    eventually(lambda: figure(cluster, node, "scrubs") > 0)
    with closing(cluster.node(node)) as wire:
        passes = wire.figure("scrubs")
        assert wire("kvorum scrub") == "+OK"
        eventually(lambda: wire.figure("scrubs") > passes)


def flip_bit(path: Path, offset: int, bit: int = 4) -> None:
    """Changes a file in place, so that a running node sees the damage."""
    with path.open("r+b") as file:
        os.pwrite(file.fileno(), bytes([os.pread(file.fileno(), 1, offset)[0] ^ 1 << bit]), offset)
