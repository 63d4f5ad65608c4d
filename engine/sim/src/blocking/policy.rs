//! The conflict resolution strategies that a table can use, and their names in scripts.

use core::time::Duration;
use std::sync::Arc;

use bytes::Bytes;

use crate::crdt;
use crate::node::{MergeValues, Policy, StampedBy, Table};

/// How a table resolves concurrent writes to the same key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Conflict {
    /// Concurrent versions are kept as siblings until a write whose context covers them replaces them.
    #[default]
    Siblings,
    /// Last write wins, ordered by hybrid logical clock timestamps.
    Lww,
    /// Last write wins, ordered by raw wall clock timestamps. This exists to teach how clock skew loses writes.
    LwwWall,
    /// Reads merge concurrent versions into the union of their comma-separated items, like a shopping cart.
    Merge,
    /// Each value is a conflict-free replicated data type (CRDT).
    Crdt(crdt::Kind),
    /// Compare-and-set. There are no conflicts, because a key's replicas use consensus for every change.
    Cas,
}

impl Conflict {
    /// Every strategy, paired with its name in scripts.
    pub const NAMED: &'static [(&'static str, Self)] = &[
        ("siblings", Self::Siblings),
        ("lww", Self::Lww),
        ("lww-wall", Self::LwwWall),
        ("merge", Self::Merge),
        ("gcounter", Self::Crdt(crdt::Kind::GCounter)),
        ("counter", Self::Crdt(crdt::Kind::PnCounter)),
        ("orset", Self::Crdt(crdt::Kind::OrSet)),
        ("map", Self::Crdt(crdt::Kind::Map)),
        ("register", Self::Crdt(crdt::Kind::Register)),
        ("cas", Self::Cas),
    ];

    /// Builds a table definition that uses this conflict resolution strategy.
    pub(super) fn to_table(self, name: &str, replication: usize, ttl: Option<Duration>) -> Table {
        Table {
            name: name.to_owned(),
            replication,
            policy: self.to_policy(),
            stamped_by: match self {
                Self::LwwWall => StampedBy::Wall,
                _ => StampedBy::Hybrid,
            },
            ttl,
        }
    }

    fn to_policy(self) -> Policy {
        match self {
            Self::Siblings => Policy::Siblings,
            Self::Lww | Self::LwwWall => Policy::Latest,
            Self::Merge => Policy::Merge(Arc::new(UnionOfItems)),
            Self::Crdt(kind) => Policy::Crdt(kind),
            Self::Cas => Policy::Cas,
        }
    }
}

/// Merges values into the sorted, deduplicated union of their comma-separated items. This is the shopping cart from
/// Dynamo 2007, section 4.4, and it has the same flaw: an item removed in one version can reappear from another.
#[derive(Clone, Copy, Debug)]
struct UnionOfItems;

impl MergeValues for UnionOfItems {
    fn merge(&self, values: &[Bytes]) -> Bytes {
        let items = values
            .iter()
            .flat_map(|value| value.split(|byte| *byte == b','));
        let items = items
            .map(<[u8]>::trim_ascii)
            .filter(|item| !item.is_empty());
        let items: std::collections::BTreeSet<&[u8]> = items.collect();
        items.into_iter().collect::<Vec<_>>().join(&b","[..]).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn carts_merge_to_the_union_of_their_items_in_any_order() {
        let merge = |values: &[&'static str]| {
            let values: Vec<Bytes> = values.iter().map(|value| Bytes::from(*value)).collect();
            UnionOfItems.merge(&values)
        };
        assert_eq!(merge(&["milk,eggs", "tea, milk"]), "eggs,milk,tea");
        assert_eq!(merge(&["tea, milk", "milk,eggs"]), "eggs,milk,tea");
        assert_eq!(merge(&["", ","]), "");
    }
}
