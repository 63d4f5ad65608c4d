"""Builds the client programs, and orders the tests for parallel runs."""

import fcntl
import hashlib
import shutil
import subprocess
from pathlib import Path

import pytest
from servers import FULL, ROOT

CLIENTS = Path(__file__).parent / "clients"
BUILDS = ROOT / "target/live-clients"
BUILD_TIMEOUT_SECONDS = 600
FETCH_JARS = "mvn -q -B -ntp dependency:copy-dependencies -DoutputDirectory=lib"
JAVAC = "javac -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -proc:none -cp lib/*"
NPM_INSTALL = "npm install --no-audit --no-fund --ignore-scripts --omit=optional --prefer-offline"


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "slow: starts first, so that a parallel run doesn't end by waiting for it")


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items.sort(key=lambda item: item.get_closest_marker("slow") is None)


def build_clients(name: str, *commands: str) -> Path:
    """Returns a copy of clients/ in which the commands have run.

    All workers and later runs share the copy until a source file or a command changes, so tests must not write to it.
    """
    sources = [(path, path.read_bytes()) for path in sorted(CLIENTS.rglob("*")) if path.is_file()]
    folder = BUILDS / name
    finished = folder / hashlib.sha256(repr((commands, sources)).encode()).hexdigest()
    BUILDS.mkdir(parents=True, exist_ok=True)
    with folder.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not finished.exists():
            shutil.rmtree(folder, ignore_errors=True)
            shutil.copytree(CLIENTS, folder)
            for command in commands:
                subprocess.run(command.split(), cwd=folder, check=True, timeout=BUILD_TIMEOUT_SECONDS)
            finished.touch()
    return folder


@pytest.fixture(scope="session")
def programs() -> Path:
    """The order and failover programs. Those in Go and JavaScript are built only with `FULL=1`."""
    java = [FETCH_JARS, f"{JAVAC} JedisOrders.java LettuceOrders.java Failover.java"]
    if FULL:
        go = "go build -buildvcs=false -o"
        return build_clients("all", *java, NPM_INSTALL, f"{go} orders", f"{go} go-redis ./failover")
    return build_clients("java", *java)


@pytest.fixture(scope="session")
def node_programs() -> Path:
    return build_clients("node", NPM_INSTALL)


@pytest.fixture(scope="session")
def redisson_program() -> Path:
    return build_clients("redisson", f"{FETCH_JARS} -f redisson.xml", f"{JAVAC} RedissonLock.java")
