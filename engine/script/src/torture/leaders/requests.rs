//! Generates the client requests of a leader-based scenario.
//!
//! Every value is written once, so a checker can tell which write a read has seen. The first letter of a key says how
//! it is used: `k` keys get every kind of write, `c` keys are counters that are never deleted, `e` keys expire, and each
//! `u` key is written only once.

use super::settings::{LeaderFaultMix, pick_random};
use crate::base::rng::Rng;
use crate::blocking::RealStore;
use crate::node::ReplicationMode;

/// The keys that many requests share. Faults are aimed at their leaders.
pub(super) const SHARED_KEYS: [&str; 7] = ["k0", "k1", "k2", "c0", "c1", "e0", "e1"];
/// The first letter of the keys that are written only once.
pub(super) const WRITTEN_ONCE: char = 'u';

/// The state of the request generator.
#[derive(Debug, Default)]
pub(super) struct LeaderRequests {
    number: u64,
    /// The number of the last request that gave each shared key a value, so that a condition often holds.
    last_written: [u64; SHARED_KEYS.len()],
    /// The writes with an idempotency key that haven't been retried yet.
    retries: Vec<String>,
}

impl LeaderRequests {
    /// Generates a few requests through random `gateways`. Most are for one key, and most overlap.
    pub(super) fn generate_burst(
        &mut self,
        rng: &mut Rng,
        mix: &LeaderFaultMix,
        gateways: &[u32],
    ) -> Vec<String> {
        let mut key = rng.index(SHARED_KEYS.len());
        let mut lines = Vec::new();
        let count = pick_random(rng, &[1, 1, 2, 3, 5, 8]);
        for left in (0..count).rev() {
            self.number += 1;
            if rng.chance(0.2) {
                key = rng.index(SHARED_KEYS.len());
            }
            let via = pick_random(rng, gateways);
            let request = match rng.below(20) {
                0 if left == 0 => {
                    let level = pick_random(rng, &["", "", " read=one"]);
                    format!("scan limit={}{level}", pick_random(rng, &[3, 100]))
                }
                0..=6 => self.random_read(rng, mix, key),
                7..=9 if !self.retries.is_empty() => {
                    self.retries.swap_remove(rng.index(self.retries.len()))
                }
                _ => self.random_write(rng, mix, key),
            };
            let waits = request.starts_with("scan") || left == 0 && rng.chance(0.5);
            lines.push(match waits {
                true => format!("{request} via n{via}"),
                false => format!("start r{}: {request} via n{via}", self.number),
            });
            if !waits && rng.chance(0.3) {
                lines.push(format!("run {}ms", rng.between(1, 20)));
            }
        }
        lines
    }

    fn random_read(&self, rng: &mut Rng, mix: &LeaderFaultMix, key: usize) -> String {
        let option = match mix.store {
            // DynamoDB's reads are eventually consistent unless they ask for the leader.
            Some(RealStore::DynamoDb) => pick_random(rng, &["", " read=quorum", " read=quorum"]),
            _ => pick_random(rng, &["", "", "", " read=one", " session=s0"]),
        };
        format!("get {}{option}", SHARED_KEYS[key])
    }

    fn random_write(&mut self, rng: &mut Rng, mix: &LeaderFaultMix, key: usize) -> String {
        let (name, number, last) = (SHARED_KEYS[key], self.number, self.last_written[key]);
        let once = match mix.mode {
            ReplicationMode::Primary => 0.3,
            _ => 0.05,
        };
        let mut write = if rng.chance(once) {
            format!("put {WRITTEN_ONCE}{number} v{number}")
        } else if name.starts_with('c') {
            format!("incr {name} {}", pick_random(rng, &[1, 2, 3, 100, -7]))
        } else {
            self.last_written[key] = number;
            let ttl = match name.starts_with('e') && mix.ttl {
                true => format!(" ttl={}ms", rng.between(10, 3 * mix.election_ms)),
                false => String::new(),
            };
            match rng.below(10) {
                0 => format!("delete {name}"),
                1 => format!("delete {name} if=value:v{last}"),
                2..=3 => format!("cas {name} v{last} v{number}{ttl}"),
                4 => format!("put {name} v{number} if=absent{ttl}"),
                5 => format!("put {name} v{number} if=exists{ttl}"),
                _ => format!("put {name} v{number}{ttl}"),
            }
        };
        if mix.mode == ReplicationMode::Primary && rng.chance(0.2) {
            write += &format!(" wait={}", rng.below(mix.replication));
        }
        if mix.tokens && rng.chance(0.3) {
            write += &format!(" token={number}");
            self.retries.push(write.clone());
        } else if rng.chance(0.1) {
            write += " session=s0";
        }
        write
    }
}
