//! Lazy leveling: the last level is a single sorted run, and every other level is tiered and holds several runs.
//!
//! The last level holds most of the data, so it accounts for most of the compaction cost and most lookup results.
//! Leveling only that level gives nearly the space amplification and point read cost of leveled compaction, with nearly
//! the write amplification of tiered compaction. With size ratio T and L levels, an entry is written at most about `L +
//! T` times, compared with `L * T` for leveling and `L` for tiering (Dayan and Idreos, "Dostoevsky", SIGMOD 2018,
//! section 4.1).
//!
//! In the paper, each level has a fixed capacity, T times that of the level above. Here, the last level grows with the
//! data, and the level above is merged into it on reaching `1/T` of its size. The upper levels therefore add `1/T +
//! 1/T^2 + ...` of the data size, however large the store is.

use crate::compact::plan::{OutputLimits, RunInput};
use crate::compact::tiered::is_run_idle;
use crate::compact::{
    CompactionPlan, OVERLAP_TABLES, PickState, Picker, Reason, RunTarget, TABLE_BYTES, TableLevels,
    dense, expired,
};
use crate::levels::LEVELS_MAX;
use crate::{Error, Result};

/// Tuning options for [`LazyLeveled`] compaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LazyLeveledOptions {
    /// The number of runs that triggers a level's compaction into the next, which is also the size ratio between
    /// levels. Must be at least 2. A higher ratio means fewer levels and lower space amplification (`1 + 1/ratio`), but
    /// more runs to read per level. It also determines how often the last level is rewritten, which happens in one
    /// large compaction.
    pub ratio: usize,
    /// The size limit of level 1 while it is the last level, in bytes. Each deeper level's limit is `ratio` times
    /// larger, and a last level that exceeds its limit moves down one level. Set this to about `ratio` squared
    /// memtables, so that a full level above holds `1/ratio` of the last level's size.
    pub level_base_bytes: u64,
    /// The target size of the SSTables that compaction writes, in bytes.
    pub table_bytes: u64,
    /// The percentage of tombstones above which a bottommost SSTable (one that overlaps no older data) is rewritten to
    /// remove them.
    pub tombstone_percent: u64,
}

impl Default for LazyLeveledOptions {
    fn default() -> Self {
        Self {
            ratio: 4,
            level_base_bytes: 1 << 30,
            table_bytes: TABLE_BYTES,
            tombstone_percent: 50,
        }
    }
}

/// The compaction picker for lazy leveling. The [module documentation](self) describes its rules.
#[derive(Clone, Debug)]
pub struct LazyLeveled {
    options: LazyLeveledOptions,
}

/// The number of the deepest possible level. Data in this level can't move further down.
const LEVEL_LAST: u8 = LEVELS_MAX as u8 - 1;

impl LazyLeveled {
    /// Creates a lazy leveling compaction picker.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if `ratio` is less than 2 or a size is 0.
    pub fn new(options: LazyLeveledOptions) -> Result<Self> {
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
            overlap_tables: OVERLAP_TABLES,
        }
    }

    /// Returns the size limit, in bytes, that applies to `level` while it is the last level.
    fn last_level_limit_bytes(&self, level: u8) -> u64 {
        if level == LEVEL_LAST {
            return u64::MAX;
        }
        let grown = (self.options.ratio as u64).saturating_pow(u32::from(level).max(1) - 1);
        self.options.level_base_bytes.saturating_mul(grown)
    }

    /// Plans to merge the last level into one run if it has several, or to move it down one level if it exceeds its
    /// size limit.
    fn plan_last_level_compaction(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
        last: u8,
    ) -> Option<CompactionPlan> {
        let runs = levels.level(last);
        let newest = runs.first()?;
        let inputs = || runs.iter().map(|run| RunInput::whole(run)).collect();
        let plan = if runs.len() > 1 {
            let target = RunTarget::Into(newest.id());
            self.output_limits()
                .plan_merge(levels, inputs(), last, target, Reason::ManyRuns)
        } else if levels.bytes(last) > self.last_level_limit_bytes(last)
            && !(state.claims.iter()).any(|claim| claim.level == last || claim.level == last + 1)
        {
            CompactionPlan::Move {
                inputs: inputs(),
                target_level: last + 1,
                target: RunTarget::New,
                reason: Reason::LevelFull,
            }
        } else {
            return None;
        };
        state.can_start_plan(levels, &plan).then_some(plan)
    }

    /// Returns whether `level` needs compaction: either it has `ratio` runs, or it is just above the last level and has
    /// reached `1/ratio` of that level's size. Level 0 uses only the run count, because the size rule would rewrite a
    /// small store on every flush.
    fn needs_compaction(&self, levels: &TableLevels, level: u8, last: u8) -> bool {
        let share = levels.bytes(last) / self.options.ratio as u64;
        let large = level > 0 && level + 1 == last && levels.bytes(level) >= share.max(1);
        large || levels.level(level).len() >= self.options.ratio
    }

    /// If `level` needs compaction, plans to merge all of its runs into a new run in the next level. If the next level
    /// is the last, they are merged into its existing run instead.
    fn plan_level_merge(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
        level: u8,
        last: u8,
    ) -> Option<CompactionPlan> {
        let runs = levels.level(level);
        if !self.needs_compaction(levels, level, last)
            || !runs.iter().all(|run| is_run_idle(state, run))
        {
            return None;
        }
        let mut inputs: Vec<RunInput> = runs.iter().map(|run| RunInput::whole(run)).collect();
        let mut target = RunTarget::New;
        if level + 1 == last {
            let [run] = levels.level(last) else {
                // The last level is either empty or has several runs. Several runs must be merged into one before more
                // data is added.
                if !levels.level(last).is_empty() {
                    return None;
                }
                let plan =
                    self.output_limits()
                        .plan_merge(levels, inputs, last, target, Reason::Alike);
                return state.can_start_plan(levels, &plan).then_some(plan);
            };
            target = RunTarget::Into(run.id());
            let from = runs.iter().map(|run| run.smallest()).min()?;
            let to = runs.iter().map(|run| run.end()).max()?;
            let below = run.range_touching(from, Some(to));
            if !below.is_empty() {
                inputs.push(RunInput::from_table_range(run, below));
            }
        }
        let plan =
            self.output_limits()
                .plan_merge(levels, inputs, level + 1, target, Reason::Alike);
        state.can_start_plan(levels, &plan).then_some(plan)
    }
}

impl Picker for LazyLeveled {
    fn pick(&self, levels: &TableLevels, state: &PickState<'_>) -> Option<CompactionPlan> {
        let percent = self.options.tombstone_percent;
        let last = levels.deepest().unwrap_or(0).max(1);
        expired::plan_expired_table_drop(levels, state)
            .or_else(|| self.plan_last_level_compaction(levels, state, last))
            .or_else(|| {
                (0..last).find_map(|level| self.plan_level_merge(levels, state, level, last))
            })
            .or_else(|| {
                dense::plan_bottom_table_rewrite(levels, state, percent, self.output_limits())
            })
    }
}
