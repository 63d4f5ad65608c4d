"""Runs the six pluggable exercises' solutions in clusters, with only the wheel or the JAR, outside the checkout."""

import os
import re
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
CENTRAL_METHODS = ["preference_list", "resolve_read", "may_contain", "compare", "replay", "diff"]
PARTS = ["placement", "resolver", "filter", "versions", "hints", "difference"]


def run(folder, *command, stdin=""):
    return subprocess.run(command, cwd=folder, input=stdin, capture_output=True, encoding="utf-8", check=False)


def output(folder, *command, stdin=""):
    done = run(folder, *command, stdin=stdin)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def without_quotes(printed):
    """Rewrites Python's lists of strings and bytes as Java prints them."""
    return printed.replace("[b'", "[").replace(" b'", " ").replace("'", "")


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
    # The exercise folder has its own copy of the JAR.
    (home / JAR.name).unlink()
    for (exercise, language), text in solutions.items():
        solution_file(solved, exercise, language).write_text(text, encoding="utf-8")
    return starters, solved


def compile_java(folder, source):
    jar = folder.parent / ".kvorum" / JAR.name
    options = ["-J-XX:TieredStopAtLevel=1", "-g", "-cp", jar, "-sourcepath", "../java/src/main/java", "-d", "target"]
    output(folder, "javac", *options, source)
    return [*JAVA, "-cp", f"{jar}{os.pathsep}target"]


@pytest.mark.parametrize("exercise", EXERCISES)
def test_a_program_fails_with_the_starter_and_prints_the_same_with_either_solution(folders, exercise):
    starter, solved = (root / exercise for root in folders)
    failed = run(starter, sys.executable, "in_cluster.py")
    assert "AssertionError" in failed.stderr or "PartFailed" in failed.stderr
    program = f"{EXERCISES[exercise]}InCluster"
    source = f"../java/src/test/java/{program}.java"
    failed = run(starter, *compile_java(starter, source), program)
    assert "AssertionError" in failed.stderr or "PartFailed" in failed.stderr

    python = output(solved, sys.executable, "in_cluster.py")
    java = output(solved, *compile_java(solved, source), program)
    assert without_quotes(python) == java


def readme_commands():
    return (HERE.parents[1] / "bindings/README.md").read_text(encoding="utf-8").split("```sh\n")[1].split("```")[0]


def test_the_readmes_commands_run_a_program_that_calls_all_six_parts(folders, tmp_path):
    root = tmp_path / "kvorum-exercises"
    shutil.copytree(folders[1], root)
    for exercise, method in zip(EXERCISES, CENTRAL_METHODS, strict=True):
        camel = re.sub("_(.)", lambda it: it[1].upper(), method)
        for language, head, line in [
            ("python", rf"( *)def {method}\(.*:\n", rf'\1    print("called {method}")'),
            ("java", rf"(public|static) .* {camel}\(.*\{{\n", f'System.out.println("called {method}");'),
        ]:
            file = solution_file(root, exercise, language)
            file.write_text(re.sub(head, rf"\g<0>{line}\n", file.read_text(encoding="utf-8")), encoding="utf-8")

    python = without_quotes(output(root, sys.executable, "in_cluster.py"))
    java = output(root / "java", "sh", "-ec", readme_commands())
    assert python == java
    calls = {line for line in java.splitlines() if line.startswith("called ")}
    assert calls == {f"called {method}" for method in CENTRAL_METHODS}
    results = [line.rsplit(" [")[-1] for line in java.splitlines() if line not in calls]
    assert results[1:] == ["milk]", "eggs, tea]", "eggs, tea]", "rice]", "jam]"]


def test_maven_compiles_the_programs_with_the_jar_and_skips_them_without_it(folders, tmp_path):
    root = tmp_path / "kvorum-exercises"
    shutil.copytree(folders[1], root)
    classes = root / "java/target/test-classes"
    assert "WARNING" not in output(root / "java", "mvn", "-B", "-ntp", "test-compile")
    assert len(list(classes.glob("*InCluster.class"))) == 7
    shutil.rmtree(root / ".kvorum")
    shutil.rmtree(classes)
    output(root / "java", "mvn", "-B", "-q", "test-compile")
    assert (classes / "RingTest.class").exists()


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
