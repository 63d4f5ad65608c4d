"""Exercise 8.1: hint store.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Hint:
    """A write saved for a replica that missed it. Do not change this type."""

    number: int
    write: str


class HintStore:
    def __init__(self, ttl_ms: int) -> None:
        # What do you need to store for each hint and for each replica?
        pass

    def add(self, target: str, write: str, now: int) -> bool:
        return False

    def replay(self, target: str, now: int) -> list[Hint]:
        return []

    def delivered(self, target: str, number: int) -> None:
        pass
