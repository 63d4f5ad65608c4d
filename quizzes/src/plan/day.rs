//! Fills one day's study time with a mix of activities.

use super::block::{
    SPEAKING_MINUTES, StudyBlock, StudyKind, minutes_for_questions, questions_fitting_in_minutes,
};
use super::course::{CourseState, LAST_DAYS, MISSES_TO_RETURN};
use super::mocks::{DRILL_MINUTES, INTERVIEW_MINUTES};

/// The smallest number of questions that is worth scheduling as an activity.
const QUESTIONS_MIN: u32 = 3;
/// The maximum number of questions on one lesson in a single activity.
const QUESTIONS_MAX: u32 = 8;
/// The minimum remaining time for starting an exercise, in minutes.
const WORK_MIN: u32 = 10;
/// The time that is kept for other work on the day of a mock interview, in minutes.
const BESIDE_INTERVIEW_MINUTES: u32 = 15;
/// The shortest day that has both an exercise and a useful number of new questions, in minutes.
const BOTH_MINUTES: u32 = 60;
/// The typical time for a lesson and its first questions, in minutes.
const LESSON_MINUTES: u32 = 22;
/// The number of study days that may go to a drill or a mock interview when lessons are still unread.
const SPARE_DAYS: i64 = 3;
/// One spoken answer and one model answer are scheduled per this many minutes of daily study time.
const MINUTES_AN_ANSWER: u32 = 30;
/// Review normally gets the daily study time divided by this number. It gets more if the backlog exceeds one day.
const REVIEW_USUAL: u32 = 6;
/// When this many lessons are read but barely practiced, their questions are scheduled before any new lesson.
const UNASKED_MAX: usize = 2;
/// At most one known lesson is refreshed per this many minutes of daily study time.
const REFRESHER_EVERY_MINUTES: u32 = 20;
/// The maximum number of spoken answers per day.
const ANSWERS_MAX: u32 = 10;

/// Plans the activities for a day that is `days` days before the interview, and advances `course` accordingly.
/// `minutes` is the daily study time, of which `left` minutes are still unscheduled.
pub(super) fn plan_day(
    course: &mut CourseState,
    days: i64,
    minutes: u32,
    left: u32,
) -> Vec<StudyBlock> {
    let is_last = course.is_final_review_day(days);
    let mut day = DayPlanner {
        course,
        days,
        minutes,
        left,
        blocks: Vec::new(),
    };
    let read = day.course.lessons_read().count();
    let has_interview = day.course.mocks.is_full_interview_due(days, read);
    // An interview can't be split across days, so a short day gets longer instead.
    let longer = minutes.max(INTERVIEW_MINUTES + minutes.min(BESIDE_INTERVIEW_MINUTES));
    if has_interview {
        day.left = (left + longer - minutes).saturating_sub(INTERVIEW_MINUTES);
    }
    match is_last {
        true => day.schedule_final_review(),
        false => day.schedule_study(),
    }
    if has_interview {
        day.left += INTERVIEW_MINUTES;
        let planned: u32 = day.blocks.iter().map(|block| block.minutes).sum();
        let is_staff = day.course.includes_staff_chapter();
        day.try_add(StudyBlock::mock_interview(
            (planned + INTERVIEW_MINUTES).saturating_sub(left),
            is_staff,
        ));
    }
    day.blocks
}

struct DayPlanner<'c> {
    course: &'c mut CourseState,
    days: i64,
    minutes: u32,
    left: u32,
    blocks: Vec<StudyBlock>,
}

impl DayPlanner<'_> {
    /// Schedules `block` if it fits in the remaining time, and returns whether it did.
    fn try_add(&mut self, block: StudyBlock) -> bool {
        if block.minutes == 0 || block.minutes > self.left {
            return false;
        }
        self.left -= block.minutes;
        self.course.apply_completed_block(&block, self.days);
        self.blocks.push(block);
        true
    }

    fn schedule_study(&mut self) {
        if self.days <= LAST_DAYS {
            self.try_add(StudyBlock::cheat_sheet(
                "get an overview, because time is short",
            ));
        }
        let read = self.course.lessons_read().count();
        // The first drill displaces a lesson only on every other day, so that skipping it doesn't stall the course.
        let is_whole_day = self.left == self.minutes;
        let is_drill_day = self.days <= LAST_DAYS || read > 0 && is_whole_day && self.days % 2 == 0;
        if self.course.mocks.has_never_practiced() && is_drill_day && self.days > 0 {
            self.schedule_drill();
        }
        let has_backlog =
            self.course.due_question_count() > questions_fitting_in_minutes(self.minutes);
        let is_caught_up = !has_backlog && self.course.unpracticed_lessons().count() < UNASKED_MAX;
        if is_caught_up || self.is_short_on_time() {
            while self.schedule_lesson() && self.is_short_on_time() {}
        }
        if read > 0 {
            self.schedule_drill();
        }
        let answers = ((self.minutes + 10) / MINUTES_AN_ANSWER).min(ANSWERS_MAX);
        let answers = answers.min(self.left / SPEAKING_MINUTES);
        let aloud = self.speaking_blocks(answers);
        let kept: u32 = aloud.iter().map(|block| block.minutes).sum();
        self.left -= kept;
        let has_new_work = self.course.lessons.iter().any(|lesson| lesson.open > 0);
        self.schedule_review(match has_backlog || !has_new_work {
            true => self.left * 2 / 3,
            false => self.left.min(self.minutes / REVIEW_USUAL),
        });
        for _ in 0..self.minutes.div_ceil(REFRESHER_EVERY_MINUTES) {
            self.schedule_refresher();
        }
        // Exercises leave room for new questions. A short day can't hold both, so they take turns.
        let mut building = match has_new_work {
            true if self.minutes < BOTH_MINUTES && self.days % 2 == 0 => 0,
            true => (self.minutes / 2).max(WORK_MIN),
            false => self.minutes,
        };
        while self.schedule_exercise(&mut building) || is_caught_up && self.schedule_lesson() {}
        self.schedule_extra_questions();
        self.left += kept;
        for block in aloud {
            self.try_add(block);
        }
    }

    /// Returns whether the remaining lessons need all the remaining study days.
    fn is_short_on_time(&self) -> bool {
        let per_day = i64::from((self.minutes / LESSON_MINUTES).max(1));
        let room = (self.days - LAST_DAYS - SPARE_DAYS).max(0) * per_day;
        self.course.unread_lessons().count() as i64 > room
    }

    fn schedule_drill(&mut self) {
        let read = self.course.lessons_read().count();
        if let Some((phase, about)) = self.course.mocks.due_drill(self.days, read) {
            self.try_add(StudyBlock::interview_drill(phase, about));
        }
    }

    /// Returns the day's speaking practice, with at most `answers` spoken answers. A lesson's first spoken answer
    /// follows its model answer, and so shows in the progress database that the model answer was read.
    fn speaking_blocks(&self, answers: u32) -> Vec<StudyBlock> {
        let (mut blocks, mut left, mut spoken) = (Vec::new(), self.left, 0);
        for lesson in self
            .course
            .lessons_read()
            .filter(|lesson| !lesson.is_rehearsed)
        {
            let reading = StudyBlock::model_answer_reading(lesson.number);
            let minutes = reading.minutes + SPEAKING_MINUTES;
            if spoken == answers || minutes > left {
                break;
            }
            blocks.extend([
                reading,
                StudyBlock::speaking_practice(Some(lesson.number), 1),
            ]);
            (left, spoken) = (left - minutes, spoken + 1);
        }
        let latest = self
            .course
            .lessons_read()
            .rfind(|lesson| lesson.is_rehearsed);
        if let Some(lesson) = latest.filter(|_| blocks.is_empty() && answers > 0) {
            let has_others = self
                .course
                .lessons
                .iter()
                .any(|lesson| !lesson.is_rehearsed);
            blocks.push(StudyBlock::speaking_practice(
                has_others.then_some(lesson.number),
                answers,
            ));
        }
        blocks
    }

    /// Plans one of the final days, with the exam, review and speaking practice. The day of the interview gets only a
    /// light warm-up.
    fn schedule_final_review(&mut self) {
        if self.days == 0 {
            self.left /= 2;
        }
        if self.days <= 1 {
            self.try_add(StudyBlock::cheat_sheet("review only, with no new material"));
        }
        if self.course.mocks.has_never_practiced() && self.left >= DRILL_MINUTES + SPEAKING_MINUTES
        {
            self.schedule_drill();
        }
        if self.days > 1 {
            self.schedule_exam(questions_fitting_in_minutes(self.left / 2));
        }
        if self.days > 0 {
            self.schedule_review(self.left * 2 / 3);
        }
        let answers = (self.left / SPEAKING_MINUTES).min(ANSWERS_MAX);
        if answers > 0 {
            self.try_add(StudyBlock::speaking_practice(None, answers));
        }
    }

    fn schedule_exam(&mut self, fitting: u32) {
        let count = fitting.min(self.course.held_back);
        if count >= QUESTIONS_MIN {
            self.try_add(StudyBlock::exam(count));
        }
    }

    fn schedule_review(&mut self, minutes: u32) {
        let count = self
            .course
            .due_question_count()
            .min(questions_fitting_in_minutes(minutes));
        if count >= QUESTIONS_MIN {
            self.try_add(StudyBlock::review_quiz(count));
        }
    }

    /// Schedules as much of the next exercise as fits in the day and in `budget` minutes, which it reduces. Returns
    /// whether anything was scheduled.
    fn schedule_exercise(&mut self, budget: &mut u32) -> bool {
        let room = self.left.min(*budget);
        let next = self.course.next_exercise_index(self.days, self.minutes);
        let Some(at) = next.filter(|_| room >= WORK_MIN) else {
            return false;
        };
        let offer = &self.course.offers[at];
        let minutes = offer.minutes.min(room);
        *budget -= minutes;
        self.try_add(StudyBlock::exercise(offer, minutes))
    }

    /// Schedules the cheat sheet of a lesson that the learner seems to know, and a few questions to confirm that.
    fn schedule_refresher(&mut self) {
        let Some(&lesson) = self
            .course
            .lessons_read()
            .find(|lesson| lesson.needs_refresher)
        else {
            return;
        };
        let sheet = StudyBlock::refresher(lesson.number);
        let why = "if you miss them, the full lesson comes back";
        let questions = StudyBlock::lesson_quiz(lesson.number, QUESTIONS_MIN, why);
        if sheet.minutes + questions.minutes <= self.left {
            self.try_add(sheet);
            self.try_add(questions);
        }
    }

    /// Schedules the next lesson, followed by a few questions while it is fresh.
    fn schedule_lesson(&mut self) -> bool {
        let Some((lesson, has_time)) = self
            .course
            .next_lesson_and_whether_all_fit(self.days, self.minutes)
        else {
            return false;
        };
        let state = self
            .course
            .unread_lessons()
            .find(|one| one.number == lesson);
        let missed = state.map_or(0, |state| state.missed);
        let returned = format!("you missed {missed} of its questions");
        let why = match has_time {
            _ if missed >= MISSES_TO_RETURN => returned.as_str(),
            true => "this is your next lesson",
            false => "time is short, and this topic comes up most in interviews",
        };
        // A lesson waits for a day with room for it. It is shortened only if no day has room, or none is to spare.
        let has_read = self
            .blocks
            .iter()
            .any(|block| block.work == StudyKind::Reading);
        let room = match self.is_short_on_time() && !has_read {
            true => self.left,
            false => self.minutes,
        };
        let fits = |block: &StudyBlock, minutes| {
            block.minutes + minutes_for_questions(QUESTIONS_MIN) <= minutes
        };
        let mut readings = StudyBlock::reading_alternatives(lesson, why).into_iter();
        let reading = readings.find(|block| fits(block, room));
        let Some(reading) = reading.filter(|block| fits(block, self.left)) else {
            return false;
        };
        self.try_add(reading)
            && self.try_add(StudyBlock::lesson_quiz(
                lesson,
                QUESTIONS_MIN,
                "test yourself while the lesson is fresh",
            ))
    }

    /// Spends the leftover time on new questions. It extends today's sets of questions, and then adds a set for each
    /// other lesson, starting with those that were barely practiced.
    fn schedule_extra_questions(&mut self) {
        let mut asked = Vec::new();
        for block in &mut self.blocks {
            let mut lessons = self.course.lessons.iter();
            let lesson = lessons.find(|one| Some(one.number) == block.lesson);
            let Some(&lesson) = lesson.filter(|_| block.work == StudyKind::Questions) else {
                continue;
            };
            let most = questions_fitting_in_minutes(self.left + block.minutes).min(QUESTIONS_MAX);
            let more = most.saturating_sub(block.count).min(lesson.open);
            let whole = StudyBlock::lesson_quiz(lesson.number, block.count + more, &block.why);
            self.left = self.left + block.minutes - whole.minutes;
            self.course.apply_completed_block(
                &StudyBlock::lesson_quiz(lesson.number, more, ""),
                self.days,
            );
            *block = whole;
            asked.push(lesson.number);
        }
        while questions_fitting_in_minutes(self.left) >= QUESTIONS_MIN {
            let is_allowed = |lesson| !asked.contains(&lesson);
            let unasked = self
                .course
                .unpracticed_lessons()
                .find(|one| is_allowed(one.number));
            let Some(lesson) = unasked.or_else(|| self.course.least_practiced_lesson(is_allowed))
            else {
                return;
            };
            let count = questions_fitting_in_minutes(self.left)
                .min(lesson.open)
                .min(QUESTIONS_MAX);
            asked.push(lesson.number);
            self.try_add(StudyBlock::lesson_quiz(
                lesson.number,
                count,
                "you haven't seen these yet",
            ));
        }
    }
}
