//! The released lengths of the course's texts. The plan now takes its times from the path's units.

use crate::internal::path::units;
use crate::lesson::LESSON_COUNT;
use crate::plan::{ReadingLength, WORDS_PER_MINUTE};

/// The typical time to read a cheat sheet, and a lesson's model answer, in minutes.
const SHEET_MINUTES: u32 = 4;
const MODEL_ANSWER_MINUTES: u32 = 5;

impl ReadingLength {
    /// The typical length of the cheat sheet for the whole course.
    pub const COURSE_SHEET: Self = Self::from_minutes(SHEET_MINUTES);
    /// The typical length of the cheat sheet for one lesson.
    pub const LESSON_SHEET: Self = Self::from_minutes(SHEET_MINUTES);

    const fn from_minutes(minutes: u32) -> Self {
        Self {
            words: minutes * WORDS_PER_MINUTE,
            labs: 0,
        }
    }

    /// Returns the length of a text that takes as long as a lesson's units. A lesson without units gets the average.
    #[must_use]
    pub fn essentials(lesson: u8) -> Self {
        let own = units().iter().filter(|unit| unit.lesson == lesson);
        Self::from_minutes(match own.map(|unit| unit.minutes).sum() {
            0 => units().iter().map(|unit| unit.minutes).sum::<u32>() / u32::from(LESSON_COUNT),
            minutes => minutes,
        })
    }

    /// Returns the typical length of a lesson's "In the interview" section.
    #[must_use]
    pub fn model_answer(_lesson: u8) -> Self {
        Self::from_minutes(MODEL_ANSWER_MINUTES)
    }
}
