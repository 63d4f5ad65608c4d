//! The calls that report the learner's plan and progress, and those that change the plan's inputs.

use kvorum_quiz::internal::drills;
use kvorum_quiz::internal::interviews::logged_interviews;
use kvorum_quiz::internal::path_plan::{PathPlan, put_off_task, set_short_path};
use kvorum_quiz::internal::syllabus::{Syllabus, mark_deep_dive_read};
use kvorum_quiz::internal::{PlanLevel, plan_level, set_plan_level};
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::plan::{DailyPlan, MINUTES_USUAL, ShortReading, day_text, parse_interview_date};
use kvorum_quiz::store::{InterviewPlan, PLAN_MINUTES_MAX};
use kvorum_quiz::typed::{at_utc_offset, today};
use kvorum_quiz::{AttemptKind, Progress, exercise, finished_lessons, interview, mark_lesson_read};
use kvorum_quiz::{
    is_project_planned, is_staff_level_planned, plans_coding_round, set_coding_round,
    set_project_planned, set_staff_level_planned,
};
use kvorum_stage::{Declined, read};
use serde_json::{Value, json};

use super::links::{block_json_with_href, lesson_link, practice_href, with_section_link};
use super::schedule::PathSchedule;
use super::{StudyContext, store_error, validate_lesson};
use crate::{malformed, unknown};

/// The interview time that is saved when there is no date. Plans are append-only, and a date in the past is ignored.
const NO_DATE_MS: i64 = 0;
/// The length of the longest task id that is accepted, in bytes.
const TASK_ID_BYTES_MAX: usize = 200;

/// Formats the UTC date at `at_ms` as `2026-12-26`.
pub(super) fn utc_date(at_ms: i64) -> Option<String> {
    at_utc_offset(0, || today(at_ms).to_string())
}

fn load_plan(context: &StudyContext<'_>) -> Result<PathPlan, Declined> {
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
fn compute_plan_and_progress(
    context: &StudyContext<'_>,
) -> Result<(DailyPlan, Progress, Value), Declined> {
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
        json!({ "date": utc_date(at_ms), "text": day_text(at_ms), "days": plan.days })
    });
    // After the interview, nothing is assigned until the learner says whether there is another one.
    let tasks = plan.today.iter().zip(&path.today);
    let tasks = Vec::from_iter(tasks.filter(|_| daily.past_interview_ms.is_none()));
    let finished = finished_lessons(store).map_err(store_error)?;
    let lessons = progress.lessons.iter().map(|lesson| {
        let mut link = lesson_link(bank, lesson.lesson);
        link["is_finished"] = json!(finished.contains(&lesson.lesson));
        link
    });
    let answers: u32 = progress.lessons.iter().map(|lesson| lesson.asked).sum();
    let summary = json!({
        "is_new": progress.plan.is_none() && answers == 0 && store.kept(1)?.is_none(),
        "needs_placement": daily.offers_placement,
        "completion": {
            "percent": completion.percent(),
            "percent_today": completion.percent_gained_today(),
            "parts": completion.parts,
            "is_of_plan": daily.has_interview_date || daily.past_interview_ms.is_some(),
        },
        "answers": answers,
        "due": progress.due,
        "streak_days": progress.trend.streak_days,
        "readiness": progress.readiness,
        "measured": progress.measured,
        "today": today(now_ms).to_string(),
        "minutes": plan.minutes,
        "coding_round": plans_coding_round(store).map_err(store_error)?,
        "project": is_project_planned(store).map_err(store_error)?,
        "staff_level": is_staff_level_planned(store).map_err(store_error)?,
        "level": plan_level(store).map_err(store_error)?.name(),
        "short": path.settings.is_short,
        "interview": interview,
        "past_interview": daily.past_interview_ms.map(day_text),
        "blocks": Vec::from_iter(tasks.iter().map(|(block, task)| block_json_with_href(block, task))),
        "ahead": plan.ahead,
        "is_day_done": tasks.iter().all(|(block, _)| block.is_done),
        "next": block_json_with_href(&plan.next_block(), &path.next_task().task),
        "finished": finished,
        "lessons": Vec::from_iter(lessons),
    });
    Ok((daily, progress, summary))
}

pub(super) fn summary_json(context: &StudyContext<'_>) -> Result<Value, Declined> {
    let (mut daily, _, summary) = compute_plan_and_progress(context)?;
    // A store that can't be written to still has a plan to show, and the next answer reports the problem.
    drop(daily.save_todays_tasks(context.store));
    Ok(summary)
}

pub(super) fn calendar_json(context: &StudyContext<'_>, sent: &Value) -> Result<Value, Declined> {
    Ok(json!({ "text": load_plan(context)?.to_icalendar(sent["home"].as_str()) }))
}

pub(super) fn progress_json(context: &StudyContext<'_>) -> Result<Value, Declined> {
    let (DailyPlan { plan, .. }, progress, mut report) = compute_plan_and_progress(context)?;
    for (at, lesson) in progress.lessons.iter().enumerate() {
        let outlook = plan
            .weakest
            .iter()
            .find(|outlook| outlook.lesson == lesson.lesson);
        let row = &mut report["lessons"][at];
        merge_json_objects(row, json!(lesson));
        row["forecast"] = json!(outlook.map(|outlook| outlook.share));
        row["practice_href"] = json!(practice_href(lesson.lesson));
    }
    let history = progress.trend.days.iter().map(|day| {
        json!({ "date": utc_date(day.day * DAY_MS), "answers": day.answers, "right": day.right })
    });
    let weak = progress
        .weak
        .iter()
        .map(|weak| with_section_link(weak, &weak.anchor));
    let scored = interview::scored_interviews(context.store).map_err(store_error)?;
    let interviews = logged_interviews(context.store).map_err(store_error)?;
    let interviews = interviews.into_iter().map(|it| {
        // The released field `marks` has each dimension's latest score, whoever gave it.
        let held = scored.iter().find(|held| held.begun_ms == it.begun_ms);
        let marks = held.map_or(&[][..], |held| &held.marks);
        json!({ "begun_ms": it.begun_ms, "scenario": it.scenario, "marks": marks, "sources": it.sources })
    });
    let attempts = context.store.counted_attempts().map_err(store_error)?;
    let details = json!({
        "has_store": attempts.iter().any(drills::has_store),
        "forecast": {
            "now": plan.now,
            "without_study": plan.on_the_day_without,
            "with_plan": plan.on_the_day_with,
            "days": plan.days,
        },
        "history": Vec::from_iter(history),
        "weak": Vec::from_iter(weak),
        "calibration": progress.calibration,
        "interviews": Vec::from_iter(interviews),
    });
    merge_json_objects(&mut report, details);
    Ok(report)
}

/// Adds the fields of the object `more` to the object `object`.
fn merge_json_objects(object: &mut Value, more: Value) {
    if let (Value::Object(object), Value::Object(more)) = (object, more) {
        object.extend(more);
    }
}

pub(super) fn set_plan(context: &StudyContext<'_>, sent: &Value) -> Result<Value, Declined> {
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
    summary_json(context)
}

pub(super) fn mark_as_read(context: &StudyContext<'_>, sent: &Value) -> Result<Value, Declined> {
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
    finished_lessons_json(context)
}

pub(super) fn finished_lessons_json(context: &StudyContext<'_>) -> Result<Value, Declined> {
    Ok(json!({ "finished": finished_lessons(context.store).map_err(store_error)? }))
}
