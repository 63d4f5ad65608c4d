//! Reads what earlier releases recorded only in the wording of a line.

use crate::phase::Phase;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;

/// The earlier opening of a question, and its current one.
const OPENINGS: [(&str, &str); 11] = [
    (
        "One of your claims just fell.",
        "One of your claims just failed.",
    ),
    (
        "Is there anything else you'd like to clarify before we get to the numbers?",
        "Which requirement decides your design, and what's out of scope? You can still ask me more first.",
    ),
    ("Let's estimate the scale. Which number", "Which number"),
    ("Draw the architecture. Then walk", "Walk"),
    (
        "I'm going to inject some failures into your design. Which of your claims do you expect to break first, and under which failure?",
        "Talk me through the failures. What do users see when a node crashes, when a zone is cut off, and when a disk turns slow?",
    ),
    ("We're almost out of time.", "Let's wrap up."),
    (
        "You have a write-ahead log.",
        "Let's look at the write-ahead log, which your storage engine needs.",
    ),
    (
        "Suppose that callers need range scans, such as",
        "Scans aren't required today. Suppose that callers need them later, such as for",
    ),
    (
        "A scan returns",
        "Scans aren't required today, but suppose that we add them. One returns",
    ),
    (
        "Callers want to read",
        "Suppose that callers later want to read",
    ),
    (
        "A caller reads several",
        "Suppose that a caller later reads several",
    ),
];

/// Returns the record of today's wording, if `event` asks a question that has since been reworded.
pub(super) fn find_rewording(event: &Event) -> Option<Event> {
    let Event::Asked { say } = event else {
        return None;
    };
    let mut openings = OPENINGS.iter();
    let current =
        openings.find_map(|(old, new)| Some(format!("{new}{}", say.strip_prefix(old)?)))?;
    Some(Event::Reworded {
        asked: say.clone(),
        current,
    })
}

/// Returns the role of a line for which the journal records none.
pub(super) fn role_of_unmarked_line(event: &Event, version: u64) -> Option<LineRole> {
    match event {
        Event::Asked { say } if say.starts_with("Now a requirement changes. ") => {
            Some(LineRole::Twist)
        }
        Event::Told { say } if version < 6 && say.starts_with("Hint ") => Some(LineRole::Hint),
        Event::Told { say } if version == 4 => role_in_version_4(say),
        _ => None,
    }
}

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
