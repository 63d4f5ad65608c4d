//! The learner's daily activity and study streak.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::challenges::{ASSIGNMENT_PREFIX, challenge_id, states_in};
use crate::drills::{is_drill, is_part_answer};
use crate::finished::marks_lesson_as_read;
use crate::interview::ITEMS as SCORE_ITEMS;
use crate::mock::{DRILL_ITEMS, INTERVIEW_ITEMS};
use crate::path::is_unit_mark;
use crate::path_plan::marked_round;
use crate::plan::ShortReading;
use crate::plan::saved::SavedPlans;
use crate::plan_options::is_plan_option;
use crate::store::documents::is_document;
use crate::store::{Attempt, AttemptKind, RecordError, StudyStore};
use crate::syllabus::marked_deep_dive;
use crate::typed::local_day_number;

/// The number of days in the history.
const DAYS_SHOWN: i64 = 28;

/// What the learner did on one day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct StudyDay {
    /// The learner's date, as the number of days since the Unix epoch.
    pub day: i64,
    /// The number of answers.
    pub answers: u32,
    /// The number of correct answers.
    pub right: u32,
    /// The number of challenges in which a design met the goals.
    pub challenges: u32,
    /// The number of stores drawn from memory.
    pub drawings: u32,
}

/// What the learner has done in all, besides answering questions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct StudyTotals {
    /// The number of different challenges passed.
    pub challenges: usize,
    /// The number of stores drawn from memory.
    pub drawings: usize,
    /// The number of mock interviews finished, including the short ones about one phase.
    pub interviews: usize,
}

/// The learner's study streak and recent activity.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StudyHistory {
    /// The number of consecutive days of study, ending today or yesterday.
    pub streak_days: u32,
    /// Each day of the last four weeks, oldest first.
    pub days: Vec<StudyDay>,
    /// The totals of all time.
    pub totals: StudyTotals,
}

fn is_study(attempt: &Attempt) -> bool {
    !(is_plan_option(attempt)
        || is_document(attempt)
        || is_part_answer(attempt)
        || is_unit_mark(attempt)
        || marked_round(attempt).is_some()
        || attempt.item.starts_with(ASSIGNMENT_PREFIX))
}

fn is_reading(attempt: &Attempt) -> bool {
    marks_lesson_as_read(attempt)
        || ShortReading::from_attempt(attempt).is_some()
        || marked_deep_dive(attempt).is_some()
}

fn ends_interview(attempt: &Attempt) -> bool {
    attempt.item.starts_with(INTERVIEW_ITEMS) || attempt.item.starts_with(DRILL_ITEMS)
}

/// Returns whether `attempt` answers a question, a poll, a puzzle or a card.
fn is_answer(attempt: &Attempt) -> bool {
    match attempt.kind {
        AttemptKind::Quiz => true,
        AttemptKind::Exercise => false,
        AttemptKind::Poll => !is_reading(attempt),
        AttemptKind::Mock => !ends_interview(attempt) && !attempt.item.starts_with(SCORE_ITEMS),
    }
}

impl StudyTotals {
    fn from_attempts(attempts: &[Attempt], now_ms: i64) -> Self {
        let states = states_in(attempts, now_ms);
        Self {
            challenges: states.values().filter(|it| it.is_passed).count(),
            drawings: attempts.iter().filter(|it| is_drill(it)).count(),
            interviews: attempts.iter().filter(|it| ends_interview(it)).count(),
        }
    }
}

impl StudyHistory {
    /// Counts the attempts by the date where the learner was at the time. Checking an exercise, failing a challenge,
    /// reading a text or doing a mock interview extends the streak, but adds to no count.
    pub(super) fn from_attempts(
        store: &dyn StudyStore,
        attempts: &[Attempt],
        now_ms: i64,
    ) -> Result<Self, RecordError> {
        let plans = SavedPlans::load(store, now_ms)?;
        let (mut days, mut passes) = (BTreeMap::new(), BTreeSet::new());
        for attempt in attempts.iter().filter(|it| is_study(it)) {
            let day = plans.local_day(attempt.at_ms);
            let count = days.entry(day).or_insert_with(|| empty_day(day));
            if let Some(id) = challenge_id(attempt) {
                count.challenges += u32::from(attempt.right && passes.insert((day, id)));
            } else if is_drill(attempt) {
                count.drawings += 1;
            } else if is_answer(attempt) {
                count.answers += 1;
                count.right += u32::from(attempt.right);
            }
        }
        let today = local_day_number(now_ms);
        let shown = today - DAYS_SHOWN + 1..=today;
        let shown = shown.map(|day| days.get(&day).copied().unwrap_or_else(|| empty_day(day)));
        Ok(Self {
            days: shown.collect(),
            streak_days: streak_days(
                &BTreeSet::from_iter(days.into_keys()),
                today,
                &plans.days_lost_to_date_line(now_ms),
            ),
            totals: StudyTotals::from_attempts(attempts, now_ms),
        })
    }
}

fn empty_day(day: i64) -> StudyDay {
    StudyDay {
        day,
        ..StudyDay::default()
    }
}

/// Returns the length of the streak. The `skipped` dates never occurred for the learner, so they don't break it.
fn streak_days(studied: &BTreeSet<i64>, today: i64, skipped: &[i64]) -> u32 {
    // Today can't break the streak, because it isn't over. After a trip west, the latest answers can be tomorrow's.
    let is_unbroken = |day: &i64| *day >= today || studied.contains(day) || skipped.contains(day);
    let unbroken = (0..).map(|back| today + 1 - back).take_while(is_unbroken);
    unbroken.map(|day| u32::from(studied.contains(&day))).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::MemoryStudyStore;
    use crate::learner::memory::DAY_MS;

    #[test]
    fn a_streak_breaks_only_after_a_full_day_without_answers() {
        let store = MemoryStudyStore::from_log("");
        let answer = |day: i64| Attempt::new(AttemptKind::Quiz, "question", 1, day * DAY_MS);
        let attempts = [100, 100, 102, 102, 103, 103].map(answer);
        let history = |attempts: &[Attempt], today: i64| {
            StudyHistory::from_attempts(&store, attempts, today * DAY_MS).unwrap()
        };
        let streak = |today| history(&attempts, today).streak_days;
        assert_eq!(streak(103), 2);
        assert_eq!(streak(104), 2, "today may still come");
        assert_eq!(streak(105), 0);
        let days = history(&attempts, 103).days;
        assert_eq!(days.len(), 28);
        let last: Vec<u32> = days[24..].iter().map(|day| day.answers).collect();
        assert_eq!(last, [2, 0, 2, 2]);
        assert_eq!(history(&[], 103).streak_days, 0);
    }

    #[test]
    fn an_interview_and_its_scores_extend_the_streak_but_are_not_answers() {
        let (store, now_ms) = (MemoryStudyStore::from_log(""), 100 * DAY_MS);
        let attempts = [
            crate::mock_completed("kv", false, now_ms, now_ms),
            Attempt::new(AttemptKind::Mock, "interview/kv/failures", 10, now_ms),
        ];
        let history = StudyHistory::from_attempts(&store, &attempts, now_ms).unwrap();
        assert!(history.days.iter().all(|day| day.answers == 0));
        assert_eq!((history.streak_days, history.totals.interviews), (1, 1));
    }
}
