//! The questions in `store-course.toml`, whose first lines explain their entries.

use kvorum_design::{ChoiceRow, is_same_text};
use serde::Deserialize;

use super::course::COURSE;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Question {
    ask: Option<String>,
    #[serde(default)]
    pub(super) is_row: bool,
    then: Option<String>,
    choices: Vec<WrittenChoice>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum WrittenChoice {
    Answer(String),
    Table(Choice),
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Choice {
    pub(super) text: String,
    pub(super) means: Option<String>,
    pub(super) then: Option<String>,
    pub(super) reason: Option<String>,
}

pub(super) fn find_question(id: &str) -> Option<&'static Question> {
    COURSE.questions.get(id)
}

impl Question {
    pub(super) fn ask(&self) -> &str {
        (self.ask.as_deref()).unwrap_or("Which is closest to your idea?")
    }

    pub(super) fn choices(&self) -> Vec<Choice> {
        Vec::from_iter(self.choices.iter().map(|it| {
            let mut choice = match it {
                WrittenChoice::Answer(words) => Choice {
                    text: words.clone(),
                    means: Some(words.clone()),
                    ..Choice::default()
                },
                WrittenChoice::Table(choice) => choice.clone(),
            };
            choice.then = choice.then.or(self.then.clone());
            choice
        }))
    }

    pub(super) fn texts(&self) -> Vec<String> {
        self.choices().into_iter().map(|it| it.text).collect()
    }

    /// Returns the choice whose full text the words are.
    pub(super) fn find_choice(&self, words: &str) -> Option<Choice> {
        let mut choices = self.choices().into_iter();
        choices.find(|it| is_same_text(&it.text, words))
    }

    /// Returns this row and those that always follow it. Any other question has none.
    pub(super) fn rows(&self) -> Vec<ChoiceRow> {
        let all = core::iter::successors(Some(self), |it| find_question(it.then.as_ref()?));
        Vec::from_iter(all.take_while(|it| it.is_row).map(|it| ChoiceRow {
            ask: it.ask().to_owned(),
            choices: it.texts(),
        }))
    }
}
