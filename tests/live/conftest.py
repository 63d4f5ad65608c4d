"""Fixtures that several test files share."""

import shutil
import subprocess
from pathlib import Path

import pytest
from servers import FULL


@pytest.fixture(scope="session")
def programs(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A copy of clients/, with its programs built. Those in Go and JavaScript are built only with `FULL=1`."""
    folder = tmp_path_factory.mktemp("clients")
    shutil.copytree(Path(__file__).parent / "clients", folder, dirs_exist_ok=True)
    lines = [
        "mvn -q -B -ntp dependency:copy-dependencies -DoutputDirectory=lib",
        "javac -cp lib/* JedisOrders.java LettuceOrders.java Failover.java",
    ]
    if FULL:
        lines += ["npm install --no-audit --no-fund", "go build -o orders", "go build -o go-redis ./failover"]
    for line in lines:
        subprocess.run(line.split(), cwd=folder, check=True, timeout=600)
    return folder


@pytest.fixture(scope="session")
def node_programs(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A copy of clients/, with the packages of its package.json installed."""
    folder = tmp_path_factory.mktemp("node")
    shutil.copytree(Path(__file__).parent / "clients", folder, dirs_exist_ok=True)
    install = "npm install --no-audit --no-fund --ignore-scripts --omit=optional"
    subprocess.run(install.split(), cwd=folder, check=True, timeout=600)
    return folder
