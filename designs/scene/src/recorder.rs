//! Applies a watched key's facts, and makes a frame of the result after each step.

use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum::base::time::{Mono, Wall};
use kvorum::blocking::internal::{
    ChangeCause, CopyChange, Fact, FactEvent, HintFate, KeyCopy, LoggedWrite, RequestedWork,
    TreeComparison, fact_log, is_linked,
};
use kvorum::blocking::{Cluster, Conflict};
use kvorum::membership::Liveness;
use kvorum::node::{Edit, ReplicationMode, client_key};

use crate::frame::{
    EntryState, HintState, KeyMoment, RequestOutcome, SceneBelief, SceneEntry, SceneFrame,
    SceneHint, SceneNode, SceneRequest, SceneValue, SceneVersion, SceneWire, ValueAge, WirePurpose,
};
use crate::requests::{KnownRequest, KnownWire, milliseconds};
use crate::trees::SceneTrees;
use crate::writes::{WriteHistory, text_of, texts_of};

/// The most requests that a frame lists, apart from an earlier write or read that is still the latest.
const REQUESTS_MAX: usize = 4;

#[derive(Debug, Default)]
struct KnownNode {
    copy: KeyCopy,
    /// The term in which it leads.
    term: Option<u64>,
    /// Each hint, with its number and deadline while it is stored.
    hints: Vec<(SceneHint, Option<(u64, Wall)>)>,
    log: Vec<SceneEntry>,
    is_wiped: bool,
    /// When it last crashed, and when it was first seen running again.
    outage: Option<(Mono, Option<Mono>)>,
    /// The peers that it doubts, each with whether it considers that peer dead.
    beliefs: BTreeMap<NodeId, bool>,
}

/// Follows one key, which something else must watch.
#[derive(Debug, Default)]
pub struct SceneRecorder {
    /// The table-prefixed key.
    key: Vec<u8>,
    /// The number of facts that have been applied.
    applied: usize,
    nodes: BTreeMap<NodeId, KnownNode>,
    latest_term: u64,
    writes: WriteHistory,
    requests: Vec<KnownRequest>,
    /// The attempt that the latest request repeats.
    failed_attempt: Option<KnownRequest>,
    /// The current step's messages outside of its request.
    background: Vec<KnownWire>,
    /// Whether those include the news of a failure.
    pub(crate) has_gossip: bool,
    /// The latest comparison of Merkle trees that has found the key, and the node that made it.
    compared: Option<(NodeId, TreeComparison)>,
}

fn entry_of(write: &LoggedWrite, state: EntryState) -> SceneEntry {
    SceneEntry {
        index: write.position.index,
        term: write.position.term,
        text: match &write.edit {
            Edit::Put(value) => Some(text_of(value)),
            Edit::Add(amount) => Some(format!("{amount:+}")),
            Edit::Delete => None,
        },
        state,
    }
}

fn is_same_entry(a: &SceneEntry, b: &SceneEntry) -> bool {
    (a.index, a.term) == (b.index, b.term)
}

impl KnownNode {
    fn set_entry(&mut self, entry: SceneEntry) {
        self.log.retain(|it| !is_same_entry(it, &entry));
        self.log.push(entry);
        self.log.sort_by_key(|it| (it.index, it.term));
    }

    fn has_entry(&self, entry: &SceneEntry) -> bool {
        let mut kept = self
            .log
            .iter()
            .filter(|it| it.state != EntryState::Discarded);
        kept.any(|it| is_same_entry(it, entry))
    }

    fn apply_hint(&mut self, target: NodeId, fate: &HintFate) {
        let hint = |state| SceneHint {
            target: target.0,
            state,
        };
        match fate {
            HintFate::Stored(held) => {
                let stored = Some((held.number, held.deadline));
                self.hints.push((hint(HintState::Held), stored));
            }
            HintFate::Removed(number, cause) => {
                let state = match cause {
                    ChangeCause::Hint => HintState::Delivered,
                    ChangeCause::HintExpiry => HintState::Expired,
                    _ => HintState::Lost,
                };
                for it in &mut self.hints {
                    if it.0.target == target.0 && it.1.is_some_and(|it| it.0 == *number) {
                        *it = (hint(state), None);
                    }
                }
            }
            HintFate::PastWindow | HintFate::NoRoom | HintFate::Abandoned => {
                self.hints.push((hint(HintState::Skipped), None));
            }
        }
    }
}

/// Returns the lowest node that `node` is connected with, directly or through others.
fn side_of(cluster: &Cluster, node: NodeId) -> NodeId {
    let (world, mut side, mut next) = (cluster.world(), vec![node], 0);
    while let Some(&from) = side.get(next) {
        let mut peers = cluster.nodes();
        peers.retain(|&to| {
            !side.contains(&to) && (is_linked(world, from, to) || is_linked(world, to, from))
        });
        side.extend(peers);
        next += 1;
    }
    side.into_iter().min().unwrap_or(node)
}

impl SceneRecorder {
    /// Follows a table-prefixed key.
    #[must_use]
    pub fn new(key: Vec<u8>) -> Self {
        Self {
            key,
            ..Self::default()
        }
    }

    /// Continues on a new and empty cluster, which is how a script restarts a store that has no disk.
    pub(crate) fn change_cluster(&mut self) {
        (self.applied, self.latest_term) = (0, 0);
        self.nodes.clear();
        self.requests.clear();
    }

    /// Learns from a script's line whether the key can expire.
    pub fn note_line(&mut self, source: &str) {
        self.writes.may_vanish |= source.contains(" ttl=");
    }

    /// Applies the facts since the previous call, and passes each to `after`.
    fn catch_up(&mut self, cluster: &Cluster, mut after: impl FnMut(&Self, &Fact)) {
        let (config, has_leaders) = (cluster.config(), cluster.mode().has_leaders());
        self.writes.has_vectors = !has_leaders && config.conflict == Conflict::Siblings;
        self.writes.is_merged = !has_leaders && matches!(config.conflict, Conflict::Crdt(_));
        self.writes.is_opaque |= self.writes.is_merged || self.key[0] != 0;
        self.writes.may_vanish |= config.ttl.is_some() || config.switches.evicts;
        self.requests.iter_mut().for_each(|it| it.is_new = false);
        let facts = fact_log(cluster.world()).map_or(&[][..], |it| it.facts());
        for fact in &facts[core::mem::replace(&mut self.applied, facts.len())..] {
            if fact.key.is_empty() || fact.key == self.key {
                self.apply(fact, cluster);
                after(self, fact);
            }
        }
    }

    /// Applies the facts of a recording's line, and returns the moments at which a lens would draw something else.
    pub fn moments(&mut self, cluster: &Cluster, line: usize) -> Vec<KeyMoment> {
        let mut moments = Vec::<KeyMoment>::new();
        self.catch_up(cluster, |recorder, fact| {
            if matches!(
                fact.event,
                FactEvent::Answered(_) | FactEvent::Changed(_) | FactEvent::Requested(_)
            ) {
                moments.pop_if(|it| it.at == fact.at.0);
                moments.push(KeyMoment {
                    line,
                    at: fact.at.0,
                    requests: recorder.describe_requests(),
                    versions: recorder.versions(),
                    has_vectors: recorder.writes.has_vectors,
                    values: recorder.writes.latest_values(),
                });
            }
        });
        self.background.clear();
        moments
    }

    /// Applies the facts since the previous call, and describes the result.
    pub fn frame(&mut self, cluster: &Cluster) -> SceneFrame {
        self.catch_up(cluster, |_, _| {});
        for (node, known) in &mut self.nodes {
            if let Some((_, end)) = known.outage.as_mut().filter(|_| cluster.is_up(*node)) {
                end.get_or_insert(cluster.now());
            }
        }
        let latest = self.requests.last().filter(|it| it.is_new);
        let wires = latest.into_iter().flat_map(|request| {
            let wires = request.wires().into_iter();
            wires.map(|it| (it, Some(request.id.0)))
        });
        let background = core::mem::take(&mut self.background).into_iter();
        let wires = wires.chain(background.map(|it| (it, None)));
        let wires = wires
            .filter(|it| it.0.from != it.0.to)
            .map(|(it, request)| SceneWire {
                from: it.from.0,
                to: it.to.0,
                purpose: it.purpose,
                values: it.values.map_or(Vec::new(), |it| self.writes.values(&it)),
                is_lost: it.is_lost,
                request,
                is_earlier: false,
            });
        let replicas = cluster.owners(client_key(&self.key));
        let describe_node = |node| self.describe_node(node, cluster, replicas.contains(&node));
        let nodes = Vec::from_iter(cluster.nodes().into_iter().map(describe_node));
        SceneFrame {
            wires: wires.collect(),
            has_zones: nodes.iter().any(|it| it.zone != nodes[0].zone),
            nodes,
            requests: self.describe_requests(),
            versions: self.versions(),
            has_vectors: self.writes.has_vectors,
            has_leaders: cluster.mode().has_leaders(),
            is_merged: self.writes.is_merged,
            ..SceneFrame::default()
        }
    }

    pub(crate) fn trees(&self, cluster: &Cluster) -> Option<SceneTrees> {
        SceneTrees::observe(cluster, &self.key, self.compared.as_ref())
    }

    /// Returns how long ago the key was last written.
    pub(crate) fn age_ms(&self, cluster: &Cluster) -> Option<f64> {
        let write = self
            .requests
            .iter()
            .rfind(|it| it.is_write && it.outcome == Some(RequestOutcome::Ok))?;
        Some(milliseconds(write.sent_at, cluster.now()))
    }

    fn describe_requests(&self) -> Vec<SceneRequest> {
        Vec::from_iter(
            self.requests
                .iter()
                .filter_map(|it| it.describe(&self.writes)),
        )
    }

    fn versions(&self) -> Vec<SceneVersion> {
        self.writes
            .versions(&Vec::from_iter(self.nodes.values().map(|it| &it.copy)))
    }

    fn node(&mut self, node: NodeId) -> &mut KnownNode {
        self.nodes.entry(node).or_default()
    }

    fn apply(&mut self, fact: &Fact, cluster: &Cluster) {
        let node = fact.node;
        match &fact.event {
            FactEvent::Requested(work) => self.begin_request(fact, work),
            FactEvent::Changed(change) => self.apply_change(fact, change),
            FactEvent::Logged(write, cause) => self.apply_entry(fact, write, *cause),
            FactEvent::Applied(write) => self
                .node(node)
                .set_entry(entry_of(write, EntryState::Applied)),
            FactEvent::Discarded(write, _) => self
                .node(node)
                .set_entry(entry_of(write, EntryState::Discarded)),
            FactEvent::Hint { target, fate } => self.node(node).apply_hint(*target, fate),
            FactEvent::Leads(term) => {
                self.latest_term = self.latest_term.max(term.unwrap_or(0));
                self.node(node).term = *term;
            }
            FactEvent::Crashed => {
                let known = self.node(node);
                (known.term, known.outage) = (None, Some((fact.at, None)));
                known.beliefs.clear();
            }
            FactEvent::Saw(peer, liveness, sender) => {
                self.apply_belief(node, *peer, *liveness, *sender)
            }
            FactEvent::Compared(found) => self.compared = Some((node, (**found).clone())),
            _ => {}
        }
        let Some(request) = self
            .requests
            .iter_mut()
            .find(|it| Some(it.id) == fact.request)
        else {
            return;
        };
        request.apply(fact, &mut self.writes);
        match fact.event {
            // If every attempt fails alike, the caption tells the first.
            FactEvent::Answered(Err(_)) => {
                if let Some(first) = self
                    .failed_attempt
                    .take_if(|it| it.outcome == request.outcome)
                {
                    *request = first;
                }
            }
            FactEvent::Repeated => request
                .values
                .iter()
                .for_each(|it| self.writes.remove_retry(it)),
            FactEvent::CheckedLeadership { has_lease: false } => {
                let followers = cluster.owners(client_key(&self.key)).into_iter();
                request.reached.extend(followers.map(|it| {
                    let is_reached = cluster.is_up(it) && is_linked(cluster.world(), node, it);
                    (it, WirePurpose::Confirm, !is_reached)
                }));
            }
            _ => {}
        }
    }

    fn apply_belief(
        &mut self,
        node: NodeId,
        peer: NodeId,
        liveness: Liveness,
        sender: Option<NodeId>,
    ) {
        let beliefs = &mut self.node(node).beliefs;
        if liveness == Liveness::Alive {
            beliefs.remove(&peer);
        } else if beliefs.insert(peer, liveness == Liveness::Dead).is_none() {
            let news = |from| KnownWire::new(from, node, WirePurpose::Gossip, None);
            self.background
                .extend(sender.filter(|_| self.has_gossip).map(news));
        }
    }

    fn begin_request(&mut self, fact: &Fact, work: &RequestedWork) {
        let Some(id) = fact.request else { return };
        let values = match work {
            RequestedWork::Write(Some(value)) => vec![Some(text_of(value))],
            RequestedWork::Delete => vec![None],
            RequestedWork::Read | RequestedWork::Write(None) => Vec::new(),
        };
        self.writes.is_opaque |= *work == RequestedWork::Write(None);
        values.iter().for_each(|it| self.writes.add(it.clone()));
        let is_write = *work != RequestedWork::Read;
        for node in self.nodes.values_mut().filter(|_| is_write) {
            node.hints.retain(|it| it.1.is_some());
        }
        // A client's next attempt takes the place of the one that failed.
        self.failed_attempt = self.requests.pop_if(|it| {
            let has_failed = it.outcome.is_some_and(|it| it != RequestOutcome::Ok);
            it.is_new && has_failed && (it.is_write, &it.values) == (is_write, &values)
        });
        self.requests
            .push(KnownRequest::new(fact, id, is_write, values));
        if self.requests.len() > REQUESTS_MAX {
            let is_alone = self.requests[1..]
                .iter()
                .all(|it| it.is_write != self.requests[0].is_write);
            self.requests.remove(is_alone.into());
        }
    }

    /// Returns this step's write, if `is_meant` accepts it.
    fn new_write(&mut self, is_meant: impl Fn(&KnownRequest) -> bool) -> Option<&mut KnownRequest> {
        let mut requests = self.requests.iter_mut();
        requests.rfind(|it| it.is_new && it.is_write && is_meant(it))
    }

    fn apply_change(&mut self, fact: &Fact, change: &CopyChange) {
        let (node, after) = (fact.node, &change.after);
        if change.cause == ChangeCause::Earlier {
            self.writes.add_earlier(after);
        }
        self.writes.note_versions(after);
        let is_delete = |it: &KnownRequest| Some(it.id) == fact.request && it.values == [None];
        if self.requests.iter().any(is_delete) {
            self.writes.note_removal(change);
        }
        self.node(node).copy = after.clone();
        self.node(node).is_wiped |= change.cause == ChangeCause::Wipe;
        if matches!(
            change.cause,
            ChangeCause::Snapshot | ChangeCause::Wipe | ChangeCause::Crash
        ) {
            self.replace_applied_entries(node, change);
        }
        let own =
            self.new_write(|it| change.cause == ChangeCause::Write && Some(it.id) == fact.request);
        if let Some(request) = own {
            // An update of a set names no value, but its first replica shows which members it has added.
            let (before, mut added) = (texts_of(&change.before), texts_of(after));
            if request.origin.is_none()
                && request.values.is_empty()
                && before.iter().all(|it| added.contains(it))
            {
                added.retain(|it| !before.contains(it));
                request.values = added;
            }
            request
                .origin
                .get_or_insert((change.sender.unwrap_or(node), fact.at));
            return request.reached.push((node, WirePurpose::Request, false));
        }
        let purpose = match change.cause {
            ChangeCause::Write => WirePurpose::Request,
            ChangeCause::Hint => WirePurpose::Handoff,
            ChangeCause::ReadRepair => WirePurpose::Repair,
            ChangeCause::AntiEntropy => WirePurpose::Sync,
            ChangeCause::Refill | ChangeCause::Move | ChangeCause::Snapshot => WirePurpose::Copy,
            _ => return,
        };
        // A merge can keep values that the message didn't carry.
        let (before, mut values) = (texts_of(&change.before), texts_of(after));
        if values != before {
            values.retain(|it| !before.contains(it));
            let values = (!values.is_empty() || after.values.is_empty()).then_some(values);
            let wire = |from| KnownWire::new(from, node, purpose, values);
            self.background.extend(change.sender.map(wire));
        }
    }

    /// Updates the log of a node whose data was replaced or lost. It has what the sender had applied, if there is one.
    fn replace_applied_entries(&mut self, node: NodeId, change: &CopyChange) {
        let is_applied = |it: &&SceneEntry| it.state == EntryState::Applied;
        let sender = change.sender.and_then(|it| self.nodes.get(&it));
        let copied = Vec::from_iter(
            sender
                .iter()
                .flat_map(|it| &it.log)
                .filter(is_applied)
                .cloned(),
        );
        let known = self.node(node);
        let latest_kept = known
            .log
            .iter()
            .rposition(|it| texts_of(&change.after) == [it.text.clone()]);
        for it in known
            .log
            .iter_mut()
            .skip(latest_kept.map_or(0, |it| it + 1))
        {
            if it.state == EntryState::Applied {
                it.state = EntryState::Discarded;
            }
        }
        copied.into_iter().for_each(|it| known.set_entry(it));
    }

    fn apply_entry(&mut self, fact: &Fact, write: &LoggedWrite, cause: ChangeCause) {
        let (node, entry) = (fact.node, entry_of(write, EntryState::Logged));
        let is_new = cause == ChangeCause::Log && !self.node(node).has_entry(&entry);
        self.node(node).set_entry(entry.clone());
        // Only a leader sends entries, and only those that it has.
        let holders = self.nodes.iter().filter(|it| it.1.has_entry(&entry));
        let leader = holders.filter_map(|(id, it)| Some((it.term?, *id))).max();
        let Some((_, leader)) = leader.filter(|_| is_new) else {
            return;
        };
        let values = vec![entry.text];
        match self.new_write(|it| it.values == values && it.origin.is_none_or(|it| it.0 == leader))
        {
            Some(request) => {
                request.origin.get_or_insert((leader, fact.at));
                request.reached.push((node, WirePurpose::Request, false));
            }
            None => {
                self.background
                    .push(KnownWire::new(leader, node, WirePurpose::Log, Some(values)))
            }
        }
    }

    fn describe_node(&self, node: NodeId, cluster: &Cluster, is_replica: bool) -> SceneNode {
        let (unknown, world) = (KnownNode::default(), cluster.world());
        let known = self.nodes.get(&node).unwrap_or(&unknown);
        let wall = |node| world.wall(node).map_or(0, |it| it.0);
        let slowest = cluster.nodes().into_iter().map(wall).min().unwrap_or(0);
        // A node drops an expired hint only when it would deliver it.
        let hints = known.hints.iter().map(|(hint, stored)| match stored {
            Some((_, deadline)) if wall(node) > deadline.0 => SceneHint {
                state: HintState::Expired,
                ..*hint
            },
            _ => hint.clone(),
        });
        let title = match cluster.mode() {
            ReplicationMode::Primary => "primary",
            _ => "leader",
        };
        // A crash makes an earlier entry unapplied again. The other logs have that entry too, but don't list it.
        let is_news =
            |it: &&SceneEntry| it.state == EntryState::Logged || !self.writes.is_earlier(&it.text);
        // The facts of a log's entry don't name its request.
        let with_outcome = |entry: &SceneEntry| {
            let write = self
                .requests
                .iter()
                .rfind(|it| it.is_write && it.values == [entry.text.clone()]);
            match (entry.state, write.and_then(|it| it.outcome)) {
                (EntryState::Applied, Some(RequestOutcome::Conflict)) => SceneEntry {
                    state: EntryState::Rejected,
                    ..entry.clone()
                },
                _ => entry.clone(),
            }
        };
        let (side, mut cut_from) = (side_of(cluster, node), cluster.nodes());
        cut_from.retain(|it| {
            *it != node && !is_linked(world, node, *it) && side_of(cluster, *it) == side
        });
        let mut members = cluster.topology().current_and_joining_members();
        let beliefs = known.beliefs.iter().map(|(peer, is_dead)| SceneBelief {
            peer: peer.0,
            is_dead: *is_dead,
        });
        let has_expired = || {
            let is_hidden = || {
                cluster
                    .peek(node, client_key(&self.key))
                    .is_ok_and(|it| it.is_empty())
            };
            self.writes.may_vanish && !known.copy.values.is_empty() && is_hidden()
        };
        let with_expiry = |value: SceneValue| match has_expired() {
            true => SceneValue {
                age: ValueAge::Expired,
                ..value
            },
            false => value,
        };
        SceneNode {
            node: node.0,
            is_replica,
            is_down: !cluster.is_up(node),
            is_back: known.outage.is_some() && cluster.is_up(node),
            is_wiped: known.is_wiped,
            outage_seconds: known.outage.map(|(start, end)| {
                (milliseconds(start, end.unwrap_or(cluster.now())) / 1e3).round() as u64
            }),
            zone: members.find(|it| it.node == node).map_or(0, |it| it.zone.0),
            side: side.0,
            cut_from: cut_from.iter().map(|it| it.0).collect(),
            beliefs: beliefs.collect(),
            clock_lead_seconds: (wall(node) - slowest + 500).cast_signed() / 1_000,
            role: known.term.map(|_| title.to_owned()),
            is_replaced: known.term.is_some_and(|it| it < self.latest_term),
            values: match is_replica {
                true => Vec::from_iter(
                    self.writes
                        .values(&texts_of(&known.copy))
                        .into_iter()
                        .map(with_expiry),
                ),
                false => Vec::new(),
            },
            hints: hints.collect(),
            log: known.log.iter().filter(is_news).map(with_outcome).collect(),
        }
    }
}
