"""Tests the subcommands of `kvorum project` on the Python starter."""

import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

import pytest
from workspaces import KVORUM

REFERENCE = Path(__file__).resolve().parents[2] / "practice/project/languages/python/reference"


@pytest.fixture(autouse=True)
def in_new_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("KVORUM_DB", str(tmp_path / "progress"))


def run(code: int, *arguments: str) -> str:
    done = subprocess.run([KVORUM, "project", *arguments], capture_output=True, text=True, check=False)
    assert done.returncode == code, done.stdout + done.stderr
    return " ".join((done.stdout if code < 2 else done.stderr).split())


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def is_running(pid: str) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().split()[2] != "Z"
    except OSError:
        return False


def test_a_failure_replays_and_a_pass_leads_to_the_next_stage() -> None:
    run(0, "start")
    assert "Broken rule: Store semantics" in run(1, "check")
    steps = json.loads(run(0, "replay", "n1", "--json"))["steps"]
    assert [step["event"]["body"]["type"] for step in steps] == ["init", "put"]
    assert '"code":10' in run(0, "replay", "kvorum-project/.kvorum/n1.jsonl", "--attach")
    shutil.copytree(REFERENCE, "kvorum-project", dirs_exist_ok=True)
    assert "Fsyncs per put 1.0 1.0" in run(0, "check", "--command", "python3 'kvorum-project/node.py'")
    assert "Stage 2" in run(0, "show")


def test_earlier_stages_are_checked_again() -> None:
    run(0, "start")
    assert json.loads(run(1, "check", "3", "--json"))["failure"]["stage"] == 1
    assert json.loads(run(1, "check", "3", "--only", "--json"))["failure"]["rule"] == "State reports"


def test_hints_are_revealed_one_at_a_time() -> None:
    assert "CRC-32" not in run(0, "show", "2") + run(0, "hint", "2")
    assert "CRC-32" in run(0, "hint", "2")
    assert run(0, "hint", "2") == run(0, "hint", "2")


def test_bad_input_says_what_to_do() -> None:
    assert "project start" in run(2, "check")
    assert "1 to 8" in run(2, "check", "9")
    assert "matching quotes" in run(2, "check", "--command", "'a")
    assert "installed" in run(3, "check", "--command", "./missing")
    assert "last failed check" in run(2, "replay", "n1")
    Path("node.py").write_text("mine")
    assert "already exists" in run(2, "start", "--dir", ".")
    assert Path("node.py").read_text() == "mine"
    assert "line 1 isn't an event" in run(2, "replay", "node.py")


@pytest.mark.parametrize("ending", [None, signal.SIGTERM, signal.SIGKILL])
def test_no_process_is_left_behind(ending: signal.Signals | None) -> None:
    Path("node.sh").write_text(f"read event; sleep 100 & echo $$ $! > new; mv new pids; {'wait' if ending else 'exit'}")
    command = [str(KVORUM), "project", "check", "--command", "sh node.sh"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as kvorum:
        wait_until(Path("pids").exists)
        pids = Path("pids").read_text().split()
        if ending:
            assert all(map(is_running, pids))
            os.kill(kvorum.pid, ending)
    wait_until(lambda: not any(map(is_running, pids)))


def test_a_relative_temporary_folder_is_found_from_the_project_folder(monkeypatch: pytest.MonkeyPatch) -> None:
    run(0, "start")
    Path("scratch").mkdir()
    monkeypatch.setenv("TMPDIR", "scratch")
    manifest = Path("kvorum-project/kvorum-project.toml")
    lines = [line for line in manifest.read_text().splitlines() if not line.startswith("build =")]
    manifest.write_text("\n".join(["""build = [["sh", "-c", 'touch "$TMPDIR/built"']]""", *lines]))
    run(1, "check")
    assert Path("scratch/built").exists()
