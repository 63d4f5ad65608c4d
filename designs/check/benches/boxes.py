"""Measures what more boxes cost `kvorum design`, and fails above 12 times the processor time for ten times the boxes.

    python3 designs/check/benches/boxes.py KVORUM [SHAPE FEW MANY]

The default is `chain 3 30`. Every design passes its claims, so each search runs to its end.
The shapes `servers` and `stores` miss the limit, and take minutes with 30 boxes: each box adds both faults to try and
work to every run, and each server also adds a route.
"""

import json
import os
import subprocess
import sys

COST_GROWTH_MAX = 1.2
CLAIMS = ["durable", "no stale reads"]


def chain(boxes: int) -> list[str]:
    """Each request passes through every service."""
    return [" -> ".join(["users", *(f"service{it}" for it in range(boxes - 2)), "store0"])]


def servers(boxes: int) -> list[str]:
    """A balancer picks one of the services, which share a store."""
    return ["users -> balancer0", *(f"balancer0 -> service{it} -> store0" for it in range(boxes - 3))]


def stores(boxes: int) -> list[str]:
    """A service writes to every store."""
    return ["users -> service0", *(f"service0 -> store{it}" for it in range(boxes - 2))]


SHAPES = {"chain": chain, "servers": servers, "stores": stores}


def write_design(arrows: list[str]) -> str:
    ids = dict.fromkeys(name for arrow in arrows for name in arrow.split(" -> "))
    kinds = {"users": "client", "store": "raft"}
    boxes = [f'{it} = "{kinds.get(it.rstrip("0123456789"), it.rstrip("0123456789"))}"' for it in ids]
    head = [f"claims = {json.dumps(CLAIMS)}", f"arrows = {json.dumps(arrows)}", 'workload.rate = "1k"', "[boxes]"]
    return "\n".join(head + boxes)


def measure(executable: str, design: str) -> tuple[float, int]:
    command = [executable, "design", "-", "--json"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdin and process.stdout
        process.stdin.write(design)
        process.stdin.close()
        report = json.load(process.stdout)
        _, status, usage = os.wait4(process.pid, 0)
    assert os.waitstatus_to_exitcode(status) == 0 and all(it["runs"] for it in report["claims"]), report["claims"]
    return usage.ru_utime + usage.ru_stime, sum(it["runs"] for it in report["claims"])


def main() -> int:
    if len(sys.argv) not in (2, 5):
        sys.exit(__doc__)
    shape, few, many = sys.argv[2:] or ["chain", "3", "30"]
    costs = []
    for boxes in int(few), int(many):
        seconds, runs = measure(sys.argv[1], write_design(SHAPES[shape](boxes)))
        costs.append(seconds)
        print(f"{boxes:3} boxes {seconds:6.2f} s {runs:6} runs", flush=True)
    ratio = costs[1] / costs[0]
    print(f"{ratio:.1f} times the cost")
    return 1 if ratio > COST_GROWTH_MAX * int(many) / int(few) else 0


if __name__ == "__main__":
    sys.exit(main())
