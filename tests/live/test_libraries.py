"""Libraries that were written for Redis work unchanged on a three-node Raft cluster, through a leader or a follower."""

import json
import shutil
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import timedelta
from pathlib import Path

import pytest
import redis
from django.core.cache.backends.redis import RedisCache  # type: ignore[import-untyped]
from flask import Flask
from flask_limiter import Limiter
from rq import Queue, Repeat, Retry, Worker
from rq.command import send_shutdown_command
from rq.results import Result
from servers import EXHAUSTIVE, JAVA, PATIENCE_SECONDS, PORT, Served, eventually, raft_group, running, serve

CLIENTS = Path(__file__).parent / "clients"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Served]:
    with serve(tmp_path_factory.mktemp("libraries"), "--mode raft --nodes 3") as served:
        yield served


@pytest.fixture(params=["leader", "follower"])
def url(request: pytest.FixtureRequest, cluster: Served) -> str:
    with closing(cluster.node(1)) as wire:
        assert wire("flushall") == "+OK"
    eventually(lambda: raft_group(cluster, 1)[0])
    leader = raft_group(cluster, 1)[0] or 1
    node = leader if request.param == "leader" else leader % 3 + 1
    return f"redis://{cluster.host}:{PORT + node - 1}"


def output(folder: Path, *command: str) -> str:
    ran = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False, timeout=600)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return ran.stdout


def test_redis_py_lock_excludes_other_clients(url: str) -> None:
    client = redis.Redis.from_url(url)

    def increment(_: int) -> None:
        with client.lock("lock", timeout=PATIENCE_SECONDS, sleep=0.005) as lock:
            assert lock.extend(1) and not client.lock("lock").acquire(blocking=False)
            client.set("counter", int(client.get("counter") or 0) + 1)

    with ThreadPoolExecutor(4) as threads:
        list(threads.map(increment, range(20)))
    assert client.get("counter") == b"20" and not client.lock("lock").locked()


def test_redis_py_default_pipeline_spans_keys(url: str) -> None:
    pipeline = redis.Redis.from_url(url).pipeline()
    pipeline.set("a", 1)
    pipeline.incr("b")
    pipeline.rpush("c", "x")
    pipeline.mget("a", "b")
    assert pipeline.execute() == [True, 1, 1, [b"1", b"1"]]


def test_django_cache(url: str) -> None:
    cache = RedisCache(url, {})
    cache.set_many({"cart": ["milk"], "visits": 1})
    assert cache.incr("visits") == 2 and not cache.add("cart", []) and cache.touch("cart", None)
    assert cache.get_many(["cart", "visits", "missing"]) == {"cart": ["milk"], "visits": 2}
    cache.set("brief", 1, timeout=1)
    eventually(lambda: cache.get("brief") is None)
    assert cache.delete("visits") and cache.clear() and cache.get("cart") is None


@pytest.mark.parametrize("strategy", ["fixed-window", "moving-window", "sliding-window-counter"])
def test_flask_limiter_shares_a_limit_between_applications(url: str, strategy: str) -> None:
    def status() -> int:
        app = Flask("shop")
        Limiter(lambda: "user", app=app, default_limits=["3 per year"], storage_uri=url, strategy=strategy)
        app.add_url_rule("/", "home", lambda: "hello")
        return app.test_client().get("/").status_code

    assert [status() for _ in range(5)] == [200, 200, 200, 429, 429]


def test_rq_worker_runs_jobs(url: str, tmp_path: Path) -> None:
    queue = Queue(connection=redis.Redis.from_url(url))
    with running([sys.executable, "-m", "rq.cli", "worker", "--url", url], tmp_path, "worker.out"):
        first = queue.enqueue("math.factorial", 5)
        second, failing = queue.enqueue("math.gcd", 12, 18, depends_on=first), queue.enqueue("math.sqrt", -1)
        said = (tmp_path / "worker.out").read_text
        eventually(lambda: (second.is_finished and failing.is_failed) or "ResponseError" in said())
    assert "ResponseError" not in said(), said()
    assert (first.return_value(), second.return_value()) == (120, 6)
    assert queue.failed_job_registry.get_job_ids() == [failing.id]


def test_rq_retries_schedules_and_waits_for_results(url: str, tmp_path: Path) -> None:
    client = redis.Redis.from_url(url, socket_timeout=2 * PATIENCE_SECONDS)
    queue = Queue(connection=client)
    # The first attempt fails, because the next job hasn't created the folder yet.
    retried = queue.enqueue("os.listdir", "folder", retry=Retry(max=1, interval=1))
    queue.enqueue("os.mkdir", "folder")
    hopeless = queue.enqueue("math.sqrt", -1, retry=Retry(max=2))
    repeated = queue.enqueue("math.factorial", 3, repeat=Repeat(times=2))
    later = queue.enqueue_in(timedelta(seconds=1), "math.factorial", 4)
    assert later.latest_result(timeout=1) is None
    command = [sys.executable, "-m", "rq.cli", "worker", "--with-scheduler", "--url", url]
    with running(command, tmp_path, "worker.out") as worker:
        result = later.latest_result(timeout=PATIENCE_SECONDS)
        assert result and result.return_value == 24
        eventually(lambda: retried.is_finished and hopeless.is_failed and Result.count(repeated) == 3)
        # The worker receives this command through a subscription.
        send_shutdown_command(client, Worker.all(client)[0].name)
        assert worker.wait(PATIENCE_SECONDS) == 0
    assert "redis.exceptions" not in (tmp_path / "worker.out").read_text()
    assert retried.return_value() == [] and "FileNotFoundError" in (tmp_path / "worker.out").read_text()
    assert "ValueError" in str(hopeless.results()[0].exc_string)
    assert [result.return_value for result in repeated.results()] == [6, 6, 6]


def test_celery_worker_with_broker_and_results(url: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("REDIS_URL", url)
    shutil.copy(CLIENTS / "celery_tasks.py", tmp_path)
    worker = [sys.executable, "-m", "celery", "--app", "celery_tasks", "worker", "--concurrency", "1"]
    with running(worker, tmp_path, "worker.out"):
        assert output(tmp_path, sys.executable, "celery_tasks.py").split() == ["42", "14"]
    assert "Traceback" not in (tmp_path / "worker.out").read_text()


def test_bullmq_finishes_jobs_and_reports_their_events(url: str, node_programs: Path) -> None:
    assert json.loads(output(node_programs, "node", "bullmq.mjs", url)) == {
        "reported": [
            "canceled removed",
            "child returned 10",
            "deferred returned 4",
            "hopeless failed: no such address",
            "parent returned 22",
            "plain returned 2",
            "ranked returned 6",
            "retried returned 8",
        ],
        "counts": {"waiting": 0, "active": 0, "completed": 6, "failed": 1},
    }


@pytest.mark.skipif(not EXHAUSTIVE, reason="asynq is slow to compile; set EXHAUSTIVE=1 to test it")
def test_asynq_runs_tasks_and_its_inspector_counts_them(url: str) -> None:
    # Without optimizations, the program's dependencies compile faster. tests/project uses the same flags.
    assert output(CLIENTS, "go", "run", "-gcflags=all=-N -l -dwarf=false", "./asynq", url).splitlines() == [
        "pending=2 scheduled=1 completed=0 archived=0 measured=true",
        "pending=0 scheduled=0 completed=2 archived=1 measured=true",
        "hopeless",
    ]


def test_redisson_lock_excludes_clients_of_all_nodes(cluster: Served, redisson_program: Path) -> None:
    with closing(cluster.node(1)) as wire:
        assert wire("flushall") == "+OK"
    nodes = [f"redis://{cluster.host}:{PORT + node}" for node in range(3)]
    assert output(redisson_program, *JAVA.split(), "RedissonLock", *nodes) == "30\n"
