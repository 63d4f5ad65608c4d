"""Exercise 9.5: LRU cache with TTLs."""

from __future__ import annotations

import heapq
from collections import OrderedDict
from dataclasses import dataclass


@dataclass
class Entry:
    value: str
    expires_ms: int


class LruTtl:
    def __init__(self, capacity: int) -> None:
        self._capacity = capacity
        # The least recently used key comes first.
        self._entries: OrderedDict[str, Entry] = OrderedDict()
        # A min-heap of expiration times and keys. Updates and evictions leave outdated items in it.
        self._heap: list[tuple[int, str]] = []

    def put(self, now_ms: int, key: str, value: str, ttl_ms: int) -> str | None:
        self._expire(now_ms)
        self._entries.pop(key, None)
        evicted = None
        if len(self._entries) == self._capacity:
            evicted, _ = self._entries.popitem(last=False)
        expires_ms = now_ms + ttl_ms
        self._entries[key] = Entry(value, expires_ms)
        heapq.heappush(self._heap, (expires_ms, key))
        if len(self._heap) > 2 * self._capacity:
            self._drop_outdated_items()
        return evicted

    def get(self, now_ms: int, key: str) -> str | None:
        self._expire(now_ms)
        if key not in self._entries:
            return None
        self._entries.move_to_end(key)
        return self._entries[key].value

    def size(self, now_ms: int) -> int:
        self._expire(now_ms)
        return len(self._entries)

    def _expire(self, now_ms: int) -> None:
        while self._heap and self._heap[0][0] <= now_ms:
            _, key = heapq.heappop(self._heap)
            entry = self._entries.get(key)
            if entry is not None and entry.expires_ms <= now_ms:
                del self._entries[key]

    def _drop_outdated_items(self) -> None:
        self._heap = [(entry.expires_ms, key) for key, entry in self._entries.items()]
        heapq.heapify(self._heap)
