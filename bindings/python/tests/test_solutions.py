"""A cluster recognizes the solution to an exercise in each form that a user may pass, and reports its failures."""

from collections.abc import Callable
from types import ModuleType, SimpleNamespace
from typing import Any, ClassVar

import kvorum
import pytest


class Ring:
    """Stores every key on the first nodes, in the order of their names."""

    def __init__(self) -> None:
        self.nodes: list[str] = []

    def add(self, node: str) -> None:
        self.nodes.append(node)

    def remove(self, node: str) -> None:
        self.nodes.remove(node)

    def preference_list(self, key: bytes, n: int, _zone_of: Callable[[str], str]) -> list[str]:
        if key == b"raises":
            raise KeyError("my own bug")
        return [] if key == b"empty" else sorted(self.nodes)[:n]


def module_with(**names: Any) -> ModuleType:
    module = ModuleType("solution")
    vars(module).update(names)
    return module


@pytest.mark.parametrize("given", [Ring, Ring(), module_with(Ring=Ring)], ids=["class", "object", "module"])
def test_a_ring_can_be_a_class_an_object_or_a_module(given: Any) -> None:
    with kvorum.Cluster(placement=given) as cluster:
        assert cluster.owners("cart") == ["n1", "n2", "n3"]
        cluster.leave("n2")
        cluster.run_until_moved()
        assert cluster.owners("cart") == ["n1", "n3", "n4"]


def test_an_object_with_both_interfaces_keeps_its_meaning_as_a_custom_part() -> None:
    class Both(Ring):
        def owners(self, *_arguments: object) -> list[str]:
            return ["n5", "n4", "n3"]

    with kvorum.Cluster(placement=Both()) as cluster:
        assert cluster.owners("cart") == ["n5", "n4", "n3"]
    with kvorum.Cluster(placement=Both) as cluster:
        assert cluster.owners("cart") == ["n1", "n2", "n3"]


def test_a_failure_names_the_method_and_the_cluster_goes_on() -> None:
    with kvorum.Cluster(placement=Ring) as cluster:
        with pytest.raises(kvorum.PartFailed, match=r'preference_list\(b"raises", 3, .* raised KeyError') as failed:
            cluster.put("raises", "milk")
        assert isinstance(failed.value.__cause__, KeyError)
        with pytest.raises(kvorum.PartFailed, match=r"returned \[\]\. .* exactly 3"):
            cluster.put("empty", "milk")
        cluster.put("cart", "milk")
        assert cluster.get("cart").values == [b"milk"]


def test_a_missing_function_is_named_before_the_cluster_starts() -> None:
    with pytest.raises(kvorum.InvalidArgument, match=r"versions: .*join\(\)"):
        kvorum.Cluster(versions=module_with(compare=max))


@pytest.mark.parametrize(
    ("setting", "given", "wanted"),
    [
        ("placement", module_with(), r"the class Ring, with the method preference_list\(\)"),
        ("filter", Ring, r"the class Bloom, with the method may_contain\(\)"),
        ("versions", lambda _a, _b: "equal", r"the module version_vector, with the function compare\(\)"),
        ("resolver", module_with(), r"the module resolve_read, with the function resolve_read\(\)"),
        ("hints", Ring, r"the class HintStore, with the method replay\(\)"),
        ("difference", Ring(), r"the class Merkle, with the method diff\(\)"),
        # Only code that has begun a custom component's interface is told about the rest of it.
        ("versions", module_with(update=max), r"an object with the method sync\(\)"),
    ],
)
def test_an_error_describes_the_exercises_interface(setting: str, given: Any, wanted: str) -> None:
    with pytest.raises(kvorum.InvalidArgument, match=wanted):
        kvorum.Cluster(**{setting: given})


class ExactFilter:
    added: ClassVar[set[bytes]] = set()

    def __init__(self, _keys: int, _bits_per_key: int) -> None:
        self.keys: set[bytes] = set()

    def add(self, key: bytes) -> None:
        self.keys.add(key)
        self.added.add(key)

    def may_contain(self, key: bytes) -> bool:
        return key in self.keys


@pytest.mark.parametrize("mode", ["leaderless", "raft"])
def test_a_filter_gets_only_the_clients_keys(mode: Any) -> None:
    keys = {b"a long key %d" % number for number in range(60)}
    ExactFilter.added.clear()
    with kvorum.Cluster(nodes=3, mode=mode, memtable=2048, filter=ExactFilter) as cluster:
        for key in sorted(keys):
            cluster.put(key, "milk" * 25)
        assert all(cluster.get(key) for key in sorted(keys))
    assert ExactFilter.added
    assert ExactFilter.added <= keys


@pytest.mark.parametrize(
    ("part", "setting"),
    [
        ({"versions": module_with(compare=max, join=max)}, {"conflict": "lww"}),
        ({"filter": ExactFilter}, {"bloom": False}),
        ({"difference": type("Merkle", (), {"diff": max})}, {"repair": 0}),
    ],
)
def test_a_part_that_is_never_called_warns(part: Any, setting: Any, caplog: pytest.LogCaptureFixture) -> None:
    kvorum.Cluster(**part).close()
    assert caplog.messages == []
    kvorum.Cluster(**part, **setting).close()
    (message,) = caplog.messages
    assert message.startswith(f"your code for {next(iter(part))} has no effect with {next(iter(setting))}=")


def test_a_custom_ring_cannot_be_shown_and_a_misspelled_setting_gets_a_suggestion() -> None:
    with kvorum.Cluster(placement=Ring) as cluster, pytest.raises(kvorum.InvalidArgument, match="a custom ring, and"):
        _ = cluster.ring
    with pytest.raises(TypeError, match="did you mean 'readrepair'"):
        kvorum.Cluster(read_repair=False)  # type: ignore[call-arg]


def test_the_arguments_of_an_object_are_not_ignored_silently() -> None:
    class Merkle:
        def __init__(self, *_arguments: object) -> None: ...

        def diff(self, _other: object) -> list[int]:
            return []

    given: Any = Merkle({}, 3)
    with pytest.warns(RuntimeWarning, match="pass difference=Merkle"):
        kvorum.Cluster(difference=given).close()


def test_vectors_stay_within_the_limits_of_the_task_in_a_large_and_busy_cluster() -> None:
    def check(*vectors: dict[str, int]) -> list[kvorum.VersionVector]:
        for vector in vectors:
            assert set(vector) <= {"n1", "n2", "n3", "n4"}
            assert all(1 <= count <= 1000 for count in vector.values())
        return [kvorum.VersionVector(vector) for vector in vectors]

    def compare(a: dict[str, int], b: dict[str, int]) -> str:
        first, second = check(a, b)
        return first.compare(second)

    def join(a: dict[str, int], b: dict[str, int]) -> dict[str, int]:
        check(a, b)
        return {server: max(a.get(server, 0), b.get(server, 0)) for server in a | b}

    def run(**parts: Any) -> tuple[list[bytes], bytes]:
        with kvorum.Cluster(nodes=7, replication=7, seed=3, **parts) as cluster:
            context = cluster.put("cart", "milk")
            for number in range(1_040):
                context = cluster.put("cart", f"{number}", context=context, via="n7")
            for node in cluster.nodes:
                cluster.put("cart", node, context=cluster.get("cart").context if node < "n6" else context, via=node)
            read = cluster.get("cart", read="all")
            return read.values, bytes(read.context)

    assert run(versions=SimpleNamespace(compare=compare, join=join)) == run()
