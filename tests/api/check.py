"""Checks that the Rust, Python and Java APIs, the command line, the routes and the JSON of every release still exist.

An API is listed as lines that a program can rely on, such as a signature or the complete field list of an exhaustive
struct. A compatible change only adds lines, so the check fails if a released line is missing. It also compiles
the examples of every release. A new route or Rust item fails too, unless `additions/` lists it as intended.
"""

from __future__ import annotations

import argparse
import difflib
import functools
import hashlib
import os
import re
import sys
import tempfile
from pathlib import Path

import cargo_build
import command_api
import examples
import http_api
import java_api
import json_api
import json_calls
import python_api
import rust_api

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
APIS = ("python", "java", "command", "http", "json", "rust")
# These APIs can grow by accident. Each has advice on how to avoid that.
ADDITION_ADVICE = {
    "http": "put a route that only Kvorum's pages use under /api/internal/",
    "rust": "make each item private, or move it to a hidden `internal` module",
}


class ListingError(Exception):
    """An API can't be listed completely. Each argument describes one reason."""


@functools.cache
def workspace_build() -> cargo_build.Build:
    """Returns this checkout's build."""
    return cargo_build.build(ROOT)


@functools.cache
def java_build() -> tuple[tempfile.TemporaryDirectory[str], str]:
    """Returns a folder with this checkout's Java classes, which lasts until the process exits, and their class path."""
    classes, java = tempfile.TemporaryDirectory(), ROOT / "bindings/java"
    return classes, java_api.build(java / "src/main/java", Path(classes.name), java / "pom.xml")


def find_kvorum() -> Path:
    """Returns the command whose routes and JSON are checked."""
    return Path(os.environ.get("KVORUM") or workspace_build().executables["kvorum"]).resolve()


def list_json(released: set[str]) -> set[str]:
    """Lists this checkout's JSON, if every report and every route has a call that works."""
    calls = json_calls.read_call_file()
    uncalled = json_api.find_uncalled(calls, list_api("command", set()), list_api("http", set()))
    if uncalled:
        raise ListingError(*(f"`{it}` has no call; add one to {json_calls.CALL_FILE}" for it in uncalled))
    lines, failures = json_api.list_api(calls, find_kvorum(), released)
    if failures:
        raise ListingError(*failures)
    return lines


def list_api(api: str, released: set[str]) -> set[str]:
    """Lists one API of this checkout."""
    match api:
        case "python":
            return python_api.list_api(ROOT / "bindings/python/python/kvorum")
        case "java":
            return java_api.list_api(Path(java_build()[0].name))
        case "command":
            return command_api.list_api(workspace_build().libraries["kvorum_cli"], released)
        case "http":
            return http_api.list_api(ROOT, find_kvorum(), released)
        case "json":
            return list_json(released)
    return rust_api.list_api(workspace_build().libraries, released)


def read_lines(file: Path) -> set[str]:
    """Returns a listing's lines, without comments."""
    return {line for line in file.read_text(encoding="utf-8").splitlines() if line and not line.startswith("#")}


def describe_breaks(released: set[str], current: set[str]) -> list[str]:
    """Describes each released line that is missing, together with the line that replaced it."""
    added = current - released
    breaks = []
    for line in sorted(released - current):
        subject = re.split(r": |[(<=]", line)[0]
        closest = difflib.get_close_matches(line, [it for it in added if it.startswith(subject)], 1)
        breaks.append(f"  released: {line}\n  now:      {closest[0] if closest else '(missing)'}")
    return breaks


def checksum_line(known: set[str]) -> str:
    """Returns the first line of a list of known changes. The check prints a new one only for a shorter list."""
    return "# Checksum: " + hashlib.sha256("\n".join(sorted(known)).encode()).hexdigest()[:16]


def check_additions(api: str, added: set[str], folder: Path) -> bool:
    """Returns whether an API's unreleased lines are exactly the intended ones, and prints any difference."""
    file = folder / "additions" / f"{api}.txt"
    intended = read_lines(file)
    if unlisted := added - intended:
        print(f"error: the {api} API has new lines, which a release would keep forever; {ADDITION_ADVICE[api]}")
        print(f"If users need them, add these lines to {file}:", *sorted(unlisted), sep="\n")
    if stale := intended - added:
        print(f"error: these lines aren't additions; delete them from {file}", *sorted(stale), sep="\n  ")
    return added == intended


def check_api(api: str, folder: Path) -> set[str] | None:
    """Compares one API with every release and prints the result. Returns the unreleased lines, or None on failure."""
    releases = {it.name: read_lines(it / f"{api}.txt") for it in sorted((folder / "released").iterdir()) if it.is_dir()}
    released = set[str]().union(*releases.values())
    known_file = folder / "known-changes" / f"{api}.txt"
    known = read_lines(known_file) if known_file.exists() else set()
    if known and not known_file.read_text(encoding="utf-8").startswith(checksum_line(known)):
        print(f"error: {known_file} may only shrink; undo the edit, and the check will say which lines to delete")
        return None
    try:
        current = list_api(api, released)
    except ListingError as error:
        print(f"error: the {api} API can't be listed", *error.args, sep="\n  ")
        return None
    missing, added = released - current, current - released
    for name, lines in releases.items():
        if breaks := describe_breaks(lines & (missing - known), added):
            print(f"error: the {api} API of release {name} changed; keep it, and add a new name", *breaks, sep="\n")
    if stale := known - missing:
        print(f"error: these lines aren't changes any more; delete them from {known_file}", *sorted(stale), sep="\n  ")
        print(f"Then replace that file's first line with:\n{checksum_line(known - stale)}")
    is_intended = api not in ADDITION_ADVICE or check_additions(api, added, folder)
    if missing != known or not is_intended:
        return None
    exceptions = f", and the {len(known)} in known-changes/{api}.txt are not" if known else ""
    print(f"{api}: {len(released - known)} lines of {len(releases)} releases are unchanged{exceptions}")
    return added


def check_examples(api: str, folder: Path) -> bool:
    """Compiles every release's examples of one API, prints the result, and returns whether they all compile."""
    recorded = examples.read_archives(folder / "released")
    programs = {path: text for path, text in recorded.items() if path.endswith(examples.SUFFIXES.get(api, ()))}
    if not programs:
        return True
    match api:
        case "python":
            passed = examples.compile_python(programs, ROOT)
        case "java":
            passed = examples.compile_java(programs, java_build()[1])
        case _:
            passed = examples.compile_rust(programs, workspace_build().libraries)
    failure = f"error: a released {api} example no longer compiles; restore what it uses"
    print(f"{api}: {len(programs)} released examples compile" if passed else failure)
    return passed


def record(destination: Path, additions: dict[str, set[str]]) -> None:
    """Creates a release's folder atomically. The rename fails if the folder already has listings."""
    with tempfile.TemporaryDirectory(dir=destination.parent.parent) as temporary:
        draft = Path(temporary, "release")
        draft.mkdir()
        for api, lines in additions.items():
            (draft / f"{api}.txt").write_bytes("".join(f"{line}\n" for line in sorted(lines)).encode())
        recorded = examples.read_archives(destination.parent).values()
        (draft / examples.ARCHIVE).write_bytes(examples.archive(ROOT, recorded).encode())
        draft.rename(destination)


def main(arguments: list[str], folder: Path = HERE) -> int:
    """Checks the listings in `folder`, records a release if asked to, and returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    group = parser.add_mutually_exclusive_group()
    group.add_argument("--only", nargs="+", choices=APIS, help="check only these APIs")
    group.add_argument("--record", metavar="RELEASE", help="if the check passes, save the new lines as this release")
    options = parser.parse_args(arguments)
    if options.record is not None:
        if not re.fullmatch(r"\w[\w.-]*", options.record):
            parser.error("--record takes the name of the new release, such as 1.0.0")
        if (folder / "released" / options.record).exists():
            parser.error(f"release {options.record} is already recorded; choose a new name")
    apis = options.only or APIS
    additions = {api: added for api in apis if (added := check_api(api, folder)) is not None}
    compiled = [check_examples(api, folder) for api in apis]
    if additions.keys() != set(apis) or not all(compiled):
        return 1
    if options.record:
        record(folder / "released" / options.record, additions)
        for api in ADDITION_ADVICE:
            (folder / "additions" / f"{api}.txt").write_bytes(b"")
        print(f"Recorded {sum(map(len, additions.values()))} new lines as release {options.record}.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
