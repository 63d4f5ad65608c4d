# The marked parts and Cluster's list of settings are generated from engine/sim/src/blocking/settings.rs by
# `BLESS=1 cargo test --release -p kvorum --test suite generated_settings`.
# The docstrings are copied from the built extension by `BLESS=1 pytest bindings/python/tests/test_documentation.py`.

from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import timedelta
from os import PathLike
from types import GenericAlias, TracebackType
from typing import Any, ClassVar, Generic, Literal, Self, TypedDict, TypeVar, final, overload

from kvorum import parts
from kvorum.data_services import BlobsHandle, IndexesHandle, MigrationHandle, StreamHandle, TransactionsHandle
from kvorum.requests import Held, Start
from kvorum.services import BalancerHandle, CacheHandle, ClientsHandle, MetadataHandle, RegionsHandle

__all__ = [
    "BloomFilter",
    "Cache",
    "Cluster",
    "Context",
    "Counter",
    "EntryReport",
    "HybridClock",
    "Lease",
    "LostWrite",
    "MerkleTree",
    "OrSet",
    "PartitionReport",
    "Pending",
    "PhiDetector",
    "Player",
    "Read",
    "ReplicaReport",
    "Report",
    "Ring",
    "Scan",
    "Snapshot",
    "Step",
    "Store",
    "Trace",
    "VersionVector",
    "__version__",
    "_after_fork",
    "_design_call",
    "_panic_for_test",
    "_read",
    "cli_main",
    "error_codes",
    "hash64",
    "run_script",
]

__version__: str

_Level = (
    int
    | Literal[
        "one",
        "two",
        "quorum",
        "all",
        "local_one",
        "local_quorum",
        "each_quorum",
        "any",
        "serial",
        "local_serial",
        "eventual",
        "strong",
    ]
)
_Role = Literal["leader", "follower", "learner", "pre-candidate", "candidate", "primary", "replica", "down"]
# BEGIN GENERATED types
_Kind = Literal[
    "siblings",
    "lww",
    "lww-wall",
    "merge",
    "gcounter",
    "counter",
    "orset",
    "map",
    "register",
    "cas",
]
_Placement = Literal[
    "ring",
    "allocated",
    "partitions",
    "slots",
    "modulo",
    "rendezvous",
    "jump",
]

class _Config(TypedDict):
    nodes: int
    seed: int
    like: Literal["dynamo", "cassandra", "redis", "etcd", "dynamodb"] | None
    zones: int
    evenzones: bool
    tokens: int
    replication: int
    read: _Level
    write: _Level
    conflict: _Kind
    ttl: float | None
    placement: _Placement
    sloppy: bool
    sloppyreads: bool
    failfast: bool
    readrepair: Literal["off", "async", "blocking"]
    digests: bool
    hedge: Literal["off", "p99"] | float
    hints: bool
    hintwindow: float
    hintfrom: Literal["write", "outage"]
    hintrate: int
    repair: float
    repairrate: int
    purge: Literal["off", "safe", "grace"]
    purgeevery: float
    grace: float
    detector: Literal["swim", "phi", "off"]
    gossip: float
    health: bool
    memtable: int
    rate: int
    burst: int
    timeout: float
    delay_min: float
    delay_max: float
    loss: float
    duplicate: float
    reorder: float
    mutant: str | None
    mode: Literal["leaderless", "raft", "primary"]
    partitions: int
    heartbeat: float
    election: float
    backlog: int
    prevote: bool
    checkquorum: bool
    leasereads: bool
    splitsize: int
    splitrate: int
    wait: int
    minreplicas: int
    regions: int
    regiondelay: float
    failover: float
    wal: bool
    fsync: float
    sstables: bool
    compaction: object
    bloom: bool
    tombstones: bool
    zoneaware: bool
    memory: int
    eviction: object
    resolver: object
    filter: object
    versions: object
    clock: object
    difference: object
    node: object

# END GENERATED

_T_co = TypeVar("_T_co", covariant=True)

class _Member(TypedDict):
    node: str
    zone: str
    weight: int

class _Topology(TypedDict):
    epoch: int
    members: list[_Member]
    moving: bool
    coming: list[_Member] | None

@final
class Context:
    """The causal context of a key: opaque bytes that record which versions a client has seen. Pass it to the next write of
    that key. Use ``bytes(context)`` and ``Context(data)`` to store it in a cookie or a file.
    """
    def __new__(cls, data: bytes | str, /) -> Self: ...
    def __bytes__(self) -> bytes: ...
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...
    def __hash__(self) -> int: ...
    def __reduce__(self) -> tuple[type[Context], tuple[bytes]]: ...

@final
class Pending(Generic[_T_co]):
    """An in-flight request, returned by the methods of ``cluster.start``. The request makes progress whenever any call on
    the cluster advances virtual time.
    """
    def __class_getitem__(cls, key: object) -> GenericAlias: ...
    def result(self) -> _T_co:
        """Advances virtual time until the request finishes, then returns or raises exactly as the blocking call would. Can
        be called more than once.
        """

@final
class VersionVector:
    """A version vector, which records the writes that have been seen. It holds a counter per actor, which covers all of
    that actor's writes up to the counter, plus individual dots above the counters.

    An actor is one incarnation of a node, such as "n1.1". A plain "n1" means the first incarnation. A dot identifies
    one write by its actor and sequence number.

    >>> mine = VersionVector({"n1": 2})
    >>> theirs = VersionVector({"n1": 1, "n2": 1})
    >>> mine.compare(theirs)
    'concurrent'
    >>> mine.join(theirs)
    VersionVector({'n1.1': 2, 'n2.1': 1})
    """
    def __new__(cls, counters: Mapping[str, int] | None = None, /) -> Self: ...
    def covers(self, dot: tuple[str, int]) -> bool:
        """Returns whether this vector includes the write identified by ``dot``, for example ``("n1.1", 2)``."""
    def join(self, other: VersionVector) -> VersionVector:
        """Returns the merge of two vectors, which includes every write that either has seen."""
    def see(self, dot: tuple[str, int]) -> VersionVector:
        """Returns a copy of this vector that also includes the write identified by ``dot``."""
    def compare(self, other: VersionVector) -> Literal["equal", "before", "after", "concurrent"]:
        """Returns this vector's causal order relative to ``other``: 'equal', 'before', 'after' or 'concurrent'."""
    @property
    def counters(self) -> dict[str, int]:
        """A dict from each actor to its counter. All of the actor's writes up to that counter have been seen."""
    @property
    def beyond(self) -> list[tuple[str, int]]:
        """The individual writes seen above the per-actor counters, as (actor, sequence number) dots."""
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...

@final
class Lease:
    """The holder's view of a lease, returned by acquire_lease() and renew_lease(). After a pause, or with clock skew, the
    holder may wrongly believe that it still has the lease. The protected resource must therefore reject any fencing
    ``token`` lower than the highest one it has seen.
    """
    @property
    def name(self) -> str:
        """The name of the lease."""
    @property
    def holder(self) -> str:
        """The name of the lease's holder."""
    @property
    def token(self) -> int:
        """The fencing token. It increases with every acquisition and is unchanged by a renewal."""
    @property
    def version(self) -> int:
        """The version of the register that stores the lease. The next renewal starts from this version."""
    @property
    def until(self) -> float:
        """The time until which the holder can rely on the lease, in seconds on the same clock as ``cluster.now``."""
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...

@final
class EntryReport:
    """One entry of a replica's log."""
    @property
    def index(self) -> int:
        """The entry's index."""
    @property
    def term(self) -> int:
        """The term of the leader that created the entry."""
    @property
    def text(self) -> str:
        """What the entry does, such as "put cart milk" or "no-op"."""
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...

@final
class ReplicaReport:
    """One replica of a partition. For a node that is down, this describes what is on its disk. ``str()`` gives a one-line
    summary without the log.
    """
    @property
    def node(self) -> str:
        """The node that hosts the replica."""
    @property
    def role(self) -> _Role:
        """'leader', 'follower', 'learner', 'pre-candidate', 'candidate' or 'down'. Primary mode has 'primary' and
        'replica' in place of the first two. A replica is also 'down' if its node runs but has lost the replica's data.
        """
    @property
    def term(self) -> int:
        """The highest term that the replica has seen."""
    @property
    def vote(self) -> str | None:
        """The node that the replica voted for in that term, or None. In primary mode, this is the term's primary."""
    @property
    def commit(self) -> int:
        """The commit index: the highest log index that the replica knows to be committed."""
    @property
    def applied(self) -> int:
        """The index of the last entry that the replica has applied."""
    @property
    def snapshot(self) -> int:
        """The index of the last compacted entry."""
    @property
    def log(self) -> tuple[EntryReport, ...]:
        """The entries that follow the snapshot, oldest first."""
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...

@final
class PartitionReport:
    """One partition and its replicas at the time of the call to partitions() or partition_of(). ``str()`` gives a one-line
    summary.
    """
    @property
    def name(self) -> str:
        """The partition's name, such as "p2", or "p2.1" for a partition that split off "p2"."""
    @property
    def leader(self) -> str | None:
        """The running leader with the highest term, or None if there is no leader."""
    @property
    def term(self) -> int:
        """The leader's term or, without a leader, the highest term of any replica."""
    @property
    def keys(self) -> int:
        """The number of keys on the most up-to-date replica."""
    @property
    def bytes(self) -> int:
        """The size of those keys and their values, in bytes."""
    @property
    def replicas(self) -> tuple[ReplicaReport, ...]:
        """The replicas, in node order."""
    def replica(self, node: str) -> ReplicaReport:
        """Returns the replica on ``node``. Raises InvalidArgument if that node has no replica of this partition."""
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...

@final
class LostWrite:
    """An acknowledged write that the cluster no longer has, returned by lost_writes()."""
    @property
    def key(self) -> bytes:
        """The key, without its table."""
    @property
    def value(self) -> bytes | None:
        """The value that was written, the sum that an increment returned, or None for a delete."""
    @property
    def version(self) -> int:
        """The version that the client received. After a failover in primary mode, another write can get the same one."""
    @property
    def acknowledged(self) -> float:
        """When the client received the acknowledgment, in seconds on the same clock as ``cluster.now``."""
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...

@final
class Read:
    """The result of a get() or of an update. A get() result is truthy if the key has a value. An update result is always
    truthy, because a failed update raises an exception. ``len()`` is 2 or more if concurrent writes left siblings.
    ``int()`` returns the stored number, or the new sum after incr().
    """
    @property
    def values(self) -> list[bytes]:
        """The key's values: a single value, or the siblings in byte order. Empty if the key has no value."""
    @property
    def vectors(self) -> list[str]:
        """The version vector of each sibling, as text. Empty without siblings, or if the recent history doesn't have an
        acknowledged write for each of them.
        """
    @property
    def context(self) -> Context:
        """The causal context. Pass it to the next write of the key, so that the write replaces the versions that this read
        saw.
        """
    @property
    def version(self) -> int:
        """The register's version, which counts its changes. It is 0 for a key that was never written or is not a register."""
    @property
    def value(self) -> bytes | None:
        """The key's single value, or None if it has none. Raises Conflict if there are siblings, because only the caller
        can decide which of ``values`` to keep or how to merge them.
        """
    def __len__(self) -> int: ...
    def __bool__(self) -> bool: ...
    def __int__(self) -> int: ...
    def __reduce__(self) -> tuple[Any, tuple[list[bytes], Context, int, bool]]: ...

@final
class Player:
    """An interactive replay of a run, in which you can rewind and change what happens. A notebook displays it inline, and
    ``save`` writes it to an HTML file.
    """

    @property
    def html(self) -> str:
        """The player as a self-contained HTML page that works offline."""

    def save(self, path: str | PathLike[str]) -> None:
        """Writes the player's HTML page to a file."""

    def _repr_html_(self) -> str: ...

@final
class Trace:
    """An immutable copy of a run's events. ``str()`` gives one line per event, and a notebook displays the trace as a
    space-time diagram.
    """
    @property
    def hash(self) -> str:
        """The hash of the trace, as 16 hexadecimal digits. Identical runs have the same hash in every language binding."""
    @property
    def count(self) -> int:
        """The total number of events in the run. The trace stores only the first ``len()`` of them."""
    def svg(
        self,
        *,
        upkeep: bool = False,
        start: float | timedelta | None = None,
        end: float | timedelta | None = None,
        max_messages: int = 200,
        last: int | None = None,
    ) -> str:
        """Draws the space-time diagram as a standalone SVG document. It covers ``start`` to ``end``, in seconds of virtual
        time, and shows at most ``max_messages`` messages. ``upkeep=True`` includes background messages, such as repair.
        ``last=50`` draws only the last 50 client requests and faults.
        """
    def text(
        self,
        *,
        width: int = 100,
        upkeep: bool = False,
        start: float | timedelta | None = None,
        end: float | timedelta | None = None,
        max_messages: int = 200,
        last: int | None = None,
    ) -> str:
        """Draws the space-time diagram as text, 40 to 400 columns wide. The other arguments are the same as for svg()."""
    def _repr_svg_(self) -> str: ...
    def __copy__(self) -> Self: ...
    def __deepcopy__(self, _memo: object, /) -> Self: ...
    def __len__(self) -> int: ...

@final
class Cluster:
    """A simulated cluster of nodes "n1", "n2", … with virtual time, a seeded network and in-memory disks. The same seed
    and the same calls produce an identical run in every language binding.

    Keys and values are bytes, or str encoded as UTF-8. Values are returned as bytes. Times are float seconds of virtual
    time, and every duration can also be given as a ``datetime.timedelta``. Use the cluster in a ``with`` statement, or
    call close(). Threads may share a cluster, and their calls run one at a time. A cluster created before a fork is
    closed in the child process.

    ``mode`` selects the architecture: 'leaderless', 'raft' (a Raft group per partition) or 'primary' (a primary with
    asynchronous replicas). A setting that doesn't apply to the mode raises InvalidArgument unless it has its default.

    Unless you set it, ``replication`` shrinks to fit a small cluster, as in a script.

    A setting that has no effect, and an event such as a region failover, logs a warning to the "kvorum" logger.

    Six exercises plug in unchanged: ``placement=Ring``, ``resolver=resolve_read``, ``filter=Bloom``,
    ``versions=version_vector``, ``hints=HintStore`` and ``difference=Merkle``. For other code, see ``kvorum.parts``.

    The cluster takes these settings, whose defaults appear in the signature:

    like         a real store to imitate; other settings override its defaults
    nodes        number of nodes, named n1 to nN
    zones        number of zones; nodes are assigned round-robin
    evenzones    whether a key's replicas are spread evenly over the zones
    tokens       virtual nodes (tokens) per node on the ring
    replication  N: the replication factor
    read         R: replicas that must answer a read, or a consistency level
    write        W: replicas that must acknowledge a write, or a consistency level
    conflict     how concurrent writes are resolved
    ttl          default time to live (TTL) of a value
    placement    how keys are assigned to nodes
    sloppy       whether fallback nodes count toward a quorum
    sloppyreads  whether fallback nodes also count toward a read quorum
    failfast     whether a request fails at once if too few replicas are known to be up
    readrepair   how a read repairs a stale replica
    digests      whether the other replicas in a read send only a digest first
    hedge        when a slow read is also sent to an extra replica
    hints        whether hinted handoff stores writes for unreachable replicas
    hintwindow   how long hints are stored for a node that is down
    hintfrom     whether the hint window starts with the outage or with each write
    hintrate     hint replay limit in bytes per second; 0 for no limit
    repair       interval between a node's anti-entropy rounds
    repairrate   anti-entropy limit in bytes per second; 0 for no limit
    purge        when tombstones are purged
    purgeevery   interval between tombstone purges
    grace        minimum age of a tombstone before it can be purged
    detector     which failure detector to use
    gossip       interval between failure detector rounds
    health       whether a node that is itself slow waits longer to suspect others
    memtable     memtable size in bytes before a flush to an SSTable
    rate         requests per second that a node admits; 0 for no limit
    burst        requests admitted in a burst before the rate limit applies
    timeout      request timeout
    delay_min    minimum network delay of a message, in seconds
    delay_max    maximum network delay of a message, in seconds
    loss         fraction of messages that are lost
    duplicate    fraction of messages that are delivered twice
    reorder      fraction of messages that are delivered out of order
    seed         seed for all random choices
    mutant       a deliberate bug to turn on
    mode         how keys are replicated
    partitions   initial number of partitions, each with its own leader
    heartbeat    interval between a leader's heartbeats
    election     minimum time without a leader before an election
    backlog      applied log entries that a replica keeps
    prevote      whether a Raft candidate first checks that it could win
    checkquorum  whether a Raft leader steps down without a majority
    leasereads   whether a Raft leader with a lease reads without a round trip
    splitsize    size in bytes at which a partition splits; 0 for never
    splitrate    requests per second at which a partition splits; 0 for never
    wait         replicas that a primary waits for before it acknowledges
    minreplicas  connected replicas that a primary needs to accept writes
    regions      number of regions; zones are assigned round-robin
    regiondelay  extra one-way delay between regions
    failover     how long a region is down before the others take over
    wal          whether writes go to a write-ahead log
    fsync        interval between fsyncs; 0 to fsync before each acknowledgment
    sstables     whether a full memtable is flushed to disk
    compaction   how SSTables are merged; can also be a custom component
    bloom        whether SSTables have Bloom filters
    tombstones   whether replicas remember deletes
    zoneaware    whether replicas are spread over zones
    memory       memory per node in bytes; 0 for no limit
    eviction     which keys a node evicts when its memory is full; can also be a custom component
    resolver     your code that decides which reply a read returns, and which replicas it repairs
    filter       your code that decides which SSTables may contain a key
    versions     your code that decides which versions are concurrent, and which were overwritten
    clock        your code that decides the timestamps that last-write-wins compares
    difference   your code that decides which leaves of two Merkle trees differ
    node         your code that decides the entire behavior of a node
    """
    def __new__(
        cls,
        # BEGIN GENERATED parameters
        nodes: int = 5,
        *,
        seed: int = 0,
        like: Literal["dynamo", "cassandra", "redis", "etcd", "dynamodb"] | None = None,
        zones: int = 1,
        evenzones: bool = True,
        tokens: int = 16,
        replication: int = 3,
        read: _Level = "quorum",
        write: _Level = "quorum",
        conflict: _Kind | parts.Merge = "siblings",
        ttl: float | timedelta | None = None,
        placement: _Placement | parts.Placement | parts.Solution = "ring",
        sloppy: bool = False,
        sloppyreads: bool = True,
        failfast: bool = False,
        readrepair: bool | Literal["off", "async", "blocking"] = "async",
        digests: bool = True,
        hedge: bool | Literal["off", "p99"] | float | timedelta = "p99",
        hints: bool | Callable[[int], parts.HintStore] | parts.Solution = True,
        hintwindow: float | timedelta = 10800.0,
        hintfrom: Literal["write", "outage"] = "outage",
        hintrate: int = 1048576,
        repair: float | timedelta = 1.0,
        repairrate: int = 0,
        purge: Literal["off", "safe", "grace"] = "safe",
        purgeevery: float | timedelta = 60.0,
        grace: float | timedelta = 60.0,
        detector: Literal["swim", "phi", "off"] | Callable[[int], parts.Suspicion] = "swim",
        gossip: float | timedelta = 1.0,
        health: bool = True,
        memtable: int = 262144,
        rate: int = 0,
        burst: int = 100,
        timeout: float | timedelta = 0.5,
        delay_min: float | timedelta = 0.001,
        delay_max: float | timedelta = 0.005,
        loss: float = 0.0,
        duplicate: float = 0.0,
        reorder: float = 0.0,
        mutant: str | None = None,
        mode: Literal["leaderless", "raft", "primary"] = "leaderless",
        partitions: int = 4,
        heartbeat: float | timedelta = 0.1,
        election: float | timedelta = 0.5,
        backlog: int = 1000,
        prevote: bool = True,
        checkquorum: bool = True,
        leasereads: bool = False,
        splitsize: int = 67108864,
        splitrate: int = 0,
        wait: int = 0,
        minreplicas: int = 0,
        regions: int = 1,
        regiondelay: float | timedelta = 0.025,
        failover: float | timedelta = 10.0,
        wal: bool = True,
        fsync: float | timedelta = 0.0,
        sstables: bool = True,
        compaction: Literal["leveled", "tiered", "off"] | parts.CompactionPicker | None = None,
        bloom: bool = True,
        tombstones: bool = True,
        zoneaware: bool = True,
        memory: int = 0,
        eviction: Literal["off", "lru"] | Callable[[int], parts.EvictionPolicy] | None = None,
        resolver: parts.ReadResolver | parts.Solution | None = None,
        filter: parts.Filter | parts.Solution | None = None,  # noqa: A002
        versions: parts.Causality | parts.Solution | None = None,
        clock: Callable[[], parts.StampClock] | None = None,
        difference: parts.TreeDifference | parts.Solution | None = None,
        node: Callable[[parts.Env], parts.Node] | None = None,
        # END GENERATED
    ) -> Self: ...
    def put(
        self,
        key: bytes | str,
        value: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        context: Context | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        ttl: float | timedelta | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
        wait: int | None = None,
    ) -> Context:
        """Writes a value, waits for W acknowledgments, and returns the write's causal context. With ``context``, the write
        replaces the versions which that context covers. Without it, the write is concurrent with the existing versions.

        ``write`` is a replica count or a consistency level ('one', 'quorum', 'all', 'local_quorum', 'each_quorum',
        'any', ...). ``ttl`` is the value's time to live, in seconds. ``token`` is an idempotency key: retries with the
        same token are applied once. ``to`` restricts the write to the listed replicas. Later reads in the same
        ``session`` see this write.

        In the leader-based modes, a write with ``context`` raises Conflict if the key has changed since that context
        was read. Raft waits for a majority, or for more replicas if ``write`` asks for them.

        In primary mode, ``wait`` is the number of replicas that must have the write before the primary
        acknowledges it, like Redis's WAIT.
        """
    def get(
        self,
        key: bytes | str,
        *,
        via: str | None = None,
        read: _Level | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Read:
        """Reads a key from R replicas. ``read`` is a replica count or a consistency level, as in put(). ``to`` restricts
        the read to the listed replicas. Keys in a 'cas' table are read at 'serial' (the default) or 'local_serial'.
        Reads in a ``session`` never return older data than the session has already written or read.

        In the leader-based modes, a read goes through the leader ('strong') by default. With ``read='eventual'``, one
        replica answers and the value may be stale. That replica is the one on ``via``, if that node has one.
        """
    def mget(
        self,
        keys: Iterable[bytes | str],
        *,
        via: str | None = None,
        read: _Level | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> list[Read]:
        """Reads several keys concurrently, and returns one Read for each key, in the same order. Takes the options of
        get(). The reads are independent, so the result is not a snapshot. If any read fails, this raises the error of
        the first such key after all of them have finished. To handle each key's error separately, use ``start.get()``.
        """
    def delete(
        self,
        key: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        context: Context | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
        wait: int | None = None,
    ) -> Context:
        """Deletes a key by writing a tombstone, and returns the write's causal context. Takes the options of put().
        Without ``context``, it reads the key first and deletes the versions that the replicas return.
        """
    def table(
        self,
        name: str,
        conflict: _Kind = "siblings",
        replication: int | None = None,
        ttl: float | timedelta | None = None,
    ) -> None:
        """Adds a table with its own settings. Requests select the table with ``table=name``.

        ``conflict`` sets how concurrent writes are resolved: 'siblings', 'lww', 'lww-wall', 'merge', or a CRDT
        ('gcounter', 'counter', 'orset', 'map' or 'register'). With 'cas' there are no concurrent writes, because a
        key's replicas reach consensus on every change. ``replication`` and ``ttl`` default to the cluster's settings.
        """
    def incr(
        self,
        key: bytes | str,
        by: int = 1,
        *,
        if_absent: bool = False,
        if_exists: bool = False,
        if_version: int = ...,
        if_value: bytes | str | None = ...,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        ttl: float | timedelta | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
        wait: int | None = None,
    ) -> Read:
        """Adds ``by`` to a counter in a 'counter' table or a (grow-only) 'gcounter' table.

        In a 'cas' table, adds ``by`` to the decimal number in a register, accepts the conditions of cas(), and returns
        the new sum and version. A retry returns the result of the first attempt.
        """
    def cas(
        self,
        key: bytes | str,
        value: bytes | str,
        *,
        if_absent: bool = False,
        if_exists: bool = False,
        if_version: int = ...,
        if_value: bytes | str | None = ...,
        via: str | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        ttl: float | timedelta | None = None,
        token: int | None = None,
        wait: int | None = None,
    ) -> Read:
        """Compare-and-set: writes a value to a register (a key in a 'cas' table) if every condition holds, and returns the
        new version. The key's replicas reach consensus on the write. With no conditions, the write is unconditional.

        ``if_absent`` requires that the key has no value, and ``if_exists`` that it has one. ``if_version`` requires the
        version that a get() returned, and ``if_value`` a specific value. If a condition fails, nothing changes, and
        Conflict is raised with the register's current contents.

        ``if_value=None`` requires that the key has no value, so a get()'s value always works as a condition. So does
        its version, which also notices a value that changed back. ``if_version=None`` raises InvalidArgument.
        """
    def cas_delete(
        self,
        key: bytes | str,
        *,
        if_absent: bool = False,
        if_exists: bool = False,
        if_version: int = ...,
        if_value: bytes | str | None = ...,
        via: str | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        token: int | None = None,
        wait: int | None = None,
    ) -> Read:
        """Deletes a register's value, with the same conditions as cas(). The register's version keeps increasing."""
    def acquire_lease(
        self,
        name: str,
        holder: str,
        ttl: float | timedelta,
        *,
        via: str | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
    ) -> Lease:
        """Acquires a lease in a 'cas' table for ``ttl`` seconds. Raises Conflict, which names the holder, if the lease is
        taken. If Ambiguous is raised, the lease may have been acquired anyway, and it becomes free after ``ttl``.
        """
    def renew_lease(
        self,
        lease: Lease,
        ttl: float | timedelta,
        *,
        via: str | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
    ) -> Lease:
        """Extends a lease to ``ttl`` seconds from now, keeping its fencing token. Raises Conflict if the lease has expired
        or has a different holder.
        """
    def release_lease(
        self,
        lease: Lease,
        *,
        via: str | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
    ) -> None:
        """Releases a lease, which makes it available immediately. Raises Conflict if another holder has since acquired it."""
    def add(
        self,
        key: bytes | str,
        element: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Adds an element to a set in an 'orset' table."""
    def remove(
        self,
        key: bytes | str,
        element: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Removes an element from a set. A concurrent add that this remove has not observed survives."""
    def set(
        self,
        key: bytes | str,
        *words: bytes | str,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Sets a value. Use ``set(key, value)`` in a 'register' table, and ``set(key, field, value)`` in a 'map' table."""
    def unset(
        self,
        key: bytes | str,
        field: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Removes a field from a map. A concurrent write to the field that this call has not observed survives."""
    def lease(
        self,
        name: str,
        holder: str,
        ttl: float | timedelta,
        *,
        via: str | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
    ) -> Held:
        """Holds a lease for the duration of a ``with`` block. Takes the same arguments as acquire_lease().

        with cluster.lease("report", "ann", ttl=10, table="locks") as lease:
            print(lease.token)
        """
    @property
    def start(self) -> Start:
        """Starts requests without waiting for them. ``start.put(...)`` takes the same arguments as put() and returns a
        Pending immediately, as do get, delete, cas, cas_delete, incr, add, remove, set and unset. Call ``result()`` on
        the Pending to wait for the outcome.

            ann = cluster.start.put("seat", "ann", via="n1")
            bob = cluster.start.put("seat", "bob", via="n4")
            ann.result(), bob.result()
        """
    def _send(
        self,
        verb: str,
        key: bytes | str,
        words: tuple[bytes | str | int, ...],
        options: Mapping[str, Any] | None,
    ) -> Pending[Any]:
        """Starts the request named by ``verb`` without waiting for it."""
    @property
    def cache(self) -> CacheHandle:
        """The cache in front of the cluster. Add one with ``cache.create()``, and read through it with ``cache.get()``."""
    @property
    def balancer(self) -> BalancerHandle:
        """The load balancer in front of the cluster. Add one with ``balancer.create()``."""
    @property
    def metadata(self) -> MetadataHandle:
        """The metadata service, which gives clients the partition map. Add one with ``metadata.create()``."""
    @property
    def clients(self) -> ClientsHandle:
        """The clients' timeouts, retries and hedged reads. Set them with ``clients.configure()``."""
    @property
    def regions(self) -> RegionsHandle:
        """The regions of a cluster that was created with ``regions=2`` or more."""
    def _create_cache(self, keywords: Mapping[str, Any] | None) -> None: ...
    def _create_balancer(self, healthcheck: float | timedelta | None) -> None: ...
    def _create_metadata(self, refresh: float | timedelta | None) -> None: ...
    def _configure_clients(self, keywords: Mapping[str, Any] | None) -> None: ...
    def _cached_get(self, key: bytes | str, options: Mapping[str, Any] | None) -> Read: ...
    def _fail_service(self, fault: str) -> None: ...
    def _control_region(self, verb: str, region: str) -> None: ...
    def _region_nodes(self, region: str) -> list[str]: ...
    def _cache_state(self) -> tuple[Any, ...]: ...
    def _balancer_state(self) -> tuple[Any, ...]: ...
    def _metadata_state(self) -> tuple[Any, ...]: ...
    def _clients_state(self) -> tuple[Any, ...]: ...
    def _regions_state(self) -> tuple[Any, ...]: ...
    @property
    def transactions(self) -> TransactionsHandle:
        """The transactions across partitions, and their coordinator. Needs ``mode='raft'``."""
    @property
    def stream(self) -> StreamHandle:
        """The change stream and its consumers. Needs ``mode='raft'``."""
    @property
    def indexes(self) -> IndexesHandle:
        """The secondary indexes. Needs ``mode='raft'``."""
    @property
    def blobs(self) -> BlobsHandle:
        """The large values, which are stored in chunks. Needs ``mode='raft'``."""
    @property
    def migration(self) -> MigrationHandle:
        """The live migration to a second cluster. Needs ``mode='raft'``."""
    def check_serializable(self) -> None:
        """Raises CheckFailed unless transactions and single-key writes appear to run one at a time, in real-time order."""
    def check_unlocked(self, *, within: float | timedelta | None = None) -> None:
        """Raises CheckFailed unless all transactions have released their locks.
        With ``within``, it advances virtual time for up to that long, until the check passes.
        """
    def check_stream(self, *, within: float | timedelta | None = None) -> None:
        """Raises CheckFailed unless every consumer has received every change since its creation, in order for each key.
        With ``within``, it advances virtual time for up to that long, until the check passes.
        """
    def check_indexes(self, *, within: float | timedelta | None = None) -> None:
        """Raises CheckFailed unless every index agrees with the table.
        With ``within``, it advances virtual time for up to that long, until the check passes.
        """
    def check_blobs(self) -> None:
        """Raises CheckFailed unless every read of a large value, and one more of each, returns one whole upload."""
    def _start_service(self, verb: str, arguments: Mapping[str, object]) -> Pending[Any]: ...
    def _transactions_state(self) -> tuple[Any, ...]: ...
    def _worker_states(self) -> dict[str, tuple[Any, ...]]: ...
    def _stream_changes(self, name: str) -> list[tuple[Any, ...]]: ...
    def _collected_chunks(self) -> int: ...
    def _cutover_duration(self) -> float | None: ...
    def scan(
        self,
        start: bytes | str = b"",
        end: bytes | str | None = None,
        *,
        prefix: bytes | str | None = None,
        limit: int = 1000,
        via: str | None = None,
        read: _Level | None = None,
        timeout: float | timedelta | None = None,
        table: str | None = None,
    ) -> list[tuple[bytes, list[bytes]]]:
        """Returns up to ``limit`` keys with their values, in key order, skipping keys that have no value. Scans from
        ``start`` (inclusive) to ``end`` (exclusive), or the keys that begin with ``prefix``. A scan queries every node.
        """
    def join(
        self,
        node: str,
        zone: str | None = None,
        weight: int | None = None,
        *,
        via: str | None = None,
    ) -> int:
        """Adds a node to the cluster, starting a machine for it if needed. Once the members agree on the change, token
        ranges start moving to the new node while reads and writes continue. Returns the epoch in which the move starts;
        call run_until_moved() to wait for it to finish. ``zone`` defaults to the zone with the fewest members, and
        ``weight`` to 1.

        Raises Conflict if another move is in progress, and Ambiguous if the request timed out after the change was
        proposed.
        """
    def leave(self, node: str, dead: bool = False, *, via: str | None = None) -> int:
        """Decommissions a node, which hands off its ranges and then leaves. With ``dead=True``, the cluster does not wait
        for the node, and the other replicas stream its data instead. Returns the epoch, as join() does.
        """
    def replace(self, old: str, new: str, *, via: str | None = None) -> int:
        """Replaces the dead node ``old`` with ``new``, which takes over its zone and weight. Returns the epoch, as join()
        does.
        """
    def change_member(
        self,
        node: str,
        zone: str | None = None,
        weight: int | None = None,
        *,
        via: str | None = None,
    ) -> int:
        """Changes a member's zone or weight. An omitted setting keeps its value. Returns the epoch, as join() does."""
    def set_copies(self, copies: int, table: str | None = None, *, via: str | None = None) -> int:
        """Changes the replication factor of a table, by default the cluster's first table. Returns the epoch, as join()
        does.
        """
    def cancel_move(self, *, via: str | None = None) -> int:
        """Cancels the topology change in progress, keeps the previous topology, and returns the epoch. Raises Conflict if
        no change is in progress.
        """
    def run_until_moved(self, within: float | timedelta = 60.0) -> None:
        """Advances virtual time until all ranges have moved and every running member knows that. Raises CheckFailed if
        this takes longer than ``within`` seconds. Ctrl-C stops it early and leaves the cluster usable.
        """
    def topology(self) -> _Topology:
        """Returns the latest topology as a dict with the keys ``epoch``, ``members``, ``moving`` and ``coming``. While
        ranges are moving, ``coming`` lists the members of the pending topology; otherwise it is None. Each member is a
        dict with the keys ``node``, ``zone`` and ``weight``.
        """
    @overload
    def kill(self, node: str) -> None:
        """Crashes nodes immediately. Writes that they had not fsynced may be torn."""
    @overload
    def kill(self, *nodes: str) -> None:
        """Crashes nodes immediately. Writes that they had not fsynced may be torn."""
    @overload
    def restart(self, node: str) -> None:
        """Restarts killed nodes, which recover their state from disk."""
    @overload
    def restart(self, *nodes: str) -> None:
        """Restarts killed nodes, which recover their state from disk."""
    @overload
    def wipe(self, node: str) -> None:
        """Erases the nodes' disks, killing the nodes first if they are up. They have no data when they restart."""
    @overload
    def wipe(self, *nodes: str) -> None:
        """Erases the nodes' disks, killing the nodes first if they are up. They have no data when they restart."""
    def pause(self, node: str, seconds: float | timedelta) -> None:
        """Freezes a node for ``seconds``. Messages to the node are queued, and delivered in order when it resumes."""
    def partition(self, *groups: Iterable[str]) -> None:
        """Partitions the network into groups that cannot reach each other. Unlisted nodes form one more group."""
    def oneway(self, source: str, target: str) -> None:
        """Drops messages from ``source`` to ``target``. The opposite direction keeps working."""
    def isolate(self, node: str) -> None:
        """Partitions a node from all other nodes, in both directions."""
    def hold(self, source: str, target: str) -> None:
        """Holds back messages from ``source`` to ``target`` until release() or heal() is called."""
    def release(self, source: str, target: str) -> None:
        """Delivers the messages from ``source`` to ``target`` that hold() held back, in their original order."""
    def heal(self) -> None:
        """Ends all network partitions and releases all held messages, so that every node can reach every other."""
    def run_for(self, seconds: float | timedelta) -> None:
        """Advances virtual time by ``seconds``. Ctrl-C stops it early and leaves the cluster usable."""
    def settle(self) -> None:
        """Runs until no request and no message is in flight."""
    def note(self, text: str) -> None:
        """Adds a note to the trace. The note appears in the space-time diagram."""
    def owners(self, key: bytes | str, *, table: str | None = None) -> list[str]:
        """Returns the replicas of a key, primary first."""
    def peek(self, node: str, key: bytes | str, *, table: str | None = None) -> list[bytes]:
        """Returns the values that one node stores for a key, read directly from that node without a quorum."""
    def script(self, line: str) -> Step:
        """Runs any single line of a scenario script on this cluster, for example ``script("clock n2 +30s")``. Returns the
        Step, which is falsy if the expectation after ``->`` or ``expect`` did not hold.
        """
    def play(self) -> Player:
        """Returns a Player that replays the script from ``to_script()``. Also works after close()."""

    def to_script(self) -> str:
        """Returns a scenario script that reproduces this run on a new cluster. Also works after close(). The script does
        not include custom components.
        """
    def is_up(self, node: str) -> bool:
        """Whether a node is running."""
    @property
    def mode(self) -> Literal["leaderless", "raft", "primary"]:
        """The replication mode: 'leaderless', 'raft' or 'primary'."""
    def leader(self, key: bytes | str) -> str:
        """Returns the leader of the partition that holds ``key``. If several running nodes believe that they lead it, this
        is the one with the highest term. If none does, this advances virtual time until one is elected.

        Raises Unavailable if there is no leader after 10 election timeouts, and InvalidArgument in leaderless mode.
        """
    def follower(self, key: bytes | str) -> str:
        """Returns the lowest-numbered running replica of ``key`` that isn't its leader. Waits and raises as leader() does,
        and also raises Unavailable if only the leader is running.
        """
    def partitions(self) -> list[PartitionReport]:
        """Describes every partition of the keys, in hash order, without advancing time. Raises InvalidArgument in
        leaderless mode. To create a network partition, call partition() instead.
        """
    def partition_of(self, key: bytes | str) -> PartitionReport:
        """Describes the partition that holds ``key``, without advancing time. Raises InvalidArgument in leaderless mode."""
    def split(self, key: bytes | str) -> str:
        """Splits the partition that holds ``key`` in half, and advances virtual time until both halves have leaders.
        Returns the name of the new partition, such as "p2.1".

        Raises InvalidArgument unless the mode is 'raft', and Unavailable if the partition has no leader. Raises
        Ambiguous if the split hasn't finished after 10 election timeouts, in which case it may still finish.
        """
    def transfer(self, key: bytes | str, to: str) -> None:
        """Hands leadership of the partition that holds ``key`` to the node ``to``, and advances virtual time until that
        node leads. A Raft leader hands leadership back to the partition's preferred leader after 10 seconds.

        Raises InvalidArgument if ``to`` has no voting replica of the partition, and Unavailable if it is down or there
        is no leader. Raises Ambiguous if it doesn't lead after 10 election timeouts, in which case it still may.
        """
    def lost_writes(self) -> list[LostWrite]:
        """Lists the acknowledged writes that the cluster has lost, oldest first. In primary mode, these are the writes
        that a failover discarded, even if their keys were written again later. Raises InvalidArgument in leaderless
        mode; check_no_lost_writes() works in every mode.
        """
    def check_raft_safety(self) -> None:
        """Raises CheckFailed if any step of the run violated one of Raft's safety properties, such as election safety or
        leader completeness. In the other modes, it raises CheckFailed with `is_unknown` set.
        """
    def check_converged(self) -> None:
        """Raises CheckFailed unless all replicas of every key hold the same versions, no hints are pending, and every node
        that lost its disk has recovered its data.
        """
    def check_no_lost_writes(self) -> None:
        """Raises CheckFailed unless every acknowledged write is still stored, or was overwritten by a write
        that had seen it.
        """
    def check_linearizable(self) -> None:
        """Raises CheckFailed unless the history of every key that holds plain values is linearizable."""
    def check_causal(self) -> None:
        """Raises CheckFailed if an overwritten value reappeared, or if a strict quorum read missed a write that was
        acknowledged before the read began.
        """
    def check_no_resurrection(self) -> None:
        """Raises CheckFailed if a deleted value reappeared."""
    def skipped(self, check: str) -> list[str]:
        """Lists what a check would skip if it ran now, such as the results of scans. ``check`` is the check's
        name in a script, such as "linearizable". A check that passes but skips something also logs a warning
        to the "kvorum" logger.
        """
    def check_topology(self) -> None:
        """Raises CheckFailed if two nodes ever had different topologies for the same epoch."""
    def stats(self) -> dict[str, int]:
        """Returns the counters of all running nodes, summed by name: reads, writes, timeouts, hints_stored, read_repairs,
        repair_bytes, ... A node's counters reset when it restarts.
        """
    @property
    def epoch(self) -> int:
        """The epoch (version number) of the latest topology. A new cluster starts at epoch 1."""
    @property
    def nodes(self) -> list[str]:
        """The names of the nodes, starting with "n1"."""
    @property
    def now(self) -> float:
        """Virtual seconds since the cluster started."""
    @property
    def config(self) -> _Config:
        """The cluster's settings, as a dict keyed by setting name."""
    @property
    def trace(self) -> Trace:
        """A copy of the trace of all events so far. Also available after close()."""
    @property
    def ring(self) -> Ring:
        """The hash ring that places the keys. Raises InvalidArgument if the cluster's ``placement`` does not use a ring."""
    @property
    def closed(self) -> bool:
        """Whether the cluster is closed."""
    def close(self) -> None:
        """Shuts the cluster down. Later operations on it raise Closed. Closing it again has no effect."""
    def __enter__(self) -> Self: ...
    def __exit__(
        self,
        kind: type[BaseException] | None = None,
        error: BaseException | None = None,
        traceback: TracebackType | None = None,
    ) -> None: ...

@final
class Ring:
    """A consistent hash ring with virtual nodes (``tokens``). It shows which nodes store a key, and how much data a
    membership change moves.

    ``nodes`` is a list of unique names, or a node count. ``weights`` maps nodes to weights. ``zones`` is either a zone
    count, with nodes assigned round-robin, or a map from nodes to zones such as "z1". A ring is immutable: add() and
    remove() return a new one.
    """
    def __new__(
        cls,
        nodes: int | Iterable[str],
        *,
        tokens: int = 16,
        seed: int = 0,
        weights: Mapping[str, int] | None = None,
        zones: int | Mapping[str, str] | None = None,
    ) -> Self: ...
    def owner(self, key: bytes | str) -> str:
        """Returns the primary replica of a key."""
    def preference_list(self, key: bytes | str, n: int) -> list[str]:
        """Returns the first ``n`` distinct replicas of a key, primary first. A zone is reused only after every zone has
        been used. The list is shorter if the ring has fewer than ``n`` nodes.
        """
    def add(self, node: str, *, weight: int = 1, zone: str = "z1") -> Ring:
        """Returns a new ring that includes ``node``. Only the new node gains keys."""
    def remove(self, node: str) -> Ring:
        """Returns a new ring without ``node``. Only that node's keys move."""
    def shares(self) -> dict[str, float]:
        """Returns the fraction of the ring for which each node is the primary replica. The fractions sum to 1."""
    def moved(self, other: Ring, keys: int = 100000, *, n: int = 1) -> float:
        """Returns the fraction of replicas that must move when ``other`` replaces this ring, at replication factor ``n``.
        The result is estimated from a sample of ``keys`` keys.
        """
    @property
    def nodes(self) -> list[str]:
        """The names of the nodes, in node ID order."""
    @property
    def tokens(self) -> list[tuple[int, str]]:
        """All (token, node) pairs, in ring order."""
    def text(self, key: bytes | str | None = None, n: int = 3, *, width: int = 100) -> str:
        """Draws the ring as text, 40 to 240 columns wide. With ``key``, also shows the key's ``n`` replicas."""
    def svg(self, key: bytes | str | None = None, n: int = 3) -> str:
        """Draws the ring as a standalone SVG document. With ``key``, also shows the clockwise walk to the key's ``n``
        replicas.
        """
    def _repr_svg_(self) -> str: ...
    def __len__(self) -> int: ...

@final
class Step:
    """One executed line of a script."""
    @property
    def line(self) -> int:
        """The line number in the script, starting at 1."""
    @property
    def source(self) -> str:
        """The line as written, without its expectation and comment."""
    @property
    def label(self) -> str | None:
        """The ``label:`` prefix of the line, if it has one."""
    @property
    def printed(self) -> str:
        """The line's actual result, in the form used after ``->``. A ``show`` command may print several lines."""
    @property
    def expected(self) -> str | None:
        """The expected result written after ``->``, if any."""
    @property
    def ok(self) -> bool:
        """False if ``expected`` differs from ``printed``, or if an ``expect`` failed."""
    @property
    def detail(self) -> str | None:
        """The error's text if the line gave an error, or what a check that passed has skipped."""
    @property
    def title(self) -> str | None:
        """The title of the diagram that a ``show`` line drew."""
    @property
    def svg(self) -> str | None:
        """The diagram that a ``show`` line drew, as a standalone SVG document."""
    def _repr_svg_(self) -> str | None: ...
    def __bool__(self) -> bool: ...

@final
class Report:
    """The result of running a script. A notebook displays it as a space-time diagram."""
    @property
    def passed(self) -> bool:
        """True when every expectation held."""
    @property
    def steps(self) -> list[Step]:
        """The executed lines, in order."""
    @property
    def trace_hash(self) -> str:
        """The hash of the trace. Identical runs have the same hash in every language binding."""
    @property
    def trace(self) -> Trace:
        """The trace of all events in the run."""
    def raise_for_failure(self) -> None:
        """Raises CheckFailed if any expectation failed. The exception lists the failing lines."""
    def svg(self) -> str:
        """The space-time diagram of the run, a standalone SVG document."""
    def _repr_svg_(self) -> str: ...
    def __bool__(self) -> bool: ...

@final
class BloomFilter:
    """A Bloom filter built from ``keys``. ``key in filter`` is true for all of those keys, and for a small fraction of
    other keys (false positives).

    >>> filter = BloomFilter(["milk", "eggs"])
    >>> "milk" in filter
    True
    """
    def __new__(cls, keys: Iterable[bytes | str], bits_per_key: float = 10.0) -> Self: ...
    def __contains__(self, key: object, /) -> bool: ...
    @property
    def size(self) -> int:
        """The size of the filter in memory, in bytes."""

@final
class HybridClock:
    """A hybrid logical clock (HLC). It stays close to the wall clock, but never falls behind a timestamp that it has
    observed. A timestamp is a pair of wall-clock milliseconds and a logical counter.

    >>> clock = HybridClock()
    >>> clock.observe((1_000, 4), now_ms=990)
    >>> clock.stamp(now_ms=991)
    (1000, 5)
    """
    def __new__(cls) -> Self: ...
    def stamp(self, now_ms: int) -> tuple[int, int]:
        """Returns a timestamp for a local event. ``now_ms`` is this machine's wall-clock time."""
    def observe(self, seen: tuple[int, int], now_ms: int) -> None:
        """Advances the clock to a timestamp received from another node. Rejects a timestamp more than a minute in the
        future.
        """

@final
class Cache:
    """A cache of ``size`` bytes with an eviction policy such as 'allkeys-lru', 'allkeys-lfu', 'volatile-ttl',
    'allkeys-s3-fifo' or 'allkeys-w-tinylfu'. ``Cache.POLICIES`` lists them all. The cache has no clock: pass the
    current time as ``now``, in seconds.
    """

    POLICIES: ClassVar[list[str]]
    def __new__(cls, size: int, policy: str = "allkeys-lru", *, seed: int = 0) -> Self: ...
    def get(self, key: bytes | str, *, now: float | timedelta = 0.0) -> bytes | None:
        """The value of a key, or None."""
    def put(
        self,
        key: bytes | str,
        value: bytes | str,
        *,
        ttl: float | timedelta | None = None,
        now: float | timedelta = 0.0,
    ) -> None:
        """Stores a value, evicting other entries if necessary. With ``ttl``, the value expires after that many seconds."""
    def delete(self, key: bytes | str, *, now: float | timedelta = 0.0) -> bool:
        """Removes a key. Returns False if the key was not cached."""
    def stats(self) -> dict[str, int]:
        """Returns the cache's statistics: hits, misses, evictions, refused, entries and bytes."""

@final
class PhiDetector:
    """A phi accrual failure detector for one peer. The suspicion level, phi, grows while no heartbeat arrives, and the
    peer is marked down when phi reaches ``threshold``. Times are in seconds.
    """
    def __new__(
        cls, now: float | timedelta = 0.0, *, threshold: float = 8.0, mean_min: float | timedelta = 1.0
    ) -> Self: ...
    def heartbeat(self, now: float | timedelta) -> None:
        """Records a heartbeat from the peer at time ``now``."""
    def phi(self, now: float | timedelta) -> float:
        """Returns the suspicion level at time ``now``. 0 means no suspicion, and higher values mean that the peer is more
        likely to be down.
        """
    @property
    def convict_at(self) -> float:
        """The time, in seconds, at which the peer will be marked down unless another heartbeat arrives."""

@final
class MerkleTree:
    """A Merkle tree over keys and values. Two trees can find the keys on which they differ by comparing a few hashes.

    >>> mine = MerkleTree({"cart": "milk", "wishlist": "tea"})
    >>> theirs = MerkleTree({"cart": "eggs", "wishlist": "tea"})
    >>> mine.differing(theirs)
    [b'cart']
    """
    def __new__(cls, items: Mapping[Any, bytes | str] | None = None, /) -> Self: ...
    def put(self, key: bytes | str, value: bytes | str) -> None:
        """Sets the value of a key."""
    def remove(self, key: bytes | str) -> bool:
        """Removes a key. Returns False if the key was not in the tree."""
    @property
    def root(self) -> int:
        """The root hash. Trees with the same contents have the same root hash."""
    def differing(self, other: MerkleTree) -> list[bytes]:
        """Returns the keys in the leaves whose hashes differ between the two trees. Only these keys need to be compared
        individually.
        """
    def __len__(self) -> int: ...

@final
class OrSet:
    """An observed-remove set (OR-set), a CRDT in which an add wins over a concurrent remove. ``node`` is a name such as
    "n1" and must be unique to this replica.

    >>> ann, bob = OrSet("n1"), OrSet("n2")
    >>> ann.add("milk")
    >>> bob.merge(ann)
    >>> bob.elements
    [b'milk']
    """
    def __new__(cls, node: str) -> Self: ...
    def add(self, element: bytes | str) -> None:
        """Adds an element to the set."""
    def remove(self, element: bytes | str) -> None:
        """Removes an element. This cancels only the adds that this replica has already observed."""
    def merge(self, other: OrSet) -> None:
        """Merges another replica's state into this replica."""
    @property
    def elements(self) -> list[bytes]:
        """The elements of the set, in sorted order."""
    def __contains__(self, element: object, /) -> bool: ...

@final
class Counter:
    """A PN-counter, a CRDT that supports increments and decrements. ``node`` is a name such as "n1" and must be unique to
    this replica.
    """
    def __new__(cls, node: str) -> Self: ...
    def add(self, by: int = 1, /) -> None:
        """Adds ``by`` to the counter. A negative number decrements it."""
    def merge(self, other: Counter) -> None:
        """Merges another replica's state into this replica."""
    @property
    def value(self) -> int:
        """The sum of all increments and decrements that this replica has seen."""
    def __int__(self) -> int: ...

@final
class Scan:
    """An iterator over the (key, value) pairs of a scan, in key order."""
    def __iter__(self) -> Self: ...
    def __next__(self) -> tuple[bytes, bytes]: ...

@final
class Snapshot:
    """A read-only, point-in-time view of a store."""
    def get(self, key: bytes | str) -> bytes | None:
        """Returns the value that the key had when the snapshot was taken, or None."""
    def scan(
        self,
        start: bytes | str | None = None,
        end: bytes | str | None = None,
        *,
        prefix: bytes | str | None = None,
        reverse: bool | None = None,
    ) -> Scan:
        """Scans the snapshot. Takes the same arguments as Store.scan()."""
    def close(self) -> None:
        """Releases the snapshot, so that the store can reclaim the old versions that it kept alive."""
    def __enter__(self) -> Self: ...
    def __exit__(
        self,
        kind: type[BaseException] | None = None,
        error: BaseException | None = None,
        traceback: TracebackType | None = None,
    ) -> None: ...

_Durability = Literal["memory", "os", "fsync"]

@final
class Store:
    """An embedded store in a directory on a real disk. This is the storage engine that every node uses. Only one process
    can open a store at a time, but threads may share it. Call close(), or use it in a ``with`` statement.

    ``durability`` sets when a write returns: 'fsync' once it would survive a power failure, 'os' once it would survive
    a process crash, and 'memory' immediately. Each write can override this. ``memtable`` and ``cache`` are sizes in
    bytes.

    >>> with Store("cart.store") as store:
    ...     store.put("cart", "milk")
    ...     store["cart"]
    b'milk'
    """
    def __new__(
        cls,
        path: str | PathLike[str],
        *,
        durability: _Durability = "fsync",
        memtable: int = 67108864,
        cache: int = 268435456,
    ) -> Self: ...
    def get(self, key: bytes | str) -> bytes | None:
        """The value of a key, or None."""
    def put(
        self,
        key: bytes | str,
        value: bytes | str,
        *,
        ttl: float | timedelta | None = None,
        durability: _Durability | None = None,
    ) -> None:
        """Writes a value. With ``ttl``, the value expires after that many seconds."""
    def delete(self, key: bytes | str, *, durability: _Durability | None = None) -> None:
        """Deletes a key. It is not an error if the key does not exist."""
    def write_batch(
        self,
        changes: Mapping[Any, bytes | str | None],
        *,
        only_if: Mapping[Any, bytes | str | None] | None = None,
        ttl: float | timedelta | None = None,
        durability: _Durability | None = None,
    ) -> None:
        """Writes several keys atomically. ``changes`` maps each key to its new value, or to None to delete the key.

        ``only_if`` maps keys to the values that they must currently have, where None means that the key must be absent.
        If a condition fails, nothing changes, and Conflict is raised naming the first such key. With ``ttl``, the
        values expire after that many seconds.
        """
    def scan(
        self,
        start: bytes | str | None = None,
        end: bytes | str | None = None,
        *,
        prefix: bytes | str | None = None,
        reverse: bool | None = None,
    ) -> Scan:
        """Returns an iterator over (key, value) pairs in key order, from a snapshot taken by this call. Scans from
        ``start`` (inclusive) to ``end`` (exclusive), or the keys that begin with ``prefix``. ``reverse`` scans in
        descending order.
        """
    def snapshot(self) -> Snapshot:
        """Returns a point-in-time snapshot of the store, which does not see later writes. The space used by the snapshot's
        data is not reclaimed until the snapshot is closed.
        """
    def sync(self) -> None:
        """Fsyncs all writes so far, so that they survive a power failure."""
    def stats(self) -> dict[str, int]:
        """Returns the store's current sizes and its counters since it was opened: runs, table_bytes, flushes, cache_hits,
        ...
        """
    def levels(self) -> str:
        """Returns a text summary of the LSM tree: the sorted runs, SSTables and bytes in each level."""
    @property
    def closed(self) -> bool:
        """Whether the store is closed."""
    def close(self) -> None:
        """Makes all writes durable and releases the directory. Closing the store again has no effect."""
    def __enter__(self) -> Self: ...
    def __exit__(
        self,
        kind: type[BaseException] | None = None,
        error: BaseException | None = None,
        traceback: TracebackType | None = None,
    ) -> None: ...
    def __getitem__(self, key: bytes | str, /) -> bytes: ...
    def __setitem__(self, key: bytes | str, value: bytes | str, /) -> None: ...
    def __delitem__(self, key: bytes | str, /) -> None: ...
    def __contains__(self, key: object, /) -> bool: ...

def hash64(data: bytes | str, seed: int = 0, /) -> int:
    """Returns the 64-bit XXH3 hash of ``data``, which the store uses to place keys. Each ``seed`` selects a different hash
    function.
    """

def _read(
    values: Sequence[bytes], context: Context, version: int, is_change: bool, vectors: Sequence[str] | None = None
) -> Read:
    """Reconstructs a pickled [`Read`]."""

def run_script(text: str, *, name: str = "<script>", seed: int | None = None) -> Report:
    """Parses and runs a scenario script. An invalid script raises ScriptError before anything runs, with ``name`` as the
    file name in front of the line and column. ``seed`` overrides the seed on the script's ``cluster`` line. A failed
    expectation does not stop the run; check ``Report.passed`` and ``Step.ok``.

    Ctrl-C raises KeyboardInterrupt immediately and stops the run.
    """

def cli_main(args: Sequence[str]) -> int:
    """Runs the ``kvorum`` command and returns its exit code. ``args`` starts with the program name."""

def error_codes() -> list[tuple[str, str, bool]]:
    """Returns the exception class name, stable name and retryable flag of each engine error code."""

def _after_fork() -> None:
    """Called by Python in the child after a fork."""

def _design_call(request: str) -> str:
    """Answers a JSON request from ``kvorum.design``."""

def _panic_for_test(cluster: Cluster | None = None) -> None:
    """Panics inside a call on `cluster`, or on a worker thread if no cluster is given, so that tests can check panic
    handling.
    """
