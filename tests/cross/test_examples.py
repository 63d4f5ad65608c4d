"""Tests that each lesson's example prints the same in Rust, Python and Java, and that the command's traces match.

The wheel's and the JAR's own tests compare their traces with the same table of hashes.
"""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
KVORUM = Path(os.environ["KVORUM"])
JAR = ROOT / "bindings/java/target/kvorum.jar"
CONFORMANCE = ROOT / "tests/conformance"
EXAMPLES = sorted({path.with_suffix("") for kind in ("py", "rs") for path in ROOT.glob(f"lessons/[0-9]*/*.{kind}")})
SHORT_JVM = "-XX:TieredStopAtLevel=1"


def output(*command):
    return subprocess.check_output(command, encoding="utf-8")


@pytest.fixture(scope="module")
def class_path(tmp_path_factory):
    classes = tmp_path_factory.mktemp("classes")
    output("javac", f"-J{SHORT_JVM}", "-encoding", "UTF-8", "-cp", JAR, "-d", classes, *ROOT.glob("lessons/*/*.java"))
    return f"{classes}{os.pathsep}{JAR}"


@pytest.mark.parametrize("row", (CONFORMANCE / "trace-hashes.tsv").read_text().splitlines()[1:])
def test_the_command_reproduces_the_trace(row):
    file, seed, expected = row.split("\t")
    assert json.loads(output(KVORUM, "run", CONFORMANCE / file, "--seed", seed, "--json"))["trace_hash"] == expected


@pytest.mark.parametrize("example", EXAMPLES, ids=lambda path: f"{path.parent.name}/{path.name}")
def test_an_example_prints_the_same_as_its_twins_or_its_lesson(example, class_path):
    lesson = example.parent
    printed = output(KVORUM.parent / f"examples/lesson_{lesson.name[:2]}_{example.name}")
    assert printed.strip()
    if example.with_suffix(".py").exists():
        [java] = lesson.glob("*.java")
        assert output(sys.executable, example.with_suffix(".py")) == printed
        assert output("java", SHORT_JVM, "-cp", class_path, java.stem) == printed
    else:
        text = (lesson / "lesson.md").read_text(encoding="utf-8")
        assert [line for line in printed.splitlines() if line not in text] == []
