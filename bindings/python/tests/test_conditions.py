"""Tests the warning about a condition that is None. The test settings turn every other warning into an error."""

from typing import Any

import pytest
from kvorum import Cluster, Conflict, TransactionItem

UNCONDITIONAL = [{"if_value": None}, {"if_version": None}, {"if_value": None, "if_absent": False}]


@pytest.mark.parametrize("conditions", UNCONDITIONAL)
def test_an_item_without_a_real_condition_warns_at_the_callers_line(conditions: dict[str, Any]) -> None:
    with pytest.warns(RuntimeWarning, match="=None sets no condition") as caught:
        TransactionItem.put("seat", "ann", **conditions)
    assert [it.filename for it in caught] == [__file__]


@pytest.mark.parametrize("conditions", [{"if_value": None, "if_absent": True}, {"if_value": None, "if_version": 0}])
def test_the_advised_conditions_book_a_seat_once_without_a_warning(conditions: dict[str, Any]) -> None:
    with Cluster(mode="raft") as cluster:
        cluster.transactions.write([TransactionItem.put("seat", "ann", **conditions)])
        with pytest.raises(Conflict):
            cluster.transactions.write([TransactionItem.put("seat", "bob", **conditions)])
        with pytest.raises(Conflict):
            cluster.cas("seat", "bob", **conditions)


@pytest.mark.parametrize("conditions", UNCONDITIONAL)
@pytest.mark.parametrize(("method", "arguments"), [("cas", ["ann"]), ("cas_delete", []), ("incr", [])])
def test_a_request_without_a_real_condition_warns_at_the_callers_line(
    method: str, arguments: list[str], conditions: dict[str, Any]
) -> None:
    with Cluster(mode="raft") as cluster:
        cluster.put("seat", "1")
        for sender in (cluster, cluster.start):
            with pytest.warns(RuntimeWarning, match="=None sets no condition") as caught:
                getattr(sender, method)("seat", *arguments, **conditions)
            assert [it.filename for it in caught] == [__file__]


def test_nothing_is_written_if_the_warning_is_an_error() -> None:
    with Cluster(mode="raft") as cluster:
        cluster.cas("seat", "ann", ttl=None)
        with pytest.raises(RuntimeWarning):
            cluster.cas("seat", "bob", if_value=None)
        assert cluster.get("seat").value == b"ann"
