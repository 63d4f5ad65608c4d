//! Generates the client requests of a random scenario.

use super::settings::{FaultMix, ScenarioKind};
use super::types;
use crate::base::rng::Rng;

/// The number of keys that a scenario writes. It is small so that writes conflict.
const KEYS: usize = 5;
/// The number of clients. Each client issues one request at a time.
const CLIENTS: u64 = 4;

/// The state of the request generator. `bound` records which keys have a context variable.
#[derive(Debug, Default)]
pub(super) struct RequestGenerator {
    bound: [bool; KEYS],
    number: u64,
    /// The most recent write with an idempotency key, saved for a retry.
    retry: Option<String>,
}

impl RequestGenerator {
    pub(super) fn generate_request(
        &mut self,
        rng: &mut Rng,
        mix: &FaultMix,
        down: &[bool],
    ) -> Option<String> {
        let up: Vec<usize> = (0..down.len()).filter(|node| !down[*node]).collect();
        if up.is_empty() {
            return None;
        }
        let via = up[rng.index(up.len())] + 1;
        self.number += 1;
        if mix.kind == ScenarioKind::Register {
            return Some(match rng.chance(0.8) {
                true => self.random_single_writer_request(rng, via),
                false => self.random_crdt_request(rng, mix, via),
            });
        }
        let line = match rng.below(12) {
            0..=1 if mix.counters => self.random_crdt_request(rng, mix, via),
            2 if rng.chance(0.3) => format!("scan prefix=k via n{via}"),
            3 if self.retry.is_some() => {
                let retry = self.retry.take()?;
                return Some(format!("{retry} via n{via}"));
            }
            _ => self.random_plain_request(rng, mix, via),
        };
        Some(line)
    }

    /// Returns a `start` prefix half of the time, and otherwise an empty string. Started requests overlap later ones,
    /// while the others are ordered before them.
    fn random_start_prefix(&self, rng: &mut Rng) -> String {
        match rng.chance(0.5) {
            true => format!("start r{}: ", self.number),
            false => String::new(),
        }
    }

    fn random_plain_request(&mut self, rng: &mut Rng, mix: &FaultMix, via: usize) -> String {
        let key = rng.index(KEYS);
        let number = self.number;
        let start = self.random_start_prefix(rng);
        let context = match self.bound[key] && rng.chance(0.6) {
            true => format!(" context=$k{key}"),
            false => String::new(),
        };
        let session = match mix.sessions && rng.chance(0.5) {
            true => format!(" session=s{}", rng.below(2)),
            false => String::new(),
        };
        match rng.below(10) {
            0..=4 => {
                let ttl = match mix.ttl && rng.chance(0.3) {
                    true => format!(" ttl={}ms", rng.between(100, 5_000)),
                    false => String::new(),
                };
                if mix.tokens && ttl.is_empty() && rng.chance(0.4) {
                    // Omit the context. A retry must be identical to the original, and the context variable may change
                    // in between.
                    let put = format!("put k{key} v{number} token={number}");
                    self.retry = Some(put.clone());
                    return format!("{start}{put} via n{via}");
                }
                // A client may reuse the context that its own put returned, without a get in between.
                let bind = match rng.chance(0.3) {
                    true => format!(" as $k{key}"),
                    false => String::new(),
                };
                self.bound[key] |= start.is_empty() && !bind.is_empty();
                format!("{start}put k{key} v{number} via n{via}{bind}{context}{ttl}{session}")
            }
            5 if mix.deletes => format!("{start}delete k{key} via n{via}{context}{session}"),
            6..=7 => {
                self.bound[key] = true;
                format!("get k{key} via n{via} as $k{key}{session}")
            }
            _ => format!("{start}get k{key} via n{via}{session}"),
        }
    }

    /// Generates a request on a CRDT table: an update, a removal or a read.
    fn random_crdt_request(&mut self, rng: &mut Rng, mix: &FaultMix, via: usize) -> String {
        let (request, again) = types::random_crdt_request(rng, mix, self.number);
        if again {
            self.retry = Some(request.clone());
        }
        let start = match request.starts_with("get ") {
            true => String::new(),
            false => self.random_start_prefix(rng),
        };
        let (request, bind) = match request.split_once(" as ") {
            Some((request, bind)) => (request, format!(" as {bind}")),
            None => (request.as_str(), String::new()),
        };
        format!("{start}{request} via n{via}{bind}")
    }

    /// Generates a request for a single-writer workload. Each put uses the context of the key's previous put, and reads
    /// may overlap the writes.
    fn random_single_writer_request(&mut self, rng: &mut Rng, via: usize) -> String {
        let key = rng.index(KEYS);
        let number = self.number;
        let client = 1 + rng.below(CLIENTS);
        match rng.below(3) {
            0 => {
                let context = match self.bound[key] {
                    true => format!(" context=$k{key}"),
                    false => String::new(),
                };
                self.bound[key] = true;
                format!("put k{key} v{number} via n{via} as $k{key}{context}")
            }
            1 => format!("start r{number}: get k{key} via n{via}"),
            _ => format!("get k{key} via n{via} client={client}"),
        }
    }
}
