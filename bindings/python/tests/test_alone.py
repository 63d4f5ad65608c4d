"""The command where there is this package and nothing else: no other program on the path, an empty home and folder."""

import fcntl
import os
import pty
import re
import select
import shlex
import struct
import subprocess
import sys
import termios
import time
from contextlib import suppress
from pathlib import Path

import pytest

SECONDS_MAX = 60
SOLUTION = Path(__file__).parents[3] / "lessons/02-consistent-hashing/exercises/ring/python/solution.py"
STARTS = [str(Path(sys.executable).parent / "kvorum")], [sys.executable, "-m", "kvorum"]


@pytest.fixture
def alone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    for name in list(os.environ):
        if name not in ("LANG", "LC_ALL", "KVORUM_CACHE_DIR"):
            monkeypatch.delenv(name)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.chdir(tmp_path)
    return tmp_path


def said(command: list[str], code: int) -> str:
    run = subprocess.run(command, capture_output=True, text=True, timeout=SECONDS_MAX, check=False)
    assert run.returncode == code, run
    return run.stdout + run.stderr


class Terminal:
    """A terminal of 80 columns on which a command runs."""

    def __init__(self, command: list[str]) -> None:
        self.keys, side = pty.openpty()
        fcntl.ioctl(side, termios.TIOCSWINSZ, struct.pack("4H", 40, 80, 0, 0))
        self.process = subprocess.Popen(
            command, stdin=side, stdout=side, stderr=side, env=os.environ | {"TERM": "xterm", "NO_COLOR": "1"}
        )
        os.close(side)
        self.shown = ""

    def sees(self, text: str) -> None:
        end = time.monotonic() + SECONDS_MAX
        while text not in self.shown:
            assert time.monotonic() < end, f"no {text!r} in {self.shown!r}"
            if select.select([self.keys], [], [], 1)[0]:
                self.shown += os.read(self.keys, 4096).decode(errors="replace")
        self.shown = self.shown.partition(text)[2]

    def types(self, keys: str) -> None:
        os.write(self.keys, keys.encode())

    def ends(self) -> int:
        # On macOS, a process can't exit until its terminal output is read. Linux reports the end as an error.
        with suppress(OSError):
            while select.select([self.keys], [], [], SECONDS_MAX)[0] and os.read(self.keys, 4096):
                pass
        code = self.process.wait(timeout=SECONDS_MAX)
        os.close(self.keys)
        return code


def test_an_exercise_from_its_start_over_a_failing_save_and_a_hint_to_a_pass(alone: Path) -> None:
    command = STARTS[0]
    said([*command, "exercise", "start", "2.1"], 0)
    watch = Terminal([*command, "exercise", "watch"])
    watch.sees("preference_list returned the wrong result")
    watch.types("h")
    watch.sees("1. ")
    file = alone / "kvorum-exercises/2.1-ring/ring.py"
    file.write_text(SOLUTION.read_text())
    watch.sees("2.1 The hash ring: passed")
    watch.types("q")
    assert watch.ends() == 0
    assert "exercises: 1 passed, 1 attempted" in said([*command, "progress"], 0)


@pytest.mark.parametrize("command", STARTS, ids=["script", "module"])
def test_messages_name_commands_that_can_be_typed(alone: Path, command: list[str]) -> None:
    started = said([*command, "exercise", "start", "2.1"], 0)
    named = re.search(r"Then: (.*) exercise watch ", started)
    assert named, started
    assert shlex.split(named[1]) == command
    for words in (["exercise", "check"], ["exercise", "hint"], ["exercise", "list"], ["plan"], ["progress"], []):
        run = subprocess.run([*command, *words], capture_output=True, text=True, timeout=SECONDS_MAX, check=False)
        texts = (run.stdout + run.stderr).replace(named[1], "")
        assert not re.search(r"kvorum (exercise|quiz|learn|plan|progress|--help)", texts), texts


def test_the_python_of_the_package_checks(alone: Path) -> None:
    said([*STARTS[0], "exercise", "start", "2.1"], 0)
    file = alone / "kvorum-exercises/2.1-ring/ring.py"
    file.write_text("import sys\nraise ValueError(sys.prefix)\n")
    assert f"ValueError: {sys.prefix}\n" in said([*STARTS[0], "exercise", "check"], 1)
