//! Compaction of SSTables that consist mostly of tombstones.
//!
//! Tombstones slow down reads and use space until they reach the bottom of the tree, where there is no older data to
//! shadow. Size-based triggers might never move them, so a tombstone-heavy SSTable is compacted downward even if its
//! level is within its target size.
//!
//! A bottommost SSTable can still contain tombstones, because a snapshot needed them or because it arrived by a trivial
//! move. It is rewritten without them once no snapshot needs them. RocksDB's equivalents are compensated file size and
//! bottommost file compaction.

use crate::compact::expired::is_fully_expired;
use crate::compact::plan::{OutputLimits, RunInput};
use crate::compact::{CompactionPlan, PickState, Reason, RunTarget, TableLevels};
use crate::describe::TableMeta;

/// Returns whether more than `percent` percent of the SSTable's entries are tombstones, or all of its values have
/// expired.
pub(super) fn is_tombstone_dense_or_expired(table: &TableMeta, percent: u64, now_ms: u64) -> bool {
    let deletes = u128::from(table.deletes) * 100;
    deletes > u128::from(table.entries) * u128::from(percent) || is_fully_expired(table, now_ms)
}

/// Plans an in-place rewrite of a bottommost SSTable outside level 0 to remove its tombstones. An SSTable qualifies if
/// it has a range tombstone, is more than `percent` percent point tombstones, or has expired.
///
/// No snapshot may be older than any entry in the SSTable. Otherwise, some tombstones could survive the rewrite, and
/// the SSTable would be picked again.
pub(super) fn plan_bottom_table_rewrite(
    levels: &TableLevels,
    state: &PickState<'_>,
    percent: u64,
    sizes: OutputLimits,
) -> Option<CompactionPlan> {
    for (at, run) in levels.runs().iter().enumerate().rev() {
        if run.level() == 0 {
            break;
        }
        for (index, table) in run.tables().iter().enumerate() {
            let worth = table.range_deletes > 0
                || is_tombstone_dense_or_expired(table, percent, state.now_ms);
            if !worth || table.sequence_max > state.oldest_snapshot {
                continue;
            }
            let hides = (levels.runs()[at + 1..].iter()).any(|older| {
                !older
                    .range_touching(&table.smallest, Some(&table.end))
                    .is_empty()
            });
            if hides {
                continue;
            }
            let plan = sizes.plan_merge(
                levels,
                vec![RunInput::from_table_range(run, index..index + 1)],
                run.level(),
                RunTarget::Into(run.id()),
                Reason::Tombstones,
            );
            if state.can_start_plan(levels, &plan) {
                return Some(plan);
            }
        }
    }
    None
}
