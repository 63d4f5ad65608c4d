"""Lists the public names and signatures of the Python package, from its sources and stubs.

The `python` stage checks that the stubs match the native module.
"""

from __future__ import annotations

import ast
import functools
from collections.abc import Iterator
from pathlib import Path

MODULES = ["kvorum", "kvorum.design", "kvorum.design.records", "kvorum.parts", "kvorum.requests", "kvorum.testing"]
# No program calls these.
IMPLEMENTATION_HOOKS = {"__post_init__", "__slots__"}


@functools.cache
def read_module(sources: Path, module: str) -> list[ast.stmt]:
    """Returns a module's statements, or none if it isn't a part of the package."""
    path = sources / module.replace(".", "/")
    files = [it for it in (path / "__init__.py", path.with_suffix(".py"), path.with_suffix(".pyi")) if it.exists()]
    return ast.parse(files[0].read_bytes()).body if files else []


def defined_name(statement: ast.stmt) -> str:
    """Returns the name that a statement defines, or an empty string."""
    match statement:
        case ast.FunctionDef(name=name) | ast.AsyncFunctionDef(name=name) | ast.ClassDef(name=name):
            return name
        case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)):
            return name
    return ""


def is_public(name: str) -> bool:
    """Returns whether programs may use a name."""
    return bool(name) and (not name.startswith("_") or name.endswith("__")) and name not in IMPLEMENTATION_HOOKS


def find_definitions(sources: Path, module: str, name: str) -> Iterator[tuple[str, ast.stmt]]:
    """Yields each definition of a name with its module, following imports. An overloaded function has several."""
    for statement in read_module(sources, module):
        if defined_name(statement) == name:
            yield module, statement
        elif isinstance(statement, ast.ImportFrom) and statement.module and statement.module != module:
            for alias in statement.names:
                if (alias.asname or alias.name) == name:
                    yield from find_definitions(sources, statement.module, alias.name)


def find_members(sources: Path, module: str, name: str) -> Iterator[tuple[str, ast.stmt]]:
    """Yields the statements of a class, and those that it inherits from the package's other classes."""
    for home, definition in find_definitions(sources, module, name):
        if isinstance(definition, ast.ClassDef):
            yield from ((home, it) for it in definition.body)
            for base in definition.bases:
                yield from find_members(sources, home, ast.unparse(base))


def list_function(
    sources: Path, module: str, function: ast.FunctionDef | ast.AsyncFunctionDef, path: str
) -> Iterator[str]:
    """Yields a line for the required parameters, and one for each optional one. A new option only adds a line."""
    arguments = function.args
    positional = [it.arg for it in arguments.posonlyargs + arguments.args if it.arg not in ("self", "cls")]
    count = len(positional) - len(arguments.defaults)
    keywords = dict(zip((it.arg for it in arguments.kwonlyargs), arguments.kw_defaults, strict=True))
    required = positional[:count] + [f"{name}=" for name, default in keywords.items() if default is None]
    yield f"{path}({', '.join(required)})"
    for position, (name, given) in enumerate(zip(positional[count:], arguments.defaults, strict=True), count + 1):
        yield f"{path}(#{position} {name}={ast.unparse(given)})"
    yield from (f"{path}({name}={ast.unparse(default)})" for name, default in keywords.items() if default)
    if arguments.vararg:
        yield f"{path}(*args)"
    match arguments.kwarg:
        case ast.arg(annotation=ast.Subscript(value=ast.Name(id="Unpack"), slice=options)):
            # The options are a `TypedDict` in this module, or in a sibling as in `names.BoxSettings`.
            sibling, _, dictionary = ast.unparse(options).rpartition(".")
            home = f"{module.rpartition('.')[0]}.{sibling}" if sibling else module
            names = (defined_name(it) for _, it in find_members(sources, home, dictionary))
            yield from (f"{path}({name}=...)" for name in names if name)
        case ast.arg():
            yield f"{path}(**kwargs)"


def list_definition(sources: Path, module: str, definition: ast.stmt, path: str) -> Iterator[str]:
    """Yields the lines of a class, a function or an attribute."""
    match definition:
        case ast.ClassDef(name=name, bases=bases):
            yield from (f"{path}: extends {it}" for it in map(ast.unparse, bases) if is_public(it) and "[" not in it)
            for home, member in find_members(sources, module, name):
                if is_public(defined_name(member)):
                    yield from list_definition(sources, home, member, f"{path}.{defined_name(member)}")
            yield path
        case ast.FunctionDef() | ast.AsyncFunctionDef() if not is_property(definition):
            yield from list_function(sources, module, definition, path)
        case _:
            yield path


def is_property(function: ast.FunctionDef | ast.AsyncFunctionDef) -> bool:
    """Returns whether callers use a function as an attribute."""
    return any(ast.unparse(it).endswith(("property", ".setter")) for it in function.decorator_list)


def list_package(sources: Path) -> Iterator[str]:
    """Yields the lines of the package `kvorum` in the folder `sources`."""
    for module in MODULES:
        statements = read_module(sources, module)
        exports = [it.value for it in statements if isinstance(it, ast.Assign) and defined_name(it) == "__all__"]
        for name in ast.literal_eval(exports[0]) if exports else filter(is_public, map(defined_name, statements)):
            path = f"python {module}.{name}"
            if read_module(sources, f"{module}.{name}"):
                yield path
            for home, definition in find_definitions(sources, module, name):
                yield from list_definition(sources, home, definition, path)
