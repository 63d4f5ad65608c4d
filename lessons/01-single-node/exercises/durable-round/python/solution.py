"""Exercise 1.4: a durable store, in four levels."""

from __future__ import annotations

import struct
import threading
import zlib
from dataclasses import dataclass


class DurableStore:
    def __init__(self, disk: Disk) -> None:
        # starter: # Later levels will add to this class.
        self._disk = disk
        # begin solution
        self._lock = threading.Lock()
        self._values: dict[str, str] = {}
        for file in disk.files():
            for frame in replay(disk.read(file)):
                self._apply(frame.key, frame.value)
        # Start a new file. The last one may end with a torn frame, and a replay would stop there.
        self._file = max(disk.files(), default=0) + 1
        # end solution

    def put(self, key: str, value: str) -> None:
        # begin solution
        self._write(key, value)
        # end solution
        # starter: pass

    def get(self, key: str) -> str | None:
        # begin solution
        with self._lock:
            return self._values.get(key)
        # end solution
        # starter: return None

    def delete(self, key: str) -> None:
        # begin solution
        self._write(key, None)

    def merge(self) -> None:
        with self._lock:
            old, values = self._disk.files(), self._values.copy()
            # New writes go to a later file than the merged values, so they win in a replay.
            merged = self._file + 1
            self._file += 2
        self._disk.append(merged, b"".join(map(encode, values.keys(), values.values())))
        # Delete the oldest file first, so that a tombstone is never removed before the value it deletes.
        for file in old:
            self._disk.delete(file)

    def _write(self, key: str, value: str | None) -> None:
        frame = encode(key, value)
        # One lock covers both steps, so that the log and the memory have the writes in the same order.
        with self._lock:
            self._disk.append(self._file, frame)
            self._apply(key, value)

    def _apply(self, key: str, value: str | None) -> None:
        if value is None:
            self._values.pop(key, None)
        else:
            self._values[key] = value
        # end solution
        # starter: pass


class Disk:
    """A directory of files that are identified by number. Do not change this class."""

    def __init__(self) -> None:
        self._files: dict[int, bytes] = {}
        self._guard = threading.Lock()

    def files(self) -> list[int]:
        """Returns the numbers of the existing files in ascending order."""
        with self._guard:
            return sorted(self._files)

    def append(self, file: int, data: bytes) -> None:
        """Appends data to a file (creating it if needed) and calls fsync."""
        with self._guard:
            self._files[file] = self._files.get(file, b"") + data

    def read(self, file: int) -> bytes:
        """Returns the whole file, which must exist."""
        with self._guard:
            return self._files[file]

    def delete(self, file: int) -> None:
        """Deletes a file, if it exists."""
        with self._guard:
            self._files.pop(file, None)


@dataclass(frozen=True)
class Frame:
    """A write in a log. The value is None for a delete (a tombstone)."""

    key: str
    value: str | None


def encode(key: str, value: str | None) -> bytes:
    """Encodes a write as a frame. Do not change this code."""
    name, data = key.encode(), (value or "").encode()
    rest = struct.pack(">ii", len(name), -1 if value is None else len(data)) + name + data
    return struct.pack(">I", zlib.crc32(rest)) + rest


def replay(log: bytes) -> list[Frame]:
    """Returns the frames in a log, stopping at the first torn or corrupted one. Do not change this code."""
    frames: list[Frame] = []
    while len(log) >= 12:
        checksum, key_size, value_size = struct.unpack_from(">Iii", log)
        end = 12 + key_size + max(value_size, 0)
        if key_size < 0 or end > len(log) or zlib.crc32(log[4:end]) != checksum:
            break
        value = None if value_size < 0 else log[12 + key_size : end].decode()
        frames.append(Frame(log[12 : 12 + key_size].decode(), value))
        log = log[end:]
    return frames
