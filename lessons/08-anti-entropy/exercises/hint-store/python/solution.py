"""Exercise 8.1: hint store."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass


@dataclass(frozen=True)
class Hint:
    """A write saved for a replica that missed it. Do not change this type."""

    number: int
    write: str


class HintStore:
    def __init__(self, ttl_ms: int) -> None:
        self._ttl_ms = ttl_ms
        self._kept = 0
        # Each replica's hints, oldest first, with the time each one was added.
        self._waiting: defaultdict[str, list[tuple[int, Hint]]] = defaultdict(list)

    def add(self, target: str, write: str, now: int) -> bool:
        queue = self._waiting[target]
        if queue and self._is_old(queue[0][0], now):
            return False
        self._kept += 1
        queue.append((now, Hint(self._kept, write)))
        return True

    def replay(self, target: str, now: int) -> list[Hint]:
        young = [(at, hint) for at, hint in self._waiting[target] if not self._is_old(at, now)]
        self._waiting[target] = young
        return [hint for _, hint in young]

    def delivered(self, target: str, number: int) -> None:
        queue = self._waiting[target]
        self._waiting[target] = [(at, hint) for at, hint in queue if hint.number != number]

    def _is_old(self, at: int, now: int) -> bool:
        return now - at > self._ttl_ms
