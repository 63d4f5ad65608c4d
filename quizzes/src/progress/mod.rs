//! The learner's progress report. It is computed from the progress database and the question bank, and is never stored.

mod history;
mod lessons;
pub(crate) mod render;
mod weak;

use serde::Serialize;

pub use history::{StudyDay, StudyHistory, StudyTotals};
pub use lessons::LessonProgress;
pub use render::render_progress;
pub use weak::WeakTopic;

use crate::bank::Bank;
use crate::path::{PathFigure, PathProgress};
use crate::store::{RecordError, StudyStore};

/// What `kvorum progress` and the Progress page show.
#[derive(Clone, Debug)]
pub struct ProgressReport {
    /// The state of each unit.
    pub path: PathProgress,
    /// The numbers of learned units and of due questions.
    pub figure: PathFigure,
    /// The answers and exercises in each lesson.
    pub lessons: Vec<LessonProgress>,
    /// What the learner has done on each recent day, and in all.
    pub history: StudyHistory,
    /// The topics that the latest answers got wrong.
    pub weak: Vec<WeakTopic>,
}

impl ProgressReport {
    /// Computes the learner's progress as of `now_ms`.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the store can't be read.
    pub fn load(store: &dyn StudyStore, bank: &Bank, now_ms: i64) -> Result<Self, RecordError> {
        let attempts = store.counted_attempts()?;
        let path = PathProgress::from_attempts(&attempts, bank, now_ms);
        Ok(Self {
            figure: path.figure(store, bank)?,
            lessons: lessons::lesson_rows(store)?,
            history: StudyHistory::from_attempts(store, &attempts, now_ms)?,
            weak: weak::weak_topics(store, &attempts, bank)?,
            path,
        })
    }
}

/// The recommended next step, with the command that starts it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NextStep {
    /// A description of the step.
    pub text: String,
    /// The command to run.
    pub command: String,
}

impl NextStep {
    /// Returns the step that ends a quiz session or a report.
    pub(crate) fn continue_path() -> Self {
        Self {
            text: "continue on the path.".to_owned(),
            command: "kvorum".to_owned(),
        }
    }

    /// Returns the step that continues the path, whose next unit is `unit`.
    #[cfg(feature = "record")]
    pub(crate) fn continue_with(unit: &crate::path::Unit) -> Self {
        let (number, title) = (unit.number, &unit.title);
        Self {
            text: format!("continue on the path with unit {number}, {title}."),
            ..Self::continue_path()
        }
    }
}
