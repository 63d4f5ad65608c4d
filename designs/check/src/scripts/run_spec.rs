//! Plans the simulator runs that look for a counterexample to a design's claim. Each run's `RunSpec` sets which node
//! the fault hits, when the fault starts, which nodes the clients contact, and the random seed.
//!
//! There are thousands of combinations, but most are equivalent. The plan starts with the combinations in which bugs
//! are known to hide, with one client on each side of the fault, and then adds random ones.

use kvorum::base::rng::Rng;

use super::fault::InterviewFault;
use super::store::ScriptedStore;

/// The simulation seed of the first run. Each later run uses the next number.
const FIRST_SEED: u64 = 10;
/// The number of random runs that are added for each fault.
const RANDOM_RUNS: usize = 4;

/// When a fault strikes, relative to the clients' requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultTiming {
    /// Long enough before the requests for failure detection and failover to finish.
    Settled,
    /// Immediately before the requests.
    AtOnce,
    /// Immediately after the first write is answered.
    AfterAnswer,
    /// While the first write is in flight.
    InFlight,
    /// Shortly before the requests, so that they arrive during the failover.
    Midway,
}

impl FaultTiming {
    pub const ALL: &[Self] = &[
        Self::Settled,
        Self::AtOnce,
        Self::AfterAnswer,
        Self::InFlight,
        Self::Midway,
    ];
}

/// The node that a client contacts, relative to the fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ContactNodeChoice {
    /// The node that the fault hits.
    Victim,
    /// A replica that the fault spares.
    Peer,
    /// A node that the fault spares and that doesn't store the key.
    Bystander,
    /// The node with this index, modulo the number of nodes.
    Any(usize),
}

/// The choices that define one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunSpec {
    /// The simulation seed, which decides the placement of keys, the election timers and the message delays.
    pub seed: u64,
    /// The index of the node that the fault hits. The key's replicas come first, starting with the leader.
    pub victim: usize,
    /// Where the first and the second client are.
    pub spots: [ContactNodeChoice; 2],
    pub timing: FaultTiming,
    /// Whether message delays vary.
    pub jitter: bool,
}

impl RunSpec {
    /// The run for drawings and latency measurements, in which the first client contacts the first replica.
    pub const PLAIN: Self = Self {
        seed: FIRST_SEED,
        victim: 0,
        spots: [ContactNodeChoice::Victim, ContactNodeChoice::Peer],
        timing: FaultTiming::Settled,
        jitter: false,
    };

    /// Returns `count` stagings that differ only in their seeds.
    pub fn with_distinct_seeds(count: u64) -> Vec<Self> {
        let seeded = |seed| Self {
            seed,
            ..Self::PLAIN
        };
        (FIRST_SEED..FIRST_SEED + count).map(seeded).collect()
    }

    /// Plans the runs for one fault, using those of `timings` that make a difference to it.
    pub fn plan_runs(
        design: &ScriptedStore<'_>,
        fault: &InterviewFault,
        timings: &[FaultTiming],
    ) -> Vec<Self> {
        use ContactNodeChoice::{Any, Bystander, Peer, Victim};

        let timings = distinct_timings(fault, timings);
        let victims = victim_count(design, fault);
        let mut runs = Vec::new();
        for &timing in &timings {
            runs.push((0, [Victim, Peer], timing));
            runs.push((0, [Peer, Victim], timing));
        }
        runs.extend((1..victims).map(|victim| (victim, [Victim, Peer], timings[0])));
        runs.push((0, [Bystander, Victim], timings[0]));
        let planned = runs.len();
        // Days of simulated time are expensive, so a long fault gets no additional random runs.
        let random = if fault.is_long_running() {
            0
        } else {
            RANDOM_RUNS
        };
        let name = fault.id.bytes().map(u64::from).sum();
        let mut rng = Rng::from_seed(name);
        for _ in 0..random {
            let spots = [Any(rng.index(1 << 16)), Any(rng.index(1 << 16))];
            runs.push((rng.index(victims), spots, timings[rng.index(timings.len())]));
        }
        let staged = |(index, (victim, spots, timing))| Self {
            seed: FIRST_SEED + index as u64,
            victim,
            spots,
            timing,
            jitter: index >= planned,
        };
        runs.into_iter().enumerate().map(staged).collect()
    }
}

/// Returns the number of different nodes that a fault can hit: each replica, and one node that isn't a replica if some
/// zone has no replicas.
pub fn victim_count(design: &ScriptedStore<'_>, fault: &InterviewFault) -> usize {
    let (zones, copies) = (design.zones, design.options.replication);
    match fault.script_contains("{leader}") || fault.script_contains("{write quorum}") {
        true => 1,
        false => copies + usize::from(zones > copies),
    }
}

/// Drops the timings that would repeat another one under this fault.
fn distinct_timings(fault: &InterviewFault, timings: &[FaultTiming]) -> Vec<FaultTiming> {
    let Some(last) = fault.strikes.last() else {
        return vec![FaultTiming::Settled];
    };
    let waits = last.starts_with("run ");
    let differs = |timing: &FaultTiming| match timing {
        FaultTiming::Settled => waits || !timings.contains(&FaultTiming::AtOnce),
        FaultTiming::AtOnce => !waits || !fault.is_long_running(),
        FaultTiming::AfterAnswer => true,
        FaultTiming::InFlight => !fault.is_long_running(),
        FaultTiming::Midway => waits && !fault.is_long_running(),
    };
    timings.iter().copied().filter(differs).collect()
}
