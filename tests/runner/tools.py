"""Finds the tools in tools.toml, and installs the missing ones."""

import os
import shlex
import shutil
import subprocess
import tomllib
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
FOLDER = HERE.parents[1] / "target/test-tools"
ALWAYS_NEEDED = {"rust", "cc", "venv", "pip", "rattler"}


@dataclass(frozen=True)
class Tool:
    name: str
    about: str
    # A shell command that succeeds if the tool is ready.
    check: str = ""
    # Instead of `check`: the first of these programs that exists is stored in an environment variable.
    programs: Sequence[str] = ()
    variable: str = ""
    # A shell command, or the arguments of conda.py, that installs the tool into the checkout.
    install: str = ""
    conda: Sequence[str] = ()
    # Alternative lists of Debian packages, which only root can install.
    apt: Sequence[str] = ()

    def find(self) -> bool:
        """Returns whether the tool is ready, and sets its environment variable if it has one."""
        if not self.variable:
            return subprocess.run(self.check, shell=True, capture_output=True, check=False).returncode == 0
        chosen = os.environ.get(self.variable)
        if found := next(filter(None, map(shutil.which, [chosen] if chosen else self.programs)), None):
            os.environ[self.variable] = found
        return found is not None

    def installers(self) -> list[str]:
        """Returns the commands that this user can try in order to install the tool."""
        if self.install:
            return [self.install]
        if self.conda:
            return ['"$PYTHON" ' + shlex.join([str(HERE / "conda.py"), str(FOLDER / self.name), *self.conda])]
        if os.geteuid() == 0 and shutil.which("apt-get"):
            return [f"apt-get update && apt-get install -y --no-install-recommends {names}" for names in self.apt]
        return []

    def try_install(self, log: Path) -> bool:
        print(f"== installing {self.about}", flush=True)
        with log.open("w") as output:
            for command in self.installers():
                subprocess.run(command, shell=True, stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False)
                if self.find():
                    return True
        return False

    def describe(self) -> str:
        return f"{self.about} (Debian: {self.apt[0]})" if self.apt else self.about


def load_tools() -> dict[str, Tool]:
    table = tomllib.loads((HERE / "tools.toml").read_text(encoding="utf-8"))
    return {name: Tool(name, **fields) for name, fields in table.items()}


def provide(tools: list[Tool], logs: Path) -> list[str]:
    """Installs the missing tools, and describes those that are still missing.

    If the user has to install anything, this says so at once instead of starting any downloads.
    """
    missing = [tool for tool in tools if not tool.find()]
    problems = [tool.describe() for tool in missing if not tool.installers()]
    if problems:
        return problems
    for tool in missing:
        if not tool.try_install(log := logs / f"install-{tool.name}.log"):
            problems.append(f"{tool.describe()}, which failed to install; see {os.path.relpath(log)}")
    return problems
