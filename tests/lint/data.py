"""Checks the syntax of every TOML file, so that a mistake in the course's data fails before anything is compiled."""

import subprocess
import sys
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def main() -> int:
    failures = 0
    for name in subprocess.check_output(["git", "ls-files", "*.toml"], cwd=ROOT, text=True).splitlines():
        try:
            tomllib.loads((ROOT / name).read_text(encoding="utf-8"))
        except ValueError as error:
            print(f"error: {name}: {error}")
            failures += 1
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
