"""Starts a cluster of real server processes for a test. Any Redis client can connect to it."""

import json
import os
import re
import subprocess
import sys
import threading
import weakref
from collections import deque
from collections.abc import Iterable, Mapping
from contextlib import suppress
from datetime import timedelta
from pathlib import Path
from types import TracebackType
from typing import Self

from kvorum.errors import Closed, InvalidArgument, Io, KvorumError, Unavailable

__all__ = ["LiveCluster"]

# `-P` keeps a `kvorum` module in the working directory from replacing this package.
_COMMAND = (sys.executable, "-P", "-m", "kvorum")
# The exit code with which the command rejects its arguments.
_USAGE_EXIT_CODE = 2
# The time limit for starting a cluster, stopping it, or applying a fault.
_WAIT_SECONDS_MAX = 120
# The number of lines that `logs()` returns for the supervisor, and for each node.
_LOG_LINES_MAX = 40
# The options of `kvorum serve` that are useful as keyword arguments.
_KEYWORDS = ("nodes", "mode", "table", "shards", "sync", "restart_after", "data", "password_file", "port", "bind")
# One of those options in an error message, with its placeholder, a mode or a table type.
_FLAG = re.compile(
    rf"--({'|'.join(_KEYWORDS).replace('_', '-')})\b(?: <\w+>| FILE| (raft|leaderless|cas|lww|siblings)\b)?"
)

_clusters: "weakref.WeakSet[LiveCluster]" = weakref.WeakSet()


class LiveCluster:
    """A cluster of real processes that speak the Redis protocol, on free loopback ports and in a temporary folder.

        with kvorum.LiveCluster(nodes=3) as cluster:
            client = redis.Redis.from_url(cluster.url("n1"))
            client.set("cart", "milk")
            cluster.kill("n2")

    The constructor returns when every node is serving. The cluster stops and its folder is deleted when you close it
    or when this process ends, even if it crashes or is killed. In a forked child, the cluster is closed.

    Keyword arguments are the options of ``kvorum serve``, so ``table="lww"`` means ``--table lww``, and
    ``restart_after=0.1`` or a timedelta means ``--restart-after 100ms``. ``settings`` holds its ``NAME=VALUE``
    arguments, such as ``"write=1 hints=off"`` or ``{"write": 1, "hints": False}``. Invalid ones raise
    InvalidArgument, and other failures raise Io.

    A ``data`` folder that was served with a password needs one again, unless you pass ``remove_password=True``.
    """

    def __init__(
        self,
        nodes: int = 3,
        *,
        settings: str | Mapping[str, str | float | timedelta] = "",
        **options: str | float | timedelta | Path | None,
    ) -> None:
        """Starts the cluster and waits until it is ready."""
        arguments = ["serve", "--stop-on-eof", "--json", "--faults"]
        if options.get("data") is None:
            arguments.append("--temporary")
        for name, value in {"nodes": nodes, "port": 0, **options}.items():
            arguments += _option(name, value)
        # The supervisor stops when its input closes, which the system does for us if this process dies. In its own
        # session, it also survives a signal to our process group for long enough to clean up.
        self._process = subprocess.Popen(
            [*_COMMAND, *arguments, "--", *_settings(settings)],
            bufsize=0,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            start_new_session=True,
            env={**os.environ, "NO_COLOR": "1"},
        )
        self._password_option = _option("password_file", options.get("password_file"))
        self._closed = False
        self._addresses: dict[str, str] = {}
        self._folder = Path()
        self._output: deque[str] = deque(maxlen=_LOG_LINES_MAX)
        self._ready_or_exited = threading.Event()
        self._reader = threading.Thread(target=self._read_output, name="kvorum-live", daemon=True)
        _clusters.add(self)
        try:
            self._reader.start()
            if not self._ready_or_exited.wait(_WAIT_SECONDS_MAX):
                raise Io(f"the cluster did not start within {_WAIT_SECONDS_MAX} seconds\n{self.logs()}")
            if not self._addresses:
                raise _failure(self._process.wait(_WAIT_SECONDS_MAX), "\n".join(self._output))
        except BaseException:
            self.close()
            raise

    def _read_output(self) -> None:
        assert self._process.stdout is not None
        try:
            with self._process.stdout as output:
                for line in output:
                    if line.startswith(b"{") and not self._addresses:
                        ready = json.loads(line)
                        self._folder = Path(ready["folder"])
                        self._addresses = dict(zip(ready["nodes"], ready["addresses"], strict=True))
                        self._ready_or_exited.set()
                    else:
                        self._output.append(line.decode(errors="replace").rstrip())
        finally:
            self._ready_or_exited.set()

    @property
    def nodes(self) -> list[str]:
        """The names of the nodes: "n1", "n2" and so on. The list follows ``kvorum node add`` and ``remove``."""
        return list(self._current_addresses())

    def _current_addresses(self) -> dict[str, str]:
        """Reads a Raft cluster's members from its folder. Once the cluster is closed, the last known ones remain."""
        if self._addresses and not self._closed:
            with suppress(FileNotFoundError):
                lines = (self._folder / "cluster").read_text(encoding="utf-8").splitlines()
                plan = dict(line.split("=", 1) for line in lines)
                if "members" in plan:
                    host = next(iter(self._addresses.values())).rpartition(":")[0]
                    numbers = sorted(int(name[1:]) for name in f"{plan['members']} {plan.get('leaving', '')}".split())
                    self._addresses = {f"n{number}": f"{host}:{int(plan['port']) + number - 1}" for number in numbers}
        return self._addresses

    def leader(self, key: bytes | str = "") -> str:
        """Returns the leader of the shard that holds ``key``. With one shard, the default, you can omit the key.

        Waits up to 10 seconds for a leader that a majority follows, and then raises Unavailable. Raises
        InvalidArgument if the cluster isn't in Raft mode.
        """
        if not isinstance(key, bytes | str):
            raise TypeError(f"key must be bytes or str, not {type(key).__name__}")
        escaped = "".join(f"\\x{byte:02x}" for byte in (key.encode() if isinstance(key, str) else key))
        return self._run_fault(f"which leader({escaped})")

    @property
    def folder(self) -> Path:
        """The data folder, which contains each node's store and log. Pass it to ``kvorum top --data``."""
        return self._folder

    @property
    def closed(self) -> bool:
        """Whether the cluster has been closed."""
        return self._closed

    def address(self, node: str = "n1") -> tuple[str, int]:
        """Returns a node's host and port, which stay the same when it restarts."""
        host, _, port = self._current_addresses()[self._known(node)].rpartition(":")
        return host.strip("[]"), int(port)

    def url(self, node: str = "n1") -> str:
        """Returns a node's address as a URL, such as ``redis://127.0.0.1:20000``."""
        return f"redis://{self._current_addresses()[self._known(node)]}"

    def kill(self, node: str) -> None:
        """Kills a node's process with SIGKILL, and keeps it down until restart()."""
        self.fault(f"kill {self._known(node)}")

    def restart(self, node: str) -> None:
        """Starts a killed node with the data on its disk, and waits until it is serving."""
        self.fault(f"restart {self._known(node)}")

    def isolate(self, node: str) -> None:
        """Drops all messages between a node and the other nodes. Clients can still connect to it."""
        self.fault(f"isolate {self._known(node)}")

    def partition(self, *groups: Iterable[str]) -> None:
        """Drops all messages between the groups, as in ``partition(["n1"], ["n2", "n3"])``."""
        if len(groups) < 2 or any(isinstance(group, str) for group in groups):
            raise InvalidArgument("partition() takes two or more lists of nodes, like ['n1'], ['n2', 'n3']")
        self.fault("partition " + " | ".join(" ".join(map(self._known, group)) for group in groups))

    def slow(self, node: str, delay: float | timedelta) -> None:
        """Delays a node's messages to the other nodes by ``delay``, which is a timedelta or a number of seconds."""
        self.fault(f"slow {self._known(node)} {_duration('delay', delay)}")

    def heal(self) -> None:
        """Removes all network faults and delays. Killed nodes stay down."""
        self.fault("heal")

    def fault(self, line: str) -> None:
        """Applies a fault of ``kvorum fault``, such as "kill leader(cart)", and waits until it takes effect."""
        self._run_fault(line.strip())

    def _run_fault(self, line: str) -> str:
        """Runs ``kvorum fault`` and returns its output."""
        if self._closed:
            raise Closed("the live cluster is closed")
        command = [*_COMMAND, "fault", f"--data={self._folder}", *self._password_option, "--", *line.split(maxsplit=1)]
        try:
            done = subprocess.run(
                command,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                check=False,
                timeout=_WAIT_SECONDS_MAX,
                env={**os.environ, "NO_COLOR": "1"},
            )
        except subprocess.TimeoutExpired:
            raise Io(f"'{line}' did not take effect within {_WAIT_SECONDS_MAX} seconds") from None
        if done.returncode != 0:
            raise _failure(done.returncode, done.stderr.decode(errors="replace"))
        return done.stdout.decode().strip()

    def logs(self) -> str:
        """Returns the last lines of the supervisor's output and of each node's log."""
        lines = [f"supervisor: {line}" for line in self._output.copy()]
        for node in self.nodes:
            try:
                log = (self._folder / f"{node}.log").read_text(encoding="utf-8", errors="replace")
            except FileNotFoundError:
                continue
            lines += [f"{node}: {line}" for line in log.splitlines()[-_LOG_LINES_MAX:]]
        return "\n".join(lines)

    def close(self) -> None:
        """Stops all nodes, deletes the temporary folder, and waits until that is done. Does nothing a second time."""
        if self._closed:
            return
        self._release()
        try:
            self._process.wait(_WAIT_SECONDS_MAX)
        except subprocess.TimeoutExpired:
            # The nodes exit with their supervisor, and the next temporary cluster deletes the folder.
            self._process.kill()
            self._process.wait()
        if self._reader.is_alive():
            self._reader.join(_WAIT_SECONDS_MAX)

    def _release(self) -> None:
        """Closes this process's end of the supervisor's input."""
        assert self._process.stdin is not None
        self._closed = True
        self._process.stdin.close()

    def _known(self, node: str) -> str:
        if node not in self.nodes:
            raise InvalidArgument(f"there is no node {node!r}: the nodes are {', '.join(self._addresses)}")
        return node

    def __enter__(self) -> Self:
        """Returns the running cluster."""
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        """Closes the cluster."""
        self.close()

    def __repr__(self) -> str:
        """Shows the addresses."""
        return f"<kvorum.LiveCluster {'closed' if self._closed else ' '.join(self._addresses.values())}>"


def _option(name: str, value: str | float | timedelta | Path | None) -> list[str]:
    """Converts a keyword argument to command-line arguments."""
    flag = "--" + name.replace("_", "-")
    if value is None or isinstance(value, bool):
        return [flag] if value else []
    if isinstance(value, float | timedelta) or (name == "restart_after" and isinstance(value, int)):
        value = _duration(name, value)
    return [f"{flag}={value}"]


def _settings(settings: str | Mapping[str, str | float | timedelta]) -> list[str]:
    """Converts the ``settings`` argument to ``NAME=VALUE`` arguments."""
    if isinstance(settings, str):
        return settings.split()
    if not isinstance(settings, Mapping):
        raise TypeError(f"settings must be a string like 'write=1' or a dict, not {type(settings).__name__}")

    def text(name: str, value: str | float | timedelta) -> str:
        if isinstance(value, bool):
            return "on" if value else "off"
        return _duration(name, value) if isinstance(value, float | timedelta) else str(value)

    return [f"{name}={text(name, value)}" for name, value in settings.items()]


def _duration(name: str, span: float | timedelta) -> str:
    """Formats a duration as the command expects it."""
    seconds = span.total_seconds() if isinstance(span, timedelta) else span
    if not isinstance(seconds, int | float):
        raise TypeError(f"{name} must be a number of seconds or a timedelta, not {type(span).__name__}")
    if not 0 <= seconds < float("inf"):
        raise InvalidArgument(f"{name} must be 0 seconds or more, and finite, not {span}")
    return f"{round(seconds * 1_000_000)}us"


def _failure(exit_code: int, output: str) -> KvorumError:
    """Converts the command's error to an exception that names keyword arguments instead of options."""
    message = output.strip().removeprefix("error: ") or f"the kvorum command ended with exit code {exit_code}"
    if unknown := re.match(r"unexpected argument '--([\w-]+)", message):
        name = unknown[1].replace("-", "_")
        advice = f"it takes {'=, '.join(_KEYWORDS)}= and settings=, as in settings='write=1'"
        if name == "conflict":
            advice = "use table= with 'cas', 'lww' or 'siblings'"
        return InvalidArgument(f"LiveCluster has no argument {name}=; {advice}")
    message = re.split(r"\s+(?:Usage:|For more information)", message)[0].replace("[NAME=VALUE]...", "settings=")
    message = message.replace("--remove-password", "remove_password=True")
    message = _FLAG.sub(lambda flag: f"{flag[1].replace('-', '_')}={repr(flag[2]) if flag[2] else ''}", message)
    if message.startswith("no leader"):
        return Unavailable(message)
    return InvalidArgument(message) if exit_code == _USAGE_EXIT_CODE else Io(message)


def _release_after_fork() -> None:
    """A child that kept the supervisor's input open would keep the cluster running after the parent has ended."""
    for cluster in _clusters:
        cluster._release()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_release_after_fork)
