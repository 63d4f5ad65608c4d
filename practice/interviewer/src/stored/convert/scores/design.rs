//! Scores the four dimensions that depend on the design. The design earns 1 to 3 points, and no answers can lift a score
//! more than one point above that.

use super::QUESTIONS_PER_PHASE;
use super::board::QUESTIONS_MIN;
use super::standing::{DesignStanding, SOUND_POINTS};
use super::{DimensionScore, ScoreEvidence, failures};
use crate::board_question::{AskedQuestion, asked_questions};
use crate::phase::Phase;
use crate::rubric::Dimension;
use crate::run_review::{ReviewedRun, reviewed_runs};
use crate::stored::convert::EarlierInterview;
use crate::transcript::Event;
use crate::{measure, review};

/// Returns how many whole thirds of the questions were answered correctly.
fn thirds(credit: f64, questions: usize) -> u8 {
    (3.0 * credit / questions.max(1) as f64) as u8
}

/// Returns whether the design offered no further question in a phase.
fn ran_out_of_questions(session: &EarlierInterview, phase: Phase) -> bool {
    let (start, events) = (Event::Phase { phase }, session.transcript.events());
    let later = events.skip_while(|it| **it != start).skip(1);
    later
        .take_while(|it| !matches!(it, Event::Phase { .. }))
        .any(|it| *it == Event::NoBoardQuestion)
}

/// Rates the design for the original requirements, so a missed twist doesn't undo a sound design.
fn rate_design(session: &EarlierInterview, runs: &[ReviewedRun]) -> DesignStanding {
    let Some(mut design) = DesignStanding::of_round(session, runs, 0) else {
        let (points, summary) = match session.has_given_design() {
            true => (
                SOUND_POINTS,
                "The design was given, so only your answers count.",
            ),
            false => (1, "Your design wasn't run, so it has met no requirement."),
        };
        return DesignStanding {
            points,
            limit: points + 1,
            is_unaided_success: false,
            summary: summary.to_owned(),
            evidence: Vec::new(),
        };
    };
    // A suggested fix spells out a product's parts, so the first run decides this.
    if session.retired.named_product == Some(true) {
        (design.points, design.limit) = (1, 2);
        design.summary += " You named a product instead of building the store from parts.";
    }
    if design.limit <= SOUND_POINTS {
        design.summary += &format!(" Such a design can score at most {}.", design.limit);
    }
    design
}

/// Returns the highest score that the design allows.
pub(super) fn score_limit(session: &EarlierInterview) -> u8 {
    rate_design(session, &reviewed_runs(session)).limit
}

/// Returns `None` if nothing in the dimension could be checked.
pub(super) fn score_design(
    session: &EarlierInterview,
    dimension: &'static Dimension,
) -> Option<DimensionScore> {
    let id = dimension.id.as_str();
    if !matches!(id, "high-level" | "deep-dives" | "failures" | "trade-offs") {
        return None;
    }
    let (runs, mut asked) = (reviewed_runs(session), asked_questions(&session.transcript));
    asked.retain(|it| it.question.dimension == id);
    let has_answer = asked.iter().any(AskedQuestion::is_answered);
    if runs.is_empty() && !has_answer || failures::is_inconclusive(session) {
        return None;
    }
    let design = rate_design(session, &runs);
    if id == "failures" {
        return Some(score_failures(session, dimension, &runs, design, &asked));
    }
    let credit = asked.iter().fold(0.0, |sum, it| sum + it.credit());
    // Leaving after one right answer must not count as a perfect record.
    let ran_out = ran_out_of_questions(session, Phase::for_dimension(id));
    let expected = if ran_out {
        QUESTIONS_MIN
    } else {
        QUESTIONS_PER_PHASE
    };
    let earned = thirds(credit, asked.len().max(expected));
    let (score, mut evidence) = match id {
        "high-level" => (design.points + u8::from(earned >= 2), design.evidence),
        // The phase is still to come, or the design offered no question.
        _ if asked.is_empty()
            && (!session.is_past(Phase::for_dimension(id))
                || ran_out && review::has_evidence_for_checklist(session, id)) =>
        {
            return None;
        }
        _ => ((design.points + earned).saturating_sub(2), Vec::new()),
    };
    let score = score.min(design.limit);
    evidence.extend(asked.iter().map(AskedQuestion::to_evidence));
    let answers = match asked.len() {
        _ if !has_answer => {
            "You answered no question about the design, and a skipped part earns nothing."
                .to_owned()
        }
        count if count >= expected => {
            format!("Right answers about your own design: {credit} of {count}.")
        }
        count => format!(
            "Right answers about your own design: {credit} of {count}. Full credit takes {expected} questions."
        ),
    };
    let summary = format!("{} {answers}", design.summary);
    Some(DimensionScore::checked(dimension, score, summary, evidence))
}

/// A design that ends up sound gains a point for the predictions, and one for meeting every twist without help.
fn score_failures(
    session: &EarlierInterview,
    dimension: &'static Dimension,
    runs: &[ReviewedRun],
    design: DesignStanding,
    asked: &[AskedQuestion],
) -> DimensionScore {
    let (mut evidence, mut summary) = (design.evidence, design.summary);
    // The score for the high-level design lists the same checks.
    evidence.retain(|_| session.is_drill());
    let twists = session.twist_count() + usize::from(session.next_twist().is_some());
    let mut meets_twists = true;
    for round in 1..=twists {
        let standing = DesignStanding::of_round(session, runs, round);
        let good = standing.as_ref().is_some_and(|it| it.is_unaided_success);
        let text = match standing {
            Some(it) => format!("Your design ran after twist {round}. {}", it.summary),
            None => format!(
                "You left before your design ran for twist {round}, and a skipped part earns nothing."
            ),
        };
        meets_twists &= good;
        evidence.push(ScoreEvidence { text, good });
    }
    let recorded = measure::runs(session);
    let mut overclaims = false;
    if let Some(last) = recorded.last() {
        let required = failures::requirement_outcomes(session, last);
        for claim in last
            .claims
            .iter()
            .filter(|it| it.is_refuted() && !required.contains(it))
        {
            overclaims = true;
            evidence.push(ScoreEvidence::new(
                format!("Your claim \"{}\" failed.", claim.claim),
                false,
            ));
        }
    }
    let predictions = recorded
        .iter()
        .flat_map(|it| &it.predictions)
        .map(|it| ScoreEvidence::new(it.sentence(), it.right));
    let answers = asked.iter().map(AskedQuestion::to_evidence);
    let predictions = Vec::from_iter(predictions.chain(answers));
    let right = predictions.iter().filter(|it| it.good).count();
    if !predictions.is_empty() {
        summary += &format!(" Right predictions: {right} of {}.", predictions.len());
    }
    let predicts = thirds(right as f64, predictions.len()) >= 2 && !overclaims;
    // At a level without twists, their point takes every prediction, because guessing gets about a third of them right.
    meets_twists &= twists > 0 || design.is_unaided_success && right == predictions.len().max(1);
    let added = match failures::design_meets_requirements(session) {
        true => u8::from(predicts) + u8::from(meets_twists),
        false => {
            summary += " Predictions add to this score only once every requirement holds.";
            0
        }
    };
    let score = (design.points.min(2) + added).min(design.limit);
    evidence.extend(predictions);
    DimensionScore::checked(dimension, score, summary, evidence)
}
