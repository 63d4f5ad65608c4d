"""Runs the learner's Raft node, alone or in a cluster, and returns its actions as data."""

from __future__ import annotations

from dataclasses import replace
from random import Random
from typing import Any

# The longest election timeout, plus one tick of slack.
TICKS_MAX = 11

Action = list[Any]


class Machine:
    """The machine that a node runs on, which is also the node's `env`. Its disk survives a restart."""

    def __init__(self, name: str, names: list[str], seed: int, log: list[Any]) -> None:
        self.name, self.seed = name, seed
        self.peers = [other for other in names if other != name]
        self.disk = learner.PersistentState(log[-1].term if log else 0, None, list(log))
        self.applied: list[str] = []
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
        self.applied = []
        self.random = Random(f"{self.seed} {self.name} {self.starts}")
        self.node = learner.RaftReplication(self)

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
        message = copied(message)
        if self.record("send", to, type(message).__name__, *vars(message).values()):
            self.sent.append(message)

    def apply(self, index: int, command: str) -> None:
        if self.record("apply", index, command):
            self.applied.append(command)

    def save(self, state: Any) -> None:
        log = [[entry.term, entry.command] for entry in state.log]
        if self.record("save", state.current_term, state.voted_for, log):
            self.disk = replace(state, log=list(state.log))

    def load(self) -> Any:
        return replace(self.disk, log=list(self.disk.log))


def copied(message: Any) -> Any:
    """Returns a message that shares no list with the original."""
    return replace(message, entries=list(message.entries)) if isinstance(message, learner.AppendEntries) else message


class Driver:
    """Runs one node, n1, and plays its peers."""

    def __init__(self, size: int, log: list[Any] | None = None) -> None:
        names = [f"n{number}" for number in range(1, size + 1)]
        self.machine = Machine("n1", names, 1, log or [])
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
        self.machines = {name: Machine(name, names, seed, []) for name in names}
        self.messages: list[Any] = []
        # The effects of each event in the last call.
        self.done: list[list[Any]] = []

    def handle(self, machine: Machine, kind: str, about: list[Any]) -> None:
        """Delivers one event, and adds its effects to `done` even if the node raises an exception."""
        effects: list[Any] = []
        self.done.append(effects)
        before = machine.status() if machine.node is not None else None
        try:
            response = self.deliver(machine, kind, about)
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
            return
        if machine.status() != before:
            effects.append(["raft", machine.status()])
        if response:
            effects.append(response)

    def deliver(self, machine: Machine, kind: str, about: list[Any]) -> Action | None:
        """Calls the node, and returns its response if the event is a client's request."""
        if kind == "start":
            machine.actions.append(["save", *vars(machine.disk).values()])
            machine.start()
        elif kind == "kill":
            (machine.left,) = about
        elif machine.node is not None and kind == "message":
            sender, number = about
            machine.node.on_message(sender, copied(self.messages[number]))
        elif machine.node is not None and kind == "request":
            request, _, command, _ = about
            return ["fail", request] if machine.node.propose(command) is None else ["reply", request, []]
        elif machine.node is not None and kind == "timer":
            machine.node.on_tick()
        return None


def new(*arguments: Any) -> Driver | Cluster:
    return Driver(*arguments) if isinstance(arguments[0], int) else Cluster(*arguments)


# The steps of a driver.


def tick(driver: Driver) -> list[Action]:
    driver.machine.node.on_tick()
    return driver.report()


def time_out(driver: Driver) -> list[Action]:
    before = driver.machine.status()
    for _ in range(TICKS_MAX):
        if driver.machine.status() == before:
            driver.machine.node.on_tick()
    return driver.report()


def win_election(driver: Driver) -> list[Action]:
    actions = time_out(driver)[:-1]
    node, peers = driver.machine.node, driver.machine.peers
    for peer in peers[-((len(peers) + 1) // 2) :]:
        node.on_message(peer, learner.RequestVoteReply(node.current_term, True))
    return [action for action in actions if action[0] == "save"] + driver.report()


def propose(driver: Driver, command: str) -> list[Action]:
    index = driver.machine.node.propose(command)
    return [["return", index], *driver.report()]


def append_entries(
    driver: Driver,
    sender: str,
    term: int,
    prev_log_index: int,
    prev_log_term: int,
    entries: list[Any],
    leader_commit: int,
) -> list[Action]:
    request = learner.AppendEntries(term, prev_log_index, prev_log_term, list(entries), leader_commit)
    return driver.deliver(sender, request)


def append_entries_reply(driver: Driver, sender: str, term: int, success: bool, index: int) -> list[Action]:
    return driver.deliver(sender, learner.AppendEntriesReply(term, success, index))


def saved(driver: Driver) -> list[str]:
    return [entry.command for entry in driver.machine.disk.log]


def applied(driver: Driver) -> list[str]:
    return list(driver.machine.applied)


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
