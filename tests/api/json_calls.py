"""Reads `json-calls.toml`, and makes its calls."""

from __future__ import annotations

import json
import os
import shlex
import shutil
import socket
import subprocess
import tempfile
import threading
import time
import tomllib
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, field
from http import HTTPStatus
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

from http_api import TIMEOUT_SECONDS, run_server
from mock_model import serve_mock_model

CALL_FILE = Path(__file__).resolve().with_name("json-calls.toml")
ROOT = CALL_FILE.parents[2]
ATTEMPTS_MAX = 30
TRAFFIC_INTERVAL_SECONDS = 0.1
BUSY_STATUSES = (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE)
BUSY_WAIT_SECONDS = 1
INHERITED_VARIABLES = ("KVORUM_CACHE_DIR", "KVORUM_PYTHON")


@dataclass(frozen=True)
class Call:
    """One entry of a session. The top of `json-calls.toml` explains the fields."""

    run: str = ""
    start: str = ""
    post: str = ""
    send: dict[str, Any] = field(default_factory=dict)
    output: str = ""
    copy: dict[str, str] = field(default_factory=dict)
    until: dict[str, Any] = field(default_factory=dict)
    traffic: str = ""
    fails: bool = False
    record: bool = True


@dataclass(frozen=True)
class CallFile:
    """The contents of `json-calls.toml`."""

    sessions: list[dict[str, Call]]
    files: dict[str, str] = field(default_factory=dict)
    maps: list[str] = field(default_factory=list)
    not_json: list[str] = field(default_factory=list)


class CallError(RuntimeError):
    """A call didn't get the kind of reply that its entry describes."""


def read_call_file(path: Path = CALL_FILE) -> CallFile:
    """Reads the calls, and rejects unknown fields and repeated names."""
    table = tomllib.loads(path.read_text(encoding="utf-8"))
    sessions = [{name: Call(**fields) for name, fields in it.items()} for it in table.pop("sessions")]
    names = [name for session in sessions for name in session]
    if repeated := {it for it in names if names.count(it) > 1}:
        raise ValueError(f"{path} has several calls named {sorted(repeated)}; rename the new ones")
    return CallFile(sessions, **table)


def look_up(value: Any, path: str) -> Any:
    """Returns the value at a path such as `nodes.0.state`, or None."""
    with suppress(LookupError, TypeError):
        for key in path.split("."):
            value = value[int(key) if isinstance(value, list) else key]
        return value
    return None


def parse_values(text: str) -> list[Any]:
    """Parses one JSON document, or JSON Lines."""
    with suppress(ValueError):
        return [json.loads(text)]
    return [json.loads(line) for line in text.strip().split("\n")]


def build_environment(folder: Path, model_url: str) -> dict[str, str]:
    """Returns an environment without the user's own settings and data."""
    kept = {name: it for name, it in os.environ.items() if not name.startswith("KVORUM") or name in INHERITED_VARIABLES}
    kept.pop("SEED", None)
    return kept | {
        "KVORUM_DB": str(folder / "record.sqlite"),
        "KVORUM_RANDOM_RUNS": "1",
        "KVORUM_MODEL_URL": model_url,
        "KVORUM_MODEL": "mock",
        "KVORUM_MODEL_KEY": "mock-key",
        # It's about noon in this time zone, so the date can't change during a session.
        "TZ": f"NOON{time.gmtime().tm_hour - 12:+}",
    }


class Session:
    """A temporary folder with its own progress database, and the server that runs there until `stack` closes."""

    def __init__(self, kvorum: Path, files: dict[str, str], stack: ExitStack) -> None:
        """Creates the folder and its files."""
        self.kvorum, self.files, self.stack = str(kvorum), files, stack
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.environment = build_environment(self.folder, stack.enter_context(serve_mock_model()))
        self.replies: dict[str, Any] = {}
        self.port, self.token = 0, ""
        for name, text in files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text, encoding="utf-8")

    def make_call(self, name: str, call: Call) -> list[Any]:
        """Returns the JSON values of the first reply that meets the call's conditions."""
        for destination, source in call.copy.items():
            shutil.copytree(ROOT / source, self.folder / destination, dirs_exist_ok=True)
        send = self._post if call.post else self._start if call.start else self._run
        for attempt in range(1, ATTEMPTS_MAX + 1):
            try:
                text = send(call)
            except CallError:
                if call.until and attempt < ATTEMPTS_MAX:
                    continue
                raise
            if not (call.record or call.post):
                return []
            values = parse_values(text)
            self.replies[name] = values[-1]
            found = {path: look_up(values[-1], path) for path in call.until}
            if all(found[path] is not None if it == "*" else found[path] == it for path, it in call.until.items()):
                return values
        raise CallError(f"the reply still has {found} after {ATTEMPTS_MAX} attempts, but needs {call.until}")

    def _fill_in(self, value: Any) -> Any:
        match value:
            case dict():
                return {key: self._fill_in(it) for key, it in value.items()}
            case list():
                return [self._fill_in(it) for it in value]
            case str() if value.startswith("@"):
                return self.files[value[1:]]
            case str() if value.startswith("$"):
                if (found := look_up(self.replies, value[1:])) is None:
                    raise CallError(f"no earlier reply has {value}")
                return found
        return value

    def _run(self, call: Call) -> str:
        done = subprocess.run(
            [self.kvorum, *shlex.split(call.run)],
            cwd=self.folder,
            env=self.environment,
            input=json.dumps(self._fill_in(call.send)) + "\n" if call.send else "",
            capture_output=True,
            encoding="utf-8",
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
        # A report about a failed check has exit code 1.
        if (done.returncode not in (0, 1)) != call.fails:
            raise CallError(f"exit code {done.returncode}: {done.stderr.strip()}")
        return (self.folder / call.output).read_text(encoding="utf-8") if call.output else done.stdout

    def _start(self, call: Call) -> str:
        command = [self.kvorum, *shlex.split(call.start)]
        address = self.stack.enter_context(run_server(command, self.folder, self.environment))
        self.port, self.token = int(address[1]), address[2]
        if call.traffic:
            stopped = threading.Event()
            sender = threading.Thread(target=self._send_traffic, args=(call.traffic, stopped))
            sender.start()
            self.stack.callback(sender.join)
            self.stack.callback(stopped.set)
        return address.string

    def _send_traffic(self, command: str, stopped: threading.Event) -> None:
        while not stopped.wait(TRAFFIC_INTERVAL_SECONDS):
            with suppress(OSError), socket.create_connection(("127.0.0.1", self.port), TIMEOUT_SECONDS) as connection:
                connection.sendall(f"{command}\r\n".encode())
                connection.recv(1)

    def _post(self, call: Call) -> str:
        if not self.port:
            raise CallError("the session has no server")
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        for _ in range(ATTEMPTS_MAX):
            with closing(HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT_SECONDS)) as connection:
                connection.request("POST", call.post, json.dumps(self._fill_in(call.send)), headers)
                response = connection.getresponse()
                text = response.read().decode()
            # The server's own timeouts can expire on a loaded machine.
            if response.status not in BUSY_STATUSES:
                break
            time.sleep(BUSY_WAIT_SECONDS)
        if (response.status != HTTPStatus.OK) != call.fails:
            raise CallError(f"status {response.status}: {text}")
        return text


def run_sessions(calls: CallFile, kvorum: Path) -> tuple[dict[str, list[Any]], list[str]]:
    """Returns the JSON values of each recorded call, and a description of each call that failed."""
    replies, failures = {}, []
    for entries in calls.sessions:
        with ExitStack() as stack:
            session = Session(kvorum, calls.files, stack)
            for name, call in entries.items():
                try:
                    values = session.make_call(name, call)
                    replies[name] = values if call.record else []
                except (RuntimeError, OSError, ValueError, subprocess.TimeoutExpired) as error:
                    failures.append(f"the call {name} failed: {error}")
    return replies, failures
