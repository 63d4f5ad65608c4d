"""Exercise 9.7: LFU cache in O(1)."""

from __future__ import annotations

from collections import OrderedDict, defaultdict


class LfuCache:
    def __init__(self, capacity: int) -> None:
        self._capacity = capacity
        self._counts: dict[str, int] = {}
        # Each bucket has the keys with one count, and their values, from the least to the most recently used.
        self._buckets: defaultdict[int, OrderedDict[str, str]] = defaultdict(OrderedDict)
        # A delete can leave this stale, but the cache can't be full again until a new key has reset it to 1.
        self._min_count = 1

    def get(self, key: str) -> str | None:
        if key not in self._counts:
            return None
        value = self._buckets[self._counts[key]][key]
        self._touch(key, value)
        return value

    def put(self, key: str, value: str) -> str | None:
        if key in self._counts:
            self._touch(key, value)
            return None
        evicted = None
        if len(self._counts) == self._capacity:
            evicted = next(iter(self._buckets[self._min_count]))
            self.delete(evicted)
        self._append(key, value, 1)
        self._min_count = 1
        return evicted

    def delete(self, key: str) -> bool:
        if key not in self._counts:
            return False
        self._unlink(key, self._counts.pop(key))
        return True

    def size(self) -> int:
        return len(self._counts)

    def _touch(self, key: str, value: str) -> None:
        count = self._counts[key]
        self._unlink(key, count)
        if count == self._min_count and count not in self._buckets:
            self._min_count = count + 1
        self._append(key, value, count + 1)

    def _unlink(self, key: str, count: int) -> None:
        del self._buckets[count][key]
        if not self._buckets[count]:
            del self._buckets[count]

    def _append(self, key: str, value: str, count: int) -> None:
        self._counts[key] = count
        self._buckets[count][key] = value
