"""Tests that a timedelta works wherever a number of seconds does."""

import ast
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from typing import Any

import kvorum
import pytest

STUB = Path(__file__).resolve().parents[1] / "python" / "kvorum" / "_native.pyi"
Span = Callable[[float], float | timedelta]


def as_timedelta(seconds: float) -> timedelta:
    return timedelta(seconds=seconds)


def test_a_run_is_the_same_with_timedeltas_and_seconds() -> None:
    def run(span: Span) -> tuple[object, ...]:
        with kvorum.Cluster(timeout=span(0.7), delay_max=span(0.009), hedge=span(0.02), ttl=span(90_000.5)) as cluster:
            cluster.table("locks", "cas", ttl=span(50))
            cluster.put("cart", "milk", ttl=span(2.5), timeout=span(0.3))
            assert cluster.start.get("cart", timeout=span(0.4)).result().value == b"milk"
            with cluster.lease("job", "ann", span(10), table="locks") as lease:
                cluster.pause("n2", span(0.25))
            cluster.run_for(span(2.6))
            assert cluster.get("cart").value is None
            cluster.run_until_moved(span(5))
            picture = cluster.trace.svg(start=span(0.001), end=span(0.02))
            return cluster.config, cluster.trace.hash, cluster.now, lease.until, picture

    assert run(as_timedelta) == run(float)


def test_the_separate_components_take_timedeltas(tmp_path: Path) -> None:
    cache = kvorum.Cache(10_000)
    cache.put("cart", "milk", ttl=timedelta(days=1), now=timedelta(seconds=1))
    assert [cache.get("cart", now=timedelta(hours=hours)) for hours in (24, 25)] == [b"milk", None]
    assert kvorum.PhiDetector(mean_min=timedelta(seconds=2)).phi(timedelta(minutes=1)) == pytest.approx(
        kvorum.PhiDetector(mean_min=2).phi(60)
    )
    with kvorum.Store(tmp_path) as store:
        store.put("cart", "milk", ttl=timedelta(days=1))
        assert store.get("cart") == b"milk"


@pytest.mark.parametrize("span", [timedelta(microseconds=-1), timedelta.max])
def test_a_timedelta_out_of_range_is_rejected(span: timedelta) -> None:
    with kvorum.Cluster() as cluster, pytest.raises(kvorum.InvalidArgument, match="must be from 0 to"):
        cluster.run_for(span)


def test_a_fraction_is_not_a_duration() -> None:
    loss: Any = timedelta(0)
    with pytest.raises(TypeError, match="loss must be a number, not timedelta"):
        kvorum.Cluster(loss=loss)


def test_the_stub_allows_a_timedelta_for_every_duration() -> None:
    nodes = ast.walk(ast.parse(STUB.read_text(encoding="utf-8")))
    types = [
        (node.arg, ast.unparse(node.annotation)) for node in nodes if isinstance(node, ast.arg) and node.annotation
    ]
    only_float = {name for name, annotation in types if "float" in annotation and "timedelta" not in annotation}
    assert only_float == {"loss", "duplicate", "reorder", "bits_per_key", "threshold"}
