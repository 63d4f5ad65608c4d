//! Runs long random histories of store operations under many sets of options, and compares the results with a sorted
//! map.
//!
//! The tests are metamorphic: for a given history, every set of options must produce the same results, including the
//! sequence number of each write. Options may affect speed and size, but never the data that is read. A failing history
//! is shrunk. `SEED=` replays it, and `CASES=` and `LENGTH=` set the number and length of the histories.

use std::collections::BTreeSet;

use kvorum::base::rng::Rng;
use kvorum::storage::Options;
use proptest::prelude::*;

use crate::seeded;
use crate::store_histories::harness::StoreHarness;
use crate::store_histories::options::{lossy_sets, option_sets};
use crate::store_histories::{Edit, Op, key, op};
use crate::store_support;
use crate::store_support::{Watch, content, count, number};

fn check(history: &[Op], name: &str, options: &Options) -> Result<(), TestCaseError> {
    let mut harness = StoreHarness::new(options.clone());
    let fail =
        |why: String, at: &str| TestCaseError::fail(format!("options '{name}', {at}: {why}"));
    for (number, op) in history.iter().enumerate() {
        harness
            .apply(op)
            .map_err(|why| fail(why, &format!("operation {number}, {op:?}")))?;
    }
    harness.end().map_err(|why| fail(why, "at the end"))
}

#[test]
fn the_store_matches_a_sorted_map_under_every_option_set() {
    let sets = option_sets();
    assert!(sets.len() >= 20);
    let cases = number("CASES").unwrap_or(count(60, 400)) as u32;
    let longest = number("LENGTH").unwrap_or(count(400, 1_500)) as usize;
    let watch = Watch::start();
    let config = ProptestConfig {
        max_shrink_iters: 4_000,
        ..seeded::cases(cases)
    };
    let history = prop::collection::vec(op(), longest / 3..longest);
    let mut runner = proptest::test_runner::TestRunner::new(config);
    let operations = core::cell::Cell::new(0);
    let outcome = runner.run(&history, |history| {
        operations.set(operations.get() + history.len() * sets.len());
        for (name, options) in &sets {
            check(&history, name, options)?;
        }
        Ok(())
    });
    if let Err(why) = outcome {
        panic!("{why}");
    }
    println!(
        "{cases} histories under {} sets of options, {} operations, in {:.1} s",
        sets.len(),
        operations.get(),
        watch.seconds()
    );
}

#[test]
fn dropping_sstables_by_age_or_size_never_resurrects_older_values() {
    let watch = Watch::start();
    let first = store_support::seed(1);
    let mut dropped = 0;
    for seed in first..first + count(15, 500) {
        for (name, options) in lossy_sets() {
            let mut rng = Rng::from_seed(seed);
            let mut harness = StoreHarness::new(options);
            // The keys that compaction has dropped and that have not been written since. They must not reappear.
            let mut gone = BTreeSet::new();
            for number in 0..500_u16 {
                let op = match rng.below(100) {
                    0..62 => Op::Write(vec![Edit::Put(rng.below(40) as u8, number, 2)], 1),
                    62..66 => {
                        Op::Write(vec![Edit::PutUntil(rng.below(40) as u8, number, 2, 90)], 1)
                    }
                    66..72 => Op::Write(vec![Edit::Delete(rng.below(40) as u8)], 1),
                    72..74 => Op::Write(
                        vec![Edit::DeleteRange(rng.below(40) as u8, rng.below(40) as u8)],
                        1,
                    ),
                    74..90 => Op::Step(1 << rng.below(13)),
                    90..96 => Op::Advance(rng.below(30) as u8),
                    96..98 => Op::Flush,
                    98 => Op::Compact(0, 39),
                    _ => Op::Reopen(rng.chance(0.5)),
                };
                let fail = |why: String| -> ! {
                    panic!("SEED={seed}, '{name}', operation {number}, {op:?}: {why}")
                };
                harness.apply(&op).unwrap_or_else(|why| fail(why));
                if let Op::Write(edits, _) = &op
                    && let Edit::Put(k, ..) | Edit::PutUntil(k, ..) = &edits[0]
                {
                    gone.remove(&key(*k));
                }
                if number % 5 > 0 {
                    continue;
                }
                let found = content(harness.store()).unwrap_or_else(|why| fail(why.to_string()));
                for (key, value) in &found {
                    let wanted = harness.model.get(key, harness.now_ms);
                    if wanted != Some(value) {
                        fail(format!(
                            "{} is {}, and should be {wanted:?}",
                            key.escape_ascii(),
                            value.escape_ascii()
                        ));
                    }
                    if gone.contains(key) {
                        fail(format!("{} was gone, and is back", key.escape_ascii()));
                    }
                }
                let live = harness.model.live(harness.now_ms).into_keys();
                gone.extend(live.filter(|key| !found.contains_key(key)));
            }
            dropped += harness.store().stats().tables_dropped;
        }
    }
    assert!(dropped > 0, "nothing was dropped");
    println!("{dropped} tables dropped, in {:.1} s", watch.seconds());
}
