//! Reads the questions and their answers back from the journal.

use super::{BoardAnswer, BoardQuestion};
use crate::cause::NamedCause;
use crate::phase::Phase;
use crate::transcript::line_role::LineRole;
use crate::transcript::{Event, Transcript};

/// A question in the transcript.
pub(crate) struct AskedQuestion {
    pub(crate) question: BoardQuestion,
    pub(crate) phase: Phase,
    /// The index of the entry that asks it.
    pub(crate) entry: usize,
    pub(crate) answer: Option<BoardAnswer>,
    /// The index of the entry that gives its result.
    pub(crate) result_entry: Option<usize>,
}

impl AskedQuestion {
    pub(crate) fn is_answered(&self) -> bool {
        self.answer.is_some_and(|it| it.choice.is_some())
    }

    pub(crate) fn credit(&self) -> f64 {
        self.question.credit(self.answer.unwrap_or_default())
    }

    pub(crate) fn is_right(&self) -> bool {
        self.credit() >= 1.0
    }

    /// Returns the choice in the design that made the candidate's answer wrong.
    pub(crate) fn mistake_cause(&self) -> Option<NamedCause> {
        self.question
            .options
            .get(self.answer?.choice?)?
            .cause
            .clone()
    }

    /// Describes the question, the candidate's answer and the right one.
    pub(crate) fn summary(&self) -> String {
        let result = self
            .question
            .describe_result(self.answer.unwrap_or_default());
        format!("{} {result}", self.question.question)
    }
}

pub(crate) fn asked_questions(transcript: &Transcript) -> Vec<AskedQuestion> {
    let (mut asked, mut current) = (Vec::<AskedQuestion>::new(), Phase::Requirements);
    for (index, (event, role)) in transcript.events().zip(transcript.line_roles()).enumerate() {
        match (event, asked.last_mut()) {
            (Event::Phase { phase }, _) => current = *phase,
            (Event::BoardQuestion { question }, _) => {
                asked.push(AskedQuestion {
                    question: (**question).clone(),
                    phase: current,
                    entry: index + 1,
                    answer: None,
                    result_entry: None,
                });
            }
            (&Event::BoardAnswered { answer }, Some(last)) => {
                let chosen = answer.choice.and_then(|it| last.question.options.get(it));
                let cause = chosen.and_then(|it| it.cause.clone());
                if let Some((why, run)) = chosen.and_then(|it| it.refutation.clone()) {
                    (last.question.why, last.question.run) = (why, Some(run));
                }
                last.question.cause = cause.or(last.question.cause.take());
                last.answer = Some(answer);
            }
            (_, Some(last)) if role == Some(LineRole::BoardResult) => {
                last.result_entry = Some(index)
            }
            _ => {}
        }
    }
    asked
}
