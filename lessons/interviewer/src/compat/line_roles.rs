//! Reads the roles of the lines in a journal of version 4, which stores only their text.

use crate::phase::Phase;
use crate::transcript::line_role::LineRole;

pub(crate) fn role_in_version_4(say: &str) -> Option<LineRole> {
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
