"""Lists the HTTP routes of `kvorum learn` and `kvorum serve`, by starting them on loopback and sending requests.

A router can't list its routes. The sources and the released listings supply candidates, and the server confirms them.
"""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from http import HTTPStatus
from http.client import HTTPConnection
from pathlib import Path

TIMEOUT_SECONDS = 300
ADDRESS = re.compile(r"127\.0\.0\.1:(\d+)(?:/\?token=(\w+))?")
PATH = re.compile(r'"(/[\w/.-]*)(\{\w*\})?"')
CALL_TABLE = re.compile(r"const \w*(?:CALLS|PERFORMED): [^=]*=\s*&?\[(.*?)\];", re.DOTALL)
# The pages' copy of the table of calls. Before that table, each release listed its routes in the router's source.
PAGE_CALLS = "book/generated/calls.js"
CLUSTER = ["serve", "--port=0", "--json", "--stop-on-eof"]
# Each server's arguments, and the folder that defines its routes.
SERVERS = {
    "learn": (["learn", "--port=0", "--no-open"], "book/src/serve"),
    "serve-raft": ([*CLUSTER, "--mode=raft"], "engine/server/src"),
    "serve-leaderless": ([*CLUSTER, "--mode=leaderless"], "engine/server/src"),
}


def read_sources(*folders: Path) -> str:
    """Returns the Rust code in some folders, without the tests."""
    files = [it for top in folders for it in top.rglob("*.rs") if "tests" not in str(it.relative_to(top))]
    return "\n".join(it.read_text(encoding="utf-8").partition("#[cfg(test)]\nmod tests {")[0] for it in files)


def find_candidates(router: str, tables: str) -> set[str]:
    """Returns the public paths in a router's source. One such as `/api/{call}` is completed from the call tables."""
    calls = {call for table in CALL_TABLE.findall(tables) for call in re.findall(r'"([\w/-]+)"', table)}
    paths = {path + call for path, placeholder in PATH.findall(router) for call in (calls if placeholder else [""])}
    return {it for it in paths if "internal" not in it.split("/")}


@contextmanager
def run_server(command: list[str], folder: Path, environment: dict[str, str]) -> Iterator[re.Match[str]]:
    """Runs a server, and yields the first address that it prints."""
    pipe = subprocess.PIPE
    with subprocess.Popen(command, cwd=folder, env=environment, stdin=pipe, stdout=pipe, text=True) as server:
        watchdog = threading.Timer(TIMEOUT_SECONDS, server.kill)
        watchdog.start()
        try:
            address = next(filter(None, map(ADDRESS.search, server.stdout or ())), None)
            watchdog.cancel()
            if address is None:
                raise RuntimeError(f"`{' '.join(command)}` stopped before it printed its address")
            yield address
        finally:
            watchdog.cancel()
            server.terminate()
            with suppress(subprocess.TimeoutExpired):
                server.communicate(timeout=TIMEOUT_SECONDS)
            server.kill()


@contextmanager
def start_server(command: list[str]) -> Iterator[tuple[int, str | None]]:
    """Runs a server in a temporary folder, and yields the port and the token that it prints."""
    with tempfile.TemporaryDirectory() as folder:
        environment = os.environ | {"KVORUM_DB": str(Path(folder, "record.sqlite"))}
        environment.pop("KVORUM_PASSWORD", None)
        with run_server(command, Path(folder), environment) as address:
            yield int(address[1]), address[2]


def probe(port: int, token: str | None, methods: list[str], paths: set[str]) -> set[str]:
    """Returns the routes that a server has. The requests have no body, so handlers reject them and change nothing."""

    def exists(method: str, path: str) -> bool:
        with closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_SECONDS)) as connection:
            connection.request(method, path, headers={"Authorization": f"Bearer {token}"} if token else {})
            status = connection.getresponse().status
        return status <= HTTPStatus.BAD_REQUEST or status == HTTPStatus.UNSUPPORTED_MEDIA_TYPE

    if any(exists(method, "/api/no-such-route") for method in methods):
        raise RuntimeError("the server accepts an unknown route, so a missing route can't be detected")
    return {f"{method} {path}" for method in methods for path in paths if exists(method, path)}


def list_api(root: Path, kvorum: Path, released: set[str]) -> set[str]:
    """Lists the routes of a command that was built from the sources in `root`."""
    tables = read_sources(root / "book", root / "lessons/interviewer")
    page_calls = (root / PAGE_CALLS).read_text(encoding="utf-8") if (root / PAGE_CALLS).exists() else ""
    lines = set()
    for name, (arguments, folder) in SERVERS.items():
        paths = find_candidates(read_sources(root / folder) + (page_calls if name == "learn" else ""), tables)
        paths |= {line.split()[-1] for line in released if line.startswith(f"{name} ")}
        # A node shares its port with the Redis protocol, and treats only a GET request as HTTP.
        methods = ["GET", "POST", "PUT", "PATCH", "DELETE"] if name == "learn" else ["GET"]
        with start_server([str(kvorum), *arguments]) as (port, token):
            lines |= {f"{name} {route}" for route in probe(port, token, methods, paths)}
    return lines
