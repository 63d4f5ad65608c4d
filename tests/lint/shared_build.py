"""Checks that the command, the wheel, the JAR and the tests can share one build of each crate.

Cargo chooses a crate's features from the packages that are selected. If a test or a binding turns on one more feature
of a library, Cargo compiles that library again, together with every crate that depends on it.

This also checks that plain `cargo test` selects every crate.
"""

import subprocess
import sys


def list_builds(*selection: str) -> set[str]:
    """Returns each selected crate with its features."""
    command = ["cargo", "tree", "--quiet", "--locked", "--prefix=none", "--format={p} with [{f}]", *selection]
    return {line.removesuffix(" (*)") for line in subprocess.check_output(command, text=True).splitlines()}


def main() -> int:
    repeated = list_builds("--package=kvorum-cli", "--edges=no-dev") - list_builds("--workspace")
    for crate in sorted(repeated):
        print(f"error: the command uses {crate}, but a test or binding adds features; enable them in book/Cargo.toml")
    untested = list_builds("--depth=0", "--workspace", "--exclude=kvorum-python") - list_builds("--depth=0")
    for crate in sorted(untested):
        print(f"error: `cargo test` skips {crate}; add it to default-members in Cargo.toml")
    return 1 if repeated or untested else 0


if __name__ == "__main__":
    sys.exit(main())
