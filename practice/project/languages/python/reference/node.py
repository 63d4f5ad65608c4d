"""The reference solution for all eight stages. This file routes requests and moves shards.

A *call* is a request with its client and the node that received it. Calls travel in messages and log entries, so any
leader can send the result back, and no node keeps a table of open requests. The clients' retries repair every loss.
"""

import json

from kvorum_node import UNAVAILABLE, Body, Env, State, error, run
from raft import Raft
from store import Store


class Node:
    def __init__(self, env: Env) -> None:
        self.env = env
        self.store = Store(env.group, env.shards)
        self.raft = Raft(env, self)

    def on_request(self, client: str, request: Body) -> None:
        call = {"client": client, "via": self.env.node_id, "request": request}
        is_move = request["type"] == "move_shard"
        if self.raft.role != "leader" and (is_move or len(self.env.groups) == 1):
            self.env.reply(client, request, error(UNAVAILABLE, leader=self.raft.leader))
        elif is_move:
            self.raft.propose({"type": "freeze", "call": call})
        else:
            self.route(call, len(self.env.groups))

    def on_message(self, peer: str, message: Body) -> None:
        kind = message["type"]
        if kind == "result":
            self.answer(message["call"], message["reply"])
        elif kind not in ("forward", "install", "drop"):
            self.raft.on_message(peer, message)
        elif self.raft.role == "leader" and kind == "forward":
            self.route(message["call"], message["hops_left"])
        elif self.raft.role == "leader":
            self.raft.propose(message)

    def on_timer(self, name: str) -> None:
        self.raft.on_timer(name)

    def state(self) -> State:
        return self.raft.state()

    def route(self, call: Body, hops_left: int) -> None:
        request = call["request"]
        owner = self.store.shard_for(request["key"])["owner"]
        if owner != self.env.group or self.raft.role != "leader":
            if hops_left > 0:
                self.send_to_group(owner, {"type": "forward", "call": call, "hops_left": hops_left - 1})
        elif request["type"] == "get":
            self.raft.read(lambda: self.answer(call, self.store.serve(call["client"], request)))
        else:
            self.raft.propose({"type": "write", "call": call})

    def send_to_group(self, group: str, message: Body) -> None:
        for node in self.env.groups[group]:
            if node != self.env.node_id:
                self.env.send(node, message)

    def answer(self, call: Body, reply: Body | None) -> None:
        if reply and call["via"] == self.env.node_id:
            self.env.reply(call["client"], call["request"], reply)
        elif reply:
            self.env.send(call["via"], {"type": "result", "call": call, "reply": reply})

    def apply(self, command: Body) -> None:
        kind, call = command["type"], command["call"]
        request, reply = call["request"], None
        # Entries from earlier terms are applied silently, because their clients have moved on or will retry.
        responds = self.raft.role == "leader" and self.raft.term_at(self.raft.commit_index) == self.raft.term
        if kind == "write":
            reply = self.store.serve(call["client"], request)
        elif kind == "freeze":
            self.store.freeze(request)
            shard = self.store.shards[request["shard"]]
            if not shard["frozen"] or shard["epoch"] != request["epoch"]:
                reply = {"type": "move_shard_ok"}
            elif responds:
                self.send_to_group(request["to"], {"type": "install", "call": call, "contents": shard})
        elif kind == "install":
            self.store.install(request, command["contents"])
            if responds:
                self.send_to_group(request["from"], {"type": "drop", "call": call})
        else:
            self.store.drop(request)
            reply = {"type": "move_shard_ok"}
        if responds:
            self.answer(call, reply)

    def snapshot(self) -> str:
        return json.dumps(self.store.shards)

    def restore(self, snapshot: str) -> None:
        self.store.shards = json.loads(snapshot)


if __name__ == "__main__":
    run(Node)
