//! The scores of whoever read the candidate's answers. Kvorum can't judge an explanation, so it gives no scores itself,
//! and it never combines those of two readers.

use std::cmp::Reverse;

use serde::{Deserialize, Serialize};

use crate::actions::{InterviewRefusal, TEXT_BYTES_MAX, check_length};
use crate::report::outline::SheetScore;
use crate::review;
use crate::rubric::{Dimension, MARKS, rubric};
use crate::score::{DimensionScore, ScoreSource, self_assessed_score};
use crate::session::Session;
use crate::transcript::Event;

/// The name of an assistant whose model isn't known.
const ASSISTANT_NAME: &str = "your assistant, model-labeled";

/// Someone who read the answers. A report lists readers in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum InterviewReader {
    /// A chat assistant or a configured language model.
    Assistant,
    /// A person other than the candidate.
    Friend,
    /// The candidate.
    Candidate,
}

/// A reader's score for one dimension.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ReaderScore {
    /// The ID of the rubric dimension.
    pub dimension: String,
    /// From 1 to 4. Fields that hold whole numbers round it down.
    pub score: f64,
    /// The candidate's words that support the score, or nothing.
    #[serde(default)]
    pub quote: String,
    /// The reason for the score, or nothing.
    #[serde(default)]
    pub comment: String,
}

/// What a reader gave at one time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StoredReading {
    pub(crate) reader: InterviewReader,
    pub(crate) scores: Vec<ReaderScore>,
    pub(crate) practice: Vec<String>,
}

/// One reader's latest scores and advice.
pub(crate) struct Reading {
    pub(crate) reader: InterviewReader,
    /// The reader, as the object of a sentence.
    pub(crate) name: String,
    /// The scores, in rubric order.
    pub(crate) scores: Vec<SheetScore>,
    pub(crate) advice: Vec<String>,
    /// The index of the reader's latest entry.
    entry: usize,
}

impl InterviewReader {
    fn name(self) -> &'static str {
        match self {
            Self::Assistant => ASSISTANT_NAME,
            Self::Friend => "a friend",
            Self::Candidate => "you",
        }
    }
}

impl Reading {
    pub(crate) fn find(&self, dimension: &Dimension) -> Option<&DimensionScore> {
        let mut scores = self.scores.iter().map(|it| &it.details);
        scores.find(|it| it.dimension == dimension.id)
    }

    /// Returns the ID and the exact score of each scored dimension.
    pub(crate) fn points(&self) -> Vec<(&'static str, f64)> {
        let scores = self.scores.iter();
        Vec::from_iter(scores.filter_map(|it| Some((it.details.dimension, it.points?))))
    }

    /// Returns the reader's name without a remark such as "model-labeled".
    pub(crate) fn short_name(&self) -> &str {
        self.name.trim_end_matches(", model-labeled")
    }

    /// Returns the average, if the reader scored every dimension of the interview.
    pub(crate) fn average(&self, session: &Session) -> Option<f64> {
        let sum: f64 = self.points().iter().map(|it| it.1).sum();
        (self.scores.len() == session.dimensions().count()).then(|| sum / self.scores.len() as f64)
    }

    pub(crate) fn verdict(&self, session: &Session) -> Option<&'static str> {
        let points = self.points();
        // Only the checklist asks whether the candidate volunteered a limitation, so the top score stands in for that.
        let own_limit = match (self.reader, session.volunteered_limitation()) {
            (InterviewReader::Candidate, Some(named)) => named,
            _ => points.contains(&("communication", f64::from(*MARKS.end()))),
        };
        (points.len() == rubric().dimensions.len())
            .then(|| rubric().verdict_for_points(&points, own_limit))
    }

    /// Says whose scores these are, and why they give no verdict if they don't.
    pub(crate) fn describe_basis(&self, session: &Session) -> String {
        let unscored = session.dimensions().filter(|it| self.find(it).is_none());
        let unscored = Vec::from_iter(unscored.map(|it| it.name.as_str())).join(", ");
        let whose = format!("These scores come only from {}", self.short_name());
        if session.is_drill() {
            format!("{whose}. A drill covers one phase, so it has no verdict.")
        } else if unscored.is_empty() {
            format!("{whose}, and the rubric turns them into the verdict.")
        } else {
            format!("{whose}. A verdict would also need scores for: {unscored}.")
        }
    }

    fn set(&mut self, score: SheetScore) {
        let position = |it: &SheetScore| {
            let mut all = rubric().dimensions.iter();
            all.position(|one| one.id == it.details.dimension)
        };
        self.scores.retain(|it| position(it) != position(&score));
        self.scores.push(score);
        self.scores.sort_by_key(position);
    }

    fn set_given(&mut self, given: &ReaderScore) {
        let Some(dimension) = rubric().dimension(&given.dimension) else {
            return;
        };
        let (source, source_label) = match self.reader {
            InterviewReader::Assistant => {
                (ScoreSource::Model, format!("assessed by {}", self.name))
            }
            InterviewReader::Friend => {
                (ScoreSource::SelfAssessed, "assessed by a friend".to_owned())
            }
            InterviewReader::Candidate => (ScoreSource::SelfAssessed, "self-assessed".to_owned()),
        };
        let whole = given.score as u8;
        let level = dimension.levels.get(usize::from(whole).wrapping_sub(1));
        let summary = match level.filter(|_| given.comment.is_empty()) {
            Some(level) => format!("The rubric describes a {whole} as: \"{level}\""),
            None => given.comment.clone(),
        };
        self.set(SheetScore {
            points: Some(given.score),
            details: DimensionScore {
                source_label,
                quote: Some(given.quote.clone()).filter(|it| !it.is_empty()),
                ..DimensionScore::new(dimension, whole, source, summary)
            },
        });
    }
}

/// Returns the reading under this name, which the entry at `entry` adds to.
fn reading_of<'r>(
    all: &'r mut Vec<Reading>,
    reader: InterviewReader,
    name: &str,
    entry: usize,
) -> &'r mut Reading {
    let known = all
        .iter()
        .position(|it| it.reader == reader && it.name == name);
    let at = known.unwrap_or_else(|| {
        all.push(Reading {
            reader,
            name: name.to_owned(),
            scores: Vec::new(),
            advice: Vec::new(),
            entry,
        });
        all.len() - 1
    });
    all[at].entry = entry;
    &mut all[at]
}

/// Returns each reader's scores. Two models count as two readers, and the more recent one comes first.
pub(crate) fn readings(session: &Session) -> Vec<Reading> {
    use InterviewReader::{Assistant, Candidate};

    let mut all = Vec::new();
    for (entry, event) in session.transcript.events().enumerate() {
        match event {
            Event::Reported { .. } => all.clear(),
            Event::ReaderScored { reading: given } => {
                let reading = reading_of(&mut all, given.reader, given.reader.name(), entry);
                given.scores.iter().for_each(|it| reading.set_given(it));
                reading.advice.clone_from(&given.practice);
            }
            Event::Advised { model, text } => {
                reading_of(&mut all, Assistant, model, entry).advice =
                    text.lines().map(str::to_owned).collect();
            }
            Event::ModelScored {
                model,
                dimension,
                score,
                quote,
                reason,
            } => reading_of(&mut all, Assistant, model, entry).set_given(&ReaderScore {
                dimension: dimension.clone(),
                score: f64::from(*score),
                quote: quote.clone(),
                comment: reason.clone(),
            }),
            // A checklist that offered nothing to tick isn't the candidate's judgment.
            Event::Assessed {
                dimension,
                covered,
                score: Some(_),
            } if covered.is_none() || review::has_evidence_for_checklist(session, dimension) => {
                let dimension = rubric().dimension(dimension);
                if let Some(score) = dimension.and_then(|it| self_assessed_score(session, it)) {
                    reading_of(&mut all, Candidate, Candidate.name(), entry).set(score.into());
                }
            }
            _ => {}
        }
    }
    all.retain(|it| !it.scores.is_empty());
    all.sort_by_key(|it| (it.reader, Reverse(it.entry)));
    all
}

fn validate_scores(session: &Session, scores: &[ReaderScore]) -> Result<(), InterviewRefusal> {
    if scores.is_empty() {
        return Err(InterviewRefusal::invalid("give at least one score"));
    }
    let range = f64::from(*MARKS.start())..=f64::from(*MARKS.end());
    for (at, given) in scores.iter().enumerate() {
        let id = check_length(&given.dimension, TEXT_BYTES_MAX)?;
        check_length(&given.quote, TEXT_BYTES_MAX)?;
        check_length(&given.comment, TEXT_BYTES_MAX)?;
        let ids = Vec::from_iter(session.dimensions().map(|it| it.id.as_str()));
        let problem = if !ids.contains(&id) {
            format!(
                "this interview has no dimension '{id:.40}'; use one of: {}",
                ids.join(", ")
            )
        } else if !range.contains(&given.score) {
            format!("the score for '{id}' must be from 1 to 4")
        } else if scores[..at].iter().any(|it| it.dimension == id) {
            format!("'{id}' has two scores")
        } else {
            continue;
        };
        return Err(InterviewRefusal::invalid(problem));
    }
    Ok(())
}

/// Adds a reader's scores and advice to a finished interview. They replace that reader's earlier scores for the same
/// dimensions. The caller verifies any quotes.
///
/// # Errors
/// Fails and changes nothing if the interview hasn't ended, or if a dimension or a score is invalid.
pub fn record_reader_scores(
    session: &mut Session,
    now_ms: i64,
    reader: InterviewReader,
    scores: &[ReaderScore],
    practice: &[String],
) -> Result<(), InterviewRefusal> {
    if !session.has_ended() {
        return Err(InterviewRefusal::wrong_step(
            "this interview has no report yet; finish or end it first",
        ));
    }
    validate_scores(session, scores)?;
    check_length(&practice.join("\n"), TEXT_BYTES_MAX)?;
    let reading = StoredReading {
        reader,
        scores: scores.to_vec(),
        practice: practice.to_vec(),
    };
    session.record_event(now_ms, Event::ReaderScored { reading });
    Ok(())
}
