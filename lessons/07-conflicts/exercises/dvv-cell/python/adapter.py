"""A client that holds on to a context while the cell changes."""

from __future__ import annotations

from typing import Any

# The map that the client holds. It is the cell's own object, never a copy.
held: dict[str, Any] = {}


def keep_context(cell: Any) -> Any:
    held["context"] = cell.context()
    return held["context"]


def put_and_keep(cell: Any, value: str, context: dict[str, int]) -> None:
    held["context"] = context
    cell.put(value, context)


def kept_context(_cell: Any) -> Any:
    return held["context"]
