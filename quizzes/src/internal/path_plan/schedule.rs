//! Spreads the path over the days. Each day is planned as if the earlier ones had gone as planned.
//!
//! A day has its review, sometimes a drawing from memory, and then the next units. The path should end before the eve
//! of the interview, which is kept for a mock interview, so the reviews share only the time that the path leaves. If
//! the path can't fit, the short path comes first, and the drawings and the mock interview give way only to that.

use std::collections::VecDeque;

use super::PlanSettings;
use super::history::StudyHistory;
use super::task::{
    self, MOCK_MINUTES, SPEAKING_MINUTES, Task, minutes_for_questions, total_minutes,
};
use crate::internal::drills::DRILL_MINUTES as DRAWING_MINUTES;
use crate::internal::path::{Unit, units};

/// A day's review takes at most one in this many of its minutes.
const REVIEW_SHARE_DIVISOR: u32 = 3;
/// The time for a day's review if the whole path can't fit even without reviews, in minutes.
const TIGHT_REVIEW_MINUTES: i64 = 3;
/// A later day is assumed to have one due question for this many finished units.
const UNITS_PER_DUE_QUESTION: u32 = 3;
/// Every plan has this many drawings from memory, if it has the days for them.
const DRAWINGS_MIN: u32 = 3;
/// The most days between those drawings.
const DRAWING_GAP_DAYS: i64 = 4;
/// The days between further drawings, and the fewest days from one mock interview to the final one.
const WEEK_DAYS: i64 = 7;
/// The time for other work on a short day that has a mock interview, and for the warm-up on the interview day, in minutes.
const LIGHT_DAY_MINUTES: u32 = 15;
/// The most minutes that a day leaves unused, if the plan can spare them, instead of barely starting a unit.
const IDLE_MINUTES_MAX: i64 = 2;
/// The part of a unit's time that one of its challenges takes, in minutes.
const UNIT_CHALLENGE_MINUTES: u32 = 3;
/// The shortest useful session on a long task after the path, in minutes.
pub(super) const SESSION_MINUTES_MIN: u32 = 10;

/// The work that is left, and the day to plan next. Days are numbered from today.
pub(super) struct Scheduler<'s> {
    settings: &'s PlanSettings,
    day: i64,
    /// The unfinished units in the order of the plan, with the overview if the short path comes first.
    pub path: VecDeque<Task>,
    pub depth: Vec<Task>,
    pub is_short_first: bool,
    /// Whether the learner has yet to do a mock interview after finishing the path.
    pub needs_mock: bool,
    last_mock_day: Option<i64>,
    units_done: u32,
    due: u32,
    /// The lessons whose spoken answer is due.
    spoken: VecDeque<u8>,
    drawings: u32,
    /// The day of the last drawing, or else of the first unit that built a store to draw.
    last_drawing_day: Option<i64>,
}

/// Returns whether a task of the path belongs to the short path, which ends with the overview.
fn is_on_short_path(task: &Task) -> bool {
    task.unit().is_none_or(|unit| unit.is_short)
}

fn builds_store(unit: &Unit) -> bool {
    unit.challenges().next().is_some()
}

/// Returns what was left of a unit this morning. Only its passed challenges show how far the learner got.
fn unit_task(unit: &'static Unit, history: &StudyHistory) -> Task {
    let is_passed = |id: &&str| history.was_finished_earlier(&task::challenge_id(id));
    let passed = unit.challenges().filter(is_passed).count() as u32;
    let mut task = Task::for_unit(unit);
    task.minutes = task
        .minutes
        .saturating_sub(passed * UNIT_CHALLENGE_MINUTES)
        .max(1);
    task.is_resumed = passed > 0;
    task
}

/// Takes the first `minutes` of a longer task, and leaves the rest in it.
fn split_off(task: &mut Task, minutes: u32) -> Task {
    let mut part = task.clone();
    (part.minutes, part.is_split) = (minutes, true);
    (task.minutes, task.is_resumed) = (task.minutes - minutes, true);
    part
}

impl<'s> Scheduler<'s> {
    /// Starts from this morning.
    pub(super) fn new(
        settings: &'s PlanSettings,
        history: &StudyHistory,
        depth: Vec<Task>,
    ) -> Self {
        let path = units()
            .iter()
            .filter(|it| !history.was_finished_earlier(&task::unit_id(it)));
        let path = VecDeque::from_iter(path.map(|unit| unit_task(unit, history)));
        let done = history.units_done.iter().filter(|(_, day, _)| *day < 0);
        let built_day = done
            .clone()
            .filter(|it| builds_store(it.0))
            .map(|it| it.1)
            .min();
        let mocks = history.mocks.iter().filter(|(day, _)| *day < 0);
        let drawing_days = history.drawing_days.range(..0);
        let mut scheduler = Self {
            settings,
            day: 0,
            needs_mock: !path.is_empty()
                || mocks.clone().map(|it| it.1).max() < done.clone().map(|it| it.2).max(),
            path,
            depth,
            is_short_first: false,
            last_mock_day: mocks.map(|it| it.0).max(),
            units_done: done.count() as u32,
            due: history.due,
            spoken: history.spoken_answers_due().into(),
            drawings: drawing_days.clone().count() as u32,
            last_drawing_day: drawing_days.max().copied().or(built_day),
        };
        let fits = scheduler.path_minutes() + scheduler.drawing_minutes()
            <= scheduler.minutes_before_interview(scheduler.is_final_mock_wanted());
        let is_late = !scheduler.path.is_empty() && (!fits || settings.days == Some(0));
        if settings.is_short || is_late {
            let overview =
                Some(Task::overview()).filter(|it| !history.was_finished_earlier(&it.id));
            scheduler.path.extend(overview);
            scheduler
                .path
                .make_contiguous()
                .sort_by_key(|task| !is_on_short_path(task));
            scheduler.is_short_first = true;
        }
        scheduler
    }

    /// Returns the number of days until the interview. Without a date, there is always time.
    fn days_left(&self) -> i64 {
        self.settings
            .days
            .map_or(i64::from(u16::MAX), |days| days - self.day)
    }

    fn path_minutes(&self) -> i64 {
        total_minutes(&self.path).into()
    }

    fn short_path_minutes(&self) -> i64 {
        total_minutes(self.path.iter().filter(|task| is_on_short_path(task))).into()
    }

    /// Returns the time to keep for the drawings that every plan has.
    fn drawing_minutes(&self) -> i64 {
        let wanted = i64::from(DRAWINGS_MIN.saturating_sub(self.drawings));
        wanted.min(self.days_left()) * i64::from(DRAWING_MINUTES)
    }

    fn minutes_beside_mock(&self) -> u32 {
        let minutes = self.settings.minutes;
        minutes
            .saturating_sub(MOCK_MINUTES)
            .max(minutes.min(LIGHT_DAY_MINUTES))
    }

    /// Returns the study time from this day through the eve of the interview, not counting a mock interview on the eve.
    fn minutes_before_interview(&self, has_mock: bool) -> i64 {
        let minutes = self.settings.minutes;
        let eve = if has_mock {
            self.minutes_beside_mock()
        } else {
            minutes
        };
        (self.days_left() - 1).max(0) * i64::from(minutes) + i64::from(eve)
    }

    fn is_final_mock_wanted(&self) -> bool {
        let eve = self.day + self.days_left() - 1;
        self.days_left() > 0
            && self
                .last_mock_day
                .is_none_or(|last| eve - last >= WEEK_DAYS)
    }

    /// Returns the tasks of the next day, and assumes that they get done.
    pub(super) fn plan_day(&mut self) -> Vec<Task> {
        let mut tasks = Vec::new();
        let short_minutes = self.short_path_minutes();
        if self.settings.is_short && short_minutes > 0 {
            self.add_units(&mut tasks, short_minutes as u32, 0);
        } else if self.days_left() == 0 {
            self.plan_interview_day(&mut tasks);
        } else {
            self.plan_study_day(&mut tasks);
        }
        self.day += 1;
        self.due = self.units_done.div_ceil(UNITS_PER_DUE_QUESTION);
        tasks
    }

    fn plan_study_day(&mut self, tasks: &mut Vec<Task>) {
        let (minutes, days_left) = (self.settings.minutes, self.days_left());
        let has_final_mock = self.is_final_mock_wanted()
            && self.short_path_minutes() <= self.minutes_before_interview(true);
        let mut has_mock = match self.path.is_empty() {
            // Two days before the interview, a mock leaves a day to act on its report.
            true => self.needs_mock || has_final_mock && days_left <= 2,
            false => has_final_mock && days_left == 1,
        };
        let budget = if has_mock {
            self.minutes_beside_mock()
        } else {
            minutes
        };
        let path_days = days_left - i64::from(has_final_mock);
        let mut spare =
            path_days * i64::from(minutes) - self.path_minutes() - self.drawing_minutes();

        let drawing_fits = self.short_path_minutes() + i64::from(DRAWING_MINUTES)
            <= self.minutes_before_interview(has_final_mock);
        let is_extra = self.drawings >= DRAWINGS_MIN;
        let has_drawing = self.is_drawing_due()
            && budget >= DRAWING_MINUTES
            && drawing_fits
            && (!is_extra || self.path.is_empty() || spare >= DRAWING_MINUTES.into());
        let drawing_minutes = DRAWING_MINUTES * u32::from(has_drawing);
        spare -= i64::from(drawing_minutes * u32::from(is_extra));

        let room = self.minutes_before_interview(has_final_mock) - self.drawing_minutes();
        let share = match self.path_minutes() {
            0 => minutes.into(),
            needed if needed <= room => spare / path_days.max(1),
            _ => TIGHT_REVIEW_MINUTES.min((room - self.short_path_minutes()) / days_left),
        };
        self.add_review(
            tasks,
            share.clamp(0, (budget - drawing_minutes).into()) as u32,
        );
        spare -= i64::from(total_minutes(&*tasks));
        if has_drawing {
            self.add_drawing(tasks);
        }
        // A unit isn't started just before a mock interview.
        let idle = if has_mock {
            budget
        } else {
            spare
                .min(IDLE_MINUTES_MAX)
                .min(i64::from(budget) / 2)
                .max(0) as u32
        };
        self.add_units(tasks, budget - total_minutes(&*tasks), idle);
        // The first drawing usually waits a day, but a two-day plan would then have too few days for the others.
        let is_last_chance = self.drawings == 0 && days_left + 1 == i64::from(DRAWINGS_MIN);
        let has_room = total_minutes(&*tasks) + DRAWING_MINUTES <= budget;
        if is_last_chance && has_room && self.last_drawing_day == Some(self.day) {
            self.add_drawing(tasks);
        }

        let left = minutes - total_minutes(&*tasks);
        has_mock |= self.path.is_empty() && self.needs_mock && left >= MOCK_MINUTES;
        if has_mock {
            tasks.push(Task::mock(self.settings.level));
            self.record_mock(self.day);
        }
        if self.path.is_empty() && !self.needs_mock {
            self.add_depth(tasks, minutes.saturating_sub(total_minutes(&*tasks)));
        }
    }

    /// Plans what is left of the short path, or else a warm-up.
    fn plan_interview_day(&mut self, tasks: &mut Vec<Task>) {
        let minutes = self.settings.minutes;
        if self.is_short_first && self.short_path_minutes() > 0 {
            return self.add_units(tasks, minutes.min(self.short_path_minutes() as u32), 0);
        }
        let budget = minutes.min(LIGHT_DAY_MINUTES);
        self.add_review(tasks, budget / REVIEW_SHARE_DIVISOR);
        let fits = |tasks: &[Task], more: u32| total_minutes(tasks) + more <= budget;
        if self.is_drawing_due() && fits(tasks, DRAWING_MINUTES) {
            self.add_drawing(tasks);
        }
        let sheet = Task::cheat_sheet();
        if fits(tasks, sheet.minutes) {
            tasks.push(sheet);
        }
    }

    /// Returns whether it is time for a drawing. A short plan has them closer together.
    fn is_drawing_due(&self) -> bool {
        let gap = match DRAWINGS_MIN.saturating_sub(self.drawings) {
            0 => WEEK_DAYS,
            wanted => (self.days_left() / i64::from(wanted)).clamp(1, DRAWING_GAP_DAYS),
        };
        self.last_drawing_day
            .is_some_and(|last| self.day - last >= gap)
    }

    fn add_drawing(&mut self, tasks: &mut Vec<Task>) {
        tasks.push(Task::drawing());
        (self.drawings, self.last_drawing_day) = (self.drawings + 1, Some(self.day));
    }

    /// Adds the due questions and spoken answers that fit in `minutes`. If both are due, the questions get at least half.
    fn add_review(&mut self, tasks: &mut Vec<Task>, minutes: u32) {
        let minutes = minutes.min(self.settings.minutes / REVIEW_SHARE_DIVISOR);
        let for_speaking = minutes - minutes_for_questions(self.due).min(minutes.div_ceil(2));
        let answers = (for_speaking / SPEAKING_MINUTES).min(self.spoken.len() as u32);
        let left = minutes - answers * SPEAKING_MINUTES;
        let count = (1..=self.due).rfind(|count| minutes_for_questions(*count) <= left);
        tasks.extend(count.map(|count| Task::review(count, count)));
        tasks.extend(self.spoken.drain(..answers as usize).map(Task::speaking));
    }

    /// Fills `minutes` with the next units. A unit isn't split to fill the last `idle` minutes.
    fn add_units(&mut self, tasks: &mut Vec<Task>, mut minutes: u32, idle: u32) {
        while let Some(mut task) = self.path.pop_front() {
            if task.minutes > minutes {
                if minutes > idle {
                    tasks.push(split_off(&mut task, minutes));
                }
                return self.path.push_front(task);
            }
            minutes -= task.minutes;
            self.record_unit(&task, self.day);
            tasks.push(task);
        }
    }

    /// Fills `minutes` with the first tasks after the path that fit. A long one can take several sessions.
    fn add_depth(&mut self, tasks: &mut Vec<Task>, mut minutes: u32) {
        self.depth.retain_mut(|task| {
            if task.minutes <= minutes {
                minutes -= task.minutes;
                tasks.push(task.clone());
                return false;
            }
            if minutes >= SESSION_MINUTES_MIN {
                tasks.push(split_off(task, std::mem::take(&mut minutes)));
            }
            true
        });
    }

    /// Notes that a task which has left the path was finished on `day`.
    fn record_unit(&mut self, task: &Task, day: i64) {
        let Some(unit) = task.unit() else { return };
        self.units_done += 1;
        if builds_store(unit) {
            self.last_drawing_day.get_or_insert(day);
        }
        if self.path.iter().all(|other| other.lesson != task.lesson) {
            self.spoken.push_back(unit.lesson);
        }
    }

    fn record_mock(&mut self, day: i64) {
        self.last_mock_day = Some(day);
        self.needs_mock &= self.path.iter().any(|task| task.unit().is_some());
    }

    /// Removes from the later days what the learner has done today beyond today's tasks.
    pub(super) fn remove_work_done_ahead(&mut self, history: &StudyHistory) {
        let is_done = |task: &Task| history.is_finished_today(&task.id);
        while let Some(task) = self
            .path
            .iter()
            .position(is_done)
            .and_then(|at| self.path.remove(at))
        {
            self.record_unit(&task, 0);
        }
        self.depth.retain(|task| !is_done(task));
        self.spoken
            .retain(|lesson| !history.is_finished_today(&task::speaking_id(*lesson)));
        self.due = self.units_done.div_ceil(UNITS_PER_DUE_QUESTION);
        if history.is_finished_today(task::MOCK_ID) {
            self.record_mock(0);
        }
    }
}
