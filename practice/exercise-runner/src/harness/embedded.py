"""Runs the harness in Pyodide, which has no processes, threads, sockets or timer signals.

The embedding program installs `harness.py` as `kvorum_harness`, and passes each request to `Server.respond`.
"""

from __future__ import annotations

import asyncio
import io
import json
import linecache
import os
import signal
import sys
import time
import traceback
import types
from collections.abc import Callable, Coroutine
from typing import Any

import kvorum_harness as harness  # type: ignore[import-not-found]

# The folder for the learner's file, in Pyodide's in-memory file system.
FOLDER = "/exercise"


class Interrupt:
    """Interrupts a slow call. `set_timer(s)` asks the embedding program for a SIGINT in s seconds, and 0 cancels it."""

    def __init__(self, limit_s: float, set_timer: Callable[[float], None]) -> None:
        self.limit_s = limit_s
        self.set_timer = set_timer
        signal.signal(signal.SIGINT, self.ring)

    def ring(self, _signal: int, _frame: types.FrameType | None) -> None:
        raise harness.Stuck

    def start(self) -> None:
        self.set_timer(self.limit_s)

    def stop(self) -> None:
        self.set_timer(0)


def sleep(seconds: float) -> None:
    """Replaces `time.sleep`, because signals are delivered only while Python code is running."""
    if seconds < 0:
        raise ValueError("sleep length must be non-negative")
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        pass


class BlockingLoop(asyncio.BaseEventLoop):
    """An event loop without I/O. Pyodide's own loop can't run a coroutine to completion inside a call."""

    def __init__(self) -> None:
        super().__init__()
        self._selector = self

    def select(self, timeout: float | None) -> None:
        sleep(float("inf") if timeout is None else timeout)

    def _process_events(self, _events: None) -> None:
        pass

    def _write_to_self(self) -> None:
        pass


def run_coroutine(main: Coroutine[Any, Any, Any], *, debug: bool | None = None) -> Any:
    """Replaces `asyncio.run`."""
    with asyncio.Runner(debug=debug, loop_factory=BlockingLoop) as runner:
        return runner.run(main)


class Output(io.TextIOBase):
    """Keeps the beginning of a program's output, and counts the bytes that follow."""

    def __init__(self, bytes_max: int) -> None:
        self.bytes_max = bytes_max
        self.kept = bytearray()
        self.more = 0

    def write(self, text: str, /) -> int:
        data = text.encode(errors="replace")
        room = self.bytes_max - len(self.kept)
        self.kept += data[:room]
        self.more += len(data[room:])
        return len(text)


class NoInput(io.TextIOBase):
    """Replaces standard input. Pyodide's own fails with an I/O error that explains nothing."""

    def read(self, _size: int | None = -1, /) -> str:
        raise EOFError("exercises have no input; use the function's arguments, or put the value in your code")

    def readline(self, size: int | None = -1, /) -> str:  # type: ignore[override]
        return self.read(size)


def save(name: str, text: str) -> str:
    path = os.path.join(FOLDER, name)
    os.makedirs(FOLDER, exist_ok=True)
    with open(path, "w", encoding="utf-8", newline="") as file:
        file.write(text)
    linecache.clearcache()
    return path


class Server:
    """Handles a list of orders as `harness.py` does, or runs a program for the playground."""

    def __init__(self, limit_s: float, set_timer: Callable[[float], None]) -> None:
        self.set_timer = set_timer
        self.responder = harness.Responder()
        self.timer = Interrupt(limit_s, set_timer)
        sys.stdin = NoInput()
        time.sleep = sleep  # type: ignore[assignment]
        asyncio.run = run_coroutine
        asyncio.sleep = asyncio.tasks.sleep

    def respond(self, line: str) -> str:
        # Pyodide marks its own event loop as running, which would prevent any other loop from starting.
        asyncio._set_running_loop(None)
        request = json.loads(line)
        if isinstance(request, dict):
            return json.dumps(self.run(**request))
        for order in request:
            if load := order.get("load"):
                load["file"] = save(load["file"], load.pop("text"))
        return str(self.responder.respond(request, self.timer))

    def run(self, name: str, text: str, limit_s: float, printed_max: int) -> dict[str, Any]:
        """Runs a program. Its exit status is None if it timed out."""
        path = save(name, text)
        sys.stdout = sys.stderr = output = Output(printed_max)
        sys.stdin = NoInput()
        sys.modules["__main__"] = main = types.ModuleType("__main__")
        main.__file__ = path
        status: int | None = 0
        try:
            try:
                self.set_timer(limit_s)
                exec(compile(text, path, "exec", dont_inherit=True), vars(main))
            finally:
                self.set_timer(0)
        except harness.Stuck:
            status = None
        except SystemExit as error:
            status = error.code if isinstance(error.code, int) else int(error.code is not None)
            if not isinstance(error.code, int | None):
                print(error.code, file=output)
        except BaseException as error:
            status = 1
            # The first frame is this function's.
            frames = error.__traceback__.tb_next if error.__traceback__ else None
            output.write("".join(traceback.format_exception(type(error), error, frames)).replace(FOLDER + "/", ""))
        return {"printed": output.kept.decode(errors="ignore"), "more": output.more, "status": status}
