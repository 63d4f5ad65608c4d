//! Records what a line of the interviewer does, so that its wording decides nothing.

use serde::{Deserialize, Serialize};

use super::{Event, Transcript};
use crate::phase::Phase;
use crate::session::Session;

/// What an [`Event::Told`] or an [`Event::Asked`] does, besides speaking.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LineRole {
    /// It gives the result of the latest question about the design.
    BoardResult,
    /// It goes back to an earlier phase.
    OpensRevisit(Phase),
    /// It returns from there.
    ClosesRevisit,
    /// It gives a hint.
    Hint,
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
        self.entries.iter().enumerate().map(move |(index, entry)| {
            if !matches!(entry.event, Event::Told { .. } | Event::Asked { .. }) {
                return None;
            }
            match self.entries[index.checked_sub(1)?].event {
                Event::Role { role } => Some(role),
                _ => None,
            }
        })
    }
}

impl Session {
    /// Gives the next line a role.
    pub(crate) fn record_role(&mut self, now_ms: i64, role: LineRole) {
        self.record_event(now_ms, Event::Role { role });
    }

    pub(crate) fn tell_with_role(&mut self, now_ms: i64, role: LineRole, say: String) {
        self.record_role(now_ms, role);
        self.tell(now_ms, say);
    }
}
