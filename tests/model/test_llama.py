"""Holds interviews with llama.cpp's server and a small model. `tests/run model` runs this file.

The model is too small to judge well, so these tests check the protocol and the verification of its replies. Set GGUF to
the path of another model to test that one.
"""

from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import smollm

ROOT = Path(__file__).resolve().parents[2]
KVORUM = os.environ.get("KVORUM", "kvorum")
KEY = "test-key-for-llama-server"
START_SECONDS_MAX = 120
ANSWER = "Get returns the value and its version. Put takes a TTL, and a retry carries an idempotency key."
# These messages mean that the request failed, as opposed to the model's reply being too poor to use.
PROTOCOL_ERRORS = re.compile(r"model's server|didn't reply|chat completion|wasn't the JSON|isn't on the sheet")


@pytest.fixture(scope="module")
def url(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Starts the server on one thread, and returns its base URL."""
    model = Path(os.environ.get("GGUF", ROOT / "target/smollm2-135m-instruct-q8_0.gguf"))
    if "GGUF" not in os.environ and not model.exists():
        smollm.convert(model)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    log = tmp_path_factory.mktemp("llama") / "server.log"
    options = f"--host 127.0.0.1 --port {port} --api-key {KEY} --threads 1 --parallel 1 --ctx-size 8192"
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with (
        log.open("w") as output,
        subprocess.Popen(["llama-server", "--model", model, *options.split()], stdout=output, stderr=output) as server,
    ):
        try:
            deadline = time.monotonic() + START_SECONDS_MAX
            while True:
                try:
                    direct.open(f"http://127.0.0.1:{port}/health", timeout=5).close()
                    break
                except OSError:
                    assert server.poll() is None, log.read_text()
                    assert time.monotonic() < deadline, log.read_text()
                    time.sleep(0.2)
            yield f"http://127.0.0.1:{port}/v1"
        finally:
            server.kill()


def interview(url: str, folder: Path, options: str, typed: str = "", key: str = KEY) -> str:
    """Runs `kvorum interview` with the model, and returns its output as one line."""
    ran = subprocess.run(
        [KVORUM, "interview", "--allow-sending", "--model-timeout", "600", *options.split()],
        env=os.environ
        | {"KVORUM_DB": str(folder / "db"), "KVORUM_MODEL_URL": url, "KVORUM_MODEL": "small", "KVORUM_MODEL_KEY": key},
        input=typed,
        capture_output=True,
        text=True,
        check=False,
    )
    print(ran.stdout)
    assert ran.returncode == 0, ran.stderr
    assert key not in ran.stdout + ran.stderr
    assert not [path for path in folder.rglob("*") if path.is_file() and key.encode() in path.read_bytes()]
    return " ".join(ran.stdout.split())


def events(folder: Path, kind: str) -> list[dict[str, Any]]:
    """Returns the journal's events of one kind."""
    (journal,) = folder.rglob("*.jsonl")
    return [entry for entry in map(json.loads, journal.read_text().splitlines()) if entry["event"] == kind]


def test_an_answer_is_followed_up_and_scored_or_self_assessed(url: str, tmp_path: Path) -> None:
    output = interview(url, tmp_path, "--phase api", f"{ANSWER}\n\n/next\n1\n")
    assert not PROTOCOL_ERRORS.search(output)
    assert "Drill complete" in output
    assert events(tmp_path, "said")[0]["text"] == ANSWER
    if scored := events(tmp_path, "model-scored"):
        assert scored[0]["quote"] in ANSWER
        assert "assessed by small" in output
    else:
        assert "You can assess this yourself instead." in output
        assert "self-assessed" in output


def test_an_unclear_question_gets_facts_or_topics(url: str, tmp_path: Path) -> None:
    output = interview(url, tmp_path, "--phase requirements", "Would a sluggish lookup annoy anybody?\n\n/stop\n")
    assert not PROTOCOL_ERRORS.search(output)
    assert events(tmp_path, "model-said") or events(tmp_path, "offered")


def test_a_wrong_key_falls_back(url: str, tmp_path: Path) -> None:
    output = interview(url, tmp_path, "--phase api", f"{ANSWER}\n\n/next\n1\n", key="not-the-right-key")
    assert "Check the API key (HTTP 401)" in output
    assert "self-assessed" in output


def test_agreement_is_measured(url: str, tmp_path: Path) -> None:
    output = interview(url, tmp_path, "--measure-model")
    assert not PROTOCOL_ERRORS.search(output)
    assert re.search(r"Valid scores \d+ of 15", output)
