"""Exercise 9.7: LFU cache in O(1).

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class LfuCache:
    def __init__(self, capacity: int) -> None:
        # How can you find a key with the fewest uses without looking at every key?
        pass

    def get(self, key: str) -> str | None:
        return None

    def put(self, key: str, value: str) -> str | None:
        return None

    def delete(self, key: str) -> bool:
        return False

    def size(self) -> int:
        return 0
