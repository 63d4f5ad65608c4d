//! Scores an interview that finished under rules up to version 7.
//!
//! A checked score, which comes from the simulator or the capacity estimates, takes precedence over a language model's
//! score. A model's score takes precedence over self-assessment.

mod board;
mod design;
mod failures;
mod standing;

use super::events::KEYWORD_SUMMARY;
use crate::cost::check_capacity;
use crate::estimates::{CheckedEstimate, NODES};
use crate::rubric::{Dimension, MARKS, rubric};
use crate::score::{DimensionScore, ScoreCard, ScoreEvidence, ScoreSource, self_assessed_score};
use crate::stored::convert::EarlierInterview;
use crate::transcript::Event;

/// The number of questions about the board that earlier releases asked in a phase.
const QUESTIONS_PER_PHASE: usize = 3;

/// The best verdict for a design that doesn't meet the scenario's requirements.
const VERDICT_IF_UNSOUND: &str = "lean no hire";

impl DimensionScore {
    fn checked(
        dimension: &'static Dimension,
        score: u8,
        summary: String,
        evidence: Vec<ScoreEvidence>,
    ) -> Self {
        Self {
            evidence,
            ..Self::new(dimension, score, ScoreSource::Checked, summary)
        }
    }
}

/// Returns whether release 0.1.0 finished the interview, so that all of its scores rest on keyword matching.
fn is_keyword_scored(session: &EarlierInterview) -> bool {
    !session.retired.has_later_events && !session.retired.keyword_scores.is_empty()
}

/// Returns whether the report shows a score as a checklist, which gives no verdict.
pub(super) fn is_checklist(session: &EarlierInterview, score: &DimensionScore) -> bool {
    score.source == Some(ScoreSource::SelfAssessed) && session.version >= 2
}

fn keyword_score(session: &EarlierInterview, of: &'static Dimension) -> Option<DimensionScore> {
    let mut all = session.retired.keyword_scores.iter();
    let (_, mark) = all.rfind(|it| it.0 == of.id)?;
    Some(DimensionScore::new(
        of,
        *mark,
        ScoreSource::Keywords,
        KEYWORD_SUMMARY,
    ))
}

pub(super) fn score_card(session: &EarlierInterview) -> ScoreCard {
    // A drill in release 0.1.0 scored some neighboring dimensions as well.
    let is_scored = |one: &&'static Dimension| {
        session.dimensions().any(|it| it.id == one.id) || keyword_score(session, one).is_some()
    };
    let dimensions = rubric().dimensions.iter().filter(is_scored);
    let scores = Vec::from_iter(dimensions.map(|one| score_dimension(session, one)));
    let marks = Vec::from_iter(
        scores
            .iter()
            .filter_map(|it| Some((it.dimension, it.score?))),
    );
    let has_checklist = scores.iter().any(|one| is_checklist(session, one));
    let own_limit = match session.version >= 2 {
        // The top score for communication requires a volunteered limitation, and isn't the candidate's own opinion.
        true => marks.contains(&("communication", *MARKS.end())),
        false => {
            session
                .volunteered_limitation()
                .or(session.retired.named_limitation)
                == Some(true)
        }
    };
    let verdict = overall_verdict(session, &marks, own_limit).filter(|_| !has_checklist);
    let sum: f64 = marks.iter().map(|(_, mark)| f64::from(*mark)).sum();
    ScoreCard {
        verdict,
        verdict_note: verdict_note(session, &scores),
        average: (marks.len() == scores.len() && !has_checklist).then(|| sum / marks.len() as f64),
        scores,
    }
}

/// Returns the verdict for the given scores, or `None` unless every dimension of the rubric has one.
fn overall_verdict(
    session: &EarlierInterview,
    marks: &[(&str, u8)],
    own_limit: bool,
) -> Option<&'static str> {
    let rubric = rubric();
    let is_scored = |one: &Dimension| marks.iter().any(|(id, _)| *id == one.id);
    if session.is_drill() || !rubric.dimensions.iter().all(is_scored) {
        return None;
    }
    let verdict = rubric.verdict(marks, own_limit);
    // A finished interview from an earlier release keeps the verdict that it was given.
    let is_capped = !is_keyword_scored(session)
        && !failures::design_meets_requirements(session)
        && rubric.verdict_rank(verdict) < rubric.verdict_rank(VERDICT_IF_UNSOUND);
    Some(if is_capped {
        VERDICT_IF_UNSOUND
    } else {
        verdict
    })
}

fn verdict_note(session: &EarlierInterview, scores: &[DimensionScore]) -> String {
    if is_keyword_scored(session) {
        return "An earlier version suggested these scores by matching keywords, which can't follow reasoning. Don't rely on them."
            .to_owned();
    }
    if session.is_drill() {
        return "A drill covers one phase, so it has no overall verdict.".to_owned();
    }
    let unscored: Vec<&str> = scores
        .iter()
        .filter(|one| one.score.is_none() || is_checklist(session, one))
        .map(|one| one.name)
        .collect();
    if !unscored.is_empty() && session.version >= 2 {
        return format!(
            "Self-assessment gives no hiring verdict. A verdict needs a checked score or a language model's score in \
             every dimension, and these have neither: {}.",
            unscored.join(", ")
        );
    }
    if !unscored.is_empty() {
        return format!(
            "A verdict needs a score in every dimension. Not scored: {}.",
            unscored.join(", ")
        );
    }
    let sources = [
        (ScoreSource::Checked, "checked"),
        (ScoreSource::Model, "assessed by a language model"),
        (ScoreSource::SelfAssessed, "self-assessed"),
        (
            ScoreSource::Keywords,
            "from an earlier version's keyword matching",
        ),
    ];
    let counts = sources.into_iter().filter_map(|(source, words)| {
        let count = scores
            .iter()
            .filter(|one| one.source == Some(source))
            .count();
        (count > 0).then(|| format!("{count} {words}"))
    });
    let mut note = format!(
        "The verdict rests on {} scores: {}.",
        scores.len(),
        counts.collect::<Vec<_>>().join(", ")
    );
    if scores.iter().any(|one| one.score == Some(*MARKS.start())) {
        note += " A score of 1 in any dimension rules out \"hire\".";
    }
    if !failures::design_meets_requirements(session) {
        note += &format!(
            " It can't be better than \"{VERDICT_IF_UNSOUND}\", because the simulator didn't confirm every requirement."
        );
        if failures::is_inconclusive(session) {
            note +=
                " It can't run some parts of your design, which doesn't mean that they are wrong.";
        }
    }
    note
}

/// Returns the score for one dimension, from the most reliable source that has one.
fn score_dimension(session: &EarlierInterview, dimension: &'static Dimension) -> DimensionScore {
    let checked = match dimension.id.as_str() {
        _ if is_keyword_scored(session) => None,
        "estimation" => score_estimation(session, dimension),
        _ if session.version >= 7 => design::score_design(session, dimension),
        "failures" => failures::score_failure_handling(session, dimension),
        _ => board::score_board_answers(session, dimension),
    };
    checked
        .map(|it| with_spoken_answers(session, dimension, it))
        .or_else(|| model_score(session, dimension))
        .or_else(|| self_assessed_score(session, dimension))
        .or_else(|| keyword_score(session, dimension))
        .unwrap_or_else(|| DimensionScore::unscored(dimension))
}

fn combines_scores(session: &EarlierInterview, dimension: &Dimension) -> bool {
    dimension.id == "deep-dives" && session.version >= 7
}

/// Moves a checked score one point toward a language model's, but never past what the design allows.
fn with_spoken_answers(
    session: &EarlierInterview,
    dimension: &'static Dimension,
    checked: DimensionScore,
) -> DimensionScore {
    let model = model_score(session, dimension).filter(|_| combines_scores(session, dimension));
    let (
        Some(own),
        Some(
            model @ DimensionScore {
                score: Some(spoken),
                ..
            },
        ),
    ) = (checked.score, model)
    else {
        return checked;
    };
    DimensionScore {
        score: Some(
            spoken
                .clamp(own - 1, own + 1)
                .min(design::score_limit(session)),
        ),
        source_label: format!("checked, and {}", model.source_label),
        summary: format!(
            "{} Your design and those answers earn {own}. The model gave your spoken answers {spoken}, which can move the score by one point. {}",
            checked.summary, model.summary
        ),
        quote: model.quote,
        ..checked
    }
}

fn model_score(session: &EarlierInterview, of: &'static Dimension) -> Option<DimensionScore> {
    let scored = crate::model::latest_model_score(session, &of.id)?;
    Some(DimensionScore {
        source_label: format!("assessed by {}", scored.model),
        quote: Some(scored.quote.to_owned()),
        ..DimensionScore::new(of, scored.score, ScoreSource::Model, scored.reason)
    })
}

/// Scores the capacity estimates against the scenario's load, and the node count against the candidate's own design.
fn score_estimation(
    session: &EarlierInterview,
    dimension: &'static Dimension,
) -> Option<DimensionScore> {
    let all: &[CheckedEstimate] = session.transcript.find_last(|event| match event {
        Event::Estimated { estimates } => Some(estimates),
        _ => None,
    })?;
    let mut evidence: Vec<ScoreEvidence> = all
        .iter()
        .map(|one| ScoreEvidence::new(one.sentence(), one.right))
        .collect();
    let right = all.iter().filter(|one| one.right).count();
    let nodes = all.iter().find(|one| one.id == NODES);
    let design = session.design_before(session.twist_entries().next().unwrap_or(usize::MAX));
    let estimated = nodes.and_then(|one| one.value);
    let checks = design
        .as_ref()
        .map_or_else(Vec::new, |design| check_capacity(design, estimated));
    let is_used = session.is_drill() || (design.is_some() && checks.iter().all(|check| check.ok));
    evidence.extend(
        checks
            .into_iter()
            .map(|check| ScoreEvidence::new(check.explanation, check.ok)),
    );
    let (score, remark) = match (nodes.is_some_and(|one| one.right), all.len() - right) {
        (true, 0) if is_used => (4, ""),
        (true, 0) if design.is_none() => (
            3,
            " A score of 4 also needs a design that uses your node count.",
        ),
        (true, 0) => (3, " But your design's node count doesn't follow from them."),
        (true, 1) => (3, ""),
        (false, 1) => (2, " A score of 3 needs the node count."),
        (_, 2) => (2, ""),
        _ => (1, ""),
    };
    let summary = format!(
        "Estimates that were close enough: {right} of {}.{remark}",
        all.len()
    );
    Some(DimensionScore::checked(dimension, score, summary, evidence))
}
