//! Fills one day's study time with a mix of activities.
//!
//! Tasks are chosen in order of priority, and then put in the order in which to do them. A task that isn't about designs
//! is added only if designs can still get their share of the whole plan.

use super::activity::{Activity, Purpose};
use super::block::{SPEAKING_MINUTES, StudyBlock, questions_fitting_in_minutes};
use super::course::{CourseState, MISSES_TO_RETURN};
use super::mocks::{DRILL_EVERY_DAYS, DRILL_MINUTES, INTERVIEW_MINUTES};
use super::order::arrange_tasks;
use super::pace::{EXERCISE_MINUTES_MIN, LAST_DAYS, Pace, PlanSettings};
use crate::design_challenges::{CHALLENGE_MINUTES, ChallengeOutline};
use crate::lesson::LESSON_COUNT;

/// The smallest number of questions that is worth scheduling, and the number that is added at a time.
const QUESTIONS_MIN: u32 = 3;
const QUESTIONS_STEP: u32 = 5;
/// The maximum number of new questions on one lesson per day.
const QUESTIONS_MAX: u32 = 8;
/// The first drill comes on this day of the plan, counting from 0. If it is skipped, it returns as often.
const FIRST_DRILL_DAY: i64 = 2;
/// A day shorter than this can't hold a lesson and a challenge, so they take turns when this many challenges are waiting.
const SHORT_DAY_MINUTES: u32 = 25;
const CHALLENGES_WAITING_MAX: usize = 2;
/// The best deep dive waits for a day with room, unless it takes longer than this, in minutes.
const DIVE_MINUTES_USUAL: u32 = 6;
/// The design work that each of the last days is sure to have room for, in minutes, if that is at most half of the day.
const LAST_DAY_DESIGN_MINUTES: u32 = 30;
/// The last days are reserved for review, and a short day has a mock interview, only after this many lessons.
const READ_TO_REHEARSE: usize = 3;
/// A day of this many minutes has room for a mock interview and for what comes before it.
const LONG_DAY_MINUTES: u32 = 90;
/// At most one known lesson is refreshed per this many minutes of daily study time.
const REFRESHER_EVERY_MINUTES: u32 = 20;
/// A day has at most this many spoken answers, or one per `MINUTES_PER_ANSWER` if that is more.
const ANSWERS_MAX: u32 = 10;
const MINUTES_PER_ANSWER: u32 = 8;

/// Plans the activities for a day that is `days` days before the interview, and advances `course` accordingly. `left`
/// minutes of the daily study time are still unscheduled.
pub(super) fn plan_day(
    course: &mut CourseState<'_>,
    settings: &PlanSettings,
    days: i64,
    left: u32,
) -> Vec<StudyBlock> {
    let (minutes, read) = (settings.minutes, course.lessons_read().count());
    let is_prepared = read >= READ_TO_REHEARSE;
    let has_interview = (is_prepared || minutes >= LONG_DAY_MINUTES)
        && course.mocks.is_full_interview_due(days, read);
    let mut day = DayPlanner {
        pace: Pace::new(course, settings, days),
        course,
        settings,
        days,
        left,
        kept_for_code: 0,
        blocks: Vec::new(),
    };
    if days == 0 && day.course.has_complete_answer {
        day.left /= 2;
    }
    if has_interview {
        let overtime = settings.interview_day_minutes() - minutes;
        day.left = (left + overtime).saturating_sub(INTERVIEW_MINUTES);
    }
    day.teach_complete_answer(has_interview);
    if !day.course.has_complete_answer {
        return Vec::new();
    }
    if has_interview {
        day.left += INTERVIEW_MINUTES;
        day.add(StudyBlock::mock_interview(0, settings.level));
    }
    day.schedule_assigned_challenges();
    match days == 0 || days <= settings.last_days() && is_prepared {
        true => day.schedule_final_review(),
        false => day.schedule_study(),
    }
    let mut tasks = arrange_tasks(day.blocks);
    let planned: u32 = tasks.iter().map(|task| task.minutes).sum();
    if let Some(interview) = tasks.last_mut().filter(|_| has_interview) {
        *interview = StudyBlock::mock_interview(planned.saturating_sub(left), settings.level);
    }
    tasks
}

struct DayPlanner<'c, 'b> {
    course: &'c mut CourseState<'b>,
    settings: &'c PlanSettings,
    pace: Pace,
    days: i64,
    /// The unscheduled minutes, not counting `kept_for_code`.
    left: u32,
    kept_for_code: u32,
    blocks: Vec<StudyBlock>,
}

impl DayPlanner<'_, '_> {
    /// Schedules `block` if it fits in the remaining time, and returns whether it did.
    fn add(&mut self, block: StudyBlock) -> bool {
        if block.minutes == 0 || block.minutes > self.left {
            return false;
        }
        self.left -= block.minutes;
        self.course.apply_completed_block(&block, self.days);
        self.blocks.push(block);
        true
    }

    /// Schedules `block` if it fits, and leaves designs their share.
    fn add_if_balanced(&mut self, block: StudyBlock) -> bool {
        let is_design = Activity::for_block(&block).purpose() == Purpose::Design;
        (is_design || self.has_room_for(block.minutes, 0)) && self.add(block)
    }

    /// Returns whether `minutes` of other work leave designs their share, counting the design work that is certain to
    /// follow. `unlocked` is the design work that those minutes make possible today.
    fn has_room_for(&self, minutes: u32, unlocked: u32) -> bool {
        let Some(rest) = self.left.checked_sub(minutes) else {
            return false;
        };
        let challenges = self.ready_challenges().count() + self.course.challenges.due().len();
        let available = unlocked
            + CHALLENGE_MINUTES * challenges as u32
            + SPEAKING_MINUTES * self.answers_left()
            + DRILL_MINUTES * u32::from(self.drill(1).is_some() && rest >= DRILL_MINUTES);
        let today = available.min(rest - rest % SPEAKING_MINUTES);
        let will_be_prepared = self.days > LAST_DAYS
            || self.settings.minutes >= LONG_DAY_MINUTES
            || self.course.lessons_read().count() >= READ_TO_REHEARSE;
        let interviews =
            u32::from(will_be_prepared) * self.course.mocks.interviews_ahead(self.days);
        // One of the last days is taken by an interview.
        let last_days = (self.settings.last_days().min(self.days - 1) - 1).max(0) as u32;
        let last_day = LAST_DAY_DESIGN_MINUTES.min(self.settings.minutes / 2);
        let design = today + interviews * INTERVIEW_MINUTES + last_days * last_day;
        let other = minutes + self.kept_for_code;
        self.course.spent.keeps_design_share(other, design)
    }

    /// Returns the number of questions or answers in today's tasks of this activity.
    fn count(&self, activity: Activity<'_>) -> u32 {
        let blocks = self.blocks.iter();
        let same = blocks.filter(|block| Activity::for_block(block) == activity);
        same.map(|block| block.count.max(1)).sum()
    }

    /// Starts every plan with the overview, and shows the model answer to the whole question before it is rehearsed.
    fn teach_complete_answer(&mut self, has_interview: bool) {
        if !self.course.has_complete_answer {
            self.add(StudyBlock::overview());
        }
        let last = self.course.lesson(LESSON_COUNT);
        let is_time = |is_read| is_read || has_interview || self.days <= LAST_DAYS;
        if last.is_some_and(|lesson| !lesson.is_rehearsed && is_time(lesson.is_read)) {
            self.add(StudyBlock::model_answer_reading(LESSON_COUNT));
        }
    }

    fn schedule_study(&mut self) {
        let read = self.course.lessons_read().count();
        // The first drill displaces a lesson only on some days, so that skipping it doesn't stall the course.
        let day_of_plan = self.settings.length_days - self.days;
        let is_first_due = read > 0 && day_of_plan > 0 && day_of_plan % FIRST_DRILL_DAY == 0;
        // On the last day, a drill stands in for the mock interview if there is none.
        if self.days == 1 || is_first_due && self.course.mocks.has_never_practiced() {
            self.schedule_drill(1);
        }
        if self.settings.minutes >= LONG_DAY_MINUTES {
            self.schedule_spoken_answer();
        }
        self.catch_up_on_challenges();
        let has_exercise =
            self.course.next_exercise().is_some() || read == 0 && !self.course.offers.is_empty();
        if has_exercise && self.pace.exercise_minutes.min(self.left) >= EXERCISE_MINUTES_MIN {
            // A learner's first day always has room for a lesson.
            let room = if read == 0 { self.left / 4 } else { self.left };
            self.kept_for_code = self.pace.exercise_minutes.min(room);
            self.left -= self.kept_for_code;
        }
        let is_challenge_day = self.settings.minutes < SHORT_DAY_MINUTES
            && self.course.has_read_lesson_yesterday
            && self.ready_challenges().count() >= CHALLENGES_WAITING_MAX;
        for _ in 0..self.pace.lessons {
            if is_challenge_day || !self.schedule_lesson() {
                break;
            }
            self.schedule_deep_dive_if_behind();
            while self.schedule_new_challenge() {}
        }
        for _ in 0..self.settings.minutes.div_ceil(REFRESHER_EVERY_MINUTES) {
            self.schedule_refresher();
        }
        let mut budget = std::mem::take(&mut self.kept_for_code);
        self.left += budget;
        while self.schedule_exercise(&mut budget) {}
        self.schedule_deep_dive_if_behind();
        self.schedule_new_challenge();
        if self.course.spent.reviews < self.pace.reviews_due {
            self.schedule_review();
        }
        if self.left >= DRILL_MINUTES + SPEAKING_MINUTES {
            self.schedule_spoken_answer();
        }
        if read > 0 && self.settings.minutes >= LONG_DAY_MINUTES {
            self.schedule_drill(DRILL_EVERY_DAYS);
        }
        while self.schedule_new_challenge() {}
        if read > 0 {
            self.schedule_drill(DRILL_EVERY_DAYS);
        }
        self.schedule_spoken_answer();
        self.fill(Self::schedule_more_learning);
        // A long day that has run out of other work gets ahead with the lessons.
        while self.left >= SHORT_DAY_MINUTES && self.schedule_lesson() {
            self.fill(Self::schedule_more_learning);
        }
    }

    /// Plans one of the last days, which have no new lessons. The day of the interview gets only a light warm-up.
    fn schedule_final_review(&mut self) {
        self.schedule_spoken_answer();
        if self.days <= 1 {
            self.add_if_balanced(StudyBlock::cheat_sheet("see it all on one page"));
        }
        if self.course.mocks.has_never_practiced() {
            self.schedule_drill(DRILL_EVERY_DAYS);
        }
        if self.days == 0 {
            while self.schedule_spoken_answer() {}
            return;
        }
        self.schedule_exam();
        self.schedule_review();
        while self.schedule_new_challenge() {}
        self.fill(|day| {
            let added = [
                day.schedule_exam(),
                day.schedule_model_answer(),
                day.schedule_review(),
            ];
            added.contains(&true)
        });
    }

    /// Spends the rest of the day. `learn` goes first only while designs and the unread lessons have time to spare.
    fn fill(&mut self, learn: fn(&mut Self) -> bool) {
        loop {
            let spent = &self.course.spent;
            let has_spare_time =
                spent.keeps_design_share(0, 0) && spent.learning < self.pace.learning_max;
            if !(has_spare_time && learn(self) || self.schedule_more_design() || learn(self)) {
                return;
            }
        }
    }

    /// Adds one more task of each kind of learning that fits, and returns whether any did.
    fn schedule_more_learning(&mut self) -> bool {
        let added = [
            self.schedule_model_answer(),
            self.schedule_review(),
            self.schedule_new_questions(),
            self.schedule_deep_dive(),
        ];
        added.contains(&true)
    }

    /// Adds one more task of each kind of design work that fits, and returns whether any did.
    fn schedule_more_design(&mut self) -> bool {
        let is_long = self.settings.minutes >= LONG_DAY_MINUTES;
        let added = [
            is_long && self.schedule_extra_interview(),
            self.schedule_new_challenge() || self.schedule_extra_challenge(),
            self.schedule_challenge_review(),
            self.schedule_drill(1),
            self.schedule_spoken_answer(),
        ];
        added.contains(&true)
    }

    /// Schedules the next lesson, followed by a few questions while it is fresh.
    fn schedule_lesson(&mut self) -> bool {
        let Some(&lesson) = self.course.next_lesson(self.pace.has_time_for_all) else {
            return false;
        };
        let returned = format!("you missed {} of its questions", lesson.missed);
        let why = match self.pace.has_time_for_all {
            _ if lesson.missed >= MISSES_TO_RETURN => returned.as_str(),
            true => "this is your next lesson",
            false => "time is short, and this topic comes up most in interviews",
        };
        let fresh = "test yourself while the lesson is fresh";
        let questions =
            StudyBlock::lesson_quiz(lesson.number, QUESTIONS_MIN.min(lesson.open), fresh);
        let minutes = |reading: &StudyBlock| reading.minutes + questions.minutes;
        let challenges = self.course.challenges.unpassed();
        let challenges = challenges.filter(|it| it.lesson == lesson.number).count() as u32;
        let fits = |it: &StudyBlock| self.has_room_for(minutes(it), CHALLENGE_MINUTES * challenges);
        // A lesson waits for a day with room for it. It is shortened only if no day has room, or none is to spare.
        let mut readings = StudyBlock::reading_alternatives(lesson.number, why).into_iter();
        let is_first = !self.blocks.iter().any(|block| {
            let activity = Activity::for_block(block);
            matches!(activity, Activity::Essentials(_) | Activity::LessonSheet(_))
        });
        let can_wait = !self.pace.is_short_on_time || !is_first || self.kept_for_code > 0;
        let reading = match can_wait {
            true => readings
                .find(|it| minutes(it) <= self.settings.minutes)
                .filter(fits),
            false => readings.find(fits),
        };
        let is_added = reading.is_some_and(|reading| self.add(reading));
        if is_added {
            self.add(questions);
        }
        is_added
    }

    /// Schedules the cheat sheet of a lesson that the learner seems to know, and a few questions to confirm that.
    fn schedule_refresher(&mut self) {
        let known = self.course.lessons_read().find(|it| it.needs_refresher);
        let Some(&lesson) = known else {
            return;
        };
        let sheet = StudyBlock::refresher(lesson.number);
        let why = "if you miss them, the full lesson comes back";
        let questions = StudyBlock::lesson_quiz(lesson.number, QUESTIONS_MIN.min(lesson.open), why);
        if self.has_room_for(sheet.minutes + questions.minutes, 2 * CHALLENGE_MINUTES) {
            self.add(sheet);
            self.add(questions);
        }
    }

    fn schedule_model_answer(&mut self) -> bool {
        let unrehearsed = self.course.lessons_read().find(|it| !it.is_rehearsed);
        let reading = unrehearsed.map(|lesson| StudyBlock::model_answer_reading(lesson.number));
        reading.is_some_and(|reading| self.add_if_balanced(reading))
    }

    fn schedule_deep_dive(&mut self) -> bool {
        let dive = self
            .course
            .next_deep_dive(self.left.max(DIVE_MINUTES_USUAL));
        dive.is_some_and(|dive| self.add_if_balanced(StudyBlock::deep_dive(dive)))
    }

    /// Schedules a deep dive if that brings the deep dives closer to their share.
    fn schedule_deep_dive_if_behind(&mut self) {
        let behind = self.pace.dives_due - self.course.spent.dives;
        if let Some(dive) = self
            .course
            .next_deep_dive(self.left.max(DIVE_MINUTES_USUAL))
            && f64::from(dive.minutes) <= 2.0 * behind
        {
            self.add_if_balanced(StudyBlock::deep_dive(dive));
        }
    }

    /// Returns how many of `available` questions to add to today's, or 0 if that would be too few to be worth a task.
    fn questions_to_add(&self, activity: Activity<'_>, available: u32) -> u32 {
        let count = available.min(questions_fitting_in_minutes(self.left).min(QUESTIONS_STEP));
        count * u32::from(self.count(activity) + count >= QUESTIONS_MIN)
    }

    fn schedule_new_questions(&mut self) -> bool {
        let count = |number: u8, open: u32| {
            let activity = Activity::Questions(number);
            let allowed = QUESTIONS_MAX.saturating_sub(self.count(activity));
            self.questions_to_add(activity, open.min(allowed))
        };
        let lesson = self
            .course
            .least_practiced_lesson(|lesson| count(lesson.number, lesson.open) > 0);
        let why = "you haven't seen these yet";
        let questions =
            lesson.map(|it| StudyBlock::lesson_quiz(it.number, count(it.number, it.open), why));
        questions.is_some_and(|questions| self.add_if_balanced(questions))
    }

    fn schedule_review(&mut self) -> bool {
        let count = self.questions_to_add(Activity::Review, self.course.due_question_count());
        self.add_if_balanced(StudyBlock::review_quiz(count))
    }

    fn schedule_exam(&mut self) -> bool {
        let count = self.questions_to_add(Activity::Exam, self.course.exam_questions);
        self.add_if_balanced(StudyBlock::exam(count))
    }

    /// Schedules as much of the next exercise as fits in `budget` minutes, which it reduces. Returns whether it did.
    fn schedule_exercise(&mut self, budget: &mut u32) -> bool {
        let mut lengths = (EXERCISE_MINUTES_MIN..=*budget).rev();
        let room = lengths.find(|minutes| self.has_room_for(*minutes, 0));
        let (Some(offer), Some(room)) = (self.course.next_exercise(), room) else {
            return false;
        };
        let exercise = StudyBlock::exercise(offer, offer.minutes.min(room));
        *budget -= exercise.minutes;
        self.add(exercise)
    }

    /// Returns the unpassed challenges of the lessons that the learner has studied.
    fn ready_challenges(&self) -> impl Iterator<Item = &'static ChallengeOutline> {
        let unpassed = self.course.challenges.unpassed();
        unpassed.filter(|challenge| self.course.has_studied(challenge.lesson))
    }

    /// Schedules what the last interview's report said to fix. A challenge still waits for its lesson.
    fn schedule_assigned_challenges(&mut self) {
        for (challenge, is_review) in self.course.challenges.assigned() {
            let mut block = match is_review {
                true => StudyBlock::challenge_review(challenge),
                false => StudyBlock::challenge(challenge),
            };
            "your last interview showed this gap".clone_into(&mut block.why);
            if self.days > 0 && (is_review || self.course.has_studied(challenge.lesson)) {
                self.add(block);
            }
        }
    }

    /// Puts the waiting challenges ahead of the next lesson, unless that would cost a lesson or stall a learner who
    /// skips them.
    fn catch_up_on_challenges(&mut self) {
        let has_next_lesson = self.course.unread_lessons().next().is_some();
        if has_next_lesson && !self.pace.is_short_on_time && !self.course.challenges.has_skipped() {
            while self.schedule_new_challenge() {}
        }
    }

    fn schedule_new_challenge(&mut self) -> bool {
        let next = self.ready_challenges().next();
        next.is_some_and(|challenge| self.add(StudyBlock::challenge(challenge)))
    }

    fn schedule_extra_challenge(&mut self) -> bool {
        let next = self.course.challenges.unpassed_extras().next();
        let is_course_done =
            self.course.unread_lessons().next().is_none() && self.days > self.settings.last_days();
        next.is_some_and(|challenge| is_course_done && self.add(StudyBlock::challenge(challenge)))
    }

    fn schedule_challenge_review(&mut self) -> bool {
        let due = self.course.challenges.due().first().copied();
        due.is_some_and(|challenge| self.add(StudyBlock::challenge_review(challenge)))
    }

    /// Returns the next drill, if the last interview practice was at least `gap_days` ago.
    fn drill(&self, gap_days: i64) -> Option<StudyBlock> {
        let (phase, about) = self.course.mocks.due_drill(self.days, gap_days)?;
        Some(StudyBlock::interview_drill(
            phase,
            about,
            self.settings.level,
        ))
    }

    fn schedule_drill(&mut self, gap_days: i64) -> bool {
        self.drill(gap_days).is_some_and(|drill| self.add(drill))
    }

    fn schedule_extra_interview(&mut self) -> bool {
        self.course.lessons_read().count() >= READ_TO_REHEARSE
            && self
                .course
                .lesson(LESSON_COUNT)
                .is_some_and(|lesson| lesson.is_rehearsed)
            && self.course.mocks.allows_extra_interview(self.days)
            && self.add(StudyBlock::mock_interview(0, self.settings.level))
    }

    fn answers_left(&self) -> u32 {
        let most = ANSWERS_MAX.max(self.settings.minutes / MINUTES_PER_ANSWER);
        most.min(self.course.prompts)
            .saturating_sub(self.count(Activity::Speaking))
    }

    fn schedule_spoken_answer(&mut self) -> bool {
        self.answers_left() > 0 && self.add(StudyBlock::speaking_practice(None, 1))
    }
}
