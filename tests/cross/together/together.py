"""Runs a script on all six solutions, and then again with a bug in each one. Together.java prints the same."""

import sys
from pathlib import Path
from types import SimpleNamespace

import kvorum

sys.path += [str(folder) for folder in Path("..").glob("[0-9]*")]

import resolve_read
import version_vector
from bloom import Bloom
from hint_store import HintStore
from merkle import Merkle
from ring import Ring


class RingThatIgnoresKeys(Ring):
    def preference_list(self, _key, n, zone_of):
        return super().preference_list(b"a", n, zone_of)


def resolve_without_repair(replies, r):
    return resolve_read.ReadPlan(resolve_read.resolve_read(replies, r).value, [])


Held = resolve_read.Held


class BloomThatRejectsAll(Bloom):
    def may_contain(self, _key):
        return False


class HintStoreThatForgets(HintStore):
    def replay(self, _target, _now):
        return []


class MerkleThatFindsNothing(Merkle):
    def diff(self, _other):
        return []


SOUND = {
    "placement": Ring,
    "resolver": resolve_read,
    "filter": Bloom,
    "versions": version_vector,
    "hints": HintStore,
    "difference": Merkle,
}
BROKEN = {
    "placement": RingThatIgnoresKeys,
    "resolver": resolve_without_repair,
    "filter": BloomThatRejectsAll,
    "versions": SimpleNamespace(compare=lambda _a, _b: "before", join=version_vector.join),
    "hints": HintStoreThatForgets,
    "difference": MerkleThatFindsNothing,
}

lines = Path(sys.argv[1]).read_text(encoding="utf-8").splitlines()
for name in ["none", *BROKEN]:
    parts = {part: BROKEN[part] if part == name else sound for part, sound in SOUND.items()}
    with kvorum.Cluster(nodes=5, seed=7, memtable=2048, repair=5, **parts) as cluster:
        failed = next((line for line in lines if not cluster.script(line)), None)
        print(f"{name}: {'failed at ' + failed if failed else 'passed'} {cluster.trace.hash}")
