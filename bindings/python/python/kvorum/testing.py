"""For pytest, which finds it by itself: clusters for a test, and what they did where it fails.

    def test_cart(kvorum_cluster):
        cluster = kvorum_cluster(nodes=5, sloppy=True)
        ...

Each cluster has the seed of ``--kvorum-seed``, 0 where that is not given, unless the test names one, and is closed at
the end. A test that fails shows the seed, the last ten things that happened, the script that has the run again, and the
path of its picture.

The ``kvorum_live`` fixture starts real servers instead, with the options of ``kvorum.LiveCluster``. If the test fails,
its report shows their logs.

    def test_cart(kvorum_live):
        cluster = kvorum_live(nodes=3)
        client = redis.Redis.from_url(cluster.url())
"""

from collections.abc import Callable, Generator, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from kvorum._native import Cluster
from kvorum.live import LiveCluster

__all__ = ["kvorum_cluster", "kvorum_live"]

_CLUSTERS = pytest.StashKey[list[Cluster]]()
_LIVE_CLUSTERS = pytest.StashKey[list[LiveCluster]]()
_EVENTS_TOLD = 10


def pytest_addoption(parser: pytest.Parser) -> None:
    """Names the seed."""
    group = parser.getgroup("kvorum")
    group.addoption("--kvorum-seed", type=int, default=0, help="the seed for the clusters that tests create")


@pytest.fixture
def kvorum_cluster(request: pytest.FixtureRequest) -> Iterator[Callable[..., Cluster]]:
    """Makes clusters, with the settings of ``kvorum.Cluster``, that are closed after the test."""
    made = request.node.stash.setdefault(_CLUSTERS, [])

    def make(nodes: int = 5, **settings: Any) -> Cluster:
        settings.setdefault("seed", request.config.getoption("--kvorum-seed"))
        cluster = Cluster(nodes, **settings)
        made.append(cluster)
        return cluster

    yield make
    for cluster in made:
        cluster.close()


@pytest.fixture
def kvorum_live(request: pytest.FixtureRequest) -> Iterator[Callable[..., LiveCluster]]:
    """Starts clusters of real processes, with the options of ``kvorum.LiveCluster``, and stops them after the test."""
    started = request.node.stash.setdefault(_LIVE_CLUSTERS, [])
    with ExitStack() as running:

        def start(nodes: int = 3, **options: Any) -> LiveCluster:
            started.append(running.enter_context(LiveCluster(nodes, **options)))
            return started[-1]

        yield start


def _picture(item: pytest.Item, number: int, cluster: Cluster) -> Path:
    """Draws the end of what a cluster did."""
    folder = Path(item.config.rootpath) / ".pytest_cache" / "kvorum"
    folder.mkdir(parents=True, exist_ok=True)
    name = "".join(letter if letter.isalnum() else "-" for letter in item.name)
    path = folder / f"{name}-{number}.svg"
    path.write_text(cluster.trace.svg(last=50), encoding="utf-8")
    return path


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Tells what the clusters of a failed test did."""
    report = yield
    if report.when == "call" and report.failed:
        for number, cluster in enumerate(item.stash.get(_CLUSTERS, []), 1):
            events = [
                line for line in str(cluster.trace).splitlines() if " send " not in line and " receive " not in line
            ]
            told = [
                f"seed {cluster.config['seed']}: pytest --kvorum-seed={cluster.config['seed']} {item.nodeid}"
                if not cluster.closed
                else "closed",
                *events[-_EVENTS_TOLD:],
                f"picture: {_picture(item, number, cluster)}",
                "script to replay with kvorum run:",
                cluster.to_script(),
            ]
            report.sections.append((f"kvorum cluster {number}", "\n".join(told)))
        for number, live in enumerate(item.stash.get(_LIVE_CLUSTERS, []), 1):
            report.sections.append((f"kvorum live cluster {number}", live.logs()))
    return report
