//! Compaction from one level into the next, one SSTable at a time, for level 1 and deeper.

use core::ops::Range;

use crate::compact::dense::is_tombstone_dense_or_expired;
use crate::compact::expired::is_fully_expired;
use crate::compact::plan::{OutputLimits, RunInput};
use crate::compact::{CompactionPlan, PickState, Reason, RunTarget, TableLevels};
use crate::describe::TableMeta;

/// Plans a compaction or trivial move for the SSTable in `level` with the lowest ratio of overlapping bytes in the next
/// level to its own size (RocksDB's minimum overlapping ratio). Tombstones count double toward an SSTable's size and an
/// expired SSTable counts four times, because compacting them frees space.
pub(super) fn pick_least_overlap(
    sizes: OutputLimits,
    levels: &TableLevels,
    state: &PickState<'_>,
    level: u8,
    reason: Reason,
) -> Option<CompactionPlan> {
    let ([run], [] | [_]) = (levels.level(level), levels.level(level + 1)) else {
        return None;
    };
    let mut costs: Vec<(f64, usize)> = (run.tables().iter().enumerate())
        .filter(|(_, table)| !state.busy.contains(&table.id))
        .map(|(index, table)| (overlap_ratio(levels, state, level, table), index))
        .collect();
    costs.sort_by(|a, b| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1)));
    (costs.into_iter())
        .find_map(|(_, index)| plan_into_next_level(sizes, levels, state, level, index, reason))
}

/// Plans a compaction or trivial move for the first SSTable in `level` that has fully expired or is more than `percent`
/// percent tombstones.
pub(super) fn pick_tombstone_dense(
    sizes: OutputLimits,
    levels: &TableLevels,
    state: &PickState<'_>,
    level: u8,
    percent: u64,
) -> Option<CompactionPlan> {
    let ([run], [] | [_]) = (levels.level(level), levels.level(level + 1)) else {
        return None;
    };
    (run.tables().iter().enumerate())
        .filter(|(_, table)| is_tombstone_dense_or_expired(table, percent, state.now_ms))
        .find_map(|(index, _)| {
            plan_into_next_level(sizes, levels, state, level, index, Reason::Tombstones)
        })
}

fn overlap_ratio(levels: &TableLevels, state: &PickState<'_>, level: u8, table: &TableMeta) -> f64 {
    let below: u64 = (levels.level(level + 1).iter())
        .flat_map(|run| run.touching(&table.smallest, Some(&table.end)))
        .map(|other| other.bytes)
        .sum();
    let worth = if is_fully_expired(table, state.now_ms) {
        4.0
    } else {
        1.0 + table.deletes as f64 / table.entries.max(1) as f64
    };
    below as f64 / (table.bytes.max(1) as f64 * worth)
}

/// Plans a compaction of the SSTable at `index` in `level` with the SSTables it overlaps in the next level, or a
/// trivial move if there are none. Adjacent SSTables are included if they add no inputs from the next level.
fn plan_into_next_level(
    sizes: OutputLimits,
    levels: &TableLevels,
    state: &PickState<'_>,
    level: u8,
    index: usize,
    reason: Reason,
) -> Option<CompactionPlan> {
    let run = levels.level(level).first()?;
    let table = run.tables().get(index)?;
    let Some(next) = levels.level(level + 1).first() else {
        // Wait if a running compaction already writes to the empty level. Otherwise, both would create a run there, and
        // a level may have only one.
        if state.claims.iter().any(|claim| claim.level == level + 1) {
            return None;
        }
        return plan_trivial_move(
            levels,
            state,
            RunInput::from_table_range(run, index..index + 1),
            level,
            RunTarget::New,
            reason,
        );
    };
    let target = RunTarget::Into(next.id());
    let below = next.range_touching(&table.smallest, Some(&table.end));
    if below.is_empty() {
        return plan_trivial_move(
            levels,
            state,
            RunInput::from_table_range(run, index..index + 1),
            level,
            target,
            reason,
        );
    }
    let plan = |along: Range<usize>| {
        let inputs = vec![
            RunInput::from_table_range(run, along),
            RunInput::from_table_range(next, below.clone()),
        ];
        let plan = sizes.plan_merge(levels, inputs, level + 1, target, reason);
        state.can_start_plan(levels, &plan).then_some(plan)
    };
    let wide = expand_inputs(sizes, run.tables(), next.tables(), index, &below);
    if wide.len() > 1
        && let Some(plan) = plan(wide)
    {
        return Some(plan);
    }
    plan(index..index + 1)
}

/// Expands `tables[index]` to the adjacent SSTables that overlap nothing in `next` outside the index range `below`, and
/// returns their indexes. The expansion stops before the total input exceeds `overlap_tables + 1` times the target
/// SSTable size.
fn expand_inputs(
    sizes: OutputLimits,
    tables: &[std::sync::Arc<TableMeta>],
    next: &[std::sync::Arc<TableMeta>],
    index: usize,
    below: &Range<usize>,
) -> Range<usize> {
    let from = below.start.checked_sub(1).map(|before| &next[before].end);
    let to = next.get(below.end).map(|after| &after.smallest);
    let fits = |table: &TableMeta| {
        from.is_none_or(|from| *from <= table.smallest) && to.is_none_or(|to| table.end <= *to)
    };
    let limit = sizes
        .table_bytes
        .saturating_mul(sizes.overlap_tables.saturating_add(1));
    let mut bytes: u64 = next[below.clone()].iter().map(|table| table.bytes).sum();
    bytes = bytes.saturating_add(tables[index].bytes);
    let mut range = index..index + 1;
    while range.start > 0
        && fits(&tables[range.start - 1])
        && bytes.saturating_add(tables[range.start - 1].bytes) <= limit
    {
        range.start -= 1;
        bytes = bytes.saturating_add(tables[range.start].bytes);
    }
    while let Some(table) = tables.get(range.end)
        && fits(table)
        && bytes.saturating_add(table.bytes) <= limit
    {
        bytes = bytes.saturating_add(table.bytes);
        range.end += 1;
    }
    range
}

fn plan_trivial_move(
    levels: &TableLevels,
    state: &PickState<'_>,
    input: RunInput,
    level: u8,
    target: RunTarget,
    reason: Reason,
) -> Option<CompactionPlan> {
    let plan = CompactionPlan::Move {
        inputs: vec![input],
        target_level: level + 1,
        target,
        reason,
    };
    state.can_start_plan(levels, &plan).then_some(plan)
}
