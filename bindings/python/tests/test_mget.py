"""Tests of Cluster.mget."""

import itertools
from typing import Any

import kvorum
import pytest


@pytest.mark.parametrize("mode", ["leaderless", "raft", "primary"])
def test_results_are_in_the_order_of_the_keys_and_the_run_replays(mode: Any) -> None:
    with kvorum.Cluster(mode=mode, seed=3) as cluster:
        cluster.put("a", "1")
        cluster.put(b"\xff", "2")
        reads = cluster.mget(key for key in (b"\xff", b"missing", b"a", b"a"))
        assert [read.value for read in reads] == [b"2", None, b"1", b"1"]
        assert cluster.mget([]) == []
        assert kvorum.run_script(cluster.to_script()).trace.hash == cluster.trace.hash


def test_the_reads_are_concurrent_and_take_the_options_of_get() -> None:
    with kvorum.Cluster(delay_min=0.01, delay_max=0.01) as cluster:
        cluster.table("other")
        cluster.put("k0", "milk", table="other", session="ann")
        before = cluster.now
        reads = cluster.mget([f"k{number}" for number in range(20)], table="other", session="ann", read="all")
        assert reads[0].value == b"milk"
        # In simulated time, twenty reads in a row would take at least twenty round trips.
        assert cluster.now - before < 20 * 0.02 / 2


def test_a_failed_read_is_raised() -> None:
    with kvorum.Cluster(nodes=3) as cluster:
        cluster.kill("n3")
        with pytest.raises(kvorum.Unavailable):
            cluster.mget(["a", "b"], read="all", via="n1")


@pytest.mark.parametrize(
    ("keys", "error", "message"),
    [
        ("cart", TypeError, "keys must be a list of keys"),
        (7, TypeError, "keys must be a list of keys"),
        (["cart", 7], TypeError, "key must be bytes or str"),
        (["k"] * 5000, kvorum.TooLarge, "5,?000"),
        (itertools.repeat("k"), kvorum.TooLarge, "batch"),
    ],
)
def test_bad_keys_are_rejected(keys: Any, error: type[Exception], message: str) -> None:
    with kvorum.Cluster() as cluster, pytest.raises(error, match=message):
        cluster.mget(keys)
