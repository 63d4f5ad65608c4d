"""Exercise 4.4: time-based store."""

from __future__ import annotations

from bisect import bisect_right
from typing import NamedTuple


class Version(NamedTuple):
    timestamp: int
    # None is a tombstone, which records a delete.
    value: str | None


def count_until(history: list[Version], timestamp: int) -> int:
    """Returns the number of versions at or before the timestamp."""
    return bisect_right(history, timestamp, key=lambda version: version.timestamp)


class TimeStore:
    def __init__(self) -> None:
        # Each history is sorted by timestamp. Versions with the same timestamp are in call order.
        self._histories: dict[str, list[Version]] = {}

    def put(self, key: str, value: str, timestamp: int) -> None:
        self._write(key, Version(timestamp, value))

    def delete(self, key: str, timestamp: int) -> None:
        self._write(key, Version(timestamp, None))

    def get(self, key: str, timestamp: int) -> str | None:
        history = self._histories.get(key, [])
        count = count_until(history, timestamp)
        return history[count - 1].value if count > 0 else None

    def _write(self, key: str, version: Version) -> None:
        history = self._histories.setdefault(key, [])
        history.insert(count_until(history, version.timestamp), version)
