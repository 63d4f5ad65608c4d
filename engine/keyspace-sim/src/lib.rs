//! Deterministic fault testing of the live server's default table, behind `kvorum torture --server`.
//!
//! The nodes are the real [`kvorum_keyspace`] hosts, sessions and stores, on the simulator's network and disks. A seed
//! generates a [`TableScenario`], which is a short script of clients and faults. After its last line, all faults are
//! healed, the replicas must converge, and the checkers examine what the clients saw. A failing scenario is shrunk by
//! removing lines while the same check still fails.

mod check;
mod clients;
// The tests of `kvorum-keyspace` drive the cluster directly.
#[doc(hidden)]
pub mod cluster;
mod faults;
mod generate;
mod panics;
mod run;
mod scenario;
#[cfg(test)]
mod tests;

use core::convert::Infallible;
use std::collections::BTreeMap;

use kvorum::base::mutant::Mutant;
use kvorum::base::shrink::shrink_list;
use kvorum::check::History;
use kvorum::script::torture::{Outcomes, Plan};

pub use self::scenario::TableScenario;

/// The injected bugs that scenarios can expose in this table.
pub const MUTANTS: &[Mutant] = &[
    Mutant::SkipFsync,
    Mutant::IgnoreToken,
    Mutant::DeposedRead,
    Mutant::VoteForStaleLog,
    Mutant::EarlyAppendAck,
];

/// The default size of a generated scenario. A step is a fault, or a short sequence of related faults.
pub const DEFAULT_PLAN: Plan = Plan {
    nodes: 3,
    steps: 10,
    mutant: None,
};

/// The maximum number of runs spent on shrinking one failure.
const SHRINK_RUNS_MAX: usize = 300;

/// The result of running a scenario.
#[derive(Debug)]
#[non_exhaustive]
pub struct TableReport {
    /// The statistics, and the failure if there was one. A transaction after `WATCH` counts as a compare-and-set, and
    /// as contended if it was aborted. The faults are counted in [`faults`](Self::faults) instead.
    pub outcomes: Outcomes,
    /// How often each kind of fault took effect.
    pub faults: BTreeMap<&'static str, u64>,
    /// The number of snapshot pieces that nodes received.
    pub snapshot_pieces: u64,
    /// Whether the accuracy of TTLs wasn't checked, because a node had to guess the time after a clock was set back.
    pub skipped_ttl_check: bool,
    /// The requests of the `get` and `set` clients.
    pub registers: History,
    violated_rule: Option<&'static str>,
}

impl TableScenario {
    /// Runs the scenario and checks it. A panic in a node is reported as a failure.
    #[must_use]
    pub fn run(&self) -> TableReport {
        run::run_scenario(self)
    }

    /// Like [`run`](Self::run), but a failure's message and script describe a shorter scenario that fails the same check.
    #[must_use]
    pub fn run_and_shrink(&self) -> TableReport {
        let mut report = self.run();
        if report.violated_rule.is_some() {
            let Ok(_) = shrink_list(self.lines.clone(), 0, SHRINK_RUNS_MAX, |fewer| {
                let shorter = Self {
                    lines: fewer.to_vec(),
                    ..*self
                }
                .run();
                let still_fails = shorter.violated_rule == report.violated_rule;
                if still_fails {
                    report.outcomes.failure = shorter.outcomes.failure;
                }
                Ok::<_, Infallible>(still_fails)
            });
        }
        report
    }
}
