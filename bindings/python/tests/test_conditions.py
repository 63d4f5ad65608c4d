"""Tests that None never removes a write's condition."""

from collections.abc import Callable
from typing import Any

import pytest
from kvorum import Cluster, Conflict, InvalidArgument, TransactionItem

Write = Callable[[Cluster, dict[str, Any]], object]
WRITES: dict[str, Write] = {
    "cas": lambda cluster, conditions: cluster.cas("lock", "7", **conditions),
    "cas_delete": lambda cluster, conditions: cluster.cas_delete("lock", **conditions),
    "incr": lambda cluster, conditions: cluster.incr("lock", **conditions),
    "start.cas": lambda cluster, conditions: cluster.start.cas("lock", "7", **conditions).result(),
    "start.cas_delete": lambda cluster, conditions: cluster.start.cas_delete("lock", **conditions).result(),
    "start.incr": lambda cluster, conditions: cluster.start.incr("lock", **conditions).result(),
    "transaction": lambda cluster, conditions: cluster.transactions.write(
        [TransactionItem.put("lock", "7", **conditions)]
    ),
}


@pytest.mark.parametrize("field", ["value", "version"])
@pytest.mark.parametrize("write", WRITES.values(), ids=WRITES)
def test_only_one_client_that_read_a_missing_lock_wins_it(write: Write, field: str) -> None:
    with Cluster(mode="raft") as cluster:
        conditions = {f"if_{field}": getattr(cluster.get("lock"), field)}
        cluster.cas("lock", "1", **conditions)
        with pytest.raises(Conflict):
            write(cluster, conditions)
        assert cluster.get("lock").value == b"1"


@pytest.mark.parametrize("write", WRITES.values(), ids=WRITES)
def test_a_version_of_none_is_rejected(write: Write) -> None:
    with Cluster(mode="raft") as cluster:
        cluster.put("lock", "1")
        with pytest.raises(InvalidArgument, match="if_version can't be None"):
            write(cluster, {"if_version": None, "if_exists": True})
        assert cluster.get("lock").value == b"1"


@pytest.mark.parametrize("conditions", [{"if_value": None}, {"if_version": None}, {"if_value": "1"}])
@pytest.mark.parametrize(("method", "arguments"), [("put", ["7"]), ("delete", [])])
def test_a_method_without_conditions_rejects_them(
    method: str, arguments: list[str], conditions: dict[str, Any]
) -> None:
    with Cluster(mode="raft") as cluster:
        cluster.put("lock", "1")
        for sender in (cluster, cluster.start):
            with pytest.raises(InvalidArgument, match="use cas"):
                getattr(sender, method)("lock", *arguments, **conditions)
        assert cluster.get("lock").value == b"1"
