"""Rewrites the examples in the engine's errors, which are script lines, as Python calls."""

import re

# Each pattern matches the end of a message. The Java library has the same list in Advice.java.
_EXAMPLES = {
    "like: cache ttl=60s": "cluster.cache.create(ttl=60)",
    "like: balancer healthcheck=2s": "cluster.balancer.create()",
    "like: metadata refresh=5s": "cluster.metadata.create()",
    "like: clients retries=2 backoff=50ms": "cluster.clients.configure(retries=2)",
    "like: cluster nodes=6 regions=3": "Cluster(nodes=6, regions=3)",
    "like: check alice if=exists": "TransactionItem.check(key, if_exists=True)",
    "like: consumer create .*": "cluster.stream.create_consumer(name)",
    "like: index create .*": "cluster.indexes.create(name)",
    "like: blob put video size=1MiB": "cluster.blobs.put(key, value)",
    "with 'table'": "cluster.table(name)",
}


def translate_advice(message: str) -> str:
    """Returns the message with its closing example in Python, or unchanged if it has none."""
    for pattern, call in _EXAMPLES.items():
        if found := re.search(rf"(,| with a line)? {pattern}\Z", message):
            return f"{message[: found.start()]}, for example with {call}"
    return message
