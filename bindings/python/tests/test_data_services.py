"""Tests transactions, the change stream, indexes, large values and migrations."""

import itertools
import json
import random
from collections.abc import Callable, Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any, Literal
from uuid import UUID

import kvorum
import pytest
from kvorum import Ambiguous, CheckFailed, Cluster, Conflict, InvalidArgument, KeyChange, TooLarge
from kvorum import TransactionItem as Item

HASHES = Path(__file__).resolve().parents[3] / "tests" / "conformance" / "trace-hashes.tsv"
TRANSFER = [Item.incr("alice", -30, minimum=0), Item.incr("bob", 30)]


@pytest.fixture
def cluster() -> Iterator[Cluster]:
    """Yields a Raft cluster, and then checks that its journal replays the test's run."""
    with Cluster(nodes=5, mode="raft", partitions=8, seed=7) as cluster:
        yield cluster
        assert kvorum.run_script(cluster.to_script()).trace_hash == cluster.trace.hash


def balances(cluster: Cluster) -> list[bytes | None]:
    return [it.value for it in cluster.transactions.read(["alice", "bob"])]


def test_the_transfer_script_has_the_same_trace_through_the_api(cluster: Cluster) -> None:
    for pending in [cluster.start.put("alice", "100"), cluster.start.put("bob", "0")]:
        pending.result()
    sums = cluster.transactions.write([Item.incr("alice", -30), Item.incr("bob", 30)])
    cluster.kill(cluster.leader("alice"))
    cluster.run_for(5)
    assert [it.value for it in cluster.mget(["alice", "bob"])] == [it.value for it in sums] == [b"70", b"30"]
    cluster.indexes.create("byvalue")
    cluster.run_for(5)
    assert cluster.indexes.query("byvalue", "70") == [b"alice"]
    cluster.check_serializable()
    assert f"transfer.kv\t7\t{cluster.trace.hash}" in HASHES.read_text().splitlines()


def test_one_failed_condition_aborts_the_whole_transaction(cluster: Cluster) -> None:
    transactions, binary = cluster.transactions, b'\xff\x00, "'
    alice, _ = transactions.write([Item.put("alice", "10", if_absent=True), Item.put(binary, binary)])
    for item in [
        Item.incr("alice", -30, minimum=0),
        Item.check("alice", if_value="11"),
        Item.delete("alice", if_version=alice.version + 1),
        Item.put("alice", "1", if_absent=True),
        Item.check("nobody", if_exists=True),
    ]:
        with pytest.raises(Conflict):
            transactions.write([Item.put("bob", "1"), item])
    assert balances(cluster) == [b"10", None]
    transactions.write([Item.delete("alice", if_version=alice.version), Item.check(binary, if_value=binary)])
    deleted, kept = transactions.read(["alice", binary])
    assert (deleted, kept.value) == (kvorum.VersionedValue(None, 0), binary)


@pytest.mark.parametrize(("after", "locked"), [("prepare", 2), ("decision", 2), ("first-commit", 1)])
def test_a_crashed_coordinator_holds_locks_and_a_retry_applies_once(
    cluster: Cluster, after: Literal["prepare", "decision", "first-commit"], locked: int
) -> None:
    transactions = cluster.transactions
    cluster.put("alice", "100")
    transactions.configure(recovery=False)
    transactions.kill(after=after)
    with pytest.raises(Ambiguous):
        transactions.write(TRANSFER, token=1)
    with pytest.raises(CheckFailed):
        cluster.check_unlocked(within=3)
    state = transactions.state()
    assert (state.is_up, state.last_transaction, len(state.locks), state.locks[b"bob"]) == (False, 1, locked, 1)
    transactions.restart()
    cluster.check_unlocked(within=timedelta(seconds=2))
    assert balances(cluster) == ([b"100", None] if after == "prepare" else [b"70", b"30"])
    cluster.run_for(1)
    transactions.write(TRANSFER, token=1)
    assert balances(cluster) == [b"70", b"30"]
    cluster.check_serializable()


def test_the_serializability_check_catches_half_a_transfer() -> None:
    with Cluster(mode="raft", mutant="forget-decision") as cluster:
        cluster.put("alice", "100")
        cluster.transactions.kill(after="first-commit")
        cluster.transactions.start_write(TRANSFER)
        cluster.run_for(3)
        with pytest.raises(CheckFailed):
            cluster.check_serializable()


def test_a_restarted_consumer_repeats_the_records_after_its_checkpoint(cluster: Cluster) -> None:
    stream = cluster.stream
    stream.create_consumer("audit", checkpoint=3600)
    cluster.put("cart", "milk")
    cluster.check_stream(within=1)
    stream.kill("audit")
    cluster.delete("cart")
    with pytest.raises(CheckFailed):
        cluster.check_stream()
    assert not stream.state("audit").is_up
    stream.restart("audit")
    cluster.check_stream(within=1)
    created = KeyChange(b"cart", None, b"milk")
    assert stream.changes("audit") == [created, created, KeyChange(b"cart", b"milk", None)]
    state = stream.state("audit")
    assert (state.is_up, state.records, state.gaps) == (True, 3, 0)
    assert 0 < state.caught_up_at <= cluster.now


def test_a_global_index_lags_and_a_local_one_reads_every_partition(cluster: Cluster) -> None:
    indexes = cluster.indexes
    cluster.put("ann", "city:Oslo")
    indexes.create("local", scope="local", field="city")
    indexes.create("global", field="city")
    assert not indexes.state("global").is_backfilled
    cluster.check_indexes(within=5)
    indexes.kill("global")
    cluster.put("ann", "city:Rome")
    assert indexes.query("global", "Oslo") == indexes.query("local", "Rome") == [b"ann"]
    assert [indexes.state(name).queried_partitions for name in ("global", "local")] == [1, 8]
    assert indexes.state("global").backfilled_keys == 1
    with pytest.raises(CheckFailed):
        cluster.check_indexes()
    indexes.restart("global")
    cluster.check_indexes(within=5)


@pytest.mark.parametrize("scope", ["local", "global"])
def test_an_index_reads_json_however_it_is_formatted(cluster: Cluster, scope: Literal["local", "global"]) -> None:
    city = 'Zürich, "old": {town}\\\n\U0001f600'
    person = {"home": {"city": "Rome"}, "tags": ["]", {"a": 1}], "note": "x,city:Rome,", "city": city}
    cluster.put("ann", json.dumps(person))
    cluster.put("bob", json.dumps(person, indent=2, ensure_ascii=False, sort_keys=True))
    cluster.put("cat", '{"city":42}')
    for number, value in enumerate(['{"city": null}', '{"city": "Rome', '{"city": "\\u12"}', '{"a": ]}', '{"\\']):
        cluster.put(f"other{number}", value)
    cluster.indexes.create("cities", scope=scope, field="city")
    cluster.check_indexes(within=5)
    found = [cluster.indexes.query("cities", it) for it in (city, "42", "Rome", "null")]
    assert found == [[b"ann", b"bob"], [b"cat"], [], []]


@pytest.mark.parametrize("key", ["it's 100%41 + Zürich ".encode() * 9, b"\x00\xff\n"])
def test_a_conflict_has_the_key_whose_condition_failed(cluster: Cluster, key: bytes) -> None:
    with pytest.raises(Conflict) as raised:
        cluster.transactions.write([Item.put("bob", "1"), Item.check(key, if_exists=True)])
    assert raised.value.key == key
    assert Conflict("conflict: there are siblings").key is None


def test_a_crashed_upload_tears_a_value_only_with_the_manifest_first(cluster: Cluster) -> None:
    blobs = cluster.blobs

    def crash_an_overwrite() -> bytes | None:
        blobs.put("doc", "AAAAAA")
        with pytest.raises(Ambiguous):
            blobs.put("doc", "BBBBBB", crash=2)
        return blobs.get("doc")

    blobs.configure(chunk=2, grace=0)
    assert crash_an_overwrite() == b"AAAAAA"
    cluster.check_blobs()
    assert blobs.collect() == 2
    blobs.delete("doc")
    assert (blobs.get("doc"), blobs.collect(), blobs.collected_chunks()) == (None, 3, 5)
    blobs.configure(chunk=2, manifest="first")
    assert crash_an_overwrite() == b"BBBBAA"
    with pytest.raises(CheckFailed):
        cluster.check_blobs()


@pytest.mark.parametrize("size", [0, 64 << 20])
def test_the_smallest_and_largest_values_round_trip(size: int) -> None:
    value = random.Random(7).randbytes(size)
    with Cluster(nodes=1, replication=1, mode="raft") as cluster:
        cluster.blobs.put(b"\xff", value)
        is_same = cluster.blobs.get(b"\xff") == value
        assert is_same


@pytest.mark.parametrize("method", ["stream", "dual-writes"])
def test_only_the_stream_delivers_a_write_that_the_target_missed(
    cluster: Cluster, method: Literal["stream", "dual-writes"]
) -> None:
    migration = cluster.migration
    cluster.put("cart", "milk")
    migration.create(method=method)
    cluster.run_for(3)
    migration.kill_target("n1", "n2", "n3")
    cluster.put("cart", "eggs")
    migration.restart_target("n1", "n2", "n3")
    cluster.run_for(5)
    if method == "stream":
        migration.kill()
        assert not migration.state().is_up
        migration.restart()
        migration.cutover()
        assert migration.cutover_duration()
        cluster.kill(*cluster.nodes)
    else:
        assert migration.verify() == [b"cart"]
        with pytest.raises(Conflict):
            migration.cutover()
        assert migration.cutover_duration() is None
        migration.cancel()
        migration.create()
    assert cluster.get("cart").value == b"eggs"


@pytest.mark.parametrize(
    ("call", "line"),
    [
        (
            lambda it: it.transactions.write([Item.incr("a")], token=3, timeout=2),
            "transact incr a 1 token=3 timeout=2s",
        ),
        (
            lambda it: it.transactions.write([Item.incr("a")], token=UUID(int=7)),
            "transact incr a 1 token=3879606111517518181",
        ),
        (lambda it: it.transactions.read(["a"], timeout=2), "transact get a timeout=2s"),
        (lambda it: it.transactions.configure(takeover=2), "coordinator recovery=on takeover=2s"),
        (lambda it: it.transactions.kill(), "coordinator kill"),
        (lambda it: it.stream.configure(retention=2), "stream retention=2s"),
        (
            lambda it: it.stream.create_consumer("a", poll=2, checkpoint=3, invalidate=True),
            "consumer create a poll=2s checkpoint=3s invalidate=on",
        ),
        (lambda it: it.indexes.create("a", poll=2, rate=3), "index create a poll=2s rate=3"),
        (
            lambda it: it.migration.create(nodes=4, partitions=2, rate=3),
            "migration start nodes=4 partitions=2 method=stream rate=3",
        ),
    ],
)
def test_every_setting_reaches_the_engine(cluster: Cluster, call: Callable[[Cluster], object], line: str) -> None:
    call(cluster)
    assert f"{line}\n" in cluster.to_script().replace("000000us", "s")


@pytest.mark.parametrize(
    ("call", "error", "message"),
    [
        (lambda it: it.transactions.write([]), InvalidArgument, "from 1 to 100 keys"),
        (lambda it: it.transactions.write(itertools.cycle(TRANSFER)), InvalidArgument, "from 1 to 100 keys"),
        (lambda it: it.transactions.write(TRANSFER * 2), InvalidArgument, "only once"),
        (lambda it: it.transactions.write(TRANSFER[0]), TypeError, "items must be a list"),
        (lambda it: it.transactions.write(["put a 1"]), TypeError, "must be a TransactionItem"),
        (lambda it: it.transactions.write([Item.check("a")]), InvalidArgument, "needs a condition"),
        (lambda it: it.transactions.write([Item.delete("a", ttl=1)]), TypeError, "ttl"),  # type: ignore[call-arg]
        (lambda it: it.transactions.write([Item.incr("a", 1 << 63)]), InvalidArgument, "by must be"),
        (lambda it: it.transactions.read("alice"), TypeError, "keys must be a list"),
        (lambda it: it.transactions.kill(after="lunch"), InvalidArgument, "one of prepare"),
        (lambda it: it.transactions.configure(recovery=False, takeover=2), InvalidArgument, "needs recovery"),
        (lambda it: it.stream.create_consumer(1), TypeError, "name must be"),
        (lambda it: it.stream.changes("a"), InvalidArgument, "no consumer"),
        (lambda it: it.indexes.create("a", scope="local", rate=1), InvalidArgument, "only to a global index"),
        (lambda it: it.indexes.state("a"), InvalidArgument, "no index a"),
        (lambda it: it.blobs.configure(chunk=0), InvalidArgument, "chunk must be"),
        (lambda it: it.blobs.put("a", None), TypeError, "value must be"),
        (lambda it: it.blobs.put("a", bytes((64 << 20) + 1)), TooLarge, "67108864"),
        (lambda it: it.migration.create(nodes=0), InvalidArgument, "nodes"),
        (lambda it: it.migration.kill_target("n1"), InvalidArgument, "migration"),
        (lambda it: it.migration.cutover(timeout=0), InvalidArgument, "timeout must be"),
        (lambda it: it.check_unlocked(within=-1), InvalidArgument, "within must be"),
        (lambda it: it.check_stream(), InvalidArgument, r"stream\.create_consumer"),
    ],
)
def test_bad_input_changes_nothing(
    cluster: Cluster, call: Callable[[Any], object], error: type[Exception], message: str
) -> None:
    before = cluster.trace.hash
    with pytest.raises(error, match=message):
        call(cluster)
    assert cluster.trace.hash == before
    cluster.put("cart", "milk")


@pytest.mark.parametrize("mode", ["leaderless", "primary"])
def test_the_services_need_raft(mode: Literal["leaderless", "primary"]) -> None:
    with Cluster(mode=mode) as cluster:
        for call in (cluster.blobs.collect, cluster.transactions.state, cluster.check_serializable):
            with pytest.raises(InvalidArgument, match="only to mode=raft"):
                call()


def test_a_failed_request_raises_the_same_error_every_time(cluster: Cluster) -> None:
    before = cluster.now
    requests = [cluster.start.cas("a", "1", if_exists=True), cluster.transactions.start_write(TRANSFER)]
    assert cluster.now == before
    for pending in requests * 2:
        with pytest.raises(Conflict):
            pending.result()
    cluster.close()
    with pytest.raises(Conflict):
        requests[0].result()


def test_a_check_logs_what_it_skipped(cluster: Cluster, caplog: pytest.LogCaptureFixture) -> None:
    cluster.transactions.write([Item.incr("a")])
    cluster.get("a")
    cluster.check_serializable()
    assert "serializable: ok, but not checked: reads outside transactions" in caplog.text
