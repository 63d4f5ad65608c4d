"""Compares how soon two `kvorum` executables show a design's first failure in a terminal, and their total time.

    python3 designs/check/benches/first_failure.py OLD NEW FILE... [--keep figures.json]

Each runs `kvorum design FILE --requirements` in a pseudo-terminal, on Linux. The script fails unless NEW shows
the first failure in a third of OLD's median time, takes no longer in all, and keeps each result short, with its failure
and fix on top. It judges by processor time, which other programs disturb less than elapsed time. `designs/README.md`
says how to get the designs.
"""

import argparse
import fcntl
import json
import os
import pty
import re
import selectors
import statistics
import struct
import subprocess
import sys
import termios
import time
from dataclasses import asdict, dataclass
from pathlib import Path

FIRST_FAILURE_RATIO_MAX = 1 / 3
WORDS_MAX = 400
TOP_LINES = 10
ESCAPE = re.compile(rb"\x1b\[[0-9;?]*[A-Za-z]")
FAILED_ROW = re.compile(rb"  fails {7}\S")


@dataclass
class Measurement:
    first_seconds: float | None
    first_cpu_seconds: float | None
    seconds: float
    cpu_seconds: float
    output: str

    def __str__(self) -> str:
        first = "  none" if self.first_cpu_seconds is None else f"{self.first_cpu_seconds:6.2f}"
        return f"first {first} s, all {self.cpu_seconds:6.2f} s, {len(self.output.split()):4} words"

    def has_fix_on_top(self) -> bool:
        """Returns whether a failure and the first fix are within the first lines, which start with the headline."""
        top = " ".join(" ".join(self.output.splitlines()[:TOP_LINES]).split())
        fix = re.search(r"^  fix {9}(?!The search found none)(.+(?:\n {14}.+)*)", self.output, re.MULTILINE)
        return bool(fix and " ".join(fix[1].split()) in top and " fails " in top)


def open_terminal() -> tuple[int, int]:
    screen, program = pty.openpty()
    fcntl.ioctl(program, termios.TIOCSWINSZ, struct.pack("4H", 40, 80, 0, 0))
    return screen, program


def read_cpu_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure(executable: str, design: Path) -> Measurement:
    # Each stream has its own terminal, so that the result can be read without the spinner's frames.
    (out, program_out), (err, program_err) = open_terminal(), open_terminal()
    command, started = [executable, "design", str(design), "--requirements"], time.monotonic()
    environment = {**os.environ, "TERM": "xterm"}
    shown, first_seconds, first_cpu_seconds = {out: b"", err: b""}, None, None
    with (
        subprocess.Popen(command, stdout=program_out, stderr=program_err, env=environment) as process,
        selectors.DefaultSelector() as selector,
    ):
        for screen, program in (out, program_out), (err, program_err):
            os.close(program)
            selector.register(screen, selectors.EVENT_READ)
        while selector.get_map():
            for key, _ in selector.select():
                try:
                    shown[key.fd] += os.read(key.fd, 65536)
                except OSError:
                    # Linux reports an error once the program has closed its side.
                    selector.unregister(key.fd)
                    os.close(key.fd)
                if first_seconds is None and FAILED_ROW.search(ESCAPE.sub(b"", shown[key.fd][-65536:])):
                    first_seconds, first_cpu_seconds = time.monotonic() - started, read_cpu_seconds(process.pid)
        _, status, usage = os.wait4(process.pid, 0)
    output = ESCAPE.sub(b"", shown[out]).decode().replace("\r", "")
    if os.waitstatus_to_exitcode(status) not in (0, 1):
        sys.exit(f"{executable} can't run {design}: {ESCAPE.sub(b'', shown[err])[-400:].decode(errors='replace')}")
    cpu_seconds = usage.ru_utime + usage.ru_stime
    return Measurement(first_seconds, first_cpu_seconds, time.monotonic() - started, cpu_seconds, output)


def summarize(pairs: list[tuple[Measurement, Measurement]]) -> bool:
    failing = [pair for pair in pairs if all(it.first_seconds is not None for it in pair)]
    print(f"Both executables find a failure in {len(failing)} of {len(pairs)} designs.")
    if not failing:
        return False
    ratios = {}
    for field, title, combine, chosen in (
        ("first_cpu_seconds", "Median processor time to the first failure", statistics.median, failing),
        ("first_seconds", "Median elapsed time to the first failure", statistics.median, failing),
        ("cpu_seconds", "Total processor time", sum, pairs),
        ("seconds", "Total elapsed time", sum, pairs),
    ):
        old, new = (combine([getattr(pair[side], field) for pair in chosen]) for side in (0, 1))
        ratios[field] = new / old
        print(f"{title}: {old:.2f} s and {new:.2f} s, {new / old:.2f} times")
    results = [new for _, new in pairs if new.first_seconds is not None]
    words, on_top = max(len(it.output.split()) for it in results), sum(it.has_fix_on_top() for it in results)
    print(f"The longest result has {words} words. {on_top} of {len(results)} have a failure and its fix on top.")
    is_fast = ratios["first_cpu_seconds"] <= FIRST_FAILURE_RATIO_MAX and ratios["cpu_seconds"] <= 1
    return is_fast and words <= WORDS_MAX and on_top == len(results)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old")
    parser.add_argument("new")
    parser.add_argument("designs", nargs="+", type=Path)
    parser.add_argument("--keep", type=Path, help="keep OLD's figures in this file, and reuse those that it has")
    args = parser.parse_args()
    kept = json.loads(args.keep.read_text()) if args.keep and args.keep.exists() else {}
    pairs = []
    for design in args.designs:
        if str(design) not in kept:
            kept[str(design)] = asdict(measure(args.old, design))
            if args.keep:
                args.keep.write_text(json.dumps(kept))
        old, new = Measurement(**kept[str(design)]), measure(args.new, design)
        pairs.append((old, new))
        print(f"{design.stem:12} old: {old}   new: {new}", flush=True)
    return 0 if summarize(pairs) else 1


if __name__ == "__main__":
    sys.exit(main())
