"""Compiles the example programs of every release against this checkout, with one compiler run per language.

Each release keeps its new and changed examples in one text file, so the check needs no git history, and formatters
leave the programs as they were released.
"""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Collection
from pathlib import Path

import java_api
from cargo_build import Library

FOLDERS = ("engine/examples", "bindings/examples", "lessons/[0-9]*")
SUFFIXES = {"rust": (".rs",), "java": (".java",), "python": (".py", ".ipynb")}
ARCHIVE = "examples.txt"
HEADER = re.compile(r"^-- (\S+) --\n", re.MULTILINE)


def read_program(file: Path) -> str:
    """Returns a file's source code. For a notebook, that is its code cells."""
    text = file.read_text(encoding="utf-8")
    if file.suffix == ".ipynb":
        text = "\n".join("".join(it["source"]) for it in json.loads(text)["cells"] if it["cell_type"] == "code")
    return text.rstrip() + "\n"


def archive(root: Path, recorded: Collection[str]) -> str:
    """Returns an archive of a checkout's examples, without those whose text is already recorded."""
    suffixes = [suffix for group in SUFFIXES.values() for suffix in group]
    files = sorted(file for folder in FOLDERS for file in root.glob(f"{folder}/*") if file.suffix in suffixes)
    programs = {file.relative_to(root).as_posix(): read_program(file) for file in files}
    return "".join(f"-- {path} --\n{text}" for path, text in programs.items() if text not in recorded)


def read_archives(released: Path) -> dict[str, str]:
    """Returns the text of every release's examples, by `RELEASE/PATH`."""
    programs = {}
    for release in sorted(it for it in released.iterdir() if it.is_dir()):
        _, *parts = HEADER.split((release / ARCHIVE).read_text(encoding="utf-8"))
        for path, text in zip(parts[::2], parts[1::2], strict=True):
            programs[f"{release.name}/{path}"] = text
    return programs


def module_name(path: str) -> str:
    """Returns a unique identifier that shows an example's release and path in the compiler's messages."""
    return "release_" + re.sub(r"\W", "_", path)


def run_on_files(command: list[str], files: dict[str, str], environment: dict[str, str] | None = None) -> bool:
    """Runs a compiler in a temporary folder that contains the files, and returns whether it succeeded."""
    with tempfile.TemporaryDirectory() as folder:
        for name, text in files.items():
            Path(folder, name).parent.mkdir(exist_ok=True)
            Path(folder, name).write_text(text, encoding="utf-8")
        return subprocess.run(command, cwd=folder, env=os.environ | (environment or {}), check=False).returncode == 0


def compile_rust(programs: dict[str, str], libraries: dict[str, Library]) -> bool:
    """Type-checks the programs as modules of one crate. They can use the dependencies of all libraries."""
    files = {f"{module_name(path)}.rs": text for path, text in programs.items()}
    files["lib.rs"] = "".join(f"mod {module_name(path)};\n" for path in programs)
    dependencies = {it.split("=")[1]: it for lib in libraries.values() for it in lib.arguments if "--extern=" in it}
    flags = [it for it in libraries["kvorum"].arguments if "--extern=" not in it] + list(dependencies.values())
    return run_on_files(["rustc", "lib.rs", "--crate-type=lib", "--emit=metadata", "-Awarnings", *flags], files)


def compile_java(programs: dict[str, str], classpath: str) -> bool:
    """Compiles each program in a package of its own, because releases share class names."""
    files = {
        f"{module_name(path)}/{Path(path).name}": f"package {module_name(path)}; {text}"
        for path, text in programs.items()
    }
    return run_on_files([*java_api.JAVAC, "-cp", classpath, *files], files)


def compile_python(programs: dict[str, str], root: Path) -> bool:
    """Type-checks the programs against the package's sources and stubs."""
    files = {f"{module_name(path)}.py": text for path, text in programs.items()}
    mypy = shutil.which("mypy", path=root / ".venv/bin") or "mypy"
    # Third-party packages aren't under test, and reading them would take most of the time.
    files["mypy.ini"] = "[mypy]\nno_site_packages = True\n[mypy-pandas,pytest]\nignore_missing_imports = True\n"
    # A released example uses an optional result without testing it. The listing already covers the return types.
    options = ["--check-untyped-defs", "--no-strict-optional", "--follow-imports=silent", "--no-error-summary"]
    command = [mypy, *options, f"--cache-dir={root / '.mypy_cache/api'}", "."]
    return run_on_files(command, files, {"MYPYPATH": str(root / "bindings/python/python")})
