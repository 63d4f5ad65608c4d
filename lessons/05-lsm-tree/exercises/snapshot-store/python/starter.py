"""Exercise 5.4: store with cheap snapshots.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class SnapshotStore:
    def __init__(self) -> None:
        # If a snapshot copies nothing, where do the old values stay?
        pass

    def put(self, key: str, value: str) -> None:
        pass

    def delete(self, key: str) -> bool:
        return False

    def get(self, key: str) -> str | None:
        return None

    def snapshot(self) -> int:
        return 0

    def get_at(self, snapshot_id: int, key: str) -> str | None:
        return None
