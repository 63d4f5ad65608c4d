"""Exercise 9.6: an in-memory database in four levels.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class Database:
    def __init__(self) -> None:
        # Later levels will add methods to this class.
        pass

    def put(self, key: str, field: str, value: str) -> None:
        pass

    def get(self, key: str, field: str) -> str | None:
        return None

    def delete(self, key: str, field: str) -> bool:
        return False

    def size(self) -> int:
        return 0
