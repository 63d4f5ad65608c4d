//! The study plan: the path's units spread over the days until the interview, and the task that Continue opens.
//!
//! Nothing but the learner's settings is saved. `history` finds what was left this morning, `sittings` reserves the
//! days of a coding round, `schedule` spreads the rest over the days, and `depth` lists what follows the path.

mod depth;
mod held;
mod history;
mod schedule;
mod sittings;
pub(crate) mod task;

pub(crate) use held::marked_round;
pub use held::save_sitting_end;
use history::{PUT_OFF_ITEM, StudyHistory};
use schedule::Scheduler;
use sittings::ReservedSittings;
pub use task::{
    Activity, CHALLENGE_MINUTES, SITTING_MINUTES, Task, TaskStatus, short_names, total_minutes,
};

use crate::bank::Bank;
use crate::cards::{Branch, chosen_branch};
use crate::choose::USUAL_DAYS;
use crate::error::QuizError;
use crate::path::{Unit, units};
use crate::plan::saved::{SavedPlans, save_time_zone};
use crate::plan::{
    DAYS_AHEAD_MAX, DayAhead, MINUTES_USUAL, Offer, days_between, format_day_ahead, is_upcoming,
};
use crate::plan_options::{PlanLevel, is_project_planned, plan_level, plans_coding_round};
pub use crate::plan_options::{is_short_path, set_short_path};
use crate::progress::NextStep;
use crate::store::{RecordError, StudyStore, documents};
use crate::syllabus::{Syllabus, mark_deep_dive_read};

/// The placement test is offered until the learner has given this many answers.
const ANSWERS_PLACED: usize = 10;

/// The learner's choices that shape the plan.
#[derive(Clone, Copy, Debug)]
pub struct PlanSettings {
    /// The number of days until the interview, if it has a date that is today or later.
    pub days: Option<i64>,
    /// The daily study time, in minutes.
    pub minutes: u32,
    /// The level of the interview.
    pub level: PlanLevel,
    /// The answer that the learner rehearses.
    pub branch: Branch,
    /// Whether the learner has only two hours, for the short path.
    pub is_short: bool,
    /// Whether the plan reserves sittings for the timed coding rounds.
    pub has_coding_round: bool,
    /// Whether the plan has the project's stages.
    pub has_project: bool,
}

/// The tasks of today and of each later day.
#[derive(Clone, Debug)]
pub struct PathPlan {
    /// The choices that the plan was made for.
    pub settings: PlanSettings,
    /// The time of the interview, if it is today or later.
    pub interview_ms: Option<i64>,
    /// The time of the interview if it is over. The plan then goes on as if there were no date.
    pub past_interview_ms: Option<i64>,
    /// Whether the short path comes first, by the learner's choice or because the whole path won't fit.
    pub is_short_first: bool,
    /// Whether a sitting of the coding round takes the place of the mock interview.
    pub is_mock_replaced: bool,
    /// Today's tasks, in order.
    pub today: Vec<Task>,
    /// The tasks of each later day, through the day of the interview. Without a date, this covers three weeks, or goes
    /// on until the mock interview.
    pub later_days: Vec<Vec<Task>>,
    /// What Continue opens after today's tasks.
    pub after_today: Task,
    /// Whether to offer the placement test. It is never a task, so the learner can start with the first unit.
    pub offers_placement: bool,
    /// The units that are done, each with whether that happened today.
    pub(crate) units_done: Vec<(&'static Unit, bool)>,
    /// The number of days until the latest date that the interview has ever had.
    pub(crate) days_ever_planned: i64,
    pub(crate) now_ms: i64,
    is_time_zone_unsaved: bool,
}

/// The kinds of task that Continue can open.
#[derive(Clone, Copy, Debug)]
pub enum TaskKind {
    /// The questions that are due.
    Review,
    /// The cards that are due.
    Cards,
    /// The learner's interview so far.
    RunThrough,
    /// A unit of the path.
    Unit(&'static Unit),
    /// A drawing from memory.
    Drawing,
    /// A full mock interview.
    Mock,
    /// Anything else, such as a text or an exercise.
    Other,
}

/// What Continue opens.
#[derive(Clone, Debug)]
pub struct NextTask {
    /// The kind of task.
    pub kind: TaskKind,
    /// A unit's title, or what to do.
    pub title: String,
    /// The time for the whole task, in minutes.
    pub minutes: u32,
    /// The command that starts the task.
    pub command: String,
    /// Whether the task is one of today's.
    pub is_today: bool,
    /// The task in full, with its id and its page.
    pub task: Task,
}

impl Task {
    /// Returns the kind of this task.
    #[must_use]
    pub fn kind(&self) -> TaskKind {
        match self.activity {
            Activity::Review => TaskKind::Review,
            Activity::Cards => TaskKind::Cards,
            Activity::RunThrough => TaskKind::RunThrough,
            Activity::Unit(unit) => TaskKind::Unit(unit),
            Activity::Drawing => TaskKind::Drawing,
            Activity::Mock => TaskKind::Mock,
            _ => TaskKind::Other,
        }
    }

    /// Records that the learner has left this task. That checks off a reading, and puts anything else off until tomorrow
    /// if it is unfinished.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the mark can't be saved.
    pub fn leave(&self, store: &dyn StudyStore, now_ms: i64) -> Result<(), RecordError> {
        match (self.activity, self.id.strip_prefix(task::DEEP_DIVE_IDS)) {
            (Activity::Reading(text), _) => text.mark_read(store, now_ms),
            (_, Some(id)) => mark_deep_dive_read(store, id, self.lesson.unwrap_or(1), now_ms),
            _ => put_off_task(store, &self.id, now_ms),
        }
    }
}

impl PathPlan {
    /// Plans for the learner's saved settings. `offers` lists the available exercises in priority order.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the progress database can't be read.
    pub fn load(
        store: &dyn StudyStore,
        bank: &Bank,
        now_ms: i64,
        offers: &[Offer],
    ) -> Result<Self, QuizError> {
        let saved = store.plan()?;
        let interview_ms = saved.map(|plan| plan.interview_ms);
        let minutes = saved.map_or(MINUTES_USUAL, |plan| plan.minutes);
        Self::for_schedule(store, bank, (interview_ms, minutes), now_ms, offers)
    }

    /// Plans for an interview at `interview_ms`, with `minutes` of study per day.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the progress database can't be read.
    pub fn for_schedule(
        store: &dyn StudyStore,
        bank: &Bank,
        (interview_ms, minutes): (Option<i64>, u32),
        now_ms: i64,
        offers: &[Offer],
    ) -> Result<Self, QuizError> {
        // A date that was cleared is saved as 0.
        let past_interview_ms =
            interview_ms.filter(|at_ms| *at_ms > 0 && !is_upcoming(*at_ms, now_ms));
        let interview_ms = interview_ms.filter(|at_ms| is_upcoming(*at_ms, now_ms));
        let settings = PlanSettings {
            days: interview_ms.map(|at_ms| days_between(now_ms, at_ms)),
            minutes,
            level: plan_level(store)?,
            branch: chosen_branch(store)?,
            is_short: is_short_path(store)?,
            has_coding_round: plans_coding_round(store)?,
            has_project: is_project_planned(store)?,
        };
        let plans = SavedPlans::load(store, now_ms)?;
        let history = StudyHistory::load(store, bank, &plans, settings.level, now_ms)?;
        let depth = depth::tasks_after_path(&settings, &history, Syllabus::for_bank(bank), offers);
        let sittings = ReservedSittings::new(&settings, &history, offers);
        let mut scheduler = Scheduler::new(&settings, &history, sittings, depth);

        let queue = scheduler.work_left();
        let today = scheduler.plan_day().into_iter();
        let today = Vec::from_iter(today.map(|task| history.check_off(task)));
        let queue = queue
            .into_iter()
            .filter(|task| today.iter().all(|it| it.id != task.id));
        let after_today = queue
            .map(|task| history.check_off(task))
            .find(Task::is_open);

        scheduler.remove_work_done_ahead(&history);
        let mut later_days = Vec::new();
        for day in 1..=DAYS_AHEAD_MAX {
            let is_wanted = day <= USUAL_DAYS || scheduler.needs_mock;
            if !settings.days.map_or(is_wanted, |days| day <= days) {
                break;
            }
            later_days.push(scheduler.plan_day());
        }
        // A look at the plan must not make a new visitor a learner.
        let has_begun = !history.is_empty() || store.plan()?.is_some();
        let dates = store.plans()?.into_iter().map(|it| it.interview_ms);
        let upcoming = dates.filter(|at_ms| is_upcoming(*at_ms, now_ms));
        let days_ever_planned = upcoming.map(|at_ms| days_between(now_ms, at_ms)).max();
        Ok(Self {
            days_ever_planned: days_ever_planned.unwrap_or(0).min(DAYS_AHEAD_MAX),
            settings,
            interview_ms,
            past_interview_ms,
            is_short_first: scheduler.is_short_first,
            is_mock_replaced: scheduler.is_mock_replaced,
            today,
            later_days,
            after_today: after_today.unwrap_or_else(Task::free_practice),
            offers_placement: history.answer_count() < ANSWERS_PLACED
                && history.units_done.len() < units().len(),
            units_done: history
                .units_done
                .iter()
                .map(|it| (it.0, it.1 == 0))
                .collect(),
            now_ms,
            is_time_zone_unsaved: has_begun && !plans.has_current(now_ms),
        })
    }

    /// Saves today's time zone, unless it already is, so that today's answers keep their date after a trip. Call this
    /// when the plan is shown.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the write fails.
    pub fn save_time_zone(&mut self, store: &dyn StudyStore) -> Result<(), RecordError> {
        match std::mem::take(&mut self.is_time_zone_unsaved) {
            true => save_time_zone(store, self.now_ms),
            false => Ok(()),
        }
    }

    /// Returns today's tasks, and then those of each later day.
    pub fn days(&self) -> impl Iterator<Item = &Vec<Task>> {
        std::iter::once(&self.today).chain(&self.later_days)
    }

    /// Returns the date and a summary of each later day.
    #[must_use]
    pub fn ahead(&self) -> Vec<DayAhead> {
        let days = (1..).zip(&self.later_days).map(|(day, tasks)| DayAhead {
            day: format_day_ahead(self.now_ms, day),
            work: short_names(tasks),
        });
        days.collect()
    }

    /// Returns the open sittings of the coding round, each with its number of days from today.
    pub fn sittings(&self) -> impl Iterator<Item = (i64, &Task)> {
        let days = (0..).zip(self.days());
        let tasks = days.flat_map(|(day, tasks)| tasks.iter().map(move |it| (day, it)));
        tasks.filter(|(_, task)| task.is_sitting() && task.is_open())
    }

    /// Returns the units that aren't done, and that no day through the interview finishes.
    #[must_use]
    pub fn units_left_out(&self) -> Vec<&'static Unit> {
        let whole = self.days().flatten().filter(|task| !task.is_split);
        let done = self.units_done.iter().map(|it| it.0);
        let kept = Vec::from_iter(whole.filter_map(Task::unit).chain(done).map(|it| it.number));
        let is_left_out =
            |unit: &&Unit| self.interview_ms.is_some() && !kept.contains(&unit.number);
        units().iter().filter(is_left_out).collect()
    }

    /// Returns the first unit of the plan that isn't done.
    #[must_use]
    pub fn next_unit(&self) -> Option<&'static Unit> {
        let planned = self.days().flatten().filter_map(Task::unit);
        let is_left = |unit: &&Unit| self.units_done.iter().all(|it| it.0.id != unit.id);
        planned.chain(units()).find(is_left)
    }

    /// Returns the time for the units that aren't done, in minutes. While a learner with only two hours is on the short
    /// path, this counts only its units and the run-through that ends it.
    #[must_use]
    pub fn minutes_left(&self) -> u32 {
        let left = units()
            .iter()
            .filter(|unit| self.units_done.iter().all(|it| it.0.id != unit.id));
        let is_last = |task: &&Task| task.id == task::RUN_THROUGH_ID && task.is_open();
        let has_short_units = self
            .today
            .iter()
            .filter_map(Task::unit)
            .any(|it| it.is_short);
        let mut today = self.today.iter();
        let ending = today.rfind(|it| !it.is_sitting()).filter(is_last);
        let ending = ending.filter(|_| self.settings.is_short && has_short_units);
        let is_short =
            ending.is_some() || self.settings.is_short && left.clone().any(|unit| unit.is_short);
        let counted = left.filter(|unit| unit.is_short || !is_short);
        counted.map(|unit| unit.minutes).sum::<u32>() + total_minutes(ending)
    }

    /// Returns whether none of today's tasks is open.
    #[must_use]
    pub fn is_day_done(&self) -> bool {
        !self.today.iter().any(Task::is_open)
    }

    /// Returns what Continue opens: today's first open task, and after today's work, the next unit.
    #[must_use]
    pub fn next_task(&self) -> NextTask {
        let planned = self.today.iter().find(|task| task.is_open());
        let task = planned.unwrap_or(&self.after_today);
        NextTask {
            kind: task.kind(),
            title: task.title(),
            minutes: task.unit().map_or(task.minutes, |unit| unit.minutes),
            command: task.command.clone(),
            is_today: planned.is_some(),
            task: task.clone(),
        }
    }

    /// Describes [`Self::next_task`] in a sentence.
    #[must_use]
    pub fn next_step(&self) -> NextStep {
        let NextTask { task, is_today, .. } = self.next_task();
        let what = task.instruction();
        let text = match is_today {
            true => format!("{what} ({} min).", task.minutes),
            false => format!("you're done for today. If you have more time, {what}."),
        };
        NextStep {
            text,
            command: task.command,
        }
    }
}

/// Returns what Continue opens.
///
/// # Errors
/// Returns [`QuizError::Record`] if the progress database can't be read.
pub fn next_task(
    store: &dyn StudyStore,
    bank: &Bank,
    now_ms: i64,
    offers: &[Offer],
) -> Result<NextTask, QuizError> {
    let mut plan = PathPlan::load(store, bank, now_ms, offers)?;
    // A store that can't be written to still has a plan, and the next answer reports the problem.
    drop(plan.save_time_zone(store));
    Ok(plan.next_task())
}

/// Records that the learner has left the task that Continue opened, as [`Task::leave`] does. A skipped question or
/// drawing saves nothing, so without this, Continue would open the same task again.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn leave_task(store: &dyn StudyStore, next: &NextTask, now_ms: i64) -> Result<(), RecordError> {
    next.task.leave(store, now_ms)
}

/// Makes Continue pass over the task with this id for the rest of the day.
///
/// # Errors
/// Returns [`RecordError`] if the mark can't be saved.
pub fn put_off_task(store: &dyn StudyStore, id: &str, now_ms: i64) -> Result<(), RecordError> {
    let entries = documents::split(PUT_OFF_ITEM, id, now_ms);
    entries
        .iter()
        .try_for_each(|entry| store.append(entry).map(drop))
}
