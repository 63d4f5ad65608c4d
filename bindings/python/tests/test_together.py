"""Requests under way together, lines of a script on a running cluster, and what a failure tells."""

import copy
import html
import pickle
from pathlib import Path

import kvorum
import pytest


def test_two_clients_race_for_a_seat_and_one_gets_it() -> None:
    with kvorum.Cluster(seed=3) as cluster:
        cluster.table("seats", conflict="cas")
        ann = cluster.start.cas("12A", "ann", if_absent=True, table="seats", via="n1")
        bob = cluster.start.cas("12A", "bob", if_absent=True, table="seats", via="n4")
        won = []
        for name, asked in [("ann", ann), ("bob", bob)]:
            try:
                if asked.result():
                    won.append(name)
            except kvorum.Conflict:
                pass
        assert len(won) == 1
        assert cluster.get("12A", table="seats").value == won[0].encode()
        with pytest.raises(kvorum.Conflict):
            cluster.start.cas("12A", "cid", if_absent=True, table="seats").result()


def test_a_write_that_begins_while_messages_are_held_ends_after_it() -> None:
    with kvorum.Cluster(seed=3, timeout=10.0, detector="off") as cluster:
        others = ["n2", "n3", "n4", "n5"]
        for other in others:
            cluster.hold("n1", other)
        late = cluster.start.put("cart", "milk", via="n1", write=3)
        cluster.run_for(1)
        for other in others:
            cluster.release("n1", other)
        context = late.result()
        assert late.result() is context
        assert cluster.now > 1
        assert cluster.get("cart").values == [b"milk"]


def test_every_kind_of_request_can_be_started() -> None:
    with kvorum.Cluster(seed=3) as cluster:
        for kind in ["counter", "orset", "map", "register", "cas"]:
            cluster.script(f"table {kind} conflict={kind}")
        start = cluster.start
        asked: list[kvorum.Pending[object]] = [
            start.put("k", "v"),
            start.incr("n", 2, table="counter"),
            start.add("s", "a", table="orset"),
            start.remove("s", "b", table="orset"),
            start.set("m", "name", "ann", table="map"),
            start.set("r", "away", table="register"),
            start.cas("c", "1", table="cas"),
        ]
        for pending in asked:
            pending.result()
        assert start.get("m", table="map").result().values == [b"name=ann"]
        assert int(start.incr("c", 4, table="cas").result()) == 5
        start.unset("m", "name", table="map").result()
        start.cas_delete("c", table="cas").result()
        start.delete("k").result()
        assert not start.get("k").result()
        with pytest.raises(TypeError, match="takes 1 argument"):
            cluster._send("put", "k", (), None)


def test_sums_and_changes_are_true_and_tell_their_number() -> None:
    with kvorum.Cluster(seed=3) as cluster:
        cluster.table("seats", conflict="cas")
        cluster.table("likes", conflict="counter")
        changed = cluster.cas("lock", "ann", if_absent=True, table="seats")
        assert changed
        assert changed.values == []
        assert int(cluster.incr("left", 7, table="seats")) == 7
        assert int(cluster.incr("left", -2, table="seats")) == 5
        liked = cluster.incr("post", table="likes")
        assert liked
        with pytest.raises(kvorum.InvalidArgument, match="read it with get"):
            int(liked)
        assert int(cluster.get("post", table="likes")) == 1
        assert cluster.peek(cluster.owners("post", table="likes")[0], "post", table="likes") == [b"1"]


def test_a_lease_is_held_for_a_block() -> None:
    with kvorum.Cluster(seed=3) as cluster:
        cluster.table("locks", conflict="cas")
        with cluster.lease("report", "ann", ttl=10, table="locks") as lease:
            assert (lease.holder, lease.token) == ("ann", 1)
            with pytest.raises(kvorum.Conflict), cluster.lease("report", "bob", 10, table="locks"):
                pass
        with cluster.lease("report", "bob", 10, table="locks") as lease:
            assert lease.token > 1


def test_any_line_of_the_language_runs_on_a_cluster() -> None:
    with kvorum.Cluster(seed=3) as cluster:
        assert cluster.script("clock n2 +30s").printed == "ok"
        cluster.put("cart", "milk")
        assert cluster.script("get cart -> milk")
        wrong = cluster.script("get cart -> eggs")
        assert not wrong
        assert (wrong.expected, wrong.printed) == ("eggs", "milk")
        assert cluster.script("show ring cart").svg
        with pytest.raises(kvorum.ScriptError, match="1:1"):
            cluster.script("puut cart milk")
        with pytest.raises(kvorum.InvalidArgument, match="one line"):
            cluster.script("heal\nheal")


def busy(cluster: kvorum.Cluster) -> None:
    """Something of everything."""
    cluster.table("tags", conflict="orset", ttl=100.0)
    cluster.table("seats", conflict="cas")
    seen = cluster.put("a key", 'with "quotes", and\nlines', via="n2", write="quorum")
    cluster.put("a key", b"\x00\xff", context=seen, session="ann")
    cluster.partition(["n1", "n2"], ["n3", "n4", "n5"])
    asked = cluster.start.put("cart", "milk", via="n1", write=1)
    other = cluster.start.put("cart", "eggs", via="n4", write=1)
    cluster.run_for(0.25)
    other.result()
    asked.result()
    cluster.heal()
    cluster.script("clock n2 +2s")
    cluster.add("seen", "x,y", table="tags", token=7)
    cluster.cas("12A", "ann, of course", if_absent=True, table="seats")
    cluster.incr("left", 3, table="seats")
    cluster.kill("n5")
    cluster.scan(limit=1000)
    cluster.delete("cart")
    cluster.restart("n5")
    cluster.join("n6")
    cluster.run_until_moved()
    with pytest.raises(kvorum.Conflict):
        cluster.cas("12A", "bob", if_absent=True, table="seats")


def test_a_cluster_gives_a_script_that_does_the_same_again() -> None:
    with kvorum.Cluster(nodes=5, seed=-3, delay_max=0.02, hedge=False) as cluster:
        busy(cluster)
        at = cluster.now
    script = cluster.to_script()
    assert script.startswith("cluster nodes=5 hedge=off delay=1ms..20ms seed=18446744073709551613\n")
    report = kvorum.run_script(script)
    errors = [(step.source, step.detail) for step in report.steps if step.detail]
    assert [source for source, _ in errors] == ["put 12A bob if=absent table=seats"], errors
    again, before = (
        [line for line in str(trace).splitlines() if " note " not in line] for trace in (report.trace, cluster.trace)
    )
    assert again == before
    assert report.trace.hash == cluster.trace.hash
    assert at > 0


def test_a_replay_keeps_the_hash_with_notes_odd_durations_and_partial_scans() -> None:
    with kvorum.Cluster(nodes=5, seed=7, delay_max=1 / 70) as cluster:
        cluster.table("sessions", ttl=100 / 3)
        cluster.note("a note that the script leaves out")
        for key in ("a.", "b..c", "d"):
            cluster.put(key, "1", ttl=70 / 3, timeout=1 / 3)
        cluster.put("a", "1", table="sessions")
        cluster.pause("n5", 1 / 7)
        cluster.run_for(1 / 3)
        assert len(cluster.scan(limit=1)) == 1
        assert len(cluster.scan("b..c", limit=1)) == 1
        cluster.get("d")
    assert kvorum.run_script(cluster.to_script()).trace.hash == cluster.trace.hash


def test_a_replay_waits_for_a_request_that_a_scheduled_fault_interrupted() -> None:
    with kvorum.Cluster(nodes=5, seed=7) as cluster:
        cluster.script("at 1ms kill n5")
        cluster.kill("n5")
        with pytest.raises(kvorum.InvalidArgument, match="n5"):
            cluster.put("a", "1")
        cluster.get("a")
    assert kvorum.run_script(cluster.to_script()).trace.hash == cluster.trace.hash


def test_a_failed_check_tells_what_shows_it_and_the_trace_outlives_the_cluster() -> None:
    with kvorum.Cluster(seed=5, detector="off", readrepair="off", repair=0, hints=False) as cluster:
        cluster.put("cart", "milk", write=3)
        owners = cluster.owners("cart")
        cluster.put("cart", "eggs", write=1, via=owners[0], to=[owners[0]])
        assert cluster.get("cart", read=1, via=owners[0], to=[owners[0]])
        cluster.get("cart", read=1, via=owners[1], to=[owners[1]])
        with pytest.raises(kvorum.CheckFailed) as caught:
            cluster.check_linearizable()
    failed = caught.value
    assert failed.keys == [b"cart"]
    assert b"eggs" in failed.values
    assert failed.seed == 5
    assert set(failed.nodes) <= set(owners) | {"n1"}
    assert "get cart" in failed.events
    again = pickle.loads(pickle.dumps(failed))
    assert (str(again), again.keys, again.events) == (str(failed), failed.keys, failed.events)
    assert cluster.closed
    assert "get cart" in str(cluster.trace)
    assert cluster.trace.svg(last=2).startswith("<svg")


def test_a_failed_report_is_false_says_why_and_draws_it() -> None:
    good = kvorum.run_script("put cart milk\nget cart -> milk")
    assert good
    good.raise_for_failure()
    bad = kvorum.run_script("put cart milk\nget cart -> eggs")
    assert not bad
    with pytest.raises(kvorum.CheckFailed, match="line 2: get cart -> eggs, but got milk"):
        bad.raise_for_failure()
    assert "FAILED: get cart" in bad.svg()


def test_reads_and_contexts_can_be_pickled_and_copied() -> None:
    with kvorum.Cluster(seed=3) as cluster:
        cluster.put("cart", "milk")
        read = cluster.get("cart")
        for other in [pickle.loads(pickle.dumps(read)), copy.deepcopy(read)]:
            assert (other.values, other.context, bool(other)) == (read.values, read.context, True)
        cluster.put("cart", "eggs", context=pickle.loads(pickle.dumps(read.context)))
        assert cluster.get("cart").value == b"eggs"


def test_siblings_say_the_way_out() -> None:
    with kvorum.Cluster(seed=3) as cluster:
        cluster.put("cart", "milk")
        cluster.put("cart", "eggs")
        with pytest.raises(kvorum.Conflict, match=r"context=read\.context; or .*conflict=\"lww\""):
            _ = cluster.get("cart").value


def test_version_vectors_by_themselves() -> None:
    mine, theirs = kvorum.VersionVector({"n1": 2}), kvorum.VersionVector({"n1": 1, "n2": 1})
    assert mine.compare(theirs) == "concurrent"
    both = mine.join(theirs)
    assert both.counters == {"n1.1": 2, "n2.1": 1}
    assert both.covers(("n1.1", 2))
    assert both.see(("n3.1", 2)).beyond == [("n3.1", 2)]
    with pytest.raises(kvorum.InvalidArgument, match="not an actor"):
        kvorum.VersionVector({"x": 1})


def test_a_run_is_played_in_a_notebook_or_from_a_file(tmp_path: Path) -> None:
    with kvorum.Cluster(seed=3) as cluster:
        cluster.put("cart", "</script>")
    player = cluster.play()
    assert cluster.to_script() in html.unescape(player.html)
    assert player.html.count("</script>") == 1
    assert html.unescape(player._repr_html_().split('srcdoc="')[1].split('"')[0]) == player.html
    player.save(tmp_path / "run.html")
    assert (tmp_path / "run.html").read_text(encoding="utf-8") == player.html
    with pytest.raises(FileNotFoundError):
        player.save(tmp_path / "none" / "run.html")
