"""Lists the public API of a Python package. The `python` stage checks that its stubs match the native module."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path


def is_public(name: str) -> bool:
    """Returns whether programs may use a name."""
    return not name.startswith("_") or name.endswith("__")


def alternatives(annotation: ast.expr | None) -> Iterator[str]:
    """Yields each type that an annotation accepts, so that accepting another type only adds a line."""
    match annotation:
        case ast.BinOp(left=left, right=right):
            yield from alternatives(left)
            yield from alternatives(right)
        case ast.Subscript(value=ast.Name(id="Literal"), slice=ast.Tuple(elts=values)):
            yield from map(ast.unparse, values)
        case ast.Subscript(value=ast.Name(id="Mapping"), slice=ast.Tuple(elts=[key, value])):
            yield from (f"Mapping[{ast.unparse(key)}, {it}]" for it in alternatives(value))
        case ast.expr():
            yield ast.unparse(annotation)


def describe_function(function: ast.FunctionDef | ast.AsyncFunctionDef, name: str) -> Iterator[str]:
    """Yields the ways in which a function can be called."""
    arguments = function.args
    positional = arguments.posonlyargs + arguments.args
    defaults = [None] * (len(positional) - len(arguments.defaults)) + arguments.defaults + arguments.kw_defaults
    parameters = list(zip(positional + arguments.kwonlyargs, defaults, strict=True))
    decorators = {ast.unparse(it) for it in function.decorator_list} & {"property", "staticmethod", "classmethod"}
    kind = "async" if isinstance(function, ast.AsyncFunctionDef) else "".join(decorators) or "def"
    required = ", ".join(parameter.arg for parameter, default in parameters if default is None)
    yield f"{kind} {name}({required}) -> {' | '.join(alternatives(function.returns))}"
    yield from (f"position {name}.{it.arg}: {index}" for index, it in enumerate(positional))
    yield from (f"keyword {name}.{it.arg}" for it in arguments.args + arguments.kwonlyargs)
    yield from (f"variadic {name}: {stars}" for stars, it in (("*", arguments.vararg), ("**", arguments.kwarg)) if it)
    for parameter, default in parameters:
        yield from (f"accepts {name}.{parameter.arg}: {it}" for it in alternatives(parameter.annotation))
        if default:
            yield f"default {name}.{parameter.arg}: {ast.unparse(default)}"


def describe(statements: list[ast.stmt], parent: str) -> Iterator[str]:
    """Yields the lines for the body of a module or class."""
    for statement in statements:
        match statement:
            case ast.FunctionDef(name=name) | ast.AsyncFunctionDef(name=name) if is_public(name):
                yield from describe_function(statement, f"{parent}.{name}")
            case ast.ClassDef(name=name, bases=bases, body=body) if is_public(name):
                yield f"class {parent}.{name}"
                yield from (f"base {parent}.{name}: {ast.unparse(base)}" for base in bases)
                yield from describe(body, f"{parent}.{name}")
            case ast.Assign(targets=[ast.Name(id="__all__")], value=value):
                yield from (f"export {parent}.{name}" for name in ast.literal_eval(value))
            case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)) if is_public(name):
                yield f"attribute {parent}.{name}"


def list_api(package: Path) -> set[str]:
    """Lists the API of the package in a folder."""
    files = [*package.glob("[!_]*.py"), *package.glob("__init__.py"), *package.glob("*.pyi")]
    modules = {file: file.stem for file in files} | {file: file.parent.name for file in package.glob("*/[!_]*.py")}
    lines = {line for file, name in modules.items() for line in describe(ast.parse(file.read_bytes()).body, name)}
    # A subpackage defines its exports in private modules.
    for init in package.glob("*/__init__.py"):
        name = init.parent.name
        lines.update(describe(ast.parse(init.read_bytes()).body, name))
        statements = [it for file in init.parent.glob("_*.py") for it in ast.parse(file.read_bytes()).body]
        lines.update(describe([it for it in statements if f"export {name}.{getattr(it, 'name', '')}" in lines], name))
    return lines
