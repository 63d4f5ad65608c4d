//! The released names of renamed items, grouped by the module that they belong to.

mod compact {
    use crate::compact::{
        CompactionPlan, Older, PickState, RangeClaim, RunInput, TableChange, TableLevels,
    };
    use crate::describe::RunId;
    use crate::levels::{Describe, Levels, SortedRun};

    impl PickState<'_> {
        /// The old name of [`Self::can_start_plan`].
        #[deprecated(since = "0.3.0", note = "renamed to `can_start_plan`")]
        #[must_use]
        pub fn is_free(&self, levels: &TableLevels, plan: &CompactionPlan) -> bool {
            self.can_start_plan(levels, plan)
        }
    }

    impl RangeClaim {
        /// The old name of [`Self::conflicts_with`].
        #[deprecated(since = "0.3.0", note = "renamed to `conflicts_with`")]
        #[must_use]
        pub fn meets(&self, other: &Self) -> bool {
            self.conflicts_with(other)
        }
    }

    impl Older {
        /// The old name of [`Self::may_contain_key`].
        #[deprecated(since = "0.3.0", note = "renamed to `may_contain_key`")]
        pub fn holds(&mut self, key: &[u8]) -> bool {
            self.may_contain_key(key)
        }

        /// The old name of [`Self::may_overlap_range`].
        #[deprecated(since = "0.3.0", note = "renamed to `may_overlap_range`")]
        #[must_use]
        pub fn holds_any(&self, from: &[u8], to: &[u8]) -> bool {
            self.may_overlap_range(from, to)
        }
    }

    impl RunInput {
        /// The old name of [`Self::from_table_range`].
        #[deprecated(since = "0.3.0", note = "renamed to `from_table_range`")]
        #[must_use]
        pub fn some<T>(run: &SortedRun<T>, range: core::ops::Range<usize>) -> Self {
            Self::from_table_range(run, range)
        }
    }

    impl CompactionPlan {
        /// The old name of [`Self::to_table_change`].
        #[deprecated(since = "0.3.0", note = "renamed to `to_table_change`")]
        #[must_use]
        pub fn change<T: Describe + Clone>(
            &self,
            levels: &Levels<T>,
            outputs: Vec<T>,
            fresh: RunId,
        ) -> TableChange<T> {
            self.to_table_change(levels, outputs, fresh)
        }
    }
}

mod expiry {
    use crate::expiry::sketch::FrequencySketch;

    impl FrequencySketch {
        /// The old name of [`Self::halving_threshold`].
        #[deprecated(since = "0.3.0", note = "renamed to `halving_threshold`")]
        #[must_use]
        pub fn sample(&self) -> u64 {
            self.halving_threshold()
        }
    }
}

mod manifest {
    use crate::Result;
    use crate::manifest::{ManifestState, VersionEdit};

    impl ManifestState {
        /// The old name of [`Self::with_edit_applied`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_edit_applied`")]
        pub fn after(&self, edit: &VersionEdit) -> Result<Self> {
            self.with_edit_applied(edit)
        }
    }
}

mod merge {
    use crate::cursor::EntryCursor;
    use crate::merge::merge_cursor::MergeCursor;

    impl<C: EntryCursor> MergeCursor<C> {
        /// The old name of [`Self::child_count`].
        #[deprecated(since = "0.3.0", note = "renamed to `child_count`")]
        #[must_use]
        pub fn width(&self) -> usize {
            self.child_count()
        }
    }
}

mod store {
    use crate::Result;
    use crate::entry::Sequence;
    use crate::store::{Store, StoreStats};

    impl Store {
        /// The old name of [`Self::set_work_listener`].
        #[deprecated(since = "0.3.0", note = "renamed to `set_work_listener`")]
        pub fn announce_work_to(&self, listener: Box<dyn Fn() + Send + Sync>) -> Result<()> {
            self.set_work_listener(listener)
        }

        /// The old name of [`Self::visible_sequence`].
        #[deprecated(since = "0.3.0", note = "renamed to `visible_sequence`")]
        #[must_use]
        pub fn visible(&self) -> Sequence {
            self.visible_sequence()
        }
    }

    impl StoreStats {
        /// The old name of [`Self::name_value_pairs`].
        #[deprecated(since = "0.3.0", note = "renamed to `name_value_pairs`")]
        pub fn named(&self) -> impl Iterator<Item = (&'static str, u64)> {
            self.name_value_pairs()
        }
    }
}

pub(crate) mod table {
    use crate::table::TableCache;

    /// The old name of `expected_false_positive_rate`.
    #[deprecated(since = "0.3.0", note = "renamed to `expected_false_positive_rate`")]
    pub use crate::table::filter::expected_false_positive_rate as expected_rate;

    impl TableCache {
        /// The old name of [`Self::open_table_count`].
        #[deprecated(since = "0.3.0", note = "renamed to `open_table_count`")]
        #[must_use]
        pub fn open_tables(&self) -> usize {
            self.open_table_count()
        }
    }
}

mod vfs {
    use crate::vfs::FaultDisk;

    impl FaultDisk {
        /// The old name of [`Self::injected_fault_count`].
        #[deprecated(since = "0.3.0", note = "renamed to `injected_fault_count`")]
        #[must_use]
        pub fn strikes(&self) -> u64 {
            self.injected_fault_count()
        }

        /// The old name of [`Self::limit_free_space`].
        #[deprecated(since = "0.3.0", note = "renamed to `limit_free_space`")]
        pub fn limit_room(&self, bytes: u64) {
            self.limit_free_space(bytes)
        }

        /// The old name of [`Self::clear_disk_full_faults`].
        #[deprecated(since = "0.3.0", note = "renamed to `clear_disk_full_faults`")]
        pub fn free_space(&self) {
            self.clear_disk_full_faults()
        }
    }
}

pub(crate) mod wal {
    use crate::wal::frame::FrameHeader;
    use crate::wal::writer::{Preallocation, SegmentWriter};

    /// The old name of `frame_marker_byte`.
    #[deprecated(since = "0.3.0", note = "renamed to `frame_marker_byte`")]
    pub use crate::wal::frame::frame_marker_byte as mark;

    impl FrameHeader {
        /// The old name of [`Self::matches_payload`].
        #[deprecated(since = "0.3.0", note = "renamed to `matches_payload`")]
        #[must_use]
        pub fn vouches_for(&self, payload: &[u8]) -> bool {
            self.matches_payload(payload)
        }
    }

    impl SegmentWriter {
        /// The old name of [`Self::set_preallocation`].
        #[deprecated(since = "0.3.0", note = "renamed to `set_preallocation`")]
        pub fn write_ahead(&mut self, ahead: Preallocation) {
            self.set_preallocation(ahead)
        }
    }
}
