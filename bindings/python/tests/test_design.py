"""Tests kvorum.design. tests/cross compares its figures with those of the command, Java and the browser."""

import doctest
import pickle
import signal
import threading
import time
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import kvorum.design
import pytest
from kvorum import InvalidArgument
from kvorum.design import Claim, ClaimVerdict, Design, Example, Kind, estimate_capacity
from kvorum.design.records import DesignArrow, DesignEntry

CATALOG = Path(__file__).parents[3] / "designs/estimator/catalog.toml"
SMALL = (
    Design()
    .with_box("users", "client")
    .with_box("db", "store", nodes=3)
    .with_arrows("users", "db")
    .with_workload(rate=1000, duration="5s")
)


def test_a_drawing_is_reviewed_only_with_its_required_answers() -> None:
    notes = "A URL shortener with W=2."
    drawing = Design(f"{notes}\n```mermaid\ngraph LR\nu[Users] --> api[API] --> db[(Postgres RF=3)]\n```")
    fields = [it for question in drawing.questions().questions for it in question.fields]
    required = {it.name: it.value for it in fields if it.is_required}
    assert required == {
        "problem": "",
        "values": "",
        "db.architecture": "",
        "db.replication": "3",
        "db.write": "",
        "db.read": "",
    }
    assert not any(it.is_stated for it in fields)
    unanswered = drawing.review(problem="shortener", rate=200, data="1GB")
    assert not unanswered.findings
    assert "values, db.architecture, db.replication, db.write" in str(unanswered)
    answers = {"db.architecture": "primary", "db.replication": "3", "db.write": "1"}
    review = drawing.review(answers, problem="shortener", values="db", rate=200, data="1GB")
    assert review.is_confirmed
    assert review.standard_questions[0] in str(review)
    assert review.findings[0].text.startswith('Because "Postgres RF=3" replicates asynchronously')
    assert review.findings[0].text in str(review)


def test_a_run_starts_with_the_commands_warnings() -> None:
    run = SMALL.with_box("forgotten", Kind.CACHE).run_load()
    assert "forgotten" in run.notes[0]
    assert str(run).startswith(f"Note: {run.notes[0]}")


def test_a_label_names_its_box() -> None:
    design = SMALL.with_box("db", label="Main store")
    assert design.with_box("Main store", nodes=6) == design.with_box("db", nodes=6)


def test_every_constant_is_valid() -> None:
    assert all(Design.example(it).contents.boxes for it in Example)
    assert SMALL.with_claims(*Claim, "p99 < 50ms").run_load().overall.error_ratio == 0


def test_a_numpy_boolean_is_a_switch() -> None:
    flag: Any = SimpleNamespace(dtype="bool", ndim=0)
    assert SMALL.with_box("db", sloppy=flag) == SMALL.with_box("db", sloppy=True)


def test_mypy_and_the_error_both_name_a_mistake() -> None:
    """Strict mypy reports an ignore comment that has no error."""
    with pytest.raises(InvalidArgument, match="separate string"):
        SMALL.check(["durable"])  # type: ignore[arg-type]
    with pytest.raises(InvalidArgument, match="did you mean 'nodes'"):
        SMALL.with_box("db", nodez=3).run_load()  # type: ignore[call-arg]


@pytest.mark.parametrize("text", ["", "# Mine.", "title = 'Mine'", "scenario = 'kv'", "[workload]\nrate = '10k'"])
def test_a_design_without_a_store_does_not_run(text: str) -> None:
    with pytest.raises(InvalidArgument, match="has no store"):
        Design(text).run_load()
    with pytest.raises(InvalidArgument, match="has no store"):
        Design(text).check("durable")


def test_a_table_with_the_wrong_key_is_scanned() -> None:
    design = (
        SMALL.with_attribute("chat", values="1M")
        .with_attribute("sent", grows=True)
        .with_operation("send", writes="message", size="100B")
        .with_operation("history", reads="message", by=["chat"], order="sent", items=5)
        .with_table("messages", holds="message", store="db", partition=["sent"])
    )
    assert "'history' scans the whole table" in design.run_load().description
    indexed = design.with_table("chats", holds="message", store="db", partition=["chat"], sort=["sent"])
    assert indexed.run_load().overall.error_ratio == 0
    assert indexed.without_table("chats") == design
    contents = indexed.contents
    assert [it.name for it in contents.operations] == ["send", "history"]
    assert [it.name for it in contents.tables] == ["messages", "chats"]
    assert contents.attributes[0] == DesignEntry(name="chat", settings={"values": "1M"})
    with pytest.raises(InvalidArgument, match="no attribute 'user'"):
        design.with_table("messages", sort=["user"]).run_load()


def test_the_example_in_the_help_runs() -> None:
    assert doctest.testmod(kvorum.design) == (0, 3)


def test_a_store_is_built_from_its_parts() -> None:
    bare = SMALL.with_box("db", parts=[])
    built = bare.with_parts("db", "anti-entropy", "commit log")
    assert [(part.name, part.idle_reason) for part in built.parts("db")] == [
        ("write-ahead log", None),
        ("merkle trees", "There is only one copy, so there is nothing to repair."),
    ]
    assert built.without_parts("db", "WAL", "Merkle tree") == bare
    assert Design(built.to_mermaid()) == built
    with pytest.raises(InvalidArgument, match="A leader orders the writes"):
        bare.with_parts("db", "raft", "vector clocks")
    with pytest.raises(InvalidArgument, match="did you mean 'gossip'"):
        bare.with_parts("db", "gosip")


def test_parts_can_be_a_list_or_those_of_another_store() -> None:
    bare = SMALL.with_box("db", parts=[])
    assert bare.with_parts("db", ["wal", "sstables"], "gossip") == bare.with_parts("db", "wal", "sstables", "gossip")
    for other in (SMALL, SMALL.with_box("db", "raft")):
        parts = other.parts("db")
        copies = [bare.with_parts("db", *parts), bare.with_parts("db", parts), bare.with_box("db", parts=parts)]
        assert [it.parts("db") for it in copies] == [parts] * 3
    logged = bare.with_parts("db", "wal")
    assert logged.without_parts("db", logged.parts("db")) == bare


def test_a_failed_requirement_is_explained_once() -> None:
    report = SMALL.with_box("db", parts=[], nodes=None).check_requirements()
    assert report.failures
    assert [it.claim for it in report.failures if str(it).count(it.summary) != 1] == []


def test_a_part_can_be_taken_out_of_a_store_that_lists_none() -> None:
    assert SMALL.with_parts("db").parts("db") == SMALL.parts("db")
    assert SMALL.without_parts("db", "replication").check("durable").results[0].verdict == ClaimVerdict.FAILS


def test_an_edit_returns_a_new_design_and_can_be_undone() -> None:
    changed = (
        SMALL.with_box("cache", "redis", ttl=timedelta(milliseconds=1500), capacity=1e6, leases=True)
        .with_arrows("users", "cache", async_=True)
        .with_arrows("users", "cache", fanout=1e-5)
        .with_regions(count=2)
    )
    assert changed.contents.boxes[2].settings == {"ttl": "1.5s", "capacity": "1000000", "leases": "on"}
    arrow = DesignArrow(source="users", target="cache", settings={"async": "on", "fanout": "0.00001"})
    assert changed.contents.arrows[1:] == [arrow]
    assert changed.contents.regions == {"count": "2"}
    assert changed.without_arrow("users", "cache").contents.arrows == SMALL.contents.arrows
    assert changed != SMALL == changed.without_box("cache").with_regions(count=None)


def test_every_format_can_be_read_and_changed() -> None:
    assert Design(SMALL.to_mermaid()).contents.boxes == SMALL.contents.boxes
    imported = Design("flowchart LR\n u[Users] --> db[(Orders)]")
    assert imported.contents.import_notes[1].startswith("'db' has the kind 'store'")
    sections = Design("nodes = 6\n[workload]\nduration = '5s'")
    assert sections.with_claims("durable").run_load().cost == sections.run_load().cost


def test_a_run_follows_the_operations_and_the_catalog() -> None:
    design = SMALL.with_operation("view", kind="count").with_operation("total", kind="read")
    design = design.with_box("db", hardware="mine")
    with pytest.raises(InvalidArgument, match="mine"):
        design.run_load()
    run = design.with_catalog(CATALOG.read_text(encoding="utf-8").replace('"nvme"', '"mine"')).run_load()
    assert [operation.name for operation in run.operations] == ["view", "total"]
    assert run.to_row()["p99_ms"] == run.overall.p99_ms
    assert pickle.loads(pickle.dumps((design, run))) == (design, run)


def test_a_failure_lists_its_steps_and_its_fix_passes() -> None:
    design = SMALL.with_box("db", read=1).with_claims("p99 under 1s", "read-your-writes, without failures")
    report = design.check()
    with pytest.raises(AssertionError, match=r"(?s)1 of 2 checks.\nFails: read-your-writes.* 1\. .*holds if"):
        report.assert_passed()
    design.with_fix(report.failures[0]).check().assert_passed()
    with pytest.raises(InvalidArgument, match="no fix"):
        design.with_fix(report.results[0])


def test_an_unknown_result_never_passes() -> None:
    design = SMALL.without_arrow("users", "db").with_box("magic", "box").with_arrows("users", "magic", "db")
    report = design.check("p99 under 1s")
    assert report.results[0].verdict is ClaimVerdict.UNKNOWN
    assert not (report or report.passed or report.results[0])
    with pytest.raises(AssertionError, match="Not tested: p99 under 1s"):
        report.assert_passed()


def test_a_claim_that_fails_under_load_shows_the_charts() -> None:
    assert "<svg" in SMALL.with_workload(rate="1M").check("p99 under 5ms")._repr_html_()


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (SMALL.check, "no claims to check"),
        (SMALL.check_requirements, "come from a scenario"),
        (lambda: SMALL.with_scenario("kv").check_requirements(-1), "twists must be from 0"),
        (lambda: SMALL.with_box("db", parts=[]).check_requirements(1), "twists come from a scenario"),
        (lambda: SMALL.with_parts("db", 7), "a part must be a name"),  # type: ignore[arg-type]
        (lambda: SMALL.with_arrows(["users", "db"]), "each box as a separate string"),  # type: ignore[arg-type]
        (lambda: SMALL.with_events(["1s: fail db"]), "each event as a separate string"),  # type: ignore[arg-type]
        (lambda: SMALL.check("fast"), "fast"),
        (lambda: SMALL.with_box("bd", nodes=3), "no box 'bd'"),
        (lambda: SMALL.with_box("db", node=3).run_load(), "nodes"),  # type: ignore[call-arg]
        (lambda: SMALL.with_arrows("users -> db"), "two boxes"),
        (lambda: SMALL.without_arrow("db", "users"), "no arrow"),
        (lambda: SMALL.with_workload(events="1s: fail db"), "method for events"),  # type: ignore[call-arg]
        (lambda: Design("arrows = ["), "line 1"),
        (lambda: Design.example("cache"), "cache-aside"),
        (lambda: estimate_capacity(disk_rate="fast"), "^disk_rate: "),
        (lambda: estimate_capacity(user=5), "`users`"),  # type: ignore[call-arg]
    ],
)
def test_a_mistake_says_what_is_wrong(call: Callable[[], object], message: str) -> None:
    with pytest.raises(InvalidArgument, match=message):
        call()


def test_another_thread_runs_during_a_check_and_ctrl_c_stops_the_search() -> None:
    # The claims differ, because a repeated one reuses its result, and the check could end before the signal.
    claims = [f"get shows every acknowledged put within {seconds}s" for seconds in range(400, 900)]
    design = Design.example("cache-aside").with_claims(*claims)
    timer = threading.Timer(0.2, signal.raise_signal, [signal.SIGINT])
    # A shell starts a background job with this signal ignored.
    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    start = time.process_time()
    try:
        with pytest.raises(KeyboardInterrupt):
            timer.start()
            design.check()
    finally:
        timer.cancel()
        signal.signal(signal.SIGINT, previous)
    used = 0.0
    while time.process_time() - start > used + 0.005:
        used = time.process_time() - start
        assert used < 10, "the search is still running"
        time.sleep(0.2)
