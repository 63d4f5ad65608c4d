//! Runs the checks before a story, and words the verdict of both.

use super::{Replay, ReplayStepKind, StoryPart, WHOLE_STORE};
use crate::catalogue::Exercise;
use crate::check::{Checked, check, check_text};
use crate::cluster::PLUGGABLE_EXERCISES;
use crate::error::ExerciseError;

/// How a replay checks its parts.
pub struct ReplayChecks<'a> {
    /// The seed of the learner's random test cases.
    pub seed: u64,
    /// Is called with each test's name before it runs.
    pub on_progress: &'a mut dyn FnMut(&str),
}

/// The check that one of a replay's parts failed.
#[derive(Debug)]
pub struct FailedPartCheck {
    /// The part's exercise.
    pub exercise: &'static Exercise,
    /// The check's result, which has a failure.
    pub checked: Checked,
}

impl ReplayChecks<'_> {
    /// Checks the parts that haven't passed with their current text, and stops at the first failure.
    pub(super) fn find_failure(
        self,
        parts: &[StoryPart],
    ) -> Result<Option<FailedPartCheck>, ExerciseError> {
        for part in parts
            .iter()
            .filter(|part| !part.with_runner(|it| it.has_passed()))
        {
            let (exercise, harness) = (part.exercise, &part.harness);
            let mut checked = match &part.file {
                Some(file) => check(exercise, harness, file, self.seed, self.on_progress)?,
                None => check_text(exercise, harness, &part.text, self.seed, self.on_progress)?,
            };
            if let Some(failure) = &mut checked.failure {
                if let Some(run) = &mut failure.run {
                    // A replay doesn't save the diagram.
                    run.kept.clear();
                }
                return Ok(Some(FailedPartCheck { exercise, checked }));
            }
        }
        Ok(None)
    }
}

impl Replay {
    /// Returns whether every step so far went as the story expects.
    pub(super) fn follows_story(&self) -> bool {
        let is_wrong = |it: &super::ReplayStep| it.kind == ReplayStepKind::Violation;
        self.failure.is_none() && !self.steps.iter().any(is_wrong)
    }

    /// Returns whether every part has passed its checks, and every step went as the story expects.
    #[must_use]
    pub fn ends_well(&self) -> bool {
        self.failed_check.is_none() && self.follows_story()
    }

    /// Returns the sentences that follow the last step.
    #[must_use]
    pub fn conclusion(&self) -> String {
        let failure = self
            .failed_check
            .as_ref()
            .and_then(|it| it.checked.failure.as_ref());
        let (own, all) = (self.part_count, PLUGGABLE_EXERCISES.len());
        match (failure.map(|it| &it.file), self.follows_story()) {
            (Some(file), false) => format!("This run went wrong, and your {file} fails a check. Fix that failure first."),
            (Some(file), true) => {
                format!("Your {file} fails a check. This story's results don't reveal the bug, but the check does.")
            }
            (None, false) => {
                "Your code has passed its checks, but this run went wrong. The cause may be in an earlier step.".to_owned()
            }
            (None, true) if self.story.id != WHOLE_STORE => {
                "Your code has passed its checks, and the store runs on it.".to_owned()
            }
            (None, true) if own < all => {
                format!("The store runs on your code for {own} of its {all} parts, and Kvorum supplies the rest.")
            }
            (None, true) => format!(
                "This Dynamo-style store runs on your code. You wrote all {all} parts, and each has passed its checks."
            ),
        }
    }
}
