//! SWIM probes. A node probes one member per period, first directly and then through helpers.

use super::relay::RelayedPing;
use super::{ProbeStage, Swim};
use crate::NodeId;
use crate::base::time::Mono;
use crate::membership::detector::{Envelope, Health};
use crate::membership::gossip::{Gossip, News, Update};
use crate::membership::incarnation::{Liveness, MemberState};

impl Swim {
    /// Finishes the previous period's probe and starts the next one.
    pub(super) fn start_probe_period(&mut self, now: Mono, out: &mut Vec<Envelope>) {
        self.finish_probe(now);
        self.periods += 1;
        self.period_due = now.after(self.local_health.scale_timeout(self.settings.period));
        let peers = &self.peers;
        let is_alive = |place: usize| peers[place].state.liveness != Liveness::Dead;
        if let Some(target) = self.order.next_matching(&mut self.rng, is_alive) {
            self.probe.target = target;
            self.probe.sequence = self.next_sequence();
            self.ping_target(now, out);
        }
        if self.dead > 0
            && self
                .periods
                .is_multiple_of(u64::from(self.settings.dead_every))
        {
            self.ping_dead_member(out);
        }
    }

    pub(super) fn ping_target(&mut self, now: Mono, out: &mut Vec<Envelope>) {
        let ack_due = now.after(self.local_health.scale_timeout(self.settings.probe_timeout));
        self.probe.stage = ProbeStage::Direct { ack_due };
        self.probe.helpers.clear();
        self.probe.heard = 0;
        let to = self.roster.id_at(self.probe.target);
        let sequence = self.probe.sequence;
        self.send_ping(to, sequence, out);
    }

    fn send_ping(&mut self, to: NodeId, sequence: u64, out: &mut Vec<Envelope>) {
        let piggyback = self.build_piggyback(to, None);
        let gossip = Gossip::Ping {
            sequence,
            news: piggyback,
        };
        out.push(Envelope { to, gossip });
    }

    /// Pings a random dead member without waiting for a response. If the member is alive, it learns that it was marked
    /// dead and refutes that, so the cluster recovers automatically after a network partition heals.
    fn ping_dead_member(&mut self, out: &mut Vec<Envelope>) {
        let peers = &self.peers;
        let is_dead = |place: usize| peers[place].state.liveness == Liveness::Dead;
        if let Some(place) = self.roster.random_peer_where(&mut self.rng, is_dead) {
            let sequence = self.next_sequence();
            self.send_ping(self.roster.id_at(place), sequence, out);
        }
    }

    /// Starts an indirect probe after the direct ping times out, by asking random live members to ping the target.
    pub(super) fn start_indirect_probe(&mut self, out: &mut Vec<Envelope>) {
        let (peers, target) = (&self.peers, self.probe.target);
        let helps =
            |place: usize| place != target && peers[place].state.liveness == Liveness::Alive;
        let count = self.settings.helpers;
        self.roster
            .sample_peers(&mut self.rng, count, helps, &mut self.probe.helpers);
        self.probe.stage = ProbeStage::Indirect;
        let sequence = self.probe.sequence;
        for at in 0..self.probe.helpers.len() {
            let to = self.roster.id_at(self.probe.helpers[at]);
            let gossip = Gossip::PingReq {
                sequence,
                target: self.roster.id_at(target),
                news: self.build_piggyback(to, Some(target)),
            };
            out.push(Envelope { to, gossip });
        }
    }

    /// Finishes the current probe. If it was not acknowledged, marks the target as suspect and worsens the local health
    /// score.
    fn finish_probe(&mut self, now: Mono) {
        if matches!(self.probe.stage, ProbeStage::Idle) {
            return;
        }
        self.probe.stage = ProbeStage::Idle;
        self.local_health.raise_score();
        if (self.probe.heard.count_ones() as usize) < self.probe.helpers.len() {
            self.local_health.raise_score();
        }
        let place = self.probe.target;
        let incarnation = self.peers[place].state.incarnation;
        let suspect = Update {
            node: self.roster.id_at(place),
            state: MemberState {
                incarnation,
                liveness: Liveness::Suspect,
            },
            accuser: self.me,
        };
        self.apply_update(now, suspect);
    }

    pub(super) fn on_ping(&mut self, from: NodeId, sequence: u64, out: &mut Vec<Envelope>) {
        let piggyback = self.build_piggyback(from, None);
        let gossip = Gossip::Ack {
            sequence,
            news: piggyback,
        };
        out.push(Envelope { to: from, gossip });
    }

    pub(super) fn on_ping_request(
        &mut self,
        now: Mono,
        asker: NodeId,
        asker_sequence: u64,
        target: NodeId,
        out: &mut Vec<Envelope>,
    ) {
        let known = self.roster.index_of(target).is_some();
        if !known || target == self.me || target == asker {
            return;
        }
        let sequence = self.next_sequence();
        self.relays.push(RelayedPing {
            asker,
            asker_sequence,
            target,
            sequence,
            // As in Lifeguard, wait only 80% of the probe timeout, so that a nack reaches the requester before its
            // period ends.
            due: now.after(self.settings.probe_timeout * 4 / 5),
        });
        self.send_ping(target, sequence, out);
    }

    pub(super) fn on_ack(&mut self, from: NodeId, sequence: u64, out: &mut Vec<Envelope>) {
        if let Some(relay) = self.relays.take_acked(from, sequence) {
            let piggyback = self.build_piggyback(relay.asker, None);
            let gossip = Gossip::Ack {
                sequence: relay.asker_sequence,
                news: piggyback,
            };
            let to = relay.asker;
            out.push(Envelope { to, gossip });
        } else if self.is_reply_to_current_probe(from, sequence) {
            self.probe.stage = ProbeStage::Idle;
            self.local_health.lower_score();
        }
    }

    fn is_reply_to_current_probe(&self, from: NodeId, sequence: u64) -> bool {
        let awaited =
            !matches!(self.probe.stage, ProbeStage::Idle) && sequence == self.probe.sequence;
        awaited
            && (from == self.roster.id_at(self.probe.target)
                || self.indirect_prober_index(from).is_some())
    }

    fn indirect_prober_index(&self, node: NodeId) -> Option<usize> {
        let place = self.roster.index_of(node)?;
        self.probe.helpers.iter().position(|asked| *asked == place)
    }

    pub(super) fn on_nack(&mut self, from: NodeId, sequence: u64) {
        if sequence == self.probe.sequence
            && let Some(at) = self.indirect_prober_index(from)
        {
            self.probe.heard |= 1 << at;
        }
    }

    /// Expires the relayed pings that have timed out. If local health is enabled, sends a nack to each requester.
    pub(super) fn expire_relays(&mut self, now: Mono, out: &mut Vec<Envelope>) {
        while let Some(relay) = self.relays.pop_due(now) {
            if self.settings.health == Health::On {
                let piggyback = self.build_piggyback(relay.asker, None);
                let gossip = Gossip::Nack {
                    sequence: relay.asker_sequence,
                    news: piggyback,
                };
                let to = relay.asker;
                out.push(Envelope { to, gossip });
            }
        }
    }

    /// Builds the updates to piggyback on a message to `to`.
    ///
    /// If the recipient is suspect or dead, that report comes first, because only the recipient can refute it
    /// (Lifeguard's buddy system). Any such report about the probe target `about` comes next, followed by the queued
    /// updates.
    fn build_piggyback(&mut self, to: NodeId, about: Option<usize>) -> News {
        let mut updates = Vec::new();
        let addressee = self.roster.index_of(to);
        let included =
            [addressee, about].map(|place| place.filter(|place| self.is_suspect_or_dead(*place)));
        for place in included.into_iter().flatten() {
            updates.push(self.member_update(place));
        }
        self.updates.append_to_message(included, &mut updates);
        News {
            incarnation: self.incarnation,
            updates,
        }
    }

    fn is_suspect_or_dead(&self, place: usize) -> bool {
        self.peers[place].state.liveness != Liveness::Alive
    }

    fn next_sequence(&mut self) -> u64 {
        self.sequence = self.sequence.wrapping_add(1);
        self.sequence
    }
}
