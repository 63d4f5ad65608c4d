"""Exercise 5.4: store with cheap snapshots."""

from __future__ import annotations

from bisect import bisect_right
from typing import NamedTuple


class Version(NamedTuple):
    # The id of the first snapshot that can see this version.
    since: int
    # None is a tombstone, which records a delete.
    value: str | None


class SnapshotStore:
    def __init__(self) -> None:
        self._histories: dict[str, list[Version]] = {}
        self._next_id = 0

    def put(self, key: str, value: str) -> None:
        self._write(key, value)

    def delete(self, key: str) -> bool:
        if self.get(key) is None:
            return False
        self._write(key, None)
        return True

    def get(self, key: str) -> str | None:
        history = self._histories.get(key)
        return history[-1].value if history else None

    def snapshot(self) -> int:
        self._next_id += 1
        return self._next_id - 1

    def get_at(self, snapshot_id: int, key: str) -> str | None:
        history = self._histories.get(key, [])
        count = bisect_right(history, snapshot_id, key=lambda version: version.since)
        return history[count - 1].value if count > 0 else None

    def _write(self, key: str, value: str | None) -> None:
        history = self._histories.setdefault(key, [])
        # No snapshot can see a version that was written after the latest snapshot.
        if history and history[-1].since == self._next_id:
            history.pop()
        history.append(Version(self._next_id, value))
