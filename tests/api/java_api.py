"""Lists the public API of Java sources, with the JDK's javac and javap."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

CLASSPATH_GOAL = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath"
# These tools exit before the optimizing JIT compiler pays off.
JVM_OPTION = "-XX:TieredStopAtLevel=1"
JAVAC = ("javac", f"-J{JVM_OPTION}", "-proc:none", "-encoding", "UTF-8")
CLASS = re.compile(r"^public (.*?(?:class|interface)) ([\w.$]+)(.*?) \{\n(.*?)^\}", re.MULTILINE | re.DOTALL)


def describe(kind: str, name: str, supertypes: str, body: str) -> Iterator[str]:
    """Yields the lines for one class in javap's output."""
    members = [re.sub(r"\b(native|synchronized) ", "", line.strip(" ;")) for line in body.splitlines()]
    yield f"class {name}: {kind}"
    yield from (f"supertype {name}: {it}" for it in re.findall(r"\w+\.[\w.$]+", supertypes))
    yield from (f"member {name}: {member}" for member in members)
    # A new abstract method breaks implementations, and a new constant breaks an exhaustive switch.
    yield f"required {name}: {'; '.join(sorted(it for it in members if ' abstract ' in it))}"
    if "java.lang.Enum" in supertypes:
        constants = sorted(it.split()[-1] for it in members if it.startswith(f"public static final {name} "))
        yield f"exhaustive {name}: {', '.join(constants)}"


def build(sources: Path, classes: Path, pom: Path | None = None) -> str:
    """Compiles a folder of sources into `classes`, and returns their class path. `pom` names their dependencies."""
    dependencies = classes / "classpath"
    dependencies.touch()
    if pom:
        environment = os.environ | {"MAVEN_OPTS": f"{os.environ.get('MAVEN_OPTS', '')} {JVM_OPTION}"}
        maven = ["mvn", "-q", "-B", "-f", str(pom), CLASSPATH_GOAL, f"-Dmdep.outputFile={dependencies}"]
        subprocess.run(maven, env=environment, check=True)
    files = [it for it in sources.rglob("*.java") if it.name != "module-info.java"]
    subprocess.run([*JAVAC, "-cp", dependencies.read_text(), "-d", classes, *files], check=True)
    return f"{classes}{os.pathsep}{dependencies.read_text()}"


def list_api(classes: Path) -> set[str]:
    """Lists the API of the classes in a folder, except for `internal` packages."""
    listing = subprocess.check_output(["javap", f"-J{JVM_OPTION}", "-protected", *classes.rglob("*.class")], text=True)
    return {line for found in CLASS.findall(listing) if ".internal." not in found[1] for line in describe(*found)}
