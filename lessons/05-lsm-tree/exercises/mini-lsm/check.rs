//! Checks for the LSM tree exercise. The store must behave like a plain map across flushes, compactions and power
//! failures, and its scans must match those of the engine's store.

use core::ops::Bound;
use std::sync::Arc;

use kvorum::Result as EngineResult;
use kvorum::base::rng::Rng;
use kvorum::storage::{Options, Store};
use kvorum::vfs::MemoryDisk;

use crate::durable::{CUT, DurabilityModel};
use crate::{
    Checks, Done, Example, Step, Value, Wrong, adapters, call, examples, properties, record,
};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A deleted key stays deleted after a restart": 1 of delete_and_restart => check_store_results;
        rule "Flushes, compactions, and restarts preserve every value": 120 of generate_without_crashes => check_store_results;
        rule "A read rarely accesses a run that doesn't contain its key": 10 of generate_many_runs => check_store_results;
        rule "A power failure loses no acknowledged writes": 200 of generate_power_cuts => check_store_results;
        rule "Flushes and compactions survive a power failure at any step": 200 of generate_interrupted_flush_or_compaction => check_store_results;
        engine "Scans and reads match the engine's store": 40 of generate_scans => check_against_engine;
    },
    adapters: adapters!(),
};

const CALLS_MAX: usize = 60;
const VALUE_BYTES_MAX: usize = 3;
/// The maximum number of bytes of a torn write that survive a power failure. No frame is longer than this.
const KEPT_MAX: i128 = 16;
/// The fixed part of the limit on total file size after a compaction, in bytes. Each live key adds `KEY_BYTES_MAX`.
const FILES_BYTES_MAX: usize = 100;
const KEY_BYTES_MAX: usize = 30;

fn open_store_step() -> Step {
    call!("new", record!("Disk"))
}

fn examples() -> Vec<Example> {
    let both = || vec![record!("Entry", b"a", b"2"), record!("Entry", b"b", b"2")];
    examples! {
        after vec![open_store_step()];
        "A value can be read after a flush": put(b"a", b"1"), flush(), get(b"a") => b"1";
        "A delete hides a value that was flushed earlier":
            put(b"a", b"1"), flush(), delete(b"a"), get(b"a") => Value::Nothing;
        "A scan merges the runs and the memtable":
            put(b"b", b"1"), flush(), put(b"a", b"2"), put(b"b", b"2"), scan(b"a", b"c") => both();
        "A new store is empty": get(b"a") => Value::Nothing;
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_key = |key: &Vec<u8>| matches!(key.as_slice(), [b'a'..=b'z']);
    steps.len() <= CALLS_MAX
        && steps.first() == Some(&open_store_step())
        && steps[1..]
            .iter()
            .all(|step| match (step.method, step.with.as_slice()) {
                ("put", [Value::Bytes(key), Value::Bytes(value)]) => {
                    is_key(key) && (1..=VALUE_BYTES_MAX).contains(&value.len())
                }
                ("get" | "delete", [Value::Bytes(key)]) => is_key(key),
                ("scan", [Value::Bytes(start), Value::Bytes(end)]) => is_key(start) && is_key(end),
                ("flush" | "compact" | "restart", []) => true,
                ("power_cut", [Value::Int(changes), Value::Int(kept)]) => {
                    *changes >= 1 && (0..=KEPT_MAX).contains(kept)
                }
                _ => false,
            })
}

// Generators for random test cases.

const KEYS: [&[u8]; 4] = [b"a", b"b", b"c", b"d"];

fn random_write(rng: &mut Rng, number: usize) -> Step {
    let key = KEYS[rng.index(KEYS.len())];
    match rng.below(3) {
        0 => call!("delete", key),
        _ => call!("put", key, number.to_string().as_bytes()),
    }
}

fn random_power_cut(rng: &mut Rng, changes_max: u64) -> Step {
    call!(
        "power_cut",
        rng.between(1, changes_max),
        rng.below(KEPT_MAX as u64 + 1)
    )
}

fn with_final_reads(mut steps: Vec<Step>) -> Vec<Step> {
    steps.extend(KEYS.map(|key| call!("get", key)));
    steps
}

/// This case runs first, because a longer one may find the returning key only by the space that it takes.
fn delete_and_restart(_: &mut Rng) -> Vec<Step> {
    vec![
        open_store_step(),
        call!("put", b"a", b"1"),
        call!("delete", b"a"),
        call!("restart"),
        call!("get", b"a"),
    ]
}

fn generate_without_crashes(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![open_store_step()];
    for number in 1..rng.between(6, 24) as usize {
        steps.push(match rng.below(10) {
            0..2 => call!("flush"),
            2 => call!("compact"),
            3 => call!("restart"),
            _ => random_write(rng, number),
        });
    }
    with_final_reads(steps)
}

/// Generates several sorted runs with disjoint keys, followed by a get of every key.
fn generate_many_runs(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![open_store_step()];
    let letters: Vec<u8> = (b'a'..=b'r').collect();
    for run in letters.chunks(rng.between(3, 5) as usize) {
        steps.extend(run.iter().map(|key| call!("put", &[*key], b"1")));
        steps.push(call!("flush"));
    }
    steps.extend(letters.iter().rev().map(|key| call!("get", &[*key])));
    steps
}

fn generate_power_cuts(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![open_store_step()];
    for number in 1..rng.between(6, 24) as usize {
        steps.push(match rng.below(12) {
            0..2 => call!("flush"),
            2 => call!("compact"),
            3 => call!("restart"),
            4..7 => random_power_cut(rng, 3),
            _ => random_write(rng, number),
        });
    }
    with_final_reads(steps)
}

/// Generates some writes and flushes, followed by a flush or compaction that a power failure interrupts.
fn generate_interrupted_flush_or_compaction(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![open_store_step()];
    for number in 1..rng.between(4, 12) as usize {
        if rng.chance(0.3) {
            steps.push(call!("flush"));
        }
        steps.push(random_write(rng, number));
    }
    steps.push(random_power_cut(rng, 8));
    steps.push(match rng.below(3) {
        0 => call!("flush"),
        _ => call!("compact"),
    });
    with_final_reads(steps)
}

fn generate_scans(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![open_store_step()];
    for number in 1..rng.between(6, 20) as usize {
        steps.push(match rng.below(10) {
            0 => call!("flush"),
            1 => call!("compact"),
            2..5 => call!("scan", KEYS[rng.index(4)], KEYS[rng.index(4)]),
            5 => call!("get", KEYS[rng.index(4)]),
            _ => random_write(rng, number),
        });
    }
    steps.push(call!("scan", KEYS[0], KEYS[3]));
    steps
}

// Property checks, which validate the results of the learner's code.

fn check_store_results(done: &[Done]) -> Result<(), Wrong> {
    let store = DurabilityModel::from_calls(done)?;
    match done.last() {
        Some(Done { step, answer }) if step.method == "compact" && answer.text() != Some(CUT) => {
            let (bytes, living) = (
                answer.int().unwrap_or(0) as usize,
                *store.live_key_count_range().end(),
            );
            match bytes <= FILES_BYTES_MAX + KEY_BYTES_MAX * living {
                true => Ok(()),
                false => Err(Wrong::rule(format!(
                    "After this compaction, the files total {bytes} bytes for {living} live keys. The store is \
                     keeping data that no read can return anymore."
                ))),
            }
        }
        _ => Ok(()),
    }
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    if !["get", "scan"].contains(&step.method) {
        return Ok(());
    }
    let expected = replay_on_engine(done.iter().map(|done| &done.step))
        .map_err(|error| Wrong::rule(format!("The engine's store returned an error: {error}")))?;
    match *answer == expected.with_records_as_lists() {
        true => Ok(()),
        false => Err(Wrong::answer(
            expected,
            match step.method {
                "get" => "The engine's store returns the expected value after the same calls.",
                _ => {
                    "The engine's store returns the expected entries. A scan includes its start key and excludes its \
                 end key."
                }
            },
        )),
    }
}

/// Replays `steps` on the engine's store and returns the result of the last get or scan.
fn replay_on_engine<'a>(steps: impl Iterator<Item = &'a Step>) -> EngineResult<Value> {
    let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    let mut answer = Value::Nothing;
    for step in steps {
        match (step.method, step.with.as_slice()) {
            ("put", [Value::Bytes(key), Value::Bytes(value)]) => {
                store.put(key, value)?;
            }
            ("delete", [Value::Bytes(key)]) => {
                store.delete(key)?;
            }
            ("flush", _) => store.flush()?,
            ("compact", _) => store.compact(b"", None)?,
            ("get", [Value::Bytes(key)]) => answer = store.get(key)?.as_deref().into(),
            ("scan", [Value::Bytes(start), Value::Bytes(end)]) => {
                let mut range = store.range(Bound::Included(start), Bound::Excluded(end))?;
                let mut entries: Vec<Value> = Vec::new();
                while let Some((key, value)) = range.next()? {
                    entries.push(record!("Entry", key, value));
                }
                answer = entries.into();
            }
            _ => {}
        }
    }
    Ok(answer)
}
