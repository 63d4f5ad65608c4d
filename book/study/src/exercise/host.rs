//! The exercise calls that both deployments answer, and what they need from each.

use std::collections::BTreeMap;

use kvorum_course::exercise::{Language, Settings};
use kvorum_labs::Declined;
use kvorum_page_calls::dispatch_call;
use kvorum_quiz::learner::ItemState;
use serde_json::Value;

use super::levels::LevelsState;
use super::requests::LevelsRequest;
use super::task::{IncidentDiagram, PassedTasks, RevealedHints, TaskSolution, passed_tasks};
use super::{CheckReport, CodeRequest, OpenedTask, PageTask, TaskRequest, program, replay};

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
        request: &TaskRequest,
        change: impl FnOnce(PageTask, Language, &mut Settings) -> Result<Reply, Declined>,
    ) -> Result<Reply, Declined>;
    /// Describes a task, and starts counting the learner's working time.
    fn open(&self, request: &TaskRequest) -> Result<OpenedTask, Declined>;
    /// Tests the learner's code, or runs their hunt's script.
    fn check(&self, request: &CodeRequest) -> Result<CheckReport, Declined>;
    /// Runs the playground's program, or the learner's own test.
    fn run(&self, request: &CodeRequest) -> Result<program::ProgramOutput, Declined>;
    /// Runs an exercise's story with the learner's code.
    fn replay(&self, request: &CodeRequest) -> Result<replay::CodeReplay, Declined>;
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

fn reveal_hint(host: &impl ExerciseHost, request: &TaskRequest) -> Result<RevealedHints, Declined> {
    host.change_settings(request, PageTask::reveal_next_hint)
}

fn reveal_solution(
    host: &impl ExerciseHost,
    request: &TaskRequest,
) -> Result<TaskSolution, Declined> {
    host.change_settings(request, PageTask::solution)
}

fn update_levels(
    host: &impl ExerciseHost,
    request: &LevelsRequest,
) -> Result<LevelsState, Declined> {
    host.change_settings(&request.task, |task, language, settings| {
        task.update_levels(request, language, settings, host.now_ms())
    })
}

fn draw_incident(
    _: &impl ExerciseHost,
    request: &TaskRequest,
) -> Result<IncidentDiagram, Declined> {
    request.find()?.incident_diagram()
}

fn list_passed(host: &impl ExerciseHost) -> Result<PassedTasks, Declined> {
    Ok(passed_tasks(&host.items()?))
}

fn list_parts(host: &impl ExerciseHost) -> Result<replay::WritableParts, Declined> {
    Ok(replay::list_writable_parts(&host.items()?))
}
