"""Lists the public classes and signatures of the Java package, with the JDK's javac and javap."""

from __future__ import annotations

import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

CLASSPATH_GOAL = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath"
# These tools exit before the optimizing JIT compiler pays off.
JVM_OPTION = "-J-XX:TieredStopAtLevel=1"
CLASS = re.compile(r"^public .*?(?:class|interface) ([\w.$]+)(.*?) \{\n(.*?)^\}", re.MULTILINE | re.DOTALL)
MEMBER = re.compile(r"^  (.*?)([\w.$]+)(\(.*\))?( throws .*)?;$", re.MULTILINE)
# Programs don't depend on these modifiers.
IGNORED = re.compile(r"\b(public|final|native|synchronized|default|abstract) ")
# Every enum and every record has these methods.
IMPLICIT = {"values", "valueOf", "toString", "hashCode", "equals"}


def find_dependencies(pom: Path) -> str:
    """Returns the class path of a Maven project's dependencies."""
    with tempfile.TemporaryDirectory() as folder:
        output = Path(folder, "classpath")
        command = ["mvn", "-q", "-B", "-f", str(pom), CLASSPATH_GOAL, f"-Dmdep.outputFile={output}"]
        subprocess.run(command, stdout=sys.stderr, check=True)
        return output.read_text()


def shorten(types: str) -> str:
    """Removes the packages from the types in a signature."""
    return re.sub(r"\b(?:[a-z]\w*\.)+(?=[A-Z])", "", types).replace("$", ".").strip()


def list_sources(sources: Path, classpath: str) -> Iterator[str]:
    """Yields the lines of the sources in a folder, except for `internal` packages."""
    files = [it for it in sources.rglob("*.java") if it.name != "module-info.java"]
    with tempfile.TemporaryDirectory() as classes:
        options = ["-proc:none", "-encoding", "UTF-8", "-cp", classpath, "-d", classes]
        subprocess.run(["javac", JVM_OPTION, *options, *files], check=True)
        compiled = [it for it in Path(classes).rglob("*.class") if "internal" not in it.relative_to(classes).parts]
        listing = subprocess.check_output(["javap", JVM_OPTION, "-protected", *compiled], text=True)
    for name, supertypes, body in CLASS.findall(listing):
        path = f"java {name.replace('$', '.')}"
        yield path
        for supertype in re.findall(r"\w+\.[\w.$]+", re.sub(r"<.*?>", "", supertypes)):
            yield f"{path}: extends {shorten(supertype)}"
        for result, member, parameters, throws in MEMBER.findall(body):
            if member == name:
                yield f"{path}{shorten(parameters + throws)}"
            elif member not in IMPLICIT:
                yield f"{path}.{member}{shorten(parameters)}: {shorten(IGNORED.sub('', result) + throws[1:])}"
