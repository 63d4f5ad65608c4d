"""Tests that a design has exactly the same figures in the command, Python, Java and the browser's WebAssembly."""

import ast
import json
import os
import shutil
import subprocess
import sys
from dataclasses import asdict
from pathlib import Path
from xml.etree import ElementTree

import pytest
from kvorum.design import Design, estimate_capacity

HERE = Path(__file__).resolve().parent
BINDINGS = HERE.parents[1] / "bindings"
KVORUM = Path(os.environ["KVORUM"])
JAR = BINDINGS / "java/target/kvorum.jar"
DESIGN = HERE / "design.toml"
SHORT_JVM = "-XX:TieredStopAtLevel=1"


def output(*command, exit_code=0, cwd=None):
    ran = subprocess.run(command, capture_output=True, encoding="utf-8", check=False, cwd=cwd)
    assert ran.returncode == exit_code, ran.stdout + ran.stderr
    return ran.stdout


@pytest.fixture(scope="module")
def java(tmp_path_factory):
    classes = tmp_path_factory.mktemp("classes")
    sources = [HERE / "DesignFigures.java", BINDINGS / "examples/ZoneOutage.java", BINDINGS / "java/benches/Sweep.java"]
    output("javac", f"-J{SHORT_JVM}", "-cp", JAR, "-d", classes, *sources)
    return ["java", SHORT_JVM, "-cp", f"{classes}{os.pathsep}{JAR}"]


@pytest.fixture(scope="module")
def from_command():
    return json.loads(output(KVORUM, "design", DESIGN, "--json", exit_code=1))


@pytest.fixture(scope="module")
def from_python():
    design = Design.load(DESIGN)
    return {
        "contents": asdict(design.contents),
        "load": asdict(design.run_load()),
        "claims": [asdict(result) for result in design.check().results],
        "estimate": asdict(estimate_capacity(users=2e9, item="4KB", replication=5, hardware="nvme")),
    }


def test_the_generated_records_are_up_to_date():
    output(sys.executable, BINDINGS / "generate_records.py", "--check")


def test_python_has_the_figures_of_the_command(from_python, from_command):
    assert from_command["load"]["backlogs"]
    assert {name: from_python["load"][name] for name in from_command["load"]} == from_command["load"]
    pairs = list(zip(from_python["claims"], from_command["claims"], strict=True))
    assert [(ours["verdict"], theirs["status"]) for ours, theirs in pairs] == [("holds", "holds"), ("fails", "fails")]
    for ours, theirs in pairs:
        assert (ours["runs"], ours["summary"], ours["fix"]) == (theirs["runs"], theirs["summary"], theirs["fix"])
    assert from_python["claims"][1]["counterexample"]["steps"] == from_command["claims"][1]["steps"]


@pytest.mark.parametrize(("kind", "status"), [("box", "unknown"), ("service", "holds")])
def test_python_judges_a_scenario_as_the_command_does(tmp_path, kind, status):
    design = Design().with_scenario("limiter").with_box("users", "client").with_box("magic", kind)
    design = design.with_box("db", "store", nodes=1, replication=1, zones=1).with_arrows("users", "magic", "db")
    file = tmp_path / "design.toml"
    file.write_text(design.to_toml(), encoding="utf-8")
    findings = json.loads(output(KVORUM, "design", file, "--requirements=1", "--json", exit_code=1))["requirements"]
    assert {it["status"] for it in findings} == {"fails", status}
    results = design.check_requirements(twists=1).results
    assert [(it.claim, it.verdict) for it in results] == [(it["claim"], it["status"]) for it in findings]


def test_python_judges_a_store_with_parts_as_the_command_does(tmp_path):
    design = Design().with_box("users", "client").with_box("db", "store", parts=["wal"]).with_arrows("users", "db")
    design = design.with_workload(duration="5s")
    file = tmp_path / "design.toml"
    file.write_text(design.to_toml(), encoding="utf-8")
    store = json.loads(output(KVORUM, "design", file, "--requirements", "--json", exit_code=1))["store"]
    report = design.check_requirements()
    for results, findings in [(report.results, store["requirements"]), (report.trade_offs, store["trade_offs"])]:
        assert findings
        assert [(it.claim, it.verdict) for it in results] == [(it["claim"], it["status"]) for it in findings]
    assert [(it.id, it.value) for it in report.figures] == [(it["id"], it["value"]) for it in store["figures"]]


def test_python_has_the_estimate_of_the_command(from_python):
    options = ["--users=2000m", "--item=4KB", "--replication=5", "--hardware=nvme", "--json"]
    expected = json.loads(output(KVORUM, "estimate", *options))
    assert {name: from_python["estimate"][name] for name in expected} == expected


def test_java_has_the_figures_of_python(from_python, java):
    assert json.loads(output(*java, "DesignFigures", DESIGN)) == from_python


@pytest.mark.skipif(not shutil.which("node"), reason="Node.js runs the WebAssembly")
def test_the_browser_has_the_figures_of_the_command(from_command):
    claims = [finding["claim"] for finding in from_command["claims"]]
    figures = json.loads(output("node", HERE / "design-figures.mjs", os.environ["SITE"], DESIGN, *claims))
    assert figures == {"load": from_command["load"], "claims": from_command["claims"]}


def execute_notebook(path):
    """Runs the cells, and returns the HTML that they display. `tests/run notebook` also runs those that need pandas."""
    variables, displayed = {}, {}
    for cell in json.loads(path.read_text(encoding="utf-8"))["cells"]:
        if cell["cell_type"] == "code" and "pandas" not in cell["metadata"].get("tags", []):
            code = ast.parse("".join(cell["source"]))
            last = code.body.pop() if isinstance(code.body[-1], ast.Expr) else None
            exec(compile(code, cell["id"], "exec"), variables)
            if last and (value := eval(ast.unparse(last), variables)) is not None:
                displayed[cell["id"]] = value._repr_html_()
    return displayed


def test_the_notebook_runs_and_its_java_twin_prints_the_same(java, tmp_path, capsys):
    displayed = execute_notebook(BINDINGS / "examples/zone_outage.ipynb")
    printed = capsys.readouterr().out
    assert printed.startswith("Cheapest: 6 nodes in 3 zones")
    assert displayed["design"].startswith("<iframe")
    assert "Fails: highly available" in displayed["check"] and displayed["check"].endswith("</iframe>")

    assert output(*java, "ZoneOutage", cwd=tmp_path) == printed
    assert (tmp_path / "outage.svg").read_text(encoding="utf-8") in displayed["choose"]
    assert len(ElementTree.parse(tmp_path / "p99.svg").find("{*}polyline").get("points").split()) == 7
