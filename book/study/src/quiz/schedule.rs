//! The plan, as the `path` and `plan` calls return it.

use kvorum_quiz::path_plan::{PathPlan, Task, TaskKind, short_names, total_minutes};
use kvorum_quiz::plan::day_text;
use serde::Serialize;

use super::overview::utc_date;

/// Today's tasks, the later days and the settings.
#[derive(Serialize)]
pub(super) struct PathSchedule {
    /// Whether the learner has chosen the two-hour path.
    is_short: bool,
    /// Whether the two-hour path comes first, by that choice or because the whole path won't fit.
    is_short_first: bool,
    /// The time for the units that aren't done, in minutes.
    minutes_left: u32,
    interview: Option<PathInterview>,
    /// The day of the interview if it is over, such as `Sat 19 Dec 2026`.
    past_interview: Option<String>,
    minutes_per_day: u32,
    settings: PathSettings,
    /// When the coding round's sittings are, and what the plan gives up for them.
    coding_round_note: Option<String>,
    /// The coding round's next sitting.
    sitting: Option<PathSitting>,
    is_day_done: bool,
    /// What Continue opens.
    next: PathTask,
    pub today: Vec<PathTask>,
    /// What is left of today, and then each later day.
    days: Vec<PathDay>,
}

#[derive(Serialize)]
struct PathInterview {
    /// The date, such as `2026-12-19`.
    date: String,
    days: i64,
}

#[derive(Serialize)]
struct PathSitting {
    /// `today`, or a date such as `Tue 22 Dec`.
    day: String,
    task: PathTask,
}

#[derive(Serialize)]
struct PathSettings {
    /// `mid`, `senior` or `staff`.
    level: &'static str,
    coding_round: bool,
    project: bool,
}

#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
enum PathTaskKind {
    Review,
    Cards,
    RunThrough,
    Unit,
    Drawing,
    Mock,
    Other,
}

#[derive(Serialize)]
pub(super) struct PathTask {
    /// What to send as `put_off` in the `plan` call.
    id: String,
    kind: PathTaskKind,
    pub unit: Option<&'static str>,
    title: String,
    href: String,
    minutes: u32,
    is_today: bool,
    /// Whether it is done, or put off until tomorrow.
    is_done: bool,
}

#[derive(Serialize)]
struct PathDay {
    /// `Today`, or a date such as `Tue 22 Dec`.
    day: String,
    work: Vec<String>,
    minutes: u32,
}

fn list_days(plan: &PathPlan) -> Vec<PathDay> {
    let left = Vec::from_iter(plan.today.iter().filter(|it| it.is_open()).cloned());
    let today = PathDay {
        day: "Today".to_owned(),
        work: short_names(&left),
        minutes: total_minutes(&left),
    };
    let later = plan.ahead().into_iter().zip(&plan.later_days);
    let later = later.map(|(it, tasks)| PathDay {
        day: it.day,
        work: it.work,
        minutes: total_minutes(tasks),
    });
    std::iter::once(today).chain(later).collect()
}

impl PathTask {
    fn new(task: &Task, minutes: u32, is_today: bool) -> Self {
        Self {
            id: task.id.clone(),
            kind: match task.kind() {
                TaskKind::Review => PathTaskKind::Review,
                TaskKind::Cards => PathTaskKind::Cards,
                TaskKind::RunThrough => PathTaskKind::RunThrough,
                TaskKind::Unit(_) => PathTaskKind::Unit,
                TaskKind::Drawing => PathTaskKind::Drawing,
                TaskKind::Mock => PathTaskKind::Mock,
                TaskKind::Other => PathTaskKind::Other,
            },
            unit: task.unit().map(|unit| unit.id.as_str()),
            title: task.title(),
            href: task.href.clone(),
            minutes,
            is_today,
            is_done: !task.is_open(),
        }
    }
}

impl PathSchedule {
    pub(super) fn new(plan: &PathPlan) -> Self {
        let (settings, next) = (plan.settings, plan.next_task());
        let interview = plan.interview_ms.and_then(utc_date).zip(settings.days);
        Self {
            is_short: settings.is_short,
            is_short_first: plan.is_short_first,
            minutes_left: plan.minutes_left(),
            interview: interview.map(|(date, days)| PathInterview { date, days }),
            past_interview: plan.past_interview_ms.map(day_text),
            minutes_per_day: settings.minutes,
            settings: PathSettings {
                level: settings.level.name(),
                coding_round: settings.has_coding_round,
                project: settings.has_project,
            },
            coding_round_note: plan.describe_coding_round(),
            sitting: plan.sittings().next().map(|(day, task)| PathSitting {
                day: plan.name_day(day),
                task: PathTask::new(task, task.minutes, day == 0),
            }),
            is_day_done: plan.is_day_done(),
            next: PathTask::new(&next.task, next.minutes, next.is_today),
            today: plan
                .today
                .iter()
                .map(|it| PathTask::new(it, it.minutes, true))
                .collect(),
            days: list_days(plan),
        }
    }
}
