//! Validates that a compaction plan keeps newer versions of each key above older ones.

use std::collections::BTreeSet;

use crate::compact::plan::key_span;
use crate::compact::{CompactionPlan, RunTarget};
use crate::describe::{FileId, RunId, TableMeta};
use crate::levels::{Describe, LEVELS_MAX, Levels, RunPlace};
use crate::{Error, Result};

/// Checks that applying `plan` to `levels` keeps newer versions above older ones:
/// - Each SSTable is listed once and is in the run that the plan names.
/// - No input moves past an overlapping SSTable that is not part of the plan.
/// - The output doesn't overlap any SSTable that remains in the target run.
/// - No dropped SSTable overlaps an older SSTable that remains, since that would resurrect old values.
///
/// # Errors
/// Returns [`Error::InvalidArgument`] with a message that describes the violated rule.
pub fn check_plan<T: Describe>(levels: &Levels<T>, plan: &CompactionPlan) -> Result<()> {
    let mut leaving = BTreeSet::new();
    for id in plan.files() {
        if !leaving.insert(id) {
            return Err(Error::invalid(format!(
                "the compaction plan lists SSTable {id} twice"
            )));
        }
    }
    if leaving.is_empty() {
        return Err(Error::invalid("the compaction plan lists no SSTables"));
    }
    let found: Vec<(RunPlace, &TableMeta)> = (plan.tables(levels))
        .map(|(place, table)| (place, table.meta()))
        .collect();
    if found.len() != leaving.len() {
        return Err(Error::invalid(format!(
            "the compaction plan lists {} SSTables, but only {} of them are in the sorted runs that it specifies",
            leaving.len(),
            found.len()
        )));
    }
    let staying = UnplannedTables { levels, leaving };
    // Use `RunId::MAX` as the ID of a new run, because a new run is always the newest in its level.
    let Some(target) = plan.place(RunId::MAX) else {
        return staying.check_drop_resurrects_nothing(&found);
    };
    if usize::from(target.level) >= LEVELS_MAX {
        return Err(Error::invalid(format!(
            "the compaction plan targets level {}, which does not exist",
            target.level
        )));
    }
    staying.check_age_order_preserved(&found, target)?;
    match plan {
        CompactionPlan::Merge { .. } => {
            if let Some((from, to)) = key_span(found.iter().map(|(_, table)| *table)) {
                staying.check_no_overlap_in_target(target, &from, &to)?;
            }
        }
        CompactionPlan::Move { target: run, .. } => {
            let mut sorted: Vec<&TableMeta> = found.iter().map(|(_, table)| *table).collect();
            sorted.sort_by(|a, b| a.smallest.cmp(&b.smallest));
            for pair in sorted.windows(2) {
                if pair[0].end > pair[1].smallest {
                    return Err(Error::invalid(format!(
                        "SSTables {} and {} overlap, so compaction cannot move them into the same sorted run",
                        pair[0].id, pair[1].id
                    )));
                }
            }
            if let RunTarget::Into(_) = run {
                for table in sorted {
                    staying.check_no_overlap_in_target(target, &table.smallest, &table.end)?;
                }
            }
        }
        CompactionPlan::Drop { .. } => {}
    }
    Ok(())
}

/// A view of the SSTables that are not part of a compaction plan.
struct UnplannedTables<'a, T> {
    levels: &'a Levels<T>,
    leaving: BTreeSet<FileId>,
}

impl<'a, T: Describe> UnplannedTables<'a, T> {
    fn overlapping(
        &'a self,
        from: &'a [u8],
        to: &'a [u8],
    ) -> impl Iterator<Item = (RunPlace, &'a TableMeta)> {
        (self.levels.touching(from, Some(to)))
            .map(|(place, table)| (place, table.meta()))
            .filter(|(_, table)| !self.leaving.contains(&table.id))
    }

    fn check_drop_resurrects_nothing(&self, dropped: &[(RunPlace, &TableMeta)]) -> Result<()> {
        for &(place, table) in dropped {
            for (beneath, other) in self.overlapping(&table.smallest, &table.end) {
                if place.is_newer_than(beneath) {
                    return Err(Error::invalid(format!(
                        "dropping SSTable {} could resurrect overwritten or deleted data in the older SSTable {}",
                        table.id, other.id
                    )));
                }
            }
        }
        Ok(())
    }

    fn check_age_order_preserved(
        &self,
        inputs: &[(RunPlace, &TableMeta)],
        target: RunPlace,
    ) -> Result<()> {
        for &(place, table) in inputs {
            for (other_place, other) in self.overlapping(&table.smallest, &table.end) {
                let down = place.is_newer_than(other_place) && other_place.is_newer_than(target);
                let up = target.is_newer_than(other_place) && other_place.is_newer_than(place);
                if down || up {
                    return Err(Error::invalid(format!(
                        "compaction would move data from SSTable {} past the overlapping SSTable {}, which would \
                         reorder newer and older writes",
                        table.id, other.id
                    )));
                }
            }
        }
        Ok(())
    }

    fn check_no_overlap_in_target(&self, target: RunPlace, from: &[u8], to: &[u8]) -> Result<()> {
        match self
            .overlapping(from, to)
            .find(|(place, _)| *place == target)
        {
            Some((_, other)) => Err(Error::invalid(format!(
                "the compaction output would overlap SSTable {} in sorted run {} of level {}",
                other.id, target.run, target.level
            ))),
            None => Ok(()),
        }
    }
}
