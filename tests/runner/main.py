"""tests/run            test the engine under faults, the wheel, the JAR, the book,
                     the quiz and an exercise in each language, end to end
tests/run ci         add the linters, api, every crate's tests, the examples,
                     sweeps, and a part of project, live and browser
tests/run all        add the rest of those, long and studies, and set
                     EXHAUSTIVE=1, which runs every exercise mutant, Firefox,
                     WebKit and the long seed ranges
tests/run changed [COMMIT]
                     run the stages that cover the files that differ from
                     COMMIT, or from the last commit
tests/run STAGE ...  run only these stages, and build what they need

{stages}

Some tests take a sample of their cases, which depends on the commit. To replay
another run's sample, set SAMPLE to the number that it printed.

You need Rust, a C compiler, Python and a JDK. Other tools are installed into
.venv, node_modules and target/test-tools. Browsers and emulators are the
exception: they are installed only for root on Debian. Logs and screenshots go
to target/tests-run. The exit code is 0 if every stage passes."""

import os
import signal
import subprocess
import sys
import textwrap
import time
from pathlib import Path

from changes import list_changed_files, select_for_changes
from plan import Plan, Stage, load_plan
from sample import choose_sample
from schedule import Result, run_stages, start_early
from tools import ALWAYS_NEEDED, FOLDER, Tool, load_tools, provide

ROOT = Path(__file__).resolve().parents[2]
LOGS = ROOT / "target/tests-run"
COLUMNS = 80
RUSTC_WRAPPER = "tests/runner/rustc-wrapper"


def usage(plan: Plan) -> str:
    rows = {stage.name: stage.about for stage in plan.stages.values() if stage.about}
    rows |= {name: "run " + ", ".join(plan.groups[name]) for name in ("rust", "quick", "docs")}
    return __doc__.format(stages="\n".join(f"  {name:<12} {about}" for name, about in rows.items()))


def count_torture_seeds(names: list[str]) -> int:
    if os.environ.get("FULL"):
        return 10_000
    if "torture" in names:
        return 2000
    return 1000 if os.environ.get("EXHAUSTIVE") else 100


def set_environment(names: list[str], tools: dict[str, Tool]) -> None:
    """Sets the variables that the commands in stages.toml and tools.toml use."""
    if "all" in names or os.environ.get("FULL"):
        os.environ["EXHAUSTIVE"] = "1"
    if not os.environ.get("EXHAUSTIVE"):
        # The judge's sweep always runs whole. Its random runs would take most of the time.
        os.environ.setdefault("KVORUM_RANDOM_RUNS", "12")
    # Exercises must work with a Python that has no packages, so `python3` is not the one in .venv. Linking to the
    # interpreter also avoids a pyenv or asdf shim, which takes longer to start than Python does.
    python = FOLDER / "python/python3"
    python.parent.mkdir(parents=True, exist_ok=True)
    interpreter = Path(sys.executable).resolve()
    if python.resolve() != interpreter:
        python.unlink(missing_ok=True)
        python.symlink_to(interpreter)
    folders = [python.parent, *(FOLDER / tool.name / "bin" for tool in tools.values() if tool.conda)]
    # Our wrapper calls the developer's own, such as sccache. It would loop forever if it called itself.
    outer_wrapper = os.environ.get("OUTER_RUSTC_WRAPPER", os.environ.get("RUSTC_WRAPPER", ""))
    os.environ.update(
        PATH=os.pathsep.join([*map(str, folders), os.environ["PATH"]]),
        PYTHON=str(ROOT / ".venv/bin/python"),
        KVORUM=str(ROOT / os.environ.get("CARGO_TARGET_DIR", "target") / "release/kvorum"),
        KVORUM_CACHE_DIR=str(ROOT / "target/course-cache"),
        RUSTC_WRAPPER=str(ROOT / RUSTC_WRAPPER),
        OUTER_RUSTC_WRAPPER="" if outer_wrapper.endswith(RUSTC_WRAPPER) else outer_wrapper,
        LOGS=str(LOGS),
        SITE=str(LOGS / "site"),
        TESTS=str(LOGS / "test-binaries.json"),
        SAMPLE=str(choose_sample(ROOT)),
        TORTURE_SEEDS=str(count_torture_seeds(names)),
        PIP_DISABLE_PIP_VERSION_CHECK="1",
        # Go downloads the toolchain that go.mod names.
        GOTOOLCHAIN="auto",
        CGO_ENABLED="0",
    )
    # Maven runs for seconds, so the optimizing compiler and the parallel collector cost more time than they save.
    os.environ.setdefault("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")


def needed_tools(stages: list[Stage], tools: dict[str, Tool]) -> list[Tool]:
    names = ALWAYS_NEEDED.union(*(stage.tools for stage in stages))
    if os.environ.get("EXHAUSTIVE"):
        names.update(*(stage.exhaustive_tools for stage in stages))
    return [tool for tool in tools.values() if tool.name in names]


def print_list(heading: str, items: list[str]) -> None:
    if items:
        print(heading)
    for item in items:
        print(textwrap.fill(item, COLUMNS, initial_indent="  - ", subsequent_indent="    ", break_on_hyphens=False))


def describe_ci_additions(plan: Plan) -> list[str]:
    default = plan.select(["default"])
    return [f"{stage.name}: {stage.about}" for stage in plan.select(["ci"]) if stage.about and stage not in default]


def print_results(stages: list[Stage], results: dict[str, Result]) -> None:
    print(f"\n{'stage':<12} {'result':<8} {'seconds':>8} {'CPU seconds':>12}")
    for stage in stages:
        if result := results.get(stage.name):
            verdict = "passed" if result.passed else "FAILED"
            print(f"{stage.name:<12} {verdict:<8} {result.seconds:>8.0f} {result.processor_seconds:>12.0f}")
        else:
            print(f"{stage.name:<12} not run")


def describe_replay(names: list[str]) -> str:
    return " ".join([f"To replay this sample of the tests: SAMPLE={os.environ['SAMPLE']} tests/run", *names])


def choose_stages(plan: Plan, names: list[str]) -> list[Stage]:
    if names[:1] == ["changed"]:
        if len(names) > 2:
            raise ValueError("`changed` takes at most one commit, and no stages")
        commit = names[-1] if len(names) == 2 else "HEAD"
        try:
            return select_for_changes(plan, list_changed_files(ROOT, commit))
        except (OSError, subprocess.CalledProcessError) as error:
            raise ValueError(f"Git can't compare with '{commit}'; name a commit of this checkout") from error
    if unknown := [name for name in names if name not in plan.stages and name not in plan.groups]:
        raise ValueError(f"no stage '{unknown[0]}'; `tests/run --help` lists the stages")
    return plan.select(names or ["default"])


def main(names: list[str]) -> int:
    started, plan, tools = time.monotonic(), load_plan(), load_tools()
    if {"-h", "--help"} & set(names):
        print(usage(plan))
        return 0
    try:
        stages = choose_stages(plan, names)
    except ValueError as error:
        print(f"tests/run: {error}", file=sys.stderr)
        return 2
    if not stages:
        print("No file has changed. To compare with an earlier commit, name it.")
        return 0
    if os.name == "nt":
        print("tests/run needs Linux or macOS. On Windows, use WSL or `cargo test --release`.", file=sys.stderr)
        return 2
    if not (os.environ.get("SAMPLE") or "0").isdecimal():
        print("tests/run: SAMPLE must be a whole number, such as the one that a run printed", file=sys.stderr)
        return 2
    LOGS.mkdir(parents=True, exist_ok=True)
    set_environment(names, tools)
    os.environ.update(plan.variables)

    skipped = [stage for stage in stages if not names and stage.skip_without and not tools[stage.skip_without].find()]
    stages = [stage for stage in stages if stage not in skipped]
    notes = [f"{stage.name}, which needs {tools[stage.skip_without].describe()}" for stage in skipped]
    missing = [tool for tool in needed_tools(stages, tools) if not tool.find()]
    # The build needs only the compilers, so it runs while the other tools are installed.
    can_build = all(tool.installers() and tool.name != "cc" for tool in missing)
    with start_early([stage for stage in stages if stage.name == "build" and can_build], LOGS) as early:
        if problems := provide(missing, LOGS):
            print_list("Install these tools, and then run tests/run again:", problems)
            print_list("These optional stages will be skipped:", notes)
            return 1
        print(describe_replay(names), flush=True)
        results = run_stages(stages, LOGS, early)
    print_results(stages, results)
    processor_seconds = sum(result.processor_seconds for result in results.values())
    print(f"{'total':<21} {time.monotonic() - started:>8.0f} {processor_seconds:>12.0f}\n")
    if not names:
        print_list("`tests/run ci` adds these stages:", describe_ci_additions(plan))
    print_list("Skipped:", notes)
    if failed := [name for name, result in results.items() if not result.passed]:
        print(describe_replay(failed))
    passed = sum(result.passed for result in results.values())
    print(f"{passed} passed, {len(results) - passed} failed, {len(skipped) + len(stages) - len(results)} skipped")
    return 0 if passed == len(stages) else 1


if __name__ == "__main__":
    # A background job starts with SIGINT ignored, and the tests of Ctrl-C must not inherit that.
    for stop_signal in (signal.SIGINT, signal.SIGTERM):
        signal.signal(stop_signal, signal.default_int_handler)
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit(128 + signal.SIGINT)
