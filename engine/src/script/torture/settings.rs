//! What one seed's cluster is, and which faults its scenario may use.

use super::Plan;
use crate::base::mutant::Mutant;
use crate::base::rng::Rng;

/// A kind of scenario.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum ScenarioKind {
    /// Any settings, any faults.
    #[default]
    Any,
    /// Repair is off: hints alone must bring replicas together, so nothing that loses a coordinator's memory.
    HintsAlone,
    /// One writer a key, reads that repair before they answer, no message lost: every key is a register.
    Register,
    /// One client uses expiring registers, and there are no faults, so no result may be ambiguous.
    Healthy,
}

/// The faults of one scenario, each on or off.
#[derive(Clone, Debug, Default)]
pub(super) struct Mix {
    pub(super) kind: ScenarioKind,
    pub(super) kill: bool,
    pub(super) pause: bool,
    pub(super) wipe: bool,
    /// The only node that may lose its disk, where losing more would lose what a majority has agreed on.
    pub(super) wiped_only: Option<usize>,
    pub(super) cut: bool,
    pub(super) hold: bool,
    pub(super) clock: bool,
    /// A disk without room, and room again.
    pub(super) full: bool,
    /// Disks that are slow, fail a sync, lie or lose a bit.
    pub(super) disk: bool,
    pub(super) network: bool,
    /// Whether members come and go.
    pub(super) moves: bool,
    /// Whether no replica answers a read or a write alone.
    pub(super) majorities: bool,
    /// Sessions, tokens, changes and scans among the requests.
    pub(super) sessions: bool,
    pub(super) tokens: bool,
    pub(super) counters: bool,
    /// A table of registers, and bursts of changes of it.
    pub(super) registers: bool,
    pub(super) ttl: bool,
    /// Whether replicas agree without being asked to: repair or hints are on.
    pub(super) deletes: bool,
}

fn pick<'a>(rng: &mut Rng, choices: &[&'a str]) -> &'a str {
    choices[rng.index(choices.len())]
}

impl Mix {
    /// Draws the mix, each fault by itself. Wrong clocks, full disks, removes and deletes are in every scenario; where a
    /// planted bug is hunted they are drawn like the others, since too much at once hides it.
    fn draw(rng: &mut Rng, kind: ScenarioKind, hunts: bool) -> Self {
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

    /// Leaves out what the kind of scenario does not bear.
    fn tamed(mut self) -> Self {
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

    /// Draws whether there are registers, and whether members come and go; and leaves out what agreement does not bear,
    /// that a majority loses its disks. Bugs of other parts are hunted without either, where they show; registers share
    /// no time with requests that may wait for ever.
    fn with_agreement(mut self, rng: &mut Rng, plan: &Plan) -> Self {
        // Registers have no hints, so their replicas converge only in scenarios that run repair.
        self.registers |=
            plan.mutant.is_none() && self.kind == ScenarioKind::Any && rng.chance(0.65);
        self.moves = match plan.mutant {
            Some(mutant) => is_of_moves(mutant),
            None => self.kind != ScenarioKind::HintsAlone && rng.chance(0.65),
        };
        if self.wipe && !self.spoils_disks() {
            self.wiped_only = Some(rng.index(plan.nodes as usize));
        }
        self
    }

    /// Whether any disk may lose what it holds.
    pub(super) fn spoils_disks(&self) -> bool {
        !self.registers && !self.moves
    }

    /// Whether a member may be given up for dead, with what it holds. It may be up again before it hears of that, and
    /// what one replica may answer alone it would answer as if it were an owner still.
    pub(super) fn gives_up_members(&self) -> bool {
        !self.wipe && self.majorities
    }

    /// Turns on what a planted bug needs to show.
    fn baited(mut self, mutant: Option<Mutant>) -> Self {
        match mutant {
            Some(Mutant::SkipFsync | Mutant::EarlyAck) => {
                (self.kill, self.wipe, self.disk) = (true, false, false);
            }
            Some(Mutant::EagerRebuild | Mutant::ReuseDot) => {
                (self.kill, self.wipe, self.disk, self.hold) = (true, true, false, true);
            }
            // A coordinator without a majority: one that was started there does not know the time, and takes no write.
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

/// Whether a planted bug breaks the agreement of owners.
pub(super) fn is_of_registers(mutant: Mutant) -> bool {
    matches!(
        mutant,
        Mutant::EagerAccept
            | Mutant::LeaveProposal
            | Mutant::ReuseBallot
            | Mutant::EraseAtOnce
            | Mutant::ApplyTwice
    )
}

/// Draws a cluster line, and the mix of faults that goes with it.
pub(super) fn settings(rng: &mut Rng, seed: u64, plan: &Plan) -> (String, Mix) {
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
    let mut mix = Mix::draw(rng, kind, plan.mutant.is_some())
        .tamed()
        .baited(plan.mutant)
        .with_agreement(rng, plan);
    let quorums = match (kind, plan.mutant) {
        // With a full disk no write has three copies in time, and who was refused does not know what to go on from.
        (ScenarioKind::Register, _) => "read=2 write=2",
        (_, Some(_)) => "read=2 write=2",
        _ => pick(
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
    // A quorum of a zone is one owner where the zone has no other.
    mix.majorities = !quorums.contains("=1") && !quorums.contains("local");
    let conflict = match (kind, plan.mutant) {
        (ScenarioKind::Register, _) => "siblings",
        (_, Some(Mutant::RawClock)) => "lww",
        (_, Some(Mutant::DropSibling | Mutant::ReuseDot)) => "siblings",
        _ => pick(rng, &["siblings", "siblings", "lww"]),
    };
    let mut line = format!(
        "cluster nodes={} zones={} replication=3 {quorums} conflict={conflict}",
        plan.nodes,
        1 + rng.below(2),
    );
    for setting in [
        upkeep(rng, kind, plan.mutant),
        reading(rng, kind, plan.mutant),
        network(rng, &mix, plan.mutant),
    ] {
        line.push(' ');
        line.push_str(&setting);
    }
    if let Some(mutant) = plan.mutant {
        line.push_str(&format!(" mutant={}", mutant.name()));
    }
    (format!("{line} seed={seed}"), mix)
}

/// Whether a planted bug shows only while ranges move.
pub(super) fn is_of_moves(mutant: Mutant) -> bool {
    matches!(
        mutant,
        Mutant::SkipEpoch
            | Mutant::NewQuorumOnly
            | Mutant::ForgetAcceptors
            | Mutant::StreamWithoutTail
    )
}

fn upkeep(rng: &mut Rng, kind: ScenarioKind, mutant: Option<Mutant>) -> String {
    let sloppy = match (kind, mutant) {
        (ScenarioKind::Register, _) => "off",
        (_, Some(Mutant::SloppyAsStrict)) => "off",
        _ => pick(rng, &["off", "off", "on"]),
    };
    let (hints, repair) = match (kind, mutant) {
        (ScenarioKind::HintsAlone, _) => ("on", "off"),
        (_, Some(Mutant::StaleLeaf)) => ("off", "500ms"),
        (_, Some(Mutant::NewQuorumOnly | Mutant::StreamWithoutTail)) => ("off", "10s"),
        (_, Some(Mutant::SloppyAsStrict)) => ("on", "2s"),
        _ => (
            pick(rng, &["on", "on", "off"]),
            pick(rng, &["200ms", "500ms", "1s"]),
        ),
    };
    let purge = match (kind, mutant) {
        (ScenarioKind::HintsAlone, _) => "off",
        (ScenarioKind::Healthy, _) | (_, Some(Mutant::PurgeEarly)) => "safe",
        _ => pick(rng, &["off", "safe", "safe"]),
    };
    format!(
        "sloppy={sloppy} hints={hints} repair={repair} purge={purge} purgeevery={}ms grace={}ms detector={} gossip={}ms health={}",
        rng.between(300, 3_000),
        rng.below(2_000),
        pick(rng, &["swim", "swim", "phi", "off"]),
        rng.between(100, 1_000),
        pick(rng, &["on", "off"]),
    )
}

fn reading(rng: &mut Rng, kind: ScenarioKind, mutant: Option<Mutant>) -> String {
    let repair = match (kind, mutant) {
        (ScenarioKind::HintsAlone, _) | (_, Some(Mutant::StaleLeaf)) => "off",
        (_, Some(Mutant::NewQuorumOnly | Mutant::StreamWithoutTail)) => "off",
        (ScenarioKind::Register, _) => "blocking",
        (_, Some(Mutant::BackwardRepair)) => "async",
        _ => pick(rng, &["off", "async", "blocking"]),
    };
    let timeout_ms = match kind {
        ScenarioKind::Register => 600_000,
        _ => rng.between(200, 800),
    };
    format!(
        "readrepair={repair} digests={} hedge={} timeout={timeout_ms}ms",
        pick(rng, &["on", "off"]),
        pick(rng, &["off", "p99", "8ms"]),
    )
}

fn network(rng: &mut Rng, mix: &Mix, mutant: Option<Mutant>) -> String {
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
