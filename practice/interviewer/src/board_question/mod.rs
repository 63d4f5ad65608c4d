//! Multiple-choice questions about the candidate's own design, which a run of that design judges.
//!
//! | Module | Responsibility |
//! |---|---|
//! | `template` | reads `predictions.toml` |
//! | `subject` | finds the boxes that a template applies to |
//! | `experiment` | gets the options and the right answer from runs |
//! | `prediction` | chooses the questions for a deep dive and for the first run |
//! | `answer` | reads and grades a typed answer |
//! | `record` | reads questions and answers back from the journal |
//! | `dialog` | asks a question, and gives its result |

mod answer;
mod dialog;
mod experiment;
mod prediction;
mod record;
mod subject;
mod template;
/// Returns the design file and the steps of the run behind a board question, if the entry at `index` gives its result.
/// A load run has no steps.
#[must_use]
pub fn board_question_run(
    session: &crate::session::Session,
    index: usize,
) -> Option<(String, Vec<kvorum_design_check::CounterexampleStep>)> {
    let mut asked = asked_questions(&session.transcript).into_iter();
    let run = asked
        .find(|it| it.result_entry == Some(index))?
        .question
        .run?;
    Some((run.design, run.steps))
}

#[cfg(test)]
mod tests;

use kvorum_design_check::CounterexampleStep;
use serde::{Deserialize, Serialize};

use crate::cause::NamedCause;

pub(crate) use answer::BoardAnswer;
pub(crate) use dialog::{EXPLAIN_CHOICE, EXPLAIN_DECISION, PREPARING};
pub(crate) use prediction::{build_predictions, find_prediction_cause};
pub(crate) use record::{AskedQuestion, asked_questions};
#[cfg(test)]
pub(crate) use tests::has_prediction;

/// A question with its answer. The journal stores all of it, so a later change to the models can't change a score.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct BoardQuestion {
    /// The ID of the template.
    pub(crate) id: String,
    pub(crate) dimension: String,
    /// From 1 to 3.
    pub(crate) difficulty: u8,
    /// The ID of the topic to study after a wrong answer.
    pub(crate) topic: String,
    pub(crate) question: String,
    /// The figures that the candidate needs, such as what a machine can do.
    pub(crate) given: Vec<String>,
    pub(crate) hint: String,
    pub(crate) options: Vec<BoardOption>,
    /// The right rate in requests per second, if the question also asks for one. Only earlier releases did.
    pub(crate) rate: Option<f64>,
    /// What the runs showed.
    pub(crate) why: String,
    pub(crate) run: Option<QuestionRun>,
    /// The choice in the design that rules out a better answer.
    pub(crate) cause: Option<NamedCause>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct BoardOption {
    pub(crate) text: String,
    /// The drawn boxes that the candidate can point at to choose this option.
    pub(crate) boxes: Vec<String>,
    pub(crate) is_right: bool,
    /// The explanation and the run for someone who chooses this option, if a counterexample rules it out.
    pub(crate) refutation: Option<(String, QuestionRun)>,
    pub(crate) cause: Option<NamedCause>,
}

/// A run to watch: a counterexample if it has steps, and otherwise the design's load run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct QuestionRun {
    /// A file for the whiteboard or `kvorum design`.
    pub(crate) design: String,
    pub(crate) claim: String,
    pub(crate) steps: Vec<CounterexampleStep>,
    /// The steps as the open store plays them, if only one store takes part.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) store_steps: Option<Vec<CounterexampleStep>>,
    /// The script that the open store plays, if the run is one of the store alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) store_script: Option<String>,
    /// What replays the run, as in [`Claimed::script`](crate::transcript::Claimed::script). Only a prediction stores it.
    #[serde(skip)]
    pub(crate) script: String,
}

/// Returns the latest design's monthly cost at the required peak, in US dollars, if the load model can run it.
pub(crate) fn monthly_cost_usd(session: &crate::session::Session) -> Option<f64> {
    let subject = subject::QuestionSubject::new(session)?;
    Some(experiment::run_load(&subject.graph)?.cost.total_usd)
}

impl BoardQuestion {
    /// Returns the question, its options and how to answer it, for clients that show only text.
    pub(crate) fn full_text(&self) -> String {
        format!("{}\n{}", self.text_with_options(), self.how_to_answer())
    }

    pub(crate) fn text_with_options(&self) -> String {
        let options = ('A'..).zip(&self.options);
        let mut lines = vec![self.question.clone()];
        lines.extend(self.given.iter().cloned());
        lines.extend(options.map(|(letter, it)| format!("{letter}. {}", it.text)));
        lines.join("\n")
    }

    /// Explains the answer, for a candidate who asks why.
    pub(crate) fn explain_answer(&self) -> String {
        match &self.cause {
            Some(cause) => cause.explain("that result"),
            None => format!("{} {}", self.why, self.hint),
        }
    }

    fn how_to_answer(&self) -> &'static str {
        match self.rate {
            Some(_) => "Answer with a letter and a rate, as in \"A 50k\".",
            None => "Answer with a letter.",
        }
    }
}
