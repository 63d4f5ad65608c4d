//! What readers predict of a lab, and what is said to those who are wrong: `book/predictions.toml`.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The predictions that a lab offers.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LabGuesses {
    /// What it prints, in short.
    pub right: String,
    /// What it does not.
    pub wrong: Vec<WrongGuess>,
}

/// A prediction that tempts.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct WrongGuess {
    /// As a reader would type it.
    pub answer: String,
    /// The id of the misconception that it shows.
    pub misconception: Option<String>,
    /// Why this run goes otherwise.
    pub feedback: String,
}

impl LabGuesses {
    /// Those of all labs, by their paths.
    ///
    /// # Errors
    /// Says where the text is wrong.
    pub fn read(text: &str) -> Result<BTreeMap<String, Self>, String> {
        toml::from_str(text).map_err(|wrong| wrong.to_string())
    }

    /// All answers, in an order that gives nothing away.
    #[must_use]
    pub fn offered(&self) -> Vec<&str> {
        let mut all: Vec<&str> = self
            .wrong
            .iter()
            .map(|wrong| wrong.answer.as_str())
            .collect();
        all.push(&self.right);
        all.sort_unstable();
        all
    }
}
