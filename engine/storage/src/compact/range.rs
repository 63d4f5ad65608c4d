//! Manual compaction: merges all SSTables that overlap a key range into one sorted run.

use bytes::Bytes;

use crate::compact::plan::{OutputLimits, RunInput, key_span};
use crate::compact::{CompactionPlan, OVERLAP_TABLES, Reason, RunTarget, TableLevels};
use crate::levels::LEVELS_MAX;

/// Plans a manual compaction of the key range `from..to` into `level`. If `to` is `None`, the range has no upper bound.
///
/// The inputs are the SSTables in levels 0 through `level` that overlap the range, plus any SSTables in those levels
/// that overlap them transitively. Returns `None` if there are no inputs, or if they are already a single run in
/// `level` with no tombstones.
///
/// This function ignores running compactions, so check the plan with
/// [`can_start_plan`](super::PickState::can_start_plan). Run the plan once rather than looping until `None`, because a
/// snapshot can keep tombstones in the output.
#[must_use]
pub fn plan_range(
    levels: &TableLevels,
    from: &[u8],
    to: Option<&[u8]>,
    level: u8,
    table_bytes_max: u64,
) -> Option<CompactionPlan> {
    let level = level.min(LEVELS_MAX as u8 - 1);
    let upper = || levels.runs().iter().take_while(|run| run.level() <= level);
    let mut span: (Bytes, Bytes) = key_span(
        upper()
            .flat_map(|run| run.touching(from, to))
            .map(AsRef::as_ref),
    )?;
    // A selected SSTable can extend past the key range and overlap more SSTables, so widen the range until it stops
    // growing.
    loop {
        let wider = key_span(
            upper()
                .flat_map(|run| run.touching(&span.0, Some(&span.1)))
                .map(AsRef::as_ref),
        )?;
        if wider == span {
            break;
        }
        span = wider;
    }
    let mut inputs = Vec::new();
    let mut tombstones = false;
    for run in upper() {
        let range = run.range_touching(&span.0, Some(&span.1));
        if range.is_empty() {
            continue;
        }
        tombstones |= (run.tables()[range.clone()].iter())
            .any(|table| table.deletes > 0 || table.range_deletes > 0);
        inputs.push(RunInput::from_table_range(run, range));
    }
    let settled = inputs.len() == 1 && inputs[0].level == level;
    if settled && !tombstones {
        return None;
    }
    // Write the output to the newest run of the target level. This is safe because that run's SSTables in the key range
    // are all inputs.
    let target = match levels.level(level).first() {
        Some(run) => RunTarget::Into(run.id()),
        None => RunTarget::New,
    };
    let sizes = OutputLimits {
        table_bytes: table_bytes_max,
        overlap_tables: OVERLAP_TABLES,
    };
    Some(sizes.plan_merge(levels, inputs, level, target, Reason::Manual))
}
