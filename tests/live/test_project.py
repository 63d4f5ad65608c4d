"""`kvorum project serve` runs the project's Python reference as a live cluster, which redis-cli and faults work on."""

import json
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest
from servers import KVORUM, PATIENCE_SECONDS, ROOT, Wire, eventually, kvorum, running

# A node that logs each request, and replies that a put's outcome is unknown. A get crashes it.
UNSURE_NODE = """
import json, sys
for line in sys.stdin:
    event = json.loads(line)
    body = event["body"]
    def emit(dest, **fields):
        print(json.dumps({"src": event["dest"], "dest": dest, "body": fields}), flush=True)
    assert body["type"] != "get", "gets are broken"
    if body["type"] == "put":
        emit("kvorum", type="log", text=f"put {event['src']} {body['seq']}")
        reply = {"type": "error", "code": 13} if body["msg_id"] < 3 else {"type": "put_ok", "version": 1}
        emit(event["src"], in_reply_to=body["msg_id"], **reply)
    emit("kvorum", type="done")
"""


@dataclass
class Store:
    folder: Path
    ports: dict[str, int]

    def once(self, node: str, line: str) -> str:
        command = ["redis-cli", "-h", "127.0.0.1", "-p", str(self.ports[node]), *line.split()]
        return subprocess.check_output(command, text=True, timeout=PATIENCE_SECONDS).strip()

    def cli(self, node: str, line: str) -> str:
        """Repeats a command that times out, which can happen on a busy machine."""
        replies = (self.once(node, line) for _ in range(10))
        return next(reply for reply in replies if not reply.startswith(("CLUSTERDOWN", "AMBIGUOUS")))

    def fault(self, words: str) -> str:
        ran = kvorum(self.folder, f"fault {words}")
        assert ran.returncode == 0, ran.stderr
        return ran.stdout.strip()


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("KVORUM_DB", str(tmp_path / "progress.sqlite"))
    assert kvorum(tmp_path, "project start --language python --dir store").returncode == 0
    shutil.copytree(ROOT / "practice/project/languages/python/reference", tmp_path / "store", dirs_exist_ok=True)
    return tmp_path / "store"


@contextmanager
def serving(folder: Path, *arguments: str) -> Iterator[Store]:
    with running([KVORUM, "project", "serve", "--port", "0", "--json", *arguments], folder, "serve.out") as process:
        output = folder / "serve.out"
        eventually(lambda: "}\n" in output.read_text() or process.poll() is not None)
        assert process.poll() is None, output.read_text()
        ready = json.loads(output.read_text().splitlines()[0])
        ports = [int(address.split(":")[1]) for address in ready["addresses"]]
        yield Store(folder, dict(zip(ready["nodes"], ports, strict=True)))
    eventually(lambda: not any(cwd.resolve() == folder for cwd in Path("/proc").glob("[0-9]*/cwd") if is_visible(cwd)))


def is_visible(link: Path) -> bool:
    try:
        return link.exists()
    except PermissionError:
        return False


def test_an_acknowledged_write_survives_its_leader_and_a_full_restart(project: Path) -> None:
    with serving(project, "5") as store:
        assert store.cli("n1", "set cart milk") == "OK"
        leader = store.fault("which leader(cart)")
        store.fault(f"kill {leader}")
        with pytest.raises(ConnectionRefusedError):
            Wire("127.0.0.1", store.ports[leader])
        one, other = sorted(store.ports.keys() - {leader})
        assert [store.cli(node, "get cart") for node in (one, other)] == ["milk", "milk"]

        store.fault(f"restart {leader}")
        store.fault(f"isolate {one}")
        assert store.cli(leader, "set cart eggs") == "OK"
        assert store.once(one, "get cart").startswith("CLUSTERDOWN")
        store.fault("heal")
        assert store.cli(one, "get cart") == "eggs"
    with serving(project, "6") as store:
        assert store.cli("n3", "get cart") == "eggs"


def test_one_node_answers_each_command_and_rejects_what_it_lacks(project: Path) -> None:
    with serving(project) as store, closing(Wire("127.0.0.1", store.ports["n1"])) as wire:
        assert list(store.ports) == ["n1"]
        assert store.cli("n1", "exists k") == "0"
        lines = ["get k", "set k a nx", "set k b NX", "set k b ifeq x", "SET k b IFEQ a", "get k", "del k", "del k"]
        assert wire.pipeline([line.split() for line in lines]) == ["_$", "+OK", "_$", "_$", "+OK", "$b", ":1", ":0"]
        assert wire.figure("fsyncs") >= 3
        assert "your store supports" in wire("set k v ex 10")
        assert "UTF-8" in wire("set k", "\xff")
        assert "at most" in wire("set k", "v" * 70_000)
        assert "serve 8" in wire("kvorum move 0 g1")
        for line in ["fault clock n1 +30s", "fault dropreply n1", "top", "node add", "backup b", "serve --port 0"]:
            ran = kvorum(project, line)
            assert (ran.returncode, "your own nodes" in ran.stderr) == (2, True), line
    assert "holds the files of 1 node" in kvorum(project, "project serve 4 --port 0").stderr
    assert "needs stage 7" in kvorum(project, "project serve 4 --groups 2 --port 0").stderr


def test_a_moved_shard_is_served_without_its_old_group(project: Path) -> None:
    with serving(project, "8") as store:
        assert store.cli("n1", "kvorum shard a").split() == ["3", "g2"]
        assert store.cli("n1", "set a milk") == "OK"
        assert store.fault("which leader(a)") in ("n4", "n5", "n6")
        assert store.cli("n2", "kvorum move 3 g1") == "OK"
        store.fault("kill n4 n5 n6")
        assert store.cli("n3", "get a") == "milk"
        assert store.fault("which leader(a)") in ("n1", "n2", "n3")


@pytest.mark.parametrize(("stage", "reply", "attempts"), [("4", "AMBIGUOUS", 1), ("5", "OK", 3)])
def test_a_write_is_repeated_only_once_the_store_deduplicates(
    project: Path, stage: str, reply: str, attempts: int
) -> None:
    (project / "unsure.py").write_text(UNSURE_NODE)
    with serving(project, stage, "--nodes", "1", "--command", "python3 unsure.py") as store:
        assert store.once("n1", "set k v").startswith(reply)
        log = (project / "kvorum-data/n1.log").read_text()
        keys = [line.split(" put ")[1] for line in log.splitlines() if " put " in line]
        assert keys == [keys[0]] * attempts


def test_a_program_that_crashes_is_reported_and_restarted(project: Path) -> None:
    (project / "unsure.py").write_text(UNSURE_NODE)
    with serving(project, "1", "--command", "python3 unsure.py") as store:
        subprocess.run(["redis-cli", "-p", str(store.ports["n1"]), "get", "k"], check=False, timeout=PATIENCE_SECONDS)
        eventually(lambda: "n1 is back" in (project / "serve.out").read_text())
        assert "n1 stopped: While handling `get`" in (project / "serve.out").read_text()
        assert "gets are broken" in (project / "kvorum-data/n1.log").read_text()
