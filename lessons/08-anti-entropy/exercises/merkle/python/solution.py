"""Exercise 8.2: Merkle tree."""

from __future__ import annotations

POSITIONS = 65536


class Merkle:
    def __init__(self, items: dict[int, int], depth: int) -> None:
        self._told = 0
        # begin solution
        self._leaves = 2**depth
        # Node 1 is the root. The children of node i are 2 * i and 2 * i + 1.
        # Leaf j is node 2**depth + j.
        self._hashes = [0] * (2 * self._leaves)
        for position, version in sorted(items.items()):
            leaf = self._leaves + position * self._leaves // POSITIONS
            self._hashes[leaf] = hash64(self._hashes[leaf], position, version)
        for node in range(self._leaves - 1, 0, -1):
            self._hashes[node] = hash64(self._hashes[2 * node], self._hashes[2 * node + 1])
        # end solution
        # starter: # Node 1 is the root. The children of node i are 2 * i and 2 * i + 1.
        # starter: # Leaf j is node 2**depth + j.
        # starter: self._hashes = [0] * 2 ** (depth + 1)

    def diff(self, other: Merkle) -> list[int]:
        # begin solution
        differing = self._differing([1], other)
        while differing and differing[0] < self._leaves:
            below = [child for node in differing for child in (2 * node, 2 * node + 1)]
            differing = self._differing(below, other)
        return [node - self._leaves for node in differing]

    def _differing(self, nodes: list[int], other: Merkle) -> list[int]:
        return [node for node in nodes if other.hash_of(node) != self._hashes[node]]
        # end solution
        # starter: return []

    def hash_of(self, node: int) -> int:
        """Returns a node's hash and counts the call. Do not change this method."""
        self._told += 1
        return self._hashes[node]

    def told(self) -> int:
        """Returns the number of calls to `hash_of`. Do not change this method."""
        return self._told


def hash64(*numbers: int) -> int:
    """Hashes a sequence of numbers to a value from 0 to 2**64 - 1. Do not change this function."""
    h = 0xCBF29CE484222325
    for number in numbers:
        h = (h ^ number) * 0xFF51AFD7ED558CCD % 2**64
        h ^= h >> 32
    return h
