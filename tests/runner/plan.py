"""Reads stages.toml, and turns the names on the command line into a list of stages."""

import tomllib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Stage:
    name: str
    lane: str
    # POSIX shell commands. The stage stops at the first one that fails.
    run: Sequence[str]
    # The line in the help. A stage that only builds something for other stages has none.
    about: str = ""
    # The stages that must pass first. Selecting this stage also selects them.
    after: Sequence[str] = ()
    # Whether a failure stops the whole run.
    gate: bool = False
    # Names from tools.toml.
    tools: Sequence[str] = ()
    exhaustive_tools: Sequence[str] = ()
    # The default run skips the stage if this tool is missing.
    skip_without: str = ""


@dataclass(frozen=True)
class Plan:
    stages: dict[str, Stage]
    groups: dict[str, list[str]]
    # Environment variables for the stages' commands.
    variables: dict[str, str]

    def select(self, names: Iterable[str]) -> list[Stage]:
        """Returns the named stages and groups with everything that they depend on, in the file's order."""
        chosen, pending = set(), list(names)
        while pending:
            chosen.add(name := pending.pop())
            pending += self.groups[name] if name in self.groups else self.stages[name].after
        return [stage for stage in self.stages.values() if stage.name in chosen]


def load_plan() -> Plan:
    table = tomllib.loads(Path(__file__).with_name("stages.toml").read_text(encoding="utf-8"))
    stages = {name: Stage(name, **fields) for name, fields in table["stages"].items()}
    return Plan(stages, table["groups"], table["variables"])
