//! Fills one day's study time with a mix of activities.

use super::block::{READING_MINUTES, StudyBlock, StudyKind, minutes_for, questions_in};
use super::course::{CourseState, LAST_DAYS};

/// The smallest number of questions that is worth scheduling as an activity.
const QUESTIONS_MIN: u32 = 3;
/// The maximum number of questions on one lesson in a single activity.
const QUESTIONS_MAX: u32 = 8;
/// The minimum remaining time for starting a lesson or an exercise, in minutes.
const WORK_MIN: u32 = 10;
/// The shortest reading session worth scheduling, in minutes. On a short day, half the daily time is enough.
const READING_LEAST: u32 = 15;
/// One spoken answer is scheduled per this many minutes of daily study time.
const MINUTES_AN_ANSWER: u32 = 30;
/// Review normally gets the daily study time divided by this number. It gets more if the backlog exceeds one day.
const REVIEW_USUAL: u32 = 6;
/// When this many lessons are read but barely practiced, their questions are scheduled before any new lesson.
const UNASKED_MAX: usize = 2;
/// The maximum number of spoken answers per day.
const ANSWERS_MAX: u32 = 10;

/// Plans the activities for a day that is `days` days before the interview, and advances `course` accordingly.
/// `minutes` is the daily study time, of which `left` minutes are still unscheduled.
pub(super) fn work(
    course: &mut CourseState,
    days: i64,
    minutes: u32,
    left: u32,
) -> Vec<StudyBlock> {
    let is_last = course.is_last(days);
    let mut day = Day {
        course,
        days,
        minutes,
        left,
        blocks: Vec::new(),
    };
    match is_last {
        true => day.rehearse(),
        false => day.study(),
    }
    day.blocks
}

struct Day<'c> {
    course: &'c mut CourseState,
    days: i64,
    minutes: u32,
    left: u32,
    blocks: Vec<StudyBlock>,
}

impl Day<'_> {
    /// Schedules `block` if it fits in the remaining time, and returns whether it did.
    fn add(&mut self, block: StudyBlock) -> bool {
        if block.minutes == 0 || block.minutes > self.left {
            return false;
        }
        self.left -= block.minutes;
        self.course.worked(&block);
        self.blocks.push(block);
        true
    }

    fn study(&mut self) {
        if self.days <= LAST_DAYS {
            self.add(StudyBlock::sheet("get an overview, because time is short"));
        } else if self.course.unplaced > 0 {
            self.add(StudyBlock::placement(self.course.unplaced));
        }
        let latest = self.course.read().next_back().map(|lesson| lesson.number);
        let answers = (self.minutes + 10) / MINUTES_AN_ANSWER;
        let aloud =
            latest.map(|lesson| StudyBlock::speaking(Some(lesson), answers.min(ANSWERS_MAX)));
        let aloud = aloud.filter(|aloud| aloud.minutes < self.left);
        let kept = aloud.as_ref().map_or(0, |aloud| aloud.minutes);
        self.left -= kept;
        let has_backlog = self.course.due() > questions_in(self.minutes);
        self.review(match has_backlog {
            true => self.left * 2 / 3,
            false => self.minutes / REVIEW_USUAL,
        });
        if self.course.unasked().count() >= UNASKED_MAX {
            for _ in 0..UNASKED_MAX {
                self.ask_soon();
            }
        }
        while self.left >= WORK_MIN && (self.build() || self.read()) {}
        self.ask_more();
        self.left += kept;
        if let Some(aloud) = aloud {
            self.add(aloud);
        }
    }

    /// Plans one of the final days, with the exam, review and speaking practice. The day of the interview gets only a
    /// light warm-up.
    fn rehearse(&mut self) {
        match self.days {
            0 => self.left /= 2,
            1 => {}
            _ => self.exam(questions_in(self.left / 2)),
        }
        if self.days <= 1 {
            self.add(StudyBlock::sheet("review only, with no new material"));
        }
        if self.days > 0 {
            self.review(self.left / 2);
        }
        let answers = (self.left / 2).min(ANSWERS_MAX);
        if answers > 0 {
            self.add(StudyBlock::speaking(None, answers));
        }
    }

    fn exam(&mut self, fitting: u32) {
        let count = fitting.min(self.course.held_back);
        if count >= QUESTIONS_MIN {
            self.add(StudyBlock::exam(count));
        }
    }

    fn review(&mut self, minutes: u32) {
        let count = self.course.due().min(questions_in(minutes));
        if count >= QUESTIONS_MIN {
            self.add(StudyBlock::review(count));
        }
    }

    /// Schedules questions on the first lesson that was read but barely practiced.
    fn ask_soon(&mut self) {
        let count = questions_in(self.left / 2).min(QUESTIONS_MAX);
        let Some(lesson) = self.course.unasked().next() else {
            return;
        };
        let (lesson, count) = (lesson.number, count.min(lesson.open));
        if count >= QUESTIONS_MIN {
            self.add(StudyBlock::questions(
                lesson,
                count,
                "check what you remember",
            ));
        }
    }

    /// Schedules as much of the next exercise as fits in the day. Returns whether anything was scheduled.
    fn build(&mut self) -> bool {
        let Some(at) = self.course.next_exercise(self.days, self.minutes) else {
            return false;
        };
        let offer = &self.course.offers[at];
        self.add(StudyBlock::exercise(offer, offer.minutes.min(self.left)))
    }

    /// Schedules the next lesson, followed by a few questions while it is fresh. Those answers also show in the
    /// progress database that the lesson was read.
    fn read(&mut self) -> bool {
        let Some((lesson, has_time)) = self.course.next_lesson(self.days, self.minutes) else {
            return false;
        };
        let why = match has_time {
            true => "this is your next lesson",
            false => "time is short, and this topic comes up most in interviews",
        };
        let minutes = READING_MINUTES.min(self.left - minutes_for(QUESTIONS_MIN));
        if minutes < READING_LEAST.min(self.minutes / 2) {
            return false;
        }
        self.add(StudyBlock::reading(lesson, minutes, why))
            && self.add(StudyBlock::questions(
                lesson,
                QUESTIONS_MIN,
                "test yourself while the lesson is fresh",
            ))
    }

    /// Uses the leftover time to extend the day's final set of questions, or else to practice the lesson with the most
    /// unseen questions.
    fn ask_more(&mut self) {
        let spare = questions_in(self.left);
        let last = self.blocks.last_mut();
        if let Some(last) = last.filter(|last| last.work == StudyKind::Questions) {
            let lesson = last.lesson.unwrap_or_default();
            let mut lessons = self.course.lessons.iter();
            let open = lessons.find(|one| one.number == lesson);
            let more = open.map_or(0, |lesson| lesson.open);
            let more = more
                .min(spare)
                .min(QUESTIONS_MAX.saturating_sub(last.count));
            let whole = StudyBlock::questions(lesson, last.count + more, &last.why);
            self.left = (self.left + last.minutes).saturating_sub(whole.minutes);
            self.course.worked(&StudyBlock::questions(lesson, more, ""));
            *last = whole;
            return;
        }
        let richest = self.course.read().max_by_key(|lesson| lesson.open);
        if let Some(lesson) = richest {
            let (lesson, count) = (lesson.number, spare.min(lesson.open).min(QUESTIONS_MAX));
            if count >= QUESTIONS_MIN {
                self.add(StudyBlock::questions(
                    lesson,
                    count,
                    "you haven't seen these yet",
                ));
            }
        }
    }
}
