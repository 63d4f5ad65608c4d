//! Directed tests for the LSM tree exercise.

use super::{opened, right, same, then_ask};
use crate::check::{DirectedRule, rule, steps};
use crate::{Step, call};

/// Opens a store, runs `steps`, and reads every key before and after a restart.
fn case(steps: Vec<Step>) -> Vec<Step> {
    let mut all = then_ask([vec![opened()], steps].concat());
    all.push(call!("restart"));
    then_ask(all)
}

/// Spreads values, overwrites and tombstones over two runs and the memtable, and then runs `more`.
fn layered(more: Vec<Step>) -> Vec<Step> {
    let layers = steps![
        put(b"a", b"1"),
        put(b"b", b"2"),
        put(b"c", b"3"),
        flush(),
        delete(b"a"),
        put(b"b", b"44"),
        flush(),
        delete(b"c"),
        put(b"d", b"555"),
    ];
    case([layers, more].concat())
}

/// Makes the same change to 16 keys, whose frames take more than the 100 spare bytes.
fn for_many_keys(change: fn(&[u8]) -> Step) -> Vec<Step> {
    (b'a'..=b'p').map(|key| change(&[key])).collect()
}

fn torn(kept: u64) -> [Vec<Step>; 2] {
    [call!("put", b"b", b"666"), call!("delete", b"b")].map(|change| {
        let after = steps![get(b"b"), put(b"a", b"7"), restart(), delete(b"d")];
        layered([steps![power_cut(1, kept)], vec![change], after].concat())
    })
}

fn interrupted(changes: u64) -> [Vec<Step>; 2] {
    [call!("flush"), call!("compact")].map(|switch| {
        let cut = then_ask(vec![call!("power_cut", changes, 13), switch]);
        let after = steps![put(b"d", b"8"), restart(), flush(), compact()];
        layered([cut, after].concat())
    })
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let puts = || for_many_keys(|key| call!("put", key, b"1"));
    let deletes = || for_many_keys(|key| call!("delete", key));
    let own_runs = || (b'a'..=b'h').flat_map(|key| steps![put(&[key], b"1"), flush()]);
    let gets = || for_many_keys(|key| call!("get", key));
    let scans = || {
        steps![
            scan(b"a", b"z"),
            scan(b"b", b"d"),
            scan(b"b", b"b"),
            scan(b"d", b"a")
        ]
    };
    vec![
        rule(
            "The newest change wins, in the memtable and in every run",
            right,
            [
                case(steps![put(b"a", b"1"), put(b"b", b"2"), delete(b"b")]),
                layered(Vec::new()),
                layered(steps![flush(), flush()]),
                layered(steps![restart(), flush(), put(b"a", b"6")]),
                layered(steps![compact(), put(b"a", b"6"), flush(), delete(b"b")]),
                case(steps![flush(), compact(), put(b"a", b"1"), compact()]),
            ],
        ),
        rule(
            "A scan returns the live keys from its start up to its end",
            same,
            [
                layered(scans()),
                layered([steps![flush(), restart()], scans()].concat()),
                layered([steps![put(b"c", b"6"), compact()], scans()].concat()),
            ],
        ),
        rule(
            "A get skips the runs that don't contain its key, even after a restart",
            right,
            [Vec::new(), steps![restart()]]
                .map(|between| case([own_runs().collect(), between, gets()].concat())),
        ),
        rule(
            "A compaction removes tombstones, old values and old logs",
            right,
            [
                case([puts(), steps![flush()], deletes(), steps![compact()]].concat()),
                case([puts(), deletes(), steps![flush(), compact()]].concat()),
                case(
                    (0..16)
                        .flat_map(|_| steps![put(b"a", b"1"), flush()])
                        .chain(steps![compact()])
                        .collect(),
                ),
            ],
        ),
        rule(
            "A torn write doesn't hide the writes that follow it",
            right,
            [0, 5, 12, 13, 16].into_iter().flat_map(torn),
        ),
        rule(
            "A power failure at each step of a flush or compaction changes no value",
            right,
            (1..=12).flat_map(interrupted),
        ),
        rule(
            "A power failure during recovery changes no value",
            right,
            (1..=3).map(|changes| layered(steps![power_cut(changes, 5), restart()])),
        ),
    ]
}
