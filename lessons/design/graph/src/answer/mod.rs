//! Turns a sentence into changes to a store. The challenges, the drawing from memory and the whiteboard all use this reader.
//!
//! | Module | Question |
//! |---|---|
//! | `description` | Which idea does a sentence describe, without naming it? |
//! | `wording` | Which edits can a sentence mean, and which reading comes first? |
//! | `store` | What do those edits do to a store? |

mod description;
mod store;
mod wording;

use kvorum_data_files::internal::DataFiles;

pub use store::EditedStore;
pub use wording::{
    StoreEdit, companion_notes, has_negation, has_other_numbers, ignored_words, is_padding,
    named_parts, negates_a_name, readings, split_answer, substitute_notes, unused_number_note,
    with_substitutes,
};

const WORDINGS: &str = "lessons/design/graph/wordings.toml";

pub const WORDING_DATA: DataFiles =
    DataFiles::new(&[(WORDINGS, include_bytes!("../../wordings.toml"))]);

/// The maximum length of an answer, in characters.
pub const ANSWER_CHARS_MAX: usize = 600;

/// What the reader takes from the course's texts, which are in a crate above this one. Without them, it reads only the
/// descriptions that state their own topic.
#[derive(Debug)]
pub struct CourseWords {
    pub stories: Vec<ChallengeStory>,
    /// In a list, an entry that starts with one of these words only comments on the one before it.
    pub asides: Vec<String>,
}

impl CourseWords {
    #[must_use]
    pub fn none() -> &'static Self {
        static NONE: CourseWords = CourseWords {
            stories: Vec::new(),
            asides: Vec::new(),
        };
        &NONE
    }
}

/// The words that set the topic of one challenge.
#[derive(Debug)]
pub struct ChallengeStory {
    pub id: String,
    /// The words of its goals and its story, which the learner has read.
    pub told: Vec<String>,
    /// The words of its story, its hints and its answer.
    pub subject: Vec<String>,
}
