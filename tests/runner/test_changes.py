"""Tests how `tests/run changed` chooses its stages."""

import subprocess
from fnmatch import fnmatchcase

import pytest
from changes import list_changed_files, load_rules, select_for_changes
from main import ROOT, choose_stages
from plan import load_plan


def names_for(*paths):
    return {stage.name for stage in select_for_changes(load_plan(), paths)}


def test_every_rule_names_real_stages_and_real_files():
    plan = load_plan()
    files = subprocess.check_output(["git", "ls-files"], cwd=ROOT, text=True).splitlines()
    for rule in load_rules():
        assert plan.select([*rule.run, *rule.run_whole])
        assert set(rule.run_whole) <= set(plan.stages)
        assert [it for it in rule.paths if not any(fnmatchcase(file, it) for file in files)] == []


@pytest.mark.parametrize(
    ("path", "runs_laws"),
    [
        ("designs/check/src/verdict.rs", True),
        ("engine/node/src/node.rs", True),
        ("designs/README.md", False),
        ("designs/board/src/lib.rs", False),
        ("engine/server/src/lib.rs", False),
        ("quizzes/bank/03-replication.toml", False),
        ("book/modules/core/call.js", False),
    ],
)
def test_the_long_verdict_test_runs_only_for_the_judge_and_the_engine(path, runs_laws):
    assert ("laws" in names_for(path)) == runs_laws


def test_a_whole_suite_replaces_its_part():
    names = names_for("quizzes/prompts.toml", "book/modules/core/call.js")
    assert "browser" in names
    assert "browser-part" not in names


def test_only_the_stages_that_a_rule_names_run_whole():
    stages = select_for_changes(load_plan(), ["lessons/02-consistent-hashing/exercises/ring/task.md"])
    assert [it.name for it in stages if "EXHAUSTIVE=1" in it.run[0]] == ["sweeps"]


def test_edited_new_and_moved_files_are_all_changes(tmp_path):
    def git(*arguments):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@b", *arguments], cwd=tmp_path, check=True)

    git("init", "-q")
    for name in ("edited", "moved", "same"):
        (tmp_path / name).write_text(name)
    git("add", ".")
    git("commit", "-qm", "Start")
    assert list_changed_files(tmp_path, "HEAD") == []
    (tmp_path / "edited").write_text("changed")
    (tmp_path / "née file").write_text("new")
    git("mv", "moved", "renamed")
    assert sorted(list_changed_files(tmp_path, "HEAD")) == ["edited", "moved", "née file", "renamed"]


def test_an_unknown_commit_is_an_error():
    with pytest.raises(ValueError, match="can't compare with 'no-such-commit'"):
        choose_stages(load_plan(), ["changed", "no-such-commit"])
