//! Drops fully expired SSTables without reading them, when that can't resurrect older data.
//!
//! An expired value shadows older versions, just as a tombstone does. For example, suppose that run 9 holds `k = new`,
//! which expires at noon, and the older run 4 holds `k = old` with no TTL. After noon, a read finds no value for `k`.
//! If run 9's SSTable were dropped, the read would return `old`. An SSTable is therefore dropped only if no remaining
//! older SSTable overlaps it. Runs are checked from oldest to newest, so dropping one SSTable can unblock newer ones,
//! and all are removed in one edit.
//!
//! Snapshots don't matter here: no reader sees an expired value, and a tombstone that shadows nothing has no effect. An
//! expired SSTable that overlaps older data is compacted downward instead, like one full of tombstones (see
//! [`dense`](super::dense)).

use crate::compact::{CompactionPlan, PickState, Reason, TableLevels};
use crate::describe::{FileId, TableMeta};

/// Returns whether `table` has no live values, because they have all expired or it contains only tombstones.
pub(super) fn is_fully_expired(table: &TableMeta, now_ms: u64) -> bool {
    table.deadline_max_ms <= now_ms || table.entries == table.deletes
}

/// Plans to drop every SSTable for which `goes` returns true, unless it overlaps an older SSTable that is being kept.
pub(super) fn plan_bottom_table_drop(
    levels: &TableLevels,
    state: &PickState<'_>,
    reason: Reason,
    goes: impl Fn(&TableMeta) -> bool,
) -> Option<CompactionPlan> {
    let mut tables: Vec<FileId> = Vec::new();
    for (at, run) in levels.runs().iter().enumerate().rev() {
        for table in run.tables() {
            if !goes(table) || state.busy.contains(&table.id) {
                continue;
            }
            let hides = levels.runs()[at + 1..].iter().any(|older| {
                let beneath = older.range_touching(&table.smallest, Some(&table.end));
                older.ids()[beneath].iter().any(|id| !tables.contains(id))
            });
            if !hides {
                tables.push(table.id);
            }
        }
    }
    (!tables.is_empty()).then_some(CompactionPlan::Drop { tables, reason })
}

/// Plans to drop all fully expired SSTables that can be removed without resurrecting older data.
pub(super) fn plan_expired_table_drop(
    levels: &TableLevels,
    state: &PickState<'_>,
) -> Option<CompactionPlan> {
    plan_bottom_table_drop(levels, state, Reason::Expired, |table| {
        is_fully_expired(table, state.now_ms)
    })
}
