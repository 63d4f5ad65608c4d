"""Builds and lints a learner's folder with the commands in its manifest."""

import os
import shutil
import subprocess
import tomllib
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
LANGUAGES = ROOT / "practice/project/languages"
KVORUM = Path(os.environ.get("KVORUM", ROOT / "target/release/kvorum")).resolve()
FULL = bool(os.environ.get("FULL"))
COMMAND_TIMEOUT_SECONDS = 3600 if FULL else 600

ENVIRONMENT = {
    # The C locale exposes any reliance on the system's default encoding.
    "LC_ALL": "C",
    # These builds are used once, so they need no debug information, incremental state or optimization.
    "CARGO_INCREMENTAL": "0",
    "CARGO_PROFILE_DEV_DEBUG": "0",
    # tests/live uses the same flags, so Go compiles its standard library once for both suites.
    "GOFLAGS": f"{os.environ.get('GOFLAGS', '')} '-gcflags=all=-N -l -dwarf=false'",
    "npm_config_prefer_offline": "true",
}
JAVAC = "javac -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -Xlint:all -Werror"

# These need a complete folder, so `tests/run lint` can't run them. TypeScript's build is its type check.
LINTERS = {
    "go": "go vet ./...",
    "java": f"{JAVAC} --release 17 -d build -sourcepath src src/StoreNode.java",
    "rust": "cargo clippy --quiet --locked --target-dir target -- -D warnings",
}


@dataclass(frozen=True)
class Workspace:
    language: str
    folder: Path

    def run(self, *command: str, stdin: str = "", exit_code: int = 0) -> str:
        """Returns the output of a command."""
        done = subprocess.run(
            [word.format(dir=self.folder, exe="", cmd="") for word in command],
            cwd=self.folder,
            env=os.environ | ENVIRONMENT | {"KVORUM_DB": str(self.folder.parent / "progress.db")},
            input=stdin,
            capture_output=True,
            encoding="utf-8",
            timeout=COMMAND_TIMEOUT_SECONDS,
            check=False,
        )
        assert done.returncode == exit_code, done.stdout + done.stderr
        return done.stdout + done.stderr if exit_code else done.stdout

    def project(self, *arguments: str, exit_code: int = 0) -> str:
        return self.run(str(KVORUM), "project", *arguments, "--dir", str(self.folder), exit_code=exit_code)

    def run_node(self, *arguments: str, stdin: str = "", exit_code: int = 0) -> str:
        manifest = tomllib.loads((self.folder / "kvorum-project.toml").read_text())
        return self.run(*manifest["run"], *arguments, stdin=stdin, exit_code=exit_code)

    def build(self) -> None:
        for command in tomllib.loads((self.folder / "kvorum-project.toml").read_text())["build"]:
            self.run(*command)

    def lint(self) -> None:
        if self.language in LINTERS:
            self.run(*LINTERS[self.language].split())

    def copy_with(self, overlay: Path, folder: Path) -> "Workspace":
        """Copies this folder with its built dependencies. The overlay's files get new times, so Cargo rebuilds them."""
        shutil.copytree(self.folder, folder, symlinks=True)
        shutil.copytree(overlay, folder, copy_function=shutil.copy, dirs_exist_ok=True)
        copy = Workspace(self.language, folder)
        copy.lint()
        return copy
