"""Helpers for the tests of all exercises. Kvorum keeps this folder up to date, so don't edit it.

Your code always runs in the test's own process, where `breakpoint()` and your IDE's debugger can stop it. When a test
needs a simulated cluster or a rule from the checks, `kvorum exercise attach` provides it from a child process.
"""

from __future__ import annotations

import contextlib
import dataclasses
import importlib
import json
import math
import signal
import subprocess
import sys
import threading
import time
import traceback
import types
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

from . import harness

# pytest leaves these modules out of its tracebacks.
__tracebackhide__ = harness.__tracebackhide__ = True  # type: ignore[attr-defined]

# The limits of the checks on one call. They don't apply while a debugger is in use.
CPU_SECONDS_MAX = 2
CALL_SECONDS_MAX = 4 * CPU_SECONDS_MAX
HERE = Path(__file__).resolve().parent
# Every check saves the command that runs Kvorum in this file, with one argument on each line.
COMMAND = HERE.parent / ".kvorum" / "command"

# A call, in the format of the harness.
Order = dict[str, Any]


def assert_result(actual: Any, expected: Any) -> None:
    """Compares as the checks do. A tuple, a dataclass or a generator matches a list, and floats match to 9 digits."""
    actual = _plain(harness.encode(actual))
    if not _matches(actual, _plain(harness.encode(expected))):
        raise AssertionError(f"expected {expected!r}, got {actual!r}")


class Solution:
    """Calls your code as the checks do, and remembers the results.

    `solution.Ring()` creates an object of the exercise's class, and any other capitalized name creates an argument.
    A lowercase name calls a function. With `may_raise=True`, a call returns the name of the exception that it raises.
    """

    def __init__(self, number: str, file: Path, cls: str | None = None, fakes: Path | None = None) -> None:
        self._number, self._cls = number, cls
        self._learner = harness.Learner()
        self._learner.module = _import(file)
        self._use(fakes)
        self._calls: list[Order] = []
        self._results: list[Any] = []

    def __getattr__(self, name: str) -> Callable[..., Any]:
        if name.startswith("_"):
            raise AttributeError(name)
        if name == self._cls:
            return self._create
        if name[0].isupper():
            return lambda *fields: _Record(name, fields)
        return partial(self._call, name, 0)

    def assert_rule(self, rule: str) -> None:
        """Fails unless the results of all calls so far follow the rule with this name."""
        results = iter(self._results)
        self._attach({"rule": rule, "calls": self._calls}, lambda _: next(results))

    def run_script(self, script: str) -> None:
        """Runs a script on a simulated cluster that uses your code, and fails if the cluster violates a guarantee."""
        self._attach({"script": script}, self._follow)

    def run_checks(self, seed: int) -> None:
        """Runs the checks, except for those of the time complexity."""
        self._attach({"seed": seed}, self._follow)

    def assert_thread_safe(self, before: list[Any], threads: list[Any], after: list[Any], schedule: list[Any]) -> None:
        """Runs calls on real threads in a fixed interleaving, and fails unless their results are linearizable."""
        race = {"call": "race", "on": 0, "with": _encode([before, threads, after, schedule])}
        self._attach({"race": race}, self._follow)

    def assert_time_complexity(self) -> None:
        """Times your code at two sizes, and fails if it slows down too much."""
        self._use(HERE / "timer.py")
        self._attach({"growth": True}, self._follow)

    def _use(self, fakes: Path | None) -> None:
        learner = self._learner
        learner.adapter = {"learner": learner.module}
        if fakes:
            exec(compile(fakes.read_bytes(), fakes, "exec", dont_inherit=True), learner.adapter)
        if self._cls:
            learner.make = learner.adapter.get("new") or getattr(learner.module, self._cls)

    def _create(self, *arguments: Any, number: int | None = None, may_raise: bool = False) -> _Instance:
        """`number` identifies the object to a rule that involves several objects."""
        if number is None:
            number = max(self._learner.objects, default=-1) + 1
        self._call("new", number, *arguments, may_raise=may_raise)
        return _Instance(self, number)

    def _call(self, name: str, number: int, *arguments: Any, may_raise: bool = False) -> Any:
        order = {"call": name, "on": number, "with": _encode(arguments), "may_raise": may_raise}
        result = self._follow(order)
        self._calls.append(order)
        self._results.append(result)
        return _plain(result)

    def _follow(self, order: Order) -> Any:
        with _time_limit():
            try:
                return harness.encode(harness.follow(order, self._learner))
            except Exception as error:
                if order["may_raise"]:
                    return type(error).__name__
                raise

    def _attach(self, request: dict[str, Any], follow: Callable[[Order], Any]) -> None:
        """Makes the calls that `kvorum exercise attach` asks for, until it gives its verdict."""
        command = COMMAND.read_text(encoding="utf-8").splitlines() if COMMAND.is_file() else ["kvorum"]
        command += ["exercise", "attach", self._number, "--lang", "python"]
        pipe = subprocess.PIPE
        try:
            kvorum = subprocess.Popen(command, stdin=pipe, stdout=pipe, stderr=pipe, cwd=HERE.parent, encoding="utf-8")
        except OSError as error:
            advice = f"run `kvorum exercise check {self._number}` once, so that the tests can find it"
            raise RuntimeError(f"could not start Kvorum ({error}); {advice}") from None
        with kvorum:
            assert kvorum.stdin and kvorum.stdout and kvorum.stderr
            # If Kvorum has exited, its error message explains why.
            with contextlib.suppress(BrokenPipeError):
                print(json.dumps(request), file=kvorum.stdin, flush=True)
            for line in kvorum.stdout:
                message = json.loads(line)
                if isinstance(message, list):
                    answers = [{"value": follow(order)} for order in message]
                    print(json.dumps(answers), file=kvorum.stdin, flush=True)
                elif message["failure"] is None:
                    return
                else:
                    raise AssertionError(message["failure"])
            raise RuntimeError(kvorum.stderr.read().strip())


@dataclasses.dataclass(frozen=True)
class _Record:
    """An argument that is an instance of a class in your file or in the fakes."""

    name: str
    fields: tuple[Any, ...]


class _Instance:
    """Forwards method calls to one of your objects. In a debugger, `target` is that object."""

    def __init__(self, solution: Solution, number: int) -> None:
        self._solution, self._number = solution, number
        self.target = solution._learner.objects.get(number)

    def __getattr__(self, name: str) -> Callable[..., Any]:
        if name.startswith("_"):
            raise AttributeError(name)
        return partial(self._solution._call, name, self._number)


def _import(file: Path) -> types.ModuleType:
    main = sys.modules["__main__"]
    if Path(getattr(main, "__file__", None) or "").resolve() == file.resolve():
        return main
    if str(file.parent) not in sys.path:
        sys.path.insert(0, str(file.parent))
    return importlib.import_module(file.stem)


def _encode(argument: Any) -> Any:
    """Converts an argument to the format of the harness."""
    if isinstance(argument, _Instance):
        return {"object": argument._number}
    if isinstance(argument, _Record):
        return {"record": [argument.name, _encode(argument.fields)]}
    if isinstance(argument, (list, tuple)):
        return [_encode(item) for item in argument]
    if isinstance(argument, dict):
        return {"map": _encode(list(argument.items()))}
    if isinstance(argument, types.BuiltinMethodType) and isinstance(argument.__self__, dict):
        return {"lookup": _encode(list(argument.__self__.items()))}
    return harness.encode(argument)


def _plain(result: Any, sequence: Callable[[Iterator[Any]], Any] = list) -> Any:
    """Converts a result from the format of the harness to lists, dicts and simple values."""
    if isinstance(result, list):
        return sequence(_plain(item, sequence) for item in result)
    if not isinstance(result, dict):
        return result
    if "map" in result:
        return {_plain(key, tuple): _plain(item) for key, item in result["map"]}
    return bytes.fromhex(result["bytes"]) if "bytes" in result else result["other"]


def _matches(actual: Any, expected: Any) -> bool:
    if isinstance(expected, float) and type(actual) in (int, float):
        return math.isclose(actual, expected, rel_tol=1e-9, abs_tol=1e-12)
    if isinstance(expected, list) and isinstance(actual, list):
        return len(actual) == len(expected) and all(map(_matches, actual, expected))
    return type(actual) is type(expected) and bool(actual == expected)


def _is_debugging() -> bool:
    stacks = map(traceback.walk_stack, sys._current_frames().values())
    in_pdb = any(frame.f_globals.get("__name__") == "bdb" for stack in stacks for frame, _ in stack)
    return in_pdb or sys.gettrace() is not None or "pydevd" in sys.modules


@contextlib.contextmanager
def _time_limit() -> Iterator[None]:
    """Interrupts a slow call where the system has timer signals, unless something else is using them."""
    is_main = threading.current_thread() is threading.main_thread()
    if not (is_main and hasattr(signal, "setitimer")) or signal.getitimer(signal.ITIMER_REAL)[0]:
        yield
        return
    start_s, start_cpu_s = time.monotonic(), time.process_time()

    def tick(_signal: int, _frame: types.FrameType | None) -> None:
        if _is_debugging():
            signal.setitimer(signal.ITIMER_REAL, 0)
        elif time.process_time() - start_cpu_s > CPU_SECONDS_MAX or time.monotonic() - start_s > CALL_SECONDS_MAX:
            raise harness.Stuck(f"the call did not finish within {CPU_SECONDS_MAX} s")

    previous = signal.signal(signal.SIGALRM, tick)
    signal.setitimer(signal.ITIMER_REAL, harness.RING_AGAIN_S, harness.RING_AGAIN_S)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, previous)
