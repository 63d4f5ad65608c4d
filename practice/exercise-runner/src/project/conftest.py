"""Fixtures shared by the tests of all exercises."""

import shutil
import subprocess
import sys
from collections.abc import Callable
from importlib.util import find_spec
from pathlib import Path

import pytest

MISSING = "the full check needs Kvorum; install its Python package, or put the `kvorum` command on your PATH"
# `java -jar kvorum.jar` saves the path of the JAR in this file.
JAR_PATH = Path(__file__).parent / ".kvorum" / "jar-path"


@pytest.fixture
def check() -> Callable[[str], None]:
    """`check("2.1")` runs `kvorum exercise check 2.1`. If the check fails, the test fails with its output."""

    def run(number: str) -> None:
        kvorum = shutil.which("kvorum")
        if find_spec("kvorum"):
            command = [sys.executable, "-m", "kvorum"]
        elif kvorum:
            command = [kvorum]
        elif JAR_PATH.is_file() and shutil.which("java"):
            command = ["java", "-jar", JAR_PATH.read_text(encoding="utf-8")]
        else:
            pytest.fail(MISSING, pytrace=False)
        command += ["exercise", "check", number, "--lang", "python"]
        done = subprocess.run(command, cwd=Path(__file__).parent, capture_output=True, encoding="utf-8", check=False)
        if done.returncode != 0:
            pytest.fail(done.stdout + done.stderr, pytrace=False)

    return run
