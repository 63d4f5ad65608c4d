from collections.abc import Callable, Iterable, Mapping, Sequence
from os import PathLike
from types import GenericAlias, TracebackType
from typing import Any, ClassVar, Generic, Literal, Self, TypedDict, TypeVar, final

from kvorum import parts
from kvorum.requests import Held, Start

__all__ = [
    "BloomFilter",
    "Cache",
    "Cluster",
    "Context",
    "Counter",
    "HybridClock",
    "Lease",
    "MerkleTree",
    "OrSet",
    "Pending",
    "PhiDetector",
    "Player",
    "Read",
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
    ]
)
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
_Placement = Literal["ring", "allocated", "partitions", "slots", "modulo", "rendezvous", "jump"]

class _Config(TypedDict):
    nodes: int
    seed: int
    zones: int
    tokens: int
    replication: int
    read: _Level
    write: _Level
    conflict: _Kind
    ttl: float | None
    placement: _Placement
    sloppy: bool
    readrepair: Literal["off", "async", "blocking"]
    digests: bool
    hedge: Literal["off", "p99"] | float
    hints: bool
    hintwindow: float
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
    resolver: object
    compaction: object
    filter: object
    versions: object
    clock: object
    difference: object
    eviction: object
    node: object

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
    """What a client has seen of a key: opaque bytes that it hands back with its next write of that key.
    ``bytes(context)`` and ``Context(data)`` carry one through a cookie or a file.
    """
    def __new__(cls, data: bytes | str, /) -> Self: ...
    def __bytes__(self) -> bytes: ...
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...
    def __hash__(self) -> int: ...
    def __reduce__(self) -> tuple[type[Context], tuple[bytes]]: ...

@final
class Pending(Generic[_T_co]):
    """A request under way, of ``cluster.start``. Virtual time passes, and it with it, in whatever else is asked of the cluster."""
    def __class_getitem__(cls, key: object) -> GenericAlias: ...
    def result(self) -> _T_co:
        """Lets virtual time run until the request has ended, and returns what the call without ``start`` would; or raises it.
        It can be asked again.
        """

@final
class VersionVector:
    """Which writes were seen: of each actor all up to a counter, and beyond that single dots. An actor is a node in one of its
    lives, like "n1.1"; a plain "n1" is its first. A dot is an actor and the number of its write.

    >>> mine = VersionVector({"n1": 2})
    >>> theirs = VersionVector({"n1": 1, "n2": 1})
    >>> mine.compare(theirs)
    'concurrent'
    >>> mine.join(theirs)
    VersionVector({'n1.1': 2, 'n2.1': 1})
    """
    def __new__(cls, counters: Mapping[str, int] | None = None, /) -> Self: ...
    def covers(self, dot: tuple[str, int]) -> bool:
        """Whether a write was seen: ``("n1.1", 2)``."""
    def join(self, other: VersionVector) -> VersionVector:
        """All that this one and the other have seen."""
    def see(self, dot: tuple[str, int]) -> VersionVector:
        """This one and one write more."""
    def compare(self, other: VersionVector) -> Literal["equal", "before", "after", "concurrent"]:
        """How this one stands to the other: 'equal', 'before', 'after' or 'concurrent'."""
    @property
    def counters(self) -> dict[str, int]:
        """Of each actor the number up to which all its writes were seen."""
    @property
    def beyond(self) -> list[tuple[str, int]]:
        """The single writes seen beyond that, as dots."""
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...

@final
class Lease:
    """A lease as its holder knows it: what acquire_lease() and renew_lease() return. Its holder may be wrong about it
    after a pause, or where clocks are; so what the lease protects must refuse a ``token`` that is lower than one that
    it has seen.
    """
    @property
    def name(self) -> str:
        """What is held."""
    @property
    def holder(self) -> str:
        """Who holds it."""
    @property
    def token(self) -> int:
        """The fencing token: greater than that of every acquisition before; a renewal keeps it."""
    @property
    def version(self) -> int:
        """The version of its register, which the next renewal builds on."""
    @property
    def until(self) -> float:
        """Until when its holder may count on it, in seconds of ``cluster.now``."""
    def __eq__(self, other: object, /) -> bool: ...
    def __ne__(self, other: object, /) -> bool: ...

@final
class Read:
    """What a get found, or what a change told. A get is true when there is a value, a change always: one that did not take
    place raises. ``len()`` is 2 or more when concurrent writes left siblings; ``int()`` is the number that is there, or the
    sum that an incr() made.
    """
    @property
    def values(self) -> list[bytes]:
        """The value, or the siblings sorted by their bytes; empty when there is none."""
    @property
    def context(self) -> Context:
        """Hand it back with the next write of the key: that write replaces what this read saw."""
    @property
    def version(self) -> int:
        """Of a register, how often it was changed; 0 elsewhere, and for a key that never was."""
    @property
    def value(self) -> bytes | None:
        """The one value, or None when there is none. Siblings raise Conflict: only the caller can say which
        of ``values`` to keep or how to join them.
        """
    def __len__(self) -> int: ...
    def __bool__(self) -> bool: ...
    def __int__(self) -> int: ...
    def __reduce__(self) -> tuple[Any, tuple[list[bytes], Context, int, bool]]: ...

@final
class Player:
    """A run to watch, and to change the past of: a notebook shows it, and ``save`` writes it for a browser."""

    @property
    def html(self) -> str:
        """The page, which needs no other file and no network."""

    def save(self, path: str | PathLike[str]) -> None:
        """Writes the page to a file."""

    def _repr_html_(self) -> str: ...

@final
class Trace:
    """What happened in a run, as it stood when it was taken: ``str()`` gives one line an event, a notebook
    shows the space-time diagram.
    """
    @property
    def hash(self) -> str:
        """16 hexadecimal digits, equal for equal runs in every language."""
    @property
    def count(self) -> int:
        """How many events there were; the first of them are kept (``len()``)."""
    def svg(
        self,
        *,
        upkeep: bool = False,
        start: float | None = None,
        end: float | None = None,
        max_messages: int = 200,
        last: int | None = None,
    ) -> str:
        """The space-time diagram, a standalone SVG document: from ``start`` to ``end``, in seconds of
        virtual time, and at most ``max_messages`` messages; ``upkeep`` adds the store's own (repair).
        ``last=50`` draws the end: the last fifty things that clients asked or that went wrong.
        """
    def text(
        self,
        *,
        width: int = 100,
        upkeep: bool = False,
        start: float | None = None,
        end: float | None = None,
        max_messages: int = 200,
        last: int | None = None,
    ) -> str:
        """The space-time diagram for a terminal of 40 to 400 columns; as svg() otherwise."""
    def _repr_svg_(self) -> str: ...
    def __copy__(self) -> Self: ...
    def __deepcopy__(self, _memo: object, /) -> Self: ...
    def __len__(self) -> int: ...

@final
class Cluster:
    """A cluster of simulated nodes "n1", "n2", …: virtual time, a seeded network, memory disks. One seed
    and the same calls give one run, to the byte, in every language.

    Keys and values are bytes, or str taken as UTF-8; values come back as bytes. Times are float seconds
    of virtual time. Use it in a ``with`` statement, or call close(). Threads may share it: calls take
    turns. A cluster made before a fork is closed in the child.

    An object of yours can take a decision of the nodes, as ``placement=MyRing()``: see ``kvorum.parts``.

    The settings, whose usual values the signature shows:

    nodes        number of nodes, named n1 to nN
    zones        number of zones; nodes are assigned round-robin
    tokens       virtual nodes (tokens) per node on the ring
    replication  N: the replication factor
    read         R: replicas that must answer a read, or a consistency level
    write        W: replicas that must acknowledge a write, or a consistency level
    conflict     how concurrent writes are resolved
    ttl          default time to live (TTL) of a value
    placement    how keys are assigned to nodes
    sloppy       whether fallback nodes count toward a write quorum
    readrepair   how a read repairs a stale replica
    digests      whether the other replicas in a read send only a digest first
    hedge        when a slow read is also sent to an extra replica
    hints        whether hinted handoff stores writes for unreachable replicas
    hintwindow   how long hints are stored for a node that is down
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
    resolver     a part: which reply a read returns, and which replicas it repairs
    compaction   a part: which sorted runs are compacted next
    filter       a part: which SSTables may contain a key
    versions     a part: which versions are concurrent, and which were overwritten
    clock        a part: the timestamps that last-write-wins compares
    difference   a part: which leaves of two Merkle trees differ
    eviction     a part: which block is evicted from a full cache
    node         a part: the entire behavior of a node
    """
    def __new__(
        cls,
        nodes: int = 5,
        *,
        seed: int = 0,
        zones: int = 1,
        tokens: int = 16,
        replication: int = 3,
        read: _Level = 2,
        write: _Level = 2,
        conflict: _Kind | parts.Merge = "siblings",
        ttl: float | None = None,
        placement: _Placement | parts.Placement = "ring",
        sloppy: bool = False,
        readrepair: bool | Literal["off", "async", "blocking"] = "async",
        digests: bool = True,
        hedge: bool | Literal["off", "p99"] | float = "p99",
        hints: bool | Callable[[int], parts.HintStore] = True,
        hintwindow: float = 10800.0,
        hintrate: int = 1048576,
        repair: float = 1.0,
        repairrate: int = 0,
        purge: Literal["off", "safe", "grace"] = "safe",
        purgeevery: float = 60.0,
        grace: float = 60.0,
        detector: Literal["swim", "phi", "off"] | Callable[[int], parts.Suspicion] = "swim",
        gossip: float = 1.0,
        health: bool = True,
        memtable: int = 262144,
        rate: int = 0,
        burst: int = 100,
        timeout: float = 0.5,
        delay_min: float = 0.001,
        delay_max: float = 0.005,
        loss: float = 0.0,
        duplicate: float = 0.0,
        reorder: float = 0.0,
        mutant: str | None = None,
        resolver: parts.ReadResolver | None = None,
        compaction: parts.CompactionPicker | None = None,
        filter: parts.Filter | None = None,  # noqa: A002
        versions: parts.Causality | None = None,
        clock: Callable[[], parts.StampClock] | None = None,
        difference: parts.TreeDifference | None = None,
        eviction: Callable[[int], parts.EvictionPolicy] | None = None,
        node: Callable[[parts.Env], parts.Node] | None = None,
    ) -> Self: ...
    def put(
        self,
        key: bytes | str,
        value: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        context: Context | None = None,
        timeout: float | None = None,
        table: str | None = None,
        ttl: float | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Writes, waits for W acknowledgements, and returns the context of the write. With ``context`` the
        write replaces what that read or write saw; without, it stands beside what is there.

        ``write`` is a number of replicas or a level ('one', 'quorum', 'all', 'local_quorum',
        'each_quorum', 'any', ...). ``ttl`` is how many seconds the value lives. A retry under the same
        ``token`` is applied once. ``to`` names the only owners that take part. Later reads of the same
        ``session`` see this write.
        """
    def get(
        self,
        key: bytes | str,
        *,
        via: str | None = None,
        read: _Level | None = None,
        timeout: float | None = None,
        table: str | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Read:
        """Asks R replicas for a key. ``read`` is a number of replicas or a level, as in put(); ``to`` names
        the only owners that are asked. A key of a table of kind 'cas' is read at 'serial', its default, or
        'local_serial'. A ``session`` reads no less than it wrote or read before.
        """
    def delete(
        self,
        key: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        context: Context | None = None,
        timeout: float | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Writes a tombstone, with the options of put(); returns the context of the write. Without
        ``context`` it reads first, and deletes what the replicas hold.
        """
    def table(
        self,
        name: str,
        conflict: _Kind = "siblings",
        replication: int | None = None,
        ttl: float | None = None,
    ) -> None:
        """Adds a table with settings of its own; requests name it by ``table=name``. ``conflict`` says how
        concurrent writes are kept: 'siblings', 'lww', 'lww-wall', 'merge', or a replicated data type,
        'gcounter', 'counter', 'orset', 'map' or 'register'; with 'cas' there are none, since the owners of a key agree
        on each change of it. ``replication`` and ``ttl`` are the cluster's where they are not given.
        """
    def incr(
        self,
        key: bytes | str,
        by: int = 1,
        *,
        if_absent: bool = False,
        if_exists: bool = False,
        if_version: int | None = None,
        if_value: bytes | str | None = None,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | None = None,
        table: str | None = None,
        ttl: float | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Read:
        """Adds to a counter of a table of kind 'counter', or 'gcounter', which only goes up; or to the decimal number in
        a register of a table of kind 'cas', under the conditions of cas(). Of a register it returns the sum that it
        made and its version; of a retry those of the first try.
        """
    def cas(
        self,
        key: bytes | str,
        value: bytes | str,
        *,
        if_absent: bool = False,
        if_exists: bool = False,
        if_version: int | None = None,
        if_value: bytes | str | None = None,
        via: str | None = None,
        timeout: float | None = None,
        table: str | None = None,
        ttl: float | None = None,
        token: int | None = None,
    ) -> Read:
        """Puts a value into a register, a key of a table of kind 'cas', where every condition holds: the owners of the key
        agree on it. Without a condition the value goes in whatever stands there. Returns the new version.

        ``if_absent`` and ``if_exists`` ask for no value or for one, ``if_version`` for the version that a get() told,
        ``if_value`` for a value. Conflict says what stood there instead, and nothing was changed then.
        """
    def cas_delete(
        self,
        key: bytes | str,
        *,
        if_absent: bool = False,
        if_exists: bool = False,
        if_version: int | None = None,
        if_value: bytes | str | None = None,
        via: str | None = None,
        timeout: float | None = None,
        table: str | None = None,
        token: int | None = None,
    ) -> Read:
        """Takes the value out of a register, under the conditions of cas(). The version goes on rising."""
    def acquire_lease(
        self,
        name: str,
        holder: str,
        ttl: float,
        *,
        via: str | None = None,
        timeout: float | None = None,
        table: str | None = None,
    ) -> Lease:
        """Acquires a lease of a table of kind 'cas' for ``ttl`` seconds. Conflict says who holds it. After Ambiguous it
        may be held in this name with nobody knowing it, and is free again after ``ttl``.
        """
    def renew_lease(
        self,
        lease: Lease,
        ttl: float,
        *,
        via: str | None = None,
        timeout: float | None = None,
        table: str | None = None,
    ) -> Lease:
        """Holds a lease for ``ttl`` seconds from now on; its token stays. Conflict says that it has expired, or that
        another holds it.
        """
    def release_lease(
        self,
        lease: Lease,
        *,
        via: str | None = None,
        timeout: float | None = None,
        table: str | None = None,
    ) -> None:
        """Gives a lease back, so that it is free at once. Conflict says that another has acquired it since."""
    def add(
        self,
        key: bytes | str,
        element: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Puts an element into a set of a table of kind 'orset'."""
    def remove(
        self,
        key: bytes | str,
        element: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Takes an element out of a set; an add that this remove has not seen stays."""
    def set(
        self,
        key: bytes | str,
        *words: bytes | str,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Gives a register of a table of kind 'register' a value, ``set(key, value)``, or a field of a map,
        ``set(key, field, value)``.
        """
    def unset(
        self,
        key: bytes | str,
        field: bytes | str,
        *,
        via: str | None = None,
        write: _Level | None = None,
        timeout: float | None = None,
        table: str | None = None,
        token: int | None = None,
        to: Iterable[str] | None = None,
        session: str | None = None,
    ) -> Context:
        """Takes a field out of a map; a value that this has not seen stays."""
    def lease(
        self,
        name: str,
        holder: str,
        ttl: float,
        *,
        via: str | None = None,
        timeout: float | None = None,
        table: str | None = None,
    ) -> Held:
        """Holds a lease in a ``with`` block, on the terms of acquire_lease().

        with cluster.lease("report", "ann", ttl=10, table="locks") as lease:
            print(lease.token)
        """
    @property
    def start(self) -> Start:
        """Requests that do not wait: ``start.put(...)`` takes what put() takes, and returns at once; so do get, delete, cas,
        cas_delete, incr, add, remove, set and unset. ``result()`` of what they return waits.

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
        """Sends a request by its name."""
    def scan(
        self,
        start: bytes | str = b"",
        end: bytes | str | None = None,
        *,
        prefix: bytes | str | None = None,
        limit: int = 1000,
        via: str | None = None,
        read: _Level | None = None,
        timeout: float | None = None,
        table: str | None = None,
    ) -> list[tuple[bytes, list[bytes]]]:
        """The first ``limit`` keys that have a value, with their values, in key order: from ``start`` on and
        up to ``end``, which is left out; or those that begin with ``prefix``. Every node is asked.
        """
    def join(
        self,
        node: str,
        zone: str | None = None,
        weight: int | None = None,
        *,
        via: str | None = None,
    ) -> int:
        """Lets a node join, and starts a machine for it if there is none: the members agree, and its ranges begin to move to
        it while reads and writes go on. Returns the epoch in which they do. Without ``zone`` it joins the one that has
        fewest members; ``weight`` is 1 where it is not given. run_until_moved() waits for the end.

        Conflict says that another move is under way; Ambiguous that time ran out with the change proposed.
        """
    def leave(self, node: str, dead: bool = False, *, via: str | None = None) -> int:
        """Lets a node leave: it gives away what it owns, and goes. One that is ``dead`` is not waited for; others send what
        it held. Returns the epoch, as join() does.
        """
    def replace(self, old: str, new: str, *, via: str | None = None) -> int:
        """Lets a node take the place of a dead one, with its zone and weight. Returns the epoch, as join() does."""
    def change_member(
        self,
        node: str,
        zone: str | None = None,
        weight: int | None = None,
        *,
        via: str | None = None,
    ) -> int:
        """Gives a member another zone or weight; what is not given stays. Returns the epoch, as join() does."""
    def set_copies(self, copies: int, table: str | None = None, *, via: str | None = None) -> int:
        """Gives a table another number of copies of each key, or the cluster's first where none is named. Returns the epoch,
        as join() does.
        """
    def cancel_move(self, *, via: str | None = None) -> int:
        """Gives the move under way up: all stays as it was before it. Conflict says that none is. Returns the epoch."""
    def run_until_moved(self, within: float = 60.0) -> None:
        """Lets virtual time pass until no range moves and every member that is up knows it. Raises CheckFailed where that
        has not come after ``within`` seconds. Ctrl-C ends it early, with the cluster whole.
        """
    def topology(self) -> _Topology:
        """Who belongs to the cluster in the newest epoch: ``epoch``, ``members`` and, while ranges are ``moving``, the
        members that are ``coming``, else None. A member has its ``node``, ``zone`` and ``weight``.
        """
    def kill(self, *nodes: str) -> None:
        """Stops nodes at once; what their disks had not synced may be torn."""
    def restart(self, *nodes: str) -> None:
        """Brings killed nodes back from their disks."""
    def wipe(self, *nodes: str) -> None:
        """Takes nodes' disks away, killing those that are up: their next start finds nothing."""
    def pause(self, node: str, seconds: float) -> None:
        """Freezes a node for so many seconds; what reaches it waits, and comes in order when it goes on."""
    def partition(self, *groups: Iterable[str]) -> None:
        """Splits the cluster into groups that cannot reach each other; nodes named in none form one more."""
    def oneway(self, source: str, target: str) -> None:
        """Lets one node no longer reach another, in this direction only."""
    def isolate(self, node: str) -> None:
        """Cuts a node off from all others, both ways."""
    def hold(self, source: str, target: str) -> None:
        """Keeps messages from one node to another back until release() or heal()."""
    def release(self, source: str, target: str) -> None:
        """Lets messages that hold() kept back go, in their order."""
    def heal(self) -> None:
        """Ends every cut and every hold: each node reaches every other again."""
    def run_for(self, seconds: float) -> None:
        """Lets virtual time pass. Ctrl-C ends it early, with the cluster whole."""
    def settle(self) -> None:
        """Runs until no request and no message is in flight."""
    def note(self, text: str) -> None:
        """Puts a remark into the trace, for the reader of its picture."""
    def owners(self, key: bytes | str, *, table: str | None = None) -> list[str]:
        """The nodes that keep a key, the preferred one first."""
    def peek(self, node: str, key: bytes | str, *, table: str | None = None) -> list[bytes]:
        """The values that one node holds of a key, read past every quorum."""
    def script(self, line: str) -> Step:
        """Runs a line of a scenario script on this cluster, whatever it does: ``script("clock n2 +30s")``. Returns the step,
        which is false where what stands after ``->`` or ``expect`` did not come true.
        """
    def play(self) -> Player:
        """The run in the player, as ``to_script()`` has it; also once the cluster is closed."""

    def to_script(self) -> str:
        """A scenario script that asks the same of a new cluster, so that the same happens; also once this one is closed. Parts
        of yours stand in no script.
        """
    def is_up(self, node: str) -> bool:
        """Whether a node is running."""
    def check_converged(self) -> None:
        """Raises CheckFailed unless every replica of every key holds the same versions, no hint waits, and
        no node is short of data after it lost its disk.
        """
    def check_no_lost_writes(self) -> None:
        """Raises CheckFailed unless every write acknowledged at a quorum is still there, or was superseded
        knowingly.
        """
    def check_linearizable(self) -> None:
        """Raises CheckFailed unless each key of plain values behaved as one register."""
    def check_causal(self) -> None:
        """Raises CheckFailed when an overwritten value returned, or a strict read missed what was
        acknowledged before it.
        """
    def check_no_resurrection(self) -> None:
        """Raises CheckFailed when a deleted value returned."""
    def skipped(self, check: str) -> list[str]:
        """Lists what a check would skip if it ran now, such as registers with a TTL. ``check`` is the check's
        name in a script, such as "linearizable". A check that passes but skips something also logs a warning
        to the "kvorum" logger.
        """
    def check_topology(self) -> None:
        """Raises CheckFailed when two nodes ever believed in different owners for one epoch."""
    def stats(self) -> dict[str, int]:
        """What all nodes that are up have counted since each started, by name: reads, writes, timeouts,
        hints_stored, read_repairs, repair_bytes, ...
        """
    @property
    def epoch(self) -> int:
        """The number of the newest topology: 1 is what the cluster was founded with."""
    @property
    def nodes(self) -> list[str]:
        """The nodes, "n1" first."""
    @property
    def now(self) -> float:
        """Virtual seconds since the cluster started."""
    @property
    def config(self) -> _Config:
        """The settings, by name."""
    @property
    def trace(self) -> Trace:
        """What has happened so far; also once the cluster is closed."""
    @property
    def ring(self) -> Ring:
        """The ring that places keys; InvalidArgument when ``placement`` is another."""
    @property
    def closed(self) -> bool:
        """Whether the cluster is closed."""
    def close(self) -> None:
        """Ends the cluster; every later call raises Closed. Closing twice is fine."""
    def __enter__(self) -> Self: ...
    def __exit__(
        self,
        kind: type[BaseException] | None = None,
        error: BaseException | None = None,
        traceback: TracebackType | None = None,
    ) -> None: ...

@final
class Ring:
    """A hash ring with tokens: which nodes hold a key, and what a change of nodes moves. ``nodes`` is a
    list of names, any that tell them apart, or a number of nodes; ``weights`` maps a node to its weight; ``zones`` is a number of
    zones, dealt in turn, or maps a node to its zone ("z1"). A ring never changes: add() and remove()
    give a new one.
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
        """The first node for a key."""
    def preference_list(self, key: bytes | str, n: int) -> list[str]:
        """The first ``n`` distinct nodes for a key, the preferred one first; a zone is used again only when
        no other is left. Fewer when the ring has fewer nodes.
        """
    def add(self, node: str, *, weight: int = 1, zone: str = "z1") -> Ring:
        """The ring after a node has joined; only the new node gains keys."""
    def remove(self, node: str) -> Ring:
        """The ring after a node has left; only its keys find a new owner."""
    def shares(self) -> dict[str, float]:
        """Each node's share of the ring as a first owner; they sum to 1."""
    def moved(self, other: Ring, keys: int = 100000, *, n: int = 1) -> float:
        """The share of copies that have to be sent when ``other`` replaces this ring, at ``n`` copies of
        each key, counted over ``keys`` keys.
        """
    @property
    def nodes(self) -> list[str]:
        """The nodes, lowest first."""
    @property
    def tokens(self) -> list[tuple[int, str]]:
        """Every token with its node, in ring order."""
    def text(self, key: bytes | str | None = None, n: int = 3, *, width: int = 100) -> str:
        """The ring as text, for a terminal of 40 to 240 columns; with a key, its ``n`` owners."""
    def svg(self, key: bytes | str | None = None, n: int = 3) -> str:
        """The ring as a standalone SVG document; with a key, the walk to its ``n`` owners."""
    def _repr_svg_(self) -> str: ...
    def __len__(self) -> int: ...

@final
class Step:
    """One executed line of a script."""
    @property
    def line(self) -> int:
        """Line in the script, from 1."""
    @property
    def source(self) -> str:
        """The line as written, without its expectation and comment."""
    @property
    def label(self) -> str | None:
        """The ``label:`` before it."""
    @property
    def printed(self) -> str:
        """What happened, as it would stand after ``->``; ``show`` may print several lines."""
    @property
    def expected(self) -> str | None:
        """What stood after ``->``."""
    @property
    def ok(self) -> bool:
        """False where ``expected`` differs from ``printed``, or an ``expect`` failed."""
    @property
    def detail(self) -> str | None:
        """The error's text if the line gave an error, or what a check that passed has skipped."""
    @property
    def title(self) -> str | None:
        """What the picture of a ``show`` line shows."""
    @property
    def svg(self) -> str | None:
        """The picture of a ``show`` line, a standalone SVG document."""
    def _repr_svg_(self) -> str | None: ...
    def __bool__(self) -> bool: ...

@final
class Report:
    """A whole run of a script. A notebook shows its space-time diagram."""
    @property
    def passed(self) -> bool:
        """True when every expectation held."""
    @property
    def steps(self) -> list[Step]:
        """The executed lines, in order."""
    @property
    def trace_hash(self) -> str:
        """The hash of the trace: equal for equal runs, in every language."""
    @property
    def trace(self) -> Trace:
        """What happened, step by step."""
    def raise_for_failure(self) -> None:
        """Raises CheckFailed, with each line that did not come true, unless every expectation held."""
    def svg(self) -> str:
        """The space-time diagram of the run, a standalone SVG document."""
    def _repr_svg_(self) -> str: ...
    def __bool__(self) -> bool: ...

@final
class BloomFilter:
    """A Bloom filter of some keys: ``key in filter`` is true for each of them, and for few others.

    >>> filter = BloomFilter(["milk", "eggs"])
    >>> "milk" in filter
    True
    """
    def __new__(cls, keys: Iterable[bytes | str], bits_per_key: float = 10.0) -> Self: ...
    def __contains__(self, key: object, /) -> bool: ...
    @property
    def size(self) -> int:
        """Memory that it takes, bytes."""

@final
class HybridClock:
    """A hybrid logical clock: close to the wall clock, and never behind what it has seen. A stamp is milliseconds and a count.

    >>> clock = HybridClock()
    >>> clock.observe((1_000, 4), now_ms=990)
    >>> clock.stamp(now_ms=991)
    (1000, 5)
    """
    def __new__(cls) -> Self: ...
    def stamp(self, now_ms: int) -> tuple[int, int]:
        """A stamp for something that happens now, by this machine's clock."""
    def observe(self, seen: tuple[int, int], now_ms: int) -> None:
        """Takes note of a stamp that came from elsewhere. One that lies over a minute ahead is refused."""

@final
class Cache:
    """A cache of ``size`` bytes that evicts by a policy: 'allkeys-lru', 'allkeys-lfu', 'volatile-ttl', 'allkeys-s3-fifo',
    'allkeys-w-tinylfu' and others; ``Cache.POLICIES`` has their names. Time is what ``now`` says, in seconds.
    """

    POLICIES: ClassVar[list[str]]
    def __new__(cls, size: int, policy: str = "allkeys-lru", *, seed: int = 0) -> Self: ...
    def get(self, key: bytes | str, *, now: float = 0.0) -> bytes | None:
        """The value of a key, or None."""
    def put(self, key: bytes | str, value: bytes | str, *, ttl: float | None = None, now: float = 0.0) -> None:
        """Gives a key a value, for ``ttl`` seconds where that is given; others leave where room is needed."""
    def delete(self, key: bytes | str, *, now: float = 0.0) -> bool:
        """Removes a key; false when it was not there."""
    def stats(self) -> dict[str, int]:
        """What it did and holds: hits, misses, evictions, refused, entries, bytes."""

@final
class PhiDetector:
    """The suspicion of one peer, whose heartbeats it is told of: phi grows with its silence, and at ``threshold`` the peer is
    taken for dead. Times are seconds.
    """
    def __new__(cls, now: float = 0.0, *, threshold: float = 8.0, mean_min: float = 1.0) -> Self: ...
    def heartbeat(self, now: float) -> None:
        """The peer was heard of."""
    def phi(self, now: float) -> float:
        """How unlikely its silence is by now; 0 is not at all."""
    @property
    def convict_at(self) -> float:
        """When it is taken for dead if nothing more is heard."""

@final
class MerkleTree:
    """A hash tree over keys and values: two of them find the keys that differ by comparing few hashes.

    >>> mine = MerkleTree({"cart": "milk", "wishlist": "tea"})
    >>> theirs = MerkleTree({"cart": "eggs", "wishlist": "tea"})
    >>> mine.differing(theirs)
    [b'cart']
    """
    def __new__(cls, items: Mapping[Any, bytes | str] | None = None, /) -> Self: ...
    def put(self, key: bytes | str, value: bytes | str) -> None:
        """Gives a key a value."""
    def remove(self, key: bytes | str) -> bool:
        """Takes a key out; false when it was not there."""
    @property
    def root(self) -> int:
        """The hash over all: equal where all is."""
    def differing(self, other: MerkleTree) -> list[bytes]:
        """The keys in leaves that differ: all that have to be compared one by one."""
    def __len__(self) -> int: ...

@final
class OrSet:
    """A set whose replicas merge (OR-set): an add stays beside a remove that had not seen it. ``node`` names this replica,
    like "n1", and no other.

    >>> ann, bob = OrSet("n1"), OrSet("n2")
    >>> ann.add("milk")
    >>> bob.merge(ann)
    >>> bob.elements
    [b'milk']
    """
    def __new__(cls, node: str) -> Self: ...
    def add(self, element: bytes | str) -> None:
        """Puts an element in."""
    def remove(self, element: bytes | str) -> None:
        """Takes an element out, as far as this replica has seen it put in."""
    def merge(self, other: OrSet) -> None:
        """Takes in all that another replica knows."""
    @property
    def elements(self) -> list[bytes]:
        """What is in it, sorted."""
    def __contains__(self, element: object, /) -> bool: ...

@final
class Counter:
    """A counter whose replicas add up (PN-counter). ``node`` names this replica, like "n1", and no other."""
    def __new__(cls, node: str) -> Self: ...
    def add(self, by: int = 1, /) -> None:
        """Adds to it; less than 0 takes away."""
    def merge(self, other: Counter) -> None:
        """Takes in all that another replica knows."""
    @property
    def value(self) -> int:
        """The sum, as far as this replica knows."""
    def __int__(self) -> int: ...

@final
class Scan:
    """Keys with their values, in order."""
    def __iter__(self) -> Self: ...
    def __next__(self) -> tuple[bytes, bytes]: ...

@final
class Snapshot:
    """A store as it stood at one moment."""
    def get(self, key: bytes | str) -> bytes | None:
        """The value that a key had, or None."""
    def scan(
        self,
        start: bytes | str | None = None,
        end: bytes | str | None = None,
        *,
        prefix: bytes | str | None = None,
        reverse: bool | None = None,
    ) -> Scan:
        """The keys with their values, as Store.scan() has them."""
    def close(self) -> None:
        """Lets go of what it sees."""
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
    """The embedded store of a folder, on a real disk: what lies under every node. One process has it open at a time; threads
    may share it. Close it, or use it in a ``with`` statement.

    ``durability`` says when a write returns: 'fsync', when it survives a power cut; 'os', when it survives the process;
    'memory', at once. Each write can say its own. ``memtable`` and ``cache`` are bytes.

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
        ttl: float | None = None,
        durability: _Durability | None = None,
    ) -> None:
        """Gives a key a value, which lives for ``ttl`` seconds where that is given."""
    def delete(self, key: bytes | str, *, durability: _Durability | None = None) -> None:
        """Removes a key, whether it is there or not."""
    def write_batch(
        self,
        changes: Mapping[Any, bytes | str | None],
        *,
        only_if: Mapping[Any, bytes | str | None] | None = None,
        ttl: float | None = None,
        durability: _Durability | None = None,
    ) -> None:
        """Writes several keys, all or none: a mapping from keys to values, or None to remove one.

        With ``only_if`` it is done where each of its keys has that value, or with None no value; else Conflict names the
        first that has not, and nothing changed. With ``ttl`` the values live for so many seconds.
        """
    def scan(
        self,
        start: bytes | str | None = None,
        end: bytes | str | None = None,
        *,
        prefix: bytes | str | None = None,
        reverse: bool | None = None,
    ) -> Scan:
        """The keys with their values, in order: from ``start`` on and up to ``end``, which is left out; or those that begin with
        ``prefix``; ``reverse`` begins at the end. They are as they stood when this was called.
        """
    def snapshot(self) -> Snapshot:
        """The store as it stands now: later writes do not show in it. It keeps the space of what it sees until it is closed."""
    def sync(self) -> None:
        """Makes every write so far survive a power cut."""
    def stats(self) -> dict[str, int]:
        """What the store holds, and has counted since it was opened: runs, table_bytes, flushes, cache_hits, ..."""
    def levels(self) -> str:
        """Its levels as text: runs, tables and bytes."""
    @property
    def closed(self) -> bool:
        """Whether it is closed."""
    def close(self) -> None:
        """Makes every write durable and lets the folder go. Closing twice is fine."""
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
    """The store's one hash, XXH3 of 64 bits: keys are placed by it. Each ``seed`` makes another one."""

def _read(values: Sequence[bytes], context: Context, version: int, is_change: bool) -> Read:
    """A [`Read`] that was pickled."""

def run_script(text: str, *, name: str = "<script>", seed: int | None = None) -> Report:
    """Parses and runs a scenario script. ``name`` stands before line and column in a ScriptError, which
    comes before anything runs; ``seed`` replaces the one of the script's ``cluster`` line. A line whose
    expectation fails does not stop the run: see ``Report.passed`` and ``Step.ok``.

    Ctrl-C raises KeyboardInterrupt at once and stops the run.
    """

def cli_main(args: Sequence[str]) -> int:
    """Runs the command on ``args``, the program's name first; returns its exit code."""

def error_codes() -> list[tuple[str, str, bool]]:
    """The engine's table of errors: class, stable name, whether a retry helps."""

def _after_fork() -> None:
    """Called by Python in the child after a fork."""

def _panic_for_test(cluster: Cluster | None = None) -> None:
    """Panics inside a cluster's guard, or inside a bare one: the tests see what becomes of it."""
