#!/usr/bin/env bash
# Made format-2-killed with release 53f1c7c: make-format-2.sh /path/to/kvorum
# Never regenerate that store with a later release. Add a store for the new format instead.
set -euo pipefail
kvorum=$1 store=$(dirname "$0")/format-2-killed

seq 10 49 | sed 's/.*/key&\tcompacted &/' | "$kvorum" store load "$store"
"$kvorum" store compact "$store"

# These overwrites fill the 64 MiB memtable, so the next write flushes it to a second SSTable.
large=$(head -c 1010000 /dev/zero | tr '\0' x)
{
    for _ in $(seq 67); do printf 'key40\t%s\n' "$large"; done
    seq 40 59 | sed 's/.*/key&\tflushed \\x00\\xff &/'
} | "$kvorum" store load "$store"
{ printf 'key60\tlogged\n' && sleep 2; } | "$kvorum" store load "$store"

# The command writes 1,000 lines at a time. It is killed while it waits for more, so these are only in the WAL.
{ seq 1000 | sed -E 's/.*(.)$/key\15\t&/' && sleep 3; } | timeout -s KILL 2 "$kvorum" store load "$store" || true
rm -f "$store/LOCK"

copy=$(mktemp -d)
cp "$store"/* "$copy"
"$kvorum" store dump "$copy" >"$store.txt"
rm -r "$copy"
