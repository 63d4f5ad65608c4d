"""Exercise 9.4: LRU cache in O(1).

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class LruCache:
    def __init__(self, capacity: int) -> None:
        # How can you move a key to the newest position without searching for it?
        pass

    def get(self, key: str) -> str | None:
        return None

    def put(self, key: str, value: str) -> str | None:
        return None

    def delete(self, key: str) -> bool:
        return False

    def size(self) -> int:
        return 0
