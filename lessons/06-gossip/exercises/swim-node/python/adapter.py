"""A cluster of the learner's nodes on a simulated network. Time is virtual, in ms."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from heapq import heappop, heappush
from random import Random
from typing import Any

HALF_MS = 500
LATENCY_MS_MAX = 50

Act = Callable[[], Any]


class Cluster:
    def __init__(self, size: int, loss: int, seed: int) -> None:
        self.rng = Random(seed)
        self.loss = loss / 100
        self.now_ms = 0
        # Each event has a time, a tie-breaking number, a node, an is-message flag, and an action.
        self.events: list[tuple[int, int, str, bool, Act]] = []
        self.count = 0
        self.stopped: set[str] = set()
        # The queued events of each paused node.
        self.waiting: dict[str, list[tuple[bool, Act]]] = {}
        self.cuts: set[tuple[str, str]] = set()
        self.changes: list[list[Any]] = []
        # The member that n1 pinged in each period, when the checks call it directly.
        self.pinged: list[str] = []
        names = [f"n{number}" for number in range(1, size + 1)]
        self.nodes = {}
        for name in names:
            rng = Random(seed * 100 + len(self.nodes))
            self.nodes[name] = learner.SwimNode(name, list(names), rng)
        self.seen = {(name, other): "alive" for name in names for other in names}
        for name in names:
            start_ms = self.rng.randrange(2 * HALF_MS)
            self.at(start_ms, name, False, partial(self.tick, name, 0))

    def at(self, time_ms: int, name: str, is_mail: bool, act: Act) -> None:
        self.count += 1
        heappush(self.events, (time_ms, self.count, name, is_mail, act))

    def tick(self, name: str, half: int) -> Any:
        self.at(self.now_ms + HALF_MS, name, False, lambda: self.tick(name, 1 - half))
        node = self.nodes[name]
        return node.half_period() if half else node.begin_period()

    def happen(self, name: str, is_mail: bool, act: Act) -> None:
        if name in self.stopped:
            return
        if name in self.waiting:
            self.waiting[name].append((is_mail, act))
            return
        for message in act():
            to = message.to
            if (name, to) not in self.cuts and self.rng.random() >= self.loss:
                arrival_ms = self.now_ms + self.rng.randint(1, LATENCY_MS_MAX)
                self.at(arrival_ms, to, True, partial(self.nodes[to].receive, message))
        for other in self.nodes:
            status = self.nodes[name].status(other)
            if status != self.seen[name, other]:
                self.seen[name, other] = status
                self.changes.append([self.now_ms // (2 * HALF_MS), name, other, status])


def new(size: int, loss: int, seed: int) -> Cluster:
    return Cluster(size, loss, seed)


def run(cluster: Cluster, periods: int) -> list[list[Any]]:
    cluster.changes = []
    end_ms = cluster.now_ms + periods * 2 * HALF_MS
    while cluster.events and cluster.events[0][0] < end_ms:
        cluster.now_ms, _, name, is_mail, act = heappop(cluster.events)
        cluster.happen(name, is_mail, act)
    cluster.now_ms = end_ms
    return cluster.changes


def stop(cluster: Cluster, node: str) -> None:
    cluster.stopped.add(node)


def pause(cluster: Cluster, node: str) -> None:
    cluster.waiting.setdefault(node, [])


def wake(cluster: Cluster, node: str) -> None:
    # The node processes its queued messages before its timers fire.
    for is_mail, act in cluster.waiting.pop(node, []):
        cluster.at(cluster.now_ms + (0 if is_mail else 1), node, is_mail, act)


def cut(cluster: Cluster, senders: list[str], receivers: list[str]) -> None:
    cluster.cuts.update((sender, receiver) for sender in senders for receiver in receivers)


def heal(cluster: Cluster) -> None:
    cluster.cuts.clear()


def status(cluster: Cluster, node: str, member: str) -> str:
    status: str = cluster.nodes[node].status(member)
    return status


def begin_period(cluster: Cluster) -> list[Any]:
    messages = list(cluster.nodes["n1"].begin_period())
    cluster.pinged += [message.to for message in messages[:1]] or ["n2"]
    return messages


def half_period(cluster: Cluster) -> Any:
    return cluster.nodes["n1"].half_period()


def receive(cluster: Cluster, kind: str, sender: str, asker: str, target: str, news: dict[str, Any]) -> Any:
    beliefs = {member: learner.Belief(0, "alive") for member in cluster.nodes} | news
    return cluster.nodes["n1"].receive(learner.Message(kind, sender, "n1", asker, target, beliefs))


def ack(cluster: Cluster, period: int, forwarded: bool) -> Any:
    target = cluster.pinged[period - 1]
    helper = "n3" if target == "n2" else "n2"
    return receive(cluster, "ack", helper if forwarded else target, "n1", target, {})


def pings(cluster: Cluster, periods: int) -> list[str]:
    pinged = []
    for _ in range(periods):
        pinged += [message.to for message in begin_period(cluster)]
        half_period(cluster)
    return pinged
