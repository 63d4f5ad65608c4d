"""Exercise 10.4: rate limiter."""

from __future__ import annotations

from collections import defaultdict, deque


class RateLimiter:
    def __init__(self, limit: int, window_ms: int) -> None:
        self._limit = limit
        self._window_ms = window_ms
        # Each bucket's level and refill time. One token is `window_ms` units, so the level is always an integer.
        self._buckets: dict[str, tuple[int, int]] = {}
        # The times of each client's allowed requests, oldest first.
        self._logs: defaultdict[str, deque[int]] = defaultdict(deque)

    def allow_bucket(self, now_ms: int, client: str) -> bool:
        token = self._window_ms
        full = self._limit * token
        level, refilled_ms = self._buckets.get(client, (full, now_ms))
        level = min(full, level + (now_ms - refilled_ms) * self._limit)
        allowed = level >= token
        if allowed:
            level -= token
        self._buckets[client] = (level, now_ms)
        return allowed

    def allow_window(self, now_ms: int, client: str) -> bool:
        log = self._logs[client]
        while log and log[0] <= now_ms - self._window_ms:
            log.popleft()
        if len(log) >= self._limit:
            return False
        log.append(now_ms)
        return True
