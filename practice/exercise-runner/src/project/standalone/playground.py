"""How many keys move when a fifth node joins? Change VNODES or NODES, and run it again."""

from bisect import bisect
from hashlib import sha256

NODES = 4
VNODES = 100
KEYS = [f"cart-{number}" for number in range(5_000)]


def position(text: str) -> int:
    return int.from_bytes(sha256(text.encode()).digest()[:8], "big")


def by_modulo(nodes: int) -> list[int]:
    return [position(key) % nodes for key in KEYS]


def by_ring(nodes: int) -> list[int]:
    ring = sorted((position(f"n{node}#{vnode}"), node) for node in range(nodes) for vnode in range(VNODES))
    return [ring[bisect(ring, (position(key), 0)) % len(ring)][1] for key in KEYS]


for name, place in [("hash mod N", by_modulo), ("consistent hashing", by_ring)]:
    moved = sum(before != after for before, after in zip(place(NODES), place(NODES + 1)))
    print(f"{name}: {moved / len(KEYS):.0%} of the keys move")
