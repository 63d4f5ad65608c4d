"""Tests that an error's example is in the caller's language."""

from collections.abc import Callable

import kvorum
import pytest
from kvorum import Cluster, InvalidArgument, ScriptError, TransactionItem


@pytest.mark.parametrize(
    ("mistake", "function"),
    [
        (lambda it: it.cache.get("a"), "cluster.cache.create"),
        (lambda it: it.balancer.kill(), "cluster.balancer.create"),
        (lambda it: it.metadata.state(), "cluster.metadata.create"),
        (lambda it: it.clients.state(), "cluster.clients.configure"),
        (lambda it: it.regions.report(), "Cluster"),
        (lambda it: it.transactions.write([TransactionItem.check("a")]), "TransactionItem.check"),
        (lambda it: it.stream.changes("audit"), "cluster.stream.create_consumer"),
        (lambda it: it.check_stream(), "cluster.stream.create_consumer"),
        (lambda it: it.indexes.query("city", "Oslo"), "cluster.indexes.create"),
        (lambda it: it.check_indexes(), "cluster.indexes.create"),
        (lambda it: it.check_blobs(), "cluster.blobs.put"),
        (lambda it: it.get("a", table="carts"), "cluster.table"),
    ],
)
def test_a_call_gets_advice_that_runs_as_python(mistake: Callable[[Cluster], object], function: str) -> None:
    with Cluster(mode="raft") as cluster:
        with pytest.raises(InvalidArgument) as caught:
            mistake(cluster)
        example = str(caught.value).partition(", for example with ")[2]
        assert example.startswith(f"{function}("), caught.value
        exec(example, {**vars(kvorum), "cluster": cluster, "name": "carts", "key": "a", "value": "1"})


def test_a_script_gets_advice_in_the_scenario_language() -> None:
    with Cluster() as cluster:
        message = str(cluster.script("cache kill").detail)
    assert message.endswith("like: cache ttl=60s")
    assert str(ScriptError(message)) == message
