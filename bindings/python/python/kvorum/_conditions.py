"""Warns about a write that looks conditional but isn't."""

import inspect
import warnings
from collections.abc import Mapping


def warn_if_unconditional(keywords: Mapping[str, object]) -> None:
    """Warns if ``if_value`` or ``if_version`` is None, and the write has no other condition.

    A read of a missing key returns None, but None is also these arguments' default. Call this before sending the
    write, so that nothing is written if the program turns warnings into errors.
    """
    given = [name for name in ("if_value", "if_version") if name in keywords]
    has_condition = (
        keywords.get("if_absent") or keywords.get("if_exists") or any(keywords[name] is not None for name in given)
    )
    if not given or has_condition:
        return
    # Python shows a warning once for each line, so it must name the caller's line and not one in this package.
    frame, level = inspect.currentframe(), 1
    while frame and frame.f_globals.get("__name__", "").startswith("kvorum."):
        frame, level = frame.f_back, level + 1
    warnings.warn(
        f"{given[0]}=None sets no condition, so this write can overwrite another client's. To require that the key "
        "has no value, pass if_absent=True. To require that it hasn't changed, pass if_version=read.version.",
        RuntimeWarning,
        stacklevel=level,
    )
