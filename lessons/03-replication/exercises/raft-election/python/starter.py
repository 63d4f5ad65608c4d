"""Exercise 3.4: Raft leader election.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum
from random import Random
from typing import Protocol

TIMEOUT_TICKS_MIN = 5
TIMEOUT_TICKS_MAX = 10


class RaftElection:
    """One node of a Raft cluster."""

    def __init__(self, env: Env) -> None:
        self.env = env
        self.role = Role.FOLLOWER
        self.current_term = 0

    def on_tick(self) -> None:
        """Runs every 200 ms."""

    def on_message(self, sender: str, message: Message) -> None:
        """Handles a message from a peer."""


# The checks use the types below, so don't change them.


class Role(Enum):
    FOLLOWER = "follower"
    CANDIDATE = "candidate"
    LEADER = "leader"


@dataclass(frozen=True)
class RequestVote:
    """A candidate asks for a vote, and describes the last entry of its log."""

    term: int
    last_log_index: int
    last_log_term: int


@dataclass(frozen=True)
class RequestVoteReply:
    term: int
    vote_granted: bool


@dataclass(frozen=True)
class AppendEntries:
    """A heartbeat from the leader of `term`."""

    term: int


@dataclass(frozen=True)
class AppendEntriesReply:
    term: int


Message = RequestVote | RequestVoteReply | AppendEntries | AppendEntriesReply


@dataclass(frozen=True)
class PersistentState:
    current_term: int
    voted_for: str | None


class Env(Protocol):
    """The node's only access to the outside world."""

    name: str  # This node's name.
    peers: list[str]  # The names of all the other nodes.
    random: Random  # Use this for all random choices.
    last_log_index: int  # The length of this node's log.
    last_log_term: int  # The term of the log's last entry, or 0 if the log is empty.

    def send(self, to: str, message: Message) -> None:
        """Sends a message to a peer."""

    def save(self, current_term: int, voted_for: str | None) -> None:
        """Writes both values to disk atomically."""

    def load(self) -> PersistentState:
        """Returns the values that were saved last. A new node has term 0 and no vote."""
