#!/usr/bin/env python3
"""Trains the interviewer's topic classifier, and writes its weights. README.md describes the method."""

from __future__ import annotations

import json
import os
import subprocess
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeAlias, TypedDict

import numpy as np
from corpus import CRATE, Example, read_examples, topic_ids, vary
from numpy.typing import NDArray
from scipy import optimize, sparse

Array: TypeAlias = NDArray[Any]

WEIGHTS = CRATE / "src/facts/weights.bin"
# This unit must match src/facts/weights.rs.
UNITS_PER_DOUBLING = 22
# The standard deviations of the priors on the weights.
FEATURE_PRIOR, SIGNAL_PRIOR = 0.9, 0.3
# Smaller weights for features are left out of the file.
WEIGHT_UNITS_MIN = 2
ITERATIONS_MAX = 80
# A shared example occurs in several scenarios, so each occurrence counts less.
SHARED_IMPORTANCE = 0.5
# A word's rarity is its inverse document frequency in this unit, as if this many more texts had the word.
RARITY_UNITS, RARITY_SMOOTHING = 8, 3
# If several replies are acceptable, a power above 1 rewards committing to one of them.
COMMITMENT_POWER = 3


class Extracted(TypedDict):
    words: list[str]
    features: list[str]
    signals: dict[str, list[int]]


@dataclass
class Model:
    topics: list[str]
    features: list[str]
    by_feature: Array
    by_signal: Array


def extract(texts: list[tuple[str, str]]) -> list[Extracted]:
    """Has the interviewer's own code turn each scenario and text into features."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "features.json")
        file.write_text(json.dumps(texts), encoding="utf-8")
        command = ["cargo", "test", "--release", "--lib", "export_features", "--", "--ignored"]
        subprocess.run(command, cwd=CRATE, env={**os.environ, "FEATURES": str(file)}, check=True)
        rows: list[Extracted] = json.loads(file.read_text(encoding="utf-8"))
    return rows


def fit(examples: list[Example], rows: list[Extracted]) -> Model:
    """Fits a softmax regression that maximizes the probability of giving any acceptable reply."""
    topics = sorted({label for example in examples for label in example.labels})
    features = sorted({name for row in rows for name in row["features"]})
    index = {name: at for at, name in enumerate(features)}
    cells = np.array([(at, index[name]) for at, row in enumerate(rows) for name in row["features"]])
    wording = sparse.csr_array((np.ones(len(cells), np.float32), tuple(cells.T)))
    evidence = [
        (at, topics.index(topic), *values)
        for at, row in enumerate(rows)
        for topic, values in row["signals"].items()
        if topic in topics
    ]
    signal_cells, signals = tuple(np.array(evidence)[:, :2].T), np.array(evidence, np.float32)[:, 2:]
    is_right = np.array([[topic in it.labels for topic in topics] for it in examples])
    is_offered = np.array([[topic in topic_ids(it.scenario) for topic in topics] for it in examples])
    importance = np.array([SHARED_IMPORTANCE if it.is_shared else 1 for it in examples], np.float32)
    # A feature has weights only for the topics that it occurs with, which keeps the file small.
    pairs = np.nonzero(wording.T @ is_right.astype(np.float32))
    sizes = [len(pairs[0]), signals.shape[1]]
    priors = np.repeat([FEATURE_PRIOR, SIGNAL_PRIOR], sizes)
    by_feature = np.zeros((len(features), len(topics)), np.float32)

    def unpack(point: Array) -> Model:
        by_feature[pairs], by_signal = np.split((point * priors).astype(np.float32), sizes[:1])
        return Model(topics, features, by_feature, by_signal)

    def loss(point: Array) -> tuple[float, Array]:
        model = unpack(point)
        scores = wording @ model.by_feature
        scores[signal_cells] += signals @ model.by_signal
        odds = np.exp(np.maximum(scores - scores.max(1, keepdims=True), -50)) * is_offered
        best_right = (odds * is_right).max(1, keepdims=True)
        shares = np.maximum(odds * is_right / best_right, 1e-6) ** COMMITMENT_POWER
        right, total = shares.sum(1, keepdims=True), odds.sum(1, keepdims=True)
        errors = (odds / total - shares / right) * importance[:, None]
        slopes = [(wording.T @ errors)[pairs], errors[signal_cells] @ signals]
        value = importance @ (np.log(total / best_right) - np.log(right) / COMMITMENT_POWER).ravel() + point @ point / 2
        return float(value), np.concatenate(slopes) * priors + point

    options = {"maxiter": ITERATIONS_MAX}
    return unpack(optimize.minimize(loss, np.zeros(len(priors)), jac=True, method="L-BFGS-B", options=options).x)


def quantize(weights: Array) -> Array:
    units: Array = np.clip(np.rint(weights * UNITS_PER_DOUBLING / np.log(2)), -127, 127).astype(np.int8)
    return units


def hash_key(key: str) -> int:
    value = 0x811C9DC5
    for byte in key.encode():
        value = (value ^ byte) * 0x01000193 % 2**32
    return value


def model_records(model: Model) -> dict[str, bytes]:
    records = {}
    for name, weights in zip(model.features, quantize(model.by_feature), strict=True):
        if columns := np.flatnonzero(abs(weights) >= WEIGHT_UNITS_MIN).tolist():
            records[f"feature {name}"] = b"".join(bytes([it]) + weights[it].tobytes() for it in columns)
    records |= {f"topic {topic}": bytes([column]) for column, topic in enumerate(model.topics)}
    records["signals"] = quantize(model.by_signal).tobytes()
    return records


def example_records(examples: list[Example], rows: list[Extracted], topics: list[str]) -> dict[str, bytes]:
    """Indexes the examples by word. `rows` continues with their variations, whose filler must count as common."""
    counts = Counter(word for row in rows for word in row["words"])
    rarity = {word: round(RARITY_UNITS * np.log(len(rows) / (n + RARITY_SMOOTHING))) for word, n in counts.items()}
    numbers = {name: number for number, name in enumerate(sorted({it.scenario for it in examples}), 1)}
    records = {f"word {word}": bytes([value]) for word, value in rarity.items()}
    records |= {f"scenario {name}": bytes([number]) for name, number in numbers.items()} | {"examples": b""}
    distinct = {
        (tuple(sorted(it.labels)), 0 if it.is_shared else numbers[it.scenario], tuple(row["words"]))
        for it, row in zip(examples, rows)
        if len(it.labels) <= 3
    }
    for index, (labels, scenario, words) in enumerate(sorted(distinct)):
        length = int(np.clip(np.ceil(np.linalg.norm([rarity[it] for it in words])), 1, 255))
        records["examples"] += bytes([length, scenario, *map(topics.index, (labels * 3)[:3])])
        for word in words:
            records[f"word {word}"] += index.to_bytes(2, "little")
    return records


def encode(records: dict[str, bytes]) -> bytes:
    """Returns the file that src/facts/weights.rs describes. If two keys have the same hash, the later one wins."""
    hashed = sorted({hash_key(key): value for key, value in records.items()}.items())
    return b"".join(key.to_bytes(4, "little") + len(value).to_bytes(2, "little") + value for key, value in hashed)


def main() -> None:
    examples = read_examples()
    varied = examples + [vary(it) for it in examples]
    rows = extract([(it.scenario, it.text) for it in varied])
    model = fit(varied, rows)
    size = WEIGHTS.write_bytes(encode(model_records(model) | example_records(examples, rows, model.topics)))
    print(f"Wrote {size:,} bytes to {WEIGHTS}")


if __name__ == "__main__":
    main()
