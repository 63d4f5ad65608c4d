"""A write-ahead log. Each record is one line: a CRC-32 in eight hexadecimal digits, and then JSON."""

import json
import zlib

from kvorum_node import Body, Env


def checksum(payload: bytes) -> bytes:
    return b"%08x" % zlib.crc32(payload)


def encode(record: Body) -> bytes:
    payload = json.dumps(record).encode()
    return checksum(payload) + payload + b"\n"


def recover(env: Env) -> list[Body]:
    """Returns the valid records, and removes a torn write from the end of the file."""
    records, size = [], 0
    for line in env.files.get("wal", b"").split(b"\n")[:-1]:
        if len(line) <= 8 or line[:8] != checksum(line[8:]):
            break
        records.append(json.loads(line[8:]))
        size += len(line) + 1
    env.truncate("wal", size)
    return records


def append(env: Env, record: Body) -> None:
    env.append("wal", encode(record))
    env.fsync("wal")


def replace(env: Env, record: Body) -> None:
    """Atomically replaces all records with one."""
    env.remove("wal.new")
    env.append("wal.new", encode(record))
    env.fsync("wal.new")
    env.rename("wal.new", "wal")
