"""Compares the CPU time of `java -jar kvorum.jar quiz --help` in two JARs, and fails if the second needs over a third.

The baseline is a JAR that unpacks its native files at each start, such as that of 0.5.0.
"""

import argparse
import os
import resource
import statistics
import subprocess
import sys
import tempfile

RATIO_MAX = 1 / 3
ROUNDS = 5


def measure(jar: str, cache: str) -> float:
    """Returns the CPU time of one start, in seconds."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    environment = os.environ | {"KVORUM_CACHE_DIR": cache}
    subprocess.run(["java", "-jar", jar, "quiz", "--help"], env=environment, stdout=subprocess.DEVNULL, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("baseline", help="the JAR to compare with")
    parser.add_argument("jar", help="kvorum.jar")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as cache:
        first = measure(options.jar, cache)
        # The JARs take turns, because a shared machine's speed drifts.
        rounds = [(measure(options.baseline, cache), measure(options.jar, cache)) for _ in range(ROUNDS)]
    baseline, later = (statistics.median(times) for times in zip(*rounds, strict=True))
    print(f"baseline     {baseline:.2f} s")
    print(f"first start  {first:.2f} s")
    print(f"later start  {later:.2f} s, which is {later / baseline:.2f} of the baseline (at most {RATIO_MAX:.2f})")
    return int(later / baseline > RATIO_MAX)


if __name__ == "__main__":
    sys.exit(main())
