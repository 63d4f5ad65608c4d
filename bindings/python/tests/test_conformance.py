"""The scripts that every language runs, and the one trace hash that each must give everywhere."""

import json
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


def settings() -> list[tuple[str, str, dict[str, Any]]]:
    lines = (FOLDER / "settings.tsv").read_text(encoding="utf-8").splitlines()
    cells = [line.split("\t") for line in lines[1:]]
    return [(name, text, json.loads(arguments)) for name, text, arguments in cells]


@pytest.mark.parametrize(("name", "text", "arguments"), settings())
def test_every_setting_is_an_argument(name: str, text: str, arguments: dict[str, Any]) -> None:
    with Cluster(**arguments) as cluster:
        assert f"{name}={text}" in cluster.to_script().splitlines()[0].split()


def test_every_setting_arrives() -> None:
    given = {name: value for _, _, arguments in settings() for name, value in arguments.items()}
    # Add what the shared examples lack: the largest seed, a local level, a hedge delay and fractions of a second.
    given |= {"seed": 2**64 - 1, "read": "local_quorum", "write": 1, "hedge": 0.125}
    given |= {"ttl": 86_400.5, "hintwindow": 60.5, "repair": 2.5, "purgeevery": 5.5, "grace": 7.25, "timeout": 0.75}
    with Cluster() as cluster:
        defaults = dict(cluster.config)
    parts = defaults.keys() - given.keys()
    assert {name for name in parts if defaults[name] is not None} == set()
    assert {name for name in given if defaults[name] == given[name]} == set(), "a default value proves nothing"
    with Cluster(**given) as cluster:
        assert cluster.config == dict.fromkeys(parts) | given


def test_every_line_of_the_language_runs_on_a_cluster() -> None:
    cluster = Cluster()
    for line in (FOLDER / "every-verb.kv").read_text(encoding="utf-8").splitlines():
        if line.startswith("cluster "):
            cluster = Cluster(nodes=5, seed=7)
        elif not line.startswith("#"):
            assert cluster.script(line).ok, line
    cluster.close()
