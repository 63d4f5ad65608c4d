//! Parses `book/predictions.toml`, which lists each lab's multiple-choice predictions and the feedback for wrong ones.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The multiple-choice predictions for one lab.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LabGuesses {
    /// The correct prediction, which is a short form of the lab's output.
    pub right: String,
    /// The incorrect predictions.
    pub wrong: Vec<WrongGuess>,
}

/// A plausible but incorrect prediction.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct WrongGuess {
    /// The prediction as a reader would type it.
    pub answer: String,
    /// The id of the misconception that this prediction reveals.
    pub misconception: Option<String>,
    /// An explanation of why the lab produces a different result.
    pub feedback: String,
}

impl LabGuesses {
    /// Parses the predictions for all labs, keyed by lab path.
    ///
    /// # Errors
    /// Returns the TOML parser's message if the text is invalid.
    pub fn read(text: &str) -> Result<BTreeMap<String, Self>, String> {
        toml::from_str(text).map_err(|wrong| wrong.to_string())
    }

    /// Returns all choices in sorted order, so that the order doesn't reveal the correct one.
    #[must_use]
    pub fn sorted_choices(&self) -> Vec<&str> {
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
