//! An interview's rubric scores and verdict. They come only from someone who read the answers, and `crate::reader` keeps
//! each reader's apart. A stored report keeps the scores that it has.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::model_answer::AnswerPoint;
use super::reader;
use super::review;
use super::rubric::{Dimension, MARKS};
use super::session::Session;
use super::transcript::Event;
use crate::board_question::{AskedQuestion, asked_questions};

const NO_READER: &str =
    "Kvorum doesn't grade answers. Scores and a verdict come from an assistant, a friend or you.";

/// Where a score came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ScoreSource {
    /// The simulator's results, the candidate's predictions, or their numbers. Only a stored report has such scores.
    Checked,
    /// The key points that the candidate ticked, or a score that they or a friend chose. The label says which.
    #[serde(rename = "self")]
    SelfAssessed,
    /// A language model's judgment.
    Model,
    /// A suggestion from the keyword matching of version 0.1.0, which the candidate confirmed or changed.
    Keywords,
}

/// A finding that a score rests on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreEvidence {
    /// The finding, as a sentence.
    pub text: String,
    /// Whether it is in the candidate's favor.
    pub good: bool,
}

impl ScoreEvidence {
    pub(crate) fn new(text: String, good: bool) -> Self {
        Self { text, good }
    }
}

impl AskedQuestion {
    pub(crate) fn to_evidence(&self) -> ScoreEvidence {
        ScoreEvidence::new(self.summary(), self.is_right())
    }
}

/// The score for one rubric dimension.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DimensionScore {
    /// The id of the rubric dimension.
    pub dimension: &'static str,
    /// The dimension's display name.
    pub name: &'static str,
    /// The score from 1 to 4, or `None` if the dimension is unscored.
    pub score: Option<u8>,
    /// Where the score came from.
    pub source: Option<ScoreSource>,
    /// The source in words, such as `self-assessed`.
    pub source_label: String,
    /// The reason for the score.
    pub summary: String,
    /// The key points of a self-assessment, and otherwise what Kvorum checked in this dimension.
    pub evidence: Vec<ScoreEvidence>,
    /// The candidate's words that a language model cited.
    pub quote: Option<String>,
}

impl DimensionScore {
    pub(crate) fn unscored(dimension: &'static Dimension) -> Self {
        Self {
            dimension: &dimension.id,
            name: &dimension.name,
            score: None,
            source: None,
            source_label: "not scored".to_owned(),
            summary: "This dimension wasn't assessed.".to_owned(),
            evidence: Vec::new(),
            quote: None,
        }
    }

    pub(crate) fn new(
        dimension: &'static Dimension,
        score: u8,
        source: ScoreSource,
        summary: impl Into<String>,
    ) -> Self {
        let label = match source {
            ScoreSource::Checked => "checked",
            ScoreSource::SelfAssessed => "self-assessed",
            ScoreSource::Model => "assessed by a language model",
            ScoreSource::Keywords => "keyword match, earlier version",
        };
        Self {
            score: Some(score.clamp(*MARKS.start(), *MARKS.end())),
            source: Some(source),
            source_label: label.to_owned(),
            summary: summary.into(),
            ..Self::unscored(dimension)
        }
    }
}

/// One reader's scores for an interview, and the verdict that follows from them.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ScoreCard {
    /// The score for each dimension of the interview, in rubric order.
    pub scores: Vec<DimensionScore>,
    /// The verdict, which exists only if every dimension of the rubric has a score that isn't a checklist.
    pub verdict: Option<&'static str>,
    /// Why there is no verdict, or what it rests on.
    pub verdict_note: String,
    /// The average score, if every dimension of the interview has one that isn't a checklist.
    pub average: Option<f64>,
}

impl ScoreCard {
    /// Returns whether keyword matching suggested all of the scores.
    #[must_use]
    pub fn rests_on_keywords(&self) -> bool {
        let mut sources = self.scores.iter().filter_map(|it| it.source).peekable();
        sources.peek().is_some() && sources.all(|it| it == ScoreSource::Keywords)
    }

    /// Returns the id and score of each dimension that has a score.
    #[must_use]
    pub fn scores_by_dimension(&self) -> Vec<(&'static str, u8)> {
        let scores = self.scores.iter();
        Vec::from_iter(scores.filter_map(|one| Some((one.dimension, one.score?))))
    }
}

/// Returns the stored report's scores, or else those of one reader: an assistant if there is one, then a friend, and then the candidate.
#[must_use]
pub fn score_card(session: &Session) -> ScoreCard {
    if let Some(stored) = session.stored_report() {
        return stored.score_card();
    }
    let readings = reader::readings(session);
    let first = readings.first();
    let note = first.map_or_else(|| NO_READER.to_owned(), |it| it.describe_basis(session));
    let mut notes = vec![note];
    notes.extend(crate::report::runs::describe_unmet_checks(session));
    let score = |dimension| with_facts(session, dimension, first.and_then(|it| it.find(dimension)));
    ScoreCard {
        scores: session.dimensions().map(score).collect(),
        verdict: first.and_then(|it| it.verdict(session)),
        verdict_note: notes.join(" "),
        average: first.and_then(|it| it.average(session)),
    }
}

/// Returns the score for one dimension from the first reader who gave one, or else from the stored report.
#[must_use]
pub fn score_dimension(session: &Session, dimension: &'static Dimension) -> DimensionScore {
    let readings = reader::readings(session);
    let found = readings.iter().find_map(|it| it.find(dimension));
    let stored = session.stored_report().filter(|_| found.is_none());
    let mut stored = stored.into_iter().flat_map(|it| it.score_card().scores);
    let stored = stored.find(|it| it.dimension == dimension.id);
    stored.unwrap_or_else(|| with_facts(session, dimension, found))
}

/// Fills `evidence` with what Kvorum checked, unless it lists the candidate's ticks.
fn with_facts(
    session: &Session,
    dimension: &'static Dimension,
    given: Option<&DimensionScore>,
) -> DimensionScore {
    let mut score = given.map_or_else(|| DimensionScore::unscored(dimension), Clone::clone);
    if score.evidence.is_empty() {
        let asked = asked_questions(&session.transcript).into_iter();
        let asked = asked.filter(|it| it.question.dimension == dimension.id);
        let estimates = session.given_estimates().iter();
        let estimates = estimates.filter(|_| dimension.id == "estimation");
        score.evidence = estimates
            .map(|it| ScoreEvidence::new(it.sentence(), it.right))
            .chain(asked.map(|it| it.to_evidence()))
            .collect();
    }
    score
}

pub(crate) fn self_assessed_score(
    session: &Session,
    of: &'static Dimension,
) -> Option<DimensionScore> {
    session.transcript.find_last(|event| match event {
        Event::Assessed {
            dimension,
            covered,
            score: Some(score),
        } if *dimension == of.id => {
            let Some(covered) = covered else {
                return Some(DimensionScore::new(
                    of,
                    *score,
                    ScoreSource::SelfAssessed,
                    "You chose this score.",
                ));
            };
            let points = review::key_points(session, of).into_iter();
            let evidence: Vec<ScoreEvidence> = points
                .map(|point| ScoreEvidence::new(point.text.clone(), covered.contains(&point.id)))
                .collect();
            let ticked = evidence.iter().filter(|one| one.good).count();
            let summary = format!("You ticked {ticked} of {} key points.", evidence.len());
            Some(DimensionScore {
                evidence,
                ..DimensionScore::new(of, *score, ScoreSource::SelfAssessed, summary)
            })
        }
        _ => None,
    })
}

/// Converts ticked key points to a score. The score starts at 1, and each of the rubric levels 2, 3 and 4 adds the
/// fraction of its key points that were ticked. The sum is rounded down.
pub(crate) fn score_from_points(points: &[&AnswerPoint], covered: &[String]) -> u8 {
    /// Keeps a sum such as 1/3 + 2/3 from being rounded down to 0.
    const ROUNDING: f64 = 1e-9;
    let levels: BTreeSet<u8> = points.iter().map(|point| point.level).collect();
    let fraction = |level: u8| {
        let of_level = || points.iter().filter(|point| point.level == level);
        of_level()
            .filter(|point| covered.contains(&point.id))
            .count() as f64
            / of_level().count() as f64
    };
    let earned: f64 = levels.into_iter().map(fraction).sum();
    MARKS.start() + (earned + ROUNDING) as u8
}
