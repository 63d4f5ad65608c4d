//! The released names of renamed items, grouped by the module that they belong to.

pub(crate) mod causal {
    use bytes::Bytes;

    use crate::causal::{Actor, Cell, Dot, Stamp, Version, VersionVector};

    #[doc(hidden)]
    #[deprecated(since = "0.3.0", note = "renamed to `reject_stamp_too_far_ahead`")]
    pub use crate::causal::reject_stamp_too_far_ahead as refuse_far_ahead;

    impl Cell {
        /// The old name of [`Self::values_ignoring_expiry`].
        #[deprecated(since = "0.3.0", note = "renamed to `values_ignoring_expiry`")]
        #[must_use]
        pub fn shown_values(&self) -> Vec<Bytes> {
            self.values_ignoring_expiry()
        }

        /// The old name of [`Self::latest_token_stamp`].
        #[deprecated(since = "0.3.0", note = "renamed to `latest_token_stamp`")]
        #[must_use]
        pub fn latest_token(&self) -> Option<Stamp> {
            self.latest_token_stamp()
        }

        /// The old name of [`Self::deduplicated_versions`].
        #[deprecated(since = "0.3.0", note = "renamed to `deduplicated_versions`")]
        pub fn shown(&self) -> impl Iterator<Item = (Dot, &Version)> {
            self.deduplicated_versions()
        }

        /// The old name of [`Self::local_actor`].
        #[deprecated(since = "0.3.0", note = "renamed to `local_actor`")]
        #[must_use]
        pub fn own(&self) -> Option<Actor> {
            self.local_actor()
        }
    }

    impl Actor {
        /// The old name of [`Self::same_incarnation`].
        #[deprecated(since = "0.2.0", note = "renamed to `same_incarnation`")]
        #[must_use]
        pub fn same_life(self, other: Self) -> bool {
            self.same_incarnation(other)
        }
    }

    impl VersionVector {
        /// The old name of [`Self::dots_after_gaps`].
        #[deprecated(since = "0.3.0", note = "renamed to `dots_after_gaps`")]
        pub fn beyond(&self) -> impl Iterator<Item = Dot> + '_ {
            self.dots_after_gaps()
        }
    }
}

pub(crate) mod crdt {
    use crate::crdt::Kind;

    /// The old name of `merged_state`.
    #[deprecated(since = "0.3.0", note = "renamed to `merged_state`")]
    pub use crate::crdt::merged_state as held;

    impl Kind {
        /// The old name of [`Self::is_counter`].
        #[deprecated(since = "0.3.0", note = "renamed to `is_counter`")]
        #[must_use]
        pub fn counts(self) -> bool {
            self.is_counter()
        }
    }
}

mod dispatcher {
    use crate::dispatcher::Node;

    impl Node {
        /// The old name of [`Self::has_custom_logic`].
        #[deprecated(since = "0.3.0", note = "renamed to `has_custom_logic`")]
        #[must_use]
        pub fn is_own(&self) -> bool {
            self.has_custom_logic()
        }

        /// The old name of [`Self::queue_sizes_and_limits`].
        #[deprecated(since = "0.3.0", note = "renamed to `queue_sizes_and_limits`")]
        #[must_use]
        pub fn bounds(&self) -> [(&'static str, usize, usize); 3] {
            self.queue_sizes_and_limits()
        }
    }
}

mod membership {
    use crate::NodeId;
    use crate::base::time::Mono;
    use crate::membership::Incarnation;
    use crate::membership::phi::{PhiAccrual, PhiSettings, Suspicion};

    impl Incarnation {
        /// The old name of [`Self::successor`].
        #[deprecated(since = "0.3.0", note = "renamed to `successor`")]
        #[must_use]
        pub fn above(self) -> Self {
            self.successor()
        }
    }

    impl<S: Suspicion> PhiAccrual<S> {
        /// The old name of [`Self::with_suspicion`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_suspicion`")]
        #[must_use]
        pub fn suspecting(
            me: NodeId,
            generation: u32,
            members: &[NodeId],
            (settings, suspicion): (PhiSettings, S::Settings),
            seed: u64,
            now: Mono,
        ) -> Self {
            Self::with_suspicion(me, generation, members, (settings, suspicion), seed, now)
        }
    }
}

pub(crate) mod messages {
    use crate::messages::Message;

    #[doc(hidden)]
    #[deprecated(since = "0.3.0", note = "renamed to `display_bytes`")]
    pub use crate::messages::contents::display_bytes as shown;

    impl Message {
        /// The old name of [`Self::is_valid_in_any_epoch`].
        #[deprecated(since = "0.3.0", note = "renamed to `is_valid_in_any_epoch`")]
        #[must_use]
        pub fn is_of_every_epoch(&self) -> bool {
            self.is_valid_in_any_epoch()
        }
    }
}

mod protocols {
    use crate::NodeId;
    use crate::protocols::leaderless::Streams;

    impl Streams {
        /// The old name of [`Self::unfinished_peers`].
        #[deprecated(since = "0.3.0", note = "renamed to `unfinished_peers`")]
        pub fn left(&self) -> impl Iterator<Item = NodeId> + '_ {
            self.unfinished_peers()
        }
    }
}

mod replica {
    use crate::Result;
    use crate::replica::Keyspace;

    impl Keyspace {
        /// The old name of [`Self::validate_key`].
        #[deprecated(since = "0.3.0", note = "renamed to `validate_key`")]
        pub fn check(&self, key: &[u8]) -> Result<()> {
            self.validate_key(key)
        }
    }
}

pub(crate) mod ring {
    use crate::ring::topology::{PendingRanges, Topology, TopologyChange};
    use crate::ring::{Figures, Member, NodeNames, Placed, Token};
    use crate::{NodeId, Result};

    /// The old name of `derive_placement`.
    #[deprecated(since = "0.3.0", note = "renamed to `derive_placement`")]
    pub use crate::ring::topology::derive_placement as placed;

    /// The old name of `super::TopologyChange`.
    #[deprecated(since = "0.2.0", note = "renamed to `TopologyChange`")]
    pub use crate::ring::topology::TopologyChange as Reshape;

    /// The old name of `PendingRanges`.
    #[deprecated(since = "0.2.0", note = "renamed to `PendingRanges`")]
    pub type Coming = PendingRanges;

    impl NodeNames {
        /// The old name of [`Self::substitute_names`].
        #[deprecated(since = "0.3.0", note = "renamed to `substitute_names`")]
        #[must_use]
        pub fn told(&self, picture: String, escape: fn(&str) -> String) -> String {
            self.substitute_names(picture, escape)
        }
    }

    impl Placed {
        /// The old name of [`Self::measure_balance_and_movement`].
        #[deprecated(since = "0.3.0", note = "renamed to `measure_balance_and_movement`")]
        pub fn figures<K: Iterator<Item = Vec<u8>>>(
            &self,
            joiner: Member,
            copies: usize,
            keys: impl Fn() -> K,
        ) -> Result<Figures> {
            self.measure_balance_and_movement(joiner, copies, keys)
        }
    }

    impl Token {
        /// The old name of [`Self::ring_fraction`].
        #[deprecated(since = "0.3.0", note = "renamed to `ring_fraction`")]
        #[must_use]
        pub fn turn(self) -> f64 {
            self.ring_fraction()
        }
    }

    impl Topology {
        /// The old name of [`Self::accepts_messages_from`].
        #[deprecated(since = "0.3.0", note = "renamed to `accepts_messages_from`")]
        #[must_use]
        pub fn hears(&self, node: NodeId) -> bool {
            self.accepts_messages_from(node)
        }

        /// The old name of [`Self::is_current_or_pending_member`].
        #[deprecated(since = "0.3.0", note = "renamed to `is_current_or_pending_member`")]
        #[must_use]
        pub fn knows(&self, node: NodeId) -> bool {
            self.is_current_or_pending_member(node)
        }

        /// The old name of [`Self::current_and_joining_members`].
        #[deprecated(since = "0.3.0", note = "renamed to `current_and_joining_members`")]
        pub fn everybody(&self) -> impl Iterator<Item = Member> + '_ {
            self.current_and_joining_members()
        }

        /// The old name of [`Self::with_change`].
        #[deprecated(since = "0.2.0", note = "renamed to `with_change`")]
        pub fn reshaped(&self, change: &TopologyChange, copies_max: usize) -> Result<Self> {
            self.with_change(change, copies_max)
        }
    }
}

pub(crate) mod root {
    use std::time::Duration;

    use crate::Result;
    use crate::base::id::Nodes;
    use crate::dispatcher::Node;
    use crate::messages::Message;
    use crate::messages::contents::MessageContents;
    use crate::replica::{Keyspace, MerkleTrees, Replica, read_low_water_mark};
    use crate::storage::Store;
    use crate::types::{FORWARD_TIMEOUT, LowWaterMark, TopologyView};

    /// The old name of `NodeAction`.
    #[deprecated(since = "0.2.0", note = "renamed to `NodeAction`")]
    pub use crate::protocols::custom::NodeAction as Deed;

    /// The old name of `MerkleTrees`.
    #[deprecated(since = "0.2.0", note = "renamed to `MerkleTrees`")]
    pub type Forest = MerkleTrees;

    /// The old name of `FORWARD_TIMEOUT`.
    #[deprecated(since = "0.2.0", note = "renamed to `FORWARD_TIMEOUT`")]
    pub const FORWARD_PATIENCE: Duration = FORWARD_TIMEOUT;

    /// The old name of `read_low_water_mark`.
    #[deprecated(since = "0.2.0", note = "renamed to `read_low_water_mark`")]
    pub fn read_floor(store: &Store) -> Result<LowWaterMark> {
        read_low_water_mark(store)
    }

    impl Keyspace {
        /// The old name of [`Self::topology_view`].
        #[deprecated(since = "0.2.0", note = "renamed to `topology_view`")]
        #[must_use]
        pub fn shape(&self) -> &TopologyView {
            self.topology_view()
        }

        /// The old name of [`Self::with_topology_view`].
        #[deprecated(since = "0.2.0", note = "renamed to `with_topology_view`")]
        #[must_use]
        pub fn shaped(&self, view: TopologyView) -> Self {
            self.with_topology_view(view)
        }
    }

    impl Message {
        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `trace_contents`")]
        pub fn contents(&self) -> MessageContents<'_> {
            self.trace_contents()
        }

        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `is_routine_traffic`")]
        pub fn is_routine(&self) -> bool {
            self.is_routine_traffic()
        }

        /// The old name of [`Self::is_maintenance`].
        #[deprecated(since = "0.2.0", note = "renamed to `is_maintenance`")]
        #[must_use]
        pub fn is_upkeep(&self) -> bool {
            self.is_maintenance()
        }
    }

    impl Node {
        /// The old name of [`Self::topology_view`].
        #[deprecated(since = "0.2.0", note = "renamed to `topology_view`")]
        #[must_use]
        pub fn shape(&self) -> &TopologyView {
            self.topology_view()
        }
    }

    impl Replica {
        /// The old name of [`Self::begin_incarnation`].
        #[deprecated(since = "0.2.0", note = "renamed to `begin_incarnation`")]
        pub fn begin_life(&mut self, incarnation: u32) -> Result<()> {
            self.begin_incarnation(incarnation)
        }

        /// The old name of [`Self::merkle_trees`].
        #[deprecated(since = "0.2.0", note = "renamed to `merkle_trees`")]
        #[must_use]
        pub fn forest(&self) -> &MerkleTrees {
            self.merkle_trees()
        }

        /// The old name of [`Self::topology_view`].
        #[deprecated(since = "0.2.0", note = "renamed to `topology_view`")]
        #[must_use]
        pub fn shape(&self) -> &TopologyView {
            self.topology_view()
        }
    }

    impl TopologyView {
        /// The old name of [`Self::pending_owners_of`].
        #[deprecated(since = "0.2.0", note = "renamed to `pending_owners_of`")]
        #[must_use]
        pub fn coming_of(&self, key: &[u8], replication: usize) -> Nodes {
            self.pending_owners_of(key, replication)
        }
    }
}

pub(crate) mod types {
    use std::sync::Arc;

    use bytes::Bytes;

    use crate::Result;
    use crate::base::time::Wall;
    use crate::causal::{Causality, Cell};
    use crate::ring::topology::Topology;
    use crate::types::level::Level;
    use crate::types::table::{MergeValues, Table, Tables};
    use crate::types::{
        Ballot, LeaderSettings, LowWaterMark, RegisterState, Settings, TopologyView,
    };

    /// The old name of `TopologyView`.
    #[deprecated(since = "0.2.0", note = "renamed to `TopologyView`")]
    pub type Shape = TopologyView;

    /// The old name of `LowWaterMark`.
    #[deprecated(since = "0.2.0", note = "renamed to `LowWaterMark`")]
    pub type Floor = LowWaterMark;

    impl RegisterState {
        /// The old name of [`Self::to_tombstone`].
        #[deprecated(since = "0.3.0", note = "renamed to `to_tombstone`")]
        #[must_use]
        pub fn buried(self) -> Self {
            self.to_tombstone()
        }
    }

    impl LowWaterMark {
        /// The old name of [`Self::after_erasing`].
        #[deprecated(since = "0.3.0", note = "renamed to `after_erasing`")]
        #[must_use]
        pub fn under(promised: Ballot, state: &RegisterState) -> Self {
            Self::after_erasing(promised, state)
        }
    }

    impl Settings {
        /// The old name of [`Self::uses_fallback_nodes`].
        #[deprecated(since = "0.3.0", note = "renamed to `uses_fallback_nodes`")]
        #[must_use]
        pub fn stands_in(&self) -> bool {
            self.uses_fallback_nodes()
        }

        /// The old name of [`Self::hints_satisfy_level`].
        #[deprecated(since = "0.3.0", note = "renamed to `hints_satisfy_level`")]
        #[must_use]
        pub fn stands_in_at(&self, level: Level) -> bool {
            self.hints_satisfy_level(level)
        }
    }

    impl Tables {
        /// The old name of [`Self::with_causality`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_causality`")]
        #[must_use]
        pub fn told_by(self, causality: Arc<dyn Causality>) -> Self {
            self.with_causality(causality)
        }

        /// The old name of [`Self::with_value_merger`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_value_merger`")]
        #[must_use]
        pub fn merged_by(self, merge: Arc<dyn MergeValues>) -> Self {
            self.with_value_merger(merge)
        }

        /// The old name of [`Self::with_leader_settings`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_leader_settings`")]
        #[must_use]
        pub fn led_by(self, leaders: LeaderSettings, seed: u64) -> Self {
            self.with_leader_settings(leaders, seed)
        }

        /// The old name of [`Self::with_default_levels`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_default_levels`")]
        #[must_use]
        pub fn asked_at(self, read: Level, write: Level) -> Self {
            self.with_default_levels(read, write)
        }

        /// The old name of [`Self::table_for_key`].
        #[deprecated(since = "0.3.0", note = "renamed to `table_for_key`")]
        #[must_use]
        pub fn of(&self, key: &[u8]) -> &Table {
            self.table_for_key(key)
        }
    }

    impl Table {
        /// The old name of [`Self::visible_values`].
        #[deprecated(since = "0.3.0", note = "renamed to `visible_values`")]
        pub fn shown(&self, cell: &Cell, now: Wall) -> Result<Vec<Bytes>> {
            self.visible_values(cell, now)
        }
    }

    impl TopologyView {
        /// The old name of [`Self::for_topology`].
        #[deprecated(since = "0.3.0", note = "renamed to `for_topology`")]
        pub fn of(&self, topology: Topology) -> Result<Self> {
            self.for_topology(topology)
        }
    }
}
