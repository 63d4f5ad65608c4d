"""Chooses the stages for `tests/run changed`, by the rules in changes.toml."""

import subprocess
import tomllib
from collections.abc import Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from pathlib import Path

from plan import Plan, Stage


@dataclass(frozen=True)
class Rule:
    # Patterns for paths in the repository, in which `*` also matches a slash.
    paths: Sequence[str]
    # The stages and groups to run.
    run: Sequence[str] = ()
    # The stages to run with EXHAUSTIVE=1, because their samples may miss what changed.
    run_whole: Sequence[str] = ()
    # Whether the later rules are skipped for a file that matches.
    is_final: bool = False


def load_rules() -> list[Rule]:
    table = tomllib.loads(Path(__file__).with_name("changes.toml").read_text(encoding="utf-8"))
    return [Rule(**fields) for fields in table["rule"]]


def list_changed_files(checkout: Path, commit: str) -> list[str]:
    """Returns the files that differ from `commit`, including new ones and both names of a moved one.

    Raises `CalledProcessError` if Git doesn't know the commit.
    """
    commands = [
        ["git", "diff", "-z", "--name-only", "--no-renames", "--end-of-options", commit, "--"],
        ["git", "ls-files", "-z", "--others", "--exclude-standard"],
    ]
    output = "".join(subprocess.check_output(it, cwd=checkout, text=True, stderr=subprocess.PIPE) for it in commands)
    return output.split("\0")[:-1]


def find_rules(path: str, rules: Sequence[Rule]) -> list[Rule]:
    found = []
    for rule in rules:
        if any(fnmatchcase(path, pattern) for pattern in rule.paths):
            found.append(rule)
            if rule.is_final:
                break
    return found


def make_exhaustive(stage: Stage) -> Stage:
    commands = [f"export EXHAUSTIVE=1; unset KVORUM_RANDOM_RUNS; {command}" for command in stage.run]
    return replace(stage, run=commands, tools=[*stage.tools, *stage.exhaustive_tools])


def select_for_changes(plan: Plan, paths: Sequence[str]) -> list[Stage]:
    rules = load_rules()
    matching = [rule for path in paths for rule in find_rules(path, rules)]
    whole = {name for rule in matching for name in rule.run_whole}
    stages = plan.select(whole.union(*(rule.run for rule in matching)))
    # A stage such as `live` includes the tests of `live-part`.
    parts = {f"{stage.name}-part" for stage in stages}
    return [make_exhaustive(it) if it.name in whole else it for it in stages if it.name not in parts]
