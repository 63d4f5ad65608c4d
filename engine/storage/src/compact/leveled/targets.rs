//! Computes the target size of each level for leveled compaction.

use crate::compact::leveled::LeveledOptions;
use crate::compact::plan::RunInput;
use crate::compact::{CompactionPlan, PickState, Reason, RunTarget, TableLevels};
use crate::levels::LEVELS_MAX;

/// A level starts being used when its target size reaches `level_base_bytes / BASE_SHARE`. A smaller level would be
/// several times smaller than one level 0 compaction, so passing data through it would only add a rewrite.
const BASE_SHARE: u64 = 3;

/// The number of the deepest possible level. Data in this level can't move further down.
const LEVEL_LAST: u8 = LEVELS_MAX as u8 - 1;

/// The target size of each level, computed from the current set of SSTables.
#[derive(Clone, Debug)]
pub(super) struct Targets {
    bytes: [u64; LEVELS_MAX],
    /// The level that level 0 is compacted into.
    pub base: u8,
    /// The deepest level that contains SSTables, but at least 1.
    pub last: u8,
}

impl Targets {
    pub(super) fn new(options: &LeveledOptions, levels: &TableLevels) -> Self {
        let last = levels.deepest().unwrap_or(0).max(1);
        let mut bytes = [0; LEVELS_MAX];
        bytes[usize::from(last)] = if last == LEVEL_LAST {
            u64::MAX
        } else {
            let grown = options.ratio.saturating_pow(u32::from(last) - 1);
            options.level_base_bytes.saturating_mul(grown)
        };
        let mut target = levels.bytes(last);
        for level in (1..last).rev() {
            target /= options.ratio;
            // Hysteresis: a level stays in use until its target falls below half the size at which it came into use.
            // Otherwise, a store near that size would repeatedly fill and empty the level.
            if target >= options.level_base_bytes / (2 * BASE_SHARE) {
                bytes[usize::from(level)] = target;
            }
        }
        let worth = options.level_base_bytes / BASE_SHARE;
        let base = (1..last)
            .find(|&level| {
                !levels.level(level).is_empty() || bytes[usize::from(level)] >= worth.max(1)
            })
            .unwrap_or(last);
        Self { bytes, base, last }
    }

    /// Returns the target size of `level` in bytes, or 0 if the level should be empty.
    pub(super) fn target_bytes(&self, level: u8) -> u64 {
        self.bytes[usize::from(level)]
    }

    /// Returns the compaction score of `level`: its size divided by its target size. SSTables that are already being
    /// compacted don't count.
    pub(super) fn compaction_score(
        &self,
        levels: &TableLevels,
        state: &PickState<'_>,
        level: u8,
    ) -> f64 {
        let free: u64 = (levels.level(level).iter())
            .flat_map(|run| run.tables())
            .filter(|table| !state.busy.contains(&table.id))
            .map(|table| table.bytes)
            .sum();
        match self.target_bytes(level) {
            0 if free == 0 => 0.0,
            0 => f64::INFINITY,
            target => free as f64 / target as f64,
        }
    }
}

/// Plans a trivial move of the whole last level to the next level down. Called when the last level exceeds its size
/// limit.
pub(super) fn plan_last_level_move(
    levels: &TableLevels,
    state: &PickState<'_>,
    level: u8,
) -> Option<CompactionPlan> {
    let next = level + 1;
    if level == LEVEL_LAST
        || (state.claims.iter()).any(|claim| claim.level == level || claim.level == next)
    {
        return None;
    }
    let plan = CompactionPlan::Move {
        inputs: vec![RunInput::whole(levels.level(level).first()?)],
        target_level: next,
        target: RunTarget::New,
        reason: Reason::LevelFull,
    };
    state.can_start_plan(levels, &plan).then_some(plan)
}
