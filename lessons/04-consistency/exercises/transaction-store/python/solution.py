"""Exercise 4.5: nested transactions."""

from __future__ import annotations

from collections import Counter


class TransactionStore:
    def __init__(self) -> None:
        self._values: dict[str, str] = {}
        self._counts: Counter[str] = Counter()
        # The key and previous value of each uncommitted write. None means that the key was missing.
        self._undo_log: list[tuple[str, str | None]] = []
        # The length of the undo log when each open transaction began.
        self._starts: list[int] = []

    def put(self, key: str, value: str) -> None:
        self._write(key, value)

    def get(self, key: str) -> str | None:
        return self._values.get(key)

    def delete(self, key: str) -> bool:
        return self._write(key, None) is not None

    def count(self, value: str) -> int:
        return self._counts[value]

    def begin(self) -> None:
        self._starts.append(len(self._undo_log))

    def rollback(self) -> bool:
        if not self._starts:
            return False
        start = self._starts.pop()
        while len(self._undo_log) > start:
            key, previous = self._undo_log.pop()
            self._replace(key, previous)
        return True

    def commit(self) -> bool:
        if not self._starts:
            return False
        del self._starts[-1]
        # An enclosing transaction still needs the records.
        if len(self._starts) == 0:
            self._undo_log.clear()
        return True

    def _write(self, key: str, value: str | None) -> str | None:
        previous = self._replace(key, value)
        if self._starts:
            self._undo_log.append((key, previous))
        return previous

    def _replace(self, key: str, value: str | None) -> str | None:
        """Sets or removes the key, and returns its previous value."""
        previous = self._values.pop(key, None)
        if previous is not None:
            self._counts[previous] -= 1
            if self._counts[previous] == 0:
                del self._counts[previous]
        if value is not None:
            self._values[key] = value
            self._counts[value] += 1
        return previous
