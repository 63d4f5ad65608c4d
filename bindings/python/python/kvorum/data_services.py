"""The data services of a Raft cluster: transactions, the change stream, indexes, large values and migrations.

Get a handle from ``cluster.transactions``, ``cluster.stream``, ``cluster.indexes``, ``cluster.blobs`` or
``cluster.migration``. The services use the default table, and every method raises InvalidArgument unless the mode is
'raft'. A method named ``start_*`` returns a Pending without waiting.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import timedelta
from hashlib import sha256
from typing import Any, Literal, Self, TypedDict, Unpack
from uuid import UUID

from kvorum._native import Pending
from kvorum.errors import InvalidArgument
from kvorum.services import _Handle

__all__ = [
    "BlobsHandle",
    "IndexesHandle",
    "KeyChange",
    "MigrationHandle",
    "StreamHandle",
    "TransactionItem",
    "TransactionsHandle",
    "TransactionsState",
    "VersionedValue",
    "WorkerState",
]

_Duration = float | timedelta


class _Conditions(TypedDict, total=False):
    if_absent: bool
    if_exists: bool
    if_version: int
    if_value: bytes | str | None


@dataclass(frozen=True, repr=False)
class TransactionItem:
    """One key's part of a write transaction. Create it with put(), delete(), incr() or check().

    Each accepts the conditions ``if_absent``, ``if_exists``, ``if_version`` and ``if_value``, as Cluster.cas() does.
    """

    _verb: str
    _arguments: Mapping[str, object]
    _conditions: _Conditions

    @classmethod
    def put(cls, key: bytes | str, value: bytes | str, **conditions: Unpack[_Conditions]) -> Self:
        """Writes a value."""
        return cls("put", {"key": key, "value": value}, conditions)

    @classmethod
    def delete(cls, key: bytes | str, **conditions: Unpack[_Conditions]) -> Self:
        """Deletes a key."""
        return cls("delete", {"key": key}, conditions)

    @classmethod
    def incr(
        cls, key: bytes | str, by: int = 1, *, minimum: int | None = None, **conditions: Unpack[_Conditions]
    ) -> Self:
        """Adds to a number. The transaction aborts if the sum would be below ``minimum``."""
        return cls("incr", {"key": key, "by": by, "minimum": minimum}, conditions)

    @classmethod
    def check(cls, key: bytes | str, **conditions: Unpack[_Conditions]) -> Self:
        """Checks one or more conditions without changing the key."""
        return cls("check", {"key": key}, conditions)

    def __repr__(self) -> str:
        given = {name: value for name, value in self._arguments.items() if value is not None}
        arguments = ", ".join(f"{name}={value!r}" for name, value in {**given, **self._conditions}.items())
        return f"TransactionItem.{self._verb}({arguments})"


@dataclass(frozen=True)
class VersionedValue:
    """A transaction's result for one key."""

    value: bytes | None
    """The value that was read, or the sum that an increment produced."""
    version: int
    """The version, for use in ``if_version``. A key that was read and has no value has version 0."""


@dataclass(frozen=True)
class TransactionsState:
    """The state of the transaction coordinator, and the locks that transactions hold."""

    is_up: bool
    """Whether a coordinator is running."""
    last_transaction: int
    """The number of the latest write transaction. The first is 1."""
    locks: dict[bytes, int]
    """Each locked key, with the number of the transaction that holds it."""


@dataclass(frozen=True)
class KeyChange:
    """One record of the change stream."""

    key: bytes
    """The key that changed."""
    old: bytes | None
    """Its previous value, or None if the change created it."""
    new: bytes | None
    """Its new value, or None if it was deleted or has expired."""


@dataclass(frozen=True)
class WorkerState:
    """The progress of a consumer, an index or a migration."""

    is_up: bool
    """Whether its worker is running."""
    is_backfilled: bool
    """Whether it has processed the keys that existed before it. A consumer doesn't need to."""
    backfilled_keys: int
    """The keys that the latest backfill has processed."""
    records: int
    """The stream records that it has processed, including repeats."""
    gaps: int
    """How often it has fallen behind the stream's retention."""
    caught_up_at: float
    """It has processed every change that was acknowledged before this time, on the clock of ``cluster.now``."""
    queried_partitions: int
    """The partitions that an index's latest query read."""


class _Service(_Handle):
    def _start(self, verb: str, **arguments: object) -> Pending[Any]:
        return self._cluster._start_service(verb, arguments)

    def _worker(self, title: str) -> WorkerState:
        fields = self._cluster._worker_states().get(title)
        if fields is None:
            raise InvalidArgument(f"invalid argument: there is no {title}; create it first")
        return WorkerState(*fields)


class TransactionsHandle(_Service):
    """Runs transactions across partitions with two-phase commit. ``cluster.transactions`` returns it."""

    def write(
        self, items: Iterable[TransactionItem], *, token: int | UUID | None = None, timeout: _Duration | None = None
    ) -> list[VersionedValue]:
        """Applies all items or none, and returns a result for each. The limits are 100 distinct keys and 4 MiB.

        Raises Conflict, with its ``key``, if a condition fails, and Unavailable if a key is locked or unreachable.
        Nothing has changed then. Raises Ambiguous if the coordinator crashes or the timeout passes, because it may
        still commit.

        token    the idempotency key; for ten minutes, a retry with the same one doesn't apply the items again
        timeout  how long to wait, 5 seconds by default
        """
        return self.start_write(items, token=token, timeout=timeout).result()

    def start_write(
        self, items: Iterable[TransactionItem], *, token: int | UUID | None = None, timeout: _Duration | None = None
    ) -> Pending[list[VersionedValue]]:
        """Starts a write() and returns immediately."""
        if isinstance(token, UUID):
            # The engine's keys are integers. Java derives the same 63 bits.
            token = int.from_bytes(sha256(token.bytes).digest()[:8]) >> 1
        return self._start("transact", items=items, token=token, timeout=timeout)

    def read(self, keys: Iterable[bytes | str], *, timeout: _Duration | None = None) -> list[VersionedValue]:
        """Reads up to 100 distinct keys as of one instant. Raises Unavailable if one is locked or unreachable."""
        return self.start_read(keys, timeout=timeout).result()

    def start_read(
        self, keys: Iterable[bytes | str], *, timeout: _Duration | None = None
    ) -> Pending[list[VersionedValue]]:
        """Starts a read() and returns immediately."""
        return self._start("transact get", keys=keys, timeout=timeout)

    def configure(self, *, recovery: bool = True, takeover: _Duration | None = None) -> None:
        """Sets what happens after the coordinator's next crash.

        recovery  whether a standby finishes its transactions; otherwise, their keys stay locked until restart()
        takeover  how long the standby takes to notice the crash, 1 second by default
        """
        self._start("coordinator", recovery=recovery, takeover=takeover).result()

    def kill(self, *, after: Literal["prepare", "decision", "first-commit"] | None = None) -> None:
        """Crashes the coordinator now, or when a transaction next completes the step ``after``."""
        self._start("coordinator kill" if after is None else "coordinator kill after", after=after).result()

    def restart(self) -> None:
        """Restarts the coordinator, which finishes the open transactions from their records."""
        self._start("coordinator restart").result()

    def state(self) -> TransactionsState:
        """Returns the coordinator's state and the current locks."""
        return TransactionsState(*self._cluster._transactions_state())


class StreamHandle(_Service):
    """Controls the change stream and its consumers. ``cluster.stream`` returns it."""

    def configure(self, *, retention: _Duration) -> None:
        """Sets how long the stream keeps new records. Without this call, it keeps them for 24 hours."""
        self._start("stream", retention=retention).result()

    def create_consumer(
        self, name: str, *, poll: _Duration | None = None, checkpoint: _Duration | None = None, invalidate: bool = False
    ) -> None:
        """Adds a consumer, which receives every later change at least once, in order for each key.

        poll        the pause between two polls, 0.25 seconds by default
        checkpoint  the shortest time between two checkpoints, 1 second by default
        invalidate  whether it removes each changed key from every cache
        """
        self.start_create_consumer(name, poll=poll, checkpoint=checkpoint, invalidate=invalidate).result()

    def start_create_consumer(
        self, name: str, *, poll: _Duration | None = None, checkpoint: _Duration | None = None, invalidate: bool = False
    ) -> Pending[None]:
        """Starts a create_consumer() and returns immediately."""
        return self._start("consumer create", name=name, poll=poll, checkpoint=checkpoint, invalidate=invalidate)

    def changes(self, name: str) -> list[KeyChange]:
        """Returns the records that a consumer has received, in order and with any repeats."""
        return [KeyChange(*fields) for fields in self._cluster._stream_changes(name)]

    def kill(self, name: str) -> None:
        """Crashes a consumer."""
        self._start("consumer kill", name=name).result()

    def restart(self, name: str) -> None:
        """Restarts a consumer from its checkpoint, so records can repeat. It misses those past the retention."""
        self._start("consumer restart", name=name).result()

    def state(self, name: str) -> WorkerState:
        """Returns a consumer's progress."""
        return self._worker(f"consumer {name}")


class IndexesHandle(_Service):
    """Creates and queries secondary indexes. ``cluster.indexes`` returns it."""

    def create(
        self,
        name: str,
        *,
        scope: Literal["global", "local"] = "global",
        field: bytes | str | None = None,
        poll: _Duration | None = None,
        rate: int | None = None,
    ) -> None:
        """Adds an index. A global index is backfilled in the background.

        scope  a 'global' index follows the stream, so it lags; a 'local' one doesn't, but a query reads every partition
        field  the field to index in JSON objects or values such as "name:Ann,city:Oslo"; by default, the whole value
        poll   the pause between a global index's polls of the stream, 0.25 seconds by default
        rate   the most keys per second that a global index backfills, 1,000 by default
        """
        self.start_create(name, scope=scope, field=field, poll=poll, rate=rate).result()

    def start_create(
        self,
        name: str,
        *,
        scope: Literal["global", "local"] = "global",
        field: bytes | str | None = None,
        poll: _Duration | None = None,
        rate: int | None = None,
    ) -> Pending[None]:
        """Starts a create() and returns immediately."""
        return self._start("index create", name=name, scope=scope, field=field, poll=poll, rate=rate)

    def query(self, name: str, value: bytes | str) -> list[bytes]:
        """Returns the keys that an index lists under a value, in order. Raises Unavailable during its backfill."""
        return self.start_query(name, value).result()

    def start_query(self, name: str, value: bytes | str) -> Pending[list[bytes]]:
        """Starts a query() and returns immediately."""
        return self._start("query", name=name, value=value)

    def kill(self, name: str) -> None:
        """Crashes a global index's worker. Queries still work, but they miss later writes."""
        self._start("index kill", name=name).result()

    def restart(self, name: str) -> None:
        """Restarts a global index's worker. It rebuilds the index if it has fallen behind the stream's retention."""
        self._start("index restart", name=name).result()

    def state(self, name: str) -> WorkerState:
        """Returns an index's progress."""
        return self._worker(f"index {name}")


class BlobsHandle(_Service):
    """Stores large values as chunks and a manifest, in their own namespace. ``cluster.blobs`` returns it."""

    def configure(
        self, *, chunk: int | None = None, manifest: Literal["last", "first"] = "last", grace: _Duration | None = None
    ) -> None:
        """Replaces the settings for later calls, so an omitted setting returns to its default.

        chunk     the size of a chunk in bytes, 256 KiB by default
        manifest  when to write the manifest; 'first' also overwrites the chunks in place, which allows torn reads
        grace     how long after an upload's start collect() leaves its chunks alone, 60 seconds by default
        """
        self._start("blobs", chunk=chunk, manifest=manifest, grace=grace).result()

    def put(self, key: bytes | str, value: bytes | str, *, crash: int | None = None) -> None:
        """Uploads a value of up to 64 MiB and 4,096 chunks.

        With ``crash``, the uploader crashes after that many chunks, and the call raises Ambiguous.
        """
        self.start_put(key, value, crash=crash).result()

    def start_put(self, key: bytes | str, value: bytes | str, *, crash: int | None = None) -> Pending[None]:
        """Starts a put() and returns immediately."""
        return self._start("blob put", key=key, value=value, crash=crash)

    def get(self, key: bytes | str) -> bytes | None:
        """Returns a large value, or None if there is none."""
        return self.start_get(key).result()

    def start_get(self, key: bytes | str) -> Pending[bytes | None]:
        """Starts a get() and returns immediately."""
        return self._start("blob get", key=key)

    def delete(self, key: bytes | str) -> None:
        """Deletes a large value. Its chunks stay until collect()."""
        self.start_delete(key).result()

    def start_delete(self, key: bytes | str) -> Pending[None]:
        """Starts a delete() and returns immediately."""
        return self._start("blob delete", key=key)

    def collect(self) -> int:
        """Deletes the orphaned chunks of uploads that are older than the grace period, and returns their number."""
        return self.start_collect().result()

    def start_collect(self) -> Pending[int]:
        """Starts a collect() and returns immediately."""
        return self._start("blob collect")

    def collected_chunks(self) -> int:
        """Returns the number of chunks that all collections have deleted."""
        return self._cluster._collected_chunks()


class MigrationHandle(_Service):
    """Moves the data and the clients to a second cluster, the target. ``cluster.migration`` returns it."""

    def create(
        self,
        *,
        nodes: int | None = None,
        partitions: int | None = None,
        method: Literal["stream", "dual-writes"] = "stream",
        rate: int | None = None,
    ) -> None:
        """Creates the target, and backfills it in the background. Consumers and indexes move at the cutover.

        nodes       the target's nodes, 3 by default
        partitions  the target's partitions, 4 by default
        method      how the target gets new writes; with 'dual-writes', the two clusters can diverge
        rate        the most keys per second that the backfill copies, 1,000 by default
        """
        self.start_create(nodes=nodes, partitions=partitions, method=method, rate=rate).result()

    def start_create(
        self,
        *,
        nodes: int | None = None,
        partitions: int | None = None,
        method: Literal["stream", "dual-writes"] = "stream",
        rate: int | None = None,
    ) -> Pending[None]:
        """Starts a create() and returns immediately."""
        return self._start("migration start", nodes=nodes, partitions=partitions, method=method, rate=rate)

    def verify(self) -> list[bytes]:
        """Returns the keys that differ between the two clusters."""
        return self.start_verify().result()

    def start_verify(self) -> Pending[list[bytes]]:
        """Starts a verify() and returns immediately."""
        return self._start("migration verify")

    def cutover(self, *, timeout: _Duration | None = None) -> None:
        """Blocks writes, drains the stream, verifies the copy, and then sends the clients to the target.

        Raises Conflict if keys differ. Raises Unavailable during the backfill, or if the target hasn't caught up after
        ``timeout``, 10 seconds by default.
        """
        self.start_cutover(timeout=timeout).result()

    def start_cutover(self, *, timeout: _Duration | None = None) -> Pending[None]:
        """Starts a cutover() and returns immediately."""
        return self._start("migration cutover", timeout=timeout)

    def cancel(self) -> None:
        """Ends the migration before its cutover, and discards the target. Another migration can then start."""
        self._start("migration cancel").result()

    def kill(self) -> None:
        """Crashes the worker that copies the data."""
        self._start("migration kill").result()

    def restart(self) -> None:
        """Restarts the worker that copies the data."""
        self._start("migration restart").result()

    def kill_target(self, node: str, *more: str) -> None:
        """Crashes nodes of the target. For Cluster.kill(), their names start at n101."""
        self._start("target kill", node=(node, *more)).result()

    def restart_target(self, node: str, *more: str) -> None:
        """Restarts nodes of the target."""
        self._start("target restart", node=(node, *more)).result()

    def state(self) -> WorkerState:
        """Returns the progress of the copy."""
        return self._worker("migration")

    def cutover_duration(self) -> float | None:
        """Returns how many seconds the cutover blocked writes, or None while the clients use the old cluster."""
        return self._cluster._cutover_duration()
