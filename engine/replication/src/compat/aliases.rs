//! The released names of renamed items, grouped by the module that they belong to.

mod log {
    use kvorum_base::NodeId;

    use crate::log::{GroupConfig, ReplicaId};

    impl GroupConfig {
        /// The old name of [`Self::member_on_node`].
        #[deprecated(since = "0.3.0", note = "renamed to `member_on_node`")]
        #[must_use]
        pub fn on(&self, node: NodeId) -> Option<ReplicaId> {
            self.member_on_node(node)
        }
    }
}
