//! Decides when a run's fixes are shown. The candidate sees them after a hint, or after keeping the design.

use crate::session::Session;
use crate::transcript::line_role::LineRole;
use crate::transcript::{Claimed, Event};

/// The help that the candidate received between a run and their next design.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum FixHelp {
    None,
    /// They saw the fixes that the run had found.
    Fixes,
    Hint,
}

impl Session {
    /// Returns the help after the run whose results are at this entry.
    pub(crate) fn help_after_run(&self, entry: usize) -> FixHelp {
        let lines = Vec::from_iter(self.transcript.events().zip(self.transcript.line_roles()));
        let mut before = lines[..entry]
            .iter()
            .rev()
            .take_while(|it| it.1 != Some(LineRole::Twist));
        let mut after = lines[entry..]
            .iter()
            .take_while(|it| !matches!(it.0, Event::Designed { .. }));
        let sees_fixes = |event: &Event| {
            matches!(event, Event::Kept | Event::Passed | Event::FixesShown)
                || event.ends_questions()
        };
        // An assistant sees the fixes of every later run, once it has asked for a hint.
        let has_shown_fixes = |it: &(&Event, Option<LineRole>)| {
            self.is_held_by_assistant() && it.1 == Some(LineRole::Hint)
        };
        if after.clone().any(|it| it.1 == Some(LineRole::Hint)) {
            FixHelp::Hint
        } else if after.any(|it| sees_fixes(it.0)) || before.any(has_shown_fixes) {
            FixHelp::Fixes
        } else {
            FixHelp::None
        }
    }

    /// Returns whether the candidate is trying to fix the latest run's failures without help.
    pub(crate) fn is_fixing_alone(&self) -> bool {
        let entries = &self.transcript.entries;
        let last = entries
            .iter()
            .rposition(|it| matches!(it.event, Event::Tried { .. }) || it.event.ends_questions());
        last.is_some_and(|at| {
                matches!(&entries[at].event, Event::Tried { claims, .. } if claims.iter().any(Claimed::is_refuted))
                    && self.help_after_run(at) == FixHelp::None
            })
    }
}
