"""Raft, with ReadIndex and snapshots. The names follow Figure 2 of the Raft paper."""

from collections.abc import Callable
from typing import Protocol

import wal
from kvorum_node import Body, Entry, Env, Role, State

HEARTBEAT_MS = 100
ELECTION_MS = (300, 600)
BATCH_ENTRIES_MAX = 64
PENDING_READS_MAX = 1000


class Machine(Protocol):
    def apply(self, command: Body) -> None: ...
    def snapshot(self) -> str: ...
    def restore(self, snapshot: str) -> None: ...


class Raft:
    def __init__(self, env: Env, machine: Machine) -> None:
        self.env, self.machine = env, machine
        self.peers = [node for node in env.node_ids if node != env.node_id]
        self.majority = len(env.node_ids) // 2 + 1
        self.role: Role = "follower"
        self.term = 0
        self.voted_for: str | None = None
        self.leader: str | None = None
        self.votes: set[str] = set()
        self.snapshot: Body = {"index": 0, "term": 0}
        self.log: list[Entry] = []
        self.commit_index = 0
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        # Each read starts a round of heartbeats, and waits until a majority has echoed that round.
        self.round = 0
        self.echoed: dict[str, int] = {}
        self.reads: list[tuple[int, Callable[[], None]]] = []
        for record in wal.recover(env):
            if "snapshot" in record:
                self.load_snapshot(record["snapshot"])
            self.term, self.voted_for = record["term"], record["vote"]
            self.log[self.offset(record["from"]) :] = [Entry(*entry) for entry in record["entries"]]
        self.reset_election_timer()

    def state(self) -> State:
        return State(self.role, self.term, self.voted_for, self.commit_index, self.snapshot["index"], self.log)

    # The log and its storage

    def offset(self, index: int) -> int:
        return index - int(self.snapshot["index"]) - 1

    def last_index(self) -> int:
        return int(self.snapshot["index"]) + len(self.log)

    def term_at(self, index: int) -> int:
        return self.snapshot["term"] if index == self.snapshot["index"] else self.log[self.offset(index)].term

    def last_position(self) -> list[int]:
        return [self.term_at(self.last_index()), self.last_index()]

    def record_from(self, index: int) -> Body:
        return {"term": self.term, "vote": self.voted_for, "from": index, "entries": self.log[self.offset(index) :]}

    def save_from(self, index: int) -> None:
        wal.append(self.env, self.record_from(index))

    def save_vote(self) -> None:
        self.save_from(self.last_index() + 1)

    def save_snapshot(self) -> None:
        wal.replace(self.env, {**self.record_from(self.snapshot["index"] + 1), "snapshot": self.snapshot})

    def load_snapshot(self, snapshot: Body) -> None:
        self.snapshot, self.commit_index = snapshot, snapshot["index"]
        self.machine.restore(snapshot["data"])

    def commit(self, index: int) -> None:
        while self.commit_index < index:
            self.commit_index += 1
            if command := self.log[self.offset(self.commit_index)].command:
                self.machine.apply(command)
        if self.commit_index - self.snapshot["index"] >= self.env.log_entries_max:
            term = self.term_at(self.commit_index)
            self.log = self.log[self.offset(self.commit_index + 1) :]
            self.snapshot = {"index": self.commit_index, "term": term, "data": self.machine.snapshot()}
            self.save_snapshot()

    # Events

    def send(self, peer: str, kind: str, **fields: object) -> None:
        self.env.send(peer, {"type": kind, "term": self.term, **fields})

    def on_timer(self, name: str) -> None:
        if name == "heartbeat" and self.role == "leader":
            self.broadcast()
        elif name == "election" and self.role != "leader":
            self.start_election()

    def on_message(self, peer: str, message: Body) -> None:
        kind = message["type"]
        if message["term"] > self.term:
            self.step_down(message["term"])
        if message["term"] < self.term:
            if kind in ("request_vote", "append_entries", "install_snapshot"):
                self.send(peer, "stale_term")
        elif kind == "request_vote":
            self.on_request_vote(peer, message)
        elif kind == "vote" and self.role == "candidate":
            self.count_vote(peer)
        elif kind == "append_reply" and self.role == "leader":
            self.on_append_reply(peer, message)
        elif kind in ("append_entries", "install_snapshot"):
            self.role, self.leader = "follower", peer
            self.reset_election_timer()
            success, index = self.append_entries(message) if kind == "append_entries" else self.install(message)
            self.send(peer, "append_reply", success=success, index=index, round=message["round"])

    # Elections

    def reset_election_timer(self) -> None:
        self.env.set_timer("election", self.env.random.randint(*ELECTION_MS) if self.peers else 1)

    def step_down(self, term: int) -> None:
        if self.role == "leader":
            self.reset_election_timer()
        self.role, self.term, self.voted_for, self.leader = "follower", term, None, None
        self.reads = []
        self.save_vote()

    def start_election(self) -> None:
        self.role, self.term, self.voted_for, self.leader = "candidate", self.term + 1, self.env.node_id, None
        self.votes = set()
        self.save_vote()
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, "request_vote", last=self.last_position())
        self.count_vote(self.env.node_id)

    def on_request_vote(self, peer: str, message: Body) -> None:
        if self.voted_for in (None, peer) and message["last"] >= self.last_position():
            self.voted_for = peer
            self.save_vote()
            self.send(peer, "vote")
            self.reset_election_timer()

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            self.env.log(f"won term {self.term} with votes from {sorted(self.votes)}")
            self.role, self.leader = "leader", self.env.node_id
            self.next_index = dict.fromkeys(self.peers, self.last_index() + 1)
            self.match_index = dict.fromkeys(self.peers, 0)
            self.echoed = dict.fromkeys(self.peers, 0)
            self.propose(None)

    # The leader

    def propose(self, command: Body | None) -> None:
        self.log.append(Entry(self.term, command))
        self.save_from(self.last_index())
        self.broadcast()
        self.advance()

    def read(self, answer: Callable[[], None]) -> None:
        """Calls `answer` once the state machine is known to be current. An overloaded leader drops the read."""
        if len(self.reads) < PENDING_READS_MAX:
            self.round += 1
            self.reads.append((self.round, answer))
            self.broadcast()
            self.advance()

    def broadcast(self) -> None:
        for peer in self.peers:
            self.replicate(peer)
        if self.peers:
            self.env.set_timer("heartbeat", HEARTBEAT_MS)

    def replicate(self, peer: str) -> None:
        prev = self.next_index[peer] - 1
        if prev < self.snapshot["index"]:
            self.send(peer, "install_snapshot", snapshot=self.snapshot, round=self.round)
            return
        entries = self.log[self.offset(prev + 1) :][:BATCH_ENTRIES_MAX]
        position = {"prev_index": prev, "prev_term": self.term_at(prev)}
        self.send(peer, "append_entries", **position, entries=entries, commit=self.commit_index, round=self.round)

    def on_append_reply(self, peer: str, message: Body) -> None:
        self.echoed[peer] = max(self.echoed[peer], message["round"])
        if message["success"]:
            self.match_index[peer] = max(self.match_index[peer], message["index"])
            self.next_index[peer] = self.match_index[peer] + 1
        elif (retry_from := max(self.match_index[peer], message["index"]) + 1) < self.next_index[peer]:
            self.next_index[peer] = retry_from
            self.replicate(peer)
        self.advance()

    def reached_by_majority(self, own: int, others: dict[str, int]) -> int:
        return sorted([own, *others.values()])[-self.majority]

    def advance(self) -> None:
        index = self.reached_by_majority(self.last_index(), self.match_index)
        if index > self.commit_index and self.term_at(index) == self.term:
            self.commit(index)
        if self.reads and self.term_at(self.commit_index) == self.term:
            confirmed = self.reached_by_majority(self.round, self.echoed)
            while self.reads and self.reads[0][0] <= confirmed:
                self.reads.pop(0)[1]()

    # The follower. Both methods return whether they succeeded, and an index up to which the log matches the leader's.

    def append_entries(self, message: Body) -> tuple[bool, int]:
        prev, entries = message["prev_index"], [Entry(*entry) for entry in message["entries"]]
        if prev > self.last_index() or (prev > self.commit_index and self.term_at(prev) != message["prev_term"]):
            return False, self.commit_index
        for index, entry in enumerate(entries, prev + 1):
            if index > self.commit_index and (index > self.last_index() or self.term_at(index) != entry.term):
                self.log[self.offset(index) :] = entries[index - prev - 1 :]
                self.save_from(index)
                break
        self.commit(min(message["commit"], prev + len(entries)))
        return True, prev + len(entries)

    def install(self, message: Body) -> tuple[bool, int]:
        snapshot = message["snapshot"]
        index = snapshot["index"]
        if index > self.commit_index:
            has_entry = index <= self.last_index() and self.term_at(index) == snapshot["term"]
            self.log = self.log[self.offset(index + 1) :] if has_entry else []
            self.load_snapshot(snapshot)
            self.save_snapshot()
        return True, index
