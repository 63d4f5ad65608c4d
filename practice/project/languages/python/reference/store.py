"""The state machine that a Raft group replicates."""

import copy
import zlib

from kvorum_node import KEY_MISSING, PRECONDITION_FAILED, Body, error


def empty_shard(owner: str, epoch: int) -> Body:
    return {"owner": owner, "epoch": epoch, "frozen": False, "data": {}, "sessions": {}}


def execute(data: Body, request: Body) -> Body:
    """Runs a request on a map from each key to its value and version, and returns the reply."""
    kind, key = request["type"], request["key"]
    value, version = data.get(key, (None, 0))
    if kind in ("get", "delete") and value is None:
        return error(KEY_MISSING)
    if kind == "get":
        return {"type": "get_ok", "value": value, "version": version}
    if kind == "cas" and value != request["from"]:
        return error(PRECONDITION_FAILED)
    data[key] = [request["to"] if kind == "cas" else request.get("value"), version + 1]
    return {"type": f"{kind}_ok", "version": version + 1}


class Store:
    """One group's view of every shard. A frozen shard has a new owner, which may not have its data yet."""

    def __init__(self, group: str, owners: list[str]) -> None:
        self.group = group
        self.shards = [empty_shard(owner, 0) for owner in owners]

    def shard_for(self, key: str) -> Body:
        return self.shards[zlib.crc32(key.encode()) % len(self.shards)]

    def serve(self, client: str, request: Body) -> Body | None:
        """Returns the reply to a request, or None if the request is outdated or its shard has left."""
        shard = self.shard_for(request["key"])
        if shard["owner"] != self.group:
            return None
        if request["type"] == "get":
            return execute(shard["data"], request)
        reply: Body | None
        last_seq, reply = shard["sessions"].get(client, (0, None))
        if request["seq"] < last_seq:
            return None
        if request["seq"] != last_seq:
            reply = execute(shard["data"], request)
            shard["sessions"][client] = [request["seq"], reply]
        return reply

    def freeze(self, move: Body) -> None:
        shard = self.shards[move["shard"]]
        if move["epoch"] == shard["epoch"] + 1:
            shard.update(owner=move["to"], epoch=move["epoch"], frozen=True)

    def install(self, move: Body, contents: Body) -> None:
        if move["epoch"] > self.shards[move["shard"]]["epoch"]:
            self.shards[move["shard"]] = {**copy.deepcopy(contents), "frozen": False}

    def drop(self, move: Body) -> None:
        if move["epoch"] == self.shards[move["shard"]]["epoch"]:
            self.shards[move["shard"]] = empty_shard(move["to"], move["epoch"])
