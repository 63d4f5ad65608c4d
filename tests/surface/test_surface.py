"""Checks that nothing documented disappears without an upgrade step, and that this check notices a removal."""

from __future__ import annotations

import shutil
from pathlib import Path

import command_lines
import java_lines
import pytest
import python_lines
from guard import find_breaks, name_of
from surface import RECORDED, ROOT, find_kvorum, list_surface

SILENT = "# Changelog\n\n## 2.0.0\n\nIt is faster.\n\n## 1.0.0\n"


def as_recorded(lines: set[str]) -> str:
    return "\n".join(["# Release 1.0.0", *sorted(lines)])


def naming(*names: str) -> str:
    return SILENT.replace("It is faster.", " ".join(f"`{it}` is gone." for it in names))


def replace_once(file: Path, old: str, new: str) -> None:
    text = file.read_text(encoding="utf-8")
    assert text.count(old) == 1
    file.write_text(text.replace(old, new), encoding="utf-8")


def test_nothing_documented_is_missing_without_an_upgrade_step() -> None:
    recorded, changelog = (it.read_text(encoding="utf-8") for it in (RECORDED, ROOT / "CHANGELOG.md"))
    breaks = find_breaks(recorded, list_surface(ROOT, find_kvorum()), changelog)
    if breaks:
        advice = "These documented items are missing. Restore each, or name it in CHANGELOG.md's newest section:"
        pytest.fail("\n".join([advice, *(f"  {it}    (write `{name_of(it)}`)" for it in breaks)]), pytrace=False)


def test_a_removed_flag_is_found() -> None:
    page = command_lines.run(find_kvorum(), "run", "--help")
    before = as_recorded(set(command_lines.list_command("kvorum run", page)))
    after = set(command_lines.list_command("kvorum run", page.replace("      --check\n", "")))
    assert find_breaks(before, after, SILENT) == ["command kvorum run --check"]
    assert find_breaks(before, after, naming("kvorum run", "--check")) == ["command kvorum run --check"]
    assert find_breaks(before, after, naming("kvorum run\n  --check")) == []


def test_a_removed_python_method_is_found(tmp_path: Path) -> None:
    sources = ROOT / "bindings/python/python"
    shutil.copytree(sources, tmp_path, dirs_exist_ok=True)
    replace_once(tmp_path / "kvorum/_native.pyi", "def to_script(", "def as_script(")
    before, after = as_recorded(set(python_lines.list_package(sources))), set(python_lines.list_package(tmp_path))
    assert find_breaks(before, after, naming("Cluster")) == ["python kvorum.Cluster.to_script()"]
    assert find_breaks(before, after, naming("Cluster.to_script")) == []


@pytest.mark.parametrize(
    ("parameters", "is_break"),
    [
        ("key, ttl=1, *, via=None, write=2", False),
        ("key, ttl=1", True),
        ("key, ttl=2, *, via=None", True),
        ("key, write=2, ttl=1, *, via=None", True),
        ("key, ttl=1, *, write, via=None", True),
        ("name, ttl=1, *, via=None", True),
    ],
)
def test_a_python_function_may_only_gain_options(tmp_path: Path, parameters: str, is_break: bool) -> None:
    for folder, text in [("before", "key, ttl=1, *, via=None"), ("after", parameters)]:
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "kvorum.py").write_text(f"def put({text}): ...")
    before, after = (set(python_lines.list_package(tmp_path / it)) for it in ("before", "after"))
    assert bool(find_breaks(as_recorded(before), after, SILENT)) == is_break


def test_a_removed_java_method_is_found(tmp_path: Path) -> None:
    source = tmp_path / "Cluster.java"
    source.write_text(
        "package dev.kvorum; public class Cluster { public void heal() {} public void heal(String node) {} }"
    )
    before = as_recorded(set(java_lines.list_sources(tmp_path, "")))
    replace_once(source, "public void heal(String", "void heal(String")
    after = set(java_lines.list_sources(tmp_path, ""))
    assert find_breaks(before, after, SILENT) == ["java dev.kvorum.Cluster.heal(String): void"]
    assert find_breaks(before, after, naming("Cluster.heal")) == []


def test_the_name_of_a_removed_command_covers_only_its_own_options() -> None:
    recorded = as_recorded({"command kvorum plan", "command kvorum plan --short", "command kvorum plan-topology"})
    assert find_breaks(recorded, set(), naming("kvorum plan")) == ["command kvorum plan-topology"]


@pytest.mark.parametrize(
    "changelog",
    [f"{SILENT}\n`hedge=` is new.\n", "# Changelog\n\n## 1.0.0 (abc1234)\n\n`hedge=` is new.\n"],
)
def test_only_a_section_after_the_recorded_release_counts(changelog: str) -> None:
    assert find_breaks(as_recorded({"setting hedge="}), set(), changelog) == ["setting hedge="]
