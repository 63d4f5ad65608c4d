//! Leveled compaction: each level below level 0 is one sorted run, `ratio` times larger than the level above.
//!
//! Flushed SSTables accumulate in level 0. Once there are enough, they are merged together with the SSTables they
//! overlap in the *base* level. A level that exceeds its target size compacts one SSTable at a time into the next
//! level, choosing the one with the least overlap for its size. This follows LevelDB, and RocksDB's leveled compaction
//! with dynamic level sizes.
//!
//! | Item | Rule |
//! |---|---|
//! | Last level | Grows with the data. Past `level_base_bytes * ratio^(level - 1)`, it moves down one level without being rewritten. |
//! | Target size of a higher level | The last level's size, divided by `ratio` once per level of distance. |
//! | Base level | The first level that has SSTables or a large enough target size. Levels between it and level 0 stay empty. |
//! | Level 0 | Compacted at `level0_runs` runs, at `level_base_bytes`, or when its tombstones exceed `tombstone_percent` of all values. |
//! | Scan-triggered compaction | Compacts level 0, then each level above the last, until one run is left. |
//!
//! Deriving the targets from the last level keeps space amplification near `1 + 1/ratio` at any data size. With fixed
//! targets, the last two levels can be the same size. Skipping levels keeps a small store at two levels, since nothing
//! is gained by passing 256 MiB of level 0 through a 30 MiB level.
//!
//! Trivial moves, which relocate a non-overlapping SSTable without rewriting it, take priority. As a result, keys
//! inserted in order are written to an SSTable only once, by the flush.

mod downward;
mod level_zero;
mod targets;

use crate::compact::plan::{OutputLimits, RunInput};
use crate::compact::{
    CompactionPlan, OVERLAP_TABLES, PickState, Picker, Reason, RunTarget, TABLE_BYTES, TableLevels,
    dense, expired,
};
use crate::levels::LEVELS_MAX;
use crate::{Error, Result};

use targets::Targets;

/// Tuning options for [`Leveled`] compaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeveledOptions {
    /// The number of runs in level 0 that triggers a compaction. Must be at least 2. A higher value lowers write
    /// amplification, but raises read amplification and makes each compaction larger. The default matches RocksDB's, so
    /// neither engine compacts a store of two or three memtables.
    pub level0_runs: usize,
    /// The size of level 0 that triggers a compaction, in bytes. It is also the size limit of level 1 while that is the
    /// last level. Set it to about `level0_runs` memtables, so that one compaction fills a level of this size.
    pub level_base_bytes: u64,
    /// The size ratio between adjacent levels. Must be at least 2. A higher ratio means fewer levels to read and lower
    /// space amplification (`1 + 1/ratio`), but higher write amplification (up to `ratio + 1` per level).
    pub ratio: u64,
    /// The target size of the SSTables that compaction writes, in bytes. Smaller SSTables mean smaller compactions with
    /// less needless overlap, but more files.
    pub table_bytes: u64,
    /// The maximum overlap between an output SSTable and the level below it, as a multiple of `table_bytes`. Defaults
    /// to [`OVERLAP_TABLES`].
    pub overlap_tables: u64,
    /// The percentage of tombstones above which an SSTable is compacted even if its level is within its target size.
    /// Level 0 is also compacted when its tombstones exceed this percentage of all values in the store. 100 disables
    /// both triggers. A lower value recovers space and scan speed sooner after deletes, at the cost of more writes.
    pub tombstone_percent: u64,
}

impl Default for LeveledOptions {
    fn default() -> Self {
        Self {
            level0_runs: 4,
            level_base_bytes: 256 << 20,
            ratio: 10,
            table_bytes: TABLE_BYTES,
            overlap_tables: OVERLAP_TABLES,
            tombstone_percent: 50,
        }
    }
}

/// The compaction picker for leveled compaction. The [module documentation](self) describes its rules.
#[derive(Clone, Debug)]
pub struct Leveled {
    options: LeveledOptions,
}

impl Leveled {
    /// Creates a leveled compaction picker.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if `level0_runs` or `ratio` is less than 2, or if a size is 0.
    pub fn new(options: LeveledOptions) -> Result<Self> {
        if options.level0_runs < 2 {
            return Err(Error::invalid("level0_runs must be at least 2"));
        }
        if options.ratio < 2 {
            return Err(Error::invalid("ratio must be at least 2"));
        }
        if options.level_base_bytes == 0 || options.table_bytes == 0 {
            return Err(Error::invalid("sizes must be at least 1 byte"));
        }
        Ok(Self { options })
    }

    fn output_limits(&self) -> OutputLimits {
        OutputLimits {
            table_bytes: self.options.table_bytes,
            overlap_tables: self.options.overlap_tables,
        }
    }

    /// Plans to combine the runs of a level, other than level 0, that has more than one. This can happen after a switch
    /// from another compaction strategy. Runs that don't overlap are combined without being rewritten.
    fn plan_run_merge(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
    ) -> Option<CompactionPlan> {
        (1..LEVELS_MAX as u8).find_map(|level| {
            let runs = levels.level(level);
            let [newest, .., oldest] = runs else {
                return None;
            };
            let disjoint = runs.iter().enumerate().all(|(at, run)| {
                let others = &runs[at + 1..];
                run.tables().iter().all(|table| {
                    others.iter().all(|other| {
                        (other.range_touching(&table.smallest, Some(&table.end))).is_empty()
                    })
                })
            });
            let plan = if disjoint {
                CompactionPlan::Move {
                    inputs: (runs[..runs.len() - 1].iter())
                        .map(|run| RunInput::whole(run))
                        .collect(),
                    target_level: level,
                    target: RunTarget::Into(oldest.id()),
                    reason: Reason::ManyRuns,
                }
            } else {
                self.output_limits().plan_merge(
                    levels,
                    runs.iter().map(|run| RunInput::whole(run)).collect(),
                    level,
                    RunTarget::Into(newest.id()),
                    Reason::ManyRuns,
                )
            };
            state.can_start_plan(levels, &plan).then_some(plan)
        })
    }

    /// Returns the levels that need compaction, ordered by how far they exceed their limits, highest score first.
    fn levels_by_score(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
        targets: &Targets,
    ) -> Vec<u8> {
        let mut scores: Vec<(f64, u8)> = Vec::new();
        let zero = level_zero::level_zero_score(&self.options, levels, state);
        if zero >= 1.0 {
            scores.push((zero, 0));
        }
        for level in targets.base..=targets.last {
            let score = targets.compaction_score(levels, state, level);
            if score > 1.0 {
                scores.push((score, level));
            }
        }
        scores.sort_by(|a, b| b.0.total_cmp(&a.0).then(a.1.cmp(&b.1)));
        scores.into_iter().map(|(_, level)| level).collect()
    }

    fn plan_level_compaction(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
        targets: &Targets,
        level: u8,
    ) -> Option<CompactionPlan> {
        if level == 0 {
            let reason = if levels.level(0).len() >= self.options.level0_runs {
                Reason::Level0Runs
            } else {
                Reason::Level0Bytes
            };
            return level_zero::plan_compaction(
                &self.options,
                self.output_limits(),
                levels,
                state,
                targets,
                reason,
            );
        }
        if level == targets.last {
            return targets::plan_last_level_move(levels, state, level);
        }
        let reason = if targets.target_bytes(level) == 0 {
            Reason::LevelNeedless
        } else {
            Reason::LevelBytes
        };
        downward::pick_least_overlap(self.output_limits(), levels, state, level, reason)
    }
}

impl Picker for Leveled {
    fn pick(&self, levels: &TableLevels, state: &PickState<'_>) -> Option<CompactionPlan> {
        let percent = self.options.tombstone_percent;
        let targets = Targets::new(&self.options, levels);
        expired::plan_expired_table_drop(levels, state)
            .or_else(|| self.plan_run_merge(levels, state))
            .or_else(|| level_zero::plan_trivial_moves(levels, state, &targets))
            .or_else(|| {
                (self.levels_by_score(levels, state, &targets).into_iter())
                    .find_map(|level| self.plan_level_compaction(levels, state, &targets, level))
            })
            .or_else(|| {
                let is_due = level_zero::has_many_tombstones(&self.options, levels);
                is_due.then(|| {
                    level_zero::plan_tombstone_compaction(
                        self.output_limits(),
                        levels,
                        state,
                        &targets,
                    )
                })?
            })
            .or_else(|| {
                (1..targets.last).find_map(|level| {
                    downward::pick_tombstone_dense(
                        self.output_limits(),
                        levels,
                        state,
                        level,
                        percent,
                    )
                })
            })
            .or_else(|| {
                dense::plan_bottom_table_rewrite(levels, state, percent, self.output_limits())
            })
    }

    fn pick_for_scans(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
    ) -> Option<CompactionPlan> {
        if levels.runs().len() < 2 {
            return None;
        }
        let (sizes, targets) = (self.output_limits(), Targets::new(&self.options, levels));
        if !levels.level(0).is_empty() {
            return level_zero::plan_compaction(
                &self.options,
                sizes,
                levels,
                state,
                &targets,
                Reason::Scans,
            );
        }
        (1..targets.last).find_map(|level| {
            downward::pick_least_overlap(sizes, levels, state, level, Reason::Scans)
        })
    }
}
