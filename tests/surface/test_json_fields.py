"""Checks that the JSON fields that the help and the user docs name exist, with their types."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from types import NoneType, UnionType
from typing import Any

from command_lines import run
from surface import find_kvorum


def report(*arguments: str, typed: str = "") -> Any:
    return json.loads(run(find_kvorum(), *arguments, "--json", typed=typed))


def assert_fields(found: dict[str, Any], /, **types: type | UnionType) -> None:
    assert [name for name, kind in types.items() if name not in found or not isinstance(found[name], kind)] == [], found


def test_a_script_reports_its_result_and_its_steps() -> None:
    result = report("run", "-", "--seed", "7", "--mode", "raft", typed="cluster nodes=3\nput cart milk -> ok\n")
    assert_fields(result, file=str, seed=int, mode=str, passed=bool, failed=int, trace_hash=str, steps=list)
    step = result["steps"][1]
    assert_fields(step, line=int, label=NoneType, source=str, printed=str, expected=str, detail=NoneType, ok=bool)


def test_an_invalid_script_reports_its_error() -> None:
    ran = subprocess.run([find_kvorum(), "run", "-", "--json"], input=b"nonsense\n", capture_output=True, check=False)
    result = json.loads(ran.stdout)
    assert (ran.returncode, result["passed"], "steps" in result) == (2, False, False)
    assert_fields(result["error"], line=int, column=int, message=str)


def test_a_history_has_each_operation(tmp_path: Path) -> None:
    file = tmp_path / "history.jsonl"
    run(find_kvorum(), "torture", "--seed", "1", "--history", str(file))
    operations = [json.loads(line) for line in file.read_text(encoding="utf-8").splitlines()]
    assert operations
    for it in operations:
        assert_fields(it, client=int, key=str, value=str | None, call_ns=int, return_ns=int | None, token=object)
        assert it["op"] in ("get", "get-local", "put", "delete", "update", "cas")
        assert it["result"] in ("ok", "conflict", "failed", "unknown", "siblings")


def test_a_server_reports_where_it_is(tmp_path: Path) -> None:
    command: list[str | Path] = [find_kvorum(), "serve", "--port", "0", "--temporary", "--json", "--stop-on-eof"]
    with subprocess.Popen(command, cwd=tmp_path, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        assert server.stdout
        line = server.stdout.readline()
        server.communicate()
    assert_fields(json.loads(line), nodes=list, addresses=list, folder=str)


def test_a_design_reports_the_load_of_each_operation_and_box() -> None:
    design = 'arrows = ["users -> db"]\nboxes = { users = { kind = "client" }, db = { kind = "raft" } }\n'
    load = report("design", "-", typed=design)["load"]
    assert_fields(load, operations=list, boxes=list)
    assert load["operations"]
    assert load["boxes"]


def test_progress_reports_the_learned_units() -> None:
    progress = report("progress")
    assert_fields(progress, learned=int, ready=int, can_say=int)
    assert_fields(progress["units"][0], status=str)
