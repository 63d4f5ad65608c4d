//! An interview's rubric scores and verdict. They come only from someone who read the answers, and `crate::reader` keeps
//! each reader's apart. An interview that began under earlier rules keeps its checked scores.

use std::collections::BTreeSet;

use serde::Serialize;

use super::model_answer::AnswerPoint;
use super::reader;
use super::review;
use super::rubric::{Dimension, MARKS};
use super::session::Session;
use super::transcript::Event;
use crate::board_question::{AskedQuestion, asked_questions};
use crate::compat::checked_scores;

pub(crate) use checked_scores::model_feedback::{ModelComment, model_comments};
pub(crate) use checked_scores::outline::build_outline as build_earlier_outline;
pub(crate) use checked_scores::verdict_depends_on_stated_limitation;

pub use crate::compat::aliases::score::{card, of};

const NO_READER: &str =
    "Kvorum doesn't grade answers. Scores and a verdict come from an assistant, a friend or you.";

/// Where a score came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ScoreSource {
    /// The simulator's results, the candidate's predictions, or their numbers. Only interviews that began under rules
    /// up to version 7 have such scores.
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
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

    /// Returns whether reports show this as a checklist, without its number.
    #[must_use]
    pub fn is_checklist(&self, session: &Session) -> bool {
        self.source == Some(ScoreSource::SelfAssessed)
            && session.uses_checklists()
            && !session.rules().reports_facts
    }

    /// Returns the lowest and highest score that the candidate may give themselves.
    #[must_use]
    pub fn self_score_range(&self) -> (u8, u8) {
        match (self.source, self.score) {
            (Some(ScoreSource::Checked), Some(score)) => (score, score),
            _ => (*MARKS.start(), *MARKS.end()),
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
    /// Returns the id and score of each dimension that has a score.
    #[must_use]
    pub fn scores_by_dimension(&self) -> Vec<(&'static str, u8)> {
        let scores = self.scores.iter();
        Vec::from_iter(scores.filter_map(|one| Some((one.dimension, one.score?))))
    }
}

/// Returns the scores of one reader: an assistant if there is one, then a friend, and then the candidate.
#[must_use]
pub fn score_card(session: &Session) -> ScoreCard {
    if !session.rules().reports_facts {
        return checked_scores::score_card(session);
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

/// Returns the lowest and highest score that the candidate may give themselves. Silence gets the lowest.
pub(crate) fn allowed_self_score_range(
    session: &Session,
    dimension: &'static Dimension,
) -> (u8, u8) {
    let (least, most) = score_dimension(session, dimension).self_score_range();
    match review::has_evidence_for_checklist(session, &dimension.id) {
        true => (least, most),
        false => (least, least),
    }
}

/// Returns the score for one dimension from the first reader who gave one, in the order of [`score_card`].
#[must_use]
pub fn score_dimension(session: &Session, dimension: &'static Dimension) -> DimensionScore {
    if !session.rules().reports_facts {
        return checked_scores::score_dimension(session, dimension);
    }
    let readings = reader::readings(session);
    let found = readings.iter().find_map(|it| it.find(dimension));
    with_facts(session, dimension, found)
}

/// Returns whether a language model's score counts in a dimension.
pub(crate) fn takes_model_score(session: &Session, dimension: &'static Dimension) -> bool {
    session.rules().reports_facts || checked_scores::takes_model_score(session, dimension)
}

/// Fills the released field `evidence` with what Kvorum checked, unless it lists the candidate's ticks.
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
        event
            if let Some((dimension, mark)) = event.keyword_score()
                && dimension == of.id =>
        {
            let summary = "Keyword matching suggested a score, which you accepted or changed.";
            Some(DimensionScore::new(
                of,
                mark,
                ScoreSource::Keywords,
                summary,
            ))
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
