"""Version 1 of Kvorum's node protocol, which `kvorum project show protocol` describes. You needn't edit this file."""

import base64
import contextlib
import io
import json
import random
import sys
from collections.abc import Callable, Iterable, Sequence
from typing import Any, Literal, NamedTuple, Protocol

Body = dict[str, Any]
Role = Literal["follower", "candidate", "leader"]

PROTOCOL = 1
NOT_SUPPORTED = 10
UNAVAILABLE = 11
OUTCOME_UNKNOWN = 13
KEY_MISSING = 20
PRECONDITION_FAILED = 22

_PRINTED_CHARS_MAX = 1 << 20
_encode = json.JSONEncoder(separators=(",", ":")).encode


class Entry(NamedTuple):
    """A log entry. The command is any JSON value, and must not be modified later."""

    term: int
    command: Any


class State(NamedTuple):
    """A node's Raft state. `log` holds the entries after `snapshot_index`."""

    role: Role
    term: int
    voted_for: str | None
    commit_index: int = 0
    snapshot_index: int = 0
    log: Sequence[Entry] = ()


def error(code: int, **fields: Any) -> Body:
    """Returns the body of an error reply."""
    return {"type": "error", "code": code, **fields}


class Env:
    """A node's settings, clock, random numbers, network and disk. Effects happen in the order of the calls."""

    def __init__(self, init: Body) -> None:
        if init["protocol"] != PROTOCOL:
            sys.exit(f"This library supports protocol {PROTOCOL}, but Kvorum uses {init['protocol']}.")
        self.node_id: str = init["node_id"]
        self.node_ids: list[str] = init["node_ids"]
        self.group: str = init["group"]
        self.groups: dict[str, list[str]] = init["groups"]
        self.shards: list[str] = init["shards"]
        self.log_entries_max: int = init["log_entries_max"]
        # These are the files as the node found them when it started.
        self.files: dict[str, bytes] = {name: base64.b64decode(data) for name, data in init["files"].items()}
        self.random = random.Random(init["seed"])
        self.now_ms = 0
        self._lines: list[str] = []
        self._reported: State | None = None

    def send(self, dest: str, body: Body) -> None:
        self._lines.append(_encode({"src": self.node_id, "dest": dest, "body": body}))

    def reply(self, client: str, request: Body, body: Body) -> None:
        self.send(client, {**body, "in_reply_to": request["msg_id"]})

    def set_timer(self, name: str, after_ms: int) -> None:
        """Sets a timer that fires once, and replaces any timer with this name."""
        self._emit("set_timer", name=name, after_ms=after_ms)

    def cancel_timer(self, name: str) -> None:
        self._emit("cancel_timer", name=name)

    def append(self, file: str, data: bytes) -> None:
        self._emit("append", file=file, data=base64.b64encode(data).decode())

    def fsync(self, file: str) -> None:
        self._emit("fsync", file=file)

    def truncate(self, file: str, size: int) -> None:
        self._emit("truncate", file=file, size=size)

    def rename(self, file: str, to: str) -> None:
        self._emit("rename", file=file, to=to)

    def remove(self, file: str) -> None:
        self._emit("remove", file=file)

    def log(self, text: str) -> None:
        """Records a line of debugging output. `print` does the same."""
        self._emit("log", text=text)

    def _emit(self, kind: str, **fields: Any) -> None:
        self.send("kvorum", {"type": kind, **fields})

    def _report(self, state: State) -> None:
        state, old = State(*state[:5], list(state.log)), self._reported
        if state == old:
            return
        kept = 0
        if old and old.snapshot_index == state.snapshot_index:
            kept = min(len(old.log), len(state.log))
            while old.log[:kept] != state.log[:kept]:
                kept -= 1
        fields = state._asdict()
        entries = [{"term": term, "command": command} for term, command in fields.pop("log")[kept:]]
        self._emit("state", **fields, log_from=state.snapshot_index + kept + 1, entries=entries)
        self._reported = state

    def _finish_step(self, state: State | None) -> str:
        if state:
            self._report(state)
        self._emit("done")
        lines, self._lines = self._lines, []
        return "\n".join(lines) + "\n"


class Handler(Protocol):
    """The methods of a node."""

    def on_request(self, client: str, request: Body) -> None: ...
    def on_message(self, peer: str, message: Body) -> None: ...
    def on_timer(self, name: str) -> None: ...
    def state(self) -> State | None: ...


class _Printed(io.StringIO):
    """Collects what a step prints."""

    def write(self, text: str) -> int:
        if self.tell() > _PRINTED_CHARS_MAX:
            raise RuntimeError("One step flooded its output. Look for an endless loop.")
        return super().write(text)


def run(create_node: Callable[[Env], Handler]) -> None:
    """Handles the events on standard input, or those in the file that the first argument names."""
    if len(sys.argv) > 1:
        # A debugger needs standard output for its prompt, so nothing is captured.
        with open(sys.argv[1], "rb") as events:
            sys.stdout.writelines(_run_steps(create_node, events, io.StringIO()))
        return
    output = sys.stdout
    with contextlib.redirect_stdout(_Printed()) as printed:
        try:
            for effects in _run_steps(create_node, sys.stdin.buffer, printed):
                output.write(effects)
                output.flush()
        finally:
            sys.stderr.write(printed.getvalue())


def _run_steps(create_node: Callable[[Env], Handler], lines: Iterable[bytes], printed: io.StringIO) -> Iterable[str]:
    for line in filter(bytes.strip, lines):
        event = json.loads(line.decode())
        source, body = event["src"], event["body"]
        is_init = source == "kvorum" and body["type"] == "init"
        if is_init:
            env = Env(body)
        env.now_ms = event["now_ms"]
        if is_init:
            node = create_node(env)
        elif source == "kvorum":
            node.on_timer(body["name"])
        elif source.startswith("c"):
            node.on_request(source, body)
        else:
            node.on_message(source, body)
        if printed.tell():
            for text in printed.getvalue().splitlines():
                env.log(text)
            printed.seek(0)
            printed.truncate()
        yield env._finish_step(node.state())
