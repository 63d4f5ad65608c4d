"""Requests that are under way together, and leases held for a block: ``cluster.start`` and ``cluster.lease``."""

from datetime import timedelta
from types import TracebackType
from typing import TypedDict, Unpack

from kvorum._native import Cluster, Context, Lease, Pending, Read
from kvorum.errors import Conflict

__all__ = ["Held", "Start"]


class _Terms(TypedDict, total=False):
    via: str
    timeout: float | timedelta
    table: str


class _CachedReads(_Terms, total=False):
    read: int | str
    to: list[str]


class _Reads(_CachedReads, total=False):
    session: str


class _Changes(_Terms, total=False):
    write: int | str
    token: int
    to: list[str]
    session: str


class _Deletes(_Changes, total=False):
    context: Context
    wait: int


class _Writes(_Deletes, total=False):
    ttl: float | timedelta


class _Conditions(_Terms, total=False):
    if_absent: bool
    if_exists: bool
    if_version: int
    if_value: bytes | str | None
    token: int
    wait: int


class _Sums(_Conditions, total=False):
    write: int | str
    ttl: float | timedelta
    to: list[str]
    session: str


class _Cas(_Conditions, total=False):
    ttl: float | timedelta


class Start:
    """The requests of a cluster, sent without waiting. Each takes what the method of this name takes on the cluster."""

    def __init__(self, cluster: Cluster) -> None:
        """Of this cluster."""
        self._cluster = cluster

    def get(self, key: bytes | str, **options: Unpack[_Reads]) -> Pending[Read]:
        """Reads a key."""
        return self._cluster._send("get", key, (), options)

    def put(self, key: bytes | str, value: bytes | str, **options: Unpack[_Writes]) -> Pending[Context]:
        """Writes a value."""
        return self._cluster._send("put", key, (value,), options)

    def delete(self, key: bytes | str, **options: Unpack[_Deletes]) -> Pending[Context]:
        """Deletes a key."""
        return self._cluster._send("delete", key, (), options)

    def cas(self, key: bytes | str, value: bytes | str, **options: Unpack[_Cas]) -> Pending[Read]:
        """Puts a value into a register where every condition holds."""
        return self._cluster._send("cas", key, (value,), options)

    def cas_delete(self, key: bytes | str, **options: Unpack[_Conditions]) -> Pending[Read]:
        """Takes the value out of a register where every condition holds."""
        return self._cluster._send("cas_delete", key, (), options)

    def incr(self, key: bytes | str, by: int = 1, **options: Unpack[_Sums]) -> Pending[Read]:
        """Adds to a counter, or to the number in a register."""
        return self._cluster._send("incr", key, (by,), options)

    def add(self, key: bytes | str, element: bytes | str, **options: Unpack[_Changes]) -> Pending[Context]:
        """Puts an element into a set."""
        return self._cluster._send("add", key, (element,), options)

    def remove(self, key: bytes | str, element: bytes | str, **options: Unpack[_Changes]) -> Pending[Context]:
        """Takes an element out of a set."""
        return self._cluster._send("remove", key, (element,), options)

    def set(self, key: bytes | str, *words: bytes | str, **options: Unpack[_Changes]) -> Pending[Context]:
        """Gives a register a value, or a field of a map."""
        return self._cluster._send("set", key, words, options)

    def unset(self, key: bytes | str, field: bytes | str, **options: Unpack[_Changes]) -> Pending[Context]:
        """Takes a field out of a map."""
        return self._cluster._send("unset", key, (field,), options)


class Held:
    """A lease that a ``with`` block holds: acquired where it begins, given back where it ends."""

    def __init__(self, cluster: Cluster, name: str, holder: str, ttl: float | timedelta, options: _Terms) -> None:
        """Nothing is asked yet."""
        self._cluster = cluster
        self._asked = (name, holder, ttl)
        self._options = options
        self._lease: Lease | None = None

    def __enter__(self) -> Lease:
        """Acquires it; Conflict says who holds it."""
        self._lease = self._cluster.acquire_lease(*self._asked, **self._options)
        return self._lease

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        """Gives it back. One that has expired, and that another holds by now, is theirs."""
        if self._lease is not None:
            try:
                self._cluster.release_lease(self._lease, **self._options)
            except Conflict:
                if error is None:
                    raise
