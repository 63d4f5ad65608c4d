"""Runs instances of the learner's node class and returns their actions as data."""

from __future__ import annotations

import pickle
from collections.abc import Collection
from random import Random
from typing import Any

MESSAGE_BYTES_MAX = 16 << 10
DISK_BYTES_MAX = 64 << 10


class Cluster:
    def __init__(self, owners: dict[str, list[str]], seed: int) -> None:
        self.owners, self.seed = owners, seed
        self.nodes: dict[str, Any] = {}
        self.machines: dict[str, Machine] = {}
        self.messages: list[bytes] = []
        # The actions caused by each event in the last call.
        self.done: list[list[Any]] = []


class Machine:
    """The machine that a node runs on. Its state survives a restart."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.cluster, self.name = cluster, name
        self.disk: dict[str, bytes] = {}
        self.lives = 0
        self.wall = 0
        # The number of actions left before the node is killed.
        self.left: int | None = None

    def do(self, *effect: Any) -> bool:
        """Records an action and returns true, unless the node has been killed."""
        if self.left == 0:
            return False
        self.cluster.done[-1].append(effect)
        if self.left is not None:
            self.left -= 1
        return True


class Env:
    def __init__(self, machine: Machine) -> None:
        self._machine, self._cluster = machine, machine.cluster
        self.name = machine.name
        self.random = Random(f"{self._cluster.seed} {machine.name} {machine.lives}")

    def owners(self, cart: str) -> list[str]:
        return list(self._cluster.owners[cart])

    def clock(self) -> int:
        return self._machine.wall

    def send(self, to: str, message: Any) -> None:
        if to not in self._cluster.machines:
            raise ValueError(f"there is no node {to!r}")
        data = pickle.dumps(message)
        if len(data) > MESSAGE_BYTES_MAX:
            raise ValueError(f"message too large: {len(data)} bytes, limit {MESSAGE_BYTES_MAX}")
        if self._machine.do("send", to, len(self._cluster.messages), type(message).__name__):
            self._cluster.messages.append(data)

    def save(self, key: str, value: Any) -> None:
        data, disk = pickle.dumps(value), self._machine.disk
        room = DISK_BYTES_MAX - sum(len(other) for name, other in disk.items() if name != key)
        if len(data) > room:
            raise OSError(f"the disk is full: the limit is {DISK_BYTES_MAX >> 10} KiB")
        if self._machine.do("save", key):
            disk[key] = data

    def load(self) -> dict[str, Any]:
        return {key: pickle.loads(data) for key, data in self._machine.disk.items()}

    def reply(self, request: int, items: Collection[str] = ()) -> None:
        self._machine.do("reply", request, sorted(items))

    def fail(self, request: int) -> None:
        self._machine.do("fail", request)


def new(names: list[str], owners: dict[str, list[str]], seed: int) -> Cluster:
    cluster = Cluster(owners, seed)
    cluster.machines = {name: Machine(cluster, name) for name in names}
    return cluster


def run(cluster: Cluster, events: list[list[Any]]) -> list[list[Any]]:
    """Delivers each event to its node and returns the actions that it caused."""
    cluster.done = []
    for name, wall, kind, *about in events:
        machine = cluster.machines[name]
        machine.wall = wall
        cluster.done.append([])
        happen(cluster, machine, kind, about)
        if machine.left == 0 and name in cluster.nodes:
            del cluster.nodes[name]
            cluster.done[-1].append(("dies",))
    return cluster.done


def happen(cluster: Cluster, machine: Machine, kind: str, about: list[Any]) -> None:
    if kind == "start":
        machine.lives += 1
        machine.left = None
        cluster.nodes[machine.name] = learner.TinyDynamo(Env(machine))
    elif kind == "kill":
        (machine.left,) = about
    elif machine.name in cluster.nodes:
        node = cluster.nodes[machine.name]
        if kind == "request":
            node.on_request(*about)
        elif kind == "message":
            sender, message = about
            node.on_message(sender, pickle.loads(cluster.messages[message]))
        else:
            node.on_timer()


def done(cluster: Cluster) -> list[list[Any]]:
    """Returns the actions of the last call, up to the point where it raised an exception."""
    return cluster.done


def describe(cluster: Cluster) -> list[str]:
    """Returns the contents of every message, in the order in which they were sent."""
    return [contents(pickle.loads(data)) for data in cluster.messages]


def contents(message: Any) -> str:
    if type(message).__repr__ is not object.__repr__:
        return repr(message)
    fields = ", ".join(f"{name}={value!r}" for name, value in getattr(message, "__dict__", {}).items())
    return f"{type(message).__name__}({fields})"


def held(cluster: Cluster) -> list[list[str]]:
    """Returns each replica's items for each cart, ordered by cart and then by replica."""
    carts = sorted(cluster.owners.items())
    return [sorted(cluster.nodes[name].items(cart)) for cart, owners in carts for name in owners]
