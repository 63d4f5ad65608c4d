//! The rules under which an interview began. It keeps them in every later release, so that its report doesn't change.

use super::Entry;
use super::record::JournalRecord;
use crate::session::Session;

/// The version for new interviews. Raise it for a new kind of event too, because a release skips the lines that it
/// can't parse.
pub(crate) const CURRENT_VERSION: u8 = 9;

/// Returns a journal's version, which is 1 if it records none.
pub(crate) fn journal_version(entries: &[Entry]) -> u8 {
    let versions = entries.iter().filter_map(|it| match it.event.record() {
        JournalRecord::Version(version) => Some(version),
        _ => None,
    });
    versions.max().unwrap_or(1)
}

/// What an interview can do. All of these are true for a new one.
#[derive(Clone, Copy, Debug)]
pub(crate) struct InterviewRules {
    /// While the candidate can still revise the design, only a hint shows a run's fixes.
    pub(crate) shows_fixes_on_request: bool,
    /// The strong answers are the scenario's own, and the report says which ones the candidate saw.
    pub(crate) compares_answers: bool,
    pub(crate) poses_puzzles: bool,
    /// The interviewer waits for a yes before it tests a store without one of the listed parts.
    pub(crate) confirms_unrun_parts: bool,
    /// Self-assessment comes at the end, and never counts toward a verdict.
    pub(crate) uses_checklists: bool,
    /// A run checks every requirement, and not only the design's claims. Twists can then change a requirement.
    pub(crate) checks_requirements: bool,
    /// A third twist requires a data service, which the design may have claimed before.
    pub(crate) has_service_twist: bool,
    pub(crate) asks_about_board: bool,
    pub(crate) allows_revisits: bool,
    pub(crate) lists_fixes: bool,
    pub(crate) draws_for_drills: bool,
    /// The journal marks the lines that give a result or go back. Otherwise, only their wording tells.
    pub(crate) marks_lines: bool,
    pub(crate) marks_hints_and_twists: bool,
    pub(crate) hides_key_requirement: bool,
    pub(crate) builds_store_from_parts: bool,
    pub(crate) confirms_paths: bool,
    pub(crate) asks_for_decisions: bool,
    /// Each run records its causes, and the candidate can try a fix before seeing one.
    pub(crate) reviews_runs: bool,
    pub(crate) scores_by_requirements: bool,
    /// The report states what Kvorum checked as facts, and only a reader of the answers gives scores.
    pub(crate) reports_facts: bool,
}

impl InterviewRules {
    pub(crate) fn from_entries(entries: &[Entry]) -> Self {
        let version = journal_version(entries);
        Self {
            shows_fixes_on_request: version >= 9,
            compares_answers: version >= 9,
            poses_puzzles: version >= 8,
            confirms_unrun_parts: version >= 8,
            uses_checklists: version >= 2,
            checks_requirements: version >= 2,
            has_service_twist: version >= 3,
            asks_about_board: version >= 4,
            allows_revisits: version >= 4,
            lists_fixes: version >= 4,
            draws_for_drills: version >= 5,
            marks_lines: version >= 5,
            marks_hints_and_twists: version >= 6,
            hides_key_requirement: version >= 7,
            builds_store_from_parts: version >= 7,
            confirms_paths: version >= 7,
            asks_for_decisions: version >= 7,
            reviews_runs: version >= 7,
            scores_by_requirements: version >= 7,
            reports_facts: version >= 8,
        }
    }
}

impl Session {
    pub(crate) fn rules(&self) -> InterviewRules {
        InterviewRules::from_entries(&self.transcript.entries)
    }
}

#[cfg(test)]
mod tests {
    use super::{Entry, JournalRecord, journal_version};

    #[test]
    fn a_version_is_not_a_score() {
        let event = JournalRecord::Version(2).encode();
        assert!(event.keyword_score().is_none() && !event.ends_questions());
        assert_eq!(journal_version(&[Entry { at_ms: 0, event }]), 2);
        assert_eq!(journal_version(&[]), 1);
    }
}
