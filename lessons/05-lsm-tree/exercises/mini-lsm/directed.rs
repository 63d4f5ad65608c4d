//! Directed tests for the LSM tree exercise.

use super::{check_against_engine, check_store_results, open_store_step, with_final_reads};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Step, call};

/// Opens a store, runs `steps`, and reads every key before and after a restart.
fn case_with_restart(steps: Vec<Step>) -> Vec<Step> {
    let mut all = with_final_reads([vec![open_store_step()], steps].concat());
    all.push(call!("restart"));
    with_final_reads(all)
}

/// Spreads values, overwrites and tombstones over two runs and the memtable, and then runs `more`.
fn writes_across_runs(more: Vec<Step>) -> Vec<Step> {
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
    case_with_restart([layers, more].concat())
}

/// Makes the same change to 16 keys, whose frames take more than the 100 spare bytes.
fn for_many_keys(change: fn(&[u8]) -> Step) -> Vec<Step> {
    (b'a'..=b'p').map(|key| change(&[key])).collect()
}

fn torn_write_cases(kept: u64) -> [Vec<Step>; 2] {
    [call!("put", b"b", b"666"), call!("delete", b"b")].map(|change| {
        let after = steps![get(b"b"), put(b"a", b"7"), restart(), delete(b"d")];
        writes_across_runs([steps![power_cut(1, kept)], vec![change], after].concat())
    })
}

fn interrupted_flush_and_compaction(changes: u64) -> [Vec<Step>; 2] {
    [call!("flush"), call!("compact")].map(|switch| {
        let cut = with_final_reads(vec![call!("power_cut", changes, 13), switch]);
        let after = steps![put(b"d", b"8"), restart(), flush(), compact()];
        writes_across_runs([cut, after].concat())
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
        directed_rule(
            "The newest change wins, in the memtable and in every run",
            check_store_results,
            [
                case_with_restart(steps![put(b"a", b"1"), put(b"b", b"2"), delete(b"b")]),
                writes_across_runs(Vec::new()),
                writes_across_runs(steps![flush(), flush()]),
                writes_across_runs(steps![restart(), flush(), put(b"a", b"6")]),
                writes_across_runs(steps![compact(), put(b"a", b"6"), flush(), delete(b"b")]),
                case_with_restart(steps![flush(), compact(), put(b"a", b"1"), compact()]),
            ],
        ),
        directed_rule(
            "A scan returns the live keys from its start up to its end",
            check_against_engine,
            [
                writes_across_runs(scans()),
                writes_across_runs([steps![flush(), restart()], scans()].concat()),
                writes_across_runs([steps![put(b"c", b"6"), compact()], scans()].concat()),
            ],
        ),
        directed_rule(
            "A get skips the runs that don't contain its key, even after a restart",
            check_store_results,
            [Vec::new(), steps![restart()]]
                .map(|between| case_with_restart([own_runs().collect(), between, gets()].concat())),
        ),
        directed_rule(
            "A compaction removes tombstones, old values and old logs",
            check_store_results,
            [
                case_with_restart([puts(), steps![flush()], deletes(), steps![compact()]].concat()),
                case_with_restart([puts(), deletes(), steps![flush(), compact()]].concat()),
                case_with_restart(
                    (0..16)
                        .flat_map(|_| steps![put(b"a", b"1"), flush()])
                        .chain(steps![compact()])
                        .collect(),
                ),
            ],
        ),
        directed_rule(
            "A torn write doesn't hide the writes that follow it",
            check_store_results,
            [0, 5, 12, 13, 16].into_iter().flat_map(torn_write_cases),
        ),
        directed_rule(
            "A power failure at each step of a flush or compaction changes no value",
            check_store_results,
            (1..=12).flat_map(interrupted_flush_and_compaction),
        ),
        directed_rule(
            "A power failure during recovery changes no value",
            check_store_results,
            (1..=3).map(|changes| writes_across_runs(steps![power_cut(changes, 5), restart()])),
        ),
    ]
}
