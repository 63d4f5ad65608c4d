//! Spreads the path over the days. Each day is planned as if the earlier ones had gone as planned.
//!
//! A day has its review or a run-through, and then the next units. The eve of the interview is kept for a run-through
//! and a mock interview, so the reviews share only the time that the path leaves. If the path can't fit, the units that
//! matter most come first, and the mock interview gives way only to the short path. The sittings of a coding round
//! are reserved first, and the mock interview never shares their days.

use std::collections::{BTreeSet, VecDeque};
use std::sync::LazyLock;

use super::PlanSettings;
use super::history::StudyHistory;
use super::sittings::ReservedSittings;
use super::task::{
    self, Activity, MOCK_MINUTES, SITTING_MINUTES, Task, minutes_for_cards, minutes_for_questions,
    total_minutes,
};
use crate::cards::{Branch, RunThrough, core_cards};
use crate::drills::DRILL_MINUTES as DRAWING_MINUTES;
use crate::path::{Unit, units};

/// A day's review takes at most one in this many of its minutes.
const REVIEW_SHARE_DIVISOR: u32 = 5;
/// A review has at most this many questions, and twice as many on a day of [`LONG_DAY_MINUTES`].
const REVIEW_QUESTIONS_MAX: u32 = 2;
const LONG_DAY_MINUTES: u32 = 60;
/// The time for a day's review if the units need the rest, in minutes.
const TIGHT_REVIEW_MINUTES: i64 = 3;
/// A later day is assumed to have one due question and one due card for this many finished units.
const UNITS_PER_DUE_ITEM: u32 = 3;
/// The days from one run-through to the next. This many days before the interview, each day starts to have one.
const RUN_THROUGH_GAP_DAYS: i64 = 3;
/// The fewest days from one mock interview to the final one. With fewer days left, a plan that doesn't fit has no reviews.
const WEEK_DAYS: i64 = 7;
/// A plan of a week or more whose sittings leave fewer minutes than this for rehearsal gives up units instead.
const REHEARSAL_MINUTES_MIN: i64 = 60;
/// The time for other work on a short day that has a mock interview, and for the warm-up on the interview day, in minutes.
const LIGHT_DAY_MINUTES: u32 = 15;
/// The most minutes that a day leaves unused, if the plan can spare them, instead of barely starting a unit.
const IDLE_MINUTES_MAX: i64 = 2;
/// The part of a unit's time that one of its challenges takes, in minutes.
const UNIT_CHALLENGE_MINUTES: u32 = 3;
/// The shortest useful session on a long task after the path, in minutes.
pub(super) const SESSION_MINUTES_MIN: u32 = 10;
/// The drawing from memory follows this unit, which completes the Dynamo store.
const DRAWING_UNIT: &str = "anti-entropy";
/// The numbers of the units that follow the core cards' units if the path doesn't fit: Raft, compare-and-set, the Raft
/// answer and the changed questions.
const NEXT_UNITS: [u8; 4] = [9, 14, 29, 30];

/// How much a task of the path matters if the path doesn't fit, starting with the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Short,
    /// A unit outside the short path that has a core card.
    Core,
    Next,
    Rest,
}

fn priority(task: &Task) -> Priority {
    match task.unit() {
        Some(unit) if unit.is_short => Priority::Short,
        Some(unit) if has_core_card(unit) => Priority::Core,
        Some(unit) if !NEXT_UNITS.contains(&unit.number) => Priority::Rest,
        _ => Priority::Next,
    }
}

fn has_core_card(unit: &Unit) -> bool {
    static NUMBERS: LazyLock<Vec<u8>> = LazyLock::new(|| {
        Vec::from_iter(core_cards(Branch::Dynamo).iter().filter_map(|it| it.unit))
    });
    NUMBERS.contains(&unit.number)
}

/// The work that is left, and the day to plan next. Days are numbered from today.
pub(super) struct Scheduler<'s> {
    settings: &'s PlanSettings,
    day: i64,
    /// The unfinished units and the drawing, in the order of the plan.
    path: VecDeque<Task>,
    depth: Vec<Task>,
    sittings: ReservedSittings,
    /// Whether the sittings leave so little time that units give way, so that the run-throughs can stay.
    is_crowded: bool,
    /// Whether a sitting has the eve of the interview, which would otherwise have the mock interview.
    pub is_mock_replaced: bool,
    pub is_short_first: bool,
    /// Whether the learner has yet to do a mock interview after finishing the path.
    pub needs_mock: bool,
    last_mock_day: Option<i64>,
    /// The numbers of the finished units, and the days of the first and the latest one.
    done: BTreeSet<u8>,
    first_day: Option<i64>,
    last_unit_day: Option<i64>,
    has_rehearsed: bool,
    days_ahead: i64,
    /// The minutes that the learner may already have spent on the next unit, which the record doesn't show.
    unseen_minutes: u32,
    due_questions: u32,
    due_cards: u32,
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

/// Returns the units and the drawing that were left this morning, in the order of the path.
fn path_tasks(settings: &PlanSettings, history: &StudyHistory) -> VecDeque<Task> {
    let mut path = VecDeque::new();
    for unit in units() {
        let mut done = history.units_done.iter();
        let done_ms = done
            .find(|it| it.0.id == unit.id && it.1 < 0)
            .map(|it| it.2);
        if done_ms.is_none() {
            path.push_back(unit_task(unit, history));
        }
        let is_drawn = done_ms.is_some() && history.last_drawing_ms >= done_ms;
        if unit.id == DRAWING_UNIT && !is_drawn && settings.minutes >= DRAWING_MINUTES {
            path.push_back(Task::drawing());
        }
    }
    path
}

/// Takes the first `minutes` of a longer task, and leaves the rest in it.
fn split_off(task: &mut Task, minutes: u32) -> Task {
    let mut part = task.clone();
    (part.minutes, part.is_split) = (minutes, true);
    (task.minutes, task.is_resumed) = (task.minutes - minutes, true);
    part
}

/// Returns whether the whole path and the sittings left too little time for rehearsal when the plan was set.
fn is_crowded(settings: &PlanSettings, history: &StudyHistory, sittings: i64) -> bool {
    let (start, minutes) = (history.plan_start_day, settings.minutes);
    let was_done = |unit: &Unit| {
        let mut done = history.units_done.iter();
        done.any(|it| it.0.id == unit.id && it.1 < start)
    };
    let left = units().iter().filter(|unit| !was_done(unit));
    let needed = i64::from(left.map(|unit| unit.minutes).sum::<u32>() + DRAWING_MINUTES)
        + sittings * i64::from(minutes.min(SITTING_MINUTES));
    let days = settings.days.map_or(0, |days| days - start);
    sittings > 0
        && days >= WEEK_DAYS
        && (days - 1) * i64::from(minutes) - needed < REHEARSAL_MINUTES_MIN
}

fn is_review(task: &Task) -> bool {
    matches!(
        task.activity,
        Activity::Review | Activity::Cards | Activity::RunThrough
    )
}

impl<'s> Scheduler<'s> {
    /// Starts from this morning.
    pub(super) fn new(
        settings: &'s PlanSettings,
        history: &StudyHistory,
        sittings: ReservedSittings,
        depth: Vec<Task>,
    ) -> Self {
        let done = history.units_done.iter().filter(|(_, day, _)| *day < 0);
        let has_units = done.clone().count() < units().len();
        let mocks = history.mocks.iter().filter(|(day, _)| *day < 0);
        let mut scheduler = Self {
            settings,
            day: 0,
            needs_mock: has_units
                || mocks.clone().map(|it| it.1).max() < done.clone().map(|it| it.2).max(),
            path: path_tasks(settings, history),
            depth,
            is_crowded: is_crowded(settings, history, sittings.count),
            sittings,
            is_mock_replaced: false,
            is_short_first: false,
            last_mock_day: mocks.map(|it| it.0).max(),
            first_day: done.clone().map(|it| it.1).min(),
            last_unit_day: done.clone().map(|it| it.1).max(),
            done: done.map(|it| it.0.number).collect(),
            has_rehearsed: history.was_finished_earlier(task::RUN_THROUGH_ID),
            days_ahead: history.days_ahead,
            unseen_minutes: 0,
            due_questions: history.due,
            due_cards: history.due_cards,
        };
        scheduler.settle_sittings();
        let has_mock = scheduler.is_final_mock_wanted();
        let fits =
            |least| settings.days != Some(0) && scheduler.spare_minutes(least, has_mock) >= 0;
        if settings.is_short || has_units && (scheduler.is_crowded || !fits(Priority::Rest)) {
            // The units with the core cards keep the path's order if they all fit.
            let first = match !settings.is_short && fits(Priority::Core) {
                true => Priority::Core,
                false => Priority::Short,
            };
            let path = scheduler.path.make_contiguous();
            path.sort_by_key(|task| priority(task).max(first));
            scheduler.is_short_first = true;
            let next = scheduler
                .path
                .front()
                .filter(|_| !scheduler.done.is_empty());
            let next = next.filter(|it| priority(it) == Priority::Short);
            scheduler.unseen_minutes = next.map_or(0, |it| it.minutes - 1);
        }
        scheduler
    }

    /// Moves a sitting behind the two-hour path, or into the place of the mock interview if the short path needs the time.
    fn settle_sittings(&mut self) {
        let wants_mock = self.is_final_mock_wanted() || self.needs_mock && !self.has_units();
        let days_left = self.days_left();
        if self.settings.is_short && self.short_path_minutes() > 0 {
            if self.sittings.is_first {
                self.sittings.move_first_to_today();
            }
        } else if wants_mock && days_left > 0 {
            let short = self.tasks_up_to(Priority::Short);
            let next = short.first().filter(|_| !self.done.is_empty());
            let unseen = next.map_or(0, |it| it.minutes - 1);
            if self.spare_minutes(Priority::Short, true) + i64::from(unseen) < 0 {
                self.sittings.move_last_to(days_left - 1);
            } else if days_left == 1 && !self.sittings.is_first {
                self.sittings.remove(|_| true);
            }
            self.is_mock_replaced = self.sittings.minutes_on(days_left - 1) > 0;
        }
        let reserved = Vec::from_iter(self.sittings.tasks().map(|it| &it.id));
        self.depth.retain(|it| !reserved.contains(&&it.id));
    }

    /// Returns all the work that is left, in order, except for the reviews.
    pub(super) fn work_left(&self) -> Vec<Task> {
        let mock = self.needs_mock.then(|| {
            let minutes = self.run_minutes_after(&self.path);
            [Task::run_through(minutes), self.mock()]
        });
        let path = self.path.iter().cloned().chain(mock.into_iter().flatten());
        let later = self.sittings.tasks().chain(&self.depth);
        path.chain(later.cloned()).collect()
    }

    fn has_units(&self) -> bool {
        self.path.iter().any(|task| task.unit().is_some())
    }

    fn mock(&self) -> Task {
        Task::mock(self.settings.level, self.settings.branch)
    }

    /// Returns the number of days until the interview. Without a date, there is always time.
    fn days_left(&self) -> i64 {
        self.settings
            .days
            .map_or(i64::from(u16::MAX), |days| days - self.day)
    }

    /// Returns the path's tasks that matter at `least` this much.
    fn tasks_up_to(&self, least: Priority) -> Vec<&Task> {
        Vec::from_iter(
            self.path
                .iter()
                .filter(|it| least == Priority::Rest || priority(it) <= least),
        )
    }

    fn short_path_minutes(&self) -> u32 {
        total_minutes(
            self.path
                .iter()
                .filter(|it| it.unit().is_some_and(|unit| unit.is_short)),
        )
    }

    /// Returns the time that a run-through takes once `tasks` are done too, in minutes.
    fn run_minutes_after<'t>(&self, tasks: impl IntoIterator<Item = &'t Task>) -> u32 {
        let more = Vec::from_iter(tasks.into_iter().filter_map(|it| Some(it.unit()?.number)));
        let is_done = |number| self.done.contains(&number) || more.contains(&number);
        RunThrough::after(self.settings.branch, is_done).minutes
    }

    fn run_minutes(&self) -> u32 {
        self.run_minutes_after(None)
    }

    /// Returns the minutes that the sittings leave of `day`.
    fn free_minutes(&self, day: i64) -> u32 {
        let minutes = self.settings.minutes;
        minutes.saturating_sub(self.sittings.minutes_on(day))
    }

    /// Returns the time for other work on a day that ends with a mock interview, or with the sittings that replace it.
    fn minutes_beside_mock(&self, day: i64) -> u32 {
        let minutes = self.settings.minutes;
        minutes
            .saturating_sub(MOCK_MINUTES.max(self.sittings.minutes_on(day)))
            .max(minutes.min(LIGHT_DAY_MINUTES))
    }

    /// Returns the minutes that the sittings leave of the next `days` days, starting with the one to plan.
    fn free_minutes_within(&self, days: i64) -> i64 {
        let minutes = self.settings.minutes;
        days * i64::from(minutes) - self.sittings.minutes_lost_before(self.day + days, minutes)
    }

    /// Returns the minutes through the eve of the interview that are left after the tasks that matter at `least` this
    /// much, and the eve's run-through.
    fn spare_minutes(&self, least: Priority, has_mock: bool) -> i64 {
        let (days, tasks) = ((self.days_left() - 1).max(0), self.tasks_up_to(least));
        let eve = match has_mock || self.sittings.minutes_on(self.day + days) > 0 {
            true => self.minutes_beside_mock(self.day + days),
            false => self.settings.minutes,
        };
        let eve = eve.saturating_sub(self.run_minutes_after(tasks.iter().copied()));
        self.free_minutes_within(days) + i64::from(eve) - i64::from(total_minutes(tasks))
    }

    fn is_final_mock_wanted(&self) -> bool {
        let eve = self.day + self.days_left() - 1;
        self.days_left() > 0
            && self
                .last_mock_day
                .is_none_or(|last| eve - last >= WEEK_DAYS)
    }

    /// Returns whether a run-through replaces this day's review. The days count back from the interview, or without a
    /// date, from the first unit. If a sitting leaves no room for one, it comes on the day before.
    fn is_run_through_day(&self) -> bool {
        let count = match self.settings.days {
            Some(_) => self.days_left() - self.days_ahead,
            None => self.day - self.first_day.unwrap_or(self.day) + 1,
        };
        let tomorrow = count + self.settings.days.map_or(1, |_| -1);
        let is_displaced = tomorrow % RUN_THROUGH_GAP_DAYS == 0
            && self.sittings.minutes_on(self.day + 1) > 0
            && self.free_minutes(self.day + 1) < self.run_minutes_after(&self.path);
        count % RUN_THROUGH_GAP_DAYS == 0 || self.days_left() < RUN_THROUGH_GAP_DAYS || is_displaced
    }

    /// Returns the tasks of the next day, and assumes that they get done.
    pub(super) fn plan_day(&mut self) -> Vec<Task> {
        let mut tasks = Vec::new();
        let short_minutes = self.short_path_minutes();
        if self.settings.is_short && short_minutes > 0 {
            self.add_units(&mut tasks, short_minutes, 0);
            self.add_run_through(&mut tasks);
        } else if self.days_left() == 0 {
            self.plan_interview_day(&mut tasks);
        } else {
            self.plan_study_day(&mut tasks);
        }
        tasks.extend(self.sittings.take_day(self.day));
        self.day += 1;
        self.estimate_due();
        tasks
    }

    fn estimate_due(&mut self) {
        let due = (self.done.len() as u32).div_ceil(UNITS_PER_DUE_ITEM);
        (self.due_questions, self.due_cards) = (due, due);
    }

    fn plan_study_day(&mut self, tasks: &mut Vec<Task>) {
        let (minutes, days_left) = (self.free_minutes(self.day), self.days_left());
        let has_sitting = self.sittings.minutes_on(self.day) > 0;
        let short_fits =
            self.spare_minutes(Priority::Short, true) + i64::from(self.unseen_minutes) >= 0;
        let has_final_mock = self.is_final_mock_wanted() && short_fits;
        // On short days, a path that has only just ended gets one more run-through before the mock interview.
        let waits_for_eve = has_final_mock
            && days_left == 2
            && minutes < MOCK_MINUTES
            && self.last_unit_day == Some(self.day - 1);
        let mut has_mock = match self.has_units() {
            _ if has_sitting || waits_for_eve => false,
            true => has_final_mock && days_left == 1,
            // Two days before the interview, a mock leaves a day to act on its report.
            false => self.needs_mock || has_final_mock && days_left <= 2,
        };
        if has_mock || has_sitting && days_left == 1 && short_fits {
            // A unit isn't started just before a mock interview, but the day grows to finish the short path.
            let mut budget = self.minutes_beside_mock(self.day);
            if self.unseen_minutes > 0 && self.has_units() {
                let short = self.tasks_up_to(Priority::Short);
                budget = budget.max(self.short_path_minutes() + self.run_minutes_after(short));
            }
            // A learner who keeps putting off the mock interview still gets reviews, if the day has room.
            if !self.has_units() && !self.is_run_through_day() {
                let room = minutes.saturating_sub(MOCK_MINUTES + self.run_minutes());
                self.add_review(tasks, room);
                budget -= total_minutes(&*tasks);
            }
            self.add_last_units(tasks, budget, u32::MAX);
        } else if days_left == 1 && self.spare_minutes(Priority::Short, false) < 0 {
            self.add_units(tasks, minutes, 0);
        } else if days_left == 1 && self.has_units() {
            self.add_last_units(tasks, minutes, u32::MAX);
        } else {
            let spare = self.add_review_or_run_through(tasks, has_final_mock);
            let idle = spare
                .min(IDLE_MINUTES_MAX)
                .min(i64::from(minutes) / 2)
                .max(0);
            self.add_units(tasks, minutes - total_minutes(&*tasks), idle as u32);
            let units = total_minutes(tasks.iter().filter(|it| !is_review(it)));
            has_mock = !self.has_units()
                && self.needs_mock
                && !has_sitting
                && units + self.run_minutes() + MOCK_MINUTES <= minutes;
            if has_mock {
                tasks.retain(|it| !is_review(it));
                self.add_run_through(tasks);
            }
        }
        if has_mock {
            tasks.push(self.mock());
            self.record_mock(self.day);
        }
        let left = minutes.saturating_sub(total_minutes(&*tasks));
        // A sitting comes before the units, because a learner tends to finish one that the day only starts.
        let at = match days_left {
            1 => tasks.len(),
            _ => tasks.iter().take_while(|it| is_review(it)).count(),
        };
        tasks.splice(at..at, self.sittings.take_day(self.day));
        if !self.has_units() && !self.needs_mock {
            let takes_round = !has_mock && !has_sitting && self.sittings.is_empty();
            self.add_depth(tasks, left, takes_round);
        }
    }

    /// Starts the day with as much review as the path can spare. Returns the minutes that the day may still waste.
    fn add_review_or_run_through(&mut self, tasks: &mut Vec<Task>, has_final_mock: bool) -> i64 {
        let (minutes, days_left) = (self.free_minutes(self.day), self.days_left());
        let fits = !self.is_crowded && self.spare_minutes(Priority::Rest, has_final_mock) >= 0;
        if !fits && !self.is_crowded && self.has_units() && days_left < WEEK_DAYS {
            return 0;
        }
        let least = if fits { Priority::Rest } else { Priority::Core };
        let (run_now, run_last) = (self.run_minutes(), self.run_minutes_after(&self.path));
        // The run-through two days before the interview comes before all other reviews.
        let mut spare = self.spare_minutes(least, has_final_mock)
            - i64::from(run_last) * i64::from(days_left >= RUN_THROUGH_GAP_DAYS);
        let is_free = !self.has_units();
        let has_run = self.is_run_through_day()
            && (1..=minutes).contains(&run_now)
            && (is_free || spare >= run_now.into());

        // Each third day through the one with `last` days left needs a run-through, which grows with the path.
        let share_until = |last: i64, spare: i64, least_minutes: i64| {
            let runs = days_left / RUN_THROUGH_GAP_DAYS - (last - 1) / RUN_THROUGH_GAP_DAYS;
            let reviews = (days_left - last + 1 - runs).max(1);
            let share = (spare - runs * i64::from(run_now + run_last) / 2) / reviews;
            (share >= least_minutes).then_some(share)
        };
        let mut share = match is_free {
            true => minutes.into(),
            false => share_until(RUN_THROUGH_GAP_DAYS, spare, 0).unwrap_or(0),
        };
        if !fits && !is_free {
            share = share.min(TIGHT_REVIEW_MINUTES);
        }
        // The whole answer should be ready for the last three run-throughs, or else for two, if that leaves any review.
        let last_core = self
            .path
            .iter()
            .rposition(|it| it.unit().is_some_and(has_core_card));
        if let Some(at) = last_core {
            let needed = i64::from(total_minutes(self.path.range(..=at)));
            let mut deadlines = [RUN_THROUGH_GAP_DAYS + 1, RUN_THROUGH_GAP_DAYS].into_iter();
            let limits = deadlines.find_map(|last| {
                let spare = self.free_minutes_within(days_left - last + 1) - needed;
                Some((share_until(last, spare, TIGHT_REVIEW_MINUTES)?, spare))
            });
            if let Some((most, core_spare)) = limits {
                (share, spare) = (share.min(most), spare.min(core_spare));
            }
        }
        match has_run {
            true => self.add_run_through(tasks),
            false => self.add_review(tasks, share.min(minutes.into()) as u32),
        }
        spare - i64::from(total_minutes(&*tasks))
    }

    /// Plans what is left of the short path, or else a warm-up.
    fn plan_interview_day(&mut self, tasks: &mut Vec<Task>) {
        let minutes = self.free_minutes(self.day);
        if self.is_short_first && self.short_path_minutes() > 0 {
            let short = self.tasks_up_to(Priority::Short);
            let wanted = self.short_path_minutes() + self.run_minutes_after(short);
            return self.add_last_units(tasks, minutes.min(wanted), 0);
        }
        let budget = minutes.min(LIGHT_DAY_MINUTES);
        match self.has_rehearsed || self.run_minutes() > budget {
            true => self.add_review(tasks, budget / 3),
            false => self.add_run_through(tasks),
        }
        let sheet = Task::cheat_sheet();
        if total_minutes(&*tasks) + sheet.minutes <= minutes {
            tasks.push(sheet);
        }
    }

    /// Adds the due questions and cards that fit in `minutes`. If both are due, the cards get at least half.
    fn add_review(&self, tasks: &mut Vec<Task>, minutes: u32) {
        let daily = self.settings.minutes;
        let minutes = minutes.min(daily / REVIEW_SHARE_DIVISOR);
        let most = REVIEW_QUESTIONS_MAX * (1 + u32::from(daily >= LONG_DAY_MINUTES));
        let for_questions = minutes - minutes_for_cards(self.due_cards).min(minutes.div_ceil(2));
        let mut counts = 1..=self.due_questions.min(most);
        let questions = counts.rfind(|it| minutes_for_questions(*it) <= for_questions);
        let left = minutes - questions.map_or(0, minutes_for_questions);
        let cards = (1..=self.due_cards).rfind(|it| minutes_for_cards(*it) <= left);
        tasks.extend(questions.map(Task::review));
        tasks.extend(cards.map(Task::cards));
    }

    fn add_run_through(&mut self, tasks: &mut Vec<Task>) {
        let minutes = self.run_minutes();
        self.has_rehearsed |= minutes > 0;
        tasks.extend((minutes > 0).then(|| Task::run_through(minutes)));
    }

    /// Fills `minutes` with the next units, and then the run-through that they lead to.
    fn add_last_units(&mut self, tasks: &mut Vec<Task>, minutes: u32, idle: u32) {
        let run_after = |count: usize| self.run_minutes_after(self.path.range(..count));
        let fits =
            |count: &usize| total_minutes(self.path.range(..*count)) + run_after(*count) <= minutes;
        let count = (1..=self.path.len()).take_while(fits).count();
        let left = minutes.saturating_sub(run_after(count));
        // The time that is left over must not finish a unit whose card would make the run-through longer.
        match total_minutes(self.path.range(..count)) {
            0 if idle == 0 => {
                let next = self.path.front().map_or(0, |it| it.minutes - 1);
                self.add_units(tasks, left.min(next), 0);
            }
            whole => self.add_units(tasks, whole, idle),
        }
        if self.run_minutes() <= minutes || idle > 0 {
            self.add_run_through(tasks);
        }
    }

    /// Fills `minutes` with the next units. A unit isn't split to fill the last `idle` minutes, and the drawing never is.
    fn add_units(&mut self, tasks: &mut Vec<Task>, mut minutes: u32, idle: u32) {
        let mut at = 0;
        while let Some(task) = self.path.get_mut(at) {
            if task.minutes <= minutes {
                minutes -= task.minutes;
                let task = self.path.remove(at);
                task.iter().for_each(|it| self.record_unit(it, self.day));
                tasks.extend(task);
            } else if task.unit().is_none() {
                at += 1;
            } else {
                return tasks.extend((minutes > idle).then(|| split_off(task, minutes)));
            }
        }
    }

    /// Fills `minutes` with the first tasks after the path that fit. Most long ones can take several sessions. With
    /// `takes_round`, one of them may be a round that has no reserved sitting.
    fn add_depth(&mut self, tasks: &mut Vec<Task>, mut minutes: u32, mut takes_round: bool) {
        self.depth.retain_mut(|task| {
            if task.minutes <= minutes && (takes_round || !task.is_sitting()) {
                takes_round &= !task.is_sitting();
                minutes -= task.minutes;
                tasks.push(task.clone());
                return false;
            }
            if minutes >= SESSION_MINUTES_MIN && !task.is_one_piece {
                tasks.push(split_off(task, std::mem::take(&mut minutes)));
            }
            true
        });
    }

    /// Notes that a task which has left the path was finished on `day`.
    fn record_unit(&mut self, task: &Task, day: i64) {
        if let Some(unit) = task.unit() {
            self.done.insert(unit.number);
            self.first_day.get_or_insert(day);
            self.last_unit_day = Some(day);
        }
    }

    fn record_mock(&mut self, day: i64) {
        self.last_mock_day = Some(day);
        self.needs_mock &= self.has_units();
    }

    /// Removes from the later days what the learner has done today beyond today's tasks.
    pub(super) fn remove_work_done_ahead(&mut self, history: &StudyHistory) {
        let is_done = |task: &Task| {
            history.is_finished_today(&task.id)
                || task.is_sitting() && history.had_sitting_today(&task.id)
        };
        self.sittings.remove(is_done);
        let (done, path): (VecDeque<_>, _) = self.path.drain(..).partition(is_done);
        self.path = path;
        done.iter().for_each(|task| self.record_unit(task, 0));
        self.depth.retain(|task| !is_done(task));
        self.estimate_due();
        if history.is_finished_today(task::MOCK_ID) {
            self.record_mock(0);
        }
    }
}
