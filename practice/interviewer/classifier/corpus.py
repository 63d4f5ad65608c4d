"""Reads the classifier's examples, and varies them the way that people do when they speak."""

from __future__ import annotations

import random
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import tomllib

HERE = Path(__file__).resolve().parent
CRATE = HERE.parent
SHEETS = CRATE.parent / "10-mock-interview/interview"
VARIATIONS = tomllib.loads((HERE / "variations.toml").read_text(encoding="utf-8"))
# The number of scenarios in which each shared example is asked.
SHARED_SCENARIOS = 3


@dataclass
class Example:
    scenario: str
    text: str
    # Each of these topics is an acceptable reply.
    labels: set[str]
    is_shared: bool = False


@cache
def topics(scenario: str) -> list[dict[str, Any]]:
    files = [SHEETS / "topics.toml", SHEETS / scenario / "facts.toml"]
    return [topic for file in files for topic in tomllib.loads(file.read_text(encoding="utf-8"))["topic"]]


@cache
def topic_ids(scenario: str) -> set[str]:
    return {topic["id"] for topic in topics(scenario) if topic.get("role") != "move-on"} | {"statement", "other"}


@cache
def remark_ids(scenario: str) -> set[str]:
    return {topic["id"] for topic in topics(scenario) if topic.get("role", "open") not in ("open", "move-on")}


def read_example_file(file: Path) -> Iterator[Example]:
    labels: set[str] = set()
    for line in filter(None, file.read_text(encoding="utf-8").splitlines()):
        if line.startswith("["):
            labels = set(line.strip("[]").split("|"))
        elif file.stem != "shared":
            yield Example(file.stem, line, labels)
        else:
            for scenario in random.Random(line).sample(sorted(VARIATIONS["nouns"]), SHARED_SCENARIOS):
                item, read, write, user = VARIATIONS["nouns"][scenario]
                nouns = {"item": item, "read": read, "write": write, "user": user}
                nouns |= {f"{name}s": f"{noun}s" for name, noun in nouns.items()}
                yield Example(scenario, line.format(**nouns), labels, is_shared=True)


def read_regression_set() -> Iterator[Example]:
    for line in (CRATE / "tests/conversation/questions.tsv").read_text(encoding="utf-8").splitlines():
        if not line or line.startswith("#"):
            continue
        scenario, text, expected = line.split("\t")
        if "+" not in expected:
            meanings = {"-": {"statement"}, "?": {"other"}, "go": remark_ids(scenario)}
            labels = {label for name in expected.split("|") for label in meanings.get(name, {name})}
            yield Example(scenario, text, labels & topic_ids(scenario))


def vary(example: Example) -> Example:
    """Returns the example with filler around it, which the classifier learns to ignore."""
    choose, text = random.Random(example.scenario + example.text).choice, example.text
    if example.labels.isdisjoint({"statement", *remark_ids(example.scenario)}):
        for old in VARIATIONS["assumptions"]:
            if text.startswith(old):
                text = choose(VARIATIONS["assumptions"]) + text.removeprefix(old)
                break
        before, after = choose(VARIATIONS["before"]), choose(VARIATIONS["after"])
        text = choose([f"{before} {text}", f"{before} {text}", f"{text} {after}"])
    else:
        text = f"{choose(VARIATIONS['hesitations'])} {text}"
    return Example(example.scenario, text, example.labels, example.is_shared)


def read_examples() -> list[Example]:
    examples = [it for file in sorted(HERE.glob("examples/*.txt")) for it in read_example_file(file)]
    examples += read_regression_set()
    for it in examples:
        if not it.labels or it.labels - topic_ids(it.scenario):
            raise SystemExit(f"'{it.text}' has a label that isn't a topic of {it.scenario}: {sorted(it.labels)}")
    return examples
