"""Shows that the API check notices changed JSON and missing calls, using a mock of the command."""

import json
import sys
from collections.abc import Callable
from pathlib import Path

import check
import json_api
import json_calls
import pytest
from json_calls import Call, CallFile

# `report` prints reply.json, and `learn` serves it with the request's body and a count of the requests.
COMMAND = """
import pathlib, sys
reply = pathlib.Path(sys.argv[0]).with_name("reply.json").read_text()
if sys.argv[1] != "learn":
    print(reply)
    sys.exit(0 if sys.argv[1] == "report" else 2)
import http.server, itertools, socketserver
counter = itertools.count(1)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        sent = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.send_response(200 if self.path == "/api/run" else 404)
        self.end_headers()
        self.wfile.write(f'{{"reply": {reply}, "sent": {sent}, "count": {next(counter)}}}'.encode())
server = socketserver.TCPServer(("127.0.0.1", 0), Handler)
print(f"http://127.0.0.1:{server.server_address[1]}/?token=abc", flush=True)
server.serve_forever()
"""
REPLY = {"cost": 1.5, "runs": 2, "next": None, "goals": [{"met": True}], "boxes": {"db": {"nodes": 3}}}
LISTING = """\
report: object
report .boxes: object
report .boxes.*: object
report .boxes.*.nodes: integer
report .cost: number
report .goals: array
report .goals[]: object
report .goals[].met: boolean
report .next: null
report .runs: integer
"""
CALLS = CallFile([{"report": Call(run="report --json")}], maps=[".boxes"])
COMMANDS = {"command kvorum report", "command kvorum report all", "argument kvorum report --json: takes no value"}
LEARN = Call(start="learn", record=False)


@pytest.fixture
def kvorum(tmp_path: Path) -> Path:
    (tmp_path / "reply.json").write_text(json.dumps(REPLY))
    (tmp_path / "kvorum").write_text(f"#!{sys.executable} -S{COMMAND}")
    (tmp_path / "kvorum").chmod(0o755)
    return tmp_path / "kvorum"


@pytest.fixture
def run(kvorum: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., int]:
    """Returns a function that checks a reply against a release with `LISTING`."""

    def run_check(reply: object, calls: CallFile = CALLS, routes: tuple[str, ...] = ()) -> int:
        others = {"command": COMMANDS, "http": set(routes)}
        monkeypatch.setattr(check, "list_api", lambda api, old: list_api(api, old) if api == "json" else others[api])
        monkeypatch.setattr(json_calls, "read_call_file", lambda: calls)
        (tmp_path / "reply.json").write_text(json.dumps(reply))
        return check.main(["--only", "json"], tmp_path)

    list_api = check.list_api
    monkeypatch.setenv("KVORUM", str(kvorum))
    (tmp_path / "released/1.0").mkdir(parents=True)
    (tmp_path / "released/1.0/json.txt").write_text(LISTING)
    (tmp_path / "released/1.0/examples.txt").touch()
    return run_check


def test_every_field_is_listed_with_its_type(kvorum: Path) -> None:
    assert json_api.list_api(CALLS, kvorum, set()) == (set(LISTING.splitlines()), [])


@pytest.mark.parametrize("name", REPLY)
def test_a_removed_field_fails(run: Callable[..., int], name: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert run({key: it for key, it in REPLY.items() if key != name}) == 1
    assert f"released: report .{name}: " in capsys.readouterr().out


@pytest.mark.parametrize(
    "change",
    [{"cost": None}, {"cost": "1.5"}, {"runs": 2.5}, {"goals": [{"met": 1}]}, {"goals": []}, {"boxes": {"db": {}}}],
    ids=str,
)
def test_a_null_another_type_or_lost_contents_fail(run: Callable[..., int], change: dict[str, object]) -> None:
    assert run(REPLY | change) == 1


def test_new_fields_values_and_map_keys_pass(run: Callable[..., int]) -> None:
    assert run(REPLY | {"cost": 2, "next": {"id": "a"}, "boxes": {"cache": {"nodes": 1}}, "new": 1}) == 0


def test_a_renamed_call_and_a_new_call_that_fails_are_errors(run: Callable[..., int]) -> None:
    assert run(REPLY, CallFile([{"renamed": Call(run="report --json")}], maps=CALLS.maps)) == 1
    assert run(REPLY, CallFile([*CALLS.sessions, {"new": Call(run="unknown")}], maps=CALLS.maps)) == 1


def test_a_route_without_a_call_fails(run: Callable[..., int], capsys: pytest.CaptureFixture[str]) -> None:
    assert run(REPLY, routes=("learn POST /api/new",)) == 1
    assert "`learn POST /api/new` has no call" in capsys.readouterr().out


@pytest.mark.parametrize(
    "call",
    [Call("report"), Call("report all --json"), Call("report --json", fails=True), Call("report --json", record=False)],
)
def test_only_its_own_recorded_report_covers_a_command(call: Call) -> None:
    assert json_api.find_uncalled(CallFile([{"call": call}]), COMMANDS, set()) == ["kvorum report --json"]


def test_requests_repeat_use_earlier_replies_and_report_failures(kvorum: Path) -> None:
    session = {
        "learn": LEARN,
        "third": Call(post="/api/run", until={"count": 3}),
        "next": Call(post="/api/run", send={"all": ["$third.count", "$third.reply.goals.0.met", "@a.kv"]}),
        "gone": Call(post="/api/gone"),
        "never": Call(post="/api/run", until={"reply.next": "*"}),
        "typo": Call(post="/api/run", send={"id": "$third.typo"}),
    }
    replies, failures = json_calls.run_sessions(CallFile([session], {"a.kv": "text"}), kvorum)
    assert replies["next"][0]["sent"] == {"all": [3, True, "text"]}
    assert [it.split()[2] for it in failures] == ["gone", "never", "typo"]


def test_two_sessions_cannot_share_a_name(tmp_path: Path) -> None:
    (tmp_path / "calls.toml").write_text('[[sessions]]\nring.run = "ring"\n' * 2)
    with pytest.raises(ValueError, match="several calls named"):
        json_calls.read_call_file(tmp_path / "calls.toml")
