//! Splits people's text into words, and scans it for the names of parts.

mod mention;
mod words;

pub use mention::{PartMention, mentioned_parts};
pub use words::{Tokenizer, is_misspelling, split_words, stem};
