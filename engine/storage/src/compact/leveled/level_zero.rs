//! Compaction of level 0, whose runs can overlap each other.
//!
//! The SSTables of level 0 and the base level are partitioned into *groups* that overlap directly or transitively.
//! Groups share no keys, so each can be compacted independently, and a group of one SSTable can be moved without a
//! rewrite. Random inserts produce a single group, while sequential inserts produce one group per SSTable.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;

use crate::compact::leveled::LeveledOptions;
use crate::compact::leveled::targets::Targets;
use crate::compact::plan::{OutputLimits, RunInput};
use crate::compact::{CompactionPlan, PickState, Reason, RunTarget, TableLevels};
use crate::describe::TableMeta;

/// Level 0 is compacted within itself while every group of overlapping SSTables in it is smaller than `1 / SMALL_SHARE`
/// of both its overlap in the base level and `level_base_bytes`. Compacting such a group into the base level would
/// rewrite several times its size.
const SMALL_SHARE: u64 = 4;

/// A set of SSTables from level 0 and the base level whose key ranges overlap, directly or transitively.
#[derive(Clone, Debug, Default)]
struct OverlapGroup {
    /// The group's level 0 SSTables, as sorted pairs of run index and SSTable index within the run.
    zero: Vec<(usize, usize)>,
    zero_bytes: u64,
    /// The indexes of the group's SSTables in the base level's only run.
    base: core::ops::Range<usize>,
    base_bytes: u64,
}

impl OverlapGroup {
    /// Returns the number of level 0 runs that have an SSTable in this group.
    fn run_count(&self) -> usize {
        let runs: BTreeSet<_> = self.zero.iter().map(|&(run, _)| run).collect();
        runs.len()
    }

    fn level_zero_inputs(&self, levels: &TableLevels) -> Vec<RunInput> {
        let mut inputs: Vec<RunInput> = Vec::new();
        for &(run, table) in &self.zero {
            let run = &levels.level(0)[run];
            let id = run.ids()[table];
            match inputs.last_mut() {
                Some(input) if input.run == run.id() => input.tables.push(id),
                _ => inputs.push(RunInput::from_table_range(run, table..table + 1)),
            }
        }
        inputs
    }
}

/// Returns the compaction score of level 0, based on its run count and size. A score of 1 or more means that a
/// compaction is due. SSTables that are already being compacted don't count.
pub(super) fn level_zero_score(
    options: &LeveledOptions,
    levels: &TableLevels,
    state: &PickState<'_>,
) -> f64 {
    let mut runs = 0_usize;
    let mut bytes = 0_u64;
    for run in levels.level(0) {
        let mut free = false;
        for table in run.tables() {
            if !state.busy.contains(&table.id) {
                free = true;
                bytes = bytes.saturating_add(table.bytes);
            }
        }
        runs += usize::from(free);
    }
    let by_runs = runs as f64 / options.level0_runs as f64;
    let by_bytes = bytes as f64 / options.level_base_bytes as f64;
    by_runs.max(by_bytes)
}

/// Returns whether the tombstones in level 0 exceed `tombstone_percent` of all values, and the store is large enough to
/// be worth compacting. Tombstones are too small to reach the run count or size triggers, so without this check a mass
/// delete would never free its space.
pub(super) fn has_many_tombstones(options: &LeveledOptions, levels: &TableLevels) -> bool {
    let (mut tombstones, mut values) = (0, 0);
    for (place, table) in levels.tables() {
        tombstones += u128::from(if place.level == 0 { table.deletes } else { 0 });
        values += u128::from(table.entries.saturating_sub(table.deletes));
    }
    options.tombstone_percent < 100
        && levels.bytes_total() >= options.level_base_bytes / SMALL_SHARE
        && tombstones * 100 > values * u128::from(options.tombstone_percent)
}

/// Plans a compaction or trivial move of level 0 SSTables that contain tombstones into the base level, so that the
/// deleted values can be dropped.
pub(super) fn plan_tombstone_compaction(
    sizes: OutputLimits,
    levels: &TableLevels,
    state: &PickState<'_>,
    targets: &Targets,
) -> Option<CompactionPlan> {
    let deletes = |&(run, at): &(usize, usize)| levels.level(0)[run].tables()[at].deletes > 0;
    (overlap_groups(levels, targets)?.iter())
        .filter(|group| group.zero.iter().any(deletes))
        .find_map(|group| {
            plan_merge_into_base_level(sizes, levels, state, targets, group, Reason::Tombstones)
        })
}

/// Plans a trivial move into the base level for every level 0 SSTable that overlaps nothing else in either level.
/// Returns `None` unless the move reduces the total number of sorted runs.
pub(super) fn plan_trivial_moves(
    levels: &TableLevels,
    state: &PickState<'_>,
    targets: &Targets,
) -> Option<CompactionPlan> {
    let groups = overlap_groups(levels, targets)?;
    let free = |group: &&OverlapGroup| {
        let &[(run, table)] = group.zero.as_slice() else {
            return false;
        };
        let meta = &levels.level(0)[run].tables()[table];
        group.base.is_empty()
            && !state.busy.contains(&meta.id)
            && !(state.claims.iter()).any(|claim| claim.covers(targets.base, meta))
    };
    let mut all = OverlapGroup::default();
    for group in groups.iter().filter(free) {
        all.zero.extend(&group.zero);
    }
    all.zero.sort();
    let gone = (levels.level(0).iter().enumerate())
        .filter(|(at, run)| {
            let moved = all.zero.iter().filter(|(other, _)| other == at).count();
            moved == run.tables().len()
        })
        .count();
    let joined = levels.level(targets.base).first();
    if gone == 0 || (gone == 1 && joined.is_none()) {
        return None;
    }
    if joined.is_none() && (state.claims.iter()).any(|claim| claim.level == targets.base) {
        return None;
    }
    Some(CompactionPlan::Move {
        inputs: all.level_zero_inputs(levels),
        target_level: targets.base,
        target: joined.map_or(RunTarget::New, |run| RunTarget::Into(run.id())),
        reason: Reason::Free,
    })
}

/// Plans a compaction for level 0 once one is due. Prefers to compact the group of overlapping SSTables that spans the
/// most runs into the base level. If all groups are too small for that, or are blocked by running compactions, merges
/// the newest runs within level 0 instead.
pub(super) fn plan_compaction(
    options: &LeveledOptions,
    sizes: OutputLimits,
    levels: &TableLevels,
    state: &PickState<'_>,
    targets: &Targets,
    reason: Reason,
) -> Option<CompactionPlan> {
    let mut groups = overlap_groups(levels, targets)?;
    groups.sort_by_key(|group| (core::cmp::Reverse(group.run_count()), group.zero_bytes));
    let small = groups.iter().all(|group| {
        group.zero_bytes < group.base_bytes / SMALL_SHARE
            && group.zero_bytes < options.level_base_bytes / SMALL_SHARE
    });
    if small && let Some(plan) = plan_intra_level_zero_merge(sizes, levels, state, 2) {
        return Some(plan);
    }
    (groups.iter())
        .find_map(|group| plan_merge_into_base_level(sizes, levels, state, targets, group, reason))
        .or_else(|| plan_intra_level_zero_merge(sizes, levels, state, options.level0_runs))
}

fn plan_merge_into_base_level(
    sizes: OutputLimits,
    levels: &TableLevels,
    state: &PickState<'_>,
    targets: &Targets,
    group: &OverlapGroup,
    reason: Reason,
) -> Option<CompactionPlan> {
    let mut inputs = group.level_zero_inputs(levels);
    let base = levels.level(targets.base).first();
    let target = base.map_or(RunTarget::New, |run| RunTarget::Into(run.id()));
    if base.is_none() && (state.claims.iter()).any(|claim| claim.level == targets.base) {
        return None;
    }
    let plan = if group.zero.len() == 1 && group.base.is_empty() {
        CompactionPlan::Move {
            inputs,
            target_level: targets.base,
            target,
            reason,
        }
    } else {
        if let Some(run) = base
            && !group.base.is_empty()
        {
            inputs.push(RunInput::from_table_range(run, group.base.clone()));
        }
        sizes.plan_merge(levels, inputs, targets.base, target, reason)
    };
    state.can_start_plan(levels, &plan).then_some(plan)
}

/// Plans an intra-level-0 compaction that merges the newest runs into one. Returns `None` if fewer than `runs_min` runs
/// qualify.
///
/// Selection stops at the first run that is already being compacted or is more than twice the total size selected so
/// far. This avoids rewriting a large run just to absorb a small one.
fn plan_intra_level_zero_merge(
    sizes: OutputLimits,
    levels: &TableLevels,
    state: &PickState<'_>,
    runs_min: usize,
) -> Option<CompactionPlan> {
    let runs = levels.level(0);
    let mut bytes = 0_u64;
    let count = (runs.iter())
        .take_while(|run| {
            let fits = bytes == 0 || run.bytes() <= bytes.saturating_mul(2);
            bytes = bytes.saturating_add(run.bytes());
            fits && run.ids().iter().all(|id| !state.busy.contains(id))
        })
        .count();
    if count < runs_min {
        return None;
    }
    let plan = sizes.plan_merge(
        levels,
        runs[..count]
            .iter()
            .map(|run| RunInput::whole(run))
            .collect(),
        0,
        RunTarget::Into(runs[0].id()),
        Reason::Level0Inner,
    );
    state.can_start_plan(levels, &plan).then_some(plan)
}

/// Partitions level 0 and the base level into groups of overlapping SSTables, and returns the groups that include level
/// 0, in key order. Returns `None` if the base level has several runs, which must be combined first.
fn overlap_groups(levels: &TableLevels, targets: &Targets) -> Option<Vec<OverlapGroup>> {
    let base: &[Arc<TableMeta>] = match levels.level(targets.base) {
        [] => &[],
        [run] => run.tables(),
        _ => return None,
    };
    let mut zero: Vec<(&TableMeta, usize, usize)> = Vec::new();
    for (run_at, run) in levels.level(0).iter().enumerate() {
        for (at, table) in run.tables().iter().enumerate() {
            zero.push((table, run_at, at));
        }
    }
    zero.sort_by(|a, b| a.0.smallest.cmp(&b.0.smallest));
    let mut groups: Vec<OverlapGroup> = Vec::new();
    let mut open: Option<(Bytes, OverlapGroup)> = None;
    let (mut zero, mut below) = (zero.into_iter().peekable(), 0);
    loop {
        let zero_first = match (zero.peek(), base.get(below)) {
            (None, None) => break,
            (Some(_), None) => true,
            (None, Some(_)) => false,
            (Some((table, _, _)), Some(other)) => table.smallest <= other.smallest,
        };
        let meta: &TableMeta = match zero.peek() {
            Some((table, _, _)) if zero_first => table,
            _ => &base[below],
        };
        if open.as_ref().is_some_and(|(end, _)| *end <= meta.smallest) {
            groups.extend(open.take().map(|(_, group)| group));
        }
        let (end, group) = open.get_or_insert_with(|| {
            let group = OverlapGroup {
                base: below..below,
                ..OverlapGroup::default()
            };
            (meta.end.clone(), group)
        });
        if meta.end > *end {
            *end = meta.end.clone();
        }
        if zero_first {
            if let Some((table, run, at)) = zero.next() {
                group.zero.push((run, at));
                group.zero_bytes = group.zero_bytes.saturating_add(table.bytes);
            }
        } else {
            group.base_bytes = group.base_bytes.saturating_add(meta.bytes);
            below += 1;
            group.base.end = below;
        }
    }
    groups.extend(open.map(|(_, group)| group));
    groups.retain(|group| !group.zero.is_empty());
    for group in &mut groups {
        group.zero.sort();
    }
    Some(groups)
}
