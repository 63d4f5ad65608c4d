//! Counts what an import added and skipped.

use std::collections::BTreeSet;

use serde::Serialize;

use super::Attempt;
use super::documents::is_document;
use super::resets::ResetChanges;
use super::rules::{AttemptIdentity, attempt_identity};
use super::transfer::RecordLine;
use crate::designs::versions::is_design_entry;

/// The first part of the item of an entry that Kvorum adds by itself, or that holds a setting. The reminder to export,
/// in `book/modules/core/ledger.js`, has the same list.
const MARK_ITEMS: [&str; 4] = ["assigned/", "part/", "plan/", "unit/"];

/// Returns whether the messages about imports and resets count `entry` as one of the learner's answers.
pub(super) fn is_answer(entry: &Attempt) -> bool {
    !is_document(entry)
        && !is_design_entry(entry)
        && !MARK_ITEMS.iter().any(|it| entry.item.starts_with(it))
}

/// A summary of the changes made by an import. An answer with a corrected grade counts once.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Imported {
    /// The number of answers added.
    pub answers: u64,
    /// The number of answers skipped because they were already in the database, other than `still_reset`.
    pub known: u64,
    /// The number of answers that count in the export but not here, because this device has reset them.
    pub still_reset: u64,
    /// The number of other entries added, such as plans, resets and the marks of finished units.
    pub marks: u64,
    /// The lessons whose reset was undone by the import, so that their earlier answers count again.
    pub restored: Vec<u8>,
}

/// The lines of an import so far.
#[derive(Default)]
pub(crate) struct ImportTally<'a> {
    added: BTreeSet<AttemptIdentity<'a>>,
    skipped: BTreeSet<AttemptIdentity<'a>>,
    marks: u64,
}

impl<'a> ImportTally<'a> {
    /// Counts a line that was added, or skipped because it wasn't new.
    pub(crate) fn count(&mut self, line: &'a RecordLine, is_new: bool) {
        match line {
            // A design takes many lines, so callers count designs by listing them.
            RecordLine::Attempt(entry) if is_design_entry(entry) => {}
            RecordLine::Attempt(entry) if is_answer(entry) => {
                let answers = match is_new {
                    true => &mut self.added,
                    false => &mut self.skipped,
                };
                answers.insert(attempt_identity(entry));
            }
            _ => self.marks += u64::from(is_new),
        }
    }

    pub(crate) fn finish(self, resets: &ResetChanges<'a>) -> Imported {
        let count = |is_reset: bool| {
            let skipped = self.skipped.difference(&self.added);
            let skipped = skipped.filter(|it| resets.still_reset.contains(*it) == is_reset);
            skipped.count() as u64
        };
        Imported {
            answers: self.added.len() as u64,
            known: count(false),
            still_reset: count(true),
            marks: self.marks,
            restored: resets.restored.clone(),
        }
    }
}
