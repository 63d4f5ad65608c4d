//! Puts nodes and values into words.

use core::borrow::Borrow;
use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_node::internal::KeyCopy;

use crate::NodeId;
use crate::base::time::Wall;
use crate::node::contents::display_bytes;

/// Returns a phrase such as "a, b and c".
#[must_use]
pub fn join_with_and<T: Borrow<str>>(parts: &[T]) -> String {
    match parts {
        [others @ .., last] if !others.is_empty() => {
            format!("{} and {}", others.join(", "), last.borrow())
        }
        _ => parts.concat(),
    }
}

/// Returns a phrase such as "eggs and tea", or "nothing".
pub(super) fn describe_values(values: &[Bytes]) -> String {
    match values {
        [] => "nothing".to_owned(),
        _ => join_with_and(&Vec::from_iter(values.iter().map(|it| display_bytes(it)))),
    }
}

/// Returns a phrase that can follow "has".
pub(super) fn describe_copy(copy: &KeyCopy) -> String {
    match copy.is_tombstone() {
        true if copy.is_expired(Wall(u64::MAX)) => "an expired value".to_owned(),
        true => "a tombstone".to_owned(),
        false => describe_values(&copy.values),
    }
}

/// Collects the nodes of each group, in the order in which the groups first appear.
pub(super) fn group_nodes<G: PartialEq>(
    items: impl IntoIterator<Item = (G, NodeId)>,
) -> Vec<(G, Vec<NodeId>)> {
    let mut groups: Vec<(G, Vec<NodeId>)> = Vec::new();
    for (group, node) in items {
        match groups.iter_mut().find(|it| it.0 == group) {
            Some((_, nodes)) if nodes.contains(&node) => {}
            Some((_, nodes)) => nodes.push(node),
            None => groups.push((group, vec![node])),
        }
    }
    groups
}

/// The names of the nodes. One that has none is called n1, n2 and so on.
#[derive(Clone, Debug, Default)]
pub struct NodeNames(pub BTreeMap<NodeId, String>);

impl NodeNames {
    #[must_use]
    pub fn of(&self, node: NodeId) -> String {
        self.0
            .get(&node)
            .cloned()
            .unwrap_or_else(|| node.to_string())
    }

    /// Returns a phrase such as "A, B and C".
    #[must_use]
    pub fn list(&self, nodes: &[NodeId]) -> String {
        let mut names = Vec::from_iter(nodes.iter().map(|it| self.of(*it)));
        names.sort_by(|a, b| (a.len(), a).cmp(&(b.len(), b)));
        names.dedup();
        join_with_and(&names)
    }

    /// Returns the nodes and the verb that agrees with them, such as "A has" or "A and B have".
    #[must_use]
    pub fn with_verb(&self, nodes: &[NodeId], singular: &str, plural: &str) -> String {
        let verb = if nodes.len() == 1 { singular } else { plural };
        format!("{} {verb}", self.list(nodes))
    }

    /// Returns a phrase such as "the fallback nodes X and Y".
    pub(super) fn fallback_nodes(&self, nodes: &[NodeId]) -> String {
        let plural = if nodes.len() == 1 { "" } else { "s" };
        format!("the fallback node{plural} {}", self.list(nodes))
    }
}
