"""Decides which recorded lines have disappeared without an upgrade step."""

from __future__ import annotations

import re


def name_of(line: str) -> str:
    """Returns what the changelog must call a line: its text without the kind, the package and the signature."""
    kind, text = line.split(" ", 1)
    if kind not in ("python", "java"):
        return text
    return re.sub(r"^(dev\.)?kvorum\.([a-z]+\.)*", "", re.split(r"[(:]", text)[0])


def find_upgrade_steps(changelog: str, release: str) -> set[str]:
    """Returns the code spans in the changelog's newest section. The recorded release's own section excuses nothing."""
    heading, _, body = changelog.split("\n## ")[1].partition("\n")
    if re.split(r"[ ,]", heading)[0] == release:
        return set()
    return {" ".join(span.split()) for span in re.findall(r"`([^`]+)`", body)}


def find_breaks(recorded: str, current: set[str], changelog: str) -> list[str]:
    """Returns the missing lines that the changelog doesn't name.

    The name of a command, a verb or a class also covers its options or members, but only if it is gone as a whole.
    """
    header, *lines = recorded.splitlines()
    steps = find_upgrade_steps(changelog, header.removeprefix("# Release "))
    missing = [line for line in lines if line not in current]
    named = {line for line in missing if name_of(line) in steps}
    parents = tuple(line + separator for line in named for separator in " .")
    return [line for line in missing if line not in named and not line.startswith(parents)]
