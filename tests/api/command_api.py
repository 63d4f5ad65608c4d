"""Lists the command's subcommands, arguments and enumerated values, from the parser that the command itself uses."""

from __future__ import annotations

import subprocess
import tempfile
from pathlib import Path

from cargo_build import Library

LISTER = Path(__file__).resolve().with_name("list_command.rs")


def required_arguments(line: str) -> list[set[str]]:
    """Returns the spellings of each argument in a `required` line."""
    return [set(it.split("|")) for it in line.partition(": ")[2].strip("()").split()]


def list_api(cli: Library, released: set[str]) -> set[str]:
    """Lists `args::command()` of a library. A released `required` line is kept while its arguments are still enough."""
    with tempfile.TemporaryDirectory() as folder:
        program = Path(folder, "list-command")
        subprocess.run(["rustc", LISTER, *cli.arguments, f"--extern=kvorum_cli={cli.rlib}", "-o", program], check=True)
        lines = set(subprocess.check_output([program], text=True).splitlines())
    required = {it.partition(": ")[0]: required_arguments(it) for it in lines if it.startswith("required ")}
    for line in released:
        needed = required.get(line.partition(": ")[0])
        if needed is not None and all(any(old <= new for old in required_arguments(line)) for new in needed):
            lines.add(line)
    return lines
