//! Checks for the versioned map exercise. The engine's conditional writes determine which calls must succeed.

use std::sync::Arc;

use kvorum::base::rng::Rng;
use kvorum::storage::{Condition, Durability, Options, Store, WriteBatch};
use kvorum::vfs::MemoryDisk;
use kvorum::{Error, Result as EngineResult};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties, record};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "When several writers expect the same version, only one succeeds": 60 of generate_competing_writers => check_one_writer_wins;
        rule "A key never reuses a version number": 60 of random_steps => check_versions_increase;
        engine "The results match the conditional writes in Kvorum's engine": 80 of random_steps => check_against_engine;
    },
    adapters: None,
};

const KEYS: [&[u8]; 3] = [b"a", b"b", b"c"];
const VALUE_BYTES_MAX: usize = 6;
const VERSION_MAX: i128 = 9;

fn examples() -> Vec<Example> {
    examples! {
        "A get returns the value and its version":
            new(), put(b"a", b"milk"), get(b"a") => record!("Versioned", b"milk", 1);
        "Each put increments the version": new(), put(b"a", b"milk"), put(b"a", b"tea") => 2;
        "A put with an outdated version is rejected":
            new(), put(b"a", b"milk"), put(b"a", b"tea"), put(b"a", b"eggs", 1) => Value::Nothing;
        "A put with version 0 is rejected if the key has a value":
            new(), put(b"a", b"milk"), put(b"a", b"tea", 0) => Value::Nothing;
        "A deleted key has no value":
            new(), put(b"a", b"milk"), delete(b"a"), get(b"a") => Value::Nothing;
        "Deleting a key a second time returns false":
            new(), put(b"a", b"milk"), delete(b"a"), delete(b"a") => false;
    }
}

/// Extracts a call's key, value (empty if it has none) and expected version.
fn parse_key_value_and_version(step: &Step) -> Option<(&[u8], &[u8], Option<i128>)> {
    let (key, value, version) = match (step.method, step.with.as_slice()) {
        ("get", [Value::Bytes(key)]) => (key, &[][..], None),
        ("put", [Value::Bytes(key), Value::Bytes(value), version @ ..]) => {
            (key, value.as_slice(), version.first())
        }
        ("delete", [Value::Bytes(key), version @ ..]) => (key, &[][..], version.first()),
        _ => return None,
    };
    Some((key, value, version.and_then(Value::int)))
}

fn is_valid_case(steps: &[Step]) -> bool {
    steps.first() == Some(&call!("new"))
        && steps[1..].iter().all(|step| {
            parse_key_value_and_version(step).is_some_and(|(key, value, version)| {
                KEYS.contains(&key)
                    && (step.method != "put" || (1..=VALUE_BYTES_MAX).contains(&value.len()))
                    && version.is_none_or(|version| (0..=VERSION_MAX).contains(&version))
            })
        })
}

// Generators for random test cases.

/// Generates a few puts and occasional deletes, followed by three writers that all expect the latest version.
fn generate_competing_writers(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![call!("new")];
    let puts = rng.between(1, 3);
    for number in 0..puts {
        if number > 0 && rng.chance(0.3) {
            steps.push(call!("delete", b"a"));
        }
        steps.push(call!("put", b"a", b"milk"));
    }
    for writer in ["phone", "laptop", "tablet"] {
        steps.push(call!("put", b"a", writer.as_bytes(), puts));
    }
    steps
}

fn random_steps(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![call!("new")];
    for _ in 0..rng.between(4, 14) {
        let key = KEYS[rng.index(8).saturating_sub(5)];
        let mut step = match rng.below(10) {
            0..6 => call!("put", key, [&b"milk"[..], b"tea", b"eggs"][rng.index(3)]),
            6..8 => call!("delete", key),
            _ => call!("get", key),
        };
        if step.method != "get" && rng.chance(0.5) {
            step.with.push(rng.below(5).into());
        }
        steps.push(step);
    }
    steps
}

// Property checks, which validate the results of the learner's code.

fn lossy_text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

fn check_one_writer_wins(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let Some((key, value, Some(seen))) = parse_key_value_and_version(&last.step) else {
        return Ok(());
    };
    // Find the call that returned the expected version for this key, then look for a later write that changed the key.
    let Some(given) = before.iter().position(|done| {
        done.answer.int() == Some(seen)
            && parse_key_value_and_version(&done.step).is_some_and(|(of, ..)| of == key)
    }) else {
        return Ok(());
    };
    let winner = before[given + 1..].iter().find(|done| {
        let changed = !matches!(done.answer, Value::Nothing | Value::Bool(false));
        changed && parse_key_value_and_version(&done.step).is_some_and(|(of, ..)| of == key)
    });
    let (value, key) = (lossy_text(value), lossy_text(key));
    match (winner, last.answer.int()) {
        (Some(winner), Some(_)) => {
            let change = match parse_key_value_and_version(&winner.step) {
                Some((_, first, _)) if winner.step.method == "put" => {
                    format!("'{}' was written first", lossy_text(first))
                }
                _ => "it was deleted".to_owned(),
            };
            Err(Wrong::rule(format!(
                "Key {key} was no longer at version {seen}, because {change}. The put of '{value}' must be \
                     rejected, or that update is lost."
            )))
        }
        (None, None) => Err(Wrong::rule(format!(
            "Key {key} was still at version {seen}, so the put of '{value}' must succeed."
        ))),
        _ => Ok(()),
    }
}

fn check_versions_increase(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let (Some((key, ..)), Some(version)) =
        (parse_key_value_and_version(&last.step), last.answer.int())
    else {
        return Ok(());
    };
    let earlier = before.iter().filter_map(|done| {
        let (of, ..) = parse_key_value_and_version(&done.step)?;
        done.answer.int().filter(|_| of == key)
    });
    match earlier.max() {
        Some(highest) if highest >= version => Err(Wrong::rule(format!(
            "Key {0} already reached version {highest}, so the new version must be higher. Otherwise, a \
             client that read an old value could pass the version check.",
            lossy_text(key)
        ))),
        _ => Ok(()),
    }
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let Some((key, _, condition)) = parse_key_value_and_version(step) else {
        return Ok(());
    };
    let steps = done.iter().map(|done| &done.step);
    let (expected, before) = replay_on_engine(steps, key).map_err(|error| {
        Wrong::rule(format!(
            "Kvorum's engine could not compute the expected result: {error}"
        ))
    })?;
    if *answer == expected.with_records_as_lists() {
        return Ok(());
    }
    let key = lossy_text(key);
    let before = match before {
        (Some(now), _) => format!("Before this call, key {key} was at version {now}."),
        (None, Some(last)) => {
            format!("Before this call, key {key} had no value, and its last version was {last}.")
        }
        (None, None) => format!("Before this call, key {key} had never been written."),
    };
    let asks = match condition {
        None => String::new(),
        Some(0) => " Version 0 matches only a key that has no value.".to_owned(),
        Some(version) => format!(" The call requires version {version}."),
    };
    Err(Wrong::answer(expected, before + &asks))
}

/// A key's current version, and the highest version that it has ever had.
type Versions = (Option<u64>, Option<u64>);

/// Replays `steps` on the engine's store. Returns the result of the last step and the versions of `key` before that
/// step.
fn replay_on_engine<'a>(
    steps: impl Iterator<Item = &'a Step>,
    key: &[u8],
) -> EngineResult<(Value, Versions)> {
    let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    let at = |place: &str, key: &[u8]| [place.as_bytes(), key].concat();
    let number = |place: &str, key: &[u8]| -> EngineResult<Option<u64>> {
        let found = store.get(&at(place, key))?;
        Ok(found.and_then(|bytes| Some(u64::from_be_bytes(bytes.as_ref().try_into().ok()?))))
    };
    let (mut answer, mut before) = (Value::Nothing, (None, None));
    for step in steps {
        before = (number("now/", key)?, number("last/", key)?);
        let Some((key, value, condition)) = parse_key_value_and_version(step) else {
            continue;
        };
        let now = at("now/", key);
        let mut conditions: Vec<Condition> = match condition {
            None => Vec::new(),
            Some(0) => vec![Condition::Absent(now.clone().into())],
            Some(version) => {
                let version = (version as u64).to_be_bytes().to_vec();
                vec![Condition::Equals(now.clone().into(), version.into())]
            }
        };
        let mut batch = WriteBatch::new();
        let next = number("last/", key)?.unwrap_or(0) + 1;
        let done = match step.method {
            "get" => {
                let version = number("now/", key)?;
                let value = store.get(&at("value/", key))?.unwrap_or_default();
                answer = version.map_or(Value::Nothing, |version| {
                    record!("Versioned", value.as_ref(), version)
                });
                continue;
            }
            "delete" => {
                conditions.push(Condition::Present(now.clone().into()));
                batch.delete(now);
                [Value::from(true), Value::from(false)]
            }
            _ => {
                batch.put(now, next.to_be_bytes());
                batch.put(at("last/", key), next.to_be_bytes());
                batch.put(at("value/", key), value);
                [Value::from(next), Value::Nothing]
            }
        };
        let [accepted, refused] = done;
        answer = match store.write_if(&conditions, &batch, Durability::Memory) {
            Ok(_) => accepted,
            Err(Error::Conflict { .. }) => refused,
            Err(error) => return Err(error),
        };
    }
    Ok((answer, before))
}
