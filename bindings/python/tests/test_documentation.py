"""What the documentation promises: every public name explains itself, every example runs."""

import ast
import contextlib
import doctest
import inspect
import io
import os
import re
from pathlib import Path

import kvorum
import pytest

STUB = Path(__file__).resolve().parents[1] / "python" / "kvorum" / "_native.pyi"
README = Path(__file__).resolve().parents[1] / "README.md"
REFERENCE = README.parents[1] / "REFERENCE.md"


def public() -> list[tuple[str, object]]:
    found: list[tuple[str, object]] = []
    for name in kvorum.__all__:
        thing = getattr(kvorum, name)
        if inspect.isclass(thing):
            members = inspect.getmembers(thing, lambda member: not inspect.isclass(member))
            found += [
                (f"{name}.{member}", value)
                for member, value in members
                if not member.startswith("_") and thing.__module__ == "kvorum"
            ]
        if not isinstance(thing, str):
            found.append((name, thing))
    return found


@pytest.mark.parametrize(("name", "thing"), [pytest.param(*case, id=case[0]) for case in public()])
def test_every_public_name_explains_itself(name: str, thing: object) -> None:
    assert inspect.getdoc(thing), f"{name} has no documentation"


def test_the_examples_of_the_package_run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    tried = doctest.testmod(kvorum)
    assert tried.attempted > 0
    assert tried.failed == 0


@pytest.mark.parametrize(("page", "count"), [(README, 1), (REFERENCE, 2)], ids=["readme", "reference"])
def test_the_examples_of_the_manuals_print_what_their_comments_say(page: Path, count: int) -> None:
    blocks = re.findall(r"```python\n(.*?)```", page.read_text(encoding="utf-8"), re.DOTALL)
    assert len(blocks) == count
    for block in blocks:
        printed = io.StringIO()
        with contextlib.redirect_stdout(printed):
            exec(compile(block, str(page), "exec"), {})
        assert printed.getvalue().splitlines() == re.findall(r"print\(.*\)  # (.*)", block) != []


def explained(stub: str) -> str:
    """The stub with the text of the module itself under each class and method: what an editor shows."""
    edits: list[tuple[int, int, int, int, str]] = []

    def explain(node: ast.ClassDef | ast.FunctionDef, thing: object) -> None:
        doc = inspect.getdoc(thing) or ""
        first = node.body[0]
        has_doc = isinstance(first, ast.Expr) and isinstance(first.value, ast.Constant)
        is_own = isinstance(node, ast.ClassDef) or not node.name.startswith("__")
        if not (doc and is_own):
            return
        indent = " " * (node.col_offset + 4)
        lines = "\n".join(indent + line if line else "" for line in doc.replace("\\", "\\\\").splitlines())
        end = f"\n{indent}" if "\n" in doc else ""
        text = f'"""{lines.lstrip()}{end}"""'
        assert first.end_lineno is not None and first.end_col_offset is not None
        if has_doc:
            edits.append((first.lineno, first.col_offset, first.end_lineno, first.end_col_offset, text))
        else:
            # What stands there, such as `...`, goes below it.
            below = f"\n{indent}{text}\n{indent}"
            line = min([first.lineno, *(it.lineno for it in getattr(first, "decorator_list", []))])
            edits.append((line, first.col_offset, line, first.col_offset, below))

    for node in ast.parse(stub).body:
        if not isinstance(node, ast.ClassDef | ast.FunctionDef):
            continue
        thing = getattr(kvorum._native, node.name, None)
        if thing is None:
            continue
        explain(node, thing)
        for member in node.body if isinstance(node, ast.ClassDef) else []:
            if isinstance(member, ast.FunctionDef):
                explain(member, getattr(thing, member.name, None))
    lines = stub.splitlines()
    for first_line, first_column, last_line, last_column, text in reversed(edits):
        before, after = lines[first_line - 1][:first_column], lines[last_line - 1][last_column:]
        lines[first_line - 1 : last_line] = (before + text + after).splitlines()
    return "\n".join(lines) + "\n"


def test_an_editor_shows_what_help_says() -> None:
    stub = STUB.read_text(encoding="utf-8")
    wanted = explained(stub)
    if "BLESS" in os.environ:
        STUB.write_text(wanted, encoding="utf-8")
    command = "BLESS=1 pytest bindings/python/tests/test_documentation.py"
    assert STUB.read_text(encoding="utf-8") == wanted, f"the docstrings in {STUB.name} are stale; run `{command}`"
