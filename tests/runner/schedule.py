"""Runs each stage as soon as its lane is free and the stages before it have passed."""

import contextlib
import os
import re
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from plan import Stage

LOW_PRIORITY_LANES = {"cargo", "idle"}
STOP_WAIT_SECONDS = 10

ERROR_LINE = re.compile(r"panicked at|^error[\[: ]|: error|^E  |AssertionError|\[ERROR\]|^not ok|FAILED")
LINES_PER_ERROR = 13
ERROR_LINES_MAX = 150
TAIL_LINES = 25


@dataclass(frozen=True)
class Result:
    passed: bool
    seconds: float
    processor_seconds: float


class RunningStage:
    def __init__(self, stage: Stage, logs: Path) -> None:
        self.stage = stage
        self.log = logs / f"{stage.name}.log"
        self.started = time.monotonic()
        script = "".join(f"printf '$ %s\\n' {shlex.quote(line)}\n({line}\n) || exit\n" for line in stage.run)
        nice = ["nice", "-n", "19"] if stage.lane in LOW_PRIORITY_LANES else []
        command = [*nice, sys.executable, str(Path(__file__).with_name("adopt.py")), "sh", "-c", script]
        print(f"== {stage.name} started (log: {os.path.relpath(self.log)})", flush=True)
        with self.log.open("w") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, process_group=0)

    def finish(self, status: int, processor_seconds: float) -> Result:
        self.process.returncode = os.waitstatus_to_exitcode(status)
        result = Result(status == 0, time.monotonic() - self.started, processor_seconds)
        if not result.passed:
            print(failure_excerpt(self.log))
        print(f"== {self.stage.name} {'passed' if result.passed else 'FAILED'} after {result.seconds:.0f}s", flush=True)
        return result

    def stop(self) -> None:
        """Interrupts the stage as Ctrl-C would, so that its tests can stop their servers."""
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(self.process.pid, signal.SIGINT)
            try:
                self.process.wait(STOP_WAIT_SECONDS)
            except subprocess.TimeoutExpired:
                os.killpg(self.process.pid, signal.SIGKILL)


def failure_excerpt(log: Path) -> str:
    """Returns the error messages in a log, and then its last lines."""
    lines = log.read_text(encoding="utf-8", errors="replace").splitlines()
    head, tail = lines[:-TAIL_LINES], lines[-TAIL_LINES:]
    shown = {at + more for at, line in enumerate(head) if ERROR_LINE.search(line) for more in range(LINES_PER_ERROR)}
    errors = [line for at, line in enumerate(head) if at in shown]
    return "\n".join([*errors[:ERROR_LINES_MAX], f"-- the end of {os.path.relpath(log)}:", *tail])


@contextlib.contextmanager
def start_early(stages: list[Stage], logs: Path) -> Iterator[list[RunningStage]]:
    """Starts stages before the others are ready, and stops those that `run_stages` hasn't finished by the end."""
    early = [RunningStage(stage, logs) for stage in stages]
    try:
        yield early
    finally:
        for stage in early:
            if stage.process.returncode is None:
                stage.stop()


def run_stages(stages: list[Stage], logs: Path, early: Sequence[RunningStage] = ()) -> dict[str, Result]:
    """Returns the result of each stage that finished. The others were stopped, or depend on one that failed."""
    waiting = [stage for stage in stages if all(other.stage != stage for other in early)]
    running = {stage.process.pid: stage for stage in early}
    results: dict[str, Result] = {}
    try:
        while True:
            for stage in list(waiting):
                is_lane_free = all(other.stage.lane != stage.lane for other in running.values())
                if is_lane_free and all(name in results and results[name].passed for name in stage.after):
                    waiting.remove(stage)
                    started = RunningStage(stage, logs)
                    running[started.process.pid] = started
            if not running:
                return results
            pid, status, usage = os.wait3(0)
            # As the first process of a container, the runner also inherits orphans.
            if ended := running.pop(pid, None):
                results[ended.stage.name] = ended.finish(status, usage.ru_utime + usage.ru_stime)
                if status != 0 and ended.stage.gate:
                    return results
    finally:
        for unfinished in running.values():
            unfinished.stop()
