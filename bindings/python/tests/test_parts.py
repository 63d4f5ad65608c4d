"""Parts of one's own: the engine's algorithms, written here, leave the same trace; what a part does wrong is told."""

import contextlib
import math
import signal
import threading
import time
from collections.abc import Callable, Sequence
from typing import Any

import kvorum
import pytest
from kvorum import VersionVector, hash64
from kvorum.parts import Dot, Env, Hint, Member, Reply, Run, Stamp, Versions


class Ring:
    """A hash ring with 16 tokens a node; a zone is used again only when no other is left."""

    def __init__(self, seed: int) -> None:
        self.seed = seed

    def owners(self, key: bytes, copies: int, members: list[Member]) -> list[str]:
        tokens = sorted(
            (hash64(f"{member.node}/{number}", self.seed), member)
            for member in members
            for number in range(16 * member.weight)
        )
        start = hash64(key)
        order = [member for token, member in tokens if token >= start] + [member for _, member in tokens]
        order = list(dict.fromkeys(order))
        zones: dict[str, str] = {}
        for member in order:
            zones.setdefault(member.zone, member.node)
        first = list(zones.values())
        return [*first, *(member.node for member in order if member.node not in first)][:copies]


class Newest:
    """The reply that has seen all that the others have; where there is none, they are merged."""

    def resolve(self, replies: list[Reply]) -> tuple[str, list[str]] | None:
        for reply in replies:
            if all(reply.seen.compare(other.seen) in ("equal", "after") for other in replies):
                return reply.node, [other.node for other in replies if other.seen != reply.seen]
        return None


class Phi:
    """The mean interval between heartbeats against the silence now, as Cassandra has it."""

    def __init__(self, now: int) -> None:
        self.last = now
        self.intervals: list[int] = []

    def mean(self) -> float:
        known = self.intervals
        return max(sum(known) * 1_000.0 / len(known), 1e9) if known else 1e9

    def heartbeat(self, now: int) -> None:
        if now < self.convict_at():
            self.intervals = [*self.intervals, max(now - self.last, 0) // 1_000][-1_000:]
        self.restart(now)

    def restart(self, now: int) -> None:
        self.last = max(self.last, now)

    def phi(self, now: int) -> float:
        return (now - self.last) / (self.mean() * math.log(10))

    def convict_at(self) -> int:
        return self.last + int(8.0 * (self.mean() * math.log(10)))


class Union:
    """Carts as comma-separated items."""

    def merge(self, values: list[bytes]) -> bytes:
        items = {item.strip() for value in values for item in value.split(b",")}
        return b",".join(sorted(items - {b""}))


class Dotted:
    """Dotted version vectors: a version stands until somebody who has seen it writes."""

    def update(self, versions: Versions, dot: Dot, context: VersionVector) -> Versions:
        live = [old for old in versions.live if not context.covers(old)]
        return Versions(versions.seen.join(context).see(dot), [*live, dot])

    def sync(self, mine: Versions, theirs: Versions) -> Versions:
        live = [dot for dot in mine.live if dot in theirs.live or not theirs.seen.covers(dot)]
        live += [dot for dot in theirs.live if dot not in mine.live and not mine.seen.covers(dot)]
        return Versions(mine.seen.join(theirs.seen), live)


class Hybrid:
    """The hybrid logical clock: never behind anything seen."""

    def __init__(self) -> None:
        self.last = (0, 0)

    def stamp(self, now_ms: int) -> tuple[int, int]:
        wall, logical = self.last
        self.last = (now_ms, 0) if now_ms > wall else (wall, logical + 1)
        return self.last

    def observe(self, seen: Stamp, now_ms: int) -> None:
        self.last = max(self.last, (seen.wall_ms, seen.logical))


class Window:
    """Hints are kept for a node until one has waited for longer than the window."""

    def __init__(self, window_ms: int) -> None:
        self.window_ms = window_ms

    def add(self, target: str, key: bytes, oldest_ms: int | None, now_ms: int) -> bool:
        return oldest_ms is None or now_ms - oldest_ms <= self.window_ms

    def replay(self, target: str, waiting: list[Hint], now_ms: int) -> list[int]:
        return [hint.number for hint in waiting if now_ms - hint.at_ms <= self.window_ms]

    def delivered(self, target: str, numbers: list[int]) -> None:
        pass


class PlaceByPlace:
    def differing(self, mine: list[int], theirs: list[int]) -> list[int]:
        return [place for place, word in enumerate(mine) if word != theirs[place]]


class FourAlike:
    """Four runs of level 0 become one of level 1, with what is there."""

    def pick(self, levels: list[list[Run]]) -> tuple[list[int], int] | None:
        if len(levels[0]) < 4:
            return None
        return [run.number for run in levels[0] + levels[1]], 1


class Bloom:
    """Six bits for each key, all over the filter."""

    def bits(self, key_hash: int, length: int) -> list[int]:
        return [((key_hash >> 32) + number * (key_hash & 0xFFFFFFFF)) % length for number in range(6)]

    def build(self, hashes: list[int], bits_per_key: float) -> bytes:
        built = bytearray(int(len(hashes) * bits_per_key) // 8 + 1)
        for key_hash in hashes:
            for bit in self.bits(key_hash, 8 * len(built)):
                built[bit // 8] |= 1 << bit % 8
        return bytes(built)

    def may_contain(self, built: bytes, key_hash: int) -> bool:
        return all(built[bit // 8] >> bit % 8 & 1 for bit in self.bits(key_hash, 8 * len(built)))


class Lru:
    def __init__(self, capacity: int) -> None:
        self.uses: dict[int, None] = {}

    def insert(self, entry: int, key_hash: int, size: int) -> None:
        self.uses[entry] = None

    def hit(self, entry: int) -> None:
        del self.uses[entry]
        self.uses[entry] = None

    def remove(self, entry: int) -> None:
        del self.uses[entry]

    def victim(self) -> int:
        return next(iter(self.uses))


def trace_of(parts: dict[str, Any], **settings: Any) -> str:
    """What happened in a cluster that is written, cut, killed and read."""
    with kvorum.Cluster(nodes=5, zones=3, seed=11, **settings, **parts) as cluster:
        value = "x" * 400
        for number in range(60):
            cluster.put(f"key{number % 20}", f"{number},{value}", write=1)
        cluster.partition(["n1", "n2"], ["n3", "n4", "n5"])
        for number in range(20):
            for side, via in [("left", "n1"), ("right", "n4")]:
                with contextlib.suppress(kvorum.Unavailable):
                    cluster.put(f"key{number}", f"{side}{number}", via=via, write=1, timeout=0.1)
        cluster.heal()
        cluster.kill("n3")
        cluster.run_for(40)
        cluster.put("key1", "later")
        cluster.restart("n3")
        cluster.run_for(10)
        for number in range(20):
            assert cluster.get(f"key{number}")
        cluster.check_converged()
        return cluster.trace.hash


@pytest.mark.parametrize(
    ("parts", "settings"),
    [
        ({"placement": Ring(11)}, {}),
        ({"resolver": Newest()}, {"digests": False, "conflict": "lww"}),
        ({"compaction": FourAlike()}, {"memtable": 8192}),
        ({"filter": Bloom()}, {"memtable": 8192}),
        ({"detector": Phi}, {"detector": "phi"}),
        ({"conflict": Union()}, {"conflict": "merge"}),
        ({"versions": Dotted()}, {}),
        ({"clock": Hybrid}, {"conflict": "lww"}),
        ({"hints": Window}, {"hintwindow": 20.0}),
        ({"difference": PlaceByPlace()}, {"hints": False}),
        ({"eviction": Lru}, {"memtable": 8192}),
    ],
    ids=lambda case: next(iter(case), None),
)
def test_the_engines_algorithm_leaves_the_same_trace_as_a_part(parts: dict[str, Any], settings: dict[str, Any]) -> None:
    asked: list[str] = []

    def counted(part: Any) -> Any:
        kind = part if isinstance(part, type) else type(part)

        class Counted(kind):  # type: ignore[misc, valid-type]
            def __getattribute__(self, name: str) -> Any:
                asked.append(name)
                return super().__getattribute__(name)

        if isinstance(part, type):
            return Counted
        copy = Counted.__new__(Counted)
        copy.__dict__.update(part.__dict__)
        return copy

    built_in = trace_of({}, **settings)
    others = {name: value for name, value in settings.items() if name not in parts}
    assert trace_of({name: counted(part) for name, part in parts.items()}, **others) == built_in
    assert asked


class Register:
    """Each owner keeps the newest value; a majority of them answers reads and writes (Attiya, Bar-Noy, Dolev 1995)."""

    def __init__(self, env: Env) -> None:
        self.env = env
        self.held: dict[str, Any] = env.load()
        self.asked: dict[int, dict[str, Any]] = {}
        self.number = env.random.getrandbits(40)

    def on_request(self, request: int, op: str, key: bytes, value: bytes | None) -> None:
        self.number += 1
        put = op != "get"
        self.asked[self.number] = {"request": request, "key": key, "put": put, "value": value, "told": {}, "back": None}
        for owner in self.env.owners(key):
            self.env.send(owner, ("read", self.number, key, None))

    def on_message(self, sender: str, message: Any) -> None:
        kind, number, key, version = message
        name = key.hex()
        if kind == "read":
            self.env.send(sender, ("held", number, key, self.held.get(name)))
        elif kind == "write":
            if name not in self.held or self.held[name][0] < version[0]:
                self.held[name] = version
                self.env.save(name, version)
            self.env.send(sender, ("kept", number, key, None))
        elif number in self.asked:
            self.on_answer(sender, number, kind, key, version)

    def on_answer(self, sender: str, number: int, kind: str, key: bytes, version: Any) -> None:
        asked = self.asked[number]
        if kind == ("held" if asked["back"] is None else "kept"):
            asked["told"][sender] = version
        if len(asked["told"]) < 2:
            return
        if asked["back"] is None:
            newest = max(
                (told for told in asked["told"].values() if told), default=((0, ""), None), key=lambda told: told[0]
            )
            if asked["put"]:
                newest = ((newest[0][0] + 1, self.env.name), asked["value"])
            asked.update(back=newest, told={})
            for owner in self.env.owners(key):
                self.env.send(owner, ("write", number, key, newest))
        else:
            del self.asked[number]
            value = asked["back"][1]
            self.env.reply(asked["request"], [value] if value is not None and not asked["put"] else [])

    def on_timer(self) -> None:
        pass


def history_of(seed: int) -> str:
    with kvorum.Cluster(nodes=5, seed=seed, node=Register) as cluster:
        for number in range(30):
            if number % 10 == 3:
                cluster.kill("n2")
            if number % 10 == 7:
                cluster.restart("n2")
            cluster.put(f"seat{number % 3}", f"{number}", via="n1")
            assert cluster.get(f"seat{number % 3}", via="n4").value == b"%d" % number
        cluster.check_linearizable()
        return cluster.trace.hash


def test_a_whole_node_keeps_registers_through_kills_and_runs_the_same_for_one_seed() -> None:
    assert history_of(5) == history_of(5)
    assert history_of(5) != history_of(6)


class Forgetful(Register):
    """Answers from its memory alone."""

    def on_message(self, sender: str, message: Any) -> None:
        if message[0] == "write" and self.env.name != "n3":
            self.env.send(sender, ("kept", *message[1:3], None))
        else:
            super().on_message(sender, message)


def test_the_checkers_judge_a_whole_node() -> None:
    with kvorum.Cluster(nodes=3, seed=5, node=Forgetful) as cluster:
        cluster.put("seat", "ann")
        for _ in range(10):
            cluster.get("seat")
        with pytest.raises(kvorum.CheckFailed):
            cluster.check_linearizable()


class Fails:
    """Gives what it is told to, or raises it."""

    def __init__(self, answer: Any) -> None:
        self.answer = answer

    def owners(self, key: bytes, copies: int, members: list[Member]) -> Any:
        if isinstance(self.answer, BaseException):
            raise self.answer
        return self.answer


def test_an_exception_ends_the_request_keeps_its_traceback_and_the_cluster_goes_on() -> None:
    part = Fails(KeyError("n7"))
    with kvorum.Cluster(placement=part) as cluster:
        with pytest.raises(
            kvorum.PartFailed, match=r"placement\.owners\(\"cart\", 3, .*raised KeyError: 'n7'"
        ) as caught:
            cluster.put("cart", "milk")
        assert caught.value.__cause__ is part.answer
        frames = []
        trace = part.answer.__traceback__ if part.answer else None
        while trace is not None:
            frames.append(trace.tb_frame.f_code.co_name)
            trace = trace.tb_next
        assert frames == ["owners"]
        part.answer = ["n1", "n2", "n3"]
        cluster.put("cart", "milk")
        assert cluster.get("cart").value == b"milk"


class RejectsOneKey:
    """Places every key on the last members, but raises for the key "bad" while there are at least ``members_min``."""

    def __init__(self, members_min: int) -> None:
        self.members_min = members_min

    def owners(self, key: bytes, copies: int, members: list[Member]) -> list[str]:
        if key == b"bad" and len(members) >= self.members_min:
            raise ValueError("no place for it")
        return [member.node for member in members][-copies:]


def test_a_placement_that_raises_for_one_key_fails_only_the_requests_for_that_key() -> None:
    with kvorum.Cluster(nodes=5, seed=7, placement=RejectsOneKey(1)) as cluster:
        for _ in range(2):
            in_flight = cluster.start.put("good", "1")
            with pytest.raises(kvorum.PartFailed, match="no place for it"):
                cluster.start.put("bad", "1")
            in_flight.result()
            with pytest.raises(kvorum.PartFailed, match="no place for it"):
                cluster.owners("bad")
            cluster.run_for(5)
            assert cluster.get("good").values
        assert not any(cluster.peek(f"n{number}", "bad") for number in range(1, 6))


def test_background_work_reports_a_placement_failure_for_a_stored_key_once() -> None:
    with kvorum.Cluster(nodes=5, seed=7, placement=RejectsOneKey(6)) as cluster:
        cluster.put("bad", "1")
        failures = 0
        cluster.script("start move: join n6")
        for _ in range(30):
            try:
                cluster.run_for(1)
            except kvorum.PartFailed:
                failures += 1
        assert failures == 1
        cluster.put("good", "1")
        with pytest.raises(kvorum.PartFailed, match="no place for it"):
            cluster.get("bad")


@pytest.mark.parametrize(
    "answer", [None, 7, "n1", ["n1"], ["n1", "n1", "n2"], ["n1", "n2", "n9"], [1, 2, 3], {"n1", "n2", "n3"}]
)
def test_an_answer_that_makes_no_sense_is_told_with_what_was_wanted(answer: object) -> None:
    with (
        kvorum.Cluster(placement=Fails(answer)) as cluster,
        pytest.raises(kvorum.PartFailed, match="this must be a list of 3 distinct members"),
    ):
        cluster.put("cart", "milk")


def test_what_is_no_part_is_refused_with_what_it_lacks() -> None:
    with pytest.raises(kvorum.InvalidArgument, match=r"placement: .*the method preference_list\(\)"):
        kvorum.Cluster(placement=object())  # type: ignore[arg-type]
    with pytest.raises(kvorum.InvalidArgument, match="pass the class: clock=Hybrid"):
        kvorum.Cluster(clock=Hybrid())  # type: ignore[arg-type]
    with pytest.raises(TypeError, match="no setting 'plaicement'"):
        kvorum.Cluster(plaicement=Ring(1))  # type: ignore[call-arg]


def test_a_part_cannot_call_its_cluster() -> None:
    clusters: list[kvorum.Cluster] = []

    class Asks:
        def owners(self, key: bytes, copies: int, members: list[Member]) -> Sequence[str]:
            return clusters[0].owners(key)

    with kvorum.Cluster(placement=Asks()) as cluster:
        clusters.append(cluster)
        with pytest.raises(kvorum.PartFailed, match="cannot call a cluster"):
            cluster.put("cart", "milk")


def interrupted(work: Callable[[], object]) -> float:
    """Seconds from Ctrl-C to the end of ``work``."""
    begun: list[float] = []

    def press() -> None:
        begun.append(time.monotonic())
        signal.raise_signal(signal.SIGINT)

    timer = threading.Timer(0.3, press)
    timer.start()
    with pytest.raises(KeyboardInterrupt):
        work()
    return time.monotonic() - begun[0]


def test_ctrl_c_ends_a_run_and_a_part_at_once_and_the_cluster_goes_on() -> None:
    with kvorum.Cluster() as cluster:
        assert interrupted(lambda: cluster.run_for(864_000)) < 0.5
        cluster.put("cart", "milk")

    part = Fails(["n1", "n2", "n3"])

    class Hangs:
        def owners(self, key: bytes, copies: int, members: list[Member]) -> Any:
            while isinstance(part.answer, str):
                pass
            return part.answer

    with kvorum.Cluster(placement=Hangs()) as cluster:
        part.answer = "hang"
        assert interrupted(lambda: cluster.put("cart", "milk")) < 0.5
        part.answer = ["n1", "n2", "n3"]
        cluster.put("cart", "milk")
        assert isinstance(cluster.config["placement"], Hangs)


def test_a_script_says_that_it_lacks_the_parts() -> None:
    for placement, told in (("ring", False), (Ring(0), True)):
        settings: dict[str, Any] = {"placement": placement}
        with kvorum.Cluster(nodes=3, **settings) as cluster:
            cluster.put("cart", "milk")
            assert ("This run used custom components" in cluster.to_script()) is told
            assert kvorum.run_script(cluster.to_script()).passed
