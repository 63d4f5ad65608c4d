"""Times a sweep of 100 designs in Rust, Python and Java, and fails if a package needs over 1.2 times Rust's CPU time.

Each sweep is a new process, so its time includes starting the runtime. The three run at the same time, because a
shared machine's speed drifts by more than they differ. bindings/REFERENCE.md has the commands.
"""

import argparse
import os
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

RATIO_MAX = 1.2
JAVA_SOURCE = Path(__file__).resolve().parents[1] / "java/benches/Sweep.java"
PYTHON_SWEEP = """
from kvorum.design import Design

example = Design.example("cache-aside")
p99_sum = 0.0
for nodes in range(3, 31, 3):
    for rate in range(10_000, 100_001, 10_000):
        p99_sum += example.with_box("db", nodes=nodes).with_workload(rate=rate).run_load().overall.p99_ms or 0
print(p99_sum)
"""


def measure(command: list[str]) -> tuple[float, float, float]:
    """Returns a sweep's wall time and CPU time in seconds, and the sum of its p99 latencies."""
    start = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        _, _, usage = os.wait4(process.pid, 0)
        return time.monotonic() - start, usage.ru_utime + usage.ru_stime, float(process.communicate()[0])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("native", help="the executable of the load model's `sweep` benchmark")
    parser.add_argument("jar", help="kvorum.jar")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as classes, ThreadPoolExecutor() as threads:
        subprocess.run(["javac", "-cp", options.jar, "-d", classes, JAVA_SOURCE], check=True)
        commands = {
            "Rust": [options.native],
            "Python": [sys.executable, "-c", PYTHON_SWEEP],
            "Java": ["java", "-cp", f"{classes}{os.pathsep}{options.jar}", "Sweep"],
        }
        results = dict(zip(commands, threads.map(measure, commands.values())))
    native_wall, native_cpu, expected = results["Rust"]
    for name, (wall, cpu, p99_sum) in results.items():
        print(f"{name:7} wall {wall:5.1f} s ({wall / native_wall:.2f}x)  CPU {cpu:5.1f} s ({cpu / native_cpu:.2f}x)")
        if p99_sum != expected:
            sys.exit(f"error: the latencies add up to {p99_sum} in {name}, but to {expected} in Rust")
    return 1 if any(cpu > RATIO_MAX * native_cpu for _, cpu, _ in results.values()) else 0


if __name__ == "__main__":
    sys.exit(main())
