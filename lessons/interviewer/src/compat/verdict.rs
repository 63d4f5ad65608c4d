//! The scoring API of version 0.1.0, as thin wrappers around [`crate::score`] and [`crate::report`]. Nothing here matches
//! keywords anymore.
#![allow(deprecated)]

use crate::phase::Phase;
use crate::rubric::MARKS;
use crate::session::Session;
use crate::talk::{Evidence, Practise, Slip};
use crate::{report, score};

/// The score so far for one rubric dimension.
#[deprecated(note = "use `score::DimensionScore`")]
#[derive(Clone, Debug)]
pub struct Proposal {
    /// The id of the rubric dimension.
    pub dimension: &'static str,
    /// The score so far, or 1 if there is none.
    pub mark: u8,
    /// The findings that the score rests on.
    pub grounds: Vec<Ground>,
    /// Always empty.
    pub missing: Vec<&'static Evidence>,
    /// Always empty.
    pub slips: Vec<(&'static Slip, String)>,
    /// The lowest and highest score that the candidate may choose. They are equal for a checked score.
    pub range: (u8, u8),
}

/// A piece of evidence for a score.
#[deprecated(note = "use `score::ScoreEvidence`")]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ground {
    /// The source of the evidence.
    pub what: String,
    /// The finding.
    pub quote: String,
}

/// The next steps for a candidate after an interview.
#[deprecated(note = "use `report::build`")]
#[derive(Clone, Debug)]
pub struct Advice {
    /// Always empty.
    pub sayings: Vec<Saying>,
    /// The recommended study material, weakest dimension first.
    pub practise: Vec<&'static Practise>,
    /// The phase that the candidate should repeat.
    pub replay: Phase,
}

/// A suggested phrasing that corrects a mistake or covers a missed point.
#[deprecated(note = "use `report::MissedPoint`")]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Saying {
    /// The candidate's original words, or `None` if the point was never mentioned.
    pub said: Option<String>,
    /// A description of the mistake or the missed point.
    pub what: String,
    /// The suggested wording.
    pub instead: String,
}

/// Returns the score so far for each dimension, in rubric order.
#[deprecated(note = "use `score::score_card`")]
#[must_use]
pub fn propose(session: &Session) -> Vec<Proposal> {
    let propose = |one: score::DimensionScore| Proposal {
        dimension: one.dimension,
        mark: one.score.unwrap_or(*MARKS.start()),
        range: one.range(),
        grounds: one
            .evidence
            .into_iter()
            .map(|found| Ground {
                what: one.source_label.clone(),
                quote: found.text,
            })
            .collect(),
        missing: Vec::new(),
        slips: Vec::new(),
    };
    score::score_card(session)
        .scores
        .into_iter()
        .map(propose)
        .collect()
}

/// Always returns `None`, because answers are no longer searched for a limitation.
#[deprecated(note = "use `Session::volunteered_limitation`")]
#[must_use]
pub fn own_limit(_session: &Session) -> Option<String> {
    None
}

/// Returns the hiring verdict for the given scores, or `None` for a drill or if a dimension has no score.
#[deprecated(note = "use `score::score_card`")]
#[must_use]
pub fn verdict(session: &Session, marks: &[(&str, u8)], own_limit: bool) -> Option<&'static str> {
    super::checked_scores::overall_verdict(session, marks, own_limit)
}

/// Recommends study material for the lowest-scoring dimensions. The scores in `marks` override the proposed ones.
#[deprecated(note = "use `report::build`")]
#[must_use]
pub fn advice(proposals: &[Proposal], marks: &[(&str, u8)]) -> Advice {
    let mut weakest: Vec<&Proposal> = proposals.iter().collect();
    weakest.sort_by_key(|one| {
        marks
            .iter()
            .find(|(id, _)| *id == one.dimension)
            .map_or(one.mark, |(_, mark)| *mark)
    });
    Advice {
        sayings: Vec::new(),
        practise: report::study_material(weakest.iter().map(|one| one.dimension)),
        replay: Phase::for_dimension(weakest.first().map_or("", |one| one.dimension)),
    }
}

/// Returns the report as Markdown. Everything is derived from `session`, so the other arguments are ignored.
#[deprecated(note = "use `report::markdown`")]
#[must_use]
pub fn page(
    session: &Session,
    _title: &str,
    _proposals: &[Proposal],
    _advice: &Advice,
    _verdict: Option<&str>,
) -> String {
    report::markdown(session)
}
