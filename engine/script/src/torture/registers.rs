//! Generates bursts of compare-and-set requests that contend for a few keys through several nodes.

use super::settings::FaultMix;
use crate::base::rng::Rng;

/// The name of the table that holds the compare-and-set registers.
pub(super) const REGISTERS: &str = "reg";
/// The fraction of steps that are bursts of register requests, in a scenario that has registers.
pub(super) const BURSTS: f64 = 0.45;
/// The number of register keys that hold strings (`WORDS`) and that hold integers (`NUMBERS`).
const WORDS: u64 = 3;
const NUMBERS: u64 = 2;
/// The number of distinct string values. It is small so that a randomly guessed condition often holds.
const VALUES: u64 = 4;
/// A write is retried only within this many requests of its first attempt.
const RETRIED_WITHIN: u64 = 20;

/// Returns the names of all register keys.
pub(super) fn register_keys() -> impl Iterator<Item = String> {
    let words = (0..WORDS).map(|key| format!("w{key}"));
    words.chain((0..NUMBERS).map(|key| format!("c{key}")))
}

/// The state of the generator of compare-and-set requests.
#[derive(Debug, Default)]
pub(super) struct RegisterRequestGenerator {
    number: u64,
    /// The estimated version of each key, used to guess version conditions.
    versions: [u64; (WORDS + NUMBERS) as usize],
    /// The most recent write with an idempotency key, saved for a retry, and its request number.
    retry: Option<(String, u64)>,
}

impl RegisterRequestGenerator {
    /// Generates a burst of requests on one or two keys. Most are sent without waiting, so that they overlap.
    pub(super) fn generate_burst(
        &mut self,
        rng: &mut Rng,
        mix: &FaultMix,
        down: &[bool],
    ) -> Vec<String> {
        let up: Vec<usize> = (0..down.len()).filter(|node| !down[*node]).collect();
        if up.is_empty() {
            return Vec::new();
        }
        let mut keys = [rng.index(self.versions.len()); 2];
        if rng.chance(0.3) {
            keys[1] = rng.index(self.versions.len());
        }
        let count = rng.between(3, 20);
        let mut lines = Vec::new();
        for number in 0..count {
            let via = up[rng.index(up.len())] + 1;
            let key = keys[rng.index(2)];
            self.number += 1;
            let request = self
                .random_retry(rng)
                .unwrap_or_else(|| self.random_request(rng, mix, key));
            // Usually wait for the last request of a burst, so that the next burst starts after it completes.
            let waits = rng.chance(0.1) || number + 1 == count && rng.chance(0.7);
            let start = match waits {
                true => String::new(),
                false => format!("start c{}: ", self.number),
            };
            lines.push(format!("{start}{request} table={REGISTERS} via n{via}"));
            if rng.chance(0.1) {
                lines.push(format!("run {}ms", rng.between(1, 30)));
            }
        }
        lines
    }

    /// Randomly returns a retry of the most recent write with an idempotency key. An old write is never retried,
    /// because a register only deduplicates its latest writes.
    fn random_retry(&mut self, rng: &mut Rng) -> Option<String> {
        let number = self.retry.as_ref()?.1;
        if self.number - number > RETRIED_WITHIN {
            self.retry = None;
        } else if rng.chance(0.3) {
            return self.retry.take().map(|(change, _)| change);
        }
        None
    }

    fn random_request(&mut self, rng: &mut Rng, mix: &FaultMix, key: usize) -> String {
        let kind = rng.below(20);
        if kind < 4 {
            let level = match rng.chance(0.25) {
                true => " read=local_serial",
                false => "",
            };
            return format!("get {}{level}", key_name(key));
        }
        let about = self.versions[key] + rng.below(2);
        // Assume that about half of the writes succeed.
        self.versions[key] += u64::from(rng.chance(0.5));
        let change = match key >= WORDS as usize {
            true => random_counter_request(rng, &key_name(key), kind, about),
            false => random_text_request(rng, &key_name(key), kind, about),
        };
        if !(mix.tokens && rng.chance(0.3)) {
            return change;
        }
        let change = format!("{change} token={}", self.number);
        self.retry = Some((change.clone(), self.number));
        change
    }
}

fn key_name(key: usize) -> String {
    match (key as u64).checked_sub(WORDS) {
        None => format!("w{key}"),
        Some(key) => format!("c{key}"),
    }
}

fn random_value(rng: &mut Rng) -> String {
    format!("v{}", rng.below(VALUES))
}

fn random_text_request(rng: &mut Rng, key: &str, kind: u64, about: u64) -> String {
    let new = random_value(rng);
    match kind {
        4..=8 => format!("cas {key} {} {new}", random_value(rng)),
        9 => format!("put {key} {new} if=absent"),
        10 => format!("put {key} {new} if=exists"),
        11..=12 => format!("put {key} {new} if=version:{about}"),
        13..=15 => format!("put {key} {new} if=any"),
        16 => format!("delete {key} if=value:{new}"),
        17 => format!("delete {key} if=any"),
        // Incrementing a string is invalid, so this exercises the rejection.
        18 if rng.chance(0.3) => format!("incr {key} 1"),
        _ => format!("put {key} {new} if=value:{}", random_value(rng)),
    }
}

fn random_counter_request(rng: &mut Rng, key: &str, kind: u64, about: u64) -> String {
    match kind {
        4 => format!("put {key} {} if=version:{about}", rng.below(10)),
        5 => format!("delete {key} if=version:{about}"),
        6 => format!("delete {key} if=exists"),
        7..=9 => format!("incr {key} -{}", rng.between(1, 9)),
        _ => format!("incr {key} {}", rng.between(1, 3)),
    }
}
