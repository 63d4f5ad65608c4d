"""Custom components, which make one of the engine's decisions inside a running cluster.

A class or module that solves one of six exercises needs nothing from here. Pass it unchanged, as in
``placement=Ring``, ``resolver=resolve_read``, ``filter=Bloom``, ``versions=version_vector``, ``hints=HintStore`` or
``difference=Merkle``.

For other code, each protocol here lists a component's methods. Pass any object that has them as that setting:

>>> from kvorum import Cluster
>>> from kvorum.parts import Member
>>> class Alphabet:
...     def owners(self, key: bytes, copies: int, members: list[Member]) -> list[str]:
...         first = key[0] % len(members)
...         return [member.node for member in members[first:] + members[:first]][:copies]
>>> with Cluster(nodes=5, placement=Alphabet()) as cluster:
...     cluster.owners("cart")
['n5', 'n1', 'n2']

============  ======  ==========================================================================================
setting       lesson  decides
============  ======  ==========================================================================================
placement     2       which nodes own a key: :class:`Placement`
resolver      3       what the answers to a read come to, and whom it repairs: :class:`ReadResolver`
compaction    5       which sorted runs on a disk are merged next: :class:`CompactionPicker`
filter        5       which tables on a disk may hold a key: :class:`Filter`
detector      6       how suspicious the silence of a peer is: the class of a :class:`Suspicion`
conflict      7       the one value that concurrent ones are shown as: :class:`Merge`
versions      7       which versions stand beside each other, and which were replaced: :class:`Causality`
clock         7       the stamps by which the last write wins: the class of a :class:`StampClock`
hints         8       which writes are kept for a node that is away: the class of a :class:`HintStore`
difference    8       in which places two hash trees differ: :class:`TreeDifference`
eviction      9       which block leaves a cache that is full: the class of an :class:`EvictionPolicy`
node          10      all that a node does: the class of a :class:`Node`
============  ======  ==========================================================================================

A component that keeps state for a node is passed as a class or a factory, and each node creates one whenever it starts.

A seed gives the same run as long as a component depends only on its arguments. An exception or an invalid result fails
the current call with :class:`kvorum.PartFailed`. The built-in decision takes its place, and the cluster keeps running.
A component cannot call its cluster, which is waiting for it.
"""

import pickle
from collections.abc import Callable, Iterable, Sequence
from functools import total_ordering
from random import Random
from types import ModuleType
from typing import NamedTuple, Protocol, TypeAlias

from kvorum._native import VersionVector

__all__ = [
    "Causality",
    "CompactionPicker",
    "Dot",
    "Env",
    "EvictionPolicy",
    "Filter",
    "Hint",
    "HintStore",
    "Member",
    "Merge",
    "Node",
    "Placement",
    "ReadResolver",
    "Reply",
    "Run",
    "Solution",
    "Stamp",
    "StampClock",
    "Suspicion",
    "TreeDifference",
    "Versions",
]

Solution: TypeAlias = type[object] | ModuleType | Callable[..., object]
"""The class, module or function that solves an exercise."""


class Member(NamedTuple):
    """A node as placement sees it."""

    node: str
    zone: str
    weight: int


class Placement(Protocol):
    """Which nodes own a key."""

    def owners(self, key: bytes, copies: int, members: list[Member]) -> Sequence[str]:
        """The nodes that own ``key``, the preferred one first: ``copies`` of the members, each once.

        It is asked once for each key and set of members, and must go by them alone.
        """


@total_ordering
class Stamp(NamedTuple):
    """When a write happened: a wall clock's milliseconds, a count within one, and who stamped it."""

    wall_ms: int
    logical: int
    node: str

    def __lt__(self, other: tuple[object, ...]) -> bool:
        """Ties go by the node's number: n2 is before n10."""
        if not isinstance(other, Stamp):
            return NotImplemented
        mine, theirs = int(self.node[1:]), int(other.node[1:])
        return (self.wall_ms, self.logical, mine) < (other.wall_ms, other.logical, theirs)


class Reply(NamedTuple):
    """What one replica holds of a key: nothing but a late stamp where it was deleted."""

    node: str
    values: list[bytes]
    stamp: Stamp
    seen: VersionVector


class ReadResolver(Protocol):
    """What the answers to a read come to."""

    def resolve(self, replies: list[Reply]) -> tuple[str, Sequence[str]] | None:
        """The node whose reply the client gets, and the nodes that are sent it; None lets the replies be merged."""


class Run(NamedTuple):
    """Sorted tables whose ranges do not overlap. The higher number is the newer run of a level."""

    number: int
    bytes: int
    entries: int
    deletes: int


class CompactionPicker(Protocol):
    """Which sorted runs on a disk are merged next."""

    def pick(self, levels: list[list[Run]]) -> tuple[Sequence[int], int] | None:
        """The numbers of the runs that are merged into one, and the level that takes it; None where all may stay.

        Each level has its newest run first. No run may pass one that stays and is newer or older than it.
        """


class Filter(Protocol):
    """Which tables on a disk may hold a key. Keys come as 64-bit hashes."""

    def build(self, hashes: list[int], bits_per_key: float) -> bytes:
        """The filter of a table with these keys."""

    def may_contain(self, built: bytes, key_hash: int) -> bool:
        """Whether a key may be in the table of that filter, as it was built. False for one that is loses it."""


class Suspicion(Protocol):
    """How suspicious the silence of one peer is. Times are whole nanoseconds; the class is given that of now."""

    def heartbeat(self, now: int) -> None:
        """The peer was heard of."""

    def restart(self, now: int) -> None:
        """The peer was heard of, and the silence before it says nothing: it has restarted."""

    def phi(self, now: int) -> float:
        """What speaks against the peer; 0 is nothing."""

    def convict_at(self) -> int:
        """When it is taken for dead if nothing more is heard."""


class Merge(Protocol):
    """The one value that concurrent ones are shown as."""

    def merge(self, values: list[bytes]) -> bytes:
        """``values`` are two or more, sorted; the answer must go by nothing else."""


class Dot(NamedTuple):
    """One write of a key: who wrote, like "n1.1", and the number of this write among that actor's."""

    actor: str
    counter: int


class Versions(NamedTuple):
    """What a replica knows of a key: the writes that it has seen, and those whose versions stand."""

    seen: VersionVector
    live: Sequence[Dot]


class Causality(Protocol):
    """Which versions of a key stand beside each other, and which were replaced."""

    def update(self, versions: Versions, dot: Dot, context: VersionVector) -> Versions:
        """After a write ``dot`` by a client that had seen ``context``."""

    def sync(self, mine: Versions, theirs: Versions) -> Versions:
        """After one replica has taken in all that another one knows."""


class StampClock(Protocol):
    """The stamps by which the last write wins."""

    def stamp(self, now_ms: int) -> tuple[int, int]:
        """Milliseconds and a count for a write that happens now, by this machine's clock."""

    def observe(self, seen: Stamp, now_ms: int) -> None:
        """Takes note of a stamp of another node, or of an earlier life."""


class Hint(NamedTuple):
    """A write that waits for a node that was away: its number, its key, and when it was kept."""

    number: int
    key: bytes
    at_ms: int


class HintStore(Protocol):
    """Which writes a node keeps for others that are down. The class gets the age in ms at which a hint expires."""

    def add(self, target: str, key: bytes, oldest_ms: int | None, now_ms: int) -> bool:
        """Whether a write that ``target`` missed is kept; ``oldest_ms`` is since when a hint waits for it."""

    def replay(self, target: str, waiting: list[Hint], now_ms: int) -> Sequence[int]:
        """``target`` is back: the numbers of the hints that it is sent, in this order. The others are dropped."""

    def delivered(self, target: str, numbers: list[int]) -> None:
        """These hints wait no more."""


class TreeDifference(Protocol):
    """In which places two rows of a hash tree differ."""

    def differing(self, mine: list[int], theirs: list[int]) -> Sequence[int]:
        """The places, ascending. What is left out is never repaired; what is named in vain is compared in vain."""


class EvictionPolicy(Protocol):
    """Which block leaves a cache that is full. The class is given the cache's size in bytes."""

    def insert(self, entry: int, key_hash: int, size: int) -> None:
        """A new block of ``size`` bytes stands in this entry."""

    def hit(self, entry: int) -> None:
        """The block was read."""

    def remove(self, entry: int) -> None:
        """The block is gone, perhaps as the victim that was named."""

    def victim(self) -> int:
        """The entry whose block makes room."""


class Node(Protocol):
    """All that a node does. The class is given its :class:`Env`, and all that a node has of the world is there."""

    def on_request(self, request: int, op: str, key: bytes, value: bytes | None) -> None:
        """A client asks: to "get" or "delete" a key, to "put" a value, to "add" or "remove" an element."""

    def on_message(self, sender: str, message: object) -> None:
        """A node says something: this is what it gave to :meth:`Env.send`."""

    def on_timer(self) -> None:
        """200 ms have passed."""


class Env:
    """What a node has of the world. What it sends, saves and answers happens in that order."""

    name: str
    random: Random

    def __init__(
        self, name: str, owners: Callable[[bytes | str], list[str]], saved: dict[str, bytes], seed: int
    ) -> None:
        """Made by the cluster, for each life of each node."""
        self.name = name
        self.random = Random(seed)
        self._owners = owners
        self._saved = saved
        self._now_ms = 0
        self._deeds: list[tuple[object, ...]] = []

    def owners(self, key: bytes | str) -> list[str]:
        """The nodes that own a key, the same on every node."""
        return self._owners(key)

    def clock(self) -> int:
        """What this machine's clock shows, milliseconds. It may be wrong, and jump."""
        return self._now_ms

    def send(self, to: str, message: object) -> None:
        """Sends a copy to a node, which may be this one. It may be lost, late, or come twice."""
        self._deeds.append(("send", to, pickle.dumps(message)))

    def save(self, key: str, value: object) -> None:
        """Keeps a copy on the disk, under this key; what follows waits until it is durable."""
        self._deeds.append(("save", key, pickle.dumps(value)))

    def load(self) -> dict[str, object]:
        """All that earlier lives have saved."""
        return {key: pickle.loads(value) for key, value in self._saved.items()}

    def reply(self, request: int, values: Iterable[bytes | str] = ()) -> None:
        """Tells the client that its request is done; of a get, with the values."""
        self._deeds.append(("reply", request, list(values)))

    def fail(self, request: int) -> None:
        """Tells the client that nobody knows whether its request took effect."""
        self._deeds.append(("fail", request))


class _Living:
    """One life of a node: the engine's calls go in, and what the node did meanwhile comes out."""

    def __init__(
        self,
        make: Callable[[Env], Node],
        name: str,
        owners: Callable[[bytes | str], list[str]],
        saved: list[list[bytes]],
        seed: int,
    ) -> None:
        self._env = Env(name, owners, {key.decode(): value for key, value in saved}, seed)
        self._node = make(self._env)

    def on_start(self, now_ms: int) -> list[tuple[object, ...]]:
        self._env._now_ms = now_ms
        return self._done()

    def on_request(
        self, now_ms: int, request: int, op: str, key: bytes, value: bytes | None
    ) -> list[tuple[object, ...]]:
        self._env._now_ms = now_ms
        self._node.on_request(request, op, key, value)
        return self._done()

    def on_message(self, now_ms: int, sender: str, message: bytes) -> list[tuple[object, ...]]:
        self._env._now_ms = now_ms
        self._node.on_message(sender, pickle.loads(message))
        return self._done()

    def on_timer(self, now_ms: int) -> list[tuple[object, ...]]:
        self._env._now_ms = now_ms
        self._node.on_timer()
        return self._done()

    def _done(self) -> list[tuple[object, ...]]:
        done, self._env._deeds = self._env._deeds, []
        return done


def _living(make: Callable[[Env], Node]) -> Callable[..., _Living]:
    """The class of a node as the engine calls it."""

    def living(*told: object) -> _Living:
        return _Living(make, *told)  # type: ignore[arg-type]

    return living
