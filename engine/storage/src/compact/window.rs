//! Time-window compaction: runs are merged only with runs from the same time window, and are dropped together.
//!
//! It suits time-series data that arrives in timestamp order and is read by time or has a TTL. Each window ends up as
//! one run, which can expire as a whole because it is never mixed with longer-lived data. This follows Cassandra's
//! TimeWindowCompactionStrategy.
//!
//! An SSTable's window is `created_ms / window_ms`. A compaction's output inherits the creation time of its newest
//! input ([`CompactionPlan::Merge::created_ms`]), so it stays in the same window. The current window uses size-tiered
//! compaction. When a window ends, its remaining runs are merged once into a single run.

use core::ops::Range;
use std::sync::Arc;

use crate::compact::fifo::{plan_drop_over_size_limit, plan_drop_past_retention};
use crate::compact::plan::{OutputLimits, RunInput};
use crate::compact::tiered::{SizeTieredOptions, is_run_idle, similar_run_windows};
use crate::compact::{
    CompactionPlan, OVERLAP_TABLES, PickState, Picker, Reason, RunTarget, TABLE_BYTES, TableLevels,
    expired,
};
use crate::describe::TableMeta;
use crate::levels::SortedRun;
use crate::{Error, Result};

/// Tuning options for [`TimeWindow`] compaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimeWindowOptions {
    /// The length of a time window, in milliseconds. Longer windows mean fewer runs to read, but expired data is
    /// dropped in coarser steps.
    pub window_ms: u64,
    /// The number of similarly sized runs in the current window that triggers a compaction.
    pub merge_runs_min: usize,
    /// The age at which an SSTable is dropped, in milliseconds. `u64::MAX` disables the limit.
    pub retention_ms: u64,
    /// The total SSTable size, in bytes, above which the oldest SSTables are dropped. `u64::MAX` disables the limit.
    pub bytes_max: u64,
    /// The target size of the SSTables that compaction writes, in bytes.
    pub table_bytes: u64,
}

impl Default for TimeWindowOptions {
    /// Returns options with one-day windows and no age or size limit.
    fn default() -> Self {
        Self {
            window_ms: 24 * 60 * 60 * 1000,
            merge_runs_min: 4,
            retention_ms: u64::MAX,
            bytes_max: u64::MAX,
            table_bytes: TABLE_BYTES,
        }
    }
}

/// The compaction picker for time-window compaction. The [module documentation](self) describes its rules.
#[derive(Clone, Debug)]
pub struct TimeWindow {
    options: TimeWindowOptions,
    alike: SizeTieredOptions,
}

impl TimeWindow {
    /// Creates a time-window compaction picker.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if `window_ms` or `table_bytes` is 0, or if `merge_runs_min` is less than 2.
    pub fn new(options: TimeWindowOptions) -> Result<Self> {
        if options.window_ms == 0 {
            return Err(Error::invalid("window_ms must be at least 1"));
        }
        if options.merge_runs_min < 2 {
            return Err(Error::invalid("merge_runs_min must be at least 2"));
        }
        if options.table_bytes == 0 {
            return Err(Error::invalid("the SSTable size must be at least 1 byte"));
        }
        let alike = SizeTieredOptions {
            merge_runs_min: options.merge_runs_min,
            merge_runs_max: options.merge_runs_min.max(32),
            table_bytes: options.table_bytes,
            ..SizeTieredOptions::default()
        };
        Ok(Self { options, alike })
    }

    /// Returns the number of the time window that `run` belongs to, based on the creation time of its newest SSTable.
    fn window_number(&self, run: &SortedRun<Arc<TableMeta>>) -> u64 {
        let newest = run.tables().iter().map(|table| table.created_ms).max();
        newest.unwrap_or(0) / self.options.window_ms
    }

    /// Groups adjacent level 0 runs by time window. Returns each group's window number and index range in `runs`,
    /// newest first.
    fn group_by_window<'a>(
        &'a self,
        runs: &'a [Arc<SortedRun<Arc<TableMeta>>>],
    ) -> Vec<(u64, Range<usize>)> {
        let mut stretches: Vec<(u64, Range<usize>)> = Vec::new();
        for (at, run) in runs.iter().enumerate() {
            let window = self.window_number(run);
            match stretches.last_mut() {
                Some((last, range)) if *last == window => range.end = at + 1,
                _ => stretches.push((window, at..at + 1)),
            }
        }
        stretches
    }

    fn plan_merge(
        &self,
        levels: &TableLevels,
        range: Range<usize>,
        reason: Reason,
    ) -> CompactionPlan {
        let runs = &levels.level(0)[range];
        let sizes = OutputLimits {
            table_bytes: self.options.table_bytes,
            overlap_tables: OVERLAP_TABLES,
        };
        let inputs = runs.iter().map(|run| RunInput::whole(run)).collect();
        sizes.plan_merge(levels, inputs, 0, RunTarget::Into(runs[0].id()), reason)
    }

    fn plan_merge_within_window(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
    ) -> Option<CompactionPlan> {
        let runs = levels.level(0);
        let now = state.now_ms / self.options.window_ms;
        self.group_by_window(runs)
            .into_iter()
            .find_map(|(window, range)| {
                let plan = if window < now {
                    if range.len() < 2
                        || !runs[range.clone()]
                            .iter()
                            .all(|run| is_run_idle(state, run))
                    {
                        return None;
                    }
                    self.plan_merge(levels, range, Reason::WindowOver)
                } else {
                    let idle = |run: &SortedRun<Arc<TableMeta>>| is_run_idle(state, run);
                    let alike = similar_run_windows(&self.alike, &runs[range.clone()], &idle)
                        .min_by_key(|window| window.len())?;
                    let range = range.start + alike.start..range.start + alike.end;
                    self.plan_merge(levels, range, Reason::Alike)
                };
                state.can_start_plan(levels, &plan).then_some(plan)
            })
    }
}

impl Picker for TimeWindow {
    fn pick(&self, levels: &TableLevels, state: &PickState<'_>) -> Option<CompactionPlan> {
        expired::plan_expired_table_drop(levels, state)
            .or_else(|| plan_drop_past_retention(levels, state, self.options.retention_ms))
            .or_else(|| plan_drop_over_size_limit(levels, state, self.options.bytes_max))
            .or_else(|| self.plan_merge_within_window(levels, state))
    }
}
