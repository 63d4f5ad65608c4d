"""The lessons' files, type-checked by mypy and compiled by javac without a warning, each in one run.

A learner gets one file at a time, so many have the same name, and the two tools take none of them twice. Therefore
each goes into a package of its own; what the tools say names the file as it is here. A starter that is derived from
a marked solution is checked too, and is reported as the starter file next to that solution.
"""

import re
import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PACKAGE = re.compile(r"^package [\w.]+;", re.MULTILINE)
PUBLIC = re.compile(r"^public (?:final )?(?:class|record|interface) (\w+)", re.MULTILINE)
# The parts of a marked solution that its starter doesn't have. See lessons/README.md.
SOLUTION_ONLY = re.compile(r"^ *(#|//) begin solution\n(?s:.*?) end solution\n|(#|//) starter: ?", re.MULTILINE)


def files(pattern: str) -> list[Path]:
    """What git knows of the lessons by a pattern."""
    # The project's programs and the classifier's scripts have several files each, and are checked as folders.
    folders = [":(exclude)practice/project/languages", ":(exclude)practice/interviewer/classifier"]
    command = ["git", "ls-files", *(f":(glob){it}/**/{pattern}" for it in ("lessons", "practice")), *folders]
    listed = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout
    return [Path(line) for line in listed.splitlines()]


def sources(pattern: str) -> dict[Path, str]:
    """Returns the text of each file that matches the pattern, and of each starter that is derived from one."""
    texts = {file: (ROOT / file).read_text(encoding="utf-8") for file in files(pattern)}
    # Shared adapter code precedes the adapters that use it, in the same file.
    for base in [file for file in texts if file.name == "AdapterBase.java"]:
        shared = texts.pop(base)
        texts |= {file: shared + text for file, text in texts.items() if "AdapterBase" in text}
    solutions = {file: text for file, text in texts.items() if file.stem == "solution"}
    return {file.with_stem("starter"): SOLUTION_ONLY.sub("", text) for file, text in solutions.items()} | texts


def package_of(file: Path) -> str:
    return "own_" + re.sub(r"\W", "_", str(file.with_suffix("")))


def run(command: list[str], copies: dict[Path, Path]) -> bool:
    """Runs a tool over all copies, and prints what it says by the names of the originals."""
    done = subprocess.run([*command, *map(str, copies)], cwd=ROOT, capture_output=True, text=True, check=False)
    said = done.stdout + done.stderr
    for copy, file in copies.items():
        said = said.replace(str(copy), str(file))
    print(said, end="")
    return done.returncode == 0


def check_python(folder: Path) -> bool:
    copies = {}
    # In a learner's folder, these two files are one package.
    together = {"kvorum_testing.py": "kvorum_testing/__init__.py", "harness.py": "kvorum_testing/harness.py"}
    (folder / "kvorum_testing").mkdir()
    for file, text in sources("*.py").items():
        # An adapter runs within the learner's file. The benchmarks import each other, so they are checked in place.
        if file.name != "adapter.py" and file.parent.name != "benches":
            copy = folder / together.get(file.name, f"{package_of(file)}.py")
            copy.write_text(text, encoding="utf-8")
            copies[copy] = file
        # This program imports the solution under the name that it has in a learner's folder.
        if file.name == "in_cluster.py":
            card = tomllib.loads((ROOT / file.parents[1] / "exercise.toml").read_text(encoding="utf-8"))
            solution = file.with_name("solution.py")
            shutil.copy(ROOT / solution, folder / card["python"])
            copies[folder / card["python"]] = solution
    return run([sys.executable, "-m", "mypy", "--strict"], copies)


def check_java(folder: Path) -> bool:
    copies = {}
    for file, source in sources("*.java").items():
        # These are compiled with the learner's file.
        uses_solution = file.name in ("Adapter.java", "InCluster.java")
        package = package_of(file.with_name("solution.java") if uses_solution else file)
        # In a learner's folder, these two files are one package.
        if file.name in ("Solution.java", "Harness.java"):
            package = "kvorum"
        text = PACKAGE.sub("", source)
        public = PUBLIC.search(text)
        copy = folder / package / f"{public[1] if public else file.stem}.java"
        copy.parent.mkdir(exist_ok=True)
        # In the first line, so that all lines keep their numbers.
        copy.write_text(f"package {package}; {text}", encoding="utf-8")
        copies[copy] = file
    command = ["javac", "--release", "17", "-proc:none", "-Xlint:all", "-Werror", "-d", str(folder / "classes")]
    library = (ROOT / "bindings/java/src/main/java/dev").rglob("*.java")
    kvorum = [str(file) for file in library if file.parent.name != "junit"]  # No lesson has JUnit.
    return run([*command, *kvorum], copies)


def main() -> int:
    with tempfile.TemporaryDirectory() as folder:
        checks = [check_python(Path(folder)), check_java(Path(folder))]
    return 0 if all(checks) else 1


if __name__ == "__main__":
    sys.exit(main())
