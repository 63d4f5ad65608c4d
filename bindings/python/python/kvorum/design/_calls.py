"""Makes the JSON calls that cli/src/experiment/design_api answers, and converts their arguments and results."""

import json
from collections.abc import Callable, Iterable, Mapping
from dataclasses import asdict, is_dataclass
from datetime import timedelta
from decimal import Decimal
from numbers import Real
from types import UnionType
from typing import Any, TypeAlias, TypeVar, cast, get_args, get_origin, get_type_hints

from kvorum._native import _design_call
from kvorum.design.records import StorePart
from kvorum.errors import InvalidArgument

Setting: TypeAlias = str | float | bool | timedelta | list[str] | tuple[str, ...] | list[StorePart] | None
_Record = TypeVar("_Record")
_DECODERS: dict[type, Callable[[Any], Any]] = {}


def call(action: str, /, **arguments: object) -> Any:
    reply = json.loads(_design_call(json.dumps({"call": action, **arguments}, default=_encode)))
    if "error" in reply:
        raise InvalidArgument(reply["error"])
    return reply["result"]


def _encode(value: Any) -> dict[str, Any]:
    if is_dataclass(type(value)):
        return asdict(value)
    raise TypeError(f"an argument has the wrong type, {type(value).__name__}")


def format_settings(settings: Mapping[str, object]) -> dict[str, str | None]:
    """Writes each value as a design file does. A trailing underscore escapes a keyword, as in ``async_``."""
    return {name.removesuffix("_"): _format_setting(name, value) for name, value in settings.items()}


def _format_setting(name: str, value: object) -> str | None:
    if value is None or isinstance(value, str):
        return value
    if name == "parts" and isinstance(value, list | tuple):
        return ", ".join(part_names(value))
    if name in ("by", "partition", "sort", "holds") and isinstance(value, list | tuple):
        return ", ".join(value)
    # A NumPy Boolean is neither a bool nor a Real.
    if isinstance(value, bool) or (getattr(value, "dtype", None) == "bool" and getattr(value, "ndim", None) == 0):
        return "on" if value else "off"
    if isinstance(value, timedelta):
        return f"{_format_setting(name, value.total_seconds())}s"
    if isinstance(value, Real):
        return format(Decimal(repr(float(value))), "f").removesuffix(".0")
    raise TypeError(f"{name} must be text, a number, a bool or a timedelta, not {type(value).__name__}")


def part_names(parts: Iterable[object]) -> list[str]:
    """Returns the name of each part, whether it was given alone or in a list."""
    groups = (it if isinstance(it, Iterable) and not isinstance(it, str | bytes) else [it] for it in parts)
    return [_part_name(part) for group in groups for part in group]


def _part_name(part: object) -> str:
    if isinstance(part, StorePart):
        return part.name
    if isinstance(part, str):
        return part
    raise InvalidArgument(f'a part must be a name such as "wal", or a StorePart, not {type(part).__name__}')


def require_strings(values: tuple[str, ...], noun: str, example: str) -> None:
    if not all(isinstance(it, str) for it in values):
        raise InvalidArgument(f"pass each {noun} as a separate string, as in {example}")


def decode(record: type[_Record], value: object) -> _Record:
    if record not in _DECODERS:
        _DECODERS[record] = _decoder(record)
    return cast(_Record, _DECODERS[record](value))


def _decoder(hint: Any) -> Callable[[Any], Any]:
    if get_origin(hint) is list:
        item = _decoder(get_args(hint)[0])
        return lambda values: list(map(item, values))
    if get_origin(hint) is UnionType:
        present = _decoder(get_args(hint)[0])
        return lambda value: None if value is None else present(value)
    if hint is float:
        # JSON has null in place of a number that isn't finite.
        return lambda value: float("nan") if value is None else value
    construct: Callable[..., Any] = hint
    if is_dataclass(hint):
        fields = [(name, _decoder(field)) for name, field in get_type_hints(hint).items()]
        return lambda value: construct(**{name: read(value[name]) for name, read in fields})
    return construct
