//! Grades an answer to a question variant and returns a verdict. Grading is stateless.
//!
//! The correct answer to a prediction question isn't stored. The grader runs the question's script on the engine and
//! uses its output.

mod choice;
mod free_text;
mod number;
mod ordering;
mod predict;
mod short;
mod verdict;

use std::sync::Arc;

use kvorum::script::ScriptError;

pub(crate) use choice::SEPARATOR as SEVERAL;
pub use free_text::{TOLERANCE, prediction_matches};
pub(crate) use number::format_with_unit;
pub(crate) use ordering::SEPARATOR as THEN;
pub use predict::number_in;
pub use verdict::{AnswerVerdict, Note, Partial};

use crate::answer::AnswerInput;
use crate::bank::{Body, Misconception, PrintReading};
use crate::drawn::DrawnQuestion;
use crate::simulator::StepOutput;

/// The saved text of the answer "I don't know".
pub(crate) const DONT_KNOW: &str = "(I don't know)";

/// An error that prevents grading an answer. The answer isn't saved.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum GradeError {
    /// The answer has the wrong format for this question.
    #[error("this question expects {accepts}")]
    DoesNotFit {
        /// A description of the expected format.
        accepts: String,
    },
    /// A prediction question's script can't be run. This is a bug in the question.
    #[error("the script of question {question} cannot be run: {source}")]
    Script {
        /// The question's id.
        question: String,
        /// The script error, with its location.
        source: ScriptError,
    },
    /// The script has no step with the expected label, or that step prints no number. This is a bug in the question.
    #[error("the run of question {question} has no answer at step '{ask}': {what}")]
    NoAnswer {
        /// The question's id.
        question: String,
        /// The step's label.
        ask: String,
        /// The step's output, or a description of the problem.
        what: String,
    },
}

impl DrawnQuestion<'_> {
    /// Grades an answer.
    ///
    /// # Errors
    /// Returns [`GradeError`] if the answer has the wrong format, or if a prediction question's script fails.
    pub fn grade(&self, input: &AnswerInput) -> Result<AnswerVerdict, GradeError> {
        self.grade_with_lazy_output(input, || predict::run_prediction_script(self))
    }

    /// Grades a prediction against the known output `printed`, without running the script again.
    pub(crate) fn grade_with_known_output(
        &self,
        input: &AnswerInput,
        printed: &StepOutput,
    ) -> Result<AnswerVerdict, GradeError> {
        self.grade_with_lazy_output(input, || Ok(printed.clone()))
    }

    /// Returns the verdict for "I don't know", which has the correct answer and its explanation.
    pub(crate) fn grade_dont_know(&self) -> Result<AnswerVerdict, GradeError> {
        let inputs = [
            AnswerInput::Choice(vec![1]),
            AnswerInput::Order(Vec::from_iter(1..=self.options().len())),
            AnswerInput::Number(0.0),
        ];
        let any = inputs.into_iter().find(|input| self.can_grade(input));
        let graded = self.grade(&any.unwrap_or_else(|| AnswerInput::Text(DONT_KNOW.to_owned())))?;
        Ok(AnswerVerdict {
            right: false,
            by_magnitude: false,
            is_proposed: false,
            partial: None,
            answer: DONT_KNOW.to_owned(),
            notes: Vec::new(),
            misconceptions: Vec::new(),
            ..graded
        })
    }

    fn grade_with_lazy_output(
        &self,
        input: &AnswerInput,
        printed: impl FnOnce() -> Result<StepOutput, GradeError>,
    ) -> Result<AnswerVerdict, GradeError> {
        let misfit = || GradeError::DoesNotFit {
            accepts: self.expected_format(),
        };
        if !self.can_grade(input) {
            return Err(misfit());
        }
        let judged = match (&self.question().body, input) {
            (Body::Single(choices), AnswerInput::Choice(chosen)) => {
                choice::grade_single_choice(self, choices, chosen[0])
            }
            (Body::Multiple(choices), AnswerInput::Choice(chosen)) => {
                choice::grade_multiple_select(self, choices, chosen)
            }
            (
                Body::Ordering {
                    items,
                    swapped,
                    wrong,
                },
                AnswerInput::Order(order),
            ) => ordering::grade_ordering(self, items, *swapped, wrong, order),
            (Body::Short { points, need }, AnswerInput::Text(text)) => {
                short::pending_self_assessment(points, *need, text)
            }
            (
                Body::Numeric {
                    answer,
                    scale,
                    wrong,
                },
                AnswerInput::Number(given),
            ) => Grading {
                way: number::worked_solution(self, answer, scale),
                ..number::grade_number(self, self.evaluate_validated(answer), scale, wrong, *given)
            },
            (Body::Predict { reads, wrong, .. }, _) => {
                predict::grade_prediction(self, reads, wrong, &printed()?, input)?
            }
            _ => return Err(misfit()),
        };
        Ok(self.build_verdict(judged))
    }

    /// Grades a short answer by the learner's self-assessment. `had` lists the 1-based numbers of the key points that
    /// they made.
    ///
    /// # Errors
    /// Returns [`GradeError::DoesNotFit`] if this isn't a short-answer question, or if a number is out of range.
    pub fn grade_self_assessment(&self, had: &[usize]) -> Result<AnswerVerdict, GradeError> {
        match &self.question().body {
            Body::Short { points, need }
                if had.iter().all(|at| (1..=points.len()).contains(at)) =>
            {
                Ok(self.build_verdict(short::grade_self_assessment(points, *need, had)))
            }
            _ => Err(GradeError::DoesNotFit {
                accepts: self.expected_format(),
            }),
        }
    }

    /// Runs a prediction question's script and returns the output of the step in question. Returns `None` for other
    /// question types.
    ///
    /// # Errors
    /// Returns [`GradeError`] if the script can't be run.
    pub fn run_prediction_script(&self) -> Result<Option<String>, GradeError> {
        match self.question().body {
            Body::Predict { .. } => predict::run_prediction_script(self).map(|it| Some(it.printed)),
            _ => Ok(None),
        }
    }

    /// Converts the script output `printed` into the correct answer to this prediction question.
    pub(crate) fn answer_from_output(
        &self,
        printed: &StepOutput,
    ) -> Result<AnswerInput, GradeError> {
        match &self.question().body {
            Body::Predict {
                reads: PrintReading::Number { scale, .. },
                ..
            } => predict::extract_number(self, scale, printed).map(AnswerInput::Number),
            _ => Ok(AnswerInput::Text(printed.printed.clone())),
        }
    }

    /// Runs a numeric prediction's script and returns the number in its output. Returns `None` for other question
    /// types.
    pub(crate) fn run_script_for_number(&self) -> Result<Option<f64>, GradeError> {
        match &self.question().body {
            Body::Predict {
                reads: PrintReading::Number { scale, .. },
                ..
            } => predict::extract_number(self, scale, &predict::run_prediction_script(self)?)
                .map(Some),
            _ => Ok(None),
        }
    }

    fn build_verdict(&self, judged: Grading) -> AnswerVerdict {
        let question = self.question();
        let told = |text: &str| self.fill_feedback(text, &judged.told);
        AnswerVerdict {
            right: judged.right,
            by_magnitude: judged.by_magnitude,
            way: judged.way,
            is_proposed: judged.is_proposed,
            partial: judged.partial,
            notes: judged
                .notes
                .iter()
                .map(|note| Note {
                    text: told(&note.text),
                    ..note.clone()
                })
                .collect(),
            misconceptions: deduplicate(judged.misconceptions),
            explanation: told(&question.explanation),
            interview: told(&question.interview),
            source: question.source.clone(),
            lesson: question.lesson,
            anchor: question.anchor.clone(),
            answer: judged.answer,
            key: judged.key,
        }
    }
}

/// The result of the grader for one question type. The placeholders in its notes aren't filled in yet.
#[derive(Default)]
struct Grading {
    right: bool,
    by_magnitude: bool,
    way: Option<String>,
    is_proposed: bool,
    partial: Option<Partial>,
    answer: String,
    /// The correct answer as text, including any accepted tolerance.
    key: String,
    /// The correct answer without the tolerance, which replaces the `{{answer}}` placeholder.
    told: String,
    notes: Vec<Note>,
    misconceptions: Vec<Arc<Misconception>>,
}

fn deduplicate(shown: Vec<Arc<Misconception>>) -> Vec<Misconception> {
    let mut kept: Vec<Misconception> = Vec::new();
    for misconception in shown {
        if misconception.is_named() && kept.iter().all(|earlier| earlier.id != misconception.id) {
            kept.push(misconception.as_ref().clone());
        }
    }
    kept
}
