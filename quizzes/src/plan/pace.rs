//! Works out, each morning, how much of each kind of work the day needs for the whole plan to come out balanced.

use super::balance::{
    CODE_SHARE, CODE_SHARE_WANTED, DESIGN_SHARE, DIVE_SHARE_SENIOR, DIVE_SHARE_STAFF, REVIEW_SHARE,
};
use super::course::CourseState;
use super::mocks::INTERVIEW_MINUTES;
use super::reading::ReadingLength;
use crate::plan_options::PlanLevel;

/// The most days before the interview that are reserved for review, and the days of study that earn each one.
pub(super) const LAST_DAYS: i64 = 3;
const DAYS_PER_LAST_DAY: i64 = 4;
/// A plan of fewer days has exercises only if the learner asks for the coding round or the project.
const DAYS_FOR_EXERCISES: i64 = 5;
/// The shortest useful session on an exercise, and the usual one, in minutes.
pub(super) const EXERCISE_MINUTES_MIN: u32 = 10;
const EXERCISE_MINUTES_USUAL: u32 = 20;
/// The typical time for a lesson with its share of the challenges and the exercises, in minutes.
const LESSON_MINUTES: u32 = 45;
/// The time for the first questions after a lesson, in minutes.
const ASKING_MINUTES: u32 = 3;
/// The time that is kept for other work on the day of a mock interview, in minutes.
const BESIDE_INTERVIEW_MINUTES: u32 = 15;
/// The last mock interview is usually this many days before the real one.
const LAST_INTERVIEW_DAYS: i64 = 2;
/// To fit every lesson in, exercises may fall behind by this fraction of their total time.
const CODE_DEBT_MAX: f64 = 0.25;

/// The learner's choices that shape every day of the plan.
#[derive(Clone, Copy, Debug)]
pub(super) struct PlanSettings {
    /// The daily study time, in minutes.
    pub minutes: u32,
    /// The number of days from the learner's first activity to the interview.
    pub length_days: i64,
    pub level: PlanLevel,
    /// Whether the learner has added the coding round or the project.
    pub wants_code: bool,
}

impl PlanSettings {
    /// Returns the number of days before the interview that have no new lessons.
    pub(super) fn last_days(&self) -> i64 {
        (self.length_days / DAYS_PER_LAST_DAY).min(LAST_DAYS)
    }

    /// Returns the length of a day with a mock interview, which can't be split and so makes a short day longer.
    pub(super) fn interview_day_minutes(&self) -> u32 {
        let beside = self.minutes.min(BESIDE_INTERVIEW_MINUTES);
        self.minutes.max(INTERVIEW_MINUTES + beside)
    }

    fn code_share(&self) -> f64 {
        match self.wants_code {
            true => CODE_SHARE_WANTED,
            false if self.length_days < DAYS_FOR_EXERCISES => 0.0,
            false => CODE_SHARE,
        }
    }
}

/// What one day should contain.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pace {
    /// The number of lessons to read today.
    pub lessons: usize,
    /// Whether the unread lessons all fit before the last days, and whether they need every one of those days.
    pub has_time_for_all: bool,
    pub is_short_on_time: bool,
    pub exercise_minutes: u32,
    /// The totals that deep dives and reviews should reach today, in minutes.
    pub dives_due: f64,
    pub reviews_due: f64,
    /// The total that learning can reach before it takes time from the unread lessons, in minutes.
    pub learning_max: f64,
}

impl Pace {
    pub(super) fn new(course: &CourseState<'_>, settings: &PlanSettings, days: i64) -> Self {
        let (spent, minutes) = (&course.spent, f64::from(settings.minutes));
        let study_days = (days - settings.last_days()).max(1);
        let interviews = course.mocks.interviews_ahead(days);
        let overtime = interviews * (settings.interview_day_minutes() - settings.minutes);
        let total = spent.total() + days.max(1) as f64 * minutes + f64::from(overtime);
        let by_tonight = spent.total() + minutes;
        let code_total = match course.offers.is_empty() {
            true => spent.code,
            false => settings.code_share() * total,
        };
        // The last days have no room for exercises, so the earlier days carry all of them.
        let code_days = study_days.min(days - LAST_INTERVIEW_DAYS).max(1);
        let code_due = code_total * by_tonight / (spent.total() + code_days as f64 * minutes);
        let code_debt = (code_due - spent.code).max(0.0);

        let unread = course.unread_lessons().count();
        let slots = (study_days as f64 * (minutes / f64::from(LESSON_MINUTES)).max(1.0)) as usize;
        // A mock interview takes one of the days.
        let slots = slots - usize::from(interviews > 1);
        let is_short_on_time = unread >= slots;
        let fits_both = settings.minutes >= LESSON_MINUTES;
        let session = EXERCISE_MINUTES_USUAL.min(settings.minutes * 2 / 3);
        let is_exercise_day = match code_days {
            _ if fits_both => true,
            _ if unread == slots && code_debt < CODE_DEBT_MAX * code_total => false,
            1 => true,
            _ => code_debt >= f64::from(session.max(EXERCISE_MINUTES_MIN)),
        };
        let most = (settings.minutes * 2 / 3).max(EXERCISE_MINUTES_MIN);
        // With time to spare, a short day finishes yesterday's lesson before it starts another.
        let can_wait = !fits_both && 2 * unread <= slots && course.has_read_lesson_yesterday;
        let lesson_minutes = course.unread_lessons().map(|lesson| {
            f64::from(ReadingLength::essentials(lesson.number).minutes() + ASKING_MINUTES)
        });
        let dive_share = match settings.level {
            PlanLevel::Mid => 0.0,
            PlanLevel::Senior => DIVE_SHARE_SENIOR,
            PlanLevel::Staff => DIVE_SHARE_STAFF,
        };
        Self {
            // The lessons end about two thirds of the way through, so that there is time to practice the last one.
            lessons: match can_wait {
                true => 0,
                false => (3 * unread).div_ceil(2 * study_days as usize),
            },
            has_time_for_all: unread <= slots,
            is_short_on_time,
            exercise_minutes: u32::from(is_exercise_day) * (code_debt as u32).min(most),
            dives_due: dive_share * by_tonight,
            reviews_due: REVIEW_SHARE * by_tonight,
            learning_max: (1.0 - DESIGN_SHARE) * total - code_total - lesson_minutes.sum::<f64>(),
        }
    }
}
