//! The released names of renamed items, grouped by the module that they belong to.

pub(crate) mod blocking {
    use core::time::Duration;

    use crate::base::time::Mono;
    use crate::blocking::{
        Cluster, FailedCheck, GetOptions, Journal, JournalEntry, LoadPlan, PlacementKind,
        PutOptions, Ticket,
    };
    use crate::check::Violation;
    use crate::ring::{Movement, TopologyChange};
    use crate::{NodeId, Result, Zone};

    #[doc(hidden)]
    #[deprecated(since = "0.3.0", note = "renamed to `format_skipped_note`")]
    pub use crate::blocking::format_skipped_note as skipped_note;

    /// The old name of `super::JournalEntry`.
    #[deprecated(since = "0.2.0", note = "renamed to `JournalEntry`")]
    pub use crate::blocking::JournalEntry as JournalDeed;

    impl Cluster {
        /// The old name of [`Self::record_as_line`].
        #[deprecated(since = "0.3.0", note = "renamed to `record_as_line`")]
        pub fn as_line<T>(
            &mut self,
            line: impl FnOnce() -> String,
            work: impl FnOnce(&mut Self) -> T,
        ) -> T {
            self.record_as_line(line, work)
        }

        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `check_run_duration`")]
        pub fn check_run(span: Duration) -> Result<()> {
            Self::check_run_duration(span)
        }

        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `abandon_request`")]
        pub fn give_up(&mut self, ticket: Ticket) {
            self.abandon_request(ticket);
        }

        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `schedule_action_at`")]
        pub fn plan_at(
            &mut self,
            at: Mono,
            action: impl FnOnce(&mut Self) -> Result<()> + Send + Sync + 'static,
        ) -> Result<()> {
            self.schedule_action_at(at, action)
        }

        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `describe_skipped_down_nodes`")]
        pub fn skipped_down(&self, what: &str) -> Vec<String> {
            self.describe_skipped_down_nodes(what)
        }

        /// The old name of [`Self::change_topology`].
        #[deprecated(since = "0.2.0", note = "renamed to `change_topology`")]
        pub fn reshape(&mut self, change: &TopologyChange, via: Option<NodeId>) -> Result<u64> {
            self.change_topology(change, via)
        }

        /// The old name of [`Self::start_topology_change`].
        #[deprecated(since = "0.2.0", note = "renamed to `start_topology_change`")]
        pub fn start_reshape(
            &mut self,
            change: &TopologyChange,
            via: Option<NodeId>,
            timeout: Option<Duration>,
        ) -> Result<Ticket> {
            self.start_topology_change(change, via, timeout)
        }

        /// The old name of [`Self::estimate_data_movement`].
        #[deprecated(since = "0.3.0", note = "renamed to `estimate_data_movement`")]
        pub fn weigh(
            &self,
            change: &TopologyChange,
            kind: PlacementKind,
            keys: u64,
        ) -> Result<Movement> {
            self.estimate_data_movement(change, kind, keys)
        }

        /// The old name of [`Self::prepare_join`].
        #[deprecated(since = "0.3.0", note = "renamed to `prepare_join`")]
        pub fn joining(
            &mut self,
            node: NodeId,
            zone: Option<Zone>,
            weight: Option<u32>,
        ) -> Result<TopologyChange> {
            self.prepare_join(node, zone, weight)
        }

        /// The old name of [`Self::prepare_replacement`].
        #[deprecated(since = "0.3.0", note = "renamed to `prepare_replacement`")]
        pub fn replacing(&mut self, old: NodeId, new: NodeId) -> Result<TopologyChange> {
            self.prepare_replacement(old, new)
        }

        /// The old name of [`Self::prepare_member_update`].
        #[deprecated(since = "0.3.0", note = "renamed to `prepare_member_update`")]
        pub fn changing(
            &self,
            node: NodeId,
            zone: Option<Zone>,
            weight: Option<u32>,
        ) -> Result<TopologyChange> {
            self.prepare_member_update(node, zone, weight)
        }
    }

    impl Journal {
        /// The old name of [`Self::entries`].
        #[deprecated(since = "0.2.0", note = "renamed to `entries`")]
        #[must_use]
        pub fn deeds(&self) -> &[JournalEntry] {
            self.entries()
        }
    }

    impl LoadPlan {
        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `validate`")]
        pub fn check(&self) -> Result<()> {
            self.validate()
        }
    }

    impl PutOptions {
        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `to_read_options`")]
        pub fn for_read(&self) -> GetOptions {
            self.to_read_options()
        }
    }

    impl FailedCheck {
        /// The old name of [`Self::from_violation`].
        #[deprecated(since = "0.3.0", note = "renamed to `from_violation`")]
        #[must_use]
        pub fn of(cluster: &Cluster, violation: &Violation) -> Self {
            Self::from_violation(cluster, violation)
        }
    }
}

pub(crate) mod check {
    use crate::check::{History, Operation, Survivors, Violation};

    /// The old name of `check_no_ambiguous_writes`.
    #[deprecated(since = "0.3.0", note = "renamed to `check_no_ambiguous_writes`")]
    pub use crate::check::check_no_ambiguous_writes as unambiguous;

    /// The old name of `count_stale_replicas`.
    #[deprecated(since = "0.3.0", note = "renamed to `count_stale_replicas`")]
    pub use crate::check::count_stale_replicas as behind;

    /// The old name of `check_scan_rows`.
    #[deprecated(since = "0.3.0", note = "renamed to `check_scan_rows`")]
    pub use crate::check::check_scan_rows as scanned;

    /// The old name of `check_session_guarantees`.
    #[deprecated(since = "0.3.0", note = "renamed to `check_session_guarantees`")]
    pub use crate::check::check_session_guarantees as sessions;

    /// The old name of `describe_cas`.
    #[deprecated(since = "0.3.0", note = "renamed to `describe_cas`")]
    pub use crate::check::describe_cas as cas_told;

    impl Violation {
        /// The old name of [`Self::with_evidence`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_evidence`")]
        #[must_use]
        pub fn shown_by(self, history: &History, places: impl IntoIterator<Item = usize>) -> Self {
            self.with_evidence(history, places)
        }
    }

    impl Survivors {
        /// The old name of [`Self::guaranteed_replica_count`].
        #[deprecated(since = "0.3.0", note = "renamed to `guaranteed_replica_count`")]
        #[must_use]
        pub fn met_by(&self, write: &Operation) -> usize {
            self.guaranteed_replica_count(write)
        }

        /// The old name of [`Self::write_must_survive`].
        #[deprecated(since = "0.3.0", note = "renamed to `write_must_survive`")]
        #[must_use]
        pub fn promised(&self, write: &Operation, replication: usize) -> bool {
            self.write_must_survive(write, replication)
        }
    }
}

mod clock {
    use crate::base::time::Mono;
    use crate::clock::{ClockFault, MachineClock};

    impl MachineClock {
        /// The old name of [`Self::apply_fault`].
        #[deprecated(since = "0.3.0", note = "renamed to `apply_fault`")]
        pub fn strike(&mut self, now: Mono, fault: ClockFault) {
            self.apply_fault(now, fault)
        }
    }
}

mod counts {
    use crate::counts::{FaultCounts, FaultKind};

    impl FaultCounts {
        /// The old name of [`Self::count`].
        #[deprecated(since = "0.3.0", note = "renamed to `count`")]
        #[must_use]
        pub fn of(&self, kind: FaultKind) -> u64 {
            self.count(kind)
        }
    }
}

mod epochs {
    use crate::world::World;

    impl World {
        /// The old name of [`Self::completed_and_canceled_changes`].
        #[deprecated(since = "0.3.0", note = "renamed to `completed_and_canceled_changes`")]
        #[must_use]
        pub fn moves(&self) -> (u64, u64) {
            self.completed_and_canceled_changes()
        }

        /// The old name of [`Self::topology_conflict`].
        #[deprecated(since = "0.3.0", note = "renamed to `topology_conflict`")]
        #[must_use]
        pub fn split_epoch(&self) -> Option<&str> {
            self.topology_conflict()
        }
    }
}

mod groups {
    use crate::node::RegisterState;
    use crate::world::World;
    use crate::{NodeId, Result};

    impl World {
        /// The old name of [`Self::applied_key_state`].
        #[deprecated(since = "0.3.0", note = "renamed to `applied_key_state`")]
        pub fn partition_key(&self, node: NodeId, key: &[u8]) -> Result<Option<RegisterState>> {
            self.applied_key_state(node, key)
        }
    }
}

mod parts {
    use crate::parts::PartValue;

    impl PartValue {
        /// The old name of [`Self::as_u64`].
        #[deprecated(since = "0.3.0", note = "renamed to `as_u64`")]
        #[must_use]
        pub fn whole(&self) -> Option<u64> {
            self.as_u64()
        }

        /// The old name of [`Self::as_bool`].
        #[deprecated(since = "0.3.0", note = "renamed to `as_bool`")]
        #[must_use]
        pub fn truth(&self) -> Option<bool> {
            self.as_bool()
        }

        /// The old name of [`Self::map_items`].
        #[deprecated(since = "0.3.0", note = "renamed to `map_items`")]
        #[must_use]
        pub fn each<T>(&self, read: impl FnMut(&Self) -> Option<T>) -> Option<Vec<T>> {
            self.map_items(read)
        }
    }
}

mod post {
    use crate::NodeId;
    use crate::base::time::Mono;
    use crate::post::{Post, Posted};

    impl<M: Clone> Post<M> {
        /// The old name of [`Self::schedule_local_message`].
        #[deprecated(since = "0.3.0", note = "renamed to `schedule_local_message`")]
        pub fn remind(&mut self, at: Mono, node: NodeId, body: M) {
            self.schedule_local_message(at, node, body)
        }

        /// The old name of [`Self::pop_next_message`].
        #[deprecated(since = "0.3.0", note = "renamed to `pop_next_message`")]
        pub fn arrive(&mut self) -> Option<(Mono, Posted<M>)> {
            self.pop_next_message()
        }
    }
}

pub(crate) mod root {
    use crate::node::TopologyView;
    use crate::sim::World;
    use crate::trace::{Recording, Trace};

    /// The old name of `crate::trace::RecordingFrame`.
    #[deprecated(since = "0.2.0", note = "renamed to `RecordingFrame`")]
    pub use crate::trace::RecordingFrame as FilmFrame;

    /// The old name of `Recording`.
    #[deprecated(since = "0.2.0", note = "renamed to `Recording`")]
    pub type Film = Recording;

    impl Trace {
        /// The old name of [`Self::recording`].
        #[deprecated(since = "0.2.0", note = "renamed to `recording`")]
        #[must_use]
        pub fn film(&self) -> Option<&Recording> {
            self.recording()
        }
    }

    impl World {
        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `begin_recording_segment`")]
        pub fn begin_take(&mut self, number: usize, keys_max: usize) {
            self.begin_recording_segment(number, keys_max);
        }

        #[doc(hidden)]
        #[deprecated(since = "0.3.0", note = "renamed to `end_recording_segment`")]
        pub fn end_take(&mut self) {
            self.end_recording_segment();
        }

        /// The old name of [`Self::topology_view`].
        #[deprecated(since = "0.2.0", note = "renamed to `topology_view`")]
        #[must_use]
        pub fn shape(&self) -> &TopologyView {
            self.topology_view()
        }
    }
}

mod trace {
    use crate::base::time::Mono;
    use crate::trace::{Cargo, MessageId, Recording, Trace};

    impl Trace {
        /// The old name of [`Self::with_rewritten_notes`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_rewritten_notes`")]
        #[must_use]
        pub fn retold(&self, retell: impl FnMut(&str) -> Option<String>) -> Self {
            self.with_rewritten_notes(retell)
        }

        /// The old name of [`Self::will_keep_next_event`].
        #[deprecated(since = "0.3.0", note = "renamed to `will_keep_next_event`")]
        #[must_use]
        pub fn keeps(&self) -> bool {
            self.will_keep_next_event()
        }

        /// The old name of [`Self::format_last_events`].
        #[deprecated(since = "0.3.0", note = "renamed to `format_last_events`")]
        #[must_use]
        pub fn last(&self, count: usize) -> Vec<String> {
            self.format_last_events(count)
        }

        /// The old name of [`Self::start_time_of_last_events`].
        #[deprecated(since = "0.3.0", note = "renamed to `start_time_of_last_events`")]
        #[must_use]
        pub fn since_last(&self, count: usize) -> Option<Mono> {
            self.start_time_of_last_events(count)
        }
    }

    impl Recording {
        /// The old name of [`Self::message_contents`].
        #[deprecated(since = "0.3.0", note = "renamed to `message_contents`")]
        #[must_use]
        pub fn cargo(&self, message: MessageId) -> Option<&Cargo> {
            self.message_contents(message)
        }
    }
}

mod world {
    use crate::world::World;
    use crate::{NodeId, Result};

    impl World {
        /// The old name of [`Self::storage_operation_count`].
        #[deprecated(since = "0.3.0", note = "renamed to `storage_operation_count`")]
        #[must_use]
        pub fn operations(&self, node: NodeId) -> u64 {
            self.storage_operation_count(node)
        }

        /// The old name of [`Self::check_not_stopped`].
        #[deprecated(since = "0.3.0", note = "renamed to `check_not_stopped`")]
        pub fn running(&self) -> Result<()> {
            self.check_not_stopped()
        }
    }
}
