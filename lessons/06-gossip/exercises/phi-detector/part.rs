//! Plugs the learner's failure detector into a simulated cluster. Each node has one detector per peer, which receives
//! gossiped heartbeats.

use core::time::Duration;
use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum::NodeId;
use kvorum::base::time::Mono;
use kvorum::membership::{
    Change, Detector, Envelope, Gossip, Health, Heartbeat, Liveness, MemberView, PhiAccrual,
    PhiSettings,
};
use kvorum::script::torture::FaultProfile;
use kvorum::sim::{DetectorStart, OwnParts};

use crate::{Object, Part, Stage, Value, Wrong, call};

pub(crate) const PART: Part = Part {
    name: "A five-node cluster with your detectors sees failures and recoveries",
    ordeal: FaultProfile {
        settings: "detector=phi",
        steps: 20,
        kills: true,
        cuts: true,
        loss: true,
        clocks: false,
        moves: false,
    },
    // The second outage must be detected as quickly as the first.
    then: &[
        "isolate n3",
        "run 40s",
        "expect member n3 dead via n1",
        "heal",
        "run 15s",
        "expect member n3 alive",
        "isolate n3",
        "run 40s",
        "expect member n3 dead via n1",
    ],
    cases: 4,
    made: |stage| Arc::new(Detectors(stage.clone())),
};

/// The number of intervals that a detector averages.
const WINDOW: u64 = 10;
const NS: u64 = 1_000_000;
/// The phi at which a peer is marked as dead, and the shortest silence that reaches it: 8 * minimum mean * ln 10.
const PHI_OF_THE_DEAD: f64 = 8.0;
const SILENCE_MIN: Duration = Duration::from_millis(18_420);

#[derive(Debug)]
struct Detectors(Stage);

impl OwnParts for Detectors {
    fn detector(&self, start: &DetectorStart<'_>) -> Option<Box<dyn Detector>> {
        let (node, now, members) = (start.node, start.now, start.members);
        let settings = PhiSettings {
            health: Health::Off,
            ..PhiSettings::default()
        };
        let mut detector = LearnerDetector {
            stage: self.0.clone(),
            gossip: PhiAccrual::new(node, start.life, members, settings, u64::from(node.0), now),
            me: node,
            peers: BTreeMap::new(),
            changes: Vec::new(),
        };
        detector.update_members(now, members);
        Some(Box::new(detector))
    }
}

/// A node's failure detection state for one peer.
#[derive(Debug)]
struct Peer {
    detector: Object,
    /// The newest heartbeat: the peer's restart count, and the beat number since that restart.
    newest: (u32, u64),
    liveness: Liveness,
    /// The earliest time at which the peer could be convicted. The learner's detector isn't queried before then.
    look_at: Mono,
}

#[derive(Debug)]
struct LearnerDetector {
    stage: Stage,
    /// The engine's detector, which is used only to gossip heartbeats. Its liveness decisions are ignored.
    gossip: PhiAccrual,
    me: NodeId,
    peers: BTreeMap<NodeId, Peer>,
    changes: Vec<Change>,
}

fn to_ms(at: Mono) -> u64 {
    at.0 / NS
}

/// When to mark a silent peer as dead, or `None` if that is now. After the run is over, the answer is never.
fn convict_at(detector: &Object, now: Mono) -> Option<Mono> {
    let phi = detector.call_read_only(call!("phi", to_ms(now)), |answer| {
        let phi = match answer {
            Value::Int(phi) => Some(*phi as f64),
            Value::Float(phi) => Some(*phi),
            _ => None,
        };
        phi.ok_or_else(|| Wrong::rule("A node called `phi`, which must return a number."))
    });
    if phi.is_some_and(|phi| phi >= PHI_OF_THE_DEAD) {
        return None;
    }
    let at = detector.call_read_only(call!("convict_at"), |answer| {
        let at = answer.int().and_then(|ms| u64::try_from(ms).ok());
        at.filter(|at| *at > to_ms(now)).ok_or_else(|| {
            Wrong::rule(format!(
                "Phi is {} at {} ms, so the peer isn't convicted yet. `convict_at` must return a later time.",
                phi.unwrap_or_default(),
                to_ms(now)
            ))
        })
    });
    Some(Mono(at.map_or(u64::MAX, |ms| ms.saturating_mul(NS))))
}

impl LearnerDetector {
    fn new_peer(&self, now: Mono, newest: (u32, u64)) -> Peer {
        let detector = self
            .stage
            .create_object(vec![call!("new", to_ms(now), WINDOW)]);
        Peer {
            look_at: now.after(SILENCE_MIN),
            detector,
            newest,
            liveness: Liveness::Alive,
        }
    }

    fn update_members(&mut self, now: Mono, members: &[NodeId]) {
        self.peers.retain(|node, _| members.contains(node));
        for node in members.iter().filter(|node| **node != self.me) {
            if !self.peers.contains_key(node) {
                let peer = self.new_peer(now, (0, 0));
                self.peers.insert(*node, peer);
            }
        }
    }

    fn on_heartbeat(&mut self, now: Mono, heartbeat: &Heartbeat) {
        let newest = (heartbeat.life, heartbeat.beat);
        let known = self.peers.get(&heartbeat.node);
        let Some(known) = known.filter(|peer| newest > peer.newest) else {
            return;
        };
        let was = known.liveness;
        if newest.0 == known.newest.0 {
            let heard = call!("heartbeat", to_ms(now));
            known.detector.call(heard, |_| Ok(()));
            if let Some(peer) = self.peers.get_mut(&heartbeat.node) {
                let look_at = now.after(SILENCE_MIN);
                (peer.newest, peer.look_at, peer.liveness) = (newest, look_at, Liveness::Alive);
            }
        } else {
            // The peer has restarted, so start a new detector that ignores the downtime.
            let peer = self.new_peer(now, newest);
            self.peers.insert(heartbeat.node, peer);
        }
        if was == Liveness::Dead {
            self.record_change(heartbeat.node, Liveness::Alive, now);
        }
    }

    fn record_change(&mut self, node: NodeId, liveness: Liveness, at: Mono) {
        self.changes.push(Change { node, liveness, at });
    }
}

impl Detector for LearnerDetector {
    fn next_due(&self) -> Option<Mono> {
        let alive = self.peers.values();
        let alive = alive.filter(|peer| peer.liveness == Liveness::Alive);
        let look_at = alive.map(|peer| peer.look_at).min();
        self.gossip.next_due().into_iter().chain(look_at).min()
    }

    fn tick(&mut self, now: Mono, out: &mut Vec<Envelope>) {
        self.gossip.tick(now, out);
        let mut dead = Vec::new();
        for (node, peer) in &mut self.peers {
            if peer.liveness == Liveness::Alive && peer.look_at <= now {
                match convict_at(&peer.detector, now) {
                    Some(later) => peer.look_at = later,
                    None => {
                        peer.liveness = Liveness::Dead;
                        dead.push(*node);
                    }
                }
            }
        }
        for node in dead {
            self.record_change(node, Liveness::Dead, now);
        }
    }

    fn receive(&mut self, now: Mono, from: NodeId, gossip: Gossip, out: &mut Vec<Envelope>) {
        if let Gossip::Offer(heartbeats) | Gossip::Newer(heartbeats) = &gossip {
            for heartbeat in heartbeats {
                self.on_heartbeat(now, heartbeat);
            }
        }
        self.gossip.receive(now, from, gossip, out);
    }

    fn liveness(&self, node: NodeId) -> Liveness {
        let peer = self.peers.get(&node);
        peer.map_or(Liveness::Alive, |peer| peer.liveness)
    }

    fn view(&self, now: Mono) -> Vec<MemberView> {
        let mut view = self.gossip.view(now);
        for member in &mut view {
            member.liveness = self.liveness(member.node);
        }
        view
    }

    fn set_members(&mut self, now: Mono, members: &[NodeId]) {
        self.gossip.set_members(now, members);
        self.update_members(now, members);
    }

    fn take_changes(&mut self) -> Vec<Change> {
        self.gossip.take_changes();
        core::mem::take(&mut self.changes)
    }
}
