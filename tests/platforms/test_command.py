"""Tries another system's build of the command. KVORUM is its path, and RUNNER is the emulator that starts it."""

import json
import os
import re
import select
import shutil
import subprocess
import time
import uuid
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest
from redis import Redis, RedisError

RUNNER = os.environ["RUNNER"]
KVORUM = Path(os.environ["KVORUM"])
TIMEOUT_SECONDS = 300
IDLE_SECONDS = 5
# The processor time of three idle nodes together. Even idle nodes send heartbeats, which are slow in an emulator.
IDLE_CORES_MAX = 0.6


@pytest.fixture(autouse=True)
def empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("KVORUM_DB", "progress.sqlite")


def emulate(*command: str | Path, typed: str = "") -> str:
    """Runs a command that must succeed, and returns its output."""
    return subprocess.check_output([RUNNER, *command], input=typed, encoding="utf-8", timeout=TIMEOUT_SECONDS)


@contextmanager
def cluster(*options: str) -> Iterator[dict[str, Redis]]:
    """Runs three nodes, and yields a client for each node's name."""
    command = [RUNNER, str(KVORUM), "serve", "--port", "0", "--json", "--stop-on-eof", *options]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        assert server.stdout is not None
        try:
            assert select.select([server.stdout], [], [], TIMEOUT_SECONDS)[0], "the cluster didn't start"
            ready = json.loads(server.stdout.readline())
            yield {
                name: Redis.from_url(f"redis://{address}", socket_timeout=TIMEOUT_SECONDS)
                for name, address in zip(ready["nodes"], ready["addresses"], strict=True)
            }
            server.communicate(timeout=TIMEOUT_SECONDS)
            assert server.returncode == 0
        finally:
            server.kill()


def send(node: Redis, *command: str | bytes) -> object:
    """Sends a command, and retries it while the node is starting or the cluster has no leader."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while True:
        try:
            return node.execute_command(*command)  # type: ignore[no-untyped-call]
        except RedisError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


def node_cpu_seconds(folder: str) -> float:
    """Returns the processor time of a cluster's nodes. Their PID files don't help, because Wine has its own IDs."""
    ticks = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if {b"serve-node", folder.encode()} <= set((process / "cmdline").read_bytes().split(b"\0")):
                user, system = (process / "stat").read_text().rpartition(")")[2].split()[11:13]
                ticks.append(int(user) + int(system))
    assert len(ticks) == 3
    return sum(ticks) / os.sysconf("SC_CLK_TCK")


def test_the_tour_passes() -> None:
    assert "Every check in the tour passed" in emulate(KVORUM, "tour", "--fast")


def test_scripts_have_the_same_trace_hashes() -> None:
    shutil.copytree(Path(__file__).parent.parent / "conformance", ".", dirs_exist_ok=True)
    rows = Path("trace-hashes.tsv").read_text().splitlines()[1:]
    assert rows
    for file, seed, expected in (row.split("\t") for row in rows):
        assert json.loads(emulate(KVORUM, "run", file, "--seed", seed, "--json"))["trace_hash"] == expected, file


def test_a_quiz_saves_its_answers() -> None:
    printed = emulate(KVORUM, "quiz", "--lesson", "2", "--count", "3", "--seed", "1", "--plain", typed="1\r\n" * 3)
    assert "3 answered" in printed
    assert "healthy, 3 answers" in emulate(KVORUM, "progress", "check")


@pytest.mark.skipif(KVORUM.suffix != ".exe", reason="only Windows has cmd.exe")
def test_a_suggested_command_runs_in_cmd() -> None:
    Path("my tools").mkdir()
    shutil.copy(KVORUM, "my tools")
    plan = emulate(r"my tools\kvorum.exe", "plan", "--short", "on")
    suggestion = re.search(r"^ +(.* read overview)$", plan, re.MULTILINE)
    assert suggestion
    Path("pasted.bat").write_text(f"{suggestion[1]}\r\n")
    assert "five minutes" in emulate("cmd", "/c", "pasted.bat")


def test_writes_survive_a_killed_leader_and_a_restart() -> None:
    # This value takes many reads and writes of a socket.
    large = bytes(range(256)) * 2048
    with cluster("--faults") as nodes:
        send(nodes["n1"], "SET", "cart", "milk")
        leader = emulate(KVORUM, "fault", "which", "leader(cart)").strip()
        emulate(KVORUM, "fault", "kill", leader)
        with pytest.raises(RedisError):
            nodes[leader].ping()
        survivor = next(node for name, node in nodes.items() if name != leader)
        assert send(survivor, "GET", "cart") == b"milk"
        send(survivor, "SET", "cart", large)
        emulate(KVORUM, "fault", "restart", leader)
        assert send(nodes[leader], "GET", "cart") == large
    with cluster() as nodes:
        assert all(send(node, "GET", "cart") == large for node in nodes.values())


def test_lua_formats_64_bit_integers() -> None:
    script = "return string.format('%d %d %x', 1798421000123, -1798421000123, 2^40)"
    with cluster() as nodes:
        assert send(nodes["n1"], "EVAL", script, "0") == b"1798421000123 -1798421000123 10000000000"


@pytest.mark.parametrize("mode", ["raft", "leaderless"])
def test_idle_nodes_sleep(mode: str) -> None:
    folder = uuid.uuid4().hex
    with cluster("--data", folder, "--mode", mode) as nodes:
        send(nodes["n1"], "SET", "cart", "milk")
        assert all(send(node, "GET", "cart") == b"milk" for node in nodes.values())
        before = node_cpu_seconds(folder)
        time.sleep(IDLE_SECONDS)
        cores = (node_cpu_seconds(folder) - before) / IDLE_SECONDS
        print(f"Idle {mode} nodes use {cores:.2f} cores.")
        assert cores < IDLE_CORES_MAX


def test_faults_change_while_the_nodes_read_them() -> None:
    with cluster("--faults"):
        for _ in range(20):
            emulate(KVORUM, "fault", "slow", "n3", "1ms")
            emulate(KVORUM, "fault", "heal")
