//! The hints and the model answer. Neither needs a run, because the course's answer passes after any try.

use super::StoreChallenge;
use super::answer::AnswerEdit;
use super::course::build_model;
use crate::challenge::{HINT_COUNT, HintStyle};

impl StoreChallenge {
    /// Returns the hints for a learner whose design fails.
    pub(crate) fn written_hints(&self, style: HintStyle) -> [String; HINT_COUNT] {
        let ([first, second], words) = (self.stage.hints.clone(), &self.stage.answers[0].0);
        let last = match style {
            HintStyle::Page => format!("Type \"{words}\"."),
            HintStyle::Terminal => format!("Run `kvorum challenge answer \"{words}\"`."),
        };
        [first, second, last]
    }

    pub(crate) fn hints(&self, text: &str, style: HintStyle) -> [String; HINT_COUNT] {
        let [first, second, last] = self.written_hints(style);
        match self.read(text) {
            Err(problem) => [
                format!("The design can't run yet: {problem}"),
                second,
                style.start_over(),
            ],
            Ok(design) if self.first_unmet(&design).is_none() => {
                [style.run_it(), style.run_it(), style.run_it()]
            }
            Ok(_) => [first, second, last],
        }
    }

    /// Returns the course's own answer, and what it changes in the store that the challenge opens with.
    pub(crate) fn model_answer(&self) -> (String, AnswerEdit) {
        let words = self.stage.answers[0].0.clone();
        let edit = self.stage.apply_model(&self.opening_text());
        (words, edit)
    }

    pub(crate) fn solution(&self) -> String {
        build_model(&self.path).drawing.to_toml()
    }
}
