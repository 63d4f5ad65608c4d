//! Splits the learner's record at the start of today. The earlier days decide today's tasks, and today's work only checks
//! them off, so the tasks stay the same all day without being saved.

use std::collections::{BTreeMap, BTreeSet};

use super::held::find_sitting_times;
use super::task::{self, Activity, Task, TaskStatus};
use crate::bank::Bank;
use crate::cards::{Card, ends_run_through};
use crate::challenges::{open_assignments, states_in};
use crate::drills::is_drill;
use crate::learner::Learner;
use crate::learner::memory::is_in_future;
use crate::mock::{CompletedMock, completed_mocks};
use crate::path::{PathProgress, Unit, units};
use crate::plan::ShortReading;
use crate::plan::saved::SavedPlans;
use crate::plan_options::{PlanLevel, is_coding_round_choice};
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};
use crate::syllabus::{LessonPart, Syllabus, parts_read_in};
use crate::typed::local_day_number;

/// The item of the documents that put a task off until tomorrow. Each holds the task's id.
pub(super) const PUT_OFF_ITEM: &str = "plan/put-off";
const MINUTE_MS: u64 = 60_000;

/// What the learner has done, before today and today. Days are numbered from today, so earlier ones are negative.
pub(super) struct StudyHistory {
    earlier: Vec<Attempt>,
    today: Vec<Attempt>,
    /// The ids of the tasks that were done on an earlier day, and of those that were done today.
    finished_earlier: BTreeSet<String>,
    finished_today: BTreeSet<String>,
    /// The day and the time at which each finished unit was done.
    pub units_done: Vec<(&'static Unit, i64, i64)>,
    /// The time of the latest drawing from memory before today.
    pub last_drawing_ms: Option<i64>,
    /// The day and the time of each full mock interview.
    pub mocks: Vec<(i64, i64)>,
    /// The day on which each exercise was passed or had its sitting, by its task's id.
    sitting_days: BTreeMap<String, i64>,
    /// The day on which the learner last set the date, the daily time or the coding round.
    pub plan_start_day: i64,
    /// The days by which the plan's date is ahead of the calendar, after a trip west.
    pub days_ahead: i64,
    /// The number of questions that were due this morning.
    pub due: u32,
    /// The length of the review's queue now.
    due_now: u32,
    /// The number of review questions that were answered today, and whether any of this morning's are still due.
    reviewed: u32,
    has_reviews_left: bool,
    /// The number of cards that were due this morning, and how many of them are still due.
    pub due_cards: u32,
    cards_left: u32,
}

impl StudyHistory {
    pub(super) fn load(
        store: &dyn StudyStore,
        bank: &Bank,
        plans: &SavedPlans,
        level: PlanLevel,
        now_ms: i64,
    ) -> Result<Self, RecordError> {
        let date = plans.current_day(now_ms);
        // An answer that is dated in the future was given at some unknown time in the past.
        let day_of = |at_ms| match is_in_future(at_ms, now_ms) {
            true => -1,
            false => (plans.local_day(at_ms) - date).min(0),
        };
        let attempts = store.counted_attempts()?;
        let todays = attempts
            .iter()
            .map(|it| it.at_ms)
            .filter(|at_ms| day_of(*at_ms) == 0);
        // What becomes due after the first entry of today waits for tomorrow.
        let start_ms = todays.fold(now_ms, i64::min);
        let progress = PathProgress::from_attempts(&attempts, bank, start_ms);
        let current = PathProgress::from_attempts(&attempts, bank, now_ms);
        let learner = store.learner()?;
        let due_now = current.planned_questions(bank, &learner).into_iter();
        let due_now = due_now
            .filter(|it| level.includes_lesson(it.lesson))
            .count() as u32;
        let (drills, mocks): (Vec<CompletedMock>, _) = completed_mocks(&attempts)
            .into_iter()
            .partition(|mock| mock.is_drill);
        let choices = attempts.iter().filter(|it| is_coding_round_choice(it));
        let changes = choices.map(|it| it.at_ms);
        let changes = changes.chain(store.plan()?.map(|it| it.at_ms));
        let plan_start_day = changes.map(day_of).max().unwrap_or(0);
        let sittings = find_sitting_times(&attempts, now_ms).into_iter();
        let sitting_days = BTreeMap::from_iter(
            sittings.map(|(item, at_ms)| (task::exercise_id(item), day_of(at_ms))),
        );
        let (today, earlier): (Vec<Attempt>, _) = attempts
            .into_iter()
            .partition(|attempt| day_of(attempt.at_ms) == 0);
        let units_done = units().iter().filter_map(|unit| {
            let at_ms = progress.done_at_ms(unit)?;
            Some((unit, day_of(at_ms), at_ms.min(now_ms)))
        });
        let syllabus = Syllabus::for_bank(bank);
        let morning = PathProgress::from_attempts(&earlier, bank, start_ms);
        let due_cards = morning.due_cards();
        let is_left = |card: &&&Card| current.card_state(card).is_due;
        let drawings = earlier.iter().filter(|attempt| is_drill(attempt));
        let mut history = Self {
            finished_earlier: finished_tasks(&earlier, syllabus, now_ms),
            finished_today: finished_tasks(&today, syllabus, now_ms),
            units_done: units_done.collect(),
            last_drawing_ms: drawings.map(|it| it.at_ms).max(),
            due_cards: due_cards.len() as u32,
            cards_left: due_cards.iter().filter(is_left).count() as u32,
            mocks: mocks
                .iter()
                .map(|it| (day_of(it.at_ms), it.at_ms))
                .collect(),
            sitting_days,
            plan_start_day,
            days_ahead: date - local_day_number(now_ms),
            due: 0,
            due_now,
            reviewed: 0,
            has_reviews_left: false,
            earlier,
            today,
        };
        let mut drill_days = Vec::from_iter(drills.iter().map(|drill| day_of(drill.at_ms)));
        drill_days.sort_unstable();
        let drills = (0..).map(task::interview_drill_id).zip(drill_days);
        let units = history
            .units_done
            .iter()
            .map(|it| (task::unit_id(it.0), it.1));
        let mocks = history
            .mocks
            .iter()
            .map(|it| (task::MOCK_ID.to_owned(), it.0));
        for (id, day) in drills.chain(units).chain(mocks) {
            match day {
                0 => history.finished_today.insert(id),
                _ => history.finished_earlier.insert(id),
            };
        }
        // A challenge whose solution was shown is done for today, and returns on another day.
        let challenges = states_in(&history.today, now_ms).into_iter();
        let seen = challenges.filter(|(_, state)| state.is_seen);
        history
            .finished_today
            .extend(seen.map(|(id, _)| task::challenge_id(&id)));
        history.count_reviews(&morning, &progress, &learner, bank, level);
        Ok(history)
    }

    /// Counts this morning's reviews. Unlike `earlier`, `progress` and `learner` include today's answers.
    fn count_reviews(
        &mut self,
        earlier: &PathProgress,
        progress: &PathProgress,
        learner: &Learner,
        bank: &Bank,
        level: PlanLevel,
    ) {
        let due = |progress: &PathProgress, learner: &Learner| {
            let questions = progress.planned_questions(bank, learner).into_iter();
            let questions = questions.filter(|question| level.includes_lesson(question.lesson));
            Vec::from_iter(questions.map(|question| question.id.to_string()))
        };
        let mut morning = Learner::default();
        for answer in self
            .earlier
            .iter()
            .filter(|it| it.kind == AttemptKind::Quiz)
        {
            if let Some(question) = answer.item.parse().ok().and_then(|id| bank.question(id)) {
                morning.record_answer(question, answer.right, answer.hints, answer.at_ms);
            }
        }
        let due_this_morning = due(earlier, &morning);
        self.due = due_this_morning.len() as u32;

        // An answer doesn't record which round asked it, so any answer about earlier work counts as a review.
        let units = self.units_done.iter().filter(|(_, day, _)| *day < 0);
        let questions = Vec::from_iter(units.flat_map(|(unit, ..)| &unit.questions));
        let is_review = |item: &str| {
            morning.item(item).is_some()
                || due_this_morning.iter().any(|it| it == item)
                || questions.iter().any(|id| item.starts_with(*id))
        };
        let answers = self
            .today
            .iter()
            .filter(|it| it.kind == AttemptKind::Quiz && !it.exam);
        let answered = Vec::from_iter(answers.map(|answer| &answer.item));
        self.reviewed = answered.iter().filter(|item| is_review(item)).count() as u32;
        let left = due(progress, learner);
        self.has_reviews_left = left
            .iter()
            .any(|item| is_review(item) && !answered.contains(&item));
    }

    /// Returns the number of questions that the learner has answered, including repeats.
    pub(super) fn answer_count(&self) -> usize {
        let attempts = self.earlier.iter().chain(&self.today);
        attempts.filter(|it| it.kind == AttemptKind::Quiz).count()
    }

    /// Returns whether the record has no entries.
    pub(super) fn is_empty(&self) -> bool {
        self.earlier.is_empty() && self.today.is_empty()
    }

    pub(super) fn was_finished_earlier(&self, id: &str) -> bool {
        self.finished_earlier.contains(id)
    }

    pub(super) fn is_finished_today(&self, id: &str) -> bool {
        self.finished_today.contains(id)
    }

    /// Returns the day on which the round with this task id had its sitting, if that was before today.
    pub(super) fn earlier_sitting_day(&self, id: &str) -> Option<i64> {
        self.sitting_days.get(id).copied().filter(|day| *day < 0)
    }

    pub(super) fn had_sitting_today(&self, id: &str) -> bool {
        self.sitting_days.get(id) == Some(&0)
    }

    /// Returns how often a task was put off before today.
    pub(super) fn times_put_off(&self) -> BTreeMap<&str, usize> {
        let mut times = BTreeMap::new();
        for mark in self.earlier.iter().filter(|it| it.item == PUT_OFF_ITEM) {
            *times.entry(mark.answer.as_str()).or_default() += 1;
        }
        times
    }

    /// Returns the challenges that the latest interview report before today recommended.
    pub(super) fn assigned_challenges(&self) -> Vec<&str> {
        open_assignments(&self.earlier)
    }

    /// Returns the minutes spent on an exercise before today.
    pub(super) fn earlier_exercise_minutes(&self, item: &str) -> u32 {
        exercise_minutes(&self.earlier, &task::exercise_id(item))
    }

    /// Returns the exercises that were passed today for the first time, each with the minutes that it took today.
    pub(super) fn exercises_passed_today(&self) -> BTreeMap<&str, u32> {
        let checks = self
            .today
            .iter()
            .filter(|it| it.kind == AttemptKind::Exercise && it.right);
        let passes = checks.map(|check| (check.item.as_str(), task::exercise_id(&check.item)));
        let first = passes.filter(|(_, id)| !self.was_finished_earlier(id));
        first
            .map(|(item, id)| (item, exercise_minutes(&self.today, &id)))
            .collect()
    }

    /// Returns `task` with its status. A review that is under way keeps only the questions or cards that are left.
    pub(super) fn check_off(&self, mut task: Task) -> Task {
        let mut marks = self.today.iter();
        let is_put_off = marks.any(|mark| mark.item == PUT_OFF_ITEM && mark.answer == task.id);
        let is_done = match task.activity {
            Activity::Review => {
                let left = task.count.saturating_sub(self.reviewed).min(self.due_now);
                let is_done =
                    left == 0 || !self.has_reviews_left || is_put_off && self.reviewed > 0;
                if !is_done {
                    task = Task::review(left);
                }
                is_done
            }
            Activity::Cards => {
                let answered = self.due_cards - self.cards_left;
                let left = task.count.saturating_sub(answered);
                let is_done = left == 0 || is_put_off && answered > 0;
                if !is_done {
                    task = Task::cards(left);
                }
                is_done
            }
            Activity::Sitting => self.had_sitting_today(&task.id),
            Activity::Exercise if exercise_minutes(&self.today, &task.id) >= task.minutes => true,
            _ => self.is_finished_today(&task.id),
        };
        task.status = match is_done {
            true => TaskStatus::Done,
            false if is_put_off => TaskStatus::PutOff,
            false => TaskStatus::Open,
        };
        task
    }
}

fn exercise_minutes(attempts: &[Attempt], id: &str) -> u32 {
    let checks = attempts
        .iter()
        .filter(|it| it.kind == AttemptKind::Exercise);
    let checks = checks.filter(|check| task::exercise_id(&check.item) == id);
    let spent_ms = checks
        .map(|check| check.elapsed_ms)
        .fold(0, u64::saturating_add);
    u32::try_from(spent_ms / MINUTE_MS).unwrap_or(u32::MAX)
}

/// Returns the ids of the tasks that `attempts` finish, except for units and interviews.
fn finished_tasks(attempts: &[Attempt], syllabus: &Syllabus, now_ms: i64) -> BTreeSet<String> {
    let parts = parts_read_in(attempts, syllabus)
        .into_iter()
        .map(|part| match part {
            LessonPart::Essentials(lesson) => ShortReading::Essentials(lesson).item_id(),
            LessonPart::ModelAnswer(lesson) => ShortReading::ModelAnswer(lesson).item_id(),
            LessonPart::DeepDive(id) => task::deep_dive_id(&id),
        });
    let challenges = states_in(attempts, now_ms).into_iter();
    let passes = challenges.filter_map(|(id, it)| it.is_passed.then(|| task::challenge_id(&id)));
    let others = attempts.iter().filter_map(|attempt| match attempt.kind {
        AttemptKind::Quiz if attempt.exam => Some(task::EXAM_ID.to_owned()),
        AttemptKind::Quiz => Some(task::practice_id(attempt.lesson)),
        AttemptKind::Exercise => attempt.right.then(|| task::exercise_id(&attempt.item)),
        AttemptKind::Poll if ends_run_through(attempt) => Some(task::RUN_THROUGH_ID.to_owned()),
        AttemptKind::Poll => ShortReading::from_attempt(attempt).map(ShortReading::item_id),
        AttemptKind::Mock => is_drill(attempt).then(|| task::DRAWING_ID.to_owned()),
    });
    parts.chain(passes).chain(others).collect()
}
