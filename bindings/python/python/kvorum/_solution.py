"""Calls the solution to an exercise for a cluster.

The exercise runner's `cluster/in_process.rs` describes the requests.
"""

import copy
import dataclasses
import inspect
import json
import warnings
from collections.abc import Iterable, Mapping, Sequence
from itertools import islice
from types import ModuleType, SimpleNamespace
from typing import Any

# The maximum number of items to take from a result, which may be an endless iterator.
ITEMS_MAX = 1_000_000


class Host:
    """Keeps the objects that one cluster creates from a solution."""

    def __init__(self, solution: Any, prototype: object = None) -> None:
        self._solution = solution
        self._prototype = prototype
        self._objects: dict[int, object] = {}

    def has_method(self, name: str) -> bool:
        return callable(getattr(self._solution, name, None))

    def run_step(self, name: str, number: int, arguments: str, released: list[int]) -> str:
        for old in released:
            self._objects.pop(old, None)
        if name != "new":
            method = getattr(self._objects.get(number, self._solution), name)
            return json.dumps(encode(method(*self._decode(json.loads(arguments), method))))
        if self._prototype is None:
            self._objects[number] = self._solution(*self._decode(json.loads(arguments), self._solution))
        else:
            self._objects[number] = copy.deepcopy(self._prototype)
        return "null"

    def _decode(self, value: Any, method: Any) -> Any:
        if isinstance(value, list):
            return [self._decode(item, method) for item in value]
        if not isinstance(value, dict):
            return value
        ((kind, inside),) = value.items()
        if kind == "object":
            return self._objects[inside]
        if kind == "bytes":
            return bytes.fromhex(inside)
        if kind == "record":
            name, fields = inside
            return inspect.unwrap(method).__globals__[name](*self._decode(fields, method))
        pairs = dict(self._decode(inside, method))
        return pairs.get if kind == "lookup" else pairs


def encode(value: Any) -> Any:
    if value is None or isinstance(value, (bool, int, str)):
        return value
    if isinstance(value, (bytes, bytearray)):
        return {"bytes": value.hex()}
    if isinstance(value, Mapping):
        return {"map": encode(value.items())}
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return [encode(getattr(value, field.name)) for field in dataclasses.fields(value)]
    if isinstance(value, Iterable):
        return [encode(item) for item in islice(value, ITEMS_MAX)]
    return {"other": repr(value)}


def accepts(function: Any, count: int) -> bool:
    """Returns whether the function can be called with that many positional arguments."""
    try:
        inspect.signature(function).bind(*range(count))
    except TypeError:
        return False
    except ValueError:  # A built-in function may have no signature.
        pass
    return True


def is_hook(given: Any, setting: str, methods: Sequence[str]) -> bool:
    """Returns whether `given` has the methods of the setting's protocol in `kvorum.parts`."""
    if not all(hasattr(given, name) for name in methods):
        return False
    if setting == "hints":
        # The protocol and the exercise name their methods alike. The protocol's `add` has one more parameter.
        needs_self = isinstance(given, type) and inspect.isfunction(inspect.getattr_static(given, "add", None))
        return accepts(given.add, 4 + needs_self) or not accepts(given.add, 3 + needs_self)
    # The other protocols take an object, so a class qualifies only through static methods or class methods.
    return not (isinstance(given, type) and inspect.isfunction(inspect.getattr_static(given, methods[0], None)))


def host_for(
    given: Any, setting: str, class_name: str | None, methods: Sequence[str], hook_methods: Sequence[str]
) -> Host | None:
    """Wraps `given` unless it is meant as a custom component. The caller reports a missing one of `methods`."""
    if is_hook(given, setting, hook_methods):
        return None
    if class_name is None and len(methods) == 1 and inspect.isfunction(given):
        return Host(SimpleNamespace(**{methods[0]: given}))
    if class_name is not None and isinstance(given, ModuleType):
        given = getattr(given, class_name, given)
    if not all(hasattr(given, name) for name in methods):
        is_factory = setting == "hints" and callable(given) and not isinstance(given, type)
        has_hook_method = any(hasattr(given, name) for name in hook_methods if name not in methods)
        return None if is_factory or has_hook_method else Host(given)
    if class_name is None or isinstance(given, type):
        return Host(given)
    if setting == "placement":
        # The cluster passes no arguments to a ring's constructor, so every node can start from a copy.
        return Host(type(given), prototype=given)
    name = type(given).__name__
    warnings.warn(
        f"{setting}: the cluster creates its own {name} objects, so it uses only this one's class; "
        f"pass {setting}={name}",
        RuntimeWarning,
        stacklevel=2,
    )
    return Host(type(given))
