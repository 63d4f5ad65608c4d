"""Checks that every repository path in the Markdown files exists.

A link must resolve against the document's folder. A path in backticks may also resolve against the repository root, or
against a folder that the same sentence or table row names. Naming a file names its folder too. A path may contain `*`
or a placeholder such as `NAME`, and then at least one file must match. Code blocks aren't checked.

Files that git ignores don't count as existing, so the result doesn't depend on what has been built.
"""

import fnmatch
import posixpath
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

# Patterns for the paths that exist only at run time, by document.
RUN_TIME = {
    "ARCHITECTURE.md": [".kvorum/settings.toml", "kvorum-project.toml"],
    "CHANGELOG.md": ["work/"],
    "bindings/README.md": ["in_cluster.py"],
    "bindings/REFERENCE.md": ["target/kvorum-book.jar"],
    "book/README.md": ["target/*"],
    "book/text/architectures.md": ["compare.kv"],
    "book/text/design-files.md": ["views.toml"],
    "book/text/install.md": ["dist/"],
    "book/text/live-operations.md": ["n2/", "n2.old-1/"],
    "book/text/live-leaderless.md": ["n[12]/*", "n2.old-1/", "lives/", "recovery/*", "kvorum-data/*"],
    "book/text/project.md": ["kvorum-project.toml"],
    "book/text/store-parts.md": ["store.toml"],
    "book/text/tables.md": ["chat.toml"],
    "cli/skills/kvorum-interview/SKILL.md": ["design.toml", "guide.txt", "scores.json"],
    "practice/challenges/README.md": ["kvorum-challenges/.started.json"],
    "practice/project/README.md": ["kvorum-project.toml"],
    "engine/fuzz/README.md": ["artifacts/"],
    "tests/live/README.md": ["target/*"],
}
# The files of other projects that the documents cite, and text that only looks like a path.
NOT_OURS = {
    "FailureDetector.java",
    "aws-samples/aws-arch-backoff-simulator",
    "conf/commitlog_archiving.properties",
    "doc/impl.md",
    "src/ae.c",
    "src/backoff_simulator.py",
    "src/t_zset.c",
    "5/6",
    "2k/s",
    "1MB/s",
    "100GB/s",
    "Mb/s",
    "max/mean",
}
# These documents describe the files that every lesson, exercise or interview scenario has.
DESCRIBED_FOLDERS = {
    "book/text/writing-scenarios.md": {"lessons/*/interview/*"},
    "ARCHITECTURE.md": {"lessons/*/exercises/*"},
    "lessons/README.md": {"lessons/[0-9]*", "lessons/*/exercises/*"},
    "practice/interviewer/README.md": {"lessons/*/interview/*"},
    "practice/exercise-runner/README.md": {"lessons/[0-9]*"},
    "tests/mutation/README.md": {"lessons/*/exercises/*"},
}

FENCED = re.compile(r"^ *(`{3,}).*?^ *\1", re.MULTILINE | re.DOTALL)
SENTENCE_END = re.compile(r"\n\s*\n|\n(?= *(?:[|#-]|\d+\. ))|(?<=[.?!])\s+(?![^\n]*\|$)", re.MULTILINE)
# Code that is the text of a link is skipped, because the link's target is checked.
MENTION = re.compile(r"(?:\[`[^`]+`)?\]\((?P<link>[^)\s]+)\)|`(?P<code>[^`]+)`")
PATH = re.compile(r"[\w.*-]+(/[\w.*-]+)*/?")
FILE_NAME = re.compile(r"[^.].*\.(css|html|java|js|jsonc?|kv|lock|md|mjs|py|pyi|rs|sh|svg|toml|tsv|txt|xml|yml)")
PLACEHOLDER = re.compile(r"\b(NAME|NN-name|SCENARIO)\b")


def repository_paths() -> set[str]:
    """Returns every file that git doesn't ignore, and the folders that contain them."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout
    files = [Path(name) for name in listed.split("\0") if name and (ROOT / name).exists()]
    return {path.as_posix() for file in files for path in (file, *file.parents)}


def resolve(path: str, folders: set[str], existing: set[str]) -> set[str]:
    """Returns the existing paths that `path` names in any of `folders`."""
    found: set[str] = set()
    for folder in folders:
        full = posixpath.normpath(posixpath.join(folder, PLACEHOLDER.sub("*", path)))
        matches = fnmatch.filter(existing, full) if "*" in full else existing & {full}
        found.update(match for match in matches if match.count("/") == full.count("/"))
    return found


def missing_in_sentence(sentence: str, document: str, existing: set[str]) -> Iterator[str]:
    """Yields the paths in one sentence of a document that don't exist."""
    folder = posixpath.dirname(document)
    named, unresolved = set(), []
    for mention in MENTION.finditer(sentence):
        if link := mention["link"]:
            target = re.split("[#?]", link)[0]
            if target and ":" not in target:
                # The lessons are included in the pages of the book, so their links may start from there.
                found = resolve(target, {folder, "book/text"} if folder.startswith("lessons") else {folder}, existing)
                named |= found
                if not found:
                    yield target
        elif PATH.fullmatch(code := mention["code"]):
            found = resolve(code, {".", folder, *DESCRIBED_FOLDERS.get(document, ())}, existing)
            named |= found
            if not found and ("/" in code or FILE_NAME.fullmatch(code)):
                unresolved.append(code)
    folders = named | {posixpath.dirname(path) for path in named}
    yield from (path for path in unresolved if not resolve(path, folders, existing))


def missing(document: str, text: str, existing: set[str]) -> list[str]:
    """Returns the paths in a document that don't exist."""
    return [
        path
        for sentence in SENTENCE_END.split(FENCED.sub("", text))
        for path in missing_in_sentence(sentence, document, existing)
        if path not in NOT_OURS
        and not any(fnmatch.fnmatchcase(path, pattern) for pattern in RUN_TIME.get(document, ()))
    ]


def main() -> int:
    """Prints each missing path and returns the exit code."""
    existing = repository_paths()
    documents = sorted(path for path in existing if path.endswith(".md"))
    count = 0
    for document in documents:
        text = (ROOT / document).read_text(encoding="utf-8")
        for path in missing(document, text, existing):
            print(f"{document}: {path} doesn't exist")
            count += 1
    print(f"{count} missing paths in {len(documents)} documents")
    return 1 if count else 0


if __name__ == "__main__":
    sys.exit(main())
