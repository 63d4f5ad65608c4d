//! Randomly chooses the cluster settings and the enabled faults for one seed of a leader-based mode.

use super::super::Plan;
use crate::base::mutant::Mutant;
use crate::base::rng::Rng;
use crate::blocking::RealStore;
use crate::node::ReplicationMode;

/// The highest replication factor of a scenario.
pub(super) const REPLICATION_MAX: u64 = 5;
/// The fraction of scenarios without faults, in which leadership and replicas move only on request.
const CALM: f64 = 0.05;
/// The fraction of scenarios with frequent splits, transfers and topology changes.
const CHURN: f64 = 0.25;

/// The settings that the generator depends on, and the faults and request types that are enabled.
#[derive(Clone, Debug)]
pub(super) struct LeaderFaultMix {
    pub(super) mode: ReplicationMode,
    /// The real store whose settings the cluster has, instead of random ones.
    pub(super) store: Option<RealStore>,
    pub(super) mutant: Option<Mutant>,
    pub(super) nodes: u32,
    pub(super) replication: u64,
    pub(super) heartbeat_ms: u64,
    pub(super) election_ms: u64,
    pub(super) wait: u64,
    pub(super) min_replicas: u64,
    /// The number of faults that can be active before a new one ends an earlier one.
    pub(super) overlap: usize,
    /// Whether splits, transfers and topology changes are frequent enough to overlap.
    pub(super) churn: bool,
    pub(super) kill: bool,
    pub(super) pause: bool,
    /// Whether disks are wiped, restored from backups or corrupted, and whether members are declared dead.
    pub(super) wipe: bool,
    pub(super) cut: bool,
    pub(super) hold: bool,
    pub(super) clock: bool,
    /// Whether disks are slow, fill up or fail an fsync.
    pub(super) disk: bool,
    pub(super) network: bool,
    pub(super) moves: bool,
    pub(super) splits: bool,
    pub(super) ttl: bool,
    pub(super) tokens: bool,
}

pub(super) fn pick_random<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.index(choices.len())]
}

impl LeaderFaultMix {
    pub(super) fn random(rng: &mut Rng, mode: ReplicationMode, plan: &Plan) -> Self {
        let is_targeted = plan
            .mutant
            .is_some_and(|bug| super::targeted::TARGETS.contains(&bug));
        // A targeted fragment has to know the role of every node.
        let (nodes, replication) = match plan.mutant {
            Some(Mutant::UnsafeMembership) => (4, 3),
            _ if is_targeted => (3, 3),
            _ => {
                let replication = pick_random(rng, &[1, 2, 3, 3, 3, 3, 3, 4, REPLICATION_MAX, 5]);
                (plan.nodes, replication.min(u64::from(plan.nodes)))
            }
        };
        let heartbeat_ms = pick_random(rng, &[50, 100, 100]);
        let mut replicas = || match mode == ReplicationMode::Primary && rng.chance(0.4) {
            true => rng.below(replication),
            false => 0,
        };
        let (wait, min_replicas) = (replicas(), replicas());
        let election_ms = heartbeat_ms * pick_random(rng, &[3, 3, 4, 5]);
        let overlap = pick_random(rng, &[1, 2, 2, 3, 5]);
        let is_calm = plan.mutant.is_none() && rng.chance(CALM);
        let churn = rng.chance(CHURN);
        let (moves, splits) = (churn || rng.chance(0.4), rng.chance(0.6));
        let (ttl, tokens) = (rng.chance(0.5), rng.chance(0.6));
        let mut on = |p: f64| !is_calm && rng.chance(p);
        Self {
            mode,
            store: None,
            mutant: plan.mutant,
            nodes,
            replication,
            heartbeat_ms,
            election_ms,
            wait,
            min_replicas,
            overlap,
            churn,
            kill: on(0.7) || plan.mutant.is_some(),
            pause: on(0.4),
            wipe: on(0.4) && plan.mutant.is_none(),
            cut: on(0.7),
            hold: on(0.4),
            clock: on(0.5),
            disk: on(0.5),
            network: on(0.5),
            moves: moves && !is_targeted,
            splits: splits && mode == ReplicationMode::Raft && !is_targeted,
            ttl,
            tokens: tokens || plan.mutant == Some(Mutant::IgnoreToken),
        }
    }

    /// Randomly enables the faults, and takes the sizes and the timers from a real store.
    pub(super) fn for_store(rng: &mut Rng, store: RealStore, plan: &Plan) -> Self {
        let mix = Self::random(rng, store.mode(), plan);
        let mut config = store.config();
        config.nodes = mix.nodes;
        config.scale_real_store(|_| false);
        let leaders = config.leaders;
        Self {
            store: Some(store),
            replication: config.replication as u64,
            heartbeat_ms: leaders.heartbeat.as_millis() as u64,
            election_ms: leaders.election.as_millis() as u64,
            wait: leaders.wait as u64,
            min_replicas: leaders.min_replicas as u64,
            splits: mix.splits && leaders.split_bytes > 0,
            ..mix
        }
    }

    fn random_network_faults(&self, rng: &mut Rng) -> String {
        let (loss, duplicate, reorder) = match self.network {
            true => (rng.below(10), rng.below(10), rng.below(20)),
            false => (0, 0, 0),
        };
        format!("loss={loss}% duplicate={duplicate}% reorder={reorder}%")
    }

    pub(super) fn random_cluster_line(&self, rng: &mut Rng, seed: u64) -> String {
        if let Some(store) = self.store {
            return format!(
                "cluster like={store} nodes={} backlog={} delay=1ms..{}ms {} seed={seed}",
                self.nodes,
                pick_random(rng, &[2, 20, 1_000]),
                2 + rng.below(20),
                self.random_network_faults(rng),
            );
        }
        let mut line = format!(
            "cluster nodes={} zones={} replication={} mode={} partitions={} heartbeat={}ms election={}ms backlog={}",
            self.nodes,
            1 + rng.below(2),
            self.replication,
            self.mode,
            pick_random(rng, &[1, 1, 2, 2, 3, 5]),
            self.heartbeat_ms,
            self.election_ms,
            pick_random(rng, &[1, 2, 5, 20, 1_000]),
        );
        line += &match self.mode {
            ReplicationMode::Raft => self.random_raft_settings(rng),
            _ => format!(" wait={} minreplicas={}", self.wait, self.min_replicas),
        };
        // A small memtable makes the logs and snapshots go through flushes and compactions.
        line += &format!(" memtable={}KiB", pick_random(rng, &[4, 16, 256, 256]));
        let faults = self.random_network_faults(rng);
        line += &format!(
            " detector={} gossip={}ms timeout={}ms delay=1ms..{}ms {faults}",
            pick_random(rng, &["swim", "swim", "phi", "off"]),
            rng.between(200, 1_000),
            rng.between(self.heartbeat_ms, 3 * self.election_ms),
            2 + rng.below(self.heartbeat_ms / 5),
        );
        if let Some(mutant) = self.mutant {
            line += &format!(" mutant={}", mutant.name());
        }
        format!("{line} seed={seed}")
    }

    fn random_raft_settings(&self, rng: &mut Rng) -> String {
        let (mut pre_vote, mut check_quorum) = (rng.chance(0.7), rng.chance(0.6));
        let mut lease_reads = rng.chance(0.4);
        match self.mutant {
            Some(Mutant::LeaseDrift) => (check_quorum, lease_reads) = (false, true),
            Some(Mutant::DeposedRead | Mutant::UnsafeMembership) => check_quorum = false,
            Some(Mutant::ForgetVote) => {
                (pre_vote, check_quorum, lease_reads) = (false, false, false);
            }
            _ => {}
        }
        let word = |on: bool| if on { "on" } else { "off" };
        let mut threshold = |low, high| match self.splits && rng.chance(0.3) {
            true => rng.between(low, high),
            false => 0,
        };
        format!(
            " prevote={} checkquorum={} leasereads={} splitsize={} splitrate={}",
            word(pre_vote),
            word(check_quorum),
            word(lease_reads),
            threshold(30, 100),
            threshold(3, 20),
        )
    }
}
