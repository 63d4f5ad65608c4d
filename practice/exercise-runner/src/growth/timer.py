"""The adapter for growth tests, which times batches of calls. `workload.rs` defines the kinds of arguments."""

from __future__ import annotations

import gc
import sys
import time
import tracemalloc
from collections import deque
from math import isqrt
from types import ModuleType
from typing import Any

# The harness sets this to the learner's module.
learner: Any = globals()["learner"]

# A list is watched if it has this many items. It has shifted if a call changes an eighth of its probed positions.
WATCHED_ITEMS_MIN = 20_000
PROBES = 64
# A call does linear work if it runs this many lines, or holds this much new memory at some point.
LINES_MAX = 10_000
BYTES_MAX = 100_000
STAIR_CALLS = 5


def column(kind: str, fixed: Any, rounds: range, size: int) -> list[Any]:
    """Returns an argument's value in each round."""
    if kind == "fixed":
        return [fixed] * len(rounds)
    if kind == "stair key":
        return [f"s{(isqrt(8 * (STAIR_CALLS * i + fixed) + 1) - 1) // 2}" for i in rounds]
    numbers = [(i + size // 2) % size for i in rounds] if kind.startswith("old") else list(rounds)
    return [f"k{number}" for number in numbers] if kind.endswith("key") else numbers


def expand(target: Any, calls: list[Any], rounds: range, size: int) -> list[Any]:
    """Returns the method and the arguments of every call, in order."""
    batch: list[Any] = [None] * (len(rounds) * len(calls))
    for at, (name, arguments) in enumerate(calls):
        method = getattr(target, name)
        columns = [column(kind, fixed, rounds, size) for kind, fixed in arguments]
        batch[at :: len(calls)] = [(method, row) for row in (zip(*columns) if columns else [()] * len(rounds))]
    return batch


def new(name: str, arguments: list[Any]) -> Any:
    return getattr(learner, name)(*(fixed for _, fixed in arguments))


def run(target: Any, calls: list[Any], start: int, rounds: int, size: int) -> int:
    """Runs the rounds, and returns their duration in nanoseconds."""
    # A full collection visits every object, which would look like linear work.
    gc.disable()
    try:
        batch = expand(target, calls, range(start, start + rounds), size)
        wall_ns, cpu_ns = time.perf_counter_ns(), time.process_time_ns()
        for method, arguments in batch:
            method(*arguments)
        cpu_ns, wall_ns = time.process_time_ns() - cpu_ns, time.perf_counter_ns() - wall_ns
        del batch
    finally:
        gc.enable()
    # CPU time leaves out other programs. On Windows it advances in steps of 16 ms, so it may be 0 or far too long.
    return min(cpu_ns or wall_ns, wall_ns)


def count_work(target: Any, calls: list[Any], start: int, rounds: int, size: int) -> int:
    """Runs the rounds, and returns the position of the first call that does linear work, counted from 1, or else 0."""
    batch = expand(target, calls, range(start, start + rounds), size)
    verdicts = [is_linear(method, arguments) for method, arguments in batch]
    return verdicts.index(True) + 1 if True in verdicts else 0


def is_linear(method: Any, arguments: Any) -> bool:
    lines = 0

    def trace(_frame: Any, event: str, _argument: Any) -> Any:
        nonlocal lines
        lines += event == "line"
        if lines > LINES_MAX:
            # The verdict is certain, so let the call finish at full speed.
            sys.settrace(None)
            tracemalloc.stop()
        return trace

    debugger = sys.gettrace()
    tracemalloc.start()
    tracemalloc.clear_traces()
    sys.settrace(trace)
    try:
        method(*arguments)
        return lines > LINES_MAX or tracemalloc.get_traced_memory()[1] > BYTES_MAX
    finally:
        sys.settrace(debugger)
        tracemalloc.stop()


def count_new_references(target: Any, calls: list[Any], start: int, rounds: int, size: int) -> int:
    """Runs the rounds, and returns how many more references the target then holds, at any depth."""
    before = count_references(target)
    run(target, calls, start, rounds, size)
    return max(0, count_references(target) - before)


def count_references(target: Any) -> int:
    count, seen, unvisited = 0, set(), [target]
    while unvisited:
        item = unvisited.pop()
        count += 1
        # A class, a function or a module leads to the whole interpreter.
        if id(item) not in seen and not callable(item) and not isinstance(item, ModuleType):
            seen.add(id(item))
            unvisited += gc.get_referents(item)
    return count


def count_shifts(target: Any, calls: list[Any], start: int, rounds: int, size: int) -> int:
    """Runs the rounds, and returns the number of calls that moved much of a long list or deque."""
    lists = [each for each in gc.get_objects() if type(each) in (list, deque) and len(each) >= WATCHED_ITEMS_MIN]
    watched = [(items, len(items) // PROBES) for items in lists]
    shifts = 0
    for method, arguments in expand(target, calls, range(start, start + rounds), size):
        before = [probe(items, stride) for items, stride in watched]
        method(*arguments)
        shifts += any(has_shifted(items, old, probe(items, stride)) for old, (items, stride) in zip(before, watched))
    return shifts


def probe(items: Any, stride: int) -> list[Any]:
    """Returns evenly spaced items, followed by the last one."""
    return [items[at] for at in range(0, len(items), stride)] + [items[-1] if items else None]


def has_shifted(items: Any, before: list[Any], after: list[Any]) -> bool:
    # A change at either end of a deque renumbers its items, but takes O(1) time.
    if type(items) is deque and (before[0] is not after[0] or before[-1] is not after[-1]):
        return False
    return 8 * sum(old is not new for old, new in zip(before, after)) >= PROBES
