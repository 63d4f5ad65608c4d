"""A cluster that was served with a password keeps requiring one, until `--remove-password` removes it.

The archive `fixtures/18a8fc54/password.tar.xz` was made by running this file with that release:

    KVORUM=/path/to/kvorum .venv/bin/python tests/live/test_password.py
"""

import subprocess
import tempfile
from contextlib import closing
from pathlib import Path

import pytest
from servers import KVORUM, Served, eventually, own_host, serve
from test_raft_operations import fails, succeeds, words
from test_raft_upgrade import file_contents

ARCHIVE = Path(__file__).parent / "fixtures/18a8fc54/password.tar.xz"
PROTECTED = "--password-file password"


@pytest.fixture(autouse=True)
def no_password_variable(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("KVORUM_PASSWORD", raising=False)


def create_protected_cluster(folder: Path, options: str = "") -> None:
    (folder / "password").write_text("sesame")
    with serve(folder, f"--nodes 1 {PROTECTED} {options}") as cluster, closing(cluster.node(1)) as node:
        assert node("auth sesame") == node("set card 4111") == "+OK"


def assert_needs_password(cluster: Served, password: str = "sesame", number: int = 1) -> None:
    with closing(cluster.node(number)) as node:
        assert node("get card").startswith("-NOAUTH")
        assert node("auth", password) == "+OK"
        eventually(lambda: node("get card") == "$4111")


def assert_start_is_rejected(folder: Path, options: str = "") -> None:
    before = file_contents(folder)
    # The input is empty, so a cluster that starts by mistake stops at once.
    line = f"serve --bind {own_host()} --stop-on-eof {options}"
    ran = subprocess.run([KVORUM, *line.split()], cwd=folder, input="", capture_output=True, text=True, check=False)
    assert ran.returncode == 2, ran.stdout + ran.stderr
    assert all(remedy in words(ran.stderr) for remedy in ["--password-file", "KVORUM_PASSWORD", "--remove-password"])
    assert file_contents(folder) == before


@pytest.mark.parametrize("mode", ["raft", "leaderless"])
def test_only_an_explicit_option_removes_the_password(tmp_path: Path, mode: str) -> None:
    create_protected_cluster(tmp_path, f"--mode {mode}")
    assert_start_is_rejected(tmp_path)
    (tmp_path / "new").write_text("barley")
    with serve(tmp_path, "--password-file new") as cluster:
        assert_needs_password(cluster, "barley")
    for options in ["--remove-password", "", "--remove-password"]:
        with serve(tmp_path, options) as cluster:
            assert cluster.node(1)("get card") == "$4111"
    with serve(tmp_path, PROTECTED) as cluster:
        assert_needs_password(cluster)
    assert_start_is_rejected(tmp_path)


def test_a_password_is_not_given_and_removed_at_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    create_protected_cluster(tmp_path)
    before = file_contents(tmp_path)
    assert "cannot be used with" in fails(tmp_path, f"serve --remove-password {PROTECTED}")
    assert "supports these settings" in fails(tmp_path, "serve auth=off")
    monkeypatch.setenv("KVORUM_PASSWORD", "sesame")
    assert "unset KVORUM_PASSWORD" in fails(tmp_path, "serve --remove-password")
    assert file_contents(tmp_path) == before


def test_a_node_does_not_start_on_its_own_without_the_password(tmp_path: Path) -> None:
    create_protected_cluster(tmp_path)
    assert "requires a password" in fails(tmp_path, "serve-node n1 kvorum-data")


def test_the_password_outlasts_a_change_of_every_node(tmp_path: Path) -> None:
    create_protected_cluster(tmp_path)
    with serve(tmp_path, PROTECTED) as cluster:
        succeeds(tmp_path, f"node replace n1 {PROTECTED}")
        assert_needs_password(cluster, number=2)
    assert_start_is_rejected(tmp_path)


@pytest.mark.parametrize("state", ["running", "stopped"])
def test_a_restored_cluster_needs_a_password_if_the_original_did(tmp_path: Path, state: str) -> None:
    create_protected_cluster(tmp_path)
    if state == "running":
        with serve(tmp_path, PROTECTED):
            succeeds(tmp_path, f"backup file {PROTECTED}")
    else:
        succeeds(tmp_path, "backup file")
    assert b"sesame" not in (tmp_path / "file").read_bytes()
    assert "--password-file" in succeeds(tmp_path, "restore file --data copy --nodes 1")
    assert_start_is_rejected(tmp_path, "--data copy")
    with serve(tmp_path, f"--data copy {PROTECTED}") as cluster:
        assert_needs_password(cluster)
    with serve(tmp_path, "--data copy --remove-password"):
        succeeds(tmp_path, "backup open-file --data copy")
    assert "password" not in succeeds(tmp_path, "restore open-file --data open --nodes 1 --shards 2")
    with serve(tmp_path, "--data open") as cluster:
        eventually(lambda: cluster.node(1)("get card") == "$4111")


def test_a_folder_that_an_earlier_release_served_with_a_password_still_needs_one(tmp_path: Path) -> None:
    subprocess.run(["tar", "-xf", ARCHIVE], cwd=tmp_path, check=True)
    assert_start_is_rejected(tmp_path)
    with serve(tmp_path, PROTECTED) as cluster:
        assert_needs_password(cluster)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        create_protected_cluster(Path(scratch))
        files = ["--exclude=*.log", "kvorum-data", "password"]
        subprocess.run(["tar", "-cJf", ARCHIVE, "-C", scratch, *files], check=True)
