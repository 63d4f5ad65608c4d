"""Compares the processor time of two executables on idle clusters, and on the lost-write check of one busy key.

    python3 engine/benches/scaling.py OLD/kvorum target/release/kvorum

Each case is a script, and its time is the fastest of three runs, for which the executables take turns. The time
includes the script's setup, which also runs alone and is shown in parentheses.
"""

import argparse
import resource
import subprocess
import tempfile
from pathlib import Path

ROUNDS = 3
IDLE = "run 10s"
CHECK = "expect no-lost-writes"

# Each case has a title, its setup and the line to measure.
CASES = [
    ("idle, 32 Raft nodes", "cluster nodes=32 mode=raft", IDLE),
    ("idle, 128 Raft nodes", "cluster nodes=128 mode=raft", IDLE),
    ("the same, 128 partitions", "cluster nodes=128 mode=raft partitions=128", IDLE),
    ("idle, 128 nodes, primary", "cluster nodes=128 mode=primary", IDLE),
    ("check, 5,000 writes", "cluster conflict=lww\nload 5000 keys=1 mix=0%", CHECK),
    ("check, 20,000 writes", "cluster conflict=lww\nload 20000 keys=1 mix=0%", CHECK),
]


def seconds(executable: Path, script: str) -> float:
    """Runs a script, and returns its processor time."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "case.kv"
        path.write_text(script + "\n")
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        subprocess.run([executable, "run", path], check=True, stdout=subprocess.DEVNULL)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def fastest(executables: list[Path], script: str) -> list[float]:
    rounds = [[seconds(executable, script) for executable in executables] for _ in range(ROUNDS)]
    return [min(times) for times in zip(*rounds, strict=True)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", type=Path)
    parser.add_argument("new", type=Path)
    args = parser.parse_args()
    executables = [args.old.resolve(), args.new.resolve()]
    print(f"{'seconds (setup)':<28}{'old':>14}{'new':>14}{'new / old':>12}")
    for title, setup, line in CASES:
        totals, setups = fastest(executables, f"{setup}\n{line}"), fastest(executables, setup)
        cells = "".join(f"{total:.2f} ({alone:.2f})".rjust(14) for total, alone in zip(totals, setups, strict=True))
        print(f"{title:<28}{cells}{totals[1] / totals[0]:>12.2f}", flush=True)


if __name__ == "__main__":
    main()
