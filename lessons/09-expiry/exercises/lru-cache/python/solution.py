"""Exercise 9.4: LRU cache in O(1)."""

from __future__ import annotations


class Node:
    def __init__(self, key: str, value: str) -> None:
        self.key = key
        self.value = value
        self.prev = self.next = self


class LruCache:
    def __init__(self, capacity: int) -> None:
        self._capacity = capacity
        self._nodes: dict[str, Node] = {}
        # The list is circular. The oldest node follows the sentinel, and the newest precedes it.
        self._sentinel = Node("", "")

    def get(self, key: str) -> str | None:
        node = self._nodes.get(key)
        if node is None:
            return None
        self._touch(node)
        return node.value

    def put(self, key: str, value: str) -> str | None:
        if key in self._nodes:
            self._nodes[key].value = value
            self._touch(self._nodes[key])
            return None
        evicted = None
        if len(self._nodes) == self._capacity:
            evicted = self._sentinel.next.key
            self.delete(evicted)
        self._nodes[key] = Node(key, value)
        self._append(self._nodes[key])
        return evicted

    def delete(self, key: str) -> bool:
        if key not in self._nodes:
            return False
        self._unlink(self._nodes.pop(key))
        return True

    def size(self) -> int:
        return len(self._nodes)

    def _touch(self, node: Node) -> None:
        self._unlink(node)
        self._append(node)

    def _unlink(self, node: Node) -> None:
        node.prev.next = node.next
        node.next.prev = node.prev

    def _append(self, node: Node) -> None:
        node.prev = self._sentinel.prev
        node.next = self._sentinel
        node.prev.next = node
        self._sentinel.prev = node
