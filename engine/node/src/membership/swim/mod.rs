//! The SWIM failure detector (Das, Gupta, Motivala 2002) with the Lifeguard extensions (Dadgar, Phillips, Currey 2017).
//!
//! In each period, a node probes the next member in a shuffled order:
//!
//! ```text
//!   prober --ping--> target                          ack within the timeout: done
//!          (no response)
//!          --ping-req--> k helpers --ping--> target  ack by any path: done
//!          (no response by the end of the period)
//!          suspect(target), piggybacked on later messages until it reaches every node
//!   target learns of it and increments its incarnation: alive(target)
//!          or the suspicion times out: dead(target)
//! ```
//!
//! | Current state | Event | New state |
//! |---|---|---|
//! | alive | suspect report, at this incarnation or higher | suspect, with a timeout derived from [`SwimSettings`] |
//! | alive, suspect | dead report, at this incarnation or higher | dead |
//! | suspect | suspect report from another accuser | suspect, with a shorter timeout |
//! | suspect | the timeout expires | dead |
//! | suspect, dead | alive report, at a higher incarnation | alive |
//!
//! Invariants:
//!
//! - Only a node itself increments its incarnation, and a node never considers itself suspect or dead.
//! - A node has at most one probe in flight, one relayed ping per requester and one queued update per member.
//! - A message carries at most [`RECORDS_PER_MESSAGE_MAX`](super::RECORDS_PER_MESSAGE_MAX) records, regardless of the
//!   cluster size.
//!
//! With [`Health::On`], a node that misses responses lengthens its timeouts. A node that was paused (its tick arrives
//! much later than scheduled) restarts its probe and extends its suspicion timeouts by the length of the pause, because
//! the responses may be waiting unread.

mod belief;
mod local_health;
mod order;
mod probe;
mod relay;
mod settings;
mod suspicion;
mod updates;

use belief::SwimPeer;
use local_health::LocalHealth;
use order::ProbeOrder;
use relay::RelayedPingQueue;
use suspicion::{Suspicion, SuspicionTimeout};
use updates::UpdateQueue;

pub use local_health::HEALTH_SCORE_MAX;
pub use settings::{HELPERS_MAX, SwimSettings};
pub use suspicion::CONFIRMATIONS_MAX;

use super::detector::{Change, Detector, Envelope, Health, LivenessChanges, MemberView, Phase};
use super::gossip::{Gossip, News};
use super::incarnation::{Incarnation, Liveness};
use super::logarithm::ceil_log2;
use super::roster::Roster;
use crate::NodeId;
use crate::base::rng::Rng;
use crate::base::time::{Mono, nanos};

/// The stage of the current probe.
#[derive(Clone, Copy, Debug)]
enum ProbeStage {
    /// No probe is in flight.
    Idle,
    /// The target has been pinged directly and has until `ack_due` to respond.
    Direct { ack_due: Mono },
    /// Helpers have been asked to ping the target. The probe fails if no ack arrives by the end of the period.
    Indirect,
}

/// The state of the current period's probe.
#[derive(Clone, Debug)]
struct Probe {
    stage: ProbeStage,
    target: usize,
    sequence: u64,
    helpers: Vec<usize>,
    /// A bitmask of the helpers that have sent a nack.
    heard: u32,
}

/// One node's SWIM failure detector. The [module documentation](self) describes the protocol.
#[derive(Clone, Debug)]
pub struct Swim {
    me: NodeId,
    settings: SwimSettings,
    suspicion_timeout: SuspicionTimeout,
    roster: Roster,
    rng: Rng,
    incarnation: Incarnation,
    /// The state of each member, indexed by roster position.
    peers: Vec<SwimPeer>,
    /// The roster indices of the members that are currently suspect.
    suspects: Vec<usize>,
    /// The number of members that are currently marked dead.
    dead: usize,
    local_health: LocalHealth,
    order: ProbeOrder,
    probe: Probe,
    relays: RelayedPingQueue,
    updates: UpdateQueue,
    changes: LivenessChanges,
    sequence: u64,
    periods: u64,
    period_due: Mono,
}

impl Swim {
    /// Creates the detector for node `me`. `generation` is the node's generation number, which must be higher than in
    /// any earlier start. All `members` start out alive.
    ///
    /// # Panics
    /// Panics if `settings` fails [`SwimSettings::check`], or if there are more than
    /// [`NODES_MAX`](crate::base::limits::NODES_MAX) members.
    #[must_use]
    pub fn new(
        me: NodeId,
        generation: u32,
        members: &[NodeId],
        settings: SwimSettings,
        seed: u64,
        now: Mono,
    ) -> Self {
        assert!(settings.check().is_ok(), "the SWIM settings must be valid");
        let roster = Roster::new(me, members);
        let members = roster.len() as u32;
        let mut rng = Rng::from_seed(seed);
        let wait_ns = match settings.phase {
            Phase::Together => 0,
            Phase::Spread => rng.below(nanos(settings.period)),
        };
        // Randomize the period count, so that nodes that start together do not all ping dead members in the same
        // period.
        let periods = rng.below(u64::from(settings.dead_every));
        let mut swim = Self {
            me,
            suspicion_timeout: SuspicionTimeout::new(&settings, members),
            rng,
            incarnation: Incarnation::starting(generation),
            peers: vec![SwimPeer::default(); roster.len()],
            suspects: Vec::new(),
            dead: 0,
            local_health: LocalHealth::new(settings.health),
            order: ProbeOrder::new(roster.peer_indexes()),
            probe: Probe {
                stage: ProbeStage::Idle,
                target: 0,
                sequence: 0,
                helpers: Vec::with_capacity(settings.helpers),
                heard: 0,
            },
            relays: RelayedPingQueue::default(),
            updates: UpdateQueue::new(settings.retransmit_mult * ceil_log2(members + 1)),
            changes: LivenessChanges::default(),
            // Put the generation in the high bits, so that an ack sent before a restart cannot match a new probe.
            sequence: u64::from(generation) << 32,
            periods,
            period_due: Mono(now.0.saturating_add(wait_ns)),
            roster,
            settings,
        };
        swim.announce_self();
        swim
    }

    /// Returns this node's current incarnation.
    #[must_use]
    pub fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    /// Returns the local health score, from 0 (healthy) to [`HEALTH_SCORE_MAX`].
    #[must_use]
    pub fn health_score(&self) -> u32 {
        self.local_health.score()
    }

    /// Detects that this node was paused, because the call came much later than scheduled. Responses may be waiting
    /// unread, so it extends the suspicion timeouts and restarts the current probe instead of blaming peers.
    fn detect_local_pause(&mut self, now: Mono, out: &mut Vec<Envelope>) {
        let Some(due) = self.next_due() else { return };
        let late = now.since(due);
        if self.settings.health == Health::Off || late < self.settings.pause_min {
            return;
        }
        self.local_health.raise_score();
        let span = late.saturating_add(self.settings.probe_timeout);
        for place in &self.suspects {
            if let Some(suspicion) = &mut self.peers[*place].suspicion {
                suspicion.extend_deadline(span);
            }
        }
        self.relays.postpone_to(now);
        if matches!(self.probe.stage, ProbeStage::Idle) {
            self.period_due = self.period_due.max(now);
        } else {
            self.period_due = now.after(self.local_health.scale_timeout(self.settings.period));
            self.ping_target(now, out);
        }
    }

    fn apply_piggyback(&mut self, now: Mono, from: NodeId, piggyback: &News) {
        self.record_contact(now, from, piggyback.incarnation);
        for update in &piggyback.updates {
            self.apply_update(now, *update);
        }
    }
}

impl Detector for Swim {
    fn next_due(&self) -> Option<Mono> {
        if self.roster.len() == 1 {
            return None;
        }
        let mut due = self.period_due;
        if let ProbeStage::Direct { ack_due } = self.probe.stage {
            due = due.min(ack_due);
        }
        let others = [self.relays.next_deadline(), self.next_suspicion_deadline()];
        Some(others.into_iter().flatten().fold(due, Mono::min))
    }

    fn tick(&mut self, now: Mono, out: &mut Vec<Envelope>) {
        if self.roster.len() == 1 {
            return;
        }
        self.detect_local_pause(now, out);
        self.expire_relays(now, out);
        self.expire_suspicions(now);
        if self.period_due <= now {
            self.start_probe_period(now, out);
        } else if let ProbeStage::Direct { ack_due } = self.probe.stage
            && ack_due <= now
        {
            self.start_indirect_probe(out);
        }
    }

    fn receive(&mut self, now: Mono, from: NodeId, gossip: Gossip, out: &mut Vec<Envelope>) {
        if from == self.me || self.roster.index_of(from).is_none() || gossip.is_oversize() {
            return;
        }
        self.detect_local_pause(now, out);
        match gossip {
            Gossip::Ping { sequence, news } => {
                self.apply_piggyback(now, from, &news);
                self.on_ping(from, sequence, out);
            }
            Gossip::Ack { sequence, news } => {
                self.apply_piggyback(now, from, &news);
                self.on_ack(from, sequence, out);
            }
            Gossip::PingReq {
                sequence,
                target,
                news,
            } => {
                self.apply_piggyback(now, from, &news);
                self.on_ping_request(now, from, sequence, target, out);
            }
            Gossip::Nack { sequence, news } => {
                self.apply_piggyback(now, from, &news);
                self.on_nack(from, sequence);
            }
            Gossip::Offer(_) | Gossip::Newer(_) => {}
        }
    }

    fn liveness(&self, node: NodeId) -> Liveness {
        let place = self.roster.index_of(node);
        place.map_or(Liveness::Alive, |place| self.peers[place].state.liveness)
    }

    fn view(&self, _now: Mono) -> Vec<MemberView> {
        let accusers =
            |peer: &SwimPeer| peer.suspicion.as_ref().map_or(0, Suspicion::accuser_count);
        let seen = |(node, peer): (&NodeId, &SwimPeer)| MemberView {
            node: *node,
            liveness: peer.state.liveness,
            incarnation: peer.state.incarnation,
            suspicion: accusers(peer) as f64,
        };
        self.roster
            .ids()
            .iter()
            .zip(&self.peers)
            .map(seen)
            .collect()
    }

    fn set_members(&mut self, now: Mono, members: &[NodeId]) {
        let (me, incarnation, seed) = (self.me, self.incarnation, self.rng.next_u64());
        let mut next = Self::new(me, 1, members, self.settings.clone(), seed, now);
        next.incarnation = incarnation;
        // Skip ahead, so that responses to probes sent before the membership change cannot match a new probe.
        next.sequence = self.sequence.saturating_add(1 << 16);
        next.changes = core::mem::take(&mut self.changes);
        next.local_health = self.local_health.clone();
        next.period_due = self.period_due;
        for (place, node) in next.roster.ids().to_vec().into_iter().enumerate() {
            let Some(known) = self.roster.index_of(node) else {
                continue;
            };
            let mut peer = core::mem::take(&mut self.peers[known]);
            peer.replace_departed_accuser(me, |node| next.roster.index_of(node).is_some());
            match peer.state.liveness {
                Liveness::Suspect => next.suspects.push(place),
                Liveness::Dead => next.dead += 1,
                Liveness::Alive => {}
            }
            next.peers[place] = peer;
        }
        // Announce this node's state again, now that its real incarnation has been restored.
        next.announce_self();
        *self = next;
    }

    fn take_changes(&mut self) -> Vec<Change> {
        self.changes.take()
    }
}
