//! A scenario's worked interview, in `worked.toml`. It is a list of beats, each with a question and a strong answer.
//! A beat without a branch belongs to every branch.

use std::collections::BTreeMap;

use kvorum_quiz::cards::WrittenPoint;
use serde::Deserialize;

use crate::model_answer::worked_branch;
use crate::phase::Phase;
use crate::scenario::Scenario;

/// The contents of `worked.toml`.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct WorkedInterview {
    /// The beats of all branches.
    #[serde(rename = "beat")]
    pub beats: Vec<Beat>,
    /// The chapters of the five-minute page.
    pub narration: Vec<NarratedChapter>,
}

/// One question, with its answer and what that adds to the board.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Beat {
    /// The name by which a lesson places it.
    pub id: String,
    /// The heading of its step in the lesson.
    pub title: String,
    /// The only branch that has it.
    pub branch: Option<String>,
    /// The phase whose model answer has it.
    pub phase: Phase,
    /// When it starts, in an interview of 45 minutes.
    pub minute: u8,
    /// The UUID of its card, if the learner answers before they hear the strong answer.
    pub card: Option<String>,
    /// Its card's points.
    #[serde(default)]
    pub points: Vec<WrittenPoint>,
    /// Whether its card is part of the learner's whole answer.
    #[serde(default)]
    pub is_core: bool,
    /// Whether the path skips it.
    #[serde(default)]
    pub is_optional: bool,
    /// The stage of the board, or the range of stages, that it draws.
    pub board: Option<String>,
    /// The directive of the dial or diagram that it shows instead of the board, without its braces.
    pub picture: Option<String>,
    /// The parts that it adds to the store.
    #[serde(default)]
    pub parts: Vec<String>,
    /// What the interviewer says, as plain text.
    pub ask: String,
    /// The answer, as plain text on one line.
    pub strong: String,
    /// Why the answer is strong, as Markdown.
    pub why: Option<String>,
    /// Its sentence in the 60-second answer.
    pub line: Option<String>,
    /// The phrases of the answer that start with a computed number, by the name of the estimator's step.
    #[serde(default)]
    pub figures: BTreeMap<String, String>,
    /// The exchanges that follow the answer.
    #[serde(default, rename = "probe")]
    pub probes: Vec<BeatProbe>,
    /// The run that follows the beat.
    pub run: Option<BeatRun>,
}

/// An exchange that goes deeper after a beat's answer.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BeatProbe {
    /// Its card's name.
    pub id: String,
    /// Its card's UUID.
    pub card: String,
    /// Its card's points.
    pub points: Vec<WrittenPoint>,
    /// Whether its card is a step of its unit, and not only offered.
    #[serde(default)]
    pub is_required: bool,
    /// Whether a strong candidate gives the answer without being asked.
    #[serde(default)]
    pub is_volunteered: bool,
    /// The interviewer's question.
    pub ask: String,
    /// The answer, as plain text on one line.
    pub strong: String,
}

/// The run that tests a beat's claim.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BeatRun {
    /// The lab's title.
    pub title: String,
    /// The script's path in `lessons/`.
    pub script: String,
    /// Whether the path skips it.
    #[serde(default)]
    pub is_optional: bool,
    /// The label of the line that the learner predicts. Without one, they only watch.
    pub ask: Option<String>,
    /// The mechanism that its scene shows, if the usual one doesn't fit.
    pub lens: Option<String>,
    /// What the run finds out.
    pub question: String,
    /// What happened, as Markdown.
    pub result: String,
}

/// A chapter of the five-minute page.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NarratedChapter {
    /// Its heading.
    pub title: String,
    /// The stage of the board, or the range of stages, that it draws.
    pub board: String,
    /// Its Markdown.
    pub text: String,
}

impl WorkedInterview {
    /// Parses the text of a `worked.toml`.
    ///
    /// # Errors
    /// Returns a message if the text is invalid, or if two beats have the same id.
    pub fn parse(text: &str) -> Result<Self, String> {
        let worked: Self = toml::from_str(text).map_err(|it| it.to_string())?;
        for (at, beat) in worked.beats.iter().enumerate() {
            if worked.beats[..at].iter().any(|it| it.id == beat.id) {
                return Err(format!("two beats have the id '{}'; rename one", beat.id));
            }
        }
        Ok(worked)
    }

    /// Returns a scenario's worked interview, which has no beats if the scenario has no such file.
    ///
    /// # Errors
    /// Returns the errors of [`Self::parse`].
    pub fn for_scenario(scenario: &Scenario) -> Result<Self, String> {
        Self::parse(scenario.file("worked.toml"))
    }

    /// Returns the beats from which `scenario` takes its model answers. Most scenarios have none.
    #[must_use]
    pub fn beats_for(&self, scenario: &Scenario) -> Vec<&Beat> {
        let beats = worked_branch(scenario).and_then(|name| self.branch(&name).ok());
        beats.unwrap_or_default()
    }

    /// Returns the beats of one branch, in the order of their minutes.
    ///
    /// # Errors
    /// Returns a message if no beat names this branch.
    pub fn branch(&self, name: &str) -> Result<Vec<&Beat>, String> {
        let is_own = |beat: &Beat| beat.branch.as_deref() == Some(name);
        if !self.beats.iter().any(is_own) {
            return Err(format!("worked.toml has no branch '{name}'"));
        }
        let beats = self.beats.iter();
        let mut beats = Vec::from_iter(beats.filter(|it| it.branch.is_none() || is_own(it)));
        beats.sort_by_key(|it| it.minute);
        Ok(beats)
    }

    /// Returns what the candidate says in one phase. Each answer follows its question, which it may refer to.
    pub(crate) fn phase_answer(&self, branch: &str, phase: Phase) -> Result<String, String> {
        let mut paragraphs = Vec::new();
        for beat in self.branch(branch)?.iter().filter(|it| it.phase == phase) {
            paragraphs.push(format!("(Interviewer: {}) {}", beat.ask, beat.strong));
            let unprompted = beat.probes.iter().filter(|it| it.is_volunteered);
            paragraphs.extend(unprompted.map(|it| it.strong.clone()));
        }
        Ok(paragraphs.join("\n\n"))
    }
}
