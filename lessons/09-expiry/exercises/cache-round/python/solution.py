"""Exercise 9.8: a cache, in three levels."""

from __future__ import annotations

import heapq
import threading
from collections import OrderedDict


class Cache:
    def __init__(self, capacity: int) -> None:
        self._capacity = capacity
        self._now_ms = 0
        # Each live key's value and deadline, least recently used first.
        self._entries: OrderedDict[str, tuple[str, int | None]] = OrderedDict()
        # A min-heap. An item is outdated if its key has been written again or removed.
        self._deadlines: list[tuple[int, str]] = []
        self._lock = threading.Lock()

    def get(self, key: str) -> str | None:
        with self._lock:
            if key not in self._entries:
                return None
            self._entries.move_to_end(key)
            return self._entries[key][0]

    def put(self, key: str, value: str) -> str | None:
        with self._lock:
            return self._store(key, value, None)

    def put_with_ttl(self, key: str, value: str, ttl_ms: int) -> str | None:
        with self._lock:
            deadline_ms = self._now_ms + ttl_ms
            heapq.heappush(self._deadlines, (deadline_ms, key))
            return self._store(key, value, deadline_ms)

    def put_if_absent(self, key: str, value: str) -> bool:
        with self._lock:
            if key in self._entries:
                return False
            self._store(key, value, None)
        return True

    def delete(self, key: str) -> bool:
        with self._lock:
            return self._entries.pop(key, None) is not None

    def size(self) -> int:
        with self._lock:
            return len(self._entries)

    def set_time(self, now_ms: int) -> None:
        """Keys expire only here, so the other methods never see an expired one."""
        with self._lock:
            self._now_ms = now_ms
            while self._deadlines and self._deadlines[0][0] <= now_ms:
                deadline_ms, key = heapq.heappop(self._deadlines)
                if key in self._entries and self._entries[key][1] == deadline_ms:
                    del self._entries[key]

    def _store(self, key: str, value: str, deadline_ms: int | None) -> str | None:
        """Returns the evicted key. The caller holds the lock."""
        self._entries.pop(key, None)
        self._entries[key] = (value, deadline_ms)
        if len(self._entries) > self._capacity:
            return self._entries.popitem(last=False)[0]
        return None
