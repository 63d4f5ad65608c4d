//! Checks for the sorted run merge exercise. The expected output comes from inserting the runs into a plain map, oldest
//! first.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;

use crate::{
    Checks, Done, Example, Step, Value, Wrong, adapters, call, examples, properties, record,
};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The merge keeps only the newest entry for each key": 200 of generate_short_runs => check_merged_entries;
        rule "The merge reads its runs lazily": 20 of generate_long_runs => check_merged_entries;
    },
    adapters: adapters!(),
};

const RUNS_MAX: usize = 4;
const ENTRIES_MAX: usize = 8;
const VALUE_BYTES_MAX: usize = 2;

/// A key and its value, or `None` for a tombstone.
type Entry = (u8, Option<Vec<u8>>);

fn entries_to_value(entries: &[Entry]) -> Value {
    let entry = |(key, value): &Entry| record!("Entry", &[*key], value.as_deref());
    Value::List(entries.iter().map(entry).collect())
}

fn merge_step(runs: &[Vec<Entry>], bottom: bool) -> Step {
    let runs: Vec<Value> = runs.iter().map(|run| entries_to_value(run)).collect();
    call!("merge_runs", runs, bottom)
}

fn examples() -> Vec<Example> {
    let put = |key, value: &str| (key, Some(value.as_bytes().to_vec()));
    let gone = |key| (key, None);
    let old = vec![put(b'a', "1"), put(b'c', "1")];
    let runs = |new: Entry| vec![entries_to_value(&[new]), entries_to_value(&old)];
    examples! {
        "The newest entry for a key wins":
            merge_runs(vec![entries_to_value(&[put(b'a', "2"), put(b'b', "2")]), entries_to_value(&old)], true)
            => entries_to_value(&[put(b'a', "2"), put(b'b', "2"), put(b'c', "1")]);
        "A tombstone is kept because older runs may contain the key":
            merge_runs(runs(gone(b'a')), false) => entries_to_value(&[gone(b'a'), put(b'c', "1")]);
        "A tombstone is dropped at the bottom level": merge_runs(runs(gone(b'b')), true) => entries_to_value(&old);
        "Merging zero runs returns no entries": merge_runs(Value::List(vec![]), true) => entries_to_value(&[]);
    }
}

/// Extracts a call's sorted runs, newest first, and whether they are at the bottom level.
fn parse_runs_and_bottom_flag(step: &Step) -> Option<(Vec<Vec<Entry>>, bool)> {
    let [runs, Value::Bool(bottom)] = step.with.as_slice() else {
        return None;
    };
    let entry = |entry: &Value| match entry.items()? {
        [Value::Bytes(key), value] => {
            let [key] = key.as_slice() else { return None };
            match value {
                Value::Bytes(value) => Some((*key, Some(value.clone()))),
                Value::Nothing => Some((*key, None)),
                _ => None,
            }
        }
        _ => None,
    };
    let run = |run: &Value| run.items()?.iter().map(entry).collect();
    let runs = runs.items()?.iter().map(run).collect::<Option<Vec<_>>>()?;
    Some((runs, *bottom))
}

fn is_valid_case(steps: &[Step]) -> bool {
    let run_fits = |run: &Vec<Entry>| {
        run.len() <= ENTRIES_MAX
            && run.is_sorted_by(|(a, _), (b, _)| a < b)
            && run.iter().all(|(key, value)| {
                let is_short = |value: &Vec<u8>| value.len() <= VALUE_BYTES_MAX;
                key.is_ascii_lowercase() && value.as_ref().is_none_or(is_short)
            })
    };
    steps.iter().all(|step| {
        let asked = parse_runs_and_bottom_flag(step).filter(|_| step.method == "merge_runs");
        asked.is_some_and(|(runs, _)| runs.len() <= RUNS_MAX && runs.iter().all(run_fits))
    })
}

// Generators for random test cases.

/// Generates sorted runs, newest first. A non-empty value is the number of its run, where 1 is the oldest.
fn random_runs(
    rng: &mut Rng,
    count: u64,
    letters: u8,
    share: f64,
    deletes: f64,
) -> Vec<Vec<Entry>> {
    let run = |age: u64| {
        let keys: Vec<u8> = (b'a'..b'a' + letters)
            .filter(|_| rng.chance(share))
            .collect();
        let entries = keys
            .into_iter()
            .take(ENTRIES_MAX)
            .map(|key| match rng.unit() {
                unit if unit < deletes => (key, None),
                unit if unit > 0.9 => (key, Some(Vec::new())),
                _ => (key, Some(age.to_string().into_bytes())),
            });
        entries.collect()
    };
    (1..=count).rev().map(run).collect()
}

fn generate_short_runs(rng: &mut Rng) -> Vec<Step> {
    let count = rng.below(RUNS_MAX as u64 + 1);
    let runs = random_runs(rng, count, 5, 0.6, 0.3);
    vec![merge_step(&runs, rng.chance(0.5))]
}

/// Generates long runs that have few keys in common.
fn generate_long_runs(rng: &mut Rng) -> Vec<Step> {
    let runs = random_runs(rng, 3, 26, 0.4, 0.0);
    vec![merge_step(&runs, rng.chance(0.5))]
}

// Property checks, which validate the results of the learner's code.

fn check_merged_entries(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let Some((runs, bottom)) = parse_runs_and_bottom_flag(step) else {
        return Ok(());
    };
    // Find the newest entry for each key, and the index of the run that contains it.
    let mut newest: BTreeMap<u8, (usize, &Option<Vec<u8>>)> = BTreeMap::new();
    for (number, run) in runs.iter().enumerate().rev() {
        newest.extend(run.iter().map(|(key, value)| (*key, (number, value))));
    }
    let left = newest
        .iter()
        .filter(|(_, (_, value))| value.is_some() || !bottom);
    let left: Vec<Entry> = left
        .map(|(key, (_, value))| (*key, (*value).clone()))
        .collect();
    let expected = entries_to_value(&left);
    if *answer == expected.with_records_as_lists() {
        return Ok(());
    }
    let got = answer.items().unwrap_or_default();
    let plain = expected.with_records_as_lists();
    let due = plain.items().unwrap_or_default();
    // Find the first position at which the actual and expected outputs differ.
    let at = due
        .iter()
        .zip(got)
        .take_while(|(due, got)| due == got)
        .count();
    let key = |entries: &[Value]| match entries.get(at)?.items()?.first()? {
        Value::Bytes(key) => key.first().copied(),
        _ => None,
    };
    let parted = [key(due), key(got)].into_iter().flatten().min();
    let why = parted.and_then(|key| Some((key, newest.get(&key)?)));
    let why = why.map(|(key, (number, value))| {
        let key = char::from(key);
        let place = ["newest", "second", "third", "fourth"][*number];
        match value {
            Some(value) => format!(
                "The newest entry for {key} is in the {place} run, and it has {}. The output must contain that \
                 entry and no older one.",
                match value.is_empty() {
                    true => "an empty value",
                    false => "a value",
                }
            ),
            None if bottom => format!(
                "The newest entry for {key} is a tombstone in the {place} run. It hides the key in all older runs. \
                 Because this is the bottom level, the tombstone itself is dropped too."
            ),
            None => format!(
                "The newest entry for {key} is a tombstone in the {place} run. It must be kept, because older runs \
                 may still contain the key."
            ),
        }
    });
    let why = why
        .unwrap_or_else(|| "The output must be sorted by key, with no duplicate keys.".to_owned());
    Err(Wrong::answer(expected, why))
}
