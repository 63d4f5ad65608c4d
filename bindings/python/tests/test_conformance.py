"""The scripts that every language runs, and the one trace hash that each must give everywhere."""

import json
import re
from pathlib import Path
from typing import Any

import pytest
from kvorum import Cluster, run_script

FOLDER = Path(__file__).resolve().parents[3] / "tests" / "conformance"
HASHES = FOLDER / "trace-hashes.tsv"


def rows() -> list[tuple[str, int, str]]:
    lines = HASHES.read_text(encoding="utf-8").splitlines()
    cells = [line.split("\t") for line in lines if line and not line.startswith("#")]
    return [(file, int(seed), trace_hash) for file, seed, trace_hash in cells if file != "file"]


# A missing folder must fail here, at collection, and not leave an empty list of cases.
ROWS = rows()


@pytest.mark.parametrize(("file", "seed", "trace_hash"), ROWS)
def test_a_script_passes_and_has_its_trace_hash(file: str, seed: int, trace_hash: str) -> None:
    report = run_script((FOLDER / file).read_text(encoding="utf-8"), name=file, seed=seed)
    failed = [step for step in report.steps if not step.ok]
    assert report.passed, failed
    assert report.trace_hash == trace_hash


def test_every_script_is_in_the_table() -> None:
    scripts = {path.name for path in FOLDER.glob("*.kv")}
    assert scripts
    assert {file for file, _, _ in ROWS} == scripts
    print(f"conformance: {len(ROWS)} cases")


def settings() -> list[tuple[str, str, dict[str, Any], str]]:
    lines = (FOLDER / "settings.tsv").read_text(encoding="utf-8").splitlines()
    cells = [line.split("\t") for line in lines[1:]]
    return [(name, text, json.loads(arguments), mode) for name, text, arguments, mode in cells]


@pytest.mark.parametrize(("name", "text", "arguments", "mode"), settings())
def test_every_setting_is_an_argument(name: str, text: str, arguments: dict[str, Any], mode: str) -> None:
    given: dict[str, Any] = {"mode": mode, **arguments}
    with Cluster(**given) as cluster:
        assert f"{name}={text}" in cluster.to_script().splitlines()[0].split()


def test_the_examples_cover_every_setting_of_the_reference() -> None:
    page = (FOLDER.parents[1] / "book/text/language.md").read_text(encoding="utf-8")
    table = page.partition("BEGIN GENERATED settings")[2].partition("END GENERATED")[0]
    assert {name for name, *_ in settings()} == set(re.findall(r"^\| `(\w+)=`", table, re.MULTILINE))


@pytest.mark.parametrize(("name", "text", "arguments", "mode"), settings())
def test_a_config_starts_the_same_cluster(name: str, text: str, arguments: dict[str, Any], mode: str) -> None:
    given: dict[str, Any] = {"mode": mode, **arguments}
    with Cluster(**given) as cluster:
        config: dict[str, Any] = dict(cluster.config)
        with Cluster(**config) as copy:
            assert f"{name}={text}" in copy.to_script().split()


@pytest.mark.parametrize(
    "given",
    [{"nodes": 1}, {"nodes": 2}, {"replication": 1}, {"nodes": 2, "write": 1}, {"nodes": 1, "mode": "raft"}],
)
def test_the_defaults_fit_a_small_cluster_as_in_a_script(given: dict[str, Any]) -> None:
    line = " ".join(f"{name}={value}" for name, value in given.items())
    with Cluster(**given) as cluster:
        cluster.put("cart", "milk")
        cluster.get("cart")
        assert cluster.trace.hash == run_script(f"cluster {line}\nput cart milk\nget cart").trace_hash


@pytest.mark.parametrize(("wal", "values"), [(True, [b"milk"]), (False, [])])
def test_only_the_write_ahead_log_saves_a_write_from_a_crash(wal: bool, values: list[bytes]) -> None:
    with Cluster(nodes=1, wal=wal) as cluster:
        cluster.put("cart", "milk")
        cluster.kill("n1")
        cluster.restart("n1")
        cluster.run_for(5)
        assert cluster.get("cart").values == values


def examples(*modes: str) -> dict[str, Any]:
    rows = [arguments for name, _, arguments, mode in settings() if mode in modes and name != "mode"]
    return {name: value for arguments in rows for name, value in arguments.items()}


@pytest.mark.parametrize("mode", ["raft", "primary"])
def test_every_setting_of_a_leader_mode_arrives(mode: str) -> None:
    given: dict[str, Any] = {**examples(mode), "mode": mode}
    with Cluster() as cluster:
        defaults = dict(cluster.config)
    assert {name for name in given if defaults[name] == given[name]} == set(), "a default value proves nothing"
    with Cluster(**given) as cluster:
        assert cluster.config == defaults | given


def test_every_setting_arrives() -> None:
    given = examples("leaderless")
    # Add what the shared examples lack: the largest seed, a local level, a hedge delay and fractions of a second.
    given |= {"seed": 2**64 - 1, "read": "local_quorum", "write": 1, "hedge": 0.125}
    given |= {"ttl": 86_400.5, "hintwindow": 60.5, "repair": 2.5, "purgeevery": 5.5, "grace": 7.25, "timeout": 0.75}
    with Cluster() as cluster:
        defaults = dict(cluster.config)
    others = {name: defaults[name] for name in [*examples("raft", "primary"), "mode"]}
    parts = defaults.keys() - given.keys() - others.keys()
    assert {name for name in parts if defaults[name] is not None} == set()
    assert {name for name in given if defaults[name] == given[name]} == set(), "a default value proves nothing"
    with Cluster(**given) as cluster:
        assert cluster.config == dict.fromkeys(parts) | others | given


def test_every_line_of_the_language_runs_on_a_cluster() -> None:
    cluster = Cluster()
    for line in (FOLDER / "every-verb.kv").read_text(encoding="utf-8").splitlines():
        if line.startswith("cluster "):
            cluster = Cluster(nodes=5, seed=7)
        elif not line.startswith("#"):
            assert cluster.script(line).ok, line
    cluster.close()
