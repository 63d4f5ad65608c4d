"""Runs the six pluggable exercises' solutions in clusters, with only the wheel or the JAR, outside the checkout."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

HERE = Path(__file__).resolve().parent
JAR = HERE.parents[1] / "bindings/java/target/kvorum.jar"
JAVA = ["java", "-XX:TieredStopAtLevel=1"]
# Each exercise's folder and Java class.
EXERCISES = {
    "2.1-ring": "Ring",
    "3.2-resolve-read": "ResolveRead",
    "5.1-bloom": "Bloom",
    "7.1-version-vector": "VersionVector",
    "8.1-hint-store": "HintStore",
    "8.2-merkle": "Merkle",
}
PARTS = ["placement", "resolver", "filter", "versions", "hints", "difference"]


def run(folder, *command, stdin=""):
    return subprocess.run(command, cwd=folder, input=stdin, capture_output=True, encoding="utf-8", check=False)


def output(folder, *command, stdin=""):
    done = run(folder, *command, stdin=stdin)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def solution_file(root, exercise, language):
    if language == "java":
        return root / "java/src/main/java" / f"{EXERCISES[exercise]}.java"
    return root / exercise / f"{exercise[4:].replace('-', '_')}.py"


@pytest.fixture(scope="module")
def folders(tmp_path_factory):
    """Returns two exercise folders, with the starters and with the solutions."""
    home = tmp_path_factory.mktemp("learner")
    shutil.copy(JAR, home)
    commands = {"python": [sys.executable, "-m", "kvorum"], "java": [*JAVA, "-jar", home / JAR.name]}
    solutions = {}
    for language, command in commands.items():
        for exercise in EXERCISES:
            arguments = [exercise[:3], "--lang", language, "--db", "progress.sqlite"]
            output(home, *command, "exercise", "start", *arguments)
            # The wheel's command starts faster than the JAR's.
            solutions[exercise, language] = output(
                home, *commands["python"], "exercise", "solution", *arguments, "--show-me"
            )
    starters, solved = home / "kvorum-exercises", home / "solved"
    shutil.copytree(starters, solved)
    for (exercise, language), text in solutions.items():
        solution_file(solved, exercise, language).write_text(text, encoding="utf-8")
    return starters, solved


def compile_java(folder, source):
    jar = folder.parents[1] / JAR.name
    options = ["-J-XX:TieredStopAtLevel=1", "-g", "-cp", jar, "-sourcepath", "../java/src/main/java", "-d", "target"]
    output(folder, "javac", *options, source)
    return [*JAVA, "-cp", f"{jar}{os.pathsep}target"]


@pytest.mark.parametrize("exercise", EXERCISES)
def test_a_program_fails_with_the_starter_and_prints_the_same_with_either_solution(folders, exercise):
    starter, solved = (root / exercise for root in folders)
    failed = run(starter, sys.executable, "in_cluster.py")
    assert "AssertionError" in failed.stderr or "PartFailed" in failed.stderr
    failed = run(starter, *compile_java(starter, "InCluster.java"), "InCluster")
    assert "AssertionError" in failed.stderr or "PartFailed" in failed.stderr

    python = output(solved, sys.executable, "in_cluster.py")
    java = output(solved, *compile_java(solved, "InCluster.java"), "InCluster")
    assert python.replace("[b'", "[").replace(" b'", " ").replace("'", "") == java


def test_all_six_survive_faults_together_and_each_broken_part_changes_the_run(folders):
    folder = folders[1] / "together"
    shutil.copytree(HERE / "together", folder)
    python = output(folder, sys.executable, "together.py", HERE / "together/faults.kv")
    java = output(folder, *compile_java(folder, "Together.java"), "Together", HERE / "together/faults.kv")
    assert python == java
    runs = dict(line.split(": ", 1) for line in python.splitlines())
    assert runs["none"].startswith("passed")
    assert list(runs) == ["none", *PARTS]
    assert [part for part in PARTS if runs[part] == runs["none"]] == []


def test_the_debugger_stops_in_a_method_that_the_cluster_calls(folders):
    folder = folders[1] / "2.1-ring"
    lines = (folder / "ring.py").read_text(encoding="utf-8").splitlines()
    line = 2 + next(at for at, text in enumerate(lines) if "def preference_list" in text)
    session = f"tbreak ring.py:{line}\ncontinue\np key, n\ncontinue\nquit\n"
    printed = output(folder, sys.executable, "-m", "pdb", "in_cluster.py", stdin=session)
    assert "preference_list()" in printed
    assert "n6 joined" in printed


def test_a_program_says_how_to_install_the_missing_package(folders):
    done = run(folders[1] / "8.2-merkle", sys.executable, "-S", "in_cluster.py")
    assert done.returncode == 1
    assert "pip install" in done.stderr
    assert "Traceback" not in done.stderr
