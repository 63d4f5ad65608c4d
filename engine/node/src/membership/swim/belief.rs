//! This node's view of each member, and how gossiped updates change that view.

use super::Swim;
use super::suspicion::Suspicion;
use crate::NodeId;
use crate::base::time::Mono;
use crate::membership::gossip::Update;
use crate::membership::incarnation::{Incarnation, Liveness, MemberState, merge_member};

/// This node's view of one member.
#[derive(Clone, Debug, Default)]
pub(super) struct SwimPeer {
    pub(super) state: MemberState,
    /// The accusers and timeout of the current suspicion. It is `Some` only while the member is suspect.
    pub(super) suspicion: Option<Suspicion>,
    /// The node that originated the report stored in `state`.
    accuser: Option<NodeId>,
}

impl SwimPeer {
    /// Makes `me` the accuser if the current accuser has left the cluster, because peers ignore reports from unknown
    /// nodes.
    pub(super) fn replace_departed_accuser(
        &mut self,
        me: NodeId,
        is_member: impl Fn(NodeId) -> bool,
    ) {
        self.accuser = self
            .accuser
            .map(|accuser| if is_member(accuser) { accuser } else { me });
    }
}

impl Swim {
    /// Applies one membership update. Updates may come from any node and may be arbitrarily stale.
    pub(super) fn apply_update(&mut self, now: Mono, update: Update) {
        let known = self.roster.index_of(update.node);
        let (Some(place), Some(_)) = (known, self.roster.index_of(update.accuser)) else {
            return;
        };
        if update.state.incarnation == Incarnation::LAST {
            return;
        }
        if place == self.roster.own_index() {
            self.handle_update_about_self(update.state);
            return;
        }
        let before = self.peers[place].state;
        let after = merge_member(before, update.state);
        if after != before {
            self.set_member_state(now, place, update);
        } else if update.state == before {
            self.confirm_suspicion(now, place, update);
        }
    }

    /// Treats a message from `from` as evidence that the sender is alive at the incarnation it reported.
    pub(super) fn record_contact(&mut self, now: Mono, from: NodeId, incarnation: Incarnation) {
        let alive = Update {
            node: from,
            state: MemberState::alive(incarnation),
            accuser: from,
        };
        self.apply_update(now, alive);
    }

    fn set_member_state(&mut self, now: Mono, place: usize, update: Update) {
        let peer = &mut self.peers[place];
        let before = core::mem::replace(&mut peer.state, update.state);
        let after = update.state;
        peer.accuser = Some(update.accuser);
        peer.suspicion = (after.liveness == Liveness::Suspect)
            .then(|| Suspicion::new(now, update.accuser, &self.suspicion_timeout));
        self.suspects.retain(|suspect| *suspect != place);
        if after.liveness == Liveness::Suspect {
            self.suspects.push(place);
        }
        self.dead -= usize::from(before.liveness == Liveness::Dead);
        self.dead += usize::from(after.liveness == Liveness::Dead);
        if before.liveness != after.liveness {
            self.changes.push(update.node, after.liveness, now);
        }
        if before == MemberState::default() && after.liveness == Liveness::Alive {
            // Gossip the first "alive" report about a member at low priority. Cluster startup produces a flood of
            // these, and members are assumed to be alive anyway. The report must still spread, because suspicions
            // confirm each other only at the same incarnation.
            self.updates.push_low_priority(place, update);
        } else {
            self.updates.push(place, update);
        }
        if after.incarnation.life > before.incarnation.life {
            self.requeue_suspect_and_dead_updates();
        }
    }

    /// Queues the reports about suspect and dead members for gossip again, because a node that has just started assumes
    /// that all members are alive.
    fn requeue_suspect_and_dead_updates(&mut self) {
        if self.dead + self.suspects.len() == 0 {
            return;
        }
        for place in 0..self.roster.len() {
            if self.peers[place].state.liveness != Liveness::Alive
                && !self.updates.has_update_for_member(place)
            {
                self.updates.push(place, self.member_update(place));
            }
        }
    }

    /// Handles a repeat of a known suspicion. If it comes from a new accuser, it shortens the timeout and is gossiped
    /// further.
    fn confirm_suspicion(&mut self, now: Mono, place: usize, update: Update) {
        if let Some(suspicion) = &mut self.peers[place].suspicion
            && update.accuser != update.node
            && suspicion.add_accuser(now, update.accuser, &self.suspicion_timeout)
        {
            self.updates.push(place, update);
        }
    }

    /// Handles a report about this node. If the report says that it is suspect or dead, the node refutes it by
    /// announcing a higher incarnation.
    fn handle_update_about_self(&mut self, state: MemberState) {
        if state <= MemberState::alive(self.incarnation) {
            // This report has already been refuted, but some node has not learned that yet, so announce it again.
            if state.liveness != Liveness::Alive
                && !self.updates.has_update_for_member(self.roster.own_index())
            {
                self.announce_self();
            }
            return;
        }
        if state.liveness == Liveness::Alive {
            self.incarnation = state.incarnation;
        } else {
            self.incarnation = state.incarnation.successor();
            self.local_health.raise_score();
        }
        self.announce_self();
    }

    pub(super) fn announce_self(&mut self) {
        let me = self.roster.own_index();
        self.peers[me].state = MemberState::alive(self.incarnation);
        self.updates.push(me, self.member_update(me));
    }

    /// Returns the current state of the member at roster index `place`, as an update to gossip.
    pub(super) fn member_update(&self, place: usize) -> Update {
        let peer = &self.peers[place];
        let node = self.roster.id_at(place);
        Update {
            node,
            state: peer.state,
            accuser: peer.accuser.unwrap_or(node),
        }
    }

    /// Returns the time at which the earliest suspicion times out, if any member is suspect.
    pub(in crate::membership) fn next_suspicion_deadline(&self) -> Option<Mono> {
        let due = |place: &usize| {
            self.peers[*place]
                .suspicion
                .as_ref()
                .map(Suspicion::deadline)
        };
        self.suspects.iter().filter_map(due).min()
    }

    /// Marks every suspect whose suspicion timeout has expired as dead.
    pub(in crate::membership) fn expire_suspicions(&mut self, now: Mono) {
        while let Some(at) = self.suspects.iter().position(|place| {
            let suspicion = &self.peers[*place].suspicion;
            suspicion.as_ref().is_some_and(|it| it.deadline() <= now)
        }) {
            let place = self.suspects[at];
            let dead = Update {
                node: self.roster.id_at(place),
                state: MemberState {
                    liveness: Liveness::Dead,
                    ..self.peers[place].state
                },
                accuser: self.me,
            };
            self.set_member_state(now, place, dead);
        }
    }
}
