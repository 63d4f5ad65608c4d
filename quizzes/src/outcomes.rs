//! The choices of a prediction that has steps. They are the outcomes that its author listed, so showing them
//! doesn't run the script. The linter checks that exactly one of them happens in every variant.

use std::cell::RefCell;

use crate::answer::AnswerInput;
use crate::bank::{Body, PrintReading, Question, Scale};
use crate::drawn::DrawnQuestion;
use crate::grade::{format_with_unit, prediction_matches};
use crate::spoken::spoken_result;

/// One choice of a prediction.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Outcome {
    pub label: String,
    /// The output or the number that the choice stands for.
    pub prediction: AnswerInput,
}

/// The most questions whose number of choices is remembered.
const COUNTED_QUESTIONS_MAX: usize = 1024;

thread_local! {
    /// The number of choices of each question's revision, sorted by revision.
    static OUTCOME_COUNTS: RefCell<Vec<(String, usize)>> = const { RefCell::new(Vec::new()) };
}

/// Returns the number of choices in a question's first variant. It remembers the result, because choosing the next
/// question asks for every question in the bank.
pub(crate) fn count_outcomes(question: &Question) -> usize {
    OUTCOME_COUNTS.with_borrow_mut(|counts| {
        match counts.binary_search_by(|it| it.0.cmp(&question.revision)) {
            Ok(index) => counts[index].1,
            Err(index) => {
                let count = DrawnQuestion::new(question, 0).outcomes().len();
                if counts.len() < COUNTED_QUESTIONS_MAX {
                    counts.insert(index, (question.revision.clone(), count));
                }
                count
            }
        }
    })
}

/// Returns the values in an output. Siblings have no order.
fn values(output: &str) -> Vec<&str> {
    let mut values = Vec::from_iter(output.split(", "));
    values.sort_unstable();
    values
}

impl DrawnQuestion<'_> {
    /// Returns the choices in an order that doesn't depend on the answer. Other kinds of question have none.
    pub(crate) fn outcomes(&self) -> Vec<Outcome> {
        let question = self.question();
        let Body::Predict {
            ask, reads, wrong, ..
        } = &question.body
        else {
            return Vec::new();
        };
        if !question.has_steps() {
            return Vec::new();
        }
        let listed = wrong.iter().map(|wrong| wrong.answer.as_str());
        match reads {
            PrintReading::Number { scale, fair } => {
                self.numeric_outcomes(listed.chain([fair.as_str()]), scale)
            }
            PrintReading::Text => self.text_outcomes(listed, ask),
        }
    }

    fn numeric_outcomes<'f>(
        &self,
        formulas: impl Iterator<Item = &'f str>,
        scale: &Scale,
    ) -> Vec<Outcome> {
        let mut values = Vec::from_iter(formulas.map(|it| self.evaluate_validated(it)));
        values.sort_by(f64::total_cmp);
        // Decimals would single out the choice that was calculated by division.
        let shown = |value: f64| match scale.tolerance >= 1.0 {
            true => value.round(),
            false => value,
        };
        values.dedup_by(|one, other| shown(*one) == shown(*other));
        let outcome = |value| Outcome {
            label: format_with_unit(shown(value), scale),
            prediction: AnswerInput::Number(value),
        };
        values.into_iter().map(outcome).collect()
    }

    fn text_outcomes<'t>(&self, listed: impl Iterator<Item = &'t str>, ask: &str) -> Vec<Outcome> {
        let script = self.script().unwrap_or_default();
        let mut commands = script.lines().map(str::trim);
        let command = commands.find_map(|line| line.strip_prefix(ask)?.strip_prefix(':'));
        let mut outputs: Vec<String> = Vec::new();
        for output in listed.map(|it| self.fill_placeholders(it)) {
            // An outcome is blank in the variants that it doesn't apply to.
            if !output.is_empty() && !outputs.iter().any(|it| values(it) == values(&output)) {
                outputs.push(output);
            }
        }
        outputs.sort_by_cached_key(|output| {
            let is_absence = output.starts_with("(nothing)");
            let number = output.parse::<i64>().ok();
            let count = output.split(',').count();
            let kind = (output.starts_with("error "), is_absence, count);
            (kind, number, output.clone())
        });
        let outcome = |output: String| Outcome {
            label: spoken_result(command.unwrap_or_default().trim(), &output),
            prediction: AnswerInput::Text(output),
        };
        outputs.into_iter().map(outcome).collect()
    }

    /// Returns the position of the only choice that a typed answer describes.
    pub(crate) fn find_described_outcome(&self, line: &str) -> Option<usize> {
        let line = line.replace('$', "");
        let mut described = (1..).zip(self.outcomes()).filter(|(_, outcome)| {
            matches!(&outcome.prediction, AnswerInput::Text(output) if prediction_matches(output, &line))
        });
        let (position, _) = described.next()?;
        described.next().is_none().then_some(position)
    }
}
