"""Prints everything that the user docs promise to programs, one item per line.

KVORUM=target/release/kvorum python3 tests/surface/surface.py >tests/surface/recorded.txt
"""

from __future__ import annotations

import os
import re
import subprocess
import tomllib
from collections.abc import Iterable, Iterator
from pathlib import Path

import command_lines
import java_lines
import python_lines

ROOT = Path(__file__).resolve().parents[2]
RECORDED = Path(__file__).with_name("recorded.txt")
USER_DOCS = ["README.md", "book/text/*.md", "bindings/*.md", "bindings/*/README.md"]
VARIABLE = r"KVORUM_[A-Z_]*[A-Z]"


def find_kvorum() -> Path:
    """Returns the executable to list."""
    return Path(os.environ.get("KVORUM", ROOT / "target/release/kvorum")).resolve()


def list_variables(root: Path, help_pages: Iterable[str]) -> Iterator[str]:
    """Yields the environment variables that are both documented and named in the product's code."""
    pages = [file.read_text(encoding="utf-8") for pattern in USER_DOCS for file in root.glob(pattern)]
    search = ["git", "grep", "-ohE", VARIABLE, "--", "*.rs", "*.py", "*.java", "*pom.xml", ":!*tests/*"]
    used = set(subprocess.check_output(search, cwd=root, text=True).split())
    yield from (f"variable {it}" for it in re.findall(VARIABLE, "\n".join([*pages, *help_pages])) if it in used)


def list_settings(root: Path) -> Iterator[str]:
    """Yields the settings of `cluster`, from the table that is generated from the parser's own list."""
    page = (root / "book/text/language.md").read_text(encoding="utf-8")
    table = page.partition("BEGIN GENERATED settings")[2].partition("END GENERATED")[0]
    yield from (f"setting {it}" for it in re.findall(r"^\| `(\w+=)`", table, re.MULTILINE))


def list_surface(root: Path, kvorum: Path) -> set[str]:
    """Lists a checkout, and the executable that was built from it."""
    pages, java = command_lines.read_help(kvorum), root / "bindings/java"
    return {
        *(line for name, page in pages.items() for line in command_lines.list_command(name, page)),
        *list_variables(root, pages.values()),
        *command_lines.list_script(kvorum),
        *list_settings(root),
        *python_lines.list_package(root / "bindings/python/python"),
        *java_lines.list_sources(java / "src/main/java", java_lines.find_dependencies(java / "pom.xml")),
    }


if __name__ == "__main__":
    version = tomllib.loads((ROOT / "Cargo.toml").read_text(encoding="utf-8"))["workspace"]["package"]["version"]
    print(f"# Release {version}", *sorted(list_surface(ROOT, find_kvorum())), sep="\n")
