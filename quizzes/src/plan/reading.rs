//! Estimates the time to read a text.

/// The assumed speed for reading unfamiliar technical text, in words per minute.
const WORDS_PER_MINUTE: u32 = 160;
/// The time to predict a lab's result, run it and read the explanation, in minutes.
const LAB_MINUTES: u32 = 2;

/// The length of a text that the plan schedules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadingLength {
    /// The number of words.
    pub words: u32,
    /// The number of labs.
    pub labs: u32,
}

impl ReadingLength {
    /// Returns the time to read the text and run its labs, in minutes.
    #[must_use]
    pub fn minutes(self) -> u32 {
        let nearest = self.words.saturating_add(WORDS_PER_MINUTE / 2) / WORDS_PER_MINUTE;
        nearest.max(self.words.min(1)) + self.labs * LAB_MINUTES
    }
}
