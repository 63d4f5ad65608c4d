"""Calls a learner's file for `kvorum exercise`: a line of JSON comes in, a line of JSON goes out.

A line in is a list of orders, a line out the list of their answers: up to the first that fails, or as many as there was
time for. What the file prints is kept and goes out with the answer. A call that takes too long ends with the line where
it stood, an exception with the learner's own lines. The end of the input is the end of the process.
"""

from __future__ import annotations

import asyncio  # noqa: F401 - a first import is slow, and cut off by a time limit it leaves half a module.
import dataclasses
import io
import json
import linecache
import os
import signal
import sys
import threading
import time
import traceback
import types
from collections import ChainMap, defaultdict
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from random import Random
from typing import Any

# Characters kept of what one call prints.
PRINTED_MAX = 4_000
# Characters of one line of answers, after which the other orders wait.
LINE_MAX = 1_000_000
# Items taken of an endless iterable.
ITEMS_MAX = 100_000
# Frames told of one exception; of a deep recursion the last ones.
FRAMES_MAX = 6
# How much longer than its time on the processor a call may take: on a busy machine it waits for its turn.
WAIT_FACTOR = 4
# Every so often an alarm rings again: a bare `except:` may have taken the first.
RING_AGAIN_S = 0.1
# How often the watchdog thread checks the time limits.
WATCH_INTERVAL_S = 0.02
# The stack size of each thread that a solution starts. Stacks count toward the memory limit even while they are unused.
THREAD_STACK_BYTES = 2 << 20

# A stack frame and the line that it is executing.
Location = tuple[types.FrameType, int]


class Stuck(BaseException):
    """A call took longer than it may."""


class Printed(io.TextIOBase):
    """Keeps the beginning of what is printed, and counts the lines left out."""

    def __init__(self) -> None:
        self.text = ""
        self.more = 0

    def writable(self) -> bool:
        return True

    def write(self, text: str, /) -> int:
        room = PRINTED_MAX - len(self.text)
        self.text += text[:room]
        self.more += text[room:].count("\n")
        return len(text)


@dataclasses.dataclass(frozen=True)
class Made:
    """Stands for an object that `new` made."""

    number: int


class Learner:
    """The learner's file, and the objects made of it."""

    def __init__(self) -> None:
        self.folder = ""
        self.search_path = sys.path.copy()
        self.module = types.ModuleType("none")
        self.make: Callable[..., Any] | None = None
        self.adapter: dict[str, Any] = {}
        self.objects: dict[int, Any] = {}

    def load(self, file: str, make: str | None, adapter: str | None) -> None:
        self.folder, name = os.path.split(file)
        for known, module in list(sys.modules.items()):
            if (getattr(module, "__file__", None) or "").startswith(self.folder + os.sep):
                del sys.modules[known]
        linecache.clearcache()
        sys.path[:] = [self.folder, *self.search_path]
        with open(file, "rb") as source:
            saved = source.read()
        # Windows PowerShell saves files as UTF-16, which Python can't compile directly.
        is_utf16 = saved.startswith((b"\xff\xfe", b"\xfe\xff"))
        code = compile(saved.decode("utf-16") if is_utf16 else saved, file, "exec", dont_inherit=True)
        self.module = types.ModuleType(name.removesuffix(".py"))
        self.module.__file__ = file
        sys.modules[self.module.__name__] = self.module
        exec(code, self.module.__dict__)
        self.adapter = {"learner": self.module}
        exec(adapter or "", self.adapter)
        self.make = (self.adapter.get("new") or getattr(self.module, make)) if make else None
        self.objects = {}

    def call(self, name: str, on: int, given: list[Any]) -> Any:
        """`new` makes an object. An adapter's function of that name comes first; else it is the learner's own."""
        arguments = decode(given, ChainMap(self.adapter, vars(self.module), {"Random": Random}))
        own = self.adapter.get(name)
        if name == "new":
            assert self.make is not None, "functions have no object"
            self.objects[on] = self.make(*arguments)
            return None
        target = self.objects[on] if self.make else self.module
        arguments = [self.objects[item.number] if isinstance(item, Made) else item for item in arguments]
        if own:
            return own(target, *arguments)
        return getattr(target, name)(*arguments)


def decode(value: Any, classes: Mapping[str, Any]) -> Any:
    """Reads an argument; `classes` make its records."""
    if isinstance(value, list):
        return [decode(item, classes) for item in value]
    if not isinstance(value, dict):
        return value
    ((kind, inside),) = value.items()
    if kind == "object":
        return Made(inside)
    if kind == "bytes":
        return bytes.fromhex(inside)
    if kind == "record":
        name, fields = inside
        if name not in classes:
            raise NameError(f"name {name!r} is not defined")
        return classes[name](*decode(fields, classes))
    pairs = {decode(key, classes): decode(item, classes) for key, item in inside}
    return pairs.get if kind == "lookup" else pairs


def encode(value: Any) -> Any:
    if value is None or isinstance(value, (bool, str)):
        return value
    if isinstance(value, int) and -(2**63) <= value < 2**64:
        return int(value)
    if isinstance(value, float) and value - value == 0:
        return float(value)
    if isinstance(value, (bytes, bytearray)):
        return {"bytes": value.hex()}
    if isinstance(value, Mapping):
        return {"map": [[encode(key), encode(item)] for key, item in value.items()]}
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return [encode(getattr(value, field.name)) for field in dataclasses.fields(value)]
    if isinstance(value, Iterable):
        return [encode(item) for item, _ in zip(value, range(ITEMS_MAX))]
    return {"other": repr(value)[:200]}


def frames(stack: Iterable[Location], folder: str) -> list[list[Any]]:
    """Returns the file, line and function of each frame in the learner's own code, with the innermost last."""
    found = [
        [os.path.basename(frame.f_code.co_filename), line, frame.f_code.co_name]
        for frame, line in stack
        if frame.f_code.co_filename.startswith(folder + os.sep)
    ]
    return found[-FRAMES_MAX:]


class Alarm:
    """Interrupts a slow call with a signal. This works even inside a built-in function that holds the GIL."""

    def __init__(self, limit_s: float) -> None:
        self.limit_s = limit_s
        for alarm in (signal.SIGALRM, signal.SIGPROF):
            signal.signal(alarm, self.ring)

    def ring(self, _signal: int, _frame: types.FrameType | None) -> None:
        raise Stuck

    def start(self) -> None:
        signal.setitimer(signal.ITIMER_PROF, self.limit_s, RING_AGAIN_S)
        signal.setitimer(signal.ITIMER_REAL, WAIT_FACTOR * self.limit_s, RING_AGAIN_S)

    def stop(self) -> None:
        signal.setitimer(signal.ITIMER_PROF, 0)
        signal.setitimer(signal.ITIMER_REAL, 0)


class Watchdog:
    """Reports a slow call from another thread and ends the process. Windows needs this because it has no alarms."""

    def __init__(self, limit_s: float, report: Callable[[list[Location]], None]) -> None:
        self.limit_s = limit_s
        self.report = report
        self.caller = threading.get_ident()
        self.lock = threading.Lock()
        # The CPU time and the elapsed time by which the current call must finish.
        self.deadlines_s: tuple[float, float] | None = None
        threading.Thread(target=self.watch, daemon=True).start()

    def start(self) -> None:
        self.deadlines_s = (time.process_time() + self.limit_s, time.monotonic() + WAIT_FACTOR * self.limit_s)

    def stop(self) -> None:
        with self.lock:
            self.deadlines_s = None

    def watch(self) -> None:
        while True:
            time.sleep(WATCH_INTERVAL_S)
            with self.lock:
                due_s = self.deadlines_s
                if due_s and (time.process_time() > due_s[0] or time.monotonic() > due_s[1]):
                    self.report(list(traceback.walk_stack(sys._current_frames()[self.caller]))[::-1])
                    os._exit(0)


def guarded(act: Callable[[], Any], learner: Learner, timer: Alarm | Watchdog) -> dict[str, Any]:
    try:
        try:
            timer.start()
            return {"value": encode(act())}
        finally:
            timer.stop()
    except Stuck as error:
        # Threads that the call started can't be stopped, and they would use up the CPU time of later calls.
        stack = traceback.walk_tb(error.__traceback__)
        return {"stuck": frames(stack, learner.folder), "restart": threading.active_count() > 1}
    except BaseException as error:
        told = traceback.format_exception_only(type(error), error)
        lines = frames(traceback.walk_tb(error.__traceback__), learner.folder)
        # Of a syntax error the whole text helps: it shows the place.
        text = "".join(told if isinstance(error, SyntaxError) else told[-1:]).rstrip()
        return {
            "raised": type(error).__name__,
            "text": text.replace(learner.folder + os.sep, ""),
            "frames": lines,
        }


def follow(order: dict[str, Any], learner: Learner) -> Any:
    if "load" in order:
        return learner.load(**order["load"])
    return learner.call(order["call"], order["on"], order["with"])


class Responder:
    """Follows batches of orders, and collects their answers."""

    def __init__(self) -> None:
        self.learner = Learner()
        # Each slot holds one file. `learner` is the slot of the latest order.
        self.slots = defaultdict(Learner, {0: self.learner})
        self.printed = Printed()
        self.answers: list[str] = []

    def add(self, answer: dict[str, Any]) -> None:
        self.answers.append(json.dumps({**answer, "printed": self.printed.text, "more": self.printed.more}))

    def take(self) -> str:
        """Returns the collected answers as one line of JSON, and forgets them."""
        line = f"[{','.join(self.answers)}]"
        self.answers.clear()
        return line

    def respond(self, orders: list[dict[str, Any]], timer: Alarm | Watchdog) -> str:
        end = time.monotonic() + timer.limit_s
        for order in orders:
            sys.stdout = sys.stderr = self.printed = Printed()
            self.learner = self.slots[order.get("slot", 0)]
            answer = guarded(partial(follow, order, self.learner), self.learner, timer)
            self.add(answer)
            goes_on = "value" in answer or ("raised" in answer and order.get("may_raise"))
            if not goes_on or time.monotonic() > end or sum(map(len, self.answers)) > LINE_MAX:
                break
        return self.take()


def limit_memory(memory_bytes: int) -> None:
    """Limits writable memory on Linux. Other systems don't enforce this limit."""
    if sys.platform != "linux":
        return
    threading.stack_size(THREAD_STACK_BYTES)
    try:
        import resource

        # RLIMIT_AS would also count the 64 MiB of address space that malloc reserves for each thread.
        resource.setrlimit(resource.RLIMIT_DATA, (memory_bytes, memory_bytes))
    except (ImportError, ValueError, OSError):
        pass  # The system has no such limit, or it already enforces a lower one.


def main() -> None:
    asked = os.fdopen(os.dup(0), encoding="utf-8")
    told = os.fdopen(os.dup(1), "w", encoding="utf-8")
    nothing = os.open(os.devnull, os.O_RDWR)
    for stream in (0, 1):
        os.dup2(nothing, stream)
    limit_s, memory_bytes = float(sys.argv[1]), int(sys.argv[2])
    responder = Responder()

    def report_stuck(stack: list[Location]) -> None:
        responder.add({"stuck": frames(stack, responder.learner.folder), "restart": True})
        print(responder.take(), file=told, flush=True)

    # A check has no terminal for a debugger, so it ignores a `breakpoint()` that is left from debugging a saved test.
    sys.breakpointhook = lambda *_arguments, **_options: None
    limit_memory(memory_bytes)
    timer = Alarm(limit_s) if hasattr(signal, "setitimer") else Watchdog(limit_s, report_stuck)
    # The version is sent after all setup, because any failure after this line is blamed on the learner's code.
    print(json.dumps({"version": sys.version_info[:2]}), file=told, flush=True)
    for line in asked:
        print(responder.respond(json.loads(line), timer), file=told, flush=True)


if __name__ == "__main__":
    main()
