"""What the book tells a reader to type does what it says."""

import shlex
import subprocess
from functools import partial
from pathlib import Path

import pytest
from servers import KVORUM, PATIENCE_SECONDS, ROOT, Served, eventually, kvorum, serve


def shows(cluster: Served, line: str) -> bool:
    """Whether a line succeeds, and prints what its comment says."""
    command, _, expected = line.partition("# ")
    command = command.replace("redis-cli", f"redis-cli -h {cluster.host}").replace("kvorum", shlex.quote(KVORUM))
    ran = subprocess.run(["bash", "-c", command], cwd=cluster.folder, capture_output=True, text=True, check=False)
    return ran.returncode == 0 and expected in " ".join(ran.stdout.split())


@pytest.mark.parametrize(
    ("lesson", "options", "last"),
    [
        ("03-replication", "", "{}"),
        ("04-consistency", "", "{}"),
        ("04-consistency", "--table lww read=1", "redis-cli -p 7381 get cart # milk"),
        ("08-anti-entropy", "", "{}\nredis-cli -p 7379 info # hints_replayed:1"),
    ],
)
def test_the_live_cluster_commands_of_a_lesson_work(tmp_path: Path, lesson: str, options: str, last: str) -> None:
    section = (ROOT / "lessons" / lesson / "lesson.md").read_text().split("### Try it on a live cluster")[1]
    first, *lines = section.split("```")[1].splitlines()[1:]
    assert len(lines) == 4 and options in section
    with serve(tmp_path, f"{first.removeprefix('kvorum serve')} {options} timeout=3s") as cluster:
        for line in [*lines[:-1], *last.format(lines[-1]).splitlines()]:
            print(line)
            eventually(partial(shows, cluster, line))


def walkthroughs() -> list[str]:
    """Returns every shell block in the section, because the book's own test assumes that all of them run here."""
    section = (ROOT / "book/text/live.md").read_text().split("\n## Things to build\n")[1].split("\n## ")[0]
    scripts = [block.removeprefix("sh") for block in section.split("```")[1::2]]
    assert len(scripts) == 5
    return scripts


@pytest.mark.parametrize(
    "script", walkthroughs(), ids=["lock", "rate limiter", "leaderboard", "double charge", "idempotency key"]
)
def test_a_walkthrough_prints_what_its_comments_say(tmp_path: Path, script: str) -> None:
    expected = " ".join(line.partition("  # ")[2] for line in script.splitlines())
    with serve(tmp_path, "--faults") as cluster:
        script = script.replace("redis-cli", f"redis-cli -h {cluster.host}").replace("kvorum", shlex.quote(KVORUM))
        printed = subprocess.check_output(["bash", "-ec", script], cwd=tmp_path, text=True, timeout=PATIENCE_SECONDS)
    assert printed.split() == expected.split() != []


@pytest.mark.parametrize(("page", "options"), [("live-reference", ""), ("live-leaderless", "--table cas")])
def test_the_table_of_commands_is_the_printed_one(tmp_path: Path, page: str, options: str) -> None:
    printed = kvorum(tmp_path, f"serve --commands {options}").stdout
    assert f"```text\n{printed}```" in (ROOT / f"book/text/{page}.md").read_text()


@pytest.mark.parametrize("title", ["Consumer groups", "Gray failure"])
def test_the_example_of_a_section_prints_what_its_comments_say(tmp_path: Path, title: str) -> None:
    section = (ROOT / "book/text/live.md").read_text().split(f"\n## {title}\n")[1].split("\n## ")[0]
    [block] = section.split("```")[1::2]
    test_a_walkthrough_prints_what_its_comments_say(tmp_path, block.removeprefix("sh"))
