"""Measures the processor time of each replay, and fails if one is over its target. It needs Linux or macOS, and a JDK.

    python3 practice/exercise-runner/benches/replay_time.py [KVORUM]

KVORUM is the command to measure. The default is the variable of that name, or else `kvorum` on the PATH.
"""

from __future__ import annotations

import os
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

import tomllib

TARGET_SECONDS = {"python": 2.0, "java": 4.0}
ROUNDS = 3
STORIES = Path(__file__).parent.parent / "stories.toml"
LESSONS = Path(__file__).resolve().parents[3] / "lessons"


def run(kvorum: str, folder: Path, *arguments: str) -> tuple[str, float]:
    """Returns the output of an exercise command, and the processor seconds that it and its children used."""
    command = [kvorum, "--db", str(folder / "record.sqlite"), "exercise", *arguments]
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode != 0:
        sys.exit(f"{' '.join(command)} failed:\n{done.stdout}{done.stderr}")
    return done.stdout, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def write_solution(kvorum: str, folder: Path, exercise: str, language: str) -> None:
    run(kvorum, folder, "start", exercise, "--lang", language)
    source = next(LESSONS.glob(f"*/exercises/{exercise}"))
    name = tomllib.loads((source / "exercise.toml").read_text())[language]
    solution, _ = run(kvorum, folder, "solution", exercise, "--lang", language, "--show-me")
    next(folder.rglob(name)).write_text(solution)
    # A replay repeats the checks only for code that hasn't passed them.
    run(kvorum, folder, "check", exercise, "--lang", language)


def find_kvorum(usage: str | None) -> str:
    """Returns the command to measure, or exits with `usage`."""
    if len(sys.argv) > 2:
        sys.exit(usage)
    kvorum = sys.argv[1] if len(sys.argv) == 2 else os.environ.get("KVORUM", "kvorum")
    return str(Path(kvorum).resolve()) if os.sep in kvorum else kvorum


def main() -> None:
    kvorum = find_kvorum(__doc__)
    exercises = [story["id"] for story in tomllib.loads(STORIES.read_text())["story"] if "part" in story]
    replays = {name: [name] for name in exercises} | {"store": ["store"]}
    is_over = False
    for language, target in TARGET_SECONDS.items():
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            for exercise in exercises:
                write_solution(kvorum, folder, exercise, language)
            for title, names in replays.items():
                rounds = [run(kvorum, folder, "replay", *names, "--lang", language)[1] for _ in range(ROUNDS)]
                seconds = statistics.median(rounds)
                is_over |= seconds > target
                print(f"{language:<8}{title:<16}{seconds:5.2f} s  (the target is {target:.0f} s)")
    sys.exit(is_over)


if __name__ == "__main__":
    main()
