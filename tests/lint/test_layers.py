"""Checks that dependencies point downward, and that no code of designs or challenges depends on the interviewer."""

from __future__ import annotations

import re
import subprocess
import tomllib
from fnmatch import fnmatch
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
COMMENT_OR_LITERAL = re.compile(r"""//.*|r(#+)"(?s:.*?)"\1|'\\?"'|"(?s:\\.|[^"\\])*\"""")
INTERVIEWER = "kvorum-interviewer"
CRATES = ["kvorum-design-board", "kvorum-design-scenarios", "kvorum-challenges"]
# From the lowest to the highest. The crate in lessons/ only embeds data, so it has a rule of its own.
FOLDERS = ["engine", "designs", "quizzes", "practice", "book", "cli", "bindings"]
PROGRAMS = {"kvorum-cli", "kvorum-jni"}
# The front ends link everything, so their modules are checked by what they name.
MODULES = [
    "cli/src/experiment/design*",
    "cli/src/study/challenge*",
    "book/src/player/design.rs",
    "book/study/src/quiz/challenge.rs",
    "book/study/src/quiz/drill.rs",
    "book/study/src/quiz/whiteboard.rs",
]
# `kvorum_course` re-exports the interviewer as `interview`, and each front end has a module of that name.
INTERVIEWER_PATH = re.compile(r"\bkvorum_interviewer\b|\binterview::|\buse [^;]*\binterview\b")


def read_files(pattern: str) -> dict[str, str]:
    """Returns the text of the matching files that git doesn't ignore, by path."""
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard", pattern]
    names = subprocess.check_output(command, cwd=ROOT, text=True).splitlines()
    return {name: (ROOT / name).read_text(encoding="utf-8") for name in names if (ROOT / name).exists()}


def find_chain(crate: str, manifests: list[str]) -> list[str]:
    """Returns the crates that lead from `crate` to the interviewer, or an empty list."""
    tables = {it["package"]["name"]: it for it in map(tomllib.loads, manifests) if "package" in it}
    chains, seen = [[crate]], {crate}
    assert crate in tables, f"there is no crate {crate}"
    for chain in chains:
        if chain[-1] == INTERVIEWER:
            return chain
        table = tables.get(chain[-1], {})
        sections = [table, *table.get("target", {}).values()]
        kinds = ["dependencies", "build-dependencies", *(["dev-dependencies"] if len(chain) == 1 else [])]
        for key, entry in (it for section in sections for kind in kinds for it in section.get(kind, {}).items()):
            name = entry.get("package", key) if isinstance(entry, dict) else key
            if name not in seen:
                seen.add(name)
                chains.append([*chain, name])
    return []


def read_crates() -> dict[str, tuple[str, set[str], set[str]]]:
    """Returns each crate's top-level folder, its dependencies and those of its tests."""
    crates = {}
    for member in tomllib.loads((ROOT / "Cargo.toml").read_text(encoding="utf-8"))["workspace"]["members"]:
        table = tomllib.loads((ROOT / member / "Cargo.toml").read_text(encoding="utf-8"))
        own, for_tests = (
            {it for it in table.get(kind, {}) if it.startswith("kvorum")}
            for kind in ("dependencies", "dev-dependencies")
        )
        crates[table["package"]["name"]] = (member.split("/")[0], own, for_tests)
    return crates


def test_no_folder_depends_on_a_higher_one() -> None:
    crates = read_crates()
    rank = {name: FOLDERS.index(folder) for name, (folder, _, _) in crates.items() if folder != "lessons"}
    arrows = [(name, it) for name in rank for it in crates[name][1] if it in rank]
    assert arrows
    assert [(name, it) for name, it in arrows if rank[it] > rank[name]] == []


def test_only_the_wheel_depends_on_the_commands_folder() -> None:
    crates = read_crates()
    users = {name for name, (_, own, tests) in crates.items() if any(crates[it][0] == "cli" for it in own | tests)}
    # The wheel installs the command itself.
    assert users == {"kvorum-python"}


def test_only_programs_link_the_embedded_course() -> None:
    assert {name for name, (_, own, _) in read_crates().items() if "kvorum-lessons" in own} == PROGRAMS


def test_the_keyspace_needs_no_simulator() -> None:
    assert read_crates()["kvorum-keyspace"][1] == {"kvorum-base", "kvorum-replication", "kvorum-storage"}


def names_interviewer(code: str) -> bool:
    return bool(INTERVIEWER_PATH.search(COMMENT_OR_LITERAL.sub("", code)))


@pytest.mark.parametrize("crate", CRATES)
def test_a_design_crate_does_not_depend_on_the_interviewer(crate: str) -> None:
    chain = find_chain(crate, list(read_files("*/Cargo.toml").values()))
    assert not chain, " -> ".join(chain)


@pytest.mark.parametrize("pattern", MODULES)
def test_a_design_module_does_not_name_the_interviewer(pattern: str) -> None:
    files = {name: code for name, code in read_files("*/src/*.rs").items() if fnmatch(name, pattern)}
    assert files, "the pattern matches no file; update MODULES"
    assert not [name for name, code in files.items() if names_interviewer(code)]


def test_an_indirect_dependency_is_found() -> None:
    chain = find_chain("kvorum-book", list(read_files("*/Cargo.toml").values()))
    assert len(chain) > 2
    assert chain[-1] == INTERVIEWER


@pytest.mark.parametrize(
    ("code", "is_found"),
    [
        ("use kvorum_interviewer::internal::provisionally;", True),
        ("use kvorum_course::{estimate, interview as mock};", True),
        ("let reply = kvorum_course::interview::design::board::call(&sent);", True),
        ("use crate::study::interview::board;", True),
        ('use kvorum_course::estimate; // not interview::design\nlet interview = "interview::";', False),
    ],
)
def test_each_way_to_name_the_interviewer_is_found(code: str, is_found: bool) -> None:
    assert names_interviewer(code) == is_found
