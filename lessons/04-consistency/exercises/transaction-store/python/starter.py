"""Exercise 4.5: nested transactions.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class TransactionStore:
    def __init__(self) -> None:
        # What is the least that you must remember to undo a write?
        pass

    def put(self, key: str, value: str) -> None:
        pass

    def get(self, key: str) -> str | None:
        return None

    def delete(self, key: str) -> bool:
        return False

    def count(self, value: str) -> int:
        return 0

    def begin(self) -> None:
        pass

    def rollback(self) -> bool:
        return False

    def commit(self) -> bool:
        return False
