"""Runs calls on real threads, and decides when each thread may run.

A trace function pauses a thread before any bytecode instruction in the learner's code that may touch shared state.
"""

from __future__ import annotations

import dis
import os
import sys
import threading
import traceback
from queue import Empty, SimpleQueue
from types import FrameType
from typing import Any

# The number of pause points in a turn that the schedule doesn't limit. A thread that spins loses its turn after that.
TURN_POINTS_MAX = 1_000
# The number of such turns after which the calls count as endless.
TURNS_MAX = 100
# The threads are deadlocked if none of them moves for this many waits. A suspended process misses at most one.
DEADLOCK_WAITS = 40
DEADLOCK_WAIT_S = 0.05
# With such a long switch interval, a thread keeps the GIL until it pauses, finishes or blocks.
SWITCH_INTERVAL_S = 1.0
# Without a GIL, a thread counts as blocked if it hasn't paused or finished within this time.
BLOCKED_AFTER_S = 0.005

SHARED = ("ATTR", "SUBSCR", "CONTAINS", "WITH", "STORE_GLOBAL", "DEREF", "BINARY_OP", "FOR_ITER", "UNPACK")
PAUSE_OPCODES = {
    code for name, code in dis.opmap.items() if name.startswith("CALL") or any(part in name for part in SHARED)
}
# The thread number of the calls that run before and after the others.
MAIN = -1


def finished_frame() -> FrameType:
    return sys._getframe()


class Run:
    """One object, and the log of the calls on it. An event is `[kind, thread, detail]`."""

    def __init__(self, kind: type) -> None:
        self.kind = kind
        self.target: object = None
        # The constructor's arguments, which a restart passes again.
        self.arguments: list[Any] = []
        self.file = sys.modules[kind.__module__].__file__ or ""
        self.folder = os.path.dirname(self.file) + os.sep
        self.events: list[list[Any]] = []
        # Receives an item whenever a thread pauses or finishes.
        self.news: SimpleQueue[None] = SimpleQueue()

    def make_calls(self, thread: int, calls: list[list[Any]]) -> None:
        for name, *arguments in calls:
            self.events.append(["call", thread, None])
            try:
                result = self.invoke(name, arguments)
            except Exception as error:
                stack = traceback.extract_tb(error.__traceback__)
                lines = [frame.lineno for frame in stack if frame.filename == self.file]
                text = traceback.format_exception_only(type(error), error)[-1].strip()
                self.events.append(["raise", thread, [text, lines[-1] if lines else 0]])
                return
            self.events.append(["return", thread, result])

    def invoke(self, name: str, arguments: list[Any]) -> Any:
        if name not in ("new", "restart"):
            return getattr(self.target, name)(*arguments)
        if name == "new":
            self.arguments = arguments
        self.target = self.kind(*self.arguments)
        return None

    def has_news(self, timeout_s: float) -> bool:
        try:
            self.news.get(timeout=timeout_s)
        except Empty:
            return False
        return True


class Worker:
    """A thread that runs only during its turns."""

    def __init__(self, run: Run, number: int, calls: list[list[Any]]) -> None:
        self.run, self.number, self.calls = run, number, calls
        self.points_left = 0
        self.line = 0
        self.is_paused, self.is_done = True, False
        self.turns: SimpleQueue[None] = SimpleQueue()
        self.resumed: SimpleQueue[None] = SimpleQueue()
        threading.Thread(target=self.work, daemon=True).start()

    def work(self) -> None:
        # Python 3.12 reports instructions only if some frame asked for them before `settrace`. It crashes if that
        # frame is still running.
        finished_frame().f_trace_opcodes = True
        sys.settrace(self.enter)
        self.await_turn()
        try:
            self.run.make_calls(self.number, self.calls)
        finally:
            self.is_done = True
            self.run.news.put(None)

    def await_turn(self) -> None:
        self.turns.get()
        self.resumed.put(None)

    def enter(self, frame: FrameType, _event: str, _argument: Any) -> Any:
        if frame.f_globals is globals() or not frame.f_code.co_filename.startswith(self.run.folder):
            return None
        frame.f_trace = self.step
        frame.f_trace_opcodes = True
        return self.step

    def step(self, frame: FrameType, event: str, _argument: Any) -> Any:
        if frame.f_code.co_filename == self.run.file:
            self.line = frame.f_lineno or self.line
        if event == "opcode" and frame.f_code.co_code[frame.f_lasti] in PAUSE_OPCODES:
            self.points_left -= 1
            if self.points_left < 0:
                self.is_paused = True
                self.run.news.put(None)
                self.await_turn()
        return self.step

    def take_turn(self, points: int) -> None:
        """Lets the paused thread pass `points` pause points. Returns when it pauses, finishes or blocks."""
        self.points_left, self.is_paused = points, False
        self.turns.put(None)
        # The thread holds the GIL when it answers, so this call returns only after the thread has stopped running.
        self.resumed.get()
        has_gil = getattr(sys, "_is_gil_enabled", lambda: True)()
        while not (has_gil or self.is_paused or self.is_done) and self.run.has_news(BLOCKED_AFTER_S):
            pass
        self.points_left = 0

    def log(self, kind: str) -> None:
        self.run.events.append([kind, self.number, self.line])


def is_at_breakpoint() -> bool:
    """Returns whether a debugger has stopped a thread, which would otherwise look like a deadlock."""
    stacks = map(traceback.walk_stack, sys._current_frames().values())
    modules = (frame.f_globals.get("__name__", "") for stack in stacks for frame, _ in stack)
    return any(name == "bdb" or name.startswith("_pydevd_bundle.pydevd_frame") for name in modules)


def finish(run: Run, workers: list[Worker]) -> bool:
    """Gives the threads turns until all are done. Returns false if they never will be."""
    turns = waits = 0
    while unfinished := [worker for worker in workers if not worker.is_done]:
        if turns > TURNS_MAX or waits > DEADLOCK_WAITS:
            for worker in unfinished:
                worker.log("spin" if turns > TURNS_MAX else "deadlock")
            return False
        paused = [worker for worker in unfinished if worker.is_paused]
        for worker in paused:
            worker.take_turn(TURN_POINTS_MAX)
            # Spinning is normal while another thread is busy elsewhere, for example asleep.
            turns += worker.is_paused and len(paused) == len(unfinished)
        waits = 0 if paused or run.has_news(DEADLOCK_WAIT_S) or is_at_breakpoint() else waits + 1
    return True


def race(
    sample: object, before: list[Any], threads: list[Any], after: list[Any], schedule: list[list[int]]
) -> list[list[Any]]:
    """Runs the calls on a new object of `sample`'s class. Each turn in `schedule` is `[thread, points]`."""
    run = Run(type(getattr(sample, "learner_object", sample)))
    if not before or before[0][0] != "new":
        run.invoke("new", [])
    run.make_calls(MAIN, before)
    interval_s = sys.getswitchinterval()
    sys.setswitchinterval(SWITCH_INTERVAL_S)
    try:
        workers = [Worker(run, number, calls) for number, calls in enumerate(threads)]
        for number, points in schedule:
            worker = workers[number]
            if worker.is_paused:
                worker.take_turn(points)
                if not worker.is_done:
                    worker.log("pause" if worker.is_paused else "wait")
        is_finished = finish(run, workers)
    finally:
        sys.setswitchinterval(interval_s)
    if is_finished and all(kind != "raise" for kind, _, _ in run.events):
        run.make_calls(MAIN, after)
    return run.events
