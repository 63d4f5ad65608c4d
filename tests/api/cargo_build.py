"""Finds what Cargo has compiled, so that rustdoc and rustc can use those files.

`cargo doc` can't use them. It would type-check every crate and every dependency again.
"""

from __future__ import annotations

import json
import os
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path

# Cargo has nothing to compile if these arguments select the same packages and features as the last build.
DEFAULT_ARGUMENTS = "--release --locked --workspace --exclude kvorum-python"


@dataclass(frozen=True)
class Library:
    """A compiled library of the workspace, with the compiler arguments and environment that its source needs."""

    source: Path
    rlib: Path
    arguments: list[str]
    environment: dict[str, str]


@dataclass(frozen=True)
class Build:
    """The libraries and executables of a workspace, by name."""

    libraries: dict[str, Library]
    executables: dict[str, Path]


def unstable_environment() -> dict[str, str]:
    """Returns an environment that allows `-Z` options. Passing it to Cargo would rebuild the dependencies."""
    return os.environ | {"RUSTC_BOOTSTRAP": "1"}


def find_linked(files: list[Path], rlib: Path) -> Path:
    """Returns the build of a dependency that `rlib` uses. Cargo builds it twice if a macro or build script needs it."""
    if len(files) == 1:
        return files[0]
    linked = subprocess.check_output(["rustc", "-Zls=root", rlib], env=unstable_environment(), text=True)
    return max(files, key=lambda file: file.stem.removeprefix("lib") in linked)


def build(root: Path, arguments: str | None = None) -> Build:
    """Brings a workspace's build up to date, and describes it."""
    if arguments is None:
        arguments = os.environ.get("API_CARGO_ARGS", DEFAULT_ARGUMENTS)
    command = ["cargo", "build", "--quiet", "--message-format=json-render-diagnostics", *shlex.split(arguments)]
    messages = [json.loads(line) for line in subprocess.check_output(command, cwd=root).splitlines()]
    command = ["cargo", "metadata", "--quiet", "--format-version=1", "--all-features", "--filter-platform=host-tuple"]
    metadata = json.loads(subprocess.check_output(command, cwd=root))
    versions = {it["id"]: it["version"] for it in metadata["packages"]}
    dependencies = {it["id"]: it["deps"] for it in metadata["resolve"]["nodes"]}
    scripts = {it["package_id"]: it for it in messages if it["reason"] == "build-script-executed"}
    artifacts = [it for it in messages if it["reason"] == "compiler-artifact" and not it["profile"]["test"]]

    files: dict[str, list[Path]] = {}
    members = {}
    for artifact in artifacts:
        package, kinds = artifact["package_id"], set(artifact["target"]["kind"])
        paths = [Path(it) for it in artifact["filenames"]]
        if "proc-macro" in kinds:
            files[package] = paths[:1]
        elif kinds & {"lib", "rlib"}:
            files.setdefault(package, []).extend(it for it in paths if it.suffix == ".rlib")
            if package in metadata["workspace_members"]:
                members[package] = artifact

    libraries = {}
    for package, artifact in members.items():
        rlib, target, script = files[package][-1], artifact["target"], scripts.get(package, {})
        folder = rlib.parent if rlib.parent.name == "deps" else rlib.parent / "deps"
        flags = [f"--edition={target['edition']}", f"-Ldependency={folder}"]
        flags += [f'--cfg=feature="{it}"' for it in artifact["features"]]
        flags += [f"--cfg={it}" for it in script.get("cfgs", [])]
        flags += [
            f"--extern={it['name']}={find_linked(files[it['pkg']], rlib)}"
            for it in dependencies[package]
            if it["pkg"] in files and any(use["kind"] is None for use in it["dep_kinds"])
        ]
        environment = dict(script.get("env", [])) | {
            "CARGO_MANIFEST_DIR": str(Path(artifact["manifest_path"]).parent),
            "CARGO_PKG_VERSION": versions[package],
            "OUT_DIR": script.get("out_dir", ""),
        }
        libraries[target["name"]] = Library(Path(target["src_path"]), rlib, flags, environment)
    return Build(libraries, {it["target"]["name"]: Path(it["executable"]) for it in artifacts if it["executable"]})
