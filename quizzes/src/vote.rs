//! Saves poll votes and lab predictions in the answer store.

use serde::{Deserialize, Serialize};

use crate::answer_store::AnswerStore;
use crate::attempt::{Attempt, AttemptKind, StoredAttempt};
use crate::bank::revision::hash_text;
use crate::bank::{Poll, PollSide, Vote};
use crate::error::QuizError;
use crate::finished::VOTE_REVISION_PREFIX;
use crate::grade::prediction_matches;
use crate::keep::Circumstances;

/// Identifies the opening or the closing question of a lesson's poll.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PollRound {
    /// The question asked before the lesson.
    Opening,
    /// The question asked after the lesson.
    Closing,
}

impl PollRound {
    /// Returns the round's name, as used in web pages and in item ids.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Opening => "opening",
            Self::Closing => "closing",
        }
    }

    /// Parses a round from its name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        [Self::Opening, Self::Closing]
            .into_iter()
            .find(|when| when.name() == name)
    }

    /// Returns the question that `poll` asks in this round.
    #[must_use]
    pub fn vote(self, poll: &Poll) -> &Vote {
        match self {
            Self::Opening => &poll.opening,
            Self::Closing => &poll.closing,
        }
    }
}

/// Returns the option that the learner most recently chose in one round of a poll, if any.
///
/// # Errors
/// Returns [`QuizError::Record`] if the progress database can't be read.
pub fn latest_vote(
    record: &dyn AnswerStore,
    poll: &Poll,
    when: PollRound,
) -> Result<Option<PollSide>, QuizError> {
    let kept = record.latest(AttemptKind::Poll, &item_id(poll, when))?;
    Ok(kept.map(|kept| PollSide {
        text: kept.attempt.answer,
        holds: kept.attempt.right,
    }))
}

/// Saves a vote for the option at index `chosen`, which is 0 or 1, and returns that option.
///
/// # Errors
/// Returns [`QuizError::Record`] if the vote can't be saved, and [`QuizError::NoSide`] if the index is out of range.
pub fn vote(
    record: &dyn AnswerStore,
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
        revision: format!("{VOTE_REVISION_PREFIX}{}", hash_text(&text)),
        answer: side.text.clone(),
        right: side.holds,
        ..circumstances.new_attempt(AttemptKind::Poll, item_id(poll, when), poll.lesson)
    })?;
    Ok(side.clone())
}

/// The result of a saved lab prediction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Predicted {
    /// The id of the saved attempt, to pass to [`crate::regrade_as_correct()`].
    pub attempt: i64,
    /// Whether the prediction matches the lab's actual output.
    pub right: bool,
}

/// Compares the learner's prediction for one line of a lab with the actual output `printed`, and saves the result.
///
/// # Errors
/// Returns [`QuizError::Record`] if the prediction can't be saved.
pub fn grade_and_save_prediction(
    record: &dyn AnswerStore,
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
    .grade_and_save_prediction(record, prediction, None, circumstances)
}

/// A line of a lab script whose output the learner is asked to predict.
#[derive(Clone, Copy, Debug)]
pub struct LabLine<'a> {
    /// The lesson number, starting at 1.
    pub lesson: u8,
    /// The path of the lab's script.
    pub lab: &'a str,
    /// The label of the script line.
    pub step: &'a str,
    /// The line's actual output.
    pub printed: &'a str,
}

impl LabLine<'_> {
    /// Like [`grade_and_save_prediction()`], but also saves `misconception` if the prediction is wrong.
    ///
    /// # Errors
    /// Returns the same errors as [`grade_and_save_prediction()`].
    pub fn grade_and_save_prediction(
        &self,
        record: &dyn AnswerStore,
        prediction: &str,
        misconception: Option<&str>,
        circumstances: &Circumstances,
    ) -> Result<Predicted, QuizError> {
        let right = prediction_matches(self.printed, prediction);
        let shown = misconception.filter(|_| !right).map(str::to_owned);
        let attempt = record.keep(&Attempt {
            revision: hash_text(self.printed),
            answer: prediction.to_owned(),
            right,
            misconceptions: shown.into_iter().collect(),
            ..circumstances.new_attempt(AttemptKind::Poll, self.item_id(), self.lesson)
        })?;
        Ok(Predicted { attempt, right })
    }

    /// Returns the latest saved prediction for this line, unless the line's output has changed since then.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the progress database can't be read.
    pub fn latest_prediction(
        &self,
        record: &dyn AnswerStore,
    ) -> Result<Option<StoredAttempt>, QuizError> {
        let kept = record.latest(AttemptKind::Poll, &self.item_id())?;
        Ok(kept.filter(|kept| kept.attempt.revision == hash_text(self.printed)))
    }

    fn item_id(&self) -> String {
        format!("lab/{}#{}", self.lab, self.step)
    }
}

fn item_id(poll: &Poll, when: PollRound) -> String {
    format!("{}/{}", poll.id, when.name())
}
