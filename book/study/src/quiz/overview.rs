//! The calls that report the learner's plan, and those that change the plan's inputs.

use std::collections::BTreeSet;

use kvorum_labs::Declined;
use kvorum_quiz::cards::{Branch, choose_branch};
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::path_plan::{PathPlan, put_off_task, save_sitting_end, set_short_path};
use kvorum_quiz::plan::{MINUTES_USUAL, ShortReading, parse_interview_date};
use kvorum_quiz::store::{InterviewPlan, PLAN_MINUTES_MAX};
use kvorum_quiz::syllabus::{Syllabus, mark_deep_dive_read};
use kvorum_quiz::typed::{at_utc_offset, today};
use kvorum_quiz::{AttemptKind, exercise, finished_lessons, mark_lesson_read};
use kvorum_quiz::{PlanLevel, set_plan_level};
use kvorum_quiz::{plans_coding_round, set_coding_round, set_project_planned};
use serde::{Deserialize, Deserializer, Serialize};

use super::cards::MarkSaved;
use super::schedule::PathSchedule;
use super::{StudyContext, store_error, validate_lesson};
use crate::{malformed, unknown};

/// The interview time that is saved when there is no date. Plans are append-only, and a date in the past is ignored.
const NO_DATE_MS: i64 = 0;
/// The length of the longest task id that is accepted, in bytes.
const TASK_ID_BYTES_MAX: usize = 200;

/// The settings to change.
#[derive(Deserialize)]
pub(super) struct PlanRequest {
    /// The interview's date. Null clears it.
    #[serde(default, deserialize_with = "deserialize_present")]
    date: Option<Option<String>>,
    minutes: Option<u32>,
    level: Option<PlanLevel>,
    short: Option<bool>,
    coding_round: Option<bool>,
    project: Option<bool>,
    /// The design to rehearse.
    branch: Option<Branch>,
    /// The ID of a task to put off until tomorrow.
    put_off: Option<String>,
}

/// Tells a field that is null from one that is left out.
fn deserialize_present<'de, D: Deserializer<'de>>(
    field: D,
) -> Result<Option<Option<String>>, D::Error> {
    Option::deserialize(field).map(Some)
}

/// When a coding round's sitting ends.
#[derive(Deserialize)]
pub(super) struct SittingRequest {
    /// The round's number, such as `4.7`.
    exercise: String,
    /// The `sitting_end_ms` of its levels.
    end_ms: Option<i64>,
}

/// What to mark as read.
#[derive(Deserialize)]
pub(super) struct ReadMarkRequest {
    lesson: Option<u64>,
    /// Without it, the whole lesson is marked.
    task: Option<ReadingKind>,
    /// The deep dive's name.
    #[serde(default)]
    section: String,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum ReadingKind {
    Sheet,
    Essentials,
    ModelAnswer,
    DeepDive,
}

#[derive(Serialize)]
pub(super) struct FinishedLessons {
    finished: BTreeSet<u8>,
}

/// Formats the UTC date at `at_ms` as `2026-12-26`.
pub(super) fn utc_date(at_ms: i64) -> Option<String> {
    at_utc_offset(0, || today(at_ms).to_string())
}

pub(super) fn load_plan(context: &StudyContext<'_>) -> Result<PathPlan, Declined> {
    let store = context.store;
    let checked = store.items(AttemptKind::Exercise).map_err(store_error)?;
    let offers = exercise::available_exercises(
        context.exercises,
        plans_coding_round(store).map_err(store_error)?,
        |id| checked.get(id).is_some_and(ItemState::was_right),
        |id| checked.contains_key(id),
    );
    Ok(PathPlan::load(
        store,
        context.bank,
        context.now_ms,
        &offers,
    )?)
}

/// Returns the plan's part of the `path` call.
pub(super) fn plan_json(context: &StudyContext<'_>) -> Result<PathSchedule, Declined> {
    let mut plan = load_plan(context)?;
    // A store that can't be written to still has a plan to show, and the next answer reports the problem.
    drop(plan.save_time_zone(context.store));
    Ok(PathSchedule::new(&plan))
}

pub(super) fn set_plan(
    context: &StudyContext<'_>,
    request: &PlanRequest,
) -> Result<PathSchedule, Declined> {
    let held = context.store.plan().map_err(store_error)?;
    let held = held.map(|plan| (plan.interview_ms, plan.minutes));
    let (mut interview_ms, mut minutes) = held.unwrap_or((NO_DATE_MS, MINUTES_USUAL));
    if let Some(date) = &request.date {
        interview_ms = match date {
            Some(text) => {
                parse_interview_date(text, context.now_ms).map_err(Declined::impossible)?
            }
            None => NO_DATE_MS,
        };
    }
    if let Some(wanted) = request.minutes {
        if !(1..=PLAN_MINUTES_MAX).contains(&wanted) {
            return Err(Declined::impossible(format!(
                "enter a whole number of minutes per day, from 1 to {PLAN_MINUTES_MAX}"
            )));
        }
        minutes = wanted;
    }
    if let Some(level) = request.level {
        set_plan_level(context.store, level, context.now_ms).map_err(store_error)?;
    }
    if let Some(wanted) = request.short {
        set_short_path(context.store, wanted, context.now_ms).map_err(store_error)?;
    }
    if let Some(id) = &request.put_off {
        if !(1..=TASK_ID_BYTES_MAX).contains(&id.len()) {
            return Err(Declined::impossible(
                "send the id of one of the plan's tasks",
            ));
        }
        put_off_task(context.store, id, context.now_ms).map_err(store_error)?;
    }
    if let Some(wanted) = request.coding_round {
        set_coding_round(context.store, wanted, context.now_ms).map_err(store_error)?;
    }
    if let Some(branch) = request.branch {
        choose_branch(context.store, branch, context.now_ms).map_err(store_error)?;
    }
    if let Some(wanted) = request.project {
        set_project_planned(context.store, wanted, context.now_ms).map_err(store_error)?;
    }
    if held != Some((interview_ms, minutes)) {
        let plan = InterviewPlan {
            at_ms: context.now_ms,
            interview_ms,
            minutes,
        };
        context.store.keep_plan(&plan).map_err(store_error)?;
    }
    plan_json(context)
}

pub(super) fn save_sitting(
    context: &StudyContext<'_>,
    SittingRequest { exercise, end_ms }: &SittingRequest,
) -> Result<MarkSaved, Declined> {
    let round = context.exercises.iter().find(|it| it.number == *exercise);
    let round = round.ok_or_else(|| unknown(format!("there is no exercise {exercise}")))?;
    save_sitting_end(
        context.store,
        &round.id,
        round.lesson,
        *end_ms,
        context.now_ms,
    )
    .map_err(store_error)?;
    Ok(MarkSaved { is_saved: true })
}

pub(super) fn mark_as_read(
    context: &StudyContext<'_>,
    request: &ReadMarkRequest,
) -> Result<FinishedLessons, Declined> {
    let (store, now_ms) = (context.store, context.now_ms);
    let marked = match (request.task, validate_lesson(request.lesson)?) {
        (None, Some(lesson)) => mark_lesson_read(store, lesson, now_ms),
        (Some(ReadingKind::Sheet), None) => ShortReading::CourseSheet.mark_read(store, now_ms),
        (Some(ReadingKind::Sheet), Some(lesson)) => {
            ShortReading::LessonSheet(lesson).mark_read(store, now_ms)
        }
        (Some(ReadingKind::ModelAnswer), Some(lesson)) => {
            ShortReading::ModelAnswer(lesson).mark_read(store, now_ms)
        }
        (Some(ReadingKind::Essentials), Some(lesson)) => {
            ShortReading::Essentials(lesson).mark_read(store, now_ms)
        }
        (Some(ReadingKind::DeepDive), Some(lesson)) => {
            let id = format!("{lesson}/{}", request.section);
            let dive = Syllabus::for_bank(context.bank)
                .deep_dive(&id)
                .ok_or_else(|| {
                    let message = format!("there is no deep dive {id}; open it from its lesson");
                    unknown(message)
                })?;
            mark_deep_dive_read(store, &dive.id, dive.lesson, now_ms)
        }
        _ => {
            let message = r#"send {"task": "sheet"} or {"lesson": 3}, optionally with a "task" of "sheet", "essentials", "model-answer" or "deep-dive""#;
            return Err(malformed(message));
        }
    };
    marked.map_err(store_error)?;
    list_finished_lessons(context)
}

pub(super) fn list_finished_lessons(
    context: &StudyContext<'_>,
) -> Result<FinishedLessons, Declined> {
    let finished = finished_lessons(context.store).map_err(store_error)?;
    Ok(FinishedLessons { finished })
}
