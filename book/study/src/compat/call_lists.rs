//! The released list of calls. Its length is part of its type, so it can't follow the table of calls.

use crate::quiz::StudyCoach;

impl StudyCoach {
    /// The names of the released calls, except for those of the whiteboard.
    pub const CALLS: [&str; 13] = [
        "summary", "progress", "plan", "read", "finished", "next", "hint", "answer", "mark",
        "prompts", "spoken", "export", "import",
    ];
}
