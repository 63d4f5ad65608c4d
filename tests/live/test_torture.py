"""A short torture run, and proof that its checker rejects invalid histories. `SEED=` chooses the faults."""

import os
import random
from dataclasses import replace
from itertools import combinations, permutations
from pathlib import Path

import pytest
from history import TOKEN_BYTES, Call, Kind, Outcome, Violation, check_history, check_snapshot
from servers import FULL
from torture import Options, torture

SEED = int(os.environ.get("SEED", "1"))


@pytest.mark.slow
@pytest.mark.parametrize("shards", [1, 3] if FULL else [1])
def test_the_cluster_is_strictly_serializable_under_faults(tmp_path: Path, shards: int) -> None:
    options = Options(seconds=180 if FULL else 0, seed=SEED, shards=shards, fault_seconds=2, backup_seconds=5)
    assert torture(tmp_path, options).problems == []


def log(names: str) -> str:
    return "".join(name * TOKEN_BYTES for name in names)


def write(name: str, at: float, length: int, outcome: Outcome = "ok", kind: Kind = "append") -> Call:
    return Call(kind, at, at + 1, outcome, log(name), length)


def push(name: str, at: float, length: int) -> Call:
    return write(name, at, length, kind="push")


def pop(name: str, at: float, outcome: Outcome = "ok") -> Call:
    return Call("pop", at, at + 1, outcome, log(name))


def read(names: str, at: float = 100, queue: str = "") -> Call:
    return Call("read", at, at + 1, "ok", strings=(log(names), log(names)), queue=[log(name) for name in queue])


def lease(at: float, exists: bool, left: float = 0) -> Call:
    return Call("check lease", at, at + 1, "ok", "lease", lease_exists=exists, ttl_seconds=left)


A, B, X, Y = write("a", 0, 1), write("b", 2, 2), push("x", 0, 1), push("y", 2, 2)
TORN = replace(read("a", 2), strings=(log("a"), ""))
LOCK = Call("lease", 0, 1, "ok", "lease", ttl_seconds=30)
INVALID = [
    ("an acknowledged write was lost", [A, B, read("a")]),
    ("applied twice", [A, read("aa")]),
    ("nobody wrote", [A, read("az")]),
    ("a rejected write took effect", [write("a", 0, 0, "rejected"), read("a")]),
    ("doesn't match its position", [A, write("b", 0, 1), read("ab")]),
    ("WATCH missed a change", [A, replace(B, watched_length=0), read("ab")]),
    ("applied in part", [A, TORN]),
    ("saw part of a transaction", [A, TORN, read("a")]),
    ("later lost", [write("a", 0, 0, "unknown"), read("a", 2), read("")]),
    ("ended before", [A, B, read("a", 4), read("ab")]),
    ("ended before", [write("a", 0, 2), write("b", 2, 1), read("ba")]),
    ("ended before", [write("a", 0, 0, "unknown"), read("a", 2), read("", 4), read("a")]),
    ("a job was lost", [X, pop("", 2, "rejected"), read("x")]),
    ("delivered twice", [X, pop("x", 2), pop("x", 2), read("x")]),
    ("still queued", [X, pop("x", 2), read("x", queue="x")]),
    ("doesn't match the pushes", [X, Y, read("xy", queue="yx")]),
    ("a popped job came back", [X, read("x", 2), read("x", queue="x")]),
    ("ended before", [X, Y, pop("y", 4), pop("x", 6), read("xy")]),
    ("never empty", [X, pop("", 2), read("x", queue="x")]),
    ("no serial order", [X, B, pop("x", 2), read("x", 2), read("xb", 2, "x"), read("xb")]),
    ("an expired key came back", [lease(0, False), lease(2, True), read("")]),
    ("ran out early", [LOCK, lease(20, False), read("")]),
    ("ran out early", [LOCK, lease(2, True, 10), read("")]),
    ("ran out late", [LOCK, lease(40, True), read("")]),
    ("ran out late", [LOCK, lease(2, True, 7200), read("")]),
]


@pytest.mark.parametrize(("problem", "calls"), INVALID)
def test_the_checker_names_each_anomaly(problem: str, calls: list[Call]) -> None:
    with pytest.raises(Violation, match=problem):
        check_history(calls)


def test_a_backup_must_show_one_instant_across_groups() -> None:
    check_snapshot([([A], read("a")), ([B], read(""))])
    with pytest.raises(Violation, match="lacks an earlier one"):
        check_snapshot([([A], read("")), ([B], read("b"))])


def execute(call: Call, order: list[str], queue: list[str]) -> Call:
    """Applies a call to a sequential store, and returns it with the reply that it gets there."""
    if call.kind == "read":
        return replace(call, strings=("".join(order), "".join(order)), queue=list(queue))
    if call.kind == "pop":
        return replace(call, token=queue.pop(0) if queue else "")
    order.append(call.token)
    queue += [call.token] if call.kind == "push" else []
    return replace(call, length=len(order))


def search_finds_an_order(calls: list[Call]) -> bool:
    """Applies the definition of linearizability. An unknown call that comes after the final read has no effect."""
    for serial in permutations(calls):
        if all(first.called <= second.deadline for first, second in combinations(serial, 2)):
            order: list[str] = []
            queue: list[str] = []
            if all(vars(execute(call, order, queue)) == vars(call) or call.outcome == "unknown" for call in serial):
                return True
    return False


def test_the_checker_agrees_with_an_exhaustive_search() -> None:
    """Each history comes from a sequential store. Its times are then changed at random, which may invalidate it."""
    choose, verdicts = random.Random(SEED), []
    kinds: list[Kind] = ["append", "push", "push", "pop", "read", "read"]
    for _ in range(10_000 if FULL else 400):
        order: list[str] = []
        queue: list[str] = []
        calls = []
        for place, name in enumerate("abcde"):
            kind, called = choose.choice(kinds), place + choose.uniform(-2, 2)
            call = Call(kind, called, called + choose.uniform(0, 2), "ok", "" if kind == "read" else log(name))
            if kind != "read" and choose.random() < 0.2:
                call.outcome = "unknown"
            if kind != "pop" or queue:
                calls.append(
                    call if call.outcome == "unknown" and choose.random() < 0.5 else execute(call, order, queue)
                )
        calls.append(execute(read(""), order, queue))
        try:
            check_history(calls)
            verdicts.append(True)
        except Violation:
            verdicts.append(False)
        assert verdicts[-1] == search_finds_an_order(calls), calls
    assert 0.1 < sum(verdicts) / len(verdicts) < 0.9
