//! The exercise calls that both deployments answer, and what they need from each.

use std::collections::BTreeMap;

use kvorum_lessons::exercise::{Language, Settings};
use kvorum_page_calls::internal::dispatch_call;
use kvorum_quiz::learner::ItemState;
use kvorum_stage::Declined;
use serde_json::Value;

use super::{PageTask, passed_tasks, program, replay, requests};

// The released methods of `PageTask` and `PageCheck` build these values from the types with the same names.
type OpenedTaskJson = Value;
type RevealedHintsJson = Value;
type TaskSolutionJson = Value;
type LevelsStateJson = Value;
type IncidentDiagramJson = Value;
type PassedTasksJson = Value;
type CheckReportJson = Value;

/// The place that has the learner's code and settings. Each method returns [`Declined`] if the request is invalid, or if
/// that place fails.
pub trait ExerciseHost {
    /// Returns the time in milliseconds since the Unix epoch.
    fn now_ms(&self) -> i64;
    /// Returns the exercise items in the answer log.
    fn items(&self) -> Result<BTreeMap<String, ItemState>, Declined>;
    /// Runs `change` on the request's task, and saves the settings.
    fn change_settings<Reply>(
        &self,
        sent: &Value,
        change: impl FnOnce(PageTask, Language, &mut Settings) -> Result<Reply, Declined>,
    ) -> Result<Reply, Declined>;
    /// Describes a task, and starts counting the learner's working time.
    fn open(&self, sent: &Value) -> Result<OpenedTaskJson, Declined>;
    /// Tests the learner's code, or runs their hunt's script.
    fn check(&self, sent: &Value) -> Result<CheckReportJson, Declined>;
    /// Runs the playground's program, or the learner's own test.
    fn run(&self, sent: &Value) -> Result<program::ProgramOutput, Declined>;
    /// Runs an exercise's story with the learner's code.
    fn replay(&self, sent: &Value) -> Result<replay::CodeReplay, Declined>;
}

/// Handles a call that both deployments answer, or returns `None` for any other.
///
/// # Errors
/// Returns the errors of `host`.
pub fn handle_exercise_call(
    host: &impl ExerciseHost,
    name: &str,
    sent: &Value,
) -> Result<Option<Value>, Declined> {
    Ok(dispatch_call!(
        Exercises,
        name,
        sent,
        (host),
        crate::malformed
    ))
}

fn reveal_hint(host: &impl ExerciseHost, sent: &Value) -> Result<RevealedHintsJson, Declined> {
    host.change_settings(sent, PageTask::reveal_next_hint)
}

fn reveal_solution(host: &impl ExerciseHost, sent: &Value) -> Result<TaskSolutionJson, Declined> {
    host.change_settings(sent, PageTask::solution)
}

fn update_levels(host: &impl ExerciseHost, sent: &Value) -> Result<LevelsStateJson, Declined> {
    host.change_settings(sent, |task, language, settings| {
        task.update_levels(sent, language, settings, host.now_ms())
    })
}

fn draw_incident(_: &impl ExerciseHost, sent: &Value) -> Result<IncidentDiagramJson, Declined> {
    PageTask::from_request(sent)?.0.incident_diagram()
}

fn list_passed(host: &impl ExerciseHost) -> Result<PassedTasksJson, Declined> {
    Ok(passed_tasks(&host.items()?))
}

fn list_parts(host: &impl ExerciseHost) -> Result<replay::WritableParts, Declined> {
    Ok(replay::list_writable_parts(&host.items()?))
}
