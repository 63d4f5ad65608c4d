//! The items that only the first release offered, grouped by the module that they belong to.

#![allow(deprecated)]

pub(crate) mod cache {
    use crate::cache::{BlockCache, CachePolicy};
    use core::panic::{RefUnwindSafe, UnwindSafe};
    use std::sync::Arc;

    #[deprecated(since = "0.3.0", note = "renamed to `BlockCacheStats`")]
    pub use crate::cache::BlockCacheStats as CacheStats;

    /// Two custom policies are equal if they share one factory.
    impl PartialEq for CachePolicy {
        fn eq(&self, other: &Self) -> bool {
            match (self, other) {
                (Self::Custom(ours), Self::Custom(theirs)) => Arc::ptr_eq(ours, theirs),
                _ => core::mem::discriminant(self) == core::mem::discriminant(other),
            }
        }
    }

    impl Eq for CachePolicy {}
    impl UnwindSafe for CachePolicy {}
    impl RefUnwindSafe for CachePolicy {}
    impl UnwindSafe for BlockCache {}
    impl RefUnwindSafe for BlockCache {}
}

pub(crate) mod compact {
    use crate::compact::{
        CompactionPlan, Cutter, Older, Reason, TableChange, older_tables_outside,
    };
    use crate::describe::RunId;
    use crate::levels::{Describe, Levels};

    #[deprecated(since = "0.3.0", note = "renamed to `RangeClaim`")]
    pub use crate::compact::RangeClaim as Claim;

    #[deprecated(since = "0.3.0", note = "renamed to `TableChange`")]
    pub use crate::compact::TableChange as Edit;

    #[deprecated(since = "0.3.0", note = "renamed to `FifoPicker`")]
    pub use crate::compact::FifoPicker as Fifo;

    #[deprecated(since = "0.3.0", note = "renamed to `RunInput`")]
    pub use crate::compact::RunInput as Input;

    #[deprecated(since = "0.3.0", note = "renamed to `TableLevels`")]
    pub use crate::compact::TableLevels as Picture;

    #[deprecated(since = "0.3.0", note = "renamed to `CompactionPlan`")]
    pub use crate::compact::CompactionPlan as Plan;

    /// Returns whether no older SSTable outside `plan` overlaps `from..to`.
    #[deprecated(since = "0.3.0", note = "use `older_tables_outside`")]
    #[must_use]
    pub fn is_bottom_for<T: Describe>(
        levels: &Levels<T>,
        plan: &CompactionPlan,
        from: &[u8],
        to: &[u8],
    ) -> bool {
        !older_tables_outside(levels, plan).may_overlap_range(from, to)
    }

    impl CompactionPlan {
        /// The old name of [`Self::to_table_change`].
        #[deprecated(since = "0.3.0", note = "renamed to `to_table_change`")]
        #[must_use]
        pub fn edit<T: Describe + Clone>(
            &self,
            levels: &Levels<T>,
            outputs: Vec<T>,
            fresh: RunId,
        ) -> TableChange<T> {
            self.to_table_change(levels, outputs, fresh)
        }

        /// Returns the total size of the input SSTables, in bytes.
        #[deprecated(since = "0.3.0", note = "use `tables`")]
        #[must_use]
        pub fn input_bytes<T: Describe>(&self, levels: &Levels<T>) -> u64 {
            self.tables(levels).map(|(_, it)| it.meta().bytes).sum()
        }
    }

    impl Cutter {
        /// Records that the caller has started a new output SSTable.
        #[deprecated(since = "0.3.0", note = "pass the SSTable's size to `ends_before`")]
        pub fn restart(&mut self) {
            self.passed_bytes = 0;
        }
    }

    impl Older {
        /// Returns whether no older SSTable overlaps the compaction.
        #[deprecated(since = "0.3.0", note = "use `may_overlap_range`")]
        #[must_use]
        pub fn is_empty(&self) -> bool {
            *self == Self::default()
        }
    }

    impl Reason {
        /// Returns the reason's name, such as `level-bytes`.
        #[deprecated(since = "0.3.0", note = "use the `Debug` format")]
        #[must_use]
        pub fn name(self) -> &'static str {
            match self {
                Self::Level0Runs => "level-0-runs",
                Self::Level0Bytes => "level-0-bytes",
                Self::Level0Inner => "level-0-inner",
                Self::LevelBytes => "level-bytes",
                Self::LevelFull => "level-full",
                Self::LevelNeedless => "level-needless",
                Self::ManyRuns => "many-runs",
                Self::Free => "free",
                Self::Alike => "alike",
                Self::RunsMax => "runs-max",
                Self::Tombstones => "tombstones",
                Self::Expired => "expired",
                Self::Retention => "retention",
                Self::BytesMax => "bytes-max",
                Self::WindowOver => "window-over",
                Self::Manual => "manual",
                Self::Scans => "scans",
            }
        }
    }
}

pub(crate) mod cursor {
    #[deprecated(since = "0.3.0", note = "renamed to `EntryCursor`")]
    pub use crate::cursor::EntryCursor as Cursor;
}

pub(crate) mod entry {
    #[deprecated(since = "0.3.0", note = "renamed to `FoundEntry`")]
    pub use crate::entry::FoundEntry as Found;

    #[deprecated(since = "0.3.0", note = "renamed to `EntryKind`")]
    pub use crate::entry::EntryKind as Kind;
}

pub(crate) mod expiry {
    use crate::Result;
    use crate::expiry::cache::{ByteCache, CacheConfig};
    use crate::expiry::policy::{EvictionPolicy, Scope};

    #[deprecated(since = "0.3.0", note = "renamed to `SecondChance`")]
    pub use crate::expiry::policy::SecondChance as Clock;

    #[deprecated(since = "0.3.0", note = "renamed to `VictimRank`")]
    pub use crate::expiry::policy::VictimRank as Rank;

    #[deprecated(since = "0.3.0", note = "renamed to `DueTimer`")]
    pub use crate::expiry::wheel::DueTimer as Due;

    impl ByteCache {
        /// Creates an empty cache that evicts with `policy` instead of `config.policy`.
        #[deprecated(since = "0.3.0", note = "use `new` with a built-in policy")]
        pub fn with_policy(config: CacheConfig, policy: Box<dyn EvictionPolicy>) -> Result<Self> {
            let mut cache = Self::new(config)?;
            (cache.scope, cache.policy) = (Some(Scope::All), Some(policy));
            Ok(cache)
        }

        /// Changes the expiration time of `key`. Returns `false` if the key is missing or has expired.
        #[deprecated(since = "0.3.0", note = "use `put`")]
        pub fn expire_at(&mut self, key: &[u8], deadline_ms: u64, now_ms: u64) -> bool {
            // The entry keeps its size, so this write can't fail or evict another entry.
            let value = self.peek(key, now_ms).map(<[u8]>::to_vec);
            value.is_some_and(|value| self.put(key, &value, deadline_ms, now_ms).is_ok())
        }
    }
}

pub(crate) mod levels {
    use crate::levels::{Describe, Levels, RunPlace, SortedRun};
    use crate::{Error, Result};

    #[deprecated(since = "0.3.0", note = "renamed to `RunPlace`")]
    pub use crate::levels::RunPlace as Place;

    #[deprecated(since = "0.3.0", note = "renamed to `SortedRun`")]
    pub use crate::levels::SortedRun as Run;

    impl<T> Levels<T> {
        /// Returns the number of entries in all levels, including tombstones.
        #[deprecated(since = "0.3.0", note = "use `entries`")]
        #[must_use]
        pub fn entries_total(&self) -> u64 {
            self.runs().iter().map(|run| run.entries()).sum()
        }

        /// Returns the number of SSTables.
        #[deprecated(since = "0.3.0", note = "use `tables().count()`")]
        #[must_use]
        pub fn table_count(&self) -> usize {
            self.tables().count()
        }

        /// Like [`Self::map`], but stops at the first error.
        #[deprecated(since = "0.3.0", note = "use `map`")]
        pub fn try_map<U>(
            &self,
            mut convert: impl FnMut(RunPlace, &T) -> Result<U>,
        ) -> Result<Levels<U>> {
            let results = self.tables().map(|(place, table)| convert(place, table));
            let mut converted = results.collect::<Result<Vec<U>>>()?.into_iter();
            Ok(self.map(|_| converted.next().expect("every SSTable must have a result")))
        }
    }

    impl<T: Describe> Levels<T> {
        /// Returns [`Error::Corruption`] if two overlapping SSTables in level 0 are out of sequence order.
        #[deprecated(since = "0.3.0", note = "use `check_plan` before a compaction")]
        pub fn check_invariants(&self) -> Result<()> {
            let runs = self.level(0);
            for (index, run) in runs.iter().enumerate() {
                // A compaction sets the sequence numbers to 0 only if there is no older data.
                for newer in run
                    .tables()
                    .iter()
                    .map(T::meta)
                    .filter(|it| it.sequence_max > 0)
                {
                    let misplaced = runs[index + 1..]
                        .iter()
                        .flat_map(|run| run.touching(&newer.smallest, Some(&newer.end)))
                        .map(T::meta)
                        .find(|older| older.sequence_max >= newer.sequence_max);
                    if let Some(older) = misplaced {
                        return Err(Error::corruption(format!(
                            "SSTable {} hides newer writes in SSTable {}",
                            newer.id, older.id
                        )));
                    }
                }
            }
            Ok(())
        }
    }

    impl<T> SortedRun<T> {
        /// Returns the index of the SSTable whose key range contains `key`.
        #[deprecated(since = "0.3.0", note = "use `table_for`")]
        #[must_use]
        pub fn index_for(&self, key: &[u8]) -> Option<usize> {
            self.table_for(key).map(|_| self.seek(key))
        }
    }
}

pub(crate) mod manifest {
    use crate::manifest::VersionEdit;

    #[deprecated(since = "0.3.0", note = "renamed to `VersionEdit`")]
    pub use crate::manifest::VersionEdit as Edit;

    #[deprecated(since = "0.3.0", note = "renamed to `ManifestState`")]
    pub use crate::manifest::ManifestState as State;

    impl VersionEdit {
        /// Returns whether the edit changes nothing.
        #[deprecated(since = "0.3.0", note = "compare with `VersionEdit::default()`")]
        #[must_use]
        pub fn is_empty(&self) -> bool {
            *self == Self::default()
        }
    }
}

pub(crate) mod merge {
    use crate::cursor::EntryCursor;
    use crate::entry::Entry;
    use crate::merge::visible::ScanPosition;
    use crate::merge::{RangeDeletes, Retain, RetainOptions, Visible};
    use bytes::Bytes;

    /// A `bottom` callback that gives the same result for every key.
    #[deprecated(since = "0.3.0", note = "pass a closure to `Retain::new`")]
    pub type Always = fn(&[u8]) -> bool;

    /// Whether the store has entries that are older than those of a flush.
    #[deprecated(since = "0.3.0", note = "pass a closure to `Retain::new`")]
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Below {
        /// There may be older entries, so the flush keeps its tombstones.
        Something,
        /// There are no older entries.
        Nothing,
    }

    impl<C: EntryCursor> Retain<C, Always> {
        /// Creates an iterator over the entries that a flush should write.
        #[deprecated(since = "0.3.0", note = "use `new`")]
        #[must_use]
        pub fn for_flush(
            cursor: C,
            range_deletes: &RangeDeletes,
            below: Below,
            options: RetainOptions,
        ) -> Self {
            let bottom: Always = match below {
                Below::Something => |_| false,
                Below::Nothing => |_| true,
            };
            Self::new(cursor, range_deletes, bottom, options)
        }
    }

    impl<C: EntryCursor> Visible<C> {
        /// Positions the iterator just after `key`.
        #[deprecated(since = "0.3.0", note = "use `seek`")]
        pub fn seek_after(&mut self, key: &[u8]) {
            self.seek(&[key, &[0]].concat());
        }

        /// Positions the iterator before the first key.
        #[deprecated(since = "0.3.0", note = "use `seek`")]
        pub fn seek_first(&mut self) {
            self.place = ScanPosition::BeforeFirst;
        }

        /// Positions the iterator after the last key.
        #[deprecated(since = "0.3.0", note = "call `prev` on a new iterator")]
        pub fn seek_last(&mut self) {
            self.place = ScanPosition::AfterLast;
        }

        /// Returns the entry that the last `next` or `prev` call returned.
        #[deprecated(since = "0.3.0", note = "use the result of `next` or `prev`")]
        #[must_use]
        pub fn entry(&self) -> Option<Entry<'_>> {
            self.current_entry()
        }

        /// Returns a copy of the current value, which is empty if there is no current entry.
        #[deprecated(since = "0.3.0", note = "use the result of `next` or `prev`")]
        #[must_use]
        pub fn value(&self) -> Bytes {
            Bytes::copy_from_slice(self.current_entry().map_or(&[], |entry| entry.value))
        }
    }
}

pub(crate) mod storage {
    use crate::Result;
    use crate::storage::{Durability, Step, Store, WriteBatch};
    use bytes::Bytes;
    use core::fmt::Debug;
    use core::ops::Bound;

    const MAINTENANCE_STEP_BYTES: u64 = 1 << 20;

    /// A durable ordered map from bytes to bytes.
    #[deprecated(since = "0.3.0", note = "use the methods of `Store`")]
    pub trait Storage: Debug + Send + Sync {
        /// Returns the value of `key`.
        fn get(&self, key: &[u8]) -> Result<Option<Bytes>>;

        /// Applies `batch` atomically. It is durable after the next [`sync`](Self::sync).
        fn write(&mut self, batch: WriteBatch) -> Result<()>;

        /// Makes all earlier writes durable.
        fn sync(&mut self) -> Result<()>;

        /// Returns up to `limit` key-value pairs between the bounds, in key order.
        fn scan(
            &self,
            from: Bound<&[u8]>,
            to: Bound<&[u8]>,
            limit: usize,
        ) -> Result<Vec<(Bytes, Bytes)>>;

        /// Runs one step of background maintenance.
        fn maintain(&mut self) -> Result<Step>;
    }

    impl Storage for Store {
        fn get(&self, key: &[u8]) -> Result<Option<Bytes>> {
            Store::get(self, key)
        }

        fn write(&mut self, batch: WriteBatch) -> Result<()> {
            Store::write(self, &batch, Durability::Memory).map(drop)
        }

        fn sync(&mut self) -> Result<()> {
            Store::sync(self)
        }

        fn scan(
            &self,
            from: Bound<&[u8]>,
            to: Bound<&[u8]>,
            limit: usize,
        ) -> Result<Vec<(Bytes, Bytes)>> {
            let mut range = self.range(from, to)?;
            let mut pairs = Vec::new();
            while pairs.len() < limit
                && let Some((key, value)) = range.next()?
            {
                pairs.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
            }
            Ok(pairs)
        }

        fn maintain(&mut self) -> Result<Step> {
            self.step(MAINTENANCE_STEP_BYTES)
        }
    }
}

mod table {
    use crate::merge::RangeDeletes;
    use crate::table::TableReader;

    impl TableReader {
        /// The old name of [`Self::range_deletes`].
        #[deprecated(since = "0.3.0", note = "renamed to `range_deletes`")]
        #[must_use]
        pub fn range_delete_set(&self) -> &RangeDeletes {
            self.range_deletes()
        }
    }
}

pub(crate) mod vfs {
    #[deprecated(since = "0.3.0", note = "renamed to `CallFault`")]
    pub use crate::vfs::CallFault as Fault;

    #[deprecated(since = "0.3.0", note = "renamed to `FaultAt`")]
    pub use crate::vfs::FaultAt as When;
}

pub(crate) mod wal {
    #[deprecated(since = "0.3.0", note = "renamed to `Preallocation`")]
    pub use crate::wal::Preallocation as Ahead;

    #[deprecated(since = "0.3.0", note = "renamed to `BatchOperation`")]
    pub use crate::wal::BatchOperation as Operation;

    #[deprecated(since = "0.3.0", note = "renamed to `BatchOperations`")]
    pub use crate::wal::BatchOperations as Operations;

    #[deprecated(since = "0.3.0", note = "renamed to `RecoveredLog`")]
    pub use crate::wal::RecoveredLog as Recovered;
}
