//! The grade and feedback for an answer.

use serde::Serialize;

use crate::bank::Misconception;

/// The complete result of grading one answer. A terminal or web page can display it without access to the question.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct AnswerVerdict {
    /// Whether the answer counts as correct.
    pub right: bool,
    /// Whether the answer was accepted only because it is an estimate within a factor of two.
    pub by_magnitude: bool,
    /// Whether this is a short answer that the learner has yet to grade with [`crate::DrawnQuestion::grade_self_assessment`]. Until
    /// then, it isn't right, and `notes` lists the key points with none ticked.
    pub is_proposed: bool,
    /// The partial score, for an answer that has several parts.
    pub partial: Option<Partial>,
    /// The learner's answer as text, in the form that the progress database stores.
    pub answer: String,
    /// The correct answer as text.
    pub key: String,
    /// The worked calculation for a numeric answer, using this variant's values.
    pub way: Option<String>,
    /// The feedback on each part of the answer.
    pub notes: Vec<Note>,
    /// The misconceptions that the answer reveals.
    pub misconceptions: Vec<Misconception>,
    /// The explanation of the correct answer.
    pub explanation: String,
    /// A model answer to say aloud in an interview.
    pub interview: String,
    /// The citation for the facts in the question.
    pub source: String,
    /// The lesson number, starting at 1.
    pub lesson: u8,
    /// A link to the lesson section that covers this topic.
    pub anchor: String,
}

/// A partial score for an answer that has several parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Partial {
    /// The number of correct parts.
    pub hit: usize,
    /// The total number of parts.
    pub of: usize,
}

/// Feedback on one part of an answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Note {
    /// The part that the feedback refers to, such as an option's text or a key point.
    pub about: String,
    /// Whether the learner got this part right.
    pub right: bool,
    /// The feedback text.
    pub text: String,
}
