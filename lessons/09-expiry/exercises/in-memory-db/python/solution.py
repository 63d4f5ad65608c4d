"""Exercise 9.6: an in-memory database in four levels."""

from __future__ import annotations

from typing import NamedTuple


class Cell(NamedTuple):
    value: str
    # None if the field never expires.
    expires_ms: int | None = None

    def delayed(self, by_ms: int) -> Cell:
        return self if self.expires_ms is None else Cell(self.value, self.expires_ms + by_ms)


Records = dict[str, dict[str, Cell]]


class Database:
    def __init__(self) -> None:
        self._records: Records = {}
        self._now_ms = 0
        # The time and contents of each backup, oldest first.
        self._backups: list[tuple[int, Records]] = []

    def put(self, key: str, field: str, value: str) -> None:
        self._write(key, field, Cell(value))

    def get(self, key: str, field: str) -> str | None:
        cell = self._live(key).get(field)
        return None if cell is None else cell.value

    def delete(self, key: str, field: str) -> bool:
        if field not in self._live(key):
            return False
        del self._records[key][field]
        return True

    def size(self) -> int:
        return len(self.keys(""))

    def scan(self, key: str, prefix: str) -> list[str]:
        cells = sorted(self._live(key).items())
        return [f"{field}={cell.value}" for field, cell in cells if field.startswith(prefix)]

    def keys(self, prefix: str) -> list[str]:
        return sorted(key for key in self._records if key.startswith(prefix) and self._live(key))

    def set_time(self, now_ms: int) -> None:
        self._now_ms = now_ms

    def put_with_ttl(self, key: str, field: str, value: str, ttl_ms: int) -> None:
        self._write(key, field, Cell(value, self._now_ms + ttl_ms))

    def ttl(self, key: str, field: str) -> int | None:
        cell = self._live(key).get(field)
        if cell is None or cell.expires_ms is None:
            return None
        return cell.expires_ms - self._now_ms

    def backup(self) -> int:
        saved = {key: self._live(key) for key in self.keys("")}
        self._backups.append((self._now_ms, saved))
        return len(saved)

    def restore(self, at_ms: int) -> bool:
        for taken_ms, saved in reversed(self._backups):
            if taken_ms <= at_ms:
                age_ms = self._now_ms - taken_ms
                self._records = {
                    key: {field: cell.delayed(age_ms) for field, cell in cells.items()} for key, cells in saved.items()
                }
                return True
        return False

    def _write(self, key: str, field: str, cell: Cell) -> None:
        self._records.setdefault(key, {})[field] = cell

    def _live(self, key: str) -> dict[str, Cell]:
        """Returns a copy of the record without its expired fields. Every read goes through here."""
        return {
            field: cell
            for field, cell in self._records.get(key, {}).items()
            if cell.expires_ms is None or self._now_ms < cell.expires_ms
        }
