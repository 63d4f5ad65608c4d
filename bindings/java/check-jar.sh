#!/usr/bin/env bash
# Shows that the JAR and a JDK are enough: compiles and runs the manuals' examples in an empty folder, from the
# class path and as a module, and solves an exercise there with the command that the JAR carries. Nothing is left in the
# folder for temporary files.
# Usage: check-jar.sh [JAR]
set -euo pipefail

fail() {
    echo "check-jar.sh: $*" >&2
    exit 1
}

here=$(cd "$(dirname "$0")" && pwd)
jar=${1:-$here/target/kvorum.jar}
[[ $jar = /* ]] || jar=$PWD/$jar
# javac finishes before the optimizing JIT compiler would pay off.
javac=(javac -J-XX:TieredStopAtLevel=1)
empty=$(mktemp -d)
trap 'rm -rf "$empty"' EXIT
mkdir "$empty/tmp" "$empty/module"
cd "$empty"

# The examples are what stands between the fences of the manuals, so they are the ones that people copy.
# shellcheck disable=SC2016 # Backticks of Markdown.
example_in() { sed -n '/^```java$/,/^```$/p' "$1" | sed '/^```/d'; }
promised_by() { sed -n 's|.*println(.*); // ||p' "$1"; }
example_in "$here/README.md" >Example.java
{
    echo 'import dev.kvorum.*; import java.time.Duration; class Reference { public static void main(String[] none) {'
    example_in "$here/../REFERENCE.md"
    echo '}}'
} >Reference.java
"${javac[@]}" -cp "$jar" Example.java Reference.java
printed=$(java -Djava.io.tmpdir="$empty/tmp" -cp "$jar:." Reference)
[[ -n $printed && $printed = "$(promised_by Reference.java)" ]] || fail "the reference's example printed '$printed'"
expected=$(promised_by Example.java)

from_class_path=$(java -Djava.io.tmpdir="$empty/tmp" -cp "$jar:." Example)
cat >module/module-info.java <<'JAVA'
module example {
    requires dev.kvorum;
}
JAVA
mkdir module/example
{ echo 'package example;'; cat Example.java; } >module/example/Example.java
"${javac[@]}" -p "$jar" -d built module/module-info.java module/example/Example.java
from_module=$(java -Djava.io.tmpdir="$empty/tmp" -p "$jar:built" -m example/example.Example)

for printed in "$from_class_path" "$from_module"; do
    [[ $printed = "$expected" ]] || fail "the example printed '$printed' and not '$expected'"
done

# A cache folder below a file can't be created, even by root, so the command then runs from a temporary file.
no_cache=$empty/Example.java/cache
KVORUM_CACHE_DIR=$no_cache java -Djava.io.tmpdir=tmp -jar "$jar" --version >/dev/null ||
    fail "the JAR doesn't start without a cache, and with a relative java.io.tmpdir"
KVORUM_CACHE_DIR=cache java -Djava.io.tmpdir=tmp -jar "$jar" --version >/dev/null
cached=$(echo cache/native/*-kvorum/kvorum)
[[ -x $cached ]] || fail "the command isn't in the cache"
printf damage | dd of="$cached" conv=notrunc 2>/dev/null
KVORUM_CACHE_DIR=cache java -Djava.io.tmpdir=tmp -jar "$jar" --version >/dev/null || fail "a damaged copy stops the JAR"

[[ -z $(ls -A tmp) ]] || fail "left behind in the folder for temporary files: $(ls -A tmp)"
echo "check-jar.sh: $(basename "$jar") works from an empty folder, on the class path and as a module"

# The command, with nothing but the JDK on the path.
jdk=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')/bin
mkdir home work
cp "$jar" work/kvorum.jar
cd work
alone=(env -i PATH="$jdk" HOME="$empty/home" TERM=xterm NO_COLOR=1 JDK_JAVA_OPTIONS="-Djava.io.tmpdir=$empty/tmp"
    KVORUM_CACHE_DIR="${KVORUM_CACHE_DIR:-}")
says() { # CODE TEXT ARGUMENT ...
    local code=$1 text=$2 said ended=0
    shift 2
    said=$("${alone[@]}" java -jar kvorum.jar "$@" 2>&1) || ended=$?
    [[ $ended = "$code" ]] || fail "'$*' ended with $ended and not with $code: $said"
    [[ $said = *"$text"* ]] || fail "'$*' did not say '$text': $said"
}
says 0 'java -jar kvorum.jar exercise watch' exercise start 2.1
says 1 'java -jar kvorum.jar exercise hint 2.1' exercise check
says 2 'Usage: java -jar kvorum.jar run' run
says 0 'StoreNode.java' project start --dir store
[[ -f store/pom.xml ]] || fail "'project start' wrote no pom.xml"
printf 'put cart milk\nget cart -> milk\n' >größe.kv
says 0 'milk' run größe.kv

# A person at a terminal: the stub fails, a hint, a save that passes.
sees() {
    for _ in {1..600}; do
        ! grep -qaF -- "$1" ../screen || return 0
        sleep 0.1
    done
    fail "no '$1' on the screen: $(cat ../screen)"
}
mkfifo ../keys
: >../screen
python3 -c 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))' \
    sh -c 'stty rows 40 cols 80; exec "$@"' sh "${alone[@]}" java -jar kvorum.jar exercise watch <../keys >../screen &
exec 3>../keys
sees 'preferenceList returned the wrong result'
printf h >&3
sees '1. '
cp "$here/../../lessons/02-consistent-hashing/exercises/ring/java/solution.java" kvorum-exercises/java/src/main/java/Ring.java
sees 'The hash ring: passed'
printf '\3' >&3
ended=0
wait $! || ended=$?
exec 3>&-
[[ $ended = 130 ]] || fail "Ctrl-C ended 'exercise watch' with $ended"
says 0 'exercises: 1 passed, 1 attempted' progress
cd ..
[[ -z $(ls -A tmp) ]] || fail "the command left behind: $(ls -A tmp)"
echo "check-jar.sh: java -jar $(basename "$jar") takes an exercise from its start to a pass"

# The helper behind `mvn test` finds the JAR although there is no `kvorum` on the PATH.
(
    cd work/kvorum-exercises/java
    echo 'class Full { public static void main(String[] none) throws Exception { kvorum.Solution.check("2.1"); } }' >"$empty/Full.java"
    "${javac[@]}" -d "$empty/full" src/test/java/kvorum/*.java "$empty/Full.java"
    "${alone[@]}" java -cp "$empty/full" Full
) || fail "the tests of an exercise could not run the full check"

# On macOS and Windows, the command runs as a child of the JVM. Setting os.name selects that code on Linux.
platform=$(jar tf "$jar" | sed -n 's|^native/\(linux-.*\)/kvorum$|\1|p')
mkdir -p mac/native
cp "$jar" mac/kvorum.jar
(
    cd mac
    if [[ -n $platform ]]; then
        jar xf kvorum.jar "native/$platform/kvorum"
        mv "native/$platform" "native/${platform/linux/macos}"
        jar uf0 kvorum.jar native
    fi
    said=$("${alone[@]}" KVORUM_CACHE_DIR="$no_cache" java '-Dos.name=Mac OS X' -jar kvorum.jar exercise start 2.1 2>&1)
    [[ $said = *'java -jar kvorum.jar exercise watch'* ]] || fail "the child process suggested another command: $said"
)
[[ -z $(ls -A tmp) ]] || fail "the child process left behind: $(ls -A tmp)"

# The playground uses the JAR as its library. Stopping the JVM also stops the server.
(
    cd mac
    exec "${alone[@]}" java '-Dos.name=Mac OS X' -jar kvorum.jar learn --no-open --port 0
) >screen 2>&1 &
server=$!
trap 'kill "$server"; rm -rf "$empty"' EXIT
cd mac
sees 'Kvorum is at'
address=$(grep -oE '127\.0\.0\.1:[0-9]+' ../screen)
token=$(sed -n 's/.*token=\([^ ]*\).*/\1/p' ../screen)
for request in open run; do
    ran=$(python3 -c '
import http.client, sys
address, path, token, body = sys.argv[1:]
server = http.client.HTTPConnection(address)
server.request("POST", path, body, {"Content-Type": "application/json", "Authorization": "Bearer " + token})
print(server.getresponse().read().decode())
' "$address" "/api/exercise/$request" "$token" '{"exercise": "playground", "language": "java"}')
done
cd ..
kill "$server"
wait "$server" || true
trap 'rm -rf "$empty"' EXIT
[[ $ran = *'[milk]\n"'* ]] || fail "the playground did not print [milk]: $ran"
[[ -z $(ls -A tmp) ]] || fail "the stopped server left behind: $(ls -A tmp)"
echo "check-jar.sh: the playground and the tests of an exercise need only $(basename "$jar")"

# The book lies beside the library, whole.
book=${jar%.jar}-book.jar
pages=$(jar tf "$book" | grep -c '\.html$')
[[ $pages -ge 28 ]] || fail "$(basename "$book") holds $pages pages of the book"
echo "check-jar.sh: $(basename "$book") holds $pages pages of the book"
