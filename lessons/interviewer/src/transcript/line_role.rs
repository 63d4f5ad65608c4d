//! Records what a line of the interviewer does, so that its wording decides nothing.

use super::record::JournalRecord;
use super::rules::InterviewRules;
use super::{Event, Transcript};
use crate::phase::Phase;
use crate::session::Session;

/// What an [`Event::Told`] or an [`Event::Asked`] does, besides speaking.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LineRole {
    /// It gives the result of the latest question about the design.
    BoardResult,
    OpensRevisit(Phase),
    ClosesRevisit,
    Hint,
    /// It belongs to no line, and puts the whole interview in practice mode.
    Practice,
    /// It belongs to no line, and says that an assistant holds the whole interview.
    HeldByAssistant,
    /// It says how the request paths of the latest design were read.
    ReadsPaths,
    /// It sends the candidate back to the board, because that reading was wrong.
    AsksToRedraw,
    /// It announces that a requirement changes.
    Twist,
}

impl Transcript {
    /// Returns the role of each entry, oldest first.
    pub(crate) fn line_roles(&self) -> impl DoubleEndedIterator<Item = Option<LineRole>> {
        let rules = InterviewRules::from_entries(&self.entries);
        self.entries.iter().enumerate().map(move |(index, entry)| {
            if !matches!(entry.event, Event::Told { .. } | Event::Asked { .. }) {
                return None;
            }
            match self.entries[index.checked_sub(1)?].event.record() {
                JournalRecord::Role(role) => Some(role),
                _ => role_of_unmarked_line(&entry.event, rules),
            }
        })
    }
}

impl Session {
    /// Gives the next line a role, if the journal's version can store it.
    pub(crate) fn record_role(&mut self, now_ms: i64, role: LineRole) {
        let is_marked = match role {
            LineRole::Hint | LineRole::Twist => self.rules().marks_hints_and_twists,
            _ => self.rules().marks_lines,
        };
        if is_marked {
            self.record_event(now_ms, JournalRecord::Role(role).encode());
        }
    }

    pub(crate) fn tell_with_role(&mut self, now_ms: i64, role: LineRole, say: String) {
        self.record_role(now_ms, role);
        self.tell(now_ms, say);
    }
}

/// Earlier journals store only the text of a line. So does a program that records the questions of [`Session::step`] itself.
fn role_of_unmarked_line(event: &Event, rules: InterviewRules) -> Option<LineRole> {
    match event {
        Event::Asked { say } if say.starts_with("Now a requirement changes. ") => {
            Some(LineRole::Twist)
        }
        Event::Told { say } if !rules.marks_hints_and_twists && say.starts_with("Hint ") => {
            Some(LineRole::Hint)
        }
        Event::Told { say } if rules.asks_about_board && !rules.marks_lines => {
            role_in_version_4(say)
        }
        _ => None,
    }
}

/// A journal of version 4 stores only the text of a line.
fn role_in_version_4(say: &str) -> Option<LineRole> {
    if say.starts_with("I ran it. ") {
        return Some(LineRole::BoardResult);
    }
    if say == "Noted. Now back to where we were." {
        return Some(LineRole::ClosesRevisit);
    }
    let (title, _) = say.strip_prefix("Let's go back to \"")?.split_once('"')?;
    let phase = Phase::ALL.into_iter().find(|it| it.title() == title)?;
    Some(LineRole::OpensRevisit(phase))
}
