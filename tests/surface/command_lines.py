"""Lists what an executable documents in its help: commands, options and script verbs."""

from __future__ import annotations

import re
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

SECTION = re.compile(r"^(\S.*):\n((?:(?: .*)?\n)*)", re.MULTILINE)
# An option or an argument, with the lines that describe it.
ENTRY = re.compile(r"^ {2,6}([-<\[].*\n(?:(?: {10}.*)?\n)*)", re.MULTILINE)
OPTION = re.compile(r"(?:(?P<short>-\w), )?(?P<long>--[\w-]+)")


def run(kvorum: Path, *arguments: str, typed: str = "") -> str:
    """Returns the command's output. It runs in an empty folder, with its own progress database."""
    with tempfile.TemporaryDirectory() as folder:
        environment = {"HOME": folder, "KVORUM_DB": str(Path(folder, "record.sqlite"))}
        return subprocess.check_output([kvorum, *arguments], input=typed, cwd=folder, env=environment, text=True)


def read_help(kvorum: Path, *words: str) -> dict[str, str]:
    """Returns the help of a command and of every visible command below it, by name."""
    page = run(kvorum, *words, "--help")
    pages = {" ".join(["kvorum", *words]): page}
    for title, body in SECTION.findall(page):
        match title:
            case "Commands" | "Study":
                names = re.findall(r"^  ([a-z-]+)", body, re.MULTILINE)
            case "More commands":
                names = re.findall(r"(?:  |, )([a-z][a-z-]*)(?=,|$)", body, re.MULTILINE)
            case _:
                names = []
        for name in names:
            if name != "help":
                pages |= read_help(kvorum, *words, name)
    return pages


def list_values(entry: str) -> list[str]:
    """Returns the enumerated values of an option or an argument."""
    listed = re.search(r"\[possible values: (.*?)\]", " ".join(entry.split()))
    return listed[1].split(", ") if listed else re.findall(r"^ {10}- ([\w-]+)", entry, re.MULTILINE)


def list_command(name: str, page: str) -> Iterator[str]:
    """Yields a command, its arguments and options, and their enumerated values."""
    yield f"command {name}"
    # Every command repeats the global options, so only the top level lists them.
    sections = {title: body for title, body in SECTION.findall(page) if title != "Global options"}
    for position, entry in enumerate(ENTRY.findall(sections.pop("Arguments", "")), 1):
        yield f"command {name} #{position}"
        yield from (f"command {name} {value}" for value in list_values(entry))
    for entry in ENTRY.findall("".join(sections.values())):
        if (option := OPTION.match(entry)) and option["long"] != "--help":
            yield from (f"command {name} {it}" for it in option.groups() if it)
            yield from (f"command {name} {option['long']} {value}" for value in list_values(entry))


def list_script(kvorum: Path) -> Iterator[str]:
    """Yields the script verbs with their keywords and options."""
    overview = run(kvorum, "cluster", typed="help\n").split("\n", 1)[1].split("\n\n")[0]
    for verb in re.findall(r"^([a-z-]+) ", overview, re.MULTILINE):
        yield f"verb {verb}"
        page = run(kvorum, "cluster", typed=f"help {verb}\n")
        for words in re.findall(r"^    (?:one of|options)  (.*(?:\n {13}.*)*)", page, re.MULTILINE):
            yield from (f"verb {verb} {it}" for it in words.split())
