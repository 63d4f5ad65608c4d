//! The calls that report the learner's plan and progress, and those that change the plan's inputs.

use std::collections::BTreeSet;

use kvorum_quiz::internal::path_plan::{PathPlan, put_off_task, set_short_path};
use kvorum_quiz::internal::syllabus::{Syllabus, mark_deep_dive_read};
use kvorum_quiz::internal::{PlanLevel, plan_level, set_plan_level};
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::plan::{
    CoursePart, DailyPlan, DayAhead, MINUTES_USUAL, ShortReading, day_text, parse_interview_date,
};
use kvorum_quiz::store::{InterviewPlan, PLAN_MINUTES_MAX};
use kvorum_quiz::typed::{at_utc_offset, today};
use kvorum_quiz::{AttemptKind, Progress, Readiness, exercise, finished_lessons, mark_lesson_read};
use kvorum_quiz::{
    is_project_planned, is_staff_level_planned, plans_coding_round, set_coding_round,
    set_project_planned, set_staff_level_planned,
};
use kvorum_stage::{Declined, read};
use serde::Serialize;
use serde_json::Value;

use super::links::{LessonLink, LinkedBlock, lesson_link, link_block};
use super::schedule::PathSchedule;
use super::{StudyContext, store_error, validate_lesson};
use crate::{malformed, unknown};

/// The interview time that is saved when there is no date. Plans are append-only, and a date in the past is ignored.
const NO_DATE_MS: i64 = 0;
/// The length of the longest task id that is accepted, in bytes.
const TASK_ID_BYTES_MAX: usize = 200;

/// The plan's completion, the interview date, today's plan and the finished lessons.
#[derive(Serialize)]
pub(super) struct StudySummary {
    is_new: bool,
    needs_placement: bool,
    completion: PlanCompletion,
    answers: u32,
    due: u32,
    streak_days: u32,
    readiness: Readiness,
    measured: u32,
    today: String,
    minutes: u32,
    coding_round: bool,
    project: bool,
    staff_level: bool,
    level: &'static str,
    short: bool,
    interview: Option<PlannedInterview>,
    past_interview: Option<String>,
    blocks: Vec<LinkedBlock>,
    ahead: Vec<DayAhead>,
    is_day_done: bool,
    next: LinkedBlock,
    finished: BTreeSet<u8>,
    pub lessons: Vec<SummaryLesson>,
}

#[derive(Serialize)]
struct PlanCompletion {
    percent: u32,
    percent_today: u32,
    parts: Vec<CoursePart>,
    is_of_plan: bool,
}

#[derive(Serialize)]
struct PlannedInterview {
    date: Option<String>,
    text: String,
    days: i64,
}

#[derive(Serialize)]
pub(super) struct SummaryLesson {
    #[serde(flatten)]
    link: LessonLink,
    is_finished: bool,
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

/// Computes the plan and the progress report, and returns them with the summary of both.
pub(super) fn compute_plan_and_progress(
    context: &StudyContext<'_>,
) -> Result<(DailyPlan, Progress, StudySummary), Declined> {
    let &StudyContext {
        bank,
        store,
        now_ms,
        ..
    } = context;
    let progress = Progress::gather(store, bank, now_ms)?;
    let path = load_plan(context)?;
    let daily = path.to_daily_plan(store, bank)?;
    let (plan, completion) = (&daily.plan, &daily.completion);
    let interview = daily.has_interview_date.then(|| {
        let at_ms = plan.interview_ms;
        PlannedInterview {
            date: utc_date(at_ms),
            text: day_text(at_ms),
            days: plan.days,
        }
    });
    // After the interview, nothing is assigned until the learner says whether there is another one.
    let tasks = plan.today.iter().zip(&path.today);
    let tasks = Vec::from_iter(tasks.filter(|_| daily.past_interview_ms.is_none()));
    let finished = finished_lessons(store).map_err(store_error)?;
    let lessons = Vec::from_iter(progress.lessons.iter().map(|it| SummaryLesson {
        link: lesson_link(bank, it.lesson),
        is_finished: finished.contains(&it.lesson),
    }));
    let answers: u32 = progress.lessons.iter().map(|lesson| lesson.asked).sum();
    let summary = StudySummary {
        is_new: progress.plan.is_none() && answers == 0 && store.kept(1)?.is_none(),
        needs_placement: daily.offers_placement,
        completion: PlanCompletion {
            percent: completion.percent(),
            percent_today: completion.percent_gained_today(),
            parts: completion.parts.clone(),
            is_of_plan: daily.has_interview_date || daily.past_interview_ms.is_some(),
        },
        answers,
        due: progress.due,
        streak_days: progress.trend.streak_days,
        readiness: progress.readiness,
        measured: progress.measured,
        today: today(now_ms).to_string(),
        minutes: plan.minutes,
        coding_round: plans_coding_round(store).map_err(store_error)?,
        project: is_project_planned(store).map_err(store_error)?,
        staff_level: is_staff_level_planned(store).map_err(store_error)?,
        level: plan_level(store).map_err(store_error)?.name(),
        short: path.settings.is_short,
        interview,
        past_interview: daily.past_interview_ms.map(day_text),
        blocks: Vec::from_iter(tasks.iter().map(|(block, task)| link_block(block, task))),
        ahead: plan.ahead.clone(),
        is_day_done: tasks.iter().all(|(block, _)| block.is_done),
        next: link_block(&plan.next_block(), &path.next_task().task),
        finished,
        lessons,
    };
    Ok((daily, progress, summary))
}

pub(super) fn summarize(context: &StudyContext<'_>) -> Result<StudySummary, Declined> {
    let (mut daily, _, summary) = compute_plan_and_progress(context)?;
    // A store that can't be written to still has a plan to show, and the next answer reports the problem.
    drop(daily.save_todays_tasks(context.store));
    Ok(summary)
}

pub(super) fn set_plan(context: &StudyContext<'_>, sent: &Value) -> Result<StudySummary, Declined> {
    let held = context.store.plan().map_err(store_error)?;
    let held = held.map(|plan| (plan.interview_ms, plan.minutes));
    let (mut interview_ms, mut minutes) = held.unwrap_or((NO_DATE_MS, MINUTES_USUAL));
    if let Some(date) = sent.get("date") {
        interview_ms = match read::<Option<String>>(date)? {
            Some(text) => {
                parse_interview_date(&text, context.now_ms).map_err(Declined::impossible)?
            }
            None => NO_DATE_MS,
        };
    }
    if let Some(wanted) = sent.get("minutes") {
        let wanted = read(wanted)
            .ok()
            .filter(|minutes| (1..=PLAN_MINUTES_MAX).contains(minutes));
        minutes = wanted.ok_or_else(|| {
            Declined::impossible(format!(
                "enter a whole number of minutes per day, from 1 to {PLAN_MINUTES_MAX}"
            ))
        })?;
    }
    if let Some(wanted) = sent.get("level") {
        let level = wanted.as_str().and_then(PlanLevel::from_name);
        let message = r#"send a level of "mid", "senior" or "staff", without "staff_level""#;
        let level = level.filter(|_| sent.get("staff_level").is_none());
        let level = level.ok_or_else(|| Declined::impossible(message))?;
        set_plan_level(context.store, level, context.now_ms).map_err(store_error)?;
    }
    if let Some(wanted) = sent.get("short") {
        set_short_path(context.store, read(wanted)?, context.now_ms).map_err(store_error)?;
    }
    if let Some(id) = sent.get("put_off") {
        let id = id
            .as_str()
            .filter(|id| (1..=TASK_ID_BYTES_MAX).contains(&id.len()));
        let id =
            id.ok_or_else(|| Declined::impossible("send the id of one of the plan's tasks"))?;
        put_off_task(context.store, id, context.now_ms).map_err(store_error)?;
    }
    if let Some(wanted) = sent.get("coding_round") {
        set_coding_round(context.store, read(wanted)?, context.now_ms).map_err(store_error)?;
    }
    if let Some(wanted) = sent.get("project") {
        set_project_planned(context.store, read(wanted)?, context.now_ms).map_err(store_error)?;
    }
    if let Some(wanted) = sent.get("staff_level") {
        set_staff_level_planned(context.store, read(wanted)?, context.now_ms)
            .map_err(store_error)?;
    }
    if held != Some((interview_ms, minutes)) {
        let plan = InterviewPlan {
            at_ms: context.now_ms,
            interview_ms,
            minutes,
        };
        context.store.keep_plan(&plan).map_err(store_error)?;
    }
    summarize(context)
}

pub(super) fn mark_as_read(
    context: &StudyContext<'_>,
    sent: &Value,
) -> Result<FinishedLessons, Declined> {
    let (store, now_ms) = (context.store, context.now_ms);
    let task: Option<String> = read(&sent["task"])?;
    let marked = match (task.as_deref(), validate_lesson(sent["lesson"].as_u64())?) {
        (None, Some(lesson)) => mark_lesson_read(store, lesson, now_ms),
        (Some("sheet"), None) => ShortReading::CourseSheet.mark_read(store, now_ms),
        (Some("sheet"), Some(lesson)) => ShortReading::LessonSheet(lesson).mark_read(store, now_ms),
        (Some("model-answer"), Some(lesson)) => {
            ShortReading::ModelAnswer(lesson).mark_read(store, now_ms)
        }
        (Some("essentials"), Some(lesson)) => {
            ShortReading::Essentials(lesson).mark_read(store, now_ms)
        }
        (Some("overview"), None) => ShortReading::Overview.mark_read(store, now_ms),
        (Some("deep-dive"), Some(lesson)) => {
            let id = format!("{lesson}/{}", read::<String>(&sent["section"])?);
            let dive = Syllabus::for_bank(context.bank)
                .deep_dive(&id)
                .ok_or_else(|| {
                    let message = format!("there is no deep dive {id}; open it from its lesson");
                    unknown(message)
                })?;
            mark_deep_dive_read(store, &dive.id, dive.lesson, now_ms)
        }
        _ => {
            let message = r#"send {"task": "overview"} or {"lesson": 3}, optionally with a "task" of "sheet", "essentials", "model-answer" or "deep-dive""#;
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
