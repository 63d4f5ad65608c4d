//! Words the [facts](Fact) of a run, one step at a time.
//!
//! Every sentence comes from a fact, or from the copies that the facts so far add up to. Where no fact gives a reason, the
//! narrator gives none. It reads the cluster only for its settings, its clocks, the key's replicas and which are up.

mod background;
mod names;
mod requests;

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use kvorum_node::internal::{
    ChangeCause, Fact, FactEvent, HeldHint, HintFate, KeyCopy, LoggedWrite,
};

pub use self::names::{NodeNames, join_with_and};
use self::requests::OpenRequest;
use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::time::Mono;
use crate::blocking::Cluster;
use crate::facts::{fact_log, watch_key};
use crate::membership::Liveness;
use crate::node::ReplicationMode;
use crate::recorder::is_drawn;

const LIMIT_NOTICE: &str =
    "This run has reached its limit on recorded facts, so Kvorum can't explain the rest";

/// What happened to a key during one step of a run. Each string is a sentence without its period.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Narration {
    /// The requests that were answered.
    pub requests: Vec<RequestNarration>,
    /// What the store did apart from answering them, in order.
    pub background: Vec<Happening>,
    /// Whether the key has several replicas. With one, the evidence for a request has no quorum to explain.
    pub is_replicated: bool,
}

/// Something that the store did on its own.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Happening {
    pub text: String,
    /// When it was complete.
    pub at: Mono,
    /// The nodes whose copies or hints it changed. There are none if it is about roles, logs or failure detection.
    pub nodes: Vec<NodeId>,
    /// The peer that sent them the data.
    pub sender: Option<NodeId>,
}

impl Happening {
    fn general(text: String, at: Mono) -> Self {
        Self {
            text,
            at,
            ..Self::default()
        }
    }
}

/// A request's result, and the evidence for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestNarration {
    pub id: RequestId,
    /// The step in which the request arrived, as the number of earlier calls to [`Narrator::tell`].
    pub step: usize,
    /// The node that received it.
    pub via: NodeId,
    pub is_read: bool,
    pub has_failed: bool,
    /// Whether it has failed in a way that leaves its outcome unknown.
    pub is_ambiguous: bool,
    pub claim: String,
    pub evidence: Vec<String>,
}

/// Follows one key through a run.
#[derive(Debug)]
pub struct Narrator {
    /// The table-prefixed key.
    key: Bytes,
    /// The number of facts that have been told.
    told: usize,
    /// The number of steps that have been told.
    steps: usize,
    /// Each node's copy, and the cause of the last change to its values.
    copies: BTreeMap<NodeId, (KeyCopy, ChangeCause)>,
    logged: Vec<(NodeId, LoggedWrite)>,
    hints: Vec<KnownHint>,
    /// The nodes that have dropped a hint because it had expired, and have stored none since.
    dropped_expired: BTreeSet<NodeId>,
    /// The leader of the latest term.
    leader: Option<(u64, NodeId)>,
    /// Each node, with each peer that it considers dead.
    dead: BTreeSet<(NodeId, NodeId)>,
    requests: BTreeMap<RequestId, OpenRequest>,
}

#[derive(Debug)]
struct KnownHint {
    holder: NodeId,
    target: NodeId,
    hint: HeldHint,
    /// Whether its delivery or its expiry has been told. The holder deletes it only later.
    is_over: bool,
}

impl KnownHint {
    fn is_expired(&self, cluster: &Cluster) -> bool {
        let now = cluster.world().wall(self.holder);
        now.is_ok_and(|now| now > self.hint.deadline)
    }
}

/// What a step's sentences depend on, apart from the facts.
struct Telling<'a> {
    cluster: &'a Cluster,
    names: &'a NodeNames,
    replicas: Vec<NodeId>,
}

impl Telling<'_> {
    fn leader_title(&self) -> &'static str {
        match self.cluster.mode() {
            ReplicationMode::Primary => "primary",
            _ => "leader",
        }
    }
}

impl Narrator {
    /// Starts to watch a table-prefixed key. The first narration covers what happens from now on.
    #[must_use]
    pub fn watch(cluster: &mut Cluster, key: Bytes) -> Self {
        watch_key(cluster.world_mut(), key.clone());
        let mut narrator = Self::new(key);
        narrator.tell(cluster, &NodeNames::default());
        Self {
            steps: 0,
            ..narrator
        }
    }

    /// Follows a table-prefixed key that something else watches, such as a recording. The first narration covers all of
    /// its facts.
    #[must_use]
    pub fn new(key: Bytes) -> Self {
        Self {
            key,
            told: 0,
            steps: 0,
            copies: BTreeMap::new(),
            logged: Vec::new(),
            hints: Vec::new(),
            dropped_expired: BTreeSet::new(),
            leader: None,
            dead: BTreeSet::new(),
            requests: BTreeMap::new(),
        }
    }

    /// Returns the holder and the target of each hint that can still be delivered.
    pub fn pending_hints(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        let pending = self.hints.iter().filter(|it| !it.is_over);
        pending.map(|it| (it.holder, it.target))
    }

    /// Returns the nodes whose hints have all expired, whether or not they have dropped them yet.
    #[must_use]
    pub fn holders_of_expired_hints(&self, cluster: &Cluster) -> BTreeSet<NodeId> {
        let is_spent = |&holder: &NodeId| {
            self.hints
                .iter()
                .all(|it| it.holder != holder || it.is_expired(cluster))
        };
        self.hints
            .iter()
            .map(|it| it.holder)
            .chain(self.dropped_expired.iter().copied())
            .filter(is_spent)
            .collect()
    }

    /// Returns the latest write that a node has in its log and hasn't applied.
    #[must_use]
    pub fn unapplied_write(&self, node: NodeId) -> Option<&LoggedWrite> {
        let mut logged = self.logged.iter();
        logged.rfind(|it| it.0 == node).map(|it| &it.1)
    }

    /// Words the facts since the previous call.
    pub fn tell(&mut self, cluster: &Cluster, names: &NodeNames) -> Narration {
        let Some(log) = fact_log(cluster.world()) else {
            return Narration::default();
        };
        let telling = Telling {
            cluster,
            names,
            replicas: cluster.owners_of_prefixed_key(&self.key),
        };
        let facts = &log.facts()[core::mem::replace(&mut self.told, log.facts().len())..];
        if log.is_cut_short() {
            let notice = Happening {
                nodes: telling.replicas,
                ..Happening::general(LIMIT_NOTICE.to_owned(), cluster.now())
            };
            return Narration {
                background: vec![notice],
                ..Narration::default()
            };
        }
        let (mut dead_before, mut news, mut answered) = (self.dead.clone(), Vec::new(), Vec::new());
        let key = self.key.clone();
        // A migration's new cluster has copies too, but they aren't this store's.
        let is_ours = |fact: &&Fact| {
            (fact.key.is_empty() || fact.key == key) && is_drawn(cluster.world(), fact.node)
        };
        for fact in facts.iter().filter(is_ours) {
            news.extend(self.news_of(fact, &telling));
            self.follow_request(fact, &telling);
            self.apply(fact);
            match fact.event {
                FactEvent::Answered(_) => answered.extend(fact.request),
                FactEvent::Crashed => dead_before.retain(|(observer, _)| *observer != fact.node),
                _ => {}
            }
        }
        news.extend(self.expire_hints(&telling));
        let answered = Vec::from_iter(answered.iter().filter_map(|it| self.requests.remove(it)));
        // A request's own narration says where its write is.
        background::remove_writes_of(&answered, &mut news);
        self.steps += 1;
        let liveness = self.describe_liveness(&dead_before, &telling).into_iter();
        let mut background =
            Vec::from_iter(liveness.map(|it| Happening::general(it, cluster.now())));
        background.extend(background::describe_news(news, &telling));
        Narration {
            requests: answered
                .iter()
                .filter_map(|it| self.describe_request(it, &telling))
                .collect(),
            background,
            is_replicated: telling.replicas.len() > 1,
        }
    }

    fn copy_on(&self, node: NodeId) -> KeyCopy {
        self.copies
            .get(&node)
            .map(|it| it.0.clone())
            .unwrap_or_default()
    }

    fn apply(&mut self, fact: &Fact) {
        let node = fact.node;
        match &fact.event {
            FactEvent::Changed(change) => {
                let known = self
                    .copies
                    .entry(node)
                    .or_insert((KeyCopy::default(), change.cause));
                if known.0.values != change.after.values {
                    known.1 = change.cause;
                }
                known.0 = change.after.clone();
                if change.cause == ChangeCause::Hint && background::is_visible(change) {
                    let seen = change.after.cell.seen();
                    for it in &mut self.hints {
                        let is_sent = (Some(it.holder), it.target) == (change.sender, node);
                        it.is_over |= is_sent && seen.includes(it.hint.copy.cell.seen());
                    }
                }
            }
            FactEvent::Logged(write, _) => self.logged.push((node, write.clone())),
            FactEvent::Applied(write) | FactEvent::Discarded(write, _) => {
                self.logged.retain(|it| (it.0, &it.1) != (node, write));
            }
            FactEvent::Hint {
                target,
                fate: HintFate::Stored(hint),
            } => {
                self.dropped_expired.remove(&node);
                self.hints.push(KnownHint {
                    holder: node,
                    target: *target,
                    hint: (**hint).clone(),
                    is_over: false,
                });
            }
            FactEvent::Hint {
                target,
                fate: HintFate::Removed(number, cause),
            } => {
                self.dropped_expired
                    .extend((*cause == ChangeCause::HintExpiry).then_some(node));
                self.hints.retain(|it| {
                    (it.holder, it.target, it.hint.number) != (node, *target, *number)
                });
            }
            FactEvent::Saw(peer, Liveness::Dead, _) => drop(self.dead.insert((node, *peer))),
            FactEvent::Saw(peer, ..) => drop(self.dead.remove(&(node, *peer))),
            FactEvent::Crashed => self.dead.retain(|(observer, _)| *observer != node),
            FactEvent::Leads(Some(term)) => self.leader = self.leader.max(Some((*term, node))),
            _ => {}
        }
    }
}
