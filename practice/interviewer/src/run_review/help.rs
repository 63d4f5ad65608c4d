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
        let waits_for_request = self.rules().shows_fixes_on_request;
        let gives_up = |event: &Event| match event {
            Event::Said { .. } if waits_for_request => false,
            Event::Said { text } => text.is_empty() || self.is_conversational_remark(text),
            _ => matches!(event, Event::Kept | Event::Passed) || event.ends_questions(),
        };
        // Under earlier rules, a round's later runs show their fixes.
        let has_shown_fixes = |it: &(&Event, Option<LineRole>)| match self.is_held_by_assistant() {
            true => it.1 == Some(LineRole::Hint),
            false => !waits_for_request && matches!(it.0, Event::Tried { .. }),
        };
        if after.clone().any(|it| it.1 == Some(LineRole::Hint)) {
            FixHelp::Hint
        } else if after.any(|it| gives_up(it.0)) || before.any(has_shown_fixes) {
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
        self.rules().reviews_runs
            && last.is_some_and(|at| {
                matches!(&entries[at].event, Event::Tried { claims, .. } if claims.iter().any(Claimed::is_refuted))
                    && self.help_after_run(at) == FixHelp::None
            })
    }
}
