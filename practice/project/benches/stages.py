"""Times `kvorum project check` on each stage of the Python reference, and fails if one takes over 30 seconds.

Usage: python3 practice/project/benches/stages.py target/release/kvorum
"""

import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

REFERENCE = Path(__file__).resolve().parent.parent / "languages/python/reference"
SECONDS_MAX = 30


def main(kvorum: str) -> int:
    with tempfile.TemporaryDirectory() as folder:

        def run(*arguments: str) -> float:
            command = [kvorum, "--db", os.path.join(folder, "progress"), "project", *arguments, "--dir", folder]
            start = time.monotonic()
            subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
            return time.monotonic() - start

        run("start")
        shutil.copytree(REFERENCE, folder, dirs_exist_ok=True)
        seconds = []
        for stage in range(1, 9):
            seconds.append(run("check", str(stage)))
            print(f"stage {stage}: {seconds[-1]:.1f} s", flush=True)
    return int(max(seconds) > SECONDS_MAX)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
