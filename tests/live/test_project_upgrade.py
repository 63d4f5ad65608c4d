"""A project that an earlier release served keeps its data, and runs with the protocol library of that release.

Each archive was made by running this file with that release's executable:

    KVORUM=/path/to/kvorum .venv/bin/python tests/live/test_project_upgrade.py tests/live/fixtures/RELEASE

Never regenerate one with a later release. Add an archive for that release instead.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from servers import ROOT
from test_project import serving
from test_raft_operations import succeeds
from test_upgrade import FIXTURES


@pytest.mark.parametrize("release", ["3c2402d7", "39ab512e", "0db0bad0", "8c3e581a", "18a8fc54"])
def test_a_released_project_cluster_has_all_data(tmp_path: Path, release: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("KVORUM_DB", str(tmp_path / "progress.sqlite"))
    subprocess.run(["tar", "-xf", FIXTURES / release / "project.tar.xz"], cwd=tmp_path, check=True)
    with serving(tmp_path / "store", "5") as store:
        assert [store.cli("n2", f"get {key}") for key in ["cart", "deleted"]] == ["milk", ""]
        assert store.cli("n1", "set cart tea") == "OK"
        assert store.cli("n3", "get cart") == "tea"


def make_fixture(folder: Path) -> None:
    os.environ["KVORUM_DB"] = str(folder / "progress.sqlite")
    succeeds(folder, "project start --language python --dir store")
    shutil.copytree(ROOT / "practice/project/languages/python/reference", folder / "store", dirs_exist_ok=True)
    with serving(folder / "store", "5") as store:
        replies = [store.cli("n1", line) for line in ["set cart milk", "set deleted x", "del deleted"]]
        assert replies == ["OK", "OK", "1"]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        make_fixture(Path(scratch))
        files = ["--exclude=__pycache__", "--exclude=serve.out", "store"]
        subprocess.run(["tar", "-cJf", Path(sys.argv[1], "project.tar.xz"), "-C", scratch, *files], check=True)
