"""Measures the processor time of each coding round's check, and fails if one is over its target.

    python3 practice/exercise-runner/benches/round_time.py [KVORUM]

It checks the reference solution, which runs every level, so no single level takes longer. It needs Linux or macOS, and
a JDK. KVORUM is the command to measure. The default is the variable of that name, or else `kvorum` on the PATH.
"""

from __future__ import annotations

import statistics
import sys
import tempfile
from pathlib import Path

from replay_time import ROUNDS, find_kvorum, run, write_solution

TARGET_SECONDS = 3.0
EXERCISES = ["transaction-round", "durable-round", "cache-round"]


def main() -> None:
    kvorum = find_kvorum(__doc__)
    is_over = False
    for language in ("python", "java"):
        with tempfile.TemporaryDirectory() as name:
            for exercise in EXERCISES:
                write_solution(kvorum, Path(name), exercise, language)
                checks = [run(kvorum, Path(name), "check", exercise, "--lang", language)[1] for _ in range(ROUNDS)]
                seconds = statistics.median(checks)
                is_over |= seconds > TARGET_SECONDS
                print(f"{language:<8}{exercise:<20}{seconds:5.2f} s  (the target is {TARGET_SECONDS:.0f} s)")
    sys.exit(is_over)


if __name__ == "__main__":
    main()
