//! Randomly chooses the cluster settings and the enabled faults for one seed.

use super::Plan;
use crate::base::hash::hash64_with;
use crate::base::mutant::Mutant;
use crate::base::rng::Rng;
use crate::blocking::RealStore;

/// The category of a random scenario, which constrains its settings and faults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum ScenarioKind {
    /// Any settings and faults are allowed.
    #[default]
    Any,
    /// Repair is off, so hinted handoff alone must make the replicas converge. Faults that lose a coordinator's memory
    /// are disabled.
    HintsAlone,
    /// Each key has a single writer, read repair is blocking and no message is lost, so every key must be linearizable.
    Register,
    /// One client uses expiring registers, and there are no faults, so no result may be ambiguous.
    Healthy,
}

/// The faults and request types that are enabled in one scenario.
#[derive(Clone, Debug, Default)]
pub(super) struct FaultMix {
    pub(super) kind: ScenarioKind,
    pub(super) kill: bool,
    pub(super) pause: bool,
    pub(super) wipe: bool,
    /// If set, the only node that may lose its disk. Losing more disks could lose state that a majority committed.
    pub(super) wiped_only: Option<usize>,
    pub(super) cut: bool,
    pub(super) hold: bool,
    pub(super) clock: bool,
    /// Whether disks may fill up and later have free space again.
    pub(super) full: bool,
    /// Whether disks may be slow, fail an fsync, ignore an fsync or flip a bit.
    pub(super) disk: bool,
    pub(super) network: bool,
    /// Whether nodes join and leave the cluster.
    pub(super) moves: bool,
    /// Whether every read and write quorum has more than one replica.
    pub(super) majorities: bool,
    /// Whether requests use sessions. `tokens` enables idempotency keys, and `counters` enables the CRDT tables.
    pub(super) sessions: bool,
    pub(super) tokens: bool,
    pub(super) counters: bool,
    /// Whether the scenario has a table of compare-and-set registers, with bursts of requests on it.
    pub(super) registers: bool,
    pub(super) ttl: bool,
    /// Whether the requests include deletes.
    pub(super) deletes: bool,
}

fn pick_random<'a>(rng: &mut Rng, choices: &[&'a str]) -> &'a str {
    choices[rng.index(choices.len())]
}

impl FaultMix {
    /// Randomly enables each fault independently. Clock faults, full disks, CRDT requests and deletes are normally
    /// always on. With an injected bug (`hunts`), they are random too, because too many faults at once hide the bug.
    fn random(rng: &mut Rng, kind: ScenarioKind, hunts: bool) -> Self {
        let mut on = |p: f64| rng.chance(p);
        let (clock, full, counters, deletes) = match hunts {
            true => (on(0.4), on(0.2), on(0.4), on(0.7)),
            false => (true, true, true, true),
        };
        Self {
            kind,
            kill: on(0.6),
            pause: on(0.4),
            wipe: on(0.25),
            cut: on(0.6),
            hold: on(0.3),
            clock,
            full,
            disk: on(0.35),
            network: on(0.5),
            sessions: on(0.4),
            tokens: on(0.4),
            counters,
            ttl: on(0.2),
            deletes,
            ..Self::default()
        }
    }

    /// Randomly enables the faults, and the kinds of request that a real leaderless store has.
    pub(super) fn for_store(rng: &mut Rng, store: RealStore, plan: &Plan) -> Self {
        let mut mix = Self::random(rng, ScenarioKind::Any, true)
            .with_faults_for_mutant(plan.mutant)
            .with_consensus_workloads(rng, plan);
        // Only Cassandra has TTLs and lightweight transactions. Neither store has sessions or idempotency keys.
        let is_cassandra = store == RealStore::Cassandra;
        (mix.registers, mix.ttl) = (mix.registers && is_cassandra, mix.ttl && is_cassandra);
        (mix.sessions, mix.tokens, mix.counters) = (false, false, false);
        mix.majorities = true;
        mix
    }

    /// Disables the faults that this kind of scenario can't tolerate.
    fn without_intolerable_faults(mut self) -> Self {
        if self.kind == ScenarioKind::Healthy {
            return Self {
                kind: self.kind,
                registers: true,
                ..Self::default()
            };
        }
        if self.kind != ScenarioKind::Any {
            (self.kill, self.wipe, self.disk, self.ttl) = (false, false, false, false);
        }
        if self.kind == ScenarioKind::Register {
            (self.cut, self.hold, self.tokens) = (false, false, false);
            self.network = true;
        }
        self
    }

    /// Decides whether the scenario has registers and topology changes. Both use consensus, which can't tolerate a
    /// majority losing its disks, so disk loss is then limited to one node.
    ///
    /// Both are left off when the injected bug is in an unrelated component. Registers are also left off in scenarios
    /// whose requests can wait almost indefinitely.
    fn with_consensus_workloads(mut self, rng: &mut Rng, plan: &Plan) -> Self {
        // Registers have no hints, so their replicas converge only in scenarios that run repair.
        self.registers |=
            plan.mutant.is_none() && self.kind == ScenarioKind::Any && rng.chance(0.65);
        self.moves = match plan.mutant {
            Some(mutant) => is_topology_change_bug(mutant),
            None => self.kind != ScenarioKind::HintsAlone && rng.chance(0.65),
        };
        if self.wipe && !self.may_lose_all_disks() {
            self.wiped_only = Some(rng.index(plan.nodes as usize));
        }
        self
    }

    /// Returns whether every node's disk may lose data, which is allowed only if the scenario doesn't use consensus.
    pub(super) fn may_lose_all_disks(&self) -> bool {
        !self.registers && !self.moves
    }

    /// Returns whether a member may be removed as dead, along with its data. Such a node may restart before it learns
    /// of its removal. With a quorum of one, it would then answer requests as if it were still a replica.
    pub(super) fn may_remove_down_members(&self) -> bool {
        !self.wipe && self.majorities
    }

    /// Enables the faults and request types that are needed to expose the injected bug.
    fn with_faults_for_mutant(mut self, mutant: Option<Mutant>) -> Self {
        match mutant {
            Some(Mutant::SkipFsync | Mutant::EarlyAck) => {
                (self.kill, self.wipe, self.disk) = (true, false, false);
            }
            Some(Mutant::EagerRebuild | Mutant::ReuseDot) => {
                (self.kill, self.wipe, self.disk, self.hold) = (true, true, false, true);
            }
            // This bug needs a coordinator that can't reach a majority. Disable crashes, because a node restarted in
            // that state can't verify its clock and rejects writes.
            Some(Mutant::SloppyAsStrict) => {
                (self.cut, self.kill, self.wipe, self.disk) = (true, false, false, false)
            }
            Some(Mutant::PurgeEarly) => (self.deletes, self.cut) = (true, true),
            Some(Mutant::ForwardTwice) => (self.network, self.deletes) = (true, true),
            Some(Mutant::IgnoreToken) => (self.tokens, self.wipe) = (true, false),
            Some(Mutant::AddTwice) => {
                (self.counters, self.cut, self.deletes) = (true, true, false);
            }
            Some(Mutant::HastyRemove | Mutant::ForgetDeleted) => {
                (self.counters, self.deletes, self.cut) = (true, true, true);
            }
            Some(Mutant::LocalDeadline) => (self.ttl, self.clock) = (true, true),
            Some(Mutant::ExpireEarly | Mutant::ExpireLate) => self.registers = true,
            Some(Mutant::IgnoreSession) => (self.sessions, self.cut) = (true, true),
            Some(Mutant::RawClock) => (self.clock, self.wipe) = (true, false),
            Some(
                Mutant::EagerAccept
                | Mutant::LeaveProposal
                | Mutant::ReuseBallot
                | Mutant::EraseAtOnce
                | Mutant::ApplyTwice,
            ) => {
                self.registers = true;
                (self.kill, self.cut, self.wipe) = (true, true, false);
            }
            Some(Mutant::SkipEpoch | Mutant::NewQuorumOnly | Mutant::StreamWithoutTail) => {
                (self.cut, self.hold, self.wipe, self.kill) = (true, true, false, false);
            }
            Some(Mutant::ForgetAcceptors) => {
                (self.registers, self.kill, self.wipe) = (true, true, false);
            }
            _ => {}
        }
        self
    }
}

/// Returns whether the injected bug is in the consensus protocol for registers.
pub(super) fn is_register_bug(mutant: Mutant) -> bool {
    matches!(
        mutant,
        Mutant::EagerAccept
            | Mutant::LeaveProposal
            | Mutant::ReuseBallot
            | Mutant::EraseAtOnce
            | Mutant::ApplyTwice
    )
}

/// Randomly generates a `cluster` line and the matching set of enabled faults.
pub(super) fn random_cluster_line_and_faults(
    rng: &mut Rng,
    seed: u64,
    plan: &Plan,
) -> (String, FaultMix) {
    let kind = match plan.mutant {
        Some(Mutant::DropHints) => ScenarioKind::HintsAlone,
        Some(_) => ScenarioKind::Any,
        None => match rng.below(20) {
            0..=1 => ScenarioKind::HintsAlone,
            2..=3 => ScenarioKind::Register,
            4 => ScenarioKind::Healthy,
            _ => ScenarioKind::Any,
        },
    };
    let mut mix = FaultMix::random(rng, kind, plan.mutant.is_some())
        .without_intolerable_faults()
        .with_faults_for_mutant(plan.mutant)
        .with_consensus_workloads(rng, plan);
    let quorums = match (kind, plan.mutant) {
        // Avoid W=3: with one full disk no write would reach three replicas in time, and a writer whose put failed has
        // no context for its next put.
        (ScenarioKind::Register, _) => "read=2 write=2",
        (_, Some(_)) => "read=2 write=2",
        _ => pick_random(
            rng,
            &[
                "read=2 write=2",
                "read=2 write=2",
                "read=1 write=2",
                "read=3 write=2",
                "read=1 write=3",
                "read=quorum write=quorum",
                "read=1 write=1",
                "read=local_quorum write=each_quorum",
            ],
        ),
    };
    // A local quorum is a single replica if the zone has only one.
    mix.majorities = !quorums.contains("=1") && !quorums.contains("local");
    let conflict = match (kind, plan.mutant) {
        (ScenarioKind::Register, _) => "siblings",
        (_, Some(Mutant::RawClock)) => "lww",
        (_, Some(Mutant::DropSibling | Mutant::ReuseDot)) => "siblings",
        _ => pick_random(rng, &["siblings", "siblings", "lww"]),
    };
    let mut line = format!(
        "cluster nodes={} zones={} replication=3 {quorums} conflict={conflict}",
        plan.nodes,
        1 + rng.below(2),
    );
    for setting in [
        random_maintenance_settings(rng, seed, kind, plan.mutant),
        random_read_settings(rng, kind, plan.mutant),
        random_network_settings(rng, &mix, plan.mutant),
    ] {
        line.push(' ');
        line.push_str(&setting);
    }
    if let Some(mutant) = plan.mutant {
        line.push_str(&format!(" mutant={}", mutant.name()));
    }
    (format!("{line} seed={seed}"), mix)
}

/// Returns whether the injected bug only appears during a topology change.
pub(super) fn is_topology_change_bug(mutant: Mutant) -> bool {
    matches!(
        mutant,
        Mutant::SkipEpoch
            | Mutant::NewQuorumOnly
            | Mutant::ForgetAcceptors
            | Mutant::StreamWithoutTail
    )
}

fn random_maintenance_settings(
    rng: &mut Rng,
    seed: u64,
    kind: ScenarioKind,
    mutant: Option<Mutant>,
) -> String {
    let sloppy = match (kind, mutant) {
        (ScenarioKind::Register, _) => "off",
        (_, Some(Mutant::SloppyAsStrict)) => "off",
        _ => pick_random(rng, &["off", "off", "on"]),
    };
    let (hints, repair) = match (kind, mutant) {
        (ScenarioKind::HintsAlone, _) => ("on", "off"),
        (_, Some(Mutant::StaleLeaf)) => ("off", "500ms"),
        (_, Some(Mutant::NewQuorumOnly | Mutant::StreamWithoutTail)) => ("off", "10s"),
        (_, Some(Mutant::SloppyAsStrict)) => ("on", "2s"),
        _ => (
            pick_random(rng, &["on", "on", "off"]),
            pick_random(rng, &["200ms", "500ms", "1s"]),
        ),
    };
    let purge = match (kind, mutant) {
        (ScenarioKind::HintsAlone, _) => "off",
        (ScenarioKind::Healthy, _) | (_, Some(Mutant::PurgeEarly)) => "safe",
        _ => pick_random(rng, &["off", "safe", "safe"]),
    };
    let (purge_every, grace) = (rng.between(300, 3_000), rng.below(2_000));
    // The real stores' rules have their own generator, so that the hunts for injected bugs keep their seeds.
    let mut rules = Rng::from_seed(hash64_with(seed, b"rules"));
    let mut chooses = |p| kind == ScenarioKind::Any && mutant.is_none() && rules.chance(p);
    let sloppy_reads = if sloppy == "on" && chooses(0.6) {
        "on"
    } else {
        "off"
    };
    // The even spread changes the placement once the register table has four or five replicas.
    let even_zones = if chooses(0.5) { "on" } else { "off" };
    let window = match chooses(0.5) {
        true => format!("hintfrom=outage hintwindow={}ms", rules.between(50, 2_000)),
        false => "hintfrom=write hintwindow=3h".to_owned(),
    };
    format!(
        "sloppy={sloppy} sloppyreads={sloppy_reads} evenzones={even_zones} hints={hints} {window} repair={repair} \
         purge={purge} purgeevery={purge_every}ms grace={grace}ms detector={} gossip={}ms health={}",
        pick_random(rng, &["swim", "swim", "phi", "off"]),
        rng.between(100, 1_000),
        pick_random(rng, &["on", "off"]),
    )
}

fn random_read_settings(rng: &mut Rng, kind: ScenarioKind, mutant: Option<Mutant>) -> String {
    let repair = match (kind, mutant) {
        (ScenarioKind::HintsAlone, _) | (_, Some(Mutant::StaleLeaf)) => "off",
        (_, Some(Mutant::NewQuorumOnly | Mutant::StreamWithoutTail)) => "off",
        (ScenarioKind::Register, _) => "blocking",
        (_, Some(Mutant::BackwardRepair)) => "async",
        _ => pick_random(rng, &["off", "async", "blocking"]),
    };
    let timeout_ms = match kind {
        ScenarioKind::Register => 600_000,
        _ => rng.between(200, 800),
    };
    format!(
        "readrepair={repair} digests={} hedge={} timeout={timeout_ms}ms",
        pick_random(rng, &["on", "off"]),
        pick_random(rng, &["off", "p99", "8ms"]),
    )
}

pub(super) fn random_network_settings(
    rng: &mut Rng,
    mix: &FaultMix,
    mutant: Option<Mutant>,
) -> String {
    if mutant == Some(Mutant::ForwardTwice) {
        return format!(
            "delay=1ms..{}ms loss=0% duplicate=20% reorder=20%",
            2 + rng.below(20)
        );
    }
    let (loss, duplicate, reorder) = match (mix.network, mix.kind) {
        (false, _) => (0, 0, 0),
        (true, ScenarioKind::Register) => (0, rng.below(10), rng.below(20)),
        (true, _) => (rng.below(10), rng.below(10), rng.below(20)),
    };
    format!(
        "delay=1ms..{}ms loss={loss}% duplicate={duplicate}% reorder={reorder}%",
        2 + rng.below(20),
    )
}
