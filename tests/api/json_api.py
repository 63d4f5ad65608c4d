"""Lists the fields and types in the JSON that the command prints and serves, for the calls in `json-calls.toml`.

A line such as `ring .nodes[].zone: string` has the call's name, the field's path and a type that it had. Run this file
with the path of any `kvorum` executable to print its lines.
"""

from __future__ import annotations

import re
import shlex
import sys
from collections.abc import Iterator
from pathlib import Path

from json_calls import CallFile, read_call_file, run_sessions

TYPE_NAMES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "integer", float: "number"}


def list_fields(path: str, value: object, maps: re.Pattern[str]) -> Iterator[str]:
    """Lists a value and everything in it. An array's elements share one path, and so do the entries of a map."""
    yield f"{path.rstrip()}: {TYPE_NAMES.get(type(value), 'null')}"
    if isinstance(value, list):
        for element in value:
            yield from list_fields(f"{path}[]", element, maps)
    elif isinstance(value, dict):
        is_map = maps.search(path) is not None
        for key, field in value.items():
            yield from list_fields(f"{path}.{'*' if is_map else key}", field, maps)


def find_compatible(lines: set[str], released: set[str]) -> set[str]:
    """Returns the released lines that other types satisfy: a null may gain a value, and a number may be whole."""
    nulls = {line.rpartition(": ")[0] + ": null" for line in lines}
    numbers = {line.removesuffix("integer") + "number" for line in lines if line.endswith(": integer")}
    return released & (nulls | numbers)


def find_uncalled(calls: CallFile, commands: set[str], routes: set[str]) -> list[str]:
    """Returns the `--json` commands and the routes in these listings that no recorded, successful call covers."""
    wanted = {it[1] for line in commands if (it := re.match(r"argument (kvorum.* --json):", line))} | routes
    for session in calls.sessions:
        for call in (it for it in session.values() if it.record and not it.fails):
            words, command = shlex.split(call.run or call.start), "kvorum"
            while words and f"command {command} {words[0]}" in commands:
                command += f" {words.pop(0)}"
            wanted.discard(f"{command} --json" if "--json" in words else f"learn POST {call.post}")
    return sorted(wanted - set(calls.not_json))


def list_api(calls: CallFile, kvorum: Path, released: set[str]) -> tuple[set[str], list[str]]:
    """Makes the calls. Returns the lines, and a description of each call that failed."""
    replies, failures = run_sessions(calls, kvorum)
    maps = re.compile(f"(?:{'|'.join(map(re.escape, calls.maps)) or '(?!)'})$")
    lines = {line for name, values in replies.items() for it in values for line in list_fields(f"{name} ", it, maps)}
    return lines | find_compatible(lines, released), failures


if __name__ == "__main__":
    listed, failed = list_api(read_call_file(), Path(sys.argv[1]).resolve(), set())
    print(*sorted(listed), sep="\n")
    sys.exit("\n".join(failed) or None)
