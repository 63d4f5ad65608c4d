//! Generates clients that compete for leases, and that probe each lease shortly before and after its deadline.

use super::Plan;
use crate::base::mutant::Mutant;
use crate::base::rng::Rng;

/// Gives the leases their own random numbers, so that they don't affect which other requests and faults a seed has.
const SEED_SALT: u64 = 0x1ea5e;
/// The fraction of steps that start with lease requests.
const STEP_PROBABILITY: f64 = 0.06;
const HOLDERS: [&str; 3] = ["ann", "bob", "eve"];

/// The state of the generator of lease requests.
#[derive(Debug)]
pub(super) struct LeaseClients {
    rng: Rng,
    /// The `table=` option of every request, with a leading space, or an empty string.
    table: String,
    rounds: usize,
}

impl LeaseClients {
    /// Returns `None` if the plan injects a bug that has nothing to do with expiry.
    pub(super) fn new(seed: u64, plan: &Plan, table: Option<&str>) -> Option<Self> {
        matches!(
            plan.mutant,
            None | Some(Mutant::ExpireEarly | Mutant::ExpireLate)
        )
        .then(|| Self {
            rng: Rng::from_seed(seed ^ SEED_SALT),
            table: table.map_or_else(String::new, |name| format!(" table={name}")),
            rounds: 0,
        })
    }

    /// Generates the lease requests of one step, if any. A lease is often still held afterward, when faults strike.
    pub(super) fn generate_requests(&mut self, gateways: &[u32]) -> Vec<String> {
        let Self { rng, table, rounds } = self;
        if gateways.is_empty() || !rng.chance(STEP_PROBABILITY) {
            return Vec::new();
        }
        *rounds += 1;
        // The short lease expires within a step. The long one spans crashes, network partitions and elections.
        let (name, ttl_ms, wait_ms) = match (rng.chance(0.6), rng.between(100, 400)) {
            (true, ttl_ms) => ("short", ttl_ms, ttl_ms),
            (false, ttl_ms) => ("long", 15 * ttl_ms, 20),
        };
        let first = rng.index(HOLDERS.len());
        let (holder, rival) = (HOLDERS[first], HOLDERS[(first + 1) % HOLDERS.len()]);
        let send = |rng: &mut Rng, request: String| {
            format!(
                "{request}{table} via n{}",
                gateways[rng.index(gateways.len())]
            )
        };
        let lease =
            |verb: &str, holder: &str| format!("lease {verb} {name} {holder} ttl={ttl_ms}ms");
        let mut lines = Vec::new();
        if rng.chance(0.3) {
            lines.push(send(
                rng,
                format!("start l{rounds}: {}", lease("acquire", rival)),
            ));
        }
        lines.push(send(rng, lease("acquire", holder)));
        for probe in 0..rng.between(1, 4) {
            lines.push(format!("run {}ms", rng.between(wait_ms / 3, wait_ms)));
            if rng.chance(0.3) {
                lines.push(send(rng, format!("start l{rounds}p{probe}: get {name}")));
            }
            let request = match rng.below(8) {
                0..=1 => lease("renew", holder),
                2 => lease("renew", rival),
                3 => format!("lease release {name} {holder}"),
                4 => format!("get {name}"),
                _ => lease("acquire", rival),
            };
            lines.push(send(rng, request));
        }
        lines
    }
}
