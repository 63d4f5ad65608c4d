//! The planner's model of the learner's progress, which it advances as it schedules each day.

use std::collections::BTreeMap;

use super::activity::Activity;
use super::balance::TimeSpent;
use super::block::{Offer, StudyBlock};
use super::dates::days_between;
use super::history::StudyHistory;
use super::mocks::MockSchedule;
use super::whiteboard::ChallengeSchedule;
use crate::bank::Bank;
use crate::choose::is_known;
use crate::internal::challenges::{open_assignments, states_in};
use crate::internal::syllabus::{
    ANSWERS_FAMILIAR, DeepDive, LessonPart, Syllabus, familiar_parts, parts_read_in,
};
use crate::learner::Learner;
use crate::lesson::{LESSON_COUNT, STAFF_CHAPTER};
use crate::plan_options::PlanLevel;

/// The minimum remaining time assumed for an exercise that hasn't been passed yet, in minutes.
const BUILDING_MIN: u32 = 10;
/// A lesson that was only skimmed comes back when the latest answers to this many of its questions are wrong.
pub(super) const MISSES_TO_RETURN: u32 = 2;
/// An exercise with fewer minutes than this remaining counts as finished, rather than being scheduled on another day.
const MINUTES_LOOSE: u32 = 8;
/// The estimated fraction of the answered questions that becomes due for review each day.
const FADING: f64 = 0.12;
/// The number of speaking prompts assumed for each lesson's essentials if the bank has no syllabus.
const PROMPTS_ASSUMED: u32 = 4;
/// How often each lesson's topic comes up in interviews, on a scale from 1 to 3. This prioritizes the lessons when time
/// is short. Only a staff plan has the last one.
const ASKED: [f64; 11] = [2.0, 3.0, 3.0, 3.0, 2.0, 1.0, 2.0, 1.0, 1.0, 3.0, 3.0];

/// The learner's actual or projected progress in each kind of study activity.
#[derive(Clone, Debug)]
pub(super) struct CourseState<'b> {
    pub lessons: Vec<LessonState>,
    /// The available exercises, each with its remaining time in minutes.
    pub offers: Vec<Offer>,
    /// The number of exercises that the plan has scheduled to completion.
    pub finished: u32,
    /// The number of unasked exam questions, and of speaking prompts, about what the learner has read.
    pub exam_questions: u32,
    pub prompts: u32,
    pub mocks: MockSchedule,
    pub challenges: ChallengeSchedule,
    /// The unread deep dives of the learner's level.
    dives: Vec<&'b DeepDive>,
    /// The number of deep dives read, by whether they are for staff interviews only.
    dives_read: [u32; 2],
    /// Whether the learner has read an answer to the whole question: the overview, or lesson 10's model answer.
    pub has_complete_answer: bool,
    /// What each unread part of a lesson will allow the plan to ask.
    untaught: BTreeMap<LessonPart, Askable>,
    /// The parts read today. Their questions wait for tomorrow, so that the order of today's tasks doesn't matter.
    read_today: Vec<Askable>,
    pub has_read_lesson_yesterday: bool,
    has_read_lesson_today: bool,
    pub spent: TimeSpent,
}

/// The unasked questions and the prompts that one part of a lesson teaches.
#[derive(Clone, Debug, Default)]
struct Askable {
    /// The lesson of each practice question.
    practice: Vec<u8>,
    exam: u32,
    prompts: u32,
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
    /// Whether the learner has read the lesson's model answer.
    pub is_rehearsed: bool,
    /// The number of practice questions, and of those that were answered at least once.
    pub questions: u32,
    pub met: u32,
    /// The number of unanswered questions on the essentials and on the other parts that the learner has read.
    pub open: u32,
    /// The estimated number of questions that are due for review.
    pub due: f64,
    /// The number of reviews that the plan has scheduled.
    pub reviewed: f64,
    /// The lesson's priority when time is short. It is higher for common interview topics that the learner doesn't know
    /// yet.
    worth: f64,
}

impl LessonState {
    fn new(number: u8, learner: &Learner, history: &StudyHistory, bank: &Bank, at_ms: i64) -> Self {
        let mut practice = bank.lesson_questions(number);
        practice.retain(|question| !question.is_exam);
        let (mut met, mut missed, mut due) = (0, 0, 0.0);
        for question in &practice {
            if let Some(state) = learner.state(question) {
                met += 1;
                missed += u32::from(!state.last_right);
                due += f64::from(u8::from(learner.is_due(question, at_ms)));
            }
        }
        let known = 1.0 / (1.0 + (-learner.ability(number)).exp());
        let is_known = is_known(learner, bank, number);
        let is_closed = history.closed.contains(&number);
        let skims = history.skimmed.get(&number).map_or(0, |days| days.len());
        let is_covered = match skims {
            // Earlier releases didn't record reading in the terminal, so plenty of good answers count as well.
            0 => met >= ANSWERS_FAMILIAR && 3 * missed <= met,
            1 => missed < MISSES_TO_RETURN,
            // A short day has room only for the cheat sheet, and repeating it forever would stall the course.
            _ => true,
        };
        Self {
            number,
            is_known,
            needs_refresher: is_known && !is_closed && skims == 0,
            missed,
            is_rehearsed: history.has_read_model_answer(number),
            reviewed: 0.0,
            is_read: is_closed || is_known || is_covered,
            questions: saturating_u32(practice.len()),
            met,
            open: 0,
            due,
            worth: how_often_asked(number) * (1.0 - known),
        }
    }
}

impl<'b> CourseState<'b> {
    /// Computes the progress at `at_ms`, from the answers in `learner` and the reading in `history`.
    pub(super) fn new(
        learner: &Learner,
        history: &StudyHistory,
        bank: &'b Bank,
        level: PlanLevel,
        at_ms: i64,
    ) -> Self {
        let syllabus = Syllabus::for_bank(bank);
        let lessons = bank.lessons().into_iter();
        let lessons = lessons.map(|number| LessonState::new(number, learner, history, bank, at_ms));
        let mut taught = parts_read_in(&history.earlier, syllabus);
        taught.extend(familiar_parts(learner, bank));
        let dives = syllabus.deep_dives.iter();
        let mut course = Self {
            lessons: lessons.collect(),
            offers: Vec::new(),
            finished: 0,
            exam_questions: 0,
            prompts: 0,
            mocks: MockSchedule::default(),
            challenges: ChallengeSchedule::new(
                &states_in(&history.earlier, at_ms),
                &open_assignments(&history.earlier),
                at_ms,
            ),
            dives: dives.filter(|dive| level.includes(dive)).collect(),
            dives_read: [0; 2],
            has_complete_answer: history.has_complete_answer(),
            untaught: BTreeMap::new(),
            read_today: Vec::new(),
            has_read_lesson_yesterday: false,
            has_read_lesson_today: false,
            spent: TimeSpent::default(),
        };
        course.sort_questions_by_part(learner, bank);
        for part in &taught {
            course.teach(part);
        }
        course.release_questions();
        course.has_read_lesson_yesterday = history.has_read_lesson_yesterday;
        course
    }

    fn sort_questions_by_part(&mut self, learner: &Learner, bank: &Bank) {
        let syllabus = Syllabus::for_bank(bank);
        let questions = bank.questions().iter();
        for question in questions.filter(|question| learner.state(question).is_none()) {
            let part = syllabus.part_for(&question.anchor);
            if question.is_exam {
                self.untaught.entry(part).or_default().exam += 1;
            } else if part == LessonPart::Essentials(question.lesson) {
                // The plan asks a lesson's questions only after the lesson.
                self.open_question(question.lesson);
            } else {
                let askable = self.untaught.entry(part).or_default();
                askable.practice.push(question.lesson);
            }
        }
        let lessons = bank.lessons();
        for (_, anchor) in syllabus.prompts.iter().filter(|it| lessons.contains(&it.0)) {
            let askable = self.untaught.entry(syllabus.part_for(anchor)).or_default();
            askable.prompts += 1;
        }
        if syllabus.prompts.is_empty() {
            for part in lessons.into_iter().map(LessonPart::Essentials) {
                self.untaught.entry(part).or_default().prompts = PROMPTS_ASSUMED;
            }
        }
    }

    fn open_question(&mut self, lesson: u8) {
        if let Some(lesson) = self.lesson_mut(lesson) {
            lesson.open += 1;
        }
    }

    fn teach(&mut self, part: &LessonPart) {
        if let LessonPart::DeepDive(id) = part
            && let Some(at) = self.dives.iter().position(|dive| dive.id == *id)
        {
            self.dives_read[usize::from(self.dives.remove(at).is_staff)] += 1;
        }
        if let Some(askable) = self.untaught.remove(part) {
            // Speaking comes after all of a day's reading.
            self.prompts += askable.prompts;
            self.read_today.push(askable);
        }
    }

    fn release_questions(&mut self) {
        for askable in std::mem::take(&mut self.read_today) {
            self.exam_questions += askable.exam;
            for lesson in askable.practice {
                self.open_question(lesson);
            }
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
        for mock in &history.mocks {
            let days = days_between(mock.at_ms.min(now_ms), interview_ms);
            self.mocks.record_completion(mock.is_drill, days);
        }
        let is_staff = self.lesson(STAFF_CHAPTER).is_some();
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

    pub(super) fn lesson(&self, number: u8) -> Option<&LessonState> {
        self.lessons.iter().find(|lesson| lesson.number == number)
    }

    fn lesson_mut(&mut self, number: u8) -> Option<&mut LessonState> {
        let mut lessons = self.lessons.iter_mut();
        lessons.find(|lesson| lesson.number == number)
    }

    pub(super) fn lessons_read(&self) -> impl DoubleEndedIterator<Item = &LessonState> {
        self.lessons.iter().filter(|lesson| lesson.is_read)
    }

    pub(super) fn unread_lessons(&self) -> impl DoubleEndedIterator<Item = &LessonState> {
        self.lessons.iter().filter(|lesson| !lesson.is_read)
    }

    /// Returns whether the learner has read a lesson, or its cheat sheet if they already knew it.
    pub(super) fn has_studied(&self, lesson: u8) -> bool {
        self.lesson(lesson)
            .is_some_and(|lesson| lesson.is_read && !lesson.needs_refresher)
    }

    /// Returns the studied lesson where new questions help most, among those that `is_allowed` accepts.
    pub(super) fn least_practiced_lesson(
        &self,
        is_allowed: impl Fn(&LessonState) -> bool,
    ) -> Option<&LessonState> {
        let need =
            |one: &LessonState| one.worth * f64::from(one.open) / f64::from(one.open + one.met);
        let open = self
            .lessons_read()
            .filter(|one| one.open > 0 && !one.needs_refresher && is_allowed(one));
        open.rev().max_by(|a, b| need(a).total_cmp(&need(b)))
    }

    pub(super) fn due_question_count(&self) -> u32 {
        self.lessons_read().map(|lesson| lesson.due).sum::<f64>() as u32
    }

    /// Returns the next lesson in course order, or the one with the highest priority if time is short.
    pub(super) fn next_lesson(&self, has_time_for_all: bool) -> Option<&LessonState> {
        let mut unread = self.unread_lessons();
        match has_time_for_all {
            true => unread.next(),
            // `max_by` returns the last maximum, so reversing breaks ties in course order.
            false => unread.rev().max_by(|a, b| a.worth.total_cmp(&b.worth)),
        }
    }

    /// Returns the most useful deep dive of a studied lesson that takes at most `minutes`. The number of questions about
    /// a deep dive shows how often its topic comes up. Those for staff interviews take turns with the others.
    pub(super) fn next_deep_dive(&self, minutes: u32) -> Option<&'b DeepDive> {
        let wants_staff = self.dives_read[1] <= self.dives_read[0];
        let rank = |dive: &DeepDive| {
            let askable = self.untaught.get(&LessonPart::DeepDive(dive.id.clone()));
            let asked = askable.map_or(0, |it| {
                saturating_u32(it.practice.len()) + it.exam + it.prompts
            });
            let worth = f64::from(asked + 1) * how_often_asked(dive.lesson);
            (dive.is_staff == wants_staff, worth as u32)
        };
        let dives = self.dives.iter().copied().rev();
        dives
            .filter(|dive| dive.minutes <= minutes && self.has_studied(dive.lesson))
            .max_by_key(|dive| rank(dive))
    }

    /// Returns the next exercise. A started one comes first, then one from the latest lesson read. The lessons that the
    /// learner already knew come last.
    pub(super) fn next_exercise(&self) -> Option<&Offer> {
        let first_in = |lesson: &LessonState| {
            let mut offers = self.offers.iter();
            offers.find(|offer| offer.lesson == lesson.number)
        };
        let latest = || self.lessons_read().rev().filter(|it| !it.needs_refresher);
        let begun = self.offers.iter().find(|offer| offer.is_begun);
        begun
            .or_else(|| latest().filter(|it| !it.is_known).find_map(first_in))
            .or_else(|| latest().find_map(first_in))
    }

    /// Updates the projected progress as if the learner had completed `block`, `days` days before the interview.
    pub(super) fn apply_completed_block(&mut self, block: &StudyBlock, days: i64) {
        self.spent.add(block);
        match Activity::for_block(block) {
            Activity::Overview => self.has_complete_answer = true,
            Activity::Essentials(number) | Activity::LessonSheet(number) => {
                if let Some(lesson) = self.lesson_mut(number) {
                    (lesson.is_read, lesson.needs_refresher) = (true, false);
                }
                self.has_read_lesson_today = true;
                self.teach(&LessonPart::Essentials(number));
            }
            Activity::ModelAnswer(number) => {
                if let Some(lesson) = self.lesson_mut(number) {
                    lesson.is_rehearsed = true;
                }
                self.has_complete_answer |= number == LESSON_COUNT;
                self.teach(&LessonPart::ModelAnswer(number));
            }
            Activity::DeepDive(id) => self.teach(&LessonPart::DeepDive(id.to_owned())),
            Activity::Challenge(id) | Activity::ChallengeReview(id) => {
                self.challenges.record_pass(id);
            }
            Activity::Drill => self.mocks.record_completion(true, days),
            Activity::Interview => self.mocks.record_completion(false, days),
            Activity::Questions(number) => {
                if let Some(lesson) = self.lesson_mut(number) {
                    let new = block.count.min(lesson.open);
                    lesson.met += new;
                    lesson.open -= new;
                }
            }
            Activity::Review => {
                let due: f64 = self.lessons_read().map(|lesson| lesson.due).sum();
                let share = f64::from(block.count) / due.max(1.0);
                for lesson in &mut self.lessons {
                    let reviewed = lesson.due * share.min(1.0);
                    lesson.reviewed += reviewed;
                    lesson.due -= reviewed;
                }
            }
            Activity::Exercise => self.work_on_exercise(block),
            Activity::Exam => self.exam_questions = self.exam_questions.saturating_sub(block.count),
            Activity::Placement | Activity::CourseSheet | Activity::Speaking => {}
        }
    }

    fn work_on_exercise(&mut self, block: &StudyBlock) {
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
    }

    /// Advances the projection by one day, which makes some questions and challenges due for review.
    pub(super) fn advance_day(&mut self) {
        for lesson in &mut self.lessons {
            lesson.due = (lesson.due + FADING * f64::from(lesson.met)).min(f64::from(lesson.met));
        }
        self.challenges.advance_day();
        self.release_questions();
        self.has_read_lesson_yesterday = std::mem::take(&mut self.has_read_lesson_today);
    }
}

fn how_often_asked(lesson: u8) -> f64 {
    let asked = ASKED.get(usize::from(lesson).saturating_sub(1));
    asked.copied().unwrap_or(1.0)
}

fn saturating_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}
