"""Prints what the nodes really have at some moments of a script, as JSON. It uses neither the recording nor the facts.

The standard input has the script, the keys to look up, and the moments in nanoseconds.
"""

import json
import sys
from collections.abc import Iterator
from typing import Any

import kvorum

# These lines only let time pass, so `run` can take the place of their beginning.
WAITING_VERBS = ("run", "settle", "wait", "expect")


def describe_key(cluster: kvorum.Cluster, node: str, key: str) -> dict[str, Any]:
    held = {"values": [it.decode() for it in cluster.peek(node, key)]}
    if cluster.mode != "leaderless":
        for replica in cluster.partition_of(key).replicas:
            if replica.node == node:
                log = {f"#{it.index} t{it.term}": it.text for it in replica.log}
                held |= {"role": replica.role, "term": replica.term, "log": log}
    return held


def describe_cluster(cluster: kvorum.Cluster, keys: list[str]) -> dict[str, Any]:
    running = [it for it in cluster.nodes if cluster.is_up(it)]
    state = {
        "at": round(cluster.now * 1e9),
        "nodes": {node: {key: describe_key(cluster, node, key) for key in keys} for node in running},
        "storage": cluster.script("show storage").printed,
    }
    if cluster.mode == "leaderless":
        state["hints"] = cluster.script("show hints").printed
        state["members"] = {it: cluster.script(f"show members via {it}").printed for it in running}
    return state


def describe_within(earlier_lines: list[str], source: str, moments: list[int], keys: list[str]) -> Iterator[Any]:
    """Stops at moments within one line. A line that can't run in the background, such as `load`, has no such states."""
    cluster = kvorum.Cluster()
    for line in earlier_lines:
        cluster.script(line)
    if source.split(maxsplit=1)[0] not in WAITING_VERBS:
        try:
            cluster.script(f"start within: {source}")
        except kvorum.KvorumError:
            return
    for moment in moments:
        cluster.script(f"run {max(0, moment - round(cluster.now * 1e9))}ns")
        yield describe_cluster(cluster, keys)


def main() -> None:
    request = json.load(sys.stdin)
    cluster, keys, played, states = kvorum.Cluster(), request["keys"], [], []
    for number, line in enumerate(request["script"].splitlines(), 1):
        if not line.split("#")[0].strip():
            continue
        start, step = round(cluster.now * 1e9), cluster.script(line)
        end = describe_cluster(cluster, keys)
        moments = sorted({it for it in request["moments"] if start <= it < end["at"]})
        within = describe_within(played, step.source, moments, keys) if moments else []
        states += [{"line": number, **it} for it in within]
        states.append({"line": number, "source": step.source, "printed": step.printed, **end})
        played.append(line)
    print(json.dumps(states))


main()
