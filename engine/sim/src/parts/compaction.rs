//! Adapts a learner's compaction picker, which chooses the sorted runs to compact next.

use super::call::PartCaller;
use super::value::PartValue;
use crate::storage::compact::{
    CompactionPlan, OVERLAP_TABLES, PickState, Picker, Reason, RunInput, RunTarget, TABLE_BYTES,
    TableLevels, check_plan,
};
use crate::storage::levels::{Describe, LEVELS_MAX};

#[derive(Debug)]
pub(super) struct CustomPicker(pub(super) PartCaller);

/// Converts the sorted runs of one level, newest first, to the records that the learner's code receives.
fn to_level_records(levels: &TableLevels, level: u8) -> PartValue {
    let runs = levels.level(level).iter().map(|run| {
        let deletes = run.tables().iter().map(|table| table.meta().deletes).sum();
        let fields = [run.id(), run.bytes(), run.entries(), deletes];
        PartValue::Record("Run", fields.map(PartValue::ms).to_vec())
    });
    PartValue::List(runs.collect())
}

/// Builds a plan that compacts the sorted runs with these IDs into one run at `target_level`.
fn build_merge_plan(
    levels: &TableLevels,
    runs: &[u64],
    target_level: u8,
) -> Option<CompactionPlan> {
    let all = levels.runs().iter();
    let chosen: Vec<_> = all.filter(|run| runs.contains(&run.id())).collect();
    if chosen.len() != runs.len() {
        return None;
    }
    // The output replaces the newest input run in the target level. If there is none, it becomes that level's newest
    // run.
    let there = chosen.iter().find(|run| run.level() == target_level);
    let tables = || chosen.iter().flat_map(|run| run.tables());
    Some(CompactionPlan::Merge {
        inputs: chosen.iter().map(|run| RunInput::whole(run)).collect(),
        target_level,
        target: there.map_or(RunTarget::New, |run| RunTarget::Into(run.id())),
        table_bytes_max: TABLE_BYTES,
        overlap_bytes_max: OVERLAP_TABLES * TABLE_BYTES,
        created_ms: tables().map(|table| table.meta().created_ms).max()?,
        reason: Reason::Manual,
    })
}

impl Picker for CustomPicker {
    fn pick(&self, levels: &TableLevels, state: &PickState<'_>) -> Option<CompactionPlan> {
        if levels.is_empty() || !state.busy.is_empty() {
            return None;
        }
        let all = (0..LEVELS_MAX as u8).map(|number| to_level_records(levels, number));
        let wanted = "the numbers of adjacent runs and the level for the merged result, like ([14, 11], 1), or nothing";
        let plan = self.0.call_and_convert(
            "pick",
            &[PartValue::List(all.collect())],
            wanted,
            |answer| {
                if *answer == PartValue::Nothing {
                    return Some(None);
                }
                let [runs, target] = answer.items()? else {
                    return None;
                };
                let plan = build_merge_plan(
                    levels,
                    &runs.map_items(PartValue::as_u64)?,
                    u8::try_from(target.as_u64()?).ok()?,
                )?;
                check_plan(levels, &plan).ok()?;
                Some(Some(plan))
            },
        );
        plan.flatten()
    }
}
