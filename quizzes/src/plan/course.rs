//! The planner's model of the learner's progress, which it advances as it schedules each day.

use super::block::{Offer, StudyBlock, StudyKind};
use super::dates::days_between;
use super::history::StudyHistory;
use super::mocks::MockSchedule;
use super::reading::ReadingLength;
use crate::bank::Bank;
use crate::choose::is_known;
use crate::learner::Learner;
use crate::lesson::STAFF_CHAPTER;

/// The minimum remaining time assumed for an exercise that hasn't been passed yet, in minutes.
const BUILDING_MIN: u32 = 10;
/// A lesson that was only skimmed comes back when the latest answers to this many of its questions are wrong.
pub(super) const MISSES_TO_RETURN: u32 = 2;
/// The time to practice one lesson's questions after reading it, in minutes.
const ASKING_MINUTES: u32 = 12;
/// The fraction of study time before the final days that goes to new material. The rest is for review and speaking
/// practice.
const NEW_WORK: f64 = 0.7;
/// The number of days before the interview that are reserved for review, speaking practice and the exam.
pub(super) const LAST_DAYS: i64 = 3;
/// The final days are reserved for review only if the learner has read at least this many lessons.
const READ_TO_REVIEW: usize = 3;
/// The number of a lesson's questions to ask soon after the learner reads it.
const ASKED_SOON: u32 = 8;
/// An exercise with fewer minutes than this remaining counts as finished, rather than being scheduled on another day.
const MINUTES_LOOSE: u32 = 8;
/// The estimated fraction of the answered questions that becomes due for review each day.
const FADING: f64 = 0.12;
/// How often each lesson's topic comes up in interviews, on a scale from 1 to 3. This prioritizes the lessons when time
/// is short.
const ASKED: [f64; 11] = [2.0, 3.0, 3.0, 3.0, 2.0, 1.0, 2.0, 1.0, 1.0, 3.0, 2.0];

/// The learner's actual or projected progress in each kind of study activity.
#[derive(Clone, Debug)]
pub(super) struct CourseState {
    pub lessons: Vec<LessonState>,
    /// The available exercises, each with its remaining time in minutes.
    pub offers: Vec<Offer>,
    /// The total time spent on exercises, in minutes.
    pub built: u32,
    /// The number of exercises that the plan has scheduled to completion.
    pub finished: u32,
    /// The number of exam questions that haven't been asked yet.
    pub held_back: u32,
    pub mocks: MockSchedule,
}

/// The learner's actual or projected progress in one lesson.
#[derive(Clone, Copy, Debug)]
pub(super) struct LessonState {
    pub number: u8,
    /// Whether the learner has read the lesson or can skip it.
    pub is_read: bool,
    /// Whether the learner's answers show that they can skip the lesson.
    is_known: bool,
    /// Whether the learner can skip the lesson, but hasn't read its cheat sheet instead.
    pub needs_refresher: bool,
    /// The number of practice questions whose latest answer was wrong.
    pub missed: u32,
    /// Whether the learner has read the lesson's model answer and practiced it aloud.
    pub is_rehearsed: bool,
    /// The number of practice questions answered at least once. `open` counts the unanswered ones.
    pub met: u32,
    pub open: u32,
    /// The estimated number of questions that are due for review.
    pub due: f64,
    /// The number of reviews that the plan has scheduled.
    pub reviewed: f64,
    /// The lesson's priority when time is short. It is higher for common interview topics that the learner doesn't know
    /// yet.
    worth: f64,
}

impl CourseState {
    /// Computes the progress in each lesson at `at_ms`, from the answers in `learner` and the reading in `history`.
    pub(super) fn new(learner: &Learner, history: &StudyHistory, bank: &Bank, at_ms: i64) -> Self {
        let lessons = bank.lessons().into_iter().map(|number| {
            let (mut met, mut open, mut missed, mut due) = (0, 0, 0, 0.0);
            for question in bank.lesson_questions(number) {
                match learner.state(question) {
                    _ if question.is_exam => {}
                    Some(state) => {
                        met += 1;
                        missed += u32::from(!state.last_right);
                    }
                    None => open += 1,
                }
                due += f64::from(u8::from(
                    !question.is_exam && learner.is_due(question, at_ms),
                ));
            }
            let known = 1.0 / (1.0 + (-learner.ability(number)).exp());
            let asked = ASKED.get(usize::from(number).saturating_sub(1));
            let is_known = is_known(learner, bank, number);
            let is_closed = history.closed.contains(&number);
            let skims = history.skimmed.get(&number).map_or(0, |days| days.len());
            let is_covered = match skims {
                // Earlier releases didn't record reading in the terminal, so plenty of good answers count as well.
                0 => met >= ASKED_SOON && 3 * missed <= met,
                1 => missed < MISSES_TO_RETURN,
                // A short day has room only for the cheat sheet, and repeating it forever would stall the course.
                _ => true,
            };
            LessonState {
                number,
                is_known,
                needs_refresher: is_known && !is_closed && skims == 0,
                missed,
                is_rehearsed: history.spoken.contains(&number),
                reviewed: 0.0,
                is_read: is_closed || is_known || is_covered,
                met,
                open,
                due,
                worth: asked.copied().unwrap_or(1.0) * (1.0 - known),
            }
        });
        let lessons: Vec<LessonState> = lessons.collect();
        let held_back = bank
            .questions()
            .iter()
            .filter(|question| question.is_exam && learner.state(question).is_none());
        Self {
            mocks: MockSchedule::default(),
            held_back: saturating_u32(held_back.count()),
            lessons,
            offers: Vec::new(),
            built: 0,
            finished: 0,
        }
    }

    /// Adds the exercises and the interview practice of the earlier days.
    pub(super) fn restore_exercises_and_mocks(
        &mut self,
        history: &StudyHistory,
        offers: &[Offer],
        now_ms: i64,
        interview_ms: i64,
    ) {
        self.built = history.total_exercise_minutes_before_today();
        for mock in &history.mocks {
            let days = days_between(mock.at_ms.min(now_ms), interview_ms);
            self.mocks.record_completion(mock.is_drill, days);
        }
        let is_staff = self.includes_staff_chapter();
        let offers = offers
            .iter()
            .filter(|offer| is_staff || offer.lesson != STAFF_CHAPTER);
        let remaining = offers.map(|offer| Offer {
            minutes: offer
                .minutes
                .saturating_sub(history.exercise_minutes_before_today(&offer.item))
                .max(BUILDING_MIN),
            ..offer.clone()
        });
        self.offers = remaining.collect();
    }

    pub(super) fn lessons_read(&self) -> impl DoubleEndedIterator<Item = &LessonState> {
        self.lessons.iter().filter(|lesson| lesson.is_read)
    }

    /// Returns whether the course includes the staff-level chapter.
    pub(super) fn includes_staff_chapter(&self) -> bool {
        self.lessons
            .iter()
            .any(|lesson| lesson.number == STAFF_CHAPTER)
    }

    /// Returns the lessons that the learner has read but barely practiced.
    pub(super) fn unpracticed_lessons(&self) -> impl Iterator<Item = &LessonState> {
        self.lessons_read()
            .filter(|lesson| !lesson.is_known && lesson.met < ASKED_SOON && lesson.open > 0)
    }

    /// Returns the lesson where new questions help most, among those that were read and that `is_allowed` accepts.
    pub(super) fn least_practiced_lesson(
        &self,
        is_allowed: impl Fn(u8) -> bool,
    ) -> Option<&LessonState> {
        let need =
            |one: &LessonState| one.worth * f64::from(one.open) / f64::from(one.open + one.met);
        let open = self
            .lessons_read()
            .filter(|one| one.open > 0 && is_allowed(one.number));
        open.rev().max_by(|a, b| need(a).total_cmp(&need(b)))
    }

    pub(super) fn unread_lessons(&self) -> impl DoubleEndedIterator<Item = &LessonState> {
        self.lessons.iter().filter(|lesson| !lesson.is_read)
    }

    /// Returns the minutes needed to read the remaining lessons and answer the first questions on each.
    fn minutes_for_unread_lessons(&self) -> f64 {
        let minutes =
            |one: &LessonState| ReadingLength::essentials(one.number).minutes() + ASKING_MINUTES;
        f64::from(self.unread_lessons().map(minutes).sum::<u32>())
    }

    /// Returns whether a day that is `days` days before the interview is reserved for review and speaking practice.
    pub(super) fn is_final_review_day(&self, days: i64) -> bool {
        days == 0 || days <= LAST_DAYS && self.lessons_read().count() >= READ_TO_REVIEW
    }

    pub(super) fn due_question_count(&self) -> u32 {
        self.lessons_read().map(|lesson| lesson.due).sum::<f64>() as u32
    }

    /// Returns the total minutes available for new material before the final review days.
    fn minutes_left_for_new_material(&self, days: i64, minutes: u32) -> f64 {
        (days - LAST_DAYS).max(1) as f64 * f64::from(minutes) * NEW_WORK
    }

    /// Returns the next lesson to read, and whether there is time for all the remaining lessons. If there is, they come
    /// in course order. Otherwise, the lesson with the highest priority comes first.
    pub(super) fn next_lesson_and_whether_all_fit(
        &self,
        days: i64,
        minutes: u32,
    ) -> Option<(u8, bool)> {
        let has_time =
            self.minutes_for_unread_lessons() <= self.minutes_left_for_new_material(days, minutes);
        let next = match has_time {
            true => self.unread_lessons().next(),
            // `max_by` returns the last maximum, so reversing breaks ties in course order.
            false => self
                .unread_lessons()
                .rev()
                .max_by(|a, b| a.worth.total_cmp(&b.worth)),
        };
        next.map(|lesson| (lesson.number, has_time))
    }

    /// Returns the index in `offers` of the next exercise. A started exercise comes first, then one from the latest
    /// lesson read. Exercises only use the time that the lessons leave over, which is spread evenly across the lessons.
    pub(super) fn next_exercise_index(&self, days: i64, minutes: u32) -> Option<usize> {
        let begun = self.offers.iter().position(|offer| offer.is_begun);
        if begun.is_some() {
            return begun;
        }
        let (read, all) = (self.lessons_read().count(), self.lessons.len());
        let spare = (self.minutes_left_for_new_material(days, minutes)
            - self.minutes_for_unread_lessons())
        .max(0.0);
        let built = f64::from(self.built);
        let share = (spare + built) * read as f64 / all.max(1) as f64;
        let fits = |offer: &Offer| read == all || built + f64::from(offer.minutes) <= share;
        let mut lessons = self.lessons_read().rev();
        // Skip the exercises of lessons that the learner already knew until all lessons have been read.
        lessons.find_map(|lesson| {
            if lesson.is_known && read < all {
                return None;
            }
            let mut offers = self.offers.iter();
            offers.position(|offer| offer.lesson == lesson.number && fits(offer))
        })
    }

    /// Updates the projected progress as if the learner had completed `block`, `days` days before the interview.
    pub(super) fn apply_completed_block(&mut self, block: &StudyBlock, days: i64) {
        let lesson = self
            .lessons
            .iter_mut()
            .find(|lesson| Some(lesson.number) == block.lesson);
        match (block.work, lesson) {
            (StudyKind::Reading, Some(lesson)) => {
                (lesson.is_read, lesson.needs_refresher) = (true, false);
            }
            (StudyKind::ModelAnswer, Some(lesson)) => lesson.is_rehearsed = true,
            (StudyKind::Drill, _) => self.mocks.record_completion(true, days),
            (StudyKind::Interview, _) => self.mocks.record_completion(false, days),
            (StudyKind::Questions, Some(lesson)) => {
                let new = block.count.min(lesson.open);
                lesson.met += new;
                lesson.open -= new;
            }
            (StudyKind::Review, _) => {
                let share = f64::from(block.count) / f64::from(self.due_question_count().max(1));
                for lesson in &mut self.lessons {
                    let reviewed = lesson.due * share.min(1.0);
                    lesson.reviewed += reviewed;
                    lesson.due -= reviewed;
                }
            }
            (StudyKind::Exercise, _) => {
                let same = |offer: &Offer| offer.command == block.command;
                if let Some(at) = self.offers.iter().position(same) {
                    let offer = &mut self.offers[at];
                    offer.is_begun = true;
                    offer.minutes = offer.minutes.saturating_sub(block.minutes);
                    if offer.minutes < MINUTES_LOOSE {
                        self.offers.remove(at);
                        self.finished += 1;
                    }
                }
                self.built += block.minutes;
            }
            (StudyKind::Exam, _) => self.held_back = self.held_back.saturating_sub(block.count),
            _ => {}
        }
    }

    /// Advances the projection by one day, which makes some of the answered questions due for review.
    pub(super) fn advance_day(&mut self) {
        for lesson in &mut self.lessons {
            lesson.due = (lesson.due + FADING * f64::from(lesson.met)).min(f64::from(lesson.met));
        }
    }
}

fn saturating_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}
