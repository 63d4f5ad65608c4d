//! Size-tiered compaction: merges sorted runs of similar size once there are enough of them.
//!
//! An entry is rewritten about once each time the data grows by the merge width, instead of about `ratio` times per
//! level. This gives the lowest write amplification. In exchange, reads check more runs, and old versions remain until
//! the largest runs are merged. The design follows Bigtable's merging compactions and Cassandra's
//! SizeTieredCompactionStrategy, including its buckets and its thresholds of 4 and 32.
//!
//! Cassandra orders versions by timestamp, so it can merge any SSTables. Here, reads search runs from newest to oldest,
//! so only adjacent runs can be merged. The output goes to the next level if the inputs were the oldest runs of their
//! level, and otherwise replaces them in place.

use core::ops::Range;

use crate::compact::plan::{OutputLimits, RunInput};
use crate::compact::{
    CompactionPlan, OVERLAP_TABLES, PickState, Picker, Reason, RunTarget, TABLE_BYTES, TableLevels,
    dense, expired,
};
use crate::levels::{LEVELS_MAX, SortedRun};
use crate::{Error, Result};

/// Tuning options for [`SizeTiered`] compaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SizeTieredOptions {
    /// The number of similarly sized runs that triggers a compaction. Must be at least 2. Data is rewritten once each
    /// time it grows by this factor, so a higher value lowers write amplification but raises read and space
    /// amplification.
    pub merge_runs_min: usize,
    /// The maximum number of runs in one compaction, which bounds how much the compaction reads.
    pub merge_runs_max: usize,
    /// A run counts as similar in size to a larger run if it is at least this percentage of that run's size. A lower
    /// value triggers compactions sooner, but rewrites large runs to absorb smaller ones.
    pub like_percent: u64,
    /// The total number of runs above which the cheapest adjacent runs are merged, even if their sizes differ. This
    /// bounds read amplification when no runs are similar in size.
    pub runs_max: usize,
    /// The target size of the SSTables that compaction writes, in bytes. Smaller SSTables mean more files, but let
    /// expired data be dropped in finer steps.
    pub table_bytes: u64,
    /// The percentage of tombstones above which a bottommost SSTable (one that overlaps no older data) is rewritten to
    /// remove them.
    pub tombstone_percent: u64,
}

impl Default for SizeTieredOptions {
    fn default() -> Self {
        Self {
            merge_runs_min: 4,
            merge_runs_max: 32,
            like_percent: 50,
            runs_max: 32,
            table_bytes: TABLE_BYTES,
            tombstone_percent: 50,
        }
    }
}

/// The compaction picker for size-tiered compaction. The [module documentation](self) describes its rules.
#[derive(Clone, Debug)]
pub struct SizeTiered {
    options: SizeTieredOptions,
}

impl SizeTiered {
    /// Creates a size-tiered compaction picker.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if `merge_runs_min` is below 2 or above `merge_runs_max`, `like_percent` is
    /// above 100, `runs_max` is less than the number of levels, or `table_bytes` is 0.
    pub fn new(options: SizeTieredOptions) -> Result<Self> {
        if options.merge_runs_min < 2 || options.merge_runs_min > options.merge_runs_max {
            return Err(Error::invalid(
                "merge_runs_min must be at least 2 and at most merge_runs_max",
            ));
        }
        if options.like_percent > 100 {
            return Err(Error::invalid("like_percent must be at most 100"));
        }
        if options.runs_max < LEVELS_MAX {
            return Err(Error::invalid(format!(
                "runs_max must be at least {LEVELS_MAX}"
            )));
        }
        if options.table_bytes == 0 {
            return Err(Error::invalid("the SSTable size must be at least 1 byte"));
        }
        Ok(Self { options })
    }

    fn output_limits(&self) -> OutputLimits {
        OutputLimits {
            table_bytes: self.options.table_bytes,
            overlap_tables: OVERLAP_TABLES,
        }
    }

    /// Plans the cheapest compaction of adjacent, similarly sized runs in any level. Cost is measured as bytes written
    /// per run eliminated.
    fn pick_similar_runs(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
    ) -> Option<CompactionPlan> {
        let mut best: Option<(f64, CompactionPlan)> = None;
        for level in 0..LEVELS_MAX as u8 {
            let runs = levels.level(level);
            for window in similar_run_windows(&self.options, runs, &|run| is_run_idle(state, run)) {
                let cost = bytes_per_run_removed(&runs[window.clone()]);
                if best.as_ref().is_none_or(|(least, _)| cost < *least) {
                    let plan = plan_adjacent_run_merge(
                        self.output_limits(),
                        levels,
                        level,
                        window,
                        Reason::Alike,
                    );
                    if state.can_start_plan(levels, &plan) {
                        best = Some((cost, plan));
                    }
                }
            }
        }
        best.map(|(_, plan)| plan)
    }

    /// If the store has more than `runs_max` runs, plans the cheapest compaction of adjacent runs within one level.
    fn pick_to_limit_runs(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
    ) -> Option<CompactionPlan> {
        let excess = levels.runs().len().checked_sub(self.options.runs_max)?;
        let take = (excess + 1).clamp(2, self.options.merge_runs_max);
        if excess == 0 {
            return None;
        }
        let mut best: Option<(f64, CompactionPlan)> = None;
        for level in 0..LEVELS_MAX as u8 {
            let runs = levels.level(level);
            let width = take.min(runs.len());
            for start in 0..=runs.len() - width {
                let window = start..start + width;
                if width < 2
                    || !runs[window.clone()]
                        .iter()
                        .all(|run| is_run_idle(state, run))
                {
                    continue;
                }
                let cost = bytes_per_run_removed(&runs[window.clone()]);
                if best.as_ref().is_none_or(|(least, _)| cost < *least) {
                    let plan = plan_adjacent_run_merge(
                        self.output_limits(),
                        levels,
                        level,
                        window,
                        Reason::RunsMax,
                    );
                    if state.can_start_plan(levels, &plan) {
                        best = Some((cost, plan));
                    }
                }
            }
        }
        best.map(|(_, plan)| plan)
    }
}

impl Picker for SizeTiered {
    fn pick(&self, levels: &TableLevels, state: &PickState<'_>) -> Option<CompactionPlan> {
        let percent = self.options.tombstone_percent;
        expired::plan_expired_table_drop(levels, state)
            .or_else(|| self.pick_similar_runs(levels, state))
            .or_else(|| self.pick_to_limit_runs(levels, state))
            .or_else(|| {
                dense::plan_bottom_table_rewrite(levels, state, percent, self.output_limits())
            })
    }
}

/// Returns candidate compactions as index ranges into `runs`, which is ordered newest first.
///
/// Each run yields one candidate: the run plus its neighbors that are `idle` and no larger, limited to the oldest
/// `merge_runs_max`. A candidate is returned only if at least `merge_runs_min` of its runs are similar in size to that
/// run.
pub(super) fn similar_run_windows<'a, R>(
    options: &'a SizeTieredOptions,
    runs: &'a [std::sync::Arc<SortedRun<R>>],
    idle: &'a dyn Fn(&SortedRun<R>) -> bool,
) -> impl Iterator<Item = Range<usize>> + 'a {
    (0..runs.len()).filter_map(move |largest| {
        let limit = runs[largest].bytes();
        let fits = |run: &SortedRun<R>| run.bytes() <= limit && idle(run);
        if !fits(&runs[largest]) {
            return None;
        }
        let mut window = largest..largest + 1;
        while window.start > 0 && fits(&runs[window.start - 1]) {
            window.start -= 1;
        }
        while window.end < runs.len() && fits(&runs[window.end]) {
            window.end += 1;
        }
        window.start = window
            .start
            .max(window.end.saturating_sub(options.merge_runs_max));
        let like = (runs[window.clone()].iter())
            .filter(|run| {
                u128::from(run.bytes()) * 100
                    >= u128::from(limit) * u128::from(options.like_percent)
            })
            .count();
        (like >= options.merge_runs_min).then_some(window)
    })
}

/// Plans a compaction of the adjacent runs `window` in `level`. The output goes to the next level if they are the
/// level's oldest runs, and otherwise replaces them in place.
pub(super) fn plan_adjacent_run_merge(
    sizes: OutputLimits,
    levels: &TableLevels,
    level: u8,
    window: Range<usize>,
    reason: Reason,
) -> CompactionPlan {
    let runs = levels.level(level);
    let inputs = (runs[window.clone()].iter())
        .map(|run| RunInput::whole(run))
        .collect();
    let oldest = window.end == runs.len();
    let (target_level, target) = if oldest && usize::from(level) + 1 < LEVELS_MAX {
        (level + 1, RunTarget::New)
    } else {
        (level, RunTarget::Into(runs[window.start].id()))
    };
    sizes.plan_merge(levels, inputs, target_level, target, reason)
}

/// Returns whether none of the SSTables in `run` is being compacted.
pub(super) fn is_run_idle<T>(state: &PickState<'_>, run: &SortedRun<T>) -> bool {
    run.ids().iter().all(|id| !state.busy.contains(id))
}

fn total_bytes<T>(runs: &[std::sync::Arc<SortedRun<T>>]) -> u64 {
    runs.iter()
        .fold(0, |sum, run| sum.saturating_add(run.bytes()))
}

fn bytes_per_run_removed<T>(runs: &[std::sync::Arc<SortedRun<T>>]) -> f64 {
    total_bytes(runs) as f64 / (runs.len().max(2) - 1) as f64
}
