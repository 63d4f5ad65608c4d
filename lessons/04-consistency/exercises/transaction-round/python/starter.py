"""Exercise 4.7: transactions, in four levels.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class TxStore:
    def __init__(self) -> None:
        # Later levels will add methods to this class.
        pass

    def put(self, key: str, value: str) -> None:
        pass

    def get(self, key: str) -> str | None:
        return None

    def delete(self, key: str) -> bool:
        return False

    def count(self, value: str) -> int:
        return 0
