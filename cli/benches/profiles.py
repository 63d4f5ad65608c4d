"""Times a learner's commands in the `release` and `dist` profiles, and fails if one is slow only in `release`.

    python3 cli/benches/profiles.py target/release/kvorum target/dist/kvorum

A command is slow if it takes over a second of processor time, and twice as long as with `dist`. Optimize the crate in
which it spends that time, in Cargo.toml.
"""

import argparse
import os
import resource
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

LESSONS = Path(__file__).resolve().parents[2] / "lessons"
SECONDS_MAX = 1
RATIO_MAX = 2

# Each group runs in a new folder, with an empty cache. `copy` is the only step that isn't a command of Kvorum.
GROUPS = {
    "book": ["book build --out site", "book build --out again", "read bloom", "cheatsheet lsm"],
    "study": ["", "quiz --count 3", "quiz --exam", "plan --interview 'in 4 weeks'", "progress", "progress export"],
    "challenge": [
        "challenge start",
        "challenge answer 'write-ahead log'",
        "challenge check",
        *(f"challenge {step} {name}" for name in ["long-outage", "retry-storm"] for step in ["start", "check"]),
        "challenge puzzle stale",
    ],
    "exercise": [
        "exercise start 2.1",
        "copy 02-consistent-hashing/exercises/ring/python/solution.py kvorum-exercises/2.1-ring/ring.py",
        "exercise check 2.1",
        "exercise start 3.5",
        "copy 03-*/*/raft-replication/python/solution.py kvorum-exercises/3.5-raft-replication/raft_replication.py",
        "exercise check 3.5",
        "hunt start 1",
        "hunt check 1",
    ],
    "project": [
        "project start",
        "copy ../practice/project/languages/python/reference/*.py kvorum-project",
        "project check 3",
    ],
    "design": [
        "design --example url-shortener",
        "design --example key-value-store",
        "design --example dynamo-ring",
        "design --example leader-per-partition",
        "design --example orders --review",
        "estimate --users 200m --item 2KB --writes 20%",
    ],
    "interview": [
        "interview --assistant start --scenario kv",
        "copy gallery/key-value-store.toml interviews/kv-1/design.toml",
        "interview --assistant questions",
        "interview --assistant run",
        "interview --partner --scenario kv",
    ],
    "simulator": [
        "tour",
        "ring --compare --nodes 50",
        "plan-topology --placement modulo --leave n2",
        "torture --seeds 30",
        "torture --server --seeds 10",
    ],
}


def measure(executable: Path, lines: list[str]) -> dict[str, float]:
    """Returns the processor seconds of each command, including its child processes."""
    seconds = {}
    with tempfile.TemporaryDirectory() as folder:
        env = os.environ | {"KVORUM_DB": "record.sqlite", "KVORUM_CACHE_DIR": f"{folder}/cache"}
        for line in lines:
            words = shlex.split(line)
            if words[:1] == ["copy"]:
                for file in LESSONS.glob(words[1]):
                    shutil.copy(file, Path(folder, words[2]))
                continue
            before = resource.getrusage(resource.RUSAGE_CHILDREN)
            done = subprocess.run(
                [executable, *words], cwd=folder, env=env, input=b"", capture_output=True, check=False
            )
            after = resource.getrusage(resource.RUSAGE_CHILDREN)
            # A design that misses a goal exits with 1.
            if done.returncode not in (0, 1):
                sys.exit(f"`kvorum {line}` failed: {done.stderr.decode()}")
            seconds[line] = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return seconds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("release", type=Path)
    parser.add_argument("dist", type=Path)
    parser.add_argument("--only", nargs="+", choices=GROUPS, default=list(GROUPS), help="time only these groups")
    options = parser.parse_args()
    any_is_slow = False
    print("release    dist  command")
    for group in options.only:
        release, dist = (measure(it.resolve(), GROUPS[group]) for it in (options.release, options.dist))
        for line, seconds in release.items():
            is_slow = seconds > max(SECONDS_MAX, RATIO_MAX * dist[line])
            any_is_slow |= is_slow
            print(f"{seconds:7.2f} {dist[line]:7.2f}  kvorum {line}{'  SLOW' if is_slow else ''}", flush=True)
    return int(any_is_slow)


if __name__ == "__main__":
    sys.exit(main())
