"""Exercise 4.6: a thread-safe store with compare-and-set."""

from __future__ import annotations

import threading
from typing import NamedTuple


class Versioned(NamedTuple):
    value: int
    version: int


MISSING = Versioned(0, 0)


class CasStore:
    def __init__(self) -> None:
        self._lock = threading.Lock()
        # The entries are immutable, so a caller can keep one after the lock is released.
        self._entries: dict[str, Versioned] = {}

    def get(self, key: str) -> Versioned | None:
        with self._lock:
            return self._entries.get(key)

    def put(self, key: str, value: int) -> int:
        with self._lock:
            return self._write(key, value).version

    def compare_and_set(self, key: str, expected_version: int, value: int) -> bool:
        with self._lock:
            if self._current(key).version != expected_version:
                return False
            self._write(key, value)
            return True

    def increment(self, key: str, delta: int) -> Versioned:
        with self._lock:
            return self._write(key, self._current(key).value + delta)

    # The lock isn't reentrant, so these helpers expect their caller to hold it.

    def _current(self, key: str) -> Versioned:
        return self._entries.get(key, MISSING)

    def _write(self, key: str, value: int) -> Versioned:
        entry = Versioned(value, self._current(key).version + 1)
        self._entries[key] = entry
        return entry
