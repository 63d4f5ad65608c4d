//! The one way from a vote in a lesson's poll, or a prediction in its lab, to the record.

use serde::Serialize;

use crate::attempt::{Attempt, AttemptKind, StoredAttempt};
use crate::bank::revision::of_text;
use crate::bank::{Poll, PollSide, Vote};
use crate::error::QuizError;
use crate::grade::agrees;
use crate::keep::Circumstances;
use crate::ledger::Ledger;

/// Which of a poll's two votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PollRound {
    /// Before the lesson.
    Opening,
    /// After it.
    Closing,
}

impl PollRound {
    /// Its name in a page and in the record.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Opening => "opening",
            Self::Closing => "closing",
        }
    }

    /// The vote of this name.
    #[must_use]
    pub fn of(name: &str) -> Option<Self> {
        [Self::Opening, Self::Closing]
            .into_iter()
            .find(|when| when.name() == name)
    }

    /// What is asked then.
    #[must_use]
    pub fn vote(self, poll: &Poll) -> &Vote {
        match self {
            Self::Opening => &poll.opening,
            Self::Closing => &poll.closing,
        }
    }
}

/// The latest choice in one of a poll's votes.
///
/// # Errors
/// [`QuizError::Record`] when the record cannot be read.
pub fn voted(
    record: &dyn Ledger,
    poll: &Poll,
    when: PollRound,
) -> Result<Option<PollSide>, QuizError> {
    let kept = record.latest(AttemptKind::Poll, &item(poll, when))?;
    Ok(kept.map(|kept| PollSide {
        text: kept.attempt.answer,
        holds: kept.attempt.right,
    }))
}

/// Keeps the side at `chosen`, 0 or 1.
///
/// # Errors
/// [`QuizError::Record`] when it cannot be kept; [`QuizError::NoSide`] for a third side.
pub fn vote(
    record: &dyn Ledger,
    poll: &Poll,
    when: PollRound,
    chosen: usize,
    circumstances: &Circumstances,
) -> Result<PollSide, QuizError> {
    let asked = when.vote(poll);
    let side = asked.options.get(chosen).ok_or(QuizError::NoSide)?;
    let [one, two] = &asked.options;
    let text = [asked.stem.as_str(), &one.text, &two.text].join("\n");
    record.keep(&Attempt {
        revision: of_text(&text),
        answer: side.text.clone(),
        right: side.holds,
        ..circumstances.attempt(AttemptKind::Poll, item(poll, when), poll.lesson)
    })?;
    Ok(side.clone())
}

/// A prediction that is in the record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Predicted {
    /// Its number there, by which [`crate::had_that()`] knows it.
    pub attempt: i64,
    /// Whether it agrees with what the run printed.
    pub right: bool,
}

/// Keeps what somebody predicted of a line of a lab, and says whether it agrees with what the run printed.
///
/// # Errors
/// [`QuizError::Record`] when it cannot be kept.
pub fn predict(
    record: &dyn Ledger,
    lesson: u8,
    lab: &str,
    step: &str,
    prediction: &str,
    printed: &str,
    circumstances: &Circumstances,
) -> Result<Predicted, QuizError> {
    LabLine {
        lesson,
        lab,
        step,
        printed,
    }
    .predict(record, prediction, None, circumstances)
}

/// A line of a lab that is predicted.
#[derive(Clone, Copy, Debug)]
pub struct LabLine<'a> {
    /// The lesson, from 1.
    pub lesson: u8,
    /// The lab's path.
    pub lab: &'a str,
    /// The line's label.
    pub step: &'a str,
    /// What it prints.
    pub printed: &'a str,
}

impl LabLine<'_> {
    /// As [`predict()`], with the misconception that the prediction shows where it is wrong.
    ///
    /// # Errors
    /// As [`predict()`].
    pub fn predict(
        &self,
        record: &dyn Ledger,
        prediction: &str,
        misconception: Option<&str>,
        circumstances: &Circumstances,
    ) -> Result<Predicted, QuizError> {
        let right = agrees(self.printed, prediction);
        let shown = misconception.filter(|_| !right).map(str::to_owned);
        let attempt = record.keep(&Attempt {
            revision: of_text(self.printed),
            answer: prediction.to_owned(),
            right,
            misconceptions: shown.into_iter().collect(),
            ..circumstances.attempt(AttemptKind::Poll, self.item(), self.lesson)
        })?;
        Ok(Predicted { attempt, right })
    }

    /// The last prediction, unless the line printed something else then.
    ///
    /// # Errors
    /// [`QuizError::Record`] when the record cannot be read.
    pub fn predicted(&self, record: &dyn Ledger) -> Result<Option<StoredAttempt>, QuizError> {
        let kept = record.latest(AttemptKind::Poll, &self.item())?;
        Ok(kept.filter(|kept| kept.attempt.revision == of_text(self.printed)))
    }

    fn item(&self) -> String {
        format!("lab/{}#{}", self.lab, self.step)
    }
}

fn item(poll: &Poll, when: PollRound) -> String {
    format!("{}/{}", poll.id, when.name())
}
