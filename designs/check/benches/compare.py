"""Compares two `kvorum` executables on `kvorum design FILE --requirements`.

    python3 designs/check/benches/compare.py OLD NEW [FILE...]

It prints each design's processor time, peak memory and number of runs, and fails if NEW is 25% slower on any.
The default design is `cart.toml`. `designs/README.md` says how to get 200 others.
"""

import json
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

SLOWDOWN_MAX = 1.25


@dataclass
class Measurement:
    seconds: float
    megabytes: float
    runs: int

    def __str__(self) -> str:
        return f"{self.seconds:5.1f} s {self.megabytes:4.0f} MB {self.runs:5} runs"


def measure(executable: str, design: Path) -> Measurement:
    command = [executable, "design", str(design), "--requirements", "--json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        assert process.stdout
        report = json.load(process.stdout)
        _, _, usage = os.wait4(process.pid, 0)
    store = report.get("store", {})
    results = report["requirements"] + store.get("requirements", []) + store.get("trade_offs", [])
    # Linux reports the peak in kilobytes.
    return Measurement(usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1000, sum(it["runs"] for it in results))


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    old, new, *files = sys.argv[1:]
    slower = 0
    for design in [Path(it) for it in files] or [Path(__file__).with_name("cart.toml")]:
        before, after = measure(old, design), measure(new, design)
        ratio = after.seconds / before.seconds
        slower += ratio > SLOWDOWN_MAX
        print(f"{design.name:12} old {before}   new {after}   {ratio:.2f} times", flush=True)
    return 1 if slower else 0


if __name__ == "__main__":
    sys.exit(main())
