//! Turns exact text into changes to a store, for the challenges, the drawing from memory and the whiteboard. Any other text
//! changes nothing.
//!
//! | Module | Question |
//! |---|---|
//! | `exact` | Which edits does a text state, if all of it fits the grammar? |
//! | `suggest` | Which parts does other text bring up for the user to choose from? |
//! | `store` | What do the edits do to a store? |

mod exact;
mod store;
mod suggest;

pub use exact::{ExactReader, StoreEdit, find_bundle, is_same_text, read_exact};
pub use store::{ChoiceRow, EditedStore};
pub use suggest::{PartSuggestion, describe_inexact, suggest_parts};

/// The maximum length of an answer, in characters.
pub const ANSWER_CHARS_MAX: usize = 600;
