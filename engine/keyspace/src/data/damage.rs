//! How errors and warnings describe a damaged store.

use kvorum_base::NodeId;
use kvorum_storage::storage::Store;
use kvorum_storage::storage::internal::current_corruption;

/// Describes the damaged SSTable for which a read has just failed, if any SSTable has been found damaged.
#[must_use]
pub fn describe_store_damage(node: NodeId, store: &Store) -> Option<String> {
    let current = current_corruption(store);
    Some(describe_damage(
        node,
        current.as_deref().or(store.first_corruption())?,
    ))
}

pub(crate) fn describe_damage(node: NodeId, detail: &str) -> String {
    format!("the store of {node} is damaged ({detail})")
}
