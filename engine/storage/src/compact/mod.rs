//! Compaction strategies (lesson 5). A *picker* inspects SSTable metadata and returns a plan, which the store executes.
//!
//! ```text
//!  Levels ──┐
//!           ├──> Picker::pick ──> Plan ──> the store merges, moves or drops ──> Levels::apply ──> Levels
//!  PickState┘                     (a pure function up to here)
//! ```
//!
//! Compaction trades off three costs (O'Neil et al., "The log-structured merge-tree", 1996; Dayan and Idreos,
//! "Dostoevsky", SIGMOD 2018):
//! - *Write amplification*: bytes written to disk per byte written by the user.
//! - *Read amplification*: the number of sorted runs that a lookup may have to check.
//! - *Space amplification*: bytes on disk per byte of live data.
//!
//! | Picker | Layout | Write amplification | Read amplification | Space amplification |
//! |---|---|---|---|---|
//! | [`Leveled`] | One run per level, each a fixed ratio larger than the one above | Highest | Lowest | Lowest |
//! | [`LazyLeveled`] | Several runs per level, but one in the last level | Medium | Medium | Low |
//! | [`SizeTiered`] | Several runs per level, merged when enough are similar in size | Lowest | Highest | Highest |
//! | [`TimeWindow`] | Runs grouped by time window | Low | One run per window | Set by the retention period |
//! | [`FifoPicker`] | Flushed SSTables, dropped when old | 1 | One run per flush | Set by the size limit |
//!
//! Measurements are in `engine/benches/README.md`. With any picker, a store of two or three memtables is written only
//! once, by its flushes.
//!
//! Every plan must satisfy these invariants, which [`check_plan`] tests:
//! - The inputs are in the runs that the plan names, and no running compaction is using them.
//! - No SSTable moves past another SSTable that overlaps it, so newer versions stay above older ones.
//! - The output overlaps neither an SSTable that remains in the target run nor the output of a running compaction
//!   there.
//! - A whole SSTable is dropped only if that can't resurrect older data.
//!
//! Every picker must also converge: if nothing else changes, it eventually stops returning plans.

mod check;
mod claim;
mod cut;
mod dense;
mod expired;
pub mod fifo;
pub mod lazy;
pub mod leveled;
mod older;
mod plan;
mod range;
pub mod tiered;
pub mod window;

#[cfg(test)]
mod tests;

use core::fmt::Debug;
use std::collections::BTreeSet;
use std::sync::Arc;

use crate::describe::{FileId, TableMeta};
use crate::entry::Sequence;
use crate::levels::Levels;

pub use check::check_plan;
pub use claim::RangeClaim;
pub use cut::Cutter;
pub use fifo::{FifoOptions, FifoPicker};
pub use lazy::{LazyLeveled, LazyLeveledOptions};
pub use leveled::{Leveled, LeveledOptions};
pub use older::{Older, older_tables_outside};
pub use plan::{CompactionPlan, Reason, RunInput, RunTarget, TableChange};
pub use range::plan_range;
pub use tiered::{SizeTiered, SizeTieredOptions};
pub use window::{TimeWindow, TimeWindowOptions};

/// The default target size of an SSTable, in bytes, which matches RocksDB's. Smaller SSTables make compactions smaller,
/// and larger ones mean fewer files.
pub const TABLE_BYTES: u64 = 64 << 20;

/// The default limit on how much an output SSTable may overlap the level below it, as a multiple of the target SSTable
/// size. This bounds the cost of compacting that SSTable later.
pub const OVERLAP_TABLES: u64 = 10;

/// The LSM tree as a compaction picker sees it: levels of SSTable metadata, with no access to the data.
pub type TableLevels = Levels<Arc<TableMeta>>;

/// A compaction strategy, which decides what to compact next.
pub trait Picker: Debug + Send + Sync {
    /// Returns the next compaction to run, or `None` if none is needed or all candidates conflict with running
    /// compactions. The result must depend only on the arguments.
    fn pick(&self, levels: &TableLevels, state: &PickState<'_>) -> Option<CompactionPlan>;

    /// Returns a compaction that speeds up scans by reducing the number of runs, for use when [`pick`](Self::pick)
    /// returns `None`. The store runs it once scans have lost as much time as the compaction would take. Pickers that
    /// aim for low write amplification return `None`.
    fn pick_for_scans(
        &self,
        _levels: &TableLevels,
        _state: &PickState<'_>,
    ) -> Option<CompactionPlan> {
        None
    }
}

/// The state that a compaction picker needs in addition to the SSTable metadata.
#[derive(Clone, Copy, Debug)]
pub struct PickState<'a> {
    /// The input SSTables of the running compactions. A new plan must not use them.
    pub busy: &'a BTreeSet<FileId>,
    /// The key ranges that running compactions write to (see [`CompactionPlan::claim`]). A new plan must not write to
    /// them.
    pub claims: &'a [RangeClaim],
    /// The current time on the store's clock, in milliseconds since the Unix epoch.
    pub now_ms: u64,
    /// The sequence number of the oldest open snapshot. Among a key's versions at or below this number, only the newest
    /// has to be kept.
    pub oldest_snapshot: Sequence,
}

impl PickState<'_> {
    /// Returns whether `plan` can start now, meaning that neither its inputs nor its output range conflict with a
    /// running compaction.
    #[must_use]
    pub fn can_start_plan(&self, levels: &TableLevels, plan: &CompactionPlan) -> bool {
        let fresh = plan.files().all(|id| !self.busy.contains(&id));
        fresh
            && plan
                .claim(levels)
                .is_none_or(|claim| !self.claims.iter().any(|other| other.conflicts_with(&claim)))
    }
}
