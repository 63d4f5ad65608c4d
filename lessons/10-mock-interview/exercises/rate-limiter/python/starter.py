"""Exercise 10.4: rate limiter.

{{task}}

An example:

    {{example}}
"""

from __future__ import annotations


class RateLimiter:
    def __init__(self, limit: int, window_ms: int) -> None:
        # What must each algorithm remember about a client?
        pass

    def allow_bucket(self, now_ms: int, client: str) -> bool:
        return False

    def allow_window(self, now_ms: int, client: str) -> bool:
        return False
