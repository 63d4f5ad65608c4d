"""Tests that the runner can't report a pass by mistake, and that it names every missing tool at once."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from main import ROOT, describe_ci_additions, describe_replay, set_environment
from plan import Stage, load_plan
from sample import choose_sample, read_browser_turns, select_browser_files
from schedule import run_stages, start_early
from tools import Tool, load_tools, provide


def verdicts(stages, logs):
    return {name: result.passed for name, result in run_stages(stages, logs).items()}


def test_a_failure_skips_only_the_stages_that_depend_on_it(tmp_path, capsys):
    stages = [
        Stage("broken", "main", ["echo disk is $((1 + 1))0% full; false && true", "true"]),
        Stage("dependent", "side", ["true"], after=["broken"]),
        Stage("killed", "side", ["kill -9 $$"]),
        Stage("other", "main", ["true"]),
    ]
    assert verdicts(stages, tmp_path) == {"broken": False, "killed": False, "other": True}
    assert "disk is 20% full" in capsys.readouterr().out


def test_a_failed_gate_stops_running_and_waiting_stages(tmp_path):
    started, stopped = tmp_path / "started", tmp_path / "stopped"
    stages = [
        Stage("slow", "side", [f"trap 'touch {stopped}; exit' INT; touch {started}; while :; do sleep 0.05; done"]),
        Stage("lint", "main", [f"until test -f {started}; do sleep 0.01; done; false"], gate=True),
        Stage("later", "main", ["true"]),
    ]
    assert verdicts(stages, tmp_path) == {"lint": False}
    subprocess.run(f"until test -f {stopped}; do sleep 0.01; done", shell=True, check=True, timeout=60)


def test_a_stage_that_started_early_runs_once_and_still_has_to_pass(tmp_path):
    build = Stage("build", "cargo", [f"echo started >>{tmp_path}/starts; false"])
    with start_early([build], tmp_path) as early:
        # The installers start and reap other processes in the meantime.
        subprocess.run(f"until test -f {tmp_path}/starts; do sleep 0.01; done", shell=True, check=True, timeout=60)
        results = run_stages([build, Stage("book", "side", ["true"], after=["build"])], tmp_path, early)
    assert {name: result.passed for name, result in results.items()} == {"build": False}
    assert (tmp_path / "starts").read_text() == "started\n"


def test_a_stage_that_started_early_is_stopped_if_the_run_never_begins(tmp_path):
    with start_early([Stage("build", "cargo", ["while :; do sleep 0.05; done"])], tmp_path) as (build,):
        pass
    assert build.process.wait(60) != 0


def test_a_stage_is_charged_for_its_orphans(tmp_path):
    spin = f"{sys.executable} -c 'import time\nwhile time.process_time() < 0.5: pass'"
    script = f"pid=$({spin} & echo $!); while kill -0 $pid; do sleep 0.1; done"
    result = run_stages([Stage("orphans", "main", [script])], tmp_path)["orphans"]
    assert result.passed
    assert result.processor_seconds >= 0.5 or sys.platform != "linux"


def test_the_released_stage_names_work_and_name_known_tools():
    released = """fmt lint clippy docs api rust compute book python java cross project live browser torture quick
        engine quizzes lessons cli platforms model mutation before-sweeps sweeps studies"""
    for name in [*released.split(), "all"]:
        stages = load_plan().select([name])
        assert stages
        assert {tool for stage in stages for tool in [*stage.tools, *stage.exhaustive_tools]} <= set(load_tools())


def test_ci_runs_the_sweeps_and_all_runs_the_whole_of_every_stage_in_ci():
    ci, everything = ({stage.name for stage in load_plan().select([name])} for name in ["ci", "all"])
    assert "sweeps" in ci
    assert {name.removesuffix("-part") for name in ci} <= everything


def test_ci_checks_the_default_selection_without_running_it_again() -> None:
    default, ci = ({stage.name for stage in load_plan().select([name])} for name in ["default", "ci"])
    assert default - ci == {"core", "smoke"}
    assert "compile" not in default


def test_pytest_starts_beside_a_half_installed_wheel_in_every_stage_that_does_not_wait_for_it(tmp_path):
    (package := tmp_path / "kvorum-0.dist-info").mkdir()
    (package / "METADATA").write_text("Name: kvorum\nVersion: 0\n")
    (package / "entry_points.txt").write_text("[pytest11]\nkvorum = not_copied_yet\n")
    plan = load_plan()
    # With --markers, pytest loads its plugins and runs no test.
    environment = dict(os.environ | plan.variables, PYTHONPATH=str(tmp_path), PYTEST_ADDOPTS="--markers --noconftest")

    def starts(command):
        return subprocess.run(command, shell=True, cwd=ROOT, env=environment, check=False).returncode == 0

    early = [stage for stage in plan.stages.values() if plan.stages["wheel"] not in plan.select([stage.name])]
    commands = [command for stage in early for command in stage.run if "bin/pytest" in command]
    assert commands
    assert not starts(".venv/bin/pytest")
    assert [command for command in commands if not starts(command)] == []


def test_the_smoke_test_exists_and_runs_in_ci() -> None:
    # Node reports a pass if its pattern matches no test.
    folder = ROOT / "tests/browser"
    *_, option, file = shlex.split(json.loads((folder / "package.json").read_text())["scripts"]["smoke"])
    assert option.removeprefix("--test-name-pattern=") + '"' in (folder / file).read_text(encoding="utf-8")
    assert all(file in select_browser_files(sample) for sample in range(len(read_browser_turns())))


def test_the_turns_reach_every_browser_file_and_name_no_other() -> None:
    files, turns = {file.name for file in (ROOT / "tests/browser").glob("*.test.js")}, read_browser_turns()
    samples = [set(select_browser_files(sample)) for sample in range(1000, 1000 + len(turns))]
    assert set[str]().union(*samples) == files
    assert set[str]().union(*turns) <= files
    assert files not in samples


def test_each_commit_has_its_own_sample_and_the_printed_one_replays_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(os, "environ", {"PATH": os.environ["PATH"]})
    assert choose_sample(tmp_path) == 0
    git = ["git", "-C", str(tmp_path), "-c", "user.name=Test", "-c", "user.email=test@example.com"]
    subprocess.run([*git, "init"], env=os.environ, check=True)
    samples = []
    for message in ["First", "Second"]:
        subprocess.run([*git, "commit", "--allow-empty", "-m", message], env=os.environ, check=True)
        samples.append(choose_sample(tmp_path))
    assert samples[0] != samples[1] == choose_sample(tmp_path)
    os.environ["SAMPLE"] = str(samples[0])
    set_environment([], {})
    assert describe_replay(["sweeps"]).endswith(f" SAMPLE={samples[0]} tests/run sweeps")


def test_the_summary_names_only_the_stages_that_ci_adds() -> None:
    added = {line.split(":")[0] for line in describe_ci_additions(load_plan())}
    assert {"compute", "system", "doctests", "cross", "javadoc", "lint"} <= added
    assert not {"book", "python", "compile"} & added


def test_every_failed_installation_is_reported(tmp_path):
    works = Tool("b", "B", check=f"test -f {tmp_path}/b", install=f"touch {tmp_path}/b")
    tools = [Tool("a", "A", check="false", install="true"), works, Tool("c", "C", check="false", install="false")]
    assert [problem[0] for problem in provide(tools, tmp_path)] == ["A", "C"]


def test_one_message_names_everything_that_is_missing(tmp_path):
    shutil.copytree(ROOT / "tests/runner", tmp_path / "tests/runner")
    command = [sys.executable, "tests/runner/main.py"]
    environment = {"PATH": os.devnull, "CHROMIUM": os.devnull}
    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    for name in ["Rust", "C compiler", "JDK", "Chromium"]:
        assert name in done.stdout
    assert "Maven" not in done.stdout


def test_the_compiler_wrapper_calls_a_developers_wrapper_but_never_itself(monkeypatch):
    for inherited, expected in [("sccache", "sccache"), (str(ROOT / "tests/runner/rustc-wrapper"), "")]:
        monkeypatch.setattr(os, "environ", {"PATH": os.defpath, "RUSTC_WRAPPER": inherited})
        set_environment([], {})
        assert os.environ["OUTER_RUSTC_WRAPPER"] == expected


def test_only_jobs_that_always_install_packages_cache_them() -> None:
    # A setup action fails its job if the folder that it should cache doesn't exist.
    action = (ROOT / ".github/actions/tools/action.yml").read_text(encoding="utf-8")
    assert all("inputs.cache-packages" in line for line in re.findall(r"^ +cache: .*", action, re.MULTILINE))
    for workflow in (ROOT / ".github/workflows").iterdir():
        for job in re.split(r"\n  (?=[\w-]+:\n)", workflow.read_text(encoding="utf-8")):
            installs = re.search(r"- run: (\.ci/run|tests/run all|python tests/release)\n", job)
            assert bool(installs) == ("cache-packages: true" in job), job
