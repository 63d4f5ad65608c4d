"""Runs the learner's Raft node, alone or in a cluster, and returns its actions as data."""

from __future__ import annotations

from itertools import cycle
from random import Random
from typing import Any

# The longest election timeout, plus one tick of slack.
TICKS_MAX = 11
# The terms of the log entries of each node in a cluster.
LOGS = [[1, 2], [1, 2, 2], [1, 1, 1, 1], [1, 2], [1]]

Action = list[Any]


class Machine:
    """The machine that a node runs on, which is also the node's `env`. Its disk survives a restart."""

    def __init__(self, name: str, names: list[str], seed: int, term: int, log: list[int]) -> None:
        self.name, self.seed = name, seed
        self.peers = [other for other in names if other != name]
        self.last_log_index, self.last_log_term = len(log), log[-1] if log else 0
        self.disk = learner.PersistentState(term, None)
        self.node: Any = None
        self.starts = 0
        # The actions since the last call to `take`, and the messages that aren't in the network yet.
        self.actions: list[Action] = []
        self.sent: list[Any] = []
        # The number of actions left before the node is killed.
        self.left: int | None = None

    def start(self) -> None:
        self.starts += 1
        self.left = None
        self.random = Random(f"{self.seed} {self.name} {self.starts}")
        self.node = learner.RaftElection(self)

    def record(self, *action: Any) -> bool:
        """Records an action and returns true, unless the node has been killed."""
        if self.left == 0:
            return False
        self.actions.append(list(action))
        if self.left is not None:
            self.left -= 1
        return True

    def status(self) -> Action:
        return ["status", learner.Role(self.node.role).value, self.node.current_term]

    def take(self) -> list[Action]:
        actions, self.actions = self.actions, []
        return actions

    def send(self, to: str, message: Any) -> None:
        if to == self.name or to not in self.peers:
            raise ValueError(f"{self.name} can send only to its peers, not to {to!r}")
        if not isinstance(message, learner.Message):
            raise TypeError(f"{message!r} is not one of the four message types")
        if self.record("send", to, type(message).__name__, *vars(message).values()):
            self.sent.append(message)

    def save(self, current_term: int, voted_for: str | None) -> None:
        if self.record("save", current_term, voted_for):
            self.disk = learner.PersistentState(current_term, voted_for)

    def load(self) -> Any:
        return self.disk


class Driver:
    """Runs one node, n1, and plays its peers."""

    def __init__(self, size: int, log: list[int] | None = None) -> None:
        names = [f"n{number}" for number in range(1, size + 1)]
        self.machine = Machine("n1", names, 1, log[-1] if log else 0, log or [])
        # The nodes to which n1 has sent a vote.
        self.granted: list[str] = []
        self.machine.start()
        self.machine.take()

    def report(self) -> list[Action]:
        """Returns the node's actions since the last report, followed by its role and term."""
        return [*self.machine.take(), self.machine.status()]

    def deliver(self, sender: str, message: Any) -> list[Action]:
        self.machine.node.on_message(sender, message)
        return self.report()


class Cluster:
    """Runs several nodes. The checks provide the network."""

    def __init__(self, names: list[str], _owners: Any, seed: int) -> None:
        self.machines = {name: Machine(name, names, seed, 2, log) for name, log in zip(names, cycle(LOGS))}
        self.messages: list[Any] = []
        # The effects of each event in the last call.
        self.done: list[list[Any]] = []

    def handle(self, machine: Machine, kind: str, about: list[Any]) -> None:
        """Delivers one event, and adds its effects to `done` even if the node raises an exception."""
        effects: list[Any] = []
        self.done.append(effects)
        before = machine.status() if machine.node is not None else None
        try:
            self.deliver(machine, kind, about)
        finally:
            for action in machine.take():
                if action[0] == "send":
                    effects.append(["send", action[1], len(self.messages), action[2]])
                    self.messages.append(machine.sent.pop(0))
                else:
                    effects.append(["raft", action])
        if machine.node is None:
            return
        if machine.left == 0:
            machine.node = None
            effects.append(["dies"])
        elif machine.status() != before:
            effects.append(["raft", machine.status()])

    def deliver(self, machine: Machine, kind: str, about: list[Any]) -> None:
        if kind == "start":
            machine.actions.append(["last", machine.last_log_index, machine.last_log_term])
            machine.start()
        elif kind == "kill":
            (machine.left,) = about
        elif machine.node is not None and kind == "message":
            sender, number = about
            machine.node.on_message(sender, self.messages[number])
        elif machine.node is not None and kind == "timer":
            machine.node.on_tick()


def new(*arguments: Any) -> Driver | Cluster:
    return Driver(*arguments) if isinstance(arguments[0], int) else Cluster(*arguments)


# The steps of a driver.


def tick(driver: Driver, count: int) -> list[Action]:
    """Returns the number of ticks that ran, followed by the actions of the last one."""
    before, ticks = driver.machine.status(), 0
    while ticks < count and driver.machine.status() == before:
        driver.machine.take()
        driver.machine.node.on_tick()
        ticks += 1
    return [["ticks", ticks], *driver.report()]


def time_out(driver: Driver) -> list[Action]:
    return tick(driver, TICKS_MAX)


def timeouts(driver: Driver, count: int) -> list[int]:
    return [time_out(driver)[0][1] for _ in range(count)]


def request_vote(driver: Driver, sender: str, term: int, last_log_index: int, last_log_term: int) -> list[Action]:
    actions = driver.deliver(sender, learner.RequestVote(term, last_log_index, last_log_term))
    driver.granted += [action[1] for action in actions if action[2:3] == ["RequestVoteReply"] and action[4]]
    return actions


def request_vote_reply(driver: Driver, sender: str, term: int, vote_granted: bool) -> list[Action]:
    return driver.deliver(sender, learner.RequestVoteReply(term, vote_granted))


def append_entries(driver: Driver, sender: str, term: int) -> list[Action]:
    return driver.deliver(sender, learner.AppendEntries(term))


def append_entries_reply(driver: Driver, sender: str, term: int) -> list[Action]:
    return driver.deliver(sender, learner.AppendEntriesReply(term))


def is_leader(driver: Driver) -> bool:
    return driver.machine.node.role is learner.Role.LEADER


def term(driver: Driver) -> int:
    current_term: int = driver.machine.node.current_term
    return current_term


def votes_granted(driver: Driver) -> list[str]:
    return list(driver.granted)


def restart(driver: Driver) -> list[Action]:
    driver.machine.start()
    return driver.report()


# The steps of a cluster.


def run(cluster: Cluster, events: list[list[Any]]) -> list[list[Any]]:
    """Delivers each event to its node and returns the effects that it caused."""
    cluster.done = []
    for name, _, kind, *about in events:
        cluster.handle(cluster.machines[name], kind, about)
    return cluster.done


def done(cluster: Cluster) -> list[list[Any]]:
    """Returns the effects of the last call, up to the point where it raised an exception."""
    return cluster.done


def describe(cluster: Cluster) -> list[str]:
    """Returns the contents of every message, in the order in which they were sent."""
    return [repr(message) for message in cluster.messages]
