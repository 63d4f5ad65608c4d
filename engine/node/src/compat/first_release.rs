//! The items that only the first release offered, grouped by the module that they belong to.

pub(crate) mod node {
    use crate::NodeId;
    use crate::base::time::Now;
    use crate::node::{Node, Outbox, RepairStats, StoreResult, Streams};

    #[deprecated(since = "0.3.0", note = "renamed to `WriteChange`")]
    pub use crate::node::WriteChange as Change;

    #[deprecated(since = "0.3.0", note = "renamed to `AdminCommand`")]
    pub use crate::node::AdminCommand as Command;

    #[deprecated(since = "0.3.0", note = "renamed to `StampedWrite`")]
    pub use crate::node::StampedWrite as Forwarded;

    #[deprecated(since = "0.3.0", note = "renamed to `OwnerGroup`")]
    pub use crate::node::OwnerGroup as Group;

    #[deprecated(since = "0.3.0", note = "renamed to `ReadReply`")]
    pub use crate::node::ReadReply as Held;

    #[deprecated(since = "0.3.0", note = "renamed to `RequestKind`")]
    pub use crate::node::RequestKind as Kind;

    #[deprecated(since = "0.3.0", note = "renamed to `StreamProgress`")]
    pub use crate::node::StreamProgress as Progress;

    #[deprecated(since = "0.3.0", note = "renamed to `Streams`")]
    pub use crate::node::Streams as RebuildState;

    #[deprecated(since = "0.3.0", note = "renamed to `RegisterState`")]
    pub use crate::node::RegisterState as State;

    #[deprecated(since = "0.3.0", note = "renamed to `ReadPart`")]
    pub use crate::node::ReadPart as Want;

    impl Node {
        /// Returns the progress of the data streams to this node.
        #[deprecated(since = "0.3.0", note = "use `is_rebuilding`")]
        #[must_use]
        pub fn rebuild(&self) -> &Streams {
            &self.protocols.streams
        }

        /// Returns the nodes with which this node may share keys.
        #[deprecated(since = "0.3.0", note = "use `topology_view`")]
        #[must_use]
        pub fn repair_peers(&self) -> Vec<NodeId> {
            self.cx.other_members().collect()
        }

        /// Returns the anti-entropy counters since this node started.
        #[deprecated(since = "0.3.0", note = "use `stats`")]
        #[must_use]
        pub fn repair_stats(&self) -> RepairStats {
            self.protocols.repair.stats()
        }

        /// Starts streaming this node's data back from its peers. Restarts any rebuild in progress.
        #[deprecated(since = "0.3.0", note = "`boot` rebuilds a node that lost its disk")]
        pub fn start_rebuild(&mut self, now: Now, out: &mut Outbox) {
            self.cx.swap_outbox(out);
            self.cx.set_now(now);
            self.protocols.streams.start_rebuild(&mut self.cx);
            self.cx.swap_outbox(out);
        }

        /// Starts a full repair with `peer`, replacing any running exchange with that peer.
        #[deprecated(since = "0.3.0", note = "use `AdminCommand::Repair`")]
        pub fn start_repair_with(&mut self, now: Now, peer: NodeId, out: &mut Outbox) {
            self.cx.swap_outbox(out);
            self.cx.set_now(now);
            self.protocols.repair.start_with_peer(&mut self.cx, peer);
            self.cx.swap_outbox(out);
        }
    }

    impl StoreResult {
        /// Returns whether this is a failure, or the result of reading cells, hints or Merkle trees.
        #[deprecated(since = "0.3.0", note = "match on the result")]
        #[must_use]
        pub fn is_read(&self) -> bool {
            matches!(
                self,
                Self::Cell(_)
                    | Self::Cells { .. }
                    | Self::Page { .. }
                    | Self::Hints(_)
                    | Self::Dead { .. }
                    | Self::Same(_)
                    | Self::Tree(_)
                    | Self::Failed(_)
                    | Self::Undurable(_)
            )
        }
    }
}

pub(crate) mod paxos {
    #[deprecated(since = "0.3.0", note = "renamed to `DoneOperation`")]
    pub use crate::node::paxos::DoneOperation as Done;

    #[deprecated(since = "0.3.0", note = "renamed to `OperationId`")]
    pub use crate::node::paxos::OperationId as Operation;

    #[deprecated(since = "0.3.0", note = "renamed to `Vote`")]
    pub use crate::node::paxos::Vote as Verdict;
}
