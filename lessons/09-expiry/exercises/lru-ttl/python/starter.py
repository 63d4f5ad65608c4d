"""Exercise 9.5: LRU cache with TTLs.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class LruTtl:
    def __init__(self, capacity: int) -> None:
        # How can you find an expired entry without scanning the cache?
        pass

    def put(self, now_ms: int, key: str, value: str, ttl_ms: int) -> str | None:
        return None

    def get(self, now_ms: int, key: str) -> str | None:
        return None

    def size(self, now_ms: int) -> int:
        return 0
