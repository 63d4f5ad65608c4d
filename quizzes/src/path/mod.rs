//! The path through the course: its units, which of them the learner has done, and which they have learned.
//!
//! Nothing here is stored. [`PathProgress`] replays the answer log, so a record of any release keeps its credit.

mod done;
mod figure;
mod marks;
mod progress;
mod puzzles;
mod readiness;
mod review;
mod unit;

pub(crate) use done::DoneUnits;
pub use figure::PathFigure;
pub(crate) use marks::{PATH_REVISION, ends_lesson};
pub use marks::{
    is_unit_mark, mark_follow_up_asked, mark_placement_asked, mark_unit_read, review_assignment,
};
pub use progress::{PathProgress, UnitState, UnitStatus};
pub use puzzles::{find_puzzle, record_puzzle};
pub(crate) use review::DueQuestion;
pub(crate) use unit::TopicMatch;
pub use unit::{
    Unit, UnitProbe, UnitPuzzle, UnitStep, find_question, find_unit, unit_of_challenge, units,
};

pub use crate::progress::{ProgressReport, StudyDay, StudyHistory, StudyTotals, WeakTopic};
#[cfg(feature = "record")]
pub use crate::runner::{ask_follow_up, ask_step_question, run_topic_session};
