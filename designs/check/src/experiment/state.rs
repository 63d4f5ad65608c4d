//! Observes what the replicas of a key hold, without running anything.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::NodeId;
use kvorum::blocking::Cluster;
use kvorum::blocking::internal::Narrator;
use kvorum::node::{Edit, full_key};
use kvorum_design::join_with_and;

/// What one replica has of a key.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Holding {
    /// The values that it would return.
    pub values: Vec<String>,
    pub is_tombstone: bool,
    /// A later value that is in its log, and that it hasn't applied.
    pub logged: Option<String>,
}

impl Holding {
    #[must_use]
    pub fn has(&self, value: &str) -> bool {
        let mut all = self.values.iter().chain(&self.logged);
        all.any(|it| it == value)
    }

    /// Returns a phrase that can follow "has".
    #[must_use]
    pub fn describe(&self) -> String {
        let applied = match &self.values[..] {
            [] if self.is_tombstone => "a tombstone".to_owned(),
            [] => "nothing".to_owned(),
            values => join_with_and(values),
        };
        match &self.logged {
            Some(logged) if self.values.is_empty() => format!("{logged} in the log"),
            Some(logged) => format!("{applied}, with {logged} in the log"),
            None => applied,
        }
    }
}

/// Where a key is at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeyState {
    pub replicas: BTreeMap<NodeId, Holding>,
    /// Each node that keeps a hint, and the replica that the hint is for.
    pub hints: BTreeSet<(NodeId, NodeId)>,
    /// The leader or primary with the latest term.
    pub leader: Option<NodeId>,
}

impl KeyState {
    pub(super) fn observe(cluster: &Cluster, key: &str, narrator: &Narrator) -> Self {
        let text = |value: &[u8]| String::from_utf8_lossy(value).into_owned();
        let observe_node = |node: NodeId| {
            let values = cluster.peek(node, key.as_bytes()).unwrap_or_default();
            let values = Vec::from_iter(values.iter().map(|it| text(it)));
            let cell = cluster.world().cell(node, &full_key(0, key.as_bytes()));
            let logged = match narrator.unapplied_write(node).map(|it| &it.edit) {
                Some(Edit::Put(value)) => Some(text(value)),
                _ => None,
            };
            Holding {
                is_tombstone: values.is_empty() && cell.is_ok_and(|it| it != Default::default()),
                logged: logged.filter(|it| !values.contains(it)),
                values,
            }
        };
        let owners = cluster.owners(key.as_bytes()).into_iter();
        Self {
            replicas: owners.map(|node| (node, observe_node(node))).collect(),
            hints: BTreeSet::from_iter(narrator.pending_hints()),
            leader: cluster
                .partition_of(key.as_bytes())
                .ok()
                .and_then(|it| it.leader),
        }
    }

    /// Returns the replicas for which `test` is true.
    pub fn replicas_that(&self, test: impl Fn(&Holding) -> bool) -> Vec<NodeId> {
        let found = self.replicas.iter().filter(|(_, held)| test(held));
        found.map(|(node, _)| *node).collect()
    }

    /// Returns what the replicas hold, without saying which holds what.
    pub(super) fn sorted_holdings(&self) -> Vec<&Holding> {
        let mut all = Vec::from_iter(self.replicas.values());
        all.sort();
        all
    }
}
