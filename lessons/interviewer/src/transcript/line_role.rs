//! Records what a line of the interviewer does, so that its wording decides nothing.
//!
//! [`Event`] can't gain a variant or a field, so the role is stored in the entry before the line, in the same form as
//! the journal's version.

use super::version::RulesVersion;
use super::{Event, Transcript};
use crate::phase::Phase;
use crate::session::Session;

const RESULT_KEY: &str = "board-result";
const OPENS_KEY: &str = "opens-revisit";
const CLOSES_KEY: &str = "closes-revisit";

/// What an [`Event::Told`] does, besides speaking.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LineRole {
    /// It gives the result of the latest question about the design.
    BoardResult,
    OpensRevisit(Phase),
    ClosesRevisit,
}

impl LineRole {
    fn encode(self) -> Event {
        let (key, mark) = match self {
            Self::BoardResult => (RESULT_KEY, 0),
            Self::OpensRevisit(phase) => (OPENS_KEY, phase as u8),
            Self::ClosesRevisit => (CLOSES_KEY, 0),
        };
        Event::Marked {
            dimension: key.to_owned(),
            mark,
        }
    }

    /// Returns the role that `event` gives to the next line.
    pub(crate) fn decode(event: &Event) -> Option<Self> {
        let Event::Marked { dimension, mark } = event else {
            return None;
        };
        match dimension.as_str() {
            RESULT_KEY => Some(Self::BoardResult),
            OPENS_KEY => Phase::ALL
                .get(usize::from(*mark))
                .copied()
                .map(Self::OpensRevisit),
            CLOSES_KEY => Some(Self::ClosesRevisit),
            _ => None,
        }
    }
}

impl Transcript {
    /// Returns the role of each entry, oldest first.
    pub(crate) fn line_roles(&self) -> impl DoubleEndedIterator<Item = Option<LineRole>> {
        let version = RulesVersion::decode(&self.entries);
        self.entries
            .iter()
            .enumerate()
            .map(move |(index, entry)| match &entry.event {
                Event::Told { say } if version == RulesVersion(4) => role_in_version_4(say),
                Event::Told { .. } => LineRole::decode(&self.entries[index.checked_sub(1)?].event),
                _ => None,
            })
    }
}

impl Session {
    pub(crate) fn tell_with_role(&mut self, now_ms: i64, role: LineRole, say: String) {
        if self.has_rules_since(5) {
            self.record_event(now_ms, role.encode());
        }
        self.record_event(now_ms, Event::Told { say });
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
