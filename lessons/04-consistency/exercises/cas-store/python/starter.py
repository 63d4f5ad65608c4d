"""Exercise 4.6: a thread-safe store with compare-and-set.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations

from typing import NamedTuple


class Versioned(NamedTuple):
    value: int
    version: int


class CasStore:
    def __init__(self) -> None:
        # What can another thread do between your read and your write?
        pass

    def get(self, key: str) -> Versioned | None:
        return None

    def put(self, key: str, value: int) -> int:
        return 0

    def compare_and_set(self, key: str, expected_version: int, value: int) -> bool:
        return False

    def increment(self, key: str, delta: int) -> Versioned:
        return Versioned(0, 0)
