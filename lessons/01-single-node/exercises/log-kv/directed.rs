//! Directed tests for the log-structured store exercise.

use super::{check_store_results, open_store_step, with_final_reads};
use crate::check::{DirectedRule, directed_rule, steps};
use crate::{Step, call};

/// The lengths of a torn write to try: nothing, part of the header, the header, part of the data, and everything.
const KEPT: [u64; 6] = [0, 5, 12, 13, 14, 16];

/// Opens a store, runs `steps`, and reads every key before and after a restart.
fn case_with_restart(steps: Vec<Step>) -> Vec<Step> {
    let mut all = with_final_reads([vec![open_store_step()], steps].concat());
    all.push(call!("restart"));
    with_final_reads(all)
}

/// Spreads values, overwrites and tombstones over several files.
fn writes_across_files() -> Vec<Step> {
    steps![
        put(b"a", b"1"),
        put(b"b", b"2"),
        put(b"c", b"3"),
        restart(),
        put(b"b", b"44"),
        restart(),
        delete(b"a"),
        put(b"c", b"555"),
    ]
}

fn torn_write_cases(kept: u64) -> [Vec<Step>; 2] {
    [call!("put", b"a", b"222"), call!("delete", b"a")].map(|change| {
        let before = steps![put(b"a", b"1"), power_cut(1, kept)];
        let after = steps![get(b"a"), put(b"b", b"3"), restart(), put(b"c", b"4")];
        case_with_restart([before, vec![change], after].concat())
    })
}

fn interrupted_merge(changes: u64, kept: u64) -> Vec<Step> {
    let cut = steps![
        power_cut(changes, kept),
        merge(),
        get(b"a"),
        get(b"b"),
        get(b"c"),
        put(b"b", b"6"),
        merge(),
    ];
    case_with_restart([writes_across_files(), cut].concat())
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    vec![
        directed_rule(
            "A restart keeps every put and every delete",
            check_store_results,
            [
                case_with_restart(writes_across_files()),
                case_with_restart(steps![delete(b"a"), put(b"b", b"1"), put(b"b", b"2")]),
                case_with_restart(steps![put(b"a", b"1"), delete(b"a"), put(b"a", b"2")]),
                case_with_restart(steps![put(b"a", b"1"), delete(b"a"), delete(b"a")]),
            ],
        ),
        directed_rule(
            "A merge leaves one frame for each key that has a value",
            check_store_results,
            [
                case_with_restart(steps![merge(), put(b"a", b"1")]),
                case_with_restart(steps![put(b"a", b"1"), put(b"a", b"2"), merge(), merge()]),
                case_with_restart(steps![put(b"a", b"1"), delete(b"a"), merge()]),
                case_with_restart([writes_across_files(), steps![merge()]].concat()),
                case_with_restart([writes_across_files(), steps![restart(), merge()]].concat()),
            ],
        ),
        directed_rule(
            "Writes after a merge replace the merged values",
            check_store_results,
            [case_with_restart(
                [
                    writes_across_files(),
                    steps![merge(), put(b"b", b"6"), delete(b"c")],
                ]
                .concat(),
            )],
        ),
        directed_rule(
            "A torn write doesn't hide the writes that follow it",
            check_store_results,
            KEPT.into_iter().flat_map(torn_write_cases),
        ),
        directed_rule(
            "A power failure at each step of a merge changes no value",
            check_store_results,
            (1..=7).flat_map(|changes| [0, 13, 16].map(|kept| interrupted_merge(changes, kept))),
        ),
    ]
}
