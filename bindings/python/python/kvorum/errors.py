"""The errors of Kvorum: one tree, under the same names in Rust, Python and Java.

Catch :class:`KvorumError` for all of them. ``code`` is a stable name to match on, the one that a
scenario script writes after ``-> error``; ``retryable`` says whether the same call may succeed later.
"""

import re
from typing import ClassVar
from urllib.parse import unquote_to_bytes

from kvorum._advice import translate_advice

__all__ = [
    "Ambiguous",
    "CheckFailed",
    "Closed",
    "Conflict",
    "Corruption",
    "DiskFull",
    "InternalError",
    "InvalidArgument",
    "Io",
    "KvorumError",
    "Overloaded",
    "PartFailed",
    "ScriptError",
    "TooLarge",
    "Unavailable",
]


class KvorumError(Exception):
    """The root of the tree."""

    code: ClassVar[str] = "error"
    retryable: ClassVar[bool] = False


class Unavailable(KvorumError):
    """Too few replicas could be reached, and nothing was changed. Retry once the fault has passed."""

    code = "unavailable"
    retryable = True


class Ambiguous(KvorumError):
    """A write ran out of time: it may live on. Retry only a write that may be applied twice."""

    code = "ambiguous"
    retryable = True


class Conflict(KvorumError):
    """There is another version, or more than one. Nothing was changed; read again and decide."""

    code = "conflict"

    @property
    def key(self) -> bytes | None:
        """The first key whose condition failed in a transaction, or None if the request wasn't a transaction."""
        found = re.match(r"conflict: the transaction changed nothing, because of the key '([^']*)'", str(self))
        return unquote_to_bytes(found[1]) if found else None


class TooLarge(KvorumError):
    """An argument is larger than its limit. Nothing was changed."""

    code = "too-large"


class Overloaded(KvorumError):
    """A bounded queue or table is full. Nothing was changed; back off and retry."""

    code = "overloaded"
    retryable = True


class Corruption(KvorumError):
    """Stored bytes fail their checksum or make no sense. They are kept for inspection."""

    code = "corruption"


class Closed(KvorumError):
    """The cluster has been closed, has failed, or belongs to the process that forked this one."""

    code = "closed"


class InvalidArgument(KvorumError, ValueError):
    """An argument makes no sense; the text says what would. Nothing was changed."""

    code = "invalid-argument"

    def __init__(self, *args: object) -> None:
        super().__init__(*(translate_advice(it) if isinstance(it, str) else it for it in args))


class Io(KvorumError):
    """The disk failed. A write in flight may or may not survive; open the store again to see."""

    code = "io"


class DiskFull(KvorumError):
    """The disk has no room left. Nothing was changed, and reads go on; free some space and retry."""

    code = "disk-full"
    retryable = True


class PartFailed(KvorumError):
    """Your solution or custom component raised an exception, which is this one's cause, or returned an invalid result.

    The request may live on, with the built-in decision in that place; the cluster can be used.
    """

    code = "part-failed"


class ScriptError(InvalidArgument):
    """A scenario script cannot be understood; nothing of it ran. The text starts ``file:line:column:``."""

    file: str
    line: int
    column: int
    reason: str

    def __init__(self, text: str, file: str = "", line: int = 0, column: int = 0, reason: str = "") -> None:
        # An error in a script keeps its advice in the scenario language.
        KvorumError.__init__(self, text)
        self.file = file
        self.line = line
        self.column = column
        self.reason = reason

    def __reduce__(self) -> tuple[object, ...]:
        return type(self), (str(self), self.file, self.line, self.column, self.reason)


class CheckFailed(KvorumError):
    """A check didn't pass. It found a violation, unless ``is_unknown`` is true.

    An unknown result means that the check had nothing to check or couldn't finish. The text gives the reason.

    ``rule`` is what was promised, ``keys``, ``values`` and ``nodes`` those of the requests that show it, ``seed`` the
    cluster's, and ``events`` the last things that happened, a line each. ``cluster.to_script()`` has the run again.
    """

    code = "check-failed"
    rule: str
    keys: list[bytes]
    values: list[bytes]
    nodes: list[str]
    seed: int
    events: str
    is_unknown: bool

    def __init__(
        self,
        text: str,
        rule: str = "",
        keys: list[bytes] | None = None,
        values: list[bytes] | None = None,
        nodes: list[str] | None = None,
        seed: int = 0,
        events: str = "",
        is_unknown: bool = False,
    ) -> None:
        super().__init__(text)
        self.rule = rule
        self.keys = keys or []
        self.values = values or []
        self.nodes = nodes or []
        self.seed = seed
        self.events = events
        self.is_unknown = is_unknown

    def __reduce__(self) -> tuple[object, ...]:
        evidence = (self.keys, self.values, self.nodes, self.seed, self.events)
        return type(self), (str(self), self.rule, *evidence, self.is_unknown)


class InternalError(KvorumError):
    """A bug of Kvorum: a Rust panic, caught. The cluster it happened in is closed."""

    code = "internal"
