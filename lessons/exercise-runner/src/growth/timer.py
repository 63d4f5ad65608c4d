"""The adapter for growth tests, which times batches of calls. `workload.rs` defines the kinds of arguments."""

from __future__ import annotations

import time
from typing import Any

# The harness sets this to the learner's module.
learner: Any = globals()["learner"]


def argument(kind: str, fixed: Any, i: int, size: int) -> Any:
    if kind == "fixed":
        return fixed
    number = (i + size // 2) % size if kind.startswith("old") else i
    return f"k{number}" if kind.endswith("key") else number


def new(name: str, arguments: list[Any]) -> Any:
    return getattr(learner, name)(*(fixed for _, fixed in arguments))


def run(target: Any, calls: list[Any], start: int, rounds: int, size: int) -> int:
    """Runs the rounds, and returns their duration in nanoseconds."""
    methods = [(getattr(target, name), arguments) for name, arguments in calls]
    batch = [
        (method, [argument(kind, fixed, i, size) for kind, fixed in arguments])
        for i in range(start, start + rounds)
        for method, arguments in methods
    ]
    wall_ns, cpu_ns = time.perf_counter_ns(), time.process_time_ns()
    for method, arguments in batch:
        method(*arguments)
    cpu_ns, wall_ns = time.process_time_ns() - cpu_ns, time.perf_counter_ns() - wall_ns
    # CPU time leaves out other programs. On Windows it advances in steps of 16 ms, so it may be 0 or far too long.
    return min(cpu_ns or wall_ns, wall_ns)
