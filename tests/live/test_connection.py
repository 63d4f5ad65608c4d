"""What one connection may say, and where Kvorum is not Redis."""

import re
import struct
from collections.abc import Iterator

import pytest
from servers import Served, eventually, serve


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Served]:
    with serve(tmp_path_factory.mktemp("cluster"), "--table cas") as served:
        yield served


LAST_WORDS = {
    b"+PONG\r\n-ERR Protocol error: expected '$', got 'x'": b"ping\r\n*1\r\nx\r\n",
    b"at most 16777216 bytes": b"*1\r\n$999999999\r\n",
    b"at most 262144 words": b"*999999999\r\n",
    b"too big inline request": b"a" * 100_000,
    b"unbalanced quotes": b'echo "a\r\n',
    b"$4\r\na A\n\r\n+OK": b'echo "a \\x41\\n"\nquit\nset smuggled 1\n',
    b'\nkvorum_command_seconds_bucket{le="+Inf"} ': b"GET /metrics HTTP/1.1\r\nHost: node\r\n\r\n",
    b"404 Not Found": b"POST / HTTP/1.1\r\n\r\nset smuggled 1\r\n",
    b"another cluster": b"\xcbKVP" + struct.pack("<IIQII", 3, 3, 0, 2, 1),
}


@pytest.mark.parametrize("told", LAST_WORDS)
def test_a_connection_is_closed_with_a_reason(cluster: Served, told: bytes) -> None:
    node = cluster.node(1)
    node.socket.sendall(LAST_WORDS[told])
    assert told in node.input.read()
    assert cluster.node(1)("exists smuggled") == ":0"


def test_every_metric_has_a_description(cluster: Served) -> None:
    node = cluster.node(1)
    node.socket.sendall(b"GET /metrics HTTP/1.1\r\nHost: node\r\n\r\n")
    metrics = node.input.read().decode()
    described = re.findall(r"# HELP (\w+) \w.*\.\n# TYPE \1 ", metrics)
    assert described == re.findall(r"# TYPE (\w+)", metrics) and "kvorum_hints_stored_total" in described


def test_a_pipeline_longer_than_all_socket_buffers_is_answered(cluster: Served) -> None:
    word = "x" * 10_000
    assert set(cluster.node(1).pipeline([["echo", word]] * 3000)) == {"$" + word}


def test_only_the_command_that_passes_a_limit_is_refused(cluster: Served) -> None:
    node = cluster.node(1)
    first, second, third = node.pipeline([["rpush", "l", item] for item in ("x" * 600_000, "y" * 600_000, "z")])
    assert (first, third) == (":1", ":2") and "the limit is 1048576" in second
    assert all("1 to 1024 bytes" in node("get", key) for key in ("", "k" * 1025))
    assert node("set wide", "x" * 1_000_000) == "+OK"
    assert "request less data" in node("mget", *["wide"] * 100)


def test_a_transaction_keeps_to_one_hash_tag_and_sees_other_nodes(cluster: Served) -> None:
    node = cluster.node(1)
    codes = [node(line).split()[0] for line in ("multi", "set a 1", "set b 1", "exec", "exists a b", "msetnx a 1 b 1")]
    assert codes == ["+OK", "+QUEUED", "-CROSSSLOT", "-EXECABORT", ":0", "-CROSSSLOT"]
    assert (node("watch {t}a"), cluster.node(2)("incr {t}a")) == ("+OK", ":1")
    assert [node(line) for line in ("multi", "incr {t}b", "exec", "get {t}b")] == ["+OK", "+QUEUED", "_*", "_$"]


def test_keys_of_one_tag_expire_one_by_one(cluster: Served) -> None:
    node = cluster.node(1)
    assert {node(f"set {words}") for words in ("{e}long 1 ex 1000", "{e}short 1 px 20", "short 1 px 20")} == {"+OK"}
    eventually(lambda: cluster.node(2)("exists {e}short short") == ":0")
    assert 900 < int(node("ttl {e}long")[1:]) <= 1000
    assert 900_000 < int(node("pttl {e}long")[1:]) <= 1_000_000


def test_a_scan_shows_each_key_once(cluster: Served) -> None:
    node, keys = cluster.node(1), [f"page:{n:04}" for n in range(2500)]
    assert node("mset", *(word for key in keys for word in (key, 1))) == "+OK"
    _, cursor, (_, *found) = node("scan 0 match page:*")
    assert "invalid cursor" in cluster.node(2)("scan", cursor[1:])
    while cursor != "$0":
        _, cursor, (_, *more) = node(f"scan {cursor[1:]} match page:* count 70")
        found += more
    assert found == node("keys page:*")[1:] == ["$" + key for key in keys]
    assert node("exists", node("randomkey")[1:]) == ":1"
    assert node("wait 2 0") == ":1"
