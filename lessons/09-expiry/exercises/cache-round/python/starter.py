"""Exercise 9.8: a cache, in three levels.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class Cache:
    def __init__(self, capacity: int) -> None:
        # Later levels will add methods to this class.
        pass

    def get(self, key: str) -> str | None:
        return None

    def put(self, key: str, value: str) -> str | None:
        return None

    def delete(self, key: str) -> bool:
        return False

    def size(self) -> int:
        return 0
