"""Checks that no code of the whiteboard, the review or the challenges depends on the interviewer."""

from __future__ import annotations

import re
import tomllib
from fnmatch import fnmatch

import pytest
from test_compat import COMMENT_OR_LITERAL, read_files

INTERVIEWER = "kvorum-interviewer"
CRATES = ["kvorum-design-board", "kvorum-design-scenarios", "kvorum-challenges"]
# The front ends link everything, so their modules are checked by what they name.
MODULES = [
    "cli/src/experiment/design*",
    "cli/src/study/challenge*",
    "book/src/player/design.rs",
    "book/study/src/quiz/challenge.rs",
    "book/study/src/quiz/drill.rs",
    "book/study/src/quiz/whiteboard.rs",
]
# `kvorum_lessons` re-exports the interviewer as `interview`, and each front end has a module of that name.
INTERVIEWER_PATH = re.compile(r"\bkvorum_interviewer\b|\binterview::|\buse [^;]*\binterview\b")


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
        ("use kvorum_lessons::{estimate, interview as mock};", True),
        ("let reply = kvorum_lessons::interview::design::board::call(&sent);", True),
        ("use crate::study::interview::board;", True),
        ('use kvorum_lessons::estimate; // not interview::design\nlet interview = "interview::";', False),
    ],
)
def test_each_way_to_name_the_interviewer_is_found(code: str, is_found: bool) -> None:
    assert names_interviewer(code) == is_found
