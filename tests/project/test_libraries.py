"""Sends the same events to each language's library, through the nodes in `probes`.

Most references stop at stage 2, so they never use messages, timers or state reports.
"""

import base64
import json
from pathlib import Path
from typing import Any

import pytest
from workspaces import JAVAC, LANGUAGES, Workspace

Body = dict[str, Any]

PROBES = Path(__file__).parent / "probes"
LARGEST_INTEGER = 2**53 - 1
ALL_BYTES = base64.b64encode(bytes(range(256))).decode()
# The repeats make the line longer than a pipe's buffer, so that a read can end inside a character.
AWKWARD_TEXT = '"\\\n\r\t\0<é\u2028\U0001f600' * 10_000


@pytest.fixture(scope="session")
def probe(starter: Workspace, tmp_path_factory: pytest.TempPathFactory) -> Workspace:
    workspace = starter.copy_with(PROBES / starter.language, tmp_path_factory.mktemp("probe") / "my store")
    workspace.build()
    return workspace


def event(src: str, /, **body: Any) -> str:
    envelope = {"src": src, "dest": "n1", "now_ms": LARGEST_INTEGER, "body": body | {"unknown": [1.5, None]}}
    return json.dumps(envelope, ensure_ascii=False) + "\n"


def init(seed: int = 1, protocol: int = 1) -> str:
    nodes = ["n1", "n2"]
    layout = {"node_ids": nodes, "group": "g1", "groups": {"g1": nodes}, "shards": ["g1"], "log_entries_max": 10}
    return event("kvorum", type="init", protocol=protocol, node_id="n1", seed=seed, files={"wal": ALL_BYTES}, **layout)


def run_steps(probe: Workspace, *events: str) -> list[list[Body]]:
    """Returns the bodies of each step's effects. A message also has its `dest`."""
    steps: list[list[Body]] = [[]]
    for effect in map(json.loads, probe.run_node(stdin="".join(events)).split("\n")[:-1]):
        assert effect["src"] == "n1"
        if effect["dest"] != "kvorum":
            effect["body"]["dest"] = effect["dest"]
        if effect["body"] == {"type": "done"}:
            steps.append([])
        else:
            steps[-1].append(effect["body"])
    assert steps.pop() == [] and len(steps) == len(events)
    return steps


def test_effects_follow_the_protocol(probe: Workspace) -> None:
    (append, timer, state), effects = run_steps(probe, init(), event("kvorum", type="timer", name="tick"))
    assert append == {"type": "append", "file": "copy", "data": ALL_BYTES}
    assert timer == {"type": "set_timer", "name": "random", "after_ms": int(timer["after_ms"])}
    assert state.items() >= {"type": "state", "role": "follower", "term": 2, "voted_for": "n2"}.items()
    assert effects == [
        {"type": "cancel_timer", "name": "tick"},
        {"type": "fsync", "file": "copy"},
        {"type": "truncate", "file": "copy", "size": 0},
        {"type": "rename", "file": "copy", "to": "wal"},
        {"type": "remove", "file": "wal"},
        {"type": "log", "text": str(LARGEST_INTEGER)},
    ]


def test_init_resets_the_generator_and_the_reported_state(probe: Workspace) -> None:
    first, other, again = run_steps(probe, init(1), init(2), init(1))
    assert first == again != other


def test_requests_can_be_forwarded_and_answered_later(probe: Workspace) -> None:
    operations: list[Body] = [
        {"type": "put", "key": "a", "value": AWKWARD_TEXT},
        {"type": "cas", "key": "a", "from": "", "to": "x"},
        {"type": "cas", "key": "a", "from": None, "to": "x"},
        {"type": "move_shard", "shard": 3, "from": "g1", "to": "g2", "epoch": 1},
    ]
    requests = [operation | {"msg_id": LARGEST_INTEGER, "seq": 5} for operation in operations]
    _, *sent = run_steps(probe, init(), *(event("c7", **request) for request in requests))
    for request, [message] in zip(requests, sent):
        assert (message.pop("dest"), message["type"]) == ("n2", "forward")
        assert {name: message["request"].get(name) for name in request} == request
    _, *replies = run_steps(probe, init(), *(event("n2", **message) for [message] in sent))
    reply = {"dest": "c7", "type": "error", "code": 11, "leader": "n2", "in_reply_to": LARGEST_INTEGER}
    assert replies == [[reply]] * len(requests)


def test_state_reports_have_only_the_changed_entries(probe: Workspace) -> None:
    def entries(commands: str) -> list[Body]:
        return [{"term": 1, "command": command} for command in commands]

    # Each row has the snapshot index and the log, and then the expected `log_from` and entries.
    rows = [(0, "ab", 1, "ab"), (0, "abc", 3, "c"), (0, "axc", 2, "xc"), (0, "a", 2, ""), (4, "a", 5, "a")]
    events = [event("n2", type="set_log", snapshot=snapshot, entries=entries(log)) for snapshot, log, _, _ in rows]
    _, *reports, repeated = run_steps(probe, init(), *events, events[-1])
    for (snapshot, _, log_from, changed), [state] in zip(rows, reports):
        assert state["snapshot_index"] == state["commit_index"] == snapshot
        assert (state["log_from"], state.get("entries", [])) == (log_from, entries(changed))
    assert repeated == []


def test_events_can_come_from_a_file(probe: Workspace, tmp_path: Path) -> None:
    file = tmp_path / "events.jsonl"
    file.write_text(init(1) + "\n" + init(2).rstrip(), newline="\r\n")
    assert probe.run_node(str(file)) == probe.run_node(stdin=init(1) + init(2))
    assert "one file of events" in probe.run_node(str(file), str(file), exit_code=1)


def test_the_first_event_must_be_a_supported_init(probe: Workspace) -> None:
    assert "2 isn't supported" in probe.run_node(stdin=init(protocol=2), exit_code=1)
    assert "must be init" in probe.run_node(stdin=event("kvorum", type="timer", name="tick"), exit_code=1)


def test_java_maps_records_to_json(tmp_path: Path) -> None:
    workspace = Workspace("java", tmp_path)
    library, test = LANGUAGES / "java/template/src", PROBES / "java/src/JsonTest.java"
    workspace.run(*JAVAC.split(), "-d", ".", "-sourcepath", str(library), str(test))
    workspace.run("java", "-ea", "-cp", ".", "JsonTest")
