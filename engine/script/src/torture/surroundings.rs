//! Adds regions, a cluster-wide TTL, a cache, routing and retries to a scenario in any mode, along with their faults.

use crate::base::hash::hash64_with;
use crate::base::rng::Rng;

/// The fraction of scenarios that have each feature.
const FEATURE_CHANCE: f64 = 0.3;
/// The fraction of scenarios in which every value expires. Those can't have transactions.
const CLUSTER_TTL_CHANCE: f64 = 0.15;
/// The fraction of steps that have one of this module's faults, and of those that read through the cache.
const FAULT_CHANCE: f64 = 0.1;
const CACHED_READ_CHANCE: f64 = 0.2;
const GATEWAYS: [&str; 4] = [
    "cache",
    "balancer healthcheck=200ms",
    "metadata refresh=500ms",
    "clients retries=2 backoff=20ms idempotent=on",
];

/// The checks that a stale read fails.
const FRESHNESS_CHECKS: [&str; 5] = [
    "linearizable",
    "causal",
    "sessions",
    "no-resurrection",
    "stays-absent",
];

/// Returns whether a scenario has to pass a check. One that reads through the cache may see stale values.
pub(super) fn is_promised(lines: &[String], check: &str) -> bool {
    !FRESHNESS_CHECKS.iter().any(|it| check.starts_with(it))
        || !lines.iter().any(|it| it.contains(" cached=yes"))
}

/// The size of the scenario's cluster, and the kinds of fault that it has enabled.
#[derive(Clone, Copy, Debug)]
pub(super) struct SurroundingFaults {
    pub(super) nodes: u32,
    pub(super) regions_max: u32,
    pub(super) outage_ms_max: u64,
    pub(super) kill: bool,
    pub(super) cut: bool,
    pub(super) clock: bool,
    pub(super) disk: bool,
}

#[derive(Debug)]
pub(super) struct Surroundings {
    rng: Rng,
    regions: u32,
    reads_cache: bool,
    faults: SurroundingFaults,
}

impl Surroundings {
    /// Chooses the seed's features, and adds them to `lines`, which start with the `cluster` line.
    pub(super) fn new(seed: u64, faults: SurroundingFaults, lines: &mut Vec<String>) -> Self {
        let (mut rng, mut regions) = (Rng::from_seed(hash64_with(seed, b"surroundings")), 1);
        if rng.chance(FEATURE_CHANCE) && faults.regions_max > 1 {
            // The number of zones must be a multiple of the number of regions.
            regions = if lines[0].contains(" zones=2 ") {
                2
            } else {
                faults.regions_max.min(3)
            };
            lines[0] += &format!(" regions={regions} regiondelay=3ms failover=500ms");
        }
        if rng.chance(CLUSTER_TTL_CHANCE) {
            lines[0] += &format!(" ttl={}ms", rng.between(300, 20_000));
        }
        let gateways = Vec::from_iter(GATEWAYS.into_iter().filter(|_| rng.chance(FEATURE_CHANCE)));
        lines.extend(gateways.iter().map(|&it| it.to_owned()));
        Self {
            regions,
            reads_cache: gateways.contains(&"cache") && rng.chance(0.7),
            faults,
            rng,
        }
    }

    pub(super) fn generate_step(&mut self) -> Vec<String> {
        let mut lines = match self.rng.chance(FAULT_CHANCE) {
            true => self.generate_fault(),
            false => Vec::new(),
        };
        if self.reads_cache && self.rng.chance(CACHED_READ_CHANCE) {
            lines.push(format!("get k{} cached=yes", self.rng.below(3)));
        }
        lines
    }

    /// The runner drops the lines for a feature that the scenario doesn't have.
    fn generate_fault(&mut self) -> Vec<String> {
        let (rng, faults) = (&mut self.rng, self.faults);
        let (region, pause) = (
            1 + rng.below(self.regions.into()) as u32,
            format!("run {}ms", rng.between(1, faults.outage_ms_max)),
        );
        // This is a node of a migration's new cluster.
        let node = format!("n{}", rng.between(101, 103));
        match rng.below(8) {
            0 if faults.cut => vec![format!("isolate region{region}")],
            1 if faults.kill && self.regions > 1 => {
                let mut lines = vec![
                    format!("kill region{region}"),
                    pause,
                    "target restart n1 n2 n3".to_owned(),
                ];
                // A few nodes may have joined since the start.
                let nodes = (region..=faults.nodes + 3).step_by(self.regions as usize);
                lines.extend(nodes.map(|node| format!("restart n{node}")));
                lines
            }
            2 if faults.kill => {
                let service = ["cache", "balancer", "metadata"][rng.index(3)];
                vec![
                    format!("{service} kill"),
                    pause,
                    format!("{service} restart"),
                ]
            }
            3 if faults.cut => vec![format!("isolate {node}")],
            4 if faults.clock => vec![format!("clock {node} {}300ms", ["+", "-"][rng.index(2)])],
            5 if faults.disk => vec![format!("disk {node} slow=10ms")],
            _ => vec![format!("from region{region}")],
        }
    }
}
