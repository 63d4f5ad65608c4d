//! Applies a watched key's facts, and makes a frame of the result after each step.

use std::collections::BTreeMap;

use kvorum::base::id::RequestId;
use kvorum::base::time::Wall;
use kvorum::blocking::internal::{
    ChangeCause, CopyChange, CountedReplies, Fact, FactEvent, HintFate, KeyCopy, LoggedWrite,
    Refusal, RequestedWork, fact_log,
};
use kvorum::blocking::{Cluster, Conflict};
use kvorum::node::{Edit, ReplicationMode, full_key};
use kvorum::{Code, NodeId};

use super::writes::{WriteHistory, Written, text_of};
use super::{
    EntryState, HintState, RequestOutcome, SceneEntry, SceneFrame, SceneHint, SceneNode,
    SceneRequest, SceneWire, WirePurpose,
};

const CLIENT: NodeId = NodeId(0);

#[derive(Debug, Default)]
struct KnownNode {
    copy: KeyCopy,
    /// The term in which it leads.
    term: Option<u64>,
    /// Each hint, with its number and deadline while it is stored.
    hints: Vec<(SceneHint, Option<(u64, Wall)>)>,
    log: Vec<SceneEntry>,
}

#[derive(Debug)]
struct KnownRequest {
    id: RequestId,
    is_write: bool,
    is_new: bool,
    via: NodeId,
    outcome: Option<RequestOutcome>,
    values: Vec<Written>,
    /// The node that coordinated it, and the replies that it counted.
    counted: Option<(NodeId, CountedReplies)>,
    /// The node that stored its write first, and sent it to the others.
    origin: Option<NodeId>,
    /// The nodes that it reached or missed, each with the purpose of the message and whether that was lost.
    reached: Vec<(NodeId, WirePurpose, bool)>,
}

/// A message whose values get their age at the end of the step.
#[derive(Debug)]
struct KnownWire {
    from: NodeId,
    to: NodeId,
    purpose: WirePurpose,
    values: Option<Vec<Written>>,
    is_lost: bool,
}

impl KnownWire {
    fn new(from: NodeId, to: NodeId, purpose: WirePurpose, values: Option<Vec<Written>>) -> Self {
        Self {
            from,
            to,
            purpose,
            values,
            is_lost: false,
        }
    }
}

/// Follows one key of the default table, which something else must watch.
#[derive(Debug, Default)]
pub(crate) struct SceneRecorder {
    key: String,
    /// The number of facts that have been applied.
    applied: usize,
    nodes: BTreeMap<NodeId, KnownNode>,
    latest_term: u64,
    writes: WriteHistory,
    /// The latest write and the latest read, in order.
    requests: Vec<KnownRequest>,
    /// The current step's messages outside of its request.
    background: Vec<KnownWire>,
}

fn texts_of(copy: &KeyCopy) -> Vec<Written> {
    match copy.is_tombstone() {
        true => vec![None],
        false => Vec::from_iter(copy.values.iter().map(|it| Some(text_of(it)))),
    }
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

impl KnownRequest {
    fn wires(&self) -> Vec<KnownWire> {
        use WirePurpose::{Reply, Request};
        let carried = || self.is_write.then(|| self.values.clone());
        let counted = self.counted.as_ref();
        let coordinator = counted.map(|it| it.0).or(self.origin).unwrap_or(self.via);
        let mut wires = vec![
            KnownWire::new(CLIENT, self.via, Request, carried()),
            KnownWire::new(self.via, coordinator, Request, carried()),
        ];
        wires.extend(
            self.reached
                .iter()
                .map(|&(to, purpose, is_lost)| KnownWire {
                    is_lost,
                    ..KnownWire::new(coordinator, to, purpose, carried())
                }),
        );
        if !self.is_write {
            for (from, copy) in counted.iter().flat_map(|it| &it.1.copies) {
                wires.push(KnownWire::new(
                    *from,
                    coordinator,
                    Reply,
                    Some(texts_of(copy)),
                ));
            }
            if self.outcome == Some(RequestOutcome::Ok) {
                let result = || Some(self.values.clone());
                wires.push(KnownWire::new(coordinator, self.via, Reply, result()));
                wires.push(KnownWire::new(self.via, CLIENT, Reply, result()));
            }
        }
        wires
    }
}

impl SceneRecorder {
    pub(crate) fn new(key: &str) -> Self {
        Self {
            key: key.to_owned(),
            ..Self::default()
        }
    }

    /// Applies the facts since the previous call. `is_linked` says whether two nodes can exchange messages.
    pub(crate) fn frame(
        &mut self,
        cluster: &Cluster,
        is_linked: &dyn Fn(NodeId, NodeId) -> bool,
    ) -> SceneFrame {
        let has_leaders = cluster.mode().has_leaders();
        self.writes.has_vectors = !has_leaders && cluster.config().conflict == Conflict::Siblings;
        self.requests.iter_mut().for_each(|it| it.is_new = false);
        let facts = fact_log(cluster.world()).map_or(&[][..], |it| it.facts());
        let (key, first) = (full_key(0, self.key.as_bytes()), self.applied);
        self.applied = facts.len();
        for fact in facts[first..]
            .iter()
            .filter(|it| it.key.is_empty() || it.key == key)
        {
            self.apply(fact);
        }
        let latest = self.requests.last().filter(|it| it.is_new);
        let wires = latest.into_iter().flat_map(KnownRequest::wires);
        let wires = wires.chain(core::mem::take(&mut self.background));
        let wires = wires.filter(|it| it.from != it.to).map(|it| SceneWire {
            from: it.from.0,
            to: it.to.0,
            purpose: it.purpose,
            values: it.values.map_or(Vec::new(), |it| self.writes.values(&it)),
            is_lost: it.is_lost,
        });
        let copies = Vec::from_iter(self.nodes.values().map(|it| &it.copy));
        let describe_node = |node| self.describe_node(node, cluster, is_linked);
        SceneFrame {
            wires: wires.collect(),
            nodes: cluster.nodes().into_iter().map(describe_node).collect(),
            requests: self
                .requests
                .iter()
                .filter_map(|it| self.describe_request(it))
                .collect(),
            versions: self.writes.versions(&copies),
            has_vectors: self.writes.has_vectors,
        }
    }

    fn node(&mut self, node: NodeId) -> &mut KnownNode {
        self.nodes.entry(node).or_default()
    }

    fn apply(&mut self, fact: &Fact) {
        let node = fact.node;
        match &fact.event {
            FactEvent::Requested(work) => self.begin_request(fact, work),
            FactEvent::Changed(change) => self.apply_change(fact, change),
            FactEvent::Logged(write, cause) => self.apply_entry(node, write, *cause),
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
            FactEvent::Crashed => self.node(node).term = None,
            _ => {}
        }
        let Some(request) = self
            .requests
            .iter_mut()
            .find(|it| Some(it.id) == fact.request)
        else {
            return;
        };
        match &fact.event {
            FactEvent::Counted(counted)
                if request.outcome.is_none() && counted.is_write == request.is_write =>
            {
                request.counted = Some((node, (**counted).clone()));
                if let Some((text, version)) = request.values.first().zip(counted.version) {
                    self.writes.note_version(text, version);
                }
            }
            FactEvent::Missed { .. } => request.reached.push((node, WirePurpose::Request, true)),
            FactEvent::Refused(Refusal::Silent(silent)) if request.origin.is_none() => {
                request.reached.push((*silent, WirePurpose::Request, true));
            }
            FactEvent::Hint {
                fate: HintFate::Stored(_),
                ..
            } => request.reached.push((node, WirePurpose::Hint, false)),
            FactEvent::Answered(Ok(values)) => {
                request.outcome = Some(RequestOutcome::Ok);
                if !request.is_write {
                    request.values = Vec::from_iter(values.iter().map(|it| Some(text_of(it))));
                }
                request.values.iter().for_each(|it| self.writes.confirm(it));
            }
            FactEvent::Answered(Err(Code::Ambiguous)) => {
                request.outcome = Some(RequestOutcome::Timeout)
            }
            FactEvent::Answered(Err(_)) => request.outcome = Some(RequestOutcome::Error),
            _ => {}
        }
    }

    fn begin_request(&mut self, fact: &Fact, work: &RequestedWork) {
        let Some(id) = fact.request else { return };
        let values = match work {
            RequestedWork::Write(Some(value)) => vec![Some(text_of(value))],
            RequestedWork::Delete => vec![None],
            RequestedWork::Read | RequestedWork::Write(None) => Vec::new(),
        };
        values.iter().for_each(|it| self.writes.add(it.clone()));
        let is_write = *work != RequestedWork::Read;
        for node in self.nodes.values_mut().filter(|_| is_write) {
            node.hints.retain(|it| it.1.is_some());
        }
        self.requests.retain(|it| it.is_write != is_write);
        self.requests.push(KnownRequest {
            id,
            is_write,
            is_new: true,
            via: fact.node,
            outcome: None,
            values,
            counted: None,
            origin: None,
            reached: Vec::new(),
        });
    }

    /// Returns this step's write, if `is_meant` accepts it.
    fn new_write(&mut self, is_meant: impl Fn(&KnownRequest) -> bool) -> Option<&mut KnownRequest> {
        let mut requests = self.requests.iter_mut();
        requests.find(|it| it.is_new && it.is_write && is_meant(it))
    }

    fn apply_change(&mut self, fact: &Fact, change: &CopyChange) {
        let (node, after) = (fact.node, &change.after);
        if change.cause == ChangeCause::Earlier {
            self.writes.add_earlier(after);
        }
        self.writes.note_versions(after);
        self.node(node).copy = after.clone();
        if matches!(
            change.cause,
            ChangeCause::Snapshot | ChangeCause::Wipe | ChangeCause::Crash
        ) {
            self.replace_applied_entries(node, change);
        }
        let own =
            self.new_write(|it| change.cause == ChangeCause::Write && Some(it.id) == fact.request);
        if let Some(request) = own {
            request.origin.get_or_insert(change.sender.unwrap_or(node));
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

    fn apply_entry(&mut self, node: NodeId, write: &LoggedWrite, cause: ChangeCause) {
        let entry = entry_of(write, EntryState::Logged);
        let is_new = cause == ChangeCause::Log && !self.node(node).has_entry(&entry);
        self.node(node).set_entry(entry.clone());
        // Only a leader sends entries, and only those that it has.
        let holders = self.nodes.iter().filter(|it| it.1.has_entry(&entry));
        let leader = holders.filter_map(|(id, it)| Some((it.term?, *id))).max();
        let Some((_, leader)) = leader.filter(|_| is_new) else {
            return;
        };
        let values = vec![entry.text];
        match self.new_write(|it| it.values == values && it.origin.is_none_or(|it| it == leader)) {
            Some(request) => {
                request.origin = Some(leader);
                request.reached.push((node, WirePurpose::Request, false));
            }
            None => {
                self.background
                    .push(KnownWire::new(leader, node, WirePurpose::Log, Some(values)))
            }
        }
    }

    fn describe_node(
        &self,
        node: NodeId,
        cluster: &Cluster,
        is_linked: &dyn Fn(NodeId, NodeId) -> bool,
    ) -> SceneNode {
        let (unknown, world) = (KnownNode::default(), cluster.world());
        let known = self.nodes.get(&node).unwrap_or(&unknown);
        let is_replica = cluster.owners(self.key.as_bytes()).contains(&node);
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
        let mut peers = cluster.nodes().into_iter();
        SceneNode {
            node: node.0,
            is_replica,
            is_down: !cluster.is_up(node),
            side: peers.find(|it| is_linked(node, *it)).unwrap_or(node).0,
            clock_lead_seconds: (wall(node) - slowest + 500).cast_signed() / 1_000,
            role: known.term.map(|_| title.to_owned()),
            is_replaced: known.term.is_some_and(|it| it < self.latest_term),
            values: match is_replica {
                true => self.writes.values(&texts_of(&known.copy)),
                false => Vec::new(),
            },
            hints: hints.collect(),
            log: known.log.iter().filter(is_news).cloned().collect(),
        }
    }

    fn describe_request(&self, request: &KnownRequest) -> Option<SceneRequest> {
        let (outcome, counted) = (request.outcome?, request.counted.as_ref().map(|it| &it.1));
        let nodes = counted
            .iter()
            .flat_map(|it| it.replicas.iter().chain(it.fallback_nodes.iter()));
        let nodes = Vec::from_iter(nodes.copied());
        let reply = |node: &NodeId| {
            let (_, copy) = counted?.copies.iter().find(|it| it.0 == *node)?;
            Some(self.writes.values(&texts_of(copy)))
        };
        Some(SceneRequest {
            is_write: request.is_write,
            is_new: request.is_new,
            via: request.via.0,
            outcome,
            values: match request.is_write || outcome == RequestOutcome::Ok {
                true => self.writes.values(&request.values),
                false => Vec::new(),
            },
            counted: nodes.iter().map(|it| it.0).collect(),
            needed: counted.map(|it| it.needed),
            replies: nodes
                .iter()
                .map(|it| reply(it).unwrap_or_default())
                .collect(),
        })
    }
}
