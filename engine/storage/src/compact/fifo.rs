//! FIFO compaction: never merges SSTables, and drops the oldest ones instead.
//!
//! It suits data that loses value over time, such as a cache or recent metrics. Each byte is written once, by a flush,
//! but a lookup has to check every SSTable whose key range contains the key. This follows RocksDB's FIFO compaction.
//!
//! SSTables are dropped oldest first, and never while an older overlapping SSTable remains. Dropping a value or a
//! tombstone therefore can't resurrect an older version of its key.

use crate::compact::{CompactionPlan, PickState, Picker, Reason, TableLevels, expired};
use crate::describe::FileId;

/// Size and age limits for [`FifoPicker`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FifoOptions {
    /// The total SSTable size, in bytes, above which the oldest SSTables are dropped. `u64::MAX` disables the limit.
    pub bytes_max: u64,
    /// The age at which an SSTable is dropped, in milliseconds. `u64::MAX` disables the limit.
    pub retention_ms: u64,
}

impl Default for FifoOptions {
    /// Returns a size limit of 1 GiB, as in RocksDB, and no age limit.
    fn default() -> Self {
        Self {
            bytes_max: 1 << 30,
            retention_ms: u64::MAX,
        }
    }
}

/// The compaction picker for FIFO compaction, which drops the oldest SSTables. The [module documentation](self)
/// describes its rules.
#[derive(Clone, Debug)]
pub struct FifoPicker {
    options: FifoOptions,
}

impl FifoPicker {
    /// Creates a FIFO compaction picker.
    #[must_use]
    pub fn new(options: FifoOptions) -> Self {
        Self { options }
    }
}

impl Picker for FifoPicker {
    fn pick(&self, levels: &TableLevels, state: &PickState<'_>) -> Option<CompactionPlan> {
        expired::plan_expired_table_drop(levels, state)
            .or_else(|| plan_drop_past_retention(levels, state, self.options.retention_ms))
            .or_else(|| plan_drop_over_size_limit(levels, state, self.options.bytes_max))
    }
}

/// Plans to drop the SSTables that were written at least `retention_ms` ago. An SSTable is kept if it overlaps a
/// remaining SSTable in an older run, because dropping it could resurrect old values.
pub(super) fn plan_drop_past_retention(
    levels: &TableLevels,
    state: &PickState<'_>,
    retention_ms: u64,
) -> Option<CompactionPlan> {
    expired::plan_bottom_table_drop(levels, state, Reason::Retention, |table| {
        table.created_ms.saturating_add(retention_ms) <= state.now_ms
    })
}

/// Plans to drop the oldest SSTables until the rest total at most `bytes_max`. Within a sorted run, SSTables are
/// dropped in order of their highest sequence number.
pub(super) fn plan_drop_over_size_limit(
    levels: &TableLevels,
    state: &PickState<'_>,
    bytes_max: u64,
) -> Option<CompactionPlan> {
    let mut bytes = levels.bytes_total();
    let mut tables: Vec<FileId> = Vec::new();
    'runs: for run in levels.runs().iter().rev() {
        let mut oldest_first: Vec<_> = run.tables().iter().collect();
        oldest_first.sort_by_key(|table| (table.sequence_max, table.id));
        for table in oldest_first {
            if bytes <= bytes_max || state.busy.contains(&table.id) {
                break 'runs;
            }
            bytes = bytes.saturating_sub(table.bytes);
            tables.push(table.id);
        }
    }
    (!tables.is_empty()).then_some(CompactionPlan::Drop {
        tables,
        reason: Reason::BytesMax,
    })
}
