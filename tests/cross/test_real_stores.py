"""Tests that a script, Python, Java and a design start the same cluster from the defaults or from a real store."""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
from kvorum import Cluster

HERE = Path(__file__).resolve().parent
KVORUM = Path(os.environ["KVORUM"])
JAR = HERE.parents[1] / "bindings/java/target/kvorum.jar"
# SameClusters.java has the same list.
CLUSTERS: list[dict[str, Any]] = [
    {},
    {"nodes": 2},
    {"replication": 5, "zones": 3, "sloppy": True},
    *({"like": store} for store in ("dynamo", "cassandra", "redis", "etcd", "dynamodb")),
    {"like": "etcd", "nodes": 5},
    {"like": "etcd", "replication": 3, "nodes": 5},
    {"nodes": 7, "like": "etcd"},
    {"like": "redis", "nodes": 8},
    {"like": "dynamodb", "nodes": 2},
    {"like": "dynamodb", "zones": 1, "read": 2},
    {"conflict": "siblings", "fsync": 0, "like": "cassandra"},
]
# A design's search chooses its own sizes and timers, and gives each request its own consistency level.
DESIGN_RULES = ["mode", "replication", "conflict", "sloppy", "sloppyreads", "hintfrom", "fsync", "failfast", "wait"]


def output(*command: str | Path, exit_code: int = 0) -> str:
    ran = subprocess.run(command, capture_output=True, encoding="utf-8", check=False)
    assert ran.returncode == exit_code, ran.stdout + ran.stderr
    return ran.stdout


def as_script_value(value: object) -> str:
    if isinstance(value, bool):
        return "on" if value else "off"
    if isinstance(value, float):
        return f"{value:g}s" if value else "0"
    return str(value)


def test_a_script_python_and_java_start_the_same_clusters(tmp_path: Path) -> None:
    expected = []
    for settings in CLUSTERS:
        with Cluster(**settings) as cluster:
            cluster.put("cart", "milk")
            cluster.kill("n2")
            cluster.run_for(40)
            effective, *commands = cluster.to_script().splitlines()
            trace_hash = cluster.trace.hash
        expected += [effective, effective, trace_hash]
        line = " ".join(["cluster", *(f"{name}={as_script_value(value)}" for name, value in settings.items())])
        script = tmp_path / "cluster.kv"
        script.write_text("\n".join([line, *commands]), encoding="utf-8")
        assert json.loads(output(KVORUM, "run", script, "--json"))["trace_hash"] == trace_hash, line
    assert output("java", "-XX:TieredStopAtLevel=1", "-cp", JAR, HERE / "SameClusters.java").splitlines() == expected


@pytest.mark.parametrize(
    ("kind", "store", "failing_claim"),
    [
        ("store", None, "always available"),
        ("dynamo", "dynamo", "linearizable"),
        ("cassandra", "cassandra", "always available"),
        ("redis-cluster", "redis", "always available"),
        ("etcd", "etcd", "always available"),
        ("dynamodb", "dynamodb", "always available"),
    ],
)
def test_a_design_runs_its_store_by_the_same_rules(tmp_path: Path, kind: str, store: Any, failing_claim: str) -> None:
    design = tmp_path / "design.toml"
    boxes = f'users = {{ kind = "client" }}\ndb = {{ kind = "{kind}" }}'
    text = f'claims = ["{failing_claim}"]\narrows = ["users -> db"]\n[workload]\nduration = "5s"\n[boxes]\n{boxes}\n'
    design.write_text(text, encoding="utf-8")
    script = json.loads(output(KVORUM, "design", design, "--json", exit_code=1))["claims"][0]["example"]["script"]
    [line] = (it for it in script.splitlines() if it.startswith("cluster "))
    written = dict(setting.split("=") for setting in line.replace("000ms", "s").split()[1:])
    with Cluster() as plain, Cluster(like=store) as named:
        defaults, rules = dict(plain.config), dict(named.config)
    effective = {name: written.get(name, as_script_value(defaults[name])) for name in DESIGN_RULES}
    assert effective == {name: as_script_value(rules[name]) for name in DESIGN_RULES}
