"""Exercise 4.7: transactions, in four levels."""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter


class TxStore:
    def __init__(self) -> None:
        # Each key's versions, oldest first: the id of the first snapshot that sees it, and the value or None.
        self._versions: dict[str, list[tuple[int, str | None]]] = {}
        self._next_snapshot = 0
        self._counts: Counter[str | None] = Counter()
        # The key and previous value of each uncommitted write.
        self._undo_log: list[tuple[str, str | None]] = []
        # The length of the undo log when each open transaction began.
        self._starts: list[int] = []

    def put(self, key: str, value: str) -> None:
        self._write(key, value)

    def get(self, key: str) -> str | None:
        return self._versions[key][-1][1] if key in self._versions else None

    def delete(self, key: str) -> bool:
        return self._write(key, None) is not None

    def count(self, value: str) -> int:
        return self._counts[value]

    def begin(self) -> None:
        self._starts.append(len(self._undo_log))

    def commit(self) -> bool:
        if not self._starts:
            return False
        self._starts.pop()
        # An enclosing transaction still needs the records.
        if len(self._starts) == 0:
            self._undo_log.clear()
        return True

    def rollback(self) -> bool:
        if not self._starts:
            return False
        start = self._starts.pop()
        while len(self._undo_log) > start:
            self._replace(*self._undo_log.pop())
        return True

    def snapshot(self) -> int:
        self._next_snapshot += 1
        return self._next_snapshot - 1

    def get_at(self, snapshot_id: int, key: str) -> str | None:
        versions = self._versions.get(key, [])
        visible = bisect_right(versions, snapshot_id, key=lambda version: version[0])
        return versions[visible - 1][1] if visible else None

    def _write(self, key: str, value: str | None) -> str | None:
        previous = self._replace(key, value)
        if self._starts:
            self._undo_log.append((key, previous))
        return previous

    def _replace(self, key: str, value: str | None) -> str | None:
        """Sets or removes the key, and returns its previous value."""
        previous = self.get(key)
        self._counts[previous] -= 1
        self._counts[value] += 1
        versions = self._versions.setdefault(key, [])
        # No snapshot has seen this version, so a rollback leaves no trace of it.
        if versions and versions[-1][0] == self._next_snapshot:
            versions.pop()
        versions.append((self._next_snapshot, value))
        return previous
