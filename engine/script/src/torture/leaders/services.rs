//! Generates the commands of the data services, which a scenario mixes with its requests and faults.
//!
//! Transactions use the same keys as the single-key requests, so the two contend for them.

use super::settings::{LeaderFaultMix, pick_random};
use crate::base::mutant::Mutant;
use crate::base::rng::Rng;

#[derive(Debug)]
pub(super) struct ServiceClients {
    number: u64,
    migrates: bool,
    has_readers: bool,
    /// The lines that create the stream's readers. They run at random steps, so that a backfill meets writes.
    setup: Vec<String>,
    /// The transactions with an idempotency key that haven't been retried yet.
    retries: Vec<String>,
}

impl ServiceClients {
    /// Chooses the seed's services.
    pub(super) fn new(rng: &mut Rng, mix: &LeaderFaultMix) -> (Self, Vec<String>) {
        let migrates = mix
            .mutant
            .map_or(rng.chance(0.3), |bug| bug == Mutant::CutoverWithoutFence);
        let mut lines = vec![
            format!(
                "coordinator recovery={}",
                pick_random(rng, &["off", "on", "on takeover=1ms", "on takeover=200ms"])
            ),
            format!(
                "blobs chunk=4 grace={}ms",
                pick_random(rng, &[0, 20, 1_000])
            ),
        ];
        let (rate, poll_ms) = (
            pick_random(rng, &[5, 30, 1_000]),
            pick_random(rng, &[100, 400, 1_000]),
        );
        let is_mixed = |rng: &mut Rng| mix.mutant.is_none() && rng.chance(0.5);
        let migration = migrates.then(|| {
            format!(
                "migration start partitions={} rate={rate} method={}",
                rng.between(1, 3),
                if is_mixed(rng) {
                    "dual-writes"
                } else {
                    "stream"
                }
            )
        });
        let (mut setup, has_readers) = (Vec::new(), !migrates || is_mixed(rng));
        if has_readers {
            setup.extend([
                "index create local scope=local".to_owned(),
                format!("index create global rate={rate} poll={poll_ms}ms"),
            ]);
            if mix.mutant.is_none() && rng.chance(0.2) {
                // An index must rebuild itself when it misses records. A consumer can't.
                lines.push(format!("stream retention={}ms", poll_ms + 1_000));
            } else {
                setup.push(format!(
                    "consumer create audit poll={poll_ms}ms checkpoint={}ms",
                    pick_random(rng, &[0, 1_000])
                ));
            }
        }
        if let Some(line) = migration {
            let position = if has_readers {
                rng.index(setup.len() + 1)
            } else {
                0
            };
            setup.insert(position, line);
        }
        (
            Self {
                number: 0,
                migrates,
                has_readers,
                setup,
                retries: Vec::new(),
            },
            lines,
        )
    }

    pub(super) fn generate_commands(&mut self, rng: &mut Rng, mix: &LeaderFaultMix) -> Vec<String> {
        let mut commands = Vec::from_iter(self.setup.pop_if(|_| rng.chance(0.3)));
        commands.extend(self.random_race(rng, mix));
        let migrates = self.migrates && (!self.has_readers || rng.chance(0.6));
        let worker = if migrates {
            "migration {}"
        } else {
            pick_random(rng, &["consumer {} audit", "index {} global"])
        };
        match rng.below(20) {
            0..=7 => commands
                .extend((0..pick_random(rng, &[1, 1, 2, 3])).map(|_| self.random_transaction(rng))),
            8..=9 => {
                let point = pick_random(
                    rng,
                    &[
                        "",
                        " after=prepare",
                        " after=decision",
                        " after=first-commit",
                    ],
                );
                commands.extend([
                    self.random_transaction(rng),
                    format!("coordinator kill{point}"),
                ]);
            }
            10..=11 => commands.push("coordinator restart".to_owned()),
            12..=13 => commands
                .extend((0..pick_random(rng, &[1, 2, 3])).map(|_| self.random_blob_command(rng))),
            14..=16 => commands
                .push(worker.replace("{}", pick_random(rng, &["kill", "restart", "restart"]))),
            17 if migrates => {
                commands.push(format!(
                    "target {}",
                    pick_random(
                        rng,
                        &["kill n1", "kill n2", "restart n1 n2", "restart n1 n2"]
                    )
                ));
            }
            _ if migrates => commands.push("migration cutover timeout=1s".to_owned()),
            _ => commands.push(format!(
                "query {} t{}",
                pick_random(rng, &["global", "local"]),
                self.number
            )),
        }
        let mut lines = Vec::new();
        for command in commands {
            self.number += 1;
            lines.push(format!("start s{}: {command}", self.number));
            if rng.chance(0.6) {
                lines.push(format!("run {}ms", rng.between(1, mix.heartbeat_ms)));
            }
        }
        if rng.chance(0.3) {
            lines.push(format!("wait s{}", self.number));
        }
        lines
    }

    /// Sometimes generates commands whose race is too narrow for independent random commands to hit often.
    fn random_race(&mut self, rng: &mut Rng, mix: &LeaderFaultMix) -> Vec<String> {
        let bugs = [
            Mutant::UnlockEarly,
            Mutant::ReadOnce,
            Mutant::CutoverWithoutFence,
        ];
        let bug = mix
            .mutant
            .or(Some(pick_random(rng, &bugs)).filter(|_| rng.chance(0.1)));
        let n = self.number;
        match bug.filter(|_| rng.chance(0.5)) {
            Some(Mutant::UnlockEarly) => vec![
                format!("transact check a{n} if=absent, put b{n} t{n}"),
                format!("transact check b{n} if=absent, put a{n} t{n}"),
            ],
            Some(Mutant::ReadOnce) => vec![
                "transact get c0, get c1".to_owned(),
                "transact incr c0 1, incr c1 -1".to_owned(),
            ],
            Some(Mutant::CutoverWithoutFence) if self.migrates => {
                let writes = (0..4).map(|index| format!("put m{n}-{index} t{n}"));
                ["migration cutover".to_owned()]
                    .into_iter()
                    .chain(writes)
                    .collect()
            }
            _ => Vec::new(),
        }
    }

    fn random_transaction(&mut self, rng: &mut Rng) -> String {
        self.number += 1;
        let (number, first) = (self.number, rng.below(3));
        let (one, other) = (
            format!("k{first}"),
            format!("k{}", (first + 1 + rng.below(2)) % 3),
        );
        let condition = pick_random(rng, &["exists", "exists", "absent"]);
        let mut line = match rng.below(10) {
            0..=1 => return "transact get c0, get c1, get k0, get k1, get k2".to_owned(),
            2..=3 if !self.retries.is_empty() => {
                return self.retries.swap_remove(rng.index(self.retries.len()));
            }
            2..=5 => format!(
                "transact incr c{} -{number} min=-99, incr c{} {number}",
                first % 2,
                1 - first % 2
            ),
            6 => format!("transact put {one} t{number}, delete {other}, incr c0 1"),
            7 => format!("transact put {one} t{number} if={condition}, put {other} t{number}"),
            _ => format!("transact check {one} if={condition}, put {other} t{number}"),
        };
        line += &format!(" timeout={}ms", pick_random(rng, &[50, 500, 2_000]));
        if rng.chance(0.4) {
            line += &format!(" token={number}");
            self.retries.push(line.clone());
        }
        line
    }

    fn random_blob_command(&mut self, rng: &mut Rng) -> String {
        self.number += 1;
        let value = format!("{:04}", self.number).repeat(1 + rng.index(3));
        match rng.below(10) {
            0..=3 => format!(
                "blob put b0 {value}{}",
                pick_random(rng, &["", "", " crash=1"])
            ),
            4..=5 => "blob get b0".to_owned(),
            6 => "blob delete b0".to_owned(),
            _ => "blob collect".to_owned(),
        }
    }
}
