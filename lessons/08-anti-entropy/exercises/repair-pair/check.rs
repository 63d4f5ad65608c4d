//! Checks for the anti-entropy repair exercise. A model based on the engine's version vectors computes the versions
//! that each replica must keep.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::causal::{Actor, Dot, Relation, VersionVector};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A second repair finds nothing to send": 60 of generate_repeated_repair => check_second_repair_is_empty;
        rule "Only the leaves that differ are read, once each": 40 of generate_repair_counting_reads => check_leaf_read_count;
        engine "Every replica has the same values as the reference implementation":
            200 of random_steps => check_get_result;
        engine "The repair counts each version that one replica was missing":
            60 of random_steps => check_transfer_count;
    },
    adapters: None,
};

const NAMES: [&str; 3] = ["a", "b", "c"];
const KEYS: [&str; 4] = ["ann", "bob", "eve", "kim"];
const VALUES: [&str; 12] = [
    "milk", "tea", "pen", "eggs", "salt", "rice", "soap", "jam", "ink", "oil", "figs", "nuts",
];
const WORD_BYTES_MAX: usize = 8;
const GRACE_MAX: i128 = 100;
const TIME_MAX: i128 = 1_000;
const LEAVES: u64 = 8;

fn replica_creation_steps(many: usize, grace: i64) -> Vec<Step> {
    let made = (1..).zip(&NAMES[..many]);
    made.map(|(on, name)| call!("new", *name, grace).on(on))
        .collect()
}

fn repair_step(on: u64, other: u64, now: i64) -> Step {
    call!("repair", Value::Object(other), now).on(on)
}

fn examples() -> Vec<Example> {
    let (a, b) = (1, 2);
    let with = Value::Object;
    examples! {
        after replica_creation_steps(2, 10);
        "A delete reaches the replica that missed it":
            a.put("ann", "milk", 1), a.repair(with(b), 2), a.delete("ann", 3),
            b.repair(with(a), 4), b.get("ann") => Value::List(vec![]);
        "Concurrent writes are both kept":
            a.put("ann", "tea", 1), b.put("ann", "pen", 2),
            a.repair(with(b), 3), b.get("ann") => vec!["pen", "tea"];
        "A write that is concurrent with a delete is kept":
            a.put("ann", "milk", 1), a.repair(with(b), 2), a.delete("ann", 3),
            b.put("ann", "tea", 4), a.repair(with(b), 5), a.get("ann") => vec!["tea"];
        "A tombstone still exists one second before the grace period ends":
            a.put("ann", "milk", 1), a.repair(with(b), 2), a.delete("ann", 3),
            a.purge(12), a.repair(with(b), 12), a.get("ann") => Value::List(vec![]);
        "A deleted value comes back if its tombstone is purged too early":
            a.put("ann", "milk", 1), a.repair(with(b), 2), a.delete("ann", 3),
            a.purge(13), a.repair(with(b), 13), a.get("ann") => vec!["milk"];
        "Versions sent in both directions are counted":
            a.put("ann", "tea", 1), b.put("bob", "pen", 2), a.repair(with(b), 3) => 2;
    }
}

/// Returns a call's time argument, if it has one.
fn time_argument(step: &Step) -> Option<i128> {
    match step.method {
        "new" => None,
        _ => step.with.last()?.int(),
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    let made = steps.iter().take_while(|step| step.method == "new").count();
    let grace = steps.first().and_then(|step| step.with.get(1)?.int());
    let is_grace = grace.is_some_and(|grace| (1..=GRACE_MAX).contains(&grace));
    if !(2..=NAMES.len()).contains(&made)
        || !is_grace
        || steps[..made] != replica_creation_steps(made, grace.unwrap_or(1) as i64)
    {
        return false;
    }
    let is_made = |object: u64| (1..=made as u64).contains(&object);
    let is_word = |word: &Value| {
        word.text().is_some_and(|word| {
            (1..=WORD_BYTES_MAX).contains(&word.len())
                && word.bytes().all(|letter| letter.is_ascii_lowercase())
        })
    };
    let is_time = |now: &Value| {
        let now = now.int();
        now.is_some_and(|now| (0..=TIME_MAX).contains(&now))
    };
    let mut values = BTreeSet::new();
    let times: Vec<i128> = steps.iter().filter_map(time_argument).collect();
    times.is_sorted()
        && steps[made..].iter().all(|step| {
            is_made(step.on)
                && match (step.method, step.with.as_slice()) {
                    ("put", [key, value, now]) => {
                        is_word(key)
                            && is_word(value)
                            && is_time(now)
                            && values.insert(value.text().unwrap_or_default())
                    }
                    ("delete", [key, now]) => is_word(key) && is_time(now),
                    ("purge", [now]) => is_time(now),
                    ("repair", [Value::Object(other), now]) => {
                        is_made(*other) && *other != step.on && is_time(now)
                    }
                    ("get", [key]) => is_word(key),
                    ("told", []) => true,
                    _ => false,
                }
        })
}

// Generators for random test cases.

/// Generates random puts, deletes, purges and repairs, and returns them with the final time. Time sometimes jumps by a
/// full grace period, unless `grace` is the maximum.
fn random_changes_and_end_time(rng: &mut Rng, many: usize, grace: i64) -> (Vec<Step>, i64) {
    let mut steps = replica_creation_steps(many, grace);
    let (mut now, mut values) = (0, VALUES.iter());
    let keys = 1 + rng.index(KEYS.len());
    for _ in 0..rng.between(3, 14) {
        now += match rng.below(6) {
            0 if grace < GRACE_MAX as i64 => grace,
            _ => rng.below(3) as i64,
        };
        let on = rng.between(1, many as u64);
        let key = KEYS[rng.index(keys)];
        steps.push(match (rng.below(10), values.next()) {
            (0..=3, Some(value)) => call!("put", key, *value, now).on(on),
            (0..=5, _) => call!("delete", key, now).on(on),
            (6, _) => call!("purge", now).on(on),
            _ => repair_step(on, random_other_replica(rng, on, many), now),
        });
    }
    (steps, now)
}

fn random_other_replica(rng: &mut Rng, on: u64, many: usize) -> u64 {
    let further = rng.between(1, many as u64 - 1);
    (on - 1 + further) % many as u64 + 1
}

fn random_grace_period(rng: &mut Rng) -> i64 {
    rng.between(3, 12) as i64
}

fn generate_repeated_repair(rng: &mut Rng) -> Vec<Step> {
    let grace = random_grace_period(rng);
    let (mut steps, now) = random_changes_and_end_time(rng, 2, grace);
    let now = now + grace * rng.below(2) as i64;
    let on = rng.between(1, 2);
    steps.extend([repair_step(on, 3 - on, now), repair_step(on, 3 - on, now)]);
    steps
}

/// Generates a case that counts leaf reads on replica `b`. Only `a` starts repairs, and no tombstone is old enough to
/// be purged.
fn generate_repair_counting_reads(rng: &mut Rng) -> Vec<Step> {
    let (mut steps, now) = random_changes_and_end_time(rng, 2, GRACE_MAX as i64);
    steps.retain(|step| step.method != "repair" || step.on == 1);
    steps.extend([repair_step(1, 2, now), call!("told").on(2)]);
    steps
}

/// Generates random operations, and reads the most recently written key from both replicas after each repair.
fn random_steps(rng: &mut Rng) -> Vec<Step> {
    let grace = random_grace_period(rng);
    let (changes, _) = random_changes_and_end_time(rng, 3, grace);
    let mut steps: Vec<Step> = Vec::new();
    for step in changes {
        let of = |step: &Step| {
            step.with
                .first()
                .filter(|key| key.text().is_some())
                .cloned()
        };
        let mut written = steps.iter().rev().filter(|step| step.method != "new");
        let key = written.find_map(of);
        let sides = match step.with.first() {
            Some(Value::Object(other)) => vec![step.on, *other],
            _ => Vec::new(),
        };
        steps.push(step);
        for (on, key) in sides.into_iter().zip(core::iter::repeat(key)) {
            steps.extend(key.map(|key| call!("get", key).on(on)));
        }
    }
    steps
}

// Property checks, which validate the results of the learner's code.

fn replica_name(on: u64) -> &'static str {
    NAMES[(on as usize).saturating_sub(1) % NAMES.len()]
}

fn check_second_repair_is_empty(done: &[Done]) -> Result<(), Wrong> {
    let [.., before, last] = done else {
        return Ok(());
    };
    let is_again = last.step.method == "repair" && last.step == before.step;
    if !is_again || last.answer == 0.into() {
        return Ok(());
    }
    let Some(Value::Object(other)) = last.step.with.first() else {
        return Ok(());
    };
    Err(Wrong::answer(
        0,
        format!(
            "{0} and {1} were just repaired, and no time has passed. A repair must store and purge on both \
             replicas, so there should be nothing left to send.",
            replica_name(last.step.on),
            replica_name(*other)
        ),
    ))
}

fn check_leaf_read_count(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    // Skip the check for a replica that started a repair, because it may read its own leaves freely.
    let repairs = |done: &Done| done.step.method == "repair" && done.step.on == last.step.on;
    if last.step.method != "told" || before.iter().any(repairs) {
        return Ok(());
    }
    let model = Model::from_calls(before);
    let (differing, on) = (
        model.read[last.step.on as usize - 1],
        replica_name(last.step.on),
    );
    let read_count = last.answer.int().unwrap_or(0);
    if read_count == i128::from(differing) {
        return Ok(());
    }
    Err(Wrong::answer(
        differing,
        format!(
            "Across all repairs so far, the number of leaves that differed on {on} is {differing}. Read each of \
             those leaves exactly once, and no others."
        ),
    ))
}

fn check_get_result(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let ("get", [Value::Text(key)]) = (last.step.method, last.step.with.as_slice()) else {
        return Ok(());
    };
    let model = Model::from_calls(before);
    let expected = model.values((last.step.on as usize).saturating_sub(1), key);
    let got = last.answer.texts().unwrap_or_default();
    if got == expected {
        return Ok(());
    }
    let why = model.describe_difference(last.step.on, &expected, &got);
    Err(Wrong::answer(expected, why))
}

fn check_transfer_count(done: &[Done]) -> Result<(), Wrong> {
    let Some((last, before)) = done.split_last() else {
        return Ok(());
    };
    let ("repair", [Value::Object(other), now]) = (last.step.method, last.step.with.as_slice())
    else {
        return Ok(());
    };
    let (at, other) = (last.step.on as usize - 1, *other as usize - 1);
    let sent =
        Model::from_calls(before).repair_and_describe_transfers(at, other, now.int().unwrap_or(0));
    if last.answer == sent.len().into() {
        return Ok(());
    }
    let why = match sent.is_empty() {
        true => "Both replicas already had every version that the merge keeps.".to_owned(),
        false => format!("{}.", sent.join(", ")),
    };
    Err(Wrong::answer(sent.len(), why))
}

// The reference model of the replicas.

#[derive(Clone, Debug, PartialEq)]
struct Version {
    key: String,
    /// The value, or `None` for a tombstone.
    value: Option<String>,
    seen: VersionVector,
    written: i128,
    by: u64,
}

impl Version {
    fn happens_before(&self, other: &Self) -> bool {
        self.key == other.key && self.seen.compare(&other.seen) == Relation::Before
    }

    fn leaf_index(&self) -> u64 {
        self.key.bytes().map(u64::from).sum::<u64>() % LEAVES
    }
}

#[derive(Default)]
struct Model {
    grace: i128,
    /// The current versions on each replica.
    standing: [Vec<Version>; NAMES.len()],
    writes: [u64; NAMES.len()],
    /// For each replica, the number of leaves that other replicas had to read from it during repairs.
    read: [u64; NAMES.len()],
    /// Every write so far, in order.
    log: Vec<Version>,
}

impl Model {
    fn from_calls(done: &[Done]) -> Self {
        let mut model = Self::default();
        for Done { step, .. } in done {
            let at = (step.on as usize).saturating_sub(1);
            let now = time_argument(step).unwrap_or(0);
            match (step.method, step.with.as_slice()) {
                ("new", [_, grace]) => model.grace = grace.int().unwrap_or(0),
                ("put", [Value::Text(key), Value::Text(value), _]) => {
                    model.write(at, key, Some(value), now);
                }
                ("delete", [Value::Text(key), _]) => model.write(at, key, None, now),
                ("purge", _) => model.purge_expired_tombstones(at, now),
                ("repair", [Value::Object(other), _]) => {
                    _ = model.repair_and_describe_transfers(at, *other as usize - 1, now);
                }
                _ => {}
            }
        }
        model
    }

    fn write(&mut self, at: usize, key: &str, value: Option<&String>, written: i128) {
        let mut seen = VersionVector::default();
        let replaced = self.standing[at].extract_if(.., |version| version.key == key);
        replaced.for_each(|version| seen.join(&version.seen));
        self.writes[at] += 1;
        let by = at as u64 + 1;
        let actor = Actor::new(NodeId(by as u32), 1);
        (1..=self.writes[at]).for_each(|counter| seen.see(Dot { actor, counter }));
        let version = Version {
            key: key.to_owned(),
            value: value.cloned(),
            seen,
            written,
            by,
        };
        self.log.push(version.clone());
        self.standing[at].push(version);
    }

    fn purge_expired_tombstones(&mut self, at: usize, now: i128) {
        let grace = self.grace;
        self.standing[at]
            .retain(|version| version.value.is_some() || now - version.written < grace);
    }

    /// Synchronizes two replicas and returns a description of each version that was transferred.
    fn repair_and_describe_transfers(&mut self, at: usize, other: usize, now: i128) -> Vec<String> {
        let (mine, theirs) = (self.standing[at].clone(), self.standing[other].clone());
        let differs = |one: &[Version], two: &[Version]| -> BTreeSet<u64> {
            let lacking = one.iter().filter(|version| !two.contains(version));
            lacking.map(Version::leaf_index).collect()
        };
        let leaves = &differs(&mine, &theirs) | &differs(&theirs, &mine);
        self.read[other] += leaves.len() as u64;
        let mut both = mine.clone();
        both.extend(
            theirs
                .iter()
                .filter(|version| !mine.contains(version))
                .cloned(),
        );
        let standing: Vec<Version> = both
            .iter()
            .filter(|version| !both.iter().any(|other| version.happens_before(other)))
            .cloned()
            .collect();
        let mut sent = Vec::new();
        for (side, held) in [(at, &mine), (other, &theirs)] {
            for version in standing.iter().filter(|version| !held.contains(version)) {
                let what = match &version.value {
                    Some(value) => value.clone(),
                    None => format!("the tombstone for {}", version.key),
                };
                sent.push(format!("{} was missing {what}", NAMES[side]));
            }
        }
        for side in [at, other] {
            self.standing[side].clone_from(&standing);
            self.purge_expired_tombstones(side, now);
        }
        sent
    }

    fn values(&self, at: usize, key: &str) -> Vec<String> {
        let standing = self.standing[at]
            .iter()
            .filter(|version| version.key == key);
        let values: BTreeMap<&String, ()> = standing
            .filter_map(|version| Some((version.value.as_ref()?, ())))
            .collect();
        values.into_keys().cloned().collect()
    }

    /// Explains the first missing or unexpected value, for a failure message.
    fn describe_difference(&self, on: u64, expected: &[String], got: &[&str]) -> String {
        let on = replica_name(on);
        let missing = expected.iter().find(|value| !got.contains(&value.as_str()));
        let surplus = got
            .iter()
            .find(|value| !expected.iter().any(|other| other == *value));
        let of = |value: &str| {
            let mut log = self.log.iter();
            log.find(|version| version.value.as_deref() == Some(value))
        };
        let wrong = missing.map(String::as_str).or(surplus.copied());
        let Some((value, version)) = wrong.and_then(|value| Some((value, of(value)?))) else {
            return "The replica must return exactly the values that have not been superseded."
                .to_owned();
        };
        let later = self.log.iter().find(|later| version.happens_before(later));
        let what = |by: &Version| match by.value {
            Some(_) => "replaced",
            None => "deleted",
        };
        match (missing, later) {
            (Some(_), None) => {
                format!(
                    "No write to {} supersedes {value}, so the replica must keep it.",
                    version.key
                )
            }
            (Some(_), Some(by)) => format!(
                "{value} was {} on replica {} at time {}, but that change either hasn't reached {on} or has been \
                 purged. No version on {on} supersedes {value}, so {on} must have it.",
                what(by),
                replica_name(by.by),
                by.written
            ),
            (None, Some(by)) => format!(
                "{value} was {} on replica {} at time {}. After these calls, {on} must not have it.",
                what(by),
                replica_name(by.by),
                by.written
            ),
            (None, None) => format!("Replica {on} has not received {value}."),
        }
    }
}
