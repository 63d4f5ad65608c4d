//! The form of a question that is sent to a web page. It has everything needed to ask the question, and nothing that
//! reveals the answer.

use serde::Serialize;

use crate::bank::{Body, PrintReading};
use crate::drawn::DrawnQuestion;

/// One variant of a question, without its answer key. The page submits an answer together with the same `id` and
/// `seed`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct QuestionView {
    /// The question's UUID.
    pub id: String,
    /// A hash that identifies this version of the question's text.
    pub revision: String,
    /// The seed that chose the parameters and the option order.
    pub seed: u64,
    /// The lesson number, starting at 1.
    pub lesson: u8,
    /// The question type: `single`, `multiple`, `numeric`, `ordering`, `short` or `predict`.
    pub kind: &'static str,
    /// The difficulty, from 1 to 5.
    pub difficulty: u8,
    /// The question's categories, such as `mechanism` or `failure`.
    pub tags: Vec<String>,
    /// The text of the question.
    pub stem: String,
    /// The scenario script of a prediction question, unless the stem tells its steps in words.
    pub script: Option<String>,
    /// The options or ordering items in display order. Answers refer to the first one as position 1.
    pub options: Vec<String>,
    /// The unit of a numeric answer.
    pub unit: Option<String>,
    /// The JSON name of the [`crate::AnswerInput`] variant to submit: `choice`, `number`, `order` or `text`.
    pub input: &'static str,
    /// A description of the expected answer format.
    pub accepts: String,
    /// A hint that doesn't give the answer away.
    pub hint: String,
}

impl DrawnQuestion<'_> {
    /// Returns the parts of this variant that a web page may show before it is answered.
    #[must_use]
    pub fn view(&self) -> QuestionView {
        let question = self.question();
        let (input, unit) = match &question.body {
            Body::Single(_) | Body::Multiple(_) => ("choice", None),
            _ if question.has_steps() => ("choice", None),
            Body::Ordering { .. } => ("order", None),
            Body::Numeric { scale, .. }
            | Body::Predict {
                reads: PrintReading::Number { scale, .. },
                ..
            } => ("number", Some(scale.unit.clone())),
            Body::Short { .. } | Body::Predict { .. } => ("text", None),
        };
        QuestionView {
            id: question.id.to_string(),
            revision: question.revision.clone(),
            seed: self.seed(),
            lesson: question.lesson,
            kind: question.body.kind(),
            difficulty: question.difficulty,
            tags: question.tags.clone(),
            stem: self.stem(),
            script: self.displayed_script(),
            options: self.options(),
            unit,
            input,
            accepts: self.expected_format(),
            hint: self.hint(),
        }
    }
}
