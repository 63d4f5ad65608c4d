"""Exercise 4.4: time-based store.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class TimeStore:
    def __init__(self) -> None:
        # How can you find the right version without looking at all of them?
        pass

    def put(self, key: str, value: str, timestamp: int) -> None:
        pass

    def delete(self, key: str, timestamp: int) -> None:
        pass

    def get(self, key: str, timestamp: int) -> str | None:
        return None
